"""Turns the metadata log of KRaft into facts. The control records have the layouts of Kafka's schemas."""

import errno
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from fencepost_player.errors import RehearsalError
from fencepost_player.facts import (
    AssignmentChanged,
    BrokerChanged,
    BrokerRegistered,
    BrokerUnregistered,
    ConfigChanged,
    ConfigDeleted,
    Fact,
    FeatureChanged,
    IncarnationChanged,
    LeaderChange,
    PartitionState,
    ReassignmentChanged,
    Timed,
    TopicCreated,
    TopicDeleted,
    UnknownRecord,
    VotersChanged,
)
from fencepost_player.kafka_files.binary import Reader
from fencepost_player.kafka_files.metadata_image import (
    BROKER_RESOURCE,
    TOPIC_RESOURCE,
    UUID,
    Change,
    Members,
    MetadataImage,
    Type,
    UnknownRecordError,
)
from fencepost_player.kafka_files.record_batches import Batch, LogTail, Record

METADATA_LOG = "__cluster_metadata-0"
ANY_DIRECTORY = "0" * 32  # a voter without a directory id

_LEADER_CHANGE, _KRAFT_VOTERS = 2, 6  # types of control records
_NEWEST_CONTROL = {_LEADER_CHANGE: 1, _KRAFT_VOTERS: 0}
_REPLAYED = {each.value: each for each in Type}
# In any version, these records change nothing that the image has.
_HARMLESS = {
    6: "AccessControlRecord",
    10: "DelegationTokenRecord",
    11: "UserScramCredentialRecord",
    14: "ClientQuotaRecord",
    18: "AccessControlEntryRecord",
    19: "RemoveAccessControlEntryRecord",
    20: "NoOpRecord",
    21: "ZkMigrationStateRecord",
    22: "RemoveUserScramCredentialRecord",
    23: "BeginTransactionRecord",
    24: "EndTransactionRecord",
    26: "RemoveDelegationTokenRecord",
}
_HARMLESS_CONTROL = {5: "KRaftVersionRecord"}
_FRAME_VERSION = 1
_RECORDED = (BrokerRegistered, BrokerUnregistered, BrokerChanged, AssignmentChanged, LeaderChange)


def replay(image: MetadataImage, value: bytes) -> tuple[Type | None, list[Change]]:
    """Takes the value of a record that is no control record. Raises UnknownRecordError."""
    body = Reader(value)
    frame, number, version = (body.unsigned_varint() for _ in range(3))
    if frame != _FRAME_VERSION:
        raise UnknownRecordError(f"a record of frame version {frame}")
    if number in _HARMLESS:
        return None, []
    if number not in _REPLAYED:
        raise UnknownRecordError(f"a record of type {number}")
    return _REPLAYED[number], image.replay(_REPLAYED[number], version, body)


def _of_server(kind: Type, change: Change) -> Iterator[Fact]:
    node_id, written = int(change.subject.name), change.written
    if kind == Type.REGISTER_BROKER:
        yield BrokerRegistered(node_id, written["epoch"], written["fenced"])
    elif kind == Type.UNREGISTER_BROKER:
        yield BrokerUnregistered(node_id, written["epoch"])
    elif written.keys() & {"fenced", "in controlled shutdown"}:
        yield BrokerChanged(node_id, written["epoch"], written.get("fenced"), written.get("in controlled shutdown"))
    if change.members is None or "incarnation" in written:
        yield IncarnationChanged(node_id, change.subject.kind, written.get("incarnation", ""))


def _of_setting(change: Change, offset: int) -> Iterator[Fact]:
    (resource, name), key, value = change.subject.owner, change.subject.name, change.written.get("value")
    if resource in (TOPIC_RESOURCE, BROKER_RESOURCE):
        topic = name if resource == TOPIC_RESOURCE else ""
        broker = int(name) if resource == BROKER_RESOURCE and name.isdecimal() else None
        yield ConfigChanged(topic, key, value, offset, broker) if value else ConfigDeleted(topic, key, broker)


