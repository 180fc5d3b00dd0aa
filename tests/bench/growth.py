#!/usr/bin/env python3
"""Measures how the cost of a simulation and of a report grows with the cluster, as ratios to a baseline.

  tests/bench/growth.py build/cli/fencepost            every case; this takes about two minutes and 3 GB of memory
  tests/bench/growth.py build/cli/fencepost report     only the named cases

The baseline of a case is the same command on a smaller cluster. It runs before and after the large cluster, so that
load on the machine affects both. A ratio of 1 means that the cost grows in proportion to the partitions or events.
"""

import argparse
import random
from dataclasses import dataclass

import sizes


@dataclass(frozen=True)
class Cluster:
    brokers: int
    partitions: int
    topics: int = 0  # 0: each topic has nine partitions, on neighbouring brokers
    mode: str = "kraft"


@dataclass(frozen=True)
class Case:
    unit: str  # the cost is compared per "event" or per "partition"
    baseline: Cluster
    large: Cluster
    command: tuple[str, ...] = ("test", "--seed", "1")


HEADING = """| mode | brokers / partitions | time | memory | baseline | ratio to the baseline |
|---|---:|---:|---:|---:|---:|"""
CASES = {
    "brokers": Case("event", Cluster(50, 3_500), Cluster(500, 35_000)),
    "zookeeper": Case("partition", Cluster(3, 3_000, 10, "zookeeper"), Cluster(3, 30_000, 100, "zookeeper")),
    "largest": Case("event", Cluster(30, 10_000, 100), Cluster(300, 100_000, 2_000)),
    "report": Case("partition", Cluster(5, 3_500), Cluster(5, 35_000), ("report", "-o", "page.html")),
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


def measure(program: str, case: Case) -> tuple[sizes.Run, float]:
    """Returns the large run, and the ratio of its cost to the baseline's."""

    def cost(cluster: Cluster, run: sizes.Run) -> float:
        return run.seconds / (run.events if case.unit == "event" else cluster.partitions)

    clusters = (case.baseline, case.large, case.baseline)
    before, large, after = (sizes.measure(program, scenario(one), case.command) for one in clusters)
    return large, 2 * cost(case.large, large) / (cost(case.baseline, before) + cost(case.baseline, after))


def row(program: str, case: Case) -> str:
    large, ratio = measure(program, case)
    # A report is more than one simulation, so it follows the table.
    if case is CASES["report"]:
        return (
            f"\n`report` takes {large.seconds:.1f} s and {large.megabytes:,.0f} MB for {case.large.brokers} brokers "
            f"with {case.large.partitions:,} partitions. Each partition costs {ratio:.1f} times as much\nas in a "
            f"report of {case.baseline.partitions:,} partitions."
        )
    mode = "KRaft" if case.large.mode == "kraft" else "ZooKeeper"
    return (
        f"| {mode} | {case.large.brokers} / {case.large.partitions:,} | {large.seconds:.1f} s "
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
