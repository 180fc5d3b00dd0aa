"""Faults that strike while a write is in flight."""

import json
import re
import shlex
import statistics

import pytest

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
CRASH = "--rate 1/s --fault 'crash leader(t-0) for 20s'"
NO_LOSS, NO_COPY = "--never record_lost", "--expect 'records_duplicated == 0'"


def test_hazards():
    """acks=1 loses a record and a plain retry duplicates one, in both modes and also with --seeds"""
    for mode in ("kraft", "zookeeper"):
        line = f"test -v {CRASH} --mode {mode} --seeds 1:2"
        has(ask(PLACE, f"{line} --acks 1 {NO_LOSS}", 11), "1 record was lost in a race")
        has(ask(PLACE, f"{line} --set enable.idempotence=false {NO_COPY}", 11), "duplicated in a race")
        has(ask(PLACE, f"{line} {NO_LOSS} {NO_COPY}"), "Tried 3 moments and 2 races")


def test_other_faults():
    """A reset loses the answer to a write with acks=1, and a fault of a controller has no race"""
    ask(PLACE, f"run --rate 1/s --acks 1 --fault 'reset p1 from b1' --seeds 1:2 {NO_COPY}", 11)
    has(ask(PLACE, "run --rate 1/s --fault 'crash c1' --seeds 1:2"), "Tried 2 moments.")


def test_missed_race():
    """A failover that could lose a write leaves "no loss" undecided, and the cure decides it"""
    line = f"test --seeds 1:2 --partitions 1 --until 20s {NO_LOSS} --fault 'isolate b1 at 1s..3s'"
    has(ask(PLACE, f"{line} --acks 1 --rate 1/s", 12), "no run met that race", "use acks=all, or raise --rate")
    ask(PLACE, f"{line} --acks 1 --rate 300/s", 11)
    ask(PLACE, f"{line} --rate 1/s")
    ask(PLACE, f"{line[:-1]} for 2s' --acks 1 --rate 1/s")  # b1 stays the leader


def repeated(text):
    """Runs the printed command of the worst run, and returns its JSON."""
    (command,) = re.findall(r"^ *again: \S+ (.*)", text, re.M)
    return command, ask_json(PLACE, command)


def test_later_changes():
    """A race meets a handover, a reassignment or a fencing, keeps the rate, and repeats with its command"""
    loses, repeats = ("--acks 1", "records_lost"), ("--set enable.idempotence=false", "records_duplicated")
    for mode, fault, (producer, harm) in (
        ("kraft", "restart b1", loses),
        ("kraft", "restart b1", repeats),
        ("zookeeper", "stop b1", loses),
        ("zookeeper", "reassign t-0 to b2 b3", repeats),
        ("kraft", "cut b1 from controllers for 20s", repeats),
    ):
        line = f"test --seeds 1:2 --rate 2/s --mode {mode} --fault '{fault}' --expect '{harm} == 0'"
        ended = PLACE.run(*shlex.split(f"{line} {producer}"))
        same((fault, ended.returncode), (fault, 11))
        command, run = repeated(ended.out)
        has(command, "--rate 2/s", "--shift-writes")
        same((run["exit"], run["impact"]["harms"][harm]), (11, 1))
        has(ask(PLACE, f"{line} -v"), "2 races")  # safe settings


@pytest.mark.long
def test_shifted_race_repeats():
    """The options of a shifted race give its fingerprint, also in a saved file, and why explains that race"""
    line = "--rate 2/s --acks 1 --fault 'rolling_restart brokers' --until 130s"
    found = ask_json(PLACE, f"run {line}")
    race = found["runs"][found["scenarios"][0]["worst_run"]]
    options = shlex.join(race["repeat_options"])
    has(options, "--shift-writes")
    same(ask_json(PLACE, f"run {line} {options}")["fingerprint"], race["fingerprint"])
    ask(PLACE, f"new shifted {line} {shlex.join(race['repeat_options'][2:])}")
    same(ask_json(PLACE, f"run shifted.json --seed {race['seed']}")["fingerprint"], race["fingerprint"])
    has(ask(PLACE, f"why {line}"), options, "was lost", "--acks all")
    has(ask(PLACE, "run --shift-writes soon", 64), "is not a duration")


def test_no_risk():
    """Unsafe settings pass if no fault changes the leader or the connection of the limited records"""
    line = "test --seeds 1:2 --rate 2/s --acks 1"
    ask(PLACE, f"{line} {NO_LOSS} {NO_COPY} --fault 'pause b1 for 2s'")
    ask(PLACE, f"{line} {NO_LOSS} --partitions 1 --fault 'restart b2'")
    ask(PLACE, f"{line} --never 'record_lost partition=t-1' --expect 'records_lost >= 0' --fault 'restart b1'")
    ask(PLACE, f"{line} --never 'record_lost partition=t-0' --fault 'restart b1'", 11)
    ask(PLACE, f"test --rate 2/s --acks 1 {NO_LOSS} --fault 'restart b1 at 10s' --seed 1")  # one moment has no race


