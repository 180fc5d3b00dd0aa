"""The calls of the scenario's clients and operators, and the committed log of each partition.

Times are wall-clock seconds. A call is done if Kafka has confirmed it, and refused if it certainly had no effect.
"""

from collections import defaultdict
from dataclasses import dataclass, field, replace
from enum import Enum

from fencepost_player.facts import Fact, PartitionState, Row, TopicDeleted
from fencepost_player.invariants import looks
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.offsets_topic import is_offsets_log
from fencepost_player.kafka_files.stored_records import Content, Numbered, Record
from fencepost_player.script import Script, split_partition

# After any other exception, an earlier attempt may have written the record.
_REFUSALS = ("BufferExhausted", "InvalidRecord", "InvalidTimestamp", "RecordBatchTooLarge", "RecordTooLarge")
# After these answers, the change may have been made, or may still be committed.
UNKNOWN_ANSWERS = {
    "KAFKA_STORAGE_ERROR",
    "NOT_CONTROLLER",
    "NOT_LEADER_OR_FOLLOWER",
    "REQUEST_TIMED_OUT",
    "UNKNOWN_SERVER_ERROR",
}


class Outcome(Enum):
    DONE = "done"
    REFUSED = "refused"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Call[Subject]:
    subject: Subject
    outcome: Outcome
    t: float  # of the answer, or of the request while there is none


@dataclass(eq=False)
class Reads:
    """What a consumer or a group has got from one partition."""

    calls: list[Call[looks.Read]] = field(default_factory=list)
    contents: set[Content] = field(default_factory=set)


@dataclass
class PartitionLog:
    """Only an excused loss may truncate `committed`. Deleted records stay in it."""

    committed: dict[int, Record] = field(default_factory=dict)  # by offset
    end: int = 0  # after the last committed record
    acknowledged: set[Content] = field(default_factory=set)  # with acks=all
    deleted: set[Content] = field(default_factory=set)  # by a request, by retention or by compaction, on any replica
    cleanable: set[Record] = field(default_factory=set)  # that a replica has removed, and that its cleaner may drop
    is_deleted: bool = False  # with its topic, so `deleted` has all records
    start: int = 0  # the greatest log start that has a cause
    trimmed: dict[int, Record] = field(default_factory=dict)  # the records below that start, by offset
    missed: set[Content] = field(default_factory=set)  # tombstones and markers that a lagging replica never got
    # What any disk has held at any time, committed or not:
    copies: defaultdict[Content, dict[int, Record]] = field(default_factory=lambda: defaultdict(dict))  # by offset
    holders: defaultdict[Content, set[str]] = field(default_factory=lambda: defaultdict(set))

    def truncate(self, offset: int) -> list[Record]:
        removed = [self.committed.pop(each) for each in range(offset, self.end) if each in self.committed]
        self.end = min(offset, self.end)
        return removed

    def precedes(self, earlier: Record, later: Record) -> bool:
        """False also if a truncation has taken the earlier record."""
        return earlier.offset < later.offset and self.committed.get(earlier.offset, earlier) == earlier


def has_client_records(log: str) -> bool:
    return log != METADATA_LOG and not is_offsets_log(log)


def words_for(partition: str, record: Record) -> str:
    """The offset is -1 if no disk has held the record."""
    if not isinstance(record.content, Numbered):
        return f"record at offset {record.offset} of {partition}"
    words = f"record {record.content.value} of {record.content.producer}"
    return f"{words} (offset {record.offset} of {partition})" if record.offset >= 0 else words


class History:
    def __init__(self, script: Script) -> None:
        self.producers = {each.name: each for each in script.producers}
        self.zero = 0.0  # the scenario's 0
        # By producer and value. A write is missing until it has an answer.
        self.writes: dict[str, dict[int, Call[looks.Acknowledged | looks.GivenUp]]] = {n: {} for n in self.producers}
        self._readers = {
            c.name: ("group", c.config["group.id"]) if c.subscribes else (c.name,) for c in script.consumers
        }
        self._reads: defaultdict[tuple[tuple[str, ...], str], Reads] = defaultdict(Reads)
        self.requests: list[Call[Row]] = []  # of the operator
        self.logs: defaultdict[str, PartitionLog] = defaultdict(PartitionLog)  # records.py commits their records
        self._partitions: dict[str, None] = {}  # so far, in order

    def due(self, write: Numbered) -> float:
        """The call has begun at this time, or later if an earlier call has blocked."""
        return self.zero + self.producers[write.producer].due(write.value)

    def reads_of(self, consumer: str, partition: str) -> Reads:
        """The members of a group share theirs."""
        return self._reads[self._readers[consumer], partition]

    def _delete(self, topic: str) -> None:
        for log in (self.logs[each] for each in self._partitions if split_partition(each)[0] == topic):
            log.is_deleted = True
            log.deleted.update(log.copies)

    def note(self, t: float, facts: list[Fact]) -> None:
        for fact in facts:
            if isinstance(fact, looks.LogChanged) and has_client_records(fact.log):
                log = self.logs[fact.log]
                for record in fact.appended:
                    log.copies[record.content][record.offset] = record
                    log.holders[record.content].add(fact.node)
                    if log.is_deleted:  # the broker does not know that yet
                        log.deleted.add(record.content)
            elif isinstance(fact, TopicDeleted):
                self._delete(fact.topic)
            elif isinstance(fact, PartitionState) and has_client_records(fact.partition):
                self._partitions[fact.partition] = None
            elif isinstance(fact, looks.Read):
                reads = self.reads_of(fact.node, fact.partition)
                reads.calls.append(Call(fact, Outcome.DONE, t))
                reads.contents.add(fact.content)
            elif isinstance(fact, looks.Acknowledged):
                self.writes[fact.node][fact.content.value] = Call(fact, Outcome.DONE, t)
                if self.producers[fact.node].config["acks"] in ("all", "-1"):
                    self.logs[fact.partition].acknowledged.add(fact.content)
            elif isinstance(fact, looks.GivenUp):
                outcome = Outcome.REFUSED if fact.exception.startswith(_REFUSALS) else Outcome.UNKNOWN
                self.writes[fact.node][fact.content.value] = Call(fact, outcome, t)
            elif isinstance(fact, looks.OperatorAsked):
                self.requests.append(Call(fact.request, Outcome.UNKNOWN, t))
            elif isinstance(fact, looks.OperatorAnswered) and fact.error not in UNKNOWN_ANSWERS:
                outcome = Outcome.DONE if fact.error == "NONE" else Outcome.REFUSED
                self.requests[fact.number] = replace(self.requests[fact.number], outcome=outcome, t=t)
            elif isinstance(fact, looks.Began):
                self.zero = fact.zero
