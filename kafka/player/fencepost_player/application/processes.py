"""Runs the instances of --client, and the program of --check. None shares a class with another process."""

import math
import signal
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from fencepost_player.application.diagnosis import whereabouts
from fencepost_player.application.feed import FeedWriter
from fencepost_player.application.hosts import CHECK, label_of, log_of, words_for
from fencepost_player.application.last_error import last_error, shortened
from fencepost_player.cluster.bounded_log import Moved
from fencepost_player.facts import Fact
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.invariants.looks import ApplicationEnded
from fencepost_player.machines.virtual.machine import JavaCall, VirtualProcess
from fencepost_player.script import Script, Step

_TAIL = 1 << 18  # bytes of a log
ENDINGS = ("start", "resume", "heal")  # these steps are no faults
_LASTING = ("pause", "cut", "delay")  # the process runs on, so later work meets such a fault too

Start = Callable[[Path], VirtualProcess]  # takes the log


@dataclass
class _Run:
    process: VirtualProcess
    log_start: int
    is_paused: bool = False
    is_stopping: bool = False
    starts_after_stop: bool = False


@dataclass(eq=False)
class Hit:
    """A fault of instances. Times are seconds from 0."""

    text: str
    t: float
    until: float  # work that arrives up to this time still meets the fault
    starts: dict[str, float]  # when the process of each instance that it has hit was started


@dataclass(frozen=True)
class StruckFault:
    """Any fault that has changed something. Times are seconds from 0."""

    do: str
    text: str
    t: float
    until: float  # as planned; a fault without a length counts as an instant
    who: Sequence[str]


