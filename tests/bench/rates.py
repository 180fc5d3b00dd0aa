#!/usr/bin/env python3
"""Times a producer with keys at growing rates, and prints the table of docs/evidence/performance.md.

Usage: rates.py PROGRAM
"""

import sys

import sizes

CRASH = {"at": "10s", "crash": "b2", "for": "10s"}
OUTAGE = {"at": "10s", "crash": "brokers", "for": "40s"}


def row(program: str, label: str, fault: dict[str, str], rate: int, seconds: int) -> str:
    # The short timeout makes records expire during the long outage.
    props = {"delivery.timeout.ms": 31_000} if fault is OUTAGE else {}
    scenario = {
        "cluster": {"mode": "kraft", "brokers": 6, "topics": {"t": {"partitions": 48, "replicas": 3}}},
        "clients": [{"producer": "p1", "rate": rate, "keys": 1000, "props": props}, {"consumer": "r"}],
        "faults": [fault],
        "until": f"{seconds}s",
    }
    run = sizes.measure(program, scenario)
    return f"| {label} | {rate:,} | {seconds} s | {run.seconds:.1f} s | {run.megabytes:,.0f} MB |"


def table(program: str) -> str:
    lines = ["| fault | records per second | simulated | time | memory |", "|---|---:|---:|---:|---:|"]
    lines += [row(program, "one broker down for 10 s", CRASH, rate, 60) for rate in (1_000, 10_000, 100_000)]
    lines.append(row(program, "all brokers down for 40 s", OUTAGE, 10_000, 60))
    return "\n".join(lines)


if __name__ == "__main__":
    print(table(sys.argv[1]))
