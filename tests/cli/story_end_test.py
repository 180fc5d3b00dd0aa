"""A run without a chosen end lasts until its story has ended."""

import json
import re

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
PAUSE = "--rate 2/s --library librdkafka --fault 'pause b1 at 10s'"
WINDOW = "--rate 2/s --seeds 1:3 --library librdkafka --set socket.timeout.ms=100000 --fault 'pause b1'"
DEAD = "--rate 1/s --fault 'crash b1,b2 at 10s'"
# The leader is alone in the ISR when it loses its disk, and leads again only at the preferred election after 300 s.
LATE_LOSS = "--rate 2/s --seed 1 --fault 'cut b1 from b2,b3 at 10s for 80s' --fault 'wipe b1 at 70s for 20s'"
CLUSTER = {"mode": "kraft", "topics": {"t": {"partitions": [[1, 2, 3]]}}}
BOOT_US = 15_000_000


def first_stop(text):
    return re.search(r"Writes[-\w ]*? stopped( in t-0)? for [\d.]+( to [\d.]+)? s", text)[0]


def end_of(run):
    """Returns the second at which a run has ended."""
    return (run["simulated_us"] - BOOT_US) / 1e6


def test_every_command_has_the_length():
    """Without an end, each command gives the length that a long run measures"""
    wanted = first_stop(ask(PLACE, f"run {PAUSE} --until 3m"))
    for command in ("run", "run -q", "test -v --seed 1", "why --no-remedies", "compare --set-b linger.ms=1"):
        text = ask(PLACE, f"{command} {PAUSE}")
        has(text, wanted)
        assert not re.search("never resum|still (stopped|waiting)", text), text
    has(ask(PLACE, f"report {PAUSE} -o -"), wanted)


def test_range():
    """A range has the lengths of the long runs, and its worst run is the longest"""
    wanted = first_stop(ask(PLACE, f"run {WINDOW} --until 4m"))
    for command in ("run", "test -v", "compare --set-b linger.ms=1"):
        has(ask(PLACE, f"{command} {WINDOW}"), wanted)
    longest = wanted.split()[-2]
    has(ask(PLACE, f"run {WINDOW}"), f"for {longest} s from ")


def test_one_run():
    """The run is the one that its end gives as a chosen end, with the counts of a much longer run"""
    question = "--rate 2/s --library librdkafka --set message.timeout.ms=55000 --fault 'pause b1 at 10s'"
    opened = ask_json(PLACE, f"run {question}")
    chosen = ask_json(PLACE, f"run {question} --until {end_of(opened)}s")
    for key in ("fingerprint", "exit", "impact"):
        same(opened[key], chosen[key])
    for run in (opened, ask_json(PLACE, f"run {question} --until 5m")):
        same(run["impact"]["harms"]["records_failed"], 1)
    ask(PLACE, f"test {question} --seed 1 --never records_failed", 11)


def test_late_loss():
    """A loss that follows the faults counts for a limit, and is undecided at an earlier end"""
    lost = ask_json(PLACE, f"run {LATE_LOSS} --until 10m")["impact"]["harms"]["records_lost"]
    assert lost > 0
    for command, found in (("run", f"found: {lost}"), ("test", f"BROKEN records_lost {lost} == 0")):
        has(ask(PLACE, f"{command} {LATE_LOSS} --expect 'records_lost == 0'", 11), found)
    has(ask(PLACE, f"test {LATE_LOSS} --expect 'records_lost == 0' --until 85s", 12), "no leader", "later --until")


def test_long_fault_in_a_file():
    """A file without an end outlasts its faults, however late they strike or end"""
    for fault, least in (({"at": "10s", "for": "200s"}, 240), ({"at": "100s"}, 130)):
        scenario = {"cluster": CLUSTER, "clients": [{"producer": "p1"}], "faults": [{"crash": "b1", **fault}]}
        PLACE.write("late.json", json.dumps(scenario))
        run = ask_json(PLACE, "run late.json")
        same((run["exit"], end_of(run)), (0, least))


def test_late_trigger():
    """A run waits for a fault's trigger, here the preferred election after five minutes"""
    second = {"when": {"fact": "became_leader", "node": "b1"}, "since": "20s", "crash": "b2", "for": "5s"}
    scenario = {"cluster": CLUSTER, "faults": [{"at": "10s", "crash": "b1", "for": "12s"}, second]}
    PLACE.write("trigger.json", json.dumps(scenario))
    run = ask_json(PLACE, "run trigger.json")
    same(run["exit"], 0)
    assert 300 < end_of(run) < 400, end_of(run)
    ask(PLACE, "run trigger.json --until 60s", 12)


def test_short_isr():
    """A short ISR prolongs a run only for a limit on that harm"""
    question = "--rate 1/s --fault 'crash b1 at 10s'"
    same(end_of(ask_json(PLACE, f"run {question}")), 60)
    ask(PLACE, f"run {question} --expect 'under_replicated <= 100s'", 11)


def test_chosen_end():
    """The user's end stays, whether an option or the file gives it"""
    PLACE.write("ends.json", json.dumps({"cluster": CLUSTER, "clients": [{"producer": "p1"}], "until": "60s"}))
    for question in (f"{PAUSE} --until 60s", f"ends.json {PAUSE}"):
        for command in ("run", "test -v --seed 1", "why --no-remedies", "compare --set-b linger.ms=1"):
            has(ask(PLACE, f"{command} {question}"), "still stopped when the run ended at 60 s")


def test_bound():
    """A story that never ends is cut off half an hour after its last fault, and leaves an open limit undecided"""
    allowed = "--expect 'records_failed >= 0' --expect 'reads_stopped >= 0s'"
    text = ask(PLACE, f"run {DEAD} {allowed} --expect 'writes_stopped <= 1h'", 12)
    has(text, "still stopped when the run ended at 1810 s", 'give "crash b1, b2" an end')
    ask(PLACE, f"run {DEAD} {allowed} --expect 'writes_stopped <= 20m'", 11)


def test_new_writes_no_end():
    """`new` saves an end only if the user has given one"""
    for name, options in (("plain", ""), ("asked", "--fault 'crash b1 for 20s'"), ("chosen", "--until 90s")):
        ask(PLACE, f"new {name} {options}")
        same(json.loads(PLACE.read(f"{name}.json")).get("until"), "90s" if name == "chosen" else None)


def test_compare_ranks_lengths():
    """Two stops that both outlast a minute are compared by their whole lengths"""
    has(ask(PLACE, f"compare {PAUSE} --set-b socket.timeout.ms=100000"), "Worse in B: time with stopped writes")
