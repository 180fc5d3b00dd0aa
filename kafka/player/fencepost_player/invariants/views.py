"""Compares what the running servers answer, and which replicas they keep, with the committed metadata."""

from collections.abc import Iterator
from typing import NamedTuple

from fencepost_player import facts
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.obstacles import Obstacles, first
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import ZOOKEEPER, split_partition

NAMES = ["metadata-arrives", "controller-knows-cluster", "only-assigned-replicas"]
_NOTICE_OF_REGISTRATION = 1.0  # seconds, within which the controller may still take a returned broker for dead
# The codes of the duties.
NO_ANSWER, WRONG_METADATA, STRAY_REPLICA = "no-answer", "wrong-metadata", "stray-replica"
HEARTBEAT_REFUSED, CHANGE_REFUSED = "heartbeat-refused", "change-refused"
TOPIC_REMAINS = "topic-remains"


class _Flaw(NamedTuple):
    code: str
    complaint: str
    partition: str = ""


class ViewCheck:
    def __init__(self, stored: Stored, obstacles: Obstacles, findings: Findings) -> None:
        self._obstacles = obstacles
        self._stored, self._script, self._findings = stored, stored.script, findings
        self._brokers: dict[str, looks.BrokerView] = {}
        self._controllers: dict[str, looks.ControllerView] = {}
        self._folders: dict[str, list[str]] = {}
        self._refusals: dict[str, tuple[float, str]] = {}  # the last one of each broker's own heartbeats
        # In ZooKeeper mode, the controller tells a broker only once to delete a replica. By broker and partition:
        self._assigned = {(name, partition) for partition, names in stored.assignments.items() for name in names}
        self._removals: dict[tuple[str, str], tuple[float, str | None]] = {}  # the time, and the controller
        self._registered_at: dict[str, float] = {}
        self._untold: set[tuple[str, str]] = set()

    def check(self, new: list[facts.Fact]) -> None:
        for fact in new:
            if isinstance(fact, looks.BrokerView):
                self._brokers[fact.node] = fact
            elif isinstance(fact, looks.ControllerView):
                self._controllers[fact.node] = fact
            elif isinstance(fact, looks.ReplicaFolders):
                self._folders[fact.node] = fact.partitions
            elif isinstance(fact, looks.RecoveryAwaited):
                self._brokers, self._controllers, self._folders = {}, {}, {}
            elif isinstance(fact, looks.HeartbeatRefused):
                self._refusals[fact.node] = self._findings.now, fact.error
            elif isinstance(fact, facts.BrokerRegistered):
                self._registered_at[self._script.name_of(fact.broker)] = self._findings.now
            elif isinstance(fact, facts.TopicCreated):
                for number, replicas in (fact.assignment or {}).items():
                    self._note_assignment(f"{fact.topic}-{number}", self._stored.names(replicas))
            elif isinstance(fact, facts.AssignmentChanged) and not self._script.is_kraft:
                self._note_assignment(fact.partition, self._stored.names(fact.replicas))
        for (broker, partition), (t, controller) in list(self._removals.items()):
            if self._findings.now - t > deadlines.of_controller_request(self._script):
                del self._removals[broker, partition]
            elif not self._can_tell(controller, broker, partition, new):
                self._untold.add((broker, partition))

    def _note_assignment(self, partition: str, replicas: list[str]) -> None:
        for pair in {each for each in self._assigned if each[1] == partition and each[0] not in replicas}:
            self._assigned.remove(pair)
            self._untold.discard(pair)
            self._removals[pair] = self._findings.now, self._stored.controller
        self._assigned.update((name, partition) for name in replicas)

    def _can_tell(self, controller: str | None, broker: str, partition: str, new: list[facts.Fact]) -> bool:
        stored, ends = self._stored, {broker, controller}
        if controller != stored.controller or not ends <= stored.awake & stored.active:
            return False
        is_cut = any({*link} <= {*ends, ZOOKEEPER} for link in stored.conditions.links)
        is_slow = any(map(self._obstacles.of_disk, filter(None, ends))) or self._obstacles.of_folder(broker, partition)
        is_hit = any(isinstance(each, looks.FaultStruck) and ends.intersection(each.who) for each in new)
        is_new = self._findings.now - self._registered_at.get(broker, 0) < _NOTICE_OF_REGISTRATION
        return not (is_cut or is_slow or is_hit or is_new)

    def duties(self) -> Iterator[Duty]:
        """The stored metadata is complete."""
        deadline, controller = deadlines.for_metadata(self._script), self._stored.controller or ""

        def duty(invariant: str, node: str, flaws: Iterator[_Flaw], obstacle: str = "") -> Duty:
            obstacle = obstacle or self._obstacles.of_server(node)
            code, complaint, partition = _Flaw("", "") if obstacle else next(flaws, _Flaw("", ""))
            return Duty(invariant, not code, node, complaint, deadline, 0, code, partition, obstacle)

        yield duty("controller-knows-cluster", controller, self._refused_by(controller))
        for name in self._stored.awake_brokers():
            yield duty("metadata-arrives", name, self._errors_of(name))
            yield duty("only-assigned-replicas", name, self._strays_of(name))
            if self._can_finish_deletions():
                yield duty("requests-take-effect", name, self._remains_on(name), self._obstacle_to_deletions())

    def misleads(self, broker: str, partitions: list[str]) -> bool:
        """Whether the broker's last answer has named another leader than the committed one."""
        view, states = self._brokers.get(broker), self._stored.partitions
        return view is not None and any(view.leaders.get(p, -1) != states[p].leader for p in partitions if p in states)

    def _obstacle_to_deletions(self) -> str:
        stored, obstacles = self._stored, self._obstacles
        deleted = (each for each in stored.assignments if split_partition(each)[0] in stored.deleted_topics)
        replicas = ((name, each) for each in deleted for name in stored.assignments[each])
        return "" if self._script.is_kraft else first(obstacles.of_replica(*each) for each in replicas)

    def _usable_folders(self, broker: str) -> list[str]:
        return [each for each in self._folders.get(broker, []) if not self._obstacles.of_folder(broker, each)]

    def _can_finish_deletions(self) -> bool:
        """In ZooKeeper mode, a deletion waits for every replica."""
        stored, brokers = self._stored, (each.name for each in self._script.servers if each.is_broker)
        return bool(stored.deleted_topics) and (self._script.is_kraft or stored.awake.issuperset(brokers))

    def _remains_on(self, broker: str) -> Iterator[_Flaw]:
        deleted = self._stored.deleted_topics
        for topic in sorted(deleted.intersection(self._brokers[broker].topics)) if broker in self._brokers else []:
            yield _Flaw(TOPIC_REMAINS, f"{broker} reports the deleted topic {topic}", f"{topic}-0")
        for partition in self._usable_folders(broker):
            if split_partition(partition)[0] in deleted and (broker, partition) not in self._untold:
                yield _Flaw(TOPIC_REMAINS, f"{broker} keeps its replica of the deleted {partition}", partition)

    def _refused_by(self, controller: str) -> Iterator[_Flaw]:
        view = self._controllers.get(controller, looks.ControllerView(controller, {}, {}))
        for broker in self._obstacles.free_brokers() if self._script.is_kraft else []:
            t, error = self._refusals.get(broker, (0.0, ""))
            is_refused = self._findings.now - t <= 2 * deadlines.of_heartbeat(self._script)
            if (answer := error if is_refused else view.heartbeats.get(broker, "nothing")) != "NONE":
                what = f"the controller {controller} answers a heartbeat of {broker} with {answer}"
                yield _Flaw(HEARTBEAT_REFUSED, what)
        for topic in sorted(self._stored.topics):
            if (answer := view.topics.get(topic, "nothing")) != "NONE":
                what = f"the controller {controller} answers a valid change of the topic {topic} with {answer}"
                yield _Flaw(CHANGE_REFUSED, what)

    def _errors_of(self, broker: str) -> Iterator[_Flaw]:
        stored, view = self._stored, self._brokers.get(broker)
        if view is None:
            yield _Flaw(NO_ANSWER, f"{broker} does not answer a request for metadata")
            return
        comparisons = [
            ("the brokers", "", stored.names(view.brokers), [*stored.active]),
            ("the topics", "", [*{*view.topics} - stored.deleted_topics], [*stored.topics]),
        ]
        for partition, state in stored.partitions.items():
            leaders = stored.names([view.leaders.get(partition, -1)]), stored.names([state.leader])
            comparisons.append((f"the leader of {partition}", partition, *leaders))
            isrs = stored.names(view.isrs.get(partition)), stored.names(state.isr)
            comparisons.append((f"the ISR of {partition}", partition, *isrs))
        for subject, partition, reported, committed in comparisons:
            differing = {*reported} ^ {*committed}  # a hindered server may come and go for ever
            if not all(self._is_hindered(name, partition) for name in differing):
                found, wanted = (" ".join(sorted(each)) or "none" for each in (reported, committed))
                what = f"{broker} reports {subject} as {found}, but the committed metadata has {wanted}"
                yield _Flaw(WRONG_METADATA, what, partition)

    def _is_hindered(self, name: str, partition: str) -> bool:
        """A broker whose session has expired for good is not: all others must know that."""
        obstacles = self._obstacles
        if name not in self._stored.awake or obstacles.is_expelled(name):
            return False
        if not partition:
            return bool(obstacles.of_server(name))
        return bool(obstacles.of_server(name) or obstacles.between(name, self._stored.leader_of(partition)))

    def _strays_of(self, broker: str) -> Iterator[_Flaw]:
        if broker not in self._folders:
            yield _Flaw(NO_ANSWER, f"the replicas of {broker} are not known")
        for partition in self._usable_folders(broker):
            if split_partition(partition)[0] in self._stored.deleted_topics:
                continue
            if broker not in self._stored.assignments.get(partition, []) and (broker, partition) not in self._untold:
                what = f"{broker} keeps a replica of {partition}, which is not assigned to it"
                yield _Flaw(STRAY_REPLICA, what, partition)
