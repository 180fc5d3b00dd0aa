"""Faults strike at places in Kafka's code."""

import json
from pathlib import Path

from on_kafka import PLACE, broken_in, printed, recorded, results

from assertions import has, same

FIXED = Path(__file__).resolve().parents[2] / "scenarios/kafka/fixed"
TOPICS = {"t": {"partitions": [[1, 2, 3]], "config": {"min.insync.replicas": 2}}}
ELECTION = {"at": "2s", "reassign": "t-0", "to": [2, 3]}
TAKEOVER = {"enters": "Partition.makeLeader", "node": "b2"}


def scenario(*faults, mode="kraft", directories=1, until="12s"):
    cluster = {"mode": mode, "version": "4.4.0" if mode == "kraft" else "3.9.1", "brokers": 3, "topics": TOPICS}
    cluster |= {"controllers": 1} if mode == "kraft" else {}
    whole = {"cluster": cluster, "clients": [{"producer": "p1", "acks": "all", "rate": "2/s"}], "faults": faults}
    return PLACE.write("s.json", json.dumps(whole | {"until": until, "on_kafka": {"log_directories": directories}}))


def rows(recording, what):
    return [each for each in recording["faults"] if each["what"] == what]


def test_refusals():
    """A place that the release lacks is refused with the nearest name, before any play"""
    places = {
        ("enters", "Partition.makeLeeder"): 'has no method makeLeeder in Partition; did you mean "makeLeader"?',
        ("leaves", "kafka.log.LogSegment.append"): 'did you mean "org.apache.kafka.storage.internals.log.LogSegment"?',
        ("enters", "MetadataDelta.replay(String)"): "whose first parameter is a String",
        ("enters", "java.lang.System.exit"): "has no class java.lang.System",
        ("enters", "MetadataPublisher.onMetadataUpdate"): "has no method onMetadataUpdate in MetadataPublisher",
        ("metadata_record", "PartitionChangedRecord"): 'did you mean "PartitionChangeRecord"?',
    }
    code, output = printed("test", scenario(*({"when": {k: v, "node": "b1"}, "crash": "b1"} for k, v in places)))
    same(code, 65)
    has(output, *places.values())
    assert "starting" not in output, output


def test_unreached_places():
    """A place that is never reached makes the play undecided, also if it is to end a hold"""
    hold = {"when": TAKEOVER, "hold_thread": True, "for": "1s", "until": {"logs": "no such ... words", "node": "b3"}}
    code, output = printed("test", scenario(ELECTION, hold, {"when": TAKEOVER | {"nth": 50}, "crash": "b2"}))
    same(code, 12)
    has(output, 'where b3 logs "no such ... words" was never reached', "makeLeader was not reached 50 times")


def test_faults_at_one_place():
    """All faults of a place strike at one instant, and a crash at an entry precedes the method"""
    faults = [{"when": TAKEOVER, kind: who, "for": "2s"} for kind, who in (("crash", "b2"), ("pause", "b3"))]
    with_logs = ["--out", PLACE.path("crashed")]
    code, output = printed("run", scenario(ELECTION, *faults, mode="zookeeper", until="30s"), *with_logs)
    assert code == 0, output
    (folder,) = Path(PLACE.path("crashed")).iterdir()
    recording = json.loads((folder / "recording.json").read_text())
    same(rows(recording, "crash")[0]["t"], rows(recording, "pause")[0]["t"])
    first_process = (folder / "logs/b2.log").read_text().split("] INFO starting (")[1]
    assert "Follower t-0" in first_process
    assert "Leader t-0" not in first_process


def test_hold():
    """A thread is held until another place is reached, and its missed timeouts break no invariant"""
    fenced = {"metadata_record": "BrokerRegistrationChangeRecord", "node": "b3"}
    heartbeat = {"enters": "BrokerLifecycleManager.sendBrokerHeartbeat", "node": "b1"}
    path = scenario({"when": heartbeat, "hold_thread": True, "until": fenced}, until="20s")
    first, again = recorded(path), recorded(path)
    (hold,) = rows(first, "hold_thread")
    assert 6 < hold["until"] - hold["t"] < 9.5, hold  # the session of 9 s began with the previous heartbeat
    same(first["virtual"]["fingerprint"], again["virtual"]["fingerprint"])


def test_io_error():
    """One failed write takes its directory offline, which is permitted, and the other replicas go on"""
    append = {"enters": "LogSegment.append", "node": "b1", "thread": "request-handler", "nth": 3}
    (error,) = rows(recorded(scenario({"when": append, "fail_io": True}, directories=2)), "fail_io")
    has(error["file"], "b1/data", "/t-0/00000000000000000000.log")


def test_seeds():
    """A place needs no tuned time, so other seeds catch the same bugs"""
    for ticket, release, invariant in (
        ("16082", "3.7.0", "offline-directory-has-cause"),
        ("16297", "3.7.0", "partition-led"),
        ("20247", "4.0.0", "registrations-current"),
    ):
        (file,) = FIXED.glob(f"kafka-{ticket}-*.json")
        for seed in ("2", "3"):
            has(broken_in(results(str(file), "--kafka-version", release, "--seed", seed)[0]), invariant)
