"""Checks each record that the cleaner removes from a replica, and notes the records that are rightly gone.

The promises are those of Kafka's design page on log compaction. Every replica is cleaned by itself, and a follower
copies its leader's gaps. A follower that lags beyond delete.retention.ms can therefore miss a tombstone or a marker.
"""

import itertools
from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from fencepost_player.facts import Fact, Truncates
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, has_client_records, words_for
from fencepost_player.invariants.looks import DiskDamaged, LogChanged, ProcessStarted
from fencepost_player.invariants.lost_records import why_hole, why_lost
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.versions import ABORT, OPEN, ReplicaView, Versions
from fencepost_player.kafka_files.stored_records import Record

NAMES = ["compaction-keeps-latest", "deleted-keys-stay-deleted"]
_KEEPS, _STAYS_DELETED = NAMES
_LOOK_DELAY_MS = 100  # a look sees a record at most this long after its write


def retention_of_tombstone(stored: Stored, partition: str, record: Record) -> int:
    """In milliseconds; also of a marker. The first cleaning on any replica writes the deadline into the batch."""
    brokers, since = (each.name for each in stored.script.servers if each.is_broker), stored.written[partition][record]
    return min(stored.settings.least(each, partition, "delete.retention.ms", since) for each in brokers)


class _Objection(NamedTuple):
    invariant: str
    code: str
    reason: str


class _Replacement(NamedTuple):
    """A replica has dropped a record for a successor that was not yet known to be committed."""

    node: str
    partition: str
    dropped: Record
    successor: Record


