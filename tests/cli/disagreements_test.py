"""Files that disagree never pass, and both lines are named."""

import json
import os
from collections.abc import Mapping

import pytest

from asking import ask, ask_json
from assertions import has, same
from audited import audit, write_topics
from place import ROOT, Place
from server_files import SAFE, Settings, servers, voters, write_compose, write_properties

PLACE = Place()
QUESTION = "--kafka-version 3.9 --rate 1/s --until 3s --expect 'records_lost == 0'"
GATE = ("--kafka-version", "3.9", "--pairs", "1", "--repair", "1m", "--tolerate", "1")
VOTERS, MINIMUM, UNCLEAN = "controller.quorum.voters", "min.insync.replicas", "unclean.leader.election.enable"
ONE, TWO = f"{MINIMUM}=1", f"{MINIMUM}=2"
OFFSETS = "__consumer_offsets"
QUORUM = "ClusterId: first\nLeaderId: 1\nCurrentVoters: [{}]\nCurrentObservers: []\n"


def changed(layout: str, changes: Mapping[int, Settings], common: Settings = SAFE) -> dict[int, dict[str, str]]:
    """An empty value removes the setting."""
    nodes = servers(layout, common)
    return {n: {key: value for key, value in {**nodes[n], **changes.get(n, {})}.items() if value} for n in nodes}


def files(layout: str, changes: Mapping[int, Settings], common: Settings = SAFE) -> str:
    return write_properties(PLACE, changed(layout, changes, common))


def with_file(folder: str, name: str, text: str) -> str:
    PLACE.write(f"{folder}/{name}", text)
    return folder


def with_topics(folder: str, configs: Mapping[str, str], replicas: str = "1,2,3", name: str = "topics.txt") -> str:
    write_topics(PLACE, f"{folder}/{name}", {topic: (text, [replicas]) for topic, text in configs.items()})
    return folder


def named(folder: str) -> str:
    """Named files are one cluster, whatever they say."""
    return " ".join(f"{folder}/{name}" for name in sorted(os.listdir(PLACE.path(folder))))


def agrees(folder: str) -> None:
    result = ask_json(PLACE, f"run --from {named(folder)} {QUESTION}")
    same((result["not_understood"], result["exit"]), ([], 0))


def disagrees(folder: str, *words: str) -> None:
    result = ask_json(PLACE, f"run --from {named(folder)} {QUESTION}")
    same((folder, result["exit"], len(result["not_understood"])), (folder, 12, 1))
    has(result["not_understood"][0], *words, "; ")


def reported(source: str, key: str, value: str) -> str:
    return f"  {key}={value} sensitive=false synonyms={{{source}_CONFIG:{key}={value}}}\n"


def logged(settings: Settings) -> str:
    lines = "".join(f"\t{key} = {value}\n" for key, value in settings.items())
    return f"[2026-01-01] INFO KafkaConfig values:\n{lines} (kafka.server.KafkaConfig)\n"


def half_finished_scale_out() -> tuple[str, str]:
    """Returns the folder, and the words that name its disagreement."""
    nodes = servers("combined")
    nodes |= {n: {**nodes[1], "node.id": str(n), VOTERS: voters(1, 2, 3, 4, 5)} for n in (4, 5)}
    return write_properties(PLACE, nodes), "1.properties:3 and 4.properties:3 disagree about the voters"


def test_half_finished_scale_out() -> None:
    """The shortest list of voters is simulated, and a test does not pass"""
    folder, lines = half_finished_scale_out()
    limit = "--fault 'crash b1 b2 for 60s' --expect 'no_controller <= 15s'"
    has(ask(PLACE, f"run --from {folder} --kafka-version 3.7 --rate 1/s {limit}", 11), lines)


@pytest.mark.long
def test_audit_of_scale_out() -> None:
    """An audit does not pass while the voters disagree, also from a saved scenario"""
    folder, lines = half_finished_scale_out()
    ask(PLACE, f"new scale-out --from {folder} --kafka-version 3.9")
    for result in (audit(PLACE, *GATE, "--from", folder), audit(PLACE, *GATE, "scale-out.json")):
        same(result["exit"], 12)
        has(result["not_understood"][0], lines)


