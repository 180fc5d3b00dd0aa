"""The settings of a cluster's files reach Kafka, or a note names them."""

import json
import re
import shlex

from asking import ask
from assertions import has, same
from place import ROOT, Place

PLACE = Place()
PLACE.write("play/failure.txt", "enough\n")  # the player saves the script, and ends the play
PLACE.env.update(FENCEPOST_PYTHON=f"{ROOT}/tests/cli/saved_player", PLAY=PLACE.path("play"))
QUESTION = "--rate 2/s --fault 'restart b1 at 5s'"
SECRET = "86753091"
BROKER = {
    "node.id": "1",
    "process.roles": "broker,controller",
    "controller.quorum.voters": "1@kafka:9093",
    "log.segment.bytes": "524288",
    "num.io.threads": "8",
    "log.dirs": "/var/lib/kafka",
    "ssl.key.password": SECRET,
}


def lines(settings, form="{}={}"):
    return "".join(form.format(key, value) + "\n" for key, value in settings.items())


def played(line):
    """Returns the script, and the keys that the note names."""
    ended = PLACE.run("test", "--on-kafka", *shlex.split(line))
    assert ended.returncode == 12, (ended.out, ended.err)
    notes = re.findall(r"Kafka does not get ([\w.]+(?:(?:, | and )[\w.]+)*)", " ".join(ended.out.split()))
    assert len(notes) <= 1, ended.out
    assert SECRET not in ended.out + ended.err + PLACE.read("script.json")
    return json.loads(PLACE.read("script.json")), set(re.split(", | and ", notes[0]) if notes else [])


def values(rows, key):
    return {row["name"]: row["config"].get(key) for row in rows}


def test_kinds_of_files():
    """Each kind of file gives Kafka the same settings, also through a saved scenario, and names the others"""
    variables = {"KAFKA_" + key.upper().replace(".", "_"): value for key, value in BROKER.items()}
    strimzi = {key: value for key, value in BROKER.items() if key.split(".")[0] in ("log", "num", "ssl")}
    resource = "apiVersion: kafka.strimzi.io/v1beta2\nkind: {}\nmetadata: {{name: ours}}\nspec:\n"
    reported = "  {0}={1} sensitive=false synonyms={{STATIC_BROKER_CONFIG:{0}={1}}}"
    logged = lines(BROKER | {"zookeeper.connect": "null"}, "\t{} = {}")
    for name, text in {
        "server.properties": lines(BROKER),
        "compose.yaml": "services:\n  kafka:\n    image: apache/kafka:3.9.0\n    environment:\n"
        + lines(variables, '      {}: "{}"'),
        "strimzi.yaml": resource.format("KafkaNodePool")
        + "  replicas: 2\n  roles: [broker, controller]\n---\n"
        + resource.format("Kafka")
        + "  kafka:\n    config:\n"
        + lines(strimzi, '      {}: "{}"'),
        "brokers.txt": "All configs for broker 1 are:\n" + lines(BROKER, reported),
        "server.log": f"[2026-01-01] INFO KafkaConfig values:\n{logged} (kafka.server.KafkaConfig)\n",
    }.items():
        source = f"--from {PLACE.write(name, text)} --kafka-version 3.9"
        ask(PLACE, f"new {name}.json {source} {QUESTION}")
        assert SECRET not in PLACE.read(f"{name}.json")
        for line in (f"{source} {QUESTION}", f"{name}.json"):
            script, named = played(line)
            for key in ("log.segment.bytes", "num.io.threads"):
                same((line, set(values(script["servers"], key).values())), (line, {BROKER[key]}))
            # A log does not say which keys somebody has set.
            same((line, named), (line, {"log.dirs"} | (set() if "log" in name else {"ssl.key.password"})))


