"""File systems that can lose power or fail: ext4 on a loop device, one for each server. Mounting them needs root."""

import contextlib
import fcntl
import os
import struct
from collections.abc import Iterator
from pathlib import Path

from fencepost_player.machines.tools import run

_SIZE = 1 << 30  # of a sparse file
_EXT4_IOC_SHUTDOWN = 0x8004587D
_EXT4_GOING_FLAGS_DEFAULT = 0  # writes everything first
_EXT4_GOING_FLAGS_NOLOGFLUSH = 2  # writes neither data nor the journal
# Linux's defaults of vm.dirty_expire_centisecs and vm.dirty_writeback_centisecs, in seconds.
_DIRTY_EXPIRE, _WRITEBACK_INTERVAL = 30, 5


@contextlib.contextmanager
def _opened(path: Path) -> Iterator[int]:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


class Disk:
    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._image = folder.with_name(f"{folder.name}.img")
        self._written: dict[Path, int] = {}  # each file's modification time when it was last flushed
        self._dirty_since: dict[Path, float] = {}
        self._next_writeback = 0.0
        self.has_failed = False
        with self._image.open("wb") as image:
            image.truncate(_SIZE)
        run("mkfs.ext4", "-q", "-E", "lazy_journal_init=1", self._image)
        self._mount()

    def _mount(self) -> None:
        run("mount", "-o", "loop,noinit_itable", self._image, self._folder)

    def flush(self) -> None:
        run("sync", "--file-system", self._folder)
        self._note_clean()

    def _modification_times(self) -> dict[Path, int]:
        times = {}
        for path in self._folder.glob("data/**/*"):
            with contextlib.suppress(FileNotFoundError):  # Kafka renames and deletes files all the time
                times[path] = path.stat().st_mtime_ns
        return times

    def _note_clean(self) -> None:
        """Every file is on the disk, so its age counts from its next change."""
        self._written = self._modification_times()
        self._dirty_since.clear()

    def write_back(self, now: float) -> None:
        """Flushes old changes as Linux does by default, even if this machine is configured to keep them for longer."""
        if self.has_failed or now < self._next_writeback:
            return
        self._next_writeback = now + _WRITEBACK_INTERVAL
        for path, modified in self._modification_times().items():
            if modified != self._written.get(path) and now - self._dirty_since.setdefault(path, now) >= _DIRTY_EXPIRE:
                with contextlib.suppress(FileNotFoundError), _opened(path) as descriptor:
                    os.fsync(descriptor)
                self._written[path] = modified
                del self._dirty_since[path]

    def lose_power(self) -> None:
        if not self.has_failed:
            self._shut_down(_EXT4_GOING_FLAGS_NOLOGFLUSH)

    def fail(self) -> None:
        """The disk keeps its data, but every access fails with EIO until `recover`."""
        if not self.has_failed:
            self._shut_down(_EXT4_GOING_FLAGS_DEFAULT)
        self.has_failed = True

    def has_refused(self) -> bool:
        """Whether the running process may have got an error. If not, `recover` needs no end of that process."""
        return True

    def _shut_down(self, flags: int) -> None:
        # The request would stop any ext4 file system, so make sure that the folder has its own.
        assert os.path.ismount(self._folder)
        with _opened(self._folder) as descriptor:
            fcntl.ioctl(descriptor, _EXT4_IOC_SHUTDOWN, struct.pack("I", flags))

    def recover(self) -> None:
        """Mounts what has survived. The server's process must have ended."""
        self.has_failed = False
        run("umount", self._folder)
        self._mount()
        self._note_clean()
