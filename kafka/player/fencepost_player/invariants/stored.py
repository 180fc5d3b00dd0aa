"""What the disks hold and which processes run, at the current look."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from fencepost_player import facts
from fencepost_player.authors import authors_of
from fencepost_player.facts import name_in_kafka
from fencepost_player.invariants.history import UNKNOWN_ANSWERS
from fencepost_player.invariants.looks import (
    Conditions,
    CountsLowered,
    DiskDamaged,
    LogChanged,
    Look,
    OperatorAnswered,
    OperatorAsked,
    QuorumState,
    RecoveryAwaited,
)
from fencepost_player.invariants.permissions import Allowed, Permissions, Scope
from fencepost_player.invariants.settings import Settings
from fencepost_player.kafka_files.logged_starts import LogStartMoved
from fencepost_player.kafka_files.metadata_log import ANY_DIRECTORY, METADATA_LOG
from fencepost_player.kafka_files.stored_records import Content, Record
from fencepost_player.releases.distribution import numbers_of
from fencepost_player.script import ZOOKEEPER, Consumer, Producer, Script, split_partition

_FIRST_REBOOTSTRAP = (4, 0)  # by default (KIP-1102)
_COMMIT_SEEN = 2.0  # seconds after Kafka's answer, by which a look has the change


def settings_in(request: facts.Row) -> Mapping[str, str | None]:
    """What an operator's request sets. The value None deletes a setting."""
    pairs = (pair.partition("=") for pair in re.split(r",(?=[\w.]+=)", request.get("set", "")) if pair)
    return {**request.get("config", {}), **{key: value for key, _, value in pairs}}


@dataclass
class Log:
    start: int = 0  # of the first segment
    logged_start: int = 0  # the log start offset, which a deletion of records can put inside a segment
    entries: dict[int, Record] = field(default_factory=dict)  # by offset, ascending
    contents: Counter[Content] = field(default_factory=Counter)
    removed: dict[int, Record] = field(default_factory=dict)  # by the last change
    snapshot: tuple[int, int] | None = None
    cleaned: dict[int, Record] = field(default_factory=dict)  # lacking through compaction, as compaction.py notes
    unseen: set[int] = field(default_factory=set)  # the offsets of gaps whose records no look has seen
    size: int = 0  # in bytes
    rolled_back: range = range(0)  # the offsets from the present end to the end before the last change
    _last_batch_end: int = 0

    def apply(self, change: LogChanged) -> None:
        old_end, self.start, self.snapshot = self.end, change.start, change.snapshot
        self.size, self._last_batch_end = change.size, change.end
        self.removed = {offset: self.entries.pop(offset) for offset in change.removed if offset in self.entries}
        self.contents.subtract(entry.content for entry in self.removed.values())
        is_within = bool(change.appended) and change.appended[0].offset < next(reversed(self.entries), -1)
        for record in change.appended:
            self.entries[record.offset] = record
            self.contents[record.content] += 1
            self.cleaned.pop(record.offset, None)
        if is_within:  # a replica that has moved to another directory may be less compacted than before
            self.entries = dict(sorted(self.entries.items()))
        self.rolled_back = range(self.end, old_end)
        self.logged_start = min(self.logged_start, self.end)
        if self.cleaned and self.rolled_back:
            self.cleaned = {at: record for at, record in self.cleaned.items() if at < self.rolled_back.start}

    @property
    def end(self) -> int:
        return max(next(reversed(self.entries), self.start - 1) + 1, self._last_batch_end)

    def has_deleted(self, offset: int) -> bool:
        return offset < max(self.start, self.logged_start)

    def last_before(self, epoch: int) -> tuple[int, int] | None:
        """The epoch and offset of the last record of an earlier epoch. A snapshot may have replaced that record."""
        earlier = ((each.epoch, offset) for offset, each in reversed(self.entries.items()) if each.epoch < epoch)
        if self.snapshot is None or self.snapshot[1] >= epoch:
            return next(earlier, None)
        in_snapshot = self.snapshot[1], self.snapshot[0] - 1
        return max(next(earlier, in_snapshot), in_snapshot)


