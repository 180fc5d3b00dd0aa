"""Scenarios as tests of pytest: `pytest scenarios/` runs every scenario below that folder, each as one test.
The fixture `fencepost_cluster` gives a test a simulated cluster for real clients."""

from __future__ import annotations

import argparse
import fnmatch
import os
import re
import textwrap
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Optional
from xml.etree import ElementTree

import pytest

from fencepost.late_failures import CallPhase, run_and_report_afterwards
from fencepost.program import GOOD, Answer, FencepostError, ScenarioWarning, as_argument, call
from fencepost.scenario_file import is_scenario
from fencepost.sessions import DRILLS, Session, failure_text, is_idle, serve

# Of `fencepost test`, which judges their values: what is changed in each scenario.
CHANGES = {
    "--kafka-version": ("VERSION", "run scenarios with the rules of this version instead of their own"),
    "--mode": ("MODE", "run scenarios in this mode, zookeeper or kraft, instead of their own"),
    "--set": ("KEY=VALUE", "change a Kafka setting in all scenarios; repeat it for more"),
    "--defect": ("NAME", "plant a wrong decision, to see scenarios fail; repeat it for more"),
}


def _seeds(text: str) -> str:
    if not re.fullmatch(r"\d+(:\d+)?", text):
        raise argparse.ArgumentTypeError(f"takes FIRST:LAST, such as 1:20, not {text!r}")
    return text if ":" in text else f"{text}:{text}"


def _name_of(option: str) -> str:
    return "--fencepost-" + option.lstrip("-")


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("fencepost", "Fencepost scenarios")
    group.addoption(
        _name_of("--seeds"), type=_seeds, metavar="A:B", help="run scenarios with each seed from A to B, not their own"
    )
    for option, (value, about) in CHANGES.items():
        group.addoption(_name_of(option), action="append", default=[], metavar=value, help=about)
    parser.addini(
        "fencepost_scenarios",
        "files that are scenarios, as patterns from the root folder; without it, every JSON file that holds one",
        type="args",
        default=[],
    )


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "fencepost: a Fencepost scenario")
    config.addinivalue_line("markers", "fencepost_cluster(scenario, **options): the arguments of fencepost.serve()")
    config.addinivalue_line(
        "markers", f"fencepost_drill(*failures, fault_duration): run the test under each failure: {', '.join(DRILLS)}"
    )


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    drill = metafunc.definition.get_closest_marker("fencepost_drill")
    if drill is None:
        return
    if wrong := [row for row in drill.args if row not in DRILLS] + sorted(drill.kwargs.keys() - {"fault_duration"}):
        known = f"{', '.join(map(repr, DRILLS))} and fault_duration="
        pytest.fail(f"{metafunc.definition.name}: fencepost_drill takes {known}, not {wrong[0]!r}", pytrace=False)
    _require_cluster(metafunc.fixturenames)
    metafunc.parametrize("fencepost_cluster", drill.args or DRILLS, indirect=True)


def _require_cluster(fixtures: list[str]) -> None:
    if "fencepost_cluster" not in fixtures:
        fixtures.insert(0, "fencepost_cluster")  # first, because other fixtures may read KAFKA_BOOTSTRAP_SERVERS


def _has_drill_row(test: pytest.Function) -> bool:
    return hasattr(test, "callspec") and "fencepost_cluster" in test.callspec.params


def pytest_itemcollected(item: pytest.Item) -> None:
    # After pytest_generate_tests, pytest drops the fixtures that the test does not name.
    if isinstance(item, pytest.Function) and _has_drill_row(item):
        _require_cluster(item.fixturenames)


def pytest_runtest_setup(item: pytest.Item) -> None:
    if isinstance(item, pytest.Function) and item.get_closest_marker("fencepost_drill") and not _has_drill_row(item):
        pytest.fail(
            "fencepost_drill cannot repeat a unittest.TestCase or a single parameter; "
            'use the fixture fencepost_cluster with the marker fencepost_cluster(drill="crash")',
            pytrace=False,
        )


def pytest_runtest_protocol(item: pytest.Item, nextitem: Optional[pytest.Item]) -> Optional[bool]:
    if "fencepost_cluster" in getattr(item, "fixturenames", ()) or item.get_closest_marker("fencepost_cluster"):
        run_and_report_afterwards(item, nextitem, pytest_runtest_protocol)
        return True
    return None


