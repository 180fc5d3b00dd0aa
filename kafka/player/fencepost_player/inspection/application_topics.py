"""Decides what the invariants see of the topics that the user's program makes, changes and deletes."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace

from fencepost_player import facts
from fencepost_player.errors import RehearsalError
from fencepost_player.invariants import looks
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.offsets_topic import is_offsets_log
from fencepost_player.script import OFFSETS_TOPIC, Script, split_partition

_OF_PRODUCER = re.compile(r"(\d+):\d+")
_POLICY = "cleanup.policy"


class ApplicationTopics:
    """A deleted topic stays hidden even if it is created again, because its epochs and offsets then start anew."""

    def __init__(self, script: Script) -> None:
        self._producers = len(script.producers)
        self._of_clients = {OFFSETS_TOPIC, *(client.topic for client in script.clients)}
        self._compacts_by_default = any("compact" in each.config.get(f"log.{_POLICY}", "") for each in script.servers)
        self._policies: dict[str, str] = {}
        self._partitions: dict[str, str] = {}  # the topic of each
        self._compacted: set[str] = set()
        self._deleted: set[str] = set()

    def read_partitions(self) -> list[str]:
        unread = self._of_clients | self._compacted | self._deleted
        return [partition for partition, topic in self._partitions.items() if topic not in unread]

    def note(self, metadata: Iterable[facts.Fact]) -> list[facts.Fact]:
        """Takes the facts of a look before its logs are read. Returns the topics that are compacted from now on."""
        for fact in metadata:
            if isinstance(fact, facts.PartitionState):
                self._partitions[fact.partition] = split_partition(fact.partition)[0]
            elif isinstance(fact, facts.TopicDeleted):
                self._deleted.add(fact.topic)
            elif isinstance(fact, facts.ConfigChanged) and fact.key == _POLICY:
                self._policies[fact.topic] = fact.value
            elif isinstance(fact, facts.ConfigChanged) and fact.key == f"log.{_POLICY}":
                self._compacts_by_default |= "compact" in fact.value
        default = "compact" if self._compacts_by_default else ""
        topics = set(self._partitions.values()) - self._compacted - self._of_clients
        compacted = sorted(topic for topic in topics if "compact" in self._policies.get(topic, default))
        self._compacted.update(compacted)
        return [looks.TopicCompacted(topic) for topic in compacted]

    def visible(self, look: Iterable[facts.Fact]) -> Iterator[facts.Fact]:
        """Raises RehearsalError if the program has written to a topic of the scenario's clients."""
        for fact in look:
            if isinstance(fact, looks.LogChanged):
                self._refuse_foreign_records(fact)
            if isinstance(fact, looks.BrokerView):
                yield replace(fact, topics=[topic for topic in fact.topics if topic not in self._deleted])
            elif isinstance(fact, looks.ReplicaFolders):
                yield replace(fact, partitions=[each for each in fact.partitions if not self._is_deleted(each)])
            elif isinstance(fact, facts.TopicCreated):
                yield from [] if fact.topic in self._deleted else [fact]
            elif not self._is_deleted(getattr(fact, "partition", "") or getattr(fact, "log", "")):
                yield fact

    def _is_deleted(self, partition: str) -> bool:
        return partition.rpartition("-")[0] in self._deleted

    def _refuse_foreign_records(self, change: looks.LogChanged) -> None:
        topic = split_partition(change.log)[0]
        if change.log == METADATA_LOG or is_offsets_log(change.log) or topic not in self._of_clients:
            return
        numbers = (_OF_PRODUCER.fullmatch(content) for _, _, content in change.appended)
        if not all(found and int(found[1]) < self._producers for found in numbers):
            raise RehearsalError(
                f"the application writes to {topic}, which a client of the scenario uses too; give one of them another "
                "topic"
            )
