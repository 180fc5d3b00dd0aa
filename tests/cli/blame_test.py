#!/usr/bin/env python3
"""Checks the blamed faults by running without them. `blame_test.py PROGRAM`; speaks TAP."""

import collections
import json
import sys

import drawn
import tap
from place import Place

PLACE = Place(sys.argv[1])


def run(scenario):
    return json.loads(PLACE.run("run", PLACE.write("s.json", json.dumps(scenario)), "--format", "json").out)


def size(result, episode):
    """Returns how much of the episode's harm the result has in the same period and partitions."""
    total = 0
    for one in result["impact"]["episodes"]:
        shared = min(one["until_us"], episode["until_us"]) - max(one["from_us"], episode["from_us"])
        is_there = not one["partitions"] or set(one["partitions"]) & set(episode["partitions"])
        kinds = {each["kind"].replace("slow", "stopped") for each in (one, episode)}
        if len(kinds) == 1 and shared >= 0 and is_there:
            total += one["records"] or shared
    return total


def test_blame():
    """Without the blamed faults, 95 % of the episodes shrink by a tenth or more; 90 % have a known cause"""
    counts = collections.Counter()
    for seed in drawn.seeds(200):
        scenario = drawn.with_faults(seed)
        result, without = run(scenario), {}
        for episode in result["impact"]["episodes"]:
            blamed = frozenset(f"{result['faults'][i]['t_us'] // 1000}ms" for i in episode["faults"])
            if not blamed:
                counts["unknown"] += 1
                continue
            if blamed not in without:
                others = [fault for fault in scenario["faults"] if fault["at"] not in blamed]
                without[blamed] = run({**scenario, "faults": others})
            counts["right" if 10 * size(without[blamed], episode) <= 9 * size(result, episode) else "wrong"] += 1
    print(f"# episodes by their blame: {dict(counts)}")
    assert counts["right"] > 19 * counts["wrong"], counts
    assert 10 * counts["unknown"] <= counts.total(), counts


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
