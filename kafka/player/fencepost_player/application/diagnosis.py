"""Says what a program that does not end is waiting for, and whether --log has reached a program."""

import itertools
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from fencepost_player.application.last_error import first_error
from fencepost_player.releases.log_levels import LogLevel

_THREAD = re.compile(r'^"(.*)"( daemon)?\n((?:\tat .*\n)*)', re.MULTILINE)
_OWN_FRAME = re.compile(r"^\tat (?!java\.|jdk\.)(?:\S+/)?(.+)", re.MULTILINE)  # the JDK's frames name their modules
_EXITS = "java.lang.Runtime.exit("
_WORDS_OF_LEVELS = {"TRACE": "TRACE|FINEST|FINER", "DEBUG": "DEBUG|FINE", "INFO": "INFO"}


def _library_of(frame: str) -> list[str]:
    package = frame.partition("(")[0].split(".")[:-2]
    return package[: 3 if package[:2] == ["org", "apache"] else 2]


def _place_of(stack: str) -> str:
    """The innermost frame that is not the JDK's, the call by which its library was entered, and the caller."""
    groups = [list(group) for _, group in itertools.groupby(_OWN_FRAME.findall(stack), _library_of)]
    if not groups:
        return ""
    frames = dict.fromkeys([groups[0][0], groups[0][-1], *(group[0] for group in groups[1:2])])
    return ", within ".join(re.sub(r"^([\w$]+\.)*(?=[\w$]+\.[^.(]+\()", "", frame) for frame in frames)


def waiting_thread(dump: str) -> str:
    """Describes the main thread, or else the first thread that keeps the process alive. A thread in System.exit
    waits for the shutdown hooks, which are the newest threads."""
    threads = [(name, bool(daemon), stack) for name, daemon, stack in _THREAD.findall(dump)]
    names = [name for name, _, _ in threads]
    if "shutdown" in names:
        hooks = threads[names.index("shutdown") + 1 :]
        kind, chosen = "shutdown hook", [each for each in hooks if _place_of(each[2]) and _EXITS not in each[2]]
    else:
        kind, chosen = "thread", [each for each in threads if not each[1]]
    if not chosen:
        return ""
    name, _, stack = chosen[0]
    place = _place_of(stack)
    sentence = f'its {kind} "{name}" {f"waits in {place}" if place else "is idle"}'
    return f'"main" has returned, but {sentence}' if kind == "thread" and name != "main" else sentence


def _lines_of(log: Path, start: int = 0) -> Iterator[str]:
    with log.open("rb") as file:
        file.seek(start)
        yield from (line.decode(errors="replace").rstrip("\r\n") for line in file)


def whereabouts(dump: str, log: Path, log_start: int) -> str:
    """Continues a sentence such as "the check was still running". Saves all stacks beside the log."""
    log.with_name(f"{log.stem}-threads.txt").write_text(dump, encoding="utf-8")
    error = first_error(_lines_of(log, log_start)).replace(f"{Path.cwd()}/", "")
    return "".join(f"; {part}" for part in (waiting_thread(dump), error and f"its first error: {error}") if part)


def note_on_levels(levels: Sequence[LogLevel], logs: Sequence[Path]) -> str:
    """Empty if the programs' logs have a line at one of the levels. A logger may also be meant for the servers."""
    asked = [(logger, "TRACE" if level == "ALL" else level) for logger, level in levels]
    asked = [(logger, level) for logger, level in asked if level in _WORDS_OF_LEVELS]
    if not asked or not logs:
        return ""
    most = min(list(_WORDS_OF_LEVELS).index(level) for _, level in asked)
    words = list(_WORDS_OF_LEVELS.values())[most : max(most + 1, 2)]  # TRACE also lets DEBUG through
    pattern = re.compile(rf"(?<![A-Z_])({'|'.join(words)})\b")  # the code of a colour may precede the word
    if any(pattern.search(line) for log in logs if log.exists() for line in _lines_of(log) if line[:1] != "\t"):
        return ""
    return (
        f"--log {' '.join(f'{logger}={level}' for logger, level in asked)} added no line to {logs[0].name}; it reaches "
        "a program's Log4j, Logback, slf4j-simple or java.util.logging, if that writes to the console without a filter"
    )
