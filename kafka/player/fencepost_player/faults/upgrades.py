"""Plays rolling upgrades as an operator would: one server at a time, each after the cluster has recovered.

A later upgrade waits for an earlier one. The order of the steps is that of Kafka's upgrade guide.
"""

import math
from collections import deque
from dataclasses import dataclass
from functools import partial

from fencepost_player.cluster import wire
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.error_names import error_name
from fencepost_player.cluster.settings import METADATA_VERSION, PROTOCOL_VERSION
from fencepost_player.facts import Fact
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.faults.processes import ProcessFaults
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.looks import UpgradeEnded
from fencepost_player.releases.distribution import Kafka, line_of
from fencepost_player.script import ZOOKEEPER, Step

_RETRY_INTERVAL = 5.0  # seconds between two requests for the feature levels
_FIRST_WITH_MAPPING = (4, 0)  # the guides of older releases raise only metadata.version


@dataclass(frozen=True)
class _Restart:
    name: str
    kafka: Kafka
    changes: dict[str, str]  # of its settings


@dataclass(frozen=True)
class _Raise:
    """Of the feature levels, in KRaft mode."""

    kafka: Kafka


def _protocol_version(line: tuple[int, ...]) -> dict[str, str]:
    return {PROTOCOL_VERSION: ".".join(map(str, line))}


