"""Turns the lines of Kafka's logs into facts: errors, commits, resets, and the clues to documented bugs.

The checks depend on Kafka's wording only through this module, directory_watch.py and kafka_files/. Add each line that
a check needs to kafka_files/needed_lines.py.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from fencepost_player.application.hosts import is_program_log, judged_logs
from fencepost_player.facts import Fact
from fencepost_player.inspection.commit_watch import logged_expiries, logged_fetches
from fencepost_player.invariants.group_facts import DONE, REFUSED, UNKNOWN, CommitEnded, CommitNotFound
from fencepost_player.invariants.log_facts import BatchDropped, BatchRetried, Cause, CauseLogged, ProgrammingErrorLogged
from fencepost_player.invariants.looks import ClientFailed, Clue, ErrorLogged, HeartbeatRefused, PositionReset
from fencepost_player.invariants.transaction_facts import Happening, TransactionClue
from fencepost_player.kafka_files.logged_errors import entries_of, exception_in, quote
from fencepost_player.kafka_files.stack_traces import Thrown, programming_errors
from fencepost_player.kafka_files.text_log import time_of_line
from fencepost_player.script import Script
from fencepost_player.workloads.clients import hosts_of_clients

_REFUSAL = re.compile(r"sent a heartbeat request but received error (\w+)")
_RESET = re.compile(r"clientId=([^,\]]+).*\] (?:Resetting offset|Truncation detected) for partition (\S+)")
_RETRY = re.compile(r"clientId=([^,\]]+).*\] Got error produce response .* on topic-partition (\S+), .*retrying")
_DROP = "Closing connection due to error during produce request"
_RESET_TO = re.compile(r"Resetting offset for partition \S+ to (?:offset |position FetchPosition\{offset=)(\d+)")
_CAUSES = {
    "fatal fault": Cause.FAULT_HANDLER,
    "NodeExistsException": Cause.ID_TAKEN,
    "unable to register with the controller quorum": Cause.REGISTRATION_TIMEOUT,
    "Timed out while waiting for": Cause.STARTUP_TIMEOUT,
    "ZooKeeperClientTimeoutException": Cause.CONNECTION_TIMEOUT,
    "for FeatureCache to be updated": Cause.CONNECTION_TIMEOUT,
    "SessionExpiredException": Cause.SESSION_EXPIRED,
}
_INVALID_SESSION_TIMEOUT = "session timeout is not within the range"  # a consumer throws it as a plain KafkaException
_MISUSE = ("IllegalStateException", "ConcurrentModificationException")  # the clients' Javadoc has these for wrong calls
_CLIENT_PACKAGES = ("org.apache.kafka.clients.", "org.apache.kafka.common.")

_CLIENT = re.compile(r"clientId=([^,\]]+)")
_COMMITTED = re.compile(
    r"\] (?:Committed|OffsetCommit completed successfully for) offset (\d+)(?: for)? partition (\S+)"
)
_COMMIT_FAILED = re.compile(r"\] Offset commit failed on partition (\S+) at offset (\d+): (.*)")
_AUTO_COMMIT_FAILED = re.compile(r"[Aa]uto-commit of offsets \{(.*)\} (?:failed|timed out)(.*)")
_OFFSET = re.compile(r"([^\s=]+)=OffsetAndMetadata\{offset=(\d+)")
_FENCING = re.compile(
    r"not aware of this member|generation id is not valid|member epoch is stale|group\.instance\.id"
    r"|has already rebalanced|not part of an active group"
)
_NO_COMMIT = re.compile(r"\] Found no committed offset for partition (\S+)")
_RESET_TO = re.compile(r"Resetting offset for partition \S+ to (?:offset |position FetchPosition\{offset=)(\d+)")
# Each clue has a marker, which is quick to find, and a pattern.
_CLUES = {
    "isr request lost": ("in-flight ALTER_PARTITION", "Cancelled in-flight ALTER_PARTITION"),
    "replica ineligible": ("INELIGIBLE_REPLICA", r"Partition (?P<partition>\S+) broker=.* INELIGIBLE_REPLICA"),
    "isr change queued": ("NOT_ATTEMPTED", r"Partition (?P<partition>\S+) broker=.* OPERATION_NOT_ATTEMPTED"),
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
    "group downgraded": ("to a classic group", "Converted the consumer group to a classic group"),
    "sequence reset": ("Resetting sequence", r"Resetting sequence number .* for partition (?P<partition>\S+)"),
    "sequence refused": ("Out of order sequence", r"Out of order sequence .* in partition (?P<partition>[^:]+):"),
}
_OF_PRODUCER = r"transactionalId=(?P<id>.*?)\] "
_TRANSACTION_CLUES = {
    Happening.MARKER_SKIPPED: (
        "likely deleted already",
        r"endpoint for partitions \w*Set\((?P<partitions>.*?)\) while .* markers for (?P<id>.*), these partitions",
    ),
    Happening.MARKERS_ABANDONED: ("in-flight WRITE_TXN_MARKERS", "Cancelled in-flight WRITE_TXN_MARKERS"),
    Happening.END_ABANDONED: ("in-flight END_TXN", _OF_PRODUCER + "Cancelled in-flight END_TXN"),
    Happening.END_REFUSED: ("but received transaction marker", r"TransactionalId: (?P<id>.*)'s state is \w+, but"),
    Happening.STATE_INVALID: ("InvalidTxnState", _OF_PRODUCER + r"Transiting to .* due to \S+InvalidTxnState"),
}


def transaction_clues(node: str, text: str) -> Iterator[Fact]:
    for name, (marker, pattern) in _TRANSACTION_CLUES.items():
        for found in (each.groupdict() for each in re.finditer(pattern, text)) if marker in text else []:
            for partition in found.get("partitions", "").split(", "):
                yield TransactionClue(node, name, found.get("id", ""), partition)


def _clues(node: str, text: str) -> Iterator[Fact]:
    yield from transaction_clues(node, text)
    for name, (marker, pattern) in _CLUES.items():
        for found in (each.groupdict() for each in re.finditer(pattern, text)) if marker in text else []:
            yield Clue(node, name, found.get("partition", ""), int(found.get("number", -1)))


def _is_of_kafka(thrown: Thrown) -> bool:
    """Tells a failure of Kafka's clients from a failure of the program that calls them."""
    names = thrown.frames or [thrown.logger]
    if all(each.startswith(_CLIENT_PACKAGES) for each in names):
        return True
    return names[0].startswith(_CLIENT_PACKAGES) and ".internals." in names[0] and thrown.exception not in _MISUSE


