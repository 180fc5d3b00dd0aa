"""Decides what the invariants see of the topics that the user's program makes, changes and deletes.

A topic that is created again is another topic, whose epochs and offsets start anew. The invariants know the second
"orders" as "orders#2". The topic id in a broker's folder says which of the two that broker means.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Any

from fencepost_player import facts
from fencepost_player.errors import RehearsalError
from fencepost_player.inspection.disk_watch import topic_id_in
from fencepost_player.invariants import looks
from fencepost_player.kafka_files.stored_records import Numbered
from fencepost_player.script import OFFSETS_TOPIC, Script, split_partition

_POLICY = "cleanup.policy"
_SETTINGS = (facts.ConfigChanged, facts.ConfigDeleted)


class ApplicationTopics:
    def __init__(self, script: Script) -> None:
        self._of_clients = {client.topic for client in script.clients} - {OFFSETS_TOPIC}
        self._compacts_by_default = any("compact" in each.config.get(f"log.{_POLICY}", "") for each in script.servers)
        # These have the names that the invariants know.
        self._policies: dict[str, str] = {}
        self._partitions: dict[str, str] = {}  # the topic of each
        self._unread = {OFFSETS_TOPIC, *self._of_clients}
        # These have Kafka's names.
        self._ids: dict[str, str | None] = {}
        self._deletions: Counter[str] = Counter()
        self._absent: set[str] = set()
        self.deleted_ids: set[str] = set()

    def read_partitions(self) -> list[str]:
        return [partition for partition, topic in self._partitions.items() if topic not in self._unread]

    def note(self, committed_and_logged: Iterable[facts.Fact]) -> list[facts.Fact]:
        """Takes the facts of a look before its logs are read. Returns what the invariants see of them, after the
        topics that are compacted from now on."""
        seen: list[facts.Fact] = []
        for fact in committed_and_logged:
            if isinstance(fact, facts.TopicCreated):
                self._absent.discard(fact.topic)
                self._ids[fact.topic] = fact.topic_id
            seen += self.visible([fact])
            if isinstance(fact, facts.TopicDeleted) and fact.topic not in self._absent:
                self._unread.add(self._name_of(fact.topic))
                self._absent.add(fact.topic)
                self._deletions[fact.topic] += 1
                self.deleted_ids.update(filter(None, [self._ids.get(fact.topic)]))
        return [*self._newly_compacted(seen), *seen]

    def _newly_compacted(self, seen: list[facts.Fact]) -> list[facts.Fact]:
        for fact in seen:
            if isinstance(fact, facts.PartitionState):
                self._partitions[fact.partition] = split_partition(fact.partition)[0]
            elif isinstance(fact, facts.ConfigChanged) and fact.key == _POLICY:
                self._policies[fact.topic] = fact.value
            elif isinstance(fact, facts.ConfigDeleted) and fact.key == _POLICY:
                self._policies.pop(fact.topic, None)
            elif isinstance(fact, facts.ConfigChanged) and fact.key == f"log.{_POLICY}":
                self._compacts_by_default |= "compact" in fact.value
        default = "compact" if self._compacts_by_default else ""
        topics = set(self._partitions.values()) - self._unread
        compacted = sorted(topic for topic in topics if "compact" in self._policies.get(topic, default))
        self._unread.update(compacted)
        return [looks.TopicCompacted(topic) for topic in compacted]

    def visible(self, look: Iterable[facts.Fact]) -> Iterator[facts.Fact]:
        """Raises RehearsalError if the program has written to a topic of the scenario's clients."""
        for fact in look:
            if isinstance(fact, looks.LogChanged):
                self._refuse_foreign_records(fact)
            if not self._deletions or isinstance(fact, looks.LogChanged):  # the DiskWatch knows the new names
                yield fact
            elif isinstance(fact, looks.BrokerView):
                topics = [self._name_of(topic) for topic in fact.topics if topic not in self._absent]
                yield replace(fact, topics=topics, leaders=self._renamed(fact.leaders), isrs=self._renamed(fact.isrs))
            elif isinstance(fact, looks.ReplicaFolders):
                names = (self._partition_of(each, fact.node) for each in fact.partitions)
                yield replace(fact, partitions=list(filter(None, names)))
            elif isinstance(fact, looks.OperatorAsked) and "topic" in fact.request:
                yield looks.OperatorAsked({**fact.request, "topic": self._name_of(fact.request["topic"])})
            elif member := next((key for key in ("partition", "log") if getattr(fact, key, "")), None):
                if partition := self._partition_of(getattr(fact, member), getattr(fact, "node", "")):
                    yield replace(fact, **{member: partition})
            elif isinstance(fact, (facts.TopicCreated, facts.TopicDeleted, *_SETTINGS)):
                # ZooKeeper gets the settings of a topic before the topic.
                if fact.topic not in self._absent or isinstance(fact, _SETTINGS):
                    yield replace(fact, topic=self._name_of(fact.topic))
            else:
                yield fact

    def _name_of(self, topic: str) -> str:
        return f"{topic}#{self._deletions[topic] + 1}" if topic in self._deletions else topic

    def _partition_of(self, partition: str, node: str = "") -> str:
        """Empty: the partition, or that node's replica of it, belongs to a deleted topic."""
        topic, _, number = partition.rpartition("-")
        if topic not in self._deletions:
            return partition
        is_deleted = topic in self._absent or (bool(node) and topic_id_in(node, partition) in self.deleted_ids)
        return "" if is_deleted else f"{self._name_of(topic)}-{number}"

    def _renamed(self, by_partition: dict[str, Any]) -> dict[str, Any]:
        return {name: value for each, value in by_partition.items() if (name := self._partition_of(each))}

    def _refuse_foreign_records(self, change: looks.LogChanged) -> None:
        topic = split_partition(change.log)[0]
        if topic in self._of_clients and not all(isinstance(each.content, Numbered) for each in change.appended):
            raise RehearsalError(
                f"the application writes to {topic}, which a client of the scenario uses too; give one of them another "
                "topic"
            )
