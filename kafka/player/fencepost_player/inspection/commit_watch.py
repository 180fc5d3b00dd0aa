"""Reports the groups' commits as the brokers store them, and what the logs say about the commits of the program."""

import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace

from fencepost_player.cluster.replica_folders import ReplicaFolder
from fencepost_player.cluster.settings import data_folders
from fencepost_player.facts import Fact
from fencepost_player.invariants.group_facts import (
    NO_COMMIT,
    CommitFetched,
    CommitsExpired,
    CommitStored,
    PartitionsTaken,
)
from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.kafka_files.offsets_topic import (
    Commit,
    Members,
    change_in,
    count_of_offsets_logs,
    is_commit_marker,
    partition_of_group,
)
from fencepost_player.kafka_files.record_batches import Batch, LogTail, Record
from fencepost_player.kafka_files.text_log import time_of_line
from fencepost_player.script import OFFSETS_TOPIC, Script

# The Java consumer logs these lines at the level INFO. Newer releases name no group in the last one.
_GROUP = re.compile(r"clientId=[^,\]]+, groupId=(.*?)\] ")
_TAKEN = re.compile(r"\] (?:Subscribed to |(?:Assigned to partition\(s\)|Adding newly assigned partitions): (.*))")
_NO_COMMIT = re.compile(r"Found no committed offset for partition ([\w.-]+)")
_COMMIT = re.compile(r"Setting offset for partition (\S+) to the committed offset \D*(\d+)")
_EXPIRY = re.compile(  # before Kafka 4.0, and since
    r"(?:Removed [1-9]\d* expired offsets|tombstone records while cleaning up group metadata) in (\d+) milliseconds"
)


def logged_fetches(node: str, lines: list[str]) -> Iterator[Fact]:
    """Takes the log of a program, whatever its layout."""
    for line in (each for each in lines if "partition" in each or "Subscribed" in each):
        group = found[1] if (found := _GROUP.search(line)) else ""
        if found := _COMMIT.search(line):
            yield CommitFetched(node, group, found[1], int(found[2]))
        elif group and (found := _NO_COMMIT.search(line)):
            yield CommitFetched(node, group, found[1], NO_COMMIT)
        elif group and (found := _TAKEN.search(line)):
            yield PartitionsTaken(node, group, re.findall(r"[\w.-]+-\d+\b", found[1]) if found[1] else None)


def logged_expiries(broker: str, lines: list[str]) -> Iterator[Fact]:
    for line in (each for each in lines if "milliseconds" in each):
        if (found := _EXPIRY.search(line)) and (end := time_of_line(line)) is not None:
            yield CommitsExpired(broker, end - int(found[1]) / 1000, end)


class OffsetsReplica:
    def __init__(self, script: Script, node: str, log: str, codecs: Codecs | None) -> None:
        self._codecs = codecs
        self._node, self.log, self._folder = node, log, ReplicaFolder(script, node, log)
        self._rewind()

    def _rewind(self) -> None:
        self._tail = LogTail(self._folder.path, self._codecs)
        self._last: Batch | None = None
        self._members: defaultdict[str, dict[str | None, list[str]]] = defaultdict(dict)  # by group and Members.key
        self._empty_since: dict[str, float] = {}
        # The commits that await a marker, in the log's order, by group and partition.
        self._pending: dict[tuple[str, str], list[CommitStored]] = {}

    def new_commits(self, changed_paths: set[str] | None) -> Iterator[CommitStored]:
        """Repeats the whole log after a truncation."""
        if self._folder.follow(changed_paths):
            self._rewind()
        elif changed_paths is not None and str(self._folder.path) not in changed_paths:
            return
        batches = self._tail.read(self._last.base_offset if self._last else 0)
        if self._last in batches:
            batches = batches[batches.index(self._last) + 1 :]
        elif self._last is not None:
            self._rewind()
            batches = self._tail.read(0)
        for batch in batches:
            self._last = batch
            for record in batch.records():
                yield from self._end_transaction(batch, record) if batch.is_control else self._apply(batch, record)

    def _apply(self, batch: Batch, record: Record) -> Iterator[CommitStored]:
        change, header = change_in(record), batch.header()
        if isinstance(change, Members):
            self._change_members(change, record.time)
        elif change is not None and header.is_transactional:
            commit = replace(self._fact(batch, record, change), producer_id=header.producer_id)
            self._pending.setdefault((change.group, change.partition), []).append(commit)
        elif change is not None:
            self._pending.pop((change.group, change.partition), None)
            yield self._fact(batch, record, change)

    def _end_transaction(self, batch: Batch, marker: Record) -> Iterator[CommitStored]:
        """The commit with the greatest offset in the log wins, whichever transaction ends first."""
        producer_id = batch.header().producer_id
        for commits in self._pending.values():
            last = max((index for index, each in enumerate(commits) if each.producer_id == producer_id), default=None)
            if last is not None and is_commit_marker(marker):
                yield replace(commits[last], leader_epoch=batch.leader_epoch, log_offset=marker.offset)
                del commits[: last + 1]
            commits[:] = (each for each in commits if each.producer_id != producer_id)

    def _clients(self, group: str) -> list[str]:
        return sorted({client for clients in self._members[group].values() for client in clients})

    def _change_members(self, change: Members, time: float) -> None:
        had_members = bool(self._clients(change.group))
        self._members[change.group][change.key] = change.clients
        if self._clients(change.group):
            self._empty_since.pop(change.group, None)
        elif had_members:
            self._empty_since[change.group] = time

    def _fact(self, batch: Batch, record: Record, commit: Commit) -> CommitStored:
        members, empty_since = self._clients(commit.group), self._empty_since.get(commit.group)
        return CommitStored(
            self._node, self.log, batch.leader_epoch, record.offset, record.time, *commit, members, empty_since
        )


class CommitWatch:
    def __init__(self, script: Script, codecs: Codecs | None = None) -> None:
        self._groups = {each.config["group.id"] for each in script.consumers if each.config.get("group.id")}
        self._has_program = script.needs_application  # whose groups can have any name
        every = (f"{OFFSETS_TOPIC}-{number}" for number in range(count_of_offsets_logs(script)))
        logs = sorted(every if self._has_program else {partition_of_group(script, group) for group in self._groups})
        places = [(each.name, log) for each in script.servers if each.is_broker for log in logs]
        self._replicas = [OffsetsReplica(script, node, log, codecs) for node, log in places]
        self._in_folder = {  # the index of the replica that may lie there
            str(folder / log): index
            for index, (node, log) in enumerate(places)
            for folder in data_folders(script, node)
        }
        self._seen: set[tuple[object, ...]] = set()

    def changes(self, changed_paths: set[str] | None) -> Iterator[Fact]:
        """None: any file may have changed."""
        folders = self._in_folder.keys() if changed_paths is None else self._in_folder.keys() & changed_paths
        for replica in (self._replicas[index] for index in sorted({self._in_folder[each] for each in folders})):
            yield from filter(self._is_new, replica.new_commits(changed_paths))

    def _is_new(self, commit: CommitStored) -> bool:
        key = commit.log, commit.place, commit.t, commit.group, commit.partition
        is_new = key not in self._seen and (self._has_program or commit.group in self._groups)
        self._seen.add(key)
        return is_new
