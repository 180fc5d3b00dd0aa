"""Finds the records that the user's program has sent with acks=0 in the logs.

No answer gives their offsets, so each one is paired with a stored record of its partition by the timestamp. Writes with
the same timestamp are paired in the order of their sending. Times are seconds from the scenario's 0.
"""

import math
from bisect import bisect_left, bisect_right, insort
from collections import defaultdict
from collections.abc import Container, Iterator
from dataclasses import dataclass, field
from itertools import islice
from operator import attrgetter
from typing import NamedTuple

from fencepost_player.invariants import deadlines
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.stored_records import Numbered, Record, is_copy
from fencepost_player.script import split_partition

_PATIENCE = 120 + deadlines.STILL_ON_THE_WAY  # TCP repeats stalled data after 120 s at the latest (TCP_RTO_MAX)
_TIMESTAMP = attrgetter("timestamp_ms")


class Sent(NamedTuple):
    t: float
    partition: str  # with the invariants' name
    timestamp_ms: int
    label: str


@dataclass
class _Pairing:
    writes: list[Sent] = field(default_factory=list)  # without a record, by timestamp
    # The records without a write, by timestamp. None: the broker has replaced the timestamp (LogAppendTime).
    spare: defaultdict[int | None, list[Record]] = field(default_factory=lambda: defaultdict(list))
    seen: int = 0  # of the partition's written records

    def take_spare(self, write: Sent, answered: Container[Record]) -> Record | None:
        """A record can be stored before the producer reports its sending."""
        for records in (self.spare.get(write.timestamp_ms), self.spare.get(None)):
            while records:
                if (record := records.pop()) not in answered:
                    return record
        return None

    def take_write(self, record: Record) -> Sent | None:
        """A record with the broker's time takes the last write before that time."""
        timestamp = record.timestamp_ms
        if record.has_append_time and self.writes:
            timestamp = self.writes[max(bisect_right(self.writes, timestamp, key=_TIMESTAMP) - 1, 0)].timestamp_ms
        place = bisect_left(self.writes, timestamp, key=_TIMESTAMP)
        if place < len(self.writes) and self.writes[place].timestamp_ms == timestamp:
            return self.writes.pop(place)
        self.spare[None if record.has_append_time else timestamp].append(record)
        return None


def _may_lack_answer(record: Record) -> bool:
    """Idempotence needs acks=all, and the scenario's own clients mark their records."""
    return record.producer_id < 0 and not isinstance(record.content, Numbered) and not is_copy(record.content)


class UnansweredWrites:
    def __init__(self, stored: Stored, answered: Container[Record]) -> None:
        """`answered` has the records that are known to belong to other writes."""
        self._stored, self._answered = stored, answered
        self._pairings: defaultdict[str, _Pairing] = defaultdict(_Pairing)  # by partition
        self._outcomes: list[tuple[Sent, Record | None]] = []
        self._waits_since = math.inf

    def add(self, write: Sent) -> None:
        pairing = self._pairings[write.partition]
        self._pair_new_records(write.partition, pairing)
        if record := pairing.take_spare(write, self._answered):
            self._outcomes.append((write, record))
        else:
            insort(pairing.writes, write, key=_TIMESTAMP)

    def take_outcomes(self, now: float) -> list[tuple[Sent, Record | None]]:
        """Follows each look. Returns the writes that were decided since the last call. None: no broker stored it."""
        for partition, pairing in self._pairings.items():
            if not pairing.writes:
                continue
            self._pair_new_records(partition, pairing)
            if split_partition(partition)[0] not in self._stored.topics:
                self._give_up(partition, pairing, now - deadlines.STILL_ON_THE_WAY)
                pairing.writes.clear()
        outcomes, self._outcomes = self._outcomes, []
        return outcomes

    def have_settled(self, now: float) -> bool:
        """Waits for the earlier writes, over as many calls as it takes. No fault may still be due to end.

        A write that TCP has had time to repeat, and that is still missing, was never stored."""
        self._waits_since = since = min(self._waits_since, now)
        if any(each.t <= since for each in self._open_writes()):
            if now < since + _PATIENCE:
                return False
            for partition, pairing in self._pairings.items():
                self._give_up(partition, pairing, since)
        self._waits_since = math.inf
        return True

    def _open_writes(self) -> Iterator[Sent]:
        return (each for pairing in self._pairings.values() for each in pairing.writes)

    def _pair_new_records(self, partition: str, pairing: _Pairing) -> None:
        written = self._stored.written[partition]
        news = [*islice(reversed(written), len(written) - pairing.seen)]
        pairing.seen = len(written)
        for record in filter(_may_lack_answer, reversed(news)):
            if record not in self._answered and (write := pairing.take_write(record)):
                self._outcomes.append((write, record))

    def _give_up(self, partition: str, pairing: _Pairing, sent_by: float) -> None:
        """Compaction or a deletion can remove a record before a look has seen it, and its write is then no loss."""
        ends = (log.end for (_, name), log in self._stored.logs.items() if name == partition)
        unseen = max(ends, default=0) - len({each.offset for each in self._stored.written[partition]})
        missing = [each for each in pairing.writes if each.t <= sent_by]
        self._outcomes += ((each, None) for each in missing[max(unseen, 0) :])
        pairing.writes = [each for each in pairing.writes if each.t > sent_by]
