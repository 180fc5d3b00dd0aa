"""Folders that are built once and then shared, even by plays that run at the same time. A damaged one is rebuilt."""

import contextlib
import fcntl
import hashlib
import os
import shutil
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from fencepost_player.releases.cache import (
    announce_repair,
    cache_folder,
    damage_of,
    fill_at_once,
    list_files,
    remove_entry,
    unwritable,
)

# A JDK or an archive for class data sharing takes about 100 MB, and every change of --classpath makes a new one.
_KEPT_FOLDERS = 16
_KEPT_PARTS = 400  # rewritten or compiled classes; a release of Kafka has about 40 jars
_IN_USE = 3600  # seconds after its last use, during which a folder is never removed
_PARTS = "parts"

Fill = Callable[[Mapping[str, Path]], None]


def key_of(paths: Iterable[Path], words: str = "") -> str:
    """Changes with the content of a folder or a source file, and with the place, size or time of another file."""
    digest = hashlib.sha256(os.fsencode(words))
    for path in paths:
        if path.suffix == ".java":
            digest.update(os.fsencode(path.name) + hashlib.sha256(path.read_bytes()).digest())
            continue
        if not path.is_dir():
            digest.update(repr((str(path), path.stat().st_size, path.stat().st_mtime_ns)).encode())
            continue
        files = sorted(Path(parent, name) for parent, _, names in os.walk(path, followlinks=True) for name in names)
        for file in filter(Path.is_file, files):
            digest.update(os.fsencode(file.relative_to(path)) + hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()[:16]


@contextlib.contextmanager
def locked(folder: Path) -> Iterator[None]:
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _remove_unused(parent: Path, kept: int) -> None:
    folders = sorted((each.stat().st_mtime, each) for each in parent.iterdir() if each.is_dir())
    for last_use, folder in folders[:-kept]:
        if time.time() - last_use > _IN_USE and folder.name != _PARTS:
            shutil.rmtree(folder.rename(parent / "partial"))
            remove_entry(folder)


def _build(parent: Path, names: list[str], fill: Fill) -> None:
    partial, ready = parent / "partial", parent / "ready"

    def fill_all(_partial: Path) -> None:
        for name in names:
            (partial / name).mkdir()
        fill({name: partial / name for name in names})

    for leftover in (partial, ready):
        shutil.rmtree(leftover, ignore_errors=True)
    _remove_unused(parent, _KEPT_PARTS if parent.name == _PARTS else _KEPT_FOLDERS)
    fill_at_once(ready, partial, fill_all)
    for name in names:
        remove_entry(parent / name)
        list_files((ready / name).rename(parent / name))
    ready.rmdir()


def _cached_in(parent: Path, names: Sequence[str], what: str, fill: Fill) -> list[Path]:
    def unusable() -> dict[str, str]:
        return {name: damage for name in dict.fromkeys(names) if (damage := damage_of(parent / name))}

    for name in names:
        with contextlib.suppress(OSError):  # a cache that is complete may be read-only
            os.utime(parent / name)
    try:
        if unusable():
            parent.mkdir(parents=True, exist_ok=True)
            with locked(parent):
                damages = unusable()  # another play may have built them in the meantime
                for name, damage in damages.items():
                    announce_repair(parent / name, damage)
                if damages and what:
                    print(f"preparing {what} for the virtual clock, once, in {parent}", file=sys.stderr, flush=True)
                if damages:
                    _build(parent, [*damages], fill)
    except OSError as error:
        raise unwritable(parent, error) from error
    return [parent / name for name in names]


def cached(name: str, what: str, fill: Callable[[Path], None]) -> Path:
    """Returns the folder of that name. If it is new or damaged, `fill` gets an empty folder, which replaces it.

    `what` names the work for the user. It is empty if the work takes no time."""
    return _cached_in(cache_folder() / "virtual", [name], what, lambda folders: fill(folders[name]))[0]


def replace_files(folder: Path, new_files: Mapping[str, Path]) -> None:
    """Moves files into a folder of `cached` that was built empty. The folder is damaged if one of them changes."""
    with locked(folder.parent):
        for name, file in new_files.items():
            file.rename(folder / name)
        list_files(folder, new_files)


def cached_parts(names: Sequence[str], what: str, fill: Fill) -> list[Path]:
    """Does the same for many small folders. `fill` gets all that are new or damaged, by name."""
    return _cached_in(cache_folder() / "virtual" / _PARTS, names, what, fill)