class Application:
    """A play without a program has an Application without instances, whose methods change nothing."""

    def __init__(self, script: Script, logs: Path, starts: Mapping[str, Start], feed: FeedWriter | None = None) -> None:
        """`starts` has a function for each host."""
        self.instances, self.feed = script.instances, feed
        self.started_at: dict[str, float] = {}  # the latest process of each host, in seconds from 0
        self.hits: list[Hit] = []
        self.struck: list[StruckFault] = []
        self.call: JavaCall | None = None  # of the first instance, from which a service inherits
        self.exits: dict[str, float] = {}  # when each host's program exited by itself, in seconds from 0
        self.late_fault = ""  # the first one after the exit of all instances
        self._script, self._logs, self._starts = script, logs, dict(starts)
        self._runs: dict[str, _Run] = {}
        self._agenda: Agenda | None = None

    @property
    def has_check(self) -> bool:
        return CHECK in self._starts

    @property
    def exited_at(self) -> float:
        """When the last instance exited by itself. Infinite: one has not."""
        return max((self.exits.get(host, math.inf) for host in self.instances), default=math.inf)

    @property
    def has_exited(self) -> bool:
        return math.isfinite(self.exited_at)

    def running(self) -> list[str]:
        return [host for host in self.instances if host in self._runs]

    def awake(self) -> list[str]:
        return [host for host in self.running() if not (self._runs[host].is_paused or self._runs[host].is_stopping)]

    def paused(self) -> list[str]:
        return [host for host in self.running() if self._runs[host].is_paused]

    def is_running(self, host: str) -> bool:
        return host in self._runs

    def is_stopping(self, host: str) -> bool:
        return host in self._runs and self._runs[host].is_stopping

    def log_path(self, host: str) -> Path:
        return self._logs / f"{log_of(host)}.log"

    def note_shortening(self, log: Path, moved: Moved) -> None:
        for host, run in self._runs.items():
            if self.log_path(host) == log:
                run.log_start = moved(run.log_start)

    def skip_logged_errors(self) -> None:
        """`whereabouts` then quotes only a later error."""
        for host, run in self._runs.items():
            run.log_start = self.log_path(host).stat().st_size

    def whereabouts(self, host: str) -> str:
        """Says where a program that does not end is waiting. Empty if a fault keeps it down."""
        run = self._runs.get(host)
        return whereabouts(run.process.thread_dump(), self.log_path(host), run.log_start) if run else ""

    def begin(self, agenda: Agenda) -> None:
        self._agenda = agenda
        if self.instances:
            zero = datetime.fromtimestamp(agenda.zero, UTC).time().isoformat("milliseconds")
            agenda.tell("logs", f"0 s is {zero} UTC in all logs", 0)
        for host in self.instances:
            self.start(host)

    def start(self, host: str) -> None:
        assert self._agenda is not None
        log, self.started_at[host] = self.log_path(host), self._agenda.now()
        size = log.stat().st_size if log.exists() else 0
        self._runs[host] = _Run(self._starts[host](log), size)
        self._tell(host, "starts")

    def add_service(self, host: str, start: Start) -> None:
        """Starts it. The host may have had an earlier service."""
        self._starts[host] = start
        self.exits.pop(host, None)
        self.start(host)

    def retire(self, host: str) -> None:
        """Sends SIGTERM. Nothing starts the process again."""
        assert self._agenda is not None
        self.exits[host] = self._agenda.now()
        self._inject("resume", host)
        if self._inject("stop", host):
            self._runs[host].starts_after_stop = False

    def abandon(self) -> None:
        """Kills all processes for good."""
        assert self._agenda is not None
        self.inject("crash", self._script.program_hosts)
        self.exits |= dict.fromkeys(self._script.program_hosts, self._agenda.now())

    def note_step(self, step: Step, effect: Effect) -> None:
        """The step has changed something. The recording, from which the timeline is made, lacks the instances."""
        assert self._agenda is not None
        now, own = self._agenda.now(), self._script.program_hosts
        sides = (side for side in (effect.sources, effect.to) if {*side} <= {*own})
        hosts = [host for host in (*effect.who, *(host for side in sides for host in side)) if host in own]
        if step.do not in ENDINGS:
            self.struck.append(StruckFault(step.do, step.text, now, now + (step.for_ms or 0) / 1000, effect.who))
        if hosts:
            self._agenda.tell("FAULT", step.text)
        if hosts and step.do not in ENDINGS:
            length = 0 if step.do not in _LASTING else math.inf if step.for_ms is None else step.for_ms / 1000
            self.hits.append(Hit(step.text, now, now + length, {host: self.started_at[host] for host in hosts}))
        is_for_all = step.do == "heal" and not step.sources
        for hit in self.hits if step.do in ("heal", "resume") else []:
            hit.until = min(hit.until, now) if is_for_all or hit.starts.keys() & hosts else hit.until
        if self.has_exited and step.do not in ENDINGS:
            self.late_fault = self.late_fault or step.text

    def inject(self, what: str, hosts: Sequence[str]) -> list[str]:
        """Crashes, stops, starts, pauses or resumes instances, and returns those that it has changed."""
        return [host for host in hosts if self._inject(what, host)]

    def _inject(self, what: str, host: str) -> bool:
        run = self._runs.get(host)
        if run is None:
            if what != "start" or host in self.exits:
                return False
            self.start(host)
        elif what == "start":
            run.starts_after_stop = run.is_stopping and host not in self.exits
            return run.starts_after_stop
        elif what == "crash":
            self._runs.pop(host).process.send_signal(signal.SIGKILL)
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
                what = f"in {words_for(host)}, {shortened(death)}"
                yield ApplicationEnded(log_of(host), what, exception=shortened(death))
            if code is not None:
                del self._runs[host]
                yield from self._stopped(host, run) if run.is_stopping else self._exited(host, run, code)

    def _stopped(self, host: str, run: _Run) -> list[Fact]:
        self._tell(host, "stopped")
        if run.starts_after_stop:
            self.start(host)
        return []

    def _exited(self, host: str, run: _Run, code: int) -> Iterator[Fact]:
        assert self._agenda is not None
        self.exits[host] = self._agenda.now()
        self._tell(host, f"exits with code {code}")
        if code != 0:
            with self.log_path(host).open("rb") as log:
                log.seek(max(run.log_start, log.seek(0, 2) - _TAIL))
                error = last_error(log.read().decode(errors="replace").replace(f"{Path.cwd()}/", ""))
            what = f"{words_for(host)} exits with code {code}{f': {error}' if error else ''}"
            yield ApplicationEnded(log_of(host), what, exception=error)
        elif host == CHECK or (host in self.instances and self.has_exited and not self.has_check and not self.feed):
            who = "each instance" if host != CHECK and len(self.instances) > 1 else words_for(host)
            result = f"{who} exits with code 0; of its records, only the successful sends were checked"
            yield ApplicationEnded(log_of(host), result=result)

    def _tell(self, host: str, what: str) -> None:
        assert self._agenda is not None
        self._agenda.tell(label_of(host), what, max(self._agenda.now(), 0))
