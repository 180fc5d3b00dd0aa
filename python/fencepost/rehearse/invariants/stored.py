"""What the disks hold and which processes run, at the current look."""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from typing import NamedTuple

from fencepost.rehearse.facts import Row
from fencepost.rehearse.script import Script, split_partition


class Entry(NamedTuple):
    epoch: int
    content: str


@dataclass
class Log:
    start: int = 0
    entries: dict[int, Entry] = field(default_factory=dict)  # by offset, ascending
    contents: Counter[str] = field(default_factory=Counter)
    removed: dict[int, Entry] = field(default_factory=dict)  # by the last change

    def apply(self, change: Row) -> None:
        self.start = change["start"]
        self.removed = {offset: self.entries.pop(offset) for offset in change["removed"] if offset in self.entries}
        self.contents.subtract(entry.content for entry in self.removed.values())
        for offset, epoch, content in change["appended"]:
            self.entries[offset] = Entry(epoch, content)
            self.contents[content] += 1

    def last_before(self, epoch: int) -> tuple[int, int] | None:
        """The epoch and offset of the last record of an earlier epoch."""
        return next(
            ((each.epoch, offset) for offset, each in reversed(self.entries.items()) if each.epoch < epoch), None
        )


@dataclass
class Stored:
    """Nodes appear by name, except within facts."""

    script: Script
    logs: defaultdict[tuple[str, str], Log] = field(default_factory=lambda: defaultdict(Log))  # by node and name
    quorum_states: dict[str, Row] = field(default_factory=dict)
    partitions: dict[str, Row] = field(default_factory=dict)  # the last committed partition_state
    assignments: dict[str, list[str]] = field(default_factory=dict)
    active: set[str] = field(default_factory=set)  # registered, and neither fenced nor shutting down
    holder: str | None = None  # of /controller
    awake: set[str] = field(default_factory=set)  # the servers and consumers that run, and are not paused
    voters: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.voters = [server.name for server in self.script.servers if server.voter]
        for topic in self.script.topics:
            self.assignments.update({f"{topic.name}-{n}": self.names(row) for n, row in enumerate(topic.assignment)})

    def names(self, node_ids: list[int]) -> list[str]:
        return [self.script.name_of(node_id) for node_id in node_ids]

    def leader_of(self, partition: str) -> str:
        return self.script.name_of(self.partitions[partition]["leader"])

    def values_of(self, partition: str, key: str, default: str) -> set[str]:
        """Every value that a topic's setting has at some time of the play, on some server."""
        name = split_partition(partition)[0]
        own = [topic.config[key] for topic in self.script.topics if topic.name == name and key in topic.config]
        values = own or [server.config.get(key, default) for server in self.script.servers]
        values += [step.config[key] for step in self.script.steps if step.topic == name and key in step.config]
        return {value.strip().lower() for value in values}

    def apply(self, fact: Row) -> None:
        kind = fact["fact"]
        if kind == "log":
            self.logs[fact["node"], fact["log"]].apply(fact)
        elif kind == "quorum_state":
            self.quorum_states[fact["node"]] = fact
        elif kind == "disk_fault" and fact["what"] == "wipe":
            self.quorum_states.pop(fact["node"], None)
        elif kind == "partition_state":
            self.partitions[fact["partition"]] = fact
        elif kind == "assignment_changed":
            self.assignments[fact["partition"]] = self.names(fact["replicas"])
        elif kind == "voters_changed":
            self.voters = self.names(fact["voters"])
        elif kind == "awake":
            self.awake = set(fact["nodes"])
        elif kind in ("controller_elected", "controller_vacated"):
            self.holder = self.script.name_of(fact["broker"]) if kind == "controller_elected" else None
        elif kind == "broker_unregistered" or fact.get("fenced") or fact.get("in_controlled_shutdown"):
            self.active.discard(self.script.name_of(fact["broker"]))
        elif kind == "broker_registered" or "fenced" in fact:
            self.active.add(self.script.name_of(fact["broker"]))
