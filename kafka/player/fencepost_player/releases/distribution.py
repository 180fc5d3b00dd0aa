"""Fetches the jars of a Kafka release through Maven, and keeps them in the cache."""

import fcntl
import os
import re
import shutil
import subprocess
import sys
import zipfile
import zlib
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from fencepost_player.errors import RehearsalError, UnavailableError, WrongArgumentError
from fencepost_player.machines.tools import run
from fencepost_player.releases.cache import (
    announce_repair,
    cache_folder,
    damage_of,
    fill_at_once,
    list_files,
    listing_of,
    unwritable,
)

# The release that a version without a patch number stands for. Other versions stand for their first release.
_PATCHES = {
    "2.0": 1, "2.1": 1, "2.2": 2, "2.3": 1, "2.4": 1, "2.5": 1, "2.6": 3, "2.7": 2, "2.8": 2, "3.0": 2, "3.1": 2,
    "3.2": 3, "3.3": 2, "3.4": 1, "3.5": 2, "3.6": 2, "3.7": 2, "3.8": 1, "3.9": 1, "4.0": 2, "4.1": 1,
    "4.2": 2, "4.3": 2,
}  # fmt: skip
_NOT_CODE = re.compile(r"-(test|tests|test-sources|test-fixtures|sources|javadoc|scaladoc)\.jar$")
_OF_CLIENTS = ("kafka-clients-", "slf4j-api-", "reload4j-")
_OF_SERVERS = ("kafka_2.", "scala-library-", "metrics-core-", *_OF_CLIENTS)
_OF_STREAMS = ("kafka-streams-", *_OF_CLIENTS)
_ASM = "9.11.1"
_OF_ASM = (f"asm-{_ASM}", "asm-commons-", "asm-tree-")


@dataclass(frozen=True)
class Kafka:
    release: str  # "3.9.1"
    jars: list[Path]
    own_classes: tuple[Path, ...] = ()  # the user's folders and jars, which come first on the class path


def numbers_of(version: str) -> tuple[int, ...]:
    return tuple(int(number) for number in version.split("."))


def line_of(version: str) -> tuple[int, ...]:
    """The first two numbers of a release, or of a feature level such as "3.9-IV0"."""
    return numbers_of(version.partition("-")[0])[:2]


def release_of(version: str) -> str:
    return version if version.count(".") > 1 else f"{version}.{_PATCHES.get(version, 0)}"


def _folder_of(version: str) -> Path:
    return cache_folder() / f"kafka-{release_of(version)}"


def is_cached(version: str) -> bool:
    return not _damage_in_cache(_folder_of(version), _damage_of_jars)


def jars_in(folders: Iterable[Path]) -> list[Path]:
    return [jar for folder in folders for jar in sorted(folder.glob("*.jar")) if not _NOT_CODE.search(jar.name)]


def refuse_separator(option: str, path: Path) -> None:
    if os.pathsep in str(path):
        raise WrongArgumentError(f'{option}: {path} has a "{os.pathsep}" in its path, which Java takes for a separator')


def _damage_of_jars(folder: Path, needed: Sequence[str] = _OF_SERVERS) -> str:
    """Reads all jars, and describes one that is unreadable or missing."""
    jars = sorted(folder.glob("*.jar"))
    for jar in jars:
        try:
            with zipfile.ZipFile(jar) as opened:
                is_whole = opened.testzip() is None
        except zipfile.BadZipFile, zlib.error, EOFError, OSError:
            is_whole = False
        if not is_whole:
            return f"{jar.name} is damaged"
    missing = (name for name in needed if not any(jar.name.startswith(name) for jar in jars))
    return next((f"{name}*.jar is missing" for name in missing), "")


def _fetch_jars(what: str, pom: str, choices: Sequence[str], needed: Sequence[str], cure: str, folder: Path) -> None:
    options = ["-B", "--strict-checksums", *choices, f"-DoutputDirectory={folder}"]
    try:
        output = run("mvn", "-f", Path(__file__).with_name(pom), *options, "dependency:copy-dependencies")
    except RehearsalError as error:
        reason = next((line for line in str(error).splitlines() if "ERROR" in line), str(error))
        raise UnavailableError(f"Maven cannot fetch {what}; {cure}\n{reason}") from error
    # Maven only warns of a bad POM, and never checks a file again that its local repository already has.
    bad_pom = re.search(r"The POM for \S+ is (invalid|missing)", output)
    if damage := bad_pom[0] if bad_pom else _damage_of_jars(folder, needed):
        raise UnavailableError(
            f"Maven has fetched a damaged copy of {what}; delete that artifact's folder from Maven's "
            f"local repository, which is usually ~/.m2/repository, and try again\n{damage}"
        )


