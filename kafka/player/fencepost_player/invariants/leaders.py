"""Checks the committed leaders and registrations, and the roles that the brokers take."""

from collections import defaultdict
from collections.abc import Iterable
from itertools import islice

from fencepost_player.facts import (
    BecameLeader,
    BrokerChanged,
    BrokerRegistered,
    BrokerUnregistered,
    ConfigChanged,
    ConfigDeleted,
    ControllerElected,
    Fact,
    IncarnationChanged,
    LeaderChange,
    PartitionState,
    Role,
    TopicCreated,
    name_in_kafka,
)
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.looks import Clue, DiskDamaged, FaultStruck, ProcessStarted
from fencepost_player.invariants.lost_records import LostRecords
from fencepost_player.invariants.permissions import Allowed, Permissions, Scope
from fencepost_player.invariants.settings import Settings
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import split_partition

NAMES = ["one-leader-per-epoch", "leader-epochs-fenced", "clean-election", "leader-in-isr"]
KRAFT_NAMES = ["broker-epochs-grow", "inactive-brokers-lead-nothing"]
UNCOMMITTED_LEADER = "uncommitted-leader"  # a code: a broker leads in an epoch that no committed record gives it


class LeaderCheck:
    def __init__(self, stored: Stored, lost: LostRecords, findings: Findings) -> None:
        self._lost = lost
        self._stored, self._findings, self._name_of = stored, findings, stored.script.name_of
        self._states: dict[str, PartitionState] = {}
        self._leaders: dict[tuple[str, int], str] = {}  # by partition and leader epoch
        self._claims: list[tuple[float, BecameLeader]] = []
        self._acted_in: defaultdict[str, dict[str, int]] = defaultdict(dict)  # of each process, by partition
        self._registrations: dict[str, int] = {}
        self._incarnations: dict[int, str] = {}  # of the committed registrations, by broker id
        self._restarted: set[str] = set()  # since their last registration
        self._settings = Settings(stored.script, Permissions())  # at the record that is being checked
        self._controller = ""
        self._unfit: set[str] = set()  # at the last look
        self._time_to_learn = deadlines.for_brokers(stored.script)

    def check(self, facts: list[Fact]) -> None:
        self._note_unfit(facts)
        # A follower's log line has no topic id, so this look's roles may still be those of a deleted topic.
        deletions = (each for each in facts if isinstance(each, Clue) and each.name == "replica deleted")
        replaced = {
            (each.node, each.partition) for each in deletions if each.partition != name_in_kafka(each.partition)
        }
        amended = self._amended_registrations(facts)
        for index, fact in enumerate(facts):
            if isinstance(fact, PartitionState):
                self._check_state(fact.partition, fact, islice(facts, index, None))
            elif isinstance(fact, (TopicCreated, ConfigChanged, ConfigDeleted)):
                self._settings.apply(fact)
            elif isinstance(fact, Role) and (fact.topic_id or (fact.node, fact.partition) not in replaced):
                self._check_role(fact.node, fact.partition, fact)
            elif isinstance(fact, (LeaderChange, ControllerElected)):
                self._controller = self._name_of(fact.leader if isinstance(fact, LeaderChange) else fact.broker)
            elif isinstance(fact, ProcessStarted):
                self._acted_in.pop(fact.node, None)
                self._restarted.add(fact.node)
            elif isinstance(fact, BrokerRegistered) and fact.broker_epoch is not None and fact.broker not in amended:
                self._check_registration(self._name_of(fact.broker), fact.broker_epoch)
        if self._stored.script.is_kraft and any(isinstance(each, (PartitionState, BrokerChanged)) for each in facts):
            self._check_inactive()

    def _note_unfit(self, facts: list[Fact]) -> None:
        """KRaft commits whether a broker is active, but ZooKeeper's controller has its own, older view of that."""
        stored, now = self._stored, self._stored.conditions
        faults = [each for each in facts if isinstance(each, FaultStruck)]
        unfit = set(now.failed_disks)
        if stored.script.is_kraft:
            unfit.update(*(each.who for each in faults if each.what == "stop"))  # an old metadata.version omits that
            unfit.update(each.node for each in facts if isinstance(each, DiskDamaged) and each.is_replaced)
        else:
            unfit.update(now.slow_disks, *now.links, *(each.who + each.sources + each.to for each in faults))
            unfit.update(each.name for each in stored.script.servers if each.name not in stored.active & stored.awake)
        for broker in unfit:
            stored.permissions.grant("a fault", Scope(Allowed.UNFIT, holder=broker))
        for broker in self._unfit - unfit:
            stored.permissions.grant("a fault", Scope(Allowed.UNFIT, holder=broker), seconds=self._time_to_learn)
        self._unfit = unfit

    def _check_state(self, partition: str, state: PartitionState, later: Iterable[Fact]) -> None:
        before, leader, epoch = self._states.get(partition), self._name_of(state.leader), state.leader_epoch
        self._states[partition] = state
        if state.leader < 0:
            return
        self._findings.observe("leader-in-isr")
        if state.leader not in state.isr:
            what = f"{leader} leads {partition} outside its ISR"
            self._findings.breach("leader-in-isr", self._controller, what, partition=partition)
        first = self._leaders.setdefault((partition, epoch), leader)
        if first != leader:
            what = f"{first} and {leader} both lead {partition} in leader epoch {epoch}"
            self._findings.breach("one-leader-per-epoch", self._controller, what, partition, code="two-leaders")
        if before is not None and before.leader != state.leader:
            self._check_election(partition, before, state, later)

    def _check_election(
        self, partition: str, before: PartitionState, state: PartitionState, later: Iterable[Fact]
    ) -> None:
        self._findings.observe("clean-election")
        fit = [*before.isr, *(before.eligible or [])]
        # One record of KRaft can add a replica to the ISR, complete a reassignment and elect that replica.
        completes = before.leader >= 0 and before.leader not in (state.replicas or [before.leader])
        if state.leader in fit or (completes and not state.is_recovering):
            return
        leader, isr = self._name_of(state.leader), " ".join(self._stored.names(before.isr)) or "empty"
        healthy, is_allowed = self._healthy(partition, fit, later), self._allows_unclean(partition)
        if not is_allowed and state.leader not in (before.last_known or []):
            code, problem = "not-allowed", "unclean elections are off"
        elif healthy:
            code, problem = "not-needed", f"{healthy[0]} could lead"
        elif state.isr != [state.leader]:
            code, problem = "isr-too-large", "the new ISR has other members too"
        else:
            # With unclean elections off, the last known leader lacks only what a fault of its own disk has taken.
            if is_allowed:
                self._lost.note_unclean_election(partition, leader, state.leader_epoch)
            return
        what = f"{leader} is elected for {partition} from outside the ISR ({isr}), although {problem}"
        self._findings.breach("clean-election", self._controller, what, partition, code=code)

    def _healthy(self, partition: str, brokers: list[int], later: Iterable[Fact]) -> list[str]:
        """Those that could lead when the record was written. The record that fences a broker follows the elections."""
        stored, changes = self._stored, (BrokerChanged, BrokerRegistered, BrokerUnregistered)
        steady = stored.names([*set(brokers).difference(each.broker for each in later if isinstance(each, changes))])
        active = stored.active.intersection(steady, stored.assignments.get(partition, []))
        return sorted(each for each in active if not stored.permissions.cause(Scope(Allowed.UNFIT, holder=each)))

    def _allows_unclean(self, partition: str) -> bool:
        """A request permits one election."""
        stored, key = self._stored, "unclean.leader.election.enable"
        for number, row in stored.open_requests("elect").items():
            if row["type"] == "unclean" and f"{row['topic']}-{row['partition']}" == partition:
                stored.permissions.end(Scope(Allowed.REQUEST), number)
                return True
        if stored.script.is_kraft:  # the controller has applied every earlier record
            return self._settings.current(self._controller, split_partition(partition)[0], key) == "true"
        return "true" in stored.settings.values(self._controller, partition, key)

    def _check_role(self, node: str, partition: str, role: Role) -> None:
        epoch, newest = role.leader_epoch, self._acted_in[node].get(partition, -1)
        if newest >= 0:
            self._findings.observe("leader-epochs-fenced")
        if epoch < newest:
            what = f"{node} takes a role for {partition} in leader epoch {epoch} after leader epoch {newest}"
            self._findings.breach("leader-epochs-fenced", node, what, partition)
        self._acted_in[node][partition] = max(epoch, newest)
        if isinstance(role, BecameLeader):
            self._claims.append((self._findings.now, role))

    def _amended_registrations(self, facts: list[Fact]) -> set[int]:
        """The brokers that have only repeated a registration. That can be committed after their process has ended."""
        changes = [each for each in facts if isinstance(each, IncarnationChanged) and each.role == "broker"]
        new = {each.node_id for each in changes if self._incarnations.get(each.node_id) != each.incarnation}
        self._incarnations |= {each.node_id: each.incarnation for each in changes}
        return {each.node_id for each in changes} - new

    def _check_registration(self, broker: str, epoch: int) -> None:
        before = self._registrations.get(broker)
        if before is not None and broker in self._restarted:
            self._findings.observe("broker-epochs-grow")
            if epoch <= before:
                what = f"a new process of {broker} gets broker epoch {epoch} after broker epoch {before}"
                self._findings.breach("broker-epochs-grow", self._controller, what)
        self._restarted.discard(broker)
        self._registrations[broker] = epoch

    def _check_inactive(self) -> None:
        inactive = self._registrations.keys() - self._stored.active
        for partition, state in self._stored.partitions.items() if inactive else []:
            self._findings.observe("inactive-brokers-lead-nothing")
            serving = self._stored.names(state.isr if len(state.isr) > 1 else [state.leader])
            for broker in sorted(inactive.intersection(serving)):
                leads = broker == self._name_of(state.leader)
                code, place = ("leads", "leads") if leads else ("in-isr", "is in the ISR of")
                what = f"{broker} is fenced or shutting down, but {place} {partition}"
                self._findings.breach(
                    "inactive-brokers-lead-nothing", self._controller, what, code=code, partition=partition
                )

    def finish(self) -> None:
        """A look can miss a commit that a broker has already read, so the brokers' claims are checked last."""
        now, claims, self._claims = self._findings.now, self._claims, []
        for time, claim in claims:
            self._findings.now = time
            node, partition, epoch = claim.node, claim.partition, claim.leader_epoch
            self._findings.observe("one-leader-per-epoch")
            stored = self._leaders.get((partition, epoch), "no broker")
            if stored != node:
                what = f"{node} leads {partition} in leader epoch {epoch}, for which {stored} was committed"
                self._findings.breach("one-leader-per-epoch", node, what, code=UNCOMMITTED_LEADER, partition=partition)
        self._findings.now = now
