"""The invariants of groups against the ledger's counts.

The invariants read the checker's history, and the ledger counts records by itself."""

import json

from assertions import has, same
from place import Place, source

PLACE = Place()
GROUP = json.loads(source("tests/random/handovers.json"))
COORDINATOR_MOVES = {"at": "30s", "stop": "b1", "for": "5s"}


def outcome(faults, *options):
    file = PLACE.write("group.json", json.dumps({**GROUP, "faults": faults}))
    result = json.loads(PLACE.run("run", file, "--format", "json", *options).out)
    return [row["name"] for row in result["invariants"] if not row["held"]], result["impact"]["harms"]


def check(defect, invariant, harm, *faults):
    broken, sound = outcome(faults)
    same(broken, [])
    broken, planted = outcome(faults, "--defect", defect)
    has(broken, invariant)
    assert planted[harm] > 2 * sound[harm], (defect, planted[harm], sound[harm])


def test_skipped():
    """A defect that makes the ledger count skipped records breaks an invariant"""
    restart = {"at": "30s", "stop": ["r1", "r2", "r3"], "for": "9s"}
    check("commit-one-ahead", "commit-skips-nothing", "records_skipped", restart)
    check("member-ignores-commits", "resumes-at-commit", "records_skipped", {"at": "30s", "crash": "r3"})


def test_read_again():
    """A defect that makes the ledger count more repeated records breaks an invariant"""
    check("member-revokes-without-commit", "handover-repeats-nothing", "records_read_again")
    check("member-session-not-renewed", "group-settles", "records_read_again")
    check("member-ignores-expulsion", "group-settles", "records_read_again", {"at": "20s", "pause": "r1", "for": "10s"})
    late_crash = {"at": "130s", "crash": "r1"}
    check("member-stops-committing", "commits-progress", "records_read_again", COORDINATOR_MOVES, late_crash)


def test_unread():
    """A defect that makes the ledger count a lasting stop of reads breaks an invariant"""
    crash = {"at": "29s", "crash": "r1"}
    check("loaded-member-never-expires", "group-settles", "reads_stopped_us", crash, COORDINATOR_MOVES)
    text = " ".join(PLACE.run("why", "group.json", "--defect", "loaded-member-never-expires").out.split())
    has(text, "0 running members", "r2 repeats only requests that succeed")


def test_clean_handovers():
    """While members come and leave in good order, the invariants hold and the ledger counts each record once"""
    faults = [{"at": "25s", "stop": "r1", "for": "9s"}, {"at": "47s", "stop": "r3"}]
    for seed in range(1, 6):
        broken, harms = outcome(faults, "--seed", str(seed))
        same((broken, harms["records_skipped"], harms["records_read_again"]), ([], 0, 0))
