"""Recognises a follower that copies all the time, but more slowly than the clients write.

Kafka admits a follower whose fetch has reached the high watermark (Partition.isFollowerInSync), and promises no
throughput. With a small replica.fetch.max.bytes, for example, a follower gets one batch for each round trip.
"""

from dataclasses import dataclass

from fencepost_player.facts import Fact
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.looks import Conditions, LogChanged
from fencepost_player.invariants.stored import Stored


@dataclass
class _Chase:
    """Of a follower that has not reached its leader's end since it left the ISR. Times are wall-clock seconds."""

    least_backlog: int
    gained_at: float
    copied_at: float


class Overload:
    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._chases: dict[tuple[str, str], _Chase] = {}  # by broker and partition

    def note(self, fact: Fact) -> None:
        if isinstance(fact, Conditions):
            self._chases.clear()
        elif isinstance(fact, LogChanged) and fact.appended and fact.log in self._stored.partitions:
            self._note_copy(fact.node, fact.log)

    def _note_copy(self, node: str, partition: str) -> None:
        stored = self._stored
        backlog = stored.logs[stored.leader_of(partition), partition].end - stored.logs[node, partition].end
        if backlog <= 0 or node in stored.names(stored.partitions[partition].isr):
            self._chases.pop((node, partition), None)
            return
        chase = self._chases.setdefault((node, partition), _Chase(backlog, stored.now, stored.now))
        chase.copied_at = stored.now
        if backlog < chase.least_backlog:
            chase.least_backlog, chase.gained_at = backlog, stored.now

    def obstacle_to(self, follower: str, partition: str) -> str:
        """As in obstacles.py. The scenario's clients stop at the end of a play, and the follower must then catch up."""
        stored, chase = self._stored, self._chases.get((follower, partition))
        if chase is None or (stored.awaited_since is None and not stored.script.needs_application):
            return ""
        recently = stored.now - deadlines.for_partitions(stored.script) / 2  # before the duty's time is up
        return f"a load that {follower} cannot copy" if chase.gained_at < recently < chase.copied_at else ""
