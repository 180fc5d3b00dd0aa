"""A simulated cluster to which real Kafka clients can connect, as `fencepost serve` runs it."""

import contextlib
import json
import operator
import os
import subprocess
import tempfile
import threading
import warnings
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, Unpack

from fencepost.options import Entry, File, Options, arguments_of
from fencepost.program import (
    BAD_SCENARIO,
    WRONG_USAGE,
    FencepostError,
    ScenarioError,
    ScenarioWarning,
    as_argument,
    called,
    find,
)
from fencepost.result import Asked, Run, Scenario, reasons

# The rows of `serve --drill` that need no command.
DRILLS = ("crash", "zombie", "no-reply", "outage")


class Session:
    """A running cluster. It stops at result(), at the end of a `with` block, or when this process ends."""

    def __init__(self, arguments: list[str], out: File, deferred: bool = False) -> None:
        self._out = os.path.abspath(out)
        self._result: Run | None = None
        self.has_given_result = False
        given = {argument.partition("=")[0] for argument in arguments}
        self._is_strict = bool(given & {"--strict", "--drill"})
        self._has_expectations = "--expect" in given
        self._lock = threading.Lock()
        self._errors = tempfile.TemporaryFile("a+", encoding="utf-8", errors="replace")  # noqa: SIM115
        path = find()
        self._process = subprocess.Popen(
            [called(path), "serve", *arguments, f"--out={self._out}", "--format=jsonl"],
            executable=path,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self._errors,
            encoding="utf-8",
        )
        self.bootstrap_servers: str = self._read()["bootstrap_servers"]
        if remarks := self._remarks():
            warnings.warn(ScenarioWarning(remarks), stacklevel=3)
        self.is_deferring = deferred
        if deferred:
            self._ask("drill wait")

    def begin_failure(self) -> None:
        """Lets the failure of a deferred drill strike at the next record. Does nothing in another session."""
        if self.is_deferring:
            self._ask("drill begin")
        self.is_deferring = False

    def fault(self, fault: Entry) -> None:
        """Injects a fault now, such as "crash leader(t-0) for 20s". Raises ScenarioError if the fault is wrong."""
        self._ask(json.dumps(dict(fault)) if isinstance(fault, Mapping) else fault)

    def state(self, state: str) -> str:
        """Returns the present value of a state, such as "b1" for "leader(t-0)"."""
        return self._ask(f"show {state}")

    def wait_for(self, condition: str, timeout: float = 60) -> str:
        """Returns the state's value once a condition such as "leader(t-0) != b1" holds. Raises TimeoutError after
        `timeout` seconds."""
        return self._ask(f"wait {condition} within {round(timeout * 1000)}ms")

    def result(self) -> Run:
        """Stops the cluster, and returns the verdict. Close the clients first."""
        with self._lock:
            self._write("quit")
            while self._result is None:
                self._read()
            self.has_given_result = True
            return self._result

    def __enter__(self) -> Session:
        return self

    def __exit__(self, raised: type[BaseException] | None = None, *_: object) -> None:
        __tracebackhide__ = True
        if raised is not None:
            with contextlib.suppress(FencepostError, OSError, ValueError):
                self.result()
        elif not self.has_given_result:
            result = self.result()
            are_met = all(row["decided"] and row["met"] for row in result["expectations"])
            if (self._is_strict and not result.ok) or (self._has_expectations and not are_met):
                raise AssertionError(failure_text(result))

    def _ask(self, line: str) -> str:
        with self._lock:
            self._write(" ".join(line.splitlines()))
            answer = self._read() if self._result is None else {}
        if "reply" not in answer:
            raise FencepostError(f"the session has ended: {self._result!r}")
        if answer["reply"] != "done":
            raise (TimeoutError if answer["reply"] == "timeout" else ScenarioError)(answer["text"])
        return str(answer["text"])

    def _write(self, line: str) -> None:
        # The session may have ended by itself, and its output then has the result.
        with contextlib.suppress(BrokenPipeError, ValueError):
            print(line, file=self._process.stdin, flush=True)

    def _read(self) -> dict[str, Any]:
        if self._process.stdout is None or self._process.stdout.closed:
            raise FencepostError("the session has ended without a result")
        members: dict[str, Any] = json.loads(self._process.stdout.readline() or "{}")
        if members and "verdict" not in members:
            return members
        self._process.communicate()
        with self._errors:
            remarks = self._remarks()
        if not members:
            kind = ScenarioError if self._process.returncode in (WRONG_USAGE, BAD_SCENARIO) else FencepostError
            raise kind(remarks or f"fencepost exited with {self._process.returncode} and printed nothing")
        # The file has another name than `out` if a parallel session uses that one.
        self._result = Run(members, Asked((members["file"],), None, (), os.getcwd()))
        return members

    def _remarks(self) -> str:
        self._errors.seek(0)
        return self._errors.read().strip()


