"""Audits a real Kafka that this test starts on the loopback interface.

The test needs Java 17 and Maven. It runs on two releases, because their tools differ."""

import contextlib
import functools
import json
import shlex
import socket
import subprocess
from pathlib import Path

import pytest
import real_kafka
from real_kafka import HIDDEN_SETTING, PASSWORDS

from assertions import has, same
from place import BUILD, Place

PLACE = Place()
WRONG_PASSWORD = "wrongHq57Lm2x"
SECRETS = [*PASSWORDS.values(), HIDDEN_SETTING, WRONG_PASSWORD]
OPTIONS = ["--pairs", "5", "--format", "json"]
RUNNING = contextlib.ExitStack()
NODES = []


@pytest.fixture(scope="module", autouse=True, params=["3.9.1", "4.4.0"])
def version(request):
    """Starts each release in an empty folder."""
    jars = Path(BUILD, "kafka-jars", request.param)
    real_kafka.fetch(request.param, jars)
    PLACE.clear()
    live.cache_clear()
    with RUNNING:
        NODES[:] = [first_node(jars)]
        yield request.param


def kafka():
    return NODES[0]


def first_node(jars):
    """Starts the node. The user `auditor` gets only the ACLs that docs/reference/audit.md lists."""
    node = RUNNING.enter_context(real_kafka.started(jars, Path(PLACE.path("kafka"))))
    topic = ["--topic", "orders", "--partitions", "2", "--replication-factor", "1", "--config", "retention.ms=86400000"]
    node.administer("kafka-topics", "--create", *topic)
    operations = ["--operation", "Describe", "--operation", "DescribeConfigs"]
    node.administer(
        "kafka-acls", "--add", "--allow-principal", "User:auditor", *operations, "--cluster", "--topic", "*"
    )
    return node


def audit(out, config, address=None, timeout="5m"):
    """Runs an audit, and checks that neither its output nor its files hold a secret or a stack trace."""
    connection = ["--bootstrap-server", address or kafka().address, "--command-config", str(config)]
    tools = ["--kafka-home", str(kafka().home), "--tool-timeout", timeout]
    result = PLACE.run("audit", *connection, *tools, "--out", out, *OPTIONS)
    texts = [result.out, result.err, *(path.read_text() for path in Path(PLACE.path(out)).rglob("*.*"))]
    same([part for part in [*SECRETS, ".java:"] if any(part in text for text in texts)], [])
    return result


@functools.cache
def live():
    return audit("live", kafka().command_config("auditor", PASSWORDS["auditor"]))


def json_of(result, code=0):
    assert result.returncode == code, (result.returncode, result.err)
    return json.loads(result.out)


def refused(result, cause):
    has(result.err, cause)
    same((result.returncode, result.out, result.err.count("fencepost audit:")), (65, "", 1))


def test_collects():
    """All five tools work with the documented ACLs, and their output is saved"""
    same([line for line in live().err.splitlines() if "continuing without" in line], [])
    has(live().err, "fencepost audit --from live/collected/")
    has(PLACE.read("live/collected/topics.txt"), "retention.ms=86400000")
    has(PLACE.read("live/collected/topics.txt"), "Topic: orders\tPartition: 1\tLeader: 1\tReplicas: 1\tIsr: 1")
    has(PLACE.read("live/collected/configs.txt"), "  replica.lag.time.max.ms=12000 sensitive=false")
    has(PLACE.read("live/collected/features.txt"), "Feature: metadata.version")
    has(PLACE.read("live/collected/quorum.txt"), "CurrentVoters:")
    has(PLACE.read("live/collected/log-dirs.txt"), '"partition":"orders-1"')


def test_hidden_setting():
    """Kafka's tool prints a secret that is not marked as sensitive, and the saved file has every key without it"""
    printed = kafka().administer("kafka-configs", "--describe", "--all", "--entity-type", "brokers")
    has(printed, HIDDEN_SETTING)
    live()
    saved = PLACE.read("live/collected/configs.txt")
    has(saved, "  sasl.oauthbearer.token.endpoint.url=null sensitive=false synonyms={}\n")
    same(*({line.partition("=")[0] for line in text.splitlines()} for text in (saved, printed)))


