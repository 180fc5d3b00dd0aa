"""A step of .ci/run passes only if its command succeeds, and all its tests ran and passed."""

import subprocess

import pytest

from assertions import same
from place import ROOT


@pytest.mark.parametrize(
    ("command", "totals"),
    [
        ("true", "1 passed, 0 failed"),
        ("false", "0 passed, 1 failed"),
        ("exit 77", "0 passed, 1 failed"),
        ("false; true", "0 passed, 1 failed"),
        ("false | true", "0 passed, 1 failed"),
        ("echo 7 passed, 0 failed", "7 passed, 0 failed"),
        ("echo 0 passed, 0 failed", "0 passed, 1 failed"),
        ("echo 7 passed, 0 failed; false", "7 passed, 1 failed"),
        ("echo 7 passed, 2 failed", "7 passed, 2 failed"),
        ("echo 7 passed, 0 failed, 2 skipped", "7 passed, 2 failed"),
        ("echo == 1 failed, 7 passed, 2 errors in 3.21s ==", "7 passed, 3 failed"),
        ("echo == 2 skipped in 0.01s ==", "0 passed, 2 failed"),
    ],
)
def test_totals(command, totals):
    script = f"source .ci/steps; work() {{ {command}; }}; export -f work; step name 1 work; report"
    done = subprocess.run(["bash", "-uc", script], cwd=ROOT, capture_output=True, text=True)
    same((done.stdout.splitlines()[-1], done.returncode == 0), (totals, totals.endswith(" 0 failed")))
