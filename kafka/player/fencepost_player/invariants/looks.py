"""The facts that only an inspection collects. A look has a time, and the facts that are new since the previous look."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from fencepost_player.facts import Fact, NodeFact, Row
from fencepost_player.kafka_files.stored_records import Content, Numbered, Record


class Look(NamedTuple):
    t: float  # wall-clock seconds
    facts: list[Fact]

    def line(self) -> str:
        return json.dumps({"t": self.t, "facts": [{"fact": each.kind, **vars(each)} for each in self.facts]}) + "\n"


def _kinds_below(base: type[Fact]) -> Iterator[type[Fact]]:
    for each in base.__subclasses__():
        yield from [each] if "kind" in vars(each) else []
        yield from _kinds_below(each)


def _typed(member: str, value: Any) -> Any:
    """JSON has turned the named tuples into lists."""
    if member in ("appended", "entries"):
        return [Record(row[0], row[1], _typed("content", row[2]), *row[3:]) for row in value]
    return Numbered(*value) if member == "content" and isinstance(value, list) else value


def read_look(line: str) -> Look:
    look, kinds = json.loads(line), {each.kind: each for each in _kinds_below(Fact)}
    rows = ({member: _typed(member, value) for member, value in row.items()} for row in look["facts"])
    return Look(look["t"], [kinds[row.pop("fact")](**row) for row in rows])


# The disks.


@dataclass(frozen=True)
class LogChanged(NodeFact):
    """A record that the cleaner has kept is neither removed nor appended."""

    kind = "log"
    log: str
    start: int
    removed: list[int]
    appended: list[Record]
    snapshot: tuple[int, int] | None = None  # the end offset and the epoch of the metadata log's newest snapshot
    active: int = 0  # the base offset of the last segment, which is never compacted
    end: int = 0  # the log end offset; the last batch and the last segment may be empty
    size: int = 0  # of all segments, in bytes


@dataclass(frozen=True)
class QuorumState(NodeFact):
    """The file quorum-state. -1 names nobody."""

    kind = "quorum_state"
    epoch: int
    leader: int = -1
    voted: int = -1


@dataclass(frozen=True)
class ElectionRecord(NodeFact):
    """The node has stored the first record of an epoch."""

    kind = "election_record"
    epoch: int
    leader: int
    granted: list[int]


@dataclass(frozen=True)
class VotersRecord(NodeFact):
    """The node has stored a change of the voters, which it obeys even before the commit."""

    kind = "voters_record"
    offset: int
    voters: list[int]


@dataclass(frozen=True)
class Checkpoint(NodeFact):
    kind = "checkpoint"
    log: str
    high_watermark: int


@dataclass(frozen=True)
class MetadataCommitted(Fact):
    kind = "metadata_committed"
    entries: list[Record]


@dataclass(frozen=True)
class ReplicaFolders(NodeFact):
    kind = "replica_folders"
    partitions: list[str]


# The faults and the processes.


@dataclass(frozen=True)
class Began(Fact):
    kind = "began"
    zero: float  # the scenario's 0, in wall-clock seconds


@dataclass(frozen=True)
class Conditions(Fact):
    """What the lasting faults leave of the cluster."""

    kind = "conditions"
    awake: list[str] = field(default_factory=list)  # the servers and consumers that run, and are not paused
    links: list[tuple[str, str]] = field(default_factory=list)  # the directions that are cut or delayed
    slow_disks: list[str] = field(default_factory=list)  # and hanging ones, and servers with a held thread
    failed_disks: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class FaultStruck(Fact):
    kind = "fault"
    what: str
    who: list[str]
    sources: list[str] = field(default_factory=list)
    to: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class OperatorAsked(Fact):
    """The request may take effect at any later time, or never."""

    kind = "operator_asked"
    request: Row  # as in a recording's "faults"


@dataclass(frozen=True)
class OperatorAnswered(Fact):
    kind = "operator_answered"
    number: int  # counts the requests from 0
    error: str  # Kafka's name, which is "NONE" for an accepted request
    low_watermark: int = -1  # after a deletion of records


@dataclass(frozen=True)
class DiskDamaged(NodeFact):
    """The same look has the changes that the fault has made to the node's logs."""

    kind = "disk_damaged"
    cause: str  # "the power loss"
    is_replaced: bool = False
    directory: str = ""  # the id of a KRaft server's new disk, in hexadecimal


class ProcessStarted(NodeFact):
    kind = "process_started"


