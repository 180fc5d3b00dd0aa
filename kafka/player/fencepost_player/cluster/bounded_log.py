"""Keeps a log below a size, without taking a line from a check.

The checks of a play read each line as it appears, and only lines that they have read are removed. The recording reads
the logs again at the end, so the lines that it uses stay. If those do not fit, the play ends without a verdict.
"""

import io
import re
from collections.abc import Callable
from pathlib import Path

from fencepost_player.errors import RehearsalError
from fencepost_player.kafka_files.text_log import GrowingFile

USUAL_LIMIT = 32 << 20
VERBOSE_LIMIT = 512 << 20  # with --log, whose user wants to read the added lines
REAL_LIMIT = 2048 << 20  # a real process may write at any moment, so its log cannot be shortened

_VERBOSE = re.compile(r"\b(?:DEBUG|TRACE)\b")
_LEVEL_COLUMNS = 80  # the level is among the first words of a line
_CONTINUATION = ("\t", " ", "Caused by")

Moved = Callable[[int], int]  # maps a position in a log to its position after the shortening


class BoundedLog(GrowingFile):
    """A quarter of the limit is for the newest lines, and a quarter for the oldest lines above the level DEBUG."""

    def __init__(self, path: Path, limit: int, is_needed: Callable[[str], bool] = lambda _: False) -> None:
        """`is_needed` gets each old line once, in the order of the log."""
        super().__init__(path)
        self.path, self._limit, self._is_needed = path, limit, is_needed
        self._sifted = 0  # the lines before this position stay
        self._is_in_verbose_entry = False

    def append(self, line: str) -> None:
        """For a log that the player writes, and that nobody reads during the play."""
        with self.path.open("ab") as file:
            self._position += file.write(line.encode())
        self.shorten()

    def require_room(self) -> None:
        if self._position > self._limit:
            raise self._overflow("has grown beyond")

    def shorten(self) -> Moved | None:
        """Does nothing below the limit. The log's writer must be paused, and must have opened it for appending."""
        if self._position <= self._limit:
            return None
        with self.path.open("r+b") as file:
            kept, gaps = self._sift(file)
            note = f"... Fencepost has removed older lines above, to keep this log below {self._megabytes()} ...\n"
            newest_from, newest = file.tell(), file.read()
            file.seek(self._sifted)
            file.write(kept + note.encode())
            self._sifted = file.tell()
            file.write(newest)
            file.truncate()
        shift = newest_from - self._sifted
        self._position -= shift
        if self._sifted > self._limit // 2:
            raise self._overflow("has more lines that the checks need than fit into")
        return lambda at: at - shift if at >= newest_from else at - sum(size for start, size in gaps if start < at)

    def _sift(self, file: io.BufferedRandom) -> tuple[bytearray, list[tuple[int, int]]]:
        """Reads up to the newest lines. Returns the lines that stay, and the position and size of each other line."""
        kept, gaps, at = bytearray(), [], file.seek(self._sifted)
        while at < self._position - self._limit // 4 and (data := file.readline()):
            line = data.decode(errors="replace").rstrip("\n")
            if not line.startswith(_CONTINUATION):
                self._is_in_verbose_entry = _VERBOSE.search(line, 0, _LEVEL_COLUMNS) is not None
            has_room = self._sifted + len(kept) + len(data) <= self._limit // 4
            if self._is_needed(line) or (has_room and not self._is_in_verbose_entry):
                kept += data
            else:
                gaps.append((at, len(data)))
            at += len(data)
        return kept, gaps

    def _megabytes(self) -> str:
        return f"{self._limit / (1 << 20):g} MB"

    def _overflow(self, what: str) -> RehearsalError:
        return RehearsalError(
            f"{self.path.name} {what} {self._megabytes()}, so the rest of the play cannot be judged; "
            "shorten the play, or lower its rate"
        )
