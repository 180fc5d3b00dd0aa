"""`conform` judges the outcome of a recording apart from its timing."""

import copy
import json
from pathlib import Path

import pytest

from assertions import has, same
from place import ROOT, Place
from rehearsing import stored

PLACE = Place()
SKIPPED = stored("rehearsals", "skipped-epoch-wide-4.4")
RACK = stored("rehearsals", "x08-producer-keeps-asking-cut-rack")
RACK_SEEDS = 6  # 60 producers send for 11 minutes


def judged(recording, *options, seeds=20):
    """The JSON of `conform` for one recording, with its exit code."""
    PLACE.write("recording.json", json.dumps(recording))
    result = PLACE.run("conform", "recording.json", "--seeds", str(seeds), "--format", "json", *options)
    same(result.err, "")
    return {**json.loads(result.out)["recordings"][0], "exit": result.returncode}


def changed(recording, change):
    recording = copy.deepcopy(recording)
    change(recording)
    return recording


def states(recording):
    return [row for row in recording["metadata_facts"] if row["fact"] == "partition_state" and row["t"] > 0]


def state_at(recording, t):
    return next(row for row in states(recording) if row["t"] == t)


def flow(recording, producer="p1"):
    return recording["clients"][producer]["partitions"]["0"]


def in_every_log(recording, key, count):
    flow(recording)[key] = dict.fromkeys(flow(recording)["acked_but_missing"], count)


def differs(recording, *words, seeds=20):
    found = judged(recording, seeds=seeds)
    same((found["outcome_agrees"], found["outcome_share"]), (False, 0))
    has(found["outcome_difference"], *words)
    return found


def agrees(recording, seeds=20):
    found = judged(recording, seeds=seeds)
    same((found["outcome_agrees"], found["outcome_difference"]), (True, None))
    return found


@pytest.mark.long
def test_stored_rehearsals():
    """Every recording of a released Kafka in tests/rehearsals agrees in outcome"""
    paths = sorted(Path(ROOT, "tests", "rehearsals").rglob("*.json"))
    same(len(paths) >= 7, True)
    for path in paths:
        recording = json.loads(path.read_text(encoding="utf-8"))
        if "replaced_classes" in recording or path.parent.name == "differing" or path.stem == "gap-vacancy-missed":
            continue
        # One seed is enough to agree, so most recordings never need all 200.
        found = next(
            (one for seeds in (1, RACK_SEEDS, 40, 200) if (one := judged(recording, seeds=seeds))["outcome_agrees"]),
            None,
        )
        same((path.name, found is not None), (path.name, True))


def test_patched_kafka():
    """Each schedule loses records on Kafka 4.4.0, and none with the class that docs/bugs/ describes"""

    def missing(recording):
        partitions = [each for client in recording["clients"].values() for each in client["partitions"].values()]
        return max(count for each in partitions for count in each["acked_but_missing"].values())

    for name, released, changed in [
        ("skipped-epoch-wide", "skipped-epoch-wide-4.4", "Replica"),
        ("forgotten-isr-change-wide", "gap-forgotten-isr-change-4.4", "ReplicationControlManager"),
        ("moved-replica-stays-eligible", "gap-moved-replica-stays-eligible", "PartitionChangeBuilder"),
    ]:
        patched = stored("rehearsals", f"patched/{name}")
        same({each.split(".")[-1].split("$")[0] for each in patched["replaced_classes"]}, {changed})
        same((name, missing(stored("rehearsals", released)) > 0, missing(patched)), (name, True, 0))


def test_old_consumer_rows():
    """The strict check accepts an old recording, which lists only a consumer's first 60 fetches of all partitions"""
    same(judged(stored("rehearsals", "drain-broker"), seeds=6)["status"], "reproduced")


def test_strict_verdict_stays():
    """A recording that agrees only in outcome is still refuted, with exit code 10, and the text says both"""
    PLACE.write("x01.json", json.dumps(stored("rehearsals", "x01-skipped-epoch")))
    result = PLACE.run("conform", "x01.json", "--seeds", "10")
    same(result.returncode, 10)
    has(result.out, "refuted", "first difference: b1: at 47.456", "outcome: agrees; 100.0 % of the seeds have it")


