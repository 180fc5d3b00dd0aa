"""Grants the permissions for the records that a fault has taken, and says what follows from them.

A fault of a disk permits one replica to lack the records that it has lost. If the replica leads without them, the
partition has abandoned them. So it has the records that the winner of an unclean election lacks. A record is known by
its content, so the permission covers a retry of it too. quorum.py treats the metadata log of a wiped voter.
"""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import NamedTuple

from fencepost_player.facts import BecameLeader, Fact
from fencepost_player.invariants.directory_state import DirectoryState
from fencepost_player.invariants.group_facts import CommitStored
from fencepost_player.invariants.looks import DiskDamaged, LogChanged, Read
from fencepost_player.invariants.permissions import Allowed, Scope
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.kafka_files.stored_records import Content, Numbered, Record
from fencepost_player.releases.distribution import numbers_of
from fencepost_player.script import Consumer

_FIRST_OWN_EXPIRATION = (3, 4)  # of producer ids (KIP-854); before, that of transactional ids applied


def reader_of(consumer: Consumer) -> str:
    """The holder of a position. The members of a group share theirs through its commits."""
    return consumer.config.get("group.id") or consumer.name


def why_lost(stored: Stored, partition: str, *contents: Content) -> str | None:
    """The fault after which the partition has abandoned one of these."""
    return next(filter(None, (stored.permissions.cause(Scope(Allowed.LOSS, partition), c) for c in contents)), None)


def why_replaced(stored: Stored, partition: str, record: Record) -> str | None:
    """The fault after which another record may take this one's offset. An earlier copy of it may have survived."""
    return stored.permissions.cause(Scope(Allowed.REPLACEMENT, partition), (record.offset, record.epoch))


def why_lost_since(stored: Stored, partition: str, t: float) -> str | None:
    """Likewise, for any record with that timestamp or a later one."""
    losses = stored.permissions.all(Scope(Allowed.LOSS, partition))
    return next((each.cause for each in losses if each.record and each.record.timestamp_ms >= 1000 * t), None)


def why_amnesia(stored: Stored, writer: str, partitions: Iterable[str], since: float) -> str | None:
    """Why the leader of one of these may not have known the producer or the group."""
    scopes = (Scope(Allowed.AMNESIA, each, writer) for each in partitions)
    return next(filter(None, (stored.permissions.cause(each, since=since) for each in scopes)), None)


def stale_positions(stored: Stored, reader: str, partition: str, since: float | None = None) -> dict[int, str]:
    """The offsets whose abandoned records may have moved the reader's position on, each with its cause."""
    return {each.item: each.cause for each in stored.permissions.all(Scope(Allowed.POSITION, partition, reader), since)}


def why_hole(stored: Stored, nodes: Iterable[str], partition: str, at: int, since: float | None = None) -> str | None:
    """Why one of these replicas may have no record at that offset."""
    scopes = (Scope(Allowed.HOLE, partition, holder) for holder in (*nodes, ""))
    return next(filter(None, (stored.permissions.cause(each, at, since) for each in scopes)), None)


def why_lacking(stored: Stored, node: str, partition: str, record: Record) -> str | None:
    """Why the replica may lack the record, which other replicas have at its offset."""
    permissions, log, offset = stored.permissions, stored.logs[node, partition], record.offset
    own = permissions.cause(Scope(Allowed.LACK, partition, node), record.content)
    if cause := own or why_lost(stored, partition, record.content):
        return cause
    # A follower removes whole batches of abandoned records, but goes on at the offset that its leader has named.
    replaced = why_replaced(stored, partition, record)
    if replaced and offset not in log.entries:
        if log.start <= offset < log.end:
            return replaced
        offset = log.end - 1
    return why_lost(stored, partition, log.entries[offset].content) if offset in log.entries else None


