"""Draws the operator's changes of topics, settings and log directories. No rule here may aim at a known bug."""

import random
from collections.abc import Mapping

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.releases.distribution import numbers_of
from fencepost_player.script import Script, Search, Step, Target, Topic, split_partition

_DELETIONS = 2  # of topics in one play, at most, because each one ends the history of its records
_ADDED_PARTITIONS = 2  # to one topic, at most
_FIRST_TOPIC_IDS = (3, 1)  # an older client takes the leader epochs of a new topic for stale ones
_LIMITS = ("retention.ms", "retention.bytes")
# None deletes the setting. A broker resizes a pool of threads only to a half or to twice its size.
_BROKER_SETTINGS: Mapping[str, list[str | None]] = {
    "min.insync.replicas": ["1", "2", None],
    "num.replica.fetchers": ["1", "2", None],
    "num.io.threads": ["1", "2", None],
    "log.cleaner.threads": ["1", "2", None],
    "log.cleaner.backoff.ms": ["500", "2000", None],
    "log.roll.ms": ["2000", "10000", None],
    "log.retention.ms": ["15000", "3600000", None],
    "log.index.interval.bytes": ["50", "1000", None],
}


def has_wide_workload(script: Script) -> bool:
    """Whether the scenario has more than plain writes and reads. The other plays keep to elections and replication."""
    topics = (each for each in script.topics if each.name in script.written_topics)
    cleans = any(script.may_compact(each.name) or not each.config.keys().isdisjoint(_LIMITS) for each in topics)
    has_large_group = sum(each.subscribes for each in script.consumers) > 2
    return cleans or has_large_group or script.log_directories > 1 or bool(script.transactional_clients)


class OperationDraw:
    """Each method that takes a kind returns one step, or none if the kind has nothing to change now."""

    def __init__(self, cluster: Cluster, search: Search, rng: random.Random) -> None:
        self._script, self._state, self._search, self._rng = cluster.script, cluster.state, search, rng
        self._deleted: list[str] = []
        self.reassigned: list[str] = []  # the partitions that this episode has moved

    def absent_topics(self) -> list[str]:
        """The topics that a drawn step has deleted, and that are still to be created again."""
        return [name for name in dict.fromkeys(self._deleted) if f"{name}-0" not in self._state.partitions]

    def _topic_of(self, partition: str) -> Topic | None:
        """Only a topic of the clients, and only while it exists."""
        name = split_partition(partition)[0] if partition in self._state.partitions else ""
        return next(
            (each for each in self._script.topics if each.name == name and name in self._script.written_topics), None
        )

    def cancel_reassignment(self, kind: str, _partition: str) -> list[Step]:
        return [Step(kind, "", partition=self.reassigned.pop())] if self.reassigned else []

    def delete_records(self, kind: str, partition: str) -> list[Step]:
        topic = self._topic_of(partition)
        leader = self._state.partitions[partition].leader if topic else None
        if topic is None or leader is None or "delete" not in topic.config.get("cleanup.policy", "delete"):
            return []
        offset = self._state.log_end_offset(leader, partition) - self._rng.randint(0, 20)
        return [Step(kind, "", partition=partition, offset=offset if offset > 0 and self._rng.randrange(2) else -1)]

    def delete_topic(self, kind: str, partition: str) -> list[Step]:
        topic = self._topic_of(partition)
        versions = (each.version or self._script.version for each in self._script.clients)
        if topic is None or len(self._deleted) >= _DELETIONS or min(map(numbers_of, versions)) < _FIRST_TOPIC_IDS:
            return []
        self._deleted.append(topic.name)
        return [Step(kind, "", topic=topic.name)]

    def add_partitions(self, kind: str, partition: str) -> list[Step]:
        if (topic := self._topic_of(partition)) is None:
            return []
        count = sum(split_partition(each)[0] == topic.name for each in self._state.partitions) + 1
        is_in_range = len(topic.assignment) < count <= len(topic.assignment) + _ADDED_PARTITIONS
        return [Step(kind, "", topic=topic.name, count=count)] if is_in_range else []

    def alter_broker_config(self, kind: str, _partition: str) -> list[Step]:
        key = self._rng.choice([*_BROKER_SETTINGS])
        value, brokers = self._rng.choice(_BROKER_SETTINGS[key]), [s.name for s in self._script.servers if s.is_broker]
        who = [Target(self._rng.choice(brokers))] if self._rng.randrange(2) else []
        return [] if key in self._search.fixed_keys else [Step(kind, "", who=who, config={key: value})]

    def move_replica(self, kind: str, partition: str) -> list[Step]:
        if self._script.log_directories < 2 or partition not in self._state.partitions:
            return []
        broker = self._rng.choice(self._state.assignments[partition])
        return [Step(kind, "", partition=partition, who=[Target(broker)])]
