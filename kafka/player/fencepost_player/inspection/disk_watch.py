"""Reports what has changed on the servers' disks. The virtual machine stands still during each look."""

import itertools
import json
import os
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import lru_cache, partial
from pathlib import Path

from fencepost_player.authors import authors_of
from fencepost_player.cluster.replica_folders import ReplicaFolder
from fencepost_player.cluster.settings import data_folder, data_folders
from fencepost_player.facts import Fact, PartitionState, name_in_kafka
from fencepost_player.inspection.snapshot_watch import SNAPSHOT
from fencepost_player.inspection.transaction_watch import states_stored
from fencepost_player.invariants.looks import Checkpoint, ElectionRecord, LogChanged, QuorumState, VotersRecord
from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.kafka_files.metadata_log import METADATA_LOG, election_in, voters_in
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.kafka_files.record_batches import Batch
from fencepost_player.kafka_files.segments import Segments
from fencepost_player.kafka_files.stored_records import Record, metadata_records, records_of
from fencepost_player.script import OFFSETS_TOPIC, Producer, Script, split_partition

_Decoder = Callable[[Batch], list[Record]]
_Namer = Callable[[Path, str], str]  # TopicGenerations.log_in


def _shared(decode: _Decoder) -> _Decoder:
    """The replicas get the same batches at about the same time."""
    return lru_cache(maxsize=256)(decode)


def _decoder(producers: Sequence[Producer] = ()) -> _Decoder:
    """Compaction changes the size of a batch, but a record must stay equal to its copies on other replicas."""
    firsts: dict[Record, Record] = {}
    decode = partial(records_of, producers=producers)
    return _shared(lambda batch: [firsts.setdefault(each._replace(size=0), each) for each in decode(batch)])


class _Log:
    def __init__(
        self, script: Script, node: str, partition: str, decode: _Decoder, name_of: _Namer, codecs: Codecs | None
    ) -> None:
        self._node, self._name, self._decode, self._name_of = node, partition, decode, name_of
        self._replica = ReplicaFolder(script, node, partition)
        self._segments = Segments(codecs)
        self._start = self._end = 0
        self._snapshot: tuple[int, int] | None = None

    def changes(self, changed_paths: set[str] | None) -> Iterator[Fact]:
        self._replica.follow(changed_paths)
        name = self._name_of(self._replica.path, self._name if self._segments.size else "")
        if name != self._name:
            yield from self._changes_to([], changed_paths)
            self._name = name or self._name
        try:
            files = os.listdir(self._replica.path) if name else []
        except FileNotFoundError:
            files = []
        yield from self._changes_to(files, changed_paths)

    def _changes_to(self, files: list[str], changed_paths: set[str] | None) -> Iterator[Fact]:
        snapshots = [(int(found[1]), int(found[2])) for found in map(SNAPSHOT.fullmatch, files) if found]
        snapshot, segments = max((each for each in snapshots if each[0] > 0), default=None), self._segments
        removed, appended = segments.changes(str(self._replica.path), files, changed_paths)
        end = max(segments.end, segments.active)
        if removed or appended or (segments.start, end, snapshot) != (self._start, self._end, self._snapshot):
            self._start, self._end, self._snapshot = segments.start, end, snapshot
            old, new = ([each for batch in batches for each in self._decode(batch)] for batches in (removed, appended))
            # The cleaner has written these into a thinner batch. The checks must see a disorder, though.
            kept = set(old).intersection(new) if all(a.offset < b.offset for a, b in itertools.pairwise(new)) else set()
            offsets = sorted(each.offset for each in old if each not in kept)
            records = [each for each in new if each not in kept]
            extent = segments.active, end, segments.size
            yield LogChanged(self._node, self._name, self._start, offsets, records, snapshot, *extent)
        yield from states_stored(self._node, self._name, appended)
        yield from self._control_records(appended if self._name == METADATA_LOG else [])

    def _control_records(self, batches: Iterable[Batch]) -> Iterator[Fact]:
        for batch in batches:
            election = election_in(batch)
            if election is not None:
                yield ElectionRecord(self._node, batch.leader_epoch, *election)
            if (voters := voters_in(batch)) is not None:
                yield VotersRecord(self._node, batch.end_offset - 1, [*voters])


