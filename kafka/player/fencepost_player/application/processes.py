"""Runs the program of --client, and the program of --check. Neither shares a class with another process."""

from __future__ import annotations

import signal
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from fencepost_player.application.last_error import last_error, shortened
from fencepost_player.facts import Fact
from fencepost_player.faults.agenda import Agenda
from fencepost_player.invariants.looks import ApplicationEnded
from fencepost_player.machines.virtual.machine import JavaCall, VirtualMachine, VirtualProcess
from fencepost_player.script import APPLICATION

CHECK = "(check)"  # its host; the parentheses keep it apart from the nodes of a scenario
_LOGS = {APPLICATION: "application.log", CHECK: "application-check.log"}
_NAMES = {APPLICATION: "the application", CHECK: "the check"}
_TAIL = 1 << 18  # bytes of a log


@dataclass
class _Run:
    process: VirtualProcess
    log_start: int
    is_paused: bool = False
    is_stopping: bool = False


class Application:
    def __init__(self, machine: VirtualMachine, logs: Path, client: JavaCall, check: JavaCall | None) -> None:
        self._machine, self._logs = machine, logs
        self._calls = {APPLICATION: client, **({CHECK: check} if check else {})}
        self._runs: dict[str, _Run] = {}
        self._agenda: Agenda | None = None
        self._starts_after_stop = False
        self.exits: dict[str, float] = {}  # when each program exited by itself, in seconds from 0
        self.late_fault = ""  # the first one after the application's exit

    @property
    def has_check(self) -> bool:
        return CHECK in self._calls

    def is_running(self, host: str = APPLICATION) -> bool:
        return host in self._runs

    def is_awake(self) -> bool:
        run = self._runs.get(APPLICATION)
        return run is not None and not run.is_paused and not run.is_stopping

    def begin(self, agenda: Agenda) -> None:
        self._agenda = agenda
        self.start(APPLICATION)

    def start(self, host: str) -> None:
        log = self._logs / _LOGS[host]
        size = log.stat().st_size if log.exists() else 0
        self._runs[host] = _Run(self._machine.start_application(host, self._calls[host], log), size)
        self._tell(host, "starts")

    def note_fault(self, text: str) -> None:
        if APPLICATION in self.exits:
            self.late_fault = self.late_fault or text

    def inject(self, what: str) -> bool:
        """Crashes, stops, starts, pauses or resumes the application. Returns whether that has changed anything."""
        run = self._runs.get(APPLICATION)
        if run is None:
            if what != "start" or APPLICATION in self.exits:
                return False
            self.start(APPLICATION)
        elif what == "start":
            self._starts_after_stop = run.is_stopping
            return run.is_stopping
        elif what == "crash":
            self._runs.pop(APPLICATION).process.send_signal(signal.SIGKILL)
            self._starts_after_stop = False
        elif what == "stop":
            run.is_stopping = True
            run.process.send_signal(signal.SIGTERM)
        elif run.is_paused == (what == "pause"):
            return False
        else:
            run.is_paused = what == "pause"
            run.process.send_signal(signal.SIGSTOP if run.is_paused else signal.SIGCONT)
        return True

    def poll(self) -> Iterator[Fact]:
        """What a process does after Fencepost's SIGTERM does not count."""
        for host, run in list(self._runs.items()):
            deaths, code = run.process.take_deaths(), run.process.poll()
            for death in [] if run.is_stopping else deaths:
                self._tell(host, shortened(death))
                what = f"in {_NAMES[host]}, {shortened(death)}"
                yield ApplicationEnded(_LOGS[host].removesuffix(".log"), what, exception=shortened(death))
            if code is not None:
                del self._runs[host]
                yield from self._stopped() if run.is_stopping else self._exited(host, run, code)

    def _stopped(self) -> list[Fact]:
        self._tell(APPLICATION, "stopped")
        if self._starts_after_stop:
            self._starts_after_stop = False
            self.start(APPLICATION)
        return []

    def _exited(self, host: str, run: _Run, code: int) -> Iterator[Fact]:
        assert self._agenda is not None
        self.exits[host] = self._agenda.now()
        self._tell(host, f"exits with code {code}")
        if code != 0:
            with (self._logs / _LOGS[host]).open("rb") as log:
                log.seek(max(run.log_start, log.seek(0, 2) - _TAIL))
                error = last_error(log.read().decode(errors="replace").replace(f"{Path.cwd()}/", ""))
            what = f"{_NAMES[host]} exits with code {code}{f': {error}' if error else ''}"
            yield ApplicationEnded(_LOGS[host].removesuffix(".log"), what, exception=error)
        elif host == CHECK or not self.has_check:
            result = f"{_NAMES[host]} exits with code 0; nothing else counts the application's records"
            yield ApplicationEnded(_LOGS[host].removesuffix(".log"), result=result)

    def _tell(self, host: str, what: str) -> None:
        assert self._agenda is not None
        self._agenda.tell("app" if host == APPLICATION else "check", what, max(self._agenda.now(), 0))
