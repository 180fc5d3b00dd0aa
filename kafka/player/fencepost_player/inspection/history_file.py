"""Writes history.txt, from which the program counts the harms of a play. kafka/history/history_file.h has the format.

This module counts nothing. It tells what the clients did, and what the judge knows about the logs.
"""

import math
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from itertools import takewhile
from pathlib import Path

from fencepost_player.facts import Fact, name_in_kafka
from fencepost_player.invariants import looks
from fencepost_player.invariants.history import PartitionLog
from fencepost_player.invariants.judge import Judge
from fencepost_player.invariants.transaction_calls import Retired, TransactionBegan
from fencepost_player.invariants.visibility import Visibility
from fencepost_player.kafka_files.stored_records import Content, Numbered, Record
from fencepost_player.recordings.recording import recorded_partitions
from fencepost_player.script import Consumer, Copier, Producer

_FIRST_REBALANCE_MS = 10_000  # a longer wait for the first assignment counts as late
_OF_CLIENTS = (looks.Acknowledged, looks.GivenUp, looks.Read)
_OF_EACH_RECORD = (*_OF_CLIENTS, looks.LogChanged)


@dataclass
class _Told:
    """What the file says about one generation of a partition."""

    base: int  # its offsets follow those of the previous generation
    committed: list[Record] = field(default_factory=list)
    acknowledged: list[Content] = field(default_factory=list)
    state: tuple[str, str] | None = None  # the kind and the node of its last line about a leader
    is_replaced: bool = False

    @property
    def end(self) -> int:
        return self.committed[-1].offset + 1 if self.committed else 0


def _open_ms(producer: Producer) -> int:
    """How long one of its transactions rightly stays open."""
    span = producer.due(producer.transactions.records - 1) - producer.due(0)
    return round(span * 1000) + producer.transactions.open_ms if producer.is_transactional else 0


def _is_overwritten(log: PartitionLog, content: Content) -> bool:
    """Whether other records are committed at all its offsets, so that it was lost before its topic was deleted."""
    copies = log.copies.get(content, {})
    return bool(copies) and all(log.committed.get(at, copy).content != content for at, copy in copies.items())


