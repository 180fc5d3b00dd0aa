"""Conducts one play of a search, and makes the result that kafka/search/searched_play.cpp reads."""

import math
import re
from collections.abc import Callable
from pathlib import Path

from fencepost_player.application.ending import lacks_result
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.errors import RehearsalError
from fencepost_player.facts import Fact, NodeFact, Row
from fencepost_player.inspection.findings_file import sentence_of
from fencepost_player.inspection.inspection import Inspection
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.judge import Judge
from fencepost_player.invariants.log_facts import ProgrammingErrorLogged
from fencepost_player.invariants.looks import ApplicationEnded, ClientFailed, ErrorLogged
from fencepost_player.invariants.outcomes import OF_APPLICATION
from fencepost_player.invariants.transaction_calls import ProducerDiscarded
from fencepost_player.machines.virtual.machine import VirtualMachine
from fencepost_player.player import Player
from fencepost_player.progress import Progress
from fencepost_player.script import Script, Search
from fencepost_player.search.application_faults import ApplicationEpisodes
from fencepost_player.search.episodes import Episodes
from fencepost_player.search.known_bugs import SIGNATURES, KnownBugs
from fencepost_player.search.rare_places import RarePlaces, draws_places
from fencepost_player.search.signature import OF_DEATH

# The budgets count thread switches, so that a play ends alike on every machine.
_SWITCHES_PER_SECOND = 1_500  # of the time for drawing; no episode begins after their sum
_SWITCHES_WITHOUT_RECOVERY = 1_000_000
_MOST_FAULTS = 850  # before the last episode; a scenario may have 1,000
_LAST_WAIT = 35  # seconds after the last action, if a fault lasts for ever
_AFTERMATH = 10  # seconds without a drawn fault, after the scenario's own faults
_AFTER_UPGRADE = 30  # seconds in which episodes still begin
_EXCEPTION = re.compile(r"\w+(?:Exception|Error)\b")
_GIVING_UP = (*OF_DEATH, "clients-survive", OF_APPLICATION)