def _fetch_kafka(release: str, folder: Path, has_servers: bool = True) -> None:
    scala = "2.13" if numbers_of(release) >= (2, 4) else "2.12"
    artifact, needed = (f"kafka_{scala}", _OF_SERVERS) if has_servers else ("kafka-streams", _OF_STREAMS)
    if shutil.which("mvn") is None:
        raise UnavailableError(f"this machine lacks mvn, which fetches Kafka {release}; install the package maven")
    cure = "download Kafka and name its folder with --kafka-home"
    _fetch_jars(f"Kafka {release}", "pom.xml", [f"-Dkafka={release}", f"-Dpart={artifact}"], needed, cure, folder)


def _damage_in_cache(folder: Path, inspect: Callable[[Path], str]) -> str:
    """`inspect` describes the damage of a folder that has no list of its files, as earlier releases left it."""
    return inspect(folder) if folder.is_dir() and not listing_of(folder).exists() else damage_of(folder)


def _fetch_once(folder: Path, what: str, fetch: Callable[[Path], None], inspect: Callable[[Path], str]) -> None:
    """Fetches the folder again if it is damaged."""
    if not damage_of(folder):
        return
    try:
        folder.parent.mkdir(parents=True, exist_ok=True)
        with (folder.parent / "fetch.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if damage := _damage_in_cache(folder, inspect):  # another rehearsal may have fetched it in the meantime
                announce_repair(folder, damage)
                print(f"fetching {what} into {folder}", file=sys.stderr, flush=True)
                fill_at_once(folder, folder.with_name(f"{folder.name}.partial"), fetch)
            if not listing_of(folder).exists():
                list_files(folder)
    except OSError as error:
        if _damage_in_cache(folder, inspect):  # a cache that is complete may be read-only
            raise unwritable(folder.parent, error) from error


def from_maven(version: str) -> Kafka:
    """Fetches the release, unless the cache has it."""
    release, folder = release_of(version), _folder_of(version)
    _fetch_once(folder, f"Kafka {release} through Maven", partial(_fetch_kafka, release), _damage_of_jars)
    return Kafka(release, sorted(folder.glob("*.jar")))


def client_libraries(version: str) -> list[Path]:
    """The jars of the Java clients and of Kafka Streams. Maven fetches them, unless the cache has them."""
    release = release_of(version)
    folder = cache_folder() / f"kafka-streams-{release}"
    fetch, inspect = partial(_fetch_kafka, release, has_servers=False), partial(_damage_of_jars, needed=_OF_STREAMS)
    _fetch_once(folder, f"Kafka Streams {release} through Maven", fetch, inspect)
    return sorted(folder.glob("*.jar"))


def can_get_asm() -> bool:
    return shutil.which("mvn") is not None or not damage_of(cache_folder() / f"asm-{_ASM}")


def asm_jars() -> list[Path]:
    """The jars of the bytecode library ASM. Maven fetches them, unless the cache has them."""
    folder, what = cache_folder() / f"asm-{_ASM}", f"ASM {_ASM}"
    cure = "set JAVA_HOME to a JDK 17 or 21, which has its own copy"
    if not can_get_asm():
        raise UnavailableError(f"this machine lacks mvn, which fetches {what}; install the package maven, or {cure}")
    fetch = partial(_fetch_jars, what, "asm-pom.xml", [f"-Dasm={_ASM}"], _OF_ASM, cure)
    _fetch_once(folder, f"{what} through Maven", fetch, partial(_damage_of_jars, needed=_OF_ASM))
    return sorted(folder.glob("*.jar"))


def confluent_kafka_folder() -> Path:
    """Has the package confluent-kafka, which contains librdkafka. pip fetches it, unless the cache has it."""
    version = "2.17.0"

    def fetch(target: Path) -> None:
        command = [sys.executable, "-m", "pip", "install", "-q", "--only-binary=:all:", "--target", str(target)]
        done = subprocess.run([*command, f"confluent-kafka=={version}"], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise UnavailableError(f"pip cannot fetch confluent-kafka {version}: {done.stderr.strip()}")

    def inspect(target: Path) -> str:
        return "" if (target / "confluent_kafka").is_dir() else "confluent_kafka is missing"

    folder = cache_folder() / f"confluent-kafka-{version}-{sys.implementation.cache_tag}"
    _fetch_once(folder, f"confluent-kafka {version} through pip", fetch, inspect)
    return folder
