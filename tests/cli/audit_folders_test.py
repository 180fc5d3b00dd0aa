"""Which files of a tree count, and what a pass says about itself."""

import itertools
import json

import pytest

from assertions import has, same
from audited import audit, found, write_nodes, write_topics
from place import Place

PLACE = Place()
NUMBERS = itertools.count()
GOOD = "default.replication.factor=3\nmin.insync.replicas=2\n"
GATE = ["--kafka-version", "3.9", "--repair", "1m", "--pairs", "1", "--tolerate", "1"]
CREATE = ["kafka-topics.sh", "--create", "--topic", "x"]
JOB = json.dumps({"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "seed"}, "spec": {"command": CREATE}})
STRIMZI = """apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: k}
spec:
  kafka:
    replicas: 3
  zookeeper: {replicas: 3}
"""
COMPOSE = "services:\n  k:\n    image: apache/kafka:3.9.0\n"
TOPIC = "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n"


def nodes(racks=("", "", ""), settings=GOOD, controllers=()):
    return write_nodes(PLACE, f"nodes-{next(NUMBERS)}", racks, settings, controllers)


def gate(*given):
    return audit(PLACE, *GATE, "--from", *given)


def saved(*given):
    name = f"saved-{next(NUMBERS)}.json"
    ended = PLACE.run("new", name, "--story", "rolling-restart", "--kafka-version", "3.9", "--from", *given)
    assert ended.returncode == 0, ended.err
    return json.loads(PLACE.read(name))


def check_blocks(given, name):
    has(" ".join(saved(given)["origins"]["not_understood"]), name)
    same(saved(given, "--ignore", name)["origins"].get("not_understood"), None)


def test_own_start_script():
    """A Compose file that starts Kafka's image with its own script is named, with its version"""
    given = nodes()
    PLACE.write(f"{given}/compose.yml", COMPOSE + "    command: [sh, /srv/start.sh]\n")
    check_blocks(given, "compose.yml")
    has(" ".join(saved(given)["origins"]["not_understood"]), "--kafka-version 3.9.0")
    PLACE.write(f"{given}/compose.yml", COMPOSE + "    command: [kafka-console-consumer.sh]\n")
    same(saved(given)["origins"].get("not_understood"), None)


def test_names_of_backups():
    """A backup is no second cluster, however its name marks it"""
    for mark in (".bk", ".bak.1", "_bak", ".save", ".backup-2024-01-31"):
        given = nodes()
        PLACE.write(f"{given}/server.properties{mark}", "broker.id=1\nzookeeper.connect=localhost:2182\n")
        has(" ".join(saved(given)["origins"]["not_understood"]), f"server.properties{mark}", "a backup")


def test_sections_of_other_programs():
    """Only a file whose sections list hosts is called an inventory"""
    for text, is_inventory in [
        ("[INPUT]\n    Name tail\n    Path /var/log/app.log\n", False),
        ("[mysqld]\nskip-name-resolve\n", False),
        ("[brokers]\nnode[1:3]\n", True),
        ("[servers]\nalpha rack=a\n", True),
    ]:
        given = nodes()
        PLACE.write(f"{given}/other.conf", text)
        same((text, "Ansible inventory" in " ".join(saved(given)["origins"]["not_understood"])), (text, is_inventory))


def test_applications():
    """Source code is not examined, and the result says so"""
    given = nodes()
    PLACE.write(f"{given}/create.py", "#!/usr/bin/env python3\nadmin.create_topics([NewTopic('x', 1, 1)])\n")
    for command in (["audit", *GATE], ["run", "-q", "--rate", "1/s", "--never", "record_lost"]):
        ended = PLACE.run(*command, "--from", given)
        same(ended.returncode, 0)
        has(" ".join(ended.out.split()), "Applications are not examined")


@pytest.mark.long
def test_unread_configuration():
    """Configuration of Kafka that is not read blocks a pass, until --ignore excludes it"""
    for name, text in {
        "topics.txt": "",
        "b4.properties": "cat: server.properties: No such file or directory\n",
        "app/application.properties": "spring.kafka.producer.acks=0\n",
        "app/application.yml": "spring:\n  kafka:\n    producer:\n      acks: 1\n",
        "client.properties": "kafka.acks=1\n",
        "bin/setup": " \\\n".join(CREATE),
        "mixed.properties": "bootstrap.servers=k:1\nlinger.ms=5\nour.acks=0\n",
        "orders.txt": "Timed out waiting for a node assignment.\n",
        "job.yaml": JOB,
        "main.tf": 'resource "kafka_topic" "x" {\n  replication_factor = 1\n}\n',
    }.items():
        folder = nodes()
        PLACE.write(f"{folder}/{name}", text)
        check_blocks(folder, name)
    same([gate(folder, *more)["exit"] for more in ([], ["--ignore", "*.tf"])], [12, 0])
    check_blocks(PLACE.write("both.yaml", f"{STRIMZI}---\n{JOB}\n"), "seed")
    hook = f"  app:\n    image: app\n    post_start:\n      - command: {json.dumps(CREATE)}\n"
    check_blocks(PLACE.write("hook.yaml", COMPOSE + hook), "app")
    PLACE.write("stack/compose.override.yaml", COMPOSE)
    check_blocks(PLACE.write("stack/compose.yaml", COMPOSE), "compose.override.yaml")


def test_two_clusters():
    """Two clusters are named and not merged"""
    for name in ("prod", "staging"):
        write_nodes(PLACE, f"two/{name}", "abc")
    ended = PLACE.run("audit", "--from", "two")
    same(ended.returncode, 65)
    commands = [" ".join(f"two/{name}/b{i}.properties" for i in "123") for name in ("prod", "staging")]
    same([line.split("--from ")[1] for line in ended.err.splitlines()[1:]], commands)
    same(saved("two", "--ignore", "staging/")["cluster"], saved("two/prod")["cluster"])
    PLACE.write("two/prod/local/compose.yaml", COMPOSE)
    has(PLACE.run("audit", "--from", "two/prod").err, "2 clusters", "--from two/prod/local/compose.yaml\n")


def test_equal_files_of_two_clusters():
    """Each cluster keeps its own copy of a file, and a second copy within one cluster adds nothing"""
    shared = {"producer.properties": "acks=1\n", "topics.txt": TOPIC}
    for name in ("prod", "staging"):
        write_nodes(PLACE, f"twins/{name}", "abc")
        for file, text in shared.items():
            PLACE.write(f"twins/{name}/{file}", text)
    PLACE.write("twins/prod/zz.txt", TOPIC)
    commands = [line.split("--from ")[1].split() for line in PLACE.run("audit", "--from", "twins").err.splitlines()[1:]]
    files = [*(f"b{i}.properties" for i in "123"), *shared]
    same(commands, [[f"twins/{name}/{file}" for file in files] for name in ("prod", "staging")])
    same(saved(*commands[1])["clients"], saved("twins/staging")["clients"])


def test_shared_environment():
    """ZooKeeper is no broker, although it has the brokers' variables"""
    PLACE.write("shared/all.env", "KAFKA_CFG_ZOOKEEPER_CONNECT=zk:2181\nKAFKA_CFG_LISTENERS=PLAINTEXT://:9092\n")
    services = {name: {"image": f"bitnami/{name}", "env_file": "all.env"} for name in ("zookeeper", "kafka")}
    PLACE.write("shared/compose.yaml", json.dumps({"services": services}))
    same(saved("shared")["cluster"]["brokers"], [1001])


@pytest.mark.long
def test_scope():
    """A pass names a made-up topic, and rests neither on a fragment nor on one controller's disk"""
    result = gate(nodes([""] * 6, GOOD + "num.partitions=6\n"), "--broker-racks", "a,a,b,b,c,c")
    same(result["exit"], 0)
    has(result["verdict"], "can stop writes", "Only a topic with the brokers' defaults was audited")
    has(saved(PLACE.write("fragment.properties", GOOD))["origins"]["not_understood"][0], "unclean")
    result = gate(nodes(controllers=(9,)))
    same((result["exit"], found(result, "METADATA LOST")["failures"]), (10, 1))


def test_shallow_pass():
    """A pass names the options that made the search shallow"""
    shallow = ["--tolerate", "2", "--pairs", "1", "--repair", "1s", "--kafka-version", "3.9"]
    five = "default.replication.factor=5\nmin.insync.replicas=3\noffsets.topic.replication.factor=5\n"
    wide = write_nodes(PLACE, "wide", [""] * 5, five, ())
    lines = PLACE.run("audit", "--from", wide, *shallow).out.splitlines()
    has(" ".join(lines[:2]), "--repair is too short", "only 1 pair")


def test_two_brokers():
    """Two brokers get a sentence, and neither a command nor a patch that raises the minimum"""
    given = [nodes(["", ""], "default.replication.factor=2\n"), write_topics(PLACE, "two.txt", {"t": ("", ["1,2"])})]
    result = audit(PLACE, "--kafka-version", "3.9", "--from", *given)
    has(found(result, "alone in its ISR")["fix"], "third broker")
    same((found(result, "alone in its ISR")["commands"], result["patch_command"]), ([], None))
