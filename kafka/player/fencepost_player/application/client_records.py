"""Follows what the Java clients of the user's program were told, and finds the acknowledged records that were lost.

fencepost.hooks.ClientHooks describes the rows. Times are seconds from the scenario's 0.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from fencepost_player.application.unanswered_writes import Sent, UnansweredWrites
from fencepost_player.facts import Fact, name_in_kafka
from fencepost_player.invariants.history import History, has_client_records
from fencepost_player.invariants.looks import LogChanged
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.stored_records import Record
from fencepost_player.script import split_partition

_LONGEST_TIMEOUT_MS = 600_000  # a client with a longer one means to wait for ever
NEVER_STORED = Record(-1, -1, "")


class Acknowledged(NamedTuple):
    """A producer with acks=0 reports success when it has sent the record."""

    t: float
    partition: str  # with the invariants' name
    record: Record  # or NEVER_STORED, with acks=0
    acks: str
    label: str  # the key, or else the value; empty if neither is text or a number


class GivenUp(NamedTuple):
    t: float
    sent: float
    topic: str
    exception: str
    label: str


class Reread(NamedTuple):
    t: float
    earlier: float  # when the group last got new records of the partition
    group: str
    partition: str
    first: int  # offset
    records: int


class Truncation(NamedTuple):
    t: float
    node: str


@dataclass
class _Position:
    t: float
    end: int  # after the furthest record that a group has got


def _text(digits: str) -> str:
    return bytes.fromhex(digits).decode(errors="replace")


class ClientRecords:
    def __init__(self, stored: Stored, history: History, addresses: Mapping[str, str]) -> None:
        self.acknowledged: list[Acknowledged] = []
        self.lost: list[Acknowledged] = []  # as far as `find_losses` has seen them
        self.given_up: list[GivenUp] = []
        self.rereads: list[Reread] = []
        self.settings: dict[str, set[str]] = {}  # the values that any client has had
        self._stored, self._history, self._addresses = stored, history, addresses
        self._kept: list[Acknowledged] = []
        self._answered: set[Record] = set()
        self._unanswered = UnansweredWrites(stored, self._answered)
        self._truncated: dict[tuple[str, int], dict[Record, Truncation]] = {}  # by partition and offset
        self._positions: dict[tuple[str, str], _Position] = {}  # by group and partition

    def timeouts_ms(self, *keys: str) -> list[int]:
        """The distinct values of these settings, or of all timeouts, in ascending order."""
        chosen = keys or [key for key in self.settings if key.endswith(".ms")]
        values = {int(value) for key in chosen for value in self.settings.get(key, ())}
        return sorted(each for each in values if 0 < each <= _LONGEST_TIMEOUT_MS)

    def truncation_of(self, lost: Acknowledged) -> Truncation | None:
        """None: a replica that is down or cut off still has the record."""
        return self._truncated.get((lost.partition, lost.record.offset), {}).get(lost.record)

    def note_look(self, facts: Iterable[Fact]) -> None:
        """Follows the judge's look."""
        for change in (each for each in facts if isinstance(each, LogChanged) and each.removed):
            log = self._stored.logs[change.node, change.log]
            truncation = Truncation(self._stored.now - self._history.zero, change.node)
            for offset, record in log.removed.items() if has_client_records(change.log) else ():
                if offset >= log.start:
                    self._truncated.setdefault((change.log, offset), {}).setdefault(record, truncation)

    def note_rows(self, rows: list[list[str]], now: float) -> None:
        """Follows the look that has seen the records of these rows."""
        names = {name_in_kafka(topic): topic for topic in self._stored.topics} if rows else {}
        for kind, time_ns, *values in rows:
            t = self._time_of(time_ns)
            if kind == "setting":
                self.settings.setdefault(_text(values[0]), set()).add(_text(values[1]))
            elif kind == "failed":
                topic, sent, exception, label = values
                self.given_up.append(GivenUp(t, self._time_of(sent), _text(topic), _text(exception), _text(label)))
            elif kind == "acknowledged" and _text(values[0]) in names:
                topic, number, offset, timestamp, acks, label = values
                partition = f"{names[_text(topic)]}-{number}"
                if record := self._record_at(partition, int(offset), int(timestamp)):
                    self.acknowledged.append(Acknowledged(t, partition, record, _text(acks), _text(label)))
                    self._kept.append(self.acknowledged[-1])
                    self._answered.add(record)
            elif kind == "sent" and _text(values[0]) in names and self._names_cluster(_text(values[3])):
                topic, number, timestamp, _, label = values
                self._unanswered.add(Sent(t, f"{names[_text(topic)]}-{number}", int(timestamp), _text(label)))
            elif kind == "read" and _text(values[1]) in names:
                group, topic, number, first, last, count = values
                self._note_read(t, _text(group), f"{names[_text(topic)]}-{number}", int(first), int(last), int(count))
        self._note_unanswered(now)

    def have_settled(self, now: float) -> bool:
        """Whether each earlier record with acks=0 is stored or lost. Once it is False, call it until it is True."""
        have_settled = self._unanswered.have_settled(now)
        self._note_unanswered(now)
        return have_settled

    def find_losses(self) -> None:
        """A loss stays one, even if its topic is deleted later."""
        judged = [(each, self._is_lost(each)) for each in self._kept]
        self.lost += (each for each, is_lost in judged if is_lost)
        self._kept = [each for each, is_lost in judged if not is_lost]

    def _note_unanswered(self, now: float) -> None:
        for sent, record in self._unanswered.take_outcomes(now):
            self.acknowledged.append(Acknowledged(sent.t, sent.partition, record or NEVER_STORED, "0", sent.label))
            (self._kept if record else self.lost).append(self.acknowledged[-1])

    def _names_cluster(self, bootstrap_servers: str) -> bool:
        """A program may also write to another cluster, under the same name of a topic."""
        hosts = {each.strip().rpartition(":")[0].rpartition("/")[2] for each in bootstrap_servers[1:-1].split(",")}
        return any(hosts & {each.name, self._addresses[each.name]} for each in self._stored.script.servers)

    def _time_of(self, nanoseconds: str) -> float:
        return int(nanoseconds) / 1e9 - self._history.zero

    def _record_at(self, partition: str, offset: int, timestamp_ms: int) -> Record | None:
        """None: the producer writes to another cluster. Two leaders may have used the same offset."""
        logs, written = self._stored.logs, self._stored.written[partition]
        held = (logs[node, partition].entries.get(offset) for node in self._stored.assignments.get(partition, []))
        known = [*filter(None, held), *self._truncated.get((partition, offset), ())]
        fitting = (each for each in known if each.timestamp_ms == timestamp_ms)
        return max(fitting, key=lambda each: written.get(each, 0), default=None)

    def _note_read(self, t: float, group: str, partition: str, first: int, last: int, count: int) -> None:
        position = self._positions.setdefault((group, partition), _Position(t, 0))
        if first < position.end:
            repeated = min(count, min(last + 1, position.end) - first)
            self.rereads.append(Reread(t, position.t, group, partition, first, repeated))
        if last >= position.end:
            position.t, position.end = t, last + 1

    def _is_lost(self, write: Acknowledged) -> bool:
        """Without a leader, any replica may still supply the record."""
        stored, partition, content = self._stored, write.partition, write.record.content
        if split_partition(partition)[0] not in stored.topics or content in self._history.logs[partition].deleted:
            return False
        leader = stored.leader_of(partition)
        nodes = stored.assignments[partition] if leader == "none" else [leader]
        return not any(stored.logs[node, partition].contents[content] for node in nodes)
