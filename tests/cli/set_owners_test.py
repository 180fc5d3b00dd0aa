"""Whom `--set` reaches."""

import json
import re

from assertions import has, same
from place import Place
from traced import ROOT

PLACE = Place()
SETUP = "socket.connection.setup.timeout.ms"
CLIENTS = [
    {"producer": "java"},
    {"producer": "old", "version": "2.6"},
    {"producer": "native", "library": "librdkafka"},
    {"consumer": "reader"},
    {"consumer": "kcat", "library": "librdkafka"},
]


def run(*settings, clients=CLIENTS, mode="zookeeper"):
    cluster = {"mode": mode, "version": "3.9", "brokers": 1, "topics": {"t": [[1]]}}
    options = [word for setting in settings for word in ("--set", setting)]
    return PLACE.run("run", "-", *options, commands=json.dumps({"cluster": cluster, "clients": clients, "until": "1s"}))


def owners_in(ended, setting):
    """Returns the clients whose part of the header shows the setting, and "settings" for the brokers."""
    parts = re.split(r"(\w+(?= [→←])|(?<=\n)settings)", ended.out.split("\n\n")[0])
    return " ".join(name for name, text in zip(parts[1::2], parts[2::2], strict=False) if f" {setting}" in text)


def test_owners():
    """A key reaches every owner that has it, and a prefix selects one kind of owner"""
    for prefix, key, owners in [
        ("", "request.timeout.ms", "java old native reader settings"),
        ("", "socket.timeout.ms", "native kcat"),
        ("", "api.version.request.timeout.ms", "native kcat"),
        ("", "socket.connection.setup.timeout.max.ms", "java reader settings"),
        ("", SETUP, "java native reader kcat settings"),
        ("broker.", SETUP, "settings"),
        ("producer.", SETUP, "java native"),
        ("consumer.", SETUP, "reader kcat"),
    ]:
        ended = run(f"{prefix}{key}=3000")
        same((prefix, key, owners_in(ended, f"{key}=3000"), ended.err), (prefix, key, owners, ""))


def test_rejected_values():
    """An owner that rejects a value gets a warning, and a value that all owners reject is an error"""
    ended = run("retry.backoff.ms=0")
    same(owners_in(ended, "retry.backoff.ms=0"), "java old reader")
    has(ended.err, "warning", "does not change native")
    has(run(f"{SETUP}=soon").err, "error[bad-value]")
    has(run("broker.min.insync.replicas=2").err, "error[conflict]", "only the default of the topics")
    has(run(f"producer.{SETUP}=3000", clients=CLIENTS[1:2]).err, "KIP-601")


def test_stored_files():
    """A file with an invalid connection timeout of a client still opens, with a warning"""
    ended = run(clients=[{"producer": "p1", "config": {SETUP: "10s"}}])
    same(ended.returncode, 0)
    has(ended.err, "so the value is ignored")


def test_named_settings():
    """Every setting that a phase or a reason can name can be set, with and without its prefix"""
    files = [file for folder in ("model/client", "sim/run/impact") for file in (ROOT / folder).glob("*.[ch]*")]
    names = {name for file in files for name in re.findall(r'"([a-z]+(?:\.[a-z]+){2,})"', file.read_text("utf-8"))}
    assert {SETUP, "broker.session.timeout.ms"} <= names
    names |= {name.removeprefix("producer.").removeprefix("consumer.") for name in names}
    values = {"auto.leader.rebalance.enable": "false", "delivery.timeout.ms": 90000, "max.poll.interval.ms": 90000}
    values["unclean.leader.election.enable"] = "true"
    member = {"consumer": "member", "subscribe": True, "config": {"group.id": "g"}}
    for mode, others in [("kraft", "zookeeper."), ("zookeeper", ("broker.", "controller."))]:
        settings = [f"{name}={values.get(name, 7000)}" for name in sorted(names) if not name.startswith(others)]
        lines = run(*settings, mode=mode, clients=[*CLIENTS, member]).err.splitlines()
        same([line for line in lines if line.startswith("--set")], [])
