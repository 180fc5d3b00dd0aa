"""A broken protocol fails, and "not checked" never passes for "held".

.ci/run runs the whole gate on the unchanged model."""

import json
import re
from pathlib import Path
from xml.etree import ElementTree

import pytest

from assertions import has, same
from place import LIBRARY, ROOT, Place, source
from small_gate import flawed_build, small_installation

PLACE = Place()
RACY_FINDING = "newer-broker-epoch-refused"  # only some seeds exercise it
MAY_FAIL = ("--expect", "records_failed >= 0")  # an old producer does not retry
PAUSE = {"at": "10s", "pause": "b2", "for": "15s"}


def result_of(*arguments):
    ended = PLACE.run(*arguments, "--format", "json")
    return ended.returncode, json.loads(ended.out)


def scenario(faults, until, mode="kraft", **producer):
    cluster = {"mode": mode, "version": "3.9", "brokers": 3, "topics": {"t": {"partitions": [[1, 2, 3]]}}}
    clients = [{"producer": "p1", "acks": "all", "rate": "1/s", **producer}]
    text = json.dumps({"cluster": cluster, "clients": clients, "faults": faults, "until": until})
    return PLACE.write("ours.json", text)


def only_defect_breaks(invariant, defect, *arguments):
    same(result_of("run", *arguments)[0], 0)
    code, result = result_of("run", *arguments, "--defect", defect)
    has((10, 11), code)
    has([row["name"] for row in result["invariants"] if not row["held"]], invariant)


def test_liveness():
    """Liveness is checked past an early end, between two faults, and for records that were sent early"""
    only_defect_breaks("isr-recovers", "never-rejoins-isr", scenario([PAUSE], "26s"))
    only_defect_breaks("isr-recovers", "never-rejoins-isr", scenario([PAUSE, {"at": "625s", "crash": "b2"}], "630s"))
    early = scenario([{"at": "1s", "pause": "b3", "for": "1s"}], "600s", "zookeeper", start="5s", count=100)
    only_defect_breaks("writes-answered", "leader-refuses-writes", early)
    has(PLACE.run("run", scenario([{"at": "10s", "pause": "b2"}], "600s")).out, "not checked:", "still active")


@pytest.mark.long
def test_library():
    """No library scenario asks for a later end"""
    same([file.stem for file in Path(LIBRARY).glob("*.json") if '"until"' in PLACE.run("run", str(file)).out], [])


def test_old_releases():
    """The bugs of an old release do not excuse another loss"""
    faults = [{"at": "10s", "cut": [["b1"], ["b2", "b3"]], "for": "4s"}, {"at": "13s", "crash": "b1", "for": "30s"}]
    file = scenario(faults, "70s", "zookeeper")
    for version in ("1.1", "2.0.0", "2.8.0"):
        only_defect_breaks("acked-record-not-lost", "commits-alone", file, "--kafka-version", version, *MAY_FAIL)


def test_coverage():
    """A search counts suspensions and losses, and does not pass for what it has not checked"""
    search = ["find", "election-of-controller", "--exhaustive"]
    code, result = result_of(*search, "--breaks", "committed-reads")
    rows = {row["name"]: row for row in result["checked"]["invariants"]}
    same((code, rows["committed-reads"]["exercised"]), (12, 0))
    losses = rows["acked-record-not-lost"]
    assert 0 < result["checked"]["losing_runs"] == losses["suspended"] < losses["exercised"]
    same(losses["gaps"], [{"name": "gap-power-loss", "runs": losses["suspended"]}])
    assert losses["suspended"] <= result["checked"]["suspended_runs"] < result["checked"]["runs"]
    same(PLACE.run(*search, "--defect", "vacancy-ignored").returncode, 11)
    has(result_of(*search, "--unmet")[1]["findings"][0]["faults"][0], "pause controller")


def test_findings():
    """Each saved finding passes, and fails with the defect that it is named after"""
    folder = Path(ROOT, "scenarios", "findings")
    same(PLACE.run("test", str(folder)).returncode, 0)
    files = [file for file in folder.iterdir() if not file.stem.startswith("guard-")]  # those have no planted defect
    codes = {file.stem: PLACE.run("test", str(file), "--defect", file.stem).returncode for file in files}
    same({name: code for name, code in codes.items() if code not in (10, 11)}, {})


