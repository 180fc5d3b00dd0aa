"""Gives each test file its own helper modules, folder and environment, whichever files share its process."""

import os
import re
import signal
import sys
from pathlib import Path
from unittest import mock

import pytest

from place import BUILD, ROOT

TESTS = Path(ROOT, "tests")
# This module holds no folder, and takes long to decode its plays.
SHARED_MODULES = {"saved_looks"}
JAVA_FOLDERS = ("jvm", "real_clients", "real_kafka")
JAVA_SECONDS_MAX = 3600

# The first two files are client programs. The third needs promtool, so it runs only when it is named.
collect_ignore = ["real_clients/fast_stream_test.py", "real_clients/refusal_test.py", "cli/promtool_test.py"]


def environment_of(path):
    """Returns a context in which Kafka's jars stay in the build folder, if the file needs them."""
    needs_jars = path.parent.name in ("jvm", "real_kafka")
    return mock.patch.dict(os.environ, {"XDG_CACHE_HOME": f"{BUILD}/kafka-jars"} if needs_jars else {})


def forget_modules(names):
    """Makes the next file import these modules again, if they belong to the tests."""
    for name in names - SHARED_MODULES:
        if os.path.normpath(getattr(sys.modules[name], "__file__", None) or "").startswith(f"{TESTS}/"):
            del sys.modules[name]


class IsolatedModule(pytest.Module):
    """Test files import each other for their helpers, which write into a module's `PLACE`. Each file therefore gets
    its own copies of the modules that it imports. Two folders can then also have files of the same name."""

    def collect(self):
        names = re.findall(r"^def (test_\w+)", self.path.read_text(encoding="utf-8"), re.M)
        if repeated := sorted({name for name in names if names.count(name) > 1}):
            raise self.CollectError(f"defined more than once, so only the last definition runs: {', '.join(repeated)}")
        if self.path.parent.name in JAVA_FOLDERS:
            self.add_marker(pytest.mark.timeout(JAVA_SECONDS_MAX))
        earlier = set(sys.modules)
        try:
            with environment_of(self.path):
                cases = list(super().collect())
        finally:
            forget_modules(sys.modules.keys() - earlier)
        if not cases:
            raise self.CollectError("the file has no test case")
        return cases


def pytest_pycollect_makemodule(module_path, parent):
    return IsolatedModule.from_parent(parent, path=module_path)


def pytest_configure(config):
    """Applies `testpaths` at the top of the clone too. By itself, pytest applies them only in this folder."""
    if config.args_source == config.ArgsSource.INVOCATION_DIR and config.invocation_params.dir == Path(ROOT):
        config.args = [str(TESTS / folder) for folder in config.getini("testpaths")]


@pytest.fixture(scope="session", autouse=True)
def default_signals():
    """A background job inherits ignored signals, which the program under test would ignore too."""
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGHUP, signal.SIG_DFL)


@pytest.fixture(scope="module", autouse=True)
def own_environment(request):
    with environment_of(request.path):
        yield


@pytest.fixture(autouse=True)
def top_of_clone(monkeypatch):
    monkeypatch.chdir(ROOT)