def test_voters() -> None:
    """Voters must have the same ids and addresses everywhere, in any order and spelling"""
    for other in (
        "3@k3:9093 , 2@K2:9093,1@k1:9093",
        "1@k1.example.com:9093,2@localhost:9093,3@10.0.0.3:9093",
        "1@${A}:9093,2@k2:9093,3@k3:9093",
    ):
        agrees(files("combined", {2: {VOTERS: other}}))
    for other in ("1@k2:9093,2@k1:9093,3@k3:9093", "1@k1:9093,2@k2:9093,3@k3:9094"):
        disagrees(files("combined", {2: {VOTERS: other}}), "1.properties:3 and 2.properties:3", "address")
    agrees(write_compose(PLACE, changed("combined", {2: {VOTERS: "1@node1:9093,2@k2:9093,3@node3:9093"}})))
    disagrees(write_compose(PLACE, changed("combined", {2: {VOTERS: voters(1, 2)}})), "yaml:8 and compose.yaml:17")


def test_quorum_output() -> None:
    """The quorum's status must show the voters of the files, unless the quorum is dynamic"""
    agrees(with_file(files("combined", {}), "quorum.txt", QUORUM.format("3,1,2")))
    folder = with_file(files("dedicated", {}), "quorum.txt", QUORUM.format("7,8,9,10,11"))
    disagrees(folder, "quorum.txt:3 and 1.properties:3", "kafka-features.sh")
    feature = "Feature: kraft.version SupportedMinVersion: 0 SupportedMaxVersion: 1 FinalizedVersionLevel: 1\n"
    agrees(with_file(folder, "features.txt", feature))
    disagrees(with_file(folder, "old.txt", QUORUM.format("7,8,9")), "old.txt:3 and quorum.txt:3")
    disagrees(with_file(files("zookeeper", {}), "quorum.txt", QUORUM.format("1,2,3")), "quorum.txt:3", "the mode")


def test_cluster_ids() -> None:
    """Compose, meta.properties, a log and the quorum's status must show one cluster id"""
    first = {**SAFE, "CLUSTER_ID": "first"}
    log = logged(servers("combined")[1]) + "[t] INFO Incarnation x of broker 1 in cluster {} is now STARTING.\n"
    for name, text, line in [
        ("meta.properties", "version=1\nnode.id=1\ncluster.id={}\n", 3),
        ("server.log", log, 8),
        ("quorum.txt", QUORUM.format("1,2,3").replace("first", "{}"), 1),
    ]:
        folder = write_compose(PLACE, servers("combined", first))
        agrees(with_file(folder, name, text.format("first")))
        disagrees(with_file(folder, name, text.format("other")), f"{name}:{line} and compose.yaml:11", "the id")
    for other, line in (("other", 21), ("", 12)):  # without the variable, the image uses an id of its own
        folder = write_compose(PLACE, changed("combined", {2: {"CLUSTER_ID": other}}, first))
        disagrees(folder, f"compose.yaml:11 and compose.yaml:{line} ")


def test_zookeeper() -> None:
    """Brokers may name different servers of one ensemble, but not another ensemble or another root"""
    for other in ("z2:2181, zk.example.com:2181/", "localhost:2181", "10.0.0.1:2181", "${ZK}"):
        agrees(files("zookeeper", {2: {"zookeeper.connect": other}}))
    for other in ("zk:2181/kafka", "other:2181"):
        disagrees(files("zookeeper", {2: {"zookeeper.connect": other}}), "1.properties:2 and 2.properties:2")


def test_nodes() -> None:
    """Each node has one file, and its roles fit the voters and the replicas"""
    folder = files("zookeeper", {})
    PLACE.write(f"{folder}/a/server.properties", PLACE.read(f"{folder}/1.properties"))
    PLACE.write(f"{folder}/b/server.properties", PLACE.read(f"{folder}/1.properties"))
    line = f"run --from {folder}/a/server.properties {folder}/b/server.properties {QUESTION}"
    has(ask(PLACE, line, 12), " a/server.properties:1 and b/server.properties:1 ")
    disagrees(files("combined", {3: {"process.roles": "broker"}}), "1.properties:3 and 3.properties:2", "node 3")
    disagrees(files("dedicated", {1: {"process.roles": "broker,controller"}}), "1.properties:2", "node 1")
    topics = {"t": TWO, OFFSETS: TWO}
    has(
        ask(PLACE, f"run --from {with_topics(files('dedicated', {}), topics, '1,2,7')} {QUESTION}", 12),
        "7.properties:2 and topics.txt:2",
    )
    disagrees(with_topics(write_compose(PLACE, servers("zookeeper")), topics, "1,2,4"), "topics.txt:2", "node 4")
    agrees(with_topics(files("zookeeper", {}), topics, "1,2,4"))


