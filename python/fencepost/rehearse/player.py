"""Plays the steps of a script on a cluster that has booted, and notes what was really done and when."""

from __future__ import annotations

import heapq
import itertools
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from fencepost.rehearse.cluster.cluster import Cluster
from fencepost.rehearse.facts import ControllerElected, Halted, LeaderChange, PartitionState, Row, Stopped, Timed
from fencepost.rehearse.faults import operator_requests
from fencepost.rehearse.faults.cuts import Cuts, directions_of
from fencepost.rehearse.faults.holds import KILLING, Hold, Holds
from fencepost.rehearse.faults.triggers import Trigger
from fencepost.rehearse.progress import Progress
from fencepost.rehearse.script import OFFSETS_TOPIC, ZOOKEEPER, Latency, Step

# The program has checked that the outcome survives moving a step by this many seconds.
LATE = 1.0
_LEAD = 0.1  # lets the clients learn the time of 0 before it has come
# An inspection looks after every write. Under a lasting load it looks twice per interval, which is in seconds.
_LOOK_INTERVAL, _LOOKS_IN_BURST = 0.04, 600


@dataclass
class Play:
    """What the logs do not tell. `zero` is in wall-clock seconds; the other times count from it."""

    zero: float
    end: float = 0
    faults: list[dict[str, Any]] = field(default_factory=list)  # rows of a recording's "faults"
    stops: list[Row] = field(default_factory=list)  # processes that stopped or halted, in wall-clock seconds
    deviations: list[str] = field(default_factory=list)  # how the play departed from the script
    virtual: dict[str, object] | None = None  # the seed, the JDK and the fingerprint of a play on a virtual clock


