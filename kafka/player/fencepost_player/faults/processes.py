"""Faults that end, start, pause or resume a process."""

import math
from functools import partial

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.faults.holds import KILLING, Hold, Holds
from fencepost_player.script import ZOOKEEPER, Step

_RESTART_OF_APPLICATION = 1.0  # seconds after a crash or a stop without "for", as under `serve`


class ProcessFaults:
    def __init__(self, cluster: Cluster, agenda: Agenda) -> None:
        self._cluster, self._servers, self._agenda = cluster, cluster.servers, agenda
        self.holds = Holds()
        self._starts_after_stop: dict[str, float] = {}  # when each was due

    def hit(self, step: Step) -> Effect | None:
        """The nodes stay down or paused until the step ends."""
        t, who = self._agenda.now(), self._cluster.state.resolve(step.who)
        hit = self._inject(step.do, who)
        held = [name for name in who if step.do != "pause" or name in hit or self._servers.is_running(name)]
        supervised = [name for name in held if name in self._cluster.script.program_hosts]
        if step.for_ms is None and step.do != "pause" and supervised:
            held = [name for name in held if name not in supervised]
            self._hold(Hold(step.do, supervised, hit), t + _RESTART_OF_APPLICATION)
        self._hold(Hold(step.do, held, hit), None if step.for_ms is None else t + step.for_ms / 1000)
        affected = _affected(step.do, who, hit)
        return Effect(affected) if affected else None

    def _hold(self, hold: Hold, end: float | None) -> None:
        self.holds.add(hold, has_end=end is not None)
        if end is not None:
            self._agenda.plan(end, "", partial(self._release, hold, end))

    def stop_nodes(self, who: list[str]) -> None:
        """Nothing keeps the nodes down afterwards."""
        self._inject("stop", who)

    def restart(self, name: str) -> None:
        """The start has no time of its own, so it cannot be late."""
        self._inject("stop", [name])
        self._starts_after_stop[name] = math.inf

    def resume(self, step: Step) -> Effect | None:
        hit = self._inject("resume", self._cluster.state.resolve(step.who))
        return Effect(hit) if hit else None

    def start(self, step: Step) -> Effect | None:
        return self.start_nodes(self._cluster.state.resolve(step.who))

    def start_nodes(self, who: list[str]) -> Effect | None:
        """A server that is still shutting down starts as soon as its process has ended."""
        stopping = list(filter(self._servers.is_stopping, who))
        is_postponed = any(name not in self._starts_after_stop for name in stopping)
        self._starts_after_stop.update(dict.fromkeys(stopping, self._agenda.now()))
        started = self._inject("start", who)
        return Effect(started) if started or is_postponed else None

    def plan_postponed_starts(self) -> None:
        for name in [name for name in self._starts_after_stop if not self._servers.is_stopping(name)]:
            due = self._starts_after_stop.pop(name)
            due = self._agenda.now() if due == math.inf else due
            self._agenda.plan(due, f"start {name}", partial(self.start_nodes, [name]))

    def finish(self) -> None:
        for name in self._starts_after_stop:
            self._agenda.deviate("slow-shutdown", f"{name} was still shutting down when it was to start")

    def _release(self, hold: Hold, due: float) -> None:
        names = self.holds.release(hold)
        if names and hold.kind == "pause":
            self._agenda.perform(due, f"resume {' '.join(names)}", partial(self._inject, "resume", names))
        elif names:
            self._agenda.perform(due, f"start {' '.join(names)}", partial(self.start_nodes, names))
        for name in hold.nodes if hold.kind == "power_loss" else []:
            if (kinds := self.holds.kinds_on(name) - {"pause"}) and "power_loss" not in kinds:
                self._agenda.deviate("overlap", f"{name} stayed without power, because another fault kept it down")

    def _inject(self, what: str, who: list[str]) -> list[str]:
        """`what` names a method of Servers. Returns the nodes whose processes have changed."""
        t, script = self._agenda.now(), self._cluster.script
        servers, instances = script.processes, script.program_hosts
        hit: list[str] = getattr(self._servers, what)([name for name in who if name in servers])
        hit += self._cluster.application.inject(what, [name for name in who if name in instances])
        hit += self._cluster.clients.inject(what, [name for name in who if name not in (*servers, *instances)])
        self.holds.note(what, hit)
        for name in hit if what in KILLING else []:  # the fault that ends a shutdown decides when the process returns
            self._starts_after_stop.pop(name, None)
        affected = _affected(what, who, hit)
        if what == "start" and self._cluster.script.upgrades:
            self._note_releases(affected, t)
        elif affected:
            self._agenda.note({"what": what, "who": affected}, t)
        return hit

    def _note_releases(self, started: list[str], t: float) -> None:
        for name in started:
            kafka = self._servers.releases.get(name) if name != ZOOKEEPER else None
            self._agenda.note({"what": "start", "who": [name], **({"version": kafka.release} if kafka else {})}, t)
            if kafka:
                details = [f"{key}={value}" for key, value in self._servers.changes[name].items()]
                details += ["your classes"] if kafka.own_classes else []
                self._agenda.tell(name, " · ".join([f"runs Kafka {kafka.release}", *details]))


def _affected(what: str, who: list[str], hit: list[str]) -> list[str]:
    """A disk can be lost while no process runs on it."""
    return who if what in ("wipe", "power_loss") else hit