@pytest.fixture
def fencepost_cluster(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Session]:
    """A running cluster, whose addresses are also in KAFKA_BOOTSTRAP_SERVERS. If the test passes without asking for
    result(), the session has to pass too, unless it had no traffic, faults, expectations or blocking refusals."""
    marker = request.node.get_closest_marker("fencepost_cluster") or pytest.mark.fencepost_cluster
    options: dict[str, Any] = {"out": tmp_path_factory.mktemp("fencepost") / "session.json", **marker.kwargs}
    if drill := request.node.get_closest_marker("fencepost_drill"):
        options.update(drill.kwargs, drill=request.param)
    call = CallPhase(request.node)
    with serve(*marker.args, **options) as session:
        monkeypatch.setenv("KAFKA_BOOTSTRAP_SERVERS", session.bootstrap_servers)
        yield session
        must_pass = call.has_passed and not session.has_given_result
        result = session.result()
    if must_pass and not result.ok and (options.get("drill") or not is_idle(result)):
        call.fail(failure_text(result))


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> Optional[ScenarioFile]:
    patterns = parent.config.getini("fencepost_scenarios")
    is_taken = _matches(file_path, patterns, parent.config.rootpath) if patterns else is_scenario(file_path)
    return ScenarioFile.from_parent(parent, path=file_path) if is_taken else None


def _matches(path: Path, patterns: list[str], root: Path) -> bool:
    relative = Path(os.path.relpath(path, root)).as_posix()
    return any(fnmatch.fnmatchcase(relative, pattern) for pattern in patterns)


class ScenarioFile(pytest.File):
    def collect(self) -> Iterator[ScenarioItem]:
        yield ScenarioItem.from_parent(self, name=self.path.stem)


class ScenarioItem(pytest.Item):
    """One scenario with all of its seeds. A mistake in the file is an error, an unmet expectation a failure."""

    def __init__(self, **arguments: object) -> None:
        super().__init__(**arguments)  # type: ignore[arg-type]
        self.add_marker("fencepost")

    def setup(self) -> None:
        answer = self._call("validate")
        if answer.code != GOOD:
            _fail(answer, _before_totals(answer))

    def runtest(self) -> None:
        option = self.config.getoption
        seeds = option(_name_of("--seeds"))
        changes = [f"{name}={value}" for name in CHANGES for value in option(_name_of(name))]
        # Workers of xdist share the cores already.
        jobs = "1" if hasattr(self.config, "workerinput") else "0"
        seeds = [f"--seeds={seeds}"] if seeds else []
        answer = self._call("test", "--format=junit", f"--jobs={jobs}", *seeds, *changes)
        remarks = _remarks_in(answer.out)
        if answer.code != GOOD or ((remarks or answer.err) and not self._warn(answer.err + remarks)):
            _fail(answer, remarks)

    def _warn(self, text: str) -> bool:
        """False: this session takes warnings for errors (filterwarnings)."""
        try:
            self.warn(ScenarioWarning(text))
        except ScenarioWarning:
            return False
        return True

    def _call(self, command: str, *arguments: str) -> Answer:
        # From where pytest was called: the places and commands that are printed hold there.
        folder = self.config.invocation_params.dir
        try:
            return call(command, as_argument(os.path.relpath(self.path, folder)), *arguments, folder=str(folder))
        except FencepostError as error:
            failure = str(error)
        pytest.fail(failure, pytrace=False)

    def reportinfo(self) -> tuple[Path, int, str]:
        return self.path, 0, self.name


def _before_totals(answer: Answer) -> str:
    return textwrap.dedent("\n".join(answer.out.splitlines()[:-1]))


def _remarks_in(junit: str) -> str:
    """Returns what failed, and then the losses and caveats. The text for people wraps its lines, so it is not read."""
    if not junit:
        return ""
    case = next(ElementTree.fromstring(junit).iter("testcase"))
    _, _, caveats = case.findtext("system-out", "").partition("\n")  # behind the headline
    place = f"{case.get('file')}:"
    if caveats and not caveats.startswith(place):
        caveats = f"{place} {caveats}"
    return "\n".join(filter(None, [case.findtext("failure"), case.findtext("error"), caveats]))


def _fail(answer: Answer, reason: str) -> None:
    pytest.fail(reason or answer.err.strip() or answer.out.strip(), pytrace=False)
