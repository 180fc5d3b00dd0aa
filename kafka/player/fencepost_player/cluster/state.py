"""The state of the running cluster, as its facts tell it. Targets by role and triggers are resolved against it."""

import math
from dataclasses import dataclass, field
from pathlib import Path

from fencepost_player.cluster.replica_folders import ReplicaFolder
from fencepost_player.facts import (
    AssignmentChanged,
    BecameLeader,
    BelievesController,
    BrokerChanged,
    BrokerRegistered,
    BrokerUnregistered,
    ControllerElected,
    ControllerResigned,
    ControllerVacated,
    Fact,
    NodeFact,
    PartitionState,
    QuorumRole,
    Role,
    Started,
    TopicCreated,
    TopicDeleted,
)
from fencepost_player.kafka_files.offsets_topic import partition_of_key
from fencepost_player.kafka_files.record_batches import LogTail
from fencepost_player.script import OFFSETS_TOPIC, TRANSACTIONS_TOPIC, Script, Target, split_partition

COORDINATED_TOPICS = {"coordinator": OFFSETS_TOPIC, "transaction_coordinator": TRANSACTIONS_TOPIC}  # by role


@dataclass(frozen=True)
class Partition:
    leader: str | None
    isr: list[str]


@dataclass
class State:
    """Nodes appear by name."""

    script: Script
    partitions: dict[str, Partition] = field(default_factory=dict)
    assignments: dict[str, list[str]] = field(default_factory=dict)
    registered: set[str] = field(default_factory=set)  # in KRaft mode: and not fenced
    holder: str | None = None  # of /controller
    running: set[str] = field(default_factory=set)
    # What running processes believe:
    started: set[str] = field(default_factory=set)
    controllers: dict[str, int] = field(default_factory=dict)  # the epoch of each that believes that it is controller
    quorum_members: set[str] = field(default_factory=set)
    roles: dict[tuple[str, str], str] = field(default_factory=dict)  # by broker and partition

    def __post_init__(self) -> None:
        self._tails: dict[Path, LogTail] = {}
        for topic in self.script.topics:
            for number, replicas in enumerate(topic.assignment):
                self.assignments[f"{topic.name}-{number}"] = self._names(replicas)

    def _names(self, node_ids: list[int]) -> list[str]:
        return [self.script.name_of(node_id) for node_id in node_ids]

    @property
    def controller(self) -> str | None:
        """In KRaft mode the leader of the quorum. If several nodes believe that they lead, the newest epoch counts."""
        if not self.script.is_kraft:
            return self.holder
        believers = dict(self.controllers)  # the threads of operator_requests.py read this property too
        return max(believers, key=believers.__getitem__, default=None)

    def log_end_offset(self, broker: str, partition: str) -> int:
        """Looks at the broker's disk."""
        folder = ReplicaFolder(self.script, broker, partition).path
        log = self._tails.setdefault(folder, LogTail(folder)).read(math.inf)
        return log[-1].end_offset if log else 0

    def apply(self, fact: Fact) -> None:
        name_of = self.script.name_of
        if isinstance(fact, NodeFact):
            self._apply_belief(fact)
        elif isinstance(fact, PartitionState):
            leader = None if fact.leader < 0 else name_of(fact.leader)
            self.partitions[fact.partition] = Partition(leader, self._names(fact.isr))
            if fact.replicas is not None:
                self.assignments.setdefault(fact.partition, self._names(fact.replicas))
        elif isinstance(fact, TopicCreated):
            for number, replicas in (fact.assignment or {}).items():
                self.assignments[f"{fact.topic}-{number}"] = self._names(replicas)
        elif isinstance(fact, TopicDeleted):
            for partition in self._partitions_of(fact.topic):
                del self.partitions[partition]
                self.assignments.pop(partition, None)
        elif isinstance(fact, AssignmentChanged):
            self.assignments[fact.partition] = self._names(fact.replicas)
        elif isinstance(fact, (ControllerElected, ControllerVacated)):
            self.holder = name_of(fact.broker) if isinstance(fact, ControllerElected) else None
        elif isinstance(fact, BrokerUnregistered):
            self.registered.discard(name_of(fact.broker))
        elif isinstance(fact, BrokerRegistered) or (isinstance(fact, BrokerChanged) and fact.fenced is not None):
            (self.registered.discard if fact.fenced else self.registered.add)(name_of(fact.broker))

    def _partitions_of(self, topic: str) -> list[str]:
        return [name for name in self.partitions if split_partition(name)[0] == topic]

    def _apply_belief(self, fact: NodeFact) -> None:
        if isinstance(fact, Started):
            self.started.add(fact.node)
        elif isinstance(fact, Role):
            self.roles[fact.node, fact.partition] = "leader" if isinstance(fact, BecameLeader) else "follower"
        elif isinstance(fact, BelievesController) or (isinstance(fact, QuorumRole) and fact.role == "leader"):
            self.controllers[fact.node] = fact.epoch
        elif isinstance(fact, (ControllerResigned, QuorumRole)):
            self.controllers.pop(fact.node, None)
        if isinstance(fact, QuorumRole):
            self.quorum_members.add(fact.node)

    def set_running(self, running: set[str]) -> None:
        """What the other processes believed ended with them."""
        self.running = running
        self.started &= running
        self.quorum_members &= running
        self.controllers = {name: epoch for name, epoch in self.controllers.items() if name in running}
        self.roles = {key: role for key, role in self.roles.items() if key[0] in running}

    def partition_of_key(self, topic: str, key: str) -> str:
        """Its leader is the coordinator of that group or transactional.id."""
        return partition_of_key(topic, max(len(self._partitions_of(topic)), 1), key)

    def _nodes_of(self, target: Target) -> list[str | None]:
        partition = self.partitions.get(target.partition, Partition(None, []))
        replicas = self.assignments.get(target.partition, [])
        if target.role in COORDINATED_TOPICS:
            own = self.partition_of_key(COORDINATED_TOPICS[target.role], target.key)
            return self._nodes_of(Target(role="leader", partition=own))
        if target.role == "controller":
            return [self.controller]
        if target.role == "leader":
            return [partition.leader]
        if target.role == "follower":
            return [next((name for name in partition.isr if name != partition.leader), None)]
        if target.role == "followers":
            return [name for name in replicas if name != partition.leader]
        if target.role == "isr":
            return [*partition.isr]
        if target.role == "replica":
            return [*replicas[target.rank : target.rank + 1]]
        return [*self.script.nodes_named(target.node)] if target.node else []

    def resolve(self, targets: list[Target]) -> list[str]:
        """A role that nobody has gives no node."""
        return list(dict.fromkeys(name for target in targets for name in self._nodes_of(target) if name is not None))
