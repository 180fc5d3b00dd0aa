"""Reports what has changed on the servers' disks. The virtual machine stands still during each look."""

from __future__ import annotations

import itertools
import json
import os
import re
import zlib
from collections.abc import Iterable, Iterator
from pathlib import Path

from fencepost_player.cluster.settings import data_folder
from fencepost_player.facts import Fact
from fencepost_player.invariants.looks import (
    OF_APPLICATION,
    Checkpoint,
    ElectionRecord,
    LogChanged,
    QuorumState,
    StoredRecord,
    VotersRecord,
)
from fencepost_player.kafka_files.metadata_log import METADATA_LOG, election_in, voters_in
from fencepost_player.kafka_files.offsets_topic import is_offsets_log, partition_of_group
from fencepost_player.kafka_files.record_batches import Batch, batches_of
from fencepost_player.script import OFFSETS_TOPIC, Script

_SNAPSHOT = re.compile(r"(\d{20})-(\d{10})\.checkpoint")


def entries_of(log: str, batch: Batch, is_of_application: bool = False) -> list[StoredRecord]:
    """The offset, epoch and content of each record. The content is "PRODUCER:VALUE", or else a checksum."""
    if is_of_application:
        offsets = range(batch.base_offset, batch.end_offset)
        contents = [(offset, f"{OF_APPLICATION}{log}:{offset}:{batch.checksum:x}") for offset in offsets]
    elif is_offsets_log(log):  # a coordinator may compress its records, and may write the same record again
        contents = [
            (offset, f"{offset}:{zlib.crc32(batch.data):x}") for offset in range(batch.base_offset, batch.end_offset)
        ]
    elif log == METADATA_LOG:
        contents = [(each.offset, f"{zlib.crc32(each.key + each.value):x}") for each in batch.records()]
    else:
        contents = [(each.offset, each.value.decode(errors="replace").strip()) for each in batch.records()]
    return [(offset, batch.leader_epoch, content) for offset, content in contents]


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
    def __init__(self, node: str, name: str, is_of_application: bool = False) -> None:
        self._node, self._name, self._folder = node, name, str(data_folder(node) / name)
        self._is_of_application, self._is_new = is_of_application, True
        self._segments: dict[str, _Segment] = {}
        self._start = 0
        self._snapshot: tuple[int, int] | None = None

    def _files(self) -> list[str]:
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
            entries = [entry for batch in appended for entry in entries_of(self._name, batch, self._is_of_application)]
            yield LogChanged(self._node, self._name, start, offsets, entries, snapshot)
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
        partitions += sorted({partition_of_group(script, group) for group in groups})
        self._logs = [_Log(node, METADATA_LOG) for node in members]
        self._logs += [_Log(node, partition) for node in brokers for partition in partitions]
        self._brokers = brokers
        self._of_application: dict[str, list[_Log]] = {}  # by partition
        self._elections = {node: _SmallFile(data_folder(node) / METADATA_LOG / "quorum-state") for node in members}
        self._checkpoints = {node: _SmallFile(data_folder(node) / "replication-offset-checkpoint") for node in brokers}

    def watch_only(self, partitions: Iterable[str]) -> None:
        """Names the application's partitions."""
        known = self._of_application
        self._of_application = {p: known.get(p) or [_Log(node, p, True) for node in self._brokers] for p in partitions}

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
