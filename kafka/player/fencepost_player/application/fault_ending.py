"""Ends all faults in the middle of a play, and waits until the cluster and the program's clients have recovered."""

import math
from collections.abc import Callable

from fencepost_player.application.client_records import ClientRecords
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.inspection.recovery_watch import RecoveryWatch
from fencepost_player.player import Player
from fencepost_player.script import Step, Target

_LOOK_INTERVAL = 0.1  # seconds


class FaultEnding:
    def __init__(self, cluster: Cluster, player: Player, recovery: RecoveryWatch, records: ClientRecords) -> None:
        self._cluster, self._player, self._recovery, self._records = cluster, player, recovery, records
        self._agenda = player.agenda
        self._waiting: list[Callable[[], None]] = []
        self._faults_ended = 0
        self._rest_until: float | None = None  # None: the faults have not been ended yet

    @property
    def is_under_way(self) -> bool:
        return bool(self._waiting)

    def begin(self, then: Callable[[], None]) -> None:
        """Calls `then` after the recovery. A failed recovery breaks an invariant, and ends the play instead."""
        self._waiting.append(then)

    def serve(self) -> float:
        """Follows each look. Returns the time by which it must be called again."""
        now, struck = self._agenda.now(), len(self._cluster.application.struck)
        if not self._waiting or self._player.planned_steps:  # a rolling restart takes all its steps
            return math.inf
        if struck > self._faults_ended:
            # A client may still wait for an answer, or a group for a member, although the cluster is well again.
            rest_ms = max(self._records.timeouts_ms("request.timeout.ms", "session.timeout.ms"), default=0)
            self._faults_ended, self._rest_until = struck, now + rest_ms / 1000
            self._agenda.hasten()
            self._agenda.plan(now, "end all faults", self._end_endless_faults)
            return now + _LOOK_INTERVAL
        if self._rest_until is not None:
            self._recovery.check(self._player)
            if not self._recovery.has_recovered:
                return now + _LOOK_INTERVAL
            if now < self._rest_until:
                return self._rest_until
        if not self._records.have_settled(now):
            return now + _LOOK_INTERVAL
        self._rest_until = None
        while self._waiting:
            self._waiting.pop(0)()
        return math.inf

    def _end_endless_faults(self) -> None:
        faults, script = self._player.faults, self._cluster.script
        if faults.links.impaired():
            faults.links.heal(Step("heal", ""))
        nodes = [*filter(self._cluster.servers.has_run, script.processes), *script.services]
        faults.processes.resume(Step("resume", "", who=[Target(each) for each in nodes]))
        faults.processes.start_nodes(nodes)
