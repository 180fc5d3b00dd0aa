"""Checks that a consumer gets the committed record of each offset, once and in order, until its position is reset."""

from collections import defaultdict
from collections.abc import Iterator

from fencepost_player.facts import Fact
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, Reads, words_for
from fencepost_player.invariants.looks import Owns, PositionReset, ProcessStarted, Read
from fencepost_player.invariants.lost_records import reader_of, stale_positions, why_hole, why_lost, why_replaced
from fencepost_player.invariants.permissions import Allowed, Scope
from fencepost_player.invariants.records import RecordCheck
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.transaction_calls import Rewound
from fencepost_player.invariants.visibility import Visibility
from fencepost_player.kafka_files.stored_records import Content, Record
from fencepost_player.releases.distribution import numbers_of
from fencepost_player.script import Consumer

NAMES = ["committed-reads", "reads-match-log", "repeatable-reads", "reads-without-gaps"]
_FIRST_FENCED_FETCH = (2, 3)  # an older consumer believes a deposed leader whose log is too short (KIP-320)


class ReadCheck:
    def __init__(self, stored: Stored, history: History, records: RecordCheck, findings: Findings) -> None:
        self._stored, self._history, self._records = stored, history, records
        self._findings, self._visibility = findings, Visibility(stored, history)
        self._consumers = {each.name: each for each in stored.script.consumers}
        self._last: dict[tuple[str, int], Content] = {}  # that any consumer has read, by partition and offset
        self._positions: defaultdict[str, dict[str, int]] = defaultdict(dict)  # by consumer and partition
        self._read_at: dict[tuple[str, str], float] = {}  # the same, for the time of the last read
        # A look does not order a reset among the reads, so a reset with a cause permits the next jump.
        self._resets: set[tuple[str, str]] = set()
        # The same for a whole group, because a member can commit its reset position for a successor.
        self._shared_positions: dict[Reads, int] = {}
        self._shared_resets: dict[Reads, str] = {}  # the setting
        self._jumps: defaultdict[Reads, list[tuple[range, str]]] = defaultdict(list)

    def check(self, facts: list[Fact]) -> None:
        for fact in facts:
            if isinstance(fact, Read):
                self._check_record(fact)
                self._check_position(fact)
            elif isinstance(fact, PositionReset) and fact.node in self._consumers:
                self._resets.add((fact.node, fact.partition))
                policy = self._consumers[fact.node].config.get("auto.offset.reset", "latest")
                self._shared_resets[self._history.reads_of(fact.node, fact.partition)] = f"auto.offset.reset={policy}"
            elif isinstance(fact, (ProcessStarted, Rewound)):
                self._positions.pop(fact.node, None)
            elif isinstance(fact, Owns):
                for partition in self._positions[fact.node].keys() - fact.partitions:
                    del self._positions[fact.node][partition]

    def _check_record(self, read: Read) -> None:
        partition, offset, content, findings = read.partition, read.offset, read.content, self._findings
        log = self._history.logs[partition]
        record, committed = log.copies[content].get(offset), log.committed.get(offset)
        findings.observe("reads-match-log")
        if record is None or (committed or record).content != content:
            self._note_other("reads-match-log", read, committed and committed.content, "than the log has")
        if record is not None:
            findings.observe("committed-reads")
            state = self._stored.partitions.get(partition)
            for node, _, excuse in self._records.lacking(partition, state.isr if state else [], [record]):
                what = f"{read.node} reads {words_for(partition, record)}, which {node} of the ISR lacks"
                findings.loss("committed-reads", partition, node, what, excuse, content, code="lacks-record")
            if committed != record:
                self._records.commit(partition, content, offset)
        earlier, self._last[partition, offset] = self._last.get((partition, offset)), content
        if earlier is not None:
            findings.observe("repeatable-reads")
            if earlier != content:
                self._note_other("repeatable-reads", read, earlier, "than was read before")

    def _note_other(self, name: str, read: Read, wanted: Content | None, comparison: str) -> None:
        partition, log = read.partition, self._history.logs[read.partition]
        is_stored = read.offset in log.copies[read.content]
        if name == "reads-match-log" and is_stored and partition in self._findings.broken_logs:
            return  # the replicas differ since an earlier breach
        excuse = why_lost(self._stored, partition, *filter(None, (wanted, read.content))) if is_stored else None
        if is_stored and not excuse and wanted and (earlier := log.copies[wanted].get(read.offset)):
            excuse = why_replaced(self._stored, partition, earlier)
        what = f"{read.node} reads another record at offset {read.offset} of {partition} {comparison}"
        node = next(iter(self._records.holders_of(partition, read.content)), read.node)
        code = "other-replica" if is_stored else "never-at-offset"
        self._findings.loss(name, partition, node, what, excuse, read.content, code=code)

    def _check_position(self, read: Read) -> None:
        reads = self._history.reads_of(read.node, read.partition)
        shared, self._shared_positions[reads] = self._shared_positions.get(reads), read.offset + 1
        if shared != read.offset and (setting := self._shared_resets.pop(reads, None)) and shared is not None:
            self._jumps[reads].append((range(shared, read.offset), setting))
        position = last_end = self._positions[read.node].get(read.partition)
        self._positions[read.node][read.partition] = read.offset + 1
        key, consumer = (read.node, read.partition), self._consumers[read.node]
        since, self._read_at[key] = self._read_at.get(key, 0), self._stored.now
        if position is not None and position < read.offset:
            position = self._visibility.next_visible(consumer, read.partition, position, read.offset)
        if position == read.offset:
            self._findings.observe("reads-without-gaps")
        elif position is None or (key in self._resets and self._may_reset(consumer, key[1], last_end or 0, since)):
            self._resets.discard(key)
        else:
            what = f"{read.node} reads offset {read.offset} of {read.partition} after offset {(last_end or 0) - 1}"
            is_gap = read.offset > position
            excuse = self._why_passed(consumer, read.partition, position, since) if is_gap else None
            code = "jumps-ahead" if is_gap else "jumps-back"
            self._findings.loss("reads-without-gaps", read.partition, read.node, what, excuse, code=code)

    def _may_reset(self, consumer: Consumer, partition: str, position: int, since: float) -> bool:
        """Whether the position that the consumer has had since then may have been outside the log."""
        is_unfenced = numbers_of(consumer.version or self._stored.script.version) < _FIRST_FENCED_FETCH
        is_stale = bool(stale_positions(self._stored, reader_of(consumer), partition, since))
        is_deleted = position < self._history.logs[partition].start
        return is_deleted or is_stale or is_unfenced or partition in self._findings.broken_logs

    def _why_passed(self, consumer: Consumer, partition: str, offset: int, since: float) -> str | None:
        scope = Scope(Allowed.POSITION, partition, reader_of(consumer))
        hole = why_hole(self._stored, self._stored.assignments.get(partition, []), partition, offset, since)
        return hole or self._stored.permissions.cause(scope, offset, since)

    def skips(self, node: str, partition: str) -> Iterator[tuple[str, Record, str | None]]:
        """Yields the records of that replica which a consumer or a group has passed over, each with its permission."""
        held, trimmed = self._stored.logs[node, partition].entries, self._history.logs[partition].trimmed
        # If the members of a group differ, one with read_committed may have passed over an aborted record.
        consumers = sorted(self._consumers.values(), key=lambda each: each.reads_committed)
        for reads, consumer in {self._history.reads_of(each.name, partition): each for each in consumers}.items():
            got: defaultdict[int, list[Content]] = defaultdict(list)
            for call in reads.calls:
                got[call.subject.offset].append(call.subject.content)
            # A reset also passes over the records that Kafka has deleted before the consumer came to them.
            passed = (at for offsets, _ in self._jumps[reads] for at in offsets if at in trimmed and at not in got)
            missed = {at for at in passed if not self._visibility.is_withheld(consumer, partition, trimmed[at])}
            entries = held | {at: trimmed[at] for at in missed}
            aborted = self._visibility.once_aborted(partition) if consumer.reads_committed else set()
            for offset in range(min(got), reads.calls[-1].subject.offset + 1) if got else []:
                is_passed = offset in entries and entries[offset].content not in got[offset]
                is_passed = is_passed and entries[offset].content not in aborted
                if offset in missed or (
                    is_passed and not self._visibility.is_hidden(consumer, partition, entries[offset])
                ):
                    permissions = [
                        *(setting for offsets, setting in self._jumps[reads] if offset in offsets),
                        why_lost(self._stored, partition, *got[offset], entries[offset].content),
                        self._why_passed(consumer, partition, offset, since=0),
                    ]
                    yield reads.calls[-1].subject.node, entries[offset], next(filter(None, permissions), None)
