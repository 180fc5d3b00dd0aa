"""A play costs only what it must."""

import json
import os
import shlex
import sys
import tempfile
from pathlib import Path
from typing import Any
from unittest import mock

from on_kafka import PLACE, printed
from small_programs import new_machine, start

from assertions import has, same

SMALL = ["--controllers", "1", "--until", "20s"]
CRASH = [*SMALL, "--fault", "crash b2 at 3s for 5s"]
EAGER = [*SMALL, "--set", "retry.backoff.ms=0"]
LIMIT = 160_000


def rounds_of(client: str, server: str = "") -> tuple[int, Any, object]:
    """Returns the client's rounds in a minute, the slowed loops and the fingerprint."""
    with new_machine() as machine:
        if server:
            start(machine, f"Retries serve {server}")
        process = start(machine, "Retries " + client.format(machine.network.addresses["a"]), "b")
        same(process.wait(), 0)
        return int(process.lines()[0]), machine.slowed_loops(), machine.identity()["fingerprint"]


def python_that(commands: str) -> Any:
    """While this context lasts, FENCEPOST_PYTHON is a script with these commands."""
    path = Path(PLACE.path(PLACE.write("python", f"#!/bin/sh\n{commands}\n")))
    path.chmod(0o755)
    return mock.patch.dict(os.environ, FENCEPOST_PYTHON=str(path))


def python_with_log_limit(limit: int) -> Any:
    code = f"from fencepost_player.cluster import bounded_log as b; b.USUAL_LIMIT = {limit}"
    code += "; from fencepost_player import calls; raise SystemExit(calls.main())"
    return python_that(f'shift 2; exec {sys.executable} -c {shlex.quote(code)} "$@"')


def files_of_run(*arguments: str) -> tuple[int, str, dict[str, bytes]]:
    with tempfile.TemporaryDirectory() as folder:
        code, output = printed("run", "--out", folder, *arguments)
        paths = [*Path(folder).glob("*/*.json"), *Path(folder).glob("*/logs/*.*")]
        return code, output, {path.name: path.read_bytes() for path in paths}


def test_futile_loops() -> None:
    """A loop of equal answers or of refused connections slows down to ten rounds a second, and repeats exactly"""
    for client, server in (("ask {} 0", "refuse"), ("connect {}", "")):
        rounds, (loop,), fingerprint = rounds_of(client, server)
        assert 2_000 < rounds < 4_500, rounds
        same((loop.client, loop.server, bool(loop.request)), ("b", "a", bool(server)))
        assert 40 < loop.end - loop.start < 60, loop
        same(rounds_of(client, server), (rounds, [loop], fingerprint))


def test_useful_loops() -> None:
    """A loop keeps its speed if its answers change, if the server stores its requests, or if it pauses"""
    for server in ("count", "store"):
        same(rounds_of("ask {} 0", server)[:2], (8_000, []))
    same(rounds_of("ask {} 17", "refuse")[1], [])


def test_spin() -> None:
    """A spin is reported, and leaves a test undecided if the producer could have used up its retries"""
    code, output, files = files_of_run(*EAGER, "--rate", "5/s", "--fault", "crash b1,b2 at 1s for 18s")
    same(code, 0)
    has(output, "app spins for", "it repeats its Fetch request to b3 without a pause")
    assert files["p1+app.log"].count(b"Sending read_uncommitted") < 4_000
    alone = ["--brokers", "2", "--partitions", "1", "--set", "min.insync.replicas=2", "--set", "retries=100000"]
    code, output = printed("test", *EAGER, "--rate", "0.1/s", "--fault", "stop b2 at 1s for 18s", *alone)
    same(code, 12)
    has(output, "p1 spins for", "slowed the retries of p1 down")


def test_one_python() -> None:
    """The default cluster starts Python once, writes ten records a second, and prints a command for the same play"""
    starts = PLACE.path("starts")
    with python_that(f'echo >>{starts}; exec {sys.executable} "$@"'):
        code, output, files = files_of_run(*CRASH)
    same((code, PLACE.read("starts")), (0, "\n"))
    has(output, "acks=all, 10 records/s", "201 records sent, all acknowledged")
    again = shlex.split(output.split("again: ")[1].split(" --on-kafka")[0])[2:]
    same(files_of_run(*again)[2]["recording.json"], files["recording.json"])


def test_bounded_logs() -> None:
    """Shortened logs give the same findings and recording, and a play whose evidence does not fit cannot pass"""
    _, _, whole = files_of_run(*CRASH)
    with python_with_log_limit(LIMIT):
        code, _, short = files_of_run(*CRASH)
    same((code, [short[name] == whole[name] for name in ("findings.json", "recording.json")]), (0, [True, True]))
    assert json.loads(short["recording.json"])["readers"]["app"]["asked"]
    for name in ("p1+app.log", "looks.jsonl"):
        assert len(short[name]) <= LIMIT < len(whole[name]), name
        assert whole[name].endswith(short[name][-LIMIT // 4 :]), name
    with python_with_log_limit(4_000):
        code, output = printed("test", *CRASH)
    same(code, 12)
    has(output, "has more lines that the checks need")
