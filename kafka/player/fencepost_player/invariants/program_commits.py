"""Extends the promises about commits to the groups of the user's program.

No history has the program's calls, so its commits and its positions are taken from the coordinator's side. A commit
counts as acknowledged once its transaction is complete, or once it was replicated without any hindrance. The position
is the coordinator's answer to OffsetFetch, so a seek or a reset cannot break a promise. The program's consumers log
these answers, and the player asks once more at the end of the play.
"""

import math
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from fencepost_player.facts import BecameLeader, Fact, Role
from fencepost_player.invariants import commits, deadlines, looks
from fencepost_player.invariants.directory_state import DirectoryState
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.group_facts import (
    NO_COMMIT,
    CommitFetched,
    CommitsExpired,
    CommitStored,
    PartitionsTaken,
)
from fencepost_player.invariants.history import History
from fencepost_player.invariants.recovery import Recovery
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.offsets_topic import is_offsets_log, partition_of_group

_KEPT, _RESUMES, _ = commits.NAMES
_SLACK = 1.0  # seconds, for slow threads and the time between two looks
_ROUNDING, _APPENDING = 0.0005, 0.005  # seconds; since Kafka 4.0, a cleanup stamps its tombstones after its log line


@dataclass
class _Unconfirmed:
    record: CommitStored
    replicated_at: float = math.inf


class _Question(NamedTuple):
    """What was certain before a consumer asked for its commits."""

    acked: dict[str, CommitStored]  # by partition
    coordinators: dict[str, int]  # the leader epoch of each broker that acted as one


