"""What a documented bug may explain: its invariants, on the nodes and partitions that its steps have tainted.

A taint lasts from the bug's last step until its cure, and at most until the cluster next recovers. A bug whose flawed
state outlasts a recovery renews its taints."""

from collections.abc import Collection, Iterable
from typing import ClassVar, NamedTuple

from fencepost_player.facts import Fact
from fencepost_player.invariants import looks
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored

# kSuiteRows in kafka/verdict/kafka_suite.cpp has the same three lists.
# A process gives up.
OF_DEATH = ("no-fatal-fault", "nothing-impossible", "no-programming-error")
# A replica lacks a committed record.
OF_LACK = (
    "isr-complete",
    "eligible-replicas-complete",
    "acked-record-not-lost",
    "committed-reads",
    "no-committed-rewrite",
    "reads-match-log",
    "ack-names-offset",
    "harms-permitted",
)
# A log has a record twice.
OF_DUPLICATE = ("no-duplicate", "committed-order", "ack-names-offset", "harms-permitted")


class Taint(NamedTuple):
    invariant: str
    node: str
    partition: str  # empty: the breach concerns no partition


class Signature:
    """Follows the steps of one bug. KnownBugs compares each breach with the declarations and the taints."""

    invariants: ClassVar[tuple[str, ...]]
    codes: ClassVar[tuple[str, ...]] = ()  # if there are any, a breach must have one of them
    goes_on: ClassVar[bool] = False  # the signature explains every later consequence, so a play need not end

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self.taints: dict[Taint, float] = {}  # since when, in wall-clock seconds

    def note(self, fact: Fact) -> None:
        """`Stored` has all facts of the look already."""
        raise NotImplementedError

    def confirms(self, _invariant: str, _breach: Breach, /) -> bool:
        """A further condition, such as the record. A taint covers the breach, which belongs to the latest look."""
        return True

    def _taint(self, nodes: Iterable[str], partition: str = "", only: Collection[str] = ()) -> None:
        for node in nodes:
            for invariant in only or self.invariants:
                self.taints.setdefault(Taint(invariant, node, partition), self._stored.now)

    def _cure(self, node: str | None = None, partition: str | None = None) -> None:
        """None stands for every node, or every partition."""
        for taint in [
            each for each in self.taints if node in (None, each.node) and partition in (None, each.partition)
        ]:
            del self.taints[taint]

    def _taint_only(self, nodes: Iterable[str], partition: str) -> None:
        """Cures the partition's other nodes."""
        self._cure(partition=partition)
        self._taint(nodes, partition)

    def _brokers(self) -> list[str]:
        return [each.name for each in self._stored.script.servers if each.is_broker]


class OwnException(Signature):
    """A server logs the bug's exception, and may die of it. The exception can appear before it is called fatal."""

    invariants: ClassVar[tuple[str, ...]] = OF_DEATH

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._last_exceptions: dict[str, float] = {}  # the time of the look, by node
        self._own_exceptions: dict[str, float] = {}  # the same, if the bug's exception came first in that look

    def _is_of_bug(self, error: looks.ErrorLogged) -> bool:
        raise NotImplementedError

    def note(self, fact: Fact) -> None:
        if isinstance(fact, looks.ProcessStarted):
            self._cure(fact.node, partition="")
        elif isinstance(fact, looks.ErrorLogged) and fact.exception:
            if self._is_of_bug(fact):
                self._taint([fact.node], only=OF_DEATH if fact.is_fatal else ["no-programming-error"])
                if self._last_exceptions.get(fact.node) != self._stored.now:
                    self._own_exceptions[fact.node] = self._stored.now
            self._last_exceptions[fact.node] = self._stored.now

    def confirms(self, invariant: str, breach: Breach) -> bool:
        return invariant != "no-programming-error" or self._own_exceptions.get(breach.node) == breach.t


class StoppingServers:
    """The servers whose present process has received SIGTERM."""

    def __init__(self) -> None:
        self.names: set[str] = set()

    def note(self, fact: Fact) -> None:
        if isinstance(fact, looks.FaultStruck) and fact.what == "stop":
            self.names.update(fact.who)
        elif isinstance(fact, looks.ProcessStarted):
            self.names.discard(fact.node)
