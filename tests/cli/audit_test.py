"""What `audit` says of a cluster, and whether its scenarios show it."""

import functools
import json

import pytest

from assertions import has, same
from place import Place

PLACE = Place()
LINGER_US = 5_000  # a stop does not include the time for which a producer gathers records
TWO = {"min.insync.replicas": 2}
TOPICS = {
    "spread": {"partitions": [[1, 2, 3], [2, 3, 4]], "config": TWO},
    "spread-too": {"partitions": [[3, 4, 2]], "config": TWO},
    "lopsided": {"partitions": [[1, 2, 3], [1, 4, 2]], "config": TWO},
    "lax": {"partitions": [[1, 2, 3]]},
    "single": {"partitions": [[2]]},
}
OPTIONS = ["--repair", "2m", "--pairs", "20"]


@functools.cache
def audited():
    return json.loads(PLACE.run("audit", cluster(*TOPICS), *OPTIONS, "--format", "json").out)


@functools.cache
def kinds_by_topic():
    return {kind["topics"][0]: kind for kind in audited()["kinds"]}


def cluster(*topics):
    made = {
        "mode": "kraft",
        "version": "4.4",
        "brokers": 4,
        "controllers": 3,
        "racks": {"a": [1, 4], "b": [2], "c": [3], "x": ["c1"], "y": ["c2"], "z": ["c3"]},
        "config": {"replica.lag.time.max.ms": 6000, "request.timeout.ms": 5000},
        "topics": {name: TOPICS[name] for name in topics},
    }
    return PLACE.write("s.json", json.dumps({"cluster": made}))


@pytest.mark.long
def test_losses():
    """One copy is lost by one failure, a lax or lopsided topic by two, and topics that fare alike share a row"""
    loses = {
        name: [kind[column]["records_lost"] > 0 for column in ("one_failure", "two_failures")]
        for name, kind in kinds_by_topic().items()
    }
    same(loses, {"single": [True, True], "lax": [False, True], "lopsided": [False, True], "spread": [False, False]})
    same(
        (kinds_by_topic()["spread"]["topics"], kinds_by_topic()["spread"]["partitions"]), (["spread", "spread-too"], 3)
    )
    same(kinds_by_topic()["single"]["one_failure"]["failures"]["records_lost"], "b2 loses power")
    has(audited()["answer"], "acks=all, in single. Two failures can also lose them in lax and lopsided.")


@pytest.mark.long
def test_outages():
    """Times that wait for the repair say so, and a rack names the partitions that refuse writes"""
    same(kinds_by_topic()["single"]["one_failure"]["until_repair"], ["writes_refused_us", "leaderless_us"])
    same(kinds_by_topic()["lopsided"]["racks"], [{"rack": "a", "refusing": ["lopsided-1"]}])
    same((kinds_by_topic()["spread"]["racks"], kinds_by_topic()["lax"]["racks"]), ([], []))
    same(7_000_000 < kinds_by_topic()["lax"]["one_failure"]["leaderless_us"] < 15_000_000, True)


@pytest.mark.long
def test_scenarios():
    """Each figure is what `run` says of its scenario, and a cell without a finding has none"""
    for kind in audited()["kinds"]:
        for most, column in [(1, kind["one_failure"]), (2, kind["two_failures"])]:
            for name, file in column["scenarios"].items():
                same((file is None, column["failures"][name] is None), (column[name] == 0, column[name] == 0))
                if file is None:
                    continue
                run = json.loads(PLACE.run("run", file, "--format", "json").out)
                vacancies = [one for one in run["impact"]["episodes"] if one["kind"] == "no_leader"]
                shown = {
                    "records_lost": run["producers"][0]["lost"],
                    "acks1_records_lost": run["producers"][1]["lost"],
                    "leaderless_us": max((one["until_us"] - one["from_us"] for one in vacancies), default=0),
                }
                if name == "writes_refused_us":
                    # The figure is the longest stop of the first producer, and a limit counts all stops of both.
                    silence = run["producers"][0]["longest_silence_us"]
                    assert silence - LINGER_US <= column[name] <= run["impact"]["harms"]["writes_stopped_us"], file
                else:
                    same((file, name, shown[name]), (file, name, column[name]))
                same(len(json.loads(PLACE.read(file))["faults"]) <= most, True)


@pytest.mark.long
def test_settings():
    """The settings that help are named, the best first, and an audit with one of them agrees"""
    same(
        [row["setting"] for row in audited()["settings"]][:3],
        ["3 replicas, min.insync.replicas=2", "min.insync.replicas=2", "replicas placed by broker.rack"],
    )
    codes = [PLACE.run("audit", cluster("lax"), *OPTIONS, "--set", f"min.insync.replicas={n}").returncode for n in "12"]
    same(codes, [10, 0])


@pytest.mark.long
def test_policy():
    """--tolerate decides the exit code, and the number of workers changes nothing"""
    one = PLACE.run("audit", cluster("lax"), *OPTIONS, "--tolerate", "1", "--jobs", "1", "-v")
    two = PLACE.run("audit", cluster("lax"), *OPTIONS, "--tolerate", "2", "--jobs", "3", "-v")
    gate = "--tolerate 2 fails: DATA LOSS after two failures.\n"
    has(two.out, gate)
    same((one.returncode, two.returncode, one.out), (0, 10, two.out.replace(gate, "").replace("FAIL", "PASS", 1)))
    for words in ("schedules with one failure loses records", "past the repair", "Not tried: three failures"):
        has(one.out, words)


def test_any_controller():
    """With ZooKeeper a loss is found that needs the leader to be the controller"""
    file = PLACE.write("z.json", json.dumps({"cluster": {"topics": {"t": {"partitions": [[2, 3, 1]]}}}}))
    two = json.loads(PLACE.run("audit", file, *OPTIONS, "--format", "json").out)["kinds"][0]["two_failures"]
    has(two["failures"]["records_lost"], "b2 (the controller) is cut off from the other brokers")
    has(PLACE.run("run", two["scenarios"]["records_lost"]).out, "\nFAIL", "expected never record_lost producer=p1")


@pytest.mark.long
def test_unlucky_producer():
    """A producer may keep asking a rack that is cut off, with some seeds: that is found whatever the first seed is"""
    made = {
        "mode": "kraft",
        "version": "4.4",
        "brokers": 4,
        "racks": {"a": [1, 4], "b": [2], "c": [3]},
        "config": {"broker.session.timeout.ms": 6000},
        "topics": {"t": {"partitions": [[1, 3]]}},
    }
    file = PLACE.write("u.json", json.dumps({"cluster": made}))
    for seed in ("1", "2"):
        audit = PLACE.run("audit", file, "--repair", "5m", "--pairs", "1", "--seed", seed, "--format", "json")
        one = json.loads(audit.out)["kinds"][0]["one_failure"]
        same(one["until_repair"], ["writes_refused_us"])
        has(one["failures"]["writes_refused_us"], "rack a is cut off from the cluster, and the producer does not find")


def test_mistakes():
    """Each mistake is named"""
    for arguments, code, words in [
        ([], 64, "either a scenario or --from"),
        (["--from", "none.properties"], 65, "none.properties"),
        ([cluster()], 65, "has no topic"),
        (["s.json", "--repair", "10"], 64, "--repair"),
    ]:
        ended = PLACE.run("audit", *arguments)
        same((arguments, ended.returncode), (arguments, code))
        has(ended.err, words)
