"""The options mean what they say, and a comparison tells all that differs."""

import json
import os

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
SECOND = 1_000_000


def result(*arguments):
    return json.loads(PLACE.run(*arguments, "--format", "json").out)


def conclusion(*arguments):
    return result("compare", *arguments)["comparisons"][0]["conclusions"][-1]


def test_racks():
    """The loss of the rack with the majority of the metadata servers stops writes until that rack returns"""
    for mode, servers in [("kraft", "c1 c3"), ("zookeeper", "zookeeper")]:
        cluster = ["run", "--mode", mode, "--brokers", "4", "--replicas", "4", "--rate", "5/s"]
        has(PLACE.run(*cluster, "--racks", "2").out, f"a b1 b3 {servers}, b")
        for racks, rack, is_long in [("2", "a", True), ("2", "b", False), ("3", "a", False)]:
            run = result(*cluster, "--racks", racks, "--fault", f"crash rack({rack}) at 5s for 60s")
            same(
                (mode, racks, rack, run["impact"]["harms"]["writes_stopped_us"] > 60 * SECOND),
                (mode, racks, rack, is_long),
            )
    placed = PLACE.write("placed.json", '{"cluster": {"mode": "kraft", "racks": {"far": ["c1", "c2"]}}}')
    has(PLACE.run("run", placed, "--racks", "2").out, "a b1 b3, b b2, far c1 c2; no rack's failure hits c3")


def test_failover():
    """Real partitions slow a ZooKeeper controller's failover as other_partitions do"""

    def failover(real, others):
        cluster = {"other_partitions": others, "topics": {"t": {"partitions": real, "replicas": 2}}}
        path = PLACE.write("many.json", json.dumps({"cluster": cluster, "until": "30s"}))
        return result("run", path, "--fault", "crash controller at 1s")["impact"]["harms"]["no_controller_us"]

    assert failover(2_100, 0) - failover(100, 0) > 2_000 * 120
    assert abs(failover(2_100, 0) - failover(100, 2_000)) < SECOND / 20


def test_words():
    """Natural and printed words give the same run as the fault that they stand for"""
    for natural, plain in [
        ("isolate b1 b2 for 2s", "cut b1 b2 for 2s"),
        ("cut b1 from all for 2s", "cut b1 for 2s"),
        ("restart b1", "stop b1 for 5s"),
        ("pause zk for 2s", "pause zookeeper for 2s"),
        ("crash all for 2s", "crash brokers zookeeper for 2s"),
        ("cut clients from b1 for 2s", "cut p1 app from b1 for 2s"),
        ("power loss of b1 for 2 s", "power_loss b1 for 2s"),
        ("rolling restart every 6s", "rolling_restart brokers every 6s"),
    ]:
        a, b = (result("run", "--mode=zookeeper", "--rate=2/s", f"--fault={words} at 1s") for words in (natural, plain))
        same((natural, a["fingerprint"]), (natural, b["fingerprint"]))


def test_own_cluster():
    """--from injects only the user's faults, for as long as they are written"""
    files = os.path.join(ROOT, "tests", "cluster_files", "kraft-combined.properties")
    run = result("run", "--from", files, "--rate", "2/s", "--fault", "crash brokers at 10s for 70s")
    same([fault["t_us"] for fault in run["faults"] if fault["t_us"] >= 0], [10 * SECOND, 80 * SECOND])
    same((run["exit"], run["expectations"]), (0, []))
    assert run["impact"]["harms"]["writes_stopped_us"] > 70 * SECOND


def test_order_of_settings():
    """Two settings that fit each other are accepted in both orders"""
    settings = ["--set=delivery.timeout.ms=6000", "--set=producer.request.timeout.ms=5000"]
    same(result("run", "--until=2s", *settings), result("run", "--until=2s", *reversed(settings)))
    same(PLACE.run("run", settings[0]).returncode, 64)


def test_side_effects():
    """An option that changes more than it names says so"""
    has(result("run", "--replicas=2", "--until=2s")["notes"][0], "min.insync.replicas=1 instead of 2")
    has(result("run", "--replicas=2", "--until=2s", "--set=min.insync.replicas=3")["notes"][0], "caps")
    same(PLACE.run("run", "--set=acks=all", "--acks=1").returncode, 64)
    cluster = {"topics": {"t": {"partitions": [[1, 2, 3]]}}}
    file = PLACE.write("few.json", json.dumps({"cluster": cluster, "clients": [{"producer": "p1", "count": 100}]}))
    asked = ["run", file, "--until=40s", "--fault=crash b1 at 5s", "--expect=writes_stopped <= 2s"]
    same([PLACE.run(*asked, "--rate", rate).returncode for rate in ("5/s", "100/s")], [11, 12])
    has(result(*asked, "--rate=100/s")["notes"][0], "before the first fault")


def test_implied_inputs():
    """A comparison names the inputs that follow from the option, and carries the session timeout over"""
    has("\n".join(conclusion("--until=2s", "--vary", "replicas=1,2,3")["inputs"]), "min.insync.replicas=2 in C")
    versions = conclusion("--until=2s", "--mode=zookeeper", "--vary", "kafka-version=2.4,3.9")
    has("\n".join(versions["inputs"]), "zookeeper.session.timeout.ms=6000 in A")
    modes = conclusion("controller-crash")
    has(modes["inputs"][0], "broker.session.timeout.ms=6000")
    assert "writes_stopped_us" in modes["better"]


def test_formats_agree():
    """Text, JSON and the page have the same conclusion, which begins with the broken invariant"""
    asked = ["zombie-controller-refused", "--defect-b", "takes-older-controller-epoch"]
    lines = conclusion(*asked)["lines"]
    has(lines[0], "Only B breaks", "controller-requests-fenced")
    has(" ".join(PLACE.run("compare", *asked).out.split()), " ".join(" ".join(lines).split()))
    page = PLACE.run("compare", *asked, "--format", "html").out
    has(page, f'"headline":"{lines[0]}"', '"conclusion":' + json.dumps(lines, separators=(",", ":")))


def test_figures_keep_their_seed():
    """The further seeds of a comparison do not change its figures"""
    asked = ["--rate=5/s", "--fault=crash b1 at 5s for 20s", "--seed=3"]
    compared = result("compare", *asked, "--set-b=broker.session.timeout.ms=18000")["comparisons"][0]
    same(compared["modes"][0]["harms"], result("run", *asked)["impact"]["harms"])
    same((compared["seeds"], compared["conclusions"][0]["seeds_tried"] >= 5), ([3, 3], True))
    assert "writes_stopped_us" in compared["conclusions"][0]["worse"]
    assert "under_replicated_us" not in compared["conclusions"][0]["better"]


def test_unfinished_recovery():
    """If neither side recovers, the side with more data left to copy is worse"""
    for name, rate in [("fast.json", "10MB/s"), ("slow.json", "1MB/s")]:
        cluster = {"mode": "kraft", "network": "1Gbit/s", "topics": {"t": {"partitions": [[1, 2]], "holds": "1GB"}}}
        move = {"at": "1s", "reassign": "t-0", "to": [1, 3], "throttle": rate}
        PLACE.write(name, json.dumps({"cluster": cluster, "faults": [move], "until": "30s"}))
    same(conclusion("fast.json", "--with", "slow.json")["worse"], ["bytes_behind"])
