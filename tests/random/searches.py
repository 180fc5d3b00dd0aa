#!/usr/bin/env python3
"""Searches the scenarios of this folder with `fencepost find`.

  tests/random/searches.py PROGRAM defects    prints a table of the runs needed to find each planted defect
  tests/random/searches.py PROGRAM sound      a short search without a defect, which has to find nothing
  tests/random/searches.py PROGRAM millions   the same with a million runs of each mode
  tests/random/searches.py PROGRAM clusters   the same in random clusters, with 3,000 runs for each seed

Each ends with 1 if a search does not end as it should.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

Json = dict[str, Any]

HERE = Path(__file__).resolve().parent
SIGHTINGS = HERE.parent.parent / "model" / "invariants" / "sightings.inc"
BUDGETS = [(2, 3_000), (6, 200_000)]  # failures, runs
# Plain random faults break nothing with the first four. The last needs an unclean election, which `find` seldom draws.
CHOSEN = {
    "fetch-unfenced": ("log-matching", "version-2.6"),
    "high-watermark-counts-other-epochs": ("log-matching", "version-2.6"),
    "isr-admits-other-epochs": ("log-matching", "version-2.6"),
    "pre-votes-always-refused": ("quorum-led", "voters"),
    "truncation-unfenced": ("log-matching", "small/unclean"),
}
MILLIONS = {"kraft": ["3.3", "3.7", "3.9", "4.0", "4.4"], "zookeeper": ["2.1", "2.6", "2.8", "3.6", "3.9"]}

HEAD = """# How quickly `find` detects each planted defect

docs/evidence/validation.md summarises this table.

Each row is the result of one search. To repeat a search, run this command in a clone:
`fencepost find tests/random/SCENARIO.json --defect DEFECT --breaks INVARIANT --failures N --runs BUDGET`. `searches.py`
first searches with `--failures 2 --runs 3000`. If that search finds nothing, the script searches again with
`--failures 6 --runs 200000`, and the row counts only the runs of this second search. To confirm that the defect caused
a violation, the script reruns the failing scenario without the defect. The invariant must then hold.

Each row uses seed 1, and the number of runs depends strongly on the seed. For example, `lost-isr-change-taken-back`
needs between 627 and 2,448 runs with seeds 1 to 9. The search uses the events of earlier runs to decide when to inject
faults. A new kind of event in the model can therefore affect the numbers as much as a new seed does. So if a defect
needs more runs after a code change, the cause may be chance. Compare several values of `--seed` before you suspect the
change.

Each search needs a scenario and an invariant. `searches.py` takes them from `model/invariants/sightings.inc`, which
lists the invariants that each defect broke in earlier runs with random faults. For five defects, the scenario and the
invariant are hard-coded in the script instead. Any other defect appears in the table only if `sightings.inc` lists an
invariant for it.

The scenario `reassign` has faults of its own. The column "faults before shrinking" counts them together with the faults
that the search added.

