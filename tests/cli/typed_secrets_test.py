"""A secret in a typed setting reaches no output."""

import json
import re
import shlex
from pathlib import Path
from typing import Any

import on_kafka_test
from assertions import has, same
from audited import write_nodes, write_topics
from place import Place

SECRET = "hunter2"
JAAS = f'sasl.jaas.config=org.example.Login required username="a" password="{SECRET}";'
SECRETS = ["--set", JAAS, f"--set=producer.ssl.key.password={SECRET}", "--set", f"t:confluent.license={SECRET}"]
LOSS = ["--fault", "wipe brokers at 5s for 1s", "--rate", "5/s", "--until", "30s", "--seed", "1"]


def without_leak(*arguments: str, commands: str = "") -> Any:
    """Runs the command in a new folder, and searches all that it printed and saved."""
    place = Place()
    result = place.run(*arguments, commands=commands)
    result.files = {path.name: path.read_text() for path in Path(place.name).rglob("*") if path.is_file()}
    leaks = [name for name, text in {"out": result.out, "err": result.err, **result.files}.items() if SECRET in text]
    same((arguments, leaks), (arguments, []))
    return result


def test_every_command() -> None:
    """No command prints or saves the value of a setting that it does not use"""
    limit = ["--expect", "records_lost == 0"]
    for words in [
        ["new", "saved"],
        ["run", "--trace", "trace.jsonl"],
        ["run", "--format", "json"],
        ["test", *limit, "--junit", "junit.xml", "--summary", "summary.md"],
        ["test", *limit, "--format", "github"],
        ["test", *limit, "--format", "json"],
        ["why"],
        ["report"],
        ["playground"],
        ["export", "--format", "perfetto"],
        ["shrink"],
        ["find", "--lost", "--runs", "10", "--shard", "1/1"],
        ["compare", "--set-b", f"ssl.keystore.password={SECRET}", "--format", "html"],
        ["diff", "--set-b", f"ssl.keystore.password={SECRET}"],
        ["step"],
    ]:
        result = without_leak(*words, *LOSS, *SECRETS, commands="goto 2s\nfork crash b1 for 1s\nsave forked\n")
        assert result.returncode < 64, (words, result.err)


def test_audit_and_session() -> None:
    """Neither an audit's findings nor a session has the value"""
    place = Place()
    nodes = write_nodes(place, "nodes", [""], "default.replication.factor=1\n", controllers=(1,))
    topics = write_topics(place, "topics.txt", {"payments": ("", ["1"])})
    given = [
        "--from",
        place.path(nodes),
        place.path(topics),
        "--kafka-version",
        "3.9",
        "--pairs",
        "1",
        "--repair",
        "1m",
    ]
    has(" ".join(without_leak("audit", *given, "-v", "--set", JAAS).files), "lost-payments")
    has(without_leak("serve", "--set", JAAS, "--", "true").files["session.json"], "sasl.jaas.config")
    has(" ".join(without_leak("serve", "--set", JAAS, "--drill", "--format", "junit", "--", "true").files), "healthy")
    refusal = Place().run("serve", "--", "sh", "-c", 'echo "$@"', "sh", "--set", JAAS)
    has(refusal.out + refusal.err, JAAS)  # the words of the user's own command stay as they are


def test_mistakes() -> None:
    """The message about a mistyped setting or fault does not repeat the value"""
    for words in [
        ["--set", f"sasl.pasword={SECRET}"],
        ["--set", f"ssl.key.password:{SECRET}"],
        ["--set", f"ssl.key.password {SECRET}"],
        ["--set", "ssl.key.password", SECRET],
        ["--set", SECRET],
        ["--set", JAAS.replace("config=", "config ")],
        ["--set", *JAAS.split()],
        ["--set", "acks=1", f"ssl.key.password={SECRET}"],
        ["--set", f"linger.ms=5,ssl.key.password={SECRET}"],
        ["--set", f"group.id=app ssl.key.password={SECRET}"],
        ["leader-crash", "--set", JAAS, "--replicas", "9"],
        ["--fault", f"alter_broker_config b1 ssl.key.password={SECRET} at 5s"],
        ["--fault", f"alter_config t min.insync.replicas=1,confluent.license=a {SECRET} at 5s"],
        ["--fault", f"set {JAAS}"],
        ["--fault", '{"at": "5s", "alter_config": "t", "config": {"confluent.license": ' + SECRET],
    ]:
        assert without_leak("test", *words).returncode in (64, 65), words
    without_leak("step", "leader-crash", commands=f"fork alter_config t confluent.license={SECRET}\nsave forked\n")


def test_faults() -> None:
    """A fault that alters an unused setting runs, and is saved without the value"""
    entry = json.dumps({"at": "5s", "alter_config": "t", "config": {"confluent.license": SECRET}})
    for fault in (entry, f"alter_config t confluent.license={SECRET} at 5s"):
        has(without_leak("new", "saved", "--fault", fault).files["saved.json"], "confluent.license")
        same(without_leak("run", "--seed", "1", "--fault", fault).returncode, 0)


def test_repeated_command() -> None:
    """The printed command gives the same run and the same output"""
    first = without_leak("run", *LOSS, *SECRETS)
    (command,) = re.findall(r"again: (.*)", first.out)
    has(command, "--set sasl.jaas.config=...")
    second = without_leak(*shlex.split(command)[1:])
    same((second.returncode, second.out), (first.returncode, first.out))


def test_different_secrets() -> None:
    """compare still notices that two hidden values differ"""
    for words in (["--vary", f"ssl.key.password=a,{SECRET}"], ["--set-b", f"ssl.key.password={SECRET}"]):
        result = without_leak("compare", *LOSS, "--set", "ssl.key.password=a", *words)
        has(" ".join(result.out.split()), "ignores the difference in ssl.key.password")


def test_used_values() -> None:
    """A value that the model or Kafka's code uses stays as it is"""
    used = {
        "group.id": "billing",
        "bootstrap.servers": "b1,b2",
        "compression.type": "zstd",
        "isolation.level": "read_committed",
        "partition.assignment.strategy": "org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
        "log.retention.ms": "5000",
        "metadata.version": "3.7-IV4",
    }
    settings = [f"--set={key}={value}" for key, value in used.items()]
    saved = without_leak("new", "saved", "--consumers", "1", *settings, *SECRETS).files["saved.json"]
    has(saved, *used.values())
    has(without_leak("new", "--set", "acks=1", "rf=3").out, "wrote rf=3.json")
    librdkafka = without_leak("run", *LOSS, "--library", "librdkafka", "--set", "producer.security.protocol=ssl")
    assert "does not start" not in librdkafka.err, librdkafka.err


def test_play() -> None:
    """A play gets the typed settings that it uses, and its folder has no typed password"""
    place = on_kafka_test.PLACE
    result = on_kafka_test.ran(on_kafka_test.NAME, "--set", f"ssl.key.password={SECRET}", "--set", "num.io.threads=13")
    has(place.read("script.json"), '"num.io.threads": "13"')
    has(result.out + result.err, "ssl.key.password")
    files = [path.read_text() for path in Path(place.name).rglob("*") if path.is_file()]
    same([text for text in [result.out, result.err, *files] if SECRET in text], [])