@dataclass
class Stored:
    """Nodes appear by name, except within facts."""

    script: Script
    now: float = 0  # of the current look, in wall-clock seconds
    logs: defaultdict[tuple[str, str], Log] = field(default_factory=lambda: defaultdict(Log))  # by node and name
    # When a look first saw each record of a partition, on any disk.
    written: defaultdict[str, dict[Record, float]] = field(default_factory=lambda: defaultdict(dict))
    permissions: Permissions = field(default_factory=Permissions)
    quorum_states: dict[str, QuorumState] = field(default_factory=dict)
    topics: set[str] = field(default_factory=set)
    partitions: dict[str, facts.PartitionState] = field(default_factory=dict)  # the last committed ones
    assignments: dict[str, list[str]] = field(default_factory=dict)
    active: set[str] = field(default_factory=set)  # registered, and neither fenced nor shutting down
    broker_epochs: dict[str, int] = field(default_factory=dict)  # in KRaft mode
    controller: str | None = None  # holds /controller, or leads the last committed epoch of the quorum
    conditions: Conditions = field(default_factory=Conditions)
    awake: set[str] = field(default_factory=set)
    voters: list[str] = field(default_factory=list)
    requests: list[facts.Row] = field(default_factory=list)  # of the operator, so far
    awaited_since: float | None = None  # as in RecoveryAwaited
    deleted_topics: set[str] = field(default_factory=set)
    broker_lists: set[frozenset[str]] = field(default_factory=set)  # that the metadata of a client can have
    _lowered_counts: dict[str, int] = field(default_factory=dict)
    _voter_directories: dict[str, str] = field(default_factory=dict)
    _new_directories: dict[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.authors, self.settings = authors_of(self.script), Settings(self.script, self.permissions)
        self.voters = [server.name for server in self.script.servers if server.voter]
        for topic in self.script.topics:
            self.assignments.update({f"{topic.name}-{n}": self.names(row) for n, row in enumerate(topic.assignment)})

    def names(self, node_ids: list[int] | None) -> list[str]:
        return [self.script.name_of(node_id) for node_id in node_ids or []]

    def count_of(self, producer: Producer) -> int:
        """How many records the producer sends in this play."""
        return self._lowered_counts.get(producer.name, producer.highest_count)

    def leader_of(self, partition: str) -> str:
        return self.script.name_of(self.partitions[partition].leader)

    def leads(self, node: str, partition: str) -> bool:
        return partition in self.partitions and self.leader_of(partition) == node

    def is_read(self, partition: str) -> bool:
        """A broker can still have the log of a deleted topic."""
        return partition in self.partitions and split_partition(partition)[0] not in self.deleted_topics

    def partitions_of(self, topic: str) -> list[str]:
        """Of the generation that exists now, under the invariants' names. An absent topic has none."""
        topic = name_in_kafka(topic)
        return [each for each in self.partitions if name_in_kafka(split_partition(each)[0]) == topic]

    def was_deleted(self, topic: str) -> bool:
        """Whether any generation was. The first one has Kafka's name."""
        return name_in_kafka(topic) in self.deleted_topics

    def has_new_partitions(self, topic: str) -> bool:
        """Whether the topic was created again, or has more partitions than the scenario declares."""
        declared = (len(each.assignment) for each in self.script.topics if each.name == topic)
        return self.was_deleted(topic) or len(self.partitions_of(topic)) > next(declared, 0)

    def may_compact(self, partition: str) -> bool:
        """Whether any broker may have compacted it so far."""
        brokers = (each.name for each in self.script.servers if each.is_broker)
        return any(
            "compact" in each for b in brokers for each in self.settings.values(b, partition, "cleanup.policy", 0)
        )

    def awake_brokers(self) -> list[str]:
        return [each.name for each in self.script.servers if each.is_broker and each.name in self.awake]

    def awake_voters(self) -> list[str]:
        """With KIP-853, a voter is an id and a directory id, so a node with a new disk is not the voter that it was."""

        def has_its_disk(name: str) -> bool:
            listed = self._voter_directories.get(name, ANY_DIRECTORY)
            return listed in (ANY_DIRECTORY, self._new_directories.get(name, listed))

        return [name for name in self.voters if name in self.awake and has_its_disk(name)]

    def can_have_controller(self) -> bool:
        """Whether ZooKeeper runs, or a majority of the voters."""
        return 2 * len(self.awake_voters()) > len(self.voters) if self.script.is_kraft else ZOOKEEPER in self.awake

    def is_impaired(self) -> bool:
        """Whether any fault of a link, or of the disk of an awake server, lasts. obstacles.py says whom it hinders."""
        now = self.conditions
        return bool(now.links or self.awake.intersection([*now.slow_disks, *now.failed_disks]))

    def with_deciders(self, *nodes: str) -> set[str]:
        """Adds those that take part in a change of the metadata."""
        return {*nodes, self.controller or "", *(self.voters if self.script.is_kraft else [ZOOKEEPER])}

    def is_slow_among(self, nodes: Iterable[str]) -> bool:
        """Whether a link between two of them is cut or delayed, or one of their disks is slow or hangs."""
        now, names = self.conditions, set(nodes)
        return any(map(names.issuperset, now.links)) or not names.isdisjoint(now.slow_disks)

    def may_be_stranded(self, client: Producer | Consumer) -> bool:
        """A client that never returns to its bootstrap servers may know only brokers that are down now."""
        is_default = numbers_of(client.version or self.script.version) >= _FIRST_REBOOTSTRAP
        strategy = client.config.get("metadata.recovery.strategy", "rebootstrap" if is_default else "none")
        return strategy == "none" and any(map(self.awake.isdisjoint, self.broker_lists))

    def open_requests(self, *kinds: str) -> dict[int, facts.Row]:
        """The operator's requests that may take effect now, by their numbers."""
        numbers = (each.item for each in self.permissions.all(Scope(Allowed.REQUEST)))
        return {number: self.requests[number] for number in numbers if self.requests[number]["what"] in kinds}

    def apply_look(self, look: Look) -> None:
        self.now = self.permissions.now = look.t
        for fact in look.facts:
            self.apply(fact)
        if self.topics and self.active:
            self.broker_lists.add(frozenset(self.active))

    def apply(self, fact: facts.Fact) -> None:
        if isinstance(fact, LogStartMoved):
            self.logs[fact.node, fact.log].logged_start = fact.start
        elif isinstance(fact, LogChanged):
            self.logs[fact.node, fact.log].apply(fact)
            for record in fact.appended if fact.log != METADATA_LOG else ():
                self.written[fact.log].setdefault(record, self.now)
        elif isinstance(fact, QuorumState):
            self.quorum_states[fact.node] = fact
        elif isinstance(fact, DiskDamaged) and fact.is_replaced:
            self.quorum_states.pop(fact.node, None)
            self._new_directories[fact.node] = fact.directory
        elif isinstance(fact, Conditions):
            self.conditions, self.awake = fact, set(fact.awake)
        elif isinstance(fact, OperatorAsked):
            self.permissions.grant("the operator's request", Scope(Allowed.REQUEST), len(self.requests))
            self.requests.append(fact.request)
        elif isinstance(fact, OperatorAnswered) and fact.error not in UNKNOWN_ANSWERS:
            seconds = _COMMIT_SEEN if fact.error == "NONE" else 0
            self.permissions.grant("the operator's request", Scope(Allowed.REQUEST), fact.number, seconds)
        elif isinstance(fact, CountsLowered):
            self._lowered_counts = fact.counts
        elif isinstance(fact, RecoveryAwaited):
            self.awaited_since = fact.since
        elif isinstance(fact, facts.TopicDeleted):
            self._forget(fact.topic)
        elif not isinstance(fact, facts.NodeFact):
            self._apply_metadata(fact)

    def _forget(self, topic: str) -> None:
        self.topics.discard(topic)
        self.deleted_topics.add(topic)
        for partition in self.partitions_of(topic):
            del self.partitions[partition]

    def _apply_metadata(self, fact: facts.Fact) -> None:
        name_of = self.script.name_of
        self.settings.apply(fact)
        if isinstance(fact, facts.TopicCreated):
            self.topics.add(fact.topic)
            self.assignments.update(
                {f"{fact.topic}-{n}": self.names(row) for n, row in (fact.assignment or {}).items()}
            )
        elif isinstance(fact, facts.PartitionState):
            self.partitions[fact.partition] = fact
            if fact.replicas is not None:
                self.assignments[fact.partition] = self.names(fact.replicas)
        elif isinstance(fact, facts.AssignmentChanged):
            self.assignments[fact.partition] = self.names(fact.replicas)
        elif isinstance(fact, facts.VotersChanged):
            self.voters = self.names(fact.voters)
            self._voter_directories = dict(zip(self.voters, fact.directories or [], strict=False))
        elif isinstance(fact, facts.LeaderChange):
            self.controller = name_of(fact.leader)
        elif isinstance(fact, (facts.ControllerElected, facts.ControllerVacated)):
            self.controller = name_of(fact.broker) if isinstance(fact, facts.ControllerElected) else None
        elif isinstance(fact, facts.BrokerRegistered):
            self.broker_epochs[name_of(fact.broker)] = fact.broker_epoch or 0
            (self.active.discard if fact.fenced else self.active.add)(name_of(fact.broker))
        elif isinstance(fact, facts.BrokerUnregistered) or (
            isinstance(fact, facts.BrokerChanged) and (fact.fenced or fact.in_controlled_shutdown)
        ):
            self.active.discard(name_of(fact.broker))
        elif isinstance(fact, facts.BrokerChanged) and fact.fenced is not None:
            self.active.add(name_of(fact.broker))
