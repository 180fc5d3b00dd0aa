"""Compares each snapshot of the metadata log, on each server, with the replay of the committed log."""

import os
import re
import struct
from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile
from typing import NamedTuple

from fencepost_player.cluster.settings import data_folder
from fencepost_player.facts import Fact
from fencepost_player.invariants.snapshots import Difference, SnapshotCompared
from fencepost_player.kafka_files.metadata_image import (
    TOPIC_RESOURCE,
    Change,
    Members,
    MetadataImage,
    Subject,
    UnknownRecordError,
)
from fencepost_player.kafka_files.metadata_log import METADATA_LOG, replay
from fencepost_player.kafka_files.record_batches import Batch, batches_of
from fencepost_player.script import Script

SNAPSHOT = re.compile(r"(\d{20})-(\d{10})\.checkpoint")  # the end offset, and the epoch
# Kafka 4.0 has removed these settings of topics (see its upgrade notes), and later releases drop them from an image.
_REMOVED = ("message.format.version", "message.timestamp.difference.max.ms", "message.downconversion.enable")

_Entries = Mapping[Subject, Members]


class _Committed(NamedTuple):
    offset: int
    t: float
    change: Change


def _entries_of(snapshot: bytes) -> _Entries:
    image = MetadataImage()
    for batch in (each for each in batches_of(snapshot) if not each.is_control):
        for record in batch.records():
            replay(image, record.value)
    return image.entries


def _words_for(subject: Subject) -> str:
    resource, name = subject.owner
    owner = f" of the {resource} {name or 'default'}" if subject.kind == "setting" else ""
    return f"the {subject.kind} {subject.name}".strip() + owner


def _text_of(value: object) -> str:
    return (" ".join(map(str, value)) or "none") if isinstance(value, list) else str(value)


def _difference(subject: Subject, found: Members | None, last: _Committed | None) -> Difference:
    committed, since = (last.change.members, last.t) if last else (None, None)
    difference = Difference(subject.kind, _words_for(subject), since, is_missing=found is None)
    if found is None or committed is None:
        return difference
    key = next(key for key in committed if found[key] != committed[key])
    return difference._replace(member=key, found=_text_of(found[key]), committed=_text_of(committed[key]))


def _is_kept(subject: Subject) -> bool:
    return not (subject.owner[0] == TOPIC_RESOURCE and subject.name in _REMOVED)


class SnapshotWatch:
    def __init__(self, script: Script) -> None:
        servers = script.servers if script.is_kraft else []
        self._folders = {each.name: data_folder(each.name) / METADATA_LOG for each in servers}
        self._sizes: dict[str, dict[str, int]] = {node: {} for node in self._folders}  # of the snapshots, by name
        self._waiting: list[tuple[str, int, bytes]] = []  # until the committed log is known up to their ends
        self._image, self._batches_replayed = MetadataImage(), 0
        self._changes: list[_Committed] = []

    def changes(self, changed_paths: set[str] | None, committed: Sequence[Batch]) -> Iterator[Fact]:
        """`committed` has all batches so far. None: any file may have changed."""
        for node, folder in self._folders.items():
            if changed_paths is None or str(folder) in changed_paths:
                self._read_new(node)
        waiting, self._waiting = self._waiting, []
        for node, end, data in waiting:
            if committed and end <= committed[-1].end_offset:
                self._catch_up(committed)
                yield self._compare(node, end, data)
            else:
                self._waiting.append((node, end, data))

    def _read_new(self, node: str) -> None:
        """A power loss can cut a snapshot. The snapshot at offset 0 only has the records with which a cluster boots."""
        folder, before = self._folders[node], self._sizes[node]
        names = sorted(filter(SNAPSHOT.fullmatch, os.listdir(folder))) if folder.is_dir() else []
        self._sizes[node] = {name: (folder / name).stat().st_size for name in names}
        for name, size in self._sizes[node].items():
            if before.get(name) != size and (end := int(name.partition("-")[0])) > 0:
                self._waiting.append((node, end, (folder / name).read_bytes()))

    def _catch_up(self, committed: Sequence[Batch]) -> None:
        for batch in (each for each in committed[self._batches_replayed :] if not each.is_control):
            for record in batch.records():
                _, changes = replay(self._image, record.value)
                self._changes += (_Committed(record.offset, record.time, each) for each in changes)
        self._batches_replayed = len(committed)

    def _compare(self, node: str, end: int, data: bytes) -> Fact:
        try:
            found = _entries_of(data)
        except KeyError, struct.error, UnicodeDecodeError, UnknownRecordError:
            return SnapshotCompared(node, end, is_readable=False)
        last = {each.change.subject: each for each in takewhile(lambda each: each.offset < end, self._changes)}
        wanted = {subject: each.change.members for subject, each in last.items()}
        subjects = [each for each in {**wanted, **found} if found.get(each) != wanted.get(each) and _is_kept(each)]
        return SnapshotCompared(node, end, True, [_difference(s, found.get(s), last.get(s)) for s in subjects])
