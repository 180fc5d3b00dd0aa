"""Follows the segments in the folder of a log, at a cost that does not grow with the log."""

import itertools
import os
from collections.abc import Sequence

from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.kafka_files.record_batches import Batch, batches_of

_DIGITS = 20  # of the base offset, with which the name of a segment's file begins


class _Segment:
    def __init__(self, path: str, codecs: Codecs | None) -> None:
        self._path, self._codecs, self._inode = path, codecs, 0
        self._log = os.path.basename(os.path.dirname(path))
        self.batches: list[Batch] = []
        self.size = 0  # of the batches

    def changes(self) -> tuple[list[Batch], list[Batch]]:
        """Returns the removed and the appended batches. A file changes only at its end, unless it is replaced."""
        removed = []
        with open(self._path, "rb", buffering=0) as file:
            inode, self._inode = self._inode, os.fstat(file.fileno()).st_ino
            while self.batches:
                last = self.batches[-1].data
                if inode == self._inode and os.pread(file.fileno(), len(last), self.size - len(last)) == last:
                    break
                removed.append(self.batches.pop())
                self.size -= len(last)
            file.seek(self.size)
            appended = list(batches_of(file.read(), self._codecs, self._log))
        self.batches += appended
        self.size += sum(len(batch.data) for batch in appended)
        return removed[::-1], appended


def _base_of(name: str) -> int:
    return int(name[:_DIGITS])


def segment_names(folder: str, names: Sequence[str]) -> list[str]:
    """The files among `names` that Kafka would load as the log, in order.

    The cleaner renames its result from .cleaned to .swap, then removes the old segments, and then drops the suffix.
    After a crash, LogLoader completes a swap unless some file of it still ends with .cleaned.
    """
    files = [name for name in names if name.endswith(".log")]
    for swap in (name for name in names if name.endswith(".log.swap")):
        base = _base_of(swap)
        if not any(name.endswith(".cleaned") and _base_of(name) <= base for name in names):
            with open(f"{folder}/{swap}", "rb") as file:
                end = max((batch.end_offset for batch in batches_of(file.read())), default=base + 1)
            files = [swap, *(name for name in files if not base <= _base_of(name) < end)]
    return sorted(files)


class Segments:
    """The offsets are 0 while there is no segment."""

    def __init__(self, codecs: Codecs | None = None) -> None:
        self._codecs = codecs
        self._segments: dict[str, _Segment] = {}  # by path, in order
        self.start = 0  # the base offset of the first segment
        self.active = 0  # and of the last one

    @property
    def size(self) -> int:
        return sum(each.size for each in self._segments.values())

    @property
    def end(self) -> int:
        """After the last batch, which compaction may have left empty."""
        return next((each.batches[-1].end_offset for each in reversed(self._segments.values()) if each.batches), 0)

    def changes(
        self, folder: str, names: Sequence[str], changed_paths: set[str] | None
    ) -> tuple[list[Batch], list[Batch]]:
        """Returns the removed and the appended batches. A batch that has only moved to another file is neither."""
        files = segment_names(folder, names)
        before, self._segments = self._segments, {}
        removed, appended = [], []
        for name in files:
            path = f"{folder}/{name}"
            may_differ = path not in before or changed_paths is None or path in changed_paths or name == files[-1]
            self._segments[path] = before.pop(path) if path in before else _Segment(path, self._codecs)
            gone, new = self._segments[path].changes() if may_differ else ([], [])
            removed += gone
            appended += new
        removed += (batch for each in before.values() for batch in each.batches)
        self.start, self.active = (_base_of(files[0]), _base_of(files[-1])) if files else (0, 0)
        is_ordered = all(a.base_offset < b.base_offset for a, b in itertools.pairwise(appended))
        kept = set(removed).intersection(appended) if removed and is_ordered else set()  # a disorder must show
        return [each for each in removed if each not in kept], [each for each in appended if each not in kept]