class SearchedPlay:
    _episodes_class = Episodes

    def __init__(self, script: Script, search: Search, seed: int) -> None:
        self._script, self._search, self._seed = script, search, seed
        self._judge = Judge(script)
        self._known_bugs = KnownBugs(self._judge.stored)
        self._episodes: Episodes | None = None
        self._new_facts: list[Fact] = []
        self._ending: Row = {}
        self._passed_bug = ""  # the first known bug after which the play has gone on
        self._judged: set[str] = set()
        self._zero: float | None = None
        self._now = self._last_count = self._last_activity = 0.0
        self._draws_until: float | None = None  # None: the scenario's own faults go on
        self._until_ms: int | None = None  # of the saved scenario, once only an application's result is awaited
        self._switches = self._switches_at_recovery = self._recovered_episodes = 0

    def run(self, cluster: Cluster, machine: VirtualMachine, logs: Path) -> None:
        inspection = Inspection(cluster, logs, self._judge, self._after_look)
        places = self._places_of(cluster, machine)
        cluster.boot()
        player = Player(cluster, Progress(math.inf))
        self._zero = player.zero
        episodes = self._episodes_class(cluster, player, self._judge.stored, self._search, self._seed, places)
        self._episodes = episodes

        def is_over() -> bool:
            self._now = max(player.agenda.now(), 0)
            if self._ending or inspection.recovery.has_failed or self._judge.has_broken_metadata():
                return True
            self._check_budget(machine, inspection.recovery.has_recovered)
            return self._until_ms is None and not self._goes_on(cluster, player, episodes, inspection)

        inspection.play_steps(player, is_over)
        self._conclude(player, inspection, is_over)
        if self._now >= self._script.until:
            raise RehearsalError("the cluster did not come to rest")
        if names := self._judge.producers.unacknowledged():
            raise RehearsalError(f"no record of {names[0]} was acknowledged, so the play has not tested its writes")

    def _places_of(self, cluster: Cluster, machine: VirtualMachine) -> RarePlaces | None:
        """The search of a user's program looks for that program's mistakes."""
        may_have = self._search.draws_for_ms and self._search.failures > 1 and not self._script.needs_application
        return RarePlaces(cluster, machine, self._seed) if may_have and draws_places(self._seed) else None

    def _conclude(self, player: Player, inspection: Inspection, is_over: Callable[[], bool]) -> None:
        """Follows the last episode. Each recovery has been judged by then."""

    def cut_off(self, error: Exception) -> None:
        """A breach before the error still counts. The reason names no file, because the search keeps no logs."""
        reason = str(error) if isinstance(error, RehearsalError) else f"the player failed with {error!r}"
        lines = [re.sub(r"; see .*", "", line) for line in reason.splitlines()[:2]]
        self._ending = self._ending or {"cut_off": ": ".join(lines)[:400]}

    def result(self) -> Row:
        episodes, end_ms = self._episodes, math.ceil(max(self._now, self._time_of_last_look()) * 1000)
        return {
            "episodes": episodes.count if episodes and "cut_off" not in self._ending else self._recovered_episodes,
            "switches": self._switches,
            "end_ms": end_ms,
            "until_ms": self._until_ms or self._until_after(end_ms / 1000),
            "faults": episodes.faults if episodes else [],
            "topics": {
                each.name: {"partitions": each.assignment} for each in (episodes.draw.new_topics if episodes else [])
            },
            "invariants": self._judge.findings.states,
            **(self._ending or {"known": self._passed_bug}),
        }

    def _until_after(self, end: float) -> int:
        """A producer closes after its last record, which must not happen before `end`. Each client must start."""
        end = max([end, *(each.start_ms / 1000 for each in self._script.clients)])
        return math.ceil(end + max((each.interval_us for each in self._script.producers), default=0) / 1e6 + 1) * 1000

    def _time_of_last_look(self) -> float:
        return 0 if self._zero is None else self._judge.findings.now - self._zero

    def _check_budget(self, machine: VirtualMachine, has_recovered: bool) -> None:
        if self._now >= self._last_count + 1:
            self._last_count, self._switches = self._now, machine.thread_switches()
        if has_recovered:
            self._switches_at_recovery = self._switches
        if self._switches - self._switches_at_recovery > _SWITCHES_WITHOUT_RECOVERY:
            raise RehearsalError(
                f"its threads switched {_SWITCHES_WITHOUT_RECOVERY:,} times without a recovery, so a node spins or the "
                "load is too high"
            )

    def _goes_on(self, cluster: Cluster, player: Player, episodes: Episodes, inspection: Inspection) -> bool:
        new, self._new_facts, watch = self._new_facts, [], inspection.recovery
        if math.isfinite(player.agenda.next_due()) or watch.is_waiting or player.faults.operator.is_busy:
            self._last_activity = self._now
        is_stuck = self._now > self._last_activity + _LAST_WAIT
        if self._draws_until is None:
            if self._awaits_own_faults(player, watch.has_recovered or is_stuck):
                return True
            if not self._search.draws_for_ms:
                return False
            self._draws_until, self._last_activity = self._now + self._search.draws_for_ms / 1000, self._now
            episodes.end_own_faults()
            return True
        upgrades = player.faults.upgrades
        if self._script.upgrades and upgrades.restarted and not upgrades.is_under_way:
            self._draws_until = min(self._draws_until, upgrades.last_action + _AFTER_UPGRADE)
        has_exited = cluster.application.has_exited
        if has_exited:
            episodes.end()
        episodes.advance(new)
        if watch.has_recovered and not episodes.is_under_way:
            self._recovered_episodes, self._last_activity = episodes.count, self._now
            is_spent = self._has_spent_switches() or len(episodes.faults) + len(self._script.steps) > _MOST_FAULTS
            if has_exited or (episodes.count > 0 and (self._now >= self._draws_until or is_spent)):
                episodes.end()
                return upgrades.is_under_way
            episodes.begin()
            episodes.advance([])
        elif is_stuck and not episodes.is_under_way:
            raise RehearsalError("a fault lasts for ever, so the cluster cannot recover")
        return True

    def _has_spent_switches(self) -> bool:
        return self._switches > _SWITCHES_PER_SECOND * self._search.draws_for_ms // 1000

    def _has_aftermath(self) -> bool:
        """The scenario's own faults can do their harm after the recovery, but its end can be far away."""
        return bool(self._script.steps) or not self._search.draws_for_ms

    def _awaits_own_faults(self, player: Player, is_at_rest: bool) -> bool:
        has_ended, draws = self._now >= self._search.own_end_ms / 1000, bool(self._search.draws_for_ms)
        if player.faults.upgrades.is_under_way and (not draws or player.planned_steps == 0):
            return not (draws or has_ended)
        if player.planned_steps > 0 or (player.has_armed_trigger() and not has_ended):
            return True
        is_impaired = self._judge.stored.is_impaired() and not player.is_busy()
        if not (is_at_rest or (has_ended and is_impaired)):
            return True
        return self._has_aftermath() and not has_ended and self._now < self._last_activity + _AFTERMATH

    def _after_look(self, new: list[Fact]) -> None:
        self._new_facts += new
        self._known_bugs.note(new)
        self._pass_over_known_bugs()
        breaches = {name: each for name, each in self._judge.findings.breaches.items() if name not in self._judged}
        if self._ending or not breaches:
            return
        self._judged.update(breaches)
        bugs = {name: self._known_bugs.cause_of(name, breach) for name, breach in breaches.items()}
        wanted = [name for name, bug in bugs.items() if bug is None and self._search.goal in ("", name)]
        if wanted:
            self._ending = {"breach": {**self._row_of(wanted[0], breaches[wanted[0]], new), "broken": wanted}}
        elif bug := next(filter(None, bugs.values()), None):
            self._ending = {"known": bug}

    def _pass_over_known_bugs(self) -> None:
        """A bug among the scenario's own faults ends the play anyway, because every later episode would follow it."""
        if self._draws_until is None and self._search.draws_for_ms:
            return
        for name, breach in [*self._judge.findings.of_look]:
            if (bug := self._known_bugs.cause_of(name, breach)) and SIGNATURES[bug].goes_on:
                self._judge.findings.withdraw(name, breach)
                self._passed_bug = self._passed_bug or bug

    def _row_of(self, invariant: str, breach: Breach, look: list[Fact]) -> Row:
        """Faults cause many harmless errors, so the first error of a node is quoted only for want of a better cause."""
        own = [each for each in look if isinstance(each, NodeFact) and each.node == breach.node]
        fatal = next(
            (each.exception for each in own if isinstance(each, ErrorLogged) and each.is_fatal and each.exception), ""
        )
        sentence = breach.what
        if fatal:
            sentence += f": {fatal}"
        elif not breach.log and breach.error is not None and (breach.error.exception or invariant in _GIVING_UP):
            sentence = sentence_of(breach, breach.t if self._zero is None else self._zero)
        return {
            "invariant": invariant,
            "what": sentence,
            "exception": exception_of(breach, own) if invariant in _GIVING_UP else "",
            "episode": self._episodes.count if self._episodes else 0,
        }


