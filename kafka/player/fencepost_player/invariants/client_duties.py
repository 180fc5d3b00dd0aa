"""Says what the clients still have to do after the faults: write, settle their groups, read and commit.

In the middle of a play, the duties cover the records up to each producer's first one after the faults.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator

from fencepost_player.facts import Fact
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.excuses import Excuses
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.recovery import Recovery
from fencepost_player.invariants.stored import Stored
from fencepost_player.releases.distribution import numbers_of
from fencepost_player.script import OFFSETS_TOPIC, Consumer, Producer

NAMES = ["writes-answered", "reads-progress", "group-settles", "commits-progress"]
# A consumer that begins at the end of the log must have its position this many seconds after its start.
_FIRST_POSITION = 10
_FIRST_REBOOTSTRAP = (4, 0)  # by default (KIP-1102)
_NEXT_RECORD_US = 2_000_000  # a recovery does not wait for the next record of a slower producer

_Reader = tuple[str, ...]


def _reader_of(consumer: Consumer) -> _Reader:
    return ("group", consumer.config["group.id"]) if consumer.subscribes else (consumer.name,)


def commits_automatically(consumer: Consumer) -> bool:
    return bool(consumer.config.get("group.id")) and consumer.config.get("enable.auto.commit", "true").lower() == "true"


class ClientDuties:
    def __init__(self, stored: Stored, recovery: Recovery, excuses: Excuses, findings: Findings) -> None:
        self._stored, self._script, self._findings = stored, stored.script, findings
        self._recovery, self._excuses = recovery, excuses
        self._consumers = {each.name: each for each in stored.script.consumers}
        self._answers: Counter[str] = Counter()
        self._acknowledged: dict[str, int] = {}  # the value of each producer's newest such record
        self._failed: set[str] = set()
        self._restarted: set[str] = set()
        self._interrupted: set[str] = set()  # the consumers whose processes have ended or paused at some time
        self._read: defaultdict[tuple[_Reader, str], set[str]] = defaultdict(set)  # contents, by reader and partition
        self._last_reads: defaultdict[str, dict[str, looks.Read]] = defaultdict(dict)  # of each process, by partition
        self._owned: dict[str, list[str]] = {}
        self._rebalanced: dict[str, float] = {}  # when each member last did
        self._commits: dict[str, dict[str, int]] = {}  # by group and partition
        self._broker_lists: set[frozenset[str]] = set()  # that the metadata of a client can have

    def check(self, facts: list[Fact]) -> None:
        if self._stored.topics and self._stored.active:
            self._broker_lists.add(frozenset(self._stored.active))
        for fact in facts:
            if isinstance(fact, (looks.Acknowledged, looks.GivenUp)):
                self._answers[fact.node] += 1
                if isinstance(fact, looks.Acknowledged):
                    value = int(fact.content.partition(":")[2])
                    self._acknowledged[fact.node] = max(value, self._acknowledged.get(fact.node, 0))
            elif isinstance(fact, looks.Read):
                self._read[_reader_of(self._consumers[fact.node]), fact.partition].add(fact.content)
                if self._is_awaited(fact.content):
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

    def unacknowledged_producers(self) -> list[str]:
        """Each of these producers has given up a record, and has no acknowledgement at all."""
        return [name for name, count in self._answers.items() if count > 0 and name not in self._acknowledged]

    def _awaited_count(self, producer: Producer) -> int:
        if self._stored.awaited_since is None:
            return producer.count
        elapsed_us = round(self._stored.awaited_since * 1e6) - producer.start_ms * 1000
        is_soon = producer.interval_us <= _NEXT_RECORD_US
        return min(
            producer.count, (elapsed_us // producer.interval_us + 1 + is_soon) * producer.burst * (elapsed_us >= 0)
        )

    def _is_awaited(self, content: str) -> bool:
        producer, value = map(int, content.split(":"))
        return self._stored.awaited_since is None or value < self._awaited_count(self._script.producers[producer])

    def _may_be_stranded(self, client: Producer | Consumer) -> bool:
        """A client that never returns to its bootstrap servers may know only brokers that are down now."""
        is_default = numbers_of(client.version or self._script.version) >= _FIRST_REBOOTSTRAP
        strategy = client.config.get("metadata.recovery.strategy", "rebootstrap" if is_default else "none")
        return strategy == "none" and any(map(self._stored.awake.isdisjoint, self._broker_lists))

    def _complaint_about(self, producer: Producer) -> str:
        count, answers = self._awaited_count(producer), self._answers[producer.name]
        if answers < count:
            return f"{count - answers} records of {producer.name} have no answer"
        can_write = (
            answers < producer.count and producer.name not in self._failed and not self._may_be_stranded(producer)
        )
        if (
            can_write
            and producer.interval_us <= _NEXT_RECORD_US
            and self._acknowledged.get(producer.name, count) < count - 1
        ):
            return f"no record that {producer.name} has sent since the faults is acknowledged"
        return ""

    def _can_work(self, consumer: Consumer) -> bool:
        has_coordinator = not consumer.config.get("group.id") or self._recovery.is_available(OFFSETS_TOPIC)
        is_running = consumer.name in self._stored.awake and consumer.name not in self._failed
        since = self._stored.awaited_since
        is_running &= since is None or since * 1000 >= consumer.start_ms
        return (
            is_running
            and has_coordinator
            and not self._may_be_stranded(consumer)
            and self._recovery.is_available(consumer.topic)
        )

    def of_writes_and_groups(self) -> Iterator[Duty]:
        for producer in (each for each in self._script.producers if self._recovery.is_available(each.topic)):
            complaint = self._complaint_about(producer)
            yield Duty("writes-answered", not complaint, producer.name, complaint, deadlines.for_writes(producer))
        groups: defaultdict[str, list[Consumer]] = defaultdict(list)
        for consumer in (each for each in self._script.consumers if each.subscribes):
            groups[consumer.config["group.id"]].append(consumer)
        for group, members in groups.items():
            if working := list(filter(self._can_work, members)):
                complaint = next(self._unrest_of(group, working), "")
                yield Duty("group-settles", not complaint, working[0].name, complaint, self._group_deadline(members))

    def _group_deadline(self, members: list[Consumer]) -> float:
        names, late_topics = {each.name for each in members}, {t.name for t in self._script.topics if not t.at_boot}
        deadline = deadlines.for_group(self._script, members, has_lost_member=bool(names & self._interrupted))
        deadline += deadlines.of_poll(members) if names & self._failed else 0
        return deadline + max(
            (deadlines.for_reads(self._script, m) for m in members if m.topic in late_topics), default=0
        )

    def _unrest_of(self, group: str, members: list[Consumer]) -> Iterator[str]:
        for partition in (
            each for topic in sorted({m.topic for m in members}) for each in self._stored.partitions_of(topic)
        ):
            owners = [each.name for each in members if partition in self._owned.get(each.name, [])]
            if not owners:
                yield f"no running member of the group {group} owns {partition}"
            elif len(owners) > 1:
                yield f"{' and '.join(owners)} of the group {group} own {partition} together"
        last = max(self._rebalanced.get(each.name, 0) for each in members)
        if self._findings.now - last <= deadlines.of_group_heartbeat(self._script, members):
            yield f"the group {group} still rebalances"

    def of_reads(self) -> Iterator[Duty]:
        readers = self.waiting_consumers()
        for name, consumer in self._consumers.items():
            unread = readers.get(name, [])
            if self._can_work(consumer) and all(self._has_position(consumer, each) for each in unread):
                complaint = f"{name} has not read the end of {' and '.join(unread)}"
                yield Duty("reads-progress", not unread, name, complaint, deadlines.for_reads(self._script, consumer))

    def of_commits(self) -> Iterator[Duty]:
        for consumer in (
            each for each in self._script.consumers if commits_automatically(each) and self._can_work(each)
        ):
            commits = self._commits.get(consumer.config["group.id"], {})
            for partition, read in sorted(self._last_reads[consumer.name].items()):
                # A consumer rightly moves its position back from a record that is gone.
                if partition in self._findings.broken_logs or self._excuses.for_record(partition, read.content):
                    continue
                commit = commits.get(partition, -1)
                stored = f"the commit is {commit}" if commit >= 0 else "there is no commit"
                complaint = f"{consumer.name} has read offset {read.offset} of {partition}, but {stored}"
                yield Duty(
                    "commits-progress", commit > read.offset, consumer.name, complaint, deadlines.for_commits(consumer)
                )

    def _has_position(self, consumer: Consumer, partition: str) -> bool:
        """A consumer may rightly have passed over the last record, after a loss or a reset to the latest offset."""
        last_abandoned, last = self._excuses.last_abandoned_offset(partition), self._last_record(partition)
        if partition in self._findings.broken_logs or (last is not None and last[0] <= last_abandoned):
            return False
        if consumer.config.get("auto.offset.reset") == "earliest":
            return True
        may_reset = consumer.subscribes or consumer.name in self._restarted or last_abandoned >= 0
        return bool(self._read[_reader_of(consumer), partition]) and not may_reset

    def waiting_producers(self) -> list[str]:
        return [each.name for each in self._script.producers if self._answers[each.name] < each.count]

    def waiting_consumers(self) -> dict[str, list[str]]:
        """The partitions whose last record each consumer or its group has not read."""
        unread = {
            name: [each for each in self._stored.partitions_of(consumer.topic) if self._awaits(consumer, each)]
            for name, consumer in self._consumers.items()
        }
        return {name: partitions for name, partitions in unread.items() if partitions}

    def busy_topics(self) -> set[str]:
        """The topics of the running clients that have not finished."""
        readers = (self._stored.awake - self._failed).intersection(self.waiting_consumers())
        return {each.topic for each in self._script.clients if each.name in {*readers, *self.waiting_producers()}}

    def _last_record(self, partition: str) -> tuple[int, str] | None:
        leader = self._stored.leader_of(partition)
        replicas = self._stored.assignments[partition] if leader == "none" else [leader]
        entries = max((self._stored.logs[name, partition].entries for name in replicas), key=len)
        newest_first = ((offset, entry.content) for offset, entry in reversed(entries.items()))
        return next((record for record in newest_first if self._is_awaited(record[1])), None)

    def _awaits(self, consumer: Consumer, partition: str) -> bool:
        last = self._last_record(partition)
        if last is None or (consumer.seek or 0) > last[0]:
            return False
        read = self._read[_reader_of(consumer), partition]
        producer, value = map(int, last[1].split(":"))
        is_late = self._script.producers[producer].due(value) > consumer.start_ms / 1000 + _FIRST_POSITION
        return last[1] not in read and (bool(read) or is_late or consumer.config.get("auto.offset.reset") == "earliest")
