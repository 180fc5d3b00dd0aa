"""Tells which records of the user's program were lost, given up, written twice or read again, and after which fault."""

import json
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from fencepost_player.application.client_records import NEVER_STORED, Acknowledged, ClientRecords, GivenUp, Reread
from fencepost_player.application.output import committed_records
from fencepost_player.application.processes import StruckFault
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.replica_folders import ReplicaFolder
from fencepost_player.facts import name_in_kafka
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.record_batches import read_log
from fencepost_player.script import split_partition

_MOST_LINES, _MOST_LABELS, _LONGEST_LABEL = 12, 3, 40
_OF_STREAMS = ("-changelog", "-repartition")  # equal records are usual in these topics


class Line(NamedTuple):
    t: float
    what: str

    def __str__(self) -> str:
        return f"at {self.t:.1f} s, {self.what}"


class _Copy(NamedTuple):
    t: float
    earlier: float
    label: str


def _counted(count: int, noun: str = "record") -> str:
    return f"{count} {noun}{'' if count == 1 else 's'}"


def _examples(labels: Iterable[str]) -> str:
    """JSON's quotes keep a line break of the user's text out of the line."""
    distinct = [json.dumps(each, ensure_ascii=False) for each in dict.fromkeys(labels) if each]
    more = ", ..." if len(distinct) > _MOST_LABELS else ""
    return f" ({', '.join(distinct[:_MOST_LABELS])}{more})" if distinct else ""


def _label_of(key: bytes, value: bytes) -> str:
    text = (key or value).decode(errors="replace")
    cut = text if len(text) <= _LONGEST_LABEL else f"{text[:_LONGEST_LABEL]}..."
    return cut if text.isprintable() and "\ufffd" not in text else ""


class RecordStory:
    """Covers the time from `since` on, in seconds from the scenario's 0."""

    def __init__(self, cluster: Cluster, stored: Stored, records: ClientRecords, zero: float, since: float) -> None:
        self._cluster, self._stored, self._records, self._zero, self._since = cluster, stored, records, zero, since
        self._faults = [each for each in cluster.application.struck if each.t >= since]

    def lines(self, lost: Sequence[Acknowledged]) -> list[Line]:
        """In the order of their times. The losses are never left out."""
        stored = [each for each in lost if each.record != NEVER_STORED]
        losses = [*self._losses(stored), *self._never_stored(each for each in lost if each.record == NEVER_STORED)]
        others = sorted([*self._given_up(), *self._written_twice(), *self._rereads()])
        shown, hidden = others[:_MOST_LINES], others[_MOST_LINES:]
        more = [Line(hidden[0].t, f"{_counted(len(hidden), 'more line')} like these would follow")] if hidden else []
        return [*sorted([*losses, *shown]), *more]

    def _after(self, start: float, end: float) -> str:
        """Names the fault that has lasted longest between these times, or else the last one before their end."""

        def rank(fault: StruckFault) -> tuple[float, float]:
            return max(min(fault.until, end) - max(fault.t, start), 0), fault.t

        fault = max((each for each in self._faults if each.t <= end), key=rank, default=None)
        return f', after "{fault.text}" at {fault.t:.1f} s' if fault else ""

    def _losses(self, lost: Sequence[Acknowledged]) -> Iterator[Line]:
        groups: defaultdict[tuple[str, str, str, float], list[Acknowledged]] = defaultdict(list)
        for write in lost:
            t, node = self._records.truncation_of(write) or (self._stored.now - self._zero, "")
            groups[write.partition, write.acks, node, t].append(write)
        for (partition, acks, node, t), writes in groups.items():
            offsets = sorted(each.record.offset for each in writes)
            span = f"offset {offsets[0]}" if len(offsets) == 1 else f"offsets {offsets[0]} to {offsets[-1]}"
            noun = "record" if acks == "0" else "acknowledged record"
            records = f"{_counted(len(writes), noun)}{_examples(each.label for each in writes)}"
            subject = f"{node} truncated" if node else "the new leader lacks"
            cause = self._after(writes[0].t, writes[-1].t + 1)
            setting = f"the producer has acks={'all' if acks == '-1' else acks}"
            yield Line(t, f"{subject} {records} at {span} of {name_in_kafka(partition)}{cause}; {setting}")

    def _never_stored(self, lost: Iterable[Acknowledged]) -> Iterator[Line]:
        groups: defaultdict[tuple[str, str], list[Acknowledged]] = defaultdict(list)
        for write in sorted(lost, key=lambda each: each.t):
            groups[write.partition, self._after(write.t, write.t + 1)].append(write)
        for (partition, cause), writes in groups.items():
            records = f"{_counted(len(writes))}{_examples(each.label for each in writes)}"
            what = f"no broker stored {records} for {name_in_kafka(partition)}{cause}; the producer has acks=0"
            yield Line(writes[0].t, what)

    def _given_up(self) -> Iterator[Line]:
        groups: defaultdict[tuple[str, str, str], list[GivenUp]] = defaultdict(list)
        for each in (each for each in self._records.given_up if each.t >= self._since):
            groups[each.topic, each.exception, self._after(each.sent, each.t)].append(each)
        for (topic, exception, cause), writes in groups.items():
            records = f"{_counted(len(writes))}{_examples(each.label for each in writes)}"
            yield Line(writes[0].t, f"a producer gave up {records} for {topic} with a {exception}{cause}")

    def _rereads(self) -> Iterator[Line]:
        """Without a fault, the program has chosen to read again."""
        groups: defaultdict[tuple[str, str, str], list[Reread]] = defaultdict(list)
        for each in (each for each in self._records.rereads if each.earlier >= self._since):
            if cause := self._after(each.earlier, each.t):
                groups[each.group, each.partition, cause].append(each)
        for (group, partition, cause), reads in groups.items():
            records = f"{_counted(sum(each.records for each in reads))} of {name_in_kafka(partition)}"
            yield Line(reads[0].t, f"the group {group} read {records} again, from offset {reads[0].first}{cause}")

    def _written_twice(self) -> Iterator[Line]:
        recent = (each for each in self._records.acknowledged if each.t >= self._since)
        topics = {split_partition(each.partition)[0] for each in recent} & self._stored.topics
        for topic in sorted(each for each in topics if self._faults and not each.endswith(_OF_STREAMS)):
            groups: defaultdict[str, list[_Copy]] = defaultdict(list)
            for copy in self._copies_in(topic):
                groups[self._after(copy.earlier, copy.t)].append(copy)
            for cause, copies in ((cause, copies) for cause, copies in groups.items() if cause):
                records = f"{_counted(len(copies))}{_examples(each.label for each in copies)}"
                yield Line(copies[0].t, f"{name_in_kafka(topic)} got a second copy of {records}{cause}")

    def _copies_in(self, topic: str) -> Iterator[_Copy]:
        """A copy has the key and the value of an earlier record, in any partition."""
        stored, appends = self._stored, []
        for partition in stored.partitions_of(topic):
            leader = stored.leader_of(partition)
            if leader == "none":
                continue
            entries, written = stored.logs[leader, partition].entries, stored.written[partition]
            folder = ReplicaFolder(stored.script, leader, name_in_kafka(partition)).path
            for record in committed_records(read_log(folder, self._cluster.machine.codecs)):
                if record.offset in entries:
                    appends.append((written[entries[record.offset]] - self._zero, record.key, record.value))
        latest: dict[tuple[bytes, bytes], float] = {}
        for t, key, value in sorted(each for each in appends if each[0] >= self._since):
            if (key, value) in latest:
                yield _Copy(t, latest[key, value], _label_of(key, value))
            latest[key, value] = t
