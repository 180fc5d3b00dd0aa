"""Finds the jars of a Kafka release: in a folder of the user, or through Maven."""

from __future__ import annotations

import fcntl
import os
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from fencepost.rehearse.errors import RehearsalError, UnavailableError, WrongArgumentError
from fencepost.rehearse.machines.tools import run

# The release that a version without a patch number stands for. Other versions stand for their first release.
_PATCHES = {
    "2.0": 1, "2.1": 1, "2.2": 2, "2.3": 1, "2.4": 1, "2.5": 1, "2.6": 3, "2.7": 2, "2.8": 2, "3.0": 2, "3.1": 2,
    "3.2": 3, "3.3": 2, "3.4": 1, "3.5": 2, "3.6": 2, "3.7": 2, "3.8": 1, "3.9": 1, "4.0": 2, "4.1": 1,
}  # fmt: skip
_SERVER_JAR = re.compile(r"kafka_2\.\d+-(\d+\.\d+\.\d+)(-.+)?\.jar")
_NOT_CODE = re.compile(r"-(test|tests|test-sources|test-fixtures|sources|javadoc|scaladoc)\.jar$")
# Where Gradle leaves the jars in Kafka's source tree, as in bin/kafka-run-class.sh. The tools have the SLF4J binding.
_BUILD_FOLDERS = [
    "*/build/libs",
    "*/*/build/libs",
    *(f"{project}/build/dependant-libs*" for project in ("core", "shell", "tools", "trogdor")),
]
_LOG_BINDING = re.compile(r"slf4j-(reload4j|log4j12)|log4j-slf4j2?-impl")


@dataclass(frozen=True)
class Kafka:
    release: str  # "3.9.1"
    jars: list[Path]
    own_classes: tuple[Path, ...] = ()  # the user's folders and jars, which come first on the class path


def numbers_of(version: str) -> tuple[int, ...]:
    return tuple(int(number) for number in version.split("."))


def release_of(version: str) -> str:
    return version if version.count(".") > 1 else f"{version}.{_PATCHES.get(version, 0)}"


def cache_folder() -> Path:
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache").absolute() / "fencepost"


def _folder_of(version: str) -> Path:
    return cache_folder() / f"kafka-{release_of(version)}"


def is_cached(version: str) -> bool:
    return _folder_of(version).is_dir()


def from_home(home: Path) -> Kafka:
    """`home` is an unpacked download of Kafka, or Kafka's source tree after `./gradlew jar`."""
    home = home.absolute()
    folders = [home / "libs"] if (home / "libs").is_dir() else [f for each in _BUILD_FOLDERS for f in home.glob(each)]
    jars = [jar for folder in folders for jar in sorted(folder.glob("*.jar")) if not _NOT_CODE.search(jar.name)]
    releases = sorted({found[1] for jar in jars if (found := _SERVER_JAR.fullmatch(jar.name))})
    if not releases:
        raise WrongArgumentError(
            f"--kafka-home: {home} has no kafka_2.13-VERSION.jar in libs/ or core/build/libs/; "
            "name an unpacked download of Kafka, or its source tree after `./gradlew jar`"
        )
    if len(releases) > 1:
        raise WrongArgumentError(
            f"--kafka-home: {home} has the jars of {' and '.join(releases)}; keep only one release"
        )
    if not any(_LOG_BINDING.match(jar.name) for jar in jars):
        raise WrongArgumentError(
            f"--kafka-home: {home} has neither slf4j-reload4j nor log4j-slf4j-impl, so its servers would write no log; "
            "in a source tree, run `./gradlew jar` for all projects"
        )
    # Gradle copies a jar into each project that needs it. A project's own jar comes first, because a copy can be stale.
    by_name: dict[str, Path] = {}
    for jar in jars:
        by_name.setdefault(jar.name, jar)
    return Kafka(releases[0], list(by_name.values()))


def _fetch(release: str, folder: Path) -> None:
    print(f"fetching Kafka {release} through Maven into {folder}", file=sys.stderr, flush=True)
    partial = folder.with_name(f"{folder.name}.partial")
    shutil.rmtree(partial, ignore_errors=True)
    pom = Path(__file__).with_name("pom.xml")
    scala = "2.13" if numbers_of(release) >= (2, 4) else "2.12"
    options = ["-q", "-B", f"-Dkafka={release}", f"-Dscala={scala}", f"-DoutputDirectory={partial}"]
    try:
        run("mvn", "-f", pom, *options, "dependency:copy-dependencies")
    except RehearsalError as error:
        reason = next((line for line in str(error).splitlines() if "ERROR" in line), str(error))
        raise UnavailableError(
            f"Maven cannot fetch Kafka {release}; download Kafka and name its folder with --kafka-home\n{reason}"
        ) from error
    partial.rename(folder)


def from_maven(version: str) -> Kafka:
    """Fetches the release, unless the cache has it."""
    folder = _folder_of(version)
    if not folder.is_dir():
        try:
            folder.parent.mkdir(parents=True, exist_ok=True)
            with (folder.parent / "fetch.lock").open("w") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                if not folder.is_dir():  # another rehearsal may have fetched it in the meantime
                    _fetch(release_of(version), folder)
        except OSError as error:
            raise UnavailableError(
                f"cannot write to {folder.parent}: {error.strerror}; set XDG_CACHE_HOME to a folder of your own"
            ) from error
    return Kafka(release_of(version), sorted(folder.glob("*.jar")))


def confluent_kafka_folder() -> Path:
    """Has the package confluent-kafka, which contains librdkafka. pip fetches it, unless the cache has it."""
    version = "2.16.0"
    folder = cache_folder() / f"confluent-kafka-{version}-{sys.implementation.cache_tag}"
    if not (folder / "confluent_kafka").is_dir():
        command = [sys.executable, "-m", "pip", "install", "-q", "--only-binary=:all:", "--target", str(folder)]
        done = subprocess.run([*command, f"confluent-kafka=={version}"], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise UnavailableError(f"pip cannot fetch confluent-kafka {version}: {done.stderr.strip()}")
    return folder
