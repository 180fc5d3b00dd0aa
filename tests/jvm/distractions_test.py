"""A defect that a scenario catches is still caught after earlier events, and beside a lasting fault.

FENCEPOST_FIRST_SEED draws other events and faults.
"""

import json
import os
import random
from concurrent.futures import ThreadPoolExecutor

import pytest
from caught_defects import CAUGHT
from distractions import after_earlier_events, beside_lasting_fault
from on_kafka import PLACE, broken

SEED = os.environ.get("FENCEPOST_FIRST_SEED") or "1"


@pytest.mark.parametrize("name", CAUGHT)
def test_defect(name):
    """Nothing hides the defect"""
    defect = CAUGHT[name]
    scenario, wanted = defect.read(), set(defect.invariants.split())
    classes = defect.write_classes(PLACE.path(name))

    def miss(distract):
        text = json.dumps(distract(scenario, random.Random(f"{SEED} {name} {distract.__name__}")))
        found = broken(PLACE.write(f"{name}-{distract.__name__}.json", text), "--classpath", classes)
        return "" if found & wanted else f"only {sorted(found)} in {text}\n"

    with ThreadPoolExecutor(2) as pool:
        misses = "".join(pool.map(miss, (after_earlier_events, beside_lasting_fault)))
    assert not misses, misses
