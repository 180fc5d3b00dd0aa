"""Draws one fault that fits the cluster's present state. No rule here may aim at a known bug.

Every list that a draw chooses from has a fixed order, because the order of a set differs between Python processes.
"""

import random
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import NamedTuple

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.faults.table import Faults
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import (
    OFFSETS_TOPIC,
    PROCESS_FAULTS,
    TRANSACTIONS_TOPIC,
    ZOOKEEPER,
    Search,
    Step,
    Target,
    Topic,
)
from fencepost_player.search.drawn_operations import OperationDraw, has_wide_workload

_NEW_TOPICS = 4  # of one play, at most
_LONGEST_FAULT_MS = 90_000
_AT_PLACES = {"hold_thread": 9, "crash": 3, "power_loss": 3, "fail_io": 5, "cut": 2}  # with their weights


def targets_of(names: list[str]) -> list[Target]:
    return [Target(name) for name in names]


class FaultDraw:
    """Each method that takes a kind returns steps for one instant, or none if the kind has nothing to change now."""

    _may_lose_records = True  # through a disk that a server does not keep, or through an unclean election

    def __init__(self, cluster: Cluster, faults: Faults, stored: Stored, search: Search, rng: random.Random) -> None:
        self._script, self._servers, self._state = cluster.script, cluster.servers, cluster.state
        self._faults, self._stored, self._search, self._rng = faults, stored, search, rng
        self._brokers = [each.name for each in self._script.servers if each.is_broker]
        self._controllers = [each.name for each in self._script.servers if each.is_controller] or [ZOOKEEPER]
        self._topics = [each for each in self._script.own_topics if each.at_boot]
        self.is_wide = has_wide_workload(self._script)
        self.operations = OperationDraw(cluster, search, rng)
        self.new_topics: list[Topic] = []
        self._subjects: list[str] = []
        self._partition = ""

    def begin_episode(self) -> None:
        """The faults of an episode mostly concern one partition, so that they interact."""
        used = {TRANSACTIONS_TOPIC, *self._script.written_topics, *(each.topic for each in self._script.clients)}
        self.operations.reassigned.clear()
        if self._topics:
            weights = [4 if each.name in used else 1 for each in self._topics]
            (topic,) = self._rng.choices(self._topics, weights)
            self._partition = f"{topic.name}-{self._rng.randrange(len(topic.assignment))}"

    def aim_at(self, partition: str) -> None:
        self._partition = partition

    def _is_in_scenario(self) -> bool:
        """An operator's request can name only a partition that the saved scenario has."""
        declared = (f"{t.name}-{n}" for t in self._topics for n in range(len(t.assignment)))
        return self._partition in declared and self._partition in self._state.partitions

    def draw(self, kind: str, subjects: list[str]) -> list[Step]:
        """`subjects` are the nodes of the event that the fault follows."""
        self._subjects = subjects
        return DRAWN[kind].draw(self, kind)

    def timeout_ms(self) -> int:
        """One of the times after which a node gives another up."""
        server = self._script.servers[0]
        seconds = [deadlines.of_session(self._script), deadlines.of_server(server, "replica.lag.time.max.ms")]
        if self._script.is_kraft:
            seconds.append(1.5 * deadlines.of_server(server, "controller.quorum.fetch.timeout.ms"))
        return round(1000 * self._rng.choice(seconds))

    def _chance(self, percent: int) -> bool:
        return self._rng.randrange(100) < percent

    def _length_ms(self) -> int:
        """A fault ends unnoticed, about when a timeout expires, or after the cluster has reacted."""
        least, most = self._rng.choice([(1, 15), (15, 70), (70, 150), (70, 150), (150, 240)])
        percent = self._rng.randint(least, most)
        return min(max(self.timeout_ms() * percent // 100, 1), _LONGEST_FAULT_MS)

    def _role(self, role: str) -> list[str]:
        return self._state.resolve([Target(role=role, partition=self._partition)]) if self._partition else []

    def _choose(self, fitting: list[str]) -> list[str]:
        """Returns one node, and prefers those with a role."""
        roles = [self._role("leader"), self._role("followers"), [self._state.controller or ""], self._controllers]
        own = self._preferred_clients()
        groups = [[name for name in each if name in fitting] for each in [self._subjects, *roles, fitting, own]]
        weights = [weight * bool(group) for weight, group in zip([16, 3, 2, 3, 1, 2, 6], groups, strict=False)]
        if not fitting:
            return []
        (group,) = self._rng.choices(groups, weights)
        return [self._rng.choice(group)]

    def _preferred_clients(self) -> list[str]:
        return [each.name for each in self._script.clients if self.is_wide]

    def _clients_to_hit(self, kind: str) -> list[str]:
        hits_clients = kind in PROCESS_FAULTS and (kind != "stop" or self.is_wide)
        return [each.name for each in self._script.clients if hits_clients and each.can_restart]

    def _is_free(self, name: str) -> bool:
        if self._faults.processes.holds.kinds_on(name):
            return False
        servers = self._servers
        is_sound = servers.is_awake(name) and not servers.is_stopping(name) and not servers.has_failed_disk(name)
        return is_sound or name not in self._script.processes

    def _can_hit(self, kind: str, name: str) -> bool:
        if kind in ("fail_directory", "fill_disk"):
            has_several = name in self._brokers and self._script.log_directories > 1
            return has_several or (
                kind == "fill_disk" and name != ZOOKEEPER and not self._script.server(name).ephemeral
            )
        if name == ZOOKEEPER:  # the judge reads the metadata from its disk, and cannot tell what is synced there
            return kind in ("crash", "pause")
        # Raft guarantees nothing once a voter has lost its disk.
        server = self._script.server(name)
        loses_disk = kind == "wipe" or (server.ephemeral and kind not in ("pause", "slow_disk", "hang_disk"))
        return not (loses_disk and (server.is_controller or not self._may_lose_records))

    def hit_nodes(self, kind: str) -> list[Step]:
        names = [name for name in self._script.processes if self._can_hit(kind, name)]
        names += self._clients_to_hit(kind)
        fitting = [
            name for name in names if self._is_free(name) or (kind == "crash" and self._servers.is_stopping(name))
        ]
        who = self._choose(fitting)
        if self._chance(12) and kind != "wipe":
            group = self._rng.choice([self._role("isr"), self._role("followers"), self._controllers, fitting[:2]])
            who = [name for name in group if name in fitting]
        by_us = self._rng.choice([5, 50, 300]) * 1000 if kind == "slow_disk" else 0
        steps = [Step(kind, "", who=[Target(name)], for_ms=self._length_ms(), by_us=by_us) for name in who]
        if kind in ("fail_directory", "fill_disk"):
            return [replace(each, directory=self._directory(kind, each.who[0].node or "")) for each in steps]
        if kind in ("crash", "stop") and len(who) == 1 and self._can_stay_down(who[0]) and self._chance(25):
            return [replace(steps[0], for_ms=None)]
        return steps

    def at_place(self, node: str, can_fail_io: bool, may_kill: bool) -> Step:
        """The caller adds the place. A thread has stopped there, so there must be a step."""
        is_alive = self._is_free(node) or self._servers.is_stopping(node)
        fits = {
            "crash": may_kill and is_alive and self._can_hit("crash", node),
            "power_loss": may_kill and self._is_free(node) and self._can_hit("power_loss", node),
            "fail_io": can_fail_io and is_alive and self._can_hit("fail_disk", node),
        }
        (kind,) = self._rng.choices([*_AT_PLACES], [weight * fits.get(k, True) for k, weight in _AT_PLACES.items()])
        others = [name for name in self._script.processes if name != node]
        if kind == "cut" and (side := [name for name in self._other_side(others) if name != node]):
            return Step(kind, "", sources=[Target(node)], to=targets_of(side), for_ms=self._length_ms())
        if kind == "fail_io":
            return Step(kind, "", who=[Target(node)])
        if kind in ("crash", "power_loss"):
            return Step(kind, "", who=[Target(node)], for_ms=self._length_ms())
        # A short hold lets only the server's other threads pass, and a long one the cluster's reaction too.
        length_ms = self._rng.randint(1, self._rng.choice([10, 500])) if self._chance(35) else self._length_ms()
        return Step("hold_thread", "", who=[Target(node)], for_ms=length_ms)

    def fail_over(self) -> list[Step]:
        """Takes the leader of the episode's partition away, until the cluster has given it up."""
        kind = self._rng.choice(["crash", "crash", "stop", "stop", "power_loss", "pause"])
        leaders = [name for name in self._role("leader") if self._is_free(name) and self._can_hit(kind, name)]
        percent = self._rng.randint(10, 60) if kind == "stop" else self._rng.randint(120, 170)
        length_ms = min(round(deadlines.of_session(self._script) * 10 * percent), _LONGEST_FAULT_MS)
        return [Step(kind, "", who=[Target(name)], for_ms=max(length_ms, 1)) for name in leaders]

    def lose_answers(self, length_ms: int) -> list[Step]:
        """The leader of the episode's partition still gets the clients' requests."""
        sources, to = targets_of(self._role("leader")), targets_of(self._all_clients())
        return [Step("cut", "", sources=sources, to=to, one_way=True, for_ms=length_ms)] if sources and to else []

    def restart_readers(self) -> list[Step]:
        readers = [each.name for each in self._script.consumers if self._is_free(each.name)]
        kind, length_ms = self._rng.choice(["crash", "stop"]), self._rng.randint(100, 2000)
        return [
            Step(kind, "", who=[Target(name)], for_ms=length_ms) for name in self._rng.sample(readers, len(readers))
        ]

    def _directory(self, kind: str, server: str) -> int:
        """A broker exits with its first directory, so the others are more likely. 0 fills all directories."""
        others = [*range(2, self._script.log_directories + 1)] if server in self._brokers else []
        return self._rng.choice([1 if kind == "fail_directory" else 0, *others, *others])

    def _can_stay_down(self, name: str) -> bool:
        """The others must then recover without this node."""
        voters = self._stored.voters
        is_needed = name == ZOOKEEPER or (name in voters and len(voters) < 3) or name not in self._script.processes
        return not is_needed and all(map(self._is_free, self._script.processes))

    def end_early(self, kind: str) -> list[Step]:
        if kind == "heal":
            links = sorted(self._faults.links.impaired())
            chosen = [self._rng.choice(links)] if links else []
            return [Step(kind, "", sources=[Target(a)], to=[Target(b)]) for a, b in chosen]
        holds = self._faults.processes.holds
        held = [
            name
            for name in self._script.processes
            if holds.kinds_on(name) == {"pause" if kind == "resume" else "crash"}
        ]
        return [Step(kind, "", who=[Target(name)]) for name in self._choose(held)]

    def impair_links(self, kind: str) -> list[Step]:
        servers = self._script.processes
        side = self._choose(servers)
        others = [name for name in servers if name not in side]
        if len(others) > 1 and self._chance(15):
            side += self._choose(others)
        group = self._other_side(others)
        sides = [side, [name for name in group if name not in side]]
        is_one_way = kind != "reset" and self._chance(30)
        if is_one_way:
            self._rng.shuffle(sides)
        by_us = self._rng.choice([20, 100, 400, 1200]) * 1000 if kind == "delay" else 0
        step = Step(kind, "", sources=targets_of(sides[0]), to=targets_of(sides[1]), one_way=is_one_way, by_us=by_us)
        return [replace(step, for_ms=None if kind == "reset" else self._length_ms())] if all(sides) else []

    def _all_clients(self) -> list[str]:
        return [*(each.name for each in self._script.clients), *self._script.instances]

    def _other_side(self, others: list[str]) -> list[str]:
        one, clients = self._choose(others), self._all_clients()
        replicas = [*self._role("leader"), *self._role("followers")]
        control = [*self._controllers, *([] if self._script.is_kraft else self._role("controller"))]
        return self._rng.choice(
            [one, one, others, others, others + clients, replicas, replicas, self._controllers, control, clients]
        )

    def elect(self, kind: str) -> list[Step]:
        if not self._is_in_scenario() or self._role("leader") == self._state.assignments[self._partition][:1]:
            return []
        is_unclean = not self._role("leader") and "unclean.leader.election.enable" not in self._search.fixed_keys
        is_unclean &= self._may_lose_records
        return [Step(kind, "", partition=self._partition, unclean=is_unclean and self._chance(50))]

    def _replicas(self) -> list[int]:
        count = min(self._rng.choice([2, 3, 3]), len(self._brokers))
        return [self._script.server(name).id for name in self._rng.sample(self._brokers, count)]

    def reassign(self, kind: str) -> list[Step]:
        if not self._is_in_scenario():
            return []
        self.operations.reassigned.append(self._partition)
        return [Step(kind, "", partition=self._partition, replicas=self._replicas())]

    def operate(self, kind: str) -> list[Step]:
        draw: Callable[[str, str], list[Step]] = getattr(self.operations, kind)
        return draw(kind, self._partition) if self._is_in_scenario() else []

    def create_topic(self, kind: str) -> list[Step]:
        name = f"new{len(self._script.topics)}"
        if len(self.new_topics) >= _NEW_TOPICS or any(each.name == name for each in self._script.topics):
            return []
        self.new_topics.append(Topic(name, [self._replicas()], {}, at_boot=False))
        self._script.topics.append(self.new_topics[-1])
        return [Step(kind, "", topic=name)]

    def alter_config(self, kind: str) -> list[Step]:
        key, values = ("min.insync.replicas", ["1", "2"])
        if self._chance(15):
            key, values = "unclean.leader.election.enable", ["true", "false"]
        topic = self._partition.rpartition("-")[0]
        if key in self._search.fixed_keys or topic in ("", OFFSETS_TOPIC, TRANSACTIONS_TOPIC) or len(self._brokers) < 2:
            return []
        return [Step(kind, "", topic=topic, config={key: self._rng.choice(values)})]

    def change_voters(self, kind: str) -> list[Step]:
        """A server finds the leader only through its bootstrap servers, so those stay unless all are such servers."""
        voters, are_all_known = self._stored.voters, all(s.bootstrap for s in self._script.servers if s.is_controller)
        if not self._script.has_dynamic_quorum:
            return []
        fitting = [name for name in self._controllers if name not in voters]
        if kind == "remove_voter":
            fitting = [name for name in voters if are_all_known or not self._script.server(name).bootstrap]
            fitting = fitting if len(voters) >= max(len(self._controllers) - 1, 2) else []
        return [Step(kind, "", who=[Target(name)]) for name in self._choose(fitting)]

    def ask_zookeeper(self, kind: str) -> list[Step]:
        if self._script.is_kraft or not self._servers.is_awake(ZOOKEEPER):
            return []
        if kind == "move_controller":
            return [Step(kind, "")]
        return [Step(kind, "", who=[Target(name)]) for name in self._choose(sorted(self._state.registered))]


class Drawn(NamedTuple):
    draw: Callable[[FaultDraw, str], list[Step]]
    percent: int  # of the plays have this kind
    weight: int  # within such a play
    is_wide: bool = False  # only a play with a wide workload has this kind


# Every kind of faults/table.py has a row, except the upgrade and the faults that need a place.
DRAWN: Mapping[str, Drawn] = {
    "crash": Drawn(FaultDraw.hit_nodes, 70, 4),
    "stop": Drawn(FaultDraw.hit_nodes, 55, 3),
    "pause": Drawn(FaultDraw.hit_nodes, 65, 4),
    "power_loss": Drawn(FaultDraw.hit_nodes, 40, 3),
    "wipe": Drawn(FaultDraw.hit_nodes, 25, 1),
    "fail_disk": Drawn(FaultDraw.hit_nodes, 25, 1),
    "slow_disk": Drawn(FaultDraw.hit_nodes, 40, 2),
    "hang_disk": Drawn(FaultDraw.hit_nodes, 30, 2),
    "start": Drawn(FaultDraw.end_early, 50, 2),
    "resume": Drawn(FaultDraw.end_early, 50, 2),
    "heal": Drawn(FaultDraw.end_early, 50, 2),
    "cut": Drawn(FaultDraw.impair_links, 85, 8),
    "delay": Drawn(FaultDraw.impair_links, 50, 3),
    "reset": Drawn(FaultDraw.impair_links, 40, 2),
    "elect": Drawn(FaultDraw.elect, 70, 4),
    "reassign": Drawn(FaultDraw.reassign, 60, 4),
    "create_topic": Drawn(FaultDraw.create_topic, 30, 1),
    "alter_config": Drawn(FaultDraw.alter_config, 30, 2),
    "add_voter": Drawn(FaultDraw.change_voters, 100, 3),
    "remove_voter": Drawn(FaultDraw.change_voters, 70, 2),
    "move_controller": Drawn(FaultDraw.ask_zookeeper, 60, 2),
    "expire_session": Drawn(FaultDraw.ask_zookeeper, 60, 2),
    "fail_directory": Drawn(FaultDraw.hit_nodes, 85, 5, is_wide=True),
    "fill_disk": Drawn(FaultDraw.hit_nodes, 40, 2, is_wide=True),
    "move_replica": Drawn(FaultDraw.operate, 85, 6, is_wide=True),
    "cancel_reassignment": Drawn(FaultDraw.operate, 60, 6, is_wide=True),
    "delete_records": Drawn(FaultDraw.operate, 45, 3, is_wide=True),
    "delete_topic": Drawn(FaultDraw.operate, 25, 1, is_wide=True),
    "add_partitions": Drawn(FaultDraw.operate, 30, 1, is_wide=True),
    "alter_broker_config": Drawn(FaultDraw.operate, 40, 2, is_wide=True),
}
