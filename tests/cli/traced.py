"""Runs a scenario and returns its facts too."""

import json
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
SECOND = 1_000_000
Json = dict[str, Any]


def library(name: str) -> Json:
    scenario = json.loads(Path(ROOT, "scenarios", "library", f"{name}.json").read_text())
    return {key: value for key, value in scenario.items() if key not in ("expect", "exposes")}


def run_traced(place: Any, scenario: Json, *options: str) -> tuple[Json, list[Json]]:
    """The result and the facts of a run that must pass, although its records need not arrive."""
    file = place.write("s.json", json.dumps(scenario))
    allowed = [f"--expect=records_{harm} >= 0" for harm in ("lost", "failed", "skipped")]
    ended = place.run("run", file, "--format", "json", "--trace", "trace.jsonl", *allowed, *options)
    assert ended.returncode == 0, (json.dumps(scenario), ended.err, ended.out[:1000])
    lines = place.read("trace.jsonl").splitlines()
    return json.loads(ended.out), [json.loads(line) for line in lines if '"fact":' in line]


def named(facts: list[Json], name: str, **members: object) -> list[Json]:
    return [fact for fact in facts if fact["fact"] == name and members.items() <= fact.items()]
