"""Follows the files that the cluster writes, and keeps its State up to date."""

from collections.abc import Callable, Iterator
from pathlib import Path

from fencepost_player.application.hosts import log_of, side_hosts
from fencepost_player.cluster.bounded_log import BoundedLog, Moved
from fencepost_player.cluster.replica_folders import replicas_of
from fencepost_player.cluster.servers import Exit, Servers
from fencepost_player.cluster.settings import data_folder
from fencepost_player.cluster.state import State
from fencepost_player.facts import Halted, Stopped, Timed
from fencepost_player.kafka_files.metadata_log import MetadataFollower
from fencepost_player.kafka_files.node_log import may_have_fact, node_facts, recovery_starts
from fencepost_player.kafka_files.record_batches import Batch
from fencepost_player.kafka_files.zookeeper_log import TransactionFollower
from fencepost_player.machines.contract import Machine
from fencepost_player.script import ZOOKEEPER, Script
from fencepost_player.workloads.clients import hosts_of_clients
from fencepost_player.workloads.consumer import RecordedLines

SAVED_METADATA = "metadata.bin"  # what the quorum or ZooKeeper has committed, in its own format


class Observer:
    def __init__(self, script: Script, servers: Servers, machine: Machine, logs: Path, log_limit: int) -> None:
        self.state = State(script)
        self.facts: list[Timed] = []  # all so far
        self.new_lines: list[tuple[str, list[str]]] = []  # of each server's log, at the last poll
        self.other_lines: list[tuple[str, list[str]]] = []  # likewise, of the logs of clients and programs
        self.exits: list[Exit] = []
        self.on_poll: Callable[[list[Timed]], None] | None = None  # gets the new facts, and wants to see every write
        self.on_shortening: Callable[[Path, Moved], None] = lambda _log, _moved: None
        self.changed_paths: set[str] | None = None  # before the last poll, as Machine.changed_paths returns them
        self._script, self._servers, self._machine, self._log_limit = script, servers, machine, log_limit
        self._recovered: set[tuple[str, int]] = set()  # each process is a server and the number of its start
        self._nodes = {name: BoundedLog(logs / f"{name}.log", log_limit, may_have_fact) for name in script.processes}
        clients, programs = hosts_of_clients(script).values(), map(log_of, [*script.instances, *side_hosts(script)])
        self._others = {name: BoundedLog(logs / f"{name}.log", log_limit, RecordedLines().has) for name in clients}
        self._others |= {name: BoundedLog(logs / f"{name}.log", log_limit) for name in [*programs, "jvm"]}
        self._metadata: MetadataFollower | TransactionFollower
        if script.is_kraft:
            folders = {server.id: data_folder(server.name) for server in script.servers if server.is_controller}
            voters = [server.id for server in script.servers if server.voter]
            self._metadata = MetadataFollower(
                folders, voters, lambda node_id: servers.directory_of(script.name_of(node_id)), logs / SAVED_METADATA
            )
        else:
            self._metadata = TransactionFollower(data_folder(ZOOKEEPER), logs / SAVED_METADATA)

    @property
    def committed_batches(self) -> list[Batch]:
        return self._metadata.batches if isinstance(self._metadata, MetadataFollower) else []

    def follow_program_log(self, path: Path) -> None:
        self._others[path.stem] = BoundedLog(path, self._log_limit)

    def poll(self) -> None:
        exits, now = self._servers.exits(), self._machine.clock.time()
        self.changed_paths = self._machine.changed_paths()
        facts = self._metadata.poll(self.changed_paths)
        self.new_lines = [(name, lines) for name, log in self._nodes.items() if (lines := log.new_lines())]
        self.other_lines = [(name, lines) for name, log in self._others.items() if (lines := log.new_lines())]
        facts += (fact for name, lines in self.new_lines if name != ZOOKEEPER for fact in node_facts(name, lines))
        facts += self._log_recoveries()
        facts += [Timed(now, Stopped(each.name)) for each in exits if each.was_told_to]
        facts += [Timed(now, Halted(each.name)) for each in exits if each.has_halted]
        for each in facts:
            self.state.apply(each.fact)
        self.state.set_running(set(filter(self._servers.is_running, self._nodes)) - {ZOOKEEPER})
        self.facts += facts
        self.exits += exits
        if self.on_poll is not None:
            self.on_poll(facts)
        self._bound_logs()

    def _bound_logs(self) -> None:
        for log in (*self._nodes.values(), *self._others.values()):
            if not self._machine.is_virtual:
                log.require_room()
            elif moved := log.shorten():
                self.on_shortening(log.path, moved)

    def _log_recoveries(self) -> Iterator[Timed]:
        """As in the model, a process recovers its logs once, and a new disk needs no recovery."""
        for name, lines in self.new_lines:
            for start in recovery_starts(name, lines):
                process = name, self._servers.starts[name]
                if process not in self._recovered and replicas_of(self._script, name):
                    self._recovered.add(process)
                    yield start
