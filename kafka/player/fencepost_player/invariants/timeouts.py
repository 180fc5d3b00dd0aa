"""Checks two timeouts that matter only while a link is cut: of a quorum leader's majority, and of a follower's lag.

Each check applies only while nothing else can have delayed the leader. An early timeout is not noticed.
"""

from collections.abc import Iterator
from typing import NamedTuple

from fencepost_player import facts
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.stored import Stored
from fencepost_player.releases.distribution import numbers_of
from fencepost_player.script import ZOOKEEPER

NAMES = ["timeouts-kept"]
NOT_RESIGNED, NOT_SHRUNK = "not-resigned", "not-shrunk"  # the codes
_FIRST_CHECK_OF_QUORUM = (3, 7)  # KAFKA-15489
_PERIODS = 1.5  # both leaders act within this many timeouts
_SLACK = 1.0  # seconds, for slow threads and a fetch that waits at the leader


class _Wait(NamedTuple):
    node: str
    partition: str  # empty: the quorum
    setting: str
    what: str


class TimeoutCheck:
    def __init__(self, stored: Stored, findings: Findings) -> None:
        self._stored, self._script, self._findings = stored, stored.script, findings
        self._slack = _SLACK + 2 * max((row.by_us + row.jitter_us for row in self._script.latencies), default=0) / 1e6
        releases = [self._script.version, *(step.release for step in self._script.upgrades)]
        self._checks_quorum = min(map(numbers_of, releases)) >= _FIRST_CHECK_OF_QUORUM
        self._quorum_leaders: set[str] = set()
        self._own_voters: dict[str, list[str]] = {}
        self._since: dict[_Wait, float] = {}
        # Since the cluster last recovered:
        self._hit: set[str] = set()
        self._impaired: set[frozenset[str]] = set()
        self._delayed: set[frozenset[str]] = set()
        self._changing: set[str] = set()  # partitions
        self._has_faults = False

    def check(self, new: list[facts.Fact]) -> None:
        for fact in new:
            self._note(fact)
        now = self._findings.now
        waits = [*self._of_quorum(), *self._of_followers()] if self._has_faults else []
        self._since = {wait: self._since.get(wait, now) for wait in waits}
        for wait, since in self._since.items():
            timeout = deadlines.of_server(self._script.server(wait.node), wait.setting)
            if now - since > _PERIODS * timeout + self._slack:
                what = f"{wait.what} for {now - since:.1f} s, despite {wait.setting}={timeout * 1000:.0f}"
                code = NOT_SHRUNK if wait.partition else NOT_RESIGNED
                self._findings.breach("timeouts-kept", wait.node, what, code=code, partition=wait.partition)

    def _note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.QuorumRole):
            (self._quorum_leaders.add if fact.role == "leader" else self._quorum_leaders.discard)(fact.node)
            self._observe_if_awaited(fact.node, "")
        elif isinstance(fact, facts.IsrShrinkProposed):
            self._changing.add(fact.partition)
            self._observe_if_awaited(fact.node, fact.partition)
        elif isinstance(fact, facts.PartitionState) and self._has_faults:
            self._changing.add(fact.partition)
        elif isinstance(fact, looks.ProcessStarted):
            self._quorum_leaders.discard(fact.node)
        elif isinstance(fact, looks.VotersRecord):
            self._own_voters[fact.node] = self._stored.names(fact.voters)
        elif isinstance(fact, (looks.FaultStruck, looks.OperatorAsked)):
            self._has_faults = True
        elif isinstance(fact, looks.RecoveryEnded):
            self._forget_ended_faults()
        if isinstance(fact, looks.FaultStruck):
            links = {frozenset((a, b)) for a in fact.sources for b in fact.to}
            self._hit.update(fact.who)
            self._impaired |= links
            self._delayed |= links if fact.what == "delay" else set()

    def _forget_ended_faults(self) -> None:
        stored, now = self._stored, self._stored.conditions
        self._has_faults = stored.is_impaired()
        self._hit.intersection_update([*now.slow_disks, *now.failed_disks] if self._has_faults else [])
        self._impaired = set(map(frozenset, now.links))
        self._delayed &= self._impaired
        replicas = {each: stored.with_deciders(*stored.assignments.get(each, [])) for each in self._changing}
        self._changing = {each for each, nodes in replicas.items() if stored.is_slow_among(nodes)}

    def _observe_if_awaited(self, node: str, partition: str) -> None:
        if any((wait.node, wait.partition) == (node, partition) for wait in self._since):
            self._findings.observe("timeouts-kept")

    def _is_silent(self, node: str, leader: str) -> bool:
        """A delayed link can still deliver what was sent before a crash or a cut."""
        is_cut = any([*link] == [node, leader] for link in self._stored.conditions.links)
        return (is_cut or node not in self._stored.awake) and frozenset((node, leader)) not in self._delayed

    def _of_quorum(self) -> Iterator[_Wait]:
        voters = self._stored.voters
        for leader in sorted(self._quorum_leaders & self._stored.awake - self._hit):
            heard = [name for name in voters if not self._is_silent(name, leader)]
            is_settled = leader in voters and self._own_voters.get(leader, voters) == voters
            if is_settled and 2 * len(heard) <= len(voters) and self._checks_quorum:
                what = f"{leader} has led the quorum without a majority"
                yield _Wait(leader, "", "controller.quorum.fetch.timeout.ms", what)

    def _of_followers(self) -> Iterator[_Wait]:
        """A leader proposes nothing while another change is pending, so the ISR must be full and unchanged."""
        stored = self._stored
        for partition, state in stored.partitions.items():
            leader = stored.leader_of(partition)
            is_full = len(state.isr) == len(stored.assignments.get(partition, []))
            if partition in self._changing or not is_full or leader in self._hit or leader not in stored.awake:
                continue
            if frozenset((leader, ZOOKEEPER)) in self._impaired or ZOOKEEPER in self._hit:
                continue  # a broker without its session blocks in its next read of ZooKeeper
            for follower in (name for name in stored.names(state.isr) if name not in self._hit):
                is_behind = stored.logs[follower, partition].end < stored.logs[leader, partition].end
                if is_behind and self._is_silent(follower, leader):
                    what = f"{leader} has not tried to remove the lagging {follower} from the ISR of {partition}"
                    yield _Wait(leader, partition, "replica.lag.time.max.ms", what)
