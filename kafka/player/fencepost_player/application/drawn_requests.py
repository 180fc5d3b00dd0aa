"""Draws a few faults while a test of the user runs. Kafka keeps every acks=all record through each of them.

A test may last for milliseconds or for minutes, so the faults follow its writes and commits, and a time limit stands in
for those of a test that only reads.

A program's mistake mostly shows only if a client gives up, and at one kind of moment. Each test therefore gets one
*decisive* fault, which outlasts every timeout of its clients or kills its service. Consecutive seeds take turns through
the moments of that fault, because chance alone would leave some out. The other faults are shorter.
"""

import math
import random
from collections.abc import Callable
from dataclasses import replace

from fencepost_player.application.client_records import ClientRecords
from fencepost_player.application.moments import Meeting, Moment, MomentWatch
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.stored import Stored
from fencepost_player.machines.virtual.machine import VirtualMachine
from fencepost_player.player import Player
from fencepost_player.script import PROCESS_FAULTS, Search, Step, Target
from fencepost_player.search.application_faults import ApplicationDraw
from fencepost_player.search.drawn_faults import DRAWN, targets_of

_SERVER_KINDS = ("crash", "stop", "pause", "cut", "delay", "reset", "slow_disk", "hang_disk")
_MOMENTS = (Moment(True, True), Moment(True, False), Moment(False, False), Moment(False, True))
_SKIPS = 4  # the turns of each moment; a program with several clients has a moment for each of them
_MOST_FAULTS = 4
_LONGEST_OF_SERVER_MS = 30_000
_DEFAULT_TIMEOUTS_MS = [30_000, 45_000, 60_000, 120_000]  # for a test that has no client yet
_BUDGET = 2  # times the longest timeout, for all faults of a test together
_FIRST_PATIENCE, _PATIENCE_OF_SERVICE, _LONGEST_PATIENCE = 1.0, 10.0, 30.0  # seconds
_COMMIT_DELAY = 3  # further commits, after which a commit stands in for a write
_DRAWS = 50  # for a fault that has something to change


