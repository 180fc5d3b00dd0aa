"""Injects the faults that the user's program asks for, and those that are drawn for it."""

import json
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial

from fencepost_player.application.contact import Contact
from fencepost_player.application.moments import Moment, MomentWatch
from fencepost_player.application.processes import ENDINGS
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.errors import RehearsalError
from fencepost_player.facts import Row
from fencepost_player.faults.agenda import Deviation
from fencepost_player.machines.virtual.machine import ProgramRequest, VirtualMachine
from fencepost_player.player import Player
from fencepost_player.refusals import refusals_of_played_step
from fencepost_player.script import APPLICATION, SERVICE, Step, Target, split_partition, step_of
from fencepost_player.search.saved_faults import fault_of

_MOST_FAULTS = 1000  # as in a scenario
# No step ends one of these faults, so a class's test gives each a length, which `Agenda.hasten` then cuts short.
_OF_DISKS, _LONGEST_MS = ("slow_disk", "hang_disk", "fail_disk", "fail_directory", "fill_disk"), 86_400_000

Answer = Callable[[str], None]


def ask_program(request: Row) -> Row:
    """The C++ program reads this process's standard output, and answers on its standard input."""
    print(json.dumps(request), flush=True)
    if not (line := sys.stdin.readline()):
        raise RehearsalError("nobody answers the requests of the application; start the play with `fencepost`")
    answer: Row = json.loads(line)
    return answer


@dataclass(frozen=True)
class _Origin:
    is_drawn: bool
    moment: Moment | None = None
    answer: Answer | None = None  # follows the first step; a rolling restart has later ones


