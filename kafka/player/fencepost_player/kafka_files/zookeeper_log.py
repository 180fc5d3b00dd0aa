"""Turns ZooKeeper's transaction log into facts. The format is that of ZooKeeper's FileTxnLog and zookeeper.jute."""

import json
import re
import struct
import zlib
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from fencepost_player.facts import (
    AssignmentChanged,
    BrokerRegistered,
    BrokerUnregistered,
    ConfigChanged,
    ConfigDeleted,
    ControllerElected,
    ControllerEpoch,
    ControllerVacated,
    Fact,
    PartitionState,
    ReassignmentChanged,
    SessionClosed,
    SessionOpened,
    Timed,
    TopicCreated,
    TopicDeleted,
)
from fencepost_player.kafka_files.binary import Reader

OPERATOR_TIMEOUT_MS = 12_345  # marks the sessions of the rehearsal itself, which a recording leaves out

_FILE_HEADER = 16
_ENTRY_HEADER = struct.Struct(">qi")  # Adler-32 and length; one byte follows the transaction
_CREATE, _DELETE, _SET_DATA, _MULTI, _CREATE2 = 1, 2, 5, 14, 15
_CREATE_SESSION, _CLOSE_SESSION = -10, -11
_BROKER = re.compile(r"/brokers/ids/(\d+)")
_TOPIC = re.compile(r"/brokers/topics/([^/]+)")
_CONFIG = re.compile(r"/config/(?:topics/([^/]+)|brokers/(?:(\d+)|[^/]+))")
_DELETION = re.compile(r"/admin/delete_topics/([^/]+)")
_PARTITION = re.compile(r"/brokers/topics/([^/]+)/partitions/(\d+)/state")


@dataclass(frozen=True)
class _Write:
    kind: int
    path: str
    data: bytes = b""
    is_ephemeral: bool = False
    version: int = 0


def entries_of(data: bytes) -> Iterator[bytes]:
    """Splits a log without its file header. Ends at the padding, or at an entry that is still being written."""
    position = 0
    while position + _ENTRY_HEADER.size < len(data):
        checksum, length = _ENTRY_HEADER.unpack_from(data, position)
        end = position + _ENTRY_HEADER.size + length + 1
        if length <= 0 or end > len(data) or zlib.adler32(data[end - length - 1 : end - 1]) != checksum:
            return
        yield data[position:end]
        position = end


def _writes_of(kind: int, body: Reader) -> Iterator[_Write]:
    if kind == _MULTI:
        for _ in range(body.integer(4)):
            yield from _writes_of(body.integer(4), Reader(body.sized(4)))
    elif kind == _DELETE:
        yield _Write(kind, body.sized(4).decode())
    elif kind == _SET_DATA:
        yield _Write(kind, body.sized(4).decode(), body.sized(4), version=body.integer(4))
    elif kind in (_CREATE, _CREATE2):
        path, data = body.sized(4).decode(), body.sized(4)
        for _ in range(body.integer(4)):  # the access control list
            body.take(4)
            body.sized(4)
            body.sized(4)
        yield _Write(_CREATE, path, data, is_ephemeral=body.integer(1) == 1)


