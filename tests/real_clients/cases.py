"""Runs test cases in parallel, each in its own folder. A session mostly sleeps, so threads suffice."""

import json
import shutil
import signal
import subprocess
import traceback
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from place import BUILD

CACHE = Path(BUILD, "real-clients")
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


def select(cases: Cases, request: pytest.FixtureRequest) -> Cases:
    """Returns the cases of the requesting file that pytest has selected. Their parameter is called `name`."""
    items = [item for item in request.session.items if isinstance(item, pytest.Function) and item.path == request.path]
    names = {item.callspec.params["name"] for item in items}
    return {name: case for name, case in cases.items() if name in names}


def run_cases(cases: Cases, at_once: int) -> Iterator[tuple[str, str]]:
    """Yields each case's name and failure. The failure is empty if the case has passed."""

    def failure_of(name: str) -> str:
        folder = CACHE / "sessions" / name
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
