#!/usr/bin/env python3
"""The remedies that `why` offers. `remedies_test.py PROGRAM`; speaks TAP."""

import json
import shlex
import sys

import drawn
import tap
from asking import ask, ask_json
from place import ROOT, Place
from tap import has, same

PLACE = Place(sys.argv[1])
QUESTIONS = shlex.quote(f"{ROOT}/tests/cli/questions")


def checked_advice(scenario):
    """Runs the options of each offer, and returns the answer."""
    before = ask_json(PLACE, f"run {scenario}")
    if not before["impact"]["episodes"]:
        return {"remedies": []}
    advice, was = ask_json(PLACE, f"why {scenario}"), before["impact"]["harms"]
    for offer in advice["remedies"] + advice["trade_offs"]:
        after = ask_json(PLACE, f"run {scenario} {shlex.join(offer['options'])}")
        now, harm, case = after["impact"]["harms"], offer["harm"], (scenario, offer)
        assert (was[harm], now[harm]) == (offer["before"], offer["after"]), case
        assert 4 * now[harm] <= 3 * was[harm], case
        assert after["impact"]["harm_kinds"][harm] == "exact", case
        assert 4 * sum(offer["moments_after"]) <= 3 * sum(offer["moments_before"]), case
        assert all(now[key] <= was[key] for key in ("records_lost", "records_skipped", "records_failed")), case
        assert set(after["end"]["dead_clients"]) <= set(before["end"]["dead_clients"]), case
        for key, slack in (("records_duplicated", 0), ("records_read_again", 0), ("reads_stopped_us", 1e6)):
            is_worse = now[key] > 1.2 * was[key] + slack and before["impact"]["harm_kinds"][key] == "exact"
            assert not is_worse or key in offer["worse"], (key, case)
    return advice


def options_of(offers):
    return [" ".join(offer["options"]) for offer in offers]


def test_drawn():
    """On drawn scenarios, the options of each remedy have the promised effect"""
    offers = 0
    for seed in drawn.seeds(4):
        scenario = drawn.with_faults(PLACE, drawn.default_cluster(seed))
        offers += len(checked_advice(PLACE.write(f"drawn-{seed}.json", json.dumps(scenario)))["remedies"])
    print(f"# {offers} remedies")
    assert offers > 0


def test_known_cures():
    """why names the cures of four public reports"""
    for name, cure in [
        ("old-metadata", "--set metadata.max.age.ms=5000"),
        ("reader-behind-move", "--kafka-version 3.9"),
        ("no-commit", "--set auto.offset.reset=earliest"),
        ("queue-full", "--brokers 4 --replicas 4"),
    ]:
        advice = checked_advice(f"{QUESTIONS}/{name}.json")
        same(options_of(advice["remedies"]), [cure])
    has(options_of(advice["trade_offs"]), "--set min.insync.replicas=1")


def test_appended_options():
    """A remedy can be appended to a command that has the same option"""
    small = "--rate 10/s --partitions 1"
    cut = "--fault 'cut b1 from brokers,controllers at 10s for 20s'"
    has(options_of(checked_advice(f"{small} --acks 1 {cut}")["remedies"]), "--acks all")
    has(options_of(checked_advice(f"{small} --replicas 1 --fault 'crash b1' --seed 2")["remedies"]), "--replicas 3")


def test_real_cluster():
    """A newer release is tried for the files of a real cluster too"""
    files = shlex.quote(f"{ROOT}/tests/cluster_files/kraft-combined.properties")
    advice = checked_advice(f"--from {files} --kafka-version 3.9 --rate 2/s --fault 'crash b1 at 10s for 20s'")
    same([one["result"] for one in advice["other_changes"] if one["name"] == "a newer release"], ["no_help"])


def test_harmful_change():
    """A change that ends a stop but loses records is not even a trade-off"""
    line = "why --rate 10/s --partitions 1 --fault 'cut b1 from brokers,controllers at 10s for 20s'"
    same(ask_json(PLACE, line)["trade_offs"], [])
    has(ask(PLACE, line), "acks=1 (loses more records)")


def test_pipe():
    """A scenario from a named pipe gets its remedies too"""
    ask(PLACE, "new piped --rate 2/s --partitions 1 --fault 'crash b1 at 10s for 20s'")
    has(PLACE.run("why", "/dev/stdin", commands=PLACE.read("piped.json")).out, "--set broker.session.timeout.ms=")


def test_text():
    """The table has the price, and does not depend on the threads"""
    line = "why --rate 5/s --partitions 1 --fault 'cut b2 from b1 at 20.2s for 60s'"
    text = ask(PLACE, f"{line} -j 1")
    has(text, "--set replica.lag.time.max.ms=15000", "leaves the ISR sooner", "No help: request.timeout.ms")
    has(text, "Trade-offs that weaken durability --set acks=1", "reads still stop for")
    same(ask(PLACE, f"{line} -j 3"), text)


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
