"""Whole runs of `test --protocol`."""

import functools
import json
import re
from xml.etree import ElementTree

import pytest

from assertions import has, same
from place import ROOT, Place, source
from small_gate import flawed_build, small_installation

pytestmark = pytest.mark.slow

PLACE = Place()
OLD_DEFECT = "isr-read-back-skipped"  # it needs Kafka 2.6 or older, so its hits are outside the strict tier


@functools.cache
def small():
    return small_installation()


@pytest.mark.timeout(1200)
def test_own_invariants():
    """The guide's examples and eight typical rules hold in the gate, and only a rule that fits no run is vacuous"""
    guide = source("docs/reference/scenarios.md").split("## Your own invariants")[1]
    examples = json.loads(re.search(r"```jsonc\n(.*?)```", guide, re.S)[1])
    rules = [{**rule, "name": "guide-" + rule["name"]} for rule in examples]
    rules += json.loads(source("tests/random/own-invariants.jsonc"))
    rules.append({"name": "misspelt", "acknowledged(p11)": {"at_most": 9}, "always": True})
    ended = PLACE.run("test", "--protocol", "--invariants", PLACE.write("rules.json", json.dumps(rules)), timeout=900)
    others = [line for line in ended.out.splitlines()[:-1] if line.startswith(("FAIL", "UNDECIDED", "never"))]
    same(others, ["UNDECIDED  No run exercised your invariant misspelt. Check its fact, nodes and topics."])
    same(ended.returncode, 12)


def test_room():
    """Each stored scenario needs less than a quarter of the gate's limit on events"""
    folders = [f"{ROOT}/scenarios/{name}" for name in ("library", "history", "findings")]
    scenarios = json.loads(PLACE.run("test", *folders, "--format", "json").out)["scenarios"]
    assert max(one["events"] for one in scenarios) < 250_000


def test_findings():
    """Hits that the baseline has are saved and counted, however many there are, and the gate passes"""
    baseline = flawed_build(small(), OLD_DEFECT)
    ended = small().run("test", "--protocol", "--defect", OLD_DEFECT, "--baseline", baseline, "--junit", "gate.xml")
    files = [case.get("file") for case in ElementTree.parse(small().path("gate.xml")).findall(".//testcase[skipped]")]
    same((ended.returncode, ended.out.splitlines()[-1]), (0, f"16 passed, 0 failed, {len(files)} findings"))
    assert {small().run("run", file).returncode for file in files} <= {10, 11}


def test_regression():
    """The same hits fail if the baseline lacks them, and without a baseline once six clusters have one"""
    for options, reason in (([], "The hit is new"), (["--no-baseline"], "More than 5 clusters")):
        ended = small().run("test", "--protocol", "--defect", OLD_DEFECT, *options)
        has((10, 11), ended.returncode)
        has(ended.out, "FAIL  random clusters", reason)


def test_recordings():
    """A recording that no seed reproduces fails the gate, and the printed command refutes it too"""
    place = small_installation()
    recording = json.loads(source("tests/recordings/z02-controller-pause.json"))
    last = [fact for fact in recording["metadata_facts"] if fact["fact"] == "partition_state"][-1]
    last["isr"] = last["isr"][:1]
    place.write("tests/recordings/z99-altered.json", json.dumps(recording))
    ended = place.run("test", "--protocol")
    same(ended.returncode, 11)
    has(ended.out, "FAIL  recordings of real clusters")
    same(place.run("conform", re.search(r" conform (\S*z99\S*)", ended.out)[1]).returncode, 10)


def test_absolute():
    """A baseline with the same defect does not excuse an invariant of elections"""
    defect = "votes-by-length-alone"
    ended = small().run("test", "--protocol", "--defect", defect, "--baseline", flawed_build(small(), defect))
    same(ended.returncode, 10)
    has(ended.out, "No baseline excuses")
