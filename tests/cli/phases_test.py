"""Checks the setting of every long phase in the library by raising it."""

import json
from pathlib import Path

import pytest

from assertions import same
from place import ROOT, Place

pytestmark = pytest.mark.slow

PLACE = Place()
SECOND = 1_000_000


def phases_of(file, *options):
    ended = PLACE.run("run", str(file), "--format", "json", *options)
    assert ended.out, ended.err
    return [(one, phase) for one in json.loads(ended.out)["impact"]["episodes"] for phase in one["phases"]]


def last_part(episode, phase):
    """If another fault or a new member interrupts a wait, the timeout ends only the last part."""
    later = [one for one in episode["phases"] if one["from_us"] >= phase["until_us"]]
    if len(later) < 2 or later[0]["kind"] not in ("fault_end", "rebalance"):
        return phase
    return later[1] if all(later[1][key] == phase[key] for key in ("kind", "node", "setting")) else phase


def grows(file, episode, phase):
    """A small raise may vanish in a timer's period, and another timeout may overtake a large one."""
    return any(
        (other["kind"], raised["setting"]) == (episode["kind"], phase["setting"])
        and raised["from_us"] <= phase["until_us"] < raised["until_us"] - SECOND // 10
        for percent in (150, 105, 175, 200)
        for other, raised in phases_of(file, "--set", f"{phase['setting']}={phase['value'] * percent // 100}")
    )


def test_library():
    """Raising the timeout of a phase lengthens the phase, in every scenario of the library"""
    results = {}
    for file in sorted(Path(ROOT, "scenarios", "library").glob("*.json")):
        first = {}  # a change shifts the later phases of its setting
        for episode, phase in sorted(phases_of(file), key=lambda pair: pair[1]["from_us"]):
            if (phase["setting"] or "").endswith(".ms") and phase["until_us"] - phase["from_us"] >= SECOND // 2:
                first.setdefault(phase["setting"], (episode, last_part(episode, phase)))
        results |= {(file.stem, setting): grows(file, *found) for setting, found in first.items()}
    print(f"# {len(results)} phases")
    same([case for case, has_grown in results.items() if not has_grown], [])
    assert len({setting for _, setting in results}) >= 5
