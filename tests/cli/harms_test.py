"""Duplicated and reordered records, and the causes of a standstill."""

import json
import os

import pytest

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
run = PLACE.run
RETRIES = os.path.join(ROOT, "tests", "behaviour", "retries-reorder-records.json")


def text_of(*arguments):
    """The output on one line, so that a test does not depend on where the lines break."""
    return " ".join(run(*arguments).out.split())


def write(cluster, faults, until, **more):
    topics = {"t": {"partitions": [[1, 2, 3]]}}
    scenario = {"cluster": {"topics": topics, **cluster}, "faults": faults, "until": until, **more}
    return PLACE.write("scenario.json", json.dumps(scenario))


def harms_seen_by_consumer(trace):
    """Counts the copies and the late records in what the consumer was given."""
    seen, highest, duplicated, reordered = set(), -1, 0, 0
    for line in map(json.loads, trace.splitlines()):
        if line.get("fact") != "records_consumed":
            continue
        for value in range(line["first_value"], line["first_value"] + line["count"]):
            duplicated += value in seen
            reordered += value not in seen and value < highest
            seen.add(value)
            highest = max(highest, value)
    return duplicated, reordered


@pytest.mark.long
def test_counts():
    """The producer's counts equal what a consumer of the whole log sees"""
    totals = [0, 0]
    for seed in range(1, 7):
        result = run("run", RETRIES, "--seed", str(seed), "--format", "json", "--trace", "trace.jsonl")
        producer = json.loads(result.out)["producers"][0]
        counts = (producer["duplicated"], producer["reordered"])
        same(counts, harms_seen_by_consumer(PLACE.read("trace.jsonl")))
        totals = [total + count for total, count in zip(totals, counts, strict=True)]
    same([total > 0 for total in totals], [True, True])


def test_idempotence():
    """The same faults neither duplicate nor reorder the records of an idempotent producer"""
    result = run("run", RETRIES, "--set", "enable.idempotence=true", "--set", "acks=all", "--format", "json")
    producer = json.loads(result.out)["producers"][0]
    same((producer["duplicated"], producer["reordered"]), (0, 0))


def test_story_and_why():
    """The story and the producer's line name a duplicate, and why traces it to the fault"""
    text = text_of("run", "request-timeout-duplicates")
    has(text, "a second time")
    has(text, " duplicated")
    has(text_of("why", "request-timeout-duplicates", "record_duplicated"), "FAULT pause b1")


def test_goals():
    """find writes a scenario that shows each harm"""
    producer = {"producer": "p1", "acks": "all", "rate": "200/s", "count": 2000}
    path = write({}, [], "20s", clients=[{**producer, "config": {"enable.idempotence": False}}])
    for goal in ("duplicated", "reordered"):
        result = run("find", path, f"--{goal}", "--runs", "2000", "--out", goal)
        same(result.returncode, 11)
        has(" ".join(result.out.split()), f".json record_{goal}")
        (found,) = (name for name in os.listdir(PLACE.path(goal)) if name.startswith("record-"))
        figures = json.loads(run("run", os.path.join(goal, found), "--format", "json").out)["producers"][0]
        same(figures[goal] > 0, True)


def test_missing_election():
    """why names the step of an election that is missing"""
    kraft, zookeeper = {"mode": "kraft", "version": "3.5"}, {"mode": "zookeeper", "version": "3.9"}
    leader = {"at": "10s", "crash": "b1"}
    for cluster, faults, at, reason in [
        (kraft, [{"at": "5s", "crash": ["c2", "c3"]}, leader], "50s", "quorum has no majority without c2 and c3"),
        (zookeeper, [{"at": "5s", "crash": "zookeeper"}, leader], "50s", "because ZooKeeper is dead"),
        (kraft, [leader], "12s", "the session of b1 has not ended yet"),
        (
            kraft,
            [{"at": "1s", "stop": ["b2", "b3"]}, leader, {"at": "30s", "start": "b2"}],
            "50s",
            "the controller waits for b1, and only an unclean election may choose b2",
        ),
    ]:
        text = text_of("why", write(cluster, faults, "60s"), f"leader(t-0) at {at}")
        has(text, reason)
        same("no fault led here" in text, False)
    same("elected" in text_of("why", write(kraft, [leader], "60s"), "leader(t-0) at 5s"), False)


def test_last_line():
    """The last line of a run names a lost majority, and the partitions that it freezes"""
    faults = [{"at": "5s", "crash": ["c2", "c3"]}, {"at": "10s", "crash": "b3"}]
    text = text_of("run", write({"mode": "kraft", "version": "3.5"}, faults, "60s"))
    has(text, "the metadata quorum has no majority")
    has(text, "t-0 commits no writes, because its ISR cannot shrink")


def test_liveness():
    """why says what a stuck node waits for and what it repeats"""
    path = write({"mode": "kraft"}, [{"at": "10s", "crash": "b3", "for": "20s"}], "400s")
    result = run("why", path, "isr-recovers", "--defect", "never-rejoins-isr")
    same(result.returncode, 0)
    has(" ".join(result.out.split()), "b3 has all records, and waits for b1 to propose it for the ISR")
    cluster = {"mode": "kraft", "version": "4.3", "controllers": 2, "voters": ["c1"], "config": {"kraft.version": 1}}
    path = write(cluster, [{"at": "5s", "add_voter": "c2"}, {"at": "10s", "remove_voter": "c1"}], "300s")
    has(run("why", path, "quorum-led").err, "gap-no-bootstrap-voter suspended quorum-led")
    path = os.path.join(ROOT, "tests/random/nearby/no-controller.json")
    sentences = json.loads(run("why", path, "quorum-led", "--format", "json").out)["standstill"]
    has(sentences[0], "b2 repeats Fetch of metadata to b1")
    has(sentences[0], "refused with not_leader_or_follower")


def test_sum_of_partitions():
    """A line about many partitions adds up the records of all of them"""
    cluster = {"version": "2.3", "topics": {"t": {"partitions": 30, "replicas": 3}}}
    producer = {"producer": "p1", "acks": "all", "rate": "100/s", "start": "1s", "count": 310}
    text = text_of("run", write(cluster, [{"at": "10s", "power_loss": "b1"}], "20s", clients=[producer]))
    has(text, "30 partitions: loses 310 records")


def test_unmodelled_fault():
    """Another name for a failure gets a hint at the nearest fault"""
    result = run("run", write({}, [{"at": "1s", "disk_full": "b1"}], "5s"))
    same(result.returncode, 65)
    has(result.err, 'write "fail_disk"')