class GroupCommitCheck(commits.CommitCheck):
    """Every group that no consumer of the scenario names belongs to the program."""

    def __init__(
        self, stored: Stored, history: History, recovery: Recovery, directories: DirectoryState, findings: Findings
    ) -> None:
        super().__init__(stored, history, directories, findings)
        self._recovery = recovery
        self._of_scenario = {each.config["group.id"] for each in self._consumers.values()}
        self._round_trip = 2 * max((row.by_us + row.jitter_us for row in self._script.latencies), default=0) / 1e6
        self._unconfirmed: list[_Unconfirmed] = []
        self._leading: dict[tuple[str, str], int] = {}  # the leader epoch that a broker acts in, by broker and log
        self._questions: dict[tuple[str, str, str], _Question] = {}  # by log, group and partition; "": a subscription
        self._deletions: list[tuple[float, CommitStored, CommitStored]] = []  # the time, the commit and its tombstone
        self._cleanups: list[CommitsExpired] = []
        self._flaws: dict[str, str] = {}  # of the last answer about each group; empty: none

    def check(self, facts: list[Fact]) -> None:
        """A request follows the last look, so what this look shows does not bind the answer."""
        questions = {each.group: self._question(each.group) for each in facts if isinstance(each, PartitionsTaken)}
        super().check(facts)
        for fact in facts if self._script.needs_application else ():
            if getattr(fact, "group", None) not in self._of_scenario:
                self._note(fact, questions)
        if self._unconfirmed:
            self._confirm([each for each in facts if isinstance(each, looks.FaultStruck)])
        if self._deletions:
            self._check_deletions()

    def unverified_groups(self) -> list[str]:
        """Their coordinators are to be asked. A program goes on committing, so that waits for the end of the play."""
        groups = {group for (group, _), each in self._histories.items() if each.acked} - self._of_scenario
        if self._stored.awaited_since is not None:
            return []
        return sorted(each for each in groups if self._has_coordinator(each) and self._flaws.get(each) != "")

    def duties(self) -> Iterator[Duty]:
        for group in self.unverified_groups():
            log = partition_of_group(self._script, group)
            node, deadline = self._stored.leader_of(log), deadlines.for_metadata(self._script)
            complaint = self._flaws.get(group, f"{node} does not tell the commits of the group {group}")
            yield Duty(_KEPT, False, node, complaint, deadline, code="not-returned", partition=log)

    def _has_coordinator(self, group: str) -> bool:
        log = partition_of_group(self._script, group)
        return self._recovery.takes_writes(log) and not self._recovery.obstacle_to_writes(log)

    def _note(self, fact: Fact, questions: dict[str, _Question]) -> None:
        if isinstance(fact, CommitStored) and not self._is_of_deleted_topic(fact):
            history = self._histories[fact.group, fact.partition]
            if fact.offset != NO_COMMIT:
                self._unconfirmed += [] if fact.is_transactional else [_Unconfirmed(fact)]
            elif (commit := history.acked or history.records[0]).offset != NO_COMMIT:  # no later one can be older
                self._deletions.append((self._findings.now, commit, fact))
        elif isinstance(fact, Role) and is_offsets_log(fact.partition):
            self._leading[fact.node, fact.partition] = fact.leader_epoch if isinstance(fact, BecameLeader) else -1
        elif isinstance(fact, looks.ProcessStarted):
            self._leading = {key: epoch for key, epoch in self._leading.items() if key[0] != fact.node}
        elif isinstance(fact, CommitsExpired):
            self._cleanups.append(fact)
        elif isinstance(fact, PartitionsTaken):
            for partition in [""] if fact.partitions is None else fact.partitions:
                self._questions[fact.node, fact.group, partition] = questions[fact.group]
        elif isinstance(fact, CommitFetched) and not self._is_of_deleted_topic(fact):
            self._check_fetch(fact)
        elif isinstance(fact, looks.StoredCommits):
            self._flaws[fact.group] = next(self._flaws_in(fact), "")

    def _confirm(self, faults: list[looks.FaultStruck]) -> None:
        """Before Kafka 4.0, a coordinator ignores a commit whose replication has timed out, but its log keeps it."""
        now, waiting, self._unconfirmed = self._findings.now, self._unconfirmed, []
        struck = {node for each in faults for node in (*each.who, *each.sources, *each.to)}
        timeout = min(self._settings("offsets.commit.timeout.ms", 5000)) / 1000
        for each in waiting:
            record = each.record
            replicas = self._unhindered_replicas(record, struck)
            copies = (self._stored.logs[node, record.log].entries.get(record.log_offset) for node in replicas)
            if all(copy is not None and copy.epoch == record.leader_epoch for copy in copies):
                each.replicated_at = min(each.replicated_at, now)
            answered_at = min(each.replicated_at, now) + self._round_trip + _SLACK
            if not replicas or answered_at > record.t + timeout:
                continue
            if now < answered_at:
                self._unconfirmed.append(each)
            else:
                self._histories[record.group, record.partition].acknowledge(record)
                self._findings.observe(_KEPT)

    def _unhindered_replicas(self, record: CommitStored, struck: set[str]) -> set[str]:
        """Those that the high watermark may wait for. There are none if anything can hold the high watermark back."""
        stored, now = self._stored, self._stored.conditions
        state = stored.partitions.get(record.log)
        if state is None or state.leader_epoch != record.leader_epoch or not self._recovery.takes_writes(record.log):
            return set()
        replicas = {*stored.names(state.isr), *stored.awake.intersection(stored.assignments[record.log])}
        is_cut = any({*link} <= replicas for link in now.links)
        is_hit = not replicas.isdisjoint([*struck, *now.slow_disks])
        is_hit |= any(self._has_failed(node, record.log) for node in replicas.intersection(now.failed_disks))
        return set() if is_cut or is_hit or not replicas <= stored.awake else replicas

    def _acked_of(self, group: str) -> dict[str, CommitStored]:
        return {key[1]: each.acked for key, each in self._histories.items() if key[0] == group and each.acked}

    def _question(self, group: str) -> _Question:
        log = partition_of_group(self._script, group)
        coordinators = {node: epoch for (node, name), epoch in self._leading.items() if name == log and epoch >= 0}
        return _Question(self._acked_of(group), coordinators)

    def _may_answer(self, group: str, partition: str, acked: dict[str, CommitStored], offset: int) -> bool:
        """A later commit or deletion may have taken effect."""
        return any(each.offset == offset for each in self._histories[group, partition].since(acked.get(partition)))

    def _asked(self, answer: CommitFetched, group: str) -> _Question:
        keys = ((answer.node, group, each) for each in (answer.partition, ""))
        return next((self._questions[each] for each in keys if each in self._questions), _Question({}, {}))

    def _check_fetch(self, answer: CommitFetched) -> None:
        """An answer that names no group must suit one of the groups that have commits of that partition."""
        partition = answer.partition
        groups = {group for group, each in self._histories if each == partition and answer.group in ("", group)}
        questions = {group: self._asked(answer, group) for group in sorted(groups - self._of_scenario)}
        bound = [each for each in questions.values() if partition in each.acked]
        if not bound:
            return
        suits = (self._may_answer(name, partition, each.acked, answer.offset) for name, each in questions.items())
        if any(suits):
            self._findings.observe(_RESUMES)
        else:
            self._judge_stale(answer, bound[0])

    def _judge_stale(self, answer: CommitFetched, question: _Question) -> None:
        acked = question.acked[answer.partition]
        what = f"a consumer of the program {_words_for(answer.offset, acked)}"
        # A deposed coordinator answers OffsetFetch until it learns of its successor.
        records = self._histories[acked.group, acked.partition].records
        older = {NO_COMMIT, *(each.offset for each in records if each.leader_epoch < acked.leader_epoch)}
        deposed = (node for node, epoch in question.coordinators.items() if epoch < acked.leader_epoch)
        if answer.offset in older and not self._stored.awake.isdisjoint(deposed):
            self._findings.report(answer.node, f"{what}, while a former coordinator still acts")
        else:
            code = "no-commit" if answer.offset == NO_COMMIT else "wrong-offset"
            self._lose(_RESUMES, code, self._stored.leader_of(acked.log), what, acked)

    def _flaws_in(self, answer: looks.StoredCommits) -> Iterator[str]:
        """A coordinator that is still loading lists nothing, so only the deadline makes a flaw a breach."""
        of_group = self._acked_of(answer.group)
        for partition, acked in of_group.items():
            offset = answer.offsets.get(partition, NO_COMMIT)
            if not (self._is_of_deleted_topic(acked) or self._may_answer(answer.group, partition, of_group, offset)):
                what = f"the coordinator {answer.node} {_words_for(offset, acked)}"
                if self._excuse(acked) is None:
                    yield what
                else:
                    self._lose(_KEPT, "not-returned", answer.node, what, acked)

    def _check_expiry(self, acked: CommitStored, tombstone: CommitStored) -> None:
        if tombstone.group in self._of_scenario:
            super()._check_expiry(acked, tombstone)

    def _check_deletions(self) -> None:
        """The program may delete its commits, so only the tombstones of a coordinator's own cleanup count."""
        waiting, self._deletions = self._deletions, []
        for t, acked, tombstone in waiting:
            own = (each for each in self._cleanups if self._stored.leads(each.node, tombstone.log))
            if any(each.start - _ROUNDING < tombstone.t < each.end + _APPENDING for each in own):
                super()._check_expiry(acked, tombstone)
            elif self._findings.now <= t + _SLACK:
                self._deletions.append((t, acked, tombstone))

    def _retention_start(self, acked: CommitStored, tombstone: CommitStored) -> tuple[float | None, str]:
        """A tool can commit for an empty group, which does not restart that group's retention."""
        if tombstone.group in self._of_scenario or tombstone.empty_since is None:
            return super()._retention_start(acked, tombstone)
        return tombstone.empty_since, "the group became empty"


def _words_for(offset: int, acked: CommitStored) -> str:
    found = "finds no commit" if offset == NO_COMMIT else f"finds the commit {offset}"
    return f"{found} of {acked.partition}, although the group {acked.group} has committed offset {acked.offset}"
