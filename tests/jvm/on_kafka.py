"""Calls `test --on-kafka` and `find --on-kafka` for the tests of this folder."""

import json
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from caught_defects import CAUGHT
from unshrunk_search import search_unshrunk

from place import Place

PLACE = Place()


def results(*arguments: str) -> Any:
    command = [PLACE.program, "test", "--on-kafka", "--format", "json", *arguments]
    done = subprocess.run(command, cwd=PLACE.name, capture_output=True, check=False)
    assert done.stdout, done.stderr.decode()
    return json.loads(done.stdout)["scenarios"]


def printed(verb: str, *arguments: str) -> tuple[int, str]:
    """Returns the exit code, and all output with single spaces."""
    command = [PLACE.program, verb, "--on-kafka", *arguments]
    done = subprocess.run(command, cwd=PLACE.name, capture_output=True, text=True, check=False)
    return done.returncode, " ".join((done.stdout + done.stderr).split())


def recorded(*arguments: str) -> Any:
    """Returns the recording of a play that passes."""
    with tempfile.TemporaryDirectory() as folder:
        code, output = printed("run", "--out", folder, *arguments)
        assert code == 0, output
        (path,) = Path(folder).glob("*/recording.json")
        recording = json.loads(path.read_text())
    assert recording["virtual"]["fingerprint"]
    return recording


def broken_in(result: Any) -> set[str]:
    return {row["name"] for row in result["invariants"] if not row["held"]}


def broken(*arguments: str) -> set[str]:
    (result,) = results(*arguments)
    return broken_in(result)


def with_defect(name: str) -> Any:
    """Returns the result of the scenario that catches that defect."""
    defect = CAUGHT[name]
    (result,) = results(str(defect.file), "--classpath", defect.write_classes(PLACE.path(name)))
    return result


def broken_by(name: str) -> set[str]:
    return broken_in(with_defect(name))


def first_play(arguments: list[str]) -> Any:
    """Returns the record of a search of one play. A finding stays as it was played."""
    with tempfile.TemporaryDirectory() as folder:
        command = [PLACE.program, "find", "--on-kafka", "--runs", "1", "--shard", "1/1", "--out", folder, *arguments]
        _, messages = search_unshrunk(command)
        records = list(Path(folder).glob("*.campaign"))
        assert records, messages
        return json.loads(records[0].read_text())
