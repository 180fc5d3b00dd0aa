"""The tests' own rules: missing tools, repeated test functions, and files that share a process."""

import os
import subprocess
import sys
import unittest
from pathlib import Path

import pytest

from assertions import has, need, same
from place import ROOT, Place, source

PASSES = "def test_a():\n    pass\n"


def run(files):
    """Runs pytest on these files, in a copy of the tests' configuration. Returns the exit code and the output."""
    place = Place()
    for name in ("conftest.py", "pytest.toml", "cli/place.py"):
        place.write(f"tests/{name}", source("tests", name))
    for name, text in files.items():
        place.write(f"tests/{name}", text)
    command = [sys.executable, "-m", "pytest", *(f"tests/{name}" for name in files if name.endswith("_test.py"))]
    environment = {key: value for key, value in os.environ.items() if not key.startswith("PYTEST_")}
    done = subprocess.run(command, cwd=place.name, env=environment, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout


def test_missing_tool(monkeypatch):
    """A missing tool skips a case with a reason, and fails the case with CI=true"""
    for ci, error in (("", unittest.SkipTest), ("true", AssertionError)):
        monkeypatch.setenv("CI", ci)
        with pytest.raises(error, match="no-such-tool is not installed; tests/install-packages ci installs it"):
            need("no-such-tool")


def test_installed_tool(monkeypatch):
    """A case goes on when its tool is installed"""
    monkeypatch.setenv("CI", "true")
    need("sh")


def test_repeated_function():
    """A file fails when it defines a test function twice, or none"""
    code, out = run({"cli/twice_test.py": PASSES + PASSES, "cli/empty_test.py": ""})
    same(code, pytest.ExitCode.INTERRUPTED)
    has(out, "only the last definition runs: test_a\n", "the file has no test case")


def test_own_modules():
    """Files of the same name run in one process, and neither sees what the other did to an imported module"""
    case = "from state import SEEN\ndef test_a():\n    SEEN.append(1)\n    assert SEEN == [1]\n"
    code, out = run({"cli/state.py": "SEEN = []\n", "cli/a_test.py": case, "player/a_test.py": case})
    same(code, 0)
    has(out, "2 passed")


def test_folders(pytestconfig):
    """Each test file is in a folder that pytest collects, or in one that needs Java"""
    folders = {path.parent.name for path in Path(ROOT, "tests").glob("*/*_test.py")} - {"linting"}
    same(folders, {*pytestconfig.getini("testpaths"), "jvm", "real_clients", "real_kafka"})
