"""`audit --tolerate` fails closed, and the report begins with its verdict."""

import itertools
import json

import pytest

from assertions import has, same
from audited import QUICK, audit, found, harms, write_nodes, write_topics
from place import Place

pytestmark = pytest.mark.slow

PLACE = Place()
NUMBERS = itertools.count()
TWO = "min.insync.replicas=2"
GATE = ["--kafka-version", "3.9", "--repair", "1m", "--pairs", "1", "--tolerate", "1"]
GOOD = write_topics(PLACE, "good.txt", {"t": (TWO, ["1,2,3"])})
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"


def nodes(racks="abc", settings="", controllers=()):
    return write_nodes(PLACE, f"nodes-{next(NUMBERS)}", racks, settings, controllers)


def gate(*files):
    return audit(PLACE, *GATE, "--from", *files)


def scenario(**cluster):
    topics = {"t": {"partitions": [[1, 2, 3]], "config": {"min.insync.replicas": 2}}}
    return PLACE.write("ours.json", json.dumps({"cluster": {"mode": "kraft", "topics": topics, **cluster}}))


def strimzi(pod, status=None):
    config = {"default.replication.factor": 3, "min.insync.replicas": 2}
    kafka = {"replicas": 3, "rack": {"topologyKey": "zone"}, "config": config, "template": {"pod": pod}}
    resource = {"apiVersion": "kafka.strimzi.io/v1beta2", "kind": "Kafka", "metadata": {"name": "k"}, "status": status}
    return PLACE.write("k.yaml", json.dumps({**resource, "spec": {"kafka": kafka, "zookeeper": {"replicas": 3}}}))


def test_textbook():
    """A textbook cluster gets a calm report, and JSON marks its limits as inherent"""
    brokers = nodes(settings=f"default.replication.factor=3\n{TWO}\n", controllers=(7, 8, 9))
    given = ["--from", brokers, GOOD, "--kafka-version", "3.9", "--tolerate", "1"]
    given += ["--controller-racks", "a,b,c"]
    ended = PLACE.run("audit", *given, *QUICK)
    same(ended.out.splitlines()[0], "Survives the loss of any one broker or rack. No setting to change.")
    same((ended.returncode, "DATA LOSS" in ended.out, "stays eligible" in ended.out), (0, False, False))
    has(ended.out, "As in any such cluster")
    result = audit(PLACE, *given)
    has(result["known_bugs"], "skipped leader epoch")
    same(({finding["inherent"] for finding in result["findings"]}, result["tolerates"]), ({True}, ["yes", "no"]))
    has(found(result, "The last member")["fix"], "can lower min.insync.replicas")


def test_not_understood():
    """Each kind of relevant input that is left out is named, and bystanders are not"""
    folder = nodes(settings="min.insync.replica=2\nunclean.leader.election.enable=${UNCLEAN}\nour.plugin.port=1\n")
    write_topics(PLACE, f"{folder}/more/deep/topics.txt", {"u": ("", ["1"])})
    PLACE.write(f"{folder}/create.sh", "kafka-topics.sh --create --topic u --replication-factor 1\n")
    PLACE.write(f"{folder}/connect.properties", "key.converter=x\noffset.storage.replication.factor=1\n")
    PLACE.write(f"{folder}/certificates/ca.pem", "a certificate\n")
    result = gate(folder, GOOD, "--ignore", "more")
    same((result["exit"], len(result["not_understood"])), (12, 3))
    has(" ".join(result["not_understood"]), "min.insync.replica ", "placeholder", "create.sh")
    result = gate(folder, GOOD)
    same((result["exit"], len(result["not_understood"])), (10, 3))


def test_zones():
    """A required zone is read, and an unknown placement gives no verdict"""
    terms = {"nodeSelectorTerms": [{"matchExpressions": [{"key": "zone", "operator": "In", "values": ["a"]}]}]}
    own = {"matchExpressions": [{"key": "strimzi.io/name", "operator": "In", "values": ["k-kafka"]}]}
    apart, *others = (
        {"affinity": {"podAntiAffinity": {REQUIRED: [{"topologyKey": "zone", "labelSelector": selector}]}}}
        for selector in (own, None, {"matchLabels": {"app": "postgres"}})
    )
    same([gate(strimzi(pod))["exit"] for pod in others], [12, 12])
    same(gate(strimzi({"affinity": {"nodeAffinity": {REQUIRED: terms}}}))["exit"], 10)
    same(gate(strimzi(apart))["exit"], 0)
    same(gate(strimzi(apart, {"conditions": [{"type": "NotReady", "status": "True"}]}))["exit"], 12)
    same(gate(strimzi({}))["exit"], 12)
    same([gate("k.yaml", "--broker-racks", racks)["exit"] for racks in ("a,b,c", "2=a,1=a,0=a")], [0, 10])
    for racks in ("a,b", "0=a,0=b,1=c", "a,,c"):
        same(PLACE.run("audit", "--from", "k.yaml", "--broker-racks", racks).returncode, 64)


