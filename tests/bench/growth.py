#!/usr/bin/env python3
"""Measures how the cost of `run` and `report` grows with the cluster, as ratios to a baseline.

  tests/bench/growth.py build/cli/fencepost            every case; this takes about two minutes and 3 GB of memory
  tests/bench/growth.py build/cli/fencepost report     only the named cases

The baseline of a case is the same command on a smaller cluster. It runs before and after the large cluster, so that
load on the machine affects both. A ratio of 1 means that the cost grows in proportion to the partitions or events.
"""

from __future__ import annotations

import argparse
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

import sizes


@dataclass(frozen=True)
class Cluster:
    brokers: int
    partitions: int
    topics: int = 0  # 0: each topic has nine partitions, on neighbouring brokers
    mode: str = "kraft"


@dataclass(frozen=True)
class Case:
    command: str
    unit: str  # the cost is compared per "event" or per "partition"
    baseline: Cluster
    large: Cluster


HEADING = """| command | brokers / partitions | time | memory | baseline | ratio to the baseline |
|---|---:|---:|---:|---:|---:|"""
CASES = {
    "report": Case("report", "partition", Cluster(5, 3_500), Cluster(5, 35_000)),
    "brokers": Case("run", "event", Cluster(50, 3_500), Cluster(500, 35_000)),
    "zookeeper": Case("run", "partition", Cluster(3, 3_000, 10, "zookeeper"), Cluster(3, 30_000, 100, "zookeeper")),
    "largest": Case("run", "event", Cluster(30, 10_000, 100), Cluster(300, 100_000, 2_000)),
}


def topics_on_neighbours(cluster: Cluster) -> dict[str, object]:
    dice = random.Random(1)
    topics: dict[str, object] = {}
    for topic in range((cluster.partitions + 8) // 9):
        first = dice.randrange(cluster.brokers) if topic > 0 else 0  # the broker that crashes has a replica of t0
        replicas = [[(first + p + i) % cluster.brokers + 1 for i in range(3)] for p in range(9)]
        topics[f"t{topic}"] = {"partitions": replicas}
    return topics


def scenario(cluster: Cluster) -> dict[str, object]:
    count = cluster.topics
    topics = (
        {f"t{i}": {"partitions": cluster.partitions // count, "replicas": 3} for i in range(count)}
        if count > 0
        else topics_on_neighbours(cluster)
    )
    story = sizes.scenario(cluster.brokers, 1, 1)
    return {**story, "cluster": {"mode": cluster.mode, "brokers": cluster.brokers, "topics": topics}}


def measure(program: str, command: str, cluster: Cluster) -> sizes.Run:
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "cluster.json")
        file.write_text(json.dumps(scenario(cluster)))
        page = ["-o", str(Path(folder, "page.html"))] if command == "report" else []
        process = subprocess.Popen([program, command, str(file), *page], stdout=subprocess.PIPE, text=True)
        output = process.stdout.read() if process.stdout else ""
        _, status, usage = os.wait4(process.pid, 0)
    events = re.search(r"([\d,]+) events", output)
    if status != 0 or events is None:
        sys.exit(f"`{command}` failed for {cluster}\n{output[-500:]}")
    return sizes.Run(usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024, int(events[1].replace(",", "")))


def row(program: str, case: Case) -> str:
    def cost(cluster: Cluster, run: sizes.Run) -> float:
        return run.seconds / (run.events if case.unit == "event" else cluster.partitions)

    before, large, after = (measure(program, case.command, one) for one in (case.baseline, case.large, case.baseline))
    ratio = 2 * cost(case.large, large) / (cost(case.baseline, before) + cost(case.baseline, after))
    mode = "KRaft" if case.large.mode == "kraft" else "ZooKeeper"
    return (
        f"| `{case.command}`, {mode} | {case.large.brokers} / {case.large.partitions:,} | {large.seconds:.1f} s "
        f"| {large.megabytes:,.0f} MB | {case.baseline.brokers} / {case.baseline.partitions:,} "
        f"| {ratio:.1f} per {case.unit} |"
    )


def table(program: str) -> str:
    return "\n".join([HEADING, *(row(program, case) for case in CASES.values())])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="an optimised build of fencepost")
    parser.add_argument("cases", nargs="*", metavar="CASE", help=", ".join(CASES))
    options = parser.parse_args()
    for name in options.cases:
        if name not in CASES:
            parser.error(f"{name} is not a case; the cases are {', '.join(CASES)}")
    print(HEADING, flush=True)
    for name in options.cases or CASES:
        print(row(options.program, CASES[name]), flush=True)


if __name__ == "__main__":
    main()
