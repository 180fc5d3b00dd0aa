"""The fixtures and markers that give a test a simulated cluster for real clients."""

import contextlib
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from fencepost.late_failures import CallPhase, run_and_report_afterwards
from fencepost.result import Scenario
from fencepost.sessions import DRILLS, Session, failure_text, is_idle, serve


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    drill = metafunc.definition.get_closest_marker("fencepost_drill")
    if drill is None:
        return
    wrong = [row for row in drill.args if row not in DRILLS]
    wrong += sorted(drill.kwargs.keys() - {"fault_duration", "deferred"})
    if wrong:
        known = f"{', '.join(map(repr, DRILLS))}, deferred= and fault_duration="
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


def pytest_runtest_protocol(item: pytest.Item, nextitem: pytest.Item | None) -> bool | None:
    if "fencepost_cluster" in getattr(item, "fixturenames", ()) or item.get_closest_marker("fencepost_cluster"):
        run_and_report_afterwards(item, nextitem, pytest_runtest_protocol)
        return True
    return None


def _failure_of(session: Session, is_drill: bool) -> str:
    """Stops the cluster, and returns why its session fails the test, or "". Whoever took the result has judged it."""
    is_judged = session.has_given_result
    result = session.result()
    if is_judged or result.ok or (not is_drill and is_idle(result)):
        return ""
    return ("the test never called begin_failure(), and " if session.is_deferring else "") + failure_text(result)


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
        failure = _failure_of(session, bool(options.get("drill")))
    if failure and call.has_passed:
        call.fail(failure)


@pytest.fixture(scope="session")
def fencepost_serve(
    tmp_path_factory: pytest.TempPathFactory,
) -> Callable[..., contextlib.AbstractContextManager[Session]]:
    """For a fixture of any scope: `with fencepost_serve(topic="orders") as cluster: yield cluster`. The cluster is like
    fencepost_cluster, but a session that does not pass is an error of that fixture's teardown."""

    @contextlib.contextmanager
    def served(scenario: Scenario | None = None, **options: Any) -> Iterator[Session]:
        options.setdefault("out", tmp_path_factory.mktemp("fencepost") / "session.json")
        with serve(scenario, **options) as session, pytest.MonkeyPatch.context() as patch:
            patch.setenv("KAFKA_BOOTSTRAP_SERVERS", session.bootstrap_servers)
            yield session
            failure = _failure_of(session, bool(options.get("drill")))
        if failure:
            pytest.fail(failure, pytrace=False)

    return served
