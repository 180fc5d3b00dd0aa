#!/usr/bin/env python3
"""Plays drawn scenarios with disk faults, groups and operators' actions on released Kafka, with `test --on-kafka`.

Each result other than a pass is a bug of Kafka or a mistake of a check, and needs a diagnosis. OUT keeps the scenarios,
and the logs of those plays. The exit code is 1 if there is such a result.
"""

import argparse
import json
import random
import subprocess
import sys
from pathlib import Path

from surprising_scenarios import Json, draw_action

RELEASES = [("kraft", "4.4.0"), ("kraft", "3.9.1"), ("kraft", "4.4.0"), ("zookeeper", "3.9.1")]
DISK_FAULTS = ["power_loss", "power_loss", "wipe", "fail_disk", "slow_disk", "hang_disk"]
OTHER_FAULTS = ["crash", "stop", "pause", "isolate"]
PAUSE_BETWEEN_FAULTS_MS = 15_000  # of one node, which may have to halt or to start


def draw_cluster(dice: random.Random, mode: str, version: str) -> Json:
    replicas = dice.choice([2, 3])
    config = {"min.insync.replicas": dice.choice([1, 2]), "unclean.leader.election.enable": dice.random() < 0.3}
    topic = {"partitions": [dice.sample([1, 2, 3], replicas) for _ in range(2)], "config": config}
    cluster: Json = {"mode": mode, "version": version, "brokers": 3, "config": {"replica.lag.time.max.ms": 10000}}
    cluster["topics"] = {"t": topic, "__consumer_offsets": {"partitions": [dice.sample([1, 2, 3], 3)]}}
    if mode == "kraft":
        cluster["controllers"] = dice.choice([1, 3])
    return cluster


def draw_clients(dice: random.Random, version: str) -> list[Json]:
    config: Json = {"group.id": "g", "auto.offset.reset": dice.choice(["earliest", "earliest", "latest"])}
    if version.startswith("4") and dice.random() < 0.5:
        config["group.protocol"] = "consumer"
    members = [{"consumer": name, "subscribe": True, "config": config} for name in ("r1", "r2")]
    assigned = {"consumer": "r3", "config": {"group.id": "solo", "auto.offset.reset": "earliest"}}
    return [{"producer": "p1", "acks": dice.choice(["all", "all", 1]), "rate": "3/s"}, *members, assigned]


def draw_failure(dice: random.Random, cluster: Json, kinds: list[str]) -> tuple[list[str], Json]:
    brokers, controllers = ["b1", "b2", "b3"], [f"c{n + 1}" for n in range(cluster.get("controllers", 0))]
    kind = dice.choice(kinds)
    # A quorum does not promise to survive the loss of a voter's disk.
    nodes = [dice.choice(brokers if kind == "wipe" else brokers * 2 + controllers)]
    if kind == "power_loss" and dice.random() < 0.4:
        nodes = dice.choice([brokers, controllers or ["zookeeper"]])
    elif kind in ("crash", "pause") and dice.random() < 0.3:
        nodes = [dice.choice(["r1", "r2", "r3"])]
    lasts = dice.randint(15 if kind in ("stop", "fail_disk") else 2, 30)
    return nodes, {kind: nodes, "for": f"{lasts}s", **({"by": "200ms"} if kind == "slow_disk" else {})}


def draw_scenario(seed: int) -> Json:
    dice, (mode, version) = random.Random(seed), RELEASES[seed % len(RELEASES)]
    cluster = draw_cluster(dice, mode, version)
    sorts = [DISK_FAULTS, [], *(dice.choice([DISK_FAULTS, OTHER_FAULTS, []]) for _ in range(dice.randint(1, 3)))]
    dice.shuffle(sorts)
    faults: list[Json] = []
    at_ms, free_from_ms = 6000, {"": 0}
    for kinds in sorts:
        at_ms += dice.randint(500, 9000)
        nodes, fault = draw_failure(dice, cluster, kinds) if kinds else ([], draw_action(dice, cluster))
        at_ms = max([at_ms, *(free_from_ms.get(node, 0) for node in nodes)])
        faults.append({"at": f"{at_ms}ms", **fault})
        end_ms = at_ms + 1000 * int(fault.get("for", "0s")[:-1])
        free_from_ms.update(dict.fromkeys(nodes, end_ms + PAUSE_BETWEEN_FAULTS_MS))
    if dice.random() < 0.3:  # the cluster must recover around a node that stays down
        faults.append({"at": f"{max(free_from_ms.values())}ms", "crash": dice.choice(["b1", "b2", "b3", "r1"])})
        free_from_ms[""] = max(free_from_ms.values()) + 1000
    until = f"{max(at_ms + PAUSE_BETWEEN_FAULTS_MS, *free_from_ms.values()) // 1000}s"
    scenario = {"cluster": cluster, "clients": draw_clients(dice, version), "faults": faults, "until": until}
    return scenario | {"seed": 1, "expect": ["records_lost >= 0"]}  # the invariants judge each loss


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("--plays", type=int, default=40)
    parser.add_argument("--seed", type=int, default=1, help="of the first scenario")
    options = parser.parse_args()
    options.out.mkdir(parents=True, exist_ok=True)
    seeds = range(options.seed, options.seed + options.plays)
    files = [f"drawn-{seed}.json" for seed in seeds]
    for seed, file in zip(seeds, files, strict=False):
        (options.out / file).write_text(json.dumps(draw_scenario(seed)) + "\n")
    command = [str(options.program.resolve()), "test", "--on-kafka", "--jobs", "0", *files]
    return int(subprocess.run(command, cwd=options.out, check=False).returncode != 0)


if __name__ == "__main__":
    sys.exit(main())
