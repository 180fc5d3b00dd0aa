"""The signatures of the documented bugs of ZooKeeper mode."""

from fencepost_player import facts
from fencepost_player.invariants import looks, recovery, views
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored
from fencepost_player.search.signature import OF_LACK, OwnException, Signature, StoppingServers


def _targets_of_reassignments(stored: Stored, partition: str) -> list[list[str]]:
    moves = (row for row in stored.requests if row["what"] == "reassign")
    return [stored.names(row["to"]) for row in moves if f"{row['topic']}-{row['partition']}" == partition]


class PendingIsrChange(Signature):
    """The ZooKeeper controller has refused a change of the ISR for its version, and the state has not changed since.

    If the conflict was with its own write, whose answer it had missed, the controller never announces that write."""

    invariants = ("isr-recovers", "metadata-arrives")
    codes = ("isr-recovers", views.WRONG_METADATA)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._refused: set[str] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.PartitionState):
            self._refused.discard(fact.partition)
            self._cure(partition=fact.partition)
        elif isinstance(fact, looks.Clue) and fact.name == "isr write conflicts":
            self._refused.add(fact.partition)
        for partition in self._refused:  # the cluster can recover while the missing replica is down
            self._taint(self._stored.assignments.get(partition, []), partition, ["isr-recovers"])
            self._taint(self._brokers(), partition, ["metadata-arrives"])


class LateMetadata(Signature):
    """A broker has obeyed an UpdateMetadata request after a later one of the same controller."""

    invariants = ("metadata-arrives",)
    codes = (views.WRONG_METADATA,)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._name_of = stored.script.name_of
        self._correlation_ids: dict[str, int] = {}

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.Clue) and fact.name == "metadata updated":
            if 0 < fact.number < self._correlation_ids.get(fact.node, 0):  # a new channel begins with 0
                for partition in ("", *self._stored.partitions):
                    self._taint([fact.node], partition)
            self._correlation_ids[fact.node] = fact.number
        elif isinstance(fact, facts.BrokerRegistered):
            self._correlation_ids.pop(self._name_of(fact.broker), None)
        elif isinstance(fact, facts.ControllerElected):
            self._correlation_ids.clear()


class EarlyTargetReplicas(Signature):
    """The ZooKeeper controller has raised the leader epoch to complete a reassignment that removes the replica."""

    invariants = ("isr-complete", "committed-reads")

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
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
        self._taint_only(self._leaving[fact.partition], fact.partition)

    def confirms(self, _invariant: str, breach: Breach) -> bool:
        return breach.node in self._stored.assignments.get(breach.partition, [])  # the reassignment is unfinished


class GivenUpLeader(Signature):
    """A second reassignment has dropped the leader from the replicas, before any election (KAFKA-14808)."""

    invariants = ("partition-led", *OF_LACK)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._leaders: dict[str, int] = {}
        self._dropped: dict[str, int] = {}  # by partition

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.PartitionState):
            self._leaders[fact.partition] = fact.leader
            if fact.leader >= 0 and self._dropped.get(fact.partition) not in fact.isr:
                self._dropped.pop(fact.partition, None)
                self._cure(partition=fact.partition)
        elif isinstance(fact, facts.AssignmentChanged):
            leader = self._leaders.get(fact.partition, -1)
            if leader not in (-1, *fact.replicas) and len(_targets_of_reassignments(self._stored, fact.partition)) > 1:
                self._dropped[fact.partition] = leader
        else:
            return
        if fact.partition in self._dropped and (state := self._stored.partitions.get(fact.partition)):
            self._taint(self._stored.names([self._dropped[fact.partition]]), fact.partition)
            self._taint(self._stored.names(state.isr), fact.partition, only=["partition-led"])


class RemovedButAdmitted(Signature):
    """A leader that is shutting down has admitted a replica to the ISR after a reassignment has removed it."""

    invariants = ("partition-led", "isr-complete", "committed-reads")

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._stopping = StoppingServers()
        self._isrs: dict[str, list[str]] = {}
        self._admitted: dict[str, set[str]] = {}  # by partition

    def note(self, fact: facts.Fact) -> None:
        self._stopping.note(fact)
        if isinstance(fact, facts.PartitionState) and not self._stored.script.is_kraft:
            isr = self._stored.names(fact.isr)
            before, self._isrs[fact.partition] = self._isrs.get(fact.partition, isr), isr
            admitted = self._admitted[fact.partition] = self._admitted.get(fact.partition, set()).intersection(isr)
            if self._stored.script.name_of(fact.leader) in self._stopping.names:
                admitted.update({*isr} - {*before, *self._stored.assignments.get(fact.partition, [])})
            self._taint_only(admitted, fact.partition)


