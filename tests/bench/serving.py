#!/usr/bin/env python3
"""Measures `serve` while kcat writes and reads, and prints the table of docs/evidence/performance.md.

Usage: serving.py PROGRAM
"""

import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

SECONDS, TICKS_PER_SECOND = 10, 200


def write_and_read(servers: str, rate: int) -> None:
    kcat = ["kcat", "-b", servers, "-t", "t", "-q"]
    reading = [*kcat, "-C", "-o", "beginning", "-c", str(rate * SECONDS), "-f", ""]
    writing = [*kcat, "-P", "-X", "enable.idempotence=true"]
    with subprocess.Popen(reading), subprocess.Popen(writing, stdin=subprocess.PIPE, bufsize=0) as writer:
        assert writer.stdin is not None
        start = time.monotonic()
        for tick in range(SECONDS * TICKS_PER_SECOND):
            time.sleep(max(0, start + tick / TICKS_PER_SECOND - time.monotonic()))
            writer.stdin.write((b"x" * 1000 + b"\n") * (rate // TICKS_PER_SECOND))


def row(program: str, rate: int) -> str:
    with tempfile.TemporaryDirectory() as folder:
        saved, start = Path(folder, "session.json"), time.monotonic()
        command = [program, "serve", "--format=jsonl", f"--out={saved}"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
            assert process.stdin is not None
            assert process.stdout is not None
            servers = json.loads(process.stdout.readline())["bootstrap_servers"]
            opening = time.monotonic() - start
            write_and_read(servers, rate)
            process.stdin.close()
            result = json.load(process.stdout)
            _, status, usage = os.wait4(process.pid, 0)
        if status != 0 or result["producers"][0]["acknowledged"] != rate * SECONDS:
            sys.exit(f"the session with {rate} records per second has failed")
        return (
            f"| {rate:,} | {opening * 1000:.0f} ms | {usage.ru_utime + usage.ru_stime:.1f} s "
            f"| {result['session']['behind_us'] // 1000} ms | {usage.ru_maxrss // 1024:,} MB "
            f"| {saved.stat().st_size // 1000:,} kB |"
        )


def table(program: str) -> str:
    head = "| records per second | ports open after | CPU time | furthest behind the clock | memory | saved file |"
    return "\n".join([head, "|---:" * 6 + "|", *(row(program, rate) for rate in (1_000, 20_000))])


if __name__ == "__main__":
    print(table(sys.argv[1]))
