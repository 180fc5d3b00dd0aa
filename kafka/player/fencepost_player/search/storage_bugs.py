"""The signatures of the documented bugs of log directories."""

import re

from fencepost_player import facts
from fencepost_player.invariants import looks
from fencepost_player.invariants.directory_facts import DirectoriesImpaired, DirectoryListed
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored
from fencepost_player.search.signature import OwnException, Signature

_OF_MOVE = "NullPointerException kafka.server.ReplicaAlterLogDirsThread"
# The constructors of LogCleanerManager and ReplicaManager create these files in every directory that was live before.
_CHECKPOINT_FAILS = re.compile(r"FileSystemException: \S*/data(\d?)/(?:cleaner|replication)-offset-checkpoint: ")


class InterruptedMove(Signature):
    """A broker takes a partition from the thread that moves it, and the move's missing state is then read."""

    invariants = ("no-programming-error",)
    codes = (f"{_OF_MOVE}.reassignmentState", f"{_OF_MOVE}.updateReassignmentState")
    goes_on = True

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._moving: set[tuple[str, int]] = set()  # the brokers' directories that have a future replica

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, DirectoryListed):
            (self._moving.add if fact.futures else self._moving.discard)((fact.node, fact.directory))
        elif isinstance(fact, looks.ProcessStarted):
            self._cure(fact.node)
        self._taint(node for node, _ in self._moving)


class ForgottenEpochs(Signature):
    """A leader that moves to another directory forgets each epoch without a record, and refuses that epoch's leader."""

    invariants = ("isr-recovers",)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._futures: dict[tuple[str, int], list[str]] = {}  # by broker and directory
        self._moved_in: dict[str, int] = {}  # the leader epoch, by partition

    def note(self, fact: facts.Fact) -> None:
        stored = self._stored
        if isinstance(fact, DirectoryListed):
            moved = {*self._futures.get((fact.node, fact.directory), [])}.intersection(fact.replicas)
            self._futures[fact.node, fact.directory] = fact.futures
            for name, state in stored.partitions.items() if moved else ():
                if facts.name_in_kafka(name) in moved and stored.leads(fact.node, name):
                    self._moved_in[name] = state.leader_epoch
        if isinstance(fact, (DirectoryListed, facts.PartitionState)):
            for name in self._moved_in:
                self._taint((each for each in stored.assignments[name] if not stored.leads(each, name)), name)

    def confirms(self, _invariant: str, breach: Breach, /) -> bool:
        """A new epoch, or a record of the present one, gives the leader an epoch again."""
        stored, name = self._stored, breach.partition
        epoch, log = self._moved_in[name], stored.logs[stored.leader_of(name), name]
        return stored.partitions[name].leader_epoch == epoch and all(r.epoch < epoch for r in log.entries.values())


class DirectoryFailsInStart(OwnException):
    """A directory has failed after a starting broker had checked it, and the broker creates a checkpoint file there."""

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._impaired: dict[str, set[int]] = {}
        self._impaired_at_start: dict[str, set[int]] = {}  # of each broker that is still starting

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, DirectoriesImpaired):
            self._impaired[fact.node] = {*fact.directories}
            self._impaired_at_start.get(fact.node, set()).intersection_update(fact.directories)
        elif isinstance(fact, looks.ProcessStarted):
            self._impaired_at_start[fact.node] = {*self._impaired.get(fact.node, ())}
        elif isinstance(fact, facts.Started):
            self._impaired_at_start.pop(fact.node, None)
        super().note(fact)

    def _is_of_bug(self, error: looks.ErrorLogged) -> bool:
        found = _CHECKPOINT_FAILS.search(error.exception)
        if found is None or error.node not in self._impaired_at_start:
            return False
        return int(found[1] or 1) in self._impaired.get(error.node, set()) - self._impaired_at_start[error.node]
