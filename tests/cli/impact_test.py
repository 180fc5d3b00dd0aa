"""The conclusions about a run, on drawn scenarios."""

import collections
import functools
import json
import random
import re

import pytest

import drawn
from assertions import same
from drawn import union
from place import Place

PLACE = Place()
SECOND = 1_000_000
FACTS = re.compile('"fact":"records?_(acknowledged|failed|consumed|lost|duplicated|reordered)"')


def ask(command, scenario, *options):
    ended = PLACE.run(command, PLACE.write("s.json", json.dumps(scenario)), *options)
    assert ended.out, ended.err
    return ended.out


def run(scenario, *options):
    return json.loads(ask("run", scenario, "--format", "json", *options))


def scenario_of(seed):
    return drawn.with_faults(PLACE, drawn.cluster(seed))


@functools.cache
def result_of(seed):
    return run(scenario_of(seed))


def periods(result, *kinds):
    return [[one["from_us"], one["until_us"]] for one in result["impact"]["episodes"] if one["kind"] in kinds]


def test_no_fault():
    """A cluster without faults has no episode"""
    for seed in drawn.seeds(4):
        impact = run(drawn.cluster(seed))["impact"]
        same((seed, impact["episodes"], impact["healthy_from_us"]), (seed, [], 0))


def late(facts, interval):
    """Returns the periods in which a record of these facts waited for a second, from the time when it was due."""
    waits = [(fact["first_value"] * interval, fact["t_us"]) for fact in facts]
    return union(wait for wait in waits if wait[1] - wait[0] >= SECOND)


def check_writes(seed, told, outcomes, interval):
    """After a failed record, an outage may also span the pause until the next outcome in the same partition."""
    least, pauses, failed = late(outcomes, interval), [], {}
    for fact in outcomes:
        if fact["partition"] in failed:
            pauses.append([failed.pop(fact["partition"]), fact["t_us"]])
        if fact["fact"] == "records_failed":
            failed[fact["partition"]] = fact["first_value"] * interval
    most = union(least + pauses)
    same((seed, union(told + least), union(told + most)), (seed, told, most))


