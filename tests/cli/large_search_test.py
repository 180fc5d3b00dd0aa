"""`find` and `shrink` work on a small part of a large scenario."""

import glob
import json
import re
from typing import Any

import pytest

from assertions import has, same
from place import Place

PLACE = Place()
Json = dict[str, Any]
ONE = {"min.insync.replicas": 1}
UNCLEAN = ONE | {"unclean.leader.election.enable": True}


def cluster(topic: Json | None = None, client: Json | None = None, **more: Any) -> Json:
    """Returns 40 topics on 9 brokers. Only the topic t27 and its producer may differ from the others."""
    topics: Json = {f"t{i}": {"partitions": 3, "replicas": 3} for i in range(40)}
    clients: list[Json] = [{"producer": f"p{i}", "topic": f"t{i}", "rate": 1} for i in range(40)]
    topics["t27"] = topic or topics["t27"]
    clients[27] |= client or {}
    racks = {"a": [1, 4, 7], "b": [2, 5, 8], "c": [3, 6, 9]}
    layout: Json = {
        "mode": "kraft",
        "brokers": 9,
        "racks": racks,
        "config": {"min.insync.replicas": 2},
        "topics": topics,
    }
    layout["version"] = "4.4"  # older releases can lose records of the ordinary topics too
    return {"cluster": layout | more, "clients": clients, "until": "30s"}


def find(scenario: Json, *options: str) -> tuple[int, Json]:
    result = PLACE.run("find", PLACE.write("large.json", json.dumps(scenario)), *options, "--format", "json")
    return result.returncode, json.loads(result.out)


def check_finding(scenario: Json, sentence: str, *options: str) -> None:
    """The small cluster has a hit, and its faults fail in the user's own cluster."""
    code, record = find(scenario, *options, "--runs", "600")
    assert code in (10, 11), (code, record)
    assert re.fullmatch(r"[4-8] brokers, 1?\d partitions and 1?\d clients?", record["small_cluster"]), record
    has(record["findings"][0]["sentence"], sentence)
    path = record["findings"][0]["scenario"]
    saved = json.loads(PLACE.read(path))
    same(saved["clients"], scenario["clients"])
    same((saved["cluster"]["brokers"], len(saved["cluster"]["topics"])), (9, 40))
    own = scenario | {key: saved[key] for key in ("faults", "until", "seed", "expect")}
    same(PLACE.run("test", PLACE.write("own.json", json.dumps(own))).returncode, 11)


@pytest.mark.parametrize(
    "topic",
    [
        {"partitions": 3, "replicas": 3, "config": ONE},
        pytest.param({"partitions": 3, "replicas": 1, "config": ONE}, marks=pytest.mark.long),
        pytest.param({"partitions": 3, "replicas": 2, "config": UNCLEAN}, marks=pytest.mark.long),
        pytest.param({"partitions": [[2, 5, 8]]}, marks=pytest.mark.long),
    ],
)
def test_odd_topics(topic: Json) -> None:
    """find sees one odd topic among many, and its faults fail in the whole cluster"""
    check_finding(cluster(topic), "t27-", "--lost")


@pytest.mark.long
def test_odd_partition() -> None:
    """A finding names a partition by its number in the whole cluster"""
    scenario = cluster({"partitions": [[1, 2, 3], [4, 5, 6], [3, 6, 9]]}, {"keys": 30, "rate": 6})
    check_finding(scenario, "t27-2 loses", "--lost")
    scenario = cluster(client={"partition": 2, "acks": 1}) | {"faults": ["pause leader(t27-2) at 5s for 1s"]}
    check_finding(scenario, "records_lost", "--expect", "records_lost <= 0", "--unmet")


@pytest.mark.long
def test_unused_topic() -> None:
    """find strikes the only broker of a topic that no client uses"""
    scenario = cluster({"partitions": [[9]], "config": {"min.insync.replicas": 1}}, {"topic": "t0"})
    check_finding(scenario, "t27-0 has no leader", "--offline", "60s")


@pytest.mark.long
def test_odd_clients() -> None:
    """find sees one odd client among many"""
    check_finding(cluster(client={"config": {"enable.idempotence": False}}), "of p27 twice", "--duplicated")
    check_finding(cluster(client={"acks": 1}), "records_lost", "--expect", "records_lost <= 0", "--unmet")


