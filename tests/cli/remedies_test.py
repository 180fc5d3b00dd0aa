"""The remedies that `why` offers."""

import shlex

from advice import checked_advice, file_of, recommended
from asking import ask, ask_json
from assertions import has, same
from place import ROOT, Place

PLACE = Place()
QUESTIONS = shlex.quote(f"{ROOT}/tests/cli/questions")
SMALL = "--rate 5/s --partitions 1"


def cures(line, with_groups=False):
    return recommended(checked_advice(PLACE, line, with_groups))


def test_lesser_harm():
    """An outage is the price of a cure for lost records, and a broker that only dodges the fault is no cure"""
    advice = checked_advice(PLACE, f"{QUESTIONS}/unclean-election.json")
    same(recommended(advice), ["--set unclean.leader.election.enable=false", "--set min.insync.replicas=2"])
    has(advice["remedies"][0]["price"], "writes stopped: at least")
    same(cures(f"{SMALL} --fault 'power_loss b1,b2,b3 at 20s for 5s'"), ["--set flush.messages=1"])


def test_other_topics():
    """A higher minimum leaves alone a __consumer_offsets that cannot meet it, also one that does not exist yet"""
    faults = "--kafka-version 3.6 --fault 'cut b1 from b2,b3 at 10s for 60s' --fault 'power_loss b1 at 65s for 30s'"
    files = f"--from {QUESTIONS}/clusters/weak-offsets --rate 2/s"
    same(cures(f"{files} {faults}", with_groups=True)[0], "--set orders:min.insync.replicas=2")
    weak = "--mode zookeeper --set min.insync.replicas=1 --set offsets.topic.replication.factor=1"
    same(cures(f"{SMALL} {weak} {faults}")[0], "--set t:min.insync.replicas=2")


def test_without_faults():
    """A cure for lost records is harmful if it stops writes without any fault"""
    scenario = {
        "cluster": {"brokers": 4, "down": ["b4"], "topics": {"t": [[1, 2], [3, 4]]}},
        "clients": [{"producer": "p1", "rate": 2, "partition": 0}],
        "faults": [{"at": "10s", "stop": "b2"}, {"at": "20s", "crash": "b1"}, {"at": "25s", "start": "b2"}],
    }
    advice = checked_advice(PLACE, f"{file_of(PLACE, scenario)} --set unclean.leader.election.enable=true")
    higher = next(one for one in advice["other_changes"] if one["name"] == "a higher min.insync.replicas")
    same((higher["result"], higher["remark"]), ("harmful", "stops a partition without any fault"))


def test_explained_harm():
    """The remedies cure the harms that were explained, and a broken limit chooses the harm"""
    line = f"{SMALL} --set enable.idempotence=false --fault 'isolate b1 at 10s for 60s'"
    has(ask(PLACE, f"why {line}"), "--set enable.idempotence=true", "waiting for a request of p1", "a retry duplicates")
    advice = ask_json(PLACE, f"why {line} --expect 'writes_stopped <= 20s'")
    same(advice["episode"]["kind"], "writes_stopped")
    same({offer["harm"] for offer in advice["remedies"]}, {"writes_stopped_us"})


def test_appended_options():
    """A remedy can be appended to a command that has the same option"""
    has(cures(f"{SMALL} --acks 1 --fault 'cut b1 from brokers,controllers at 10s for 20s'"), "--acks all")
    has(cures(f"{SMALL} --replicas 1 --fault 'crash b1 at 10s for 60s' --seed 2"), "--replicas 3")


def test_real_cluster():
    """A newer release is tried for the files of a real cluster too"""
    files = shlex.quote(f"{ROOT}/tests/cluster_files/kraft-combined.properties")
    advice = checked_advice(PLACE, f"--from {files} --kafka-version 3.9 --rate 2/s --fault 'crash b1 at 10s for 20s'")
    same([one["result"] for one in advice["other_changes"] if one["name"] == "a newer release"], ["no_help"])


def test_harmful_change():
    """A change that ends a stop but loses records is not even a trade-off"""
    line = "why --rate 10/s --partitions 1 --fault 'cut b1 from brokers,controllers at 10s for 20s'"
    same(ask_json(PLACE, line)["trade_offs"], [])
    has(ask(PLACE, f"{line} -v"), "acks=1 (loses more records)")


def test_pipe():
    """A scenario from a named pipe gets its remedies too"""
    ask(PLACE, "new piped --rate 2/s --partitions 1 --fault 'crash b1 at 10s for 20s'")
    has(PLACE.run("why", "/dev/stdin", commands=PLACE.read("piped.json")).out, "--set broker.session.timeout.ms=")


def test_text():
    """The table has the price, and does not depend on the threads"""
    line = "why --rate 5/s --partitions 1 --fault 'cut b2 from b1 at 20.2s for 60s'"
    text = ask(PLACE, f"{line} -j 1")
    has(text, "--set replica.lag.time.max.ms=15000", "leaves the ISR sooner")
    assert "No help" not in text
    has(ask(PLACE, f"{line} -v"), text, "No help:", "request.timeout.ms=15000", "request.timeout.ms=60000")
    has(text, "Trade-offs that weaken durability --set acks=1", "reads still stop for")
    same(ask(PLACE, f"{line} -j 3"), text)
