"""Reports what has changed on the servers' disks. The virtual machine stands still during each look."""

from __future__ import annotations

import itertools
import json
import os
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import lru_cache, partial
from pathlib import Path

from fencepost_player.cluster.settings import data_folder
from fencepost_player.facts import Fact
from fencepost_player.invariants.looks import Checkpoint, ElectionRecord, LogChanged, QuorumState, VotersRecord
from fencepost_player.kafka_files.metadata_log import METADATA_LOG, election_in, voters_in
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.kafka_files.record_batches import Batch, batches_of
from fencepost_player.kafka_files.stored_records import Record, metadata_records, records_of
from fencepost_player.script import OFFSETS_TOPIC, Producer, Script

_SNAPSHOT = re.compile(r"(\d{20})-(\d{10})\.checkpoint")
_Decoder = Callable[[Batch], list[Record]]


def name_in_kafka(name: str) -> str:
    """Of a topic or a partition; application_topics.py numbers a topic that is created again."""
    return re.sub(r"#\d+", "", name)


def topic_id_in(node: str, partition: str) -> str:
    """Empty: the broker has no such folder, or has not written an id into it."""
    try:
        return (data_folder(node) / partition / "partition.metadata").read_text().partition("topic_id:")[2].strip()
    except FileNotFoundError:
        return ""


def _shared(decode: _Decoder) -> _Decoder:
    """The replicas get the same batches at about the same time."""
    return lru_cache(maxsize=256)(decode)


def _decoder(producers: Sequence[Producer] = (), is_internal: bool = False) -> _Decoder:
    return _shared(partial(records_of, producers=producers, is_internal=is_internal))


class _Segment:
    def __init__(self, path: str) -> None:
        self._path = path
        self._batches: list[Batch] = []
        self._size = 0  # of the batches

    def changes(self) -> tuple[list[Batch], list[Batch]]:
        """Returns the removed and the appended batches."""
        removed = []
        with open(self._path, "rb", buffering=0) as file:
            while self._batches:
                last = self._batches[-1].data
                if os.pread(file.fileno(), len(last), self._size - len(last)) == last:
                    break
                removed.append(self._batches.pop())
                self._size -= len(last)
            file.seek(self._size)
            appended = list(batches_of(file.read()))
        self._batches += appended
        self._size += sum(len(batch.data) for batch in appended)
        return removed[::-1], appended

    @property
    def batches(self) -> list[Batch]:
        return self._batches


class _Log:
    def __init__(self, node: str, name: str, decode: _Decoder, deleted_ids: Collection[str] = ()) -> None:
        """A folder with one of the `deleted_ids` belongs to an earlier topic of that name."""
        self._node, self._name, self._folder = node, name, str(data_folder(node) / name_in_kafka(name))
        self._decode, self._deleted_ids, self._is_new = decode, deleted_ids, True
        self._segments: dict[str, _Segment] = {}
        self._start = 0
        self._snapshot: tuple[int, int] | None = None

    def _files(self) -> list[str]:
        if self._deleted_ids and topic_id_in(self._node, name_in_kafka(self._name)) in self._deleted_ids:
            return []
        try:
            return sorted(os.listdir(self._folder))
        except FileNotFoundError:
            return []

    def changes(self, changed_paths: set[str] | None) -> Iterator[Fact]:
        if changed_paths is not None and self._folder not in changed_paths and not self._is_new:
            return
        self._is_new = False
        names = self._files()
        files = [name for name in names if name.endswith(".log")]
        snapshots = [(int(found[1]), int(found[2])) for found in map(_SNAPSHOT.fullmatch, names) if found]
        snapshot = max((each for each in snapshots if each[0] > 0), default=None)
        removed, appended = [], []
        for name in sorted(self._segments.keys() - files):
            removed += self._segments.pop(name).batches
        for name in files:
            path = f"{self._folder}/{name}"
            if name not in self._segments:
                self._segments[name] = _Segment(path)
            elif changed_paths is not None and path not in changed_paths and name != files[-1]:
                continue
            gone, new = self._segments[name].changes()
            removed += gone
            appended += new
        start = int(files[0].removesuffix(".log")) if files else 0
        if removed or appended or (start, snapshot) != (self._start, self._snapshot):
            self._start, self._snapshot = start, snapshot
            offsets = sorted(offset for each in removed for offset in range(each.base_offset, each.end_offset))
            records = [record for batch in appended for record in self._decode(batch)]
            yield LogChanged(self._node, self._name, start, offsets, records, snapshot)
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
    def __init__(self, script: Script) -> None:
        brokers = [server.name for server in script.servers if server.is_broker]
        members = [server.name for server in script.servers if script.is_kraft]
        clients = script.clients if script.needs_application else script.producers
        written = {client.topic for client in clients} - {OFFSETS_TOPIC}
        topics = [topic for topic in script.topics if topic.name in written]
        partitions = [f"{topic.name}-{number}" for topic in topics for number in range(len(topic.assignment))]
        groups = (each.config["group.id"] for each in script.consumers if each.config.get("group.id"))
        decoders = dict.fromkeys(partitions, _decoder(script.producers))
        decoders |= dict.fromkeys(sorted({partition_of_group(script, g) for g in groups}), _decoder(is_internal=True))
        of_metadata = _shared(metadata_records)
        self._logs = [_Log(node, METADATA_LOG, of_metadata) for node in members]
        self._logs += [_Log(node, partition, decode) for node in brokers for partition, decode in decoders.items()]
        self._brokers, self._decode = brokers, _decoder()
        self._of_application: dict[str, list[_Log]] = {}  # by partition
        self._elections = {node: _SmallFile(data_folder(node) / METADATA_LOG / "quorum-state") for node in members}
        self._checkpoints = {node: _SmallFile(data_folder(node) / "replication-offset-checkpoint") for node in brokers}

    def watch_only(self, partitions: Iterable[str], deleted_ids: Collection[str]) -> None:
        """Names the application's partitions, and the ids of the topics that it has deleted so far."""
        self._of_application = {
            name: self._of_application.get(name)
            or [_Log(node, name, self._decode, frozenset(deleted_ids)) for node in self._brokers]
            for name in partitions
        }

    def changes(self, changed_paths: set[str] | None) -> Iterator[Fact]:
        """None: any file may have changed."""
        for node, file in self._elections.items():
            if (text := file.new_text(changed_paths)).rstrip().endswith("}") and text.count("{") == text.count("}"):
                state = json.loads(text)
                yield QuorumState(node, state["leaderEpoch"], state["leaderId"], state["votedId"])
        for log in itertools.chain(self._logs, *self._of_application.values()):
            yield from log.changes(changed_paths)
        for node, file in self._checkpoints.items():
            for topic, number, offset in map(str.split, file.new_text(changed_paths).split("\n")[2:-1]):
                yield Checkpoint(node, f"{topic}-{number}", int(offset))
