"""Runs test cases in parallel, each in its own folder, and prints the results as TAP."""

from __future__ import annotations

import json
import shutil
import signal
import subprocess
import sys
import textwrap
import traceback
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

Cases = dict[str, Callable[[Path], None]]


def run_serve(words: Sequence[str | Path], folder: Path, seconds_max: int) -> tuple[int, Any]:
    """Returns the exit code and the JSON result of a command line. The output stays in the folder."""
    with (folder / "result.json").open("w") as out, (folder / "errors.txt").open("w") as errors:
        process = subprocess.Popen(words, cwd=folder, stdin=subprocess.DEVNULL, stdout=out, stderr=errors)
    try:
        code = process.wait(seconds_max)
    except subprocess.TimeoutExpired:
        process.send_signal(signal.SIGINT)  # lets the program end the command and save the session
        process.wait(20)
        raise
    finally:
        process.kill()
    text = (folder / "result.json").read_text()
    assert text, f"serve printed no result, and exited with code {code}"
    return code, json.loads(text)


def select(cases: Cases, patterns: list[str]) -> Cases:
    """Returns the cases whose names contain a pattern, or all cases if there is no pattern."""
    names = [name for name in cases if any(fnmatch(name, f"*{pattern}*") for pattern in patterns or [""])]
    if not names:
        sys.exit(f"no case matches; the cases are: {' '.join(cases)}")
    return {name: cases[name] for name in names}


def run_cases(cache: Path, cases: Cases, at_once: int) -> Iterator[tuple[str, str]]:
    """Yields each case's name and failure. The failure is empty if the case has passed."""

    def failure_of(name: str) -> str:
        folder = cache / "sessions" / name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        try:
            cases[name](folder)
        except Exception:
            ends = "".join(path.read_text()[-600:] for path in [*folder.glob("*.err"), *folder.glob("errors.txt")])
            return f"{traceback.format_exc()}{ends}\nsee {folder}\n"
        return ""

    with ThreadPoolExecutor(at_once) as pool:
        yield from zip(cases, pool.map(failure_of, cases), strict=False)


def report(count: int, failures: Iterable[tuple[str, str]]) -> int:
    """Prints the results as they arrive, and returns the test's exit code."""
    print(f"1..{count}", flush=True)
    failed = 0
    for number, (name, failure) in enumerate(failures, 1):
        failed += bool(failure)
        print(f"{'not ok' if failure else 'ok'} {number} - {name}")
        print(textwrap.indent(failure, "# "), end="", flush=True)
    print(f"{count - failed} passed, {failed} failed")
    return 1 if failed else 0
