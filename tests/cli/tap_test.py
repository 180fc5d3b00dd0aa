#!/usr/bin/env python3
"""Tests how tap.py reports missing tools and repeated test functions. Speaks TAP and ignores its arguments."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

import tap
from tap import has, same

NEEDS_TOOL = 'def test_a():\n    "A"\n    tap.need("tool")\n    tap.same(1, 2)\n'
PASSES = 'def test_a():\n    "A"\n'


def run(cases, ci="", has_tool=False, chosen="all"):
    """Runs a test file with these cases. Returns the exit code and the output."""
    with tempfile.TemporaryDirectory() as folder:
        if has_tool:
            Path(folder, "tool").touch(0o755)
        script = Path(folder, "example_test.py")
        script.write_text(f"import sys, tap\n{cases}sys.exit(tap.main(tap.cases_of(globals())))\n")
        environment = {**os.environ, "PATH": folder, "PYTHONPATH": str(Path(tap.__file__).resolve().parent), "CI": ci}
        environment["FENCEPOST_CASES"] = chosen
        result = subprocess.run([sys.executable, script], env=environment, capture_output=True, text=True, check=False)
    return result.returncode, result.stdout


def test_missing_tool():
    """A case is skipped with a reason when its tool is missing"""
    same(run(NEEDS_TOOL), (0, "1..1\nok 1 - A # SKIP tool is not installed; tests/install-packages ci installs it\n"))


def test_missing_tool_in_ci():
    """A case fails when its tool is missing and CI=true"""
    code, out = run(NEEDS_TOOL, ci="true")
    same(code, 1)
    has(out, "not ok 1 - A\n")
    has(out, "tool is not installed")


def test_installed_tool():
    """A case runs to its end when its tool is installed"""
    code, out = run(NEEDS_TOOL, has_tool=True)
    same(code, 1)
    has(out, "found 1, wanted 2")


def test_long_cases():
    """Each case is either quick or long, and a selection without a case fails"""
    both = PASSES + '@tap.long\ndef test_b():\n    "B"\n'
    same(run(both), (0, "1..2\nok 1 - A\nok 2 - B\n"))
    same(run(both, chosen="quick"), (0, "1..1\nok 1 - A\n"))
    same(run(both, chosen="long"), (0, "1..1\nok 1 - B\n"))
    same(run(PASSES, chosen="long")[0], 1)


def test_repeated_function():
    """A file fails when it defines a test function twice"""
    same(run(PASSES), (0, "1..1\nok 1 - A\n"))
    code, out = run(PASSES + PASSES)
    same(code, 1)
    has(out, "1..2\nok 1 - A\nnot ok 2 - Each test function is defined once\n")
    has(out, "only the last definition runs: test_a\n")


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
