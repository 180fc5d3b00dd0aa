"""Waits for places in Kafka's code, and plays the two faults that exist only there.

The runtime stops a thread at its place. The thread goes on after the faults of that instant, unless one holds it.
"""

import re
from collections import defaultdict, deque
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.directories import Impairment
from fencepost_player.cluster.settings import data_folders
from fencepost_player.facts import Row
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.kafka_files.logged_errors import OFFLINE_DIRECTORY
from fencepost_player.machines.contract import Arrival, Watch
from fencepost_player.script import Place, Step

_REACTION = 2.0  # seconds in which a running server shows whether an I/O error has cost it the directory
_GIVES_UP = re.compile(rf"{OFFLINE_DIRECTORY.pattern}|\] (ERROR|FATAL) .*(?i:fatal|halting)")


@dataclass(eq=False)
class _Hold:
    arrival: Arrival
    process: tuple[str, int]  # the server, and the number of its start
    row: Row


class PlaceFaults:
    def __init__(self, cluster: Cluster, agenda: Agenda) -> None:
        self._cluster, self._machine, self._servers, self._agenda = cluster, cluster.machine, cluster.servers, agenda
        self._watches: dict[int, str] = {}  # by id of the step
        self._unused: defaultdict[int, deque[Arrival]] = defaultdict(deque)  # likewise; their steps are due
        self._stops: dict[int, None] = {}  # that have not ended, in their order
        self._holds: list[_Hold] = []
        self._awaited: dict[str, tuple[_Hold, Place]] = {}  # by watch: the places that end holds
        self._failing: dict[int, str] = {}  # by stop: the servers whose thread has not got its error yet
        self._unnoticed: list[Impairment] = []  # errors that Kafka may have ignored

    def watch(self, step: Step) -> None:
        assert step.place is not None
        self._watches[id(step)] = self._watch(step.place, (step.waits_from_ms or 0) / 1000, step.times)

    def arrivals(self, step: Step) -> int:
        """How many threads have stopped at the step's place since the last call."""
        assert step.place is not None
        arrivals = self._take_arrivals(self._watches[id(step)])
        self._unused[id(step)] += arrivals
        for each in arrivals:
            self._tell_arrival(each, step.place)
        return len(arrivals)

    def adopt(self, step: Step, arrival: Arrival) -> None:
        """For a step that a search has drawn after the arrival. It must be planned for this instant."""
        assert step.place is not None
        self._stops[arrival.stop] = None
        self._unused[id(step)].append(arrival)
        self._tell_arrival(arrival, step.place)

    def held_servers(self) -> list[str]:
        return [*dict.fromkeys(each.process[0] for each in self._holds if self._is_alive(each))]

    def hold(self, step: Step) -> Effect | None:
        assert step.place is not None
        name, arrival, t = step.place.node, self._unused[id(step)].popleft(), self._agenda.now()
        if not self._servers.is_running(name):
            return None
        row = self._agenda.note({"what": step.do, "who": [name], "thread": arrival.thread, "until": None}, t)
        self._holds.append(hold := _Hold(arrival, (name, self._servers.starts[name]), row))
        if step.for_ms is not None:
            self._agenda.plan(t + step.for_ms / 1000, "", partial(self._end, hold))
        if step.until is not None:
            self._awaited[self._watch(step.until, t, 1)] = hold, step.until
        return Effect([name])

    def fail_io(self, step: Step) -> Effect | None:
        assert step.place is not None
        name, stop = step.place.node, self._unused[id(step)].popleft().stop
        self._machine.fail_next_operation(stop)
        self._failing[stop] = name
        return Effect([name], has_arrived=lambda: stop not in self._failing)

    def before_look(self) -> None:
        """The checks must know of an error before they read what the server has logged about it."""
        for stop, name in [*self._failing.items()]:
            if (path := self._machine.take_failed_file(stop)) is not None:
                del self._failing[stop]
                self._note_error(name, path)

    def after_look(self) -> None:
        for watch, (hold, place) in [*self._awaited.items()]:
            for arrival in self._take_arrivals(watch):
                del self._awaited[watch]
                self._tell_arrival(arrival, place)
                self._agenda.plan(self._agenda.now(), "", partial(self._end, hold))
        for hold in [each for each in self._holds if not self._is_alive(each)]:
            self._end(hold)
        for name, lines in self._cluster.observer.new_lines if self._unnoticed else ():
            if any(map(_GIVES_UP.search, lines)):
                self._unnoticed = [each for each in self._unnoticed if each.server != name]

    def release_threads(self) -> None:
        """Follows the steps of each instant."""
        self._unused.clear()
        held = {each.arrival.stop for each in self._holds}
        for stop in [each for each in self._stops if each not in held]:
            del self._stops[stop]
            self._machine.release_thread(stop)

    def finish(self) -> None:
        for hold, place in self._awaited.values():
            what = f"after a thread of {hold.process[0]} was held, {place.absence()}"
            self._agenda.deviate("never-reached", what, 'name another place in "until"')

    def _watch(self, place: Place, since: float, times: int) -> str:
        words = [each.strip() for each in place.text.split("...") if each.strip()] if place.kind == "logs" else []
        probes = self._cluster.probes.numbers_of(place)
        watch = Watch([place.node], place.thread, probes, words, self._agenda.zero + since, place.nth, times)
        return self._machine.watch_place(watch)

    def _take_arrivals(self, watch: str) -> list[Arrival]:
        arrivals = self._machine.take_arrivals(watch)
        self._stops |= dict.fromkeys(each.stop for each in arrivals)
        return arrivals

    def _tell_arrival(self, arrival: Arrival, place: Place) -> None:
        self._agenda.tell(place.node, f"{place.words()} · thread {arrival.thread}")

    def _is_alive(self, hold: _Hold) -> bool:
        name, start = hold.process
        return self._servers.is_running(name) and self._servers.starts[name] == start

    def _end(self, hold: _Hold) -> None:
        if hold in self._holds:
            self._holds.remove(hold)
            hold.row["until"] = round(self._agenda.now(), 3)
            if self._is_alive(hold):
                self._agenda.tell(hold.process[0], f"goes on · thread {hold.arrival.thread}")

    def _note_error(self, name: str, path: Path) -> None:
        folders = data_folders(self._cluster.script, name)
        number = next((n for n, folder in enumerate(folders, 1) if path.is_relative_to(folder)), 1)
        t = self._agenda.now()
        self._agenda.note({"what": "fail_io", "who": [name], "directory": number, "file": str(path)}, t)
        self._agenda.tell(name, f"gets an I/O error · {path}")
        self._unnoticed.append(impairment := self._servers.directories.note_error(name, number))
        self._agenda.plan(t + _REACTION, "", partial(self._forget_if_ignored, impairment))

    def _forget_if_ignored(self, impairment: Impairment) -> None:
        """A server that goes on as if nothing had happened must keep all its promises."""
        if impairment in self._unnoticed and self._servers.is_running(impairment.server):
            self._unnoticed.remove(impairment)
            self._servers.directories.repair(impairment)