@dataclass(frozen=True)
class Exited(NodeFact):
    """No step has ended the process."""

    kind = "exit"
    code: int


@dataclass(frozen=True)
class ErrorLogged(NodeFact):
    kind = "error_logged"
    t: float  # of the line, in wall-clock seconds
    message: str
    exception: str = ""  # with its root cause
    is_fatal: bool = False


@dataclass(frozen=True)
class HeartbeatRefused(NodeFact):
    """The broker has logged this answer to its own heartbeat."""

    kind = "heartbeat_refused"
    error: str


@dataclass(frozen=True)
class Clue(NodeFact):
    """The host has logged a step of a documented bug. inspection/log_watch.py lists the names."""

    kind = "clue"
    name: str
    partition: str = ""
    number: int = -1  # an offset or a correlation id


# The clients.


@dataclass(frozen=True)
class Acknowledged(NodeFact):
    kind = "ack"
    partition: str
    content: Numbered
    offset: int = -1  # -1: the answer has none
    t: float = field(default=0, compare=False)  # of the client's line, in wall-clock seconds; 0: that of the look


@dataclass(frozen=True)
class GivenUp(NodeFact):
    kind = "given_up"
    content: Numbered
    exception: str = "TimeoutException"  # the simple name of its class
    number: int = field(default=-1, compare=False)  # of the partition; -1: the producer does not know it
    t: float = field(default=0, compare=False)  # as in Acknowledged


@dataclass(frozen=True)
class Read(NodeFact):
    kind = "read"
    partition: str
    offset: int
    content: Content
    t: float = field(default=0, compare=False)  # as in Acknowledged


@dataclass(frozen=True)
class PositionReset(NodeFact):
    """The consumer has logged that it leaves its position."""

    kind = "position_reset"
    partition: str
    offset: int = field(default=-1, compare=False)  # at which it goes on; -1: unknown


@dataclass(frozen=True)
class Owns(NodeFact):
    """A rebalance has left these partitions to a member of a group."""

    kind = "owns"
    partitions: list[str]


@dataclass(frozen=True)
class ClientFailed(NodeFact):
    """The client can do no more work."""

    kind = "client_failed"
    exception: str  # the simple name of the root cause's class
    message: str


@dataclass(frozen=True)
class ApplicationEnded(NodeFact):
    """The user's program has passed or failed. `node` names its log."""

    kind = "application_ended"
    complaint: str = ""
    result: str = ""
    exception: str = ""  # the error in the program's own words


@dataclass(frozen=True)
class UpgradeEnded(NodeFact):
    """The upgrade is complete, or `node` has stalled it."""

    kind = "upgrade_ended"
    complaint: str = ""
    result: str = ""


# What the running servers answer after the faults.


@dataclass(frozen=True)
class BrokerView(NodeFact):
    """The answer to a request for the metadata of all topics."""

    kind = "broker_view"
    brokers: list[int]
    topics: list[str]
    leaders: dict[str, int]  # by partition
    isrs: dict[str, list[int]]


@dataclass(frozen=True)
class ControllerView(NodeFact):
    """The names of Kafka's errors, which are "NONE" for an accepted request."""

    kind = "controller_view"
    heartbeats: dict[str, str]  # by broker
    topics: dict[str, str]  # for a change that is only validated


@dataclass(frozen=True)
class StoredCommits(NodeFact):
    """The answer of a group's coordinator."""

    kind = "stored_commits"
    group: str
    offsets: dict[str, int]  # by partition; -1: there is no commit


@dataclass(frozen=True)
class EarliestOffset(NodeFact):
    """The answer of a partition's leader."""

    kind = "earliest_offset"
    partition: str
    offset: int  # -1: the broker has refused the question


@dataclass(frozen=True)
class RecoveryAwaited(Fact):
    """No fault is under way, but the clients go on writing. Earlier answers of the servers no longer count."""

    kind = "recovery_awaited"
    since: float | None  # seconds from the scenario's 0; None: that wait is over


@dataclass(frozen=True)
class CountsLowered(Fact):
    """The player has chosen "until", so the producers stop earlier than the script allows."""

    kind = "counts_lowered"
    counts: dict[str, int]  # of all records, by producer


@dataclass(frozen=True)
class RecoveryEnded(Fact):
    kind = "recovery_ended"
    overdue: list[str]  # the invariants of recovery whose time is up


class End(RecoveryEnded):
    kind = "end"