class _PlayWithApplication(SearchedPlay):
    _episodes_class = ApplicationEpisodes

    def _has_spent_switches(self) -> bool:
        """The application's own work must not prevent the faults."""
        return False

    def _has_aftermath(self) -> bool:
        return False

    def _awaits_own_faults(self, player: Player, is_at_rest: bool) -> bool:
        """If nothing is drawn, `_conclude` plays the scenario's faults."""
        return bool(self._search.draws_for_ms) and super()._awaits_own_faults(player, is_at_rest)

    def _conclude(self, player: Player, inspection: Inspection, is_over: Callable[[], bool]) -> None:
        """Ends the play as a test of the saved scenario does, so that a check starts at the same moment."""
        if self._ending or self._judge.findings.breaches:
            return
        if not self._search.draws_for_ms:
            self._until_ms = self._search.own_end_ms
        elif self._script.producers:  # an open transaction has chosen its last record already
            spans = (p.transactions.records * p.interval_us for p in self._script.producers if p.is_transactional)
            self._until_ms = self._until_after(self._now + max(spans, default=0) / 1e6)
        else:
            self._until_ms = math.ceil(self._now) * 1000
        inspection.stop_producers(self._until_ms)
        end = inspection.play_on(player, (self._until_ms + self._script.settling_ms) / 1000, is_over)
        if not self._ending:
            inspection.complete(player, end, self._until_ms / 1000)
        for doubt in filter(lacks_result, player.agenda.deviations):
            raise RehearsalError(f"{doubt.what}; {doubt.cure}")


def searched_play(script: Script, search: Search, seed: int) -> SearchedPlay:
    return (_PlayWithApplication if script.needs_application else SearchedPlay)(script, search, seed)


def exception_of(breach: Breach, facts_of_node: list[NodeFact]) -> str:
    """The simple name of the root cause with which the node has given up in this look, or an empty text."""
    errors = [each for each in facts_of_node if isinstance(each, ErrorLogged) and each.is_fatal]
    errors += [breach.error] if breach.error else []
    with_exception = (ClientFailed, ProducerDiscarded, ApplicationEnded, ProgrammingErrorLogged)
    texts = [
        *(each.exception for each in facts_of_node if isinstance(each, with_exception)),
        *(each.exception for each in errors),
        *(each.message for each in errors),
    ]
    return next((names[-1] for names in map(_EXCEPTION.findall, texts) if names), "")