| defect | scenario | invariant | failures allowed | runs needed | faults before shrinking | faults after shrinking |
|---|---|---|---:|---:|---:|---:|"""


def printed(program: str, *arguments: object, text: str = "") -> Any:
    words = [program, *map(str, arguments), "--format", "json"]
    ended = subprocess.run(words, input=text, capture_output=True, text=True, check=False)
    if not ended.stdout:
        sys.exit(ended.stderr)
    return json.loads(ended.stdout)


def read(name: str) -> Json:
    scenario: Json = json.loads((HERE / f"{name}.json").read_text(encoding="utf-8"))
    return scenario


def find(program: str, scenario: Json | None, *options: object) -> Any:
    """Without a scenario, the program generates random clusters."""
    files = [] if scenario is None else ["-"]
    with tempfile.TemporaryDirectory() as folder:
        return printed(program, "find", *files, "--jobs", 1, "--out", folder, *options, text=json.dumps(scenario))


def holds_without_defect(program: str, lines: list[str], invariant: str) -> bool:
    scenario = {**json.loads("\n".join(lines)), "defects": []}
    rows = printed(program, "run", "-", text=json.dumps(scenario))["invariants"]
    return all(row["held"] for row in rows if row["name"] == invariant)


def row_of(program: str, defect: str, invariant: str, scenario: str) -> str:
    start = f"| {defect} | {scenario} | {invariant} |"
    for failures, runs in BUDGETS:
        options = ["--defect", defect, "--breaks", invariant, "--failures", failures, "--runs", runs]
        for found in find(program, read(scenario), *options)["causes"]:
            if holds_without_defect(program, found["lines"], invariant):
                return f"{start} {failures} | {found['run']:,} | {found['faults_before']} | {len(found['faults'])} |"
    return f"{start} | not found | | |"


def defects(program: str) -> bool:
    sightings = re.findall(r'\{"(\S+)", "(\S+)", "(\S+)", (\d+)\}', SIGHTINGS.read_text(encoding="utf-8"))
    first = dict(CHOSEN)
    sightings.sort(key=lambda seen: (seen[0], seen[2] == "reassign", int(seen[3])))  # that one has faults of its own
    for defect, invariant, scenario, _ in sightings:
        first.setdefault(defect, (invariant, scenario))
    print(HEAD)
    is_good = True
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for row in pool.map(lambda defect: row_of(program, defect, *first[defect]), sorted(first)):
            print(row, flush=True)
            is_good = is_good and "not found" not in row
    return is_good


def finds_nothing(program: str, searches: Mapping[str, tuple[Json | None, list[object]]], jobs: int | None) -> bool:
    """Prints the runs of each search, and the scenarios that it finds."""
    is_good = True
    with ThreadPoolExecutor(jobs) as pool:
        results = pool.map(lambda search: find(program, search[0], "--all", *search[1]), searches.values())
        for name, result in zip(searches, results, strict=False):
            print(f"{name}: {result['runs']:,} runs, {len(result['findings'])} findings", flush=True)
            for found in result["causes"]:
                print(*found["lines"], sep="\n", flush=True)
            is_good = is_good and result["runs"] > 0 and not result["causes"]
    return is_good


def names() -> list[str]:
    return [*sorted(file.stem for file in HERE.glob("*.json")), "small/unclean"]


def sound(program: str) -> bool:
    # Every tenth block: the first has single failures, the others are drawn. Sanitizers leave time for one drawn block.
    runs, shard = (3_000, "2/10") if int(os.environ.get("FENCEPOST_SEEDS", "20")) >= 20 else (1_940, "20/20")
    options: list[object] = ["--failures", 5, "--runs", runs, "--shard", shard]
    return finds_nothing(program, {name: (read(name), options) for name in names()}, 1)


def millions(program: str, seed: int) -> bool:
    """Each scenario gets 50,000 runs. Five versions of the small one share the rest of their mode's million."""
    searches: dict[str, tuple[Json, list[object]]] = {}
    options: list[object] = ["--failures", 4, "--seed", seed, "--runs"]
    for mode, versions in MILLIONS.items():
        own = [name for name in names() if read(name)["cluster"]["mode"] == mode]
        searches |= {name: (read(name), [*options, 50_000]) for name in own}
        rest = (1_000_000 - 50_000 * len(own)) // len(versions)
        for version in versions:
            searches[f"small/{mode} {version}"] = (read(f"small/{mode}"), [*options, rest, "--kafka-version", version])
    return finds_nothing(program, searches, os.cpu_count())


def clusters(program: str, first: int, last: int) -> bool:
    """Each seed gets 3,000 runs in clusters that `find` generates."""
    searches: dict[str, tuple[Json | None, list[object]]] = {
        f"seed {seed}": (None, ["--runs", 3_000, "--seed", seed]) for seed in range(first, last + 1)
    }
    return finds_nothing(program, searches, os.cpu_count())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("what", choices=["defects", "sound", "millions", "clusters"])
    parser.add_argument(
        "--first", type=int, default=1, help="the seed of the millions, or the first seed of the clusters"
    )
    parser.add_argument("--last", type=int, default=100, help="the last seed of the clusters")
    options = parser.parse_args()
    if options.what == "millions":
        is_good = millions(options.program, options.first)
    elif options.what == "clusters":
        is_good = clusters(options.program, options.first, options.last)
    else:
        is_good = (defects if options.what == "defects" else sound)(options.program)
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
