"""tests/gate in a repository whose program only records its calls."""

import subprocess
from pathlib import Path

from assertions import same
from place import Place, source

PROGRAM = """#!/bin/sh
case "$*" in
  --version) echo "built $(cat "$(dirname "$0")/state")" >>"$CALLS" ;;
  *--baseline*--seed\\ 7) echo compared >>"$CALLS"; exit 11 ;;
  *--seed\\ 7) echo "{\\"code\\": \\"$WARNING\\"}" >"$6"; echo ran >>"$CALLS"; exit "$CODE" ;;
esac
"""


def gate(code, warning, revision="HEAD"):
    place = Place()
    for name, text in (("fencepost", PROGRAM), ("tests/gate", source("tests/gate")), ("state", "old")):
        Path(place.path(place.write(name, text))).chmod(0o755)
    for words in (["init"], ["add", "."], ["-c", "user.name=t", "-c", "user.email=t@invalid", "commit", "-m", "old"]):
        subprocess.run(["git", *words], cwd=place.name, capture_output=True, check=True)
    place.write("state", "new")
    place.program = place.path("tests/gate")
    calls = place.path(place.write("calls", ""))
    ended = place.run(revision, "--seed", "7", env={"CALLS": calls, "CODE": str(code), "WARNING": warning})
    return ended.returncode, place.read("calls").splitlines()


def test_no_build():
    """The revision is not built if nothing was found, or if no baseline can excuse the failure"""
    same(gate(0, ""), (0, ["ran"]))
    same(gate(10, "known-alarm"), (10, ["ran"]))
    same(gate(0, "", "missing"), (64, []))


def test_build():
    """After a hit that may be old, the comparison with the committed revision decides"""
    same(gate(0, "known-alarm"), (11, ["ran", "built old", "compared"]))
    same(gate(10, "no-baseline"), (11, ["ran", "built old", "compared"]))