def _of_partition(kind: Type, partition: str, members: Members, written: Members) -> Iterator[Fact]:
    replicas, adding, removing = (members[key] for key in ("replicas", "adding replicas", "removing replicas"))
    yield PartitionState(
        partition,
        leader=members["leader"],
        leader_epoch=members["leader epoch"],
        partition_epoch=members["partition epoch"],
        isr=[node for node in members["ISR"] if node >= 0],  # Kafka 4.0 can store [-1]
        replicas=replicas,
        is_recovering=written.get("recovery state") == 1,
        eligible=members["ELR"],
        last_known=members["last known ELR"],
    )
    is_moving = bool(written.keys() & {"adding replicas", "removing replicas"})
    if kind == Type.PARTITION_CHANGE and (is_moving or "replicas" in written):
        yield AssignmentChanged(partition, replicas)
    if kind == Type.PARTITION_CHANGE and is_moving:
        yield ReassignmentChanged.of(partition, replicas, adding, removing)


def _voters(body: Reader) -> dict[int, str]:
    """The directory id of each voter, in hexadecimal."""
    voters = {}
    for _ in range(body.compact_count()):
        voter = body.integer(4)
        voters[voter] = body.take(UUID).hex()
        for _ in range(body.compact_count()):  # endpoints
            body.compact_text()
            body.compact_text()
            body.take(2)
            body.tagged_fields()
        body.take(4)  # the supported range of kraft.version
        body.tagged_fields()
        body.tagged_fields()
    return voters


def _control_body(batch: Batch, kind: int) -> Reader | None:
    records = batch.records() if batch.is_control else []
    return next((Reader(each.value) for each in records if int.from_bytes(each.key[2:4], "big") == kind), None)


def voters_in(batch: Batch) -> dict[int, str] | None:
    """The new voters with their directory ids, if the batch changes them."""
    body = _control_body(batch, _KRAFT_VOTERS)
    if body is None:
        return None
    body.take(2)
    return _voters(body)


def election_in(batch: Batch) -> tuple[int, list[int]] | None:
    """The leader and the voters that elected it, if this is the first batch of an epoch."""
    body = _control_body(batch, _LEADER_CHANGE)
    if body is None:
        return None
    version, leader = body.integer(2), body.integer(4)
    voters: list[int] = []
    granted: list[int] = []
    for ids in (voters, granted):
        for _ in range(body.compact_count()):
            ids.append(body.integer(4))
            body.take(UUID if version >= 1 else 0)
            body.tagged_fields()
    return leader, granted


class MetadataDecoder:
    """Takes the committed batches in order, from offset 0."""

    def __init__(self, is_for_recording: bool = True) -> None:
        """The format of recordings has no eligible leader replicas, no directory ids and no unknown records."""
        self._is_for_recording = is_for_recording
        self._image = MetadataImage()

    def facts_of(self, batch: Batch) -> Iterator[Timed]:
        for record in batch.records():
            facts = self._control(record, batch) if batch.is_control else self._metadata(record)
            for fact in self._for_recording(facts) if self._is_for_recording else facts:
                yield Timed(record.time, fact, {"offset": record.offset, "raft_epoch": batch.leader_epoch})

    @staticmethod
    def _for_recording(facts: Iterator[Fact]) -> Iterator[Fact]:
        for fact in facts:
            if isinstance(fact, PartitionState):
                yield replace(fact, is_recovering=None, eligible=None, last_known=None)
            elif isinstance(fact, VotersChanged):
                yield replace(fact, directories=None)
            elif isinstance(fact, TopicCreated):
                yield replace(fact, topic_id=None)
            elif isinstance(fact, _RECORDED):
                yield fact

    @staticmethod
    def _control(record: Record, batch: Batch) -> Iterator[Fact]:
        body = Reader(record.value)
        kind, version = int.from_bytes(record.key[2:4], "big"), body.integer(2)
        if kind in _HARMLESS_CONTROL:
            return
        if version > _NEWEST_CONTROL.get(kind, -1):
            yield UnknownRecord(f"version {version} of control record type {kind}")
        if kind == _LEADER_CHANGE:
            yield LeaderChange(body.integer(4), batch.leader_epoch)
        elif kind == _KRAFT_VOTERS:
            voters = _voters(body)
            yield VotersChanged([*voters], [*voters.values()])

    def _metadata(self, record: Record) -> Iterator[Fact]:
        try:
            kind, changes = replay(self._image, record.value)
        except UnknownRecordError as error:
            yield UnknownRecord(str(error))
            return
        if kind is None or (kind == Type.CLEAR_ELR and self._is_for_recording):
            return
        for change in changes[:1] if kind == Type.REMOVE_TOPIC else changes:
            subject, members, written = change
            if subject.kind in ("broker", "controller"):
                yield from _of_server(kind, change)
            elif subject.kind == "topic":
                is_created = members is not None
                yield (
                    TopicCreated(subject.name, topic_id=subject.owner[1]) if is_created else TopicDeleted(subject.name)
                )
            elif subject.kind == "partition" and members is not None:
                yield from _of_partition(kind, subject.name, members, written)
            elif subject.kind == "setting":
                yield from _of_setting(change, record.offset)
            elif subject.kind == "feature":
                yield FeatureChanged(subject.name, written.get("level", 0))