def logged_programming_errors(node: str, lines: list[str]) -> Iterator[Fact]:
    text = "\n".join(lines)
    for thrown in programming_errors(lines) if "java." in text or "scala." in text else []:
        if not is_program_log(node) or _is_of_kafka(thrown):
            yield ProgrammingErrorLogged(node, thrown.exception, thrown.place, quote(thrown.message))


def logged_facts(node: str, lines: list[str]) -> Iterator[Fact]:
    text = "\n".join(lines)
    yield from _clues(node, text)
    yield from logged_programming_errors(node, lines)
    yield from [BatchDropped(node)] if _DROP in text else []
    if not any(marker in text for marker in (" ERROR ", " FATAL ", "heartbeat request")):
        return
    for entry in entries_of(lines):
        if entry.is_error:
            message, exception = quote(entry.message.strip()), exception_in(entry.rest)
            yield ErrorLogged(node, entry.time, message, exception, entry.is_fatal)
            yield from (CauseLogged(node, each) for words, each in _CAUSES.items() if words in f"{message} {exception}")
        if refusal := _REFUSAL.search(entry.message):
            yield HeartbeatRefused(node, refusal[1])


def logged_resets(lines: list[str]) -> Iterator[Fact]:
    for line in lines:
        if found := _RESET.search(line):
            target = _RESET_TO.search(line)
            yield PositionReset(found[1], found[2], int(target[1]) if target else -1)


def logged_retries(lines: list[str]) -> Iterator[Fact]:
    found = (_RETRY.search(line) for line in lines if "retrying" in line)
    return iter(dict.fromkeys(BatchRetried(each[1], each[2]) for each in found if each))


def _commits_in(line: str) -> list[tuple[str, str, str]]:
    """The partition, offset and outcome of each. The classic consumer can log one failure in two lines."""
    if found := _COMMITTED.search(line):
        return [(found[2], found[1], DONE)]
    if found := _COMMIT_FAILED.search(line):
        return [(found[1], found[2], REFUSED if _FENCING.search(found[3]) else UNKNOWN)]
    if found := _AUTO_COMMIT_FAILED.search(line):
        outcome = REFUSED if _FENCING.search(found[2]) else UNKNOWN
        return [(partition, offset, outcome) for partition, offset in _OFFSET.findall(found[1])]
    return []


def logged_commits(lines: list[str]) -> Iterator[Fact]:
    for line in lines:
        if "ommit" in line and (client := _CLIENT.search(line)):
            for partition, offset, outcome in _commits_in(line):
                yield CommitEnded(client[1], time_of_line(line) or 0, partition, int(offset), outcome)
            if found := _NO_COMMIT.search(line):
                yield CommitNotFound(client[1], found[1])


def client_failure(client: str, exception: str, message: str) -> Fact:
    is_session_invalid = _INVALID_SESSION_TIMEOUT in message
    return ClientFailed(client, "InvalidSessionTimeoutException" if is_session_invalid else exception, message)


class LogWatch:
    def __init__(self, script: Script) -> None:
        self._servers, self._clients = {*script.processes}, {*hosts_of_clients(script).values()}
        self._programs = {*judged_logs(script)}
        self._folder = f"{Path.cwd()}/"  # it differs between two plays, and is gone afterwards

    def changes(self, lines_of_logs: list[tuple[str, list[str]]]) -> Iterator[Fact]:
        for name, lines in lines_of_logs:
            if name in self._servers:
                yield from logged_facts(name, [line.replace(self._folder, "") for line in lines])
                yield from logged_expiries(name, lines) if self._programs else ()
            elif name in self._clients:
                yield from logged_programming_errors(name, lines)
                yield from logged_commits(lines)
                yield from logged_retries(lines)
                if informing := [line for line in lines if " INFO " in line]:
                    yield from logged_resets(informing)
                    yield from _clues(name, "\n".join(informing))
            elif name in self._programs:
                yield from logged_programming_errors(name, lines)
                yield from transaction_clues(name, "\n".join(lines))
                yield from logged_fetches(name, lines)
