"""A cluster's true state, and stand-ins for Kafka's tools that change it by Kafka's rules of precedence.

`true_cluster.py TOOL ARGUMENTS...` works on truth.json in the working folder, and fails if the command does harm.
Replicas catch up only during `sleep`."""

import copy
import itertools
import json
import sys
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

Json = dict[str, Any]
KEY = "min.insync.replicas"
RATE = "leader.replication.throttled.rate"


def is_before(cluster: Json, version: list[int]) -> bool:
    return [int(part) for part in cluster["version"].split(".")] < version


def configured_minimum(cluster: Json, topic: Json) -> Any:
    return topic["configs"].get(KEY) or cluster["dynamic"] or cluster["static"]


def minimum(cluster: Json, topic: Json, partition: Json) -> Any:
    value = int(configured_minimum(cluster, topic) or 1)
    return value if is_before(cluster, [3, 7]) else min(value, len(partition["replicas"]))


def description(cluster: Json, names: Any = None, keeps: Callable[[Json], object] = lambda _: True) -> str:
    def ids(brokers: Iterable[int]) -> str:
        return ",".join(map(str, brokers))

    lines = []
    for name in names or cluster["topics"]:
        topic = cluster["topics"][name]
        configs = {**topic["configs"], KEY: configured_minimum(cluster, topic)}
        shown = ",".join(f"{key}={value}" for key, value in configs.items() if value)
        count, factor = len(topic["partitions"]), len(topic["partitions"][0]["replicas"])
        lines.append(f"Topic: {name}\tPartitionCount: {count}\tReplicationFactor: {factor}\tConfigs: {shown}")
        for number, one in enumerate(topic["partitions"]):
            line = f"\tTopic: {name}\tPartition: {number}\tLeader: {'none' if one['offline'] else one['isr'][0]}"
            line += f"\tReplicas: {ids(one['replicas'])}\tIsr: {ids(one['isr'])}"
            if one["target"]:
                line += f"\tAdding Replicas: {ids(set(one['target']) - set(one['isr']))}"
                line += f"\tRemoving Replicas: {ids(set(one['replicas']) - set(one['target']))}"
            lines += [line] if keeps(one) else []
    return "\n".join(lines) + "\n"


def broker_configs(cluster: Json, has_all: bool = False) -> str:
    """Only broker 2 can have a throttle of its own."""
    settings = [f"{RATE}={cluster['rate']}"] if cluster.get("rate") else []
    if is_before(cluster, [2, 5]):
        return f"Configs for brokers '2' are {''.join(settings)}\n"
    settings += [f"{KEY}={cluster['dynamic'] or cluster['static'] or 1}"] if has_all else []
    lines = [f"  {one} sensitive=false synonyms={{DYNAMIC_BROKER_CONFIG:{one}}}\n" for one in settings]
    return "Dynamic configs for broker 2 are:\n" + "".join(lines)


def partitions_of(cluster: Json) -> list[tuple[Json, Json]]:
    return [(topic, one) for topic in cluster["topics"].values() for one in topic["partitions"]]


def reassign(cluster: Json, words: Sequence[str], options: Json) -> None:
    is_moving = any(one["target"] for _, one in partitions_of(cluster))
    if "--verify" in words:
        cluster["rate"] = cluster.get("rate") if is_moving else None
        if cluster.get("cancels"):
            print("There is no active reassignment of partition x-0, but replica set is 1 rather than 1,2,3.")
        print("Reassignment is still in progress." if is_moving else "Reassignment is completed.")
        cluster["throttled"] = is_moving
        return
    assert not is_moving, "another reassignment is running"
    cluster["throttled"] = int(options["--throttle"]) > 0
    assert int(options["--throttle"]) <= int(cluster.get("rate") or options["--throttle"]), "the rate is raised"
    moves = json.loads(Path(options["--reassignment-json-file"]).read_text())["partitions"]
    for move in [] if cluster.get("cancels") else moves:
        one = cluster["topics"][move["topic"]]["partitions"][move["partition"]]
        assert not one["offline"], "an offline partition moves"
        one["target"] = move["replicas"]
        one["replicas"] = list(dict.fromkeys(move["replicas"] + one["replicas"]))


def apply(cluster: Json, tool: str, words: Sequence[str]) -> None:
    options = dict(itertools.pairwise(words))
    since = {"kafka-topics.sh": [2, 2], "kafka-configs.sh": [2, 5], "kafka-reassign-partitions.sh": [2, 6]}
    assert ("--zookeeper" in words) == is_before(cluster, since.get(tool, [0])), "the tool rejects this connection"
    if tool == "sleep":
        for _, one in partitions_of(cluster):
            replicas = one["target"] or one["replicas"]
            one.update(replicas=replicas, isr=replicas, target=None, offline=False)
    elif tool == "kafka-topics.sh":
        keeps = {
            "--unavailable-partitions": lambda one: one["offline"],
            "--under-replicated-partitions": lambda one: len(one["isr"]) < len(one["replicas"]),
        }.get(words[-1], lambda _: True)
        print(description(cluster, options.get("--topic", "").split(), keeps))
    elif tool == "kafka-reassign-partitions.sh":
        reassign(cluster, words, options)
    elif tool == "kafka-features.sh":
        cluster["dynamic"] = cluster["dynamic"] or 1  # the controller's own value
    elif "--describe" in words:
        print(broker_configs(cluster, "--all" in words) if "brokers" in words else "")
    elif options.get("--entity-name") == "2":
        cluster["rate"] = options["--add-config"].removeprefix(RATE + "=")
    elif "--entity-default" in words:
        cluster["dynamic"] = options["--add-config"].removeprefix(KEY + "=")
    else:
        topic = cluster["topics"][options["--entity-name"]]
        assert not any(one["offline"] for one in topic["partitions"]), "the change can keep a partition offline"
        topic["configs"].update(pair.split("=") for pair in options["--add-config"].split(","))


def virtues_of(cluster: Json) -> Iterable[Any]:
    """For each partition: whether it is writable, its minimum ISR, and its number of racks."""
    for topic, one in partitions_of(cluster):
        least = minimum(cluster, topic, one)
        racks = {cluster["racks"][broker - 1] for broker in one["target"] or one["replicas"]}
        yield not one["offline"] and len(one["isr"]) >= least, least, len(racks)


def main(tool: str, *words: str) -> None:
    file = Path("truth.json")
    before = json.loads(file.read_text())
    after = copy.deepcopy(before)
    apply(after, tool, words)
    for old, new in zip(virtues_of(before), virtues_of(after), strict=False):
        is_harmless = old[0] <= new[0] if tool == "sleep" else all(a <= b for a, b in zip(old, new, strict=False))
        assert is_harmless, f"{tool} {words} changes (writable, minimum, racks) from {old} to {new}"
    file.write_text(json.dumps(after))


if __name__ == "__main__":
    main(*sys.argv[1:])
