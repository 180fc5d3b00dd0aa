"""The checks of markers catch real bugs and planted defects."""

import shlex
from pathlib import Path

from kafka_edits import MARKS_ALL_COMMITTED, NEVER_TIMES_OUT, write_classes
from on_kafka import PLACE, broken, broken_in, results

from assertions import has, same

HERE = Path(__file__).resolve().parent
MATCH, END = "markers-match-decision", "transactions-end"


def with_program(name, program, *arguments):
    source, _, words = program.partition(" ")
    client = f"java -cp {{kafka}} {shlex.quote(str(HERE / 'applications' / source))} {{bootstrap}} {words}"
    (result,) = results(str(HERE / f"scenarios/markers/{name}.json"), "--client", client, *arguments)
    return result


def test_late_marker():
    """KAFKA-19446 breaks an invariant on Kafka 4.1.1 although the program checks nothing, and passes on 4.4.0"""
    program = "EndInTurn.java commit:0 commit:5 abort:10"
    same(broken_in(with_program("late-marker", program)), {MATCH})
    same(with_program("late-marker", program, "--kafka-version", "4.4")["exit"], 0)


def test_skipped_marker():
    """Kafka 4.4.0 sends no marker to a partition without a leader, after a commit or an abort, but 3.9.1 does"""
    for program in ("EndInTurn.java commit:6 abort:0", "EndInTurn.java abort:6 commit:0"):
        same(broken_in(with_program("no-leader", program)), {MATCH})
        same(with_program("no-leader", program, "--kafka-version", "3.9")["exit"], 0)
    same(broken_in(with_program("no-leader", "EndInTurn.java commit:6")), {END})


def test_defects():
    """A broker that takes every marker for a commit, and a coordinator without timeouts, each break an invariant"""
    scenario = str(HERE / "scenarios/markers/producer-dies.json")
    same(results(scenario)[0]["exit"], 0)
    has(broken(scenario, "--classpath", write_classes("4.4", MARKS_ALL_COMMITTED, PLACE.path("commits"))), MATCH)
    same(broken(scenario, "--classpath", write_classes("4.4", NEVER_TIMES_OUT, PLACE.path("patient"))), {END})


def test_lost_markers():
    """A power loss that takes markers and the coordinator's state excuses their transactions, in both versions"""
    for version in ("3.9", "4.4"):
        (result,) = results(str(HERE / "scenarios/markers/power-loss.json"), "--kafka-version", version)
        same((broken_in(result), result["exit"]), (set(), 0))
