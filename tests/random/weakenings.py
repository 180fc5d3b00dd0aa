#!/usr/bin/env python3
"""Holds the exit code of `fencepost audit` against drawn clusters.

A cluster with three replicas, a minimum of 2, clean elections and persistent disks must pass. After one drawn
weakening it must fail, and the scenario of an avoidable finding must break its limit in a plain run. Each wrong answer
is printed with its cluster, and the exit code is then 1.
"""

import argparse
import copy
import json
import os
import random
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from audits import drawn_cluster

Json = dict[str, Any]

SOUND = {"min.insync.replicas": 2, "unclean.leader.election.enable": False}
WEAK_SETTINGS = [{"min.insync.replicas": 1}, {"min.insync.replicas": 3}, {"unclean.leader.election.enable": True}]


def sound_cluster(dice: random.Random) -> Json:
    cluster = drawn_cluster(dice)
    if cluster["version"].startswith("4."):
        cluster["config"]["eligible.leader.replicas.version"] = dice.choice([0, 1])
    cluster["topics"] = {
        name: {"partitions": [dice.sample(cluster["brokers"], 3)], "config": dict(SOUND)} for name in ("t", "u")
    }
    return cluster


def weakened(dice: random.Random, sound: Json) -> tuple[Json, list[str]]:
    """Returns the cluster and the options of its audit."""
    cluster = copy.deepcopy(sound)
    topic = cluster["topics"][dice.choice(["t", "u"])]
    kind = dice.choice(["setting", "setting", "setting", "replicas", "storage", "acks"])
    if kind == "setting":
        # KRaft mode ignored unclean.leader.election.enable before Kafka 3.9.
        is_ignored = cluster["mode"] == "kraft" and cluster["version"] in {"3.3", "3.7"}
        topic["config"].update(dice.choice(WEAK_SETTINGS[: 2 if is_ignored else 3]))
    if kind == "replicas":
        del topic["partitions"][0][dice.choice([1, 2]) :]
    if kind == "storage":
        has_dedicated = cluster.get("controllers") == 3
        brokers = [f"b{number}" for number in cluster["brokers"]]
        cluster["ephemeral"] = dice.choice([brokers, ["c1", "c2", "c3"] if has_dedicated else brokers])
    return cluster, ["--set", "acks=1"] if kind == "acks" else []


def wrong_answers(program: str, seed: int, pairs: int) -> list[str]:
    dice = random.Random(seed)
    sound = sound_cluster(dice)
    wrong = []
    with tempfile.TemporaryDirectory() as folder:

        def call(*arguments: str) -> subprocess.CompletedProcess[str]:
            return subprocess.run([program, *arguments], cwd=folder, capture_output=True, text=True, check=False)

        for (cluster, options), wanted in [((sound, []), 0), (weakened(dice, sound), 10)]:
            text = json.dumps({"cluster": cluster})
            Path(folder, "cluster.json").write_text(text, encoding="utf-8")
            ended = call("audit", "cluster.json", *options, "--pairs", str(pairs), "--jobs", "1", "--format", "json")
            if ended.returncode != wanted:
                wrong.append(f"cluster {seed} {options}: exit code {ended.returncode}, not {wanted}\n{text}")
                continue
            for finding in json.loads(ended.stdout)["findings"]:
                if finding["avoidable"] and call("run", finding["scenario"]).returncode not in {10, 11}:
                    wrong.append(f"cluster {seed} {options}: no run shows {finding['title']}\n{text}")
    return wrong


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("first", type=int, help="the seed of the first cluster")
    parser.add_argument("last", type=int, help="that of the last")
    parser.add_argument("--pairs", type=int, default=100, help="the audit's option")
    options = parser.parse_args()
    seeds = range(options.first, options.last + 1)
    count = 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for wrong in pool.map(lambda seed: wrong_answers(options.program, seed, options.pairs), seeds):
            for text in wrong:
                print(text, flush=True)
            count += len(wrong)
    print(f"{len(seeds)} clusters, {count} wrong answers")
    return 1 if count else 0


if __name__ == "__main__":
    sys.exit(main())
