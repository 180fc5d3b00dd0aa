"""The instants of the user's program at which a fault can strike: just before or after a write or a commit."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from fencepost_player.machines.virtual.machine import VirtualMachine

_WORDS = re.compile(r"\s+(before|after)\s+(commit|write)\b")


class Moment(NamedTuple):
    """Before a request has left, or after its answer has arrived but before the program has read that."""

    is_commit: bool  # of offsets, or the end of a transaction
    is_answer: bool

    def __str__(self) -> str:
        return f"{'after' if self.is_answer else 'before'} a {'commit' if self.is_commit else 'write'}"


class Meeting(NamedTuple):
    moment: Moment
    host: str  # of the program
    broker: str


def split_moment(line: str) -> tuple[str, Moment | None]:
    """Takes words such as "after commit" out of a fault."""
    found = _WORDS.search(line)
    if found is None or line.startswith("{"):
        return line, None
    return _WORDS.sub("", line, 1), Moment(found[2] == "commit", found[1] == "after")


class MomentWatch:
    """Waits for one moment of any of these hosts, after skipping some."""

    def __init__(self, machine: VirtualMachine, hosts: Sequence[str], moment: Moment, skipped: int = 0) -> None:
        self.moment, self._machine = moment, machine
        self._id = machine.watch_requests(hosts, *moment, skipped)

    def take(self) -> Meeting | None:
        """No thread of the program has run since the meeting."""
        hosts = self._machine.take_request(self._id)
        return hosts and Meeting(self.moment, *hosts)

    def cancel(self) -> None:
        self._machine.cancel_request_watch(self._id)
