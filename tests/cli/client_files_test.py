"""Every client's file is a client."""

import json
import random
import re
import shlex
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import pytest

from asking import ask, ask_json
from assertions import has, same
from place import ROOT, Place

PLACE = Place()
FOUND, FAILED, UNDECIDED = 10, 11, 12
SECRET = "86753091"
ALL = "bootstrap.servers=kafka-1:9092,kafka-2:9092,kafka-3:9092\n"
SERVER = """process.roles=broker,controller
node.id={0}
broker.rack=zone-{0}
controller.quorum.voters=1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
listeners=PLAINTEXT://kafka-{0}:9092,CONTROLLER://kafka-{0}:9093
replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
default.replication.factor=3
num.partitions=3
min.insync.replicas=2
"""
ZOOKEEPER_SERVER = "broker.id={}\nzookeeper.connect=zk:2181\ndefault.replication.factor=3\nmin.insync.replicas=2\n"
for node in (1, 2, 3):
    PLACE.write(f"cluster/server-{node}.properties", SERVER.format(node))
    PLACE.write(f"hostless/server-{node}.properties", ZOOKEEPER_SERVER.format(node))
CLUSTER = "--kafka-version 3.9 --rate 10/s --seed 1 --from cluster"
RESTART = "--fault 'crash b1 at 10s for 90s' --fault 'crash p1 at 40s for 1s' --expect 'longest_wait <= 20s'"


def clients_of(*texts: str, options: str = "", cluster: str = "cluster") -> list[dict[str, Any]]:
    """Returns the clients that `new` saves for files with these texts."""
    files = " ".join(PLACE.write(f"saved/{number}.properties", text) for number, text in enumerate(texts))
    Path(PLACE.path("saved.json")).unlink(missing_ok=True)
    ask(PLACE, f"new saved --from {cluster} {files} --until 20s {options}")
    clients: list[dict[str, Any]] = json.loads(PLACE.read("saved.json"))["clients"]
    return clients


def name_of(client: dict[str, Any]) -> str:
    return str(client.get("producer") or client["consumer"])


def answer(line: str) -> tuple[str, int]:
    """Returns the fingerprint and the exit code of one run."""
    ended = PLACE.run("run", *shlex.split(line), "--format", "json")
    return (json.loads(ended.out)["fingerprint"] if ended.out else ""), ended.returncode


def test_consumer() -> None:
    """A consumer's session timeout decides how long its partitions wait after a crash"""
    question = "--consumers 2 --fault 'crash app1 at 20s for 200s' --expect 'reads_stopped <= 60s'"
    slow = PLACE.write("slow.properties", ALL + "group.id=billing\nsession.timeout.ms=120000\n")
    quick = PLACE.write("quick.properties", ALL + "group.id=audit\nsession.timeout.ms=20000\n")
    ask(PLACE, f"test {CLUSTER} {quick} {question}")
    has(ask(PLACE, f"test {CLUSTER} {slow} {question}", FAILED), "app1 and app2 are slow.properties")
    has(ask(PLACE, f"test {CLUSTER} {slow} {quick} {question}"), "app-b1 and app-b2 are slow.properties")
    ask(PLACE, f"test {CLUSTER} {slow} {quick} {question.replace('app1', 'app-b1')}", FAILED)


def test_several_producers() -> None:
    """Each producer counts, whatever the names and the order of the files, and also in a saved scenario"""
    texts = [ALL + "acks=all\n", ALL + "acks=all\ndelivery.timeout.ms=3000\nrequest.timeout.ms=2000\n"]
    question = "--fault 'crash b1 at 10s for 30s' --expect 'records_failed == 0'"
    ask(PLACE, f"test {CLUSTER} {PLACE.write('patient.properties', texts[0])} {question}")
    answers = set()
    for names in (("a/p.properties", "b/p.properties"), ("z.properties", "y.properties")):
        files = [PLACE.write(name, text) for name, text in zip(names, texts, strict=False)]
        answers |= {answer(f"{CLUSTER} {' '.join(order)} {question}") for order in (files, files[::-1])}
        has(ask(PLACE, f"test {CLUSTER} {' '.join(files)} {question}", FAILED), f"p2 is {names[1]}")
    ask(PLACE, f"new both {CLUSTER} {' '.join(files)} {question}")
    answers.add(answer("both.json"))
    same([code for _, code in answers], [FAILED])


