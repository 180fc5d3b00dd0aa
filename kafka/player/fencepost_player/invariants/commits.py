"""Compares the commits that a group's consumers know of with the offsets topic, and with the places where they resume.

A stored commit without an acknowledgement has an unknown outcome. Commits often repeat an offset, so an acknowledgement
is matched with the earliest record that it can mean. A transaction's commit is acknowledged once its coordinator has
completed that transaction.
"""

import bisect
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field

from fencepost_player.facts import Fact
from fencepost_player.invariants import deadlines, group_facts, looks
from fencepost_player.invariants.directory_state import DirectoryState
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.group_facts import NO_COMMIT, CommitEnded, CommitStored
from fencepost_player.invariants.history import History
from fencepost_player.invariants.lost_records import stale_positions, why_hole, why_lost_since
from fencepost_player.invariants.permissions import Allowed, Scope
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.invariants.visibility import Visibility
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.kafka_files.transaction_log import Status
from fencepost_player.script import Consumer

NAMES = ["commit-not-forgotten", "resumes-at-commit", "stale-commit-refused"]
_KEPT, _RESUMES, _FENCED = NAMES
_RETENTION_MINUTES = 10_080  # the default of offsets.retention.minutes
_STAMPING = 1.0  # seconds; a coordinator reads the clock for a change before it stamps the change's record


@dataclass
class _History:
    """Of one group and one partition."""

    records: list[CommitStored] = field(default_factory=list)  # ordered by place
    places: list[tuple[int, int]] = field(default_factory=list)  # of `records`
    acked: CommitStored | None = None  # the last one
    acked_by: dict[str, CommitStored] = field(default_factory=dict)  # the last one of each consumer
    readers: defaultdict[int, set[str]] = field(default_factory=lambda: defaultdict(set))  # by the position reached

    def add(self, record: CommitStored) -> None:
        index = bisect.bisect(self.places, record.place)
        self.places.insert(index, record.place)
        self.records.insert(index, record)

    def acknowledge(self, record: CommitStored) -> None:
        if self.acked is None or self.acked.place < record.place:
            self.acked = record

    def since(self, record: CommitStored | None) -> list[CommitStored]:
        """Includes that record."""
        return self.records[bisect.bisect_left(self.places, record.place) if record else 0 :]


def _words_for(commit: CommitStored) -> str:
    return f"the commit of the group {commit.group} at offset {commit.offset} of {commit.partition}"


