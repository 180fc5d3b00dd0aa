#!/usr/bin/env python3
"""Counts the planted defects with which the outcome of some stored recording differs from that of every seed.

tests/random/noticed_defects.py PROGRAM [FOLDER...]
"""

import json
import re
import subprocess
import sys
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent


def output_of(*command: object) -> str:
    return subprocess.run(list(map(str, command)), capture_output=True, text=True, check=False).stdout


def differs(program: str, recording: Path, *options: str) -> bool:
    """Most recordings agree with one of the first seeds, which saves the other runs."""
    runs = (output_of(program, "conform", recording, "--seeds", n, "-j", 1, *options) for n in (1, 6, 40, 200))
    return all("outcome: differs" in text for text in runs)


def main() -> None:
    program, *folders = sys.argv[1:]
    folders = folders or [str(TESTS / "recordings"), str(TESTS / "rehearsals")]
    paths = sorted(path for folder in folders for path in Path(folder).glob("*.json"))
    modes = {path: json.loads(path.read_text())["mode"] for path in paths if not differs(program, path)}
    defects = re.findall(r"^([a-z0-9-]+)((?:  .*)?(?:\n .*)+)", output_of(program, "describe", "defects"), re.MULTILINE)
    noticed = 0
    for name, text in defects:
        fitting = (
            path for path, mode in modes.items() if "mode only" not in text or f"{mode} mode only" in text.lower()
        )
        first = next((path.stem for path in fitting if differs(program, path, "--defect", name)), "")
        noticed += bool(first)
        print(name, first, flush=True)
    print(f"{noticed} planted defects make one of {len(modes)} recordings differ")


if __name__ == "__main__":
    main()
