"""Reports what has changed on the servers' disks. The virtual machine stands still during each look."""

from __future__ import annotations

import json
import os
import zlib
from collections.abc import Iterable, Iterator
from pathlib import Path

from fencepost.rehearse.cluster.settings import data_folder
from fencepost.rehearse.facts import Row
from fencepost.rehearse.kafka_files.metadata_log import METADATA_LOG, election_in
from fencepost.rehearse.kafka_files.record_batches import Batch, batches_of
from fencepost.rehearse.script import OFFSETS_TOPIC, Script


def entries_of(log: str, batch: Batch) -> list[tuple[int, int, str]]:
    """The offset, epoch and content of each record. The content is "PRODUCER:VALUE", or else a checksum."""
    if log == METADATA_LOG:
        contents = [(each.offset, f"{zlib.crc32(each.key + each.value):x}") for each in batch.records()]
    else:
        contents = [(each.offset, each.value.decode(errors="replace").strip()) for each in batch.records()]
    return [(offset, batch.leader_epoch, content) for offset, content in contents]


class _Segment:
    def __init__(self, path: str) -> None:
        self._path = path
        self._batches: list[Batch] = []
        self._size = 0  # of the batches
        self._stamp = (0, 0, 0)

    def changes(self) -> tuple[list[Batch], list[Batch]]:
        """Returns the removed and the appended batches."""
        status = os.stat(self._path)  # pathlib would take most of the time of a look
        stamp = (status.st_ino, status.st_size, status.st_mtime_ns)
        if stamp == self._stamp:
            return [], []
        self._stamp = stamp
        removed = []
        with Path(self._path).open("rb") as file:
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
    def __init__(self, node: str, name: str) -> None:
        self._node, self._name, self._folder = node, name, str(data_folder(node) / name)
        self._segments: dict[str, _Segment] = {}
        self._start = 0

    def _files(self) -> list[str]:
        try:
            return sorted(name for name in os.listdir(self._folder) if name.endswith(".log"))
        except FileNotFoundError:
            return []

    def changes(self) -> Iterator[Row]:
        files = self._files()
        removed, appended = [], []
        for name in sorted(self._segments.keys() - files):
            removed += self._segments.pop(name).batches
        for name in files:
            if name not in self._segments:
                self._segments[name] = _Segment(f"{self._folder}/{name}")
            gone, new = self._segments[name].changes()
            removed += gone
            appended += new
        start = int(files[0].removesuffix(".log")) if files else 0
        if removed or appended or start != self._start:
            self._start = start
            yield {
                "fact": "log",
                "node": self._node,
                "log": self._name,
                "start": start,
                "removed": sorted(offset for each in removed for offset in range(each.base_offset, each.end_offset)),
                "appended": [entry for batch in appended for entry in entries_of(self._name, batch)],
            }
        yield from self._elections(appended if self._name == METADATA_LOG else [])

    def _elections(self, batches: Iterable[Batch]) -> Iterator[Row]:
        for batch in batches:
            election = election_in(batch)
            if election is not None:
                members = {"epoch": batch.leader_epoch, "leader": election[0], "granted": election[1]}
                yield {"fact": "election_record", "node": self._node, **members}


class _SmallFile:
    """Kafka replaces such a file atomically."""

    def __init__(self, path: Path) -> None:
        self._path, self._data = str(path), b""

    def new_text(self) -> str:
        """Returns an empty text if the file is missing or unchanged."""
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
        written = {producer.topic for producer in script.producers} - {OFFSETS_TOPIC}
        topics = [topic for topic in script.topics if topic.name in written]
        partitions = [f"{topic.name}-{number}" for topic in topics for number in range(len(topic.assignment))]
        self._logs = [_Log(node, METADATA_LOG) for node in members]
        self._logs += [_Log(node, partition) for node in brokers for partition in partitions]
        self._elections = {node: _SmallFile(data_folder(node) / METADATA_LOG / "quorum-state") for node in members}
        self._checkpoints = {node: _SmallFile(data_folder(node) / "replication-offset-checkpoint") for node in brokers}

    def changes(self) -> Iterator[Row]:
        for node, file in self._elections.items():
            text = file.new_text()
            if text:
                state = json.loads(text)
                numbers = {"epoch": state["leaderEpoch"], "leader": state["leaderId"], "voted": state["votedId"]}
                yield {"fact": "quorum_state", "node": node, **numbers}
        for log in self._logs:
            yield from log.changes()
        for node, file in self._checkpoints.items():
            for topic, number, offset in map(str.split, file.new_text().splitlines()[2:]):
                yield {"fact": "checkpoint", "node": node, "log": f"{topic}-{number}", "high_watermark": int(offset)}
