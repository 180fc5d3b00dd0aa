"""Says where Kafka stores a group and its commits, and reads those records. The group coordinator has the schemas."""

from typing import NamedTuple

from fencepost_player.kafka_files.binary import Reader
from fencepost_player.kafka_files.record_batches import Record
from fencepost_player.script import OFFSETS_TOPIC, Script

_OFFSET_COMMIT, GROUP_METADATA, _MEMBER_METADATA = (0, 1), 2, 5  # the versions of a key
_FIRST_FLEXIBLE = 4  # of GroupMetadataValue


class Commit(NamedTuple):
    group: str
    partition: str
    offset: int  # -1: the commit is deleted


class Members(NamedTuple):
    """Replaces the earlier record with the same group and key."""

    group: str
    key: str | None  # the id of one member with KIP-848; None: the record has all members of a classic group
    clients: list[str]  # their client ids


class ClassicMember(NamedTuple):
    id: str
    client: str
    host: str
    assignment: bytes


class ClassicGroup(NamedTuple):
    protocol_type: str
    generation: int
    members: list[ClassicMember]


def is_offsets_log(log: str) -> bool:
    return log.rpartition("-")[0] == OFFSETS_TOPIC


def partition_of_key(topic: str, count: int, key: str) -> str:
    """Kafka takes the absolute value of Java's String.hashCode. The partition's leader is the key's coordinator."""
    units, code = key.encode("utf-16-be"), 0
    for i in range(0, len(units), 2):
        code = (31 * code + int.from_bytes(units[i : i + 2], "big")) % 2**32
    return f"{topic}-{min(code, 2**32 - code) % 2**31 % count}"


def count_of_offsets_logs(script: Script) -> int:
    listed = (len(topic.assignment) for topic in script.topics if topic.name == OFFSETS_TOPIC)
    configured = (int(each.config.get("offsets.topic.num.partitions", 50)) for each in script.servers if each.is_broker)
    return next(listed, max(configured))


def partition_of_group(script: Script, group: str) -> str:
    return partition_of_key(OFFSETS_TOPIC, count_of_offsets_logs(script), group)


def is_commit_marker(record: Record) -> bool:
    """The key of a control record has its version and its type."""
    return record.key[2:4] == b"\0\1"


def change_in(record: Record) -> Commit | Members | None:
    """None: the record has another subject, such as an assignment."""
    key, value = Reader(record.key), Reader(record.value)
    kind = key.integer(2)
    if kind not in (*_OFFSET_COMMIT, GROUP_METADATA, _MEMBER_METADATA):
        return None
    group, version = key.sized(2).decode(), value.integer(2) if record.value else None
    if kind == GROUP_METADATA:
        members = [] if version is None else classic_group(value, version).members
        return Members(group, None, [each.client for each in members])
    name = key.sized(2).decode()
    if kind in _OFFSET_COMMIT:
        return Commit(group, f"{name}-{key.integer(4)}", -1 if version is None else value.integer(8))
    if version is None:
        return Members(group, name, [])
    _instance, _rack, client = (value.compact_text() for _ in range(3))
    return Members(group, name, [client])


def classic_group(value: Reader, version: int) -> ClassicGroup:
    """`value` stands after its version."""
    is_flexible = version >= _FIRST_FLEXIBLE

    def sized(size: int) -> bytes:
        return value.take(value.compact_count()) if is_flexible else value.sized(size)

    protocol_type, generation, _protocol, _leader = sized(2).decode(), value.integer(4), sized(2), sized(2)
    _timestamp, members = value.take(8 if version >= 2 else 0), []
    for _ in range(value.compact_count() if is_flexible else value.integer(4)):
        member, _instance = sized(2).decode(), sized(2) if version >= 3 else b""
        client, host = sized(2).decode(), sized(2).decode()
        _timeouts, _subscription = value.take(8 if version else 4), sized(4)
        members.append(ClassicMember(member, client, host, sized(4)))
        if is_flexible:
            value.tagged_fields()
    return ClassicGroup(protocol_type, generation, members)
