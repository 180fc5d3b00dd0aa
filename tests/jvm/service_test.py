"""A service with a feed and with several instances."""

import json
import re
import shlex
from pathlib import Path

from on_kafka import PLACE, printed

from assertions import has, same

SOURCES = Path(__file__).resolve().parent / "applications"
RELEASE = ["--kafka-version", "4.4", "--seed", "1"]
ONE_SERVER = [*RELEASE, "--brokers", "1", "--replicas", "1", "--controllers", "1", "--combined"]
SHORT_SESSION = "session.timeout.ms=6000"


def java(name, *arguments):
    return shlex.join(["java", "-cp", "{kafka}", str(SOURCES / name), *arguments])


def forwarder(*arguments):
    return ["--client", java("Forwarder.java", *arguments)]


CHECK = ["--check", java("Forwarder.java", "check")]


def played(code, *arguments, faults=(), cluster=ONE_SERVER):
    words = [word for text in faults for word in ("--fault", text)]
    found, output = printed("run", *cluster, "--until", "15s", *words, *arguments)
    assert found == code, output
    return output


def test_instances():
    """Each instance has its own number, classes, log and temporary folder, and a fault hits one instance or all"""
    starts = java("Instance.java", "1:again", "1:first", "2:again", "2:again", "2:first")
    programs = ["--instances", "2", "--client", java("Instance.java"), "--check", starts, "--out", "instances"]
    output = played(0, *programs, faults=["crash application-2 at 5s", "stop application at 10s"])
    has(output, "5.000 FAULT crash application-2 6.000 app-2 starts 10.000 FAULT stop application")
    (log,) = Path(PLACE.path("instances")).glob("*/logs/application-1.log")
    same(log.read_text().split(), ["1:first", "1:again"])


def test_commit_before_work():
    """A crash shows a commit before the work, and without a check the short output prevents a pass"""
    service, crash = ["--feed", "orders", *forwarder("before-work", SHORT_SESSION)], ["crash application at 10s"]
    has(played(11, *service, *CHECK, faults=crash), "orders are missing")
    has(played(12, *service, faults=crash), "distinct records for 300 fed ones", "add --check")


def test_feed_survives_faults():
    """A file's lines arrive once and in order through a failover, and a correct service passes with KIP-848"""
    lines = PLACE.write("my orders.txt", "".join(f"order {number} für {{x}}\n\n" for number in range(150)))
    service = ["--feed", f"orders={lines}", "--instances", "2", *forwarder("after-work", "group.protocol=consumer")]
    faults = ["cut leader(orders-0) from brokers controllers at 6s for 12s", "crash application-1 at 12s"]
    output = played(0, *service, *CHECK, faults=faults, cluster=[*RELEASE, "--controllers", "1"])
    has(
        output, "begins to write 150 records to orders", "forwarder rebalances · app-1 has orders-", "forwarder commits"
    )


def test_verdict_without_check():
    """Transactional commits that reach the end of the feed pass, twice alike, and commits that stay behind fail"""
    service = ["--feed", "orders", "--records", "60", *forwarder("in-transactions"), "--out", "committed"]
    first, second = (played(0, *service) for _ in range(2))
    has(first, "has committed all 60 fed records", "in transactions", "app stopped")
    same(*(re.findall(r"fingerprint (\w{16})", each) for each in (first, second)))
    zero = re.findall(r"0 s is 00:00:(\S+) UTC in all logs", first)[0]
    rebalance = re.findall(r"(\S+) group forwarder rebalances · generation 1", first)[0]
    log = min(Path(PLACE.path("committed")).glob("*/logs/application.log"))
    logged = re.findall(r"00:00:(\d\d),(\d+)\] INFO .* Successfully synced group", log.read_text())[0]
    assert abs(float(".".join(logged)) - float(zero) - float(rebalance)) < 0.05, (logged, zero, rebalance)
    has(played(11, "--feed", "orders", *forwarder("only-at-first")), "commits of the group forwarder end")


def test_idle_fault():
    """A fault after the service has caught up is undecided, although the check passes"""
    service = ["--feed", "orders", "--records", "20", "--rate", "10/s", *forwarder("after-work"), *CHECK]
    has(played(12, *service, faults=["crash application at 12s"]), "met no work", "move the fault into the feed")


def test_search_with_producer():
    """A search awaits only the records that the scenario's producer has had time to send"""
    cluster = {"mode": "kraft", "version": "4.4", "controllers": 1, "brokers": 3, "topics": {"t": {"partitions": 1}}}
    scenario = {"cluster": cluster, "clients": [{"producer": "p1", "topic": "t", "rate": "2/s"}], "until": "20s"}
    programs = ["--client", java("Conduct.java", "serves"), "--check", java("Conduct.java", "returns")]
    _, output = printed("find", PLACE.write("fed.json", json.dumps(scenario)), "--runs", "1", *RELEASE, *programs)
    has(output, "NOT FOUND Nothing breaks an invariant in 1 play", "with 1 episode")
