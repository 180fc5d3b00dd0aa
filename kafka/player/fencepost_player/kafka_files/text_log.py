"""Reads text files that another process appends to, and the lines that log4j.properties formats."""

import os
import re
from datetime import UTC, datetime
from pathlib import Path

_LINE = re.compile(r"\[(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d),(\d{3})\] ")


class GrowingFile:
    def __init__(self, path: Path) -> None:
        self._path, self._position = str(path), 0

    def new_lines(self) -> list[str]:
        """The complete lines that were appended since the last call. A file that does not exist yet has none."""
        try:
            if os.stat(self._path).st_size == self._position:  # pathlib would take several times as long
                return []
        except FileNotFoundError:
            return []
        with open(self._path, "rb", buffering=0) as file:
            file.seek(self._position)
            data = file.read()
        data = data[: data.rfind(b"\n") + 1]
        self._position += len(data)
        return data.decode(errors="replace").splitlines()


def time_of_line(line: str) -> float | None:
    """Wall-clock seconds. None: the line continues a message, as the lines of a stack trace do."""
    found = _LINE.match(line)
    if found is None:
        return None
    return datetime.fromisoformat(found[1]).replace(tzinfo=UTC).timestamp() + int(found[2]) / 1000
