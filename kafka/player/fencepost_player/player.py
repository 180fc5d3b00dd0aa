"""Plays the steps of a script on a cluster that has booted, and notes what was really done and when."""

import math
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.error_names import error_name
from fencepost_player.facts import ControllerElected, Halted, LeaderChange, PartitionState, Row, Stopped, Timed
from fencepost_player.faults.agenda import LATE, Agenda, Effect
from fencepost_player.faults.table import Faults
from fencepost_player.faults.triggers import Trigger
from fencepost_player.progress import Progress
from fencepost_player.script import OFFSETS_TOPIC, ZOOKEEPER, Step, split_partition

_LEAD = 0.1  # lets the clients learn the time of 0 before it has come
# An inspection looks after every write. Under a lasting load it looks twice per interval, which is in seconds.
_LOOK_INTERVAL, _LOOKS_IN_BURST = 0.04, 600


@dataclass
class Play:
    """What the logs do not tell. `zero` is in wall-clock seconds; the other times count from it."""

    zero: float
    end: float = 0
    faults: list[Row] = field(default_factory=list)  # rows of a recording's "faults"
    stops: list[Row] = field(default_factory=list)  # processes that stopped or halted, in wall-clock seconds
    deviations: list[str] = field(default_factory=list)  # how the play departed from the script
    virtual: dict[str, object] | None = None  # the seed, the JDK and the fingerprint of a play on a virtual clock


@dataclass(frozen=True)
class Strike:
    """A step has changed something, or has reached a server."""

    at_ms: int
    controller: str | None  # just before the step
    effect: Effect


