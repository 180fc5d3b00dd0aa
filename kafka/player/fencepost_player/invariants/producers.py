"""Checks what Kafka promises the scenario's producers, and says what they still have to achieve after the faults."""

from collections.abc import Iterator
from functools import partial

from fencepost_player import facts
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, Outcome, words_for
from fencepost_player.invariants.lost_records import LostRecords, why_amnesia, why_forgotten, why_lost
from fencepost_player.invariants.permissions import Allowed, Scope
from fencepost_player.invariants.records import Placed, RecordCheck
from fencepost_player.invariants.recovery import Recovery
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.stored_records import Content, Numbered, Record
from fencepost_player.script import Producer

NAMES = ["acks-all-earned", "ack-names-offset", "no-duplicate", "committed-order", "writes-answered", "writes-succeed"]
_NEXT_RECORD_US = 2_000_000  # a recovery does not wait for the next record of a slower producer
# A producer may fail with these until it has found the new leaders.
_TRANSIENT = ("Timeout", "Network", "NotLeader", "NotEnoughReplicas", "KafkaStorage", "UnknownTopic")
# No setting makes a broker refuse every record of a producer without transactions with one of these.
_UNPROVOKED = ("InvalidTxnState", "InvalidProducerEpoch", "OutOfOrderSequence", "UnknownProducerId", "UnknownServer")
_CHANGES = (looks.FaultStruck, looks.Conditions, looks.OperatorAnswered, facts.PartitionState, facts.BecameLeader)


