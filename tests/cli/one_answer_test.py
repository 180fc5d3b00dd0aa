"""The answer to a question with --fault, and its end."""

import json
import re
import shlex

import pytest

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
DEAD = "--rate 2/s --fault 'crash brokers at 10s'"
RANGE = "--rate 2/s --seeds 1:3"


def lines_of(line):
    return PLACE.run(*shlex.split(line)).out.splitlines()


@pytest.mark.long
def test_later_end():
    """Without an end, a limit is decided later"""
    for limit in ("--never records_failed", "--expect 'records_failed <= 0'", "--expect 'writes_stopped <= 4m'"):
        ask(PLACE, f"test {DEAD} {limit} --seeds 1:2 --until 60s", 12)
        text = ask(PLACE, f"test {DEAD} {limit} --seeds 1:2", 11)
        ask(PLACE, re.search(r"again: \S+ (.*) 0 passed", text)[1], 11)


def test_later_end_in_formats():
    """Each format reports only the run with the later end"""
    line = f"run {DEAD} --never records_failed"
    same([run["exit"] for run in ask_json(PLACE, f"{line} --seeds 1:2")["runs"]], [11, 11])
    same([json.loads(run)["exit"] for run in lines_of(f"{line} --seeds 1:2 --format jsonl")], [11, 11])
    times = [json.loads(event)["t_us"] for event in lines_of(f"{line} --trace -")]
    assert times == sorted(times)
    assert times[-1] > 130e6


def test_end_of_a_file():
    """The end in a file is the user's"""
    cluster = {"topics": {"t": {"partitions": [[1]]}}}
    scenario = {"cluster": cluster, "clients": [{"producer": "p1"}], "faults": [{"at": "10s", "crash": "b1"}]}
    for end, code in (({"until": "60s"}, 12), ({}, 11)):
        PLACE.write("dead.json", json.dumps({**scenario, **end}))
        ask(PLACE, "run dead.json --never records_failed", code)


def test_named_guard():
    """A guard with a name and a start is undecided like a plain one, and ignores earlier losses"""
    guard = json.dumps({"name": "no-failures", "never": "records_failed", "after": "5s"})
    ask(PLACE, f"run {DEAD} --until 30s --expect '{guard}'", 12)
    for acks in "01":
        zombie = f"--rate 2/s --acks {acks} --fault 'cut b1 from brokers,controllers at 10s for 15s'"
        for start, code in (("5s", 11), ("50s", 0)):
            guard = json.dumps({"name": "no-loss", "never": "record_lost", "after": start})
            ask(PLACE, f"run {zombie} --expect '{guard}' --expect 'records_lost >= 0'", code)


def test_order():
    """A run and a range give the assumptions, the harm, its cause and each limit; a test begins with its table"""
    parts = ["Kafka 3.9, KRaft, 3 brokers, 3 partitions", "3 replicas, acks=all", "stopped for", "the crash of b1"]
    parts += ["BROKEN expected writes_stopped <= 1 s", "held expected records_lost == 0;"]
    limits = "--expect 'writes_stopped <= 1s' --expect 'records_lost == 0'"
    for command, after in (("run --seed 1", "FAULT"), ("run --seeds 1:3", "FAIL")):
        text = ask(PLACE, f"{command} --rate 2/s --fault 'crash b1' {limits}", 11)
        places = [text.index(part) for part in [*parts, after]]
        same(places, sorted(places))
    text = ask(PLACE, f"test --seeds 1:3 --rate 2/s --fault 'crash b1' {limits}", 11)
    rows = ["FAIL crash b1", "median worst limit", "BROKEN writes_stopped", "held records_lost 0 0 == 0", "no_leader"]
    places = [text.index(part) for part in [*rows, "because of the crash of b1", "again:"]]
    same(places, sorted(places))


def test_worst_moment():
    """A limit names its own worst moment, not the first that fails"""
    line = "--rate 2/s --seeds 1:5 --fault 'cut b2 from b1 for 60s' --expect 'writes_stopped <= 1s'"
    worst = ask_json(PLACE, f"run {line}")["scenarios"][0]["harms"]["writes_stopped_us"]
    assert worst["worst_seed"] != 1
    text = ask(PLACE, f"test {line}", 11)
    has(text, f"{worst['worst'] // 1000 / 1000:.3f} s <= 1 s", f"again: ./fencepost run --seed {worst['worst_seed']} ")


def test_ranges_say_what_runs_say():
    """A range names an endless outage, a latency, a total, and the partitions without a leader"""
    offsets = "--consumers 1 --set offsets.topic.replication.factor=1"
    for options, words in [
        ("--fault 'crash b1,b2' --until 85s", "Writes and reads were still stopped when the run ended at 85 s."),
        ("--fault 'delay b2 by 50ms for 60s'", "Writes took 100."),
        ("--replicas 2 --set min.insync.replicas=2 --fault 'rolling_restart brokers'", "s in total (median"),
        (f"{offsets} --fault 'crash coordinator for 40s'", "__consumer_offsets-"),
    ]:
        has(ask(PLACE, f"run -q {RANGE} {options}"), words)


def test_last_line_and_width():
    """Without a limit, the verdict's line says so, and only a command exceeds the width"""
    dead = f"{DEAD} --until 60s"
    for line in (f"run {dead}", f"run -q {dead}", f"run {dead} --seeds 1:2", f"run {RANGE} --fault 'crash b1'"):
        # The verdict may go on in indented lines.
        verdict = re.search(r"^(PASS|2 seeds:) .*(\n  .*)*", "\n".join(lines_of(line)), re.M)[0]
        has(" ".join(verdict.split()), "no limit was set")
    for line in (
        f"test {RANGE} --acks 1 --fault 'cut b1 from brokers,controllers' --never record_lost",
        "test zombie-leader --seeds 1:2 --never record_lost",
        "run zombie-leader --seeds 1:2",
        f"compare {DEAD} --until 12s --vary linger.ms=1,2,3,4,5,6",
    ):
        printed = lines_of(line)
        assert printed
        same([text for text in printed if len(text) > 100 and " --seed " not in text], [])


def test_short_limit():
    """A limit below the threshold of a stop says what it cannot see"""
    line = "run -q --rate 5/s --fault 'pause b1 at 5s for 900ms' --expect 'writes_stopped <= 200ms'"
    has(ask(PLACE, line), "a wait below 1 s does not count")


def test_healthy_again():
    """The return of the preferred leaders does not move the time of recovery"""
    line = "run --brokers 6 --racks 3 --partitions 12 --rate 10/s --fault 'crash rack(b) at 60s for 20s' --until"
    same(*(re.search(r"healthy again at \S+", ask(PLACE, f"{line} {end}"))[0] for end in ("2m", "7m")))


def test_failed_records_are_not_called_safe():
    """An answer with failed records denies only the loss of acknowledged records"""
    has(
        ask(PLACE, f"run {RANGE} --fault 'crash brokers for 150s'", 11),
        "records failed",
        "No acknowledged record was lost.",
    )


def test_why_without_harm():
    """why says so if nothing was harmed"""
    has(ask(PLACE, "why --rate 2/s"), "Nothing was harmed")
    same(ask_json(PLACE, "why --rate 2/s")["remedies"], [])
