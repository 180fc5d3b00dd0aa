"""The signatures of the documented bugs after which a partition or a broker does not recover."""

from __future__ import annotations

from fencepost.rehearse import facts
from fencepost.rehearse.invariants import looks
from fencepost.rehearse.invariants.findings import Breach
from fencepost.rehearse.invariants.stored import Stored


def _names_any(breach: Breach, partitions: set[str]) -> bool:
    return not partitions.isdisjoint(breach.what.replace(",", "").split())


class PendingIsrChange:
    """The ZooKeeper controller has refused a change of the ISR for its version, and the state has not changed since."""

    def __init__(self, _stored: Stored) -> None:
        self._refused: set[str] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.PartitionState):
            self._refused.discard(fact.partition)
        elif isinstance(fact, looks.Clue) and fact.name == "isr write conflicts":
            self._refused.add(fact.partition)

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant == "isr-recovers" and _names_any(breach, self._refused)