def test_one_value() -> None:
    """Nodes must agree on a setting that the model has only once, if Kafka obeys those nodes"""
    for layout, node, key, value, lines in [
        ("zookeeper", 2, MINIMUM, "3", "1.properties:4 and 2.properties:4"),
        ("zookeeper", 2, MINIMUM, "", "2.properties (which has no such line) and 1.properties:4"),
        ("combined", 3, UNCLEAN, "true", "3.properties:6 and 1.properties"),
        ("combined", 3, "broker.session.timeout.ms", "20000", "3.properties:6"),
        ("dedicated", 2, "broker.heartbeat.interval.ms", "500", "2.properties:6"),
        ("dedicated", 8, "auto.leader.rebalance.enable", "false", "8.properties:6"),
    ]:
        disagrees(files(layout, {node: {key: value}}), lines, key)
    agrees(files("combined", {3: {"num.replica.fetchers": "4", "broker.session.timeout.ms": "9000", UNCLEAN: "FALSE"}}))
    agrees(files("dedicated", {8: {MINIMUM: "", "broker.heartbeat.interval.ms": "500"}}))


def test_other_mode() -> None:
    """A key that Kafka itself ignores in the cluster's mode prevents no pass"""
    agrees(files("combined", {}, {**SAFE, "zookeeper.connection.timeout.ms": "18000"}))


def test_deciding_role() -> None:
    """The controllers' files decide the length of a session, and the least default of the brokers applies"""
    short = {"broker.session.timeout.ms": "3000"}
    for nodes, value in (((1, 2, 3), 9000), ((7, 8, 9), 3000)):
        ask(PLACE, f"new session-{value} --from {files('dedicated', dict.fromkeys(nodes, short))}")
        same(json.loads(PLACE.read(f"session-{value}.json"))["cluster"]["config"]["broker.session.timeout.ms"], value)
    folder = files("zookeeper", {2: {"default.replication.factor": ""}})
    has(ask(PLACE, f"new least --from {folder}"), "1.properties:3:1: warning", "2.properties gives", "(1 replica)")


def test_reports() -> None:
    """A node's file must fit its export and its log, except for dynamic settings and defaults"""
    heading = "All configs for broker 1 are:\n"
    lag, rack = "replica.lag.time.max.ms", {"broker.rack": "a"}
    for own, text, lines in [
        ({lag: "60000"}, reported("DEFAULT", lag, "30000"), "1.properties:5 and report.txt:2"),
        ({}, reported("STATIC_BROKER", lag, "5000"), "1.properties (which has no such line) and report.txt:2"),
        (rack, reported("STATIC_BROKER", "broker.rack", "b"), "1.properties:5 and report.txt:2"),
        ({lag: "60000"}, reported("DYNAMIC_BROKER", lag, "5000"), ""),
        ({}, reported("DEFAULT", lag, "30000") + reported("STATIC_BROKER", "num.partitions", "9"), ""),
        ({UNCLEAN: "False"}, reported("STATIC_BROKER", UNCLEAN, "false"), ""),
    ]:
        folder = with_file(files("zookeeper", {1: own}), "report.txt", heading + text)
        if lines:
            disagrees(folder, lines)
        else:
            agrees(folder)
    running = {**servers("zookeeper")[1], lag: "30000", "log.flush.interval.ms": "null"}
    agrees(with_file(files("zookeeper", {}), "server.log", logged(running)))
    folder = with_file(files("zookeeper", {1: {MINIMUM: "1"}}), "server.log", logged(running))
    disagrees(folder, "1.properties:4 and server.log:5")


def test_two_exports() -> None:
    """Two descriptions of a topic must have the same settings and replicas, in any order"""
    for configs, replicas, lines in [
        (TWO, "3,1,2", ""),
        (ONE, "1,2,3", "a.txt:1 and b.txt:1"),
        (TWO, "1,2", "a.txt:2 and b.txt:2"),
    ]:
        folder = with_topics(files("zookeeper", {}), {"t": TWO}, name="a.txt")
        with_topics(folder, {"t": configs}, replicas, "b.txt")
        if lines:
            disagrees(folder, lines)
        else:
            agrees(folder)
    folder = with_topics(files("zookeeper", {}), {"t": TWO})
    for name, target in (("a.json", [1, 2]), ("b.json", [2, 3])):
        plan = {"version": 1, "partitions": [{"topic": "t", "partition": 0, "replicas": target}]}
        with_file(folder, name, json.dumps(plan))
    disagrees(folder, "a.json:1 and b.json:1")


