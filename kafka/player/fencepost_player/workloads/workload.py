"""What the player needs from a kind of client. clients.py lists the kinds, and each has one module."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import ClassVar, Protocol

from fencepost_player.facts import Fact, Row
from fencepost_player.workloads.client_log import Event, Identity


@dataclass(frozen=True)
class Remains:
    """What a play has left. `zero` is in wall-clock seconds, and the other times count from it."""

    zero: float
    end: float
    events: Mapping[str, Sequence[Event]]  # by client
    log_lines: Callable[[str], list[str]]  # gives the lines that a client has logged
    records: Mapping[str, Mapping[str, Mapping[int, Identity]]]  # the final logs, by partition, broker and offset
    deciding: Mapping[str, Mapping[int, Identity]]  # the final log that counts for each partition
    elections: Mapping[str, Sequence[float]]  # when each partition got a new leader, ascending
    deleted: Collection[Identity] = ()  # by a request, by retention or by compaction


class Workload(Protocol):
    member: ClassVar[str]  # the member of a recording that has the results of this kind

    def task(self) -> Row:
        """Says what the client's process is to do. Its member "kind" chooses the method there."""

    def facts(self, event: Event) -> Iterator[Fact]:
        """Says what a line of the client's output means to the invariants."""

    def result(self, remains: Remains) -> Row: ...
