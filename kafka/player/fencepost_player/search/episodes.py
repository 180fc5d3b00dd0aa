"""Decides when the faults of a play strike, and restarts what a supervisor would restart.

This module affects the play only by adding steps for a later, whole millisecond, or for the place at which a thread has
just stopped. It must not even make the player look, or the saved scenario would not repeat the play.
"""

import math
import random
from dataclasses import replace

from fencepost_player import facts
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.invariants.looks import ClientFailed, Owns
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.transaction_calls import CommitCalled
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.player import Player
from fencepost_player.script import Search, Step, Target
from fencepost_player.search.drawn_faults import DRAWN, FaultDraw
from fencepost_player.search.failovers import Failovers
from fencepost_player.search.rare_places import RarePlaces
from fencepost_player.search.saved_faults import fault_of, note_of_episode

# A fault may wait for an election, a change of an ISR or of the replicas, or a restart. With a wide workload, it
# may also wait for a rebalance or for a step of a transaction.
_EVENTS: list[tuple[type[facts.Fact], ...]] = [
    (facts.QuorumRole, facts.BelievesController),
    (facts.LeaderChange, facts.ControllerElected, facts.ControllerVacated, facts.VotersChanged),
    (facts.BecameLeader,),
    (facts.PartitionState,),
    (facts.IsrShrinkProposed, facts.Truncates, facts.BecameFollower),
    (facts.BrokerRegistered, facts.BrokerChanged, facts.BrokerUnregistered, facts.Started),
]
_OF_TRANSACTIONS: list[tuple[type[facts.Fact], ...]] = [(CommitCalled,), (TransactionStored,)]
_DRAWS = 20  # for a fault that has something to change
_RETRY_MS = 2_000
_NOTICE_MS = 3_000  # by then, a server has shown whether it ignores an I/O error
_SHUTDOWN_GRACE_MS = 30_000  # as in Kubernetes; SIGKILL follows


