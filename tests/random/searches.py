#!/usr/bin/env python3
"""Searches the scenarios of this folder with `fencepost find`.

  tests/random/searches.py PROGRAM defects    prints docs/defects-found.md: where each planted defect is found
  tests/random/searches.py PROGRAM sound      a short search without a defect, which has to find nothing

Either ends with 1 if a search does not end as it should.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
SIGHTINGS = HERE.parent.parent / "model" / "invariants" / "sightings.inc"
BUDGETS = [(2, 3_000), (6, 200_000)]  # failures, runs

HEAD = """# Where the search finds each planted defect

`tests/random/searches.py build/sim/cli/fencepost defects` prints this page. A row is one command:

```sh
fencepost find tests/random/SCENARIO.json --defect DEFECT --breaks INVARIANT --failures N --runs 200000
```

Invariant and scenario are those with which plain random faults showed the defect. Two failures get 3,000 runs,
then six get the whole budget. Each finding is run again without its defect, and then keeps the invariant.
The faults of `reassign` itself count among those before shrinking.

| defect | scenario | invariant | failures | runs | faults before shrinking | after |
|---|---|---|---:|---:|---:|---:|"""


def printed(program: str, *arguments: object, text: str = "") -> Any:
    words = [program, *map(str, arguments), "--format", "json"]
    ended = subprocess.run(words, input=text, capture_output=True, text=True, check=False)
    if not ended.stdout:
        sys.exit(ended.stderr)
    return json.loads(ended.stdout)


def find(program: str, scenario: str, *options: object) -> Any:
    with tempfile.TemporaryDirectory() as folder:
        return printed(program, "find", HERE / f"{scenario}.json", "--jobs", 1, "--out", folder, *options)


def holds_without_defect(program: str, lines: list[str], invariant: str) -> bool:
    scenario = {**json.loads("\n".join(lines)), "defects": []}
    rows = printed(program, "run", "-", text=json.dumps(scenario))["invariants"]
    return all(row["held"] for row in rows if row["name"] == invariant)


def row_of(program: str, defect: str, invariant: str, scenario: str) -> str:
    start = f"| {defect} | {scenario} | {invariant} |"
    for failures, runs in BUDGETS:
        options = ["--defect", defect, "--breaks", invariant, "--failures", failures, "--runs", runs]
        for found in find(program, scenario, *options)["causes"]:
            if holds_without_defect(program, found["lines"], invariant):
                return f"{start} {failures} | {found['run']:,} | {found['faults_before']} | {len(found['faults'])} |"
    return f"{start} | not found | | |"


def defects(program: str) -> bool:
    sightings = re.findall(r'\{"(\S+)", "(\S+)", "(\S+)", (\d+)\}', SIGHTINGS.read_text(encoding="utf-8"))
    first: dict[str, tuple[str, str]] = {}
    sightings.sort(key=lambda seen: (seen[0], seen[2] == "reassign", int(seen[3])))  # that one has faults of its own
    for defect, invariant, scenario, _ in sightings:
        first.setdefault(defect, (invariant, scenario))
    print(HEAD)
    is_good = True
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for row in pool.map(lambda defect: row_of(program, defect, *first[defect]), first):
            print(row, flush=True)
            is_good = is_good and "not found" not in row
    return is_good


def sound(program: str) -> bool:
    # Every tenth block: the first has single failures, the others are drawn. Sanitizers leave time for one drawn block.
    runs, shard = (3_000, "2/10") if int(os.environ.get("FENCEPOST_SEEDS", "20")) >= 20 else (1_940, "20/20")
    is_good = True
    for file in sorted(HERE.glob("*.json")):
        result = find(program, file.stem, "--failures", 5, "--runs", runs, "--shard", shard)
        print(f"{file.name}: {result['runs']} runs")
        for found in result["causes"]:
            print(*found["lines"], sep="\n")
        is_good = is_good and result["runs"] > 0 and not result["causes"]
    return is_good


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("what", choices=["defects", "sound"])
    options = parser.parse_args()
    return 0 if (defects if options.what == "defects" else sound)(options.program) else 1


if __name__ == "__main__":
    sys.exit(main())
