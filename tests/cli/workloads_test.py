"""Producers with keys and real rates, on drawn clusters."""

import collections
import itertools
import json
import re

import pytest

import drawn
from assertions import same
from place import Place

PLACE = Place()
ONE_PARTITION = {"mode": "kraft", "version": "3.9", "topics": {"t": {"partitions": [[1, 2, 3]]}}}


def run(scenario, *options):
    ended = PLACE.run("run", PLACE.write("s.json", json.dumps(scenario)), "--format", "jsonl", *options)
    assert ended.out, ended.err
    return [json.loads(line) for line in ended.out.splitlines()]


def traced(scenario, pattern):
    """Returns the result, and the facts whose names match the pattern."""
    (result,) = run(scenario, "--trace", "trace.jsonl")
    wanted = re.compile(f'"fact":"({pattern})"')
    return result, [json.loads(line) for line in PLACE.read("trace.jsonl").splitlines() if wanted.search(line)]


def partition_of(key, partitions):
    """MurmurHash2 with Kafka's seed, for keys of at most three bytes."""
    factor, word = 0x5BD1E995, 0xFFFFFFFF
    mixed = ((0x9747B28C ^ len(key) ^ int.from_bytes(key.encode(), "little")) * factor) & word
    mixed = ((mixed ^ (mixed >> 13)) * factor) & word
    return f"t-{((mixed ^ (mixed >> 15)) & 0x7FFFFFFF) % partitions}"


def values_by_fact(scenario):
    """Returns a function that lists the values of a fact's records. It knows only the scenario's keys."""
    producer, partitions = scenario["clients"][0], scenario["cluster"]["topics"]["t"]["partitions"]
    sent = collections.defaultdict(list)
    for value in range(producer["count"]):
        sent[partition_of(str(value % producer["keys"]), partitions)].append(value)

    def values(fact):
        first = sent[fact["partition"]].index(fact["first_value"])
        return sent[fact["partition"]][first : first + fact["count"]]

    return values


def test_keeps_up():
    """A cluster without faults keeps up with keys, and with every partitioner for records without a key"""
    for seed, has_keys in itertools.product(drawn.seeds(6), [True, False]):
        scenario = {**drawn.cluster(seed), "until": "4s"}
        scenario["clients"][0].update(rate=2000, count=6000)
        if not has_keys:
            del scenario["clients"][0]["keys"]
        (result,) = run(scenario)
        producer, consumer = result["producers"][0], result["consumers"][0]
        same((seed, result["verdict"], producer["acknowledged"], consumer["read"]), (seed, "passed", 6000, 6000))


def check_counts(seed, totals):
    scenario = drawn.with_faults(PLACE, drawn.cluster(seed), spared=["p1", "r"], without=drawn.ERASING, all_end=True)
    result, facts = traced(scenario, "records?_(acknowledged|failed|consumed|lost|duplicated|reordered)")
    values, interval = values_by_fact(scenario), 1_000_000 // scenario["clients"][0]["rate"]
    records, latencies, highest, late, seen = collections.defaultdict(list), [], {}, [], set()
    for fact in facts:
        kind = fact["fact"].split("_")[1]
        records[kind] += values(fact)
        for value in values(fact):
            if kind == "acknowledged":
                latencies.append(fact["t_us"] - value * interval)
            elif kind == "consumed":
                if value not in seen and value < highest.get(fact["partition"], 0):
                    late.append(value)
                highest[fact["partition"]] = max(value, highest.get(fact["partition"], 0))
                seen.add(value)
    producer, consumer = result["producers"][0], result["consumers"][0]
    answered = records["acknowledged"] + records["failed"]
    same((seed, len(set(answered)), len(records["failed"])), (seed, len(answered), producer["failed"]))
    ages = [fact["t_us"] - value * interval for fact in facts if "failed" in fact["fact"] for value in values(fact)]
    ages += [30_000_000 - value * interval for value in set(range(producer["records"])) - set(answered)]
    for name, percent in [("median", 50), ("p99", 99)]:
        counted = latencies if producer[f"{name}_kind"] == "exact" else latencies + ages
        rank = -(-producer["records"] * percent // 100)
        same((seed, name, [producer[f"{name}_us"]]), (seed, name, sorted(counted)[rank - 1 : rank]))
    # The consumer is a witness only if it has read the final logs to their ends.
    if consumer["read"] != consumer["records"] or result["end"]["below_min_isr"] or result["end"]["leaderless"]:
        return
    copies = collections.Counter(records["consumed"]) - collections.Counter(seen)
    witnessed = {"duplicated": list(copies.elements()), "reordered": late, "lost": set(records["acknowledged"]) - seen}
    for harm, found in witnessed.items():
        same((seed, harm, sorted(records[harm]), producer[harm]), (seed, harm, sorted(found), len(found)))
        totals[harm] += len(found)


@pytest.mark.long
def test_counts():
    """Latencies and the lost, duplicated and reordered records equal what the keys and the consumer show"""
    totals = collections.Counter()
    for seed in drawn.seeds(7):
        check_counts(seed, totals)
    same(sorted(+totals), ["duplicated", "lost", "reordered"])


def test_seek():
    """A consumer that starts within a batch gets the value of its first record"""
    scenario = {
        "cluster": {"topics": {"t": {"partitions": 3, "replicas": 3}}},
        "clients": [
            {"producer": "p1", "rate": 100, "count": 60, "keys": 60, "props": {"linger.ms": 1000}},
            {"consumer": "r", "start": "3s", "seek": 5},
        ],
        "until": "5s",
    }
    _, facts = traced(scenario, "records_consumed")
    same(len(facts), 3)
    for fact in facts:
        same(fact["first_value"], [value for value in range(60) if partition_of(str(value), 3) == fact["partition"]][5])


def test_tail():
    """A leader's crash loses and reorders records in some seeds with acks=1, and in no seed with acks=all"""
    for acks, seeds in [(1, "1:150"), ("all", "1:40")]:
        clients = [{"producer": "p1", "acks": acks, "rate": 200, "count": 220}]
        faults = [{"at": "1s", "crash": "b1"}]
        runs = run({"cluster": ONE_PARTITION, "clients": clients, "faults": faults, "until": "15s"}, "--seeds", seeds)
        for harm in ("lost", "reordered"):
            same((harm, {one["producers"][0][harm] > 0 for one in runs}), (harm, {False, acks == 1}))


def test_short_stop():
    """A broker that is started during its shutdown starts when it has exited, unless a crash ends the shutdown"""
    stop, crash = {"at": "1s", "stop": "b1"}, {"at": "1020ms", "crash": "b1"}
    for faults in [[{**stop, "for": "10ms"}], [stop, {"at": "1010ms", "start": "b1"}]]:
        for more, down in [([], 0), ([crash], 1)]:
            (result,) = run({"cluster": ONE_PARTITION, "faults": faults + more, "until": "25s"})
            same((len(result["end"]["down"]), len(result["end"]["under_replicated"])), (down, down))


def test_slow_candidate():
    """A candidate waits for its slow disk in every epoch"""
    faults = [{"at": "1s", "slow_disk": "c3", "by": "5s"}, {"at": "1s", "cut": ["c3", ["c1", "c2"]]}]
    _, facts = traced({"cluster": ONE_PARTITION, "faults": faults, "until": "40s"}, "quorum_role")
    times = [fact["t_us"] for fact in facts if (fact["node"], fact["role"]) == ("c3", "candidate") and fact["t_us"] > 0]
    same((len(times) > 3, min(b - a for a, b in itertools.pairwise(times)) >= 5_000_000), (True, True))
