#!/usr/bin/env python3
"""Counts the model's planted defects that the scenarios of scenarios/kafka expose: `suite_coverage.py PROGRAM`.

A defect counts only if it breaks an expectation, or an invariant that a play of Kafka's code checks too. The scenarios
are listed in the order of what each adds, so the last ones are the first to replace.
"""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "kafka/player"))

from fencepost_player.invariants.judge import names_for  # noqa: E402


def answer(program: str, *arguments: str) -> Any:
    done = subprocess.run([program, *arguments, "--format", "json"], capture_output=True, check=False)
    return json.loads(done.stdout or "{}")


def exposed_defects(program: str, defects: list[str], is_kraft: bool) -> dict[str, set[str]]:
    paths = [path for path in sorted(ROOT.glob("scenarios/kafka/*.json")) if not path.name.startswith("bug-")]
    paths = [path for path in paths if path.name.startswith("zk-") != is_kraft]
    exposed: dict[str, set[str]] = {path.stem: set() for path in paths}
    for defect in defects:
        for result in answer(program, "test", *map(str, paths), "--defect", defect).get("scenarios", []):
            breaks = any(not row["held"] and row["name"] in names_for(is_kraft) for row in result["invariants"])
            if breaks or any(row["decided"] and not row["met"] for row in result["expectations"]):
                exposed[result["name"]].add(defect)
    return exposed


def main(program: str) -> None:
    defects = [row["name"] for row in answer(program, "describe", "defects")["defects"]]
    missed = set(defects)
    for is_kraft in (True, False):
        exposed = exposed_defects(program, defects, is_kraft)
        while exposed:
            best, added = max(exposed.items(), key=lambda pair: len(pair[1]))
            print(f"{len(added):3}  {best}")
            missed -= added
            exposed = {name: each - added for name, each in exposed.items() if name != best}
    print(f"{len(defects) - len(missed)} of {len(defects)} defects are exposed. Missed: {' '.join(sorted(missed))}")


if __name__ == "__main__":
    main(sys.argv[1])
