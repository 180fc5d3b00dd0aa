"""Finds the jars that Gradle has built in Kafka's source tree. Gradle leaves the jars of earlier builds there too."""

import os
import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from fencepost_player.errors import WrongArgumentError
from fencepost_player.releases.distribution import jars_in
from fencepost_player.releases.own_classes import class_files

# bin/kafka-run-class.sh takes these projects with their dependencies. The tools have the SLF4J binding.
_MAIN_PROJECTS = ["core", "shell", "tools", "trogdor"]
# The projects on which the servers depend. Gradle's copies of the dependencies name any further ones.
_SERVER_PROJECTS = re.compile(r"clients|metadata|raft|(server|storage|coordinator|\w+-coordinator)([-/].+)?")
_PROPERTY = re.compile(r"^(version|scalaVersion)\s*=\s*(\S+)", re.MULTILINE)
_VERSION = re.compile(r"-\d.*")


def is_source_tree(home: Path) -> bool:
    return (home / "core/build").is_dir() or (home / "gradle.properties").is_file()


def _replaces(new: Path, old: Path) -> bool:
    """Two libraries can have one name, as metrics-core does, so the jars must have a class in common too."""
    is_namesake = _VERSION.sub("", new.name) == _VERSION.sub("", old.name)
    if not is_namesake or new.stat().st_mtime_ns <= old.stat().st_mtime_ns:
        return False
    return bool(class_files(new, "--kafka-home") & class_files(old, "--kafka-home"))


def _latest_copies(folder: Path) -> list[Path]:
    """After a library's version has changed, the folder has both. The one that Gradle copied last counts."""
    jars = jars_in([folder])
    return [jar for jar in jars if not any(_replaces(other, jar) for other in jars)]


class SourceTree:
    """Follows the versions of Kafka and Scala in gradle.properties. SCALA_VERSION wins, as in Kafka's scripts."""

    def __init__(self, home: Path) -> None:
        self._home, file = home, home / "gradle.properties"
        properties = dict(_PROPERTY.findall(file.read_text(errors="replace"))) if file.is_file() else {}
        self._version = properties.get("version", "")
        self._scala = os.environ.get("SCALA_VERSION") or properties.get("scalaVersion", "")

    def _built(self, folders: Iterable[Path]) -> list[Path]:
        def is_current(jar: Path) -> bool:
            scala = re.search(r"_(2\.\d+)-", jar.name)
            has_other_scala = scala and self._scala and not f"{self._scala}.".startswith(f"{scala[1]}.")
            return not has_other_scala and (not self._version or jar.stem.endswith(f"-{self._version}"))

        return [*filter(is_current, jars_in(folders))]

    def _copies(self, project: str) -> list[Path]:
        name = f"dependant-libs-{self._scala}" if self._scala else "dependant-libs*"
        folders = sorted(self._home.glob(f"{project}/build/{name}"))
        return [jar for folder in folders for jar in _latest_copies(folder)]

    def _project_of(self, jar: Path) -> str:
        return jar.parents[2].relative_to(self._home).as_posix()

    def server_jars(self) -> list[Path]:
        """Leaves out the other projects, such as jmh-benchmarks, whose jar has an old copy of the whole server."""
        if self._version and not (self._built([self._home / "core/build/libs"]) and self._copies("core")):
            raise WrongArgumentError(
                f"--kafka-home: {self._home} has no build of Kafka {self._version} with Scala {self._scala}, "
                "which gradle.properties names; run `./gradlew jar`"
            )
        copies = [jar for project in _MAIN_PROJECTS for jar in self._copies(project)]
        copied = {jar.name for jar in copies}

        def is_needed(jar: Path) -> bool:
            project = self._project_of(jar)
            return jar.name in copied or project in _MAIN_PROJECTS or bool(_SERVER_PROJECTS.fullmatch(project))

        built = self._built(sorted([*self._home.glob("*/build/libs"), *self._home.glob("*/*/build/libs")]))
        # A project's own jar hides the copies of the same name, which can be stale.
        by_name: dict[str, Path] = {}
        for jar in [*filter(is_needed, built), *copies]:
            by_name.setdefault(jar.name, jar)
        return list(by_name.values())

    def streams_jars(self) -> list[Path]:
        return [*self._built([self._home / "streams/build/libs"]), *self._copies("streams")]

    def newer_sources(self, jars: Iterable[Path]) -> Iterator[tuple[Path, Path]]:
        """Each source file that has changed since its project's jar was built, with that jar."""
        for jar in (each for each in jars if each.parent.name == "libs"):
            built = jar.stat().st_mtime_ns
            sources = sorted((self._home / self._project_of(jar) / "src/main").rglob("*"))
            yield from ((each, jar) for each in sources if each.is_file() and each.stat().st_mtime_ns > built)
