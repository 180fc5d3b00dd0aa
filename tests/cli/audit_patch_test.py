"""A running cluster obeys the audit's patch, and can bear it."""

import pytest

from assertions import has, same
from audited import audit, write_nodes, write_topics
from place import Place

GATE = ["--kafka-version", "3.9", "--repair", "1m", "--pairs", "1", "--tolerate", "1"]
HEAD = "apiVersion: kafka.strimzi.io/v1beta2\nkind: {}\nmetadata:\n  name: {}\nspec:\n"
STRIMZI = HEAD.format("Kafka", "k") + "  zookeeper: {replicas: 3}\n  kafka:\n    replicas: 3\n"
GOOD = "default.replication.factor=3\nmin.insync.replicas=2\n"


def changes(files=(), settings=None, topics=None, options=(), controllers=()):
    """Returns the patch, the manual steps and the exit code."""
    place = Place()
    for name, text in dict(files).items():
        place.write(f"c/{name}", text)
    if settings is not None:
        write_nodes(place, "c", [""] * 3, settings, controllers)
    if topics:
        write_topics(place, "c/topics.txt", {name: ("", [replicas]) for name, replicas in topics.items()})
    result = audit(place, "--from", "c", *GATE, *options)
    patch = place.read("cluster-audit/fix.patch") if result["patch_command"] else ""
    return patch, "\n".join(result["manual_steps"]), result["exit"]


@pytest.mark.long
def test_default_minimum():
    """The default minimum rises only if a full export shows that every topic can bear it"""
    for offsets in ("0,1,2", "0,1", "0,1,2/0,1", None):
        topics = {"t": "0,1,2"} | ({"__consumer_offsets": offsets} if offsets else {})
        patch, steps, _ = changes({"kafka.yaml": STRIMZI}, topics=topics)
        has(patch, "+    config:\n+      default.replication.factor: 3\n")
        is_safe = offsets == "0,1,2"
        same(("insync.replicas: 2" in patch, "insync.replicas to 2 at c/kafka.yaml:8" in steps), (is_safe, not is_safe))


@pytest.mark.long
def test_dynamic_minimum():
    """With eligible leader replicas, no file decides the default minimum"""
    options = ["--kafka-version", "4.1", "--set", "eligible.leader.replicas.version=1"]
    topics = {"t": "1,2,3", "__consumer_offsets": "1,2,3"}
    patch, steps, _ = changes(settings="", topics=topics, options=options, controllers=(1, 2, 3))
    same(("insync" in patch, "kafka-configs.sh" in steps), (False, True))


def test_existing_replicas():
    """No patch pretends to move replicas, and the steps raise the minimum last"""
    kafka = STRIMZI + "    config:\n      default.replication.factor: 3\n      offsets.topic.replication.factor: 1\n"
    patch, steps, _ = changes({"kafka.yaml": kafka, "t.yaml": HEAD.format("KafkaTopic", "t") + "  replicas: 1\n"})
    order = ["reassign", "factor to 3 at c/kafka.yaml:11", "spec.replicas to 3 at c/t.yaml:6", "check", "replicas to 2"]
    same((patch, sorted(order, key=steps.index)), ("", order))


def test_unlisted_offsets():
    """A weak offsets topic that the export omits gives neither a pass nor a patch"""
    same(changes(settings="offsets.topic.replication.factor=1\n", topics={"t": "1,2,3"})[::2], ("", 12))


@pytest.mark.long
def test_whole_lines():
    """Only a line that holds nothing but its setting is patched, in the style of its file"""
    has(changes({"passengers.properties": "acks=1\n"}, GOOD)[0], "-acks=1\n+acks=all\n")
    variables = {f"{i}.env": f"export KAFKA_BROKER_ID={i}\n" for i in "123"}
    has(changes(variables)[0], "+export KAFKA_DEFAULT_REPLICATION_FACTOR=3\n")
    for config in ("\n      default.replication.factor: 1 # sesame", " {default.replication.factor: 1, a.b: sesame}"):
        patch, steps, _ = changes({"kafka.yaml": f"{STRIMZI}    config:{config}\n"})
        same((patch, "default.replication.factor to 3" in steps), ("", True))
