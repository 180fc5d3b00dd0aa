"""Follows a fed service: when its feed begins, how far it has come, and whether each of its faults has met work."""

import math
from collections.abc import Iterable

from fencepost_player.application.feed import FeedWriter
from fencepost_player.application.groups import GroupWatch
from fencepost_player.application.output import committed_contents
from fencepost_player.application.processes import Hit
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.replica_folders import ReplicaFolder
from fencepost_player.facts import Fact, name_in_kafka
from fencepost_player.faults.agenda import Agenda
from fencepost_player.invariants.looks import LogChanged
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.group_members import TASKS
from fencepost_player.kafka_files.record_batches import read_log
from fencepost_player.script import split_partition

# Under `serve`, the feed begins 1 s after the program's first read, so that auto.offset.reset=latest misses nothing.
# The disks do not show a read, but they show the assignment that precedes it. A reader without a group shows nothing.
_HEAD_START, _LATEST_BEGINNING = 1.0, 10.0  # seconds
_OF_STREAMS = ("-changelog", "-repartition")  # these topics have no results
_BUSY = 1.0  # seconds after a write or a commit in which the service is taken to be at work
_START = 2.0  # seconds that a process may need before its main method runs
_FIRST_COMMIT = 30.0  # seconds; Kafka Streams commits this rarely by default


