"""Replays the records of KRaft's metadata log, or of a snapshot, into the state that they describe.

The layouts are those of the schemas in Kafka's metadata module, and the rules those of its classes MetadataDelta and
PartitionRegistration. The image has no ACLs, quotas, credentials or tokens.
"""

import base64
from collections.abc import Callable, Mapping
from enum import IntEnum
from typing import Any, NamedTuple

from fencepost_player.errors import RehearsalError
from fencepost_player.kafka_files.binary import Reader

UUID = 16  # bytes
TOPIC_RESOURCE, BROKER_RESOURCE = "topic", "broker"
_RESOURCES = {2: TOPIC_RESOURCE, 4: BROKER_RESOURCE, 16: "client metrics", 32: "group"}
_NO_LEADER_CHANGE, _NO_RECOVERY_CHANGE = -2, -1
_MIGRATING = "A" * 22  # the directory of a replica that has none yet
_LAST_PARTITION_TAG = 8

Members = Mapping[str, Any]  # by the words for each


class Type(IntEnum):
    REGISTER_BROKER = 0
    UNREGISTER_BROKER = 1
    TOPIC = 2
    PARTITION = 3
    CONFIG = 4
    PARTITION_CHANGE = 5
    FENCE_BROKER = 7
    UNFENCE_BROKER = 8
    REMOVE_TOPIC = 9
    FEATURE_LEVEL = 12
    PRODUCER_IDS = 15
    BROKER_CHANGE = 17
    REGISTER_CONTROLLER = 27
    CLEAR_ELR = 28
    UNREGISTER_CONTROLLER = 29


# The newest version of each record whose layout is known, unless that is version 0.
_NEWEST = {Type.REGISTER_BROKER: 4, Type.PARTITION: 2, Type.PARTITION_CHANGE: 2, Type.BROKER_CHANGE: 3}


class Subject(NamedTuple):
    kind: str  # "broker", "controller", "topic", "partition", "setting", "feature" or "producer ids"
    name: str = ""
    owner: tuple[str, str] = ("", "")  # ("id", topic id), or the type and the name of a setting's resource


class Change(NamedTuple):
    subject: Subject
    members: Members | None  # all of them after the change; None: the subject is gone
    written: Members  # those that the record has named


class UnknownRecordError(Exception):
    """The record may change the image in an unknown way. The message names the record."""


def _uuid(body: Reader) -> str:
    """As Kafka prints it."""
    return base64.urlsafe_b64encode(body.take(UUID)).decode().rstrip("=")


def _uuids(body: Reader) -> list[str]:
    return [_uuid(body) for _ in range(body.compact_count())]


def _directories(body: Reader) -> list[str]:
    """Kafka fills in the directories of a record that has none."""
    directories = _uuids(body)
    return directories if {*directories} - {_MIGRATING} else []


def _named_rows(body: Reader, texts: int) -> list[str]:
    """An endpoint or a feature has texts and two 16-bit numbers. Their order means nothing."""
    rows = []
    for _ in range(body.compact_count()):
        words = [*(body.compact_text() for _ in range(texts)), *(str(body.integer(2) % 2**16) for _ in range(2))]
        rows.append(":".join(words))
        body.tagged_fields()
    return sorted(rows)


_PARTITION_TAGS: Mapping[int, tuple[str, Callable[[Reader], Any]]] = {
    0: ("ISR", Reader.compact_ids),
    1: ("leader", lambda body: body.integer(4)),
    2: ("replicas", Reader.compact_ids),
    3: ("removing replicas", Reader.compact_ids),
    4: ("adding replicas", Reader.compact_ids),
    5: ("recovery state", lambda body: body.integer(1)),
    6: ("ELR", Reader.compact_ids),
    7: ("last known ELR", Reader.compact_ids),
    8: ("directories", _directories),
}


def _broker_registration(body: Reader, version: int) -> Members:
    body.take(1 if version >= 2 else 0)  # whether the broker migrates from ZooKeeper
    members = {
        "incarnation": _uuid(body),
        "epoch": body.integer(8),
        "endpoints": _named_rows(body, 2),
        "features": _named_rows(body, 1),
        "rack": body.compact_text(),
        "fenced": body.integer(1) == 1,
        "in controlled shutdown": version >= 1 and body.integer(1) == 1,
    }
    tags = body.tagged_fields()
    return {**members, "directories": sorted(_uuids(tags[0])) if 0 in tags else []}


def _broker_change(body: Reader) -> Members:
    tags, members = body.tagged_fields(), dict[str, Any]()
    for tag, key in enumerate(("fenced", "in controlled shutdown")):
        if tag in tags and (value := tags[tag].integer(1)) != 0:
            members[key] = value == 1
    if 2 in tags and (directories := _uuids(tags[2])):
        members["directories"] = sorted(directories)
    return members


def _controller_registration(body: Reader) -> Members:
    incarnation, _is_ready_for_migration = _uuid(body), body.take(1)
    return {"incarnation": incarnation, "endpoints": _named_rows(body, 2), "features": _named_rows(body, 1)}


