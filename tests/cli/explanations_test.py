"""A stated cause survives a rerun, and `why` agrees with `run`."""

import random
import re
import shlex

import pytest

from asking import ask, ask_json
from assertions import has, same
from drawn import seeds
from place import ROOT, Place

PLACE = Place()
QUESTIONS = shlex.quote(f"{ROOT}/tests/cli/questions")
SECOND = 1_000_000


def length(span):
    return span["until_us"] - span["from_us"]


def longest_phase(line, kind):
    episode = max((one for one in ask_json(PLACE, line)["impact"]["episodes"] if one["kind"] == kind), key=length)
    return max(episode["phases"], key=length)


def drawn_outage(seed):
    draw = random.Random(f"outage {seed}")
    mode, deciders = draw.choice([("kraft", "controllers"), ("zookeeper", "zookeeper")])
    one, other = draw.sample(["b1", "b2", "b3"], 2)
    faults = [f"{kind} {one}" for kind in ("crash", "pause", "isolate", "hang_disk")]
    fault = draw.choice([*faults, *(f"cut {one} from {peer}" for peer in (other, deciders, "clients"))])
    cluster = f"--mode {mode} --rate 5/s --partitions {draw.choice('136')}"
    return f"{cluster} --fault '{fault} at 10s for {draw.choice([25, 70])}s'"


def rows_of(text):
    """The rows of a timeline, each on one line."""
    rows = re.findall(r"^ *(-?\d+\.\d{3}  .*(?:\n {10,}[^\s\d].*)*)", text, re.M)
    return [" ".join(row.split()) for row in rows]


def test_one_story():
    """The history of a drawn outage begins at the fault, and each of its rows is a row of the timeline"""
    rows = 0
    for seed in seeds(8):
        line = shlex.split(drawn_outage(seed))
        history = rows_of(PLACE.run("why", "--no-remedies", *line).out)
        timeline = rows_of(PLACE.run("run", "-v", *line).out)
        assert not history or history[0].startswith("10.000 FAULT"), (line, history)
        same([row for row in history if row not in timeline and "The run ends" not in row], [])
        rows += len(history)
    assert rows >= 20


def test_decisions():
    """The history follows the partition whose leader failed, through the fencing, the election and the zombie"""
    why = "why --no-remedies --rate 5/s --fault"
    has(ask(PLACE, f"{why} 'crash leader(t-2) at 10s'"), "happened to t-2", "b3 fenced", "t-2 leader b1")
    has(ask(PLACE, f"{why} 'crash leader(t-2) at 10s' --mode zookeeper"), "session of b3 expired", "t-2 t-0 leader b1")
    has(ask(PLACE, f"{why} 'crash controller at 10s'"), "leads the metadata quorum, epoch")
    cut = ask(PLACE, f"{why} 'cut b1 from controllers at 10s for 60s'")
    has(cut, "b1 fenced", "t-0 leader b2", "still believes that it leads", "p1 gives up waiting for an answer from b1")
    has(ask(PLACE, f"why --no-remedies {QUESTIONS}/heartbeats-cut.json --seed 16"), "b3 b2 b1 fenced", "t-0 no leader")


def test_earlier_end():
    """A run that ends in the middle of a drawn outage names the wait of the whole run"""
    compared = 0
    for seed in seeds(8):
        line = f"run {drawn_outage(seed)}"
        if not any(one["kind"] == "reads_stopped" for one in ask_json(PLACE, line)["impact"]["episodes"]):
            continue
        whole = longest_phase(line, "reads_stopped")
        end = whole["from_us"] + length(whole) * 3 // 4
        episodes = ask_json(PLACE, f"{line} --until {end // 1000}ms")["impact"]["episodes"]
        same([one["phases"][-1]["kind"] for one in episodes if one["kind"] == "reads_stopped"][-1:], [whole["kind"]])
        compared += 1
    assert compared >= 5
    has(ask(PLACE, "run --rate 5/s --fault 'crash b1 at 10s' --until 14s"), "still waiting for the session of b1")


def test_lasting_outage():
    """An outage that never ends keeps its cause"""
    for options, kind in [
        ("--fault 'crash b1,b2 at 10s'", "isr_growth"),
        ("--replicas 1 --fault 'crash b1 at 10s'", "eligible_replica"),
        ("--fault 'crash c1,c2 at 10s' --fault 'crash b1 at 11s'", "quorum_majority"),
        ("--fault 'cut b1 from clients at 10s'", "link_repair"),
        ("--mode zookeeper --fault 'crash zookeeper,b1 at 10s'", "fault_end"),
    ]:
        same(longest_phase(f"run --rate 5/s --until 40s {options}", "writes_stopped")["kind"], kind)