def _newest(logs: Sequence[Sequence[Batch]]) -> Sequence[Batch]:
    return max(logs, key=lambda log: (log[-1].leader_epoch, log[-1].end_offset) if log else (0, 0))


def committed_batches(logs: Sequence[Sequence[Batch]], start: int) -> list[Batch]:
    """The batches from offset `start` on that are certainly committed, given the log of each voter.

    Raft commits a batch of the newest epoch once a majority has it, and with it all earlier batches."""
    newest = _newest(logs)
    if not newest:
        return []
    epoch = newest[-1].leader_epoch
    ends = sorted((log[-1].end_offset if log and log[-1].leader_epoch == epoch else 0 for log in logs), reverse=True)
    return [batch for batch in newest if batch.base_offset >= start and batch.end_offset <= ends[len(logs) // 2]]


class MetadataFollower:
    """Follows the disks of the controllers, and saves each batch when it is committed.

    The saved log is complete, even if the controllers later delete segments or lose their disks."""

    def __init__(
        self, data_folders: Mapping[int, Path], voters: Sequence[int], directory_of: Callable[[int], str], saved: Path
    ) -> None:
        """`directory_of` gives the id of a controller's present disk, in hexadecimal."""
        self._tails = {node: LogTail(folder / METADATA_LOG) for node, folder in data_folders.items()}
        self._voters = dict.fromkeys(voters, ANY_DIRECTORY)
        self._directory_of, self._saved = directory_of, saved
        self._logs: dict[int, list[Batch]] = {}
        self._unread = set(data_folders)
        self._end_offset = 0
        self._decoder = MetadataDecoder(is_for_recording=False)
        self.batches: list[Batch] = []  # all committed ones

    def _log_of(self, node: int) -> list[Batch]:
        try:
            if node in self._unread:
                self._logs[node] = self._tails[node].read(self._end_offset)
                self._unread.remove(node)
        except OSError as error:
            if error.errno != errno.EIO:  # a failed disk keeps what it had
                raise
        return self._logs[node]

    def _logs_of(self, voters: Mapping[int, str]) -> list[list[Batch]]:
        """With KIP-853, a voter is an id and a directory id, so the log on a new disk does not count."""
        return [
            self._log_of(node) if listed in (ANY_DIRECTORY, self._directory_of(node)) else []
            for node, listed in voters.items()
        ]

    def _newly_committed(self) -> list[Batch]:
        logs = self._logs_of(self._voters)
        committed = committed_batches(logs, self._end_offset)
        # A change of the voters needs only a majority of the new voters.
        for batch in (each for each in _newest(logs) if not committed and each.base_offset >= self._end_offset):
            if (voters := voters_in(batch)) is not None:
                by_new_voters = committed_batches(self._logs_of(voters), self._end_offset)
                return by_new_voters if batch in by_new_voters else []
        return committed

    def poll(self, changed_paths: set[str] | None = None) -> list[Timed]:
        """None: any file may have changed."""
        facts: list[Timed] = []
        changed = {n for n, tail in self._tails.items() if changed_paths is None or str(tail.folder) in changed_paths}
        self._unread |= changed
        for batch in self._newly_committed() if changed else []:
            if batch.base_offset != self._end_offset:
                raise RehearsalError(f"the controllers deleted offset {self._end_offset} before it could be recorded")
            if not batch.has_valid_checksum():
                raise RehearsalError(f"the metadata batch at offset {batch.base_offset} has a wrong checksum")
            self._end_offset = batch.end_offset
            self.batches.append(batch)
            with self._saved.open("ab") as saved:
                saved.write(batch.data)
            committed = list(self._decoder.facts_of(batch))
            facts += committed
            changes = [each.fact for each in committed if isinstance(each.fact, VotersChanged)]
            if changes:  # the new voters decide about the later batches
                self._voters = dict(zip(changes[-1].voters, changes[-1].directories or [], strict=False))
                return facts + self.poll()
        return facts
