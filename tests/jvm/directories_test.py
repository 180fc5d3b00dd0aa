"""Plays the faults of log directories on Kafka, with and without defects."""

from pathlib import Path

from on_kafka import broken, broken_by, recorded, results

from assertions import has, same

CASES = Path(__file__).resolve().with_name("scenarios") / "directories"
LEADS_NOTHING, MOVES_COMPLETE = "failed-directory-leads-nothing", "replica-moves-complete"


def case(name):
    return str(CASES / f"{name}.json")


def test_legal_behaviour():
    """Released Kafka passes with permitted exits, an interrupted move, and failures that it never notices"""
    same([row["repeat"] for row in results(*map(str, sorted(CASES.glob("*.json")))) if row["exit"] != 0], [])


def test_repeatable():
    """The paths of several directories do not change a fingerprint"""
    first, second = (recorded("directory-fails")["virtual"]["fingerprint"] for _ in range(2))
    same(first, second)


def test_ignored_failure():
    """A controller that ignores a failed directory, and a broker that does not report one, leave the leader there"""
    has(broken_by("ignores-failed-directory"), LEADS_NOTHING)
    has(broken_by("hides-failed-directory"), LEADS_NOTHING)


def test_unreported_directory():
    """Kafka 4.4 never reports the directory of a replica that a reassignment has added"""
    same(broken(str(CASES.with_name("known") / "added-replica-in-failed-directory.json")), {LEADS_NOTHING})


def test_needless_exit():
    """A broker must not halt while it has a working directory"""
    same(broken_by("halts-needlessly"), {"nothing-impossible"})


def test_endless_move():
    """A future replica that is never promoted breaks the move"""
    same(broken_by("never-promotes"), {MOVES_COMPLETE})


def test_early_promotion():
    """A future replica that is promoted before it has caught up loses records, without an excuse"""
    has(broken_by("promotes-early"), "acked-record-not-lost")
