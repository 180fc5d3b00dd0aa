"""The invariants of the guide, in every command that takes them."""

import json
import re

import pytest

from assertions import has, same
from place import Place, source

PLACE = Place()
GUIDE = source("docs/reference/scenarios.md").split("## Your own invariants")[1]
RULES = {rule["name"]: rule for rule in json.loads(re.search(r"```jsonc\n(.*?)```", GUIDE, re.S)[1])}
LED_AGAIN = {"fact": "partition_state", "leader": "none", "per": "partition", "followed_by": {"fact": "became_leader"}}
RULES["led-again"] = {"name": "led-again", **LED_AGAIN, "within": "5s"}
RULES["two-copies"] = {"name": "two-copies", "never": "partition_state", "isr": {"at_most": 1}}


def file_of(*names):
    return PLACE.write("rules.json", json.dumps([RULES[name] for name in names]))


def scenario(replicas, *faults, **more):
    cluster = {"mode": "kraft", "version": "3.9", "brokers": 3, "topics": {"t": {"partitions": [replicas, [3, 2, 1]]}}}
    return PLACE.write("ours.json", json.dumps({"cluster": cluster, "faults": faults, "until": "60s", **more}))


def broken_in(*arguments):
    result = json.loads(PLACE.run("run", *arguments, "--format", "json").out)
    return [row["text"].split(":")[0] for row in result["expectations"] if not row["met"]]


def crash(lasts):
    return {"at": "5s", "crash": "b1", "for": lasts}


def test_run():
    """Each invariant holds in an ordinary failover, and breaks where it should"""
    rules = ["--invariants", file_of(*RULES)]
    same(broken_in(scenario([1, 2, 3], crash("20s")), *rules), [])
    same(broken_in("ours.json", "--invariants", file_of("one-leader", "led-again"), "--mode", "zookeeper"), [])
    file_of(*RULES)
    same(broken_in(scenario([1, 2], crash("20s")), *rules), ["two-copies"])
    same(broken_in(scenario([1], crash("10s")), *rules), ["two-copies"])
    same(broken_in(scenario([1], crash("20s")), *rules), ["led-again", "two-copies"])
    same(broken_in(scenario([1], crash("200s")), *rules), ["led-again", "two-copies"])


@pytest.mark.long
def test_rules_hold():
    """The examples of the guide and eight typical rules hold in random clusters, and each of them is exercised"""
    for rules in (re.search(r"```jsonc\n(.*?)```", GUIDE, re.S)[1], source("tests/random/own-invariants.jsonc")):
        ended = PLACE.run("find", "--runs", "600", "--invariants", PLACE.write("all.json", rules), "--format", "json")
        counts = {row["name"]: row["exercised"] for row in json.loads(ended.out)["checked"]["invariants"]}
        same((ended.returncode, [rule["name"] for rule in json.loads(rules) if not counts[rule["name"]]]), (14, []))


def test_groups():
    """Facts are compared only within their group"""
    rules = [{**RULES["one-leader"], "per": "partition"}, {**RULES["epochs-grow"], "per": []}]
    same(broken_in(scenario([1, 2, 3], crash("20s"), expect=rules)), ["one-leader", "epochs-grow"])


def test_qualifiers():
    """Each qualifier turns a breach into a pass"""
    wipe = {"at": "5s", "wipe": "b1", "for": "20s"}
    office = {"name": "office", **LED_AGAIN, "leader": {"not": "none"}, "within": "5s"}
    for replicas, fault, rule, key, value in [
        ([1], crash("20s"), RULES["led-again"], "while_calm", True),
        ([1, 2], crash("20s"), RULES["two-copies"], "after", "30s"),
        ([1, 2], wipe, RULES["terms-grow"], "restart_at", {"fact": "metadata_log_lost"}),
        ([1, 2], crash("20s"), office, "once_per", ["partition", "leader_epoch"]),
    ]:
        plain = {name: part for name, part in rule.items() if name != key}
        same(broken_in(scenario(replicas, fault, expect=[plain])), [rule["name"]])
        same(broken_in(scenario(replicas, fault, expect=[plain | {key: value}])), [])
    hasty = {**RULES["led-again"], "within": "100ms", "while_calm": True}
    same(broken_in(scenario([1], crash("20s"), expect=[hasty])), ["led-again"])


def test_two_fields():
    """A field can be compared with another field of its fact"""
    others = {"above": "previous_epoch", "below": "previous_epoch", "in": "isr", "not_in": "isr"}
    others |= {"equals": "previous_epoch", "differs_from": "previous_epoch"}
    rules = [
        {"name": key, "never": "became_leader", "node" if other == "isr" else "leader_epoch": {key: other}}
        for key, other in others.items()
    ]
    same(broken_in(scenario([1, 2], crash("20s"), expect=rules)), ["above", "in", "differs_from"])


def test_state():
    """A search checks a named state after every step"""
    rule = {"name": "stays", "leader(t-0)": "b1", "always": True}
    same(broken_in(scenario([1, 2], expect=[rule])), [])
    has(PLACE.run("find", "ours.json", "--breaks", "stays", "--out", "state").out, "stays is broken: none at")


def test_find():
    """Every search finds a breach, and `why` and `test` repeat it from the saved file"""
    rules = ["--invariants", file_of("led-again")]
    for place, search in enumerate([[], ["ours.json"], ["ours.json", "--exhaustive"]]):
        scenario([1, 2], crash("20s"))
        same(PLACE.run("test", "ours.json", *rules).returncode, 0)
        ended = PLACE.run("find", *search, *rules, "--out", str(place), "--format", "json")
        (finding,) = json.loads(ended.out)["findings"]
        same((ended.returncode, finding["cause"]), (11, "led-again"))
        same(PLACE.run("test", finding["scenario"]).returncode, 11)
        has(PLACE.run("why", finding["scenario"], "led-again").out, "no leader")


def test_pipe():
    """The file is read once, so a pipe serves every random cluster"""
    rules = json.dumps([RULES["two-copies"]])
    ended = PLACE.run("find", "--invariants", "/dev/stdin", "--out", "piped", commands=rules)
    same(ended.returncode, 11)
    has(ended.out, "two-copies is broken")


def test_mistakes():
    """A wrong invariant is reported with its place"""
    for rule, words in [
        ({**RULES["one-leader"], "per": "partion"}, '"partition"'),
        ({**RULES["epochs-grow"], "never_decreases": "leader"}, "not a numeric field"),
        ({**RULES["two-copies"], "name": "clean-election"}, "cannot name"),
        ({"name": "soon", "fact": "became_leader", "followed_by": {"fact": "became_follower"}}, '"within"'),
        ({"never": "record_lost"}, '"name"'),
    ]:
        ended = PLACE.run("run", "leader-crash", "--invariants", PLACE.write("wrong.json", json.dumps([rule])))
        same((ended.returncode, ended.out), (64, ""))
        has(ended.err, "wrong.json:1:", words)
