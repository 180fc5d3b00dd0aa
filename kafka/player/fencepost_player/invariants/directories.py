"""Checks that only a failed log directory goes offline, that its partitions leave it, and that moves end."""

from collections.abc import Iterator
from typing import NamedTuple

from fencepost_player.facts import Fact, PartitionState, Row
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.directory_facts import DirectoriesImpaired, DirectoryListed, DirectoryOffline
from fencepost_player.invariants.directory_state import FAULTS, DirectoryState
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.looks import Exited, OperatorAnswered, OperatorAsked, ProcessStarted
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import Script

LEADS_NOTHING, MOVES_COMPLETE = "failed-directory-leads-nothing", "replica-moves-complete"
HAS_CAUSE = "offline-directory-has-cause"
NOT_MOVED, COPY_REMAINS = "not-moved", "copy-remains"  # the codes of a move
_SLACK = 2.0  # seconds, for slow threads and the time between two looks
_HOPS = 20  # packets, one after the other, from the failure to the commit of the new leader


def names_in(script: Script) -> list[str]:
    if script.log_directories > 1:
        return [LEADS_NOTHING, MOVES_COMPLETE, HAS_CAUSE]
    return [LEADS_NOTHING] if script.search or any(step.do in FAULTS for step in script.steps) else []


def deadline_of_failover(script: Script) -> float:
    """A broker reports the failure with a heartbeat or through ZooKeeper. If it exits instead, its session must expire.

    The KRaft controller looks for expired sessions at least twice per timeout, and ZooKeeper rounds up to a tick."""
    session, tick = deadlines.of_session(script), script.zookeeper_tick_ms / 1000
    delays = _SLACK + _HOPS * max((row.by_us + row.jitter_us for row in script.latencies), default=0) / 1e6
    if script.is_kraft:
        return 1.5 * session + 2 * deadlines.of_heartbeat(script) + delays
    return max(session, 2 * tick) + tick + delays


class _Replica(NamedTuple):
    node: str
    partition: str


class OfflineCheck:
    """A broker exits with its only directory, which nothing-impossible judges."""

    def __init__(self, stored: Stored, directories: DirectoryState, findings: Findings) -> None:
        self._stored, self._directories, self._findings = stored, directories, findings
        self._failed: set[tuple[str, int]] = set()  # at the last look, by broker and directory
        self._judged: set[tuple[str, int]] = set()  # of the present processes

    def check(self, facts: list[Fact]) -> None:
        """A look can show a line together with the repair that has followed it."""
        if self._stored.script.log_directories == 1:
            return
        before, self._failed = self._failed, self._failed_now()
        for fact in facts:
            if isinstance(fact, ProcessStarted):
                self._judged = {each for each in self._judged if each[0] != fact.node}
            elif isinstance(fact, DirectoryOffline) and (place := (fact.node, fact.directory)) not in self._judged:
                self._judged.add(place)
                self._findings.observe(HAS_CAUSE)
                if place not in before | self._failed:
                    what = f"{fact.node} takes its directory {fact.directory} offline, which is neither failed nor full"
                    self._findings.breach(HAS_CAUSE, fact.node, what)

    def _failed_now(self) -> set[tuple[str, int]]:
        """A failed disk has all directories."""
        every = range(1, self._stored.script.log_directories + 1)
        impaired = {**dict.fromkeys(self._stored.conditions.failed_disks, every), **self._directories.impaired}
        return {(node, directory) for node, directories in impaired.items() for directory in directories}


