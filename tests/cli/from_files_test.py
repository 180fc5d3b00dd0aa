"""What-if questions about a cluster's files."""

import json

from assertions import has, same
from audited import write_nodes, write_topics
from place import Place

PLACE = Place()
TWO = "min.insync.replicas=2"
QUICK = ["--kafka-version", "3.9", "--rate", "10/s"]
LIMIT = ["--expect", "writes_stopped <= 30s"]


def cluster(name, racks, topics=None, settings=""):
    write_nodes(PLACE, name, racks, settings, ())
    if topics:
        write_topics(PLACE, f"{name}/topics.txt", topics)
    return ["--from", name, *QUICK]


def crash(who):
    return ["--fault", f"crash {who} at 5s for 50s"]


def test_traffic():
    """Clients reach each class of partitions that a fault hits, or else the limit is undecided"""
    topics = {name: (TWO, ["1,2,3"]) for name in "abcde"} | {"z": (TWO, ["4,5,6"]), "_schemas": ("", ["7"])}
    given = cluster("seven", [""] * 7, topics)
    for who, code in [("b4,b5", 11), ("leader(z-0),b6", 11), ("b7", 11), ("b4", 0)]:
        same((who, PLACE.run("run", *given, *crash(who), *LIMIT).returncode), (who, code))
    same(PLACE.run("run", *given, "--consumers", "2").returncode, 0)
    PLACE.run("new", "sample", *given, *crash("b1"))
    same(PLACE.run("run", "sample.json", *LIMIT).returncode, 0)
    for guard in (LIMIT, ["--never", "record_lost"]):
        ended = PLACE.run("run", "sample.json", *crash("b4,b5"), *guard)
        same((ended.returncode, "had no client" in " ".join(ended.out.split())), (12, True))


def test_offsets_topic():
    """A consumer without a group says nothing about an outage of the offsets topic"""
    given = cluster("offsets", [""] * 4, {"t": (TWO, ["1,2,3"]), "__consumer_offsets": ("", ["4"])})
    same(PLACE.run("run", *given, *crash("b4"), "--expect", "reads_stopped <= 30s").returncode, 12)


def test_invented_placement():
    """No zone is spared only because of an invented placement"""
    given = cluster("zones", "abc", settings=f"default.replication.factor=2\n{TWO}\n")
    same([PLACE.run("run", *given, *crash(f"rack({rack})"), *LIMIT).returncode for rack in "abc"], [11] * 3)


def test_broker_racks():
    """--broker-racks decides what a rack's failure hits, also in the printed command"""
    given = [*cluster("racks", "abc", {"t": (TWO, ["1,2,4"])}), *crash("rack(a)"), *LIMIT]
    ended = [PLACE.run("run", *given, "--broker-racks", racks) for racks in ("a,b,c,c", "a,b,c,a", "a,b")]
    same([one.returncode for one in [PLACE.run("run", *given), *ended]], [12, 0, 11, 64])
    has(ended[1].out, "--broker-racks a,b,c,a")


def test_not_understood():
    """Each command reports an unread file, which leaves an expectation undecided, also in the saved scenarios"""
    given = cluster("spring", "abc", {"t": (TWO, ["1,2,3"])})
    PLACE.write("spring/application.properties", "spring.kafka.producer.acks=0\n")
    guard = ["--never", "record_lost"]
    for code, command in [
        (12, ["run", *given, *guard]),
        (12, ["test", *given, *guard]),
        (0, ["compare", *given, "--set-b", "acks=1"]),
        (0, ["new", "asked", *given, *guard]),
        (0, ["new", "plain", *given[:-2]]),
        *((12, ["run", f"{name}.json"]) for name in ("asked", "plain")),
        (11, ["run", "plain-attack.json"]),
    ]:
        ended = PLACE.run(*command)
        same((command, ended.returncode), (command, code))
        has(ended.out, "Not understood: application.properties")
    ignoring = PLACE.run("run", *given, *guard, "--ignore", "application.*", "--format", "json")
    same((ignoring.returncode, json.loads(ignoring.out)["not_understood"]), (0, []))
