"""`test` moves faults with exact times, and a pass is short."""

import json
import re
import shlex

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
CRASH = "--rate 5/s --fault 'crash b1 at 10s for 20s'"
# The crash costs 7.2 s at its written time, and up to 9.2 s at others.
TIGHT = "--expect 'writes_stopped <= 8s'"


def scenario_file(**members):
    scenario = {
        "cluster": {"mode": "kraft", "topics": {"t": {"partitions": [[1, 2, 3]]}}},
        "clients": [{"producer": "p1", "rate": "5/s"}],
        "faults": [{"at": "10s", "crash": "b1", "for": "20s"}],
        **members,
    }
    return PLACE.write("story.json", json.dumps(scenario))


def lines_of(line):
    ended = PLACE.run(*shlex.split(line))
    same(ended.returncode, 0)
    return (ended.out + ended.err).splitlines()


def test_limit_holds_at_every_moment():
    """A limit that holds only at the written time fails `test`, whose command repeats the failure"""
    has(ask(PLACE, f"run {CRASH} {TIGHT}"), "one moment")
    for seeds in ("", "--seeds 1:8"):
        text = ask(PLACE, f"test {CRASH} {TIGHT} {seeds}", 11)
        found = "found: " + re.search(r"([\d.]+ s) <= ", text)[1]
        has(ask(PLACE, re.search(r"again: \S+ (.*) 0 passed", text)[1], 11), found)


def test_written_time_is_tried():
    """A limit that breaks only at the written time fails"""
    written = ask_json(PLACE, f"run {CRASH}")["impact"]["harms"]["writes_stopped_us"]
    ask(PLACE, f"test {CRASH} --seeds 1:2 --expect 'writes_stopped > {written // 1000 + 1}ms'", 11)


def test_race():
    """A crash with a time meets a write in flight, and the loss fails without a limit"""
    ask(PLACE, f"run {CRASH} --acks 1")
    has(ask(PLACE, f"test {CRASH} --acks 1", 11), "LOST ", "--moment")


def test_what_keeps_its_times():
    """Nothing moves with --seed, --moment, or a seed in the file"""
    limit = ["writes_stopped <= 8.5s"]
    ask(PLACE, f"test {scenario_file(expect=limit)}", 11)
    for question in (f"{CRASH} {TIGHT} --seed 1", f"{CRASH} {TIGHT} --moment 10s", scenario_file(expect=limit, seed=1)):
        text = ask(PLACE, f"test {question}")
        has(text, "one moment")
        assert "moments" not in text, text
    assert "moments" not in ask(PLACE, "test story.json --seeds 1:3 --expect 'records_lost == 0' -v")


def test_other_expectations():
    """An expectation about a time is judged at the written times, and only there"""
    elected = {"fact": "became_leader", "node": "b2", "after": "17s", "before": "17.5s"}
    story = scenario_file(expect=[elected, "writes_stopped <= 10s"])
    has(ask(PLACE, f"test -v {story}"), "2 of 2 expectations", "moments")
    ask(PLACE, f"test {scenario_file(expect=[{**elected, 'node': 'b3'}, 'writes_stopped <= 10s'])}", 11)


def test_schedule_moves_whole():
    """Later faults, later clients and a chosen end keep their distance to the first fault"""
    clients = [{"producer": "p1", "rate": "5/s"}, {"producer": "late", "rate": "5/s", "start": "25s"}]
    faults = [{"at": "10s", "crash": "b1", "for": "20s"}, {"at": "40s", "stop": "b3"}]
    story = scenario_file(clients=clients, faults=faults, until="50s")
    written, moved = (ask_json(PLACE, f"run {story} {moment}") for moment in ("", "--moment 13s"))
    same([fault["t_us"] / 1e6 for fault in moved["faults"] if fault["kind"] != "create_topic"], [13, 33, 43])
    same(moved["simulated_us"], written["simulated_us"] + 3_000_000)
    early, late = (one["sent"] for one in written["producers"])
    same([one["sent"] for one in moved["producers"]], [early + 15, late])


def test_short_pass():
    """A pass names the release, and takes at most three lines with -q"""
    for question in (f"{CRASH} --expect 'writes_stopped <= 10s'", f"{CRASH} --seed 1 --acks 1", scenario_file()):
        short, quiet = lines_of(f"test {question}"), lines_of(f"test -q {question}")
        assert len(short) <= 8, short
        assert len(quiet) <= 3, quiet
        has(quiet[0], "PASS", "Kafka 3.9")
    has(lines_of(f"test -q {CRASH}")[0], "no limit was set", "stopped for")
    has(lines_of(f"test -q {CRASH} --seed 1 --kafka-version 4.1")[0], "Kafka 4.1")
