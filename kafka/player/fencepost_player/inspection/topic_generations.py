"""Gives each fact the name under which the invariants know its topic.

A topic that is created again is another topic, whose epochs and offsets start anew. The invariants know the second
generation of "orders" as "orders#2". A broker may serve a deleted generation for a long time, so the topic id in its
folder says which generation it means. A client's record belongs to the generation that has stored it.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

from fencepost_player import facts
from fencepost_player.authors import authors_of
from fencepost_player.cluster.replica_folders import ReplicaFolder
from fencepost_player.errors import RehearsalError
from fencepost_player.facts import name_in_kafka
from fencepost_player.invariants import group_facts, looks
from fencepost_player.kafka_files.stored_records import Content, Numbered, is_copy
from fencepost_player.script import OFFSETS_TOPIC, Script, split_partition

_ID_LENGTH = 22
# A group stores its commits under the topic's name, and Kafka removes them at some time after the deletion.
_OF_COMMITS = (group_facts.CommitStored, group_facts.CommitEnded, group_facts.CommitNotFound)


def topic_id_in(folder: Path) -> str:
    """Empty: there is no such folder, or the broker has not written an id into it."""
    try:
        text = (folder / "partition.metadata").read_text().partition("topic_id:")[2].strip()
    except FileNotFoundError:
        return ""
    return text if len(text) == _ID_LENGTH else ""


def _named(topic: str, number: int) -> str:
    return f"{topic}#{number}" if number > 1 else topic


class TopicGenerations:
    """The members have Kafka's names as keys."""

    def __init__(self, script: Script) -> None:
        self._script = script
        self._authors = authors_of(script)
        self._of_clients = {client.topic for client in script.clients} | script.written_topics
        self._brokers = {each.name for each in script.servers if each.is_broker}
        self._ids: defaultdict[str, list[str | None]] = defaultdict(list)  # of each generation
        self._deleted: set[str] = set()  # at some time
        self._absent: set[str] = set()
        self._stored_in: defaultdict[tuple[str, Content], dict[int, str]] = defaultdict(dict)  # the log, by offset
        self._owned: dict[str, looks.Owns] = {}  # by consumer

    def note(self, committed_and_logged: Iterable[facts.Fact]) -> list[facts.Fact]:
        """Takes the facts of a look before its logs are read. Returns what the invariants see of them."""
        seen: list[facts.Fact] = []
        for fact in committed_and_logged:
            if isinstance(fact, facts.TopicCreated) and (fact.topic in self._absent or not self._ids[fact.topic]):
                self._absent.discard(fact.topic)
                self._ids[fact.topic].append(fact.topic_id)
                # A member of a group may keep its partitions, without noticing that they are new.
                seen += self.visible([*self._owned.values()] if fact.topic in self._deleted else [])
            seen += self.visible([fact])
            if isinstance(fact, facts.TopicDeleted):
                self._deleted.add(fact.topic)
                self._absent.add(fact.topic)
        return seen

    def log_in(self, folder: Path, earlier: str = "") -> str:
        """Names the log in a replica's folder. `earlier` is the name of the records that the folder had before.

        Empty: the broker knows a generation whose creation no look has seen yet.
        """
        if split_partition(folder.name)[0] not in self._deleted:
            return folder.name
        topic_id = topic_id_in(folder)
        return self._with_id(folder.name, topic_id) if topic_id or not earlier else earlier

    def visible(self, look: Iterable[facts.Fact]) -> Iterator[facts.Fact]:
        """Raises RehearsalError if the program has written to a topic of the scenario's clients."""
        for fact in look:
            if isinstance(fact, looks.Owns):
                self._owned[fact.node] = fact
            elif isinstance(fact, looks.ProcessStarted):
                self._owned.pop(fact.node, None)
            if isinstance(fact, looks.LogChanged):  # the DiskWatch has asked for the name
                self._note_log(fact)
                yield fact
            elif (renamed := self._renamed(fact) if self._deleted else fact) is not None:
                yield renamed

    def _note_log(self, change: looks.LogChanged) -> None:
        topic, partition = split_partition(change.log)[0], name_in_kafka(change.log)
        if topic != OFFSETS_TOPIC and name_in_kafka(topic) in self._of_clients:
            for record in change.appended:
                is_own = isinstance(record.content, Numbered) or is_copy(record.content) or record.marker
                if self._authors.may_write_unnumbered and not is_own:
                    raise RehearsalError(
                        f"the application writes to {name_in_kafka(topic)}, which a client of the scenario uses too; "
                        "give one of them another topic"
                    )
                self._stored_in[partition, record.content][record.offset] = change.log

    def _renamed(self, fact: facts.Fact) -> facts.Fact | None:
        """None: the fact concerns only a deleted generation."""
        if isinstance(fact, looks.BrokerView):
            leaders, isrs = self._by_newest(fact.leaders), self._by_newest(fact.isrs)
            return replace(fact, topics=[*map(self._newest_topic, fact.topics)], leaders=leaders, isrs=isrs)
        if isinstance(fact, looks.ReplicaFolders):
            names = (self._on_disk(fact.node, each) for each in fact.partitions)
            return replace(fact, partitions=list(filter(None, names)))
        if isinstance(fact, looks.Owns):
            return replace(fact, partitions=[*map(self._newest, fact.partitions)])
        if isinstance(fact, looks.StoredCommits):
            return replace(fact, offsets=self._by_newest(fact.offsets))
        if isinstance(fact, looks.OperatorAsked) and "topic" in fact.request:
            return looks.OperatorAsked({**fact.request, "topic": self._next_topic(fact.request["topic"])})
        if isinstance(fact, (facts.TopicCreated, facts.TopicDeleted, facts.ConfigChanged, facts.ConfigDeleted)):
            # ZooKeeper gets the settings of a topic before the topic.
            is_kept = fact.topic not in self._absent or isinstance(fact, facts.ConfigChanged)
            return replace(fact, topic=self._next_topic(fact.topic)) if is_kept else None
        member = next((key for key in ("partition", "log") if getattr(fact, key, "")), "")
        if not member or split_partition(getattr(fact, member))[0] not in self._deleted:
            return fact
        partition = self._partition_of(fact, getattr(fact, member))
        return replace(fact, **{member: partition}) if partition else None

    def _partition_of(self, fact: facts.Fact, partition: str) -> str:
        members, newest = vars(fact), self._newest(partition)
        if "content" in members:
            logs = self._stored_in.get((partition, members["content"]), {})
            return logs.get(members["offset"]) or next(reversed(logs.values()), newest)
        if isinstance(fact, looks.PositionReset):
            return newest
        if isinstance(fact, _OF_COMMITS) or split_partition(partition)[0] in self._absent:
            return ""
        if isinstance(fact, facts.Role) and fact.topic_id and len(fact.topic_id) == _ID_LENGTH:
            return newest if self._with_id(partition, fact.topic_id) == newest else ""
        is_of_broker = members.get("node") in self._brokers
        return newest if not is_of_broker or self._on_disk(members["node"], partition) == newest else ""

    def _newest_topic(self, topic: str) -> str:
        return _named(topic, len(self._ids[topic]))

    def _next_topic(self, topic: str) -> str:
        """The generation that exists, or else the one that would be created."""
        return _named(topic, len(self._ids[topic]) + (topic in self._absent))

    def _newest(self, partition: str) -> str:
        topic, number = split_partition(partition)
        return f"{self._newest_topic(topic)}-{number}"

    def _by_newest(self, by_partition: dict[str, Any]) -> dict[str, Any]:
        return {self._newest(partition): value for partition, value in by_partition.items()}

    def _with_id(self, partition: str, topic_id: str) -> str:
        """A topic has no id before Kafka 2.8, and an upgrade gives it one later."""
        topic, number = split_partition(partition)
        ids = self._ids[topic]
        if topic_id in ids:
            return f"{_named(topic, ids.index(topic_id) + 1)}-{number}"
        return "" if topic_id and all(ids[-1:]) else self._newest(partition)

    def _on_disk(self, broker: str, partition: str) -> str:
        return self.log_in(ReplicaFolder(self._script, broker, partition).path)
