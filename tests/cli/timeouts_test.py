"""A timeout takes its configured time, and its consequences are told truly."""

import json
import re
from pathlib import Path

import pytest

from assertions import has, same
from place import ROOT, Place, source
from small_gate import small_installation

PLACE = Place()
RANDOM = f"{ROOT}/tests/random"
SETTINGS = {
    "zookeeper-session": "zookeeper.session.timeout.ms",
    "broker-session": "broker.session.timeout.ms",
    "replica-lag": "replica.lag.time.max.ms",
    "quorum-fetch": "controller.quorum.fetch.timeout.ms",
    "check-quorum": "1.5 times controller.quorum.fetch.timeout.ms",
    "member-session": "session.timeout.ms",
    "read-replica-lease": "the lease",
}


def answer(*arguments):
    ended = PLACE.run(*arguments)
    return ended.returncode, " ".join(ended.out.split())


def written(scenario):
    return PLACE.write("ours.json", json.dumps(scenario))


def test_unchecked_defect():
    """A run that does not check the timeouts says so beside a defect of a timeout"""
    has(answer("test", "--fault", "crash b1 at 10s", "--defect", "broker-session-early")[1], '"check_timeouts": true')


def test_order_of_timeouts():
    """Only the final timeouts of a consumer must fit each other"""
    question = ["test", "--consumers", "1", "--until", "1s", "--set", "session.timeout.ms=3000"]
    has(PLACE.run(*question).err, "does not start")
    assert "does not start" not in PLACE.run(*question, "--set", "heartbeat.interval.ms=1000").err


@pytest.mark.parametrize("rows", [["broker-session"], pytest.param(list(SETTINGS), marks=pytest.mark.long)])
def test_every_row(rows):
    """Each timeout fails when it is early or late, and the result names its setting and the direction"""
    same(answer("test", f"{RANDOM}/timeouts-zookeeper.json", f"{RANDOM}/timeouts-kraft.json", "--seeds", "1:5")[0], 0)
    for row in rows:
        setting = SETTINGS[row]
        file = f"{RANDOM}/timeouts-{'zookeeper' if row.startswith('zookeeper') else 'kraft'}.json"
        for direction, words in (("early", "after only"), ("late", "has not decided")):
            code, text = answer("test", file, "--defect", f"{row}-{direction}")
            same((row, direction, code), (row, direction, 10))
            has(text, words, f"although {setting} ")


def test_only_on_request():
    """An ordinary run neither checks nor lists the invariant, and the check changes no fingerprint"""
    scenario = json.loads(source("tests/random/timeouts-kraft.json"))
    checked = json.loads(answer("run", written(scenario), "--format", "json")[1])
    del scenario["check_timeouts"]
    same(answer("run", written(scenario))[0], 12)
    del scenario["exposes"]
    plain = json.loads(answer("run", written(scenario), "--format", "json")[1])
    same(plain["fingerprint"], checked["fingerprint"])
    assert "timeouts-kept" not in [row["name"] for row in plain["invariants"]]


def test_own_clock():
    """A decider's pause and its wrong clock are no violation, and hide no defect afterwards"""
    cluster = {"mode": "kraft", "version": "3.9", "controllers": 1}
    rates = [{"clock_rate": "c1", "rate": rate} for rate in ("33.3%", "99%", "107.7%", "700%")]
    for fault in [*rates, {"pause": "c1"}]:
        faults = [{"at": "5s", "crash": "b1"}, {"at": "6s", **fault, "for": "1s"}]
        faults += [{"at": "30s", "crash": "b2"}, {"at": "31s", **fault, "for": "20s"}]
        file = written({"cluster": cluster, "faults": faults, "until": "60s", "check_timeouts": True})
        same((fault, answer("test", file, "--seeds", "1:5")[0]), (fault, 0))
        same((fault, answer("test", file, "--defect", "broker-session-late")[0]), (fault, 10))


def test_gate():
    """The gate checks the timeouts, and its command repeats the failure"""
    place = small_installation()
    ended = place.run("test", "--protocol", "--defect", "quorum-fetch-late")
    same(ended.returncode, 10)
    saved = re.search(r"again: \S+ run (\S+)", ended.out)[1]
    same(place.run("run", saved).returncode, 10)
    has(place.run("why", saved).out, "timeouts-kept")


def test_random_clusters():
    """The unchanged model keeps its timeouts in random clusters"""
    result = json.loads(answer("find", "--breaks", "timeouts-kept", "--runs", "300", "--format", "json")[1])
    (row,) = [row for row in result["checked"]["invariants"] if row["name"] == "timeouts-kept"]
    same((result["findings"], row["exercised"] > 150), ([], True))


def test_long_request_timeout():
    """A long request timeout breaks no invariant, and the result says that the producer waits for it"""
    settings = ["--set", "request.timeout.ms=300000", "--set", "delivery.timeout.ms=600000", "--rate", "5/s"]
    code, text = answer("run", "--fault", "power_loss b2 at 10s", *settings)
    same(code, 0)
    has(text, "292.0 s waiting for a request of p1 to time out")


def test_stalled_member():
    """A member that stalls beyond its poll interval cannot commit, so its last records are read again"""
    stall = ["run", "--consumers", "2", "--set", "enable.auto.commit=false", "--expect", "records_read_again <= 0"]
    stall += ["--rate", "5/s", "--fault", "stall app1 at 15s for 20s", "--set"]
    code, text = answer(*stall, "max.poll.interval.ms=10000")
    same(code, 11)
    has(text, "CommitFailedException")
    same(answer(*stall, "max.poll.interval.ms=30000")[0], 0)


def test_first_session():
    """A broker waits for ZooKeeper as long as zookeeper.connection.timeout.ms says"""
    run = ["run", f"{ROOT}/tests/behaviour/start-without-zookeeper.json"]
    has(answer(*run)[1], "could not reach ZooKeeper for 6 s", "zookeeper.connection.timeout.ms=6000")
    has(answer(*run, "--set", "zookeeper.connection.timeout.ms=60000")[1], "b3 is registered again")


def test_running_majority():
    """A new voter that refuses every pre-vote is named as Kafka's bug, and not as a missing majority"""
    text = answer("why", f"{RANDOM}/gaps/added-third-voter.json", "--no-remedies")[1]
    has(text, "gap-added-voter")
    assert "majority" not in text


def test_repeated_requests():
    """Refused pre-votes and unanswered writes do not count as requests that succeed"""
    has(answer("why", f"{RANDOM}/nearby/added-voter.json")[1], "not granted")
    stuck = f"{RANDOM}/settled/overdue-batch-in-flight.json"
    has(answer("why", stuck, "--defect", "delivery-never-times-out")[1], "p2 repeats Produce")


def test_empty_leader():
    """An eligible replica that is elected with an empty log has not caught up"""
    text = answer("run", f"{RANDOM}/settled/eligible-replica-returns-at-once.json")[1]
    has(text, "b2 was eligible")
    assert "b2 caught up" not in text


def test_open_alarms():
    """Each open alarm has a diagnosis, and why gives no tuning advice for it"""
    for file in Path(RANDOM, "open").iterdir():
        has(json.loads(file.read_text())["story"], "Diagnosis: ")
        same(re.findall("No help|No change was found|What helps", answer("why", str(file))[1]), [])
