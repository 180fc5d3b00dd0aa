"""Reads who is a member of each group, and what each member has been assigned, from the records of the offsets log."""

import base64
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from fencepost_player.kafka_files.binary import Reader
from fencepost_player.kafka_files.offsets_topic import GROUP_METADATA, ClassicGroup, classic_group
from fencepost_player.kafka_files.record_batches import Record

TASKS = "task "  # begins what stands for a topic in a group of Kafka Streams with KIP-1071
# The versions of a key, in consumer groups (KIP-848), share groups (KIP-932) and groups of Kafka Streams (KIP-1071).
_TEXTS_BEFORE_HOST = {5: 3, 10: 2, 19: 3}  # the record of a member
_ASSIGNMENTS = (8, 14, 22)
_OF_STREAMS = 22
_EPOCHS_AND_STATE, _UUID = 9, 16  # bytes


class Member(NamedTuple):
    address: str = ""
    partitions: tuple[tuple[str, int], ...] = ()


@dataclass
class Group:
    members: dict[str, Member] = field(default_factory=dict)  # by id
    generation: int | None = None  # only a classic group has one


def _classic_partitions(assignment: bytes) -> Iterator[tuple[str, int]]:
    reader = Reader(assignment[2:])  # after the version
    for _ in range(reader.integer(4) if assignment else 0):
        topic = reader.sized(2).decode()
        yield from ((topic, reader.integer(4)) for _ in range(reader.integer(4)))


def _group_of(classic: ClassicGroup) -> Group:
    """Another protocol, such as that of the workers of Kafka Connect, assigns something other than partitions."""
    members = {
        each.id: Member(
            each.host.lstrip("/"),
            tuple(_classic_partitions(each.assignment)) if classic.protocol_type == "consumer" else (),
        )
        for each in classic.members
    }
    return Group(members, classic.generation)


class Memberships:
    def __init__(self, name_of_topic: Callable[[str], str]) -> None:
        """`name_of_topic` takes a topic's id."""
        self.groups: dict[str, Group] = {}
        self._name_of_topic = name_of_topic

    def apply(self, record: Record) -> None:
        """Passes over a record with another subject."""
        key, value = Reader(record.key), Reader(record.value[2:])
        kind = key.integer(2)
        if kind == GROUP_METADATA:
            version = Reader(record.value).integer(2) if record.value else None
            self.groups[key.sized(2).decode()] = (
                Group() if version is None else _group_of(classic_group(value, version))
            )
        elif kind in _TEXTS_BEFORE_HOST or kind in _ASSIGNMENTS:
            members, member_id = self.groups.setdefault(key.sized(2).decode(), Group()).members, key.sized(2).decode()
            member = members.get(member_id, Member())
            if not record.value:  # Kafka removes both records of a member together
                members.pop(member_id, None)
            elif kind in _ASSIGNMENTS:
                members[member_id] = member._replace(partitions=tuple(self._partitions(value, kind)))
            else:
                *_, host = (value.compact_text() for _ in range(_TEXTS_BEFORE_HOST[kind] + 1))
                members[member_id] = member._replace(address=host.lstrip("/"))

    def _partitions(self, value: Reader, kind: int) -> Iterator[tuple[str, int]]:
        value.take(_EPOCHS_AND_STATE)
        for _ in range(value.compact_count()):
            if kind == _OF_STREAMS:
                topic = TASKS + value.compact_text()
            else:
                topic = self._name_of_topic(base64.urlsafe_b64encode(value.take(_UUID)).decode().rstrip("="))
            yield from ((topic, number) for number in value.compact_ids())
            value.tagged_fields()
