"""Faults that overlap on one node. The rules are those of the simulator (sim/kernel/holds.h)."""

from dataclasses import dataclass

KILLING = ("crash", "power_loss", "wipe")


@dataclass(eq=False)
class Hold:
    """One fault keeps these nodes down or paused. `hit` has the nodes whose processes the fault itself has changed."""

    kind: str
    nodes: list[str]
    hit: list[str]


class Holds:
    def __init__(self) -> None:
        self._holds: dict[str, list[Hold]] = {}
        self._overdue: set[str] = set()  # these nodes would have started by now, but for their holds

    def add(self, hold: Hold, has_end: bool) -> None:
        for name in hold.nodes:
            holds = self._holds.setdefault(name, [])
            # Replacing the disk of a node that is down does not postpone the node's return.
            if hold.kind != "wipe" or has_end or (name in hold.hit and not holds):
                holds.append(hold)

    def note(self, what: str, hit: list[str]) -> None:
        """A start ends every hold. A pause also ends with a resume, and with its process."""
        for name in hit:
            if what == "start":
                self._holds[name] = []
                self._overdue.discard(name)
            elif what in (*KILLING, "resume"):
                self._holds[name] = [hold for hold in self._holds.get(name, []) if hold.kind != "pause"]

    def kinds_on(self, name: str) -> set[str]:
        return {hold.kind for hold in self._holds.get(name, [])}

    def may_start(self, name: str) -> bool:
        """Returns False, and leaves the start to the last hold, if a fault keeps the node down."""
        if self.kinds_on(name) <= {"pause"}:
            return True
        self._overdue.add(name)
        return False

    def release(self, hold: Hold) -> list[str]:
        """Ends the fault, and returns the nodes that are to start or resume now."""
        for name in hold.nodes:
            self._holds[name] = [other for other in self._holds[name] if other is not hold]
        if hold.kind == "pause":
            return [name for name in hold.nodes if "pause" not in self.kinds_on(name)]
        return [name for name in hold.nodes if (name in hold.hit or name in self._overdue) and self.may_start(name)]
