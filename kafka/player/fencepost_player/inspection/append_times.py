"""Notes when each broker's log grows, so that the program can aim a race at a write of this play."""

from collections.abc import Iterable

from fencepost_player.facts import Fact, Row
from fencepost_player.invariants.looks import LogChanged
from fencepost_player.script import Script, split_partition

# A load that exceeds this meets the races without help.
_MOST_APPENDS = 20_000


class AppendTimes:
    def __init__(self, script: Script) -> None:
        """No race harms the records of an idempotent producer, so its topic is left out."""
        self._topics = {each.topic for each in script.producers if each.config.get("enable.idempotence") != "true"}
        self._count = 0
        self.by_partition: dict[str, list[Row]] = {}

    def note(self, facts: Iterable[Fact], t: float) -> None:
        """`t` is in seconds from the scenario's 0."""
        for fact in facts if self._topics and self._count < _MOST_APPENDS else ():
            if isinstance(fact, LogChanged) and fact.appended and split_partition(fact.log)[0] in self._topics:
                row = {"at_us": round(t * 1e6), "broker": fact.node, "end": fact.appended[-1].offset + 1}
                self.by_partition.setdefault(fact.log, []).append(row)
                self._count += 1
