"""Copies the servers' data out of a play's working directory, for `--keep-disks`."""

import errno
import os
import shutil
from collections.abc import Iterator, Mapping
from pathlib import Path

_BLOCK = 4096


def _blocks_with_data(descriptor: int) -> Iterator[tuple[int, bytes]]:
    position = 0
    while True:
        try:
            position = os.lseek(descriptor, position, os.SEEK_DATA)
        except OSError as error:
            if error.errno == errno.ENXIO:  # only a hole follows
                return
            raise
        block = os.pread(descriptor, _BLOCK, position)
        if not block:
            return
        if block.strip(b"\0"):  # not every file system reports its holes
            yield position, block
        position += len(block)


def _copy_with_holes(source: str, target: str) -> None:
    """Each index of an active segment has 10 MB, nearly all of which is a hole."""
    with open(source, "rb") as original, open(target, "wb") as copy:
        for position, block in _blocks_with_data(original.fileno()):
            copy.seek(position)
            copy.write(block)
        copy.truncate(os.path.getsize(source))


def keep_disks(data_folders: Mapping[str, Path], target: Path) -> None:
    """Copies each server's folder to target/NAME. A server that has no folder yet gets an empty one."""
    shutil.rmtree(target, ignore_errors=True)
    for name, folder in data_folders.items():
        (target / name).mkdir(parents=True)
        if folder.is_dir():
            shutil.copytree(folder, target / name, copy_function=_copy_with_holes, dirs_exist_ok=True)
