"""Tests `find` without a scenario."""

import glob
import json
import subprocess
import time

import pytest

from assertions import has, same
from place import Place

PLACE = Place()


def printed(*arguments):
    result = PLACE.run(*arguments, "--format", "json")
    return result.returncode, json.loads(result.out)


def scenario_found(*options):
    code, result = printed("find", *options)
    found = result["findings"][0]
    same((options, code in (10, 11), PLACE.run("run", found["scenario"]).returncode), (options, True, code))
    return json.loads(PLACE.read(found["scenario"]))


@pytest.mark.long
def test_recovery_defects():
    """Defects after a lost disk, in reassignments, in eligible replicas and in consumers are found"""
    for defect, invariant in [
        ("replica-end-never-falls", "isr-entry"),
        ("leaving-replicas-not-awaited", "isr-complete"),
        ("elr-survives-unclean-shutdown", "eligible-replicas-complete"),
        ("consumer-keeps-old-leader", "reads-progress"),
    ]:
        scenario = scenario_found("--defect", defect, "--breaks", invariant, "--runs", "10000")
        same(scenario["defects"], [defect])


@pytest.mark.long
def test_options():
    """The mode, the version and the settings of the command line are those of the clusters"""
    search = ["--defect", "commits-alone", "--breaks", "isr-complete"]
    for mode in ("zookeeper", "kraft"):
        cluster = scenario_found(*search, "--mode", mode, "--kafka-version", "3.6.1")["cluster"]
        same((cluster["mode"], cluster["version"]), (mode, "3.6.1"))
    same(scenario_found(*search, "--kafka-version", "2.4")["cluster"]["mode"], "zookeeper")
    for seed in ("1", "2", "3"):
        cluster = scenario_found(*search, "--set", "kraft.version=1", "--seed", seed)["cluster"]
        same((cluster["mode"], cluster["version"] >= "3.9"), ("kraft", True))
    unsafe = ["find", "--defect", "elr-kept", "--runs", "100", "--set"]
    same(PLACE.run(*unsafe, "eligible.leader.replicas.version=1").returncode, 10)
    same(PLACE.run(*unsafe, "eligible.leader.replicas.version=0").returncode, 14)


@pytest.mark.long
def test_workers_shards_and_resuming():
    """One worker, three workers, merged shards and a killed search give the same result"""
    search = ["find", "--defect", "controller-epoch-reused", "--all", "--runs", "430", "--out", "parts"]
    code, whole = printed(*search, "--jobs", "1")
    same((code, whole["random_clusters"], whole["runs"]), (10, True, 430))
    same(printed(*search, "--jobs", "3")[1], whole)
    with subprocess.Popen([PLACE.program, *search, "--jobs", "1"], cwd=PLACE.name) as process:
        while process.poll() is None and not glob.glob(PLACE.path("parts", "*.campaign")):
            time.sleep(0.002)
        process.kill()
    resumed = PLACE.run(*search, "--format", "json")
    has(resumed.err, "continuing after")
    same(json.loads(resumed.out), whole)
    for shard in ("2/2", "1/2"):
        PLACE.run(*search, "--shard", shard)
    merged = printed("merge", "parts")[1]
    for member in ("runs", "unrelated_runs", "events", "findings", "causes"):
        same(merged[member], whole[member])
    text = PLACE.run("merge", "parts").out
    has(text, " in ZooKeeper mode with ")
    has(text, "430 schedules with up to 6 failures on 18 random clusters")
    PLACE.run(*search, "--shard", "1/2", "--seed", "2")
    has(PLACE.run("merge", "parts").err, "another search")


def test_finding_needs_the_defect():
    """A run that breaks the invariant without the planted defect too is not a finding"""
    search = ["find", "--kafka-version", "3.3", "--breaks", "high-watermark-min-isr", "--runs", "50"]
    same(PLACE.run(*search, "--mode", "zookeeper").returncode, 10)
    ended = PLACE.run(*search, "--defect", "isr-notifications-kept")
    same(ended.returncode, 14)
    has(ended.out, "Not counted: ")


def test_mistakes():
    """Options that no random cluster can satisfy are refused"""
    for arguments, code, words in [
        (["--lost"], 64, "this goal needs a scenario"),
        (["--mode", "kraft", "--kafka-version", "2.8"], 64, "--kafka-version 2.8 needs ZooKeeper mode"),
        (["--breaks", "quorum-led", "--defect", "vacancy-ignored"], 64, "but --breaks quorum-led needs KRaft mode"),
        (["--defect", "commit-alone"], 64, 'did you mean "commits-alone"'),
        (["--set", "min.insync.replica=2"], 64, "min.insync.replicas"),
        (["leader-crash", "new-disk"], 64, "new-disk"),
        ([""], 64, "an argument is empty"),
    ]:
        ended = PLACE.run("find", *arguments)
        same((arguments, ended.returncode), (arguments, code))
        has(ended.err, words)
