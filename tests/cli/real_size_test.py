"""What operators ask of large clusters and of data that takes time."""

import json

from assertions import has, same
from place import Place

PLACE = Place()


def run(scenario, *options):
    return PLACE.run("run", PLACE.write("s.json", json.dumps(scenario)), *options)


def told(scenario):
    result = run(scenario)
    same((result.returncode, result.err), (0, ""))
    return " ".join(result.out.split())


def figures(scenario):
    return json.loads(run(scenario, "--format", "json").out)


def moving(topic, *faults, until="100s", **cluster):
    return {
        "cluster": {"mode": "kraft", "topics": {"t": {"partitions": [[1, 2]], **topic}}, **cluster},
        "faults": [{"at": "0s", "reassign": "t-0", "to": [1, 3], "throttle": "10MB/s"}, *faults],
        "until": until,
    }


def test_rolling():
    """A restart that does not wait for the broker before it costs writes, and one that waits does not"""
    scenario = {
        "cluster": {
            "mode": "zookeeper",
            "network": "100Mbit/s",
            "topics": {"t": {"partitions": [[3, 1, 2]], "config": {"min.insync.replicas": 2}}},
        },
        "clients": [{"producer": "p1", "acks": "all", "rate": "4MB/s"}],
        "faults": [{"at": "2s", "stop": "b1"}, {"at": "22s", "start": "b1"}, {"at": "28s", "stop": "b2"}],
        "until": "70s",
    }
    has(told(scenario), "because of the shutdown of b1 and the shutdown of b2", "waiting for enough in-sync replicas")
    scenario["faults"][2] = {"when": {"in_sync(b1)": True}, "after": "1s", "stop": "b2"}
    waited = figures(scenario)
    harms = waited["impact"]["harms"]
    same((harms["no_leader_us"], harms["below_min_isr_us"], waited["end"]["down"]), (0, 0, ["b2"]))


def test_throttle():
    """A reassignment copies at its throttle, says what is left, and ends when the throttle is lifted"""
    (behind,) = figures(moving({"holds": "3GB"}))["end"]["behind"]
    same((behind["broker"], 1_850_000_000 < behind["bytes"] < 2_100_000_000), ("b3", True))
    has(told(moving({"holds": "3GB"})), "GB left to copy")
    same(figures(moving({"holds": "3GB"}, {"at": "50s", "throttle": "none"}))["end"]["moving"], [])


def test_dead_destination():
    """A reassignment to a broker that dies is still moving at the end"""
    has(told(moving({"holds": "3GB"}, {"at": "20s", "crash": "b3"})), "waits for b3, which is dead")


def test_gigabytes():
    """What a partition holds costs no events"""
    same(figures(moving({"holds": "10TB"}))["events"], figures(moving({"holds": "3GB"}))["events"])


def test_keys():
    """The last lines name the keys whose writes failed"""
    text = told(
        {
            "cluster": {"mode": "kraft", "brokers": 12, "topics": {"t": {"partitions": 12, "replicas": 1}}},
            "clients": [{"producer": "p1", "keys": ["alice", "bob", "carol"], "count": 30}],
            "faults": [{"at": "0s", "crash": "leader(t-9)"}],
            "until": "130s",
            "expect": ["records_failed >= 1"],
        }
    )
    same(("alice" in text, "bob" in text), (True, False))


def test_alike():
    """JSON tells of one partition for all that fared the same, and counts them"""
    found = figures(
        {
            "cluster": {"mode": "kraft", "brokers": 6, "topics": {"t": {"partitions": 1200, "replicas": 3}}},
            "faults": [{"at": "1s", "crash": "b2"}],
            "until": "15s",
        }
    )
    # b2 led, followed, or had no replica.
    same(sorted(group["count"] for group in found["alike"]), [200, 400, 600])
    named = {fact["partition"] for fact in found["facts"] if fact["fact"] == "partition_state"}
    same(named, {group["partition"] for group in found["alike"]})


def test_units():
    """Each way to write a rate gives the same run"""
    rates = ["8Mbit/s", "8 Mbps", "1MB/s", "0.001 GB/s", "976.5625KiB/s", 1_000_000]
    prints = [figures(moving({"holds": "9MB"}, until="9s", network=rate))["fingerprint"] for rate in [*rates, "2MB/s"]]
    same([each == prints[0] for each in prints], [True] * len(rates) + [False])


def test_mistakes():
    """A wrong size or rate is refused with its cause"""
    for scenario, words in [
        (moving({}, network="1Gb/s"), 'bits as "1Gbit/s"'),
        (moving({}, network="1Gbit"), 'write "1Gbit/s"'),
        (moving({}, network="0MB/s"), '"network" is 1 kB/s to 1 TB/s'),
        (moving({}, disk={"b9": "1MB/s"}), "neither a broker"),
        (moving({"holds": "5GB/s"}), "that is a rate"),
        (moving({"holds": "99999999999TB"}), '"holds" is 0 B to 20 TB'),
        ({**moving({}), "clients": [{"producer": "p1", "keys": 3, "partition": 0}]}, "leave out"),
        ({**moving({}), "clients": [{"producer": "p1", "partition": 1}]}, '"partition"'),
    ]:
        result = run(scenario)
        same(result.returncode, 65)
        has(result.err, words)
