"""`find --on-kafka` with a fake player."""

import json
import shlex
import shutil
import sys
from pathlib import Path

import pytest

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
PLAYER = shlex.join([sys.executable, "-S", f"{ROOT}/tests/cli/fake_searcher.py"])
Path(PLACE.path(PLACE.write("player", f'#!/bin/sh\nexec {PLAYER} "$@"\n'))).chmod(0o755)
PLACE.env.update(FENCEPOST_PYTHON=PLACE.path("player"), FAKE_SCRIPTS=PLACE.path("scripts"))
PLACE.write("my change/A.class", "1")
CHANGED = ["--classpath", "my change"]
MIXED = ["none", "breach", "known", "cut_off"]


def find(endings, *arguments, continues=False, interruption=-1, command="find", refusal="-"):
    for folder in ["scripts"] if continues else ["scripts", "kafka-found"]:
        shutil.rmtree(PLACE.path(folder), ignore_errors=True)
    Path(PLACE.path("scripts")).mkdir()
    env = {"FAKE_ENDINGS": json.dumps(endings), "FAKE_INTERRUPTION": str(interruption), "FAKE_REFUSAL": refusal}
    result = PLACE.run(command, "--on-kafka", *arguments, env=env)
    result.text = " ".join(result.out.split())
    result.scripts = [json.loads(each.read_text() or "{}") for each in Path(PLACE.path("scripts")).iterdir()]
    return result


def test_finding():
    """A finding is saved at once, shrunk to what fails again, and compared with the unchanged release"""
    result = find(["breach"], *CHANGED, "--jobs", "1")
    same(result.returncode, 10)
    has(result.text, "FOUND play 1, episode 3: b2 lacks it (isr-complete)", "at 11 s: crash b2 for 1 s")
    has(result.text, "1 fault and 14 s, shrunk from 4 faults", "unchanged Kafka 4.4 breaks no invariant")
    has(result.text, ".json --on-kafka --classpath 'my change'", "of Kafka 4.4 changed by my change")
    saved = [json.loads(each.read_text()) for each in Path(PLACE.path("kafka-found")).glob("isr-complete-*")]
    same(sorted((len(each["faults"]), "new" in each["cluster"]["topics"]) for each in saved), [(1, False), (4, True)])
    assert all(each["on_kafka"]["check_each_recovery"] for each in saved)


def shrink(faults, *arguments, **options):
    cluster = {"version": "4.4", "brokers": 3, "topics": {"t": {"partitions": 2, "replicas": 3}}}
    file = PLACE.write("big.json", json.dumps({"cluster": cluster, "faults": faults, "until": "90s"}))
    return find(["breach"], file, "--jobs", "1", *arguments, command="shrink", **options)


PAUSES = [{"at": f"{n}s", "pause": "b1", "for": "1s"} for n in range(10, 40, 2)]
CRASH = {"at": "61s", "crash": "b2", "for": "1s"}


@pytest.mark.long
def test_shrink():
    """`shrink --on-kafka` removes every needless fault, and plays nothing that the player would refuse"""
    result = shrink([*PAUSES, CRASH], *CHANGED, "--out", "small.json")
    same((result.returncode, json.loads(PLACE.read("small.json"))["faults"]), (0, [CRASH]))
    has(result.text, "b2 lacks it (isr-complete)", "before 16 faults", "after 1 fault,")
    has(result.text, "test small.json --on-kafka --classpath 'my change'")
    result = shrink([*PAUSES, CRASH], *CHANGED, "--out", "-", refusal="crash")
    assert ["crash"] not in ([step["do"] for step in each["steps"]] for each in result.scripts)
    same(len(json.loads(result.out)["faults"]), 2)
    result = shrink([CRASH])
    same(result.returncode, 12)
    has(result.err, "this play breaks no invariant")
    same(shrink([CRASH], "--lost").returncode, 64)


def test_start_of_late_episode():
    """A late episode starts with equally long lists of replicas and its own leaders, and keeps its places"""
    state = {"episode": 7, "leaders": {"t": [1, 2]}, "replicas": {"t": [[2, 3, 1], [2, 1]]}}
    place = {"when": {"enters": "A.b", "node": "b1"}, "since": "60.5s", "fail_io": True}
    faults = [*PAUSES, {"at": "60s", "pause": "b1", "for": "1s", "note": state}, place, CRASH]
    scripts = shrink(faults, *CHANGED, "--out", "-").scripts
    first = max(
        (each for each in scripts if each["topics"][0]["assignment"][0] == [1, 2]), key=lambda s: len(s["steps"])
    )
    same(first["topics"][0]["assignment"][1], [2, 1])
    times = [(each["do"], each.get("at_ms") or each["waits_from_ms"]) for each in first["steps"]]
    same(times, [("reassign", 1000), ("pause", 10_000), ("fail_io", 10_500), ("crash", 11_000)])
    same(first["steps"][0]["replicas"], [2, 3, 1])