class CompactionCheck:
    """Precedes the other checks of records, which take `PartitionLog.deleted` and `Log.cleaned` from here."""

    def __init__(self, stored: Stored, history: History, findings: Findings) -> None:
        self._stored, self._logs, self._findings = stored, history.logs, findings
        self._versions: dict[str, Versions] = {}  # by partition, from its first gap on
        self._written_ms: dict[Record, float] = {}  # of tombstones and markers; a client can choose any timestamp
        self._replacements: list[_Replacement] = []
        self._truncations: dict[tuple[str, str], int] = {}  # the target of each one under way, by node and partition
        # By node and partition: records whose marker the replica has missed, so its cleaner may misjudge them.
        self._unended: defaultdict[tuple[str, str], dict[Record, str]] = defaultdict(dict)  # the cause

    def check(self, facts: list[Fact]) -> None:
        damage = {each.node: f"{each.cause} of {each.node}" for each in facts if isinstance(each, DiskDamaged)}
        changes = [each for each in facts if isinstance(each, LogChanged) and has_client_records(each.log)]
        self._note_truncations(facts)
        for change in changes:
            if change.log in self._versions:
                self._versions[change.log].add(change.appended)
            for record in (each for each in change.appended if each.is_tombstone or each.marker):
                self._written_ms.setdefault(record, min(self._stored.now * 1000 - _LOOK_DELAY_MS, record.timestamp_ms))
        views = [(each, view) for each in changes if (view := self._view_after(each))]
        for change, view in views:
            self._check_order(view, change.appended)
            self._check_removals(view, change, damage.get(change.node))
        for change, view in views:  # a follower may have copied a gap of the same look
            self._check_skips(view, change.appended)
        for change in changes if self._truncations else ():
            key = change.node, change.log
            if change.appended or self._stored.logs[key].end <= self._truncations.get(key, -1):
                self._truncations.pop(key, None)
        if self._replacements:
            self._check_replacements()

    def _note_truncations(self, facts: list[Fact]) -> None:
        """A truncation deletes its segments in ascending order, so a look can see a gap before the last one."""
        for fact in facts:
            if isinstance(fact, Truncates):
                self._truncations[fact.node, fact.partition] = fact.to
            elif isinstance(fact, ProcessStarted):
                self._truncations = {key: to for key, to in self._truncations.items() if key[0] != fact.node}

    def _view_after(self, change: LogChanged) -> ReplicaView | None:
        """None: compaction cannot have caused the change."""
        replica, log = self._stored.logs[change.node, change.log], self._logs[change.log]
        has_gap = any(
            each.offset > replica.start and each.offset - 1 not in replica.entries for each in change.appended
        )
        policies = self._stored.settings.values(change.node, change.log, "cleanup.policy") if replica.removed else ()
        # A follower copies the gaps of an earlier compaction at any time.
        if not (any("compact" in each for each in policies) or (has_gap and self._stored.may_compact(change.log))):
            return None
        if change.log not in self._versions:
            self._versions[change.log] = Versions()
            self._versions[change.log].add(each for copies in log.copies.values() for each in copies.values())
        return ReplicaView(change.node, change.log, replica, log, self._versions[change.log])

    def _check_order(self, view: ReplicaView, appended: list[Record]) -> None:
        for earlier, later in itertools.pairwise(appended):
            if later.offset <= earlier.offset:
                what = f"{view.node} stores offset {later.offset} of {view.partition} after offset {earlier.offset}"
                self._findings.breach(_KEEPS, view.node, what, view.partition, later.content, code="out-of-order")

    def _check_removals(self, view: ReplicaView, change: LogChanged, damage: str | None) -> None:
        """Only the cleaner removes a record between the log's start and an older record that stays. Elsewhere, a
        truncation, retention or a fault may have removed it, which other checks judge."""
        replica, new = view.replica, {each.offset for each in change.appended}
        last_kept = next((at for at in reversed(replica.entries) if at not in new), -1)
        cleanable_end = min(change.active, self._truncations.get((view.node, view.partition), change.active))
        for at, record in replica.removed.items():
            if damage and record.marker:
                self._note_unended(view, record, damage)
            if at in replica.entries or at >= cleanable_end:
                continue
            objection = None if at < view.log.start else self._objection(view, record)
            if not damage and max(replica.start, view.log.start) <= at < last_kept:
                self._findings.observe(_KEEPS)
                if objection is not None and self._is_excused(view, record, objection):
                    objection = None
            if objection is None and at >= replica.start:
                replica.cleaned[at] = record
            if objection is None and at >= min(replica.start, view.log.start):
                view.log.deleted.add(record.content)
            if objection is None and view.log.start <= at < replica.start:
                view.log.cleanable.add(record)

    def _objection(self, view: ReplicaView, record: Record) -> _Objection | None:
        """Says why the cleaner must keep the record. It drops a record without a key."""
        if record.marker:
            if rest := next(view.records_ended_by(record), None):
                return _Objection(_KEEPS, "marker-needed", f"that marker ends the record at offset {rest.offset}")
            return self._objection_to_age(view, record, _KEEPS)
        if not record.key or (outcome := view.outcome_of(record)) == ABORT:
            return None
        if outcome == OPEN:
            return _Objection(_KEEPS, "open-transaction", "its transaction is open")
        if successor := view.successor_of(record):
            if successor.is_tombstone:
                self._findings.observe(_STAYS_DELETED)
            # Below the replica's start, retention has removed the record, and needs no successor.
            is_unproven = record.offset >= view.replica.start and successor.offset >= view.log.end
            if is_unproven and self._objection_to_last(view, record):
                self._replacements.append(_Replacement(view.node, view.partition, record, successor))
            return None
        return self._objection_to_last(view, record)

    def _objection_to_last(self, view: ReplicaView, record: Record) -> _Objection | None:
        """Only a tombstone may go without a successor."""
        if not record.is_tombstone:
            return _Objection(_KEEPS, "last-value", "it is the last committed value of its key")
        self._findings.observe(_STAYS_DELETED)
        if value := view.value_before(record):
            return _Objection(
                _STAYS_DELETED, "value-returns", f"that tombstone hides the value at offset {value.offset}"
            )
        return self._objection_to_age(view, record, _STAYS_DELETED)

    def _objection_to_age(self, view: ReplicaView, record: Record, invariant: str) -> _Objection | None:
        age_ms, least_ms = (
            self._stored.now * 1000 - self._written_ms[record],
            retention_of_tombstone(self._stored, view.partition, record),
        )
        kind = "marker" if record.marker else "tombstone"
        reason = f"that {kind} is {age_ms / 1000:.1f} s old, and delete.retention.ms is {least_ms}"
        return _Objection(invariant, f"early-{kind}", reason) if age_ms < least_ms else None

    def _is_excused(self, view: ReplicaView, record: Record, objection: _Objection) -> bool:
        """Notes the breach or its excuse."""
        unended = self._unended[view.node, view.partition]
        involved = [record, *view.versions.of_key[record.key].after(record.offset)]
        excuse = next((unended[each] for each in involved if each in unended), None)
        what = f"{view.node} compacts the {words_for(view.partition, record)} away, although {objection.reason}"
        name, code = objection.invariant, objection.code
        self._findings.loss(name, view.partition, view.node, what, excuse, record.content, code=code)
        return excuse is not None

    def _check_skips(self, view: ReplicaView, appended: list[Record]) -> None:
        """A gap that stays out of `cleaned` and `unseen` breaks epoch-order."""
        replica, missed = view.replica, []
        for at in self._skipped(view, appended):
            replica.cleaned.pop(at, None)
            known = view.versions.at_offset.get(at)
            if not known:
                replica.unseen.add(at)
                continue
            committed, deleted = view.log.committed.get(at), view.log.deleted
            record = max(known, key=lambda each: (each.content in deleted, each == committed, each.epoch))
            if record.content in deleted or self._objection(view, record) is None:
                replica.cleaned[at] = record
                deleted.add(record.content)
            missed += [record] if record.marker or record.is_tombstone else []
        for record in missed:
            self._note_missed(view, record)

    @staticmethod
    def _skipped(view: ReplicaView, appended: list[Record]) -> Iterator[int]:
        """In descending order, because a later record can be the cause of an earlier gap."""
        for record in reversed(appended):
            at = record.offset - 1
            while at >= view.replica.start and at not in view.replica.entries:
                yield at
                at -= 1

    def _note_missed(self, view: ReplicaView, record: Record) -> None:
        node, partition = view.node, view.partition
        lag = f"a lag of {node} beyond delete.retention.ms={retention_of_tombstone(self._stored, partition, record)}"
        is_expired = record.offset in view.replica.cleaned
        cause = lag if is_expired else why_hole(self._stored, [node], partition, record.offset)
        if cause and record.marker:
            self._note_unended(view, record, cause)
        elif cause and (value := view.value_before(record)) and view.outcome_of(record) != ABORT:
            view.log.missed.add(record.content)
            if not view.successor_of(record):
                what = f"{node} keeps the deleted {words_for(partition, value)} without its tombstone"
                self._findings.loss(_STAYS_DELETED, partition, node, what, cause)

    def _note_unended(self, view: ReplicaView, marker: Record, cause: str) -> None:
        if records := list(view.records_ended_by(marker)):
            view.log.missed.add(marker.content)
            self._unended[view.node, view.partition].update(dict.fromkeys(records, cause))

    def _check_replacements(self) -> None:
        """The cleaner works only below the high watermark, so each successor must turn out to be committed."""
        waiting, self._replacements = self._replacements, []
        for each in (each for each in waiting if self._stored.is_read(each.partition)):
            node, partition, dropped, successor = each
            log = self._logs[partition]
            if successor.offset >= log.end:
                self._replacements.append(each)
            elif log.committed.get(successor.offset, successor).content != successor.content:
                what = f"{node} has compacted the {words_for(partition, dropped)} away for an uncommitted record"
                excuse = why_lost(self._stored, partition, successor.content)
                self._findings.loss(_KEEPS, partition, node, what, excuse, dropped.content, code="lost-successor")