class RevivedReplica(Signature):
    """A broker has deleted a replica, and has then taken a role in a leader epoch from before the deletion."""

    invariants = ("only-assigned-replicas", "leader-epochs-fenced", *OF_LACK)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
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
            if is_older:
                self._taint([fact.node], fact.partition)
                self._taint(self._brokers(), fact.partition, only=OF_LACK)  # they lack what that replica accepts

    def confirms(self, invariant: str, breach: Breach) -> bool:
        if invariant not in OF_LACK or invariant == "no-committed-rewrite":  # its new log begins at offset 0
            return (breach.node, breach.partition) in self._revived
        logs = (self._stored.logs[each] for each in self._revived if each[1] == breach.partition)
        return any(log.contents[breach.content] for log in logs)


class MissedVacancy(Signature):
    """/controller was deleted while its holder was still taking over, and that broker has only resigned."""

    invariants = ("one-controller",)
    codes = (recovery.NO_CONTROLLER,)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._name_of = stored.script.name_of
        self._taking_over = self._interrupted = ""

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.ControllerElected):
            self._taking_over, self._interrupted = self._name_of(fact.broker), ""
            self._cure()
        elif isinstance(fact, looks.Clue) and fact.name == "controller ready" and fact.node == self._taking_over:
            self._taking_over = ""
        elif isinstance(fact, facts.ControllerVacated):
            self._interrupted = self._taking_over
        elif isinstance(fact, facts.ControllerResigned) and fact.node == self._interrupted:
            self._taint(self._brokers())  # the breach names any broker


class KeptRequestBatch(OwnException):
    """A controller was deposed while it changed the state of a replica, and such a change has now failed on the
    requests that were left over."""

    invariants = ("partition-led", "isr-recovers", "only-assigned-replicas", "no-programming-error")

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._interrupted: set[str] = set()
        self._epochs: dict[str, dict[str, int]] = {}  # of the roles of each process, by broker and partition

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.ProcessStarted):
            self._interrupted.discard(fact.node)
            self._epochs.pop(fact.node, None)
        elif isinstance(fact, facts.Role):
            self._epochs.setdefault(fact.node, {})[fact.partition] = fact.leader_epoch
        elif isinstance(fact, looks.ErrorLogged):
            if "Controller moved to another broker when moving some replicas" in fact.message:
                self._interrupted.add(fact.node)
            if self._is_of_bug(fact):
                for partition, replicas in self._stored.assignments.items():  # the error names no replica
                    self._taint(replicas, partition, only=["partition-led", "isr-recovers"])
                    self._taint(self._brokers(), partition, only=["only-assigned-replicas"])
        super().note(fact)

    def _is_of_bug(self, error: looks.ErrorLogged) -> bool:
        return error.node in self._interrupted and "batch is not empty" in error.exception

    def confirms(self, invariant: str, breach: Breach) -> bool:
        """A request that was never sent leaves a removed replica in place, or a replica without its present role."""
        state = self._stored.partitions.get(breach.partition)
        if invariant == "only-assigned-replicas" or state is None:
            return super().confirms(invariant, breach)
        untold = self._stored.leader_of(breach.partition) if invariant == "partition-led" else breach.node
        is_gone = untold not in self._stored.awake
        return is_gone or self._epochs.get(untold, {}).get(breach.partition) != state.leader_epoch


class VanishedRegistration(OwnException):
    """The old registration of a starting broker has ended, and the broker has read the owner of the missing znode."""

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._name_of = stored.script.name_of
        self._unregistered: set[str] = set()  # during the present process

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.ProcessStarted):
            self._unregistered.discard(fact.node)
        elif isinstance(fact, facts.BrokerUnregistered):
            self._unregistered.add(self._name_of(fact.broker))
        super().note(fact)

    def _is_of_bug(self, error: looks.ErrorLogged) -> bool:
        return error.node in self._unregistered and "Stat.getEphemeralOwner()" in error.exception