def test_tampered():
    """A recording with another leader, ISR, loss or silence is refuted and differs in outcome"""
    for recording, elected, joined in [
        (SKIPPED, 11.006, 33.953),
        (stored("rehearsals", "x01-skipped-epoch"), 11.145, 46.506),
    ]:
        same(agrees(recording)["outcome_share"], 1000)
        for change, words in [
            (lambda r, t=elected: state_at(r, t).update(leader=2), "has leader b2 (isr b1 b2 b3)"),
            (lambda r, t=joined: state_at(r, t).update(isr=[2, 1]), "has leader b2 (isr b2 b1)"),
            (lambda r, t=elected: r["metadata_facts"].remove(state_at(r, t)), "has leader b3 (isr b1 b2 b3)"),
            (lambda r: in_every_log(r, "acked_but_missing", 0), "has no lost record, and the closest run"),
            (lambda r: flow(r)["silent"].pop(), "and the closest run"),
            (lambda r: flow(r)["silent"].append([51.0, 54.9]), "from 51.0 s on, the recording has a silence of 3.7 s"),
        ]:
            found = differs(changed(recording, change), words)
            same((found["status"], found["exit"]), ("refuted", 10))
    control = stored("recordings", "x03-skipped-epoch-control")
    invented = differs(changed(control, lambda r: in_every_log(r, "acked_but_missing", 1)), "has 1 lost record")
    same(invented["status"], "refuted")


def test_duplicates():
    """Invented duplicates or reordered records are refuted and differ in outcome"""
    for key, words in [("duplicated", "3 duplicated records"), ("reordered", "3 reordered records")]:
        found = differs(changed(SKIPPED, lambda r, key=key: in_every_log(r, key, 3)), words)
        same(found["status"], "refuted")


def test_size_of_loss():
    """Two losses are the same if they differ by at most 3 s of the producer's records"""
    agrees(changed(SKIPPED, lambda r: in_every_log(r, "acked_but_missing", 16)))
    differs(changed(SKIPPED, lambda r: in_every_log(r, "acked_but_missing", 17)), "17 lost records", "1 lost record")


def test_every_isr_member_counts():
    """A record is lost if the last leader lacks it, and it is a difference too if another member of the ISR does"""
    differs(changed(SKIPPED, lambda r: flow(r)["acked_but_missing"].update(b3=2)), "1 record that a member of the ISR")
    differs(changed(SKIPPED, lambda r: flow(r)["acked_but_missing"].update(b2=200)), "200 lost records")


def test_orders_of_magnitude():
    """Far more duplicates, no failed sends, or far fewer records read are differences"""
    recording = stored("rehearsals", "one-way-firewall")
    has(agrees(recording, seeds=4)["not_compared"], "records of the last 2 s", "which records consumers read")
    for change, words in [
        (lambda r: in_every_log(r, "duplicated", 500), "500 duplicated records"),
        (lambda r: r["clients"]["p1"].update(errors={}), "no failed send"),
        (lambda r: r["readers"]["reader"].update(read=300), "300 records read"),
    ]:
        differs(changed(recording, change), words, seeds=4)


def test_every_read_counts():
    """One record that a consumer skips, reads twice or never reads is a difference, and so is a much longer wait"""
    recording = stored("rehearsals", "everyday/broker-crash")
    same(agrees(recording, seeds=1)["not_compared"], ["the scenario's triggers and prediction"])
    for key in ("skipped", "repeated", "vanished", "unread"):
        differs(
            changed(recording, lambda r, key=key: r["readers"]["r1"]["checked"].update({key: 1})),
            "r1: the recording has 1 ",
            seeds=1,
        )
    differs(changed(recording, lambda r: r["readers"]["r1"].update(slowest=25)), "longest wait of 25.0 s", seeds=1)


def test_last_records():
    """Records that are acknowledged just before the producers stop are checked too"""
    recording = stored("rehearsals", "audit-acks1")
    agrees(recording, seeds=4)
    differs(
        changed(recording, lambda r: flow(r, "p2").update(acked_but_missing=flow(r)["acked_but_missing"])),
        "no lost record",
        "15 lost records",
        seeds=4,
    )


def test_handful():
    """With acks=1, a handful of harmed records at a change of leader is a remark, and more are a difference"""
    recording = stored("rehearsals", "acks1-stop")
    has(agrees(recording, seeds=2)["outcome_remarks"][0], "p1 has 7 lost records and 25 reordered records")
    differs(changed(recording, lambda r: in_every_log(r, "duplicated", 200)), "200 duplicated records", seeds=2)


def test_controller():
    """A model that elects no controller differs, and so does a recording with a further election"""
    recording = stored("recordings", "k01-controller-crash")
    has(judged(recording, "--defect", "never-gives-up-leader", seeds=4)["outcome_difference"], "no controller for")
    first, *_ = (row for row in recording["metadata_facts"] if row["fact"] == "leader_change")
    differs(
        changed(recording, lambda r: r["metadata_facts"].append({**first, "t": r["end"] - 5})), "2 changes", seeds=4
    )


