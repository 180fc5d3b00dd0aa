"""Finds the classes of a command as `java` would, and prepares them for the virtual clock."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import zipfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import unquote

from fencepost_player.application.command import Command
from fencepost_player.application.source_file import compile_source
from fencepost_player.errors import RehearsalError
from fencepost_player.machines.virtual.cache import cached_parts, key_of
from fencepost_player.machines.virtual.machine import JavaCall
from fencepost_player.machines.virtual.runtime import Runtime, class_path_of, overlays_of
from fencepost_player.releases.distribution import client_libraries, refuse_separator

_KAFKA = "{kafka}"  # an entry of the class path: the clients and Kafka Streams, in the cluster's release
_LOG_SETTINGS = Path(__file__).absolute().with_name("log4j.properties")
_BOOT_CLASSES, _BOOT_LIBRARIES = "BOOT-INF/classes/", "BOOT-INF/lib/"
# A folder is packed into a jar, so a folder such as a home must be refused before it is read.
_MOST_FILES, _MOST_BYTES = 50_000, 500 << 20


@dataclass(frozen=True)
class Program:
    command: Command
    folder: Path  # the user's working directory
    entries: list[Path]  # jars and folders
    main: str

    def named_files(self) -> list[str]:
        """The arguments, or their values after "=", that are relative paths of files."""
        words = [*self.command.arguments, *self.command.properties.values()]
        values = {part for word in words for part in (word, re.sub(r"^[^=]*=(file:)?", "", word))}
        return sorted(each for each in values if not os.path.isabs(each) and os.path.isfile(self.folder / each))

    def key(self) -> str:
        return key_of([*self.entries, *(self.folder / name for name in self.named_files())])


def _manifest_of(jar: zipfile.ZipFile) -> dict[str, str]:
    with contextlib.suppress(KeyError):
        text = re.sub(r"\r\n?", "\n", jar.read("META-INF/MANIFEST.MF").decode(errors="replace"))
        lines = text.replace("\n ", "").partition("\n\n")[0].splitlines()
        return {key.lower(): value.strip() for key, _, value in (line.partition(":") for line in lines)}
    return {}


def _open(path: Path, command: Command) -> zipfile.ZipFile:
    try:
        return zipfile.ZipFile(path)
    except (OSError, zipfile.BadZipFile) as error:
        raise command.refusal(f"{path} is not a jar" if path.exists() else f"{path} does not exist") from error


def _check_size(folder: Path, command: Command) -> None:
    files = size = 0
    for parent, _, names in os.walk(folder, followlinks=True):
        files += len(names) + 1
        size += sum(os.path.getsize(each) for each in (Path(parent, name) for name in names) if each.is_file())
        if files > _MOST_FILES or size > _MOST_BYTES:
            raise command.refusal(f"{folder} is too large for a class path; name the folder of your classes with -cp")


def _add_entry(path: Path, command: Command, entries: list[Path]) -> None:
    """A jar's manifest may name further entries."""
    path = Path(os.path.normpath(path))
    refuse_separator(command.option, path)
    if path in entries:
        return
    entries.append(path)
    if path.is_dir():
        _check_size(path, command)
        return
    with _open(path, command) as jar:
        named = [
            path.parent / unquote(word.removeprefix("file:"))
            for word in _manifest_of(jar).get("class-path", "").split()
        ]
    for each in filter(Path.exists, named):
        _add_entry(each, command, entries)


def _paths_in(class_path: str, folder: Path, command: Command, version: str) -> Iterator[Path]:
    for word in class_path.split(os.pathsep):
        path = folder / os.path.expanduser(word)
        if word == _KAFKA:
            yield from client_libraries(version)
        elif path.name != "*":
            yield path
        elif jars := sorted(each for each in path.parent.glob("*") if each.suffix.lower() == ".jar"):
            yield from jars
        else:
            raise command.refusal(f"{word} matches no jar")


