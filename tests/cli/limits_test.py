"""A result names the deviations that can decide it, and no others."""

import json
import shlex
from pathlib import Path

import pytest

from assertions import has, need, same
from place import LIBRARY, Place

PLACE = Place()
WRITER = {"producer": "p1", "topic": "t", "rate": 2}
READER = {"consumer": "app", "topic": "t", "config": {"auto.offset.reset": "earliest"}}
RDKAFKA = {"library": "librdkafka"}
RACKS = {"a": [1], "b": [2], "c": [3]}
GROUP = "--consumers 2 --set offsets.topic.num.partitions=1"
RESTART = "--fault 'crash b1 at 2s for 1s'"
FAR = "--fault 'delay b2 by 80ms at 0s'"
WIPE = "--fault 'wipe b2 at 1s for 1s'"


def topic(**members):
    return {"t": {"partitions": [[1, 2, 3]], **members}}


def question(options="", clients=(WRITER,), until="8s", **cluster):
    """Returns a scenario and its options as one text, in which a case replaces the @."""
    return json.dumps({"cluster": {"topics": topic(), **cluster}, "clients": clients, "until": until}) + "\n" + options


LARGE = topic(holds="2GB", record_size="1MB")
OFFSETS = topic() | {"__consumer_offsets": {"partitions": [[1, 2, 3]], "holds": "60GB"}}
CLEAN_PAIR = topic(partitions=[[1, 2]], config={"unclean.leader.election.enable": False})
AHEAD = "--fault 'stop b2 at 2s for 20s' --fault 'wipe b1 at 5s for 10s'"
UNEQUAL = {"per_broker": {"b2": {"message.max.bytes": 2000}}}
CROWD = [WRITER | {"producer": f"p{number}"} for number in range(1, 9)]
# The limit, the question, a value of @ that meets the condition, and a nearby value that does not.
CASES = [
    ("network", question("--rate @", until="1s"), "100MB/s", "10MB/s"),
    ("network", question(WIPE, topics=topic(holds="@")), "2GB", "20MB"),
    (
        "tcp-half-open",
        question("--set consumer.request.timeout.ms=@ --fault 'cut app from b1 at 1s'", [READER], "910s"),
        "1000000",
        "800000",
    ),
    ("connect-before-2.7", question("--fault 'cut b1 from b2 at 1s for 45s'", until="50s", version="@"), "2.6", "2.7"),
    (
        "rebootstrap-trigger",
        question("--fault 'power_loss brokers at 2s' --set reconnect.backoff.max.ms=50", until="400s", version="@"),
        "4.0",
        "3.9",
    ),
    ("packet-loss", question("--fault 'lose b1 ratio @ at 1s'", until="20s"), "50%", "1%"),
    ("slow-disk", question("--fault 'slow_disk b1 by 50ms at 1s'", [*CROWD, {"@": "ninth"}]), "producer", "consumer"),
    (
        "control-request-timeout",
        question("--set controller.socket.timeout.ms=3000 --fault 'pause b2 at 1s for @'"),
        "4s",
        "2s",
    ),
    (
        "processing",
        question(
            "--partitions @ --fault 'crash b1 at 0s'", [], "1s", brokers=1, topics=topic(partitions=1, replicas=1)
        ),
        "4001",
        "4000",
    ),
    ("other-partitions", question("--fault 'crash @ at 1s'", other_partitions=10000), "b2", "p1"),
    ("bandwidth", question("--rate @", until="60s", mode="kraft", network="1MB/s"), "2MB/s", "200kB/s"),
    (
        "disk-bandwidth",
        question("--set auto.offset.reset=@", [READER], topics=LARGE, disk="100MB/s"),
        "earliest",
        "latest",
    ),
    ("bursts", question("--rate @ --set linger.ms=20"), "1MB/s", "20/s"),
    ("bursts", question("--rate 1MB/s --set batch.size=@"), "200000", "16384"),
    (
        "record-size",
        question(
            "--set max.message.bytes=3000 --fault 'pause b1 at 2s for @'",
            [WRITER | RDKAFKA],
            topics=topic(record_size="1kB"),
        ),
        "4s",
        "100ms",
    ),
    ("follower-size-limit", question(version="@", topics=topic(record_size="5kB"), **UNEQUAL), "2.5", "2.6"),
    ("follower-size-limit", question(version="2.5", topics=topic(record_size="@"), **UNEQUAL), "5kB", "1kB"),
    ("follower-ahead", question(AHEAD, until="30s", version="@", topics=CLEAN_PAIR), "2.0.0", "2.1"),
    ("held-records", question("--fault 'wipe @ at 1s for 1s'", topics=topic(holds="1MB")), "brokers", "b1"),
    ("zookeeper-server", question("--fault 'crash rack(@) at 1s'", racks=RACKS | {"a": [1, "zookeeper"]}), "a", "b"),
    ("consumers", question("--set group.id=g --fault '@ app at 2s for 1s'", [READER]), "crash", "pause"),
    ("groups", question(f"{GROUP} {RESTART} --set client.rack=a", racks=RACKS, version="@"), "3.5", "3.4"),
    ("groups", question(f"{GROUP} --set client.rack=@", racks=RACKS, topics=topic(partitions=[[1, 2]])), "c", "a"),
    ("poll-interval", question(f"{GROUP} --library @ --fault 'stall app1 at 10s'", until="30s"), "librdkafka", "java"),
    ("tcp-window", question(f"{FAR} --rate @"), "1MB/s", "20/s"),
    ("reassignment", question("--fault 'reassign t-0 to b2 b3 at 1s'", version="@"), "2.3", "2.4"),
    ("flush-settings", question("--set flush.messages=1", [{"@": "one"}]), "producer", "consumer"),
    ("hung-disk", question("--fault '@ b1 at 1s'"), "hang_disk", "fail_disk"),
    ("log-recovery", question("--fault '@ b1 at 1s for 3s'", topics=LARGE), "crash", "stop"),
    ("log-recovery", question(RESTART, topics=LARGE, log_recovery="@"), "0s", "2s"),
    ("committed-offsets", question(f"{GROUP} --fault 'stop @ at 5s'", [WRITER, READER], topics=OFFSETS), "b1", "b2"),
]
# The write starts the session's clock, and the second client connects to b1 after the fault.
CONNECT_TWICE = """
echo record | kcat -b "$KAFKA_BOOTSTRAP_SERVERS" -P -t orders && sleep 1 &&
  kcat -b "${KAFKA_BOOTSTRAP_SERVERS%%,*}" -L -m 1
"""


