"""`--on-kafka` on released and changed classes of Kafka."""

import json
import os
import re
import shlex
import subprocess
from pathlib import Path
from unittest import mock

from kafka_edits import KRAFT_DEFECTS, SKIPPED_EPOCH_FIX, ZOOKEEPER_DEFECTS, write_classes
from on_kafka import PLACE, broken, results

from assertions import has, same
from place import source


def test_releases():
    """The suite passes on Kafka 4.4 and 3.9, and shows the skipped epoch in both"""
    for version in ("4.4", "3.9"):
        found = {row["name"]: row for row in results("--protocol", "--kafka-version", version)}
        same([row["repeat"] for row in found.values() if row["exit"] != 0], [])
        same(found["bug-skipped-epoch"]["kafka"]["bug"], "known")


def test_readme():
    """The README's test passes on Kafka's code"""
    (options,) = re.findall(r"^\./fencepost test --on-kafka (.*)$", source("README.md"), re.M)
    same([row["exit"] for row in results(*shlex.split(options))], [0])


def test_fix():
    """The skipped epoch's test fails on the release, and passes with the fix"""
    same(broken("bug-skipped-epoch"), {"isr-complete", "acked-record-not-lost"})
    (fixed,) = results("bug-skipped-epoch", "--classpath", write_classes("4.4", SKIPPED_EPOCH_FIX, PLACE.path("fix")))
    same(fixed["exit"], 0)


def test_defects():
    """A defect in the bytecode of each mode breaks its invariant"""
    votes = write_classes("4.4", KRAFT_DEFECTS["votes-for-shorter-log"], PLACE.path("votes"))
    assert "quorum-leader-complete" in broken("stale-voter-runs", "--classpath", votes)
    writes = write_classes("3.9", ZOOKEEPER_DEFECTS["controller-writes-unguarded"], PLACE.path("writes"))
    assert "zombie-controller-writes-nothing" in broken("zk-deposed-controller-is-fenced", "--classpath", writes)


def search(*arguments):
    command = [PLACE.program, "find", "--on-kafka", "--format", "json", *arguments]
    done = subprocess.run(command, cwd=PLACE.name, capture_output=True, check=False)
    assert done.stdout, done.stderr.decode()
    return json.loads(done.stdout)


def test_search():
    """A short search of the release finds nothing, with the same plays for one job and for two"""
    one, two = (search("--runs", "2", "--until", "30s", "--jobs", jobs, "--out", f"jobs-{jobs}") for jobs in "12")
    same(one, two)
    same((one["findings"], one["kafka"]["cut_off"]), ([], []))
    assert one["kafka"]["episodes"] >= 4


def test_searched_defect():
    """A search finds a defect in the bytecode, and its file fails only with that defect"""
    classes = write_classes("4.4", KRAFT_DEFECTS["minority-elects"], PLACE.path("minority"))
    (finding,) = search("--classpath", classes, "--runs", "3")["findings"]
    same((finding["kafka"]["replay"], finding["kafka"]["unchanged"]), ("fails", "passes"))
    assert finding["cause"] in broken(finding["scenario"], "--classpath", classes)


def test_cut_off():
    """A search saves and counts each play that exhausts its memory, and goes on"""
    with mock.patch.dict(os.environ, JAVA_TOOL_OPTIONS="-Xmx48m"):
        cut_off = search("--runs", "2", "--out", "small-heap")["kafka"]["cut_off"]
    same([row["play"] for row in cut_off], [1, 2])
    has(cut_off[0]["reason"], "ran out of memory")
    assert json.loads(Path(PLACE.path(cut_off[0]["file"])).read_text())["cluster"]


def test_search_without_writes():
    """A play of a search is cut off if Kafka refuses every record"""
    small = ["--brokers", "1", "--replicas", "1", "--controllers", "1", "--runs", "1", "--until", "1s"]
    (play,) = search(*small, "--set", "max.request.size=1", "--out", "refused")["kafka"]["cut_off"]
    has(play["reason"], "no record of p1 was acknowledged")


def test_nothing_tested():
    """A play is undecided if Kafka never starts, a producer never writes, no group forms, or a fault never strikes"""
    small = ["--brokers", "1", "--replicas", "1", "--controllers", "1", "--rate", "2/s", "--until", "5s"]
    for words, options in [
        ("num.io.threads", ["--set", "num.io.threads=0"]),
        ("no record of p1 was acknowledged", ["--set", "max.request.size=1"]),
        ("never had a coordinator", ["--consumers", "1", "--set", "offsets.topic.replication.factor=2"]),
        ("never struck", ["--fault", "start b1 at 1s"]),
    ]:
        (result,) = results(*small, *options)
        same(result["exit"], 12)
        has(json.dumps(result), words)


def test_new_group_protocol():
    """A group with the protocol of KIP-848 hands over the partitions of a dead member after the server's timeout"""
    group = ["--kafka-version", "4.4", "--consumers", "2", "--rate", "6/s", "--set", "group.protocol=consumer"]
    for key in ("group.consumer.session.timeout.ms", "group.consumer.min.session.timeout.ms"):
        group += ["--set", f"{key}=10000"]
    group += ["--set", "offsets.topic.num.partitions=1", "--fault", "crash app1 at 20s", "--until", "45s"]
    (result,) = results(*group, "--expect", "reads_stopped <= 25s", "--expect", "reads_stopped >= 4s")
    same(result["exit"], 0)
