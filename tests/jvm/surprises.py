#!/usr/bin/env python3
"""Compares the model with Kafka's code where the model is surprising.

The script draws twenty scenarios for each play, runs them in the model, and plays a varied selection once each with
`rehearse --virtual`. OUT keeps each played scenario, its recording and Kafka's logs. The exit code is 1 if fewer plays
agree than --at-least requires. A play that was refused or not played as written does not agree.
"""

import argparse
import json
import os
import subprocess
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from surprising_scenarios import draw_scenario, features, is_playable, select

DRAWS_PER_PLAY = 20
SCENARIOS_PER_SEED = 1_000_000
UNDECIDED, INVALID = 12, 65


def write_scenario(out: Path, number: int) -> Path:
    file = out / f"drawn-{number}.json"
    file.write_text(json.dumps(draw_scenario(number)) + "\n")
    return file


def run_in_model(program: Path, out: Path, number: int) -> set[str]:
    """The scenario's features; none if a rehearsal could not decide it, as after a fault without an effect."""
    file = write_scenario(out, number)
    ran = subprocess.run([program, "run", file, "--format", "json"], capture_output=True, text=True, check=False)
    if not ran.stdout:
        sys.exit(f"{file}: the model ended with exit code {ran.returncode}\n{ran.stderr}")
    file.unlink()
    scenario, result = draw_scenario(number), json.loads(ran.stdout)
    if ran.returncode in (UNDECIDED, INVALID) or not is_playable(scenario, result):
        return set()
    return features(scenario, result)


def play(program: Path, out: Path, number: int) -> str:
    file = write_scenario(out, number)
    options = ["--virtual", "--as-written", "--jobs", "1", "--format", "json", "--out", str(out)]
    ran = subprocess.run([program, "rehearse", file, *options], capture_output=True, text=True, check=False)
    plays = json.loads(ran.stdout or "{}").get("plays")
    result = plays[0] if plays else {"verdict": "not started", "reasons": [ran.stderr.strip()]}
    verdict = str(result["verdict"]) + (", but rare" if result.get("rare") else "")
    detail = "; ".join(result["reasons"]) or (result["first_difference"] if verdict == "differs" else "")
    print(f"{file.stem}: {verdict}{': ' if detail else ''}{detail}", flush=True)
    if detail:
        print(f"  {file.read_text()}", end="", flush=True)
    return verdict


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("--plays", type=int, default=60)
    parser.add_argument("--seed", type=int, default=1, help="different seeds share no scenario")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--at-least", type=int, help="the plays that must agree (default: all)")
    options = parser.parse_args()
    if not 0 < options.plays * DRAWS_PER_PLAY <= SCENARIOS_PER_SEED:
        parser.error(f"--plays must be from 1 to {SCENARIOS_PER_SEED // DRAWS_PER_PLAY}")
    program = options.program.resolve()
    options.out.mkdir(parents=True, exist_ok=True)
    first = options.seed * SCENARIOS_PER_SEED
    numbers = range(first, first + options.plays * DRAWS_PER_PLAY)
    with ThreadPoolExecutor(options.jobs) as pool:
        shown = pool.map(partial(run_in_model, program, options.out), numbers)
        candidates = {number: found for number, found in zip(numbers, shown, strict=False) if found}
        print(f"{len(candidates)} of {len(numbers)} drawn scenarios can be played", flush=True)
        verdicts = Counter(pool.map(partial(play, program, options.out), select(candidates, options.plays)))
    agreeing = verdicts["agrees"] + verdicts["agrees, but rare"]
    print("; ".join(f"{verdict}: {count}" for verdict, count in sorted(verdicts.items())))
    print(f"{agreeing} of {options.plays} scenarios agree")
    return int(agreeing < (options.plays if options.at_least is None else options.at_least))


if __name__ == "__main__":
    sys.exit(main())
