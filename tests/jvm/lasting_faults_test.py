"""A lasting fault hides no defect elsewhere, and raises no alarm."""

import json
from pathlib import Path
from typing import Any

from kafka_edits import DEAD_BROKERS_REPORTED, NEVER_ADMITS, NEVER_TIMES_OUT, write_classes
from on_kafka import PLACE, broken_in, printed, results

from assertions import has, same

SCENARIO = json.loads((Path(__file__).resolve().with_name("scenarios") / "lasting/spare-broker.json").read_text())
LASTING = [
    {"fail_directory": "b1", "directory": 4},
    {"cut": "b4"},
    {"hang_disk": "b4"},
    {"delay": "b4", "by": "3s"},
]


def beside(fault: dict[str, Any]) -> str:
    faults = [{"at": "1s", **fault}, *SCENARIO["faults"]]
    return str(PLACE.write(f"{next(iter(fault))}.json", json.dumps(SCENARIO | {"faults": faults})))


def test_released_kafka() -> None:
    """Kafka passes beside each lasting fault in both modes, and the verdict names only what was not checked"""
    for options in ([], ["--kafka-version", "3.9", "--mode", "zookeeper"]):
        for fault in LASTING:
            (result,) = results(beside(fault), *options)
            same((fault, result["exit"]), (fault, 0))
            notes = [each for each in result["notes"] if each.startswith("not checked")]
            same(["the recovery of b4" in each for each in notes], [True] * ("b4" in fault.values()))


def test_defects() -> None:
    """Defects that only a duty of the recovery catches are caught beside each lasting fault"""
    for invariant, defect in (
        ("isr-recovers", NEVER_ADMITS),
        ("metadata-arrives", DEAD_BROKERS_REPORTED),
        ("transactions-end", NEVER_TIMES_OUT),
    ):
        classes = write_classes("4.4", defect, PLACE.path(invariant))
        found = [broken_in(each) for each in results(*map(beside, LASTING), "--classpath", classes)]
        same(found, [{invariant}] * len(LASTING))


def test_named_checks() -> None:
    """A check that a lasting fault has waived is not listed as unobserved"""
    code, output = printed("test", beside({"hang_disk": "c1"}), "-v")
    waived, _, unobserved = output.partition("not observed")
    same((code, "isr-recovers" in unobserved), (0, False))
    has(waived, "not checked because of the hanging disk of c1", "isr-recovers")