def result(command, *arguments):
    done = PLACE.run(command, "--format", "json", *arguments)
    assert done.out, done.err
    return json.loads(done.out)


def names(run):
    return [limit["name"] for limit in run["limits"]]


def arguments_of(text, value):
    scenario, options = text.replace("@", value).split("\n")
    return [PLACE.write("s.json", scenario), *shlex.split(options)]


def test_table():
    """Each deviation has a condition, which this file tests, or says why it has none"""
    rows = [row for row in result("describe", "fidelity")["fidelity"] if not row["name"].startswith("gap-")]
    tested = {case[0] for case in CASES} | {"served-connections"}
    text = " ".join(PLACE.run("describe", "fidelity").out.split())
    for row in rows:
        opening = "A result names this limit if " if row["name"] in tested else "No result names this limit. "
        assert row["condition"].startswith(opening), row
        assert row["condition"].removeprefix(opening).strip("."), row
        has(text, row["condition"])


def test_conditions():
    """Each condition holds in one run, and not in a run that differs in one value"""
    wrong = []
    for name, text, *values in CASES:
        found = [names(result("run", *arguments_of(text, value))) for value in values]
        if found != [[name], []]:
            wrong.append((name, values, found))
    same(wrong, [])


def test_served_connections():
    """A session names served-connections only if the application connects through a cut"""
    need("kcat")
    for side, expected in [("application", ["served-connections"]), ("b2", [])]:
        fault = f"cut b1 from {side} at 900ms for 30s"
        run = result("serve", "--topic", "orders:1", "--fault", fault, "--", "sh", "-c", CONNECT_TWICE)
        same(names(run), expected)


@pytest.mark.parametrize(
    "options",
    [
        "--rate 5",
        "--rate 5 --kafka-version 2.8",
        pytest.param(f"--rate 1MB/s --racks 3 {GROUP}", marks=pytest.mark.long),
    ],
)
def test_ordinary_questions(options):
    """An everyday failure of the default cluster names no limit"""
    faults = [f"{kind} b1 at 5s for 20s" for kind in ("crash", "stop", "pause", "power_loss", "wipe", "fail_disk")]
    faults += ["cut b1 from b2 b3 at 5s for 20s", "slow_disk b1 by 200ms at 5s", "rolling_restart brokers at 5s"]
    for fault in faults:
        same((fault, names(result("run", "--fault", fault, *options.split()))), (fault, []))


@pytest.mark.long
def test_library():
    """At most one in ten library scenarios names a limit"""
    runs = result("run", *sorted(Path(LIBRARY).glob("*.json")))["runs"]
    limited = {run["file"]: names(run) for run in runs if names(run)}
    assert len(limited) * 10 <= len(runs), limited
