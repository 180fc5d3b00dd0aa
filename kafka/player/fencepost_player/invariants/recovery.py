"""Says what the running servers still have to store after the faults: a controller, registrations, leaders and ISRs."""

from collections.abc import Iterator
from functools import partial

from fencepost_player import facts
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.looks import MetadataCommitted, ProcessStarted, QuorumState, RecoveryAwaited
from fencepost_player.invariants.obstacles import Obstacles, first
from fencepost_player.invariants.overload import Overload
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG

NAMES = ["partition-led", "isr-recovers"]
KRAFT_NAMES = ["quorum-led", "fencing-follows-life"]
ZOOKEEPER_NAMES = ["one-controller"]
# The codes of the duties of the controller, and of the brokers.
NO_CONTROLLER, WRONG_CONTROLLER, NOT_FOLLOWING = "no-controller", "wrong-controller", "not-following"
NOT_ADMITTED, NOT_FENCED, NOT_STARTED = "not-admitted", "not-fenced", "not-started"


class Recovery:
    def __init__(self, stored: Stored, obstacles: Obstacles, findings: Findings) -> None:
        self.obstacles, self._overload = obstacles, Overload(stored)
        self._stored, self._script, self._findings = stored, stored.script, findings
        self._leading: set[tuple[str, str]] = set()  # by broker and partition, as the brokers have logged it
        self._believers: set[str] = set()
        self._committed_epoch = self._committed_end = 0
        self._awaited_end = 0  # in the middle of a play, each metadata log must also reach this offset
        self._starting: set[str] = set()
        self._outside_quorum: set[str] = set()

    def check(self, new: list[facts.Fact]) -> None:
        for fact in new:
            self._overload.note(fact)
            if isinstance(fact, facts.BecameLeader):
                self._leading.add((fact.node, fact.partition))
            elif isinstance(fact, facts.BecameFollower):
                self._leading.discard((fact.node, fact.partition))
            elif isinstance(fact, facts.BelievesController):
                self._believers.add(fact.node)
            elif isinstance(fact, facts.QuorumRole):  # a resignation leaves no trace on the disk
                self._outside_quorum.discard(fact.node)
                (self._believers.add if fact.role == "leader" else self._believers.discard)(fact.node)
            elif isinstance(fact, facts.Started):
                self._starting.discard(fact.node)
            elif isinstance(fact, facts.ControllerResigned):
                self._believers.discard(fact.node)
            elif isinstance(fact, ProcessStarted):
                self._starting.add(fact.node)
                self._outside_quorum.add(fact.node)
                self._believers.discard(fact.node)
                self._leading = {pair for pair in self._leading if pair[0] != fact.node}
            elif isinstance(fact, facts.LeaderChange):
                self._committed_epoch = fact.raft_epoch
            elif isinstance(fact, MetadataCommitted):
                self._committed_end = fact.entries[-1][0] + 1
            elif isinstance(fact, RecoveryAwaited):
                self._awaited_end = 0 if fact.since is None else self._committed_end

    def of_controller(self) -> Iterator[Duty]:
        if obstacle := self.obstacles.to_controller:
            yield Duty("quorum-led" if self._script.is_kraft else "one-controller", False, "", "", 0, obstacle=obstacle)
        else:
            yield from self._of_quorum() if self._script.is_kraft else self._of_zookeeper()

    def _suspect(self, nodes: list[str]) -> str:
        """The log of a node with an exception is the better place to begin reading."""
        return min(nodes, key=lambda name: not self._findings.hints.has_exception(name))

    def _of_quorum(self) -> Iterator[Duty]:
        stored, running, deadline = self._stored, self.obstacles.electors, deadlines.for_controller(self._script)
        views = (stored.quorum_states.get(name, QuorumState(name, 0)) for name in running)
        newest = max(views, key=lambda view: (view.epoch, view.leader))
        leader = self._script.name_of(newest.leader)
        has_leader = leader in stored.awake and newest.epoch == self._committed_epoch and leader in self._believers
        has_leader &= leader in running or leader not in stored.awake_voters()  # or else it is cut off
        complaint = f"the quorum has no leader, although {len(running)} of {len(stored.voters)} voters run"
        yield Duty("quorum-led", has_leader, self._suspect(running), complaint, deadline, code=NO_CONTROLLER)
        for name in (each.name for each in self._script.servers if has_leader and each.name in stored.awake):
            epoch, offset = stored.logs[name, METADATA_LOG].last_before(newest.epoch + 1) or (0, 0)
            is_behind = self._awaited_end > 0 and (offset + 1 < self._awaited_end or name in self._outside_quorum)
            yield Duty(
                "quorum-led",
                epoch == newest.epoch and not is_behind,
                name,
                f"{name} does not follow the leader {leader}",
                deadline,
                code=NOT_FOLLOWING,
                obstacle=self.obstacles.of_server(name),
            )

    def _of_zookeeper(self) -> Iterator[Duty]:
        brokers, holder = self.obstacles.electors, self._stored.controller
        acting = sorted(self._believers.intersection(brokers))
        complaint = f"/controller names {holder or 'nobody'}, and {' and '.join(acting) or 'nobody'} acts"
        deadline = deadlines.for_controller(self._script)
        node, code = self._suspect(acting or brokers), WRONG_CONTROLLER if holder else NO_CONTROLLER
        yield Duty("one-controller", acting == [holder], node, complaint, deadline, code=code)

    def of_brokers(self) -> Iterator[Duty]:
        invariant = "fencing-follows-life" if self._script.is_kraft else "one-controller"
        deadline = deadlines.for_brokers(self._script)
        for name in (each.name for each in self._script.servers if each.is_broker):
            is_awake, is_active = name in self._stored.awake, name in self._stored.active
            duty = partial(Duty, invariant, node=name, deadline=deadline, obstacle=self.obstacles.of_server(name))
            if not is_awake or self.obstacles.is_expelled(name):
                complaint = f"{name} is {'cut off' if is_awake else 'down'}, but counts as live"
                yield duty(not is_active, complaint=complaint, code=NOT_FENCED, obstacle=self.obstacles.to_controller)
                continue
            yield duty(is_active, complaint=f"{name} runs, but is fenced or unregistered", code=NOT_ADMITTED)
            if name in self._starting and self._stored.awaited_since is not None:
                yield duty(False, complaint=f"{name} has not finished its start", code=NOT_STARTED)

    def is_led(self, partition: str) -> bool:
        leader = self._stored.leader_of(partition)
        return leader in self._stored.awake and (leader, partition) in self._leading

    def of_partitions(self) -> Iterator[Duty]:
        deadline = deadlines.for_partitions(self._script)
        for partition in self._stored.partitions:
            yield from self._of_leader(partition, deadline)
            # A replica that has diverged through a breach may be unable to follow.
            if self.is_led(partition) and partition not in self._findings.broken_logs:
                yield from self._of_followers(partition, deadline)

    def _of_leader(self, partition: str, deadline: float) -> Iterator[Duty]:
        """A hindered leader keeps its role for as long as it counts as live."""
        stored, state = self._stored, self._stored.partitions[partition]
        candidates = stored.awake.intersection(stored.names(state.isr or state.eligible or state.last_known))
        leader, ranked = stored.leader_of(partition), [(self.obstacles.of_replica(n, partition), n) for n in candidates]
        of_leader = self.obstacles.of_replica(leader, partition)
        for obstacle, name in sorted(ranked)[:1]:
            is_done = self.is_led(partition) and not of_leader
            obstacle = (of_leader if leader in stored.active else "") or obstacle
            complaint = f"{partition} has no leader, although {name} runs and may lead"
            yield Duty("partition-led", is_done, name, complaint, deadline, partition=partition, obstacle=obstacle)

    def _of_followers(self, partition: str, deadline: float) -> Iterator[Duty]:
        stored, leader = self._stored, self._stored.leader_of(partition)
        duty = partial(Duty, "isr-recovers", deadline=deadline, partition=partition)
        for name in sorted(stored.awake.intersection(stored.assignments.get(partition, []))):
            complaint = f"{name} runs, but is not in the ISR of {partition}"
            backlog = stored.logs[leader, partition].end - stored.logs[name, partition].end
            is_member = name in stored.names(stored.partitions[partition].isr)
            obstacle = self._obstacle_to_copying(name, partition) or self._overload.obstacle_to(name, partition)
            yield duty(is_member, name, complaint, backlog=backlog, obstacle=obstacle)

    def _obstacle_to_copying(self, follower: str, partition: str) -> str:
        obstacles, leader = self.obstacles, self._stored.leader_of(partition)
        of_replicas = obstacles.of_replica(leader, partition) or obstacles.of_replica(follower, partition)
        return of_replicas or obstacles.between(leader, follower)

    def obstacle_to_writes(self, partition: str) -> str:
        """Kafka creates a partition of its own topics only when it is needed, and may need every broker for that."""
        stored = self._stored
        if partition not in stored.partitions:
            return first(map(self.obstacles.of_server, stored.awake_brokers()))
        members = stored.names(stored.partitions[partition].isr)
        needed = members if self.takes_writes(partition) else stored.assignments.get(partition, [])
        return first(self._obstacle_to_copying(name, partition) for name in needed if name in stored.awake)

    def takes_writes(self, partition: str) -> bool:
        if partition not in self._stored.partitions:
            return False
        minimums = self._stored.settings.values(self._stored.leader_of(partition), partition, "min.insync.replicas")
        return self.is_led(partition) and len(self._stored.partitions[partition].isr) >= max(map(int, minimums))

    def is_available(self, topic: str) -> bool:
        partitions = self._stored.partitions_of(topic)
        return bool(partitions) and all(map(self.takes_writes, partitions))