def failure_text(result: Run) -> str:
    """Returns a line with the first reason, followed by the whole session if its file can be replayed."""
    headline = f"the session did not pass ({result.verdict}): {next(reasons(result), 'see below')}"
    try:
        return f"{headline}\n\n{result.text()}"
    except FencepostError as error:
        return f"{headline}\n\n{error}"


def is_idle(result: Run) -> bool:
    """Returns whether a session is vacuous without any traffic, fault, expectation or blocking refusal."""
    session = result["session"]
    # The lack of traffic is one problem, and a refusal that blocks is another.
    is_blocked = session["refusals"] and len(session["problems"]) > 1
    if result.verdict != "vacuous" or session["has_traffic"] or result["expectations"] or is_blocked:
        return False
    # The result lacks the faults that never began.
    try:
        saved = json.loads(Path(result["file"]).read_bytes())
    except OSError, ValueError:
        return False
    return not saved.get("faults") and not saved.get("exposes")


def serve(
    scenario: Scenario | None = None,
    *,
    topic: str | Iterable[str] = (),
    port: int | None = None,
    seed: int | None = None,
    out: File = "session.json",
    strict: bool = False,
    feed: str | None = None,
    records: int | None = None,
    drill: str | None = None,
    fault_duration: str | None = None,
    deferred: bool = False,
    **options: Unpack[Options],
) -> Session:
    """Starts a cluster. `scenario` and the options are those of run(). `topic` declares topics, such as "orders:6".

    With `strict`, a broken check fails the session. `feed` writes `records` numbered records to "TOPIC", or the lines
    of a file with "TOPIC=FILE". `drill` makes the session strict, and names one of DRILLS. That failure begins at the
    first written or fetched record, and lasts for `fault_duration`, such as "30s". With `deferred`, the records before
    Session.begin_failure() do not count as the first.

    Raises ScenarioError if an argument is wrong. A `with` block that has not called result() raises AssertionError if
    `expect` is given and an expectation is unmet or undecided, or if a strict session does not pass.
    """
    if deferred and drill is None:
        raise ScenarioError("deferred needs a drill")
    arguments = [*arguments_of(options), *(["--strict"] if strict else [])]
    arguments += [f"--topic={one}" for one in ([topic] if isinstance(topic, str) else topic)]
    for name, number in (("port", port), ("seed", seed), ("records", records)):
        arguments += [] if number is None else [f"--{name}={operator.index(number)}"]
    for name, text in (("feed", feed), ("drill", drill), ("fault-duration", fault_duration)):
        arguments += [] if text is None else [f"--{name}={text}"]
    if not isinstance(scenario, Mapping):
        return Session([*([] if scenario is None else [as_argument(os.fspath(scenario))]), *arguments], out, deferred)
    # Standard input carries the faults, so the scenario needs a file.
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        print(json.dumps(dict(scenario), indent=2), file=file, flush=True)
        return Session([file.name, *arguments], out, deferred)
