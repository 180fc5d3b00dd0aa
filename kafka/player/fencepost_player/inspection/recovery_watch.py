"""Checks the recovery in the middle of a play, for the scenario's key "check_each_recovery".

Its questions to the servers are a part of the play. Their times must therefore depend only on the past, and never on a
step that is still to come. A saved scenario then repeats the search that drew its faults.
"""

from collections.abc import Callable

from fencepost_player.facts import Fact
from fencepost_player.inspection import survey
from fencepost_player.invariants import looks
from fencepost_player.invariants.duties import DutyClock
from fencepost_player.invariants.judge import Judge
from fencepost_player.player import Player

_CHECK_INTERVAL, _SURVEY_INTERVAL = 0.1, 0.7  # seconds, at least


class RecoveryWatch:
    def __init__(self, judge: Judge, questions: survey.Survey, look: Callable[[list[Fact]], None]) -> None:
        self.has_recovered = False  # since the last action of the player
        self.has_failed = False
        self._judge, self._survey, self._look = judge, questions, look
        self._clock: DutyClock | None = None  # None: no recovery is awaited
        self._actions_seen = 0
        self._next_check = self._next_survey = 0.0

    @property
    def is_waiting(self) -> bool:
        return self._clock is not None

    def check(self, player: Player) -> None:
        now = player.agenda.now()
        if player.agenda.performed != self._actions_seen:  # the judge learns of the action at the next look
            self._actions_seen, self.has_recovered = player.agenda.performed, False
            self.stop_waiting()
        elif now >= self._next_check and not (self.has_recovered or self._survey.is_running):
            self._next_check = now + _CHECK_INTERVAL
            if not player.is_busy() and self._can_recover():
                self._check_duties(now)

    def _can_recover(self) -> bool:
        judge = self._judge
        return not (judge.has_broken_metadata() or (judge.stored.is_impaired() and judge.obstacles.to_controller))

    def stop_waiting(self) -> None:
        if self._clock is not None:
            self._clock = None
            self._look([looks.RecoveryAwaited(None)])

    def _check_duties(self, now: float) -> None:
        if self._clock is None:
            self._clock = DutyClock()
            self._look([looks.RecoveryAwaited(round(now, 3))])
        duties = self._judge.duties()
        undone, overdue = {duty.invariant for duty in duties if not duty.is_done}, self._clock.overdue(now, duties)
        if overdue or not undone:
            self.has_recovered, self.has_failed = not undone, bool(overdue)
            self._look([looks.RecoveryEnded(overdue)])
            self.stop_waiting()
        elif undone & survey.INVARIANTS and now >= self._next_survey:
            self._survey.start()
            self._next_check, self._next_survey = now, now + _SURVEY_INTERVAL
