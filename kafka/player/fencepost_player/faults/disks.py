"""Faults that fail a server's disk, slow it down or make it hang."""

from functools import partial

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.facts import Row
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.faults.processes import ProcessFaults
from fencepost_player.script import ZOOKEEPER, Step


class DiskFaults:
    def __init__(self, cluster: Cluster, agenda: Agenda, processes: ProcessFaults) -> None:
        self._cluster, self._servers, self._agenda, self._processes = cluster, cluster.servers, agenda, processes
        self._slow: dict[str, list[Step]] = {}  # the steps that slow down or hang the disk of each server

    def slow_servers(self) -> list[str]:
        """The servers whose disks are slow or hang."""
        return [name for name, steps in self._slow.items() if steps]

    def slow_down(self, step: Step) -> Effect | None:
        return self._obstruct(step, self._targets(step), {"by_us": step.by_us, "jitter_us": step.jitter_us})

    def hang(self, step: Step) -> Effect | None:
        return self._obstruct(step, self._kafka_targets(step), {})

    def fail(self, step: Step) -> Effect | None:
        who = self._kafka_targets(step)
        for name in who:
            t = self._agenda.now()
            self._servers.disks[name].fail()
            row = self._agenda.note({"what": step.do, "who": [name]}, t)
            if step.for_ms is not None:
                repair = partial(self._repair, name, row, len(self._cluster.observer.exits))
                self._agenda.plan(t + step.for_ms / 1000, f"repair the disk of {name}", repair)
        return Effect(who) if who else None

    def _targets(self, step: Step) -> list[str]:
        return [name for name in self._cluster.state.resolve(step.who) if name in self._cluster.script.processes]

    def _kafka_targets(self, step: Step) -> list[str]:
        """A step names ZooKeeper only because it shares a rack with the servers."""
        return [name for name in self._targets(step) if name != ZOOKEEPER]

    def _obstruct(self, step: Step, who: list[str], members: Row) -> Effect | None:
        for name in who:
            self._slow.setdefault(name, []).append(step)
            self._update(name)
            row: Row = {"what": step.do, "who": [name], **members}
            if step.for_ms is not None:
                row["until"] = self._agenda.end_of(step.for_ms)
                end = self._agenda.now() + step.for_ms / 1000
                self._agenda.plan(end, f"repair the disk of {name}", partial(self._end_obstruction, name, step))
            self._agenda.note(row, self._agenda.now())
        return Effect(who) if who else None

    def _end_obstruction(self, name: str, step: Step) -> None:
        self._slow[name].remove(step)
        self._update(name)

    def _update(self, name: str) -> None:
        steps = self._slow[name]
        hangs = any(step.do == "hang_disk" for step in steps)
        self._cluster.machine.slow_down_disk(name, hangs, [(step.by_us, step.jitter_us) for step in steps])

    def _repair(self, name: str, row: Row, earlier_exits: int) -> None:
        disk = self._servers.disks[name]
        if not disk.has_failed:
            return
        if disk.has_refused() and self._servers.crash([name]):
            self._agenda.deviate("not-halted", f"{name} had not halted, so it was killed for the repair of its disk")
        self._servers.repair_disk(name)
        if any(each.name == name for each in self._cluster.observer.exits[earlier_exits:]):
            if self._processes.holds.may_start(name):
                self._processes.start_nodes([name])
            else:
                self._agenda.deviate("overlap", f"the disk of {name} was repaired while another fault kept {name} down")
        row["until"] = round(self._agenda.now() + 0.002, 3)  # after the row of the start, which has the real timing
