"""Reads a command line such as `java -cp app.jar com.acme.Orders {bootstrap}`. No shell runs it."""

from __future__ import annotations

import os
import re
import shlex
from dataclasses import dataclass, field
from pathlib import PurePath

from fencepost_player.errors import WrongArgumentError

_USE_SERVE = "`fencepost serve -- COMMAND` runs any other command against the model, in real time"
_CLASS_PATH_OPTIONS = ("-cp", "-classpath", "--class-path")
_QUOTED = re.compile(r"\\.|'[^']*'|\"(\\.|[^\"\\])*\"")
_CLASS_NAME = re.compile(r"[\w$]+([./][\w$]+)*")


@dataclass
class Command:
    """Has exactly one of `main`, `jar` and `source`. Paths are as they were typed."""

    option: str  # "--client" or "--check"
    class_path: str = "."
    properties: dict[str, str] = field(default_factory=dict)
    main: str = ""
    jar: str = ""
    source: str = ""
    arguments: list[str] = field(default_factory=list)

    def refusal(self, problem: str) -> WrongArgumentError:
        return WrongArgumentError(f"{self.option}: {problem}")


def _words_of(text: str, command: Command) -> list[str]:
    try:
        found = shlex.split(text)
    except ValueError as error:
        raise command.refusal(f"the command cannot be read: {str(error).lower()}") from error
    unquoted = _QUOTED.sub("", text)
    if operator := re.search(r"[;|&<>`]+|\$\(", unquoted):
        raise command.refusal(f"no shell runs this command, so it cannot have {operator[0]}; {_USE_SERVE}")
    return [os.path.expandvars(word) for word in found]


def parse_command(option: str, text: str) -> Command:
    """Raises WrongArgumentError for anything but one call of `java`. Defined variables are expanded."""
    command = Command(option, class_path=os.environ.get("CLASSPATH") or ".")
    words = iter(_words_of(text, command))
    program = next(words, "")
    if PurePath(program).name != "java":
        raise command.refusal(f'only `java` runs on the virtual clock, not "{program}"; {_USE_SERVE}')

    def value_of(word: str) -> str:
        if value := next(words, ""):
            return value
        raise command.refusal(f"{word} needs a value")

    for word in words:
        if word in _CLASS_PATH_OPTIONS:
            command.class_path = value_of(word)
        elif word.startswith("--class-path="):
            command.class_path = word.partition("=")[2]
        elif word.startswith("-D") and word[2:3] not in ("", "="):
            key, _, value = word[2:].partition("=")
            command.properties[key] = value
        elif word == "-jar":
            command.jar = value_of(word)
        elif word.startswith(("-", "@")):
            raise command.refusal(
                f"all processes share one JVM, so `java` takes only -cp, -jar and -D, not {word}; remove it, or use "
                "`fencepost serve`"
            )
        elif word.endswith(".java"):
            command.source = word
        elif _CLASS_NAME.fullmatch(word) and not word.endswith(".jar"):
            command.main = word.replace("/", ".")
        else:
            raise command.refusal(f'"{word}" is not the name of a class; write -jar before a jar')
        if command.main or command.jar or command.source:
            command.arguments = list(words)
            return command
    raise command.refusal("the command names no main class, no -jar and no source file")
