"""Chooses the lines of Kafka's logs that concern a subject, and the exception to quote."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import takewhile

from fencepost_player.explanation.rows import Row, Weight
from fencepost_player.explanation.subject import Subject
from fencepost_player.invariants.hints import is_explained
from fencepost_player.kafka_files.logged_errors import Entry, exception_in, quote
from fencepost_player.kafka_files.stack_traces import PROGRAMMING_ERROR

_PLAY_FOLDER = re.compile(r"(?:/[\w.-]+)*/(?:fencepost-\w+|cwd)/")
_VARIABLE = re.compile(r"[\w-]{22}|\d+|\[[^][]*\]|\([^()]*\)|\{[^{}]*\}")
# Each of a server's threads logs its start and its end, and each component lists its settings.
_IS_TRIVIAL = re.compile(r"(?i)\b(start(ing|ed|up)|shut(ting)? ?down|stopp(ing|ed)|clos(ed|ing))\b|Config values: ?$")
_OF_RUNTIME = re.compile(r"\s+at (\S*/)?(java|jdk|sun|scala|fencepost)\.")
_OF_JMX = "AppInfoParser"  # it complains, because the processes of a play share one JVM
_TEMPLATE_LENGTH = 80
_FRAMES = 8  # of each exception in a chain


def _template(entry: Entry) -> str:
    return _VARIABLE.sub("#", entry.message)[:_TEMPLATE_LENGTH]


def _any_of(names: Iterable[str]) -> re.Pattern[str]:
    return re.compile("|".join(rf"(?<![\w.]){each}(?![\w-])" for each in names) or "(?!)")


def _pattern_of(subject: Subject) -> re.Pattern[str]:
    names = [
        *map(re.escape, subject.partitions | subject.coordinators),
        *(rf"{re.escape(each)}(-\d+)?" for each in subject.topics),
    ]
    names += [rf"(?i:group|transactional)(?i:[ _]?id)?[ =]'?{re.escape(each)}" for each in subject.keys]
    names += [re.escape(key) for key, topic in subject.topic_names.items() if subject.has_topic(topic)]
    return _any_of(names)


def _words_of(entry: Entry) -> str:
    message = quote(_PLAY_FOLDER.sub("", entry.message))
    exception = _PLAY_FOLDER.sub("", exception_in(entry.rest))
    level = "" if entry.level == "INFO" else f"{entry.level} "
    owner = entry.logger.rpartition(".")[2].rstrip("$")
    is_plain = not owner[:1].isupper() or message.startswith(f"[{owner}")  # such as state.change.logger
    return f"{level}{'' if is_plain else f'{owner}: '}{message}{f' · {exception}' if exception else ''}"


def line_rows(logs: Mapping[str, Sequence[Entry]], ids: Mapping[str, int], subject: Subject, zero: float) -> list[Row]:
    """`logs` has no requests. `ids` has the node.id of each server."""
    of_boot = {_template(entry) for entries in logs.values() for entry in entries if entry.time < zero}
    names_subject = _pattern_of(subject)
    names_suspect = _any_of(rf"(?i:broker(?: ?id)?)[ =]{ids[each]}" for each in subject.suspects & ids.keys())
    rows = []
    for host, entries in logs.items():
        is_own = host in subject.suspects or host in subject.clients
        for entry in (each for each in entries if each.time >= zero):
            is_named = bool(names_subject.search(entry.message)) and (host in ids or is_own)
            is_named |= not is_own and "ontrol" in entry.logger and bool(names_suspect.search(entry.message))
            if entry.level in ("DEBUG", "TRACE") or entry.logger.endswith(_OF_JMX) or not (is_named or is_own):
                continue
            template, is_warning = _template(entry), entry.level in ("WARN", "ERROR", "FATAL")
            if entry.is_error or _has_programming_error(entry):
                weight = Weight.DECISIVE
            elif is_warning and (is_named or not subject.partitions):
                weight = Weight.NOTABLE
            elif _IS_TRIVIAL.search(entry.message) and not is_named:
                continue
            else:
                is_notable = host in ids and template not in of_boot and (is_named or not subject.partitions)
                weight = Weight.NOTABLE if is_notable else Weight.ROUTINE
            stream = (host, entry.logger, template)
            rows.append(Row(entry.time, host, _words_of(entry), weight, stream, is_warning or entry.message))
    return rows


def _has_programming_error(entry: Entry) -> bool:
    return PROGRAMMING_ERROR.search(exception_in(entry.rest)) is not None


def _is_unexplained(entry: Entry) -> bool:
    exception = exception_in(entry.rest)
    is_serious = entry.is_error or _has_programming_error(entry)
    return bool(exception) and is_serious and (entry.is_fatal or not is_explained(exception))


def _stack_of(entry: Entry) -> Iterator[str]:
    yield entry.message
    frames = 0
    for line in takewhile(bool, entry.rest):
        if not line.lstrip().startswith(("at ", "...")):
            frames = 0
            yield quote(line.strip())
        elif line.lstrip().startswith("at ") and not _OF_RUNTIME.match(line) and (frames := frames + 1) <= _FRAMES:
            yield f"  {line.strip()}"


def last_exception(
    logs: Mapping[str, Sequence[Entry]], hosts: frozenset[str], cause_at: float | None, breach_at: float
) -> tuple[str, float, list[str]] | None:
    """Returns its host, its time and its lines. `cause_at` is the time of the one that the checks have blamed.

    A programming error at the time of the breach comes before that one."""
    found = [(host, each) for host in sorted(hosts & logs.keys()) for each in logs[host] if _is_unexplained(each)]
    blamed = [each for each in found if cause_at is not None and abs(each[1].time - cause_at) < 0.002]
    blamed = [each for each in found if _has_programming_error(each[1]) and each[1].time >= breach_at] or blamed
    if not found:
        return None
    host, entry = blamed[0] if blamed else max(found, key=lambda each: each[1].time)
    return host, entry.time, [_PLAY_FOLDER.sub("", line) for line in _stack_of(entry)]