def test_declared_topic() -> None:
    """A declared topic must fit its export, which may also show inherited values"""
    resource = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata:\n  name: t\nspec:\n"
    for spec, exported, lines in [
        ("  replicas: 3\n  partitions: 9\n", TWO, ""),
        (f"  config:\n    {MINIMUM}: 3\n", f"{MINIMUM}=3", ""),
        ("  replicas: 1\n", TWO, "t.yaml:4 and topics.txt:1"),
        (f"  config:\n    {MINIMUM}: 1\n", TWO, "t.yaml:7 and topics.txt:1"),
        ("  replicas: 3\n", f"{MINIMUM}=3", "t.yaml:4 and topics.txt:1"),
    ]:
        folder = with_topics(
            with_file(files("zookeeper", {}), "t.yaml", resource + spec), {"t": exported, OFFSETS: TWO}
        )
        if lines:
            disagrees(folder, lines)
        else:
            agrees(folder)
    creating = {n: {"KAFKA_CREATE_TOPICS": f"t:1:{n}"} for n in (2, 3)}
    disagrees(write_compose(PLACE, changed("zookeeper", creating)), "compose.yaml:18 and compose.yaml:27")


def test_strimzi_with_export() -> None:
    """The hosts and racks that the reader of Strimzi's resources makes up contradict no export"""
    kafka = {"replicas": 3, "rack": {"topologyKey": "zone"}, "config": SAFE}
    resource = {"apiVersion": "kafka.strimzi.io/v1beta2", "kind": "Kafka", "metadata": {"name": "k"}}
    PLACE.write("strimzi/k.yaml", json.dumps({**resource, "spec": {"kafka": kafka, "zookeeper": {"replicas": 3}}}))
    text = ""
    for number, rack in enumerate("cab"):
        running = {**SAFE, "broker.rack": rack, "zookeeper.connect": "k-zookeeper-client:2181"}
        text += f"All configs for broker {number} are:\n"
        text += "".join(reported("STATIC_BROKER", key, value) for key, value in running.items())
    agrees(with_file("strimzi", "brokers.txt", text))
    disagrees(with_file("strimzi", "brokers.txt", text.replace(TWO, ONE)), "k.yaml:1 and brokers.txt:3")


def test_old_export() -> None:
    """An export whose topics may all have inherited a value does not hide a change of the brokers' files"""
    both = ("t", OFFSETS)
    for common, configs, lines in [
        ({MINIMUM: "1"}, dict.fromkeys(both, TWO), "topics.txt:1 and 1.properties:3"),
        ({}, dict.fromkeys(both, TWO), "topics.txt:1 and 1.properties (which has no such line)"),
        ({}, dict.fromkeys("tu", TWO), "topics.txt:1 and 1.properties"),
        ({MINIMUM: "3"}, dict.fromkeys(both, TWO), "topics.txt:1 and 1.properties:3"),
        ({MINIMUM: "1"}, {"t": TWO, "__transaction_state": ONE}, "topics.txt:1 and 1.properties:3"),
        ({UNCLEAN: "true"}, dict.fromkeys(both, f"{UNCLEAN}=false"), "topics.txt:1 and 1.properties:3"),
        ({}, dict.fromkeys(both, "flush.messages=1"), "flush.messages"),
    ]:
        disagrees(with_topics(files("zookeeper", {}, common), configs), lines)
    agrees(with_topics(files("zookeeper", {}, {MINIMUM: "1"}), {"t": TWO, OFFSETS: ONE}))
    agrees(with_topics(files("zookeeper", {}, {}), {"t": TWO, OFFSETS: ""}))
    alone = with_topics(files("zookeeper", {}, {}), {"t": TWO})
    has(ask(PLACE, f"run --from {alone} {QUESTION}"), f"assumed: t has its own {MINIMUM}")
    flushing = files("zookeeper", {}, {"log.flush.scheduler.interval.ms": "500"})
    agrees(with_topics(flushing, dict.fromkeys(both, "flush.ms=500")))


def test_settled_export() -> None:
    """The output of kafka-configs.sh shows whether a topic has inherited its value from a file"""
    for source, is_settled in (("DYNAMIC_TOPIC", True), ("DYNAMIC_DEFAULT_BROKER", True), ("STATIC_BROKER", False)):
        folder = with_topics(files("zookeeper", {}, {MINIMUM: "1"}), {"t": TWO, OFFSETS: TWO})
        text = "".join(
            f"All configs for topic {name} are:\n{reported(source, MINIMUM, '2')}" for name in ("t", OFFSETS)
        )
        with_file(folder, "configs.txt", text)
        if is_settled:
            agrees(folder)
        else:
            disagrees(folder, "configs.txt:2 and 1.properties:3")


