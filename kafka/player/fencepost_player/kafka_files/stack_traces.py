"""Finds the exceptions that mean a programming error in the output of a Java process, whatever its log's layout."""

import re
from collections.abc import Iterator
from itertools import dropwhile, takewhile
from typing import NamedTuple

_CLASSES = (
    r"(?:Arithmetic|ArrayStore|ClassCast|ConcurrentModification|EmptyStack|IllegalMonitorState|IllegalState"
    r"|\w*IndexOutOfBounds|NegativeArraySize|NoSuchElement|NullPointer)Exception"
    r"|(?:AbstractMethod|Assertion|Match|NoSuchField|NoSuchMethod|NotImplemented|StackOverflow)Error"
)
PROGRAMMING_ERROR = re.compile(rf"\b(?:java\.lang|java\.util|scala)\.({_CLASSES})\b:? ?(.*)")
_HEAD = re.compile(r'(?:Exception in thread "[^"]*" |\s*Caused by: |\s*Suppressed: )?' + PROGRAMMING_ERROR.pattern)
_FRAME = re.compile(r"\s+at (?:\S*/)?([^\s(/]+)\(")
_LOGGER = re.compile(r"(.*) \(([\w.$]+)\)")
_KAFKA = ("kafka.", "org.apache.kafka.", "org.apache.zookeeper.")
_RUNTIME = ("java.", "jdk.", "sun.", "scala.", "fencepost.")
_COUNTER = re.compile(r"\$\d+")  # the compiler numbers lambdas anew in each release


class Thrown(NamedTuple):
    exception: str  # the simple name of its class
    message: str
    frames: list[str]  # "package.Class.method", innermost first, without those of the JDK and of Scala
    logger: str = ""  # only if the exception is quoted in a message, without a stack trace

    @property
    def place(self) -> str:
        """The first frame in Kafka, or else the logger. It may be empty."""
        return next((each for each in self.frames if each.startswith(_KAFKA)), self.logger)


def programming_errors(lines: list[str]) -> Iterator[Thrown]:
    """Includes causes. An exception that is only quoted counts if no stack trace in these lines has its class."""
    found = [(number, match) for number, match in enumerate(map(PROGRAMMING_ERROR.search, lines)) if match]
    traced = {match[1] for number, match in found if _HEAD.match(lines[number])}
    for number, match in found:
        if _HEAD.match(lines[number]):
            yield Thrown(match[1], match[2], _frames(lines[number + 1 :]))
        elif match[1] not in traced:
            logged = _LOGGER.fullmatch(match[2])
            yield Thrown(match[1], logged[1], [], logged[2]) if logged else Thrown(match[1], match[2], [])


def _frames(lines: list[str]) -> list[str]:
    """A message can have several lines, so the frames need not follow at once."""
    trace = takewhile(lambda line: not line.lstrip().startswith(("[", "Caused by: ", "Suppressed: ", "...")), lines)
    frames = takewhile(bool, dropwhile(lambda frame: frame is None, map(_FRAME.match, trace)))
    names = (_COUNTER.sub("", frame[1]) for frame in frames if frame)
    return [name for name in names if not name.startswith(_RUNTIME)]
