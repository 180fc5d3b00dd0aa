"""Rehearses the skipped epoch on a real Kafka.

The cases are skipped if the machine does not allow namespaces."""

import contextlib
import functools
import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from assertions import same
from place import Place

MARK = f"rehearsal-test-{os.getpid()}"  # in the environment of every process that the test starts
PLACE = Place(env={**os.environ, "MARK": MARK})
COMMAND = ["rehearse", "skipped-epoch-wide", "--kafka-version"]
SMALL_CLUSTER = {"mode": "kraft", "brokers": 2, "controllers": 1, "topics": {"t": {"partitions": [[2, 1]]}}}
ATTEMPTS = 3  # a busy machine can make a step late, or let the race go the other way


@pytest.fixture(scope="module", params=["3.9", "4.4"])
def version(request):
    """Starts each release in an empty folder."""
    PLACE.clear()
    probe = PLACE.run(*COMMAND, request.param, "--dry-run", "--as-written", "--out", "probe")
    if "does not let you create network namespaces" in probe.err:
        pytest.skip(probe.err)
    return request.param


def leftovers():
    """The processes and mounts of the test's rehearsals. A namespace cannot outlive both."""
    found = [line for line in Path("/proc/self/mounts").read_text().splitlines() if PLACE.name in line]
    for path in Path("/proc").glob("[0-9]*/environ"):
        with contextlib.suppress(OSError):
            found += [path.with_name("comm").read_text()] if MARK.encode() in path.read_bytes() else []
    return found


def missing_records(recording):
    partition = json.loads(recording.read_text())["clients"]["p1"]["partitions"]["0"]
    return min(partition["acked_but_missing"].values())


@functools.cache
def play(version):
    """The exit code and the recording of the first attempt that was played as written and lost a record."""
    for attempt in range(ATTEMPTS):
        result = PLACE.run(*COMMAND, version, "--out", f"attempt-{attempt}")
        print(result.err + result.out, file=sys.stderr)
        recording = next(Path(PLACE.path(f"attempt-{attempt}")).glob("*/recording.json"), None)
        if result.returncode != 12 and recording is not None and missing_records(recording) > 0:
            return result.returncode, recording
    raise AssertionError(f"no record was lost in {ATTEMPTS} attempts")


def test_agrees(version):
    """Real Kafka loses an acknowledged record, the model agrees, and no process or mount is left"""
    same(play(version)[0], 0)
    same(leftovers(), [])


def test_differs(version):
    """A model with a planted defect does not have the outcome of the same recording"""
    result = PLACE.run("conform", str(play(version)[1]), "--defect", "commits-alone", "--format", "json")
    assert '"outcome_agrees": false' in result.out, result.out[:2000] + result.err


def test_interrupted(version):
    """Neither Ctrl-C nor the death of the program leaves a process or a mount"""
    for send, number, code in [(os.killpg, signal.SIGINT, 130), (os.kill, signal.SIGKILL, 137)]:
        pipes = {"stdout": subprocess.DEVNULL, "stderr": subprocess.PIPE, "text": True}
        command = [PLACE.program, *COMMAND, version]
        with subprocess.Popen(command, cwd=PLACE.name, env=PLACE.env, start_new_session=True, **pipes) as process:
            assert any(line.startswith("playing") for line in process.stderr), "the cluster did not boot"
            assert "java\n" in leftovers()
            send(process.pid, number)
            same(process.wait() if process.wait() >= 0 else 128 - process.wait(), code)
            deadline = time.monotonic() + 60
            while leftovers() and time.monotonic() < deadline:
                time.sleep(0.1)
        same(leftovers(), [])


def test_client(version):
    """A real application writes compressed records and reads in a group, and its failure fails the rehearsal"""
    PLACE.write("client.json", json.dumps({"cluster": SMALL_CLUSTER, "faults": [{"at": "1s", "stop": "b2"}]}))
    write = "sleep 3; printf '%0200d\\n' 7 | kcat -P -b {bootstrap} -t t -z gzip"
    read = "kcat -b $KAFKA_BOOTSTRAP_SERVERS -X auto.offset.reset=earliest -c 1 -G readers t >read.txt"
    options = ["--kafka-version", version, "--until", "60s", "--format", "json"]
    result = PLACE.run("rehearse", "client.json", *options, "--client", f"{write}; {read}; sleep 3; sleep 99 & exit 3")
    assert result.returncode == 11, result.err + result.out
    report = json.loads(result.out)
    same((report["command_exit"], report["zero"], int(PLACE.read("read.txt"))), (3, "first_write", 7))
    same([event["text"] for event in report["story"]], ["stop b2", "t-0: leader b1, isr b1"])
    same(leftovers(), [])


def test_librdkafka(version):
    """A scenario's librdkafka producer is fetched for this Python, and writes to the real cluster"""
    producer = {"producer": "p1", "library": "librdkafka", "rate": "5/s", "count": 10}
    PLACE.write("librdkafka.json", json.dumps({"cluster": SMALL_CLUSTER, "clients": [producer], "until": "8s"}))
    result = PLACE.run("rehearse", "librdkafka.json", "--kafka-version", version, "--out", "librdkafka")
    recordings = list(Path(PLACE.path("librdkafka")).glob("*/recording.json"))
    assert recordings, result.err + result.out
    same(json.loads(recordings[0].read_text())["clients"]["p1"]["partitions"]["0"]["acked"], 10)
