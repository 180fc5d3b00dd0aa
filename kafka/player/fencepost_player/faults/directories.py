"""Faults that fail or fill a broker's log directories while its process goes on."""

from functools import partial

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.directories import Impairment
from fencepost_player.cluster.settings import data_folders
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.faults.processes import ProcessFaults
from fencepost_player.script import Step


class DirectoryFaults:
    def __init__(self, cluster: Cluster, agenda: Agenda, processes: ProcessFaults) -> None:
        self._cluster, self._servers, self._agenda, self._processes = cluster, cluster.servers, agenda, processes

    def fail(self, step: Step) -> Effect | None:
        return self._impair(step, is_failure=True)

    def fill(self, step: Step) -> Effect | None:
        return self._impair(step, is_failure=False)

    def _impair(self, step: Step, is_failure: bool) -> Effect | None:
        """A controller has only one directory, and ZooKeeper is never hit."""
        script, hit = self._cluster.script, []
        for name in self._cluster.state.resolve(step.who):
            count = len(data_folders(script, name)) if any(each.name == name for each in script.servers) else 0
            every = [*range(1, count + 1)]
            numbers = [each for each in every if step.directory in (0, each)]
            numbers = numbers[-1:] if is_failure else numbers
            if not numbers:
                continue
            hit.append(name)
            impairments = [self._servers.directories.impair(name, number, is_failure) for number in numbers]
            row = {"what": step.do, "who": [name], "directory": numbers[0] if is_failure else step.directory}
            t = self._agenda.now()
            if step.for_ms is not None:
                end = partial(self._end, name, impairments, len(self._cluster.observer.exits))
                self._agenda.plan(t + step.for_ms / 1000, f"repair the disk of {name}", end)
            self._agenda.note(row if step.for_ms is None else row | {"until": self._agenda.end_of(step.for_ms)}, t)
        return Effect(hit) if hit else None

    def _end(self, name: str, impairments: list[Impairment], earlier_exits: int) -> None:
        """As an operator would, restarts a server that has got an error, and starts one that has exited."""
        servers, directories = self._servers, self._servers.directories
        if servers.is_running(name) and not any(map(directories.has_refused, impairments)):
            for impairment in impairments:
                directories.repair(impairment)
            return
        for impairment in impairments:
            impairment.has_ended = True
        if not servers.is_running(name):
            exits = self._cluster.observer.exits[earlier_exits:]
            if any(each.name == name and not each.was_told_to for each in exits):
                self._processes.start_nodes([name] if self._processes.holds.may_start(name) else [])
        elif not servers.is_stopping(name):  # or else the cause of that shutdown decides when the server returns
            self._processes.restart(name)