class _SmallFile:
    """Kafka replaces such a file atomically. If Kafka has not synced the file, a power loss can cut its text."""

    def __init__(self, path: Path) -> None:
        self._path, self._data = str(path), b""

    def new_text(self, changed_paths: set[str] | None) -> str:
        """Returns an empty text if the file is missing or unchanged."""
        if changed_paths is not None and self._path not in changed_paths:
            return ""
        before = self._data
        try:
            with open(self._path, "rb", buffering=0) as file:
                self._data = file.readall()
        except FileNotFoundError:
            self._data = b""
        return "" if self._data == before else self._data.decode()


class DiskWatch:
    """Reads the metadata logs, and every partition except the offsets logs that no group can use."""

    def __init__(self, script: Script, name_of: _Namer, codecs: Codecs | None = None) -> None:
        self._script, self._name_of, self._codecs = script, name_of, codecs
        self._brokers = [server.name for server in script.servers if server.is_broker]
        members = [server.name for server in script.servers if script.is_kraft]
        self._logs: list[_Log] = []
        self._in_folder: dict[str, int] = {}  # the index of the log that may lie there
        self._unread: set[int] = set()
        self._add(METADATA_LOG, members, _shared(metadata_records))
        groups = (each.config["group.id"] for each in script.consumers if each.config.get("group.id"))
        topics = (topic for topic in script.topics if topic.name != OFFSETS_TOPIC)
        partitions = [f"{topic.name}-{number}" for topic in topics for number in range(len(topic.assignment))]
        for partition in [*partitions, *sorted({partition_of_group(script, each) for each in groups})]:
            self._watch(partition)
        self._known: set[str] = set()  # the partitions of the metadata, with the invariants' names
        self._elections = {node: _SmallFile(data_folder(node) / METADATA_LOG / "quorum-state") for node in members}
        self._checkpoints = [
            (node, _SmallFile(folder / "replication-offset-checkpoint"))
            for node in self._brokers
            for folder in data_folders(script, node)
        ]

    def _add(self, partition: str, nodes: list[str], decode: _Decoder) -> None:
        for node in nodes:
            self._in_folder |= {str(each / partition): len(self._logs) for each in data_folders(self._script, node)}
            self._unread.add(len(self._logs))
            self._logs.append(_Log(self._script, node, partition, decode, self._name_of, self._codecs))

    def _watch(self, partition: str) -> None:
        folders = [str(data_folder(node) / partition) for node in self._brokers]
        if folders and folders[0] in self._in_folder:  # a broker may have been the first to know a new generation
            self._unread.update(self._in_folder[each] for each in folders)
        else:
            is_own = split_partition(partition)[0] in self._script.written_topics
            self._add(partition, self._brokers, _decoder(self._script.producers if is_own else ()))

    def note(self, committed: Iterable[Fact]) -> None:
        """Begins to read the new partitions."""
        for partition in (fact.partition for fact in committed if isinstance(fact, PartitionState)):
            if partition not in self._known and authors_of(self._script).may_write_to(partition):
                self._known.add(partition)
                self._watch(name_in_kafka(partition))

    def changes(self, changed_paths: set[str] | None) -> Iterator[Fact]:
        """None: any file may have changed."""
        for node, file in self._elections.items():
            if (text := file.new_text(changed_paths)).rstrip().endswith("}") and text.count("{") == text.count("}"):
                state = json.loads(text)
                yield QuorumState(node, state["leaderEpoch"], state["leaderId"], state["votedId"])
        folders = self._in_folder.keys() if changed_paths is None else self._in_folder.keys() & changed_paths
        unread, self._unread = self._unread, set()
        for index in sorted(unread.union(self._in_folder[each] for each in folders)):
            yield from self._logs[index].changes(None if index in unread else changed_paths)
        for node, file in self._checkpoints:
            for topic, number, offset in map(str.split, file.new_text(changed_paths).split("\n")[2:-1]):
                yield Checkpoint(node, f"{topic}-{number}", int(offset))
