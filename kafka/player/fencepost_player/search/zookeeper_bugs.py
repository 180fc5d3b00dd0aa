"""The signatures of the documented bugs of ZooKeeper mode."""

from __future__ import annotations

from fencepost_player import facts
from fencepost_player.invariants import looks
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored
from fencepost_player.search.symptoms import OF_DEATH, OF_LACK, names_any


def _targets_of_reassignments(stored: Stored, partition: str) -> list[list[str]]:
    moves = (row for row in stored.requests if row["what"] == "reassign")
    return [stored.names(row["to"]) for row in moves if f"{row['topic']}-{row['partition']}" == partition]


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
        return invariant == "isr-recovers" and names_any(breach, self._refused)


class LateMetadata:
    """A broker has obeyed an UpdateMetadata request after a later one of the same controller."""

    def __init__(self, stored: Stored) -> None:
        self._name_of = stored.script.name_of
        self._correlation_ids: dict[str, int] = {}
        self._misled: set[str] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.Clue) and fact.name == "metadata updated":
            if 0 < fact.number < self._correlation_ids.get(fact.node, 0):  # a new channel begins with 0
                self._misled.add(fact.node)
            self._correlation_ids[fact.node] = fact.number
        elif isinstance(fact, facts.BrokerRegistered):
            self._correlation_ids.pop(self._name_of(fact.broker), None)
        elif isinstance(fact, facts.ControllerElected):
            self._correlation_ids.clear()
        elif isinstance(fact, looks.RecoveryEnded) and not fact.overdue:
            self._misled.clear()

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant == "metadata-arrives" and breach.node in self._misled


class EarlyTargetReplicas:
    """The ZooKeeper controller has raised the leader epoch to complete a reassignment that removes the replica."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._states: dict[str, facts.PartitionState] = {}
        self._leaving: dict[str, set[str]] = {}

    def note(self, fact: facts.Fact) -> None:
        if not isinstance(fact, facts.PartitionState) or self._stored.script.is_kraft:
            return
        before, self._states[fact.partition] = self._states.get(fact.partition, fact), fact
        replicas, isr = self._stored.assignments.get(fact.partition, []), {*self._stored.names(fact.isr)}
        asked = _targets_of_reassignments(self._stored, fact.partition)
        # During a reassignment, the stored replicas begin with its target.
        target = next((each for each in reversed(asked) if each == replicas[: len(each)]), replicas)
        is_completing = fact.leader_epoch > before.leader_epoch and isr.issuperset(target)
        self._leaving[fact.partition] = (isr if is_completing else isr & self._leaving.get(fact.partition, set())) - {
            *target
        }

    def explains(self, invariant: str, breach: Breach) -> bool:
        is_unfinished = breach.node in self._stored.assignments.get(breach.log, [])
        is_leaving = breach.node in self._leaving.get(breach.log, ())
        return invariant in ("isr-complete", "committed-reads") and is_leaving and is_unfinished


class GivenUpLeader:
    """A second reassignment has dropped the leader from the replicas, before any election (KAFKA-14808)."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._leaders: dict[str, int] = {}
        self._dropped: dict[str, int] = {}  # by partition

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.PartitionState):
            self._leaders[fact.partition] = fact.leader
            if fact.leader >= 0 and self._dropped.get(fact.partition) not in fact.isr:
                self._dropped.pop(fact.partition, None)
        elif isinstance(fact, facts.AssignmentChanged):
            leader = self._leaders.get(fact.partition, -1)
            if leader not in (-1, *fact.replicas) and len(_targets_of_reassignments(self._stored, fact.partition)) > 1:
                self._dropped[fact.partition] = leader

    def explains(self, invariant: str, breach: Breach) -> bool:
        if invariant == "partition-led":
            return names_any(breach, {*self._dropped})
        return invariant in OF_LACK and breach.node == self._stored.script.name_of(self._dropped.get(breach.log, -1))


