"""A duty is something that a running node or client has to achieve after the faults."""

from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

_SHOWN = 4  # of the names in a sentence


class Duty(NamedTuple):
    invariant: str
    is_done: bool
    node: str
    complaint: str
    deadline: float  # seconds, which count while the duty is due and not done
    backlog: int = 0  # the records that are still to be copied; each new minimum restarts the deadline
    code: str = ""  # this and the partition are as in a Breach
    partition: str = ""
    obstacle: str = ""  # the lasting fault because of which the duty is not required


def _listed(names: Sequence[str]) -> str:
    shown = [*names[:_SHOWN], f"{len(names) - _SHOWN} more"] if len(names) > _SHOWN + 1 else names
    return f"{', '.join(shown[:-1])} and {shown[-1]}" if len(shown) > 1 else shown[0]


def sentences_about(waived: Sequence[Duty]) -> list[str]:
    """One for each obstacle. Kafka's own partitions come last."""
    sentences = []
    for obstacle in dict.fromkeys(each.obstacle for each in waived):
        duties = [each for each in waived if each.obstacle == obstacle]
        subjects = dict.fromkeys(each.partition or each.node for each in duties if each.partition or each.node)
        names = _listed(sorted(subjects, key=lambda name: name.startswith("__")))
        invariants = ", ".join(dict.fromkeys(each.invariant for each in duties))
        sentences.append(f"not checked because of {obstacle}: the recovery of {names} ({invariants})")
    return sentences


class DutyClock:
    """Measures for how long each duty has been open."""

    def __init__(self) -> None:
        self._open_since: dict[tuple[str, str], float] = {}
        self._deadlines: dict[str, float] = {}
        self._least_backlogs: dict[tuple[str, str], int] = {}
        self._start: float | None = None

    def overdue(self, now: float, duties: Sequence[Duty]) -> list[str]:
        """Returns the invariants whose time is up. The duties are all that are due at this time, in seconds."""
        undone = [duty for duty in duties if not duty.is_done]
        self._start = now if self._start is None else self._start
        self._open_since = {
            (duty.invariant, duty.node): self._open_since.get((duty.invariant, duty.node), now) for duty in undone
        }
        backlogs: Counter[tuple[str, str]] = Counter()
        for duty in undone:
            backlogs[duty.invariant, duty.node] += duty.backlog
        for key, backlog in backlogs.items():
            if backlog < self._least_backlogs.setdefault(key, backlog):
                self._least_backlogs[key], self._open_since[key], self._start = backlog, now, now
        for duty in undone:
            self._deadlines[duty.invariant] = max(duty.deadline, self._deadlines.get(duty.invariant, 0))
        # A cluster that never rests would restart the clocks for ever.
        is_restless = now - self._start >= 2 * sum(self._deadlines.values())
        late = (each for each in undone if now - self._open_since[each.invariant, each.node] >= each.deadline)
        return sorted({duty.invariant for duty in (undone if is_restless else late)})