def why_forgotten(stored: Stored, partition: str, earlier: Record, later: Record) -> str | None:
    """Why the leader may have appended the later record without knowing the earlier one of that producer."""
    cause = why_lost(stored, partition, earlier.content, later.content)
    leader = stored.leader_of(partition) if partition in stored.partitions else "none"
    if (
        not cause and stored.logs[leader, partition].entries.get(earlier.offset) != earlier
    ):  # the logs have forked there
        # A follower that has fallen below its leader's log start begins a new log, without any producer's state.
        if stored.logs[leader, partition].has_deleted(earlier.offset):
            return "the deletion of the earlier record"
        cause = why_hole(stored, [leader], partition, earlier.offset, since=0)
    return cause or _expiration(stored, partition, earlier, later)


def _expiration(stored: Stored, partition: str, earlier: Record, later: Record) -> str | None:
    """A broker forgets a producer whose last record in the partition has an old enough timestamp."""
    written, script = stored.written[partition], stored.script
    holders = [node for (node, name), log in stored.logs.items() if name == partition and log.contents[later.content]]
    between = (r for node in holders for r in stored.logs[node, partition].entries.values() if r.offset < later.offset)
    last = max([earlier, *(r for r in between if r.producer_id == earlier.producer_id)], key=lambda r: r.offset)
    idle_ms = written.get(later, stored.now) * 1000 - last.timestamp_ms if last.timestamp_ms >= 0 else 0
    for release in (script.version, *(each.release for each in script.upgrades)):
        is_own = numbers_of(release) >= _FIRST_OWN_EXPIRATION
        key = "producer.id.expiration.ms" if is_own else "transactional.id.expiration.ms"
        for node in holders:
            if idle_ms >= (limit_ms := stored.settings.least(node, partition, key, written.get(earlier, 0))):
                return f"{key}={limit_ms}"
    return None


class _UncleanElection(NamedTuple):
    cause: str
    leader_epoch: int
    kept: set[Content]  # the contents that the winner held


class _Rollback(NamedTuple):
    """A replica has truncated abandoned records."""

    t: float
    offset: int  # the first that it has removed
    cause: str


@dataclass
class _Partition:
    has_losses: bool = False
    newest_epochs: dict[int, int] = field(default_factory=dict)  # of the appends, by offset
    elections: list[_UncleanElection] = field(default_factory=list)
    rollbacks: list[_Rollback] = field(default_factory=list)


