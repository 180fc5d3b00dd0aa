"""Finds the jars of a Kafka release: in a folder of the user, or through Maven."""

from __future__ import annotations

import fcntl
import re
import subprocess
import sys
import zipfile
import zlib
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from fencepost.rehearse.errors import RehearsalError, UnavailableError, WrongArgumentError
from fencepost.rehearse.machines.tools import run
from fencepost.rehearse.releases.cache import cache_folder, fill_at_once, unwritable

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
_ALWAYS_NEEDED = ["kafka_2.", "kafka-clients-", "scala-library-", "metrics-core-", "slf4j-api-", "reload4j-"]


@dataclass(frozen=True)
class Kafka:
    release: str  # "3.9.1"
    jars: list[Path]
    own_classes: tuple[Path, ...] = ()  # the user's folders and jars, which come first on the class path


def numbers_of(version: str) -> tuple[int, ...]:
    return tuple(int(number) for number in version.split("."))


def release_of(version: str) -> str:
    return version if version.count(".") > 1 else f"{version}.{_PATCHES.get(version, 0)}"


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


def _damage_of(folder: Path, reads_all: bool) -> str | None:
    """Describes a jar that is unreadable or missing. Unless it `reads_all`, it checks only each jar's directory."""
    jars = sorted(folder.glob("*.jar"))
    for jar in jars:
        try:
            if reads_all:
                with zipfile.ZipFile(jar) as opened:
                    is_whole = opened.testzip() is None
            else:
                is_whole = zipfile.is_zipfile(jar)
        except (zipfile.BadZipFile, zlib.error, EOFError):
            is_whole = False
        if not is_whole:
            return f"{jar.name} is damaged"
    missing = (name for name in _ALWAYS_NEEDED if not any(jar.name.startswith(name) for jar in jars))
    return next((f"{name}*.jar is missing" for name in missing), None)


def _fetch_kafka(release: str, folder: Path) -> None:
    pom = Path(__file__).with_name("pom.xml")
    scala = "2.13" if numbers_of(release) >= (2, 4) else "2.12"
    options = ["-B", "--strict-checksums", f"-Dkafka={release}", f"-Dscala={scala}", f"-DoutputDirectory={folder}"]
    try:
        output = run("mvn", "-f", pom, *options, "dependency:copy-dependencies")
    except RehearsalError as error:
        reason = next((line for line in str(error).splitlines() if "ERROR" in line), str(error))
        raise UnavailableError(
            f"Maven cannot fetch Kafka {release}; download Kafka and name its folder with --kafka-home\n{reason}"
        ) from error
    # Maven only warns of a bad POM, and never checks a file again that its local repository already has.
    bad_pom = re.search(r"The POM for \S+ is (invalid|missing)", output)
    if damage := bad_pom[0] if bad_pom else _damage_of(folder, reads_all=True):
        raise UnavailableError(
            f"Maven has fetched a damaged copy of Kafka {release}; delete that artifact's folder from Maven's "
            f"local repository, which is usually ~/.m2/repository, and try again\n{damage}"
        )


def _fetch_once(folder: Path, what: str, fetch: Callable[[Path], None]) -> None:
    if folder.is_dir():
        return
    try:
        folder.parent.mkdir(parents=True, exist_ok=True)
        with (folder.parent / "fetch.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not folder.is_dir():  # another rehearsal may have fetched it in the meantime
                print(f"fetching {what} into {folder}", file=sys.stderr, flush=True)
                fill_at_once(folder, folder.with_name(f"{folder.name}.partial"), fetch)
    except OSError as error:
        raise unwritable(folder.parent, error) from error


def from_maven(version: str) -> Kafka:
    """Fetches the release, unless the cache has it."""
    release, folder = release_of(version), _folder_of(version)
    _fetch_once(folder, f"Kafka {release} through Maven", partial(_fetch_kafka, release))
    if damage := _damage_of(folder, reads_all=False):
        raise UnavailableError(f"{damage} in the cache; delete {folder}, and try again")
    return Kafka(release, sorted(folder.glob("*.jar")))


def confluent_kafka_folder() -> Path:
    """Has the package confluent-kafka, which contains librdkafka. pip fetches it, unless the cache has it."""
    version = "2.16.0"

    def fetch(target: Path) -> None:
        command = [sys.executable, "-m", "pip", "install", "-q", "--only-binary=:all:", "--target", str(target)]
        done = subprocess.run([*command, f"confluent-kafka=={version}"], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise UnavailableError(f"pip cannot fetch confluent-kafka {version}: {done.stderr.strip()}")

    folder = cache_folder() / f"confluent-kafka-{version}-{sys.implementation.cache_tag}"
    _fetch_once(folder, f"confluent-kafka {version} through pip", fetch)
    if not (folder / "confluent_kafka").is_dir():
        raise UnavailableError(f"confluent_kafka is missing in the cache; delete {folder}, and try again")
    return folder
