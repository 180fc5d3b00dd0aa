#!/usr/bin/env python3
"""Holds `fencepost audit` against plain runs, on drawn clusters.

An audit runs one partition for all that are alike, at chosen moments. Here the whole cluster runs, and its failures
come at any moment. Nothing may happen there that the audit's table denies. Each such run is printed, and the exit code
is then 1.
"""

import argparse
import json
import os
import random
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

Json = dict[str, Any]

REPAIR_S = 300
VERSIONS = {"zookeeper": ["1.1", "2.1", "2.6", "2.8", "3.6", "3.9"], "kraft": ["3.3", "3.7", "3.9", "4.0", "4.4"]}
COLUMNS = ["one_failure", "two_failures"]


def drawn_cluster(dice: random.Random) -> Json:
    mode = dice.choice(list(VERSIONS))
    brokers = list(range(1, dice.choice([3, 3, 4, 5, 6]) + 1))
    cluster: Json = {"mode": mode, "version": dice.choice(VERSIONS[mode]), "brokers": brokers, "config": {}}
    if mode == "kraft":
        cluster["controllers"] = dice.choice([3, 3, ["b1", "b2", "b3"]])
    if racks := dice.choice([0, 2, 3, 3]):
        cluster["racks"] = {f"r{rack}": brokers[rack::racks] for rack in range(racks)}
    if dice.random() < 0.5:
        cluster["config"]["replica.lag.time.max.ms"] = dice.choice([5_000, 10_000, 45_000])
    if dice.random() < 0.5:
        key = "broker.session.timeout.ms" if mode == "kraft" else "zookeeper.session.timeout.ms"
        cluster["config"][key] = dice.choice([6_000, 18_000, 30_000])
    replicas = min(dice.choice([1, 2, 2, 3, 3, 3, 3, 4]), len(brokers))
    settings = {
        "min.insync.replicas": min(dice.choice([1, 2, 2, 2, 3]), replicas),
        "unclean.leader.election.enable": dice.random() < 0.35,
    }
    cluster["topics"] = {"t": {"partitions": [dice.sample(brokers, replicas) for _ in range(2)], "config": settings}}
    return cluster


def drawn_failure(dice: random.Random, cluster: Json, at_ms: int) -> Json:
    """One of those that docs/reference/audit.md lists."""
    brokers = [f"b{number}" for number in cluster["brokers"]]
    deciders = cluster.get("controllers", ["zookeeper"])
    deciders = ["c1", "c2", "c3"] if deciders == 3 else deciders
    broker = dice.choice(brokers)
    machine = dice.choice([broker] * 4 + [node for node in deciders if node != "zookeeper"][:1])
    side = dice.choice([[f"others({broker})"], [node for node in deciders if node != broker]])
    everybody = [node for node in dict.fromkeys(brokers + deciders) if node != broker]
    session = [ms for key, ms in cluster["config"].items() if "session" in key]
    failures: list[Json] = [
        {"crash": machine},
        {"power_loss": machine},
        {"wipe": machine},
        {"slow_disk": machine, "by": "2s"},
        {"stop": machine, "for": "30s"},
        {"cut": [[broker], side]},
        {"cut": dice.sample([[broker], side], 2), "one_way": True},
        {"cut": [[broker], everybody]},
        *({"pause": machine, "for": f"{ms * 3 // 2}ms"} for ms in session),
    ]
    if "racks" in cluster:
        rack = dice.choice(list(cluster["racks"]))
        outside = [node for node in [broker, *everybody] if node not in [f"b{n}" for n in cluster["racks"][rack]]]
        outside += dice.choice([[], ["pall0", "pall1", "p10", "p11"]])
        failures += [{"power_loss": f"rack({rack})"}, {"cut": [[f"rack({rack})"], outside]}]
    return {"at": f"{at_ms}ms", "for": f"{REPAIR_S}s", **dice.choice(failures)}


def drawn_scenario(dice: random.Random, cluster: Json, failures: int) -> Json:
    first = dice.randrange(5_000, 45_000)
    moments = [first, first + dice.randrange(dice.choice([3_000, 20_000, 70_000]))][:failures]
    can_control = [f"b{n}" for n in cluster["brokers"]] if cluster["mode"] == "zookeeper" else cluster["controllers"]
    return {
        "cluster": cluster if can_control == 3 else {**cluster, "boots_first": dice.choice(can_control)},
        "clients": [
            {"producer": f"p{acks}{partition}", "partition": partition, "acks": acks, "rate": "1/s"}
            for acks in ("all", 1)
            for partition in (0, 1)
        ],
        "faults": [drawn_failure(dice, cluster, at) for at in moments],
        "until": f"{moments[-1] // 1_000 + REPAIR_S + 150}s",
        "seed": dice.randrange(1, 100_000),
    }


def denied(column: Json, run: Json, failures: int) -> Iterator[str]:
    for name, producers in [("records_lost", run["producers"][:2]), ("acks1_records_lost", run["producers"][2:])]:
        if column[name] == 0 and any(producer["lost"] for producer in producers):
            yield f"{name} is 0"
    silence = max(producer["longest_silence_us"] for producer in run["producers"][:2])
    vacancies = [one for one in run["impact"]["episodes"] if one["kind"] == "no_leader"]
    leaderless = max((one["until_us"] - one["from_us"] for one in vacancies), default=0)
    # A leader that was taken away on paper may take writes, and an audit does not count that.
    for name, lasted in [("writes_refused_us", silence), ("leaderless_us", min(leaderless, silence))]:
        # Timers have phases, and most pairs are not tried. So a time may be somewhat longer than the audit's.
        most = column[name] * 5 // 4 + 3_000_000 if failures == 1 else REPAIR_S * 750_000
        if lasted > most and name not in column["until_repair"]:
            yield f"{name} is {column[name]:,}, not {lasted:,}"


def printed(program: str, *arguments: object) -> list[str]:
    ended = subprocess.run([program, *map(str, arguments)], capture_output=True, text=True, check=False)
    if not ended.stdout:
        sys.exit(ended.stderr)
    return ended.stdout.splitlines()


def contradictions(program: str, seed: int, runs: int) -> list[str]:
    dice = random.Random(seed)
    cluster = drawn_cluster(dice)
    found: dict[str, str] = {}
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "cluster.json")
        file.write_text(json.dumps({"cluster": cluster}), encoding="utf-8")
        options = ["--repair", f"{REPAIR_S}s", "--jobs", 1, "--out", folder, "--format", "json"]
        (kind,) = json.loads("".join(printed(program, "audit", file, *options)))["kinds"]
        for number in range(runs):
            failures = 1 + number % 2
            scenario = json.dumps(drawn_scenario(dice, cluster, failures))
            file.write_text(scenario, encoding="utf-8")
            (run,) = printed(program, "run", file, "--format", "jsonl")
            for words in denied(kind[COLUMNS[failures - 1]], json.loads(run), failures):
                cell = f"{COLUMNS[failures - 1]}.{words}"
                found.setdefault(cell.split()[0], f"cluster {seed}: {cell}\n{scenario}")
    return list(found.values())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("first", type=int, help="the seed of the first cluster")
    parser.add_argument("last", type=int, help="that of the last")
    parser.add_argument("--runs", type=int, default=100, help="of each cluster")
    options = parser.parse_args()
    seeds = range(options.first, options.last + 1)
    wrong = 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for found in pool.map(lambda seed: contradictions(options.program, seed, options.runs), seeds):
            for text in found:
                print(text, flush=True)
            wrong += len(found)
    print(f"{len(seeds)} clusters, {len(seeds) * options.runs:,} runs, {wrong} cells contradicted")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
