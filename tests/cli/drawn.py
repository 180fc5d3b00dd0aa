"""Draws ordinary scenarios for property tests. FENCEPOST_DRAWS=FIRST:LAST chooses other seeds than a test's own."""

import os
import random
from typing import Any


def seeds(count: int) -> range:
    first, last = os.environ.get("FENCEPOST_DRAWS", f"1:{count}").split(":")
    return range(int(first), int(last) + 1)


def cluster(seed: int) -> dict[str, Any]:
    """3 to 12 brokers in racks, up to 48 partitions, a producer with keys, a consumer, and no fault."""
    draw = random.Random(seed)
    brokers = draw.randint(3, 12)
    mode, version = draw.choice([("zookeeper", "2.3"), ("zookeeper", "3.9"), ("kraft", "3.7"), ("kraft", "4.4")])
    session = "broker.session.timeout.ms" if mode == "kraft" else "zookeeper.session.timeout.ms"
    props = {"request.timeout.ms": 2000, "delivery.timeout.ms": draw.choice([4000, 60000])}
    acks, props["enable.idempotence"] = [("all", True), (1, False), ("all", False)][seed % 3]
    rate = draw.choice([50, 125, 250])
    producer = {"producer": "p1", "rack": "a", "acks": acks, "props": props, "keys": draw.choice([5, 100, 1000])}
    return {
        "cluster": {
            "mode": mode,
            "version": version,
            "brokers": brokers,
            "config": {session: 4000, "replica.lag.time.max.ms": 4000, "replica.socket.timeout.ms": 4000},
            "racks": {rack: [f"b{i}" for i in range(first, brokers + 1, 3)] for first, rack in enumerate("abc", 1)},
            "latency": [{"between": ["a", "b"], "takes": f"{draw.randint(1, 10)}ms"}],
            "topics": {"t": {"partitions": draw.randint(2, 48), "replicas": 3, "config": {"min.insync.replicas": 2}}},
        },
        "clients": [
            {**producer, "start": "0s", "rate": rate, "count": 12 * rate},
            {"consumer": "r", "rack": "b", "props": {"auto.offset.reset": "earliest", "request.timeout.ms": 2000}},
        ],
        "until": "30s",
        "seed": seed,
    }


def with_faults(seed: int) -> dict[str, Any]:
    """The same cluster with two or three faults, which may overlap."""
    scenario, draw = cluster(seed), random.Random(f"faults {seed}")
    brokers = [f"b{i + 1}" for i in range(scenario["cluster"]["brokers"])]
    scenario["faults"] = []
    for broker in draw.sample(brokers, draw.randint(2, 3)):
        kind = draw.choice(["crash", "stop", "pause", "cut", "cut"])
        others = [other for other in brokers if other != broker]
        deciders = "controllers" if scenario["cluster"]["mode"] == "kraft" else "zookeeper"
        side = draw.choice([draw.sample(others, 2), [*others, deciders]])
        target = [[broker], side] if kind == "cut" else broker
        at, lasts = draw.randint(2000, 8000), draw.randint(1000, 8000)
        scenario["faults"].append({"at": f"{at}ms", kind: target, "for": f"{lasts}ms"})
    return scenario