class RequestedDraws:
    def __init__(
        self,
        cluster: Cluster,
        player: Player,
        stored: Stored,
        records: ClientRecords,
        services: Callable[[], list[str]],
        turn: int,
        longest_ms: float,
    ) -> None:
        """`turn` grows by one from seed to seed. `services` gives those that the test has open."""
        assert isinstance(cluster.machine, VirtualMachine)
        self._machine, self._script, self._agenda = cluster.machine, cluster.script, player.agenda
        self._application, self._stored, self._records, self._services = cluster.application, stored, records, services
        self._rng = random.Random(self._machine.random.getrandbits(64))
        self._draw = ApplicationDraw(cluster, player.faults, stored, Search("", 0, 0, _MOST_FAULTS, []), self._rng)
        self._wanted, self._longest_ms = self._rng.randint(2, _MOST_FAULTS), longest_ms
        self._round, self._place = divmod(turn, len(_MOMENTS) + 1)
        self._decisive = int(self._place > 0)  # the number of the decisive fault; a test may write only once
        self._count = self._spent_ms = 0
        self._watches: list[MomentWatch] = []
        self._watched: list[str] = []
        self.latest = self._agenda.now()  # of the next call, in seconds from 0

    def due_steps(self) -> tuple[list[Step], Moment | None]:
        """Follows each look. Also returns the moment that the steps have met."""
        now = self._agenda.now()
        if not self._watches or (self._count == 0 and self._watched != self._victims()):
            if now >= self.latest or self._watches:
                self._await_moment()
            return [], None
        meeting = next(filter(None, (each.take() for each in self._watches)), None)
        if meeting is None and now < self.latest:
            return [], None
        self.cancel()
        steps = next(filter(None, (self._try(meeting) for _ in range(_DRAWS))), [])
        self._count += 1
        self._spent_ms += max(map(self._cost_ms, steps), default=0)
        # Requests that cannot arrive are no moments. The other faults may overlap.
        outage_ms = max((each.for_ms or 0 for each in steps if self._hits_program(each)), default=0)
        self.latest = now + outage_ms / 1000 if self._count < self._wanted else math.inf
        if self.latest == now:
            self._await_moment()
        return steps, meeting and meeting.moment

    def cancel(self) -> None:
        for watch in self._watches:
            watch.cancel()
        self._watches = []

    def _victims(self) -> list[str]:
        """Beside a service, the test's own clients only feed and check it."""
        return self._services() or self._script.instances

    def _await_moment(self) -> None:
        self.cancel()
        self._watched, has_service = self._victims(), bool(self._services())
        moment, skipped = self._rng.choice(_MOMENTS), self._rng.choice([0, 1, 2, 5, 20])
        delay, patience = _COMMIT_DELAY, self._rng.uniform(_FIRST_PATIENCE, _LONGEST_PATIENCE)
        if self._count == 0:  # even the shortest test must get this fault
            moment, skipped, delay = Moment(False, has_service and moment.is_answer), 0, 0
            patience = _PATIENCE_OF_SERVICE if has_service else _FIRST_PATIENCE
        elif self._count == self._decisive:
            moment, skipped = _MOMENTS[self._place - 1], self._round % _SKIPS
            patience = _LONGEST_PATIENCE + self._session_ms() / 1000 * has_service
        if not self._records.settings.keys() & {"group.id", "transaction.timeout.ms"}:  # nothing can commit
            moment = moment._replace(is_commit=False)
        self._watches = [MomentWatch(self._machine, self._watched, moment, skipped)]
        if not moment.is_commit:  # the program may only read
            commit = moment._replace(is_commit=True)
            self._watches.append(MomentWatch(self._machine, self._watched, commit, skipped + delay))
        self.latest = self._agenda.now() + patience

    def _try(self, meeting: Meeting | None) -> list[Step]:
        host = meeting.host if meeting else self._rng.choice(self._victims())
        brokers = [each.name for each in self._script.servers if each.is_broker]
        broker = meeting.broker if meeting else self._rng.choice(brokers)
        is_service = host in self._services() and self._application.is_running(host)
        if self._count == self._decisive:
            if is_service and self._rng.randrange(100) < 60:
                return [Step("crash", "", who=[Target(host)], for_ms=1000)]
            return [self._cut([host], brokers, self._timeouts_ms()[-1] * self._rng.randint(105, 130) // 100)]
        weights = {"server": 8, "zombie": 3, "outage": 2, "broker": 2, "answers": 4, "service": 8 * is_service}
        (kind,) = self._rng.choices([*weights], [*weights.values()])
        steps = self._steps_of(kind, host, broker, brokers)
        return steps if max(map(self._cost_ms, steps), default=0) <= self._budget_ms() else []

    def _steps_of(self, kind: str, host: str, broker: str, brokers: list[str]) -> list[Step]:
        if kind == "server":
            return self._of_servers(broker)
        if kind == "zombie":  # the broker goes on acknowledging records with acks=1
            length_ms = round(deadlines.of_session(self._script) * self._rng.randint(1300, 2200))
            return [self._cut([broker], [each for each in self._script.processes if each != broker], length_ms)]
        least, most = self._rng.choice([(2, 20), (50, 95), (105, 130), (105, 130)])
        timeout_ms = self._rng.choice(self._timeouts_ms())
        length_ms = max(timeout_ms * self._rng.randint(least, most) // 100, 1)
        if kind == "answers":
            return [replace(self._cut([broker], [host], length_ms), one_way=True)]
        if kind == "service":
            do = self._rng.choice(["crash", "crash", "stop", "pause"])
            return [Step(do, "", who=[Target(host)], for_ms=self._capped(length_ms) if do == "pause" else 1000)]
        return [self._cut([host], brokers if kind == "outage" else [broker], length_ms)]

    def _of_servers(self, broker: str) -> list[Step]:
        """The test runs inside the application, so that process is never hit."""
        self._draw.begin_episode()
        if led := sorted(each for each in self._stored.partitions if self._stored.leads(broker, each)):
            self._draw.aim_at(self._rng.choice(led))
        (kind,) = self._rng.choices(_SERVER_KINDS, [DRAWN[each].weight for each in _SERVER_KINDS])
        steps = self._draw.draw(kind, [broker])
        if any(step.do in PROCESS_FAULTS and step.who[0].node not in self._script.processes for step in steps):
            return []
        own_clients = {each.name for each in self._script.clients}
        if any(target.node in own_clients for step in steps for target in (*step.sources, *step.to)):
            return []
        return [replace(s, for_ms=s.for_ms and self._capped(min(s.for_ms, _LONGEST_OF_SERVER_MS))) for s in steps]

    def _cut(self, sources: list[str], to: list[str], length_ms: int) -> Step:
        return Step("cut", "", sources=targets_of(sources), to=targets_of(to), for_ms=self._capped(length_ms))

    def _capped(self, length_ms: int) -> int:
        return max(round(min(length_ms, self._longest_ms)), 1)

    def _hits_program(self, step: Step) -> bool:
        return any(each.node in self._script.program_hosts for each in (*step.who, *step.sources, *step.to))

    def _timeouts_ms(self) -> list[int]:
        return self._records.timeouts_ms() or _DEFAULT_TIMEOUTS_MS

    def _session_ms(self) -> int:
        return max(self._records.timeouts_ms("session.timeout.ms"), default=0)

    def _cost_ms(self, step: Step) -> int:
        """A group waits for the session of a killed member."""
        return (step.for_ms or 0) + self._session_ms() * (step.do in ("crash", "stop") and self._hits_program(step))

    def _budget_ms(self) -> float:
        """Leaves room for the decisive fault. The servers' faults need some time even beside short timeouts."""
        longest_ms = self._timeouts_ms()[-1]
        reserved_ms = 1.3 * longest_ms * (self._count < self._decisive)
        return max(_BUDGET * longest_ms, 2 * _LONGEST_OF_SERVER_MS + reserved_ms) - reserved_ms - self._spent_ms
