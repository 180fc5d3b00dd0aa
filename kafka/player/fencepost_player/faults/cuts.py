"""Keeps track of overlapping cuts. A direction stays cut until every cut that covers it has ended or is healed."""

from collections.abc import Sequence

from fencepost_player.machines.real.network import Direction


def directions_of(sources: Sequence[str], destinations: Sequence[str], one_way: bool) -> set[Direction]:
    forward = {(a, b) for a in sources for b in destinations if a != b}
    return forward if one_way else forward | {(b, a) for a, b in forward}


class Cuts:
    def __init__(self) -> None:
        self._cuts: list[set[Direction]] = []

    def blocked(self) -> set[Direction]:
        return set().union(*self._cuts)

    def add(self, directions: set[Direction]) -> int:
        """Returns the number by which `end` knows the cut."""
        self._cuts.append(set(directions))
        return len(self._cuts) - 1

    def end(self, number: int) -> set[Direction]:
        """Returns the directions that open."""
        ended, self._cuts[number] = self._cuts[number], set()
        return ended - self.blocked()

    def heal(self, directions: set[Direction]) -> None:
        self._cuts = [cut - directions for cut in self._cuts]
