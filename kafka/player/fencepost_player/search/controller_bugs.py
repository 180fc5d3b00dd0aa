"""The signatures of the documented bugs of the KRaft controller, and of the brokers that read its log."""

from __future__ import annotations

from fencepost_player import facts
from fencepost_player.invariants import looks
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored
from fencepost_player.search.symptoms import names_any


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


class UnreportedDirectory:
    """A broker with a new disk published its first metadata before the reassignment that had given it the replica."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._committed_end = 0
        self._replicas: dict[str, list[str]] = {}
        # By broker and partition, an offset of the metadata log just after that reassignment:
        self._added: dict[tuple[str, str], int] = {}
        self._on_old_disk: dict[tuple[str, str], int] = {}
        self._first_offsets: dict[str, int] = {}  # that each broker's process has published

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.MetadataCommitted):
            self._committed_end = fact.entries[-1][0] + 1
        elif isinstance(fact, looks.DiskDamaged) and fact.is_replaced:
            self._on_old_disk.update({pair: end for pair, end in self._added.items() if pair[0] == fact.node})
        elif isinstance(fact, looks.Clue) and fact.name == "first metadata":
            self._first_offsets[fact.node] = fact.number
        elif isinstance(fact, facts.PartitionState):
            replicas = self._stored.names(fact.replicas)
            for name in set(replicas) - set(self._replicas.get(fact.partition, replicas)):
                self._added[name, fact.partition] = self._committed_end
                self._on_old_disk.pop((name, fact.partition), None)
            self._replicas[fact.partition] = replicas

    def explains(self, invariant: str, breach: Breach) -> bool:
        first = self._first_offsets.get(breach.node, self._committed_end)
        unreported = {p for (node, p), end in self._on_old_disk.items() if node == breach.node and first + 1 < end}
        return invariant == "partition-led" and names_any(breach, unreported)


class ReplicaAfterSnapshot:
    """A running broker has loaded a snapshot instead of the record that removed its replica."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._committed = range(0)  # the offsets of the latest look
        self._replicas: dict[str, list[str]] = {}
        self._removals: dict[tuple[str, str], range] = {}  # by broker and partition
        self._skipped_from = 0
        self._kept: set[tuple[str, str]] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.MetadataCommitted):
            self._committed = range(fact.entries[0][0], fact.entries[-1][0] + 1)
        elif isinstance(fact, facts.PartitionState):
            replicas = self._stored.names(fact.replicas)
            for name in set(self._replicas.get(fact.partition, [])) - set(replicas):
                self._removals[name, fact.partition] = self._committed
            self._kept -= {(name, fact.partition) for name in replicas}
            self._replicas[fact.partition] = replicas
        elif isinstance(fact, looks.ProcessStarted):  # a start looks for stray replicas
            self._kept = {pair for pair in self._kept if pair[0] != fact.node}
        elif isinstance(fact, looks.Clue) and fact.name == "records skipped from":
            self._skipped_from = fact.number + 1
        elif isinstance(fact, looks.Clue) and fact.name == "records skipped to":
            own = ((pair, offsets) for pair, offsets in self._removals.items() if pair[0] == fact.node)
            self._kept.update(pair for pair, at in own if self._skipped_from < at.stop and at.start < fact.number)

    def explains(self, invariant: str, breach: Breach) -> bool:
        kept = {partition for node, partition in self._kept if node == breach.node}
        return invariant == "only-assigned-replicas" and names_any(breach, kept)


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
