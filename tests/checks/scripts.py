"""Runs a check that people also call as a command."""

import subprocess
import sys

from place import ROOT


def passes(script: str, *arguments: str) -> None:
    """The script's path starts in tests/."""
    __tracebackhide__ = True
    command = [sys.executable, f"{ROOT}/tests/{script}", *arguments]
    done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise AssertionError(f"tests/{script} exits with {done.returncode}:\n{done.stdout}{done.stderr}")
