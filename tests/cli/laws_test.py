"""Laws that every answer obeys, on drawn scenarios.

A law yields what is wrong with one result. An exact law allows no exception. A statistical law may fail in 2 % of the
scenarios, because a race can decide it. blame_test.py has the laws about the blamed faults.
"""

import collections
import functools
import json

import pytest

import drawn
from assertions import same
from place import Place
from traced import SECOND

PLACE = Place()
KILLING = ("crash", "power_loss", "wipe")


def deliveries_in(trace):
    """Counts how often each record was consumed. After a truncation, another record can have the same offset."""
    with open(PLACE.path(trace), encoding="utf-8") as lines:
        facts = [json.loads(line) for line in lines if '"fact":"records_consumed"' in line]
    return collections.Counter(
        (fact["partition"], fact["base_offset"] + i, fact["first_value"] + i)
        for fact in facts
        for i in range(fact["count"])
    )


@functools.cache
def case_of(seed):
    scenario = drawn.with_faults(PLACE, drawn.default_cluster(seed))
    result = drawn.run(PLACE, scenario, "--trace", "trace.jsonl")
    return {"scenario": scenario, "result": result, "deliveries": deliveries_in("trace.jsonl")}


def law(tolerated_percent):
    def test_of(find_problems):
        def test():
            seeds = drawn.seeds(4)
            found = {seed: problem for seed in seeds if (problem := next(find_problems(**case_of(seed)), None))}
            lines = [
                f"seed {seed}: {problem}\n{json.dumps(case_of(seed)['scenario'])}" for seed, problem in found.items()
            ]
            assert 100 * len(found) <= tolerated_percent * len(seeds), "\n".join([f"{len(found)} scenarios", *lines])

        test.__doc__ = find_problems.__doc__
        return test

    return test_of


exact, statistical = law(0), law(2)


def length(span):
    return span["until_us"] - span["from_us"]


def asked_wait(scenario):
    """A patient member waits 3 s for each fetch, and its first records can need two fetches."""
    return 6 * SECOND * any("fetch.min.bytes" in member["props"] for member in scenario["clients"][1:])


def phases_of(result):
    return [phase for episode in result["impact"]["episodes"] for phase in episode["phases"]]


def periods_of(scenario, result, *kinds):
    """Yields the node, the start and the written end of each fault of these kinds."""
    ends = dict(map(drawn.period_of, scenario["faults"]))
    for fault in result["faults"]:
        if fault["kind"] in kinds and not fault["undo"]:
            yield from ((node, fault["t_us"], ends.get(fault["t_us"], fault["t_us"])) for node in fault["who"])


def facts_between(result, node, start, end):
    return [fact for fact in result["facts"] if fact["node"] == node and start < fact["t_us"] < end]


def test_generator():
    """The first 100 seeds draw every kind of fault, hit every kind of node, and often overlap on one node"""
    kinds, victims, overlapping = set(), set(), 0
    for seed in range(1, 101):
        scenario, periods = drawn.with_faults(PLACE, drawn.default_cluster(seed)), collections.defaultdict(list)
        libraries = dict(zip(["p1", "r"], (client["library"] for client in scenario["clients"]), strict=False))
        for fault in scenario["faults"]:
            (kind,) = fault.keys() & drawn.fault_table(PLACE)
            kinds.add(kind)
            if kind in (*KILLING, "stop", "pause"):
                victims.add((fault[kind], libraries.get(fault[kind])))
                periods[fault[kind]].append(drawn.period_of(fault))
        overlapping += any(a[0] < b[0] < a[1] for spans in periods.values() for a in spans for b in spans)
    same(drawn.fault_table(PLACE).keys() - kinds, set())
    wanted = {(client, library) for client in ("p1", "r") for library in ("java", "librdkafka")}
    same((wanted | {(node, None) for node in ("b1", "c2", "zookeeper", "controller", "rack(a)")}) - victims, set())
    assert overlapping >= 10, overlapping


def test_generator_is_uneven():
    """Those seeds also draw outages that never end, and members with unequal settings"""
    scenarios = [drawn.with_faults(PLACE, drawn.default_cluster(seed)) for seed in range(1, 101)]
    assert sum(drawn.period_of(fault)[1] == drawn.NEVER for one in scenarios for fault in one["faults"]) >= 10
    sizes = [{member["props"].get("fetch.min.bytes") for member in one["clients"][1:]} for one in scenarios]
    assert sum(len(own) > 1 for own in sizes) >= 5