class Upgrades:
    def __init__(self, cluster: Cluster, agenda: Agenda, processes: ProcessFaults) -> None:
        self._cluster, self._script, self._servers = cluster, cluster.script, cluster.servers
        self._agenda, self._processes = agenda, processes
        self._queue: deque[_Restart | _Raise] = deque()
        # These two describe the cluster at the end of the queue.
        self._planned: dict[str, Kafka] = {}
        self._level: tuple[int, ...] | None = None  # None: no upgrade has raised the level
        self._stopping: str | None = None
        self._is_asking = self._is_unfinished = False
        self._complaint = ""  # about the last request
        self._next_request = 0.0
        self._waiting_since = math.inf  # for a shutdown, or for the feature levels
        self._facts: list[Fact] = []
        self.has_stalled = False
        self.last_action = -math.inf  # seconds from 0
        self.restarted: list[str] = []

    @property
    def is_under_way(self) -> bool:
        return self._is_unfinished and not self.has_stalled

    @property
    def is_busy(self) -> bool:
        return not self.has_stalled and (self._stopping is not None or self._is_asking)

    def take_facts(self) -> list[Fact]:
        facts, self._facts = self._facts, []
        return facts

    def upgrade(self, step: Step) -> Effect | None:
        kafka, before = self._cluster.targets[step.release], len(self._queue)
        controllers_first = sorted(self._script.servers, key=lambda each: (each.is_broker, each.id))
        names = self._cluster.state.resolve(step.who) if step.who else [each.name for each in controllers_first]
        for name in (each for each in names if self._planned.get(each, self._servers.releases[each]) != kafka):
            self._planned[name] = kafka
            self._queue.append(_Restart(name, kafka, self._pinned(name)))
        line = line_of(kafka.release)
        if not step.who and line > self._level_of(names[0]):
            self._level = line
            self._queue.extend(self._raise(names, kafka))
        if len(self._queue) == before:
            return None
        self._is_unfinished = True
        self._agenda.tell("ACT", step.text)
        return Effect(names)

    def _level_of(self, name: str) -> tuple[int, ...]:
        key = METADATA_VERSION if self._script.is_kraft else PROTOCOL_VERSION
        return self._level or line_of(self._script.server(name).config.get(key, self._script.version))

    def _pinned(self, name: str) -> dict[str, str]:
        is_written = self._level is None and PROTOCOL_VERSION in self._script.server(name).config
        return {} if self._script.is_kraft or is_written else _protocol_version(self._level_of(name))

    def _raise(self, names: list[str], kafka: Kafka) -> list[_Restart | _Raise]:
        if self._script.is_kraft:
            return [_Raise(kafka)]
        return [_Restart(name, kafka, _protocol_version(line_of(kafka.release))) for name in names]

    def absent_servers(self) -> list[str]:
        """The upgrade waits for these. A broker that has never run is unknown to the cluster."""
        servers = self._servers
        needed = [each.name for each in self._script.servers if each.voter or servers.has_run(each.name)]
        needed += [] if self._script.is_kraft else [ZOOKEEPER]
        return [name for name in needed if not servers.is_awake(name)]

    def advance(self, has_recovered: bool, is_impaired: bool) -> None:
        """Follows each look. It acts only through the agenda, so that the recovery is checked again."""
        if not self.is_under_way or self._agenda.next_due() <= self._agenda.now():
            return
        now, is_blocked = self._agenda.now(), is_impaired or bool(self.absent_servers())
        if self._stopping is not None and not self._servers.is_stopping(self._stopping):
            self._agenda.plan(now, "", partial(self._start, self._stopping))
        elif is_blocked:
            self._waiting_since = now if math.isfinite(self._waiting_since) else math.inf
        elif now - self._waiting_since > deadlines.for_brokers(self._script):
            self._stall(now - self._waiting_since)
        elif has_recovered and not self._queue:
            self._is_unfinished = False
            self._facts.append(UpgradeEnded("", result=f"the upgrade is complete, with {self._releases()}"))
        elif has_recovered and now >= self._next_request:
            self._agenda.plan(now, "", self._begin_next)

    def _releases(self) -> str:
        names: dict[str, list[str]] = {}
        for server in sorted(self._script.servers, key=lambda each: (each.is_broker, each.id)):
            names.setdefault(self._servers.releases[server.name].release, []).append(server.name)
        return " and ".join(f"Kafka {release} on {' '.join(servers)}" for release, servers in names.items())

    def _stall(self, seconds: float) -> None:
        self.has_stalled = True
        node = self._stopping or self._cluster.state.controller or ""
        what = f"{node} has not shut down" if self._stopping else self._complaint or f"{node} does not answer"
        self._facts.append(UpgradeEnded(node, f"the upgrade has stalled for {seconds:.0f} s, because {what}"))

    def _begin_next(self) -> None:
        action, now = self._queue[0], self._agenda.now()
        self.last_action, self._waiting_since = now, min(self._waiting_since, now)
        if isinstance(action, _Raise):
            self._is_asking = True
            self._cluster.machine.clock.in_background(partial(self._ask, action))
            return
        self._queue.popleft()
        self._servers.install(action.name, action.kafka, action.changes)
        self.restarted.append(action.name)
        self._stopping = action.name
        if self._servers.is_running(action.name):
            self._agenda.perform(
                now, f"stop {action.name} for its upgrade", partial(self._processes.stop_nodes, [action.name])
            )

    def _start(self, name: str) -> None:
        """A fault that has ended the shutdown decides when the server returns."""
        self._stopping, self._waiting_since = None, math.inf
        if self._servers.has_run(name) and not self._servers.is_running(name) and self._processes.holds.may_start(name):
            self._agenda.perform(self._agenda.now(), f"start {name}", partial(self._processes.start_nodes, [name]))

    def _ask(self, action: _Raise) -> None:
        try:
            self._complaint = self._raise_features(self._cluster.state.controller or "", action)
        except OSError:
            self._complaint = "the controller does not answer the request for the feature levels"
        self._is_asking = False
        if self._complaint:
            self._next_request = self._agenda.now() + _RETRY_INTERVAL
        else:
            self._queue.popleft()
            self._waiting_since = math.inf

    def _raise_features(self, controller: str, action: _Raise) -> str:
        """Returns a complaint, or nothing. A level that the scenario sets stays, except metadata.version."""
        if not controller:
            return "there is no controller"
        port = self._cluster.admin_port(controller)
        supported, in_force = wire.feature_levels(port)
        if line_of(action.kafka.release) >= _FIRST_WITH_MAPPING:
            wanted = self._cluster.default_levels(action.kafka)
        else:
            wanted = {METADATA_VERSION: supported[METADATA_VERSION]}
        fixed = set(self._script.scenario["cluster"].get("config", {})) - {METADATA_VERSION}
        levels = {key: level for key, level in sorted(wanted.items()) if level > in_force.get(key, 0)}
        levels = {key: level for key, level in levels.items() if key not in fixed}
        code, message = wire.raise_features(port, levels) if levels else (0, "")
        if code != 0:
            return f"{controller} refuses the feature levels with {error_name(code)}: {message}"
        if levels:
            self._agenda.note({"what": "features", "version": action.kafka.release}, self._agenda.now())
            self._agenda.tell("ACT", "raise " + ", ".join(f"{key} to {level}" for key, level in levels.items()))
        return ""
