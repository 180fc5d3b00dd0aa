"""Says that each running KRaft server must have committed the registration of its current process (KIP-631, KIP-919).

Each process draws its own incarnation id. An id that was committed before a process started belongs to an earlier one.
"""

from collections import defaultdict
from collections.abc import Iterator

from fencepost_player.facts import Fact, FeatureChanged, IncarnationChanged
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.looks import ProcessStarted
from fencepost_player.invariants.stored import Stored

KRAFT_NAMES = ["registrations-current"]
(NAME,) = KRAFT_NAMES
_FIRST_WITH_CONTROLLERS = 15  # the level of metadata.version 3.7-IV0
_LONGEST_BACKOFF = 123.0  # seconds; ControllerRegistrationManager waits for up to 120 s and 2% between two attempts


class RegistrationCheck:
    def __init__(self, stored: Stored) -> None:
        self._stored, self._script = stored, stored.script
        self._incarnations: dict[tuple[str, str], str] = {}  # the committed ones, by node and role
        self._known: defaultdict[str, set[str]] = defaultdict(set)  # all so far, by node
        self._former: set[str] = set()
        self._level = 0

    def check(self, facts: list[Fact]) -> None:
        for fact in facts:
            if isinstance(fact, IncarnationChanged):
                node = self._script.name_of(fact.node_id)
                self._incarnations[node, fact.role] = fact.incarnation
                self._known[node].add(fact.incarnation)
            elif isinstance(fact, FeatureChanged) and fact.name == "metadata.version":
                self._level = fact.level
        for fact in (each for each in facts if isinstance(each, ProcessStarted)):
            self._former |= self._known[fact.node]

    def duties(self) -> Iterator[Duty]:
        """The quorum has a leader. A broker without any registration breaks fencing-follows-life instead."""
        deadline = deadlines.for_brokers(self._script)
        for server in (each for each in self._script.servers if each.name in self._stored.awake):
            if self._incarnations.get((server.name, "broker")):
                yield self._duty(server.name, "broker", deadline)
            if server.is_controller and self._level >= _FIRST_WITH_CONTROLLERS:
                yield self._duty(server.name, "controller", deadline + _LONGEST_BACKOFF)

    def _duty(self, node: str, role: str, deadline: float) -> Duty:
        incarnation = self._incarnations.get((node, role), "")
        problem = f"its registration as a {role} is that of an earlier process" if incarnation else "is not registered"
        is_done = bool(incarnation) and incarnation not in self._former
        return Duty(NAME, is_done, node, f"{node} runs, but {problem}", deadline, code=role)
