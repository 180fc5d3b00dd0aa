"""Flushes, failed and hung disks, and log recovery."""

import random

import drawn
from assertions import has, same
from place import Place
from traced import SECOND, library, named, run_traced

PLACE = Place()


def test_flush_messages():
    """After a power loss of all brokers, a log lacks fewer records than flush.messages; with 1, none is lost"""
    losing = []
    for seed in drawn.seeds(2):
        scenario, limit = drawn.cluster(3 * seed), 1 if seed % 2 else random.Random(seed).randint(5, 40)
        scenario["faults"] = [{"at": "7001ms", "power_loss": "brokers", "for": "8s"}]
        key = "flush.messages" if seed % 3 == 1 else "log.flush.interval.messages"
        _, facts = run_traced(PLACE, scenario, "--set", f"{key}={limit}")
        assert all(fact["from"] - fact["to"] < limit for fact in named(facts, "log_lost"))
        if named(facts, "record_lost"):
            losing.append(limit)
    assert min(losing) > 1


def test_flush_ms():
    """flush.ms saves records only with the scheduler's interval, and warns without it"""
    scenario = library("flush-power-loss")
    scenario["cluster"]["topics"]["safe"]["config"] = {"flush.ms": 1000}
    scenario["clients"][0]["start"] = "22s"
    scenario["faults"][0]["at"] = "35s"
    assert named(run_traced(PLACE, scenario)[1], "log_lost", partition="safe-0")
    has(PLACE.run("run", "s.json").err, "Kafka checks flush.ms only once")
    _, facts = run_traced(PLACE, scenario, "--set", "log.flush.scheduler.interval.ms=1000")
    same(named(facts, "log_lost", partition="safe-0"), [])


def test_no_write():
    """A broker appends nothing while its disk is failed or hangs, and each episode blames that fault"""
    for seed in drawn.seeds(4):
        scenario, kind = drawn.cluster(seed), ["fail_disk", "hang_disk"][seed // 2 % 2]
        scenario["clients"][0]["keys"] = 1000
        scenario["faults"] = [{"at": "3s", kind: "b1", "for": "10s"}]
        result, facts = run_traced(PLACE, scenario)
        appends = [fact["t_us"] for fact in named(facts, "records_appended", node="b1")]
        # A request that the broker has already received is still served.
        same((seed, [at for at in appends if 3.1 * SECOND < at < 13 * SECOND]), (seed, []))
        assert max(appends) >= 13 * SECOND
        same(len(named(facts, "halted")), int(kind == "fail_disk"))
        same((seed, {len(one["faults"]) for one in result["impact"]["episodes"]}), (seed, {1}))


def test_recovery():
    """Only an unclean stop costs the recovery, and the last start pays all of it"""
    for mode in ("kraft", "zookeeper"):
        for kind, recoveries in (("crash", 1), ("power_loss", 1), ("stop", 0), ("wipe", 0)):
            scenario = {**library("liveness-probe"), "until": "170s"}
            scenario["faults"] = [{"at": at, kind: "b2", "for": "25s"} for at in ("10s", "60s")]
            _, facts = run_traced(PLACE, scenario, "--mode", mode, "--kafka-version", "3.9")
            same((mode, kind, len(named(facts, "log_recovered"))), (mode, kind, recoveries))
            first = next(fact["t_us"] for fact in named(facts, "records_acknowledged") if fact["t_us"] > 85 * SECOND)
            same((mode, kind, first > 145 * SECOND), (mode, kind, recoveries > 0))


def test_answers():
    """`run` and `why` name the disk"""
    has(PLACE.run("run", "disk-hangs").out, "waiting for the hung disk of b1")
    has(PLACE.run("why", "disk-full").out, "b1     halts")
    has(PLACE.run("why", "liveness-probe").out, "waiting for the log recovery of b2", "from the beginning")
