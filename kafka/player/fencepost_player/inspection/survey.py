"""Asks the running servers what they know. The questions run in the background, so the looks go on meanwhile."""

import contextlib
from collections.abc import Callable
from functools import partial

from fencepost_player.cluster import wire
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.error_names import error_name
from fencepost_player.cluster.replica_folders import replicas_of
from fencepost_player.cluster.settings import BROKER_PORT
from fencepost_player.facts import Fact, name_in_kafka
from fencepost_player.invariants.consumers import commits_automatically
from fencepost_player.invariants.looks import BrokerView, ControllerView, EarliestOffset, ReplicaFolders, StoredCommits
from fencepost_player.invariants.obstacles import Obstacles
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.machines.contract import Connection
from fencepost_player.script import split_partition

# The duties of these invariants need the answers.
INVARIANTS = {
    "metadata-arrives",
    "controller-knows-cluster",
    "only-assigned-replicas",
    "commit-not-forgotten",
    "commits-progress",
    "requests-take-effect",
}
_TIMEOUT = 10  # seconds; an unanswered question is asked again


class Survey:
    def __init__(
        self, cluster: Cluster, stored: Stored, obstacles: Obstacles, groups_of_program: Callable[[], list[str]]
    ) -> None:
        self._cluster, self._stored, self._obstacles = cluster, stored, obstacles
        self._groups_of_program = groups_of_program
        self._answers: list[Fact] = []
        self._open = 0

    @property
    def is_running(self) -> bool:
        return self._open > 0

    def take_answers(self) -> list[Fact]:
        answers, self._answers = self._answers, []
        return answers

    def start(self) -> None:
        """The stored metadata has a controller, and every awake broker without an obstacle is active."""
        stored = self._stored
        questions: list[Callable[[], Fact]] = [partial(self._ask_controller, stored.controller or "")]
        for broker in stored.awake_brokers():
            questions.append(partial(self._ask_broker, broker))
            self._answers.append(ReplicaFolders(broker, replicas_of(stored.script, broker)))
        groups = {each.config["group.id"] for each in stored.script.consumers if commits_automatically(each)}
        for group in [*sorted(groups), *self._groups_of_program()]:
            partition = partition_of_group(stored.script, group)
            if partition in stored.partitions and stored.leader_of(partition) in stored.awake:
                questions.append(partial(self._ask_coordinator, stored.leader_of(partition), group))
        trimmed = {f"{row['topic']}-{row['partition']}" for row in stored.requests if row["what"] == "delete_records"}
        for partition in sorted(trimmed & stored.partitions.keys()):
            if stored.leader_of(partition) in stored.awake:
                questions.append(partial(self._ask_leader, stored.leader_of(partition), partition))
        self._open += len(questions)
        for question in questions:
            self._cluster.machine.clock.in_background(partial(self._ask, question))

    def _ask(self, question: Callable[[], Fact]) -> None:
        with contextlib.suppress(OSError):
            answer = question()
            self._answers.append(answer)
        self._open -= 1

    def _broker_port(self, name: str) -> wire.Connect:
        return lambda _: self._cluster.machine.connect((self._cluster.network.addresses[name], BROKER_PORT), _TIMEOUT)

    def _ask_broker(self, name: str) -> Fact:
        return BrokerView(name, *wire.metadata(self._broker_port(name)))

    def _ask_leader(self, name: str, partition: str) -> Fact:
        topic, number = split_partition(name_in_kafka(partition))
        return EarliestOffset(name, f"{topic}-{number}", wire.earliest_offset(self._broker_port(name), topic, number))

    def _ask_coordinator(self, name: str, group: str) -> Fact:
        return StoredCommits(name, group, wire.committed_offsets(self._broker_port(name), group))

    def _ask_controller(self, name: str) -> Fact:
        """The heartbeat says what the broker's own would say, so it only renews a session that is due anyway."""
        stored, heartbeats = self._stored, {}

        def connect(_: float) -> Connection:
            return self._cluster.admin_port(name)(_TIMEOUT)

        for broker in self._obstacles.free_brokers() if stored.script.is_kraft else []:
            _, offset = stored.logs[broker, METADATA_LOG].last_before(2**31) or (0, 0)
            # A process that is still starting waits for the end of its old session, which a heartbeat would prolong.
            if broker in stored.active & self._cluster.state.started:
                code = wire.heartbeat(connect, stored.script.server(broker).id, stored.broker_epochs[broker], offset)
                heartbeats[broker] = error_name(code)
        codes = {topic: wire.validate_change(connect, name_in_kafka(topic)) for topic in sorted(stored.topics)}
        return ControllerView(name, heartbeats, {topic: error_name(code) for topic, code in codes.items()})
