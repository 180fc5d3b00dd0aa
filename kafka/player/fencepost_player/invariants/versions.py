"""Finds the other records of a key or of a transaction, as one replica of a compacted partition knows them."""

import bisect
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from fencepost_player.invariants.history import PartitionLog
from fencepost_player.invariants.stored import Log
from fencepost_player.kafka_files.stored_records import Record

COMMIT, ABORT, OPEN = "commit", "abort", "open"  # the first two are the values of Record.marker


class _Series:
    """Records in the order of their offsets. The forks of a log can have several at one offset."""

    def __init__(self) -> None:
        self._offsets: list[int] = []
        self._records: list[Record] = []

    def add(self, record: Record) -> None:
        index = bisect.bisect(self._offsets, record.offset)
        self._offsets.insert(index, record.offset)
        self._records.insert(index, record)

    def after(self, offset: int) -> Iterator[Record]:
        return (self._records[i] for i in range(bisect.bisect(self._offsets, offset), len(self._records)))

    def before(self, offset: int) -> Iterator[Record]:
        """The nearest comes first."""
        return (self._records[i] for i in reversed(range(bisect.bisect_left(self._offsets, offset))))


class Versions:
    """All records that any replica of a partition has held."""

    def __init__(self) -> None:
        self.at_offset: defaultdict[int, list[Record]] = defaultdict(list)
        self.of_key: defaultdict[str | None, _Series] = defaultdict(_Series)
        self.of_producer: defaultdict[int, _Series] = defaultdict(_Series)  # the transactions, with their markers

    def add(self, records: Iterable[Record]) -> None:
        for record in (each for each in records if each not in self.at_offset[each.offset]):
            self.at_offset[record.offset].append(record)
            if not record.marker:
                self.of_key[record.key].add(record)
            if record.is_transactional:
                self.of_producer[record.producer_id].add(record)


@dataclass(frozen=True)
class ReplicaView:
    """Follows a change of the replica."""

    node: str
    partition: str
    replica: Log
    log: PartitionLog
    versions: Versions

    def holds(self, record: Record) -> bool:
        """Nobody can read a record below the log's start."""
        return record.offset >= self.log.start and self.replica.entries.get(record.offset) == record

    def has_passed(self, record: Record) -> bool:
        """Whether the record belongs to the replica's fork of the log, even if the replica no longer has it."""
        replica, at = self.replica, record.offset
        if at in replica.entries:
            return replica.entries[at] == record
        return record in (replica.removed.get(at), replica.cleaned.get(at))

    def outcome_of(self, record: Record) -> str:
        if not record.is_transactional:
            return COMMIT
        later = self.versions.of_producer[record.producer_id].after(record.offset)
        return next((each.marker for each in later if each.marker and self.has_passed(each)), OPEN)

    def successor_of(self, record: Record) -> Record | None:
        """The next value or tombstone of the key, unless its transaction is aborted or open."""
        later = self.versions.of_key[record.key].after(record.offset)
        return next((each for each in later if self.has_passed(each) and self.outcome_of(each) == COMMIT), None)

    def value_before(self, tombstone: Record) -> Record | None:
        """The value that a reader of this replica would get without the tombstone."""
        earlier = self.versions.of_key[tombstone.key].before(tombstone.offset)
        last = next((each for each in earlier if self.holds(each) and self.outcome_of(each) == COMMIT), None)
        return None if last is None or last.is_tombstone else last

    def records_ended_by(self, marker: Record) -> Iterator[Record]:
        """Those that the replica still holds."""
        for record in self.versions.of_producer[marker.producer_id].before(marker.offset):
            if record.marker and self.has_passed(record):
                return
            if not record.marker and self.holds(record):
                yield record
