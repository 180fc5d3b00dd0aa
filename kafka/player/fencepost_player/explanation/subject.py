"""Decides which partitions, servers and clients a broken invariant concerns."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from fencepost_player import facts
from fencepost_player.facts import name_in_kafka
from fencepost_player.invariants.group_facts import CommitStored
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.script import Script, split_partition

_WORD = re.compile(r"[\w.#-]*\w")


@dataclass(frozen=True)
class Subject:
    """Partitions and topics have their names in Kafka."""

    partitions: frozenset[str]
    coordinators: frozenset[str]  # the partitions whose leaders coordinate the clients
    topics: frozenset[str]  # of which the whole topic is meant
    suspects: frozenset[str]  # the servers that the breach names
    servers: frozenset[str]  # the suspects, and the replicas of both kinds of partitions
    clients: frozenset[str]
    keys: frozenset[str]  # their groups and transactional ids
    topic_names: dict[str, str]  # by topic id

    def has_topic(self, topic: str) -> bool:
        return topic in self.topics or any(split_partition(each)[0] == topic for each in self.partitions)

    def has_partition(self, partition: str) -> bool:
        name = name_in_kafka(partition)
        return name in self.partitions or split_partition(name)[0] in self.topics


def _clients_with_rivals(script: Script, words: set[str]) -> tuple[set[str], set[str]]:
    keys_of = {
        each.name: {each.config[key] for key in ("group.id", "transactional.id") if key in each.config}
        for each in script.clients
    }
    keys = {key for name, own in keys_of.items() for key in own if name in words or key in words}
    return {name for name, own in keys_of.items() if name in words or own & keys}, keys


def _coordinators(keys: set[str], history: Iterable[facts.Fact]) -> set[str]:
    return {
        fact.log
        for fact in history
        if (isinstance(fact, CommitStored) and fact.group in keys)
        or (isinstance(fact, TransactionStored) and fact.transactional_id in keys)
    }


def subject_of(script: Script, text: str, history: Sequence[facts.Fact]) -> Subject:
    """`text` has the breach's node, its partition, and the sentence about it."""
    words = {name_in_kafka(each) for each in _WORD.findall(text)}
    states = [each for each in history if isinstance(each, facts.PartitionState)]
    created = [each for each in history if isinstance(each, facts.TopicCreated)]
    ids = {each.topic_id: name_in_kafka(each.topic) for each in created if each.topic_id}
    partitions = words & {name_in_kafka(each.partition) for each in states}
    named_topics = {*(ids[each] for each in words & ids.keys()), *(words & {each.topic for each in created})}
    topics = set() if partitions else named_topics
    clients, keys = _clients_with_rivals(script, words)
    coordinators = _coordinators(keys, history)
    own = [each for each in states if name_in_kafka(each.partition) in partitions | coordinators]
    replicas = {number for each in own for number in [*each.isr, *(each.replicas or [])]}
    suspects = words & {*script.processes}
    return Subject(
        partitions=frozenset(partitions),
        coordinators=frozenset(coordinators),
        topics=frozenset(topics),
        suspects=frozenset(suspects),
        servers=frozenset({*suspects, *(each.name for each in script.servers if each.id in replicas)}),
        clients=frozenset(clients),
        keys=frozenset(keys),
        topic_names=ids,
    )
