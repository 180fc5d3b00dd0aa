"""Turns the log of a broker or controller into facts about what that node believed.

Kafka's log lines change between releases. Each rule therefore has a short marker and an exact pattern, and a line that
has the marker but does not match the pattern is an error. needed_lines.py notices a marker that has gone.
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from fencepost_player import facts
from fencepost_player.errors import RehearsalError
from fencepost_player.kafka_files.text_log import time_of_line


@dataclass(frozen=True)
class _Rule:
    fact: type[facts.NodeFact]
    marker: str
    pattern: str = ""  # its named groups become the members of the fact


_TOPIC_ID = r"(?:with topic id (?:(?:\w+[(\[])?(?P<topic_id>[\w-]{22}))?\S* )?"  # bare, or in an Option or Optional
_STARTS_AT = rf" (?P<partition>\S+) {_TOPIC_ID}starts at leader epoch (?P<leader_epoch>\d+)"
_RULES = [
    _Rule(facts.BecameLeader, " starts at leader epoch", "Leader" + _STARTS_AT),
    _Rule(facts.BecameFollower, " starts at leader epoch", "Follower" + _STARTS_AT),
    _Rule(facts.Truncates, "] Truncating to offset", r"Log partition=(?P<partition>[^,]+),.* to offset (?P<to>\d+)"),
    _Rule(
        facts.IsrShrinkProposed,
        "Shrinking ISR",
        r"\[Partition (?P<partition>\S+) broker=\d+\] Shrinking ISR from \[?(?P<isr>[\d, ]+)\]? to \[?(?P<ids>[\d, ]*)",
    ),
    _Rule(
        facts.QuorumRole,
        "Completed transition to",
        r"[iI]d=(?P<id>\d+)\] Completed transition to (?P<role>\w+?)(?:State)?\(.*?\bepoch=(?P<epoch>\d+)",
    ),
    _Rule(
        facts.BelievesController,
        "successfully elected as the controller",
        r"(?P<broker>\d+) successfully elected as the controller\. Epoch incremented to (?P<epoch>\d+)",
    ),
    _Rule(facts.ControllerResigned, "] Resigned (", r"\[Controller id=(?P<broker>\d+)\] Resigned"),
    _Rule(facts.SessionEstablished, "Session establishment complete"),
    # This thread starts together with the periodic ISR check, which logs nothing itself.
    _Rule(facts.IsrCheckStarts, "[LogDirFailureHandler]: Starting"),
    _Rule(facts.StartFailed, "Fatal error during", r"Fatal error during \w+ startup"),
    _Rule(facts.Started, "Kafka Server started"),
    _Rule(facts.Started, "] started (kafka.server.KafkaServer)"),
]
_ANY_MARKER = re.compile("|".join(re.escape(rule.marker) for rule in _RULES))


def _fact_of(node: str, rule: _Rule, found: re.Match[str]) -> facts.NodeFact:
    members: dict[str, Any] = {}
    for key, text in found.groupdict().items():
        if key in ("isr", "ids"):
            members["to" if key == "ids" else key] = [int(number) for number in re.findall(r"\d+", text)]
        elif key in ("partition", "topic_id"):
            members[key] = text
        else:
            members[key] = text.lower() if key == "role" else int(text)
    return rule.fact(node, **members)


def recovery_starts(node: str, lines: Iterable[str]) -> Iterator[facts.Timed]:
    """A broker logs one for each directory that it has not left cleanly. Older releases include empty directories."""
    for line in lines:
        if "since no clean shutdown file was found" in line and (time := time_of_line(line)) is not None:
            yield facts.Timed(time, facts.LogRecoveryStarted(node))


def may_have_fact(line: str) -> bool:
    """`node_facts` ignores every other line."""
    return _ANY_MARKER.search(line) is not None


def node_facts(node: str, lines: Iterable[str]) -> Iterator[facts.Timed]:
    for line in filter(_ANY_MARKER.search, lines):
        rules = [rule for rule in _RULES if rule.marker in line]
        if (time := time_of_line(line)) is None:
            continue
        # A server that is stopped during its start cannot shut down, and halts. The recording has no fact for that.
        if re.search(r"Fatal error during \w+ shutdown", line):
            continue
        matches = [_fact_of(node, rule, found) for rule in rules if (found := re.search(rule.pattern, line))]
        if not matches:
            raise RehearsalError(f"this line of {node}.log has a form that is not known:\n{line}")
        yield facts.Timed(time, matches[0])
