"""Draws a small cluster, and writes it as the files of a real one."""

import itertools
import random

from drawn import Json
from place import Place

FOLDERS = (f"files-{number}" for number in itertools.count())


def draw_cluster(seed: int) -> Json:
    draw = random.Random(f"files {seed}")
    brokers, replicas = draw.randint(3, 5), draw.randint(1, 3)
    return {
        "brokers": brokers,
        "racks": draw.choice([0, 2, 3]),
        "version": draw.choice(["2.8", "3.6", "3.9"]),
        "config": {
            "default.replication.factor": replicas,
            "num.partitions": draw.randint(1, 4),
            "offsets.topic.replication.factor": draw.choice([1, 3]),
            "unclean.leader.election.enable": draw.choice(["true", "false"]),
        },
        "topics": {
            name: [draw.sample(range(1, brokers + 1), size) for _ in range(draw.randint(1, 3))]
            for name, size in [("orders", replicas), ("__consumer_offsets", draw.choice([1, 3]))]
            if seed % 2 == 0
        },
    }


def draw_faults(seed: int, cluster: Json) -> str:
    draw = random.Random(f"faults {seed}")
    one = draw.choice(cluster["topics"]["orders"])[0] if cluster["topics"] else 1
    choices = [
        [f"crash b{one} at 10s for 40s"],
        [f"cut b{one} from brokers at 10s for 60s", f"power_loss b{one} at 65s for 30s"],
        [f"wipe b{one} at 10s for 30s"],
        ["crash rack(a) at 10s for 40s" if cluster["racks"] else f"pause b{one} at 10s for 25s"],
    ]
    return " ".join(f"--fault '{fault}'" for fault in draw.choice(choices))


def options_for(place: Place, cluster: Json) -> str:
    """Writes the files, and returns the options that read them."""
    stem, names = next(FOLDERS), []
    for broker in range(1, cluster["brokers"] + 1):
        settings = {"broker.id": broker, "zookeeper.connect": "zk:2181", **cluster["config"]}
        if cluster["racks"]:
            settings["broker.rack"] = "abc"[(broker - 1) % cluster["racks"]]
        names.append(place.write(f"{stem}-{broker}.properties", "".join(f"{k}={v}\n" for k, v in settings.items())))
    text = ""
    for name, partitions in cluster["topics"].items():
        text += f"Topic: {name} PartitionCount: {len(partitions)} ReplicationFactor: {len(partitions[0])} Configs:\n"
        for number, replicas in enumerate(partitions):
            ids = ",".join(map(str, replicas))
            text += f"\tTopic: {name} Partition: {number} Leader: {replicas[0]} Replicas: {ids} Isr: {ids}\n"
    if text:
        names.append(place.write(f"{stem}-topics.txt", text))
    return f"--from {' '.join(names)} --kafka-version {cluster['version']}"
