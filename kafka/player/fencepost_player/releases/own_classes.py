"""Finds out which of Kafka's classes the folders and jars of --classpath replace."""

import hashlib
import sys
import zipfile
from pathlib import Path

from fencepost_player.errors import WrongArgumentError
from fencepost_player.releases.distribution import Kafka, refuse_separator


def class_files(entry: Path, option: str = "--classpath") -> set[str]:
    if entry.is_dir():
        names = [path.relative_to(entry).as_posix() for path in entry.rglob("*.class")]
    else:
        try:
            with zipfile.ZipFile(entry) as jar:
                names = jar.namelist()
        except (OSError, zipfile.BadZipFile) as error:
            raise WrongArgumentError(f"{option}: {entry} is neither a folder nor a jar") from error
    return {name for name in names if name.endswith(".class") and not name.endswith("module-info.class")}


def _digests(entry: Path, names: set[str]) -> dict[str, str]:
    if entry.is_dir():
        return {name: hashlib.sha256((entry / name).read_bytes()).hexdigest() for name in names}
    with zipfile.ZipFile(entry) as jar:
        return {name: hashlib.sha256(jar.read(name)).hexdigest() for name in names}


def replaced_classes(kafka: Kafka) -> dict[str, str]:
    """The SHA-256 of each class file that Java loads instead of Kafka's, by the name of the class.

    Java ignores a wrong entry of its class path, and the user would conclude that the fix has no effect. This function
    therefore raises WrongArgumentError if there are own classes but none replaces a class of Kafka.
    """
    if not kafka.own_classes:
        return {}
    released = {name for jar in kafka.jars for name in class_files(jar, "--kafka-home")}
    digests: dict[str, str] = {}
    for entry in reversed(kafka.own_classes):
        refuse_separator("--classpath", entry)
        digests |= _digests(entry, class_files(entry) & released)
    if not digests:
        raise WrongArgumentError(
            f"--classpath replaces no class of Kafka {kafka.release}; "
            "name a jar, or the folder that `javac -d` wrote, which contains org/ or kafka/"
        )
    for entry in kafka.own_classes:
        if not class_files(entry) & released:  # it may be a library that the other entries need
            print(f"fencepost rehearse: warning: {entry} of --classpath replaces no class of Kafka", file=sys.stderr)
    return {name.removesuffix(".class").replace("/", "."): digests[name] for name in sorted(digests)}
