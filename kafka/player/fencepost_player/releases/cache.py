"""The folder in which Fencepost keeps what it has fetched or built."""

import contextlib
import errno
import json
import os
import shutil
import sys
import zlib
from collections.abc import Callable, Iterable
from pathlib import Path

from fencepost_player.errors import RehearsalError, UnavailableError

_CURE = "set XDG_CACHE_HOME to"
# A tool that meets a full disk does not always say so. No entry of the cache fits into this many bytes.
_FULL = 16 << 20


def cache_folder() -> Path:
    folder = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache").absolute() / "fencepost"
    if os.pathsep in str(folder):
        raise UnavailableError(
            f'the cache {folder} has a "{os.pathsep}" in its path, which Java takes for a separator; '
            f"{_CURE} another folder"
        )
    return folder


def unwritable(folder: Path, error: OSError) -> UnavailableError:
    if error.errno in (errno.ENOSPC, errno.EDQUOT):
        return _full(folder)
    return UnavailableError(f"cannot write to {folder}: {error.strerror}; {_CURE} a folder of your own")


def _full(folder: Path) -> UnavailableError:
    return UnavailableError(f"the cache {folder} has no space left; free some, or {_CURE} a folder on another disk")


def listing_of(entry: Path) -> Path:
    """The list of an entry's files is beside the entry, because an entry can be a folder of a class path."""
    return entry.with_name(f"{entry.name}.files")


def _checksum(path: str) -> int:
    if os.path.islink(path):
        return zlib.crc32(os.fsencode(os.readlink(path)))
    checksum = 0
    with open(path, "rb") as file:
        while block := file.read(1 << 20):
            checksum = zlib.crc32(block, checksum)
    return checksum


def list_files(entry: Path, names: Iterable[str] | None = None) -> None:
    """Notes the files and links that the entry must keep, by default all. The caller holds the cache's lock."""
    if names is None:
        found = (Path(parent, name) for parent, folders, files in os.walk(entry) for name in (*folders, *files))
        names = [str(path.relative_to(entry)) for path in found if path.is_symlink() or path.is_file()]
    rows = {}
    for name in sorted(names):
        status = os.lstat(entry / name)
        rows[name] = [status.st_size, status.st_mtime_ns, _checksum(str(entry / name))]
    listing_of(entry).write_text(json.dumps(rows), encoding="utf-8")


def damage_of(entry: Path) -> str:
    """Describes how the entry differs from its list of files, or returns an empty text.

    A file is read only if its time has changed, as it does in a copy of the cache."""
    if not entry.is_dir():
        return "the folder is missing"
    try:
        rows = json.loads(listing_of(entry).read_bytes())
        files = [(name, size, time, checksum) for name, (size, time, checksum) in rows.items()]
    except OSError, ValueError, TypeError, AttributeError:
        return "its list of files is unreadable"
    for name, size, time, checksum in files:
        path = os.path.join(entry, name)
        try:
            status = os.lstat(path)
            if status.st_size != size or (status.st_mtime_ns != time and _checksum(path) != checksum):
                return f"{name} has changed"
        except OSError:
            return f"{name} is missing"
    return ""


def remove_entry(entry: Path) -> None:
    """The caller holds the cache's lock. An interruption leaves an entry that counts as damaged."""
    if entry.is_dir() and not entry.is_symlink():
        shutil.rmtree(entry)
    else:
        entry.unlink(missing_ok=True)
    listing_of(entry).unlink(missing_ok=True)


def announce_repair(entry: Path, damage: str) -> None:
    if os.path.lexists(entry):
        print(f"replacing the damaged {entry}: {damage}", file=sys.stderr, flush=True)


def fill_at_once(folder: Path, partial: Path, fill: Callable[[Path], None]) -> None:
    """Lets `fill` write into the new folder `partial`, which then replaces `folder`. A failure changes nothing."""
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir()
    try:
        fill(partial)
        remove_entry(folder)
        partial.rename(folder)
    except RehearsalError as error:
        output = f"{error}\n{error.__cause__}"
        says_so = any(words in output for words in ("No space left on device", "Disk quota exceeded"))
        if says_so or shutil.disk_usage(partial).free < _FULL:
            raise _full(folder.parent) from error
        raise
    finally:
        with contextlib.suppress(OSError):
            shutil.rmtree(partial)
