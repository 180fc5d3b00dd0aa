"""An internal topic that the player creates has the settings that Kafka would give it."""

from dataclasses import replace

from saved_looks import KRAFT, saved

from assertions import same
from fencepost_player.application.cluster_defaults import with_topic_defaults
from fencepost_player.script import OFFSETS_TOPIC, TRANSACTIONS_TOPIC, Topic

OF_OFFSETS = {"cleanup.policy": "compact", "compression.type": "producer", "segment.bytes": "104857600"}
OF_TRANSACTIONS = OF_OFFSETS | {
    "compression.type": "uncompressed",
    "min.insync.replicas": "2",
    "unclean.leader.election.enable": "false",
}


def played(name, own=None, of_brokers=None, replicas=(1, 2, 3), **changes):
    """The settings of a declared topic."""
    script = saved(KRAFT)[0]
    servers = [replace(each, config=each.config | (of_brokers or {})) for each in script.servers]
    topic = Topic(name, [[*replicas]], own or {}, at_boot=True)
    return with_topic_defaults(replace(script, servers=servers, topics=[topic], **changes)).topics[0].config


def test_defaults():
    """The brokers' settings for ordinary topics do not reach an internal topic, and an ordinary topic gets nothing"""
    brokers = {"log.cleanup.policy": "delete", "compression.type": "gzip", "unclean.leader.election.enable": "true"}
    same(played(OFFSETS_TOPIC, of_brokers=brokers), OF_OFFSETS)
    same(played(TRANSACTIONS_TOPIC, of_brokers=brokers), OF_TRANSACTIONS)
    same(played("t", of_brokers=brokers), {})


def test_precedence():
    """The topic's own setting wins over the brokers' setting for that topic, which wins over the default"""
    brokers = {"transaction.state.log.min.isr": "3", "transaction.state.log.segment.bytes": "2000000"}
    derived = OF_TRANSACTIONS | {"min.insync.replicas": "3", "segment.bytes": "2000000"}
    same(played(TRANSACTIONS_TOPIC, of_brokers=brokers), derived)
    own = {"min.insync.replicas": "1"}
    same(played(TRANSACTIONS_TOPIC, own, brokers), derived | own)
    same(played(OFFSETS_TOPIC, of_brokers={"offsets.topic.segment.bytes": "3000000"})["segment.bytes"], "3000000")


def test_single_replica():
    """The default minimum does not exceed the declared replicas, even if the cluster has a program's defaults"""
    for on_kafka in ({}, {"application": True}):
        same(played(TRANSACTIONS_TOPIC, replicas=[1], on_kafka=on_kafka)["min.insync.replicas"], "1")


def test_added_offsets_topic():
    """The topic that the player adds for a program has the same settings as a declared one"""
    script = with_topic_defaults(replace(saved(KRAFT)[0], on_kafka={"application": True}))
    same([each.config for each in script.topics if each.is_added], [OF_OFFSETS])


def test_share_groups():
    """The topic of share groups has an unlimited retention from Kafka 4.1 on"""
    same([played("__share_group_state", version=each).get("retention.ms") for each in ("4.0", "4.1")], [None, "-1"])
