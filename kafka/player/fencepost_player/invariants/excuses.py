"""Knows which records a fault has taken. An excuse names its records, and covers nothing that is written later.

A fault of a disk excuses one replica for the records that it has lost, until the replica holds them again. If the
replica leads without them, the partition has abandoned them, and they stay excused everywhere. So do the records that
the winner of an unclean election lacks. A record is known by its content, so the excuse covers a retry of it too.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from typing import NamedTuple

from fencepost_player.facts import BecameLeader, Fact
from fencepost_player.invariants.looks import DiskDamaged, LogChanged
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG


class _Taken(NamedTuple):
    offset: int
    cause: str


@dataclass
class _UncleanElection:
    winner: str
    leader_epoch: int
    kept: set[str]  # the contents that the winner held


@dataclass
class _Partition:
    written: dict[str, tuple[int, int]] = field(default_factory=dict)  # the offset and epoch of each first append
    lost: defaultdict[str, dict[str, _Taken]] = field(default_factory=lambda: defaultdict(dict))  # by node and content
    abandoned: dict[str, str] = field(default_factory=dict)  # the cause, by content
    abandoned_offsets: dict[int, str] = field(default_factory=dict)
    elections: list[_UncleanElection] = field(default_factory=list)

    def abandon(self, content: str, taken: _Taken) -> None:
        self.abandoned.setdefault(content, taken.cause)
        self.abandoned_offsets.setdefault(taken.offset, taken.cause)


class Excuses:
    """Each answer names the fault, or is None. The metadata log has no excuses here; quorum.py treats a wiped voter."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._partitions: defaultdict[str, _Partition] = defaultdict(_Partition)

    def note(self, facts: list[Fact]) -> None:
        """`Stored` has these facts already."""
        causes = {fact.node: f"{fact.cause} of {fact.node}" for fact in facts if isinstance(fact, DiskDamaged)}
        for fact in facts:
            if isinstance(fact, LogChanged) and fact.log != METADATA_LOG:
                self._note_change(fact, causes.get(fact.node))
            elif isinstance(fact, BecameLeader):
                self._note_leader(fact)

    def note_unclean_election(self, name: str, winner: str, leader_epoch: int) -> None:
        partition = self._partitions[name]
        partition.elections.append(
            _UncleanElection(winner, leader_epoch, set(+self._stored.logs[winner, name].contents))
        )
        for content, (offset, epoch) in partition.written.items():
            self._abandon_if_overruled(partition, offset, epoch, content)

    def for_record(self, name: str, content: str) -> str | None:
        return self._partitions[name].abandoned.get(content)

    def for_replica(self, node: str, name: str, content: str, offset: int | None) -> str | None:
        """Why the replica may lack the record, which other replicas have at that offset."""
        taken = self._partitions[name].lost[node].get(content)
        log = self._stored.logs[node, name]
        # A follower removes whole batches of abandoned records, but goes on at the offset that its leader has named.
        if offset is not None and offset in self._partitions[name].abandoned_offsets and offset not in log.entries:
            if log.start <= offset < log.end:
                return self._partitions[name].abandoned_offsets[offset]
            offset = log.end - 1
        in_its_place = None if offset is None else log.entries.get(offset)
        if in_its_place is not None and (cause := self.for_record(name, in_its_place.content)):
            return cause
        return taken.cause if taken else self.for_record(name, content)

    def for_gap(self, node: str, name: str, offset: int) -> str | None:
        """Why the replica may have no record at that offset."""
        partition = self._partitions[name]
        own = (taken.cause for taken in partition.lost[node].values() if taken.offset == offset)
        return next(own, partition.abandoned_offsets.get(offset))

    def for_offset(self, name: str, offset: int) -> str | None:
        """Why some replica may have no record at that offset."""
        partition = self._partitions[name]
        causes = (taken.cause for lost in partition.lost.values() for taken in lost.values() if taken.offset == offset)
        return next(causes, partition.abandoned_offsets.get(offset))

    def last_abandoned_offset(self, name: str) -> int:
        """-1: the partition has abandoned nothing."""
        return max(self._partitions[name].abandoned_offsets, default=-1)

    def _note_change(self, change: LogChanged, cause: str | None) -> None:
        partition, log = self._partitions[change.log], self._stored.logs[change.node, change.log]
        lost = partition.lost[change.node]
        if cause is not None and log.removed:
            # The recovery of the log discards what follows a damaged segment.
            first = min(log.removed)
            entries = {**{offset: each for offset, each in log.entries.items() if offset > first}, **log.removed}
            lost.update({entry.content: _Taken(offset, cause) for offset, entry in entries.items()})
        for offset, epoch, content in change.appended:
            lost.pop(content, None)
            partition.written.setdefault(content, (offset, epoch))
            self._abandon_if_overruled(partition, offset, epoch, content)

    def _note_leader(self, role: BecameLeader) -> None:
        partition, held = self._partitions[role.partition], self._stored.logs[role.node, role.partition].contents
        for content, taken in partition.lost[role.node].items():
            if not held[content]:
                partition.abandon(content, taken)

    @staticmethod
    def _abandon_if_overruled(partition: _Partition, offset: int, epoch: int, content: str) -> None:
        """A deposed leader that knows nothing of the election still writes in its older epoch."""
        for election in partition.elections:
            if epoch < election.leader_epoch and content not in election.kept:
                partition.abandon(content, _Taken(offset, f"the unclean election of {election.winner}"))
