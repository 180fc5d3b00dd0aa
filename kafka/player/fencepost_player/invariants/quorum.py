"""Checks the elections and the log of the KRaft quorum, from each member's quorum-state file and metadata log."""

from collections import defaultdict

from fencepost_player.facts import Fact
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.looks import (
    DiskDamaged,
    ElectionRecord,
    LogChanged,
    MetadataCommitted,
    QuorumState,
    RecoveryEnded,
)
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.stored_records import Record

NAMES = [
    "one-quorum-leader-per-epoch",
    "one-vote-per-epoch",
    "vote-on-disk",
    "vote-needs-current-log",
    "quorum-epoch-grows",
    "quorum-leader-complete",
    "committed-metadata-stays",
]


class QuorumCheck:
    def __init__(self, stored: Stored, findings: Findings) -> None:
        self._stored, self._findings, self._name_of = stored, findings, stored.script.name_of
        self._leaders: defaultdict[str, dict[int, int]] = defaultdict(dict)  # what each member has named, by epoch
        self._votes: defaultdict[str, dict[int, int]] = defaultdict(dict)
        self._epochs: dict[str, int] = {}
        self._committed: dict[int, tuple[Record, int]] = {}  # by offset, with the epoch of the commit
        self._elected: set[tuple[int, int]] = set()
        self._last_appends: dict[str, set[int]] = {}  # the offsets of each member's latest write
        self._slowed: set[str] = set()  # the disks that were slow or hung since the last recovery
        self._forgotten: defaultdict[str, dict[tuple[int, Record], str]] = defaultdict(dict)  # the cause, by record
        self._wiped_votes: defaultdict[str, dict[int, int]] = defaultdict(dict)
        self.has_lost_metadata = False

    def check(self, facts: list[Fact]) -> None:
        damage = {fact.node: fact for fact in facts if isinstance(fact, DiskDamaged)}
        if any(isinstance(fact, RecoveryEnded) for fact in facts):
            self._slowed.clear()
        self._slowed.update(self._stored.conditions.slow_disks)
        for fact in facts:
            if isinstance(fact, DiskDamaged) and fact.is_replaced:
                self._leaders.pop(fact.node, None)
                self._wiped_votes[fact.node].update(self._votes.pop(fact.node, {}))
                self._epochs.pop(fact.node, None)
            elif isinstance(fact, QuorumState):
                self._check_state(fact.node, fact)
            elif isinstance(fact, ElectionRecord):
                self._check_election(fact.node, fact)
            elif isinstance(fact, MetadataCommitted):
                epoch = fact.entries[-1][1]
                self._committed.update({row.offset: (row, epoch) for row in fact.entries})
            elif isinstance(fact, LogChanged) and fact.log == METADATA_LOG:
                self._check_change(fact, damage.get(fact.node))

    def _check_change(self, change: LogChanged, damage: DiskDamaged | None) -> None:
        if damage is not None:
            self._check_damage(damage)
        else:
            self._check_truncation(change.node)
            if change.appended:
                self._last_appends[change.node] = {record.offset for record in change.appended}
        for record in change.appended:
            self._forgotten[change.node].pop((record.offset, record), None)

    def _check_damage(self, damage: DiskDamaged) -> None:
        node = damage.node
        for offset, entry in self._stored.logs[node, METADATA_LOG].removed.items():
            # A voter syncs each write before it makes the next one, and an observer need not sync. A look can see a
            # record before its sync, and then wrongly takes the record for committed.
            may_be_unsynced = node in self._slowed or offset in self._last_appends.get(node, ())
            if damage.is_replaced or may_be_unsynced or node not in self._stored.voters:
                self._forgotten[node][offset, entry] = f"{damage.cause} of {node}"
            elif self._is_committed(offset, entry):
                what = f"{damage.cause} takes the committed metadata record at offset {offset} from the voter {node}"
                self._findings.breach("committed-metadata-stays", node, what, code="not-synced")

    def _is_committed(self, offset: int, entry: Record) -> bool:
        return offset in self._committed and self._committed[offset][0] == entry

    def _check_state(self, node: str, state: QuorumState) -> None:
        epoch, before = state.epoch, self._epochs.get(node, 0)
        self._findings.observe("quorum-epoch-grows")
        if epoch < before:
            self._findings.breach("quorum-epoch-grows", node, f"{node} stores epoch {epoch} after epoch {before}")
        self._epochs[node] = epoch
        if state.leader >= 0:
            self._note_leader(node, epoch, state.leader)
        if state.voted >= 0:
            if epoch not in self._votes[node] and state.leader in (-1, state.voted):
                self._check_candidate(node, epoch, state.voted)
            self._note_vote(node, epoch, state.voted)
        elif state.leader < 0 and epoch in self._votes[node]:  # before 4.0, a follower does not store its vote
            what = f"{node} has forgotten its vote in epoch {epoch}"
            self._findings.breach("vote-on-disk", node, what, code="vote-forgotten")

    def _note_leader(self, node: str, epoch: int, leader: int) -> None:
        self._findings.observe("one-quorum-leader-per-epoch")
        for other in sorted({named.get(epoch, leader) for named in self._leaders.values()} - {leader}):
            what = f"{self._name_of(other)} and {self._name_of(leader)} both lead epoch {epoch}"
            self._findings.breach("one-quorum-leader-per-epoch", node, what)
        self._leaders[node][epoch] = leader

    def _note_vote(self, node: str, epoch: int, candidate: int) -> None:
        self._findings.observe("one-vote-per-epoch")
        first = self._votes[node].setdefault(epoch, candidate)
        if first != candidate:
            what = f"{node} votes for {self._name_of(first)} and for {self._name_of(candidate)} in epoch {epoch}"
            self._findings.breach("one-vote-per-epoch", node, what)

    def _check_candidate(self, node: str, epoch: int, voted: int) -> None:
        """The candidate's log counts only while it cannot have changed since the request for votes."""
        candidate = self._name_of(voted)
        state = self._stored.quorum_states.get(candidate, QuorumState(candidate, -1))
        own, other = (self._stored.logs[each, METADATA_LOG].last_before(epoch) for each in (node, candidate))
        if node == candidate or not own or not other or state.epoch != epoch or state.leader not in (-1, voted):
            return
        self._findings.observe("vote-needs-current-log")
        if other < own:
            what = (
                f"{node} votes for {candidate} in epoch {epoch}, although its own log reaches offset {own[1]} of epoch "
                f"{own[0]}, and the candidate's only offset {other[1]} of epoch {other[0]}"
            )
            self._findings.breach("vote-needs-current-log", node, what)

    def _check_election(self, node: str, record: ElectionRecord) -> None:
        epoch, leader = record.epoch, record.leader
        self._note_leader(node, epoch, leader)
        if self._name_of(leader) != node:
            return
        state = self._stored.quorum_states.get(node, QuorumState(node, -1))
        if (epoch, leader) in self._elected and (state.epoch, state.leader) != (epoch, leader):
            return  # a former leader has fetched its own record again
        self._elected.add((epoch, leader))
        for voter in self._stored.names(record.granted):
            self._check_stored_vote(voter, epoch, leader)
        self._check_complete(node, epoch, [node, *self._stored.names(record.granted)])

    def _check_stored_vote(self, voter: str, epoch: int, leader: int) -> None:
        state = self._stored.quorum_states.get(voter, QuorumState(voter, -1))
        if self._wiped_votes[voter].get(epoch) == leader:
            return
        self._note_vote(voter, epoch, leader)
        self._findings.observe("vote-on-disk")
        if state.epoch < epoch or (state.epoch == epoch and leader not in (state.voted, state.leader)):
            what = f"{self._name_of(leader)} wins epoch {epoch} with a vote that {voter} has not stored"
            self._findings.breach("vote-on-disk", voter, what, code="vote-not-stored")

    def _check_complete(self, node: str, epoch: int, voters: list[str]) -> None:
        """A voter that has forgotten a record votes for a candidate without that record."""
        log = self._stored.logs[node, METADATA_LOG]
        is_newest = epoch >= max(self._epochs.values(), default=0)  # after a wipe, the epochs can begin again
        for offset, (entry, committed_in) in self._committed.items():
            if offset < log.start or (committed_in > epoch and not is_newest):
                continue
            self._findings.observe("quorum-leader-complete")
            if log.entries.get(offset) != entry:
                what = f"{node} leads epoch {epoch} without the committed record at offset {offset}"
                excuse = next(filter(None, (self._forgotten[each].get((offset, entry)) for each in voters)), None)
                self._findings.loss("quorum-leader-complete", METADATA_LOG, node, what, excuse)
                self.has_lost_metadata = True
                return

    def _check_truncation(self, node: str) -> None:
        log = self._stored.logs[node, METADATA_LOG]
        self._findings.observe("committed-metadata-stays")
        for offset, entry in log.removed.items():
            # A deposed leader may still make its follower remove a record that only a later epoch has committed.
            is_committed = self._is_committed(offset, entry) and self._committed[offset][1] <= self._epochs.get(node, 0)
            # A log has no segment for a moment while a snapshot replaces it.
            if is_committed and offset >= log.start and log.entries and log.entries.get(offset) != entry:
                what = f"{node} truncates the committed metadata record at offset {offset}"
                self._findings.breach("committed-metadata-stays", node, what, code="truncated")