def test_roles() -> None:
    """The keys and their prefixes say whether a file is a producer's, a consumer's or both"""
    shared = "request.timeout.ms=7000\nproducer.request.timeout.ms=5000\nconsumer.session.timeout.ms=20000\n"
    producer, consumer = clients_of(shared + "producer.acks=1\n")
    same((producer["acks"], producer["config"]), (1, {"request.timeout.ms": 5000}))
    same(consumer["config"], {"request.timeout.ms": 7000, "session.timeout.ms": 20000, "group.id": "app"})
    for text, names in ((ALL, ["p1", "app"]), (ALL + "group.id=g\n", ["app"]), (ALL + "linger.ms=1\n", ["p1"])):
        same([name_of(client) for client in clients_of(text) if "file" in client], names)
    (consumer,) = (one for one in clients_of("group.id=g\nfetch.wait.max.ms=100\n") if "file" in one)
    same((consumer["library"], consumer["config"]["fetch.wait.max.ms"]), ("librdkafka", 100))


def test_options() -> None:
    """--consumers, --rate and --set reach the client of every file"""
    texts = ["acks=1\n", "acks=all\n", "group.id=g\n", "group.id=g\ngroup.instance.id=${HOSTNAME}\n"]
    clients = clients_of(*texts, options="--consumers 2 --rate 7/s --set retry.backoff.ms=77")
    same([name_of(client) for client in clients], ["p1", "p2", "app1", "app2", "app-b1", "app-b2"])
    same([(client["acks"], client["rate"]) for client in clients[:2]], [(1, "7/s"), ("all", "7/s")])
    same({client["config"]["retry.backoff.ms"] for client in clients}, {77})
    same([client["config"].get("group.instance.id") for client in clients[2:]], [None, None, "app-b1", "app-b2"])


def test_several_topics() -> None:
    """Each topic gets every client, and the copies of a static member do not fence each other"""
    topic = "Topic: {0}\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:\n"
    topic += "\tTopic: {0}\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n"
    cluster = "cluster " + PLACE.write("topics.txt", topic.format("a") + topic.format("b"))
    clients = clients_of("acks=1\n", "acks=all\n", "group.id=g\ngroup.instance.id=i\n", cluster=cluster)
    files = [f"{number}.properties" for number in range(3)]
    same([(client["topic"], client["file"]) for client in clients], [(name, file) for name in "ab" for file in files])
    same([client["config"]["group.instance.id"] for client in clients if "consumer" in client], ["i", "i-app-b"])
    ask(PLACE, "test saved.json --seed 1 --expect 'reads_stopped <= 10s'")


def test_release() -> None:
    """A producer without acks has the default of its release"""
    silent = PLACE.write("silent.properties", "linger.ms=5\n")
    question = "--rate 10/s --seed 1 --fault 'cut b1 from brokers,zookeeper at 10s for 60s'"
    for versions, code in (("3.9", 0), ("2.8", FAILED), ("3.9 --client-version 2.8", FAILED)):
        line = f"test --from hostless {silent} --kafka-version {versions} {question} --expect 'records_lost == 0'"
        ask(PLACE, line, code)
    ask(PLACE, line.replace("3.9 --client-version 2.8", "2.8 --client-version 3.9"))
    ask(PLACE, line.replace(silent, PLACE.write("idempotent.properties", "enable.idempotence=true\n")))


@pytest.mark.long
def test_audit_of_release() -> None:
    """An audit's patch sets acks for a producer that has the default of an old release"""
    silent = PLACE.write("silent.properties", "linger.ms=5\n")
    files = f"{silent} {PLACE.write('one.properties', 'acks=1')} {PLACE.write('own.properties', 'producer.retries=9')}"
    audit = f"audit --from cluster {files} --kafka-version 3.9 --client-version 2.8 --pairs 1 --tolerate 1 -o audited"
    ask(PLACE, audit, FOUND)
    added = re.findall(r"^\+(\S+=\S+)", PLACE.read("audited/fix.patch"), re.MULTILINE)
    same(sorted(added), ["acks=all", "acks=all", "producer.acks=all"])


def test_bootstrap_list() -> None:
    """A producer that restarts while its only bootstrap server is down waits for that server"""
    for addresses, code in (
        ("kafka-1:9092", FAILED),
        ("PLAINTEXT://KAFKA-1.example.com:9092", FAILED),
        ("kafka-2:9092", 0),
        ("kafka-1:9092, kafka-3:9092", 0),
        ("kafka-1:9092,balancer:9092", 0),
        ("${BROKERS}", UNDECIDED),
    ):
        file = PLACE.write("list.properties", f"bootstrap.servers={addresses}\nacks=all\n")
        text = ask(PLACE, f"test {CLUSTER} {file} {RESTART}", code)
        same((addresses, "load balancer" in text), (addresses, "balancer" in addresses))
    one = PLACE.write("list.properties", "bootstrap.servers=kafka-1:9092\nacks=all\n")
    every = PLACE.write("every.properties", ALL + "acks=all\n")
    has(ask(PLACE, f"run {CLUSTER} {one} {RESTART}", FAILED), "its bootstrap.servers has only b1")
    for file, other, names in ((one, every, "b1"), (every, one, "b1,b2,b3")):
        typed = f"{CLUSTER} {other} {RESTART} --set producer.bootstrap.servers={names}"
        same(answer(f"{CLUSTER} {file} {RESTART}"), answer(typed))


