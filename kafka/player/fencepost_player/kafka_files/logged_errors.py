"""Finds the errors and exceptions in the output of a Java process."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import takewhile

from fencepost_player.kafka_files.text_log import time_of_line

_ENTRY = re.compile(r"\[[^]]*\] (\w+) (.*?)(?: \(([\w.$]+)\))?")
_UNCAUGHT = "Exception in thread "
_EXCEPTION = re.compile(r'(?:Exception in thread "[^"]*" |Caused by: )?((?:\w+\.)+[\w$]*(?:Exception|Error)\b.*)')
# Kafka's Scala code logs a fatal error at the level ERROR, so only the words tell it apart.
_FATAL = re.compile(r"\b[Ff]atal (?:fault|error|exception)\b")
# The thread that meets the error logs the first, and the thread that handles the failure logs the second.
OFFLINE_DIRECTORY = re.compile(r"\] ERROR .*\.LogDirFailureChannel\)$|Stopping serving replicas in dir")
_NOTICES = ("SLF4J", "log4j:", "Picked up ", "WARNING: ", "OpenJDK ")  # of the loggers and the JVM
_QUOTE_LENGTH = 240


def quote(text: str) -> str:
    return text if len(text) <= _QUOTE_LENGTH else text[:_QUOTE_LENGTH].rsplit(" ", 1)[0] + " ..."


def exception_in(lines: list[str]) -> str:
    """The first exception with its root cause, or an empty text."""
    found = [quote(match[1]) for match in map(_EXCEPTION.fullmatch, lines) if match]
    is_repeated = len(found) < 2 or found[-1].partition(":")[0] in found[0]
    return "".join(found[:1]) if is_repeated else f"{found[0]}, caused by {found[-1]}"


@dataclass(frozen=True)
class Entry:
    time: float
    level: str
    message: str
    rest: list[str]  # the lines before the next entry, such as a stack trace
    logger: str = ""

    @property
    def is_error(self) -> bool:
        return self.level in ("ERROR", "FATAL")

    @property
    def is_fatal(self) -> bool:
        return self.level == "FATAL" or (self.is_error and _FATAL.search(self.message) is not None)


def entries_of(lines: list[str]) -> Iterator[Entry]:
    times = {number: time_of_line(line) for number, line in enumerate(lines) if line.startswith("[")}
    starts = [number for number, time in times.items() if time is not None]
    for start, end in zip(starts, [*starts[1:], len(lines)], strict=False):
        found = _ENTRY.fullmatch(lines[start])
        level, message, logger = found.groups("") if found else ("", "", "")
        yield Entry(times[start] or 0, level, message, lines[start + 1 : end], logger)


def _uncaught_in(lines: list[str]) -> str:
    start = next((number for number, line in enumerate(lines) if line.startswith(_UNCAUGHT)), len(lines))
    return exception_in([*lines[start : start + 1], *takewhile(lambda line: line[:1] != "[", lines[start + 1 :])])


def logged_error(output: str) -> str:
    """The exception or the error that best explains a failure, or an empty text.

    The first fatal error causes the later ones. A process has survived all other errors except perhaps the last."""
    lines = output.splitlines()
    errors = [entry for entry in entries_of(lines) if entry.is_error]
    causes = [
        *(exception_in(entry.rest) or quote(entry.message) for entry in errors if entry.is_fatal),
        _uncaught_in(lines),
        *(exception_in(entry.rest) for entry in reversed(errors)),
        *(quote(entry.message) for entry in reversed(errors)),
    ]
    return next(filter(None, causes), "")


def cause_of_exit(output: str) -> str:
    """Explains the end of a process that has failed. Kafka's tools and the JVM print some causes without a logger."""
    if error := logged_error(output):
        return error
    lines = output.splitlines()
    entries = list(entries_of(lines))
    last_lines = entries[-1].rest if entries else lines
    printed = [line for line in last_lines if line[:1].strip() and not line.startswith(_NOTICES)]
    return exception_in(printed) or quote(printed[-1] if printed else "it printed no error")
