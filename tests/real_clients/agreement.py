#!/usr/bin/env python3
"""Compares what three real clients suffer under `serve` and under `rehearse --client`, in each file of scenarios/.

The script plays the named sides, and then compares the logs in CACHE/agreement. Only first attempts count, so a play
whose folder exists is not repeated. Two outcomes agree in kind if they have the same harms, in any amounts:

  lost        an acknowledged record is missing from the final log
  failed      a record was not acknowledged
  duplicated  the final log has a record twice
  reordered   the final log has a record after a later record
  stalled     a record sent after the first 5 s waited more than 3 s for its answer
"""

import argparse
import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

from outcome import read_outcome
from programs import HERE, install

COMPARED = ("java", "confluent-kafka", "sarama")  # each writes to the topic of its name
SCENARIOS = sorted((HERE / "scenarios").glob("*.json"))
SIDES = ("real", "serve")
SECONDS, STALL = 48, 3


def harms_in(log: Path) -> dict[str, float] | None:
    """Returns the amount of each harm that occurred, or None without a complete log."""
    try:
        found = read_outcome(log)
    except FileNotFoundError, ValueError:
        return None
    harms: dict[str, float] = {name: getattr(found, name) for name in ("lost", "failed", "duplicated", "reordered")}
    harms["stalled"] = found.longest_wait if found.longest_wait > STALL else 0
    return {name: amount for name, amount in harms.items() if amount}


def harms_text(harms: dict[str, float] | None) -> str:
    return "no log" if harms is None else ", ".join(f"{name} {size}" for name, size in harms.items()) or "unharmed"


def play(program: Path, cache: Path, side: str, scenario: Path) -> None:
    folder = cache / "agreement" / side / scenario.stem
    if folder.exists():
        return
    folder.mkdir(parents=True)
    print(f"playing {folder}", file=sys.stderr)
    application = [sys.executable, str(HERE / "application.py"), str(cache), str(folder), f"--seconds={SECONDS}"]
    application += [f"{client}:{client}" for client in COMPARED]
    common = [str(scenario), "--format", "json"]
    if side == "real":
        arguments = ["rehearse", *common, "--client", shlex.join(application)]
    else:
        arguments = ["serve", *common, "--out", "session.json", "--", *application]
    variables = {**os.environ, "XDG_CACHE_HOME": str(cache)}
    with (folder / "result.json").open("w") as out, (folder / "errors.txt").open("w") as errors:
        subprocess.run([program, *arguments], cwd=folder, env=variables, stdout=out, stderr=errors, check=False)


def remarks_on(folder: Path) -> list[str]:
    """Returns the reasons to doubt a play, such as a busy machine."""
    path = folder / "result.json"
    result = json.loads((path.exists() and path.read_text()) or "{}")
    return [*result.get("reasons", []), *result.get("session", {}).get("problems", [])]


def compare(cache: Path) -> int:
    agreed = 0
    for scenario in SCENARIOS:
        print(scenario.stem)
        folders = [cache / "agreement" / side / scenario.stem for side in SIDES]
        for client in COMPARED:
            real, served = (harms_in(folder / f"{client}.log") for folder in folders)
            agrees = real is not None and served is not None and real.keys() == served.keys()
            agreed += agrees
            verdict = "agrees" if agrees else "-" if None in (real, served) else "DIFFERS"
            print(f"  {client:16} {verdict:8} real: {harms_text(real)}; serve: {harms_text(served)}")
        for side, folder in zip(SIDES, folders, strict=False):
            for remark in remarks_on(folder):
                print(f"  {side}: {remark}")
    print(f"{agreed} of {len(SCENARIOS) * len(COMPARED)} agree in kind")
    return 0 if 12 * agreed >= 11 * len(SCENARIOS) * len(COMPARED) else 1


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("program", "cache"):
        parser.add_argument(name, type=lambda text: Path(text).resolve())
    parser.add_argument("--play", action="append", default=[], choices=SIDES)
    options = parser.parse_args()
    for side in options.play:
        install(options.cache)
        for scenario in SCENARIOS:
            play(options.program, options.cache, side, scenario)
    return compare(options.cache)


if __name__ == "__main__":
    sys.exit(main())
