"""Faults that cut, delay or reset the links between nodes."""

from functools import partial
from typing import NamedTuple

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.facts import Row
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.faults.cuts import Cuts, directions_of
from fencepost_player.machines.real.network import Direction
from fencepost_player.script import Latency, Step


class _Sides(NamedTuple):
    effect: Effect
    directions: set[Direction]
    row: Row

    def __str__(self) -> str:
        return f"between {' '.join(self.effect.sources)} and {' '.join(self.effect.to)}"


class LinkFaults:
    def __init__(self, cluster: Cluster, agenda: Agenda) -> None:
        self._cluster, self._agenda = cluster, agenda
        self._cuts = Cuts()
        self._delays: list[list[Latency]] = []  # of each step, as far as they have not ended

    def impaired(self) -> set[Direction]:
        """The directions that a fault cuts or delays."""
        return self._cuts.blocked() | {(each.source, each.destination) for delay in self._delays for each in delay}

    def cut(self, step: Step) -> Effect | None:
        sides = self._sides(step)
        if not sides.directions:
            return None
        self._plan_end(step, f"heal the cut {sides}", partial(self._end_cut, self._cuts.add(sides.directions), sides))
        self._update([sides.row])
        return sides.effect

    def delay(self, step: Step) -> Effect | None:
        sides = self._sides(step)
        if not sides.directions:
            return None
        self._delays.append([Latency(a, b, step.by_us, step.jitter_us) for a, b in sides.directions])
        self._plan_end(step, f"end the delay {sides}", partial(self._end_delay, self._delays[-1]))
        self._update([{**sides.row, "by_us": step.by_us, "jitter_us": step.jitter_us}])
        return sides.effect

    def reset(self, step: Step) -> Effect | None:
        sides, hosts = self._sides(step), self._cluster.hosts
        if not sides.directions:
            return None
        both_ends = directions_of(sides.effect.sources, sides.effect.to, one_way=False)
        self._cluster.machine.reset_connections({(hosts[a], hosts[b]) for a, b in both_ends})
        self._agenda.note(sides.row, self._agenda.now())
        return sides.effect

    def heal(self, step: Step) -> Effect | None:
        """A step without sides heals every link."""
        sides, before = self._sides(step), self.impaired()
        healed = sides.directions if step.sources else before
        self._cuts.heal(healed)
        for delay in self._delays:
            delay[:] = [each for each in delay if (each.source, each.destination) not in healed]
        self._update([sides.row] if sides.directions else [] if step.sources else [{"what": "heal"}])
        if not healed & before:
            return None
        return sides.effect if step.sources else Effect()

    def _sides(self, step: Step) -> _Sides:
        sources = self._cluster.state.resolve(step.sources)
        others = [name for name in self._cluster.hosts if name not in sources]
        destinations = self._cluster.state.resolve(step.to) if step.to else others
        row: Row = {"what": step.do, "from": sources, "to": destinations, "oneway": step.one_way}
        if step.for_ms is not None and self._cluster.script.delays_packets:
            # A row "heal" would end the other cuts and delays between these nodes too.
            row["until"] = self._agenda.end_of(step.for_ms)
        return _Sides(Effect([], sources, destinations), directions_of(sources, destinations, step.one_way), row)

    def _plan_end(self, step: Step, text: str, action: partial[None]) -> None:
        if step.for_ms is not None:
            self._agenda.plan(self._agenda.now() + step.for_ms / 1000, text, action)

    def _end_delay(self, delay: list[Latency]) -> None:
        delay.clear()
        self._update([])

    def _end_cut(self, number: int, sides: _Sides) -> None:
        opened = self._cuts.end(number)
        if "until" in sides.row:
            self._update([])
        elif opened == sides.directions:
            self._update([{**sides.row, "what": "heal"}])
        else:
            self._update([{"what": "heal", "from": [a], "to": [b], "oneway": True} for a, b in sorted(opened)])

    def _update(self, rows: list[Row]) -> None:
        hosts = self._cluster.hosts
        self._cluster.network.block_only({(hosts[a], hosts[b]) for a, b in self._cuts.blocked()})
        self._cluster.set_delays([each for delay in self._delays for each in delay])
        t = self._agenda.now()
        for row in rows:
            self._agenda.note(row, t)
