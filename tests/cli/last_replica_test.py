"""An outage without a leader gets its true reason."""

import random

import pytest

from asking import ask, ask_json
from assertions import has, same
from drawn import seeds
from place import Place

PLACE = Place()
SMALL = "--rate 5/s --partitions 1"
LAST_DIES = f"{SMALL} --acks 1 --fault 'stop b2,b3 at 10s for 40s' --fault 'crash b1 at 30s' --until 90s"
STEP = 250_000  # between two looks at a run


def test_last_in_sync_replica():
    """`run` and `why` name the last member of the ISR and what bars the others, in both modes"""
    for mode in ("kraft", "zookeeper"):
        for command in ("run", "why --no-remedies"):
            text = ask(PLACE, f"{command} {LAST_DIES} --mode {mode}")
            has(text, "t-0 waited for its last in-sync replica, b1, which was down.", "unclean elections are off")
            assert "Every broker" not in text, text
    ignored = f"run {LAST_DIES} --kafka-version 3.7 --set unclean.leader.election.enable=true"
    has(ask(PLACE, ignored), "this release ignores unclean.leader.election.enable")


def test_other_absences():
    """The reason names each eligible leader replica, and says what keeps a broker away"""
    stops = "--fault 'stop b3 at 5s for 40s' --fault 'stop b2 at 10s' --fault 'stop b1 at 15s' --until 70s"
    has(ask(PLACE, f"run {SMALL} --kafka-version 4.1 {stops}"), "eligible leader replicas, b1 and b2, which were down")
    alone = f"run {SMALL} --set min.insync.replicas=1 --fault 'stop b2,b3 at 10s for 25s' --until 70s --fault"
    has(ask(PLACE, f"{alone} 'pause b1 at 20s'"), "b1, which was paused")
    has(ask(PLACE, f"{alone} 'isolate b1 at 20s'"), "b1, which was cut off from the controller")
    assert "waited for its last" not in ask(PLACE, f"run {SMALL} --fault 'crash b1 at 10s'")


def test_new_disk():
    """`why` explains the outage behind a new disk, although the lost records are the worse harm"""
    faults = "--fault 'stop b2,b3 at 10s for 20s' --fault 'wipe b1 at 20s for 20s' --until 70s"
    text = ask(PLACE, f"why --no-remedies {SMALL} --set min.insync.replicas=1 {faults}")
    has(text, "were lost", "b1, returned with a new disk", "KIP-858", "unclean elections are off")


def test_all_brokers():
    """A stop of all brokers is no wait for min.insync.replicas, although the metadata keeps a leader"""
    line = "why --no-remedies --rate 5/s --mode zookeeper --fault 'stop brokers at 10s for 100s'"
    has(ask(PLACE, line), "Every broker was down.")
    # The last broker leads on while its controlled shutdown fails.
    phases = ask_json(PLACE, line)["episode"]["phases"]
    waits = [one for one in phases if one["kind"] == "isr_growth"]
    same([one for one in waits if one["until_us"] > 25_000_000 and one["from_us"] < 110_000_000], [])


def drawn_outages(seed):
    draw = random.Random(f"leaderless {seed}")
    cluster = draw.choice(["--mode zookeeper", "--kafka-version 3.9", "--kafka-version 4.4", "--combined"])
    line = f"{cluster} --rate 2/s --partitions {draw.choice('13')} --acks {draw.choice(['1', 'all'])} --until 120s"
    at = 10
    for broker in draw.sample(["b1", "b2", "b3"], draw.choice([2, 3, 3])):
        lasts = draw.choice(["", " for 25s", " for 40s", " for 70s"])
        line += f" --fault '{draw.choice(['crash', 'stop', 'power_loss'])} {broker} at {at}s{lasts}'"
        at += draw.choice([0, 3, 25])
    return line


def dead_at(run, time):
    """Returns the brokers without a process, from the list of faults and the brokers' own last words."""
    changes = [(one["t_us"], one["node"], True) for one in run["facts"] if one["fact"] == "stopped"]
    for fault in run["faults"]:
        if fault["undo"] or fault["kind"] in ("crash", "power_loss"):
            changes += [(fault["t_us"], broker, not fault["undo"]) for broker in fault["who"]]
    # A broker that exits late starts again at the same instant, and the sort keeps that order.
    last = {broker: is_dead for at, broker, is_dead in sorted(changes, key=lambda one: one[0]) if at <= time}
    return {broker for broker, is_dead in last.items() if is_dead}


def states_at(run, time):
    return {one["partition"]: one for one in run["facts"] if one["fact"] == "partition_state" and one["t_us"] <= time}


@pytest.mark.parametrize("count", [3, pytest.param(24, marks=pytest.mark.long)])
def test_minimum_needs_leader(count):
    """In drawn outages, a wait for min.insync.replicas has a living leader, and a reason is true of its episode"""
    looks = named = 0
    for seed in seeds(count):
        line = drawn_outages(seed)
        run = ask_json(PLACE, f"run {line}")
        for episode in run["impact"]["episodes"]:
            for phase in (one for one in episode["phases"] if one["kind"] == "isr_growth"):
                for time in range(phase["from_us"] + STEP // 2, phase["until_us"], STEP):
                    states = states_at(run, time)
                    leaders = {states[partition]["leader"] for partition in episode["partitions"]}
                    assert leaders - dead_at(run, time) - {"none"}, (line, episode["kind"], time)
                    looks += 1
            times = range(episode["from_us"], episode["until_us"], STEP * 2)
            for reason in episode["reasons"]:
                if reason["kind"] == "no_broker":
                    assert 4 * sum(len(dead_at(run, time)) == 3 for time in times) >= 3 * len(times), line
                    assert episode["ended"] or len(dead_at(run, episode["until_us"] - 1)) == 3, line
                if reason["kind"] == "last_in_sync_replica":
                    members = (set(states_at(run, time)[reason["partition"]]["isr"].split()) for time in times)
                    same((line, any(reason["node"] in isr for isr in members)), (line, True))
                    named += 1
    assert looks > 500 * count // 24
    assert named > 5 * count // 24
