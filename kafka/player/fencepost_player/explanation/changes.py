"""Describes the changes that the player has seen on the disks, in the metadata and at the clients."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from fencepost_player import facts
from fencepost_player.explanation.rows import Row, Weight
from fencepost_player.explanation.subject import Subject
from fencepost_player.facts import name_in_kafka
from fencepost_player.invariants import directory_facts, group_facts, looks, transaction_calls
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.stored_records import Numbered, Record

STORED = "stored"  # stands for a node in a row about the committed metadata
_OF_CONTROLLERS = (facts.LeaderChange, facts.VotersChanged, facts.ControllerElected, facts.ControllerVacated)
_OF_BROKERS = (facts.BrokerRegistered, facts.BrokerUnregistered, facts.BrokerChanged)
_OF_TOPICS = (facts.TopicCreated, facts.TopicDeleted, facts.ConfigChanged, facts.ConfigDeleted)
_OF_PARTITIONS = (facts.PartitionState, facts.ReassignmentChanged)
_OF_PROCESSES = (looks.ProcessStarted, looks.Exited, looks.DiskDamaged, facts.Stopped, directory_facts.DirectoryOffline)
_OF_CLIENTS = (
    *(looks.ClientFailed, looks.PositionReset, looks.Owns, looks.ProcessStarted, transaction_calls.ProducerDiscarded),
    *(transaction_calls.TransactionEnded, group_facts.CommitEnded, group_facts.CommitNotFound),
)
_NAMING_NODES = ("broker", "leader", "isr", "replicas", "eligible", "last_known", "origin", "target", "voters", "voted")
_HIDDEN = ("node", "t", "directories", "assignment", "log_offset", "log", "id", "start_ms", "empty_since")
_MOVING = ("offset", "first", "last")


def _record_words(record: Record) -> str:
    words = f"offset {record.offset} in leader epoch {record.epoch}"
    if record.marker:
        return f"{words}, the {record.marker} marker of producer {record.producer_id} epoch {record.producer_epoch}"
    content = record.content
    return f"{words}, record {content.value} of {content.producer}" if isinstance(content, Numbered) else words


def _offset_words(offsets: list[int]) -> str:
    first, last = min(offsets), max(offsets)
    if first == last:
        return f"offset {first}"
    return f"{'' if len(offsets) == last - first + 1 else f'{len(offsets)} of '}the offsets {first} to {last}"


class Changes:
    def __init__(self, subject: Subject, names: Mapping[int, str], content: Any) -> None:
        """`names` has the server of each node.id. `content` is the record that the breach concerns, or is empty."""
        self._subject, self._names, self._content = subject, names, content
        self._starts: dict[tuple[str, str], int] = {}
        self._listed: dict[tuple[str, int], tuple[list[str], list[str]]] = {}

    def rows(self, history: Iterable[looks.Look]) -> Iterator[Row]:
        for t, new in history:
            for fact in new:
                yield from self._rows_of(t, fact)

    def _rows_of(self, t: float, fact: facts.Fact) -> Iterator[Row]:
        subject, node = self._subject, getattr(fact, "node", "")
        if isinstance(fact, looks.LogChanged):
            yield from self._of_log(t, fact)
        elif isinstance(fact, directory_facts.DirectoryListed):
            yield from self._of_directory(t, fact)
        elif isinstance(fact, (looks.Acknowledged, looks.Read, looks.GivenUp)):
            if self._content and fact.content == self._content:
                yield Row(fact.t or t, node, self._words(fact), Weight.DECISIVE)
        elif self._is_committed_change(fact):
            yield Row(t, STORED, self._words(fact), Weight.DECISIVE)
        elif isinstance(fact, _OF_PROCESSES) and node in subject.servers:
            yield Row(t, node, self._words(fact), Weight.DECISIVE)
        elif isinstance(fact, looks.QuorumState) and node in subject.suspects and not subject.partitions:
            yield Row(t, node, f"disk: {self._words(fact)}", Weight.NOTABLE, (node, fact.kind), fact)
        elif self._is_of_clients(fact):
            state = [(key, value) for key, value in vars(fact).items() if key not in (*_HIDDEN, *_MOVING)]
            is_deletion = getattr(fact, "offset", 0) == group_facts.NO_COMMIT
            stream = node, fact.kind, getattr(fact, "partition", "")
            yield Row(
                getattr(fact, "t", t), node, self._words(fact), Weight.NOTABLE, stream, (repr(state), is_deletion)
            )

    def _is_committed_change(self, fact: facts.Fact) -> bool:
        subject = self._subject
        if isinstance(fact, _OF_PARTITIONS):
            return subject.has_partition(fact.partition) or fact.partition in subject.coordinators
        if isinstance(fact, _OF_TOPICS):
            return not fact.topic or subject.has_topic(name_in_kafka(fact.topic))
        if isinstance(fact, _OF_BROKERS):
            return self._names.get(fact.broker) in subject.servers or not subject.partitions
        return isinstance(fact, _OF_CONTROLLERS)

    def _is_of_clients(self, fact: facts.Fact) -> bool:
        if isinstance(fact, group_facts.CommitStored):
            return fact.group in self._subject.keys
        if isinstance(fact, TransactionStored):
            return fact.transactional_id in self._subject.keys
        return isinstance(fact, _OF_CLIENTS) and fact.node in self._subject.clients

    def _of_log(self, t: float, change: looks.LogChanged) -> Iterator[Row]:
        subject, node, log = self._subject, change.node, change.log
        is_metadata = log == METADATA_LOG and node in subject.suspects and not subject.partitions
        if not (is_metadata or subject.has_partition(log)):
            return
        start, self._starts[node, log] = self._starts.get((node, log), 0), change.start
        if change.removed or start != change.start:
            loss = f"loses {_offset_words(change.removed)}, and " if change.removed else ""
            what = f"disk: {log} {loss}has the start offset {change.start} and the end offset {change.end}"
            yield Row(t, node, what, Weight.DECISIVE)
        if is_metadata:
            yield Row(t, node, f"disk: {log} ends at {change.end}", Weight.ROUTINE, (node, log), change.snapshot)
            return
        for record in change.appended:
            is_own = bool(self._content) and record.content == self._content
            weight = Weight.DECISIVE if is_own else Weight.NOTABLE if record.marker else Weight.ROUTINE
            stream = None if is_own else (node, log)
            yield Row(
                t, node, f"disk: {log} gets {_record_words(record)}", weight, stream, (record.epoch, record.marker)
            )

    def _of_directory(self, t: float, listing: directory_facts.DirectoryListed) -> Iterator[Row]:
        replicas, futures = (
            [*filter(self._subject.has_partition, each)] for each in (listing.replicas, listing.futures)
        )
        if self._listed.get((listing.node, listing.directory), ([], [])) != (replicas, futures):
            self._listed[listing.node, listing.directory] = replicas, futures
            held = ", ".join([*replicas, *(f"a future replica of {each}" for each in futures)]) or "none of these logs"
            yield Row(t, listing.node, f"disk: directory {listing.directory} has {held}", Weight.DECISIVE)

    def _words(self, fact: facts.Fact) -> str:
        members = {key: value for key, value in vars(fact).items() if key not in _HIDDEN and value not in (None, "")}
        shown = (f"{key}={self._value(key, value)}" for key, value in members.items() if value != [] or key == "isr")
        is_tombstone = isinstance(fact, group_facts.CommitStored) and fact.offset == group_facts.NO_COMMIT
        return " ".join([fact.kind, *shown, *(["(a tombstone)"] if is_tombstone else [])])

    def _value(self, key: str, value: Any) -> str:
        if isinstance(value, Numbered):
            return f"{value.producer}:{value.value}"
        if isinstance(value, (list, tuple)):
            return "[" + ",".join(self._value(key, each) for each in value) + "]"
        if key in _NAMING_NODES:
            return self._names.get(value, "none")
        return str(value).lower() if isinstance(value, bool) else str(value)