class CommitCheck:
    def __init__(self, stored: Stored, history: History, directories: DirectoryState, findings: Findings) -> None:
        self._directories = directories
        self._stored, self._script, self._findings = stored, stored.script, findings
        self._logs, self._visibility = history.logs, Visibility(stored, history)
        self._consumers = {each.name: each for each in stored.script.consumers if each.config.get("group.id")}
        self._histories: defaultdict[tuple[str, str], _History] = defaultdict(_History)  # by group and partition
        self._owned: dict[str, list[str]] = {}
        # The last acknowledged commit when a consumer got a partition, until the consumer shows its position.
        self._resuming: dict[tuple[str, str], CommitStored | None] = {}
        # The commits whose markers no coordinator has confirmed yet, by producer id; the first copy of each.
        self._marked: defaultdict[int, dict[tuple[str, str, int], CommitStored]] = defaultdict(dict)
        self._completions: dict[str, tuple[int, int]] = {}  # the place of the latest, by transactional.id
        self._disturbed_at = 0.0  # the last look at which a fault was under way
        self._cut_at = 0.0  # the last look at which a link was cut or delayed

    def check(self, facts: list[Fact]) -> None:
        """A look does not order the facts of different files, so each pass gives Kafka the benefit of the doubt."""
        if self._stored.is_impaired():
            self._note_lasting_faults()
        if any(isinstance(each, looks.Conditions) for each in facts):
            self._disturbed_at = self._findings.now
        if self._stored.deleted_topics:
            facts = [each for each in facts if not self._is_of_deleted_topic(each)]
        records = sorted((each for each in facts if isinstance(each, CommitStored)), key=lambda each: each.place)
        for record in records:
            self._histories[record.group, record.partition].add(record)
        for fact in facts:
            if isinstance(fact, (looks.Owns, looks.ProcessStarted, looks.Read)) and fact.node in self._consumers:
                self._follow(self._consumers[fact.node], fact)
        for record in records:
            self._check_record(self._histories[record.group, record.partition], record)
        has_damage = any(isinstance(each, looks.DiskDamaged) for each in facts)
        for fact in facts:
            if isinstance(fact, group_facts.CommitNotFound) and fact.node in self._consumers:
                self._check_resumption(self._consumers[fact.node], fact.partition, NO_COMMIT)
            elif isinstance(fact, CommitEnded) and fact.outcome == group_facts.DONE and fact.node in self._consumers:
                self._check_acknowledgement(self._consumers[fact.node], fact, has_damage)
            elif isinstance(fact, TransactionStored) and fact.status == Status.COMPLETE_COMMIT:
                self._note_completion(fact)
        for record in (each for each in records if each.is_transactional):
            self._marked[record.producer_id].setdefault((record.group, record.partition, record.offset), record)

    def _note_lasting_faults(self) -> None:
        """Only those count that can hinder a coordinator."""
        stored, failed = self._stored, self._stored.conditions.failed_disks
        groups = {*(each.config["group.id"] for each in self._consumers.values()), *(key[0] for key in self._histories)}
        logs = {partition_of_group(self._script, each) for each in groups}
        replicas = [(name, log) for log in logs for name in stored.assignments.get(log, [])]
        nodes = stored.with_deciders(*(name for name, _ in replicas))
        if any(map(nodes.issuperset, stored.conditions.links)):
            self._cut_at = self._findings.now
        if stored.is_slow_among(nodes) or any(self._has_failed(*each) for each in replicas if each[0] in failed):
            self._disturbed_at = self._findings.now

    def _has_failed(self, broker: str, log: str) -> bool:
        directories = self._directories
        return broker not in directories.impaired or directories.is_in(directories.impaired[broker], broker, log)

    def _is_of_deleted_topic(self, fact: Fact) -> bool:
        """Kafka deletes a topic's commits at some later time, and a consumer can commit its old positions again."""
        return self._stored.was_deleted(getattr(fact, "partition", "").rpartition("-")[0])

    def _note_completion(self, state: TransactionStored) -> None:
        """A lagging replica stores a completion while the markers of the next transaction may be unconfirmed."""
        if state.place > self._completions.get(state.transactional_id, (-1, -1)):
            self._completions[state.transactional_id] = state.place
            for record in self._marked.pop(state.producer_id, {}).values():
                self._histories[record.group, record.partition].acknowledge(record)
                self._findings.observe(_KEPT)

    def _history(self, consumer: Consumer, partition: str) -> _History:
        return self._histories[consumer.config["group.id"], partition]

    def _follow(self, consumer: Consumer, fact: looks.Owns | looks.ProcessStarted | looks.Read) -> None:
        name = consumer.name
        if isinstance(fact, looks.Read):
            self._check_resumption(consumer, fact.partition, fact.offset)
            for position in (fact.offset, fact.offset + 1):
                self._history(consumer, fact.partition).readers[position].add(name)
        elif isinstance(fact, looks.Owns):
            for partition in set(fact.partitions).difference(self._owned.get(name, [])):
                self._resuming[name, partition] = self._history(consumer, partition).acked
            self._owned[name] = fact.partitions
        elif consumer.subscribes:
            self._owned.pop(name, None)
        elif consumer.seek is None:
            for partition in self._stored.partitions_of(consumer.topic):
                self._resuming[name, partition] = self._history(consumer, partition).acked

    def _check_acknowledgement(self, consumer: Consumer, commit: CommitEnded, has_damage: bool) -> None:
        history, name, partition = self._history(consumer, commit.partition), consumer.name, commit.partition
        last = history.acked_by.get(name)
        matches = [each for each in history.since(last) if each.offset == commit.offset and each is not last]
        what = f"{name} has committed offset {commit.offset} of {partition}"
        if not matches:
            if not has_damage:  # or else the fault may have taken the record before any look saw it
                self._findings.breach(
                    _KEPT, name, f"{what}, but no broker has stored that", code="never-stored", partition=partition
                )
            return
        record = next((each for each in matches if self._may_commit(consumer, each)), None)
        if record is None:
            what = f"{what}, although it is no longer a member of the group {matches[0].group}"
            self._findings.breach(_FENCED, name, what, code="acknowledged", partition=partition)
            return
        history.acked_by[name] = record
        history.acknowledge(record)
        for invariant in (_KEPT, _FENCED) if consumer.subscribes else (_KEPT,):
            self._findings.observe(invariant)

    @staticmethod
    def _may_commit(consumer: Consumer, record: CommitStored) -> bool:
        """With KIP-848, a consumer that has left commits without a member epoch, which an empty group accepts."""
        needs_membership = consumer.subscribes and consumer.config.get("group.protocol", "").lower() != "consumer"
        return consumer.name in record.members or not (record.members or needs_membership)

    def _check_record(self, history: _History, record: CommitStored) -> None:
        acked = history.acked
        if acked is None or record.place <= acked.place:
            return
        later = history.since(acked)
        # The acknowledged record is one of these. A leader writes only at the end of its log.
        copies = (each for each in later if each.offset == acked.offset and each.place < record.place)
        if all(each.log_offset >= record.log_offset for each in copies):
            what = f"{record.node} leads {record.log} without {_words_for(acked)}"
            self._lose(_KEPT, "overwritten", record.node, what, acked)
        elif record.offset == NO_COMMIT:
            self._check_expiry(acked, record)
        elif self._is_from_former_member(history, record):
            what = f"{record.node} stores offset {record.offset} of {record.partition} for the group {record.group}"
            what += ", although only a former member has read that far"
            self._findings.breach(_FENCED, record.node, what, code="stored", partition=record.partition)

    def _check_expiry(self, acked: CommitStored, tombstone: CommitStored) -> None:
        start, event = self._retention_start(acked, tombstone)
        minutes = min(self._settings("offsets.retention.minutes", _RETENTION_MINUTES))
        if start is None or self._findings.now - start + _STAMPING < 60 * minutes:
            age = "" if start is None else f"{self._findings.now - start:.0f} s after "
            what = f"{tombstone.node} deletes {_words_for(acked)} {age}{event}; offsets.retention.minutes is {minutes}"
            self._lose(_KEPT, "expired-early", tombstone.node, what, acked)

    def _settings(self, key: str, default: int) -> list[int]:
        return [int(each.config.get(key, default)) for each in self._script.servers if each.is_broker]

    def _retention_start(self, acked: CommitStored, tombstone: CommitStored) -> tuple[float | None, str]:
        if tombstone.empty_since is not None and tombstone.empty_since >= acked.t:
            return tombstone.empty_since, "the group became empty"
        topics = {self._consumers[each].topic for each in tombstone.members if each in self._consumers}
        # A fault can keep a coordinator from storing that the group has become empty.
        if tombstone.partition.rpartition("-")[0] in topics and self._disturbed_at < acked.t:
            return None, "while a member subscribes to the topic"
        return acked.t, "that commit"

    def _is_from_former_member(self, history: _History, record: CommitStored) -> bool:
        """A member can also have its position from an earlier commit, or from a reset."""
        readers = history.readers[record.offset]
        # A transaction may commit without naming a member.
        if (
            record.is_transactional
            or not readers
            or any(self._may_commit(self._consumers[each], record) for each in readers)
        ):
            return False
        is_repeated = any(each.offset in (record.offset, NO_COMMIT) for each in history.records if each is not record)
        since = history.acked.t if history.acked else 0
        has_loss = why_lost_since(self._stored, record.log, since - _STAMPING) or self._stale_positions(record, since)
        return not (is_repeated or has_loss or self._has_left_log(record.partition, history.acked))

    def _stale_positions(self, commit: CommitStored, t: float) -> dict[int, str]:
        """That a commit of that time can hold. Its request may have been delayed."""
        return stale_positions(self._stored, commit.group, commit.partition, t - deadlines.LEAST)

    def _has_left_log(self, partition: str, commit: CommitStored | None) -> bool:
        return commit is not None and commit.offset < self._logs[partition].start

    def _check_resumption(self, consumer: Consumer, partition: str, position: int) -> None:
        """`position` is the offset of the first record that the consumer reads, or NO_COMMIT."""
        acked = self._resuming.pop((consumer.name, partition), None)
        if acked is None:
            return
        history = self._history(consumer, partition)
        later = {each.offset for each in history.since(acked)}
        # The consumer may have committed a wrong position by now, so a later commit counts only beside a read.
        reached = [offset for offset, readers in history.readers.items() if readers]
        is_later = all(self._leads_to(consumer, partition, offsets, position) for offsets in (later, reached))
        if is_later or self._leads_to(consumer, partition, [acked.offset], position):
            self._findings.observe(_RESUMES)
            return
        is_stale = any(offset - 1 in self._stale_positions(acked, acked.t) for offset in later)
        is_outside = is_stale or self._has_left_log(partition, acked)
        if NO_COMMIT in later or (position != NO_COMMIT and is_outside):
            return  # auto.offset.reset applies
        found = "finds no commit" if position == NO_COMMIT else f"resumes at offset {position}"
        what = f"{consumer.name} {found} of {partition}, although its group has committed offset {acked.offset}"
        # A member joins through a coordinator that can write, but a deposed one still answers OffsetFetch.
        older = {NO_COMMIT, *(each.offset for each in history.records if each.leader_epoch < acked.leader_epoch)}
        if not consumer.subscribes and self._cut_at >= acked.t and acked.leader_epoch > 0 and position in older:
            self._findings.report(consumer.name, f"{what}, while a former coordinator may be cut off")
        else:
            self._lose(_RESUMES, "no-commit" if position == NO_COMMIT else "wrong-offset", consumer.name, what, acked)

    def _leads_to(self, consumer: Consumer, partition: str, starts: Iterable[int], position: int) -> bool:
        """Whether the consumer gets that record first if it begins at one of these offsets."""
        start = max((each for each in starts if 0 <= each <= position), default=None)
        return start is not None and self._visibility.next_visible(consumer, partition, start, position) == position

    def _lose(self, invariant: str, code: str, node: str, what: str, acked: CommitStored) -> None:
        excuse = self._excuse(acked)
        if excuse is None:
            self._findings.breach(invariant, node, what, code=code, partition=acked.partition)
        else:
            self._findings.report(f"commits of {acked.group}", f"{what}, after {excuse}")

    def _excuse(self, acked: CommitStored) -> str | None:
        """Only a later leader epoch can lack a record."""
        if self._stored.partitions[acked.log].leader_epoch <= acked.leader_epoch:
            return None
        if set(self._settings("offsets.commit.required.acks", -1)) != {-1}:
            return "a change of the coordinator, with offsets.commit.required.acks"
        later = self._histories[acked.group, acked.partition].since(acked)
        places = [(each.log_offset, each.leader_epoch) for each in later if each.offset == acked.offset]
        replicas, scope = self._stored.assignments[acked.log], Scope(Allowed.REPLACEMENT, acked.log)
        causes = [self._stored.permissions.cause(scope, place) for place in places]
        causes += (why_hole(self._stored, replicas, acked.log, offset, acked.t) for offset, _ in places)
        return next(filter(None, causes), None)
