"""Says where Kafka stores a group and its commits."""

from __future__ import annotations

from fencepost_player.script import OFFSETS_TOPIC, Script


def is_offsets_log(log: str) -> bool:
    return log.rpartition("-")[0] == OFFSETS_TOPIC


def partition_of_key(topic: str, count: int, key: str) -> str:
    """Kafka takes the absolute value of Java's String.hashCode. The partition's leader is the key's coordinator."""
    units, code = key.encode("utf-16-be"), 0
    for i in range(0, len(units), 2):
        code = (31 * code + int.from_bytes(units[i : i + 2], "big")) % 2**32
    return f"{topic}-{min(code, 2**32 - code) % 2**31 % count}"


def partition_of_group(script: Script, group: str) -> str:
    listed = (len(topic.assignment) for topic in script.topics if topic.name == OFFSETS_TOPIC)
    configured = (int(each.config.get("offsets.topic.num.partitions", 50)) for each in script.servers if each.is_broker)
    return partition_of_key(OFFSETS_TOPIC, next(listed, max(configured)), group)