def test_load():
    """A real cluster that carried a third of the load has not played the scenario"""
    PLACE.write("load.json", json.dumps(stored("rehearsals", "differing/story-load")))
    has(PLACE.run("conform", "load.json", "--seeds", "1").out, "not played as written: the cluster did not carry")


def test_timing_is_no_difference():
    """Changes that come 6 s later refute the model, but leave the outcome the same"""

    def later(recording):
        for row in states(recording)[-2:]:
            row["t"] += 6
        flow(recording)["silent"][-1][1] += 6

    same(agrees(changed(SKIPPED, later))["status"], "refuted")


def with_state(t, leader, isr):
    def add(recording):
        recording["metadata_facts"].append({**states(recording)[0], "t": t, "leader": leader, "isr": isr})
        recording["metadata_facts"].sort(key=lambda row: row["t"])

    return changed(SKIPPED, add)


def test_steps():
    """A brief state may be missing if it lies between its neighbours; a lasting state or a detour may not"""
    agrees(with_state(21.0, 2, [1, 2]))
    differs(with_state(20.0, 2, [1, 2]), "has leader b2 (isr b1 b2) at 20.0 s")
    differs(with_state(21.0, 3, [2, 3]), "has leader b3 (isr b2 b3) at 21.0 s")
    differs(with_state(21.0, 1, [1]), "has leader b1 (isr b1) at 21.0 s")


def test_end():
    """A further change is only timing in the last 3 s"""
    agrees(with_state(57.5, 2, [2, 3]))
    differs(with_state(56.5, 2, [2, 3]), "at 56.5 s, where the closest run", "no further change")


def with_fates(unlucky):
    """The first `unlucky` producers of acks=all do not find the new leader, and the others do."""

    def deal(recording):
        fates = [RACK["clients"]["p2"]] * unlucky + [RACK["clients"]["p1"]] * (30 - unlucky)
        recording["clients"].update({f"p{number}": fate for number, fate in enumerate(fates, 1)})

    return changed(RACK, deal)


@pytest.mark.long
def test_groups():
    """Of equal producers it matters how many are unlucky, and not which"""
    agrees(with_fates(13), RACK_SEEDS)
    differs(with_fates(0), "of 30 equal clients, 30 in the recording", seeds=RACK_SEEDS)
    differs(with_fates(28), "of 30 equal clients, 28 in the recording", seeds=RACK_SEEDS)
    one_loses_half = changed(RACK, lambda r: flow(r, "p45").update(acked_but_missing={"b1": 295, "b3": 295}))
    differs(one_loses_half, "p45 on t-0", "295 lost records", seeds=RACK_SEEDS)


def test_consumer():
    """A consumer's long silence is part of the outcome"""
    recording = stored("recordings", "f02-follower-read-kraft")
    agrees(recording)
    name = next(iter(recording["readers"]))
    differs(changed(recording, lambda r: r["readers"][name]["silent"].append([65.0, 75.0])), f"{name}: from 65.0 s on")


def test_other_rules():
    """--kafka-version replays with the rules of another version, and --defect with a wrong rule"""
    recording = stored("rehearsals", "x14-controller-cut-then-power-loss")
    same(judged(recording, "--kafka-version", "4.4", seeds=60)["outcome_agrees"], False)
    same(judged(recording, "--kafka-version", "3.8", seeds=60)["outcome_agrees"], True)
    same(judged(SKIPPED, "--defect", "never-truncates")["outcome_agrees"], False)
    same(PLACE.run("conform", "recording.json", "--kafka-version", "9.9").returncode, 64)
    has(PLACE.run("conform", "recording.json", "--kafka-version", "2.8").err, "not run Kafka 2.8 in KRaft mode")


def test_mixed_versions():
    """A recording of a rolling upgrade is not supported, because mixed versions are not modelled"""
    found = judged(changed(SKIPPED, lambda r: r["faults"][-1].update(version="4.4.0")))
    same((found["status"], found["outcome_agrees"], found["exit"]), ("not_supported", False, 12))
    has(found["reason"], "mixed versions are not modelled")


def test_node_ids():
    """A rehearsal's facts name nodes by the ids of "node_ids", and an unknown id is an error"""

    def renumber(recording):
        recording["node_ids"]["c1"] = recording["environment"]["quorum_leader_at_0"] = 7
        recording["metadata_facts"][0]["leader"] = 7

    same(judged(changed(SKIPPED, renumber))["status"], "reproduced")
    for ids, words in [({"c1": 7}, "101 is not the id of a controller"), ({"b2": 1}, "is the id of two nodes")]:
        PLACE.write("bad.json", json.dumps(changed(SKIPPED, lambda r, ids=ids: r["node_ids"].update(ids))))
        result = PLACE.run("conform", "bad.json")
        same(result.returncode, 65)
        has(result.err, words)