def test_against_trace():
    """The records, the periods and the series of the impact equal a count from the trace"""
    seen = collections.Counter()
    for seed in drawn.seeds(3):
        scenario = drawn.with_faults(PLACE, drawn.cluster(seed), spared=["p1", "r"])
        scenario["clients"][0]["props"]["linger.ms"] = 0
        scenario["clients"][1]["start"] = "0s"
        scenario["faults"].append({"at": "1s", "cut": ["r", "leader(t-0)"], "for": f"{500 * (1 + seed % 5)}ms"})
        result = run(scenario, "--trace", "trace.jsonl")
        facts = [json.loads(line) for line in PLACE.read("trace.jsonl").splitlines() if FACTS.search(line)]
        for harm in ("lost", "failed", "duplicated", "reordered"):
            counted = sum(fact["count"] for fact in facts if fact["fact"].endswith(harm))
            episodes = [one for one in result["impact"]["episodes"] if one["kind"] == f"records_{harm}"]
            same((seed, harm, sum(one["records"] for one in episodes)), (seed, harm, counted))
            seen["records"] += counted
        producer, series = scenario["clients"][0], result["impact"]["series"]
        interval = SECOND // producer["rate"]
        outcomes = [fact for fact in facts if fact["fact"] in ("records_acknowledged", "records_failed")]
        for i, waiting in enumerate(series["waiting"]):
            due = min(i * series["step_us"] // interval + 1, producer["count"])
            done = sum(fact["count"] for fact in outcomes if fact["t_us"] <= i * series["step_us"])
            same((seed, i, waiting), (seed, i, due - done))
        # The trace does not show the records that still wait at the end.
        if series["waiting"][-1] == 0:
            check_writes(seed, periods(result, "writes_stopped", "writes_slow"), outcomes, interval)
            seen["writes"] += len(late(outcomes, interval))
        # A consumer also waits for records that never come, and does not wait for second copies.
        is_unharmed = not any(one["records"] for one in result["impact"]["episodes"])
        if is_unharmed and result["consumers"][0]["read"] == producer["count"]:
            reads = late([fact for fact in facts if fact["fact"] == "records_consumed"], interval)
            same((seed, periods(result, "reads_stopped", "reads_slow")), (seed, reads))
            seen["reads"] += len(reads)
    same(sorted(+seen), ["reads", "records", "writes"])


def outages_in(trace, end):
    """Returns the periods without a working leader, without a controller and below the minimum, by their kinds."""
    stored, holders, paused, since = {}, collections.defaultdict(set), set(), {}
    found = collections.defaultdict(list)
    for line in trace:
        name, node, partition = line.get("fact"), line.get("node"), line.get("partition")
        if line["event"] == "fault" and line["text"].startswith(("pause", "resume")):
            paused ^= set(line["who"])
        elif line["event"] == "fault" and line["text"].startswith("crash"):
            for role in holders.values():
                role -= set(line["who"])
        elif name == "partition_state":
            stored[partition] = line
        elif name == "became_leader" and stored[partition]["leader"] == node:
            holders[partition] = {node}
        elif name == "believes_controller":
            holders[None] = {node}
        states = {("no_controller", None): not holders[None] - paused}
        for partition, state in stored.items():
            states["no_leader", partition] = state["leader"] not in holders[partition] - paused
            states["below_min_isr", partition] = len(state["isr"].split()) < 2
        for key, is_out in states.items():
            if is_out:
                since.setdefault(key, max(line["t_us"], 0))
            elif key in since:
                found[key[0]].append((since.pop(key), line["t_us"]))
    for key, start in since.items():
        found[key[0]].append((start, end))
    return {kind: union(one for one in all_of if one[1] - one[0] >= SECOND // 10) for kind, all_of in found.items()}


def test_outages_against_trace():
    """The times without a leader, without a controller and below the minimum equal a count from the trace"""
    wanted = re.compile('"event":"fault"|"fact":"(partition_state|became_leader|believes_controller)"')
    seen = set()
    for seed in drawn.seeds(4):
        scenario, draw = drawn.cluster(seed), random.Random(seed)
        victims = ["b1", "b2"] + ["controller"] * (scenario["cluster"]["mode"] == "kraft")
        scenario["faults"] = [
            {"at": f"{draw.randint(1000, 5000)}ms", draw.choice(["crash", "pause"]): victim, "for": "18s"}
            for victim in victims
        ]
        result = run(scenario, "--rate", "5", "--trace", "trace.jsonl")
        trace = [json.loads(line) for line in PLACE.read("trace.jsonl").splitlines() if wanted.search(line)]
        for kind, counted in outages_in(trace, 30 * SECOND).items():
            told = union(periods(result, kind))
            # With ZooKeeper, a new controller counts once a broker has obeyed it, which this count ignores.
            slack = SECOND // 10 if kind == "no_controller" else 0
            same((seed, kind, [start for start, _ in told]), (seed, kind, [start for start, _ in counted]))
            assert all(0 <= a[1] - b[1] <= slack for a, b in zip(told, counted, strict=True)), (seed, told, counted)
            seen |= {kind} if told else set()
    same(sorted(seen), ["below_min_isr", "no_controller", "no_leader"])


def respelt(scenario):
    """Cuts each link separately, and ends the only fault on a process with a separate entry."""
    other = {**scenario, "faults": []}
    holding = {"crash", "stop", "pause", "power_loss", "wipe", "fail_disk", "start", "resume"}
    targets = [fault[kind] for fault in scenario["faults"] for kind in holding & fault.keys()]
    are_apart = len(set(targets) - {"controller", "rack(a)"}) == len(targets)
    for fault in scenario["faults"]:
        (kind,) = fault.keys() & drawn.fault_table(PLACE)
        if kind == "cut" and len(fault["cut"]) == 2:
            other["faults"] += [{**fault, "cut": [fault["cut"][0], [peer]]} for peer in fault["cut"][1]]
        elif kind in ("crash", "stop", "pause", "power_loss") and are_apart and "for" in fault:
            end, undo = f"{drawn.period_of(fault)[1] // 1000}ms", "resume" if kind == "pause" else "start"
            other["faults"] += [{"at": fault["at"], kind: fault[kind]}, {"at": end, undo: fault[kind]}]
        else:
            other["faults"].append(fault)
    return other


def without_numbering(result):
    """Names each cause by its time and kind, because its index depends on the spelling."""
    names = [(fault["t_us"], fault["kind"]) for fault in result["faults"]]
    episodes = [one | {"faults": sorted({names[i] for i in one["faults"]})} for one in result["impact"]["episodes"]]
    return result["impact"] | {"episodes": episodes}


def test_spellings():
    """Two spellings of the same faults have the same impact, with the same causes"""
    seeds = [seed for seed in drawn.seeds(8) if respelt(scenario_of(seed)) != scenario_of(seed)]
    assert seeds
    for seed in seeds:
        first, second = without_numbering(result_of(seed)), without_numbering(run(respelt(scenario_of(seed))))
        for member in first:
            same((seed, first[member]), (seed, second[member]))


@pytest.mark.long
def test_compare():
    """compare says that nothing changes only if the runs have the same harms, and names each count that differs"""
    changes = ["metadata.max.age.ms=400000", "enable.idempotence=false", "linger.ms=30", "request.timeout.ms=1000"]
    labels = {"lost": "lost", "failed": "given up", "duplicated": "duplicated", "reordered": "out of order"}
    conclusions = set()
    for seed in drawn.seeds(4):
        scenario, change = scenario_of(seed), changes[seed % 4]
        a, b = result_of(seed), run(scenario, "--set", change)
        conclusion = " ".join(ask("compare", scenario, "--set-b", change).split("\n\n")[-1].split())
        conclusions.add("changes nothing" in conclusion)
        if "changes nothing" in conclusion:
            same((seed, a["impact"]["episodes"]), (seed, b["impact"]["episodes"]))
            for member in ("producers", "consumers"):
                same(*((seed, {**one[member][0], "partitions": None}) for one in (a, b)))
        for harm, label in labels.items():
            if f"records {label} (" in conclusion:  # other moments disagree with the first one
                continue
            (less, kind), (more, _) = sorted(
                (one["producers"][0][harm], one["impact"]["harm_kinds"][f"records_{harm}"]) for one in (a, b)
            )
            is_proven = kind == "exact" and 100 * (more - less) >= more > 0
            same((seed, f"records {label}" in conclusion), (seed, is_proven))
    same(conclusions, {False, True})


def test_settings():
    """Raising the setting of a phase lengthens that phase"""
    for mode, fault, setting in [
        ("kraft", "crash b1", "broker.session.timeout.ms"),
        ("zookeeper", "crash b2", "zookeeper.session.timeout.ms"),
        ("kraft", "cut b1 from b2", "replica.lag.time.max.ms"),
        ("kraft", "power_loss b1", "producer.request.timeout.ms"),
        ("kraft", "crash controller", "controller.quorum.fetch.timeout.ms"),
    ]:
        lengths = []
        for value in (12_000, 24_000):
            options = ["--mode", mode, "--rate", "5", "--fault", f"{fault} at 5s", "--set", f"{setting}={value}"]
            episodes = json.loads(PLACE.run("run", *options, "--format", "json").out)["impact"]["episodes"]
            phases = [phase for one in episodes for phase in one["phases"] if phase["setting"] == setting]
            same((setting, {phase["value"] for phase in phases}), (setting, {value}))
            lengths.append(max(phase["until_us"] - phase["from_us"] for phase in phases))
        assert lengths[1] > lengths[0] + 6 * SECOND, (setting, lengths)


def test_why_is_short():
    """why explains an episode in at most 25 lines"""
    for seed in drawn.seeds(4):
        kinds = sorted({one["kind"] for one in result_of(seed)["impact"]["episodes"]} - {"records_failed"})
        for kind in random.Random(seed).sample(kinds, min(2, len(kinds))):
            assert 0 < len(ask("why", scenario_of(seed), kind, "--no-remedies").splitlines()) <= 25, (seed, kind)
