"""Says which lasting fault stands in the way of a server or of a replica.

Each answer names that fault, as in "the cut of b4", and is empty if there is none. TCP needs both directions of a link,
so a fault of one direction counts for both. A process that is down or paused has no obstacle, because it has no duty.
"""

from collections.abc import Iterable
from itertools import combinations

from fencepost_player.facts import ControllerElected, Fact, LeaderChange
from fencepost_player.invariants.directory_state import DirectoryState
from fencepost_player.invariants.looks import Conditions, FaultStruck, ProcessStarted
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import ZOOKEEPER

_Link = frozenset[str]
_METADATA_DIRECTORY = 1


def first(obstacles: Iterable[str]) -> str:
    return next(filter(None, obstacles), "")


def _words_for(fault: FaultStruck) -> str:
    few, many = (" ".join(side) for side in sorted((fault.sources, fault.to), key=len))
    is_short = max(len(fault.sources), len(fault.to)) <= 2
    return f"the {fault.what} between {few} and {many}" if is_short else f"the {fault.what} of {few}"


class Obstacles:
    def __init__(self, stored: Stored, directories: DirectoryState) -> None:
        self._stored, self._script, self._directories = stored, stored.script, directories
        self._links: dict[_Link, str] = {}
        self._delayed: set[_Link] = set()  # the other impaired links are cut
        self._slow: dict[str, str] = {}  # what slows each server down; the other Conditions.slow_disks hang
        self._stopping: set[str] = set()
        self._elections = 0  # since the conditions last changed
        self.electors: list[str] = []  # they have to choose the controller: voters, or brokers in ZooKeeper mode
        self.to_controller = ""  # it is an obstacle to every server

    def note(self, facts: list[Fact]) -> None:
        """`Stored` and `DirectoryState` have these facts already."""
        for fact in facts:
            if isinstance(fact, FaultStruck):
                self._note_fault(fact)
            elif isinstance(fact, ProcessStarted):
                self._stopping.discard(fact.node)
            elif isinstance(fact, (LeaderChange, ControllerElected)):
                self._elections += 1
            elif isinstance(fact, Conditions):
                self._elections = 0
        if any(isinstance(fact, (FaultStruck, Conditions)) for fact in facts):
            self._keep_lasting(self._stored.conditions)
        if self._script.is_kraft:
            self._judge_quorum()
        else:
            self._judge_zookeeper()

    def _note_fault(self, fault: FaultStruck) -> None:
        if fault.what in ("cut", "delay"):
            links = [frozenset((a, b)) for a in fault.sources for b in fault.to if a != b]
            self._links = dict.fromkeys(links, _words_for(fault)) | self._links
            self._delayed.update(links if fault.what == "delay" else ())
        elif fault.what in ("slow_disk", "hold_thread"):
            self._slow |= dict.fromkeys(fault.who, "slow disk" if fault.what == "slow_disk" else "held thread")
        elif fault.what == "stop":
            self._stopping.update(fault.who)

    def _keep_lasting(self, now: Conditions) -> None:
        links = {frozenset(each): f"the cut between {' and '.join(sorted(each))}" for each in now.links}
        self._links = {link: self._links.get(link, words) for link, words in links.items()}
        self._delayed.intersection_update(links)
        self._slow = {name: cause for name, cause in self._slow.items() if name in now.slow_disks}

    def between(self, one: str, other: str) -> str:
        return self._links.get(frozenset((one, other)), "")

    def among(self, nodes: Iterable[str]) -> str:
        return first(self.between(*pair) for pair in combinations(nodes, 2)) if self._links else ""

    def is_cut(self, one: str, other: str) -> bool:
        """Nothing arrives, which is easier on Kafka than a message that arrives late."""
        return bool(self.between(one, other)) and frozenset((one, other)) not in self._delayed

    def of_disk(self, name: str) -> str:
        """A failed or full directory counts only if the server cannot go on without it."""
        stored = self._stored
        if name not in stored.awake:
            return ""
        if name in stored.conditions.slow_disks:
            return f"the {self._slow.get(name, 'hanging disk')} of {name}"
        if name not in stored.conditions.failed_disks:
            return ""
        failed = self._directories.impaired.get(name, set())
        has_spare = 0 < len(failed) < self._script.log_directories
        keeps_metadata = not (self._script.is_kraft and _METADATA_DIRECTORY in failed)
        return "" if has_spare and keeps_metadata else f"the failed disk of {name}"

    def _judge_quorum(self) -> None:
        """A voter can disturb the elections for ever, unless it cannot write its vote, or cannot reach the majority."""
        stored, controller, voters = self._stored, self._stored.controller or "", self._stored.awake_voters()
        self.electors = voters
        self.to_controller = "" if stored.can_have_controller() else "the lost majority of voters"
        if self.to_controller or not stored.is_impaired():
            return

        def reached_by(voter: str) -> list[str]:
            return [name for name in sound if not self.between(voter, name)]

        sound, majority = [name for name in voters if not self.of_disk(name)], len(stored.voters) // 2 + 1
        self.electors = core = max(map(reached_by, sound), key=len, default=[])
        outsiders = (name for name in voters if name not in core and (name in sound or name in self._slow))
        rivals = [name for name in outsiders if not all(self.is_cut(name, each) for each in core)]
        self.to_controller = self.of_disk(controller)
        if len(core) < majority or self.among(core) or rivals:
            self.electors = reached_by(controller)
            if not (controller in sound and len(self.electors) >= majority and self._keeps_role(controller)):
                self.to_controller = self.among(voters) or first(map(self.of_disk, voters))

    def _keeps_role(self, leader: str) -> bool:
        """One election is the answer to a fault. A second one may begin an endless series."""
        return self._elections <= 1 and all(self._follows(name, leader) for name in self.electors)

    def _follows(self, name: str, leader: str) -> bool:
        state = self._stored.quorum_states.get(name)
        return state is not None and self._script.name_of(state.leader) == leader

    def _judge_zookeeper(self) -> None:
        """Any broker that reaches ZooKeeper can take the role, however slowly it works."""
        stored, brokers = self._stored, self._stored.awake_brokers()
        of_brokers = {name: self.of_disk(name) or self.between(name, ZOOKEEPER) for name in brokers}
        self.electors = [name for name in brokers if not of_brokers[name]]
        rivals = {name: each for name, each in of_brokers.items() if not self.is_cut(name, ZOOKEEPER)}
        self.to_controller = (
            (self.of_disk(ZOOKEEPER) if stored.can_have_controller() else "the outage of ZooKeeper")
            or ("" if self.electors else first(of_brokers.values()) or "the outage of all brokers")
            or rivals.get(stored.controller or "", "")
            or first(rivals.values() if self._elections > 1 else ())
        )

    def is_expelled(self, broker: str) -> bool:
        """Whether the broker's session has to expire."""
        return self.is_cut(broker, (self._stored.controller or "") if self._script.is_kraft else ZOOKEEPER)

    def of_server(self, name: str) -> str:
        """What keeps the server from working, or from learning the committed metadata."""
        if self.to_controller or name not in self._stored.awake or not self._stored.is_impaired():
            return self.to_controller
        # A controlled shutdown waits until all live brokers know the new leaders.
        awaited = sorted(self._stored.active & self._stored.awake) if name in self._stopping else []
        return first(self.of_disk(each) or self._to_metadata(each) for each in (name, *awaited))

    def free_brokers(self) -> list[str]:
        return [name for name in self._stored.awake_brokers() if not self.of_server(name)]

    def _to_metadata(self, name: str) -> str:
        stored, controller = self._stored, self._stored.controller or ""
        if not self._script.is_kraft:
            return self.between(name, ZOOKEEPER) or self.between(name, controller)
        # A voter that has lost the leader can keep a server in another epoch.
        is_astray = name not in stored.voters and not self._follows(name, controller)
        voters = (each for each in stored.voters if is_astray and each in stored.awake and not self.is_cut(name, each))
        guides = [each.name for each in self._script.servers if each.bootstrap and each.name in stored.awake]
        to_guides = [self.between(name, each) or self.of_disk(each) for each in guides]
        return (
            self.between(name, controller)
            or first(self.between(each, controller) for each in voters)
            or first(to_guides if self._script.has_dynamic_quorum and all(to_guides) else ())
        )

    def of_replica(self, broker: str, partition: str) -> str:
        return self.of_server(broker) or self.of_folder(broker, partition)

    def of_folder(self, broker: str, partition: str) -> str:
        """A broker with a failed directory may be unable to create a replica, which it suspects to be there."""
        if broker not in self._stored.awake or not (failed := self._directories.impaired.get(broker)):
            return ""
        hit = failed.intersection(self._directories.copies_of(broker, partition) or failed)
        return f"the fault of directory {min(hit)} of {broker}" if hit else ""

    def of_cluster(self) -> str:
        """Any obstacle to a server or a replica."""
        stored = self._stored
        if not stored.is_impaired():
            return ""
        folders = (
            self.of_folder(name, each) for each in stored.partitions for name in stored.assignments.get(each, [])
        )
        return self.among(self._script.processes) or first(map(self.of_disk, self._script.processes)) or first(folders)