def test_stale():
    """A finding whose critical situation no longer occurs is vacuous"""
    _, result = result_of("find", "election-of-quorum-leader", "--exhaustive", "--defect", "votes-by-length-alone")
    found = json.loads(PLACE.read(result["findings"][0]["scenario"]))
    del found["defects"]
    same(PLACE.run("test", PLACE.write("kept.json", json.dumps(found))).returncode, 0)
    same(PLACE.run("test", "kept.json", "--set", "controller.quorum.fetch.timeout.ms=9000").returncode, 12)


def test_renewal():
    """The gate tries other seeds for a stale finding, and counts one that no seed renews"""
    place, defect = small_installation(), "follower-resets-consumer"
    finding = json.loads(source(f"scenarios/findings/{defect}.json"))
    del finding["faults"]
    place.write("scenarios/findings/b.json", json.dumps(finding))
    finding = json.loads(source(f"scenarios/findings/{RACY_FINDING}.json"))
    file = place.write("scenarios/findings/a.json", json.dumps(finding))
    seed = next(seed for seed in range(1, 30) if place.run("test", file, "--seed", str(seed)).returncode == 12)
    place.write(file, json.dumps({**finding, "seed": seed}))
    # The failing scenario ends the gate before its long searches.
    ended = place.run("test", "--protocol", place.write("failing.json", "no scenario"))
    same(re.findall(r"UNDECIDED  (\w+) is stale", ended.out), ["b"])
    has(ended.out, "saved findings: 4 scenarios", "1 failed, 1 stale\n")
    has(place.run("test", "--protocol", "failing.json", "--defect", RACY_FINDING).out, "FAIL  saved findings")


@pytest.mark.long
def test_gate():
    """The gate stops at the first failure, with a shrunk scenario and a JUnit report"""
    ended = PLACE.run("test", "--protocol", "--defect", "votes-by-length-alone", "--junit", "gate.xml")
    stages = re.findall(r"^(PASS|FAIL)  ([a-z][a-z ]+)", ended.out, re.M)
    same((ended.returncode, stages[0], stages[-1][0]), (10, ("PASS", "library"), "FAIL"))
    (shrunk,) = Path(PLACE.path("protocol-found")).glob("*-*.json")
    same(PLACE.run("run", str(shrunk)).returncode, 10)
    assert ElementTree.parse(PLACE.path("gate.xml")).findall(".//failure")


def test_own_folders():
    """A project's own scenarios/library, history and findings do not replace the gate's folders"""
    project = Place(PLACE.program)
    for folder in ("library", "history", "findings"):
        project.write(f"scenarios/{folder}/ours.json", "no scenario")
    # The failing scenario ends the gate before its long searches.
    failing = project.write("failing.json", "no scenario")
    ended = project.run("test", "--protocol", failing)
    stages = re.findall(r"^PASS  ([a-z ]+):", ended.out, re.M)
    same(stages, ["library", "history", "saved findings"])


def test_late_breach():
    """The gate also shrinks a scenario whose liveness invariant breaks only after its end"""
    ended = PLACE.run("test", "--protocol", "--defect", "never-rejoins-isr")
    has(ended.out, "shrunk: ")
    same(PLACE.run("run", re.search(r"shrunk: .* why (\S+)", ended.out)[1]).returncode, 11)


def test_endless_scenario():
    """The gate ends a stored scenario that has too many events"""
    place = small_installation()
    place.write("scenarios/history/a.json", PLACE.read(scenario([], "3600s", rate="200/s")))
    ended = place.run("test", "--protocol")
    same(ended.returncode, 11)
    has(ended.out, "PASS  library", "FAIL  history", "at most 1,000,000 events")


@pytest.mark.long
def test_baseline():
    """A hit is only listed if the baseline has it too"""
    defect = "votes-by-length-alone"
    flawed = flawed_build(PLACE, defect)
    search = ["find", "election-of-quorum-leader", "--exhaustive", "--defect", defect, "--runs", "300", "--baseline"]
    code, result = result_of(*search, str(flawed))
    same((code, result["findings"], result["known"][0]["cause"]), (14, [], "vote-needs-current-log"))
    code, result = result_of(*search, PLACE.program)
    same((code, result["known"]), (10, []))
    ended = PLACE.run(*search, "./missing")
    same(ended.returncode, 64)
    has(ended.err, "./missing does not run")
    flawed.write_text('#!/bin/sh\n[ "$1" = test ] && exit 65\necho fencepost 0.1.0\n')
    ended = PLACE.run("find", "--defect", defect, "--baseline", str(flawed), "--out", "unread")
    same(ended.returncode, 10)
    has(ended.err, "could not run a scenario (exit code 65)")
