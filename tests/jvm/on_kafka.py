"""Calls `test --on-kafka` for the tests of this folder."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cli"))

from place import Place

PLACE = Place(sys.argv[1])


def results(*arguments: str) -> Any:
    command = [PLACE.program, "test", "--on-kafka", "--format", "json", *arguments]
    done = subprocess.run(command, cwd=PLACE.name, capture_output=True, check=False)
    assert done.stdout, done.stderr.decode()
    return json.loads(done.stdout)["scenarios"]


def broken_in(result: Any) -> set[str]:
    return {row["name"] for row in result["invariants"] if not row["held"]}


def broken(*arguments: str) -> set[str]:
    (result,) = results(*arguments)
    return broken_in(result)
