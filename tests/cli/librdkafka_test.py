"""Clients with "library": "librdkafka"."""

import collections
import json
import zlib

from assertions import has, same
from place import Place
from traced import ROOT, SECOND, library, named, run_traced

PLACE = Place()


def with_client(**client):
    return {
        "cluster": {"mode": "zookeeper", "topics": {"t": {"partitions": 7}}},
        "clients": [{"library": "librdkafka", **client}],
        "until": "3s",
    }


def test_keys():
    """Keys are hashed with CRC32, or as in Java with partitioner=murmur2_random"""

    def counts(*options, **client):
        _, facts = run_traced(PLACE, with_client(producer="p1", keys=40, count=40, **client), *options)
        acknowledged = named(facts, "records_acknowledged")
        return collections.Counter(fact["partition"] for fact in acknowledged for _ in range(fact["count"]))

    same(counts(), collections.Counter(f"t-{zlib.crc32(str(key).encode()) % 7}" for key in range(40)))
    same(counts("--set", "partitioner=murmur2_random"), counts(library="java"))


def test_limits():
    """Records fail after message.timeout.ms, or at once when the queue is full"""
    for setting, second in (("message.timeout.ms=5000", 15), ("queue.buffering.max.messages=20", 12)):
        _, facts = run_traced(PLACE, library("librdkafka-paused-leader"), "--set", setting)
        same(named(facts, "records_failed", node="java"), [])
        same(round(named(facts, "records_failed")[0]["t_us"] / SECOND - 0.3), second)


def test_records_expire_singly():
    """Each record fails within a second after its own timeout, also in a batch with older records"""
    scenario = with_client(producer="p1", partition=0, rate=10, start="0s", config={"message.timeout.ms": 5000})
    _, facts = run_traced(PLACE, scenario | {"faults": [{"at": "3050ms", "crash": "brokers"}], "until": "30s"})
    failed = named(facts, "records_failed")
    ages = [one["t_us"] / SECOND - (one["first_value"] + i) / 10 for one in failed for i in range(one["count"])]
    same((len(ages) > 200, round(min(ages)), round(max(ages))), (True, 5, 6))


def test_fatal_error():
    """An idempotent producer gives up for good when the leader has lost some of its records"""
    scenario = with_client(producer="p1", partition=0, config={"enable.idempotence": True})
    scenario |= {"faults": [{"at": "4s", "power_loss": "brokers", "for": "25s"}], "until": "120s"}
    _, facts = run_traced(PLACE, scenario, "--set", "flush.messages=50")
    failed = named(facts, "producer_failed")[0]["t_us"]
    assert named(facts, "records_acknowledged")[-1]["t_us"] < failed < named(facts, "records_failed")[-1]["t_us"]


def test_oversized_records():
    """The producer or the broker refuses a large record, and the result names the limit"""
    for name, key, usual in (
        ("java", "max.request.size", 1 << 20),
        ("librdkafka", "producer.message.max.bytes", 10**6),
    ):
        scenario = with_client(producer="p1", library=name, rate="2/s", count=4)
        scenario["cluster"]["topics"]["t"]["record_size"] = "2MB"
        file, options = PLACE.write("large.json", json.dumps(scenario)), []
        for limit, value in ((key, usual), ("broker.message.max.bytes", 1048588)):
            has(PLACE.run("run", file, *options).out, f"{limit}={value}", "0 acknowledged", "healthy throughout")
            options += ["--set", f"{limit}=3000000"]
        has(PLACE.run("run", file, *options).out, "all acknowledged")
        has(PLACE.run("run", file, *options, "--set", "max.message.bytes=1000").out, "0 acknowledged")


def test_long_fetch_wait():
    """A fetch may wait for longer than socket.timeout.ms"""
    scenario = with_client(consumer="r", config={"fetch.wait.max.ms": 5000, "socket.timeout.ms": 1000})
    scenario["clients"][0]["config"] |= {"fetch.min.bytes": 100000, "auto.offset.reset": "earliest"}
    scenario["clients"].append({"producer": "p1", "count": 5})
    has(PLACE.run("run", PLACE.write("s.json", json.dumps(scenario)), "--until", "15s").out, "5 of 5 records read")


def test_recovery_strategy():
    """metadata.recovery.strategy decides whether a client finds the cluster again"""
    file = str(ROOT / "scenarios" / "history" / "kip-899.json")
    for version, strategy, verdict in (("4.0", "none", "FAIL"), ("3.9", "rebootstrap", "PASS")):
        has(
            PLACE.run("run", file, "--kafka-version", version, "--set", f"metadata.recovery.strategy={strategy}").out,
            verdict,
        )


def test_answer():
    """The result names the timeout of each library"""
    has(PLACE.run("run", "librdkafka-paused-leader").out, "socket.timeout.ms=60000", "request.timeout.ms=30000")


def test_mistakes():
    """A key of the other library gets a hint"""
    for client, hint in (
        ({"producer": "p1", "config": {"max.block.ms": 1}}, "only the Java client has it"),
        ({"consumer": "r", "config": {"fetch.max.wait.ms": 1}}, 'write "fetch.wait.max.ms"'),
        ({"producer": "p1", "library": "java", "config": {"socket.timeout.ms": 10}}, 'add "library": "librdkafka"'),
        ({"producer": "p1", "library": "rdkafka"}, "is not a client library"),
        ({"producer": "p1", "version": "3.9"}, "a release of the Java client"),
        ({"producer": "p1", "acks": 1, "config": {"enable.idempotence": True}}, 'needs acks "all"'),
    ):
        ended = PLACE.run("run", PLACE.write("s.json", json.dumps(with_client(**client))))
        same(ended.out, "")
        has(ended.err, hint)


def test_settings_without_effect():
    """A setting that the model ignores always loads, and a warning says if librdkafka would refuse it"""
    for kind, config, words in (
        ("producer", {"log_level": 3}, "has no effect"),
        ("producer", {"topic.compression.codec": "inherit"}, "has no effect"),
        ("consumer", {"acks": "all"}, "has no effect"),
        ("producer", {"log_level": 8}, "from 0 to 7"),
        ("producer", {"compression.codec": "brotli"}, "one of none, gzip"),
        ("producer", {"debug": "broker,everything"}, "this value of debug"),
        ("consumer", {"check.crcs": "yes"}, "true or false"),
        ("consumer", {"partition.assignment.strategy": "range,cooperative-sticky"}, "only cooperative-sticky"),
        ("consumer", {"fetch.max.bytes": 1000}, "at least message.max.bytes"),
        ("producer", {"transactional.id": "x", "enable.idempotence": False}, "because transactional.id is set"),
    ):
        ended = PLACE.run("validate", PLACE.write("s.json", json.dumps(with_client(**{kind: "x"}, config=config))))
        same(ended.returncode, 0)
        has(" ".join((ended.out + ended.err).split()), words)
