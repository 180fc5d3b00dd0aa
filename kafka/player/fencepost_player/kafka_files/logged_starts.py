"""Reads the lines in which a broker advances the start of a log. Its disk shows only the deletion of whole segments."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from fencepost_player.facts import NodeFact

_MARKER = "Incremented log start offset"
_LINE = re.compile(rf"partition=([^,\]]+).*\] {_MARKER} to (\d+) due to (client delete records request)?")


@dataclass(frozen=True)
class LogStartMoved(NodeFact):
    kind = "log_start"
    log: str
    start: int
    is_requested: bool  # by a client's DeleteRecords request


def logged_starts(node: str, lines: Iterable[str]) -> Iterator[LogStartMoved]:
    for line in lines:
        if _MARKER in line and (found := _LINE.search(line)):
            yield LogStartMoved(node, found[1], int(found[2]), bool(found[3]))
