"""Checks the producer ids, epochs and sequence numbers in the committed logs.

These are all that the checks know about the writes of the user's program. The fencing of epochs covers every producer.
"""

from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, words_for
from fencepost_player.invariants.lost_records import why_forgotten
from fencepost_player.invariants.records import Placed
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.stored_records import Numbered, Record

NAMES = ["producer-epochs-fenced"]


class SequenceCheck:
    def __init__(self, stored: Stored, history: History, findings: Findings) -> None:
        self._stored, self._logs, self._findings = stored, history.logs, findings
        self._newest: dict[tuple[str, int], Record] = {}  # by partition and producer id
        self._numbered: dict[tuple[str, int, int, int], Record] = {}  # also by producer epoch and sequence number

    def check(self, committed: list[Placed]) -> None:
        for placed in (each for each in committed if each.record.producer_id >= 0):
            _, partition, record = placed
            newest = self._before(placed, self._newest.get((partition, record.producer_id)))
            if newest is not None and newest.producer_epoch != record.producer_epoch:
                self._findings.observe("producer-epochs-fenced")
            if newest is not None and newest.producer_epoch > record.producer_epoch:
                problem = f"has producer epoch {record.producer_epoch}, after epoch {newest.producer_epoch} in"
                self._note("producer-epochs-fenced", "older-producer-epoch", placed, problem, newest)
                continue
            self._newest[partition, record.producer_id] = record
            if record.sequence >= 0 and not isinstance(record.content, Numbered):
                self._check_sequence(placed, newest)

    def _before(self, placed: Placed, earlier: Record | None) -> Record | None:
        """A broker may forget a producer together with its deleted records."""
        log = self._logs[placed.partition]
        return (
            earlier if earlier and log.precedes(earlier, placed.record) and earlier.content not in log.deleted else None
        )

    def _check_sequence(self, placed: Placed, previous: Record | None) -> None:
        _, partition, record = placed
        key = partition, record.producer_id, record.producer_epoch, record.sequence
        first, self._numbered[key] = self._before(placed, self._numbered.get(key)), record
        self._findings.observe("no-duplicate")
        if first is not None:
            problem = "repeats the producer id, epoch and sequence number of"
            self._note("no-duplicate", "same-sequence", placed, problem, first)
        elif previous is not None and previous.producer_epoch == record.producer_epoch:
            self._findings.observe("committed-order")
            if record.sequence < previous.sequence and record.sequence > 0:  # 0 begins a producer that was forgotten
                problem = f"has sequence number {record.sequence}, after {previous.sequence} in"
                self._note("committed-order", "lower-sequence", placed, problem, previous)

    def _note(self, name: str, code: str, placed: Placed, problem: str, earlier: Record) -> None:
        node, partition, record = placed
        what = f"the {words_for(partition, record)} {problem} the record at offset {earlier.offset}"
        excuse = why_forgotten(self._stored, partition, earlier, record)
        self._findings.loss(name, partition, node, what, excuse, record.content, code=code)
