"""Rolling upgrades on Kafka's own code."""

import json

from kafka_edits import FETCHES_TOO_NEW, REFUSES_FEATURES, write_classes
from on_kafka import PLACE, broken, broken_in, first_play, printed, recorded, results

from assertions import has, same

CLIENTS = ["--rate", "5/s", "--consumers", "2", "--set", "offsets.topic.num.partitions=1"]
ONE_CONTROLLER = ["--controllers", "1", "--rate", "5/s"]
ONE_BROKER = ["--kafka-version", "3.9", "--brokers", "1", "--replicas", "1", "--controllers", "1"]


def recorded_twice(*arguments):
    """Returns the recording of a play that passes, and that repeats exactly."""
    first, second = (recorded(*CLIENTS, *arguments, "--expect", "records_failed == 0") for _ in range(2))
    same(first, second)
    return first


def starts_in(recording):
    return [f"{row['who'][0]} {row['version'][:3]}" for row in recording["faults"] if row["what"] == "start"]


def test_kraft():
    """An upgrade from 3.9 to 4.4 restarts the controllers, then the brokers, and then raises the feature levels"""
    options = ["--kafka-version", "3.9", "--controllers", "3", "--until", "110s"]
    recording = recorded_twice(*options, "--fault", "upgrade cluster to 4.4 at 5s")
    same(starts_in(recording), [f"{node} 4.4" for node in ("c1", "c2", "c3", "b1", "b2", "b3")])
    same(recording["releases"]["b1"], ["3.9.1", "4.4.0"])
    same([row["what"] for row in recording["faults"] if "version" in row][-2:], ["start", "features"])


def test_one_broker():
    """A short upgrade restarts the controller and the broker with the new release, and loses no record"""
    options = [*ONE_BROKER, "--rate", "2/s", "--until", "30s", "--expect", "records_failed == 0"]
    recording = recorded(*options, "--fault", "upgrade cluster to 4.4 at 2s")
    same(starts_in(recording), ["c1 4.4", "b1 4.4"])
    same(recording["releases"]["b1"], ["3.9.1", "4.4.0"])
    same([row["what"] for row in recording["faults"] if "version" in row][-1], "features")


def test_levels():
    """An upgrade sets the default levels of its release, which in 4.0 has no eligible leader replicas"""
    code, output = printed("run", *ONE_BROKER, "--until", "5s", "--fault", "upgrade cluster to 4.0 at 1s")
    assert code in (0, 12), output  # the producers may stop before the last step
    has(output, "raise group.version to 1, kraft.version to 1, metadata.version to 25, transaction.version to 2")


def test_zookeeper():
    """An upgrade from 2.8 to 3.9 in ZooKeeper mode restarts each broker twice"""
    options = ["--kafka-version", "2.8", "--mode", "zookeeper", "--until", "110s"]
    recording = recorded_twice(*options, "--fault", "upgrade cluster to 3.9 at 5s")
    same(starts_in(recording), ["b1 3.9", "b2 3.9", "b3 3.9"] * 2)


def test_rollback():
    """Brokers return to 3.9 while the feature levels are the old ones"""
    faults = ["--fault", "upgrade b1 b2 b3 to 4.4 at 5s", "--fault", "upgrade b1 b2 b3 to 3.9 at 6s"]
    recording = recorded_twice("--kafka-version", "3.9", "--controllers", "1", "--until", "110s", *faults)
    same(starts_in(recording), [f"b{number} {release}" for release in ("4.4", "3.9") for number in (1, 2, 3)])


def test_defect():
    """A build that cannot fetch from an older leader passes alone, and fails as the target of an upgrade"""
    options = [*ONE_CONTROLLER, "--classpath", write_classes("4.4", FETCHES_TOO_NEW, PLACE.path("fetches"))]
    same([row["exit"] for row in results(*options, "--kafka-version", "4.4", "--fault", "restart b1 at 5s")], [0])
    same(broken(*options, "--kafka-version", "3.9", "--fault", "upgrade cluster to 4.4 at 5s"), {"isr-recovers"})


def test_stall():
    """An upgrade that stalls by itself fails"""
    classes = write_classes("4.4", REFUSES_FEATURES, PLACE.path("features"))
    (result,) = results(*ONE_BROKER, "--classpath", classes, "--fault", "upgrade cluster to 4.4 at 2s")
    same((result["exit"], broken_in(result)), (11, {"upgrade-completes"}))


def test_blocked():
    """An upgrade that a lasting fault blocks is undecided"""
    faults = ["--fault", "crash b3 at 2s", "--fault", "upgrade cluster to 4.4 at 5s"]
    (result,) = results("--kafka-version", "3.9", *ONE_CONTROLLER, "--until", "20s", *faults)
    same(result["exit"], 12)
    has(json.dumps(result), "the upgrade waits, because a fault keeps b3 down")


def test_search():
    """A play of a search has faults between the restarts of its upgrade"""
    record = first_play(["--kafka-version", "3.9", "--upgrade-to", "4.4", "--brokers", "3", *ONE_CONTROLLER])
    assert record["kafka"]["episodes"] >= 4, record["kafka"]
    exercised = {row["name"] for row in record["checked"]["invariants"] if row["exercised"]}
    assert "upgrade-completes" in exercised, record
