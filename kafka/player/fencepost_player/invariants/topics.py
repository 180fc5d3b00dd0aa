"""Checks that a topic and its settings change only on request, and that a confirmed request is in the metadata.

The history lacks the requests of the user's program, so such a program may delete or change any topic.
"""

from __future__ import annotations

from collections import defaultdict

from fencepost_player import facts
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, Outcome
from fencepost_player.invariants.looks import RecoveryEnded
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import OFFSETS_TOPIC

NAMES = ["topics-stay"]


class TopicCheck:
    def __init__(self, stored: Stored, history: History, findings: Findings) -> None:
        self._stored, self._history, self._findings = stored, history, findings
        self._configs = {each.name: each.config for each in stored.script.topics if each.name != OFFSETS_TOPIC}
        self._created: set[str] = set()
        self._committed: defaultdict[str, set[str]] = defaultdict(set)  # each "KEY=VALUE" so far, by topic

    def check(self, new: list[facts.Fact]) -> None:
        has_application = self._stored.script.needs_application
        for fact in new:
            if isinstance(fact, facts.TopicCreated):
                if fact.topic in self._created:
                    self._breach("created-twice", fact.topic, "is created again, although it was not deleted")
                self._created.add(fact.topic)
            elif isinstance(fact, facts.TopicDeleted) and not has_application:
                self._breach("deleted", fact.topic, "is deleted without a request")
            elif isinstance(fact, (facts.ConfigChanged, facts.ConfigDeleted)) and fact.topic in self._configs:
                value = fact.value if isinstance(fact, facts.ConfigChanged) else ""
                self._committed[fact.topic].add(f"{fact.key}={value}")
                if not has_application and not self._is_requested(fact.topic, fact.key, value):
                    change = f"gets {fact.key}={value}" if value else f"loses its setting {fact.key}"
                    self._breach("setting-changed", fact.topic, f"{change} without a request")
            elif isinstance(fact, RecoveryEnded):
                self._check_confirmed()

    def _is_requested(self, topic: str, key: str, value: str) -> bool:
        rows = (each.subject for each in self._history.requests if each.subject.get("topic") == topic)
        is_asked = any(f",{key}={value}," in f",{row.get('set')}," for row in rows)
        return is_asked or self._configs[topic].get(key) == value

    def _check_confirmed(self) -> None:
        self._findings.observe("topics-stay")
        wanted = [
            (topic, f"{k}={v}") for topic in sorted(self._created) for k, v in self._configs.get(topic, {}).items()
        ]
        for row in (each.subject for each in self._history.requests if each.outcome is Outcome.DONE):
            if row["what"] == "create_topic" and row["topic"] not in self._created:
                self._breach(
                    "never-created", row["topic"], "is not in the metadata, although its creation was confirmed"
                )
            wanted += [(row["topic"], pair) for pair in row.get("set", "").split(",") if "=" in pair]
        for topic, pair in (each for each in wanted if each[0] in self._configs):
            if not any(f"{each},".startswith(f"{pair},") for each in self._committed[topic]):  # a value can be a list
                self._breach("setting-missing", topic, f"never got the confirmed setting {pair}")

    def _breach(self, code: str, topic: str, problem: str) -> None:
        what, node = f"the topic {topic} {problem}", self._stored.controller or ""
        self._findings.breach("topics-stay", node, what, code=code, partition=f"{topic}-0")
