#!/usr/bin/env python3
"""A defect that a scenario catches is still caught after earlier events, and beside a lasting fault. Speaks TAP.

`distractions_test.py PROGRAM SEED [NUMBER | DEFECT...]` takes that share of the defects, the named ones, or all.
"""

import json
import random
import sys
from concurrent.futures import ThreadPoolExecutor

from caught_defects import CAUGHT
from distractions import after_earlier_events, beside_lasting_fault
from on_kafka import PLACE, broken

import tap

SHARES = 13


def check(name, seed):
    defect = CAUGHT[name]
    scenario, wanted = defect.read(), set(defect.invariants.split())
    classes = defect.write_classes(PLACE.path(name))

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
    names = [*CAUGHT][int(chosen[0]) % SHARES :: SHARES] if "".join(chosen).isdigit() else chosen
    return tap.main([case_of(name, seed) for name in names or CAUGHT])


if __name__ == "__main__":
    sys.exit(main(*sys.argv[2:]))
