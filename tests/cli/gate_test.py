#!/usr/bin/env python3
"""Whole runs of `test --protocol` on the unchanged model. `gate_test.py PROGRAM`; speaks TAP."""

import json
import re
import sys
from pathlib import Path

import tap
from place import ROOT, Place, source
from tap import same

PLACE = Place(sys.argv[1])


def test_own_invariants():
    """The guide's examples and eight typical rules hold in the gate, and only a rule that fits no run is vacuous"""
    guide = source("docs/guide/scenarios.md").split("## Your own invariants")[1]
    examples = json.loads(re.search(r"```jsonc\n(.*?)```", guide, re.S)[1])
    rules = [{**rule, "name": "guide-" + rule["name"]} for rule in examples]
    rules += json.loads(source("tests/random/own-invariants.jsonc"))
    rules.append({"name": "misspelt", "acknowledged(p11)": {"at_most": 9}, "always": True})
    ended = PLACE.run("test", "--protocol", "--invariants", PLACE.write("rules.json", json.dumps(rules)))
    others = [line for line in ended.out.splitlines()[:-1] if not line.startswith("PASS")]
    same(others, ["VACUOUS  No run exercised your invariant misspelt. Check its fact, nodes and topics."])
    same(ended.returncode, 12)


def test_known_run():
    """The gate names a known run and passes, and each known run has a stored scenario of its invariant"""
    known = re.findall(r'\{(\d+), (\d+), "(.*)", "(.*)"\}', source("cli/commands/known_runs.h"))
    for _, _, cause, name in known:
        assert {"violates": cause} in json.loads(Path(ROOT, f"tests/random/open/{name}.json").read_text())["expect"]
    seed, run, cause, _ = known[-1]
    ended = PLACE.run("test", "--protocol", "--seed", seed)
    same((ended.returncode, re.findall(r"^KNOWN  Run (\d+) breaks (\S+)", ended.out, re.M)[-1:]), (0, [(run, cause)]))


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
