#!/usr/bin/env python3
"""Runs every command that starts threads with two workers: `two_workers.py PROGRAM`.

PROGRAM must be built with ThreadSanitizer, which ends it at the first data race. The last line is `N passed, N failed`.
"""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

RANDOM = Path(__file__).resolve().parents[1] / "random"
# Each search has several blocks of a hundred runs, because a worker takes one block at a time.
CALLS: list[tuple[list[str], int]] = [
    (["find", str(RANDOM / "neutral.json"), "--runs", "600"], 14),
    (["find", str(RANDOM / "kraft.json"), "--runs", "400"], 14),
    (["find", "leader-crash", "--defect", "controller-epoch-reused", "--all", "--runs", "400"], 10),
    (["audit", "leader-crash", "--pairs", "4", "--repair", "40s"], 10),
    (["run", "zombie-controller", "--seeds", "1:8"], 0),
    (["test", "leader-crash", "kraft-leader-dies", "--seeds", "1:4"], 0),
    (["twice", "leader-crash", "--seeds", "1:4"], 0),
    (["compare", "leader-crash", "--seeds", "1:4"], 0),
    (["conform", "z03-leader-crash", "--seeds", "8"], 0),
    (["report", "large.json", "-o", "large.html"], 0),
]
# `report` has no option for workers. It starts a second thread for a run that is too large to be shown whole.
LARGE = {
    "cluster": {"brokers": 5, "topics": {"t": {"partitions": 900, "replicas": 3}}},
    "faults": [{"at": "1s", "crash": "b2"}],
    "until": "25s",
}


def passes(program: Path, arguments: list[str], exit_code: int) -> bool:
    # With its default history, ThreadSanitizer forgets an access within one run and misses a race between two runs.
    environment = {**os.environ, "TSAN_OPTIONS": "halt_on_error=1:exitcode=66:history_size=4096"}
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "large.json").write_text(json.dumps(LARGE))
        command = [str(program), *arguments, *([] if arguments[0] == "report" else ["--jobs", "2"])]
        result = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)
    is_good = result.returncode == exit_code
    print("ok    " if is_good else f"FAILED with {result.returncode}:", *arguments, flush=True)
    if not is_good:
        print(result.stderr)
    return is_good


def main() -> int:
    program = Path(sys.argv[1]).resolve()
    if b"ThreadSanitizer" not in program.read_bytes():
        print(f"{program.name} was built without ThreadSanitizer", "0 passed, 1 failed", sep="\n")
        return 1
    results = [passes(program, arguments, exit_code) for arguments, exit_code in CALLS]
    print(f"{sum(results)} passed, {len(results) - sum(results)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
