"""How `new` and `audit` take a cluster's files."""

import json
import os

import pytest

from assertions import has, same
from place import ROOT, Place, source

OUTPUTS = os.path.join(ROOT, "tests", "cluster_files", "outputs")
PLACE = Place()
run, read, write = PLACE.run, PLACE.read, PLACE.write
STORY = ("--story", "rolling-restart")  # a story skips the search for an attack
BROKER = "broker.id=1\nzookeeper.connect=z:2181\nlog.dirs=/data\n"
TERRAFORM = 'resource "aws_msk_configuration" "c" {\n  server_properties = <<P\nmin.insync.replicas=2\nP\n}\n'


def output(name):
    return source("tests", "cluster_files", "outputs", name)


HEADER = "Topic: a\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2"
PARTITION = "\n\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2,3"
TOPIC = HEADER + PARTITION + "\tIsr: 1,2,3\n"
LOG = "[t] INFO KafkaConfig values: \n\tbroker.id = 1\n\tbroker.rack = r9\n\tmin.insync.replicas = 2\n"
COMPOSE = (
    "services:\n  k:\n    image: apache/kafka:3.7.0\n    environment:\n      KAFKA_NODE_ID: 5\n"
    "      KAFKA_PROCESS_ROLES: broker,controller\n      KAFKA_CONTROLLER_QUORUM_VOTERS: 5@k:9093\n"
)
LOG_END = "\tunclean.leader.election.enable = true\n (kafka.server.KafkaConfig)\n"


def made_from(*texts, folder=None):
    """Runs `new` on these files, or on a folder with the named files. Returns the result and the scenario's text."""
    place = Place()
    paths = [place.write(f"f{number}", text) for number, text in enumerate(texts)]
    for name, text in (folder or {}).items():
        place.write("folder/" + name, text)
    made = place.run("new", "s", "--from", *(paths or ["folder"]), *STORY)
    return made, place.read("s.json") if made.returncode == 0 else ""


def test_any_name():
    """Each kind is read under any name and through a pipe, and no secret is repeated"""
    for number, name in enumerate(["broker-configs", "server-log", "quorum", "kcat", "kcat-json", "log-dirs"]):
        text = output(name + ".out")
        path = write(f"input{number}.{['json', 'yml', 'log'][number % 3]}", text)
        for stem, arguments in [(name, ["--from", path]), (name + "-piped", ["--from", "-"])]:
            made = run("new", stem, *arguments, *STORY, commands=text)
            same((stem, made.returncode, made.err), (stem, 0, ""))
            has(read(stem + ".json"), '"mode": "kraft"')
            same("swordfish" in made.out + read(stem + ".json"), False)


def test_topics_alone():
    """--topics works without --from, and `new` prints what it assumed"""
    made = run("new", "hosted", "--topics", os.path.join(OUTPUTS, "kcat.out"))
    same(made.returncode, 0)
    has(made.out, "in KRaft mode, without eligible leader replicas (the files name no version; set --kafka-version)\n")
    has(made.out, "assumed: Brokers have Kafka's default settings")
    same(run("run", "hosted.json").returncode, 0)


def test_folder_of_outputs():
    """A folder's files are read whatever their names, without backups and files of other programs"""
    for name in ["broker-configs", "features", "topics", "producer"]:
        write(f"saved/{name}", output(name + ".out"))
    write("saved/b9.properties.bak", "node.id=9\nprocess.roles=broker\n")
    write("saved/main.tf", TERRAFORM)
    made = run("new", "all", "--from", "saved")
    same(made.returncode, 0)
    has(read("all.json"), "main.tf sets brokers", "b9.properties.bak holds settings or topics, but is hidden")
    for words in ['"brokers": 3,', '"version": "4.1"', '"acks": 1', '"orders"']:
        has(read("all.json"), words)
    same(run("run", "all.json", "--expect", "records_failed >= 0").returncode, 12)


@pytest.mark.long
def test_glob():
    """Files that lie beside a broker's file are named in one line"""
    beside = [
        write("admin.properties", "security.protocol=SSL\n"),
        write("log4j.properties", "".join(f"log4j.logger.l{i}=INFO\n" for i in range(300))),
    ]
    broker = write("server.properties", BROKER)
    line = "configure other programs, and do not affect the result: admin.properties, log4j.properties\n"
    made = run("new", "globbed", "--from", *beside, broker, *STORY)
    same((made.returncode, made.err), (0, "fencepost: these files " + line))
    has(run("audit", "--from", *beside, broker, "--pairs", "1").err, line)
    alone = run("new", "alone", "--from", *beside)
    same((alone.returncode, len(alone.err.splitlines())), (65, 1))
    has(alone.err, "this is a client's connection settings")


