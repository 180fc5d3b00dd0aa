"""Learns which places of Kafka's code a play reaches rarely, and waits for some of them. No rule here names a method.

The candidates are the methods in which a server has logged or changed its disk. Probes then count their calls. Nothing
changes the play until a thread stops at a place, and the search saves a fault for each stop.
"""

import random
import re
from collections import Counter
from dataclasses import dataclass, replace

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.machines.contract import Arrival, Sighting, Watch
from fencepost_player.machines.virtual.machine import VirtualMachine
from fencepost_player.releases.code_places import KAFKA_PACKAGES, LOGGING_METHODS
from fencepost_player.script import Place

_LEAST_NEW_METHODS = 60  # of one installation, which starts javap and costs the JIT compiler its work on those classes
_AWAITED = (4, 12, 36)  # places at once; the earliest step of a sequence hides the later ones, so few must occur too
_WEIGHT = 1_000_000  # of a place without calls
_USUAL_CALLS = 3  # in an episode, of a step that each replica takes once; such a place has a quarter of the weight
_OF_JOB = 10 * _WEIGHT  # at most, for all places of one kind of thread
_UNNAMED = re.compile(r"\$(\d|\$|anon)")  # a compiler has made the class, and another release may number it otherwise
_NUMBERS_AND_PATHS = re.compile(r"\d+|\S*/\S*")


@dataclass(eq=False)
class _Candidate:
    place: Place  # without a node
    method: str  # with the binary name of its class
    first_episode: int  # in which its calls were counted
    strikes: int = 0


@dataclass(frozen=True)
class Stop:
    """A thread waits at the place."""

    place: Place
    arrival: Arrival
    since_ms: int  # no thread of that server has passed the place between this time and now
    precedes_disk_change: bool  # at least once, the method has gone on to change the disk


def draws_places(seed: int) -> bool:
    """Whether the play with that seed does."""
    return random.Random(f"has places {seed}").randrange(3) == 0


def _can_be_named(sighting: Sighting) -> bool:
    is_plain = sighting.method.replace("_", "").isalnum() and not _UNNAMED.search(sighting.owner)
    return is_plain and sighting.method not in LOGGING_METHODS


class RarePlaces:
    def __init__(self, cluster: Cluster, machine: VirtualMachine, seed: int) -> None:
        """The cluster has not booted yet, so its first elections count too."""
        self._machine, self._probes, self._rng = machine, cluster.probes, random.Random(f"places {seed}")
        self._servers = [each.name for each in cluster.script.servers]
        self._jobs: dict[str, str] = {}  # by method: the name that the threads of its first sighting share
        self._changing_disk: set[str] = set()
        self._installed = self._episode = 0  # the methods count in the order of `_jobs`
        self._candidates: list[_Candidate] = []
        self._awaited: list[_Candidate] = []
        self._watch, self._since_ms = "", 0
        machine.begin_census(self._servers, KAFKA_PACKAGES)

    def begin_episode(self) -> None:
        self._episode += 1
        for each in filter(_can_be_named, self._machine.take_sightings()):
            method = f"{each.owner}.{each.method}"
            self._jobs.setdefault(method, _NUMBERS_AND_PATHS.sub("", each.thread))
            self._changing_disk |= {method} if each.changes_disk else set()
        if len(self._jobs) >= self._installed + _LEAST_NEW_METHODS or not self._installed:
            self._install([*self._jobs][self._installed :])
            self._installed = len(self._jobs)

    def await_some(self, zero: float, since_ms: int) -> None:
        """The first thread that reaches one of the drawn places, on any server, stops there."""
        self.stop_waiting()
        if not (counted := [each for each in self._candidates if each.first_episode < self._episode]):
            return
        self._awaited = self._rng.choices(counted, self._weights(counted), k=self._rng.choice(_AWAITED))
        numbers = [number for each in self._awaited for number in self._probes.numbers_of(each.place)]
        self._since_ms = since_ms
        self._watch = self._machine.watch_place(Watch(self._servers, "", numbers, [], zero + since_ms / 1000))

    def stop_waiting(self) -> None:
        """The caller has taken any stop."""
        if self._watch:
            self._machine.cancel_watch(self._watch)
        self._watch = ""

    def take_stop(self) -> Stop | None:
        for arrival in self._machine.take_arrivals(self._watch):
            hit = next(each for each in self._awaited if arrival.probe in self._probes.numbers_of(each.place))
            hit.strikes += 1
            self._watch = ""
            is_before_change = hit.place.kind == "enters" and hit.method in self._changing_disk
            return Stop(replace(hit.place, node=arrival.host), arrival, self._since_ms, is_before_change)
        return None

    def _install(self, methods: list[str]) -> None:
        """A running method would return without its probe here, but not in the saved scenario."""
        running = self._machine.running_methods()
        new = [
            _Candidate(Place(kind, method.replace("$.", ".").replace("$", "."), ""), method, self._episode)
            for method in methods
            for kind in (("enters",) if method in running else ("enters", "leaves"))
        ]
        self._probes.install([each.place for each in new])
        self._candidates += [each for each in new if self._probes.numbers_of(each.place)]

    def _weights(self, candidates: list[_Candidate]) -> list[int]:
        """A frequent place is reached first once it is drawn, so the calls count twice.

        No kind of thread outweighs the others, however many methods it runs only once, as a server's start does."""
        visits, of_jobs, weights = self._machine.probe_visits(), Counter[str](), []
        for each in candidates:
            calls = sum(visits[number] for number in self._probes.numbers_of(each.place))
            usual = _USUAL_CALLS * (self._episode - each.first_episode)
            weights.append(_WEIGHT * usual**2 // (usual + calls) ** 2 // 4**each.strikes)
            of_jobs[self._jobs[each.method]] += weights[-1]
        totals = (max(of_jobs[self._jobs[each.method]], _OF_JOB) for each in candidates)
        return [1 + weight * _OF_JOB // total for weight, total in zip(weights, totals, strict=True)]