def test_version_and_mode(version):
    """The audit finds the version and the mode, and assumes neither"""
    result = json_of(live())
    same((result["kafka"], result["mode"]), (version.rpartition(".")[0], "kraft"))
    assumptions = [json.dumps(each) for each in result["assumptions"]]
    same([each for each in assumptions if "--kafka-version" in each or "--mode" in each], [])


def test_loss():
    """One failure loses records of the topic that has one replica"""
    findings = json_of(live())["findings"]
    same(min(each["failures"] for each in findings if each["harm"] == "loss" and "orders" in each["topics"]), 1)


def test_offline():
    """The saved files give the same findings"""
    online = json_of(live())
    offline = json_of(PLACE.run("audit", "--from", "live/collected/", "--out", "live", *OPTIONS))
    for member in ("kafka", "mode", "findings"):
        same(offline[member], online[member])


def test_wrong_password():
    """A wrong password is reported as failed authentication"""
    refused(audit("wrong", kafka().command_config("auditor", WRONG_PASSWORD)), "authentication failed")


def test_broken_config():
    """A password that Kafka's client repeats in its error shows only in the suggested command's output"""
    config = kafka().command_config("auditor", WRONG_PASSWORD)
    config.write_text(config.read_text().replace(f'password="{WRONG_PASSWORD}"', WRONG_PASSWORD))
    result = audit("broken", config)
    refused(result, "rejected its settings")
    by_hand = subprocess.run(shlex.split(result.err.partition("run: ")[2]), capture_output=True, text=True, timeout=300)
    has(by_hand.stdout + by_hand.stderr, WRONG_PASSWORD)


def test_unreachable():
    """A port on which nobody listens is reported as unreachable"""
    config = kafka().command_config("auditor", PASSWORDS["auditor"])
    config.write_text(config.read_text() + "request.timeout.ms=2000\ndefault.api.timeout.ms=2000\n")
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        refused(audit("closed", config, f"127.0.0.1:{reserved.getsockname()[1]}"), "the cluster is unreachable")


def test_fixes(version):
    """The fix scripts work, leave only the operator's throttles, and a second audit no longer has their findings"""
    jars = Path(BUILD, "kafka-jars", version)
    for number in (2, 3):
        RUNNING.enter_context(real_kafka.started(jars, Path(PLACE.path(f"kafka{number}")), number, kafka()))
    capped = ["--topic", "capped", "--replica-assignment", "2", "--config", "min.insync.replicas=2"]
    kafka().administer("kafka-topics", "--create", *capped)
    config = kafka().command_config("admin", PASSWORDS["admin"])

    def fixable(result, code):
        findings = json_of(result, code)["findings"]
        return {topic for each in findings if "only one replica" in each["cause"] for topic in each["topics"]}

    same(fixable(audit("before", config), 10), {"orders", "capped"})
    rate, replicas = "leader.replication.throttled.rate=10000000", "leader.replication.throttled.replicas="
    kafka().administer("kafka-configs", "--alter", "--broker", "2", "--add-config", rate)
    kafka().administer("kafka-configs", "--alter", "--topic", "orders", "--add-config", replicas + "[0:1,1:1]")
    earlier = kafka().administer("kafka-configs", "--describe", "--entity-type", "brokers")
    for script in sorted(Path(PLACE.path("before")).glob("fix-*.txt")):
        ended = subprocess.run(["sh", script], cwd=PLACE.name, capture_output=True, text=True, timeout=300)
        assert ended.returncode == 0, ended.stdout + ended.stderr
    # No group has created the offsets topic, which would get one replica, so the audit cannot pass.
    after = audit("after", config)
    same(fixable(after, 12), set())
    (unknown,) = json_of(after, 12)["not_understood"]
    has(unknown, "__consumer_offsets")
    topics = kafka().administer("kafka-topics", "--describe")
    brokers = kafka().administer("kafka-configs", "--describe", "--entity-type", "brokers")
    same((topics.count("min.insync.replicas=2"), topics.count("throttled")), (2, 1))
    same(sorted(brokers.splitlines()), sorted(earlier.splitlines()))
    has(topics + brokers, rate, replicas + "0:1,1:1")