def test_rebootstrap() -> None:
    """A client that returns to its bootstrap list waits for a broker of that list"""
    question = "--fault 'crash b1 at 10s for 200s' --fault 'crash b2,b3 at 10s for 10s' --expect 'longest_wait <= 60s'"
    for strategy, code in (("none", 0), ("rebootstrap", FAILED)):
        text = f"bootstrap.servers=kafka-1:9092\nacks=all\nmetadata.recovery.strategy={strategy}\n"
        ask(PLACE, f"test {CLUSTER} {PLACE.write('again.properties', text)} {question}", code)


def test_compose_addresses() -> None:
    """A Compose service's name, or the port that it advertises on localhost, identifies its broker"""
    service = "  k{0}:\n    image: apache/kafka:3.9.0\n    environment:\n      KAFKA_BROKER_ID: {0}\n"
    service += "      KAFKA_ZOOKEEPER_CONNECT: zk:2181\n      KAFKA_ADVERTISED_LISTENERS: OUT://localhost:{0}9092\n"
    compose = PLACE.write("compose.yml", "services:\n" + "".join(service.format(number) for number in (1, 2, 3)))
    producer = clients_of("acks=all\nbootstrap.servers=k3:9092,127.0.0.1:19092\n", cluster=compose)[0]
    same(producer["config"], {"bootstrap.servers": "b1,b3"})


def test_unknown_addresses() -> None:
    """Without the brokers' addresses, a limit is undecided only if the list could have been out of reach"""
    source = "--kafka-version 3.9 --rate 10/s --seed 1 --from hostless"
    one = PLACE.write("unknown.properties", "bootstrap.servers=k1:9092\nacks=all\n")
    two = PLACE.write("two.properties", "bootstrap.servers=k1:9092,k2:9092\nacks=all\n")
    question = RESTART.replace("20s", "30s")
    has(ask(PLACE, f"test {source} {one} {question}", UNDECIDED), "--set bootstrap.servers=b1,b2")
    ask(PLACE, f"test {source} {one} {question} --set bootstrap.servers=b2")
    ask(PLACE, f"test {source} {one} {question.replace('for 90s', 'for 20s')}")
    ask(PLACE, f"test {source} {two} {question}")


def test_unused_settings() -> None:
    """An unused setting is named, and the limits that it could decide are undecided"""
    question = "--fault 'stop b1 at 10s for 10s' --expect"
    for line, key, reads, writes in (
        ("max.poll.records=10", "max.poll.records", 0, 0),
        ("partition.assignment.strategy=org.apache.kafka.clients.consumer.RangeAssignor", "assignment", 0, 0),
        ("group.protocol=consumer", "group.protocol", UNDECIDED, 0),
        ("session.timeout.ms=${TIMEOUT}", "session.timeout.ms", UNDECIDED, 0),
        ("auto.offset.reset=by_duration:PT1H", "auto.offset.reset", UNDECIDED, 0),
        ("delivery.timeout.ms=${TIMEOUT}", "delivery.timeout.ms", UNDECIDED, UNDECIDED),
        ("enable.gapless.guarantee=true", "enable.gapless.guarantee", UNDECIDED, UNDECIDED),
    ):
        source = f"{CLUSTER} {PLACE.write('unused.properties', ALL + line)} {question}"
        has(ask(PLACE, f"test {source} 'reads_stopped <= 60s'", reads), key)
        ask(PLACE, f"test {source} 'records_failed == 0'", writes)
    file = PLACE.write("unused.properties", ALL + "session.timeout.ms=${TIMEOUT}")
    ask(PLACE, f"test {CLUSTER} {file} {question} 'reads_stopped <= 60s' --set session.timeout.ms=9000")