class Player:
    def __init__(self, cluster: Cluster, progress: Progress) -> None:
        self._cluster, self._progress = cluster, progress
        self._script, self._servers, self._state = cluster.script, cluster.servers, cluster.state
        self._machine, self._clock = cluster.machine, cluster.machine.clock
        self._play = Play(zero=round(self._clock.time() + _LEAD, 3))
        self._agenda: list[tuple[float, int, str, Callable[[], object]]] = []  # a heap by time
        self._order = itertools.count()
        self._triggers = [Trigger(step) for step in self._script.steps if step.at_ms is None]
        self._cuts = Cuts()
        self._holds = Holds()
        self._delays: list[list[Latency]] = []  # of each step, as far as they have not ended
        self._slow_disks: dict[str, list[Step]] = {}  # the steps that slow down or hang the disk of each server
        self._requests: list[operator_requests.Request] = []
        self._starts_after_stop: dict[str, float] = {}  # when each was due
        self._facts_seen = 0
        self._last_step = self._script.until + _LEAD  # a fault that began a little late still ends
        self._strikes: dict[int, list[tuple[dict[str, Any], list[operator_requests.Request]]]] = {}  # by id of the step
        self._looks_paid = 0.0  # the time at which the looks so far would have been due

    @property
    def zero(self) -> float:
        return self._play.zero

    @property
    def faults(self) -> list[dict[str, Any]]:
        return self._play.faults

    def is_impaired(self) -> bool:
        """Whether a fault of a link or of a running server's disk lasts."""
        disks = (
            name for name in self._script.processes if self._slow_disks.get(name) or self._servers.has_failed_disk(name)
        )
        return bool(self._cuts.blocked()) or any(self._delays) or any(map(self._servers.is_running, disks))

    def strikes(self) -> list[dict[str, Any] | None]:
        """For each step, when it first changed something or reached a server, and whom it hit. None: it never did."""

        def first_of(step: Step) -> dict[str, Any] | None:
            tries = self._strikes.get(id(step), [])
            return next((row for row, requests in tries if all(each.sent_at is not None for each in requests)), None)

        return [first_of(step) for step in self._script.steps]

    def refused_requests(self) -> list[operator_requests.Request]:
        return [request for request in self._requests if request.error_code]

    def run(self) -> Play:
        """Returns when the scenario has ended and all processes are killed."""
        return self.finish(self.play_steps(lambda: False))

    def play_steps(self, ends_early: Callable[[], bool]) -> float:
        """Returns the time at which the play has ended. The cluster still runs."""
        self._cluster.clients.begin(self._play.zero)
        for step in self._script.steps:
            if step.at_ms is not None:
                self._plan(step.at_ms / 1000, step.text, partial(self._apply, step))
        return self.play_on(self._script.end, ends_early)

    def play_on(self, until: float, ends_early: Callable[[], bool]) -> float:
        while (now := self._now()) < until:
            self._observe()
            while self._agenda and self._agenda[0][0] <= self._now():
                due, _, text, action = heapq.heappop(self._agenda)
                self._perform(due, text, action)
            if ends_early():
                return max(now, 0)
            self._progress.tick(max(now, 0))
            self._await_change(min(until, self._agenda[0][0] if self._agenda else until))
        return until

    def _await_change(self, latest: float) -> None:
        before = self._now()
        is_urgent = any(trigger.fired < trigger.step.times for trigger in self._triggers)
        if self._cluster.observer.on_poll is not None:
            if self._looks_paid < before + _LOOKS_IN_BURST * _LOOK_INTERVAL:
                self._looks_paid = max(self._looks_paid, before) + _LOOK_INTERVAL
                is_urgent = True
            else:
                latest = min(latest, before + _LOOK_INTERVAL)
        self._clock.await_change(max(latest - before, 0), is_urgent)
        stall = self._now() - before
        if stall > LATE and not self._machine.is_virtual:
            self._play.deviations.append(f"this machine stalled for {stall:.1f} s at {before:.1f} s")

    def _now(self) -> float:
        return self._clock.time() - self._play.zero

    def _plan(self, due: float, text: str, action: Callable[[], object]) -> None:
        if due <= self._last_step:
            heapq.heappush(self._agenda, (due, next(self._order), text, action))

    def _perform(self, due: float, text: str, action: Callable[[], object]) -> None:
        """An action without a text announces itself, if it has anything to do."""
        if text:
            self._check_punctual(due, text)
            self._progress.event(self._now(), text)
        action()

    def _note(self, row: dict[str, Any], t: float) -> None:
        self._play.faults.append({"t": max(round(t, 3), 0), **row})

    def _check_punctual(self, due: float, text: str) -> None:
        if (delay := self._now() - due) > LATE:
            self._play.deviations.append(f'"{text}" was due at {due:.1f} s and came {delay:.1f} s late')

    def _observe(self) -> None:
        self._cluster.observer.poll()
        facts = self._cluster.observer.facts[self._facts_seen :]
        self._facts_seen += len(facts)
        for fact in facts:
            self._show(fact)
        for trigger in self._triggers:
            is_first = trigger.fired == 0
            firings = trigger.firings(facts, self._state, self._play.zero, self._now())
            if is_first and firings and min(firings) > self._last_step:
                self._play.deviations.append(f'"{trigger.step.text}" became due only after "until"')
            for due in firings:
                self._plan(due, trigger.step.text, partial(self._apply, trigger.step))
        for name in [name for name in self._starts_after_stop if not self._servers.is_stopping(name)]:
            self._plan(self._starts_after_stop.pop(name), f"start {name}", partial(self._start, [name]))
        for disk in self._servers.disks.values():
            disk.write_back(self._now())

    def _show(self, timed: Timed) -> None:
        t, fact, name_of = timed.t - self._play.zero, timed.fact, self._script.name_of
        if t >= 0 and isinstance(fact, PartitionState):
            # The default 50 partitions of commits would bury the other lines.
            if fact.partition.startswith(OFFSETS_TOPIC + "-"):
                return
            isr = " ".join(map(name_of, fact.isr)) or "empty"
            self._progress.event(t, f"  {fact.partition}: leader {name_of(fact.leader)}, isr {isr}")
        elif t >= 0 and isinstance(fact, (ControllerElected, LeaderChange)):
            controller = fact.leader if isinstance(fact, LeaderChange) else fact.broker
            self._progress.event(t, f"  {name_of(controller)} is the controller")

    def _apply(self, step: Step) -> None:
        rows, requests, waiting = len(self.faults), len(self._requests), len(self._starts_after_stop)
        strike: dict[str, Any] = {"at_ms": round(self._now() * 1000), "controller": self._state.controller}
        links = self._cuts.blocked(), sum(map(len, self._delays))
        self._change(step)
        if step.do == "heal" and links == (self._cuts.blocked(), sum(map(len, self._delays))):
            return
        if self.faults[rows:] or self._requests[requests:] or len(self._starts_after_stop) > waiting:
            strike |= {
                key: [n for row in self.faults[rows:] for n in row.get(key, [])] for key in ("who", "from", "to")
            }
            self._strikes.setdefault(id(step), []).append((strike, self._requests[requests:]))

    def _change(self, step: Step) -> None:
        if step.do in operator_requests.KINDS:
            self._requests += operator_requests.send(self._cluster, step)
        elif step.do in ("cut", "heal", "delay", "reset"):
            self._change_links(step)
        elif step.do == "fail_disk":
            self._fail_disks(step)
        elif step.do in ("slow_disk", "hang_disk"):
            self._slow_down_disks(step)
        elif step.do == "start":
            self._start(self._state.resolve(step.who))
        else:
            self._hit(step)

    def _slow_down_disks(self, step: Step) -> None:
        with_disk = set(self._script.processes) - ({ZOOKEEPER} if step.do == "hang_disk" else set())
        for name in filter(with_disk.__contains__, self._state.resolve(step.who)):
            self._slow_disks.setdefault(name, []).append(step)
            self._update_disk(name)
            row: dict[str, Any] = {"what": step.do, "who": [name]}
            if step.do == "slow_disk":
                row.update(by_us=step.by_us, jitter_us=step.jitter_us)
            if step.for_ms is not None:
                end = self._now() + step.for_ms / 1000
                row["until"] = round(end, 3) if end <= self._last_step else None
                self._plan(end, f"repair the disk of {name}", partial(self._end_slow_disk, name, step))
            self._note(row, self._now())

    def _end_slow_disk(self, name: str, step: Step) -> None:
        self._slow_disks[name].remove(step)
        self._update_disk(name)

    def _update_disk(self, name: str) -> None:
        steps = self._slow_disks[name]
        hangs = any(step.do == "hang_disk" for step in steps)
        self._machine.slow_down_disk(name, hangs, [(step.by_us, step.jitter_us) for step in steps])

    def _fail_disks(self, step: Step) -> None:
        for name in self._state.resolve(step.who):
            if name == ZOOKEEPER:  # it shares a rack with the servers
                continue
            t = self._now()
            self._servers.disks[name].fail()
            self._note({"what": step.do, "who": [name]}, t)
            if step.for_ms is not None:
                repair = partial(self._repair_disk, name, self._play.faults[-1], len(self._cluster.observer.exits))
                self._plan(t + step.for_ms / 1000, f"repair the disk of {name}", repair)

    def _repair_disk(self, name: str, row: dict[str, Any], earlier_exits: int) -> None:
        if not self._servers.has_failed_disk(name):
            return
        if self._servers.crash([name]):
            self._play.deviations.append(f"{name} had not halted, so it was killed for the repair of its disk")
        self._servers.repair_disk(name)
        if any(each.name == name for each in self._cluster.observer.exits[earlier_exits:]):
            if self._holds.may_start(name):
                self._start([name])
            else:
                self._play.deviations.append(f"the disk of {name} was repaired while another fault kept {name} down")
        row["until"] = round(self._now() + 0.002, 3)  # after the row of the start, which has the real timing

    def _hit(self, step: Step) -> None:
        t, who = self._now(), self._state.resolve(step.who)
        hit = self._inject(step.do, who)
        if step.do == "resume":
            return
        hold = Hold(step.do, [name for name in who if step.do != "pause" or self._servers.is_running(name)], hit)
        self._holds.add(hold, has_end=step.for_ms is not None)
        if step.for_ms is not None:
            self._plan(t + step.for_ms / 1000, "", partial(self._release, hold, t + step.for_ms / 1000))

    def _release(self, hold: Hold, due: float) -> None:
        names = self._holds.release(hold)
        if names and hold.kind == "pause":
            self._perform(due, f"resume {' '.join(names)}", partial(self._inject, "resume", names))
        elif names:
            self._perform(due, f"start {' '.join(names)}", partial(self._start, names))
        for name in hold.nodes if hold.kind == "power_loss" else []:
            if (kinds := self._holds.kinds_on(name) - {"pause"}) and "power_loss" not in kinds:
                self._play.deviations.append(f"{name} stayed without power, because another fault kept it down")

    def _inject(self, what: str, who: list[str]) -> list[str]:
        servers = self._servers
        inject = {
            "crash": servers.crash,
            "stop": servers.stop,
            "start": servers.start,
            "pause": servers.pause,
            "resume": servers.resume,
            "wipe": servers.wipe,
            "power_loss": servers.power_loss,
        }[what]
        t = self._now()
        hit = inject([name for name in who if name in self._script.processes])
        hit += self._cluster.clients.inject(what, [name for name in who if name not in self._script.processes])
        self._holds.note(what, hit)
        for name in hit if what in KILLING else []:  # the fault that ends a shutdown decides when the process returns
            self._starts_after_stop.pop(name, None)
        # A disk can be lost while no process runs on it.
        if affected := who if what in ("wipe", "power_loss") else hit:
            self._note({"what": what, "who": affected}, t)
        return hit

    def _start(self, who: list[str]) -> None:
        """A server that is still shutting down starts as soon as its process has ended."""
        self._starts_after_stop.update({name: self._now() for name in who if self._servers.is_stopping(name)})
        self._inject("start", who)

    def _change_links(self, step: Step) -> None:
        sources = self._state.resolve(step.sources)
        others = [name for name in self._cluster.hosts if name not in sources]
        destinations = self._state.resolve(step.to) if step.to else others
        directions = directions_of(sources, destinations, step.one_way)
        row: dict[str, Any] = {"what": step.do, "from": sources, "to": destinations, "oneway": step.one_way}
        if step.for_ms is not None and self._script.delays_packets:
            # A row "heal" would end the other cuts and delays between these nodes too.
            end = round(self._now() + step.for_ms / 1000, 3)
            row["until"] = end if end <= self._last_step else None
        if step.do == "heal":
            self._cuts.heal(directions if step.sources else self._cuts.blocked())
            for delay in self._delays:
                delay[:] = [
                    each for each in delay if step.sources and (each.source, each.destination) not in directions
                ]
            self._update_network([row] if directions else [] if step.sources else [{"what": "heal"}])
        elif step.do == "reset" and directions:
            hosts, both_ends = self._cluster.hosts, directions_of(sources, destinations, one_way=False)
            self._machine.reset_connections({(hosts[a], hosts[b]) for a, b in both_ends})
            self._note(row, self._now())
        elif step.do == "delay" and directions:
            self._delays.append([Latency(a, b, step.by_us, step.jitter_us) for a, b in directions])
            if step.for_ms is not None:
                text = f"end the delay between {' '.join(sources)} and {' '.join(destinations)}"
                self._plan(self._now() + step.for_ms / 1000, text, partial(self._end_delay, self._delays[-1]))
            self._update_network([{**row, "by_us": step.by_us, "jitter_us": step.jitter_us}])
        elif directions:
            number = self._cuts.add(directions)
            if step.for_ms is not None:
                text = f"heal the cut between {' '.join(sources)} and {' '.join(destinations)}"
                self._plan(self._now() + step.for_ms / 1000, text, partial(self._end_cut, number, row))
            self._update_network([row])

    def _end_delay(self, delay: list[Latency]) -> None:
        delay.clear()
        self._update_network([])

    def _end_cut(self, number: int, cut: dict[str, Any]) -> None:
        opened = self._cuts.end(number)
        if "until" in cut:
            self._update_network([])
        elif opened == directions_of(cut["from"], cut["to"], cut["oneway"]):
            self._update_network([{**cut, "what": "heal"}])
        else:
            self._update_network([{"what": "heal", "from": [a], "to": [b], "oneway": True} for a, b in sorted(opened)])

    def _update_network(self, rows: list[dict[str, Any]]) -> None:
        hosts = self._cluster.hosts
        self._cluster.network.block_only({(hosts[a], hosts[b]) for a, b in self._cuts.blocked()})
        self._cluster.set_delays([each for delay in self._delays for each in delay])
        t = self._now()
        for row in rows:
            self._note(row, t)

    def finish(self, until: float) -> Play:
        """Kills the servers and the scenario's clients."""
        play, observer = self._play, self._cluster.observer
        if self._cluster.clients.have_failed():
            play.deviations.append("the process of the clients failed")
        self._cluster.clients.end()
        self._servers.pause(self._script.processes)  # so that no server sees another one die
        observer.poll()
        self._servers.crash(self._script.processes)
        for name in self._script.processes:
            self._servers.repair_disk(name)
        self._progress.clear()
        play.end = until
        play.stops = [each.row() for each in observer.facts if isinstance(each.fact, (Stopped, Halted))]
        for request in self._requests:
            if request.sent_at is not None:
                self._note(request.row, request.sent_at - play.zero)
            elif not self._script.is_kraft:
                play.deviations.append(f'no server took the request "{request.text}"')
            if request.error_code:
                self._progress.say(f'Kafka answered "{request.text}" with error code {request.error_code}')
        play.faults = sorted((row for row in play.faults if row["t"] <= until), key=lambda row: row["t"])
        play.deviations += [f'"{each.step.text}" was never triggered' for each in self._triggers if each.fired == 0]
        play.deviations += [f"{name} was still shutting down when it was to start" for name in self._starts_after_stop]
        # Kafka may exit by itself, and the model does so too. A signal comes from elsewhere.
        killed = (each for each in observer.exits if each.code < 0 and not each.was_told_to and not each.has_halted)
        play.deviations += [f"signal {-each.code} from outside the rehearsal ended {each.name}" for each in killed]
        return play
