"""Puts probes into the servers' classes, and remembers their numbers."""

from collections.abc import Sequence
from functools import cache
from pathlib import Path

from fencepost_player.machines.contract import Machine, Probe
from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes
from fencepost_player.releases.code_places import CodeIndex
from fencepost_player.releases.distribution import Kafka
from fencepost_player.script import Place


def index_of(kafka: Kafka) -> CodeIndex:
    return _index_of((*kafka.own_classes, *kafka.jars))


@cache  # the check of a script and its first play share one process
def _index_of(entries: tuple[Path, ...]) -> CodeIndex:
    return CodeIndex(find_jdk(installed_homes()).tool("javap"), entries)


class Probes:
    """The entry of a method has one number, so that all faults there strike at one stop. So does its exit."""

    def __init__(self, machine: Machine, kafkas: Sequence[Kafka]) -> None:
        self._machine = machine
        self._kafkas = [each for n, each in enumerate(kafkas) if each not in kafkas[:n]]
        self._installed: list[dict[Probe, int]] = [{} for _ in self._kafkas]
        self._numbers: dict[Probe, int] = {}
        self._by_place: dict[tuple[str, str], list[int]] = {}

    def numbers_of(self, place: Place) -> list[int]:
        """The place has been installed. Empty: no release has it."""
        return self._by_place[place.kind, place.text]

    def install(self, places: Sequence[Place]) -> None:
        """A method that is running passes none of its new probes."""
        places = [*{(p.kind, p.text): p for p in places if (p.kind, p.text) not in self._by_place}.values()]
        if not places:
            return
        self._by_place |= {(each.kind, each.text): [] for each in places}
        for kafka, installed in zip(self._kafkas, self._installed, strict=True):
            owners = set()
            for place, lookup in zip(places, index_of(kafka).find(places), strict=True):
                for probe in lookup.probes:
                    installed[probe] = self._numbers.setdefault(probe, len(self._numbers))
                    self.numbers_of(place).append(installed[probe])
                    owners.add(probe.owner)
            self._machine.install_probes(kafka, {probe: n for probe, n in installed.items() if probe.owner in owners})