def test_plays_and_secrets() -> None:
    """A play gets each client with its own settings and list, and no output has a secret or a host"""
    PLACE.write("play/failure.txt", "enough\n")
    PLACE.env.update(FENCEPOST_PYTHON=f"{ROOT}/tests/cli/saved_player", PLAY=PLACE.path("play"))
    secrets = f"ssl.key.password={SECRET}\nclient.id={SECRET}\nmy.token={SECRET}\nsasl.jaas.config=x {SECRET};\n"
    texts = [
        "acks=1\nsend.buffer.bytes=4096\nbootstrap.servers=kafka-2:9092\n",
        f"acks=all\nbootstrap.servers={SECRET}:9092\n",
        "group.id=a\nmax.poll.records=7\n",
        f"group.id=b\nfetch.min.bytes=x{SECRET}\n",
    ]
    files = " ".join(PLACE.write(f"played/{number}.properties", text + secrets) for number, text in enumerate(texts))
    question = f"{CLUSTER} {files} --fault 'restart b1 at 5s'"
    outputs = [ask(PLACE, f"new played {question}"), ask(PLACE, f"run {question} -v"), PLACE.read("played.json")]
    for source in (question, "played.json"):
        outputs += [ask(PLACE, f"test --on-kafka {source}", UNDECIDED), PLACE.read("script.json")]
        script = json.loads(outputs[-1])
        for key, values in (
            ("acks", ["1", "all", None, None]),
            ("send.buffer.bytes", ["4096", None, None, None]),
            ("bootstrap.servers", ["b2", None, None, None]),
            ("max.poll.records", [None, None, "7", None]),
        ):
            same([client["config"].get(key) for client in script["producers"] + script["consumers"]], values)
    assert not [text for text in outputs if SECRET in text]


WORDS = {
    "acks": ["0", "1"],
    "auto.offset.reset": ["earliest"],
    "client.rack": ["zone-1", "zone-2"],
    "group.id": ["billing", "orders"],
    "group.instance.id": ["host-7"],
    "metadata.recovery.strategy": ["none", "rebootstrap"],
    "partitioner": ["murmur2", "fnv1a"],
}


def drawn_value(key: str, default: str, dice: random.Random) -> str:
    if default in ("true", "false"):
        return "true" if default == "false" else "false"
    if key in WORDS:
        return dice.choice(WORDS[key])
    usual = min(int(default), 1_000_000) or 20
    return str(max(dice.choice([usual // 40, usual // 3, usual * 2]), 1))


def client_settings() -> Iterable[tuple[str, str, str, str]]:
    """Yields the library, the role, the key and the default of each client setting that the program has."""
    rows = ask_json(PLACE, "describe settings")["settings"]
    rows += [{"name": "acks", "what": f"{library}producer, default all"} for library in ("", "librdkafka ")]
    for row in rows:
        if found := re.fullmatch(r"(librdkafka )?(producer|consumer), default (.*)", row["what"]):
            yield "librdkafka" if found[1] else "java", found[2], row["name"], found[3]


@pytest.mark.parametrize("step", [6, pytest.param(1, marks=pytest.mark.long)])
def test_drawn_settings(step: int) -> None:
    """One setting in one client's file gives the run of --set, or the output names it as unused"""
    dice = random.Random(2)
    starts = {"producer": ALL + "compression.type=none\n", "consumer": ALL + "group.id=g\n"}
    faults = "--fault 'pause b1 at 8s for 12s' --fault 'crash b2 at 26s for 5s' --fault 'crash app at 33s for 1s'"
    question = f"{faults} --until 45s --expect 'records_skipped <= 1000000'"
    usual: dict[tuple[str, str], tuple[str, int]] = {}
    changed = []
    for library, role, key, default in list(client_settings())[::step]:
        value, version = drawn_value(key, default, dice), dice.choice(["2.6", "3.9", "4.0"])
        option = f"--client-version {version}" if library == "java" else ""
        texts = {name: text + ("" if option else "socket.keepalive.enable=true\n") for name, text in starts.items()}
        files = " ".join(PLACE.write(f"drawn/{name}.properties", text) for name, text in texts.items())
        line = f"{CLUSTER} {files} {option} {question}"
        if (library, option) not in usual:
            usual[library, option] = answer(line)
        typed = answer(f"{line} --set {role}.{key}={value}")
        kept = "".join(old for old in texts[role].splitlines(True) if not old.startswith(f"{key}="))
        PLACE.write(f"drawn/{role}.properties", f"{kept}{key}={value}\n")
        written, case = answer(line), (library, version, role, key, value)
        if written[0] == usual[library, option][0] and written != typed:
            # The file's value was not used, so no limit on it may hold.
            ended = PLACE.run("run", *shlex.split(line))
            has(ended.out + ended.err, key)
            same((case, written[1]), (case, UNDECIDED))
        elif typed[0]:
            same((case, written), (case, typed))
            changed += [case] if written != usual[library, option] else []
    # Most settings matter in this run, so the comparison above is not vacuous.
    same(len({case[0:3:2] for case in changed}), 4)
    assert len(changed) >= 40 // step, len(changed)