def _unpacked(jar: zipfile.ZipFile, path: Path) -> list[Path]:
    """Spring Boot's launcher would load the nested jars unchanged. A library is unpacked again only if it changes."""
    libraries = [each for each in jar.infolist() if re.fullmatch(_BOOT_LIBRARIES + r"[^/]+\.jar", each.filename)]
    by_name = {f"{Path(each.filename).name[:80]}-{each.CRC:08x}-{each.file_size}": each for each in libraries}
    own = f"{path.name[:80]}-classes-{key_of([path])}"

    def fill(folders: Mapping[str, Path]) -> None:
        for name in folders.keys() & by_name.keys():
            (folders[name] / Path(by_name[name].filename).name).write_bytes(jar.read(by_name[name]))
        if own in folders:
            wanted = [each for each in jar.namelist() if each.startswith((_BOOT_CLASSES, "META-INF/"))]
            jar.extractall(folders[own], wanted)
            shutil.copytree(folders[own] / "META-INF", folders[own] / _BOOT_CLASSES / "META-INF", dirs_exist_ok=True)

    classes, *folders = cached_parts([own, *by_name], "", fill)
    return [classes / _BOOT_CLASSES, *(f / Path(each.filename).name for f, each in zip(folders, by_name.values()))]


def _of_jar(command: Command, folder: Path) -> Program:
    path = folder / os.path.expanduser(command.jar)
    entries: list[Path] = []
    with _open(path, command) as jar:
        manifest, names = _manifest_of(jar), jar.namelist()
        if "start-class" in manifest and any(name.startswith(_BOOT_CLASSES) for name in names):
            return Program(command, folder, _unpacked(jar, path), manifest["start-class"])
    if "main-class" not in manifest:
        raise command.refusal(f"the manifest of {command.jar} has no Main-Class; use -cp, and name the class")
    _add_entry(path, command, entries)
    return Program(command, folder, entries, manifest["main-class"])


def _of_source(command: Command, folder: Path, entries: list[Path], runtime: Runtime) -> Program:
    path = folder / os.path.expanduser(command.source)
    if not path.is_file():
        raise command.refusal(f"{path} does not exist")
    try:
        classes, main = compile_source(path, runtime, entries)
    except RehearsalError as error:
        raise command.refusal(str(error)) from error
    return Program(command, folder, [classes, *entries], main)


def _check_main(program: Program) -> None:
    """The jar of the main class is the one that a launcher would open for nested jars."""
    command, file = program.command, program.main.replace(".", "/") + ".class"
    for entry in program.entries:
        if entry.is_dir():
            if (entry / file).is_file():
                return
            continue
        with _open(entry, command) as jar:
            names = jar.namelist()
        nested = next((name for name in names if name.endswith(".jar")), None)
        if nested and (file in names or _BOOT_CLASSES + file in names):
            raise command.refusal(
                f"{entry.name} has nested jars, such as {nested}, which would run outside the virtual clock; run a "
                "jar of Spring Boot with -jar, or unpack the jars and name them with -cp"
            )
        if file in names:
            return
    raise command.refusal(f"the class path has no class {program.main}")


def program_of(command: Command, folder: Path, version: str, runtime: Runtime) -> Program:
    """Raises WrongArgumentError if `java` would not find the main class, or would not compile the source."""
    if command.jar:
        program = _of_jar(command, folder)
    else:
        entries: list[Path] = []
        is_implied = bool(command.source) and command.class_path == "."
        for path in [] if is_implied else _paths_in(command.class_path, folder, command, version):
            _add_entry(path, command, entries)
        if command.source:
            program = _of_source(command, folder, entries, runtime)
        else:
            program = Program(command, folder, entries, command.main)
    _check_main(program)
    return program


def prepare(program: Program, runtime: Runtime, servers: str) -> JavaCall:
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

    class_path = class_path_of(overlays_of(runtime, "your program", program.entries), program.entries)
    properties = {"java.class.path": class_path}
    if _KAFKA in command.class_path.split(os.pathsep):
        properties["log4j.configuration"] = _LOG_SETTINGS.as_uri()
    properties |= {key: filled(value) for key, value in command.properties.items()}
    arguments = list(map(filled, command.arguments))
    return JavaCall(class_path, program.main, arguments, properties, {"KAFKA_BOOTSTRAP_SERVERS": servers})
