"""Reads a class path as the `java` launcher does. The JVM opens its entries by itself."""

import contextlib
import os
import re
import zipfile
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path
from urllib.parse import unquote

KAFKA = "{kafka}"  # an entry that stands for the clients and Kafka Streams of the tested code
_MOST_FILES, _MOST_BYTES = 50_000, 500 << 20


def manifest_of(path: Path) -> dict[str, str]:
    """The main attributes, by their names in lower case. Anything but a jar with a manifest has none."""
    with contextlib.suppress(OSError, zipfile.BadZipFile, KeyError), zipfile.ZipFile(path) as jar:
        text = re.sub(rb"\r\n?", b"\n", jar.read("META-INF/MANIFEST.MF")).replace(b"\n ", b"")
        lines = text.decode(errors="replace").partition("\n\n")[0].splitlines()
        return {key.lower(): value.strip() for key, _, value in (line.partition(":") for line in lines)}
    return {}


def entries_in(class_path: str, folder: Path, kafka: Callable[[], Sequence[Path]]) -> Iterator[Path]:
    """An empty entry is the folder itself. An entry need not exist."""
    for word in class_path.split(os.pathsep):
        path = folder / os.path.expanduser(word)
        if word == KAFKA:
            yield from kafka()
        elif path.name == "*":
            yield from sorted(each for each in path.parent.glob("*") if each.suffix in (".jar", ".JAR"))
        else:
            yield path


def searched(entries: Iterable[Path]) -> list[Path]:
    """The existing entries, each followed by those that its manifest names."""
    found: dict[Path, None] = {}
    left = [*entries][::-1]
    while left:
        path = Path(os.path.realpath(left.pop()))
        if path not in found and os.path.exists(path):
            found[path] = None
            named = manifest_of(path).get("class-path", "").split()
            left += [path.parent / unquote(word.removeprefix("file:")) for word in reversed(named)]
    return [*found]


def has_file(entry: Path, name: str) -> bool:
    if entry.is_dir():
        return (entry / name).is_file()
    with contextlib.suppress(OSError, zipfile.BadZipFile), zipfile.ZipFile(entry) as jar:
        alike = (each for each in jar.namelist() if each.endswith(name))
        return any(re.sub(r"^META-INF/versions/\d+/", "", each) == name for each in alike)
    return False


def is_huge(entry: Path) -> bool:
    """Whether the entry is a folder, such as a home, that would take too long to read."""
    files = size = 0
    for parent, _, names in os.walk(entry, followlinks=True):
        files += len(names) + 1
        size += sum(os.path.getsize(each) for each in (Path(parent, name) for name in names) if each.is_file())
        if files > _MOST_FILES or size > _MOST_BYTES:
            return True
    return False