class ProducerCheck:
    def __init__(
        self, stored: Stored, history: History, records: RecordCheck, lost: LostRecords, findings: Findings
    ) -> None:
        self._stored, self._history, self._records = stored, history, records
        self._lost, self._findings = lost, findings
        self._idempotent = {each.name for each in stored.script.producers if each.is_idempotent}
        self._plain = [each for each in stored.script.producers if not each.is_transactional]
        self._doubles: list[Placed] = []  # second copies, whose calls have no outcome yet
        self._greatest: dict[tuple[str, str], tuple[int, Record]] = {}  # the committed value, by partition and producer
        self._acknowledged: dict[str, int] = {}  # the greatest such value of each producer
        self._truncations: dict[str, tuple[float, int]] = {}  # by partition: when, and the end that the looks had seen
        self._failed: set[str] = set()
        self._last_change = 0.0  # of the cluster
        self._starved: set[str] = set()  # since that change, these producers have waited in vain for any answer

    def check(self, new: list[facts.Fact]) -> None:
        for fact in new:
            if isinstance(fact, looks.LogChanged):
                held = self._stored.logs[fact.node, fact.log].contents
                twice = (each for each in fact.appended if held[each.content] > 1 and self._is_idempotent(each.content))
                self._doubles += (Placed(fact.node, fact.log, each) for each in twice)
            elif isinstance(fact, looks.Acknowledged):
                self._check_ack(fact)
            elif isinstance(fact, facts.Truncates):
                earlier_end = self._stored.logs[fact.node, fact.partition].rolled_back.stop
                self._truncations[fact.partition] = self._findings.now, earlier_end
            elif isinstance(fact, looks.GivenUp):
                self._note_starvation(fact)
            elif isinstance(fact, looks.ClientFailed):
                self._failed.add(fact.node)
            elif isinstance(fact, _CHANGES):
                self._last_change = self._findings.now
                self._starved.clear()
                if isinstance(fact, facts.PartitionState):
                    self._note_replicas(fact)
        if self._doubles:
            self._check_doubles(is_over=any(isinstance(each, looks.End) for each in new))

    def _is_idempotent(self, content: Content) -> bool:
        return isinstance(content, Numbered) and content.producer in self._idempotent

    def _check_ack(self, ack: looks.Acknowledged) -> None:
        partition, content, log = ack.partition, ack.content, self._history.logs[ack.partition]
        self._acknowledged[ack.node] = max(content.value, self._acknowledged.get(ack.node, 0))
        if ack.node in self._idempotent:
            self._findings.observe("no-duplicate")
        if not log.copies[content]:
            self._lost.note_unseen(partition, content, ack.offset, self._history.due(content))
        if ack.offset >= 0 and (copies := log.copies[content]):
            self._findings.observe("ack-names-offset")
            if ack.offset not in copies and not self._may_be_unseen(ack):
                node, excuse = (
                    self._records.holders_of(partition, content)[0],
                    why_lost(self._stored, partition, content),
                )
                what = f"{words_for(partition, copies[max(copies)])} is acknowledged with offset {ack.offset}"
                self._findings.loss("ack-names-offset", partition, node, what, excuse, content, code="other-offset")
        if content in log.acknowledged and not log.is_deleted:
            self._check_copies(partition, self._records.commit(partition, content, ack.offset))

    def _may_be_unseen(self, ack: looks.Acknowledged) -> bool:
        """A deposed leader can take a copy with acks=1, and truncate it before the next look."""
        t, seen_end = self._truncations.get(ack.partition, (0, 0))
        is_uncommitted = ack.content not in self._history.logs[ack.partition].acknowledged
        return is_uncommitted and t >= self._history.due(ack.content) and ack.offset >= seen_end

    def _note_starvation(self, write: looks.GivenUp) -> None:
        """Later records may succeed only because this one has stopped blocking them."""
        if write.node in self._acknowledged and write.exception.startswith(_TRANSIENT):
            success = self._history.writes[write.node][self._acknowledged[write.node]]
            since = max(self._last_change, success.t, self._history.due(write.content))
            if self._findings.now >= since + self._patience(self._history.producers[write.node]):
                self._starved.add(write.node)

    def _check_copies(self, partition: str, record: Record) -> None:
        if record.content in self._history.logs[partition].deleted:
            return  # a retry is acknowledged even if the present ISR has begun behind its deleted record
        holders = self._history.logs[partition].holders[record.content]
        self._findings.observe("acks-all-earned")
        if len(holders) < (least := self._least_copies(partition, record, holders)):
            copies = f"only {len(holders)} of the {least} copies of min.insync.replicas"
            # A leader that lost records can take a follower's copy of one of them for a copy of this record.
            lacks = self._records.lacking(partition, self._stored.partitions[partition].isr, [record])
            in_its_place = next(filter(None, (excuse for _, _, excuse in lacks)), None)
            excuse = why_lost(self._stored, partition, record.content) or in_its_place
            what, node = f"{words_for(partition, record)} is acknowledged with {copies}", min(holders, default="")
            self._findings.loss("acks-all-earned", partition, node, what, excuse, record.content, code="few-copies")

    def _least_copies(self, partition: str, record: Record, holders: set[str]) -> int:
        """One of the holders has accepted the record. Kafka can cap min.insync.replicas at the number of replicas."""
        stored, since = self._stored, self._stored.written[partition].get(record, self._stored.now)
        caps = [each.item for each in stored.permissions.all(Scope(Allowed.FEW_REPLICAS, partition), since)]
        minimums = [stored.settings.least(node, partition, "min.insync.replicas", since) for node in holders]
        return min([*(minimums or [1]), *caps])

    def _note_replicas(self, state: facts.PartitionState) -> None:
        permissions, scope = self._stored.permissions, Scope(Allowed.FEW_REPLICAS, state.partition)
        for cap in (each for each in permissions.all(scope) if each.item < len(state.isr)):
            permissions.end(scope, cap.item)
        permissions.grant("the assignment", scope, len(self._stored.assignments.get(state.partition, state.isr)))

    def _check_doubles(self, is_over: bool) -> None:
        """A duplicate is reported together with the outcome of its call, so that the producer has logged its steps."""
        doubles, self._doubles = self._doubles, []
        for double in sorted(doubles, key=lambda each: not self._stored.leads(each.node, each.partition)):
            node, partition, record = double
            assert isinstance(record.content, Numbered)
            if not is_over and record.content.value not in self._history.writes[record.content.producer]:
                self._doubles.append(double)
            elif self._stored.logs[node, partition].contents[record.content] > 1:
                entries = self._stored.logs[node, partition].entries.values()
                first, *_, last = (each for each in entries if each.content == record.content)
                what = f"{node} has {words_for(partition, last)} twice"
                code = "same-producer-epoch" if first.producer_epoch == last.producer_epoch else "later-producer-epoch"
                excuse = why_forgotten(self._stored, partition, first, last)
                self._findings.loss("no-duplicate", partition, node, what, excuse, record.content, code=code)

    def check_order(self, committed: list[Placed]) -> None:
        """The first copy of each record counts."""
        for node, partition, record in committed:
            content, log = record.content, self._history.logs[partition]
            if not isinstance(content, Numbered) or content.producer not in self._idempotent:
                continue
            value, greatest = self._greatest.get((partition, content.producer), (-1, record))
            if value >= 0:
                self._findings.observe("committed-order")
            if content.value >= value or not log.precedes(greatest, record):
                self._greatest[partition, content.producer] = content.value, record
            elif not any(log.precedes(copy, record) for copy in log.copies[content].values()):
                what = f"{words_for(partition, record)} comes after {words_for(partition, greatest)}"
                excuse = why_forgotten(self._stored, partition, greatest, record)
                self._findings.loss("committed-order", partition, node, what, excuse, content, code="overtaken")

    def unacknowledged(self) -> list[str]:
        """Each of these producers has given up a record, and has no acknowledgement at all."""
        return [name for name, writes in self._history.writes.items() if writes and name not in self._acknowledged]

    def living(self) -> list[Producer]:
        """Of the producers without transactions."""
        return [each for each in self._plain if each.name not in self._failed]

    def waiting(self) -> list[str]:
        return [each.name for each in self._plain if len(self._history.writes[each.name]) < self._stored.count_of(each)]

    def awaited_count(self, producer: Producer) -> int:
        """In the middle of a play, a recovery covers the records up to the producer's first one after the faults."""
        if self._stored.awaited_since is None:
            return self._stored.count_of(producer)
        elapsed_us = round(self._stored.awaited_since * 1e6) - producer.start_ms * 1000
        is_soon = producer.interval_us <= _NEXT_RECORD_US
        return min(
            self._stored.count_of(producer),
            (elapsed_us // producer.interval_us + 1 + is_soon) * producer.burst * (elapsed_us >= 0),
        )

    def duties(self, recovery: Recovery) -> Iterator[Duty]:
        for producer in (each for each in self._plain if recovery.is_available(each.topic)):
            name, count, deadline = producer.name, self.awaited_count(producer), deadlines.for_writes(producer)
            answers, total = len(self._history.writes[name]), self._stored.count_of(producer)
            first, *others = self._stored.partitions_of(producer.topic)
            duty = partial(Duty, node=name, deadline=deadline, partition="" if others else first)
            complaint = f"{count - answers} records of {name} have no answer"
            yield duty("writes-answered", answers >= count, complaint=complaint, code="no-answer")
            if answers >= count and name not in self._acknowledged and (exception := self._unprovoked_error(name)):
                complaint = f"no record of {name} is acknowledged, and the last one has failed with {exception}"
                yield duty("writes-succeed", False, complaint=complaint, deadline=0, code="always-refused")
            is_able = name in self._acknowledged and name not in self._failed
            if answers < count or not is_able or self._stored.may_be_stranded(producer):
                continue
            if name in self._starved:
                complaint = f"the recovered cluster has acknowledged nothing until {name} gave up a record"
                yield duty("writes-succeed", False, complaint=complaint, deadline=0, code="starved")
            elif answers < total and producer.interval_us <= _NEXT_RECORD_US:
                complaint = f"no record that {name} has sent since the faults is acknowledged"
                yield duty("writes-succeed", self._acknowledged[name] >= count - 1, complaint=complaint, code="no-ack")
            elif answers == total and self._history.due(Numbered(name, answers - 1)) > self._last_change:
                is_done, complaint = not self._keeps_giving_up(producer), f"{name} gives up records after the recovery"
                yield duty("writes-succeed", is_done, complaint=complaint, deadline=0, code="gives-up")

    def _unprovoked_error(self, producer: str) -> str:
        last = next((each.subject for each in reversed(self._history.writes[producer].values())), None)
        return last.exception if isinstance(last, looks.GivenUp) and last.exception.startswith(_UNPROVOKED) else ""

    def _keeps_giving_up(self, producer: Producer) -> bool:
        """The producer has ended. It has sent its last record after the cluster's last change."""
        writes = self._history.writes[producer.name]
        last, success = writes[self._stored.count_of(producer) - 1], writes[self._acknowledged[producer.name]]
        if not isinstance(last.subject, looks.GivenUp) or last.outcome is Outcome.REFUSED:
            return False
        has_lost = why_amnesia(self._stored, producer.name, self._stored.partitions_of(producer.topic), success.t)
        may_pass = has_lost or last.subject.exception.startswith(_TRANSIENT)
        return last.t >= max(self._last_change, success.t) + (self._patience(producer) if may_pass else 0)

    def _patience(self, producer: Producer) -> float:
        """The producer may ask each silent broker before it finds the leaders."""
        stored, brokers = self._stored, [each.name for each in self._stored.script.servers if each.is_broker]
        silent = sum(name not in stored.awake or stored.is_slow_among([name, producer.name]) for name in brokers)
        return (1 + silent) * deadlines.of_reconnection([producer])
