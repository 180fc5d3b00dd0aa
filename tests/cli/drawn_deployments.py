"""Draws a cluster, and writes it as properties files, as a Compose file or as Strimzi resources, in several styles."""

import random

Files = dict[str, str]
SECRET = "sesame42"
FORMATS = ("properties", "compose", "strimzi")
HEALTHY = {"default.replication.factor": "3", "min.insync.replicas": "2", "replica.lag.time.max.ms": "6000"}
HEALTHY |= {f"{topic}.replication.factor": "3" for topic in ("offsets.topic", "transaction.state.log")}


def drawn_settings(dice: random.Random) -> dict[str, str]:
    choices = {
        "default.replication.factor": ["", "1", "2", "3", "3"],
        "min.insync.replicas": ["", "1", "2"],
        "unclean.leader.election.enable": ["", "true", "false"],
        "offsets.topic.replication.factor": ["", "", "1"],
        "replica.lag.time.max.ms": ["6000"],
        "ssl.key.password": [SECRET],
    }
    drawn = {key: dice.choice(choices[key]) for key in dice.sample(list(choices), len(choices))}
    return {key: value for key, value in drawn.items() if value}


def drawn_nodes(dice: random.Random, fixed: Files) -> list[dict[str, str]]:
    """Returns the settings of three brokers, with the ids from 0."""
    racks, shared = ("", fixed) if fixed else (dice.choice(["abc", "aab", ""]), drawn_settings(dice))
    kraft = {"process.roles": "broker,controller", "controller.quorum.voters": "0@k0:9093,1@k1:9093,2@k2:9093"}
    key, mode = dice.choice([("node.id", kraft), ("broker.id", {"zookeeper.connect": "zk:2181"})])
    return [{key: str(i), **mode, **({"broker.rack": racks[i]} if racks else {}), **shared} for i in range(3)]


def as_properties(dice: random.Random, fixed: Files) -> Files:
    name = dice.choice(["b{}.properties", "node {}/server.properties"])
    separator = dice.choice(["=", "=", " = ", ": "])
    return {
        name.format(i): "".join(f"{key}{separator}{value}\n" for key, value in node.items())
        for i, node in enumerate(drawn_nodes(dice, fixed))
    }


def as_compose(dice: random.Random, fixed: Files) -> Files:
    image, prefix = dice.choice([("confluentinc/cp-kafka:7.9.0", "KAFKA_"), ("bitnami/kafka:3.9.0", "KAFKA_CFG_")])
    entry = dice.choice(["- {}={}", '- "{}={}"', "{}: {}", "{}: '{}'"])
    text = "services:\n"
    for i, node in enumerate(drawn_nodes(dice, fixed)):
        text += f"  k{i}:\n    image: {image}\n    environment:\n"
        text += "".join(f"      {entry}\n".format(prefix + key.upper().replace(".", "_"), node[key]) for key in node)
    if replicas := dice.choice([0] if fixed else [0, 1, 3]):
        text += f"  init:\n    image: {image}\n"
        text += f"    command: kafka-topics --create --topic made --replication-factor {replicas}\n"
    return {"compose.yaml": text}


def as_strimzi(dice: random.Random, fixed: Files) -> Files:
    head = "apiVersion: kafka.strimzi.io/v1beta2\nkind: {}\nmetadata:\n  name: {}\nspec:\n"
    kafka = head.format("Kafka", "ours") + "  zookeeper: {replicas: 3}\n  kafka:\n    replicas: 3\n"
    kafka += "" if fixed else dice.choice(["", "", "    rack: {topologyKey: zone}\n"])
    kafka += "    version: 3.9.0\n    config:\n"
    settings = fixed or drawn_settings(dice)
    files = {"kafka.yaml": kafka + "".join(f"      {key}: {value}\n" for key, value in settings.items())}
    if replicas := dice.choice([0] if fixed else [0, 1, 2, 3]):
        config = dice.choice(["", "  config: {min.insync.replicas: 1}\n"])
        files["topics/made.yaml"] = head.format("KafkaTopic", "made") + f"  replicas: {replicas}\n{config}"
    return files


def drawn_files(form: str, dice: random.Random, fixed: Files | None = None) -> Files:
    """With `fixed`, the brokers have these settings and no racks, and no file names a topic."""
    files = {"properties": as_properties, "compose": as_compose, "strimzi": as_strimzi}[form](dice, fixed or {})
    if replicas := dice.choice([""] if fixed else ["", "", "1", "0,1,2"]):
        files["export.txt"] = (
            "Topic: real\tPartitionCount: 1\tConfigs:\n"
            f"\tTopic: real\tPartition: 0\tLeader: {replicas[0]}\tReplicas: {replicas}\tIsr: {replicas}\n"
        )
    end, line_break = dice.choice([None, None, -1]), dice.choice(["\n", "\n", "\r\n"])
    return {name: text[:end].replace("\n", line_break) for name, text in files.items()}
