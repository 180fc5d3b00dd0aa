#!/usr/bin/env python3
"""How .ci/run chooses and schedules its slow checks: `ci_turns_test.py PROGRAM`; speaks TAP."""

import glob
import os
import re
import runpy
import shlex
import subprocess
import sys

import tap
from place import ROOT, Place, source
from tap import has, same

SCRIPT = os.path.join(ROOT, "tests/checks/choose_turn.py")
sys.path.insert(0, os.path.dirname(SCRIPT))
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
        (["tools/wire/fetch.cpp", "tools/wire/fetch.h", "kafka/verdict/kafka_checks.cpp"], {"kafka-bugs"}),
        (["kafka/player/fencepost_player/faults/links.py"], {"kafka-suite"}),
        (["docs/guide/ci.md", "kafka/jvm/README.md"], set(TURNS)),
    ]:
        same({CHOOSER["choose"](paths, number, TURNS) for number in range(100)}, turns)


def repository(*commits):
    """Each commit is a file's name, its text and an hour. Returns a function that runs a command there."""
    tap.need("git")
    place = Place(sys.argv[1])

    def call(*words, **variables):
        env = {**os.environ, "FENCEPOST_BASE": "unknown", **variables}
        return subprocess.run(words, cwd=place.name, env=env, check=False, capture_output=True, text=True).stdout

    call("git", "init")
    for name, text, hour in commits:
        call("git", "add", place.write(name, text))
        commit = ["-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-m", name]
        call("git", *commit, GIT_COMMITTER_DATE=f"2026-01-01T{hour:02}:00:00Z")
    return call


def test_extent_of_change():
    """A branch counts as a whole, and without a base the commits of the last hours count"""
    served = [(f"cli/serve/{name}.cpp", "text", 2) for name in "abc"]
    virtual = [("kafka/jvm/A.java", "text", 8), ("kafka/jvm/B.java", "text", 9), ("tools/wire/a.cpp", "text", 10)]
    call = repository(("README.md", "text", 1), *served, *virtual)
    for base, turn in [("HEAD~6", "drills"), ("HEAD~1", "clients"), ("HEAD", "virtual"), ("unknown", "virtual")]:
        same(call(sys.executable, "-B", SCRIPT, "0", *TURNS, FENCEPOST_BASE=base).strip(), turn)


def test_clang_parses_changes():
    """A changed file that lacks an include fails, even if a later commit follows; an older file is not parsed"""
    tap.need("clang++")
    files = [("old.cpp", "no C++", 1), ("a.h", "Missing one;", 8), ("b.h", "int b();", 9), ("b.cpp", "int b();", 9)]
    printed = repository(*files)(sys.executable, "-B", os.path.join(ROOT, "tests/checks/parse_changes.py"))
    has(printed, "a.h:1:1: error", "1 passed, 1 failed")


def queued_steps(budget, minutes_gone, number):
    """Queues three steps, of which only `broken` fails. Returns the steps that ran, the output and the exit code."""
    script = f"""set -uo pipefail; source .ci/steps; budget={budget} SECONDS={minutes_gone * 60}
        queue "Kafka's bugs" 30 test 'a b' = 'a b'; queue quick 3 true; queue broken 60 false
        run_queue {number}; report"""
    done = subprocess.run(["bash", "-c", script], cwd=ROOT, check=False, capture_output=True, text=True)
    return re.findall(r"^== (.*)", done.stdout, re.M)[:3], done.stdout, done.returncode


def test_steps_that_fit():
    """The commit chooses the first step of a turn, and a failed step fails the run"""
    for number, order in [(3, ["Kafka's bugs", "quick", "broken"]), (5, ["broken", "Kafka's bugs", "quick"])]:
        steps, output, code = queued_steps(55, 20, number)
        same((steps, output.splitlines()[-1], code), (order, "2 passed, 1 failed", 1))


def test_steps_that_do_not_fit():
    """A step that would exceed the budget is named instead of counted, and a shorter step after it still runs"""
    steps, output, code = queued_steps(55, 50, 0)
    left = [f"not run, to stay within 55 minutes: {name}" for name in ("Kafka's bugs", "broken")]
    same((steps, output.splitlines()[-3:], code), (["quick", "summary"], [*left, "1 passed, 0 failed"], 0))


def test_without_budget():
    """Without a budget, every step runs in the written order"""
    same(queued_steps("", 600, 5)[0], ["Kafka's bugs", "quick", "broken"])


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
