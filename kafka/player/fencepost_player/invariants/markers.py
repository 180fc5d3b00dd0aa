"""Compares the markers in the partitions with the coordinators' decisions, and awaits the end of each transaction.

A marker ends all records that its producer has written to the partition since its previous marker. Only the log of a
partition's present leader counts, because a deposed leader can take records while it misses the markers.
"""

import bisect
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import takewhile
from typing import NamedTuple

from fencepost_player.authors import authors_of
from fencepost_player.facts import Fact, PartitionState
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.compaction import retention_of_tombstone
from fencepost_player.invariants.decisions import ABORT, Decisions, Transaction
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import words_for
from fencepost_player.invariants.looks import LogChanged, RecoveryAwaited
from fencepost_player.invariants.lost_records import why_lacking, why_lost
from fencepost_player.invariants.recovery import Recovery
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.kafka_files.stored_records import Record
from fencepost_player.script import Script

NAMES = ["markers-match-decision", "transactions-end"]
MATCH, END = NAMES
# The codes of a marker's breach, and of the duty.
CONTRARY, UNDECIDED, OUTSIDE, MISSING = "contrary-marker", "early-marker", "no-transaction", "missing-marker"
UNMARKED, STILL_OPEN = "complete-without-marker", "still-open"
_NO_TIMEOUT_MS = 2**31 - 1  # of a transaction that takes part in a two-phase commit (KIP-939)


def names_in(script: Script) -> list[str]:
    return NAMES if authors_of(script).may_use_transactions() else []


def _time_to_end(script: Script) -> float:
    """In seconds: the coordinator has to notice the timeout, to learn of the leader, and to reach it."""
    key = "transaction.abort.timed.out.transaction.cleanup.interval.ms"
    return max(int(each.config.get(key, 10_000)) for each in script.servers) / 1000 + deadlines.for_metadata(script)


def _place(record: Record) -> tuple[int, int]:
    return record.epoch, record.offset


@dataclass
class _Partition:
    """The transactional records and markers that any replica has held."""

    offsets: list[int] = field(default_factory=list)  # ascending
    of_producers: defaultdict[int, list[int]] = field(default_factory=lambda: defaultdict(list))  # the same, by id
    markers: defaultdict[int, list[Record]] = field(default_factory=lambda: defaultdict(list))  # by producer id
    seen: dict[tuple[int, int], float] = field(default_factory=dict)  # the time of the first look, by place
    judged: set[tuple[int, int]] = field(default_factory=set)

    def add(self, record: Record, now: float) -> None:
        self.seen.setdefault(_place(record), now)
        for offsets in (self.offsets, self.of_producers[record.producer_id]):
            index = bisect.bisect(offsets, record.offset)
            if not index or offsets[index - 1] != record.offset:
                offsets.insert(index, record.offset)
        if record.marker and self.seen[_place(record)] == now:
            self.markers[record.producer_id].append(record)


class _Ending(NamedTuple):
    """A marker has ended a record."""

    node: str
    partition: str
    marker: Record
    record: Record
    first: Record  # of all that the marker has ended


