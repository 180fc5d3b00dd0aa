"""Finds the jars and the release in the folder of --kafka-home: a download, a vendor's build or a source tree."""

import contextlib
import re
import zipfile
from collections.abc import Iterator
from pathlib import Path

from fencepost_player.errors import WrongArgumentError
from fencepost_player.releases.distribution import Kafka, jars_in, line_of, refuse_separator, release_of
from fencepost_player.releases.release_in_code import line_in_code
from fencepost_player.releases.source_tree import SourceTree, is_source_tree

_SERVER_JAR = re.compile(r"kafka_2\.\d+-(\d+\.\d+\.\d+)\b.*\.jar")
_KAFKA_CLASS = re.compile(r"(org/apache/)?kafka/.*(?<!-info)\.class")
_NOT_FOR_SERVERS = re.compile(r"connect-|trogdor-|kafka-(streams|examples|shell|tools-\d)")
_LOG_BINDING = re.compile(r"slf4j-(reload4j|log4j12)|log4j-slf4j2?-impl")
_DEPTH = 4  # as in usr/share/java/kafka


def _folder_of_servers(home: Path) -> Path | None:
    """A vendor's other products may have copies of the server's jar, in folders with the names of those products."""
    for depth in range(_DEPTH + 1):
        folders = sorted({jar.parent for jar in home.glob("*/" * depth + "kafka_2.*.jar")})
        folders = [each for each in folders if each.name in ("libs", "kafka")] or folders
        if len(folders) > 1:
            raise WrongArgumentError(f"--kafka-home: both {folders[0]} and {folders[1]} have a Kafka; name one of them")
        if folders:
            return folders[0]
    return None


def _tree_in(home: Path) -> SourceTree | None:
    return SourceTree(home) if is_source_tree(home) and not (home / "libs").is_dir() else None


def _refuse_conflicts(jars: list[Path]) -> None:
    """Java would silently take the first copy of a class."""
    first_copies: dict[str, tuple[int, Path]] = {}
    for jar in jars:
        if _NOT_FOR_SERVERS.match(jar.name):
            continue
        with contextlib.suppress(zipfile.BadZipFile), zipfile.ZipFile(jar) as opened:  # Java loads no class from it
            for entry in filter(lambda each: _KAFKA_CLASS.fullmatch(each.filename), opened.infolist()):
                checksum, other = first_copies.setdefault(entry.filename, (entry.CRC, jar))
                if checksum != entry.CRC:
                    raise WrongArgumentError(
                        f"--kafka-home: {other} and {jar} have different copies of {entry.filename}; "
                        "delete the stale jar, or name your own with --classpath"
                    )


def _numbers_in_names(jars: list[Path]) -> list[str]:
    return sorted({found[1] for jar in jars if (found := _SERVER_JAR.fullmatch(jar.name))})


def _release_of(named: str, jars: list[Path], version: str) -> str:
    """The number in the jar's name counts only if the code agrees, or else `version`."""
    line = line_in_code(jar for jar in jars if jar.name.startswith("kafka"))
    if line is None and not version:
        raise WrongArgumentError(
            f"--kafka-home: no class says which release of Apache Kafka {named} is; name it with --kafka-version"
        )
    if line is None:
        return named if f"{named}.".startswith(f"{version}.") else release_of(version)
    # A development branch is ahead of its newest stable metadata version.
    if line <= line_of(named) < (line[0] + 1, 2):
        return named
    return release_of(version if version and line_of(version) == line else f"{line[0]}.{line[1]}")


def from_home(home: Path, version: str = "") -> Kafka:
    """`version` is the release that the user expects. It supplies only what the folder does not tell."""
    home = home.absolute()
    refuse_separator("--kafka-home", home)
    tree = _tree_in(home)
    jars = tree.server_jars() if tree else jars_in(filter(None, [_folder_of_servers(home)]))
    numbers = _numbers_in_names(jars)
    if not numbers:
        raise WrongArgumentError(
            f"--kafka-home: {home} has no kafka_2.13-VERSION.jar; "
            "name an unpacked download of Kafka, or its source tree after `./gradlew jar`"
        )
    if len(numbers) > 1:
        raise WrongArgumentError(f"--kafka-home: {home} has the jars of {' and '.join(numbers)}; keep only one release")
    if not any(_LOG_BINDING.match(jar.name) for jar in jars):
        raise WrongArgumentError(
            f"--kafka-home: {home} has neither slf4j-reload4j nor log4j-slf4j-impl, so its servers would write no log; "
            "in a source tree, run `./gradlew jar` for all projects"
        )
    _refuse_conflicts(jars)
    return Kafka(_release_of(numbers[0], jars, version), jars)


def streams_jars(home: Path) -> list[Path]:
    """The servers of a source tree do not need Kafka Streams, so `from_home` may lack it."""
    tree = _tree_in(home.absolute())
    return tree.streams_jars() if tree else []


def notes_on(home: Path, kafka: Kafka) -> Iterator[str]:
    """Says where a play of `from_home`'s result may differ from what the user expects."""
    (named,), tree = _numbers_in_names(kafka.jars), _tree_in(home.absolute())
    if named != kafka.release:
        yield f"fencepost: note: the jars of --kafka-home have the number {named}, and count as Kafka {kafka.release}"
    if newer := [*tree.newer_sources(kafka.jars)] if tree else []:
        others = f" ({len(newer)} changed sources in all)" if len(newer) > 1 else ""
        yield (
            f"fencepost: warning: {newer[0][0]} is newer than {newer[0][1].name}{others}; "
            "the play runs the old code unless you run `./gradlew jar`"
        )