def test_audit_of_old_export() -> None:
    """The audit tries the weaker value, marks its finding as assumed, and points to the broker's file"""
    fast = {MINIMUM: "1", "replica.lag.time.max.ms": "6000"}
    folder = with_topics(files("zookeeper", {}, fast), {"t": TWO, OFFSETS: TWO})
    result = audit(PLACE, "--kafka-version", "3.9", "--tolerate", "1", "--from", folder)
    same(result["exit"], 12)
    alone = [finding for finding in result["findings"] if f"With {ONE}" in finding["cause"]]
    assert alone, result["findings"]
    for finding in alone:
        has(json.dumps(finding), "a topic with the cluster's defaults", "1.properties")


def test_placeholders() -> None:
    """A placeholder of any syntax is unknown, unless the mode ignores its key or an export has the value"""
    lag = "replica.lag.time.max.ms"
    for value in ("{{ lag }}", "${LAG}", "$LAG", "<%= @lag %>", "%{lag}", "{lag}", "@lag@", "{% if a %}1{% endif %}"):
        disagrees(files("combined", {2: {lag: value}}), f"{lag} is unknown", "2.properties:6")
    for key in (MINIMUM, UNCLEAN, "broker.session.timeout.ms"):
        disagrees(files("combined", {2: {key: "{{ x }}"}}), f"{key} is unknown")
    disagrees(
        files("combined", {}, {**SAFE, VOTERS: "{{ all | join(',') }}"}), f"{VOTERS} is unknown", "1.properties:3"
    )
    bootstrap = "controller.quorum.bootstrap.servers"
    disagrees(files("combined", {}, {VOTERS: "", bootstrap: "${ALL}"}), f"{bootstrap} is unknown", "1.properties:3")
    agrees(files("combined", {}, {VOTERS: "", bootstrap: "${A}:9093,${B}:9093,${C}:9093"}))
    agrees(files("combined", {2: {"zookeeper.session.timeout.ms": "${MS}", "num.partitions": "${N}"}}))
    report = "All configs for broker 2 are:\n" + reported("STATIC_BROKER", lag, "20000")
    agrees(with_file(files("combined", {2: {lag: "${LAG}"}}), "report.txt", report))
    limit = "--fault 'cut b2 from b1 at 2s for 50s' --expect 'writes_stopped <= 20s'"
    for value, code in (("30000", 11), ("{{ lag }}", 12)):
        ask(PLACE, f"run --from {files('zookeeper', {}, {**SAFE, lag: value})} --rate 1/s {limit}", code)


def test_audit_of_template() -> None:
    """No finding rests on the default of a setting whose value is unknown"""
    unknown = dict.fromkeys((*SAFE, "offsets.topic.replication.factor"), "${N}")
    unknown |= {"transaction.state.log.replication.factor": "${N}", "transaction.state.log.min.isr": "${N}"}
    template = "broker.id={{ id }}\nzookeeper.connect={{ zk }}\n"
    loop = "{% for key, value in settings %}\n{{ key }}={{ value }}\n{% endfor %}\n"
    for given, line in [
        (PLACE.write("a.j2", template + "".join(f"{key}={{{{ n }}}}\n" for key in SAFE)), "a.j2:3"),
        (PLACE.write("b.j2", template + "log.dirs=/a\nnum.io.threads=8\n" + loop), "b.j2:7"),
        (write_compose(PLACE, servers("zookeeper", unknown), "wurstmeister/kafka"), "compose.yaml:8"),
    ]:
        result = audit(PLACE, *GATE, "--from", given)
        same((given, result["exit"], [row for row in result["findings"] if not row["inherent"]]), (given, 12, []))
        has(" ".join(result["not_understood"]), line)


def test_scenario_for_kafka() -> None:
    """A scenario that only Kafka's code can play is copied, and nothing warns that the model lacks its settings"""
    path = os.path.join(ROOT, "scenarios", "kafka", "bug-skipped-marker.json")
    has(ask(PLACE, f"new copy --from {path}"), "run copy.json --on-kafka")
    has(ask(PLACE, "validate copy.json"), "0 errors, 0 warnings")
    has(ask(PLACE, f"run --from {path}", 65), "error[needs-kafka]")
