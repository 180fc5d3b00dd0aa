"""What the handlers of faults share: the time, the actions that are due, and the notes of the play."""

import heapq
import itertools
import math
from collections.abc import Callable
from dataclasses import dataclass, field

from fencepost_player.facts import Row
from fencepost_player.machines.contract import Clock
from fencepost_player.progress import Progress

# The program has checked that the outcome survives moving a step by this many seconds.
LATE = 1.0

Action = Callable[[], object]


@dataclass(frozen=True)
class Deviation:
    """The play has departed from the script."""

    code: str  # for programs
    what: str
    cure: str


@dataclass
class Effect:
    """What a step has changed. The handler of a step that has changed nothing returns None instead."""

    who: list[str] = field(default_factory=list)
    sources: list[str] = field(default_factory=list)
    to: list[str] = field(default_factory=list)
    has_arrived: Callable[[], bool] = lambda: True  # a request has its effect only when a server takes it


class Agenda:
    """Times are seconds from the scenario's 0."""

    def __init__(self, clock: Clock, zero: float, latest: float, progress: Progress) -> None:
        """`zero` is in wall-clock seconds. Nothing is planned after `latest`."""
        self.zero, self._latest = zero, latest
        self.rows: list[Row] = []  # of a recording's "faults"
        self.deviations: list[Deviation] = []
        self.story: list[Row] = []  # lines of the timeline that the recording cannot give
        self.performed = 0  # planned actions
        self.last_due = 0.0  # of those actions
        self._clock, self._progress = clock, progress
        self._heap: list[tuple[float, int, str, Action]] = []
        self._order = itertools.count()

    def now(self) -> float:
        return self._clock.time() - self.zero

    def planned(self) -> int:
        return len(self._heap)

    def next_due(self) -> float:
        return self._heap[0][0] if self._heap else math.inf

    def plan(self, due: float, text: str, action: Action) -> None:
        if due <= self._latest:
            heapq.heappush(self._heap, (due, next(self._order), text, action))

    def hasten(self) -> None:
        """Makes every planned action due now, in its order. Each fault that has a length therefore ends."""
        self._heap = [(self.now(), next(self._order), text, action) for _, _, text, action in sorted(self._heap)]

    def perform_next(self) -> None:
        due, _, text, action = heapq.heappop(self._heap)
        self.performed, self.last_due = self.performed + 1, max(due, self.last_due)
        self.perform(due, text, action)

    def perform(self, due: float, text: str, action: Action) -> None:
        """An action without a text announces itself, if it has anything to do."""
        if text:
            if (delay := self.now() - due) > LATE:
                self.deviate("late-step", f'"{text}" was due at {due:.1f} s and came {delay:.1f} s late')
            self._progress.event(self.now(), text)
        action()

    def note(self, row: Row, t: float) -> Row:
        """Returns the stored row, to which the end of the fault can still be added."""
        self.rows.append({"t": max(round(t, 3), 0), **row})
        return self.rows[-1]

    def tell(self, who: str, what: str, t: float | None = None) -> None:
        self.story.append({"at_ms": round((self.now() if t is None else t) * 1000), "who": who, "what": what})

    def end_of(self, for_ms: int) -> float | None:
        """The member "until" of a fault that begins now. None: the fault outlasts the play."""
        end = round(self.now() + for_ms / 1000, 3)
        return end if end <= self._latest else None

    def deviate(self, code: str, what: str, cure: str = "change the faults or the end") -> None:
        self.deviations.append(Deviation(code, what, cure))
