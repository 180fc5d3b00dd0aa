"""Lets a fixture fail the call phase of its test during teardown.

A session can be judged only after other fixtures have flushed and closed their clients, but pytest reports a failure at
that point as a passed test and an error. So the report of the call is held back until the teardown has ended.

Stopping the cluster right after the call would make those fixtures hang. Tearing them down within the call would break
every fixture that reads the test's outcome.
"""

from collections.abc import Callable, Generator
from typing import Any

import pytest
from _pytest import runner

_CALL_REPORT = pytest.StashKey[pytest.TestReport]()


def run_and_report_afterwards(item: pytest.Item, nextitem: pytest.Item | None, caller: Callable[..., object]) -> None:
    """Does the work of pytest_runtest_protocol for `caller`, which implements that hook."""
    # Plugins that rerun or fork tests have precedence, in whichever order they were loaded.
    hooks = item.config.hook.pytest_runtest_protocol.get_hookimpls()
    arguments = {"item": item, "nextitem": nextitem}
    for hook in reversed(hooks[: [hook.function for hook in hooks].index(caller)]):
        if hook.plugin is runner:
            break
        if hook.function(*(arguments[name] for name in hook.argnames)) is not None:
            return
    item.ihook.pytest_runtest_logstart(nodeid=item.nodeid, location=item.location)
    try:
        reports = runner.runtestprotocol(item, log=False, nextitem=nextitem)
    except KeyboardInterrupt:
        # Whoever interrupts a slow teardown still wants to know why the test failed.
        if (report := item.stash.get(_CALL_REPORT, None)) and report.failed:
            item.ihook.pytest_runtest_logreport(report=report)
        raise
    for report in reports:
        item.ihook.pytest_runtest_logreport(report=report)
    item.ihook.pytest_runtest_logfinish(nodeid=item.nodeid, location=item.location)


class CallPhase:
    """Follows the call phase of one test. It is a plugin until the end of the test's teardown."""

    def __init__(self, item: pytest.Item) -> None:
        self.has_passed = False
        self._item = item
        self._has_failed = False
        self._is_reported = False
        item.config.pluginmanager.register(self)
        item.addfinalizer(lambda: item.config.pluginmanager.unregister(self))

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_makereport(self, item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any]:
        outcome = yield
        if item is self._item and call.when == "call" and outcome.excinfo is None:
            # Subtests come before their test. The report of a strict xfail has failed if the call has passed.
            report = item.stash[_CALL_REPORT] = outcome.get_result()
            self._has_failed |= call.excinfo is not None and report.failed
            self.has_passed = call.excinfo is None and not self._has_failed
            self._is_reported = False

    def pytest_runtest_logreport(self) -> None:
        self._is_reported = True

    def fail(self, reason: str) -> None:
        """Fails the call, which must have passed. Fails the teardown instead if the call has been reported."""
        if self._is_reported:
            pytest.fail(reason, pytrace=False)
        report = self._item.stash[_CALL_REPORT]
        call = pytest.CallInfo.from_call(lambda: pytest.fail(reason, pytrace=False), "call")
        failure = self._item.ihook.pytest_runtest_makereport(item=self._item, call=call)  # this applies xfail
        report.outcome, report.longrepr = failure.outcome, failure.longrepr
        vars(report).pop("wasxfail", None)
        if hasattr(failure, "wasxfail"):
            report.wasxfail = failure.wasxfail