class HistoryFile:
    def __init__(self, judge: Judge, path: Path) -> None:
        self._judge, self._stored, self._history, self._path = judge, judge.stored, judge.history, path
        self._script = script = judge.stored.script
        self._topics, self._recorded = {each.topic for each in script.clients}, {*recorded_partitions(script)}
        self._told: dict[str, _Told] = {}  # by the invariants' name
        self._newest: dict[str, _Told] = {}  # by Kafka's name
        self._numbers: dict[Content, int] = {}  # of the records without a producer
        self._last_begun: dict[str, int] = {}  # the first value of each producer's last transaction
        self._retired: set[str] = set()
        self._readers = {each.name: self._reader_of(each) for each in script.consumers}
        self._copied: defaultdict[str, set[tuple[str, int, Content]]] = defaultdict(set)
        self._last_ms: int | None = None  # of the previous look
        self._has_ended = False

    def append(self, look: looks.Look) -> None:
        """The judge has had this look. The lines about the whole play come with its end."""
        if self._history.zero and not self._has_ended and (text := "".join(self._lines_of(look))):
            with self._path.open("a", encoding="utf-8") as file:
                file.write(text)

    def _reader_of(self, consumer: Consumer) -> Consumer:
        """The first copier of a group stands for all."""
        if not isinstance(consumer, Copier):
            return consumer
        key = consumer.topic, consumer.config["group.id"]
        return next(each for each in self._script.copiers if (each.topic, each.config["group.id"]) == key)

    def _line(
        self, ms: int, kind: str, node: str = "-", log: str = "-", number: int = -1, record: Content | None = None
    ) -> str:
        if isinstance(record, str):
            record = Numbered("-", self._numbers.setdefault(record, len(self._numbers)))
        author, value = record or ("-", -1)
        return f"{ms} {kind} {node} {name_in_kafka(log)} {number} {author} {value}\n"

    def _ms(self, t: float) -> int:
        """A client's clock shows whole milliseconds."""
        return math.floor(round((t - self._history.zero) * 1000, 2))

    def _lines_of(self, look: looks.Look) -> Iterator[str]:
        now, earliest = self._ms(look.t), self._last_ms
        if earliest is None:
            earliest = now
            yield from self._starts()
        self._last_ms = now
        calls = [(max(self._ms(f.t or look.t), earliest), f) for f in look.facts if isinstance(f, _OF_CLIENTS)]
        first = min((ms for ms, _ in calls), default=now)
        self._has_ended = any(isinstance(fact, looks.End) for fact in look.facts)
        if not all(isinstance(fact, _OF_EACH_RECORD) for fact in look.facts):
            yield from self._leaders(first)
        # A commit becomes known through an answer or a read, and precedes both.
        named = (vars(fact).get("partition") or vars(fact).get("log") for fact in look.facts)
        for log in [*self._told] if self._has_ended else dict.fromkeys(named):
            yield from self._commits(first, log) if log in self._told else ()
        for fact in look.facts:
            yield from self._of_membership(first, fact)
        for ms, call in calls:
            yield from self._of_call(ms, call)
        # A look does not order a reset among the reads. After them, it passes over nothing that they have.
        for reset in (fact for fact in look.facts if isinstance(fact, looks.PositionReset) and fact.offset >= 0):
            yield from self._of_reader(now, "reset", reset.node, reset.partition, reset.offset)
        if self._has_ended:
            yield from self._ending(now)

    def _starts(self) -> Iterator[str]:
        producers = self._script.producers
        yield from (self._line(each.start_ms, "starts", each.name) for each in producers)
        for consumer in self._script.consumers:
            name, joining = self._readers[consumer.name].name, _FIRST_REBALANCE_MS * consumer.subscribes
            yield self._line(consumer.start_ms, "starts", name, f"{consumer.topic}-0", joining)
            if consumer.reads_committed:
                open_ms = max((_open_ms(each) for each in producers if each.topic == consumer.topic), default=0)
                yield self._line(consumer.start_ms, "reads_committed", name, number=open_ms)

    def _leaders(self, ms: int) -> Iterator[str]:
        partitions = (log for topic in sorted(self._topics) for log in self._stored.partitions_of(topic))
        for log in (each for each in partitions if each not in self._told and name_in_kafka(each) in self._recorded):
            earlier = self._newest.get(name_in_kafka(log), _Told(0))
            earlier.is_replaced = True
            self._told[log] = self._newest[name_in_kafka(log)] = _Told(earlier.base + earlier.end)
        for log, told in (row for row in self._told.items() if not row[1].is_replaced):
            state = ("leader", self._acting_leader(log) or "-") if log in self._stored.partitions else ("dropped", "-")
            if state != told.state:
                told.state = kind, node = state
                yield self._line(ms, kind, node, log, -1 if node == "-" else told.base + self._inherited(node, log))

    def _acting_leader(self, log: str) -> str | None:
        is_led = log in self._stored.partitions and self._judge.recovery.is_led(log)
        return self._stored.leader_of(log) if is_led else None

    def _inherited(self, leader: str, log: str) -> int:
        """Where the leader's log ended when its epoch began."""
        replica = self._stored.logs[leader, log]
        last = replica.last_before(self._stored.partitions[log].leader_epoch)
        return last[1] + 1 if last else replica.start

    def _commits(self, ms: int, log: str) -> Iterator[str]:
        told, known, removed = self._told[log], self._history.logs[log], None
        if told.is_replaced:
            return
        while told.committed and known.committed.get(told.committed[-1].offset) != told.committed[-1]:
            removed = told.committed.pop()
        if removed:
            yield self._line(ms, "removed", log=log, number=told.base + removed.offset)
        yield from self._committed(ms, log, filter(None, map(known.committed.get, range(told.end, known.end))))

    def _committed(self, ms: int, log: str, records: Iterable[Record]) -> Iterator[str]:
        told = self._told[log]
        for record in records:
            told.committed.append(record)
            yield self._line(ms, "committed", "-", log, told.base + record.offset, record.content)

    def _of_membership(self, ms: int, fact: Fact) -> Iterator[str]:
        if isinstance(fact, looks.Owns):
            for log in fact.partitions:
                yield from self._of_reader(ms, "owns", fact.node, log, 0)
        elif isinstance(fact, TransactionBegan):
            self._last_begun[fact.node] = fact.first
        elif isinstance(fact, Retired):
            self._retired.add(fact.node)

    def _of_call(self, ms: int, call: looks.Acknowledged | looks.GivenUp | looks.Read) -> Iterator[str]:
        if isinstance(call, looks.GivenUp):
            log = f"{self._history.producers[call.node].topic}-{call.number}" if call.number >= 0 else "-"
            yield self._line(ms, "failed", log=log, record=call.content)
        elif isinstance(call, looks.Acknowledged):
            told = self._told.get(call.partition, _Told(0))
            told.acknowledged.append(call.content)
            offset = told.base + call.offset if call.offset >= 0 else -1
            yield self._line(ms, "acknowledged", "-", call.partition, offset, call.content)
        elif not self._is_copied_again(call):
            yield from self._of_reader(ms, "read", call.node, call.partition, call.offset, call.content)

    def _is_copied_again(self, read: looks.Read) -> bool:
        """A copier rightly reads the input of an aborted transaction again."""
        if not isinstance(reader := self._readers[read.node], Copier):
            return False
        known, place = self._copied[reader.name], (read.partition, read.offset, read.content)
        is_known = place in known
        known.add(place)
        return is_known

    def _of_reader(
        self, ms: int, kind: str, consumer: str, log: str, offset: int, record: Content | None = None
    ) -> Iterator[str]:
        if consumer in self._readers and (told := self._told.get(log)) and not told.is_replaced:
            yield self._line(ms, kind, self._readers[consumer].name, log, told.base + offset, record)

    def _ending(self, ms: int) -> Iterator[str]:
        sent: set[Content] = set()
        for producer in self._script.producers:
            for due_ms, value in takewhile(lambda row: row[0] <= ms, self._sends(producer)):
                turns, record = producer.partitions, Numbered(producer.name, value)
                log = f"{producer.topic}-{turns[value // producer.burst % len(turns)]}" if turns else "-"
                sent.add(record)
                yield self._line(due_ms, "due", log=log, record=record)
        for log in self._told:
            yield from self._committed(ms, log, self._replicated_tail(log))
            yield from self._fates(ms, log, sent)
        yield self._line(ms, "end")

    def _sends(self, producer: Producer) -> Iterator[tuple[int, int]]:
        """When each value was due.

        A transactional producer's next process begins a new transaction, and leaves out the rest of the open one. The
        errors of a retired producer's last transaction are no outage, because its successor writes instead.
        """
        name, first_open = producer.name, self._last_begun.get(producer.name, 0)
        answers = self._history.writes[name]
        for value in range(self._stored.count_of(producer)):
            if name in self._retired and value >= first_open:
                is_sent = value in answers and isinstance(answers[value].subject, looks.Acknowledged)
            else:
                is_sent = value in answers or value >= first_open
            if is_sent:
                yield producer.start_ms + value // producer.burst * producer.interval_us // 1000, value

    def _replicated_tail(self, log: str) -> list[Record]:
        """The records that the whole ISR holds, although nothing has shown their commit. A deleted topic has no ISR,
        and nothing more can happen to its records."""
        told, known = self._told[log], self._history.logs[log]
        if known.is_deleted and not told.is_replaced:
            last = {at: each for copies in known.copies.values() for at, each in copies.items() if at >= told.end}
            return sorted(last.values())
        if (leader := self._acting_leader(log)) is None:
            return []
        members = [self._stored.logs[node, log] for node in self._stored.names(self._stored.partitions[log].isr)]
        tail = (each for each in self._stored.logs[leader, log].entries.values() if each.offset >= told.end)
        return list(takewhile(lambda record: all(each.contents[record.content] for each in members), tail))

    def _fates(self, ms: int, log: str, sent: set[Content]) -> Iterator[str]:
        told, known, visibility = self._told[log], self._history.logs[log], Visibility(self._stored, self._history)
        leader = self._acting_leader(log)
        replicas = [leader] if leader else self._stored.assignments.get(log, [])
        held = {each.content for node in replicas for each in self._stored.logs[node, log].entries.values()}
        trimmed, aborted = {each.content for each in known.trimmed.values()}, visibility.once_aborted(log)
        for content in dict.fromkeys([*known.copies, *told.acknowledged]):
            is_deleted = not _is_overwritten(known, content) if known.is_deleted else content in known.deleted
            if is_deleted or (content in held and not known.is_deleted):
                yield self._line(ms, "stored", log=log, record=content)
            if is_deleted and content not in trimmed:
                yield self._line(ms, "vanished" if known.is_deleted else "compacted", log=log, record=content)
            for record in [*known.copies.get(content, {}).values()][-1:]:
                is_aborted = record.is_transactional and visibility.marker_of(log, record) == "abort"
                if record.marker or is_aborted or content in aborted:
                    yield self._line(ms, "marker" if record.marker else "aborted", log=log, record=content)
                if content not in sent and not record.marker:
                    yield self._line(self._ms(record.timestamp_ms / 1000), "written", log=log, record=content)
