"""Chooses what a breach quotes from its node's log, and the moment at which to begin reading that log."""

import math
import re

from fencepost_player import facts
from fencepost_player.invariants.group_facts import CommitStored
from fencepost_player.invariants.looks import Began, ErrorLogged, FaultStruck, ProcessStarted

# A process that gives up can do so over any error.
_OF_GIVING_UP = ("no-fatal-fault", "nothing-impossible")
_INJECTED = re.compile(r"Input/output error|No space left on device \(simulated\)")  # as in the runtime's Disk.java
# These classes stand for the error codes of Kafka's protocol, which faults cause all the time.
_ROUTINE = re.compile(r"org\.apache\.kafka\.common\.errors\.(?!.*\b(?:java|scala)\.)")
_CASCADE = 1.0  # seconds; an error that follows another one this closely is taken for its consequence
_ECHO = 0.02  # seconds; Kafka may report an injected error again at once, without quoting it


def is_explained(exception: str) -> bool:
    """A fault has injected it, or it stands for an error code."""
    return bool(_INJECTED.search(exception) or _ROUTINE.match(exception))


class Hints:
    def __init__(self) -> None:
        self._unexplained: dict[str, ErrorLogged] = {}  # by node: the beginning of the last cascade of exceptions
        self._cascade_ends: dict[str, float] = {}
        self._injected_at: dict[str, float] = {}
        self._last_errors: dict[str, ErrorLogged] = {}  # of any kind; one with an exception leads its cascade
        self._doomed: set[str] = set()  # the nodes that have logged a fatal error, from which all later ones follow
        self._changed_at: dict[str, float] = {}  # by node, by partition and by deleted topic
        self._last_fault: float | None = None

    def note(self, t: float, fact: facts.Fact) -> None:
        if isinstance(fact, ErrorLogged) and fact.node not in self._doomed:
            self._note_error(fact)
        elif isinstance(fact, ProcessStarted):
            self._unexplained.pop(fact.node, None)
            self._last_errors.pop(fact.node, None)
            self._doomed.discard(fact.node)
        elif isinstance(fact, FaultStruck):
            self._last_fault = t
            self._changed_at |= dict.fromkeys([*fact.who, *fact.sources, *fact.to], t)
        elif isinstance(fact, facts.PartitionState):
            self._changed_at[fact.partition] = t
        elif isinstance(fact, facts.TopicDeleted):
            self._changed_at[fact.topic] = t
        elif isinstance(fact, CommitStored):
            self._changed_at[fact.log] = t
        elif isinstance(fact, Began):
            self._changed_at.clear()

    def forget_errors(self) -> None:
        """The cluster has recovered from them."""
        self._unexplained.clear()
        self._last_errors.clear()

    def has_exception(self, node: str) -> bool:
        return node in self._unexplained

    def error_for(self, invariant: str, node: str) -> ErrorLogged | None:
        """Of the node's latest process. Neither an injected error nor a routine message explains a wrong state."""
        if invariant in _OF_GIVING_UP:
            return self._last_errors.get(node)
        return self._unexplained.get(node)

    def onset_of(self, node: str, partition: str) -> float | None:
        """The last event that an overdue duty should have followed: a change of its partition, or a fault."""
        subjects = (node, partition, partition.rpartition("-")[0])
        changes = (self._changed_at[each] for each in subjects if each in self._changed_at)
        return max(changes, default=self._last_fault)

    def _note_error(self, error: ErrorLogged) -> None:
        node, last = error.node, self._last_errors.get(error.node)
        if last is None or error.t - last.t > _CASCADE or (error.exception and not last.exception):
            self._last_errors[node] = error
        if error.is_fatal and self._last_errors[node].exception:
            self._doomed.add(node)
        if _INJECTED.search(error.exception):
            self._injected_at[node] = error.t
        is_echo = error.t - self._injected_at.get(node, -math.inf) <= _ECHO
        if error.exception and (error.is_fatal or not (is_echo or is_explained(error.exception))):
            if node not in self._unexplained or error.t - self._cascade_ends[node] > _CASCADE:
                self._unexplained[node] = error
            self._cascade_ends[node] = error.t