class LostRecords:
    def __init__(self, stored: Stored, directories: DirectoryState) -> None:
        self._stored, self._permissions, self._directories = stored, stored.permissions, directories
        self._partitions: defaultdict[str, _Partition] = defaultdict(_Partition)
        self._readers = {each.name: reader_of(each) for each in stored.script.consumers}

    def note(self, facts: list[Fact]) -> None:
        """`Stored` and `DirectoryState` have these facts already."""
        causes = {fact.node: f"{fact.cause} of {fact.node}" for fact in facts if isinstance(fact, DiskDamaged)}
        for fact in facts:
            if isinstance(fact, LogChanged) and fact.log != METADATA_LOG:
                self._note_removal(fact, causes.get(fact.node) or self._directories.cause_of_loss(fact.node, fact.log))
                self._note_appends(fact)
            elif isinstance(fact, BecameLeader):
                for lack in self._permissions.all(Scope(Allowed.LACK, fact.partition, fact.node)):
                    if lack.record:
                        self._compare_with_leader(fact.node, fact.partition, lack.record, lack.cause)
            elif isinstance(fact, Read) and self._partitions[fact.partition].has_losses:
                self._note_read(fact)
            elif isinstance(fact, CommitStored) and self._partitions[fact.log].has_losses:
                place = fact.log_offset, fact.leader_epoch
                if not self._permissions.cause(Scope(Allowed.REPLACEMENT, fact.log), place):
                    self._permissions.end(Scope(Allowed.AMNESIA, fact.log, fact.group))

    def note_unclean_election(self, name: str, winner: str, leader_epoch: int) -> None:
        log, cause = self._stored.logs[winner, name], f"the unclean election of {winner}"
        self._partitions[name].elections.append(_UncleanElection(cause, leader_epoch, set(+log.contents)))
        for record in self._stored.written[name]:
            if record.epoch < leader_epoch:
                self._compare_with_leader(winner, name, record, cause)

    def note_unseen(self, name: str, content: Content, offset: int, sent: float) -> None:
        """Takes an acknowledged record that no look has seen. A deposed leader can write and truncate between two."""
        rollbacks = self._partitions[name].rollbacks
        if rollback := next((each for each in rollbacks if each.t >= sent and each.offset <= offset), None):
            self._permissions.grant(rollback.cause, Scope(Allowed.LOSS, name), content)

    def abandon(self, name: str, record: Record, cause: str) -> None:
        script = self._stored.script
        self._permissions.grant(cause, Scope(Allowed.LOSS, name), record.content, record=record)
        self._free_place(name, record, cause)
        writers = [each for each in self._readers.values() if partition_of_group(script, each) == name]
        for writer in [record.content.producer] if isinstance(record.content, Numbered) else writers:
            self._permissions.grant(cause, Scope(Allowed.AMNESIA, name, writer))

    def _compare_with_leader(self, leader: str, name: str, record: Record, cause: str) -> None:
        """The partition gives up what its new leader lacks of the record."""
        log = self._stored.logs[leader, name]
        if not log.contents[record.content]:
            self.abandon(name, record, cause)
        elif record.offset >= log.end:  # the leader has an earlier copy
            self._free_place(name, record, cause)

    def _free_place(self, name: str, record: Record, cause: str) -> None:
        partition = self._partitions[name]
        partition.has_losses = True
        self._permissions.grant(cause, Scope(Allowed.REPLACEMENT, name), (record.offset, record.epoch))
        if record.epoch >= partition.newest_epochs.get(record.offset, -1):
            self._permissions.grant(cause, Scope(Allowed.HOLE, name), record.offset)
        for reader in dict.fromkeys(self._readers.values()):
            self._permissions.grant(cause, Scope(Allowed.POSITION, name, reader), record.offset)

    def _note_removal(self, change: LogChanged, cause: str | None) -> None:
        name, log = change.log, self._stored.logs[change.node, change.log]
        if cause is None:
            if log.removed and (reason := why_lost(self._stored, name, log.removed[max(log.removed)].content)):
                self._partitions[name].rollbacks.append(_Rollback(self._stored.now, min(log.removed), reason))
            return
        taken = [*log.removed.values()]
        if taken:  # the recovery of the log discards what follows a damaged segment
            first = min(log.removed)
            taken += (each for offset, each in log.entries.items() if offset > first)
        if len(log.rolled_back) > len(log.removed):  # the log's end had passed deleted records
            gone = (each for each in self._stored.written[name] if each.offset in log.rolled_back)
            taken += (each for each in gone if each.offset not in log.removed)
        for record in taken:
            self._partitions[name].has_losses = True
            self._permissions.grant(cause, Scope(Allowed.LACK, name, change.node), record.content, record=record)
            self._permissions.grant(cause, Scope(Allowed.HOLE, name, change.node), record.offset)

    def _note_appends(self, change: LogChanged) -> None:
        name, partition, permissions = change.log, self._partitions[change.log], self._permissions
        for record in change.appended:
            if record.epoch > partition.newest_epochs.get(record.offset, -1):
                partition.newest_epochs[record.offset] = record.epoch
                if partition.has_losses:
                    permissions.end(Scope(Allowed.HOLE, name), record.offset)
            if partition.has_losses:
                permissions.end(Scope(Allowed.LACK, name, change.node), record.content)
                permissions.end(Scope(Allowed.HOLE, name, change.node), record.offset)
                if isinstance(record.content, Numbered) and self._stored.written[name][record] == self._stored.now:
                    permissions.end(Scope(Allowed.AMNESIA, name, record.content.producer))
            for election in partition.elections:  # a deposed leader still writes in its older epoch
                if record.epoch < election.leader_epoch and record.content not in election.kept:
                    self.abandon(name, record, election.cause)

    def _note_read(self, read: Read) -> None:
        scope = Scope(Allowed.POSITION, read.partition, self._readers[read.node])
        if not why_lost(self._stored, read.partition, read.content):
            for position in self._permissions.all(scope):
                if position.item <= read.offset:
                    self._permissions.end(scope, position.item)
