"""Runs the services of a test. Each is a process on its own host, so a fault can kill it while the test goes on."""

import math
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from urllib.parse import unquote_plus

from fencepost_player.application.environment import folder_of_host
from fencepost_player.application.processes import Start
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.faults.agenda import Agenda
from fencepost_player.machines.virtual.machine import ProgramRequest, VirtualMachine
from fencepost_player.script import SERVICE

_MOST_SERVICES = 9  # a fault can name no more
_STOP_PATIENCE = 30  # seconds from SIGTERM to SIGKILL, as in Kubernetes


class Services:
    def __init__(self, cluster: Cluster, machine: VirtualMachine, agenda: Agenda) -> None:
        self.open: list[str] = []  # started and not closed, although a fault may keep them down
        self._cluster, self._application, self._machine, self._agenda = cluster, cluster.application, machine, agenda
        self._names: list[str] = []  # of all services so far
        self._closing: dict[str, float] = {}  # when each gets SIGKILL
        self._waiting: list[Callable[[], None]] = []

    def start(self, request: ProgramRequest, words: Sequence[str]) -> None:
        """The words are the number of an offered Runnable, or a main class and its percent-encoded arguments."""
        names = (f"{SERVICE}-{number}" for number in range(1, _MOST_SERVICES + 1))
        name = next((each for each in names if each not in (*self.open, *self._closing)), None)
        if name is None:
            request.answer(f"refused at most {_MOST_SERVICES} services can run at a time; close one first")
            return
        if name not in self._cluster.script.services:
            self._add_host(name, request.host)
        self.open.append(name)
        self._application.add_service(name, self._start_of(name, words))
        self._names.append(name)
        request.answer(f"done {name} {len(self._names) - 1}")

    def close_numbered(self, number: int, then: Callable[[], None]) -> None:
        """A later service may have taken the name of one that is closed."""
        name, *later = self._names[number:]
        self.close([] if name in later else [name], then)

    def close(self, names: Sequence[str], then: Callable[[], None]) -> None:
        """Calls `then` once they have ended. No fault starts them again."""
        for name in (each for each in names if each in self.open):
            self.open.remove(name)
            self._closing[name] = self._agenda.now() + _STOP_PATIENCE
            self._application.retire(name)
        self._waiting.append(then)

    def serve(self) -> float:
        """Follows each look. Returns the time by which it must be called again."""
        late = [name for name, deadline in self._closing.items() if self._agenda.now() >= deadline]
        self._application.inject("crash", late)
        self._closing = {name: t for name, t in self._closing.items() if self._application.is_running(name)}
        while self._waiting and not self._closing:
            self._waiting.pop(0)()
        return min(self._closing.values(), default=math.inf)

    def _add_host(self, name: str, beside: str) -> None:
        self._cluster.script.services.append(name)
        self._cluster.hosts[name] = name
        self._machine.add_host(name, beside)
        self._cluster.observer.follow_program_log(self._application.log_path(name))

    def _start_of(self, name: str, words: Sequence[str]) -> Start:
        if words[0].isdecimal():
            return partial(self._machine.start_offered, name, int(words[0]))
        test = self._application.call
        assert test is not None
        main, *arguments = (unquote_plus(each.removeprefix("=")) for each in words)
        properties = {**test.properties, "java.io.tmpdir": folder_of_host(name)}
        call = replace(test, main=main, arguments=arguments, properties=properties)
        return partial(self._machine.start_application, name, call)
