"""Prepares a script's cluster for the topics, groups and transactions that the model does not know."""

import dataclasses
from collections.abc import Mapping

from fencepost_player.authors import authors_of
from fencepost_player.releases.distribution import line_of
from fencepost_player.script import OFFSETS_TOPIC, TRANSACTIONS_TOPIC, Script, Topic

_SHARE_TOPIC = "__share_group_state"
_SEGMENT_BYTES = "104857600"  # the default for each internal topic
_MIN_ISR = 2  # likewise


def _first_brokers(script: Script) -> list[int]:
    return sorted(server.id for server in script.servers if server.is_broker and not server.down)[:3]


def _settings_from_kafka(topic: Topic, broker: Mapping[str, str], version: str) -> dict[str, str]:
    """What a coordinator passes when it creates its topic, as in GroupCoordinatorService.groupMetadataTopicConfigs.

    A cluster whose topic has fewer replicas than the default minimum must have lowered that minimum."""
    min_isr = str(min(_MIN_ISR, *map(len, topic.assignment)))
    if topic.name == OFFSETS_TOPIC:
        return {
            "cleanup.policy": "compact",
            "compression.type": "producer",
            "segment.bytes": broker.get("offsets.topic.segment.bytes", _SEGMENT_BYTES),
        }
    if topic.name == TRANSACTIONS_TOPIC:
        return {
            "cleanup.policy": "compact",
            "compression.type": "uncompressed",
            "segment.bytes": broker.get("transaction.state.log.segment.bytes", _SEGMENT_BYTES),
            "min.insync.replicas": broker.get("transaction.state.log.min.isr", min_isr),
            "unclean.leader.election.enable": "false",
        }
    if topic.name == _SHARE_TOPIC:
        least = broker.get("share.coordinator.state.topic.min.isr", min_isr)
        return {
            "cleanup.policy": "delete",
            "compression.type": "producer",
            "segment.bytes": broker.get("share.coordinator.state.topic.segment.bytes", _SEGMENT_BYTES),
            **({"min.insync.replicas": least, "retention.ms": "-1"} if line_of(version) >= (4, 1) else {}),
        }
    return {}


def _with_internal_settings(script: Script) -> Script:
    """The player creates these topics instead of a coordinator. Any broker could, so the first one's settings count."""
    brokers = (each for each in script.servers if each.is_broker)
    config = min(brokers, key=lambda each: (each.down, each.id)).config
    topics = [
        dataclasses.replace(each, config=_settings_from_kafka(each, config, script.version) | each.config)
        for each in script.topics
    ]
    return dataclasses.replace(script, topics=topics)


def _with_offsets_topic(script: Script) -> Script:
    """Kafka would create the topic only while three brokers are up, so an early fault could prevent every group."""
    if any(topic.name == OFFSETS_TOPIC for topic in script.topics):
        return script
    count = int(script.servers[-1].config.get("offsets.topic.num.partitions", 1))
    brokers = _first_brokers(script)
    rows = [brokers[n % len(brokers) :] + brokers[: n % len(brokers)] for n in range(count)]
    offsets = Topic(OFFSETS_TOPIC, rows, {}, at_boot=True, is_added=not script.application)
    return dataclasses.replace(script, topics=[*script.topics, offsets])


def _with_server_defaults(script: Script) -> Script:
    """One partition of transactions is cheap, and gives the faults one coordinator."""
    replicas = len(_first_brokers(script))
    declared = (len(each.assignment) for each in script.topics if each.name == TRANSACTIONS_TOPIC)
    defaults = {
        "default.replication.factor": str(replicas),
        "transaction.state.log.num.partitions": str(next(declared, 1)),
        "transaction.state.log.replication.factor": str(replicas),
        "transaction.state.log.min.isr": str(min(replicas, _MIN_ISR)),
    }
    if script.needs_application:
        defaults["share.coordinator.state.topic.num.partitions"] = "1"
        defaults["share.coordinator.state.topic.replication.factor"] = str(replicas)
        defaults["share.coordinator.state.topic.min.isr"] = str(min(replicas, _MIN_ISR))
    if script.feed is not None:  # the feed waits for the group, and a fault at 5 s should meet work, as under `serve`
        defaults["group.initial.rebalance.delay.ms"] = "0"
    servers = [dataclasses.replace(each, config=defaults | each.config) for each in script.servers]
    return dataclasses.replace(script, servers=servers)


def with_topic_defaults(script: Script) -> Script:
    """The script that is played and checked. A scenario's own settings win."""
    if script.application or script.needs_application or script.copiers:
        script = _with_offsets_topic(script)
    script = _with_internal_settings(script)
    return _with_server_defaults(script) if authors_of(script).may_use_transactions() else script
