"""What the metadata says, and what the nodes have logged.

A fact becomes a row of a recording's "metadata_facts" or "node_facts". Its `kind` and the names of its members are
therefore a part of that format. A number names a node by its node.id, and a text by its name in the scenario.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, ClassVar

Row = dict[str, Any]  # an object of a JSON file


def name_in_kafka(name: str) -> str:
    """Of a topic or a partition; inspection/topic_generations.py numbers a topic that is created again."""
    return re.sub(r"#\d+", "", name) if "#" in name else name


@dataclass(frozen=True)
class Fact:
    kind: ClassVar[str]

    def row(self) -> Row:
        """Leaves out the members that are None."""
        members = {key: value for key, value in vars(self).items() if value is not None}
        return {**({"node": members["node"]} if "node" in members else {}), "fact": self.kind, **members}


@dataclass(frozen=True)
class Timed:
    t: float  # wall-clock seconds
    fact: Fact
    position: Mapping[str, int] = field(default_factory=dict)  # in the metadata log, or in ZooKeeper's log

    def row(self) -> Row:
        return {"t": self.t, **self.position, **self.fact.row()}


@dataclass(frozen=True)
class BrokerRegistered(Fact):
    kind = "broker_registered"
    broker: int
    broker_epoch: int | None = None  # KRaft
    fenced: bool | None = None  # KRaft
    session: str | None = None  # ZooKeeper


@dataclass(frozen=True)
class BrokerUnregistered(Fact):
    kind = "broker_unregistered"
    broker: int
    broker_epoch: int | None = None


@dataclass(frozen=True)
class BrokerChanged(Fact):
    """None: unchanged."""

    kind = "broker_changed"
    broker: int
    broker_epoch: int
    fenced: bool | None = None
    in_controlled_shutdown: bool | None = None


@dataclass(frozen=True)
class IncarnationChanged(Fact):
    """The registration of a KRaft server is committed, or removed. A recording leaves this out."""

    kind = "incarnation_changed"
    node_id: int
    role: str  # "broker" or "controller"
    incarnation: str  # each process draws its own; empty: there is no registration


@dataclass(frozen=True)
class FeatureChanged(Fact):
    """A recording leaves this out."""

    kind = "feature_changed"
    name: str
    level: int


@dataclass(frozen=True)
class TopicCreated(Fact):
    kind = "topic_created"
    topic: str
    assignment: dict[str, list[int]] | None = None  # ZooKeeper
    topic_id: str | None = None  # as Kafka prints it; not in a recording, nor before Kafka 2.8


@dataclass(frozen=True)
class PartitionState(Fact):
    kind = "partition_state"
    partition: str
    leader: int  # -1: none
    leader_epoch: int
    partition_epoch: int | None  # KRaft
    isr: list[int]
    replicas: list[int] | None = None  # KRaft
    controller_epoch: int | None = None  # ZooKeeper
    zk_version: int | None = None
    # A recording has none of the following members.
    is_recovering: bool | None = None
    eligible: list[int] | None = None
    last_known: list[int] | None = None


@dataclass(frozen=True)
class AssignmentChanged(Fact):
    kind = "assignment_changed"
    partition: str
    replicas: list[int]


@dataclass(frozen=True)
class ReassignmentChanged(Fact):
    """A reassignment has begun, changed or ended. A recording leaves this out."""

    kind = "reassignment_changed"
    partition: str
    origin: list[int]  # the replicas without those that are being added
    target: list[int]  # the replicas without those that are being removed

    @classmethod
    def of(cls, partition: str, replicas: list[int], adding: list[int], removing: list[int]) -> ReassignmentChanged:
        return cls(partition, [n for n in replicas if n not in adding], [n for n in replicas if n not in removing])


@dataclass(frozen=True)
class LeaderChange(Fact):
    """The first record of an epoch of the quorum is committed."""

    kind = "leader_change"
    leader: int
    raft_epoch: int


@dataclass(frozen=True)
class VotersChanged(Fact):
    kind = "voters_changed"
    voters: list[int]
    directories: list[str] | None = None  # the directory id of each voter, in hexadecimal; not in a recording


@dataclass(frozen=True)
class ConfigChanged(Fact):
    """A setting of a topic is committed. A recording leaves this out."""

    kind = "config_changed"
    topic: str  # empty: a default of the brokers
    key: str
    value: str
    offset: int = 0  # in the metadata log
    broker: int | None = None  # that alone has the default


@dataclass(frozen=True)
class ConfigDeleted(Fact):
    """The default applies again. A recording leaves this out."""

    kind = "config_deleted"
    topic: str
    key: str
    broker: int | None = None


@dataclass(frozen=True)
class TopicDeleted(Fact):
    """A recording leaves this out. In ZooKeeper mode, the deletion may only have been requested."""

    kind = "topic_deleted"
    topic: str


@dataclass(frozen=True)
class UnknownRecord(Fact):
    """A committed metadata record is neither decoded nor known to be harmless. A recording leaves it out."""

    kind = "unknown_record"
    what: str


@dataclass(frozen=True)
class SessionOpened(Fact):
    kind = "zk_session_opened"
    session: str
    timeout_ms: int


@dataclass(frozen=True)
class SessionClosed(Fact):
    kind = "zk_session_closed"
    session: str
    ephemerals: list[str]


@dataclass(frozen=True)
class ControllerElected(Fact):
    kind = "controller_elected"
    broker: int
    epoch: int | None = None  # None: the transaction has not raised /controller_epoch


@dataclass(frozen=True)
class ControllerEpoch(Fact):
    kind = "controller_epoch"
    epoch: int
    broker: int | None = None


@dataclass(frozen=True)
class ControllerVacated(Fact):
    kind = "controller_vacated"
    broker: int | None = None


@dataclass(frozen=True)
class NodeFact(Fact):
    node: str


@dataclass(frozen=True)
class Role(NodeFact):
    partition: str
    leader_epoch: int
    topic_id: str | None = field(default=None, compare=False)  # older releases do not log it

    def row(self) -> Row:
        return {key: value for key, value in super().row().items() if key != "topic_id"}


class BecameLeader(Role):
    kind = "became_leader"


class BecameFollower(Role):
    kind = "became_follower"


@dataclass(frozen=True)
class Truncates(NodeFact):
    kind = "truncates"
    partition: str
    to: int


@dataclass(frozen=True)
class IsrShrinkProposed(NodeFact):
    kind = "isr_shrink_proposed"
    partition: str
    isr: list[int]
    to: list[int]


@dataclass(frozen=True)
class QuorumRole(NodeFact):
    kind = "raft"
    id: int
    role: str
    epoch: int


@dataclass(frozen=True)
class BelievesController(NodeFact):
    kind = "believes_controller"
    broker: int
    epoch: int


@dataclass(frozen=True)
class ControllerResigned(NodeFact):
    kind = "controller_resigned"
    broker: int


class SessionEstablished(NodeFact):
    kind = "session_established"


class IsrCheckStarts(NodeFact):
    kind = "isr_check_starts"


class LogRecoveryStarted(NodeFact):
    """Only a trigger needs this fact, so a recording leaves it out."""

    kind = "log_recovery_started"


class StartFailed(NodeFact):
    kind = "start_failed"


class Started(NodeFact):
    kind = "started"


class Stopped(NodeFact):
    """The process has ended after SIGTERM."""

    kind = "stopped"


class Halted(NodeFact):
    """The process has ended while its disk had failed."""

    kind = "halted"
