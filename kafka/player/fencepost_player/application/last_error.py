"""Finds the line of a program's output that best says why the program has failed, or why it does not end."""

import re
from collections.abc import Iterable

_LEVEL = re.compile(r"\b(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|SEVERE|FATAL)\b")
_COLOUR = re.compile(r"\x1b\[[0-9;]*m")
_EXCEPTION = re.compile(r"(Caused by: )?(\w+\.)+[\w$]*(Exception|Error)\b")
_LEVEL_COLUMNS = 120  # a time and a thread's name may precede the level
_LONGEST = 300
_SERIOUS = ("ERROR", "SEVERE", "FATAL")


def shortened(text: str, longest: int = _LONGEST) -> str:
    line = " ".join(text.split())
    return line if len(line) <= longest else line[:longest].rsplit(" ", 1)[0] + " ..."


def last_error(output: str) -> str:
    """The last line that is neither indented nor a part of a log entry below the level ERROR. It may be empty."""
    last, is_harmless = "", False
    for line in _COLOUR.sub("", output).splitlines():
        if level := _LEVEL.search(line[:_LEVEL_COLUMNS]):
            is_harmless = level[1] not in _SERIOUS
            last = last if is_harmless else line
        elif line[:1].strip() and not (is_harmless and _EXCEPTION.match(line)):
            last, is_harmless = line, False
    return shortened(last.removeprefix("Caused by: "))


def first_error(output: Iterable[str]) -> str:
    """The first entry at the level ERROR, with its exception, or an earlier exception that no logger has printed."""
    entry, is_harmless = "", False
    for line in (_COLOUR.sub("", each) for each in output):
        is_exception = _EXCEPTION.match(line)
        if (is_exception and not is_harmless) or line.startswith("Exception in thread "):
            return shortened(f"{shortened(entry, _LONGEST // 2)} {line}")
        if entry and line.strip():
            break
        if level := _LEVEL.search(line[:_LEVEL_COLUMNS]):
            is_harmless = level[1] not in _SERIOUS
            entry = "" if is_harmless else line[level.start() :]
        elif line[:1].strip() and not is_exception:
            is_harmless = False
    return shortened(entry)