OBSERVED = ("metadata_facts", "node_facts", "clients", "readers", "final_logs")


def replayed(cluster, servers, faults, producer_config=None):
    """Returns what the model does with a rehearsal of these faults, after checking that it reads that back."""
    recording = {key: copy.deepcopy(value) for key, value in SKIPPED.items() if key not in OBSERVED}
    recording["scenario"]["cluster"].update(cluster)
    recording["scenario"]["clients"][0]["config"] = producer_config or {}
    recording["scenario"]["clients"].append({"consumer": "r1", "start": "2s"})
    recording["environment"].update(
        starts=[{"node": name, "up": -12.0} for name in servers], quorum_leader_at_0=next(iter(servers.values()))
    )
    recording.update(node_ids=servers, faults=faults)
    run = judged(recording)
    same(agrees({**recording, **{key: run[key] for key in OBSERVED}}, seeds=2)["status"], "reproduced")
    return run


def leaders_of_quorum(run):
    return [row["leader"] for row in run["metadata_facts"] if row["fact"] == "leader_change" and row["t"] > 0]


def test_combined_servers_and_clients():
    """A rehearsal may have brokers that are controllers, cuts of clients, and consumers without a group"""
    sides = {"from": ["p1"], "to": ["b1"], "oneway": False}
    faults = [
        {"t": 10, "what": "crash", "who": ["b2"]},
        {"t": 30, "what": "cut", **sides},
        {"t": 40, "what": "heal", **sides},
    ]
    run = replayed({"controllers": ["b1", "b2", "b3"]}, {"b2": 2, "b1": 1, "b3": 3}, faults)
    same(leaders_of_quorum(run)[0] in (1, 3), True)
    begin, end = flow(run)["silent"][-1]
    same((29.5 < begin <= 30, 40 < end < 50), (True, True))
    same(run["readers"]["r1"]["asked"][0]["t"] < 2.5, True)


def test_voters():
    """A rehearsal may change the voters"""
    cluster = {"controllers": 2, "voters": ["c1"], "bootstrap_servers": ["c1", "c2"], "config": {"kraft.version": 1}}
    faults = [{"t": 10, "what": "add_voter", "who": ["c2"]}, {"t": 20, "what": "remove_voter", "who": ["c1"]}]
    same(leaders_of_quorum(replayed(cluster, {"c1": 101, "c2": 102, "b1": 1, "b2": 2, "b3": 3}, faults)), [102])


def test_model_counts_duplicates():
    """The replay counts the records that a producer without idempotence writes again, and those that it reorders"""
    patient = {"enable.idempotence": False, "request.timeout.ms": 2000}
    answers = {"from": ["b1"], "to": ["p1"], "oneway": True}
    faults = [{"t": 10.1, "what": "cut", **answers}, {"t": 15, "what": "heal", **answers}]
    run = replayed({}, SKIPPED["node_ids"], faults, patient)
    in_log = run["final_logs"]["t-0"]["b1"]["records"]
    same((flow(run)["duplicated"]["b1"], in_log > flow(run)["acked"] + 1), (in_log - flow(run)["acked"], True))
    requests = {"from": ["p1"], "to": ["b1"], "oneway": True}
    faults = [{"t": 10.1, "what": "cut", **requests}, {"t": 12.5, "what": "heal", **requests}]
    run = replayed({}, SKIPPED["node_ids"], faults, patient)
    same(flow(run)["reordered"]["b1"] > 0, True)
    same(flow(replayed({}, SKIPPED["node_ids"], faults))["reordered"]["b1"], 0)


def test_written_replay():
    """The replay of a rehearsal is written as a scenario, with each fault at one instant"""
    PLACE.write("recording.json", json.dumps({**SKIPPED, "deviations": ["b2 started late"]}))
    has(
        PLACE.run("conform", "recording.json", "--seeds", "1", "--out", "replay.json").out,
        "as written: b2 started late",
    )
    cuts = [
        fault["at"] for fault in json.loads(PLACE.read("replay.json"))["faults"] if "cut" in fault or "heal" in fault
    ]
    same(cuts, ["10.007s", "10.812s", "14.208s", "28.006s"])
    has(PLACE.run("run", "replay.json").out, "1 acknowledged record lost")