def test_unconfirmed_resource():
    """A saturated network is blamed only if a faster network ends the wait"""
    scenario = """{"cluster": {"mode": "kraft", "network": "2MB/s", %s "topics": {"t": [[1, 2, 3]]}},
                   "clients": [{"producer": "p1", "acks": "all", "rate": "4MB/s"}], "until": "15s"}"""
    PLACE.write("narrow.json", scenario % "")
    has(ask(PLACE, "run narrow.json"), "because of a saturated network")
    # The disk is nearly as slow, so the faster network gains little.
    PLACE.write("both.json", scenario % '"disk": "1100kB/s",')
    assert "because of a saturated network" not in ask(PLACE, "run both.json")


@pytest.mark.long
def test_returning_follower():
    """The wait for a follower outside the ISR names the follower and the lag time, which is the remedy"""
    phase = longest_phase(f"run {QUESTIONS}/quick-refill.json", "writes_stopped")
    same((phase["kind"], phase["node"], phase["setting"]), ("returning_follower", "b3", "replica.lag.time.max.ms"))
    same(ask_json(PLACE, f"why {QUESTIONS}/quick-refill.json")["remedies"][0]["name"], "replica.lag.time.max.ms")


def test_stale_replica():
    """The age of metadata is blamed only if it matters"""
    line = f"run {QUESTIONS}/stale-follower.json --rate 2/s"
    same(longest_phase(line, "reads_stopped")["kind"], "link_repair")
    has(ask(PLACE, line), "KAFKA-14372")
    fixed = f"{line} --kafka-version 3.9 --set metadata.max.age.ms=150000"
    same(longest_phase(fixed, "reads_stopped")["kind"], "metadata_age")
    has(ask(PLACE, fixed), "app its metadata expires")


def test_errors():
    """A client's own timeout is no answer, and an error that it retried was not raised"""
    run = "run --until 55s --fault"
    alone = ask(PLACE, f"{run} 'cut p1 from b1 at 10s for 40s' --brokers 1")
    has(alone, "p1 gave up waiting for an answer (logged as REQUEST_TIMED_OUT).")
    has(ask(PLACE, f"{run} 'cut b2 from b1 at 10s for 40s'"), "was answered with REQUEST_TIMED_OUT for other requests.")
    has(ask(PLACE, f"{run} 'crash b1 at 10s'"), "p1 lost a connection (logged as NETWORK_EXCEPTION).")
    has(ask(PLACE, f"{run} 'crash b1 at 10s' --set retries=0", 11), "raised NETWORK_EXCEPTION")
    has(ask(PLACE, f"{run} 'crash b1,b2 at 10s for 20s'"), "was answered with NOT_LEADER_OR_FOLLOWER")


@pytest.mark.long
def test_innocent_fault():
    """A fault is not blamed for a stop that also comes without it, and the blamed broker is the awaited one"""
    line = "run --rate 5/s --until 60s --fault 'crash b1 at 10s for 20s' --set broker.heartbeat.interval.ms=20000"
    fenced = ask(PLACE, line, 11)
    has(fenced, "broker.heartbeat.interval.ms=20000 is not below broker.session.timeout.ms=9000")
    same(re.findall(r"stopped[^.]* for [\d.]+ s from 21.\d s on, because of the crash", fenced), [])
    both = "--fault 'crash b1 at 10s for 60s' --fault 'crash b2 at 10s for 60s' --brokers 4 --replicas 4"
    has(ask(PLACE, f"why --no-remedies {both}"), "because of the crash of b2.", "waiting for the session of b2")


def test_capped_minimum():
    """A minimum that Kafka caps at the number of replicas can be met"""
    line = "run --rate 5/s --fault 'crash b1 at 10s for 20s' --set min.insync.replicas=4"
    has(ask(PLACE, line), "min.insync.replicas=4 needs all of them")
    has(ask(PLACE, f"{line} --kafka-version 3.5", 11), "cannot meet min.insync.replicas=4")


def test_roles():
    """A paused, unreached or only unlisted holder of a role is not called missing"""
    has(ask(PLACE, "run --rate 5/s --fault 'pause b2 for 5s'"), "A leader was paused in t-1 for 5.0 s.")
    has(ask(PLACE, "run --rate 5/s --fault 'crash b2 at 10s'"), "t-1 had no reachable leader")
    has(ask(PLACE, f"run {QUESTIONS}/heartbeats-cut.json --seed 16"), "No broker could reach the controller for 12.0 s")
    has(ask(PLACE, f"run {QUESTIONS}/quorum-leader-cut.json"), "had no leader in the metadata for 88.2 s")
    both = ask(PLACE, "run --fault 'cut b2 from b1 for 60s' --seed 14")
    has(both, "waiting for b1 to remove b2, and b2 to remove b1, from an ISR")
