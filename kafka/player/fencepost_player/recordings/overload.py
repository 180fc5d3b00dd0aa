"""Finds delays that no fault explains. They mean that the machine was too busy to play the scenario."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from fencepost_player.facts import Row
from fencepost_player.script import ZOOKEEPER, Script

# In seconds. On two idle cores, a JVM is up after about 1 s, and a producer has its first answer after about 0.3 s.
_SLOW_START, _SLOW_FIRST_ACK = 8, 2.5

Faults = Sequence[Mapping[str, Any]]


def _touched(faults: Faults, until: float) -> set[str]:
    rows = (row for row in faults if row["t"] <= until)
    return {name for row in rows for key in ("who", "from", "to") for name in row.get(key, [])}


def _evictions(script: Script, faults: Faults, stored: Sequence[Row]) -> Iterator[str]:
    keepers = {ZOOKEEPER, *(server.name for server in script.servers if server.is_controller)}
    for fact in stored:
        is_eviction = fact["fact"] == "broker_unregistered" or (fact["fact"] == "broker_changed" and fact.get("fenced"))
        if is_eviction and fact["t"] >= 0:
            broker = script.name_of(fact["broker"])
            if not _touched(faults, fact["t"]) & {broker, *keepers}:
                yield f"{broker} lost its session at {fact['t']:.1f} s without a fault"


def _slow_starts(script: Script, faults: Faults, starts: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    for row in starts:
        if row["started"] is None or row.get("up", 0) - row["started"] <= _SLOW_START:
            continue
        is_paused = any(each["what"] == "pause" and row["node"] in each["who"] for each in faults)
        # In ZooKeeper mode a broker is up only when it has reached ZooKeeper.
        if not is_paused and (script.is_kraft or ZOOKEEPER not in _touched(faults, row["up"])):
            yield f"{row['node']} needed {row['up'] - row['started']:.1f} s to start"


def _slow_producers(script: Script, faults: Faults, first_acks: Mapping[str, float | None]) -> Iterator[str]:
    created = {topic.name for topic in script.topics if topic.at_boot}
    for producer in script.producers:
        first_ack = first_acks.get(producer.name)
        if first_ack is None or producer.topic not in created or any(server.down for server in script.servers):
            continue
        due = (max(producer.start_ms, 0) + int(producer.config.get("linger.ms", 0))) / 1000
        if first_ack - due > _SLOW_FIRST_ACK and not _touched(faults, due + _SLOW_FIRST_ACK):
            yield f"{producer.name} waited {first_ack - due:.1f} s for its first acknowledgement"


def signs_of_overload(script: Script, faults: Faults, environment: Mapping[str, Any], stored: list[Row]) -> list[str]:
    """The arguments are parts of a recording. Returns one sentence, or none."""
    signs = [
        *_evictions(script, faults, stored),
        *_slow_starts(script, faults, environment["starts"]),
        *_slow_producers(script, faults, environment["first_ack"]),
    ]
    return [f"this machine was probably too busy: {'; '.join(signs)}"] if signs else []
