"""Small clusters for the tests of `audit`, written as the files that operators have."""

import json
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

Json = dict[str, Any]

# Short timeouts make the runs of an audit three times as fast.
FAST = "replica.lag.time.max.ms=6000\nrequest.timeout.ms=5000\n"
QUICK = ("--repair", "2m", "--pairs", "12")


def write_nodes(
    place: Any, folder: str, racks: Iterable[str], settings: str = "", controllers: Sequence[int] = (101, 102, 103)
) -> str:
    """One file for each broker, which is in the rack at its position. Returns the folder."""
    voters = ",".join(f"{number}@c{number}:9093" for number in controllers)
    for number, rack in enumerate(racks, 1):
        roles = "broker,controller" if number in controllers else "broker"
        mode = f"process.roles={roles}\nnode.id={number}\ncontroller.quorum.voters={voters}\n"
        if not controllers:
            mode = f"broker.id={number}\nzookeeper.connect=zk:2181\n"
        placed = f"broker.rack={rack}\n" if rack else ""
        place.write(f"{folder}/b{number}.properties", mode + placed + FAST + settings)
    return folder


def write_topics(place: Any, name: str, topics: Mapping[str, tuple[str, list[str]]], columns: str = "") -> str:
    """`topics` maps a name to its configs and its partitions. A partition is "1,2,3", or "1,2,3/1" with its ISR."""
    lines = []
    for topic, (configs, partitions) in topics.items():
        lines.append(f"Topic: {topic}\tPartitionCount: {len(partitions)}\tConfigs: {configs}")
        for number, partition in enumerate(partitions):
            replicas, _, isr = partition.partition("/")
            isr = isr or replicas
            state = f"Leader: {isr.split(',')[0]}\tReplicas: {replicas}\tIsr: {isr}"
            lines.append(f"\tTopic: {topic}\tPartition: {number}\t{state}{columns}")
    place.write(name, "\n".join(lines) + "\n")
    return name


def audit(place: Any, *arguments: str) -> Json:
    """The JSON of a quick audit, with the exit code as the member "exit"."""
    ended = place.run("audit", *arguments, *([] if "--pairs" in arguments else QUICK), "--format", "json")
    assert ended.out, ended.err
    return {**json.loads(ended.out), "exit": ended.returncode}


def harms(result: Json, most: int = 2) -> set[tuple[str, int, str]]:
    """(harm, failures, topic) for each finding with at most so many failures."""
    return {
        (finding["harm"], finding["failures"], topic)
        for finding in result["findings"]
        for topic in finding["topics"]
        if finding["failures"] <= most
    }


def found(result: Json, words: str) -> Json:
    """The only finding whose title or cause has these words."""
    matching: list[Json] = [
        finding for finding in result["findings"] if words in finding["title"] + " " + finding["cause"]
    ]
    assert len(matching) == 1, (words, [(finding["title"], finding["cause"]) for finding in result["findings"]])
    return matching[0]