class TransactionDecoder:
    """Takes the entries of the log in order, from the first."""

    def __init__(self, is_for_recording: bool = True) -> None:
        """The format of recordings has no settings, no topic ids and no deletions."""
        self._is_for_recording = is_for_recording
        self._owners: dict[str, str] = {}  # the session of each ephemeral znode
        self._operators: set[str] = set()
        self._controller: int | None = None
        self._assignments: dict[str, list[int]] = {}
        self._moving: dict[str, tuple[list[int], list[int]]] = {}  # the replicas being added and removed
        self._settings: dict[str, dict[str, str]] = {}  # by znode

    def facts_of(self, entry: bytes) -> list[Timed]:
        body = Reader(entry[_ENTRY_HEADER.size :])
        session = hex(int.from_bytes(body.take(8), "big"))
        _, zxid, time, kind = (body.integer(size) for size in (4, 8, 8, 4))
        facts = list(self._transaction(session, kind, body))
        # One transaction creates /controller and raises /controller_epoch.
        epoch = next((fact.epoch for fact in facts if isinstance(fact, ControllerEpoch)), None)
        facts = [replace(fact, epoch=epoch) if isinstance(fact, ControllerElected) else fact for fact in facts]
        return [Timed(time / 1000, fact, {"zxid": zxid}) for fact in facts]

    def _transaction(self, session: str, kind: int, body: Reader) -> Iterator[Fact]:
        if kind == _CREATE_SESSION:
            timeout = body.integer(4)
            if timeout == OPERATOR_TIMEOUT_MS:
                self._operators.add(session)
            else:
                yield SessionOpened(session, timeout)
        elif kind == _CLOSE_SESSION and session not in self._operators:
            ephemerals = sorted(path for path, owner in self._owners.items() if owner == session)
            yield SessionClosed(session, ephemerals)
            for path in ephemerals:
                yield from self._deleted(path)
        for write in _writes_of(kind, body):
            yield from self._deleted(write.path) if write.kind == _DELETE else self._written(session, write)

    def _deleted(self, path: str) -> Iterator[Fact]:
        self._owners.pop(path, None)
        if found := _BROKER.fullmatch(path):
            yield BrokerUnregistered(int(found[1]))
        elif path == "/controller":
            yield ControllerVacated(self._controller)
        elif not self._is_for_recording and (found := _TOPIC.fullmatch(path)):
            self._assignments = {p: each for p, each in self._assignments.items() if p.rpartition("-")[0] != found[1]}
            yield TopicDeleted(found[1])
        elif found := _CONFIG.fullmatch(path):
            yield from self._configured(found, {})

    def _written(self, session: str, write: _Write) -> Iterator[Fact]:
        if write.is_ephemeral:
            self._owners[write.path] = session
        if (found := _BROKER.fullmatch(write.path)) and write.kind == _CREATE:
            yield BrokerRegistered(int(found[1]), session=session)
        elif write.path == "/controller":
            self._controller = int(json.loads(write.data)["brokerid"])
            yield ControllerElected(self._controller)
        elif write.path == "/controller_epoch" and write.kind == _SET_DATA:
            yield ControllerEpoch(int(write.data), self._controller)
        elif found := _PARTITION.fullmatch(write.path):
            state = json.loads(write.data)
            members = {key: state[key] for key in ("leader", "leader_epoch", "isr", "controller_epoch")}
            partition = f"{found[1]}-{found[2]}"
            yield PartitionState(partition, partition_epoch=None, zk_version=write.version, **members)
        elif found := _TOPIC.fullmatch(write.path):
            yield from self._assigned(found[1], write)
        elif not self._is_for_recording and (found := _CONFIG.fullmatch(write.path)):
            yield from self._configured(found, json.loads(write.data)["config"] if write.data else {})
        elif not self._is_for_recording and (found := _DELETION.fullmatch(write.path)):
            yield TopicDeleted(found[1])

    def _configured(self, path: re.Match[str], settings: dict[str, str]) -> Iterator[Fact]:
        topic, broker = path[1] or "", int(path[2]) if path[2] else None
        before, self._settings[path[0]] = self._settings.get(path[0], {}), settings
        yield from (ConfigDeleted(topic, key, broker) for key in before if key not in settings)
        yield from (ConfigChanged(topic, key, value, broker=broker) for key, value in settings.items())

    def _assigned(self, topic: str, write: _Write) -> Iterator[Fact]:
        znode = json.loads(write.data)
        assignment = znode["partitions"]
        if write.kind == _CREATE:
            yield TopicCreated(topic, assignment, None if self._is_for_recording else znode.get("topic_id"))
        for number, replicas in assignment.items():
            partition = f"{topic}-{number}"
            before, self._assignments[partition] = self._assignments.get(partition), replicas
            if write.kind != _CREATE and before != replicas:
                yield AssignmentChanged(partition, replicas)
            adding, removing = (znode.get(f"{kind}_replicas", {}).get(number, []) for kind in ("adding", "removing"))
            if not self._is_for_recording and self._moving.get(partition, ([], [])) != (adding, removing):
                self._moving[partition] = adding, removing
                yield ReassignmentChanged.of(partition, replicas, adding, removing)


class TransactionFollower:
    """Follows ZooKeeper's disk, and saves each transaction. ZooKeeper begins a new file at each start."""

    def __init__(self, data_folder: Path, saved: Path) -> None:
        self._folder, self._saved = data_folder / "version-2", saved
        self._positions: dict[Path, int] = {}
        self._decoder = TransactionDecoder(is_for_recording=False)

    def poll(self, changed_paths: set[str] | None = None) -> list[Timed]:
        facts: list[Timed] = []
        if changed_paths is not None and str(self._folder) not in changed_paths:
            return facts
        for path in sorted(self._folder.glob("log.*"), key=lambda path: int(path.suffix[1:], 16)):
            with path.open("rb") as log:
                log.seek(self._positions.setdefault(path, _FILE_HEADER))
                entries = list(entries_of(log.read()))
            for entry in entries:
                self._positions[path] += len(entry)
                with self._saved.open("ab") as saved:
                    saved.write(entry)
                facts += self._decoder.facts_of(entry)
        return facts
