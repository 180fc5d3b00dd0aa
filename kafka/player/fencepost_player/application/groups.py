"""Follows the groups of the user's program on the disks of their coordinators."""

import struct
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field

from fencepost_player.cluster.state import State
from fencepost_player.facts import Fact, TopicCreated
from fencepost_player.inspection.commit_watch import OffsetsReplica
from fencepost_player.invariants.group_facts import CommitStored
from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.kafka_files.group_members import Group, Member, Memberships
from fencepost_player.kafka_files.offsets_topic import count_of_offsets_logs
from fencepost_player.kafka_files.record_batches import Batch, Record
from fencepost_player.script import OFFSETS_TOPIC, Script


@dataclass
class GroupState:
    members: dict[str, Member] = field(default_factory=dict)  # by id
    generation: int | None = None
    offsets: dict[str, int] = field(default_factory=dict)  # the committed ones, by partition
    commits_in_transactions: bool = False  # at its last commit


class _Coordinator(OffsetsReplica):
    """Knows the groups of one replica, as far as its log goes."""

    def __init__(
        self, script: Script, node: str, log: str, codecs: Codecs | None, name_of_topic: Callable[[str], str]
    ) -> None:
        self.node, self._name_of_topic = node, name_of_topic
        super().__init__(script, node, log, codecs)

    def _rewind(self) -> None:
        super()._rewind()
        self._memberships = Memberships(self._name_of_topic)
        self._commits: dict[str, dict[str, CommitStored]] = {}  # by group and partition, the latest one last

    def _apply(self, batch: Batch, record: Record) -> Iterator[CommitStored]:
        self._memberships.apply(record)
        return super()._apply(batch, record)

    def new_states(self, changed_paths: set[str] | None) -> Iterator[tuple[str, GroupState]]:
        """Has every group of the log if the log has changed."""
        before = self._last
        for commit in self.new_commits(changed_paths):
            commits = self._commits.setdefault(commit.group, {})
            commits.pop(commit.partition, None)
            commits[commit.partition] = commit
        for name in {**self._memberships.groups, **self._commits} if self._last != before else ():
            group, last = self._memberships.groups.get(name, Group()), [*self._commits.get(name, {}).values()]
            offsets = {each.partition: each.offset for each in last if each.offset >= 0}
            is_transactional = any(each.producer_id >= 0 for each in last[-1:])
            yield name, GroupState(dict(group.members), group.generation, offsets, is_transactional)


class GroupWatch:
    """Every group that no consumer of the scenario names belongs to the program."""

    def __init__(self, script: Script, state: State, codecs: Codecs | None = None) -> None:
        self.groups: dict[str, GroupState] = {}
        self.is_unreadable = False  # the offsets log has an unknown format
        self._script, self._state, self._codecs = script, state, codecs
        self._foreign = {each.config.get("group.id") for each in script.consumers}
        self._logs = [f"{OFFSETS_TOPIC}-{number}" for number in range(count_of_offsets_logs(script))]
        self._coordinators: dict[str, _Coordinator] = {}  # by log
        self._topics: dict[str, str] = {}  # by id

    def note(self, committed: Iterable[Fact]) -> None:
        self._topics |= {each.topic_id or "": each.topic for each in committed if isinstance(each, TopicCreated)}

    def changes(self, changed_paths: set[str] | None) -> Iterator[tuple[str, GroupState, GroupState]]:
        """Gives the name of each changed group, its earlier state, and its present one."""
        for log in [] if self.is_unreadable else self._logs:
            try:
                states = list(self._read(log, changed_paths))
            except struct.error, UnicodeDecodeError:
                self.is_unreadable = True
                return
            for name, state in states:
                if name not in self._foreign and state != (before := self.groups.get(name, GroupState())):
                    self.groups[name] = state
                    yield name, before, state

    def _read(self, log: str, changed_paths: set[str] | None) -> Iterator[tuple[str, GroupState]]:
        """A new leader's log is read from its beginning, because it may lack the last records of the old one."""
        leader = self._state.partitions[log].leader if log in self._state.partitions else None
        if leader is None:
            return iter(())
        if log not in self._coordinators or self._coordinators[log].node != leader:
            self._coordinators[log] = _Coordinator(
                self._script, leader, log, self._codecs, lambda key: self._topics.get(key, key)
            )
            changed_paths = None
        return self._coordinators[log].new_states(changed_paths)