@pytest.mark.long
@exact
def test_measures_cover_the_records(scenario, result, **_):
    """A stop covers each silence and counts as slow, and an exact quantile has enough records that succeeded"""
    harms, kinds = result["impact"]["harms"], result["impact"]["harm_kinds"]
    (producer,), (consumer,) = result["producers"], result["consumers"]
    asked = asked_wait(scenario)
    for side, client, done, due in [("write", producer, "acknowledged", "sent"), ("read", consumer, "read", "records")]:
        stopped = harms[f"{side}s_stopped_us"]
        if not client["longest_silence_us"] - asked - 2 * SECOND <= stopped <= harms[f"{side}s_slow_us"]:
            yield f"{side}s stopped for {stopped} us, with a silence of {client['longest_silence_us']} us"
        unique = client[due] - producer["duplicated"] * (side == "read")
        if kinds[f"{side}_p99_us"] == "exact" and client[done] < 0.99 * unique - 41:  # 4 s of records are in flight
            yield f"the {side}s' p99 is exact, but only {client[done]} of {client[due]} records succeeded"
    for one in result["impact"]["episodes"]:
        key = one["kind"] + "_us"
        if key in harms and (harms[key] < length(one) or (not one["ended"] and kinds[key] == "exact")):
            yield f"{key} is {harms[key]} and {kinds[key]}, against the episode from {one['from_us']} us"


@exact
def test_no_imbalance(result, **_):
    """The program finds its own totals balanced"""
    yield from result["impact"]["imbalances"]


@exact
def test_records_add_up(result, **_):
    """No record is stored or read that was not sent, and each acknowledged record is stored or lost"""
    (producer,), (consumer,) = result["producers"], result["consumers"]
    sent, stored = producer["sent"], producer["in_log"]
    if sent != producer["acknowledged"] + producer["failed"] + producer["open"]:
        yield f"the outcomes do not add up to the {sent} sent records"
    if not stored <= sent <= producer["records"] or producer["lost"] > producer["acknowledged"]:
        yield f"{sent} records were sent, {stored} are stored and {producer['lost']} are lost"
    if producer["acknowledged"] - producer["lost"] > stored and not result["end"]["leaderless"]:
        yield f"{producer['acknowledged']} were acknowledged and {producer['lost']} lost, but {stored} are stored"
    if consumer["records"] > sent + producer["duplicated"] and not producer["lost"]:
        yield f"{consumer['records']} records were there to read, but {sent} were sent"


@exact
def test_reads_match_trace(result, deliveries, **_):
    """The records that were read, and read again, equal a count from the trace"""
    (consumer,) = result["consumers"]
    for name, counted in {"read": len(deliveries), "read_again": sum(deliveries.values()) - len(deliveries)}.items():
        if consumer[name] != counted:
            yield f"{name}: the consumer has {consumer[name]} records, and the trace has {counted}"


@exact
def test_totals_agree(result, **_):
    """The episodes and the partitions add up to the totals of the clients"""
    totals = result["producers"][0] | result["consumers"][0]
    for harm in ("lost", "failed", "duplicated", "reordered", "skipped", "read_again"):
        told = sum(one["records"] for one in result["impact"]["episodes"] if one["kind"] == f"records_{harm}")
        if told != totals[harm]:
            yield f"{harm}: the episodes have {told} records, and the client has {totals[harm]}"
    for outcome in ("acknowledged", "failed", "open"):
        if sum(partition[outcome] for partition in totals["partitions"]) != totals[outcome]:
            yield f"{outcome}: the partitions do not add up to {totals[outcome]}"


@exact
def test_stays_down(scenario, result, **_):
    """A node stays down until its last fault ends, or until an explicit start"""
    for node, start, end in periods_of(scenario, result, *KILLING):
        starts = [at for who, at, _ in periods_of(scenario, result, "start") if who == node and at > start]
        for fact in facts_between(result, node, start, min([end, *starts])):
            if fact["fact"].endswith("started") or fact["fact"] in ("became_leader", "became_follower", "fetches_from"):
                yield f"{node} is down from {start} us on, but emits {fact}"


@exact
def test_stays_paused(scenario, result, **_):
    """A paused node does nothing until its last pause ends, it is resumed, or its process ends"""
    for node, start, end in periods_of(scenario, result, "pause"):
        others = periods_of(scenario, result, *KILLING, "stop", "fail_disk", "resume")
        ends = [at for who, at, until in others if who == node and until > start]
        for fact in facts_between(result, node, start, min([end, *ends])):
            if not fact["fact"].startswith(("gap_", "invariant_")):  # the checker emits these about a node
                yield f"{node} is paused from {start} us on, but emits {fact}"


