#!/usr/bin/env python3
"""How .ci/run chooses its slow checks: `ci_turns_test.py PROGRAM`; speaks TAP."""

import glob
import os
import re
import runpy
import shlex
import subprocess
import sys

import tap
from place import ROOT, Place, source
from tap import same

SCRIPT = os.path.join(ROOT, "tests/checks/choose_turn.py")
CHOOSER = runpy.run_path(SCRIPT)
TURNS = shlex.split(re.search(r"^turns=\((.*?)\)", source(".ci/run"), re.M | re.S)[1])


def test_table():
    """Each listed check has a turn, and each listed path exists"""
    same(set(CHOOSER["COVERED"]) - set(" ".join(TURNS).split()), set())
    starts = [start for starts in CHOOSER["COVERED"].values() for start in starts]
    same([start for start in starts if not glob.glob(start + "*", root_dir=ROOT)], [])


def test_paths_before_hash():
    """The paths decide with any hash, and the hash reaches every turn if they do not"""
    for paths, turns in [
        (["cli/serve/live_session.cpp", "README.md", "tests/linting/tidied.txt"], {"drills"}),
        (["tools/wire/drill.cpp", "tools/wire/drill.h", "tools/wire/fetch.cpp"], {"drills"}),
        (["tools/wire/fetch.cpp", "kafka/jvm/A.java"], {"clients", "virtual"}),
        (["docs/guide/ci.md", "kafka/jvm/README.md"], set(TURNS)),
    ]:
        same({CHOOSER["choose"](paths, number, TURNS) for number in range(100)}, turns)


def test_extent_of_change():
    """A branch counts as a whole, and without a base only the last commit counts"""
    tap.need("git")
    place = Place(sys.argv[1])

    def call(*words, base=""):
        env = {**os.environ, "FENCEPOST_BASE": base}
        return subprocess.run(words, cwd=place.name, env=env, check=True, capture_output=True, text=True).stdout

    call("git", "init")
    for name in ("README.md", "cli/serve/a.cpp", "cli/serve/b.cpp", "kafka/jvm/A.java"):
        call("git", "add", place.write(name, "text"))
        call("git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-m", name)
    for base, turn in [("HEAD~3", "drills"), ("HEAD", "virtual"), ("unknown", "virtual")]:
        same(call(sys.executable, SCRIPT, "0", *TURNS, base=base).strip(), turn)


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
