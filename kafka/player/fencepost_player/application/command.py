"""Reads a command line such as `java -cp app.jar com.acme.Orders {bootstrap}`. No shell runs it."""

import os
import re
import shlex
from collections import deque
from dataclasses import dataclass, field
from pathlib import Path, PurePath

from fencepost_player.application.argument_file import words_in
from fencepost_player.errors import WrongArgumentError

_USE_SERVE = "`fencepost serve -- COMMAND` runs any other command against the model, in real time"
_CLASS_PATH_OPTIONS = ("-cp", "-classpath", "--class-path")
_QUOTED = re.compile(r"\\.|'[^']*'|\"(\\.|[^\"\\])*\"")
_CLASS_NAME = re.compile(r"[\w$]+([./][\w$]+)*")
_ASSERTIONS = re.compile(r"-(?:(ea|enableassertions)|da|disableassertions)(?::(.*))?")
_PLACE = re.compile(r"([\w.]+/[\w.]+)=ALL-UNNAMED")
# These tune the heap, the garbage collector or the compiler, or only silence a warning.
_IGNORED = re.compile(
    r"-X(mx|ms|mn|ss|share:|log:gc|loggc:).*|-XX:(?!Flags=|VMOptionsFile=).+|-verbose:gc|-server|-Xnoclassgc"
    r"|--enable-native-access=ALL-UNNAMED"
)
_MODULE_OPTIONS = ("-p", "--module-path", "-m", "--module", "--add-modules", "--add-reads", "--patch-module")
_OF_JDK = re.compile(r"(java|javax|jdk|sun|com\.sun|https?|networkaddress|line|stdout|stderr)\.")
_HONOURED = re.compile(r"java\.(io\.tmpdir|protocol\.handler\.pkgs|class\.path)")
# The values that the shared JVM has, of properties that would change what a program computes.
_FIXED = {
    "file.encoding": "UTF-?8",
    "java.locale.providers": "",
    "java.security.manager": "disallow",
    "java.system.class.loader": "",
}


@dataclass
class Command:
    """Has exactly one of `main`, `jar` and `source`. Paths are as they were typed."""

    option: str  # "--client" or "--check"
    class_path: str | None = None  # the default is the working directory
    properties: dict[str, str] = field(default_factory=dict)
    main: str = ""
    jar: str = ""
    source: str = ""
    arguments: list[str] = field(default_factory=list)
    assertions: list[str] = field(default_factory=list)  # "+" or "-", and the class or the packages
    opens: list[str] = field(default_factory=list)  # MODULE/PACKAGE
    exports: list[str] = field(default_factory=list)
    agents: list[str] = field(default_factory=list)  # JAR[=OPTIONS]
    ignored: list[str] = field(default_factory=list)
    argument_files: list[str] = field(default_factory=list)

    def notes(self) -> list[str]:
        """Says which options do less than under `java`."""
        unseen = [f"-D{key}" for key in self.properties if _OF_JDK.match(key) and not _HONOURED.fullmatch(key)]
        limits = [("has no effect", self.ignored), ("may not reach the classes of the JDK", unseen)]
        return [
            f"note: {self.option}: all processes share one JVM, so `{' '.join(words)}` {limit}"
            for limit, words in limits
            if words
        ]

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


class _Options:
    """The words after `java`. As in the launcher, an @argfile counts only before the main class."""

    def __init__(self, words: list[str], command: Command, folder: Path) -> None:
        self._typed, self._read = deque(words), deque[str]()
        self._command, self._folder = command, folder

    def next(self) -> str | None:
        while self._typed and not self._read:
            word = self._typed.popleft()
            if not word.startswith("@") or word.startswith("@@"):
                return word.removeprefix("@")
            self._read += self._words_of_file(os.path.expanduser(word[1:]))
        return self._read.popleft() if self._read else None

    def value_of(self, word: str) -> str:
        value = word.partition("=")[2] if "=" in word else self.next()
        if value is None:
            raise self._command.refusal(f"{word} needs a value")
        return value

    def rest(self) -> list[str]:
        return [*self._read, *self._typed]

    def _words_of_file(self, name: str) -> list[str]:
        self._command.argument_files.append(name)
        try:
            return words_in((self._folder / name).read_bytes().decode(errors="replace"))
        except OSError as error:
            raise self._command.refusal(f"@{name} cannot be read: {str(error.strerror).lower()}") from error


def _read_property(word: str, command: Command) -> None:
    key, _, value = word[2:].partition("=")
    if key in _FIXED and not re.fullmatch(_FIXED[key], value, re.IGNORECASE):
        raise command.refusal(f"all processes share one JVM, so {word} cannot work; remove it")
    command.properties[key] = value


def _read_option(word: str, options: _Options, command: Command) -> None:
    name = word.partition("=")[0] if word.startswith("--") else word
    if name in _CLASS_PATH_OPTIONS:
        command.class_path = options.value_of(word)
    elif word.startswith("-D") and word[2:3] not in ("", "="):
        _read_property(word, command)
    elif assertions := _ASSERTIONS.fullmatch(word):
        command.assertions.append(("+" if assertions[1] else "-") + (assertions[2] or ""))
    elif name in ("--add-opens", "--add-exports"):
        value = options.value_of(word)
        if not (place := _PLACE.fullmatch(value)):
            raise command.refusal(f'{name} needs MODULE/PACKAGE=ALL-UNNAMED, not "{value}"')
        (command.opens if name == "--add-opens" else command.exports).append(place[1])
    elif word.startswith("-javaagent:"):
        command.agents.append(word.partition(":")[2])
    elif _IGNORED.fullmatch(word):
        command.ignored.append(word)
    elif name in _MODULE_OPTIONS:
        raise command.refusal(f"the module path, and so {name}, does not work on the virtual clock; use -cp")
    else:
        raise command.refusal(
            f"all processes share one JVM, so `java` cannot take {word}; remove it, or use `fencepost serve`"
        )


def parse_command(option: str, text: str, folder: Path = Path()) -> Command:
    """Raises WrongArgumentError for anything but one call of `java`. Typed variables are expanded."""
    command = Command(option, class_path=os.environ.get("CLASSPATH") or None)
    program, *words = _words_of(text, command) or [""]
    if PurePath(program).name != "java":
        raise command.refusal(f'only `java` runs on the virtual clock, not "{program}"; {_USE_SERVE}')
    options, wants_jar = _Options(words, command, folder), False
    while (word := options.next()) is not None and word.startswith("-"):
        if word == "-jar":
            wants_jar = True
        else:
            _read_option(word, options, command)
    if not word:
        raise command.refusal(
            "-jar needs a value" if wants_jar else "the command names no main class, no -jar and no source file"
        )
    if wants_jar:
        command.jar = word
    elif word.endswith(".java"):
        command.source = word
    elif _CLASS_NAME.fullmatch(word) and not word.endswith(".jar"):
        command.main = word.replace("/", ".")
    else:
        raise command.refusal(f'"{word}" is not the name of a class; write -jar before a jar')
    command.arguments = options.rest()
    return command
