"""Says which records of a log a consumer rightly passes over."""

from collections import defaultdict
from collections.abc import Mapping

from fencepost_player.invariants.history import History
from fencepost_player.invariants.lost_records import why_lost
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.stored_records import Content, Record
from fencepost_player.script import Consumer


def _next_marker(record: Record, log: Mapping[int, Record], end: int, may_have_holes: bool) -> str:
    for offset in range(record.offset + 1, end):
        later = log.get(offset)
        if later is None and not may_have_holes:
            break
        if later is not None and later.marker and later.producer_id == record.producer_id:
            return later.marker
    return ""


class Visibility:
    def __init__(self, stored: Stored, history: History) -> None:
        self._stored, self._logs = stored, history.logs

    def marker_of(self, partition: str, record: Record) -> str:
        """The next marker of the record's producer, which is "commit" or "abort". Empty: the transaction is open.

        A reader can see a marker before anything else shows that the marker is committed, so the replicas count too.
        """
        log, stored = self._logs[partition], self._stored
        if log.committed.get(record.offset) == record and (
            found := _next_marker(record, log.committed, log.end, False)
        ):
            return found
        for node in sorted(log.holders[record.content], key=lambda each: (not stored.leads(each, partition), each)):
            replica = stored.logs[node, partition]
            is_held = record.offset in replica.entries and replica.entries[record.offset].content == record.content
            # The cleaner keeps a marker for as long as a record of its transaction remains.
            if is_held and (found := _next_marker(record, replica.entries, replica.end, True)):
                return found
        return ""

    def once_aborted(self, partition: str) -> set[Content]:
        """The records whose abort marker the partition has abandoned. A consumer may have passed over them before."""
        aborted, unended = set[Content](), defaultdict[int, list[Content]](list)
        for record in (each for each in self._stored.written[partition] if each.is_transactional):
            if not record.marker:
                unended[record.producer_id].append(record.content)
                continue
            ended = unended.pop(record.producer_id, [])
            if record.marker == "abort" and why_lost(self._stored, partition, record.content):
                aborted.update(ended)
        return aborted

    def is_hidden(self, consumer: Consumer, partition: str, record: Record) -> bool:
        return record.content in self._logs[partition].deleted or self.is_withheld(consumer, partition, record)

    def is_withheld(self, consumer: Consumer, partition: str, record: Record) -> bool:
        """Whether the consumer would not get the record even while the log has it."""
        if record.marker:
            return True
        return consumer.reads_committed and record.is_transactional and self.marker_of(partition, record) == "abort"

    def next_visible(self, consumer: Consumer, partition: str, start: int, end: int) -> int:
        """The first offset from `start` on that the consumer must not pass over, or `end`."""
        committed = self._logs[partition].committed
        shown = (
            at
            for at in range(start, end)
            if at not in committed or not self.is_hidden(consumer, partition, committed[at])
        )
        return next(shown, end)