def test_harmless_race():
    """A write that a returning leader answers after its successor has taken over is a met race without a duplicate"""
    producer = "--rate 2/s --set enable.idempotence=false --mode zookeeper --partitions 1"
    for fault in ("pause", "isolate"):
        ask(PLACE, f"test --seeds 1:2 {producer} --fault '{fault} b1 for 25s' --until 70s {NO_COPY}")


@pytest.mark.long
def test_other_harms():
    """The rule covers acks=0, retries=0, the order of records, and a consumer's last poll"""
    line = "test --seeds 1:2 --rate 1/s --until 40s"
    ask(PLACE, f"{line} --acks 0 --fault 'reset b1' --expect 'records_lost == 0'", 11)
    plain = f"{line} --set enable.idempotence=false"
    ask(PLACE, f"{plain} --set retries=0 --fault 'reset b1' --expect 'records_failed == 0'", 11)
    order = "--fault 'crash b1' --expect 'records_reordered == 0'"
    has(ask(PLACE, f"{plain} {order}", 12), "can reorder", "raise --rate")
    ask(PLACE, f"{plain} {order} --set max.in.flight.requests.per.connection=1")
    reader = f"{line} --set group.id=g --set enable.auto.commit=false --expect 'records_read_again == 0'"
    has(ask(PLACE, f"{reader} --fault 'crash app for 3s'", 12), "its last poll")
    ask(PLACE, f"{reader} --fault 'pause app for 3s'")


def test_medians():
    """Races count for the worst case, and not for medians"""
    found = ask_json(PLACE, f"run {CRASH} --acks 1")
    [scenario] = found["scenarios"]
    stops = [run["impact"]["harms"]["no_leader_us"] for run in found["runs"] if "race" not in run]
    same((len(stops), len(found["runs"])), (20, 24))
    same(scenario["harms"]["no_leader_us"]["median"], statistics.median_low(stops))
    same((scenario["harms"]["records_lost"]["median"], scenario["harms"]["records_lost"]["worst"]), (0, 1))
    same(found["runs"][scenario["worst_run"]]["race"], "appended but not copied")


def test_seeds_list_a_deciding_race():
    """With --seeds, the JSON has a race only if the race decides the verdict"""
    line = f"run {CRASH} --acks 1 --seeds 1:2"
    same(len(ask_json(PLACE, f"{line} --expect 'records_lost <= 1'")["runs"]), 2)
    same([run["exit"] for run in ask_json(PLACE, f"{line} {NO_LOSS}")["runs"]], [0, 0, 11])


def two_windows():
    topics = {name: {"partitions": [[1, 2, 3]]} for name in "tu"}
    clients = [{"producer": f"p{topic}", "topic": topic, "acks": 1, "rate": "2/s"} for topic in topics]
    clients[1]["start"] = "250ms"
    faults = [{"at": "8s..14s", "crash": "b1"}, {"at": "2s..4s", "pause": "b3", "for": "1s"}]
    scenario = {"cluster": {"mode": "kraft", "topics": topics}, "clients": clients, "faults": faults, "until": "30s"}
    return PLACE.write("two.json", json.dumps(scenario))


def test_commands():
    """The options in the JSON repeat each race of a file with two windows"""
    races = [run for run in ask_json(PLACE, f"run {two_windows()}")["runs"] if "race" in run]
    same(len(races), 6)
    for race in races:
        same(ask_json(PLACE, "run two.json " + shlex.join(race["repeat_options"]))["fingerprint"], race["fingerprint"])
    has(ask(PLACE, "run two.json --moment 3s", 64), "one time for each window, and the faults have 2")


def test_printed_race():
    """A race's command is printed only if that race is the worst run"""
    line = "run --rate 10/s --fault 'crash leader(t-0)' --acks 1 --expect 'records_lost <= 1'"
    (command,) = re.findall(r"^race \(appended but not copied\): \S+ (.*)", PLACE.run(*shlex.split(line)).out, re.M)
    assert ask_json(PLACE, command)["impact"]["harms"]["records_lost"] > 0
    assert "race (" not in ask(PLACE, "run --rate 10/s --fault 'cut b2 from b1 for 60s'")


def test_guards_aim():
    """A guard on one producer gets a race with a write of that producer"""
    for producer in ("pt", "pu"):
        ask(PLACE, f"test {two_windows()} --seeds 1:2 --never 'record_lost producer={producer}'", 11)


def test_why_and_compare():
    """why explains the race and cures it, and compare holds it against acks=1"""
    has(ask(PLACE, f"why {CRASH} --acks 1"), "the worst of 21 moments and 3 races", "was lost", "--acks all")
    has(ask(PLACE, f"why {CRASH} --set enable.idempotence=false {NO_COPY} --no-remedies"), "was duplicated")
    has(ask(PLACE, f"compare -q {CRASH} --set-b acks=1 --seeds 1:2"), "Worse in B: records lost in a race")
    isolated = "--acks 1 --partitions 1 --seeds 1:2 --until 20s --fault 'isolate b1 at 1s..3s'"
    found = ask_json(PLACE, f"compare {isolated} --vary rate=100/s,1/s")["comparisons"][0]
    same(["lost in a race" in side["headline"] for side in found["modes"]], [True, False])
    assert "records_lost" not in found["conclusions"][0]["better"]  # its race has only missed