def test_nothing_found():
    """A search without a finding says what it has played, and is undecided if it has tested nothing"""
    result = find(["none"], "--runs", "2")
    same(result.returncode, 14)
    has(result.text, "2 plays of Kafka 4.4, with 6 episodes and 124 s of virtual time", "but not clients-survive")
    same(find(["none"], "--runs", "1", "--breaks", "clients-survive").returncode, 12)
    result = find(["cut_off"], "--runs", "2")
    same(result.returncode, 12)
    has(result.text, "cut off 2 plays", "play 2: it spins (kafka-found/cut-off/play-2-")
    result = find(["known"], "--runs", "2")
    same(result.returncode, 14)
    has(result.text, "documented bug skipped-epoch appeared in 2 plays")


def test_refusals():
    """Goals and options of the model are refused before any play"""
    for words in (
        "--lost",
        "--duplicated",
        "--offline 5s",
        "--unmet",
        "--exhaustive",
        "--defect commits-alone",
        "--mode zookeeper --kafka-version 4.4",
        "--set transaction.version=7",
        "--set acks=7",
    ):
        result = find(["none"], *words.split())
        same((words, result.returncode, result.scripts), (words, 64, []))
    has(PLACE.run("find", *CHANGED).err, "need --on-kafka")


@pytest.mark.long
def test_not_repeated():
    """A finding that does not fail again keeps all its faults, and says so"""
    result = find(["once"], *CHANGED)
    same(result.returncode, 10)
    has(result.text, "4 faults and 64 s.", "A replay did not fail")


@pytest.mark.long
def test_same_result():
    """Jobs, shards and an interruption change no result"""
    search = [*CHANGED, "--all", "--runs", "12", "--format", "json"]
    whole = json.loads(find(MIXED, *search, "--jobs", "1").out)
    assert all([whole["findings"], whole["known"], whole["kafka"]["cut_off"]])
    same(json.loads(find(MIXED, *search, "--jobs", "3").out), whole)
    for plays in (5, 13):
        same(find(MIXED, *search, "--jobs", "1", interruption=plays).returncode, 130)
        rest = find(MIXED, *search, continues=True)
        has(rest.err, f"continuing after {min(plays, 12)} plays")
        same(json.loads(rest.out), whole)
    for shard in (1, 2, 3):
        find(MIXED, *search, "--shard", f"{shard}/3", continues=shard > 1)
    merged = json.loads(PLACE.run("merge", "kafka-found", "--format", "json").out)
    same([key for key in whole if whole[key] != merged[key]], ["campaign", "shards", "shards_seen", "shards_done"])
    has(PLACE.run("merge", "kafka-found").out, "--on-kafka --classpath 'my change'")


@pytest.mark.long
def test_changed_classes():
    """A search starts again after its classes have changed"""
    search = [*CHANGED, "--runs", "3", "--jobs", "1"]
    find(["none"], *search, interruption=2)
    PLACE.write("my change/A.class", "2")
    same(len(find(["none"], *search, continues=True).scripts), 3)


@pytest.mark.long
def test_worlds():
    """The worlds differ, except in what the options or a scenario name"""

    def values(scripts, key):
        return {server["config"].get(key) for script in scripts for server in script["servers"]}

    key = "replica.lag.time.max.ms"
    free = find(["none"], "--runs", "20", "--kafka-version", "3.9").scripts
    same({each["mode"] for each in free}, {"kraft", "zookeeper"})
    same({each["on_kafka"].get("delayed_threads") for each in free}, {True, None})
    assert min(len(values(free, key)), len({len(each["servers"]) for each in free})) > 2
    for value in ("7000", "30000"):  # the second one is the default, which a scenario does not write
        fixed = find(
            ["none"], "--runs", "8", "--mode", "zookeeper", "--brokers", "5", "--set", f"{key}={value}"
        ).scripts
        same(
            ({len(each["servers"]) for each in fixed}, {each or "30000" for each in values(fixed, key)}), ({5}, {value})
        )
    cluster = {"version": "4.4", "brokers": 2, "config": {key: 9000}, "topics": {"u": {"partitions": [[2, 1]]}}}
    file = PLACE.write("own.json", json.dumps({"cluster": cluster, "on_kafka": {"delayed_threads": False}}))
    own = find(["none"], file, "--runs", "8", "--set", "broker.session.timeout.ms=7000").scripts
    same((values(own, key), values(own, "broker.session.timeout.ms")), ({"9000"}, {"7000"}))
    same(
        {(each["on_kafka"]["delayed_threads"], str(each["topics"][0]["assignment"])) for each in own},
        {(False, "[[2, 1]]")},
    )
    assert len(values(own, "replica.fetch.max.bytes")) > 1
