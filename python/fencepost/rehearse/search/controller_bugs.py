"""The signatures of the documented bugs of the KRaft controller."""

from __future__ import annotations

from fencepost.rehearse import facts
from fencepost.rehearse.invariants import looks
from fencepost.rehearse.invariants.findings import Breach
from fencepost.rehearse.invariants.stored import Stored
from fencepost.rehearse.search.symptoms import names_any


class NewDisk:
    """A broker with a new disk was unfenced before the controller assigned its replica to that disk."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._states: dict[str, facts.PartitionState] = {}
        self._unassigned: set[tuple[str, str]] = set()  # brokers and partitions
        self._passed_over: set[tuple[str, str]] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.DiskDamaged) and fact.is_replaced:
            self._unassigned.update((fact.node, partition) for partition in self._states)
        elif isinstance(fact, facts.PartitionState):
            before, self._states[fact.partition] = self._states.get(fact.partition, fact), fact
            active = {(name, fact.partition) for name in self._stored.active}
            if fact.leader >= 0:
                self._passed_over -= {each for each in self._passed_over if each[1] == fact.partition}
                self._unassigned -= {
                    (name, fact.partition) for name in self._stored.names([*{*fact.isr} - {*before.isr}])
                }
            elif (before.leader, before.isr) == (fact.leader, fact.isr):  # the record changes only a directory
                self._passed_over |= self._unassigned & active

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant == "partition-led" and names_any(
            breach, {p for node, p in self._passed_over if node == breach.node}
        )


class LateRegistration:
    """The controller has given one process of a broker two broker epochs, and refuses the heartbeats with the first."""

    def __init__(self, stored: Stored) -> None:
        self._name_of = stored.script.name_of
        self._epochs: dict[str, set[int | None]] = {}
        self._refused: set[str] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.ProcessStarted):
            self._epochs.pop(fact.node, None)
            self._refused.discard(fact.node)
        elif isinstance(fact, facts.BrokerRegistered):
            self._epochs.setdefault(self._name_of(fact.broker), set()).add(fact.broker_epoch)
        elif isinstance(fact, looks.HeartbeatRefused) and fact.error == "STALE_BROKER_EPOCH":
            self._refused.update([fact.node] if len(self._epochs.get(fact.node, ())) > 1 else [])

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant == "fencing-follows-life" and breach.node in self._refused
