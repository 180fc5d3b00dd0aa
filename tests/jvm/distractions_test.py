#!/usr/bin/env python3
"""A defect that a scenario catches is still caught after earlier events, and beside a lasting fault. Speaks TAP.

`distractions_test.py PROGRAM SEED [COUNT | DEFECT...]` draws that many defects, or takes the named ones, or all.
"""

import json
import random
import sys
from concurrent.futures import ThreadPoolExecutor

from caught_defects import CAUGHT
from distractions import after_earlier_events, beside_lasting_fault
from kafka_edits import write_classes
from on_kafka import PLACE, broken

import tap


def check(name, seed):
    defect = CAUGHT[name]
    scenario, wanted = defect.read(), set(defect.invariants.split())
    release = next((each["to"] for each in scenario.get("faults", []) if "upgrade" in each), None)
    for edit in defect.edits:
        classes = write_classes(release or scenario["cluster"]["version"], edit, PLACE.path(name))

    def miss(distract):
        text = json.dumps(distract(scenario, random.Random(f"{seed} {name} {distract.__name__}")))
        found = broken(PLACE.write(f"{name}-{distract.__name__}.json", text), "--classpath", classes)
        return "" if found & wanted else f"only {sorted(found)} in {text}\n"

    with ThreadPoolExecutor(2) as pool:
        misses = "".join(pool.map(miss, (after_earlier_events, beside_lasting_fault)))
    assert not misses, misses


def case_of(name, seed):
    def case():
        check(name, seed)

    case.__doc__ = f"Nothing hides the defect {name}"
    return case


def main(seed, *chosen):
    names = random.Random(seed).sample(sorted(CAUGHT), int(chosen[0])) if "".join(chosen).isdigit() else chosen
    return tap.main([case_of(name, seed) for name in names or CAUGHT])


if __name__ == "__main__":
    sys.exit(main(*sys.argv[2:]))
