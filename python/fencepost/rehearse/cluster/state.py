"""The state of the running cluster, as its facts tell it. Targets by role and triggers are resolved against it."""

from __future__ import annotations

import math
from dataclasses import dataclass, field

from fencepost.rehearse.cluster.settings import data_folder
from fencepost.rehearse.facts import Fact
from fencepost.rehearse.kafka_files.record_batches import LogTail
from fencepost.rehearse.script import Script, Target


@dataclass(frozen=True)
class Partition:
    leader: str | None
    isr: list[str]


@dataclass
class State:
    """Nodes appear by name."""

    script: Script
    partitions: dict[str, Partition] = field(default_factory=dict)
    assignments: dict[str, list[str]] = field(default_factory=dict)
    registered: set[str] = field(default_factory=set)  # in KRaft mode: and not fenced
    holder: str | None = None  # of /controller
    running: set[str] = field(default_factory=set)
    # What running processes believe:
    started: set[str] = field(default_factory=set)
    controllers: dict[str, int] = field(default_factory=dict)  # the epoch of each that believes that it is controller
    quorum_members: set[str] = field(default_factory=set)
    roles: dict[tuple[str, str], str] = field(default_factory=dict)  # by broker and partition

    def __post_init__(self) -> None:
        self._tails: dict[tuple[str, str], LogTail] = {}
        for topic in self.script.topics:
            for number, replicas in enumerate(topic.assignment):
                self.assignments[f"{topic.name}-{number}"] = self._names(replicas)

    def _names(self, node_ids: list[int]) -> list[str]:
        return [self.script.name_of(node_id) for node_id in node_ids]

    @property
    def controller(self) -> str | None:
        """In KRaft mode the leader of the quorum. If several nodes believe that they lead, the newest epoch counts."""
        if not self.script.is_kraft:
            return self.holder
        believers = dict(self.controllers)  # the threads of operator_requests.py read this property too
        return max(believers, key=believers.__getitem__, default=None)

    def log_end_offset(self, broker: str, partition: str) -> int:
        """Looks at the broker's disk."""
        log = self._tails.setdefault((broker, partition), LogTail(data_folder(broker) / partition)).read(math.inf)
        return log[-1].end_offset if log else 0

    def apply(self, fact: Fact) -> None:
        if "node" in fact:
            self._apply_belief(fact["node"], fact)
            return
        kind, broker = fact["fact"], self.script.name_of(fact.get("broker", -1))
        if kind == "partition_state":
            leader = None if fact["leader"] < 0 else self.script.name_of(fact["leader"])
            self.partitions[fact["partition"]] = Partition(leader, self._names(fact["isr"]))
        elif kind == "assignment_changed":
            self.assignments[fact["partition"]] = self._names(fact["replicas"])
        elif kind in ("controller_elected", "controller_vacated"):
            self.holder = broker if kind == "controller_elected" else None
        elif kind == "broker_unregistered" or fact.get("fenced"):
            self.registered.discard(broker)
        elif kind == "broker_registered" or "fenced" in fact:
            self.registered.add(broker)

    def _apply_belief(self, node: str, fact: Fact) -> None:
        kind = fact["fact"]
        if kind == "started":
            self.started.add(node)
        elif kind in ("became_leader", "became_follower"):
            self.roles[node, fact["partition"]] = kind.removeprefix("became_")
        elif kind == "believes_controller" or fact.get("role") == "leader":
            self.controllers[node] = fact["epoch"]
        elif kind in ("controller_resigned", "raft"):
            self.controllers.pop(node, None)
        if kind == "raft":
            self.quorum_members.add(node)

    def set_running(self, running: set[str]) -> None:
        """What the other processes believed ended with them."""
        self.running = running
        self.started &= running
        self.quorum_members &= running
        self.controllers = {name: epoch for name, epoch in self.controllers.items() if name in running}
        self.roles = {key: role for key, role in self.roles.items() if key[0] in running}

    def _nodes_of(self, target: Target) -> list[str | None]:
        partition = self.partitions.get(target.partition, Partition(None, []))
        if target.role == "controller":
            return [self.controller]
        if target.role == "leader":
            return [partition.leader]
        if target.role == "follower":
            return [next((name for name in partition.isr if name != partition.leader), None)]
        if target.role == "followers":
            return [name for name in self.assignments[target.partition] if name != partition.leader]
        if target.role == "isr":
            return [*partition.isr]
        if target.role == "replica":
            return [*self.assignments[target.partition][target.rank : target.rank + 1]]
        return [target.node]

    def resolve(self, targets: list[Target]) -> list[str]:
        """A role that nobody has gives no node."""
        return list(dict.fromkeys(name for target in targets for name in self._nodes_of(target) if name is not None))
