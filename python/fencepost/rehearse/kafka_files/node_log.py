"""Turns the log of a broker or controller into facts about what that node believed.

Kafka's log lines change between releases. Each rule therefore has a short marker and an exact pattern, and a line that
has the marker but does not match the pattern is an error.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from fencepost.rehearse.errors import RehearsalError
from fencepost.rehearse.facts import Fact
from fencepost.rehearse.kafka_files.text_log import time_of_line


@dataclass(frozen=True)
class _Rule:
    fact: str
    marker: str
    pattern: str = ""  # its named groups become the members of the fact


_STARTS_AT = r" (?P<partition>\S+) (?:with topic id \S+ )?starts at leader epoch (?P<leader_epoch>\d+)"
_RULES = [
    _Rule("became_leader", " starts at leader epoch", "Leader" + _STARTS_AT),
    _Rule("became_follower", " starts at leader epoch", "Follower" + _STARTS_AT),
    _Rule("truncates", "] Truncating to offset", r"Log partition=(?P<partition>[^,]+),.* to offset (?P<to>\d+)"),
    _Rule(
        "isr_shrink_proposed",
        "Shrinking ISR",
        r"\[Partition (?P<partition>\S+) broker=\d+\] Shrinking ISR from \[?(?P<isr>[\d, ]+)\]? to \[?(?P<ids>[\d, ]*)",
    ),
    _Rule(
        "raft",
        "Completed transition to",
        r"[iI]d=(?P<id>\d+)\] Completed transition to (?P<role>\w+?)(?:State)?\(.*?\bepoch=(?P<epoch>\d+)",
    ),
    _Rule(
        "believes_controller",
        "successfully elected as the controller",
        r"(?P<broker>\d+) successfully elected as the controller\. Epoch incremented to (?P<epoch>\d+)",
    ),
    _Rule("controller_resigned", "] Resigned (", r"\[Controller id=(?P<broker>\d+)\] Resigned"),
    _Rule("session_established", "Session establishment complete"),
    # This thread starts together with the periodic ISR check, which logs nothing itself.
    _Rule("isr_check_starts", "[LogDirFailureHandler]: Starting"),
    _Rule("start_failed", "Fatal error during", r"Fatal error during \w+ startup"),
    _Rule("started", "Kafka Server started"),
    _Rule("started", "] started (kafka.server.KafkaServer)"),
]


def _fact_of(rule: _Rule, found: re.Match[str]) -> Fact:
    fact: Fact = {"fact": rule.fact}
    for key, text in found.groupdict().items():
        if key in ("isr", "ids"):
            fact["to" if key == "ids" else key] = [int(number) for number in re.findall(r"\d+", text)]
        elif key == "partition":
            fact[key] = text
        else:
            fact[key] = text.lower() if key == "role" else int(text)
    return fact


def node_facts(node: str, lines: Iterable[str]) -> Iterator[Fact]:
    for line in lines:
        rules = [rule for rule in _RULES if rule.marker in line]
        if not rules or (time := time_of_line(line)) is None:
            continue
        # A server that is stopped during its start cannot shut down, and halts. The recording has no fact for that.
        if re.search(r"Fatal error during \w+ shutdown", line):
            continue
        facts = [_fact_of(rule, found) for rule in rules if (found := re.search(rule.pattern, line))]
        if not facts:
            raise RehearsalError(f"this line of {node}.log has a form that is not known:\n{line}")
        yield {"t": time, "node": node, **facts[0]}