@exact
def test_phases_cover_the_wait(result, **_):
    """The phases of a wait cover it without a gap"""
    for one in result["impact"]["episodes"]:
        starts, ends = ([phase[key] for phase in one["phases"]] for key in ("from_us", "until_us"))
        is_wait = not one["kind"].startswith(("records_", "metadata_"))
        if is_wait and [*starts, one["until_us"]] != [one["from_us"], *ends]:
            yield f"{one['kind']} from {one['from_us']} us has a gap"


@exact
def test_causes_come_first(result, **_):
    """No blamed fault comes after its episode, and no wait for an absent node begins before a fault on that node"""
    for one in result["impact"]["episodes"]:
        if any(result["faults"][fault]["t_us"] > one["until_us"] for fault in one["faults"]):
            yield f"{one['kind']} from {one['from_us']} us blames a later fault"
    for phase in phases_of(result):
        # The first record of a wait may be on its way when the fault comes, and a shorter wait is not late yet.
        earlier = [fault for fault in result["faults"] if 0 <= fault["t_us"] <= phase["from_us"] + SECOND]
        if phase["kind"] in ("fault_end", "hung_disk", "log_recovery") and phase["node"]:
            earlier = [one for one in earlier if phase["node"] in one["who"] + one.get("from", []) + one.get("to", [])]
        if not earlier and phase["kind"] != "topic_creation":
            yield f"{phase} begins before its cause"


@exact
def test_peaks(result, **_):
    """A peak is at least its gauge"""
    series = result["impact"]["series"]
    gauges = {name: name.removeprefix("peak_") for name in series if name.startswith("peak_")}
    for peak, gauge in (gauges | {"peak_wait_us": "oldest_wait_us"}).items():
        if any(highest < now for highest, now in zip(series[peak], series[gauge], strict=True)):
            yield f"{peak} is below {gauge}"


@statistical
def test_model_passes(result, **_):
    """The model breaks no invariant without a planted defect"""
    if result["exit"] in (10, 11):
        yield f"broken: {[row['name'] for row in result['invariants'] if row['held'] is False]}"


@statistical
def test_waits_in_full(scenario, result, **_):
    """A reported wait of reads covers the delay that the consumer saw"""
    waits = [one["longest_wait_us"] for one in result["impact"]["episodes"] if one["kind"].startswith(("reads", "lag"))]
    (producer,), (consumer,) = result["producers"], result["consumers"]
    is_read_once = not consumer["read_again"] and not producer["duplicated"]
    if is_read_once and (consumer["p99_us"] or 0) > max(waits, default=0) + asked_wait(scenario) + 5 * SECOND:
        yield f"reads waited {waits} us, but their 99th percentile is {consumer['p99_us']} us"


@statistical
def test_longest_harm(result, **_):
    """The longest episode has a cause, and named phases cover three quarters of it"""
    for one in sorted(result["impact"]["episodes"], key=length)[-1:]:
        unnamed = sum(length(phase) for phase in one["phases"] if phase["kind"] == "other")
        if not one["faults"] and not any(phase["kind"] == "topic_creation" for phase in one["phases"]):
            yield f"{one['kind']} has no cause"
        if unnamed > max(2 * SECOND, length(one) // 4):
            yield f"{unnamed} us of {one['kind']} have no name"


@statistical
def test_sessions(result, **_):
    """A session expires within twice its timeout"""
    for phase in phases_of(result):
        if phase["kind"] in ("session_expiry", "member_session") and length(phase) > 2000 * phase["value"] + 3 * SECOND:
            yield f"{phase} is too long"


@pytest.mark.long
@statistical
def test_named_setting(scenario, result, **_):
    """Halving the timeout of the longest phase, by the name that Kafka gives it, changes that phase"""
    timed = [one for one in phases_of(result) if (one["setting"] or "").endswith(".ms") and length(one) > 12 * SECOND]
    for phase in sorted(timed, key=length)[-1:]:
        key = phase["setting"].removeprefix("producer.").removeprefix("consumer.")
        setting = f"{key}={min(phase['value'], length(phase) // 1000) // 2}"
        ended = PLACE.run("run", "-", "--format", "json", "--set", setting, commands=json.dumps(scenario))
        if "error[conflict]" in ended.err:  # Kafka forbids this combination of settings
            return
        assert ended.out, ended.err
        for after in phases_of(json.loads(ended.out)):
            if after["setting"] == phase["setting"] and abs(length(after) - length(phase)) < SECOND // 2:
                yield f"--set {setting} leaves {phase} as long as it was"
