"""Checks that a topic, its partitions and its settings change only on request.

The history lacks the requests of the user's program, so such a program may delete or change any topic.
"""

from collections import Counter, defaultdict

from fencepost_player import facts
from fencepost_player.facts import name_in_kafka
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History
from fencepost_player.invariants.looks import RecoveryEnded
from fencepost_player.invariants.stored import Stored, settings_in
from fencepost_player.script import OFFSETS_TOPIC, split_partition

NAMES = ["topics-stay"]


class TopicCheck:
    """A request can take effect late, so it may concern any generation of its topic."""

    def __init__(self, stored: Stored, history: History, findings: Findings) -> None:
        self._stored, self._history, self._findings = stored, history, findings
        self._topics = {each.name: each for each in stored.script.topics if each.name != OFFSETS_TOPIC}
        self._created: dict[str, float] = {}  # when
        self._present: dict[tuple[str, str], str] = {}  # the last value, by Kafka's name and key
        self._deletions: Counter[str] = Counter()  # by Kafka's name
        self._committed: defaultdict[str, set[str]] = defaultdict(set)  # each "KEY=VALUE" so far, by topic

    def check(self, new: list[facts.Fact]) -> None:
        for fact in new:
            if isinstance(fact, facts.TopicCreated):
                if fact.topic in self._created:
                    self._breach("created-twice", fact.topic, "is created again, although it was not deleted")
                self._created[fact.topic] = self._stored.now
            elif isinstance(fact, facts.ConfigChanged):
                self._committed[fact.topic].add(f"{fact.key}={fact.value}")
            elif isinstance(fact, RecoveryEnded):
                self._check_declared()
            if not self._stored.authors.may_administer:
                self._check_cause(fact)

    def _requests(self, topic: str, *kinds: str) -> list[facts.Row]:
        rows = (each.subject for each in self._history.requests if each.subject["what"] in kinds)
        return [row for row in rows if name_in_kafka(row["topic"]) == name_in_kafka(topic)]

    def _check_cause(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.TopicDeleted):
            self._deletions[name_in_kafka(fact.topic)] += 1
            if self._deletions[name_in_kafka(fact.topic)] > len(self._requests(fact.topic, "delete_topic")):
                self._breach("deleted", fact.topic, "is deleted without a request")
        elif isinstance(fact, facts.TopicCreated) and fact.topic != name_in_kafka(fact.topic):
            if not self._requests(fact.topic, "create_topic"):
                self._breach("returned", fact.topic, "is created again without a request")
        elif isinstance(fact, facts.PartitionState):
            topic, number = split_partition(fact.partition)
            declared = self._topics.get(name_in_kafka(topic))
            is_added = declared is not None and number >= len(declared.assignment)
            if is_added and not any(number < row["to"] for row in self._requests(topic, "add_partitions")):
                self._breach("partition-added", topic, f"gets the partition {number} without a request")
        elif isinstance(fact, (facts.ConfigChanged, facts.ConfigDeleted)) and name_in_kafka(fact.topic) in self._topics:
            self._check_setting(fact.topic, fact.key, fact.value if isinstance(fact, facts.ConfigChanged) else "")

    def _check_setting(self, topic: str, key: str, value: str) -> None:
        """ZooKeeper stores all settings of a topic again with each change. An empty value is a deletion."""
        name, now = name_in_kafka(topic), self._stored.now
        declared = self._topics[name].config.get(key, "")
        before, self._present[name, key] = self._present.get((name, key), declared), value
        rows = self._stored.open_requests("config", "alter_config").values()
        asked = (settings_in(row) for row in rows if name_in_kafka(row["topic"]) == name)
        is_initial = value == declared and self._created.get(topic, now) == now
        if not (value == before or is_initial or any(key in each and (each[key] or "") == value for each in asked)):
            change = f"gets {key}={value}" if value else f"loses its setting {key}"
            self._breach("setting-changed", topic, f"{change} without a request")

    def _check_declared(self) -> None:
        self._findings.observe("topics-stay")
        for topic in sorted(self._created):
            declared = self._topics.get(self._stored.authors.declaration_of(topic))
            for pair in (f"{key}={value}" for key, value in (declared.config if declared else {}).items() if value):
                if pair not in self._committed[topic]:
                    self._breach("setting-missing", topic, f"never got the confirmed setting {pair}")

    def _breach(self, code: str, topic: str, problem: str) -> None:
        what, node = f"the topic {topic} {problem}", self._stored.controller or ""
        self._findings.breach("topics-stay", node, what, code=code, partition=f"{topic}-0")