class FailoverCheck:
    def __init__(self, stored: Stored, directories: DirectoryState, findings: Findings) -> None:
        self._stored, self._directories, self._findings = stored, directories, findings
        self._deadline = deadline_of_failover(stored.script)
        self._since: dict[_Replica, float] = {}  # the leaders that have to be replaced

    @property
    def is_waiting(self) -> bool:
        return bool(self._since) and LEADS_NOTHING not in self._findings.breaches

    def check(self, facts: list[Fact]) -> None:
        if not self._directories.offline and not self._since:
            return
        stored, now = self._stored, self._findings.now
        for state in (fact for fact in facts if isinstance(fact, PartitionState) and fact.leader >= 0):
            if any(each.partition == state.partition and not stored.leads(*each) for each in self._since):
                self._findings.observe(LEADS_NOTHING)
        exited = {fact.node for fact in facts if isinstance(fact, Exited)}  # the session of each ends only later
        successors = dict(self._successors())
        self._since = {each: now if each.node in exited else self._since.get(each, now) for each in successors}
        for replica, since in self._since.items():
            node, partition = replica
            if now - max(since, self._directories.calm_from(node)) > self._deadline:
                directory, successor = self._directories.copies_of(*replica)[-1], successors[replica]
                what = (
                    f"{partition} has no new leader {now - since:.1f} s after {node} lost its directory {directory}, "
                    f"although {successor} is in sync"
                )
                self._findings.breach(LEADS_NOTHING, node, what, partition=partition, since=since)

    def _successors(self) -> Iterator[tuple[_Replica, str]]:
        """A partition that has only lost its leader is still waiting."""
        stored, directories = self._stored, self._directories
        deposed = {each.partition: each.node for each in self._since}
        for partition, state in stored.partitions.items():
            leader = stored.leader_of(partition) if state.leader >= 0 else deposed.get(partition, "")
            if leader in directories.offline and directories.is_in(directories.offline[leader], leader, partition):
                others = (name for name in stored.names(state.isr) if name != leader)
                if successor := next((name for name in others if self._can_lead(name, partition)), None):
                    yield _Replica(leader, partition), successor

    def _can_lead(self, node: str, partition: str) -> bool:
        directories = self._directories
        unusable = {*directories.impaired.get(node, ()), *directories.offline.get(node, ())}
        is_live = node in self._stored.awake and node in self._stored.active
        return is_live and not directories.is_in(unusable, node, partition)


class MoveCheck:
    def __init__(self, stored: Stored, directories: DirectoryState, findings: Findings) -> None:
        self._stored, self._directories, self._findings = stored, directories, findings
        self._requests: list[Row] = []
        self._unanswered: dict[_Replica, set[int]] = {}  # the numbers of the requests
        self._contested: set[int] = set()  # the broker may have taken these requests in either order
        self._targets: dict[_Replica, int] = {}  # of the accepted moves that have not ended

    def check(self, facts: list[Fact]) -> None:
        for fact in facts:
            if isinstance(fact, OperatorAsked):
                self._note_request(fact.request)
            elif isinstance(fact, OperatorAnswered):
                self._note_answer(fact)
        kinds = (DirectoriesImpaired, DirectoryListed, OperatorAnswered)
        if self._targets and any(isinstance(fact, kinds) for fact in facts):
            for replica, target in list(self._targets.items()):
                is_complete = not self._flaw_of(replica, target)[0]
                if is_complete:
                    self._findings.observe(MOVES_COMPLETE)
                if is_complete or self._is_overruled(replica, target):
                    del self._targets[replica]

    def duties(self) -> Iterator[Duty]:
        deadline = deadlines.for_partitions(self._stored.script)
        for (node, partition), target in self._targets.items():
            if node in self._stored.awake:
                code, complaint = self._flaw_of(_Replica(node, partition), target)
                yield Duty(MOVES_COMPLETE, False, node, complaint, deadline, code=code, partition=partition)

    def _note_request(self, row: Row) -> None:
        if (replica := _replica_in(row)) is not None:
            self._targets.pop(replica, None)  # even a refused request can cancel the earlier move
            unanswered = self._unanswered.setdefault(replica, set())
            unanswered.add(len(self._requests))
            self._contested |= unanswered if len(unanswered) > 1 else set()
        self._requests.append(row)

    def _note_answer(self, answer: OperatorAnswered) -> None:
        row = self._requests[answer.number]
        if (replica := _replica_in(row)) is not None:
            self._unanswered[replica].discard(answer.number)
            if answer.error == "NONE" and answer.number not in self._contested:
                self._targets[replica] = row["directory"]

    def _flaw_of(self, replica: _Replica, target: int) -> tuple[str, str]:
        copies = self._directories.copies_of(*replica)
        if target not in copies:
            return NOT_MOVED, f"{replica.node} has not moved {replica.partition} to its directory {target}"
        if len(copies) > 1 or self._directories.has_future(*replica):
            return COPY_REMAINS, f"{replica.node} keeps a copy of {replica.partition} outside its directory {target}"
        return "", ""

    def _is_overruled(self, replica: _Replica, target: int) -> bool:
        """A wipe, a reassignment or a deletion removes the replica. Other checks ask whether it may go."""
        copies = self._directories.copies_of(*replica)
        return not copies or not self._directories.impaired.get(replica.node, set()).isdisjoint([*copies, target])


def _replica_in(row: Row) -> _Replica | None:
    return _Replica(row["who"][0], f"{row['topic']}-{row['partition']}") if row["what"] == "move_replica" else None