class AskedFaults:
    def __init__(self, cluster: Cluster, machine: VirtualMachine, player: Player, contact: Contact) -> None:
        self.texts: list[str] = []  # of the faults that have struck, each with its time
        self.ends_disk_faults = False
        self.total_length = 0.0  # in seconds, of the faults that have one
        self._cluster, self._machine, self._player, self._contact = cluster, machine, player, contact
        self._script, self._agenda = cluster.script, player.agenda
        self._armed: list[tuple[MomentWatch, list[Step]]] = []
        self._stopping: list[tuple[Sequence[str], Answer]] = []

    def parsed(self, line: str) -> Row:
        """The scenario gets the topics that the program has created, so that a line can name their partitions."""
        script, assignments = self._script, self._cluster.state.assignments
        own = self._declared_topics()
        created: dict[str, Row] = {}
        for topic, number in sorted(map(split_partition, self._cluster.state.partitions)):
            replicas = [script.server(name).id for name in assignments.get(f"{topic}-{number}", [])]
            if topic not in own and not topic.startswith("__") and replicas:
                created.setdefault(topic, {"partitions": []})["partitions"].append(replicas)
        cluster = {**script.scenario["cluster"], "topics": own | created}
        scenario = {**script.scenario, "cluster": cluster, "faults": [], "on_kafka": script.on_kafka}
        return ask_program({"line": " ".join(line.splitlines()), "scenario": scenario})

    def inject(self, request: ProgramRequest, steps: list[Step], moment: Moment | None) -> None:
        """Answers once the fault has struck, or at once if it waits for a moment."""
        if refusal := self._obstacle_to(steps, request.host):
            request.answer(f"refused {refusal}")
        elif moment is None:
            self._plan(steps, _Origin(False, answer=request.answer))
        else:
            named = self._cluster.state.resolve([each for s in steps for each in (*s.who, *s.sources, *s.to)])
            hosts = [each for each in self._script.program_hosts if each in named] or self._script.program_hosts
            self._armed.append((MomentWatch(self._machine, hosts, moment), steps))
            request.answer("done ")

    def inject_drawn(self, step: Step, moment: Moment | None) -> None:
        """The C++ program gives the step its text."""
        fault = {key: value for key, value in fault_of(step).items() if key != "at"}
        parsed = self.parsed(json.dumps(fault))
        if "steps" not in parsed:
            raise RehearsalError(f"the drawn fault {json.dumps(fault)} cannot be read: {parsed.get('refused')}")
        self._plan([*map(step_of, parsed["steps"])], _Origin(True, moment))

    def serve(self) -> None:
        """Follows each look."""
        for watch, steps in [*self._armed]:
            if meeting := watch.take():
                self._armed.remove((watch, steps))
                # Of several services, the fault hits the one that has come to the moment.
                one = [Target(meeting.host)]
                aimed = [replace(each, who=one) if each.who == [Target(SERVICE)] else each for each in steps]
                self._plan(aimed, _Origin(False, meeting.moment))
        is_stopping = self._cluster.servers.is_stopping, self._cluster.application.is_stopping
        for who, answer in [*self._stopping]:
            if not any(check(name) for name in who for check in is_stopping):
                self._stopping.remove((who, answer))
                answer("done ")

    def disarm(self) -> list[Deviation]:
        """Returns a doubt for each fault whose moment has never come."""
        armed, self._armed = self._armed, []
        for watch, _ in armed:
            watch.cancel()
        cure = "let the program write or commit after the request"
        return [
            Deviation("no-moment", f'"{steps[0].text}" was to strike {watch.moment}, but none came', cure)
            for watch, steps in armed
        ]

    def _declared_topics(self) -> Row:
        topics: Row = self._script.scenario["cluster"].get("topics", {})
        return topics

    def _obstacle_to(self, steps: list[Step], asker: str) -> str:
        script = self._script
        if len(self.texts) + len(steps) > _MOST_FAULTS:
            return f"a play has at most {_MOST_FAULTS} faults"
        for step in steps:
            named = {target.node for target in (*step.who, *step.sources, *step.to) if target.node}
            if named & {each.name for each in script.clients}:  # several of them may share a host
                return "a fault of the scenario's own clients must be among the scenario's faults"
            if step.do in ("crash", "stop") and named & {APPLICATION, asker}:
                return f"that fault would end the process that asks for it; start a service, and {step.do} that"
            if absent := next((each for each in sorted(named) if not script.nodes_named(each)), ""):
                return f"the test has not started {absent if absent != SERVICE else 'a service'}"
            if refusal := next(refusals_of_played_step(script, step), ""):
                return refusal
        return ""

    def _plan(self, steps: list[Step], origin: _Origin) -> None:
        now = self._agenda.now()
        self.total_length += max(((each.at_ms or 0) + (each.for_ms or 0) for each in steps), default=0) / 1000
        for number, step in enumerate(steps):
            due = now + (step.at_ms or 0) / 1000
            is_endless = self.ends_disk_faults and step.for_ms is None and step.do in _OF_DISKS
            timed = replace(step, at_ms=round(due * 1000), for_ms=_LONGEST_MS if is_endless else step.for_ms)
            self._player.plan(timed, due)
            self._agenda.plan(due, "", partial(self._note, timed, origin if number == 0 else None))

    def _note(self, step: Step, origin: _Origin | None) -> None:
        strike, answer = self._player.take_strike(step), origin and origin.answer
        if strike is None:
            if answer:
                cause = "its target does not exist, or is in that state already"
                answer(f'refused "{step.text}" has changed nothing, because {cause}')
            return
        if origin and step.do not in ENDINGS:
            note = self._contact.note_drawn_fault if origin.is_drawn else self._contact.note_asked_fault
            note(step.text, origin.moment is not None)
        who = " ".join(strike.effect.who)
        details = ("" if who in step.text else f" ({who})") + (f", {origin.moment}" if origin and origin.moment else "")
        self.texts.append(f"{step.text} at {strike.at_ms / 1000:.3f} s{details}")
        if (topic := step.topic or step.partition.rpartition("-")[0]) and topic not in self._declared_topics():
            self._agenda.tell("ACT", step.text)  # the recording has only the scenario's topics
        if answer and step.do == "stop":
            self._stopping.append((strike.effect.who, answer))
        elif answer:
            answer("done ")
