"""Says what the consumers still have to do after the faults: settle their groups, read and commit."""

from collections import defaultdict
from collections.abc import Iterator

from fencepost_player.facts import Fact, name_in_kafka
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History
from fencepost_player.invariants.lost_records import reader_of, stale_positions, why_lost
from fencepost_player.invariants.markers import MarkerCheck
from fencepost_player.invariants.producers import ProducerCheck
from fencepost_player.invariants.recovery import Recovery
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.visibility import Visibility
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.kafka_files.stored_records import Content, Numbered, Record, is_copy
from fencepost_player.script import TRANSACTIONS_TOPIC, Consumer, Copier, split_partition

NAMES = ["reads-progress", "group-settles", "commits-progress"]
# A consumer that begins at the end of the log must have its position this many seconds after its start.
_FIRST_POSITION = 10


def commits_automatically(consumer: Consumer) -> bool:
    return bool(consumer.config.get("group.id")) and consumer.config.get("enable.auto.commit", "true").lower() == "true"


class ConsumerDuties:
    def __init__(
        self,
        stored: Stored,
        history: History,
        producers: ProducerCheck,
        recovery: Recovery,
        markers: MarkerCheck,
        findings: Findings,
    ) -> None:
        self._stored, self._script, self._findings = stored, stored.script, findings
        self._history, self._producers, self._recovery = history, producers, recovery
        self._consumers = {each.name: each for each in stored.script.consumers}
        self._markers, self._visibility = markers, Visibility(stored, history)
        self._failed: set[str] = set()
        self._restarted: set[str] = set()
        self._interrupted: set[str] = set()  # the consumers whose processes have ended or paused at some time
        self._last_reads: defaultdict[str, dict[str, looks.Read]] = defaultdict(dict)  # of each process, by partition
        self._owned: dict[str, list[str]] = {}
        self._rebalanced: dict[str, float] = {}  # when each member last did
        self._commits: dict[str, dict[str, int]] = {}  # by group and partition

    def check(self, facts: list[Fact]) -> None:
        for fact in facts:
            if isinstance(fact, looks.Read) and self._is_awaited(fact.content):
                self._last_reads[fact.node][fact.partition] = fact
            elif isinstance(fact, looks.Owns):
                self._owned[fact.node], self._rebalanced[fact.node] = fact.partitions, self._findings.now
                for partition in self._last_reads[fact.node].keys() - fact.partitions:
                    del self._last_reads[fact.node][partition]
            elif isinstance(fact, looks.StoredCommits):
                self._commits[fact.group] = fact.offsets
            elif isinstance(fact, looks.ProcessStarted):
                self._restarted.add(fact.node)
                self._owned.pop(fact.node, None)
                self._last_reads.pop(fact.node, None)
                self._failed.discard(fact.node)
            elif isinstance(fact, looks.FaultStruck):
                self._interrupted.update(fact.who)
            elif isinstance(fact, looks.ClientFailed):
                self._failed.add(fact.node)
                self._interrupted.add(fact.node)

    def _is_awaited(self, content: Content) -> bool:
        """In the middle of a play, nothing says which copies are from before the recovery."""
        if not isinstance(content, Numbered):
            return self._stored.awaited_since is None and is_copy(content)
        if self._stored.awaited_since is None:
            return True
        return content.value < self._producers.awaited_count(self._history.producers[content.producer])

    def _can_work(self, consumer: Consumer) -> bool:
        """In the middle of a play, a consumer that has started since the faults needs to achieve nothing yet."""
        since = self._stored.awaited_since
        return self._is_able(consumer) and (since is None or since * 1000 >= consumer.start_ms)

    def _is_able(self, consumer: Consumer) -> bool:
        group = consumer.config.get("group.id")
        has_coordinator = not group or self._recovery.takes_writes(partition_of_group(self._script, group))
        is_running = consumer.name in self._stored.awake and consumer.name not in self._failed
        needed = [consumer.topic]
        if isinstance(consumer, Copier):  # it does not poll while a write blocks
            needed += [consumer.destination, *self._stored.topics & {TRANSACTIONS_TOPIC}]
        return (
            is_running
            and has_coordinator
            and not self._stored.may_be_stranded(consumer)
            and not self._is_stuck(consumer)
            and all(map(self._recovery.is_available, needed))
        )

    def _is_stuck(self, consumer: Consumer) -> bool:
        """Such a copier waits for its transaction coordinator, and does not poll meanwhile."""
        return isinstance(consumer, Copier) and bool(self._markers.why_stuck(consumer.config["transactional.id"]))

    def of_groups(self) -> Iterator[Duty]:
        groups: defaultdict[str, list[Consumer]] = defaultdict(list)
        for consumer in (each for each in self._script.consumers if each.subscribes):
            groups[consumer.config["group.id"]].append(consumer)
        for group, members in groups.items():
            if any(map(self._can_work, members)):
                working = [m for m in members if self._can_work(m) or (self._is_able(m) and m.name in self._owned)]
                code, partition, complaint = next(self._unrest_of(group, working), ("", "", ""))
                deadline = self._group_deadline(members)
                yield Duty("group-settles", not code, working[0].name, complaint, deadline, 0, code, partition)

    def _group_deadline(self, members: list[Consumer]) -> float:
        names, late_topics = {each.name for each in members}, {t.name for t in self._script.topics if not t.at_boot}
        late_topics.update(each.topic for each in members if self._stored.has_new_partitions(each.topic))
        deadline = deadlines.for_group(self._script, members, has_lost_member=bool(names & self._interrupted))
        deadline += deadlines.of_poll(members) if names & self._failed or any(map(self._is_stuck, members)) else 0
        return deadline + max(
            (deadlines.for_reads(self._script, m, True) for m in members if m.topic in late_topics), default=0
        )

    def _unrest_of(self, group: str, members: list[Consumer]) -> Iterator[tuple[str, str, str]]:
        """Yields a code, a partition and a complaint."""
        for partition in (
            each for topic in sorted({m.topic for m in members}) for each in self._stored.partitions_of(topic)
        ):
            owners = [each.name for each in members if partition in self._owned.get(each.name, [])]
            if not owners:
                yield "no-owner", partition, f"no running member of the group {group} owns {partition}"
            elif len(owners) > 1:
                yield "two-owners", partition, f"{' and '.join(owners)} of the group {group} own {partition} together"
        last = max(self._rebalanced.get(each.name, 0) for each in members)
        if self._findings.now - last <= deadlines.of_group_heartbeat(self._script, members):
            yield "rebalances", "", f"the group {group} still rebalances"

    def of_reads(self) -> Iterator[Duty]:
        readers = self.waiting()
        for name, consumer in self._consumers.items():
            unread = readers.get(name, [])
            if self._can_work(consumer) and all(self._has_position(consumer, each) for each in unread):
                complaint = f"{name} has not read the end of {' and '.join(unread)}"
                deadline = deadlines.for_reads(self._script, consumer, self._stored.has_new_partitions(consumer.topic))
                partition = min(unread, default="")
                backlog = sum(self._backlog(consumer, each) for each in unread) if isinstance(consumer, Copier) else 0
                yield Duty("reads-progress", not unread, name, complaint, deadline, backlog, "end-unread", partition)

    def _backlog(self, copier: Consumer, partition: str) -> int:
        """A copier needs a transaction for each poll, so a long backlog can outlast the deadline."""
        last, calls = self._last_record(copier, partition), self._history.reads_of(copier.name, partition).calls
        return (last.offset if last else 0) - (calls[-1].subject.offset if calls else 0)

    def of_commits(self) -> Iterator[Duty]:
        for consumer in filter(commits_automatically, self._script.consumers):
            commits = self._commits.get(consumer.config["group.id"], {})
            for read in self.last_reads(consumer):
                partition = read.partition
                commit = commits.get(partition, -1)
                stored = f"the commit is {commit}" if commit >= 0 else "there is no commit"
                complaint = f"{consumer.name} has read offset {read.offset} of {partition}, but {stored}"
                is_done, deadline = commit > read.offset, deadlines.for_commits(consumer)
                yield Duty("commits-progress", is_done, consumer.name, complaint, deadline, 0, "behind", partition)

    def last_reads(self, consumer: Consumer) -> list[looks.Read]:
        """The last awaited record that the consumer's present process has read from each of its partitions."""
        reads = [read for _, read in sorted(self._last_reads[consumer.name].items()) if self._can_work(consumer)]
        # A consumer rightly moves its position back from a record that is gone.
        reads = [each for each in reads if not why_lost(self._stored, each.partition, each.content)]
        reads = [each for each in reads if self._stored.is_read(each.partition)]
        return [each for each in reads if each.partition not in self._findings.broken_logs]

    def _has_position(self, consumer: Consumer, partition: str) -> bool:
        """A consumer may rightly have passed over the last record, after a loss or a reset to the latest offset."""
        last_abandoned = max(stale_positions(self._stored, reader_of(consumer), partition), default=-1)
        last = self._last_record(consumer, partition)
        if partition in self._findings.broken_logs or (last is not None and last.offset <= last_abandoned):
            return False
        if consumer.reads_committed and self._is_blocked(partition):
            return False
        has_read = bool(self._history.reads_of(consumer.name, partition).contents)
        if last is not None and not has_read and last.offset < self._end_of_deleted(partition):
            return False  # a consumer keeps its position when its topic is created again
        if consumer.config.get("auto.offset.reset") == "earliest":
            return True
        may_reset = consumer.subscribes or consumer.name in self._restarted or last_abandoned >= 0
        may_reset |= self._history.logs[partition].start > 0 or self._stored.was_deleted(consumer.topic)
        return has_read and not may_reset

    def _end_of_deleted(self, partition: str) -> int:
        """The greatest position that a consumer can have from an earlier generation of the topic."""
        logs = (log for name, log in self._history.logs.items() if name_in_kafka(name) == name_in_kafka(partition))
        return max((log.end for log in logs if log.is_deleted), default=0)

    def _is_blocked(self, partition: str) -> bool:
        """A transaction stays open while it has no coordinator, or if a fault has taken its marker or its state."""
        first_open: dict[int, Record] = {}  # by producer id
        for record in self._stored.logs[self._stored.leader_of(partition), partition].entries.values():
            if record.marker:
                first_open.pop(record.producer_id, None)
            elif record.is_transactional:
                first_open.setdefault(record.producer_id, record)
        if first_open and not self._recovery.is_available(TRANSACTIONS_TOPIC):
            return True
        return any(self._markers.excuse_for(number, partition, record) for number, record in first_open.items())

    def waiting(self) -> dict[str, list[str]]:
        """The partitions whose last record each consumer or its group has not read."""
        unread = {
            name: [each for each in self._stored.partitions_of(consumer.topic) if self._awaits(consumer, each)]
            for name, consumer in self._consumers.items()
        }
        return {name: partitions for name, partitions in unread.items() if partitions}

    def busy(self) -> set[str]:
        """The running consumers that have not finished."""
        return (self._stored.awake - self._failed).intersection(self.waiting())

    def _last_record(self, consumer: Consumer, partition: str) -> Record | None:
        leader = self._stored.leader_of(partition)
        replicas = self._stored.assignments[partition] if leader == "none" else [leader]
        entries = max((self._stored.logs[name, partition].entries for name in replicas), key=len)
        awaited = (record for record in reversed(entries.values()) if self._is_awaited(record.content))
        last = next((record for record in awaited if self._is_shown(consumer, partition, record)), None)
        return None if last is None or last.content in self._history.logs[partition].deleted else last

    def _is_shown(self, consumer: Consumer, partition: str, record: Record) -> bool:
        is_filtered = consumer.reads_committed and record.is_transactional
        return not is_filtered or self._visibility.marker_of(partition, record) == "commit"

    def _awaits(self, consumer: Consumer, partition: str) -> bool:
        declared = next(len(each.assignment) for each in self._script.topics if each.name == consumer.topic)
        if not consumer.subscribes and split_partition(partition)[1] >= declared:
            return False  # the consumer has assigned the declared partitions to itself
        last = self._last_record(consumer, partition)
        if last is None or (consumer.seek or 0) > last.offset:
            return False
        read = self._history.reads_of(consumer.name, partition).contents
        written = self._history.due(last.content) if isinstance(last.content, Numbered) else last.timestamp_ms / 1000
        is_late = written - self._history.zero > consumer.start_ms / 1000 + _FIRST_POSITION
        is_wanted = bool(read) or is_late or consumer.config.get("auto.offset.reset") == "earliest"
        return is_wanted and last.content not in read