class Player:
    def __init__(self, cluster: Cluster, progress: Progress) -> None:
        self._cluster, self._progress = cluster, progress
        self._script, self._servers, self._state = cluster.script, cluster.servers, cluster.state
        self._clock = cluster.machine.clock
        self.zero = round(self._clock.time() + _LEAD, 3)
        self._last_step = math.inf
        if not self._script.aftermath_ms:
            self.end_steps_at(self._script.until)
        # An inspection goes on after "until" and counts the harms of that time, so each fault must end when it is due.
        self._is_inspected = cluster.observer.on_poll is not None
        self.agenda = Agenda(self._clock, self.zero, math.inf if self._is_inspected else self._last_step, progress)
        self.faults = Faults(cluster, self.agenda)
        self._triggers = [Trigger(step) for step in self._script.steps if step.at_ms is None]
        self.planned_steps = 0
        self._facts_seen = 0
        self._strikes: dict[int, list[Strike]] = {}  # by id of the step
        self.after_look: Callable[[], float] = lambda: math.inf  # returns the latest time of the next look
        self.after_triggers: Callable[[], None] = lambda: None  # may plan steps for this instant, as a trigger does
        self._looks_paid = 0.0  # the time at which the looks so far would have been due

    def end_steps_at(self, until: float) -> None:
        self._last_step = until + _LEAD  # a fault that began a little late still ends

    def strikes(self) -> list[Strike | None]:
        """The first of each step. None: the step never had an effect."""
        tries = (self._strikes.get(id(step), []) for step in self._script.steps)
        return [next((strike for strike in each if strike.effect.has_arrived()), None) for each in tries]

    def take_strike(self, step: Step) -> Strike | None:
        """Of a step that is not in the script. None: the step has had no effect."""
        return next(iter(self._strikes.pop(id(step), [])), None)

    def plan(self, step: Step, due: float) -> None:
        self.planned_steps += 1
        self.agenda.plan(due, step.text, partial(self._apply, step))

    def awaits_first_trigger(self) -> bool:
        return any(trigger.fired == 0 for trigger in self._triggers)

    def has_armed_trigger(self) -> bool:
        return any(trigger.fired < trigger.step.times for trigger in self._triggers)

    def is_busy(self) -> bool:
        """Whether a fault awaits its end, a server shuts down, or the operator waits. Later steps do not count."""
        is_stopping = any(map(self._servers.is_stopping, self._script.processes))
        is_operating = self.faults.operator.is_busy or self.faults.upgrades.is_busy
        return self.agenda.planned() > self.planned_steps or is_stopping or is_operating

    def run(self) -> Play:
        """Returns when the scenario has ended and all processes are killed."""
        return self.finish(self.play_steps(lambda: False))

    def play_steps(self, ends_early: Callable[[], bool]) -> float:
        """Returns the time at which the play has ended. The cluster still runs."""
        self._cluster.clients.begin(self.zero)
        self._cluster.application.begin(self.agenda)
        if self._script.delays_threads:
            self._cluster.machine.delay_threads()
        for step in self._script.steps:
            if step.place is not None:
                self.faults.places.watch(step)
            elif step.at_ms is not None and step.at_ms / 1000 <= self._last_step:
                self.plan(step, step.at_ms / 1000 if step.at_us is None else step.at_us / 1e6)
        return self.play_on(math.inf if self._script.aftermath_ms else self._script.end, ends_early)

    def play_on(self, until: float, ends_early: Callable[[], bool]) -> float:
        while (now := self.agenda.now()) < until:
            self._observe()
            next_look = self.after_look()
            while self.agenda.next_due() <= self.agenda.now():
                self.agenda.perform_next()
            self.faults.places.release_threads()
            if ends_early():
                return max(now, 0)
            self._progress.tick(max(now, 0))
            self._await_change(min(until, next_look, self.agenda.next_due()))
        return until

    def _await_change(self, latest: float) -> None:
        before = self.agenda.now()
        is_urgent = any(each.fired < each.step.times and not each.step.place for each in self._triggers)
        if self._cluster.machine.has_arrivals():  # a step has let time pass
            latest = before
        if self._is_inspected:
            if self._looks_paid < before + _LOOKS_IN_BURST * _LOOK_INTERVAL:
                self._looks_paid = max(self._looks_paid, before) + _LOOK_INTERVAL
                is_urgent = True
            else:
                latest = min(latest, before + _LOOK_INTERVAL)
        self._clock.await_change(max(latest - before, 0), is_urgent)
        stall = self.agenda.now() - before
        if stall > LATE and not self._cluster.machine.is_virtual:
            self.agenda.deviate("stalled-machine", f"this machine stalled for {stall:.1f} s at {before:.1f} s")

    def _observe(self) -> None:
        places = self.faults.places
        places.before_look()
        self._cluster.observer.poll()
        places.after_look()
        facts = self._cluster.observer.facts[self._facts_seen :]
        self._facts_seen += len(facts)
        for fact in facts:
            self._show(fact)
        for trigger in self._triggers:
            is_first = trigger.fired == 0
            arrivals = places.arrivals(trigger.step) if trigger.step.place else 0
            firings = trigger.firings(facts, self._state, self.zero, self.agenda.now(), arrivals)
            if is_first and firings and min(firings) > self._last_step:
                self.agenda.deviate("late-trigger", f'"{trigger.step.text}" became due only after "until"')
            for due in (each for each in firings if each <= self._last_step):
                self.plan(trigger.step, due)
        self.after_triggers()
        self.faults.processes.plan_postponed_starts()
        for disk in self._servers.disks.values():
            disk.write_back(self.agenda.now())

    def _show(self, timed: Timed) -> None:
        t, fact, name_of = timed.t - self.zero, timed.fact, self._script.name_of
        if t >= 0 and isinstance(fact, PartitionState):
            # The default 50 partitions of commits would bury the other lines.
            if fact.partition.startswith(OFFSETS_TOPIC + "-"):
                return
            isr = " ".join(map(name_of, fact.isr)) or "empty"
            self._progress.event(t, f"  {fact.partition}: leader {name_of(fact.leader)}, isr {isr}")
            if split_partition(fact.partition)[0] not in {each.name for each in self._script.topics}:
                writer = self._state.controller if self._script.is_kraft else ZOOKEEPER
                self.agenda.tell(writer or "", f"{fact.partition} leader {name_of(fact.leader)} · isr {isr}", t)
        elif t >= 0 and isinstance(fact, (ControllerElected, LeaderChange)):
            controller = fact.leader if isinstance(fact, LeaderChange) else fact.broker
            self._progress.event(t, f"  {name_of(controller)} is the controller")

    def _apply(self, step: Step) -> None:
        self.planned_steps -= 1
        at_ms, controller = round(self.agenda.now() * 1000), self._state.controller
        if (effect := self.faults.apply(step)) is None:
            return
        self._strikes.setdefault(id(step), []).append(Strike(at_ms, controller, effect))
        self._cluster.application.note_step(step, effect)

    def finish(self, until: float) -> Play:
        """Kills the servers and the scenario's clients."""
        agenda, observer = self.agenda, self._cluster.observer
        if self._cluster.clients.have_failed():
            agenda.deviate("clients-failed", "the process of the clients failed")
        self._cluster.clients.end()
        self._servers.pause(self._script.processes)  # so that no server sees another one die
        observer.poll()
        self._servers.crash(self._script.processes)
        for name in self._script.processes:
            self._servers.repair_disk(name)
        self._progress.clear()
        self.faults.operator.finish()
        for request in self.faults.operator.requests:
            if request.error_code:
                self._progress.say(f'Kafka answered "{request.text}" with {error_name(request.error_code)}')
        for step in (each.step for each in self._triggers if each.fired == 0):
            if step.place is None:
                agenda.deviate("never-triggered", f'"{step.text}" was never triggered')
            else:
                agenda.deviate(
                    "never-reached", step.place.absence(), "name another place, or add the fault that leads there"
                )
        self.faults.places.finish()
        self.faults.processes.finish()
        # Kafka may exit by itself, and the model does so too. A signal comes from elsewhere.
        for ended in (each for each in observer.exits if each.code < 0 and not (each.was_told_to or each.has_halted)):
            agenda.deviate("outside-signal", f"signal {-ended.code} from outside the rehearsal ended {ended.name}")
        for row in (each for each in agenda.rows if self._is_inspected and (each.get("until") or 0) > until + _LEAD):
            row["until"] = None
        return Play(
            self.zero,
            until,
            faults=sorted((row for row in agenda.rows if row["t"] <= until), key=lambda row: row["t"]),
            stops=[each.row() for each in observer.facts if isinstance(each.fact, (Stopped, Halted))],
            deviations=[each.what for each in agenda.deviations],
        )