class MarkerCheck:
    def __init__(self, stored: Stored, recovery: Recovery, findings: Findings) -> None:
        self._stored, self._recovery, self._findings = stored, recovery, findings
        self._decisions = Decisions(stored)
        self._partitions: dict[str, _Partition] = {}
        self._endings: defaultdict[Transaction, list[_Ending]] = defaultdict(list)  # until the completion
        self._awaited_until: float | None = None  # later transactions do not belong to the present recovery
        self._is_needed = bool(names_in(stored.script))

    def check(self, facts: list[Fact]) -> None:
        if not self._is_needed:
            return
        states = sorted((each for each in facts if isinstance(each, TransactionStored)), key=lambda each: each.place)
        completed = [each for each in map(self._decisions.note, states) if each is not None]
        changed = []
        for fact in facts:
            if isinstance(fact, LogChanged):
                for record in (each for each in fact.appended if each.is_transactional):
                    self._partitions.setdefault(fact.log, _Partition()).add(record, self._stored.now)
                changed += [fact.log] if self._stored.leads(fact.node, fact.log) else []
            elif isinstance(fact, PartitionState):
                changed.append(fact.partition)
            elif isinstance(fact, RecoveryAwaited):
                self._awaited_until = None
        for partition in filter(self._is_watched, changed):
            self._check_leader(partition)
        for ending in (each for transaction in completed for each in self._endings.pop(transaction, [])):
            self._check_ending(ending)

    def excuse_for(self, client: str | int, partition: str = "", record: Record | None = None) -> str | None:
        """Names the fault that may have taken the coordinator's state of a client, or its marker in the partition.

        `client` is a transactional.id or a producer id. With one of its records in the partition, only a loss that
        concerns this record's transaction counts."""
        known = self._partitions.get(partition, _Partition())
        if record is not None and _place(record) in known.seen:
            cause = self._decisions.loss_for(partition, record, known.seen[_place(record)])
            return cause or self._lost_marker(partition, record)
        markers = (each for number in sorted(self._decisions.producer_ids_of(client)) for each in known.markers[number])
        causes = (why_lost(self._stored, partition, each.content) for each in markers)
        return self._decisions.any_loss(client) or next(filter(None, causes), None)

    def why_stuck(self, transactional_id: str) -> str | None:
        return self._decisions.why_stuck(transactional_id)

    def why_behind(self, transactional_id: str) -> str | None:
        return self._decisions.why_behind(transactional_id)

    def duties(self) -> Iterator[Duty]:
        """Producers may go on, so the duties concern the transactions that were open when they were first asked for."""
        self._awaited_until = self._awaited_until or self._stored.now
        for partition in sorted(set(filter(self._is_watched, self._partitions)) - self._findings.broken_logs):
            known, leader = self._partitions[partition], self._stored.leader_of(partition)
            if obstacle := self._recovery.obstacle_to_writes(partition):
                yield Duty(END, False, leader, "", 0, partition=partition, obstacle=obstacle)
                continue
            for producer_id, offsets in known.of_producers.items() if self._recovery.takes_writes(partition) else ():
                records = self._open_before(partition, producer_id, offsets[-1] + 1)
                if not records or known.seen[_place(records[0])] > self._awaited_until:
                    yield Duty(END, True, leader, "", 0)
                elif obstacle := self._obstacle_to_marker(producer_id, leader):
                    yield Duty(END, False, leader, "", 0, partition=partition, obstacle=obstacle)
                elif self._has_coordinator(producer_id) and not self._excuse(partition, records[0], records[0]):
                    yield from self._duty_to_end(leader, partition, records[0])

    def _is_watched(self, partition: str) -> bool:
        return partition in self._partitions and self._stored.is_read(partition)

    def _obstacle_to_marker(self, producer_id: int, leader: str) -> str:
        log, recovery = self._decisions.log_of(producer_id), self._recovery
        if log not in self._stored.partitions:
            return ""
        return recovery.obstacle_to_writes(log) or recovery.obstacles.between(self._stored.leader_of(log), leader)

    def _has_coordinator(self, producer_id: int) -> bool:
        log = self._decisions.log_of(producer_id)
        return log in self._stored.partitions and self._recovery.takes_writes(log)

    def _duty_to_end(self, leader: str, partition: str, record: Record) -> Iterator[Duty]:
        transactions = self._transactions_of(partition, record)
        timeout_ms = max((each.last.timeout_ms for each in transactions if not each.outcome), default=0)
        is_complete = bool(transactions) and all(each.outcome for each in transactions)
        complaint = f"the transaction with the {words_for(partition, record)} stays open"
        complaint += ", although its coordinator has completed it" if is_complete else " after its timeout"
        if timeout_ms < _NO_TIMEOUT_MS:
            deadline = timeout_ms / 1000 + _time_to_end(self._stored.script)
            yield Duty(END, False, leader, complaint, deadline, 0, UNMARKED if is_complete else STILL_OPEN, partition)

    def _transactions_of(self, partition: str, record: Record) -> list[Transaction]:
        return self._decisions.transactions_of(partition, record, self._partitions[partition].seen[_place(record)])

    def _held_before(self, partition: str, offsets: list[int], end: int) -> Iterator[Record]:
        """The leader's transactional records and markers at these offsets, from the last one below `end` back."""
        entries = self._stored.logs[self._stored.leader_of(partition), partition].entries
        records = (entries.get(offsets[index]) for index in reversed(range(bisect.bisect_left(offsets, end))))
        return (each for each in records if each is not None and each.is_transactional)

    def _of_producer_before(self, partition: str, producer_id: int, end: int) -> Iterator[Record]:
        records = self._held_before(partition, self._partitions[partition].of_producers[producer_id], end)
        return (each for each in records if each.producer_id == producer_id)

    def _open_before(self, partition: str, producer_id: int, end: int) -> list[Record]:
        """The records that a marker at that offset would end, in their order."""
        return [*takewhile(lambda each: not each.marker, self._of_producer_before(partition, producer_id, end))][::-1]

    def _check_leader(self, partition: str) -> None:
        known, leader = self._partitions[partition], self._stored.leader_of(partition)
        held = self._held_before(partition, known.offsets, known.offsets[-1] + 1)
        for record in reversed([*takewhile(lambda each: _place(each) not in known.judged, held)]):
            known.judged.add(_place(record))
            (self._check_marker if record.marker else self._check_record)(leader, partition, record)

    def _check_record(self, leader: str, partition: str, record: Record) -> None:
        previous = next(self._of_producer_before(partition, record.producer_id, record.offset), None)
        if previous is None or previous.marker:
            return
        earlier, later = (self._transactions_of(partition, each) for each in (previous, record))
        if earlier and later and set(earlier).isdisjoint(later):
            what = f"the {words_for(partition, previous)} has no marker before the producer's next transaction"
            what += f" writes at offset {record.offset}"
            first = self._open_before(partition, record.producer_id, record.offset)[0]
            excuse = self._excuse(partition, first, previous) or self._excuse(partition, record, record)
            self._note(leader, partition, previous, what, excuse, MISSING)

    def _check_marker(self, leader: str, partition: str, marker: Record) -> None:
        records = self._open_before(partition, marker.producer_id, marker.offset)
        firsts: dict[tuple[int, float], Record] = {}
        for record in records:  # those of one epoch and one look belong to the same transactions
            firsts.setdefault((record.producer_epoch, self._partitions[partition].seen[_place(record)]), record)
        for record in firsts.values():
            self._check_ending(_Ending(leader, partition, marker, record, records[0]))

    def _check_ending(self, ending: _Ending) -> None:
        node, partition, marker, record, first = ending
        transactions = self._transactions_of(partition, record)
        self._findings.observe(MATCH)
        # An abort harms nobody unless the coordinator commits. An operator may send it too (KIP-664).
        allowed = {result for each in transactions for result in each.decisions or {ABORT}} or {ABORT}
        if marker.marker in allowed:
            for transaction in (each for each in transactions if not each.outcome):
                self._endings[transaction].append(ending)
            return
        if not transactions:
            code, problem = OUTSIDE, "its coordinator had no open transaction in that partition"
        elif any(each.decisions for each in transactions):
            code, problem = CONTRARY, f"its coordinator has decided to {min(allowed)} it"
        else:
            code, problem = UNDECIDED, "its coordinator has not decided yet"
        what = f"the marker at offset {marker.offset} {marker.marker}s the {words_for(partition, record)}"
        self._note(node, partition, record, f"{what}, although {problem}", self._excuse(partition, first, record), code)

    def _note(self, node: str, partition: str, record: Record, what: str, excuse: str | None, code: str) -> None:
        """A breach leaves the replicas equal, so the other checks of the partition go on."""
        if partition in self._findings.broken_logs:  # the earlier breach may have taken a marker
            return
        if excuse is None:
            self._findings.breach(MATCH, node, what, content=record.content, code=code, partition=partition)
        else:
            self._findings.loss(MATCH, partition, node, what, excuse)

    def _excuse(self, partition: str, first: Record, record: Record) -> str | None:
        """`first` begins the open records. While it is open, the leader does not verify the producer's later ones."""
        number = record.producer_id
        return self.excuse_for(number, partition, first) or self.excuse_for(number, partition, record)

    def _lost_marker(self, partition: str, record: Record) -> str | None:
        stored = self._stored
        leader = stored.leader_of(partition) if partition in stored.partitions else "none"
        log = stored.logs[leader, partition]
        markers = self._partitions[partition].markers[record.producer_id]
        for marker in sorted((each for each in markers if _place(each) > _place(record)), key=_place):
            if marker.offset in log.entries and _place(log.entries[marker.offset]) == _place(marker):
                break  # this one has ended the record
            if cause := why_lacking(self._stored, leader, partition, marker):
                return cause
            # Compaction keeps a marker only for this long after the records, and a replica can lag for longer.
            kept_ms = retention_of_tombstone(stored, partition, marker)
            is_hole = marker.offset < log.end and marker.offset not in log.entries
            if is_hole and stored.now * 1000 - marker.timestamp_ms >= kept_ms:
                return f"a lag beyond delete.retention.ms={kept_ms}"
        return why_lost(self._stored, partition, record.content)
