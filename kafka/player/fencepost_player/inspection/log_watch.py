"""Reports the errors that the servers log, the resets that the consumers log, and the clues to documented bugs."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

from fencepost_player.facts import Fact
from fencepost_player.invariants.looks import Clue, ErrorLogged, HeartbeatRefused, PositionReset
from fencepost_player.kafka_files.logged_errors import entries_of, exception_in, quote
from fencepost_player.kafka_files.text_log import GrowingFile
from fencepost_player.script import Script
from fencepost_player.workloads.clients import hosts_of_clients

_REFUSAL = re.compile(r"sent a heartbeat request but received error (\w+)")
_RESET = re.compile(r"clientId=([^,\]]+).*\] (?:Resetting offset|Truncation detected) for partition (\S+)")
# Each clue has a marker, which is quick to find, and a pattern.
_CLUES = {
    "isr request lost": ("in-flight ALTER_PARTITION", "Cancelled in-flight ALTER_PARTITION"),
    "replica ineligible": ("INELIGIBLE_REPLICA", r"Partition (?P<partition>\S+) broker=.* INELIGIBLE_REPLICA"),
    "isr write conflicts": ("bad ZK version", r"update ISR .* for partition (?P<partition>\S+), bad ZK version"),
    "producer snapshot loaded": (
        "state from snapshot file",
        r"partition=(?P<partition>[^]]+)\].*state from snapshot file .*?(?P<number>\d{20})\.snapshot",
    ),
    "metadata updated": ("UpdateMetadata request sent", r"UpdateMetadata request sent by .* id (?P<number>\d+)"),
    "first metadata": ("Publishing initial metadata", r"Publishing initial metadata at offset \D*(?P<number>\d+)"),
    "records skipped from": ("and this snapshot", r"metadata delta between offset (?P<number>\d+) and this snapshot"),
    "records skipped to": ("and this snapshot", r"handleLoadSnapshot\((?P<number>\d+)-.* between offset \d+ and"),
    "controller ready": ("Ready to serve as", "Ready to serve as the new controller"),
    "replica deleted": ("is renamed to", r"Log for partition (?P<partition>\S+) is renamed to \S+-delete"),
    "sequence reset": ("Resetting sequence", r"Resetting sequence number .* for partition (?P<partition>\S+)"),
    "sequence refused": ("Out of order sequence", r"Out of order sequence .* in partition (?P<partition>[^:]+):"),
}


def _clues(node: str, text: str) -> Iterator[Fact]:
    for name, (marker, pattern) in _CLUES.items():
        for found in (each.groupdict() for each in re.finditer(pattern, text)) if marker in text else []:
            yield Clue(node, name, found.get("partition", ""), int(found.get("number", -1)))


def logged_facts(node: str, lines: list[str]) -> Iterator[Fact]:
    text = "\n".join(lines)
    yield from _clues(node, text)
    if not any(marker in text for marker in (" ERROR ", " FATAL ", "heartbeat request")):
        return
    for entry in entries_of(lines):
        if entry.is_error:
            yield ErrorLogged(node, entry.time, quote(entry.message.strip()), exception_in(entry.rest), entry.is_fatal)
        if refusal := _REFUSAL.search(entry.message):
            yield HeartbeatRefused(node, refusal[1])


def logged_resets(lines: list[str]) -> Iterator[Fact]:
    for line in lines:
        if found := _RESET.search(line):
            yield PositionReset(found[1], found[2])


class LogWatch:
    def __init__(self, script: Script, logs: Path) -> None:
        self._client_files = {host: GrowingFile(logs / f"{host}.log") for host in hosts_of_clients(script).values()}
        self._folder = f"{Path.cwd()}/"  # it differs between two plays, and is gone afterwards

    def changes(self, lines_of_servers: list[tuple[str, list[str]]]) -> Iterator[Fact]:
        for node, lines in lines_of_servers:
            yield from logged_facts(node, [line.replace(self._folder, "") for line in lines])
        for host, file in self._client_files.items():
            if lines := [line for line in file.new_lines() if " INFO " in line]:
                yield from logged_resets(lines)
                yield from _clues(host, "\n".join(lines))
