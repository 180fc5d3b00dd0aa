"""Shortcuts and the budget change no answer silently."""

import json
import re
import shlex

import pytest

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
CRASH = "--fault 'crash b2 for 20s'"
SAMPLE = "on a sample of the cluster"


def many_topics(name, odd=None, **cluster):
    """Writes a cluster with 40 equal producers, whose last one is slow and gets `odd`."""
    clients = [{"producer": f"p{i}", "topic": f"t{i}", "rate": 8, "keys": 100} for i in range(40)]
    clients[-1] |= {"rate": 4} | (odd or {})
    topics = {f"t{i}": {"partitions": 4, "replicas": 3} for i in range(40)}
    cluster = {"mode": "kraft", "brokers": 4, "config": {"min.insync.replicas": 2}, "topics": topics} | cluster
    PLACE.write(name, json.dumps({"cluster": cluster, "clients": clients, "until": "70s"}))
    return name


def found(text):
    return float(re.search(r"(?:found: |(?:BROKEN|held) \w+ (?:about )?[\d.]+ s )([\d.]+) s", text)[1])


def events_in(text):
    return int(re.search(r"([\d,]+) events in", text)[1].replace(",", ""))


def test_after_heartbeat():
    """A limit that holds at 20 seeds breaks just after a heartbeat"""
    line = "--rate 1/s --mode zookeeper --fault 'crash b1'"
    runs = ask_json(PLACE, f"run {line}")["runs"]
    outage = {one.get("race", ""): 0 for one in runs}
    for one in runs:
        outage[one.get("race", "")] = max(outage[one.get("race", "")], one["impact"]["harms"]["no_leader_us"])
    assert outage["just after a heartbeat"] > outage[""], outage
    has(ask(PLACE, f"test {line} --expect 'no_leader <= {outage[''] // 1000 + 1}ms'", 11), "22 of 23 runs passed")


def test_after_isr_check():
    """An aimed cut makes the leader wait for one and a half times replica.lag.time.max.ms"""
    line = "run --rate 20/s --partitions 1 --set replica.lag.time.max.ms=10000 --fault 'cut b1 from b2 for 20s'"
    (aimed,) = (one for one in ask_json(PLACE, line)["runs"] if one.get("race") == "just after a check of the ISR")
    assert 14_800_000 < aimed["impact"]["harms"]["writes_stopped_us"] < 15_200_000, aimed["impact"]["harms"]


def test_trials():
    """Runs that end early have the stops of the whole runs, at a fraction of their events"""
    line = f"test --rate 10/s {CRASH} --until 4m -v"
    short, whole = (ask(PLACE, f"{line} {more}") for more in ("", "--seeds 1:20"))
    same(*(re.search(r"Writes.*? was lost", text)[0] for text in (short, whole)))
    events = [events_in(short), events_in(whole)]
    assert events[0] * 3 < events[1], events


@pytest.mark.long
def test_preferred_election():
    """A run does not end before the preferred election that the whole run has"""
    line = "test --rate 2/s --partitions 1 --acks 1 --fault 'crash b1 for 20s' --until 20m -v"
    short, whole = (ask(PLACE, f"{line} {more}", 11) for more in ("", "--seeds 1:20"))
    events = [events_in(short), events_in(whole)]
    assert events[1] / 4 < events[0] < events[1] / 2, events


def test_worst_case_is_real():
    """The worst case of a sampled cluster repeats on the whole one, with any number of threads"""
    line = f"test {many_topics('equal.json')} {CRASH} --expect 'writes_stopped <= 5s'"
    text = ask(PLACE, f"{line} -j1", 11)
    has(text, SAMPLE)
    same(ask(PLACE, f"{line} -j3", 11), text)
    again = re.search(r"again: \S+ (.*) 0 passed", text)[1]
    same(found(ask(PLACE, again, 11)), found(text))


def test_brokers_that_fail_together():
    """A range counts the partitions of all brokers that fail together"""
    line = "run --brokers 6 --racks 3 --partitions 12 --rate 10/s --fault 'crash rack(b) for 20s'"
    has(ask(PLACE, line), "unavailable in 4 of 12 partitions")


def test_odd_client():
    """The sample keeps the one client whose settings differ"""
    file = many_topics("odd.json", {"config": {"retry.backoff.ms": 15_000, "retry.backoff.max.ms": 15_000}})
    text = ask(PLACE, f"test {file} {CRASH}")
    has(text, SAMPLE)
    # Without that client, the sample would be far off, and every moment would have to run on the whole cluster.
    assert int(re.search(r"and (\d+) runs? on all", text)[1]) < 10, text
    assert float(re.search(r"writes_stopped about [\d.]+ s ([\d.]+) s", text)[1]) > 15, text


@pytest.mark.long
def test_near_limit():
    """A pass needs every moment that is near the limit"""
    line = f"test {many_topics('equal.json')} {CRASH} --expect"
    has(ask(PLACE, f"{line} 'writes_stopped <= 30s'"), SAMPLE)
    worst = ask_json(PLACE, f"{line} 'writes_stopped <= 30s' --seeds 1:20")["scenarios"][0]["harms"][
        "writes_stopped_us"
    ]
    limit = worst["worst"] // 1000
    near = ask(PLACE, f"{line} 'writes_stopped <= {limit + 1}ms'")
    same(found(near), limit / 1000)
    assert int(re.search(r"of (\d+) runs passed", near)[1]) > 10, near
    ask(PLACE, f"{line} 'writes_stopped <= {limit - 1}ms'", 11)


@pytest.mark.long
def test_never_thinned():
    """Records, latency, bandwidth and the luck of a client are judged on the whole cluster"""
    equal = many_topics("equal.json")
    for line in (
        f"{equal} {CRASH} --expect 'records_failed <= 0'",
        f"{equal} {CRASH} --expect 'write_p99 <= 20s'",
        f"{equal} {CRASH} --no-budget",
        f"{equal} --fault 'pause b2 for 5s'",
        f"{equal} --fault 'delay b2 by 50ms for 5s'",
        f"{many_topics('weak.json', {'acks': 1})} {CRASH}",
        f"{many_topics('narrow.json', network='100MB/s')} {CRASH}",
    ):
        text = PLACE.run("test", *shlex.split(line)).out
        assert re.search(r"of 2\d runs passed", text), text
        assert "sample" not in text, text


@pytest.mark.long
def test_remedy_is_real():
    """A remedy that a sample has ranked has the figure of the whole cluster"""
    question = f"{many_topics('equal.json')} --fault 'crash b2 at 10s for 20s'"
    has(ask(PLACE, f"why {question}"), "ranked on a sample of the cluster, at 8 moments")
    remedy = ask_json(PLACE, f"why {question}")["remedies"][0]
    cured = ask_json(PLACE, f"run {question} {shlex.join(remedy['options'])}")
    same(remedy["after"], cured["impact"]["harms"][remedy["harm"]])


@pytest.mark.long
def test_budget():
    """An answer names the proofs that it has skipped, and --no-budget runs them"""
    faults = [f"delay b3 by {i}ms at {i}s for 200s" for i in range(1, 13)] + ["crash b2 at 150s for 20s"]
    line = "run --rate 700/s --until 175s " + " ".join(f"--fault '{fault}'" for fault in faults)
    has(ask(PLACE, line), "some causes are unproven", "--no-budget")
    proven = ask(PLACE, f"{line} --no-budget")
    has(proven, "because of the crash of b2")
    assert "unproven" not in proven, proven
