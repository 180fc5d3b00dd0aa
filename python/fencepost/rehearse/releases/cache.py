"""The folder in which Fencepost keeps what it has fetched or built."""

from __future__ import annotations

import contextlib
import errno
import os
import shutil
from collections.abc import Callable
from pathlib import Path

from fencepost.rehearse.errors import RehearsalError, UnavailableError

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


def fill_at_once(folder: Path, partial: Path, fill: Callable[[Path], None]) -> None:
    """Lets `fill` write into the new folder `partial`, and renames that to `folder`. A failure leaves neither."""
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir()
    try:
        fill(partial)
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
