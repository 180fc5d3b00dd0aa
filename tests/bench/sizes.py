#!/usr/bin/env python3
"""Times clusters of growing size, and prints the table of docs/evidence/performance.md.

  tests/bench/sizes.py build/cli/fencepost               every row, about a minute
  tests/bench/sizes.py build/cli/fencepost --up-to 30    clusters of up to 30 brokers

Each run is a minute of a cluster in KRaft mode under load, in which one broker dies and comes back. One run at a time.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

SIZES = [
    (3, 10, 100),
    (3, 10, 1_000),
    (30, 10, 100),
    (30, 100, 1_000),
    (30, 100, 10_000),
    (100, 300, 30_000),
    (300, 300, 300),
    (300, 2_000, 100_000),
]  # brokers, topics, partitions
HEADING = "| brokers | partitions | events | time | memory | per event |\n|---:|---:|---:|---:|---:|---:|"


@dataclass(frozen=True)
class Run:
    seconds: float  # of CPU
    megabytes: float
    events: int


def scenario(brokers: int, topics: int, partitions: int) -> dict[str, object]:
    return {
        "cluster": {
            "mode": "kraft",
            "brokers": brokers,
            "topics": {f"t{i}": {"partitions": partitions // topics, "replicas": 3} for i in range(topics)},
        },
        "clients": [{"producer": "p1", "topic": "t0", "acks": "all", "rate": "20/s"}],
        "faults": [{"at": "10s", "crash": "b2", "for": "20s"}],
        "until": "60s",
    }


def measure(program: str, story: object, command: tuple[str, ...] = ("test", "--seed", "1")) -> Run:
    """Times a command. `test` simulates once, whereas `run` may simulate again to prove a cause or a timeout."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "story.json").write_text(json.dumps(story))
        words = [os.path.abspath(program), *command, "story.json"]
        process = subprocess.Popen(words, cwd=folder, stdout=subprocess.PIPE, text=True)
        output = process.stdout.read() if process.stdout else ""
        _, status, usage = os.wait4(process.pid, 0)
    events = re.search(r"([\d,]+) events", output)
    if status != 0 or events is None:
        sys.exit(f"`{command[0]}` failed for {json.dumps(story)[:200]}\n{output[-500:]}")
    return Run(usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024, int(events[1].replace(",", "")))


def row(program: str, brokers: int, topics: int, partitions: int) -> str:
    done = measure(program, scenario(brokers, topics, partitions))
    return (
        f"| {brokers} | {partitions:,} | {done.events:,} | {done.seconds:.2f} s | {done.megabytes:,.0f} MB "
        f"| {1e6 * done.seconds / done.events:.1f} µs |"
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="an optimised build of fencepost")
    parser.add_argument("--up-to", type=int, default=SIZES[-1][0], metavar="N", help="only clusters of so many brokers")
    options = parser.parse_args()
    print(HEADING, flush=True)
    for brokers, topics, partitions in SIZES:
        if brokers <= options.up_to:
            print(row(options.program, brokers, topics, partitions), flush=True)


if __name__ == "__main__":
    main()
