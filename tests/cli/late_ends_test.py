#!/usr/bin/env python3
"""Stops that outlast the run. `late_ends_test.py PROGRAM`; speaks TAP."""

import json
import re
import sys

import tap
from asking import ask, ask_json
from place import Place
from tap import has, same

PLACE = Place(sys.argv[1])
PAUSE = "--rate 2/s --library librdkafka --fault 'pause b1 at 10s'"
WINDOW = "--rate 2/s --seeds 1:3 --library librdkafka --set socket.timeout.ms=100000 --fault 'pause b1'"
DEAD = "--rate 2/s --fault 'crash b1,b2 at 10s'"
STILL = "still stopped when the run ended at 60 s"


def first_stop(text):
    return re.search(r"Writes[-\w ]*? stopped( in t-0)? for [\d.]+( to [\d.]+)? s", text)[0]


def test_every_command_has_the_length():
    """Without an end, each command gives the length that a long run measures"""
    wanted = first_stop(ask(PLACE, f"run {PAUSE} --until 3m"))
    for command in ("run", "run -q", "test", "why --no-remedies", "compare --set-b linger.ms=1"):
        text = ask(PLACE, f"{command} {PAUSE}")
        has(text, wanted, "The run ended at 60 s")
        assert not re.search("never resum|still (stopped|waiting)", text), text
    has(ask(PLACE, f"report {PAUSE} -o -"), wanted)


def test_range():
    """A range has the lengths of the long runs, and its worst run is the longest"""
    wanted = first_stop(ask(PLACE, f"run {WINDOW} --until 4m"))
    for command in ("run", "test", "compare --set-b linger.ms=1"):
        has(ask(PLACE, f"{command} {WINDOW}"), wanted)
    longest = wanted.split()[-2]
    has(ask(PLACE, f"run {WINDOW}"), f"for {longest} s from ")


def test_chosen_end():
    """The user's end stays, whether an option or the file gives it"""
    cluster = {"mode": "kraft", "topics": {"t": {"partitions": [[1, 2, 3]]}}}
    PLACE.write("ends.json", json.dumps({"cluster": cluster, "clients": [{"producer": "p1"}], "until": "60s"}))
    for question in (f"{PAUSE} --until 60s", f"ends.json {PAUSE}"):
        for command in ("run", "test", "why --no-remedies", "compare --set-b linger.ms=1"):
            text = ask(PLACE, f"{command} {question}")
            has(text, STILL)
            assert "longer run" not in text, text


def test_lasting_stop():
    """A stop that outlasts half an hour has no length"""
    for command in ("run", "why --no-remedies"):
        has(ask(PLACE, f"{command} {DEAD}"), STILL, "had not resumed by 1800.0 s")


def test_only_the_length_is_new():
    """The longer run changes no measure, check or fingerprint"""
    limit = "--expect 'writes_stopped <= 5s'"
    opened, closed = (ask_json(PLACE, f"run {PAUSE} {limit} {end}") for end in ("", "--until 60s"))
    for key in ("fingerprint", "exit", "expectations"):
        same(opened[key], closed[key])
    same(opened["impact"]["harms"], closed["impact"]["harms"])
    stop, whole = (
        next(one for one in run["impact"]["episodes"] if one["kind"] == "writes_stopped")
        for run in (opened, ask_json(PLACE, f"run {PAUSE} --until 3m"))
    )
    same((stop["ended"], stop["resumed_us"]), (False, whole["until_us"]))


def test_later_harm():
    """Records that fail only in the longer run are named with the length"""
    question = "--rate 2/s --library librdkafka --set message.timeout.ms=55000 --fault 'pause b1 at 10s'"
    same(ask_json(PLACE, f"run {question} --until 3m")["impact"]["harms"]["records_failed"], 1)
    has(ask(PLACE, f"run {question}"), "longer run, with 1 record given up")


def test_stop_that_turns_slow():
    """A stop ends with the first progress, although a lasting delay keeps the records late"""
    faults = "--fault 'pause b1 at 30s' --fault 'delay b2 by 2s at 45s'"
    text = ask(PLACE, f"run --mode zookeeper --rate 5/s --acks 1 {faults}")
    has(text, "this length comes from a longer run")
    assert "still stopped" not in text, text


def test_compare_ranks_lengths():
    """Two stops that both outlast the run are compared by their whole lengths"""
    has(ask(PLACE, f"compare {PAUSE} --set-b socket.timeout.ms=100000"), "Worse in B: time with stopped writes")


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