class RemovedButAdmitted:
    """A leader that is shutting down has admitted a replica to the ISR after a reassignment has removed it."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._stopping: set[str] = set()
        self._isrs: dict[str, list[str]] = {}
        self._admitted: dict[str, set[str]] = {}  # by partition

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.FaultStruck) and fact.what == "stop":
            self._stopping.update(fact.who)
        elif isinstance(fact, looks.ProcessStarted):
            self._stopping.discard(fact.node)
        elif isinstance(fact, facts.PartitionState) and not self._stored.script.is_kraft:
            isr = self._stored.names(fact.isr)
            before, self._isrs[fact.partition] = self._isrs.get(fact.partition, isr), isr
            admitted = self._admitted[fact.partition] = self._admitted.get(fact.partition, set()).intersection(isr)
            if self._stored.script.name_of(fact.leader) in self._stopping:
                admitted.update({*isr} - {*before, *self._stored.assignments.get(fact.partition, [])})

    def explains(self, invariant: str, breach: Breach) -> bool:
        partitions = {partition for partition, names in self._admitted.items() if breach.node in names}
        return invariant in ("partition-led", "isr-complete", "committed-reads") and names_any(breach, partitions)


class RevivedReplica:
    """A broker has deleted a replica, and has then taken a role in a leader epoch from before the deletion."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._deleted_in: dict[tuple[str, str], int] = {}  # the committed leader epoch, by broker and partition
        self._revived: set[tuple[str, str]] = set()

    def note(self, fact: facts.Fact) -> None:
        stored = self._stored
        if isinstance(fact, looks.Clue) and fact.name == "replica deleted" and fact.partition in stored.partitions:
            self._deleted_in[fact.node, fact.partition] = stored.partitions[fact.partition].leader_epoch
            self._revived.discard((fact.node, fact.partition))
        elif isinstance(fact, facts.Role) and not stored.script.is_kraft:
            replica = fact.node, fact.partition
            is_older = fact.leader_epoch < self._deleted_in.get(replica, 0)
            (self._revived.add if is_older else self._revived.discard)(replica)

    def explains(self, invariant: str, breach: Breach) -> bool:
        if invariant in ("only-assigned-replicas", "leader-epochs-fenced"):
            return names_any(breach, {partition for node, partition in self._revived if node == breach.node})
        return invariant in OF_LACK and any(self._stored.logs[each].contents[breach.content] for each in self._revived)


class MissedVacancy:
    """/controller was deleted while its holder was still taking over, and that broker has only resigned."""

    def __init__(self, stored: Stored) -> None:
        self._name_of = stored.script.name_of
        self._taking_over = self._interrupted = ""
        self._has_resigned = False

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.ControllerElected):
            self._taking_over, self._interrupted, self._has_resigned = self._name_of(fact.broker), "", False
        elif isinstance(fact, looks.Clue) and fact.name == "controller ready" and fact.node == self._taking_over:
            self._taking_over = ""
        elif isinstance(fact, facts.ControllerVacated):
            self._interrupted = self._taking_over
        elif isinstance(fact, facts.ControllerResigned):
            self._has_resigned |= fact.node == self._interrupted

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant == "one-controller" and "names nobody" in breach.what and self._has_resigned


class KeptRequestBatch:
    """A controller was deposed while it changed the state of a replica, and such a change has now failed on the
    requests that were left over."""

    def __init__(self, _stored: Stored) -> None:
        self._interrupted: set[str] = set()
        self._has_failed = False  # since the last recovery

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.ProcessStarted):
            self._interrupted.discard(fact.node)
        elif isinstance(fact, looks.ErrorLogged):
            if "Controller moved to another broker when moving some replicas" in fact.message:
                self._interrupted.add(fact.node)
            self._has_failed |= fact.node in self._interrupted and "batch is not empty" in fact.exception
        elif isinstance(fact, looks.RecoveryEnded) and not fact.overdue:
            self._has_failed = False

    def explains(self, invariant: str, _breach: Breach) -> bool:
        return self._has_failed and invariant in ("partition-led", "isr-recovers", "only-assigned-replicas")


class VanishedRegistration:
    """The old registration of a starting broker has ended, and the broker has read the owner of the missing znode."""

    def __init__(self, stored: Stored) -> None:
        self._name_of = stored.script.name_of
        self._unregistered: set[str] = set()  # during the present process
        self._victims: set[str] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.ProcessStarted):
            self._unregistered.discard(fact.node)
        elif isinstance(fact, facts.BrokerUnregistered):
            self._unregistered.add(self._name_of(fact.broker))
        elif isinstance(fact, looks.ErrorLogged) and fact.is_fatal and fact.node in self._unregistered:
            self._victims.update([fact.node] if "Stat.getEphemeralOwner()" in fact.exception else [])

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant in OF_DEATH and breach.node in self._victims
