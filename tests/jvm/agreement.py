#!/usr/bin/env python3
"""Compares recordings of real processes with plays on the virtual clock: `agreement.py OUT [RECORDING...]`.

Each scenario has its recording's cluster, clients and faults, and gets up to three seeds. The model has no part in the
result. The default recordings are twenty of tests/rehearsals, chosen by the hashes of their names.
First run `ninja -C build tests/jvm/same_outcome`.
"""

import hashlib
import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
RECORDINGS = ROOT / "tests/rehearsals"
SAMPLE_SIZE, SEEDS = 20, (1, 2, 3)


def sample() -> list[Path]:
    """Older recordings did not let the cluster settle, and those in differing/ show CPU load or TCP's windows."""

    def is_comparable(path: Path) -> bool:
        text = path.read_text()
        return '"settling"' in text and "librdkafka" not in text and path.parent.name != "differing"

    def rank(path: Path) -> str:
        return hashlib.sha256(str(path.relative_to(RECORDINGS).with_suffix("")).encode()).hexdigest()

    return sorted(sorted(filter(is_comparable, RECORDINGS.rglob("*.json")), key=rank)[:SAMPLE_SIZE])


def action_of(row: dict[str, Any]) -> dict[str, Any]:
    what, partition = row["what"], f"{row.get('topic')}-{row.get('partition')}"
    if "from" in row:
        delay = {key: f"{row[key + '_us']}us" for key in ("by", "jitter") if row.get(key + "_us")}
        return {what: [row["from"], row["to"]], "one_way": row["oneway"], **delay}
    if what in ("reassign", "elect"):
        return {what: partition, **{key: row[key] for key in ("to", "type") if key in row}}
    if what == "config":
        return {"alter_config": row["topic"], "config": dict(each.split("=") for each in row["set"].split(","))}
    if what in ("add_voter", "remove_voter"):
        return {what: row["who"][0]}
    return {what: row.get("who") or row.get("topic") or ("all" if what == "heal" else True)}


def scenario_of(recording: dict[str, Any]) -> dict[str, Any]:
    rows, faults = recording["faults"], []
    repairs = [(row["who"], row["until"]) for row in rows if row["what"] == "fail_disk" and row.get("until")]
    for row in rows:
        # The end of a disk's failure starts its server.
        if row["what"] == "start" and any(row["who"] == who and 0 <= end - row["t"] < 1 for who, end in repairs):
            continue
        lasts = {"for": f"{round((row['until'] - row['t']) * 1000)}ms"} if row.get("until") else {}
        faults.append({"at": f"{round(row['t'] * 1000)}ms", **action_of(row), **lasts})
    until = round((recording["end"] - recording.get("settling", 0)) * 1000)
    return {**recording["scenario"], "faults": faults, "until": f"{until}ms"}


def differences(real: Path, scenario: Path, version: str, seed: int) -> list[str]:
    options = ["--kafka-version", version, "--seed", str(seed), "--out", str(scenario.parent), "--format", "json"]
    command = [str(ROOT / "build/cli/fencepost"), "rehearse", "--virtual", "--as-written", str(scenario), *options]
    play = json.loads(subprocess.run(command, capture_output=True, check=False).stdout)["plays"][0]
    if "fingerprint" not in play:
        return list(play["reasons"])
    judge = [ROOT / "build/tests/jvm/same_outcome", real, Path(play["folder"], "recording.json")]
    judged = subprocess.run(judge, stdout=subprocess.PIPE, text=True, check=False)
    return [] if judged.returncode == 0 else judged.stdout.splitlines() or ["the judge failed"]


def agrees(out: Path, real: Path) -> bool:
    recording = json.loads(real.read_text())
    (out / real.name).write_text(json.dumps(scenario_of(recording)))
    for seed in SEEDS:
        found = differences(real, out / real.name, recording["version"], seed)
        print(f"{real.stem}, seed {seed}: {'; '.join(found) or 'agrees'}", flush=True)
        if not found:
            return True
    return False


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    out, *named = map(Path, sys.argv[1:])
    out.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(partial(agrees, out), named or sample()))
    print(f"{sum(results)} of {len(results)} scenarios have the outcome of their recording")


if __name__ == "__main__":
    main()
