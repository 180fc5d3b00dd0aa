"""What fails an audit, and what its first screen shows."""

import json
import re
from pathlib import Path

import pytest

from assertions import has, same
from audited import audit, found, write_nodes, write_topics
from place import Place

PLACE = Place()
QUICKEST = ("--kafka-version", "3.9", "--repair", "2m", "--pairs", "1")
LOSSY = (Path(__file__).resolve().parents[2] / "examples/payments/compose.yaml").read_text(encoding="utf-8")
TWO = "min.insync.replicas=2"


def compose(replicas=3, minimum=2, unclean="false"):
    text = LOSSY.replace("replication-factor 2", f"replication-factor {replicas}")
    text = text.replace("INSYNC_REPLICAS: 1", f"INSYNC_REPLICAS: {minimum}").replace('"true"', f'"{unclean}"')
    return PLACE.write("compose.yaml", text)


def cluster(replicas=(1, 2, 3), minimum=2, **members):
    topics = {"t": {"partitions": [replicas], "config": {"min.insync.replicas": minimum}}}
    return PLACE.write("cluster.json", json.dumps({"cluster": {"mode": "kraft", "topics": topics, **members}}))


def exits(*given, rules=((), ("--tolerate", "1"))):
    return [audit(PLACE, *given, *QUICKEST, *rule)["exit"] for rule in rules]


def blamed_keys(result):
    return {source["key"] for finding in result["findings"] if finding["avoidable"] for source in finding["sources"]}


@pytest.mark.long
def test_tutorial():
    """The tutorial's line passes for the fixed file, and fails for each regression with its settings named"""
    minimum, unclean = "KAFKA_MIN_INSYNC_REPLICAS", "KAFKA_UNCLEAN_LEADER_ELECTION_ENABLE"
    for changes, keys in [
        ({}, set()),
        ({"minimum": 1}, {minimum}),
        ({"unclean": "true"}, {unclean}),
        ({"minimum": 1, "unclean": "true"}, {minimum, unclean}),
        ({"replicas": 2, "minimum": 1}, {minimum}),
        ({"replicas": 1, "minimum": 1, "unclean": "true"}, {minimum, unclean, "--replication-factor"}),
    ]:
        ended = PLACE.run("audit", "--from", compose(**changes), "--format", "json")
        same((changes, ended.returncode, blamed_keys(json.loads(ended.out))), (changes, 10 if keys else 0, keys))


@pytest.mark.long
def test_three_failures():
    """A weak setting that two failures do not expose has a scenario, which passes once the setting is sound"""
    result = audit(PLACE, cluster(minimum=1, controllers=["b1", "b2", "b3"]), *QUICKEST)
    finding = found(result, "alone in its ISR")
    same((result["exit"], result["passes"], finding["failures"], result["tolerates"][0]), (10, "no", 3, "yes"))
    same(PLACE.run("run", finding["scenario"]).returncode, 11)
    same(PLACE.run("run", finding["scenario"], "--set", TWO).returncode, 0)


def test_machines():
    """A harm that the machines cannot avoid passes with an explanation, and fails --tolerate"""
    alone = cluster([1], 1, brokers=1, controllers=["b1"])
    same(exits(alone), [0, 10])
    has(PLACE.run("audit", alone, *QUICKEST).out, "One failure can lose", "no setting avoids", "--tolerate 1 would")


@pytest.mark.long
def test_two_machines():
    """With a second broker, a single replica or a minimum of 1 is avoidable, but a stop of writes is not"""
    same(exits(cluster([1], 1, brokers=2), rules=[()]), [10])
    same(exits(cluster([1, 2], 1, brokers=2)), [10, 0])
    same(exits(cluster([1, 2], 2, brokers=2)), [0, 10])


@pytest.mark.long
def test_hidden_setting():
    """A rack's loss that no setting avoids does not hide a weak setting"""
    racks = {"a": [1, 2, 3], "x": ["c1"], "y": ["c2"], "z": ["c3"]}
    same(exits(cluster(racks=racks)), [0, 10])
    same(exits(cluster(racks=racks), "--set", "acks=1", rules=[()]), [10])
    same(exits(cluster(minimum=1, racks=racks), rules=[()]), [10])
    same(exits(cluster([1], 1, racks=racks), rules=[()]), [10])


@pytest.mark.long
def test_stopped_writes():
    """--tolerate fails if writes stop for as long as so many machines are down"""
    same(exits(cluster(minimum=3)), [10, 10])
    same(exits(cluster(mode="zookeeper", minimum=3), rules=[("--tolerate", "0")]), [0])
    eligible = ("--kafka-version", "4.4", "--set", "eligible.leader.replicas.version=1", "--pairs", "1")
    result = audit(PLACE, cluster(controllers=5), *eligible, "--tolerate", "2")
    same((result["exit"], found(result, "WRITES STOP after two crashes")["avoidable"]), (10, False))
    result = audit(PLACE, cluster(controllers=5), *eligible)
    same((result["exit"], result["tolerates"], result["findings"]), (0, ["yes", "no"], []))
    result = audit(PLACE, cluster([1, 2, 3, 4, 5], 3, brokers=5, controllers=5), *eligible, "--tolerate", "2")
    same(result["exit"], 0)
    # The crash of one of two voters stops writes only if that voter holds a replica.
    same(exits(cluster(controllers=["b1", "b2"])), [0, 10])
    same(exits(cluster(controllers=2)), [0, 0])