def test_described_state():
    """The audit does not make the state healthier than it was described"""
    adding = write_topics(PLACE, "state.txt", {"t": ("", ["1,2,3/1"])}, "\tAdding Replicas: 2,3")
    same(gate(nodes(), adding)["exit"], 10)
    removing = write_topics(PLACE, "state.txt", {"t": ("", ["1,2,3"])}, "\tRemoving Replicas: 2,3")
    same(gate(nodes(), removing)["exit"], 10)
    both = PLACE.read(write_topics(PLACE, "state.txt", {"t": ("", ["1,2,3", "2,3,1/2"])}))
    first = gate(nodes(), PLACE.write("state.txt", both.replace("Leader: 2", "Leader: none")))["findings"][0]
    same((first["harm"], first["failures"], first["partitions"]), ("no_leader", 0, 1))
    status = "LeaderId: 7\nMaxFollowerLag: 9000\nMaxFollowerLagTimeMs: 4500000\nCurrentVoters: [7,8,9]\n"
    lagging = gate(nodes([""] * 3, controllers=(7, 8, 9)), GOOD, PLACE.write("quorum.txt", status))
    has(found(lagging, "while one controller is down")["fix"], "caught up")
    weak = nodes(settings="transaction.state.log.replication.factor=1\n")
    has(harms(gate(weak), 1), ("loss", 1, "__transaction_state"))


def test_lost_metadata():
    """A restart of the only controller fails the gate if its storage is ephemeral"""
    result = audit(PLACE, scenario(controllers=1, ephemeral=["c1"]), *GATE)
    lost = found(result, "METADATA LOST")
    same((result["exit"], lost["fix"]), (10, "3 dedicated controllers."))
    has(PLACE.run("run", lost["scenario"], "--format", "json").out, '"metadata_lost"')


def test_ephemeral_quorum():
    """An ephemeral quorum survives one failure, but gets a finding"""
    result = audit(PLACE, scenario(controllers=3, ephemeral=["c1", "c2", "c3"]), *GATE)
    same(result["exit"], 0)
    has(found(result, "METADATA LOST")["fix"].lower(), "persistent")


def test_no_recovery():
    """A cluster that stays out of service after the repair fails the gate"""
    result = audit(PLACE, scenario(mode="zookeeper"), *GATE, "--defect", "never-rejoins-isr")
    same((result["exit"], found(result, "NO RECOVERY")["failures"]), (10, 1))


def test_race():
    """The verdict on a race does not depend on the seed"""
    file = scenario(racks={"a": [1, 3, "c1", "c2", "c3"], "b": [2]})
    rates = {found(audit(PLACE, file, *GATE, "--seed", seed), "LOSS after one")["lost_races"] for seed in "12"}
    assert len(rates) == 1, rates
    assert 0 < min(rates) < 50, rates


def test_two_sites():
    """Two sites get four replicas, and the cost names the fullest broker"""
    stop = found(gate(nodes("abab"), GOOD), "WRITES STOP")
    has(stop["fix"], "4 replicas", "--throttle", "--verify")
    has(stop["cost"], "b4 grows from 0 to 1")


def test_harmful_way():
    """A procedure that stops writes in its simulation is not printed"""
    mixed = write_topics(PLACE, "state.txt", {"t": (TWO, ["1,2,3", "1"])})
    loss = found(gate(nodes(), mixed), "DATA LOSS after one")
    same(loss["commands"], [])
    has(loss["fix"], "t-1 refuses writes")


def test_reading():
    """A joined line shows no password, flushing gets a warning, and two templates are told apart by their roles"""
    joined = PLACE.run("audit", "--from", nodes(settings=TWO + " ssl.key.password=sesame\n"))
    same((joined.returncode, "sesame" in joined.err), (65, False))
    voters = "\ncontroller.quorum.voters=1@a:9093\n"
    files = [
        PLACE.write(f"{roles}.properties", f"process.roles={roles}{voters}")
        for roles in ("broker", "broker,controller")
    ]
    flushed = write_topics(PLACE, "state.txt", {"t": ("flush.messages=1", ["1,2,3"])})
    ended = PLACE.run("new", "made", "--story", "rolling-restart", "--from", *files, flushed)
    has(ended.out + ended.err, "used for brokers 2, 3")
    has(PLACE.read("made.json"), '"flush.messages": 1')


def test_variable_without_separator():
    """A Compose variable that lacks its = does not put the password into a saved scenario"""
    variables = ["KAFKA_BROKER_ID=1", "KAFKA_ZOOKEEPER_CONNECT=zk:2181", "KAFKA_SSL_KEY_PASSWORDsesame"]
    service = {"image": "confluentinc/cp-kafka:7.9.0", "environment": variables}
    file = PLACE.write("slip/compose.yaml", f"services:\n  k1: {json.dumps(service)}\n")
    ended = PLACE.run("new", "slipped", "--story", "rolling-restart", "--from", file)
    same((ended.returncode, "sesame" in ended.out + ended.err + PLACE.read("slipped.json")), (0, False))