class Episodes:
    _draw_class = FaultDraw
    _may_fail_over = True  # in half of the plays

    def __init__(
        self, cluster: Cluster, player: Player, stored: Stored, search: Search, seed: int, places: RarePlaces | None
    ) -> None:
        self.count = 0  # that have begun
        self.faults: list[facts.Row] = []  # of the scenario
        self._cluster, self._player, self._stored, self._search = cluster, player, stored, search
        self._rng = rng = random.Random(f"episodes {seed}")
        self.draw = self._draw_class(cluster, player.faults, stored, search, rng)
        rows = {kind: row for kind, row in DRAWN.items() if self.draw.is_wide or not row.is_wide}
        self._weights = {kind: row.weight for kind, row in rows.items() if rng.randrange(100) < row.percent}
        self._events = [*_EVENTS, *(_OF_TRANSACTIONS if cluster.script.transactional_clients else [])]
        self._events += [(Owns,)] if self.draw.is_wide and any(c.subscribes for c in cluster.script.consumers) else []
        self._weights = {kind: weight for kind, weight in self._weights.items() if self._permits(kind)}
        if not self._weights.keys() & {"crash", "stop", "pause", "cut"}:
            self._weights["cut"] = DRAWN["cut"].weight
        self._remaining = self._next_ms = self._events_to_skip = 0
        self._awaited: tuple[type[facts.Fact], ...] = ()
        self._note: facts.Row = {}
        self._returns_ms: dict[str, int] = {}  # of the nodes that have stayed down
        self._restarts_ms: dict[str, int] = {}  # of the servers that have given a directory up after one error
        self._stopping_since_ms: dict[str, int] = {}
        self._creations_ms: dict[str, int] = {}  # of the deleted topics
        self._failed_clients: list[str] = []
        self._failovers = (
            Failovers(cluster, self.draw, rng) if self._may_fail_over and rng.randrange(100) < 50 else None
        )
        self._places, self._remaining_at_places = places, 0
        player.after_triggers = self._strike_at_place

    def _permits(self, _kind: str) -> bool:
        return True

    @property
    def is_under_way(self) -> bool:
        is_repairing = bool(self._returns_ms or self._restarts_ms or self.draw.operations.absent_topics())
        has_step = self._player.planned_steps > 0 or self._cluster.machine.has_arrivals()
        return self._remaining > 0 or is_repairing or has_step

    def end_own_faults(self) -> None:
        """Ends the cuts and pauses that the scenario's own faults have left. The first episode starts its nodes."""
        script, faults = self._cluster.script, self._player.faults
        names = [*script.processes, *(each.name for each in script.clients)]
        paused = [name for name in names if "pause" in faults.processes.holds.kinds_on(name)]
        self._add([Step("heal", "")] if faults.links.impaired() else [])
        self._add([Step("resume", "", who=[Target(name)]) for name in paused])

    def begin(self) -> None:
        self.count += 1
        self._note = note_of_episode(self.count, self._stored, self._player.faults.upgrades.restarted)
        self._remaining = self._rng.randint(min(2, self._search.failures), self._search.failures)
        self._next_ms, self._awaited = self._time_of_first_fault(), ()
        self.draw.begin_episode()
        for name in self._cluster.script.processes:
            if not self._cluster.servers.is_running(name) and self._rng.randrange(3) > 0:
                self._returns_ms[name] = self._now_ms() + self._pause_ms()
        most = self._search.failures
        if opening := self._failovers.opening(most) if self._failovers else []:
            for delay_ms, step in opening:
                self._add([step], delay_ms)
            most -= len(opening)
            self._remaining = min(self._rng.choice([0, 0, 1, 2]), most)
            self._next_ms = self._now_ms() + self._pause_ms()
        elif self._places and most > 1:
            self._remaining = self._rng.randint(1, (most + 1) // 2)
        if self._places:
            self._places.begin_episode()
            self._remaining_at_places = most - self._remaining
            self._await_place()

    def _time_of_first_fault(self) -> int:
        return 0

    def end(self) -> None:
        """Draws no further fault, and starts the servers that have stayed down."""
        self._remaining = self._remaining_at_places = 0
        self._await_place()
        for name in (each for each in self._cluster.script.processes if not self._cluster.servers.is_running(each)):
            if self._player.faults.processes.holds.kinds_on(name) and not self._player.is_busy():
                self._returns_ms.setdefault(name, self._now_ms())

    def advance(self, new: list[facts.Fact]) -> None:
        """`new` has the facts since the last call."""
        if self.draw.is_wide:
            restartable = {each.name for each in self._cluster.script.clients if each.can_restart}
            self._failed_clients += [
                each.node for each in new if isinstance(each, ClientFailed) and each.node in restartable
            ]
        if self._player.planned_steps == 0 and not self._supervise() and self._remaining > 0:
            self._strike_if_due(new)

    def _strike_if_due(self, new: list[facts.Fact]) -> None:
        events = [each for each in new if isinstance(each, self._awaited)]
        self._events_to_skip -= bool(events)
        if events and self._events_to_skip < 0:
            self._strike(self._subjects_of(self._rng.choice(events)))
        elif self._now_ms() >= self._next_ms or (self._awaited and self._has_nothing_to_await()):
            self._strike([])

    def _has_nothing_to_await(self) -> bool:
        """The faults have been over for a moment, and every server has started."""
        since, state = self._stored.awaited_since, self._cluster.state
        return since is not None and self._now_ms() > since * 1000 + 300 and state.running <= state.started

    def _now_ms(self) -> int:
        return math.ceil(self._player.agenda.now() * 1000)

    def _pause_ms(self) -> int:
        most = self.draw.timeout_ms()
        return self._rng.randint(0, most)

    def _subjects_of(self, event: facts.Fact) -> list[str]:
        if isinstance(event, facts.NodeFact):
            return [event.node]
        ids = [*getattr(event, "isr", []), getattr(event, "leader", -1), getattr(event, "broker", -1)]
        return [name for name in self._stored.names(ids) if name != "none"]

    def _strike(self, subjects: list[str]) -> None:
        kinds = self._rng.choices([*self._weights], [*self._weights.values()], k=_DRAWS)
        steps: list[Step] = next(filter(None, (self.draw.draw(kind, subjects) for kind in kinds)), [])
        most_ms = self._rng.choice([1, 10, 100] if subjects else [1, 10, 300])
        self._add(steps[: self._search.failures], self._rng.randint(1, most_ms))
        self._remaining = max(self._remaining - max(len(steps), 1), 0)
        manner = self._rng.choice(["at once", "later", "later", "after an event", "after an event"])
        self._next_ms, self._awaited = self._now_ms(), ()
        if manner == "later":
            self._next_ms += min(self._pause_ms(), max((step.for_ms or 500 for step in steps), default=0))
        elif manner == "after an event":
            self._awaited = tuple(kind for row in self._rng.sample(self._events, 2) for kind in row)
            self._events_to_skip = self._rng.choice([0, 0, 0, 1, 2, 3])
            self._next_ms += max((step.for_ms or 0 for step in steps), default=0) + self.draw.timeout_ms()

    def _await_place(self) -> None:
        if self._places and self._remaining_at_places > 0:
            self._places.await_some(self._player.zero, self._now_ms() + 1)
        elif self._places:
            self._places.stop_waiting()

    def _strike_at_place(self) -> None:
        if not (stop := self._places.take_stop() if self._places else None):
            return
        # A planned fault was drawn for the servers that ran then.
        step = self.draw.at_place(stop.place.node, stop.precedes_disk_change, self._player.planned_steps == 0)
        step = replace(step, text=step.do, place=stop.place, waits_from_ms=stop.since_ms)
        self.faults.append(fault_of(step))
        self._player.faults.places.adopt(step, stop.arrival)
        self._player.plan(step, self._player.agenda.now())
        self._remaining_at_places -= 1
        if step.do == "hold_thread":  # a race needs something else to happen meanwhile
            if self._remaining == 0 and self._remaining_at_places > 0:
                self._remaining, self._remaining_at_places = 1, self._remaining_at_places - 1
            self._next_ms, self._awaited = self._now_ms() + self._rng.randint(0, (step.for_ms or 0) // 3), ()
        self._await_place()

    def _supervise(self) -> bool:
        """Returns whether it has added a step."""
        servers, processes, now_ms = self._cluster.servers, self._player.faults.processes, self._now_ms()
        names = self._cluster.script.processes
        self._stopping_since_ms = {
            n: self._stopping_since_ms.get(n, now_ms) for n in filter(servers.is_stopping, names)
        }
        stuck = [name for name, since in self._stopping_since_ms.items() if now_ms - since > _SHUTDOWN_GRACE_MS]
        steps = [Step("crash", "", who=[Target(name)], for_ms=1000) for name in stuck]
        for name in (each for each in names if not servers.is_running(each) and not servers.has_failed_disk(each)):
            if not processes.holds.kinds_on(name):  # it has exited by itself
                self._returns_ms.setdefault(name, now_ms + 1000)
            if now_ms >= self._returns_ms.get(name, math.inf):
                steps.append(Step("start", "", who=[Target(name)]))
        self._returns_ms = {n: due for n, due in self._returns_ms.items() if due > now_ms and not servers.is_running(n)}
        steps += [Step("crash", "", who=[Target(name)], for_ms=1000) for name in self._failed_clients]
        self._failed_clients.clear()
        steps += self._restarts() + self._creations()
        self._add(steps)
        return bool(steps)

    def _restarts(self) -> list[Step]:
        """Only a new process uses a directory again that has given it an error."""
        servers, now_ms = self._cluster.servers, self._now_ms()
        names = (each.server for each in servers.directories.impairments if each.is_one_error)
        self._restarts_ms = {
            name: self._restarts_ms.get(name) or now_ms + _NOTICE_MS + self._pause_ms()
            for name in names
            if servers.is_awake(name) and not servers.is_stopping(name)
        }
        due = [name for name, ms in self._restarts_ms.items() if ms <= now_ms]
        return [Step("stop", "", who=[Target(name)], for_ms=1000) for name in due]

    def _creations(self) -> list[Step]:
        """Creates each deleted topic again, and repeats a request that has failed."""
        absent, now_ms = self.draw.operations.absent_topics(), self._now_ms()
        self._creations_ms = {
            name: self._creations_ms.get(name) or now_ms + self._rng.choice([0, self._pause_ms()]) for name in absent
        }
        due = [name for name, ms in self._creations_ms.items() if ms <= now_ms]
        if self._player.faults.operator.is_busy:
            return []
        self._creations_ms.update(dict.fromkeys(due, now_ms + _RETRY_MS))
        return [Step("create_topic", "", topic=name) for name in due]

    def _add(self, steps: list[Step], delay_ms: int = 1) -> None:
        for step in (replace(each, at_ms=self._now_ms() + delay_ms, text=each.do) for each in steps):
            self.faults.append({**fault_of(step), **({"note": self._note} if self._note else {})})
            self._note = {}
            self._player.plan(step, (step.at_ms or 0) / 1000)