@pytest.mark.long
def test_threads() -> None:
    """The result does not depend on the number of threads"""
    scenario = cluster({"partitions": 3, "replicas": 3, "config": {"min.insync.replicas": 1}})
    options = ("--lost", "--all", "--runs", "400")
    same(find(scenario, *options, "-j1"), find(scenario, *options, "-j3"))


@pytest.mark.long
def test_nothing_found() -> None:
    """A search without a finding says that its cluster was smaller"""
    result = PLACE.run("find", PLACE.write("sound.json", json.dumps(cluster())), "--lost", "--failures", "1")
    same(result.returncode, 0)
    has(" ".join(result.out.split()), "The search used a smaller cluster")


def test_unconfirmed() -> None:
    """A hit that the whole cluster does not confirm leaves the search undecided"""
    # A slow producer without keys stays with one partition, and seldom with the only weak one.
    scenario = cluster({"partitions": [[1, 2, 3]] * 200 + [[3, 6, 9]]})
    code, record = find(scenario, "--lost", "--runs", "100")
    same((code, record["findings"]), (12, []))
    assert record["unconfirmed_runs"] > 0


def test_load() -> None:
    """A question that load can decide is asked of the whole cluster, which is saved after fewer runs"""
    for scenario, *goal in (
        (cluster(network="100MB/s"), "--lost"),
        (cluster(), "--expect", "records_lost <= 500", "--unmet"),
        (cluster(), "--expect", "write_p99 <= 1h", "--unmet"),
    ):
        _, record = find(scenario, *goal, "--runs", "2")
        same(("small_cluster" in record, record["block_runs"]), (False, 20))


def test_stored_campaign() -> None:
    """A campaign that has begun on the whole cluster continues there"""
    options = ("--lost", "--runs", "2", "--shard", "1/1", "-o", "stored")
    find(cluster(), *options)
    (path,) = glob.glob(PLACE.path("stored", "*.campaign"))
    old = json.loads(PLACE.read(path)) | {"blocks": 0, "runs": 0, "events": 0, "shards_done": []}
    small_events = json.loads(PLACE.read(path))["events"]
    PLACE.write(path, json.dumps({key: old[key] for key in old.keys() - {"small_cluster", "unconfirmed_runs"}}))
    _, record = find(cluster(), *options)
    same(("small_cluster" in record, record["runs"]), (False, 2))
    assert record["events"] > 3 * small_events


def shrink(scenario: Json, *faults: str) -> tuple[str, Json]:
    name = PLACE.write("failing.json", json.dumps(scenario | {"faults": faults}))
    out = PLACE.run("shrink", name, "--expect", "records_lost <= 0", "--unmet").out
    path = re.findall(r"^wrote (\S+)", out, re.M)[0]
    same(PLACE.run("test", path).returncode, 11)
    return out, json.loads(PLACE.read(path))


def test_shrink() -> None:
    """shrink cuts a large cluster down at once, and keeps only the fault that the failure needs"""
    scenario = cluster({"partitions": [[1, 2, 3], [4, 5, 6]]}, {"acks": 1, "partition": 1})
    out, small = shrink(scenario, "pause b8 at 3s for 2s", "cut leader(t27-1) from brokers,controllers at 5s for 15s")
    same(list(small["cluster"]["topics"]), ["t27"])
    same([fault["cut"][0] for fault in small["faults"]], [["leader(t27-0)"]])
    assert int(re.findall(r"after (\d+) runs", out)[0]) < 110, out


@pytest.mark.long
def test_budget_of_shrink() -> None:
    """shrink says when its budget has run out"""
    resets = [f"reset b3 at {100 + 10 * i}ms" for i in range(200)]
    faults = [
        word for fault in (*resets, "cut b1 from brokers,controllers at 3s for 15s") for word in ("--fault", fault)
    ]
    options = ("shrink", "--acks", "1", "--rate", "200/s", "--until", "30s", "--lost")
    has(PLACE.run(*options, *faults).out, "The budget ran out")
    has(PLACE.run(*options, *faults, "-o", "-").err, "The budget ran out")
    same(PLACE.run(*options, *faults[-2:], "-o", "-").err, "")