def test_foreign_file():
    """A foreign file on the command line is one error, also beside a usable file"""
    files = [write("b.properties", BROKER), write("msk.tf", TERRAFORM)]
    for arguments in [["new", "x", "--from", *files], ["audit", "--from", files[1]]]:
        ended = run(*arguments)
        same((ended.returncode, ended.out, len(ended.err.splitlines())), (65, "", 1))
        has(ended.err, "msk.tf:1:1: error[wrong-file]: this is a Terraform file")


def test_wrapped_lines():
    """A wrapped line of a description is refused beside other output too, and a missing ISR is an assumption"""
    features = output("features.out")
    for wrapped in [PARTITION + "\n\tIsr: 1\n", PARTITION + "\tIsr: 1\n,2\n", ",\nretention.ms=1" + PARTITION + "\n"]:
        has(made_from(HEADER + wrapped + features)[0].err, "error[bad-line]")
    same(made_from(TOPIC + "== features ==\n" + features)[0].err, "")
    has(made_from(HEADER + PARTITION)[0].out, "Partitions of a have no Isr column")


def test_mixed_file():
    """Every part of a file is read, and output that a log only quotes is not"""
    scenario = made_from(LOG + LOG_END + "[t] INFO Topic: quoted Partition: 0\n" + TOPIC)[1]
    same(['"r9"' in scenario, '"a"' in scenario, "quoted" in scenario], [True, True, False])
    has(made_from(BROKER + "broker.rack=r9\n" + output("kcat.out"))[1], '"r9"')
    has(made_from(TOPIC + "acks=1\n" + output("features.out"))[1], '"acks": 1')


def test_cut_log():
    """A block of settings that is cut off is reported, and does not hide the keys of an earlier block"""
    made, scenario = made_from(LOG + LOG_END + LOG)
    has(made.err, "warning[cut-off]")
    has(made.out, "assumed: The settings in f0 are cut off")
    has(scenario, '"unclean.leader.election.enable": true')
    same(made_from(LOG + LOG_END)[0].err, "")


def test_offsets_topic():
    """A weak __consumer_offsets that no list has is named, and a default is called a default"""
    weak = BROKER + "offsets.topic.replication.factor=1\n"
    has(made_from(weak, TOPIC)[0].out, "not tried, although offsets.topic.replication.factor is only 1.")
    same("__consumer_offsets" in made_from(BROKER, TOPIC)[0].out, False)
    has(made_from(BROKER)[0].out, "3 replicas, which is the default of offsets.topic.replication.factor")


def test_conflicting_defaults():
    """Of two outputs of kafka-configs.sh, the less safe value is used in either order"""
    for whose in ["Default configs for brokers in the cluster", "Dynamic configs for topic t"]:
        entry = " are:\n  min.insync.replicas=%d sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:x=1}\n"
        for values in [(2, 3), (3, 2)]:
            made, scenario = made_from(BROKER, *(whose + entry % value for value in values))
            has(made.out, "Not understood: f1:2 and f2:2 disagree")
            same(['"min.insync.replicas": 2' in scenario, '"min.insync.replicas": 3' in scenario], [True, False])


def test_producer_prefixes():
    """A producer's keys count with the prefixes of librdkafka and of embedding programs"""
    for key in ["topic.request.required.acks", "topic.acks", "producer.acks", "producer.override.acks"]:
        has(made_from(BROKER, f"bootstrap.servers=b:1\n{key}=1\nacks=all\n")[1], '"acks": 1')


def test_log_folder_alone():
    """A log folder among the keys of another program does not make a broker"""
    for text in ["log.dir=/var/log/shop\nshop.port=80\n", "export KAFKA_LOG_DIRS=/x\nexport KAFKA_HEAP_OPTS=-Xmx1g\n"]:
        has(made_from(text)[0].err, "neither a broker's configuration")
    same(made_from("log.dirs=/data\n")[0].returncode, 0)


def test_stale_reassignment():
    """A reassignment adds no topic and no partition to a described cluster"""
    for name, number in [("old", 0), ("a", 1)]:
        move = {"version": 1, "partitions": [{"topic": name, "partition": number, "replicas": [7, 8, 9]}]}
        made, scenario = made_from(TOPIC, json.dumps(move))
        has(made.err, "warning[left-out]")
        same(json.loads(scenario)["cluster"], json.loads(made_from(TOPIC)[1])["cluster"])


