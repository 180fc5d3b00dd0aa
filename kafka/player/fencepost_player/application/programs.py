"""Finds the classes of a command as `java` would, and describes its start on the virtual clock."""

import os
import re
import shutil
import zipfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from fencepost_player.application.class_path import KAFKA, entries_in, has_file, is_huge, manifest_of, searched
from fencepost_player.application.command import Command
from fencepost_player.application.source_file import compile_source
from fencepost_player.errors import RehearsalError
from fencepost_player.machines.virtual.cache import key_of
from fencepost_player.machines.virtual.machine import JavaCall, LauncherOptions
from fencepost_player.machines.virtual.runtime import Runtime
from fencepost_player.releases.distribution import refuse_separator

_HERE = Path(__file__).absolute().parent
_LOG_SETTINGS = {"log4j.configuration": "log4j.properties", "log4j2.configurationFile": "log4j2.properties"}
# These agents only keep the Instrumentation. Others may start threads or change the JDK before any hook sees them.
_AGENTS = ("org.mockito.internal.PremainAttach", "net.bytebuddy.agent.Installer")


@dataclass(frozen=True)
class Program:
    command: Command
    folder: Path  # the user's working directory
    entries: list[Path]  # the class path, whose jars and folders need not exist
    main: str
    options: LauncherOptions

    def named_files(self) -> list[str]:
        """The arguments, or their values after "=", that are relative paths of files."""
        words = [*self.command.arguments, *self.command.properties.values()]
        values = {part for word in words for part in (word, re.sub(r"^[^=]*=(file:)?", "", word))}
        return sorted(each for each in values if not os.path.isabs(each) and os.path.isfile(self.folder / each))

    def main_file(self) -> str:
        return self.main.replace(".", "/") + ".class"

    def key(self) -> str:
        """Changes with the program. Of a huge folder, or the implied one of a source file, only `main` counts."""
        ignored = [self.folder.resolve()] if self.command.source and self.command.class_path is None else []
        code = [
            each / self.main_file() if each in ignored or is_huge(each) else each for each in searched(self.entries)
        ]
        files = [self.folder / name for name in [*self.named_files(), *self.command.argument_files]]
        return key_of([*filter(Path.exists, code), *files])


def _jar_named(name: str, command: Command, folder: Path) -> Path:
    path = folder / os.path.expanduser(name)
    if not zipfile.is_zipfile(path):
        raise command.refusal(f"{path} is not a jar" if path.exists() else f"{path} does not exist")
    return path


def _of_jar(command: Command, folder: Path, options: LauncherOptions) -> Program:
    path = _jar_named(command.jar, command, folder)
    manifest = manifest_of(path)
    if "main-class" not in manifest:
        raise command.refusal(f"the manifest of {command.jar} has no Main-Class; use -cp, and name the class")
    if "launcher-agent-class" in manifest:
        raise command.refusal(
            f"the Launcher-Agent-Class of {command.jar} cannot run on the virtual clock; use -cp, and name the class"
        )
    opens, exports = (
        [each for each in manifest.get(name, "").split() if each.count("/") == 1]
        for name in ("add-opens", "add-exports")
    )
    options = replace(options, opens=[*options.opens, *opens], exports=[*options.exports, *exports])
    return Program(command, folder, [path], manifest["main-class"].replace("/", "."), options)


def _compiled_source(command: Command, folder: Path, entries: list[Path], runtime: Runtime) -> tuple[Path, str]:
    """The cache of compiled classes reads the whole class path, so the implied "." is tried only if it is needed."""
    path = folder / os.path.expanduser(command.source)
    if not path.is_file():
        raise command.refusal(f"{path} does not exist")
    class_path = searched(entries)
    try:
        if command.class_path is None:
            try:
                return compile_source(path, runtime, [])
            except RehearsalError:
                if is_huge(folder):
                    raise
        elif huge := next(filter(is_huge, class_path), None):
            raise RehearsalError(f"{huge} is too large for the class path of a source file; name only your classes")
        return compile_source(path, runtime, class_path)
    except RehearsalError as error:
        raise command.refusal(str(error)) from error


def _agents_of(command: Command, folder: Path) -> dict[Path, str]:
    """Returns CLASS=OPTIONS for each jar."""
    agents = {}
    for name, _, options in (each.partition("=") for each in command.agents):
        path = _jar_named(name, command, folder)
        premain = manifest_of(path).get("premain-class")
        if premain not in _AGENTS:
            raise command.refusal(
                f"only the agents of Mockito and Byte Buddy run on the virtual clock, not -javaagent:{name}; remove it"
            )
        agents[path] = f"{premain}={options}"
    return agents


def program_of(command: Command, folder: Path, kafka: Callable[[], Sequence[Path]], runtime: Runtime) -> Program:
    """Raises WrongArgumentError if `java` would not find the main class, or would not compile the source.

    `kafka` gives the entries for which {kafka} stands."""
    agents = _agents_of(command, folder)
    options = LauncherOptions(command.assertions, command.opens, command.exports, [*agents.values()])
    if command.jar:
        program = _of_jar(command, folder, options)
    else:
        entries = [*entries_in(command.class_path or ".", folder, kafka)]
        program = Program(command, folder, entries, command.main, options)
        if command.source:
            classes, main = _compiled_source(command, folder, entries, runtime)
            program = replace(program, entries=[classes, *entries], main=main)
    program = replace(program, entries=[*program.entries, *agents])
    for entry in program.entries:
        refuse_separator(command.option, entry)
    if not any(has_file(entry, program.main_file()) for entry in searched(program.entries)):
        missing = next((f", and {each} does not exist" for each in program.entries if not each.exists()), "")
        raise command.refusal(f"the class path has no class {program.main}{missing}")
    return program


def prepare(program: Program, servers: str) -> JavaCall:
    """Copies the files that the arguments name into the working directory, so that no play changes the user's."""
    command, replacements = program.command, {"{bootstrap}": servers}
    for name in program.named_files():
        if ".." in Path(name).parts:
            replacements[name] = str(program.folder / name)
        else:
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(program.folder / name, name)

    def filled(text: str) -> str:
        return re.sub("|".join(map(re.escape, replacements)), lambda found: replacements[found[0]], text)

    class_path, arguments = os.pathsep.join(map(str, program.entries)), list(map(filled, command.arguments))
    properties = {
        "java.class.path": class_path,
        "sun.java.command": " ".join([command.jar or program.main, *arguments]),
    }
    if not command.jar and KAFKA in (command.class_path or "").split(os.pathsep):
        has_log4j_2 = any(each.name.startswith("log4j-core") for each in program.entries)
        has_log4j_1 = any(each.name.startswith("reload4j") for each in program.entries)
        key = "log4j2.configurationFile" if has_log4j_2 and not has_log4j_1 else "log4j.configuration"
        properties[key] = (_HERE / _LOG_SETTINGS[key]).as_uri()
    properties |= {key: filled(value) for key, value in command.properties.items()}
    variables = {"KAFKA_BOOTSTRAP_SERVERS": servers}
    return JavaCall(class_path, program.main, arguments, properties, variables, program.options)