def test_owners():
    """A setting reaches only its broker, its topic or the producers, and --set outranks it"""
    for number, more in ((1, "log.roll.ms=70000\nnum.io.threads=5\n"), (2, "num.io.threads=6\n")):
        PLACE.write(f"own/b{number}.properties", f"broker.id={number}\nzookeeper.connect=zk:2181\n{more}")
    PLACE.write("own/producer.properties", "bootstrap.servers=a:1\nacks=all\nsend.buffer.bytes=4096\n")
    topic = "Topic: {0}\tPartitionCount: 1\tReplicationFactor: 2\tConfigs: {1}\n"
    topic += "\tTopic: {0}\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n"
    PLACE.write("own/topics.txt", topic.format("a", "segment.ms=90000") + topic.format("b", ""))
    source = "--from own --kafka-version 3.9"
    script, named = played(f"{source} {QUESTION}")
    same(values(script["servers"], "log.roll.ms"), {"b1": "70000", "b2": None})
    same(values(script["servers"], "num.io.threads"), {"b1": "5", "b2": "6"})
    same([values(script["topics"], "segment.ms")[name] for name in "ab"], ["90000", None])
    same(set(values(script["producers"], "send.buffer.bytes").values()), {"4096"})
    same(named, {"bootstrap.servers", "zookeeper.connect"})
    changes = "--set num.io.threads=3 --set b:segment.ms=5000"
    ask(PLACE, f"new changed {source} {QUESTION} {changes}")
    for line in (f"{source} {QUESTION} {changes}", "changed.json"):
        script, still_named = played(line)
        same((values(script["servers"], "num.io.threads"), still_named), ({"b1": "3", "b2": "3"}, named))
        same([values(script["topics"], "segment.ms")[name] for name in "ab"], ["90000", "5000"])


def test_compression():
    """A file's compression reaches Kafka"""
    script, named = played(
        f"--from {PLACE.write('lz4.properties', lines(BROKER | {'compression.type': 'lz4'}))} {QUESTION}"
    )
    same((script["servers"][0]["config"]["compression.type"], "compression.type" in named), ("lz4", False))


def test_left_out():
    """A file's setting that a play would refuse, replace or misread is named, and the cluster still plays"""
    others = {
        "auto.create.topics.enable": "true",
        "offsets.topic.num.partitions": "47",
        "log.roll.ms": "${env:ROLL}",
        "replica.selector.class": "com.example.Selector",
        "super.users": "User:admin",
        "ldap.search.mode": "GROUPS",
    }
    script, named = played(f"--from {PLACE.write('all.properties', lines(BROKER | others))} {QUESTION}")
    same(named, {*others, "log.dirs", "ssl.key.password"})
    same(set(script["servers"][0]["config"]) & named, {"auto.create.topics.enable", "offsets.topic.num.partitions"})


def test_retention():
    """A file's compaction and retention reach Kafka, but its transactional.id does not"""
    cleanup = {"log.cleanup.policy": "compact", "log.retention.ms": "5000"}
    PLACE.write("short/server.properties", lines(BROKER | cleanup))
    PLACE.write("short/producer.properties", "bootstrap.servers=a:1\nacks=all\ntransactional.id=billing\n")
    script, named = played(f"--from short {QUESTION}")
    same({key: script["servers"][0]["config"].get(key) for key in cleanup}, cleanup)
    same((set(values(script["producers"], "transactional.id").values()), "transactional.id" in named), ({None}, True))


def test_foreign_origins():
    """The origins of a stranger's scenario pass the same filter as its settings"""
    entries = ["servers: metric.reporters=Mine", "servers: no.such.key=1", "brokers b1 b9: num.io.threads=3"]
    scenario = {"cluster": {"topics": {"t": [[1]]}}, "origins": {"ignored_settings": entries}}
    script, named = played(PLACE.write("foreign.json", json.dumps(scenario)))
    same((script["servers"][0]["config"], named), ({"num.io.threads": "3"}, {"metric.reporters", "no.such.key"}))


def test_search():
    """A search names the same settings"""
    ended = PLACE.run("find", "--on-kafka", "--from", PLACE.write("one.properties", lines(BROKER)), "--runs", "1")
    has(ended.err, "Kafka does not get log.dirs and ssl.key.password")