@pytest.mark.long
def test_timeouts():
    """A harm that Kafka's default timeouts avoid names the lines of the guilty timeouts, and no others"""
    slow = "broker.session.timeout.ms=60000\nbroker.heartbeat.interval.ms=15000\n"
    nodes = write_nodes(PLACE, "slow", [""] * 3, f"default.replication.factor=3\n{TWO}\n{slow}", (1, 2, 3))
    result = audit(PLACE, "--from", nodes, "--kafka-version", "3.9", "--pairs", "1")
    finding = found(result, "NO RECOVERY")
    same((result["exit"], finding["inherent"]), (10, False))
    same(blamed_keys(result), {"broker.session.timeout.ms", "broker.heartbeat.interval.ms"})
    endless = cluster(config={"broker.session.timeout.ms": 300_000})
    result = audit(PLACE, endless, *QUICKEST)
    same(result["exit"], 10)
    same(found(result, "while one broker is down")["fix"], "Kafka's default for broker.session.timeout.ms.")


@pytest.mark.parametrize(
    "members",
    [
        pytest.param({"controllers": 1, "ephemeral": ["c1"]}, id="controller"),
        pytest.param({"ephemeral": ["b1", "b2", "b3"]}, id="brokers", marks=pytest.mark.long),
        pytest.param({"ephemeral": ["c1", "c2", "c3"]}, id="quorum", marks=pytest.mark.long),
    ],
)
def test_ephemeral(members):
    """Ephemeral storage is avoidable on brokers, on a quorum and on a single controller"""
    same(exits(cluster(**members), rules=[()]), [10])


def test_unread_input():
    """Input that was not understood leaves a sound cluster undecided, but does not excuse a weak one"""
    for folder, minimum, wanted in [("sound", 2, 12), ("weak", 1, 10)]:
        write_nodes(PLACE, folder, [""] * 3, controllers=())
        write_topics(PLACE, f"{folder}/topics.txt", {"t": (f"min.insync.replicas={minimum}", ["1,2,3"])})
        PLACE.write(f"{folder}/create.sh", "kafka-topics.sh --create --topic u --replication-factor 1\n")
        ended = PLACE.run("audit", "--from", folder, *QUICKEST)
        same((ended.returncode, "No verdict" in ended.out), (wanted, wanted == 12))
        has(ended.out, "create.sh")


@pytest.mark.long
def test_unknown_release():
    """The default of an ancient release leaves the audit undecided, but a weak setting fails it in any release"""
    sound = f"default.replication.factor=3\n{TWO}\n"
    nodes = write_nodes(PLACE, "undated", [""] * 3, sound, controllers=())
    ended = PLACE.run("audit", "--from", nodes, "--pairs", "1")
    same((ended.returncode, "--kafka-version" in "".join(ended.out.splitlines()[1:3])), (12, True))
    nodes = write_nodes(PLACE, "undated", [""] * 3, sound + "unclean.leader.election.enable=true\n", (1, 2, 3))
    ended = PLACE.run("audit", "--from", nodes)
    same((ended.returncode, "ZooKeeper mode" in ended.out), (10, False))


@pytest.mark.long
def test_volumes():
    """A log directory outside the data volume prevents a pass, and one without any volume is an assumption"""
    sound = PLACE.read(compose())
    misplaced = PLACE.write("compose.yaml", sound.replace("DIRS: /var/lib/kafka/data", "DIRS: /srv/logs"))
    ended = PLACE.run("audit", "--from", misplaced, "--pairs", "1", "--repair", "1m")
    same((ended.returncode, "outside its data volume" in " ".join(ended.out.split())), (12, True))
    bare = PLACE.write("compose.yaml", sound.replace(":/var/lib/kafka/data", ":/etc/kafka/secrets"))
    ended = PLACE.run("audit", "--from", bare, "--pairs", "1", "--repair", "1m")
    same((ended.returncode, "on no volume" in " ".join(ended.out.split())), (0, True))


@pytest.mark.long
def test_first_screen():
    """The user's topics come first, one cause has one block, and assumptions follow the findings"""
    topics = {
        "__transaction_state": ("", ["1"]),
        "__consumer_offsets": ("", ["2"]),
        "orders": ("unclean.leader.election.enable=true," + TWO, ["1,2,3"]),
    }
    nodes = write_nodes(PLACE, "screen", [""] * 3)
    given = ["--from", nodes, write_topics(PLACE, "screen.txt", topics), "--repair", "2m", "--pairs", "1"]
    text = PLACE.run("audit", *given, "--kafka-version", "4.4", "--out", "out").out
    titles = re.findall(r"^(?:DATA LOSS|NO LEADER).*: (.*) \(\d", text, re.MULTILINE)
    same(titles, ["orders", "__consumer_offsets and __transaction_state"])
    same(("ssumed" in text[: text.rindex("DATA LOSS")], "Assumed: Kafka 4.4" in text), (False, True))
    # No upgrade fixes the bugs of the newest release.
    same(("Kafka bugs" in text, "Kafka bugs" in PLACE.read("out/findings.txt")), (False, True))