class Work:
    """Times are seconds from the scenario's 0."""

    def __init__(self, cluster: Cluster, stored: Stored, groups: GroupWatch, feed: FeedWriter) -> None:
        self.feed = feed
        self._first_assignment = self._first_commit = math.inf  # of the fed topic, in any group
        self.last_advance = self.last_write = -math.inf  # of a commit on the fed topic, and to any other topic
        self._cluster, self._stored, self._groups = cluster, stored, groups
        self._outputs: set[str] = set()  # topics
        self._furthest: dict[tuple[str, str], int] = {}  # of the commits so far, by group and fed partition
        self._joined: dict[str, float] = {}  # by member id
        self._hits_seen = 0
        self.idle_hits: list[Hit] = []  # they have not met work so far

    @property
    def is_assigned(self) -> bool:
        return math.isfinite(self._first_assignment)

    @property
    def has_come_late(self) -> bool:
        """Whether a reader may have begun at the latest offset, behind fed records."""
        if self.is_assigned:
            return self._first_assignment > self.feed.begins_at
        return self.feed.ended_at < self._first_commit < math.inf

    def note_faults(self) -> None:
        """Precedes the other news of a look, because a fault meets the state that the last look has seen."""
        hits = self._cluster.application.hits[self._hits_seen :]
        self._hits_seen += len(hits)
        self.idle_hits += (hit for hit in hits if not any(self._has_work(*each, hit.t) for each in hit.starts.items()))

    def note(self, agenda: Agenda, of_disks: Iterable[Fact]) -> None:
        now, application = agenda.now(), self._cluster.application
        self.feed.poll(agenda)
        for change in (each for each in of_disks if isinstance(each, LogChanged)):
            topic = name_in_kafka(split_partition(change.log)[0])
            is_foreign = topic.startswith("__") or topic in (self.feed.topic, *self._cluster.script.written_topics)
            is_new = self._stored.leads(change.node, change.log) and any(not each.marker for each in change.appended)
            if is_new and not is_foreign:
                self._outputs.add(topic)
                self.last_write = now
        self._note_groups(now)
        if math.isinf(self.feed.begins_at) and (self._is_ready() or now + _HEAD_START >= _LATEST_BEGINNING):
            self.feed.begin(agenda, now + _HEAD_START)
        for hit in (each for each in [*self.idle_hits] if now <= each.until):
            running = (host for host in hit.starts if host in application.running())
            if any(self._has_work(host, application.started_at[host], now) for host in running):
                self.idle_hits.remove(hit)

    def _is_ready(self) -> bool:
        """Whether the first rebalances are over. The newer protocols assign one member at a time."""
        groups = [each for each in self._groups.groups.values() if each.members]
        joined = {member.address for group in groups for member in group.members.values()}
        addresses = {self._cluster.network.addresses[host] for host in self._cluster.application.running()}
        fed = set(map(split_partition, self._stored.partitions_of(self.feed.topic)))
        holdings = (
            {each for member in group.members.values() for each in member.partitions}
            for group in groups
            if group.generation is None
        )
        is_complete = all(held and (held >= fed or held.isdisjoint(fed)) for held in holdings)
        return self.is_assigned and addresses <= joined and is_complete

    def _note_groups(self, now: float) -> None:
        for name, group in self._groups.groups.items():
            for member_id in group.members.keys() - self._joined.keys():
                self._joined[member_id] = now
            topics = (topic for member in group.members.values() for topic, _ in member.partitions)
            if not self.is_assigned and any(each == self.feed.topic or each.startswith(TASKS) for each in topics):
                self._first_assignment = now
            for partition, offset in group.offsets.items():
                is_fed = split_partition(partition)[0] == self.feed.topic
                if is_fed and offset > self._furthest.get((name, partition), -1):
                    self._furthest[name, partition], self.last_advance = offset, now
                    self._first_commit = min(self._first_commit, now)

    def _has_work(self, host: str, started_at: float, now: float) -> bool:
        """The member of an earlier process stays in its group until its session expires, but it does no work."""
        groups, address, lags = self._groups.groups.values(), self._cluster.network.addresses[host], self.lags()
        members = ((key, each) for group in groups for key, each in group.members.items() if each.address == address)
        has_partitions = any(each.partitions and self._joined[key] > started_at for key, each in members)
        is_reading = has_partitions if self.is_assigned else now > started_at + _START
        is_uncommitted = any(lags.values()) if lags else self.is_assigned and now < self.feed.ended_at + _FIRST_COMMIT
        is_busy = now < max(self.feed.ended_at, self.last_advance, self.last_write) + _BUSY
        return self.feed.acknowledged > 0 and is_reading and (is_uncommitted or is_busy)

    def lags(self) -> dict[str, int]:
        """How many fed records each group has not committed. A group without a commit on the fed topic is missing."""
        names = dict.fromkeys(name for name, _ in self._furthest if not self._groups.is_unreadable)
        return {name: self.feed.records_behind(self._groups.groups[name].offsets) for name in names}

    def other_inputs(self) -> list[str]:
        """The topics that the groups read besides the fed one."""
        groups = self._groups.groups.values()
        topics = {split_partition(partition)[0] for group in groups for partition in group.offsets}
        topics |= {topic for group in groups for member in group.members.values() for topic, _ in member.partitions}
        return sorted(topic for topic in topics if topic != self.feed.topic and not topic.startswith(TASKS))

    def has_inner_lag(self) -> bool:
        """Whether a group has not committed records that the service has written for itself, as to repartition."""
        for group in self._groups.groups.values():
            held = {f"{topic}-{number}" for member in group.members.values() for topic, number in member.partitions}
            for partition in (each for each in {*held, *group.offsets} if self._stored.is_read(each)):
                entries = self._stored.logs[self._stored.leader_of(partition), partition].entries
                last = next((at for at, each in reversed(entries.items()) if not each.marker), -1)
                if split_partition(partition)[0] in self._outputs and group.offsets.get(partition, 0) <= last:
                    return True
        return False

    def output_counts(self) -> dict[str, int]:
        """The distinct records of each topic that the service has written."""
        state, codecs = self._cluster.state, self._cluster.machine.codecs
        counts: dict[str, int] = {}
        for topic in sorted(each for each in self._outputs if not each.endswith(_OF_STREAMS)):
            leaders = {p: each.leader for p, each in state.partitions.items() if split_partition(p)[0] == topic}
            logs = (read_log(ReplicaFolder(state.script, node, p).path, codecs) for p, node in leaders.items() if node)
            counts[topic] = len({content for log in logs for content in committed_contents(log)})
        return counts
