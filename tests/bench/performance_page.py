#!/usr/bin/env python3
"""Measures the figures of docs/evidence/performance.md again, and rewrites them. Run it on a quiet machine.

Each part is between <!-- measured: NAME --> and <!-- end -->. If a command fails, the page stays unchanged."""

from __future__ import annotations

import argparse
import json
import os
import platform
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import rates
import serving
import sizes

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/evidence/performance.md"
MOST_PARTITIONS = 30_000  # the next size alone takes most of a minute
SEARCH_RUNS = 3_000
NOTHING_FOUND = 14  # the exit code of a search that has used up its runs


def table(headings: list[str], rows: list[str]) -> str:
    return "\n".join([f"| {' | '.join(headings)} |", "|---|" + "---:|" * (len(headings) - 1), *rows])


def timed(program: str, *arguments: str, scenario: object = None) -> tuple[str, float]:
    """Returns the command's output and its elapsed seconds. `scenario` is its standard input."""
    with tempfile.TemporaryDirectory() as folder:
        start = time.monotonic()
        ended = subprocess.run(
            [program, *arguments], cwd=folder, input=json.dumps(scenario), capture_output=True, text=True, check=False
        )
        seconds = time.monotonic() - start
    if ended.returncode not in (0, NOTHING_FOUND):
        sys.exit(f"`{' '.join(arguments)}` exited with {ended.returncode}\n{ended.stdout[-500:]}{ended.stderr}")
    return ended.stdout, seconds


def machine(program: str) -> str:
    model = re.search(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.M)
    version = timed(program, "--version")[0].strip()
    processor = model[1] if model else platform.machine()
    return f"Program: `{version}`. Machine: {len(os.sched_getaffinity(0))} cores, {processor}."


def one_run(program: str) -> str:
    rows = [sizes.row(program, *size) for size in sizes.SIZES if size[2] <= MOST_PARTITIONS]
    return "\n".join([sizes.HEADING, *rows])


def searches(program: str) -> str:
    rows = []
    for name in ("neutral", "kraft"):
        options = ["--runs", str(SEARCH_RUNS), "--jobs", "1", "--format", "json"]
        output, seconds = timed(program, "find", str(ROOT / f"tests/random/{name}.json"), *options)
        result = json.loads(output)
        runs = result["runs"]
        rows.append(f"| `{name}` | {runs:,} | {runs / seconds:,.0f} | {result['events'] // runs:,} |")
    return table(["scenario", "runs", "runs per second", "events per run"], rows)


def commands(program: str) -> str:
    def row(label: str, *arguments: str, scenario: object = None) -> str:
        output, seconds = timed(program, *arguments, "--format", "json", scenario=scenario)
        return f"| {label} | {json.loads(output)['runs']:,} | {seconds:.1f} s |"

    elections = ("election-of-controller", "election-of-partition-leader", "election-of-quorum-leader")
    rows = [row(f"`find {name} --exhaustive`", "find", name, "--exhaustive") for name in elections]
    topics = {f"t{i}": {"partitions": 9, "replicas": 3 if i % 4 else 2} for i in range(40)}
    racks = {"a": [1, 4], "b": [2, 5], "c": [3]}
    cluster = {"mode": "kraft", "version": "3.9", "brokers": 5, "racks": racks, "topics": topics}
    label = "`audit` of Kafka 3.9 with 5 brokers in 3 racks, 40 topics and 360 partitions"
    rows.append(row(label, "audit", "-", scenario={"cluster": cluster, "until": "60s"}))
    output, seconds = timed(program, "test", "--protocol")
    runs = sum(int(count.replace(",", "")) for count in re.findall(r"^PASS .*: ([\d,]+) ", output, re.M))
    rows.append(f"| `test --protocol` | {runs:,} | {seconds:.1f} s |")
    return table(["command", "runs", "elapsed time"], rows)


PARTS = {"machine": machine, "sizes": one_run, "rates": rates.table, "searches": searches, "commands": commands}
PARTS["serving"] = serving.table


def with_part(page: str, name: str, text: str) -> str:
    pattern = rf"(<!-- measured: {name} -->\n).*?(<!-- end -->)"
    page, count = re.subn(pattern, lambda found: f"{found[1]}{text}\n{found[2]}", page, flags=re.S)
    if count != 1:
        sys.exit(f"{PAGE} must have exactly one part named {name}")
    return page


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="an optimised build of fencepost")
    program = str(parser.parse_args().program.resolve())
    page = PAGE.read_text(encoding="utf-8")
    for name, measure in PARTS.items():
        text = measure(program)
        print(text, end="\n\n", flush=True)
        page = with_part(page, name, text)
    PAGE.write_text(page, encoding="utf-8")


if __name__ == "__main__":
    main()