def _new_partition(body: Reader, version: int) -> Members:
    members = {
        **{key: body.compact_ids() for key in ("replicas", "ISR", "removing replicas", "adding replicas")},
        **{key: body.integer(4) for key in ("leader", "leader epoch", "partition epoch")},
        "directories": _directories(body) if version >= 1 else [],
    }
    tags = body.tagged_fields()
    members["recovery state"] = tags[0].integer(1) if 0 in tags else 0
    return members | {key: tags[n].compact_ids() if n in tags else [] for n, key in ((1, "ELR"), (2, "last known ELR"))}


def _partition_change(body: Reader) -> Members:
    tags = body.tagged_fields()
    if max(tags, default=0) > _LAST_PARTITION_TAG:
        raise UnknownRecordError(f"the tagged field {max(tags)} in a PartitionChangeRecord")
    members = {key: read(tags[tag]) for tag, (key, read) in _PARTITION_TAGS.items() if tag in tags}
    unchanged = (("leader", _NO_LEADER_CHANGE), ("recovery state", _NO_RECOVERY_CHANGE))
    return {key: value for key, value in members.items() if (key, value) not in unchanged}


class MetadataImage:
    def __init__(self) -> None:
        self.entries: dict[Subject, Members] = {}
        self._topics: dict[str, str] = {}  # by id

    def replay(self, kind: Type, version: int, body: Reader) -> list[Change]:
        """`body` stands after the version. Raises RehearsalError for an unknown version, and UnknownRecordError."""
        if version > _NEWEST.get(kind, 0):
            raise RehearsalError(f"the metadata log has version {version} of record type {kind:d}, which is unknown")
        if kind in (Type.TOPIC, Type.REMOVE_TOPIC):
            return self._add_topic(body) if kind == Type.TOPIC else self._remove_topic(_uuid(body))
        if kind == Type.CLEAR_ELR:
            return self._clear_eligible(body.compact_text())
        if kind in (Type.PARTITION, Type.PARTITION_CHANGE):
            number, topic_id = body.integer(4), _uuid(body)
            subject = Subject("partition", f"{self._topics[topic_id]}-{number}", ("id", topic_id))
            if kind == Type.PARTITION:
                return [self._put(subject, _new_partition(body, version))]
            return [self._change_partition(subject, _partition_change(body))]
        if kind == Type.CONFIG:
            return [self._configure(body)]
        if kind == Type.FEATURE_LEVEL:
            subject, level = Subject("feature", body.compact_text()), body.integer(2)
            return [self._put(subject, {"level": level} if level else None)]
        if kind == Type.PRODUCER_IDS:
            body.take(12)  # the broker that has got the last block, which a snapshot leaves out
            return [self._put(Subject("producer ids"), {"next id": body.integer(8)})]
        return [self._replay_registration(kind, version, body)]

    def _put(self, subject: Subject, members: Members | None, written: Members | None = None) -> Change:
        if members is None:
            self.entries.pop(subject, None)
        else:
            self.entries[subject] = members
        return Change(subject, members, (members or {}) if written is None else written)

    def _replay_registration(self, kind: Type, version: int, body: Reader) -> Change:
        if kind in (Type.REGISTER_CONTROLLER, Type.UNREGISTER_CONTROLLER):
            subject = Subject("controller", str(body.integer(4)))
            return self._put(subject, _controller_registration(body) if kind == Type.REGISTER_CONTROLLER else None)
        subject = Subject("broker", str(body.integer(4)))
        if kind == Type.REGISTER_BROKER:
            return self._put(subject, _broker_registration(body, version))
        epoch = {"epoch": body.integer(8)}
        if kind == Type.UNREGISTER_BROKER:
            return self._put(subject, None, epoch)
        written = _broker_change(body) if kind == Type.BROKER_CHANGE else {"fenced": kind == Type.FENCE_BROKER}
        return self._put(subject, {**self.entries.get(subject, {}), **written}, {**epoch, **written})

    def _add_topic(self, body: Reader) -> list[Change]:
        name, topic_id = body.compact_text(), _uuid(body)
        self._topics[topic_id] = name
        return [self._put(Subject("topic", name, ("id", topic_id)), {})]

    def _remove_topic(self, topic_id: str) -> list[Change]:
        """The topic's own change comes first."""
        owners = ("id", topic_id), (TOPIC_RESOURCE, self._topics[topic_id])
        subjects = sorted((each for each in self.entries if each.owner in owners), key=lambda s: s.kind != "topic")
        return [self._put(each, None) for each in subjects]

    def _change_partition(self, subject: Subject, written: Members) -> Change:
        before = self.entries[subject]
        epochs = {
            "leader epoch": before["leader epoch"] + ("leader" in written),
            "partition epoch": before["partition epoch"] + 1,
        }
        return self._put(subject, {**before, **written, **epochs}, written)

    def _clear_eligible(self, topic: str) -> list[Change]:
        """An empty name means all topics."""
        return [
            self._change_partition(subject, {"ELR": [], "last known ELR": []})
            for subject, members in [*self.entries.items()]
            if subject.kind == "partition" and topic in ("", subject.name.rpartition("-")[0])
            if members["ELR"] or members["last known ELR"]
        ]

    def _configure(self, body: Reader) -> Change:
        resource = body.integer(1)
        owner = _RESOURCES.get(resource, f"resource of type {resource}"), body.compact_text()
        subject, length = Subject("setting", body.compact_text(), owner), body.unsigned_varint()
        return self._put(subject, {"value": body.take(length - 1).decode()} if length else None)
