"""Folders that are built once and then shared, even by plays that run at the same time."""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
import shutil
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from fencepost.rehearse.releases.cache import cache_folder, fill_at_once, unwritable

# Each folder takes about 100 MB, and every change of --classpath makes a new one.
_KEPT_FOLDERS = 16
_IN_USE = 3600  # seconds after its last use, during which a folder is never removed


def key_of(paths: Iterable[Path]) -> str:
    """Changes with the content of a folder, and with the place, size or time of a single file."""
    digest = hashlib.sha256()
    for path in paths:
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


def _remove_unused(parent: Path) -> None:
    folders = sorted((each.stat().st_mtime, each) for each in parent.iterdir() if each.is_dir())
    for last_use, folder in folders[:-_KEPT_FOLDERS]:
        if time.time() - last_use > _IN_USE:
            shutil.rmtree(folder.rename(parent / "partial"))


def _build(folder: Path, fill: Callable[[Path], None]) -> None:
    partial = folder.with_name("partial")
    shutil.rmtree(partial, ignore_errors=True)
    _remove_unused(folder.parent)
    fill_at_once(folder, partial, fill)


def cached(name: str, what: str, fill: Callable[[Path], None]) -> Path:
    """Returns the folder of that name. If it is new, `fill` first gets an empty folder, which is then renamed."""
    folder = cache_folder() / "virtual" / name
    if folder.is_dir():
        with contextlib.suppress(OSError):  # a cache that is complete may be read-only
            os.utime(folder)
        return folder
    try:
        folder.parent.mkdir(parents=True, exist_ok=True)
        with locked(folder.parent):
            if not folder.is_dir():
                print(f"preparing {what} for the virtual clock, once, in {folder}", file=sys.stderr, flush=True)
                _build(folder, fill)
    except OSError as error:
        raise unwritable(folder.parent, error) from error
    return folder