def test_long_list():
    """The reader stops at the first broker beyond the limit"""
    has(made_from(PARTITION + "".join(f",{n}" for n in range(4, 2000)))[0].err, "a list has at most 1000 brokers")


def test_compose_commands():
    """Literal commands create topics, other commands are an assumption, and a plain volume supplies no settings"""
    script = (
        "kafka-topics --bootstrap-server $$B --create --topic jobs --partitions=2 \\\n"
        "        --replication-factor 1 --config unclean.leader.election.enable=true && echo done\n"
        "      # kafka-topics --create --topic retired\n"
    )
    compose = COMPOSE + "    volumes: ['%s:/mnt/shared/config']\n  init:\n    image: tools\n    command: |\n      %s"
    made, scenario = made_from(compose % ("settings", script))
    same(json.loads(scenario)["cluster"]["topics"]["jobs"]["partitions"], [[5], [5]])
    has(scenario, '"unclean.leader.election.enable": true')
    same([words for words in ("retired", "mounted", "cannot resolve") if words in made.out + scenario], [])
    made = made_from(compose % ("./settings", "for t in a b; do kafka-topics --create --topic $$t; done\n"))[0]
    has(made.out, "The service init creates or alters topics with commands that Fencepost cannot resolve")
    has(made.out, "a mounted properties file")


def test_failed_log_folder():
    """A failed disk leaves the state open, unless an export shows the ISRs"""
    failed = output("log-dirs.out").replace("null", '"KafkaStorageException"', 1)
    same(["has failed" in made_from(failed, *more)[1] for more in ([], [output("topics.out")])], [True, False])


def test_strimzi_rules():
    """Strimzi drops some keys, takes a rack from a variable, and can spread its controllers"""

    def cluster(kafka, template):
        specs = [("Kafka", "k", {"kafka": {"version": "4.1.0", "template": template, **kafka}})]
        specs += [("KafkaNodePool", role, {"replicas": 3, "roles": [role]}) for role in ("broker", "controller")]
        texts = [
            json.dumps({"apiVersion": "kafka.strimzi.io/v1", "kind": kind, "metadata": {"name": name}, "spec": spec})
            for kind, name, spec in specs
        ]
        return json.loads(made_from(*texts)[1])["cluster"]

    config = {"controller.quorum.request.timeout.ms": 60000, "broker.session.timeout.ms": 7000}
    rack = {"type": "environment-variable", "envVarName": "Z"}
    made = cluster({"config": config, "rack": rack}, {"kafkaContainer": {"env": [{"name": "Z", "value": "hall"}]}})
    same((list(made["racks"]), [key in made["config"] for key in config]), (["hall"], [False, True]))
    rule = {"topologyKey": "z", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": {}}
    made = cluster({"rack": {"topologyKey": "z"}}, {"pod": {"topologySpreadConstraints": [rule]}})
    same([len(nodes) for nodes in made["racks"].values()], [2, 2, 2])


def test_patch_release():
    """The patch release of an image is used, and no assumption repeats its label"""
    has(made_from(COMPOSE)[1], '"version": "3.7.0"')
    lines = made_from("node.id=1\nprocess.roles=broker\n", "linger.ms=1\n")[0].out.lower().splitlines()
    same(max(line.count("assumed") for line in lines), 1)


def test_folder_extras():
    """A folder with a broker's properties is not refused for another file, and is not merged with another cluster"""
    broker = {"b.properties": "node.id=1\nprocess.roles=broker\n"}
    expected = made_from(folder=broker)[1]
    for name, text in [
        ("ui.yml", "services:\n  ui:\n    image: dashboard\n"),
        ("show.sh", 'grep -A300 "KafkaConfig values:" server.log\n'),
        ("producer.properties", "acks=all # safest\n"),
    ]:
        made, scenario = made_from(folder={**broker, name: text})
        same(json.loads(scenario)["cluster"], json.loads(expected)["cluster"])
        same("not_understood" in scenario, name == "producer.properties")
    for text in (COMPOSE, COMPOSE.replace("5", "1")):
        has(made_from(folder={**broker, "compose.yml": text})[0].err, "error[several-clusters]")
    made, scenario = made_from(folder={**broker, "producer.properties": "acks=1\ndelivery.timeout.ms=10000\n"})
    has(made.err, "warning[conflict]: delivery.timeout.ms")
    has(scenario, '"acks": 1')
    same(made_from(folder={**broker, "c.properties": "node.id=x\n", "p": "acks=1\n"})[0].returncode, 65)
