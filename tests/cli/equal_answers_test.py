"""Equivalent questions get equal answers."""

import json

from assertions import has, same
from place import Place

PLACE = Place()
ZOMBIE = ["--acks", "1", "--partitions", "1", "--fault", "cut b1 from brokers,controllers at 10s"]
HELD, BROKEN, UNDECIDED = 0, 11, 12


def result(*arguments, command="run"):
    return json.loads(PLACE.run(command, *arguments, "--rate", "3/s", "--format", "json").out)


def code(*arguments):
    return PLACE.run("run", "-q", "--rate", "3/s", *arguments).returncode


def test_guard_and_limit():
    """A guard on records has the verdict of its limit, also with a filter that excludes nothing"""
    dead = ["--fault", "crash brokers at 10s", "--until", "20s"]
    for asked, guard, measure, wanted in [
        (dead, "records_failed node=p1", "records_failed", UNDECIDED),
        (dead, "record_duplicated producer=p1", "records_duplicated", UNDECIDED),
        (dead, "record_reordered producer=p1", "records_reordered", UNDECIDED),
        ([*ZOMBIE, "--until", "16s"], "record_lost producer=p1", "records_lost", UNDECIDED),
        (["--acks", "0", "--fault", "isolate b1 at 10s"], "record_lost acks=0", "records_lost", BROKEN),
        (["--fault", "crash b1 at 10s"], "records_failed node=p1", "records_failed", HELD),
    ]:
        forms = [("--never", guard), ("--never", guard.split()[0]), ("--expect", f"{measure} <= 0")]
        same((guard, [code(*asked, *form) for form in forms]), (guard, [wanted] * 3))


def test_filters():
    """Only the records of the chosen producer and partition leave a guard undecided"""
    cluster = {"mode": "kraft", "topics": {"t": {"partitions": [[1], [2]]}, "u": {"partitions": [[2]]}}}
    clients = [{"producer": "p1", "topic": "t", "keys": 100}, {"producer": "p2", "topic": "u", "start": "12s"}]
    scenario = {"cluster": cluster, "clients": clients, "faults": [{"at": "10s", "crash": "b2"}], "until": "30s"}
    PLACE.write("two.json", json.dumps(scenario))
    for guard, wanted in [
        ({"never": "records_failed", "partition": "t-0"}, HELD),
        ({"never": "records_failed", "partition": "t-1"}, UNDECIDED),
        ({"never": "record_lost", "partition": "t-0"}, HELD),
        ({"never": "record_lost", "partition": "t-1"}, UNDECIDED),
        ({"never": "record_lost", "producer": "p2"}, UNDECIDED),
    ]:
        same((guard, code("two.json", "--expect", json.dumps(guard))), (guard, wanted))


def test_growing_loss():
    """A loss that goes on at the end is a lower bound, and one that has ended is exact"""
    limits = [f"records_lost <= {most}" for most in (500, 5)]
    same([code(*ZOMBIE, "--until", "60s", "--expect", limit) for limit in limits], [UNDECIDED, BROKEN])
    same(code(*ZOMBIE[:-1], ZOMBIE[-1] + " for 15s", "--expect", "records_lost <= 500"), HELD)


def test_common_window():
    """Both sides of a comparison get the longer window and the later end"""
    idle = ["--set-b", "replica.high.watermark.checkpoint.interval.ms=60000", "--seeds", "1:3", "--rate", "3/s"]
    drawn = PLACE.run("compare", "-q", "--fault", "pause b1 for 5s", *idle).out
    same(drawn, PLACE.run("compare", "-q", "--fault", "pause b1 at 10s..70s for 5s", *idle).out)
    has(drawn, "No harm is clearly smaller or larger")


def test_spellings():
    """Other spellings of a fault or a limit give the same run"""
    for plain, *others in [
        ["crash b1,b2 at 10s for 90s", "crash b1 and b2 after 10s for 1m30s", "crash b1, b2 at 10s for 1 min 30 s"],
        ["cut b1 from b2 at 10s for 30s", "cut b1 from b2 from 10s until 40s", "cut b1 and b2 at 10s for 30 seconds"],
        ["isolate b1,b2 at 10s", "isolate b1 and b2 at 10s"],
        ["crash b1 at 10s..25s", "crash b1 at 10..25s", "crash b1 at 10 .. 25 seconds"],
    ]:
        same(len({result("--fault", each, "--seed", "2")["fingerprint"] for each in [plain, *others]}), 1)
    limits = ["writes stopped < 15s", "Writes stopped < 2 seconds"]
    same([code("--fault", "crash b1 at 5s", "--expect", limit) for limit in limits], [HELD, BROKEN])
    has(PLACE.run("run", "--fault", "crash b1 until 40s").err, 'how long the fault lasts in "for"')


def test_implied_mode():
    """A file with Kafka 4 needs no mode, and other files keep ZooKeeper"""
    fingerprints = []
    for version, mode in [("4.1", "kraft"), ("3.9", "zookeeper")]:
        for written in ({}, {"mode": mode}):
            cluster = {"version": version, "topics": {"t": {"partitions": 1}}, **written}
            PLACE.write("mode.json", json.dumps({"cluster": cluster, "clients": [{"producer": "p1"}], "until": "5s"}))
            fingerprints.append(result("mode.json", "--racks", "3", "--controllers", "1")["fingerprint"])
    same(fingerprints[::2], fingerprints[1::2])
