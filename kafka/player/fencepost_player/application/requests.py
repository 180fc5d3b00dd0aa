"""Carries out what the user's program asks for during a play. The JUnit extension's `Cluster` makes these requests.

crash leader(t-0) for 20s   a fault, which strikes at once; a stop is answered after the exit
crash service after commit  a fault that waits for a moment (moments.py)
show isr(t-0)               a state
wait leader(t-0) != b1      until the condition holds; "within 10s" replaces the limit of a minute
wait 5s
draw faults [LONGEST]       draws faults from the seed, until they or the scenario end
end faults                  ends all faults, and waits for the recovery
start service WORD...       starts a process (services.py), and answers with its name and number
close service NUMBER        stops that process for good
end                         ends the scenario before "until"

JUnit adds these lines. A limit is the time that one test may take, besides the lengths of its faults.

play method [LIMIT]         the program is one test, and ends the scenario with that test's method
idle since fault            the test has not waited since its last fault, so only background threads have met that
play class LIMIT            the program has several tests, and sends the next three lines for each
begin test
end method                  closes the test's services, and is answered after the recovery
end test passed|failed      is answered with the test's findings (junit_tests.py)

The answer is "done", "refused" or "timeout", followed by a space and a text. The C++ program reads the faults, states
and times (kafka/script/requests.h), so they mean what they mean in `serve`.
"""

import math
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from fencepost_player.application.asked_faults import AskedFaults
from fencepost_player.application.client_records import ClientRecords
from fencepost_player.application.contact import Contact
from fencepost_player.application.drawn_requests import RequestedDraws
from fencepost_player.application.fault_ending import FaultEnding
from fencepost_player.application.junit_tests import JUnitTests
from fencepost_player.application.moments import split_moment
from fencepost_player.application.program_notes import note_on_silence, notes_on_fault
from fencepost_player.application.record_story import RecordStory
from fencepost_player.application.services import Services
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.errors import RehearsalError
from fencepost_player.facts import Fact, Row
from fencepost_player.faults.triggers import UNOBSERVABLE_STATES, holds, value_of
from fencepost_player.inspection.recovery_watch import RecoveryWatch
from fencepost_player.invariants.judge import Judge
from fencepost_player.machines.virtual.machine import ProgramRequest, VirtualMachine
from fencepost_player.player import Player
from fencepost_player.script import Condition, step_of

_LONGEST_LINE = 4096
_RECORD_CHECK_INTERVAL = 0.5  # seconds


@dataclass(frozen=True)
class _Wait:
    request: ProgramRequest
    deadline: float  # seconds from 0
    words: str
    condition: Condition | None
    is_negated: bool


class _WrongLineError(RehearsalError):
    """The message is the reason of the refusal."""


class Requests:
    def __init__(self, cluster: Cluster, player: Player, judge: Judge, recovery: RecoveryWatch) -> None:
        machine = cluster.machine
        assert isinstance(machine, VirtualMachine)
        self._cluster, self._machine, self._player, self._judge = cluster, machine, player, judge
        self._agenda, self._application = player.agenda, cluster.application
        self._records = records = ClientRecords(judge.stored, judge.history, machine.network.addresses)
        self._contact = Contact(cluster.script, machine, records)
        self._faults = AskedFaults(cluster, machine, player, self._contact)
        self._services = Services(cluster, machine, player.agenda)
        self._ending = FaultEnding(cluster, player, recovery, records)
        self._tests = JUnitTests(cluster, judge.stored, player.agenda, self._faults, records)
        self._waits: list[_Wait] = []
        self._draws: RequestedDraws | None = None
        self._unit = ""  # "method" or "class", under JUnit
        self._has_drawn = self._has_ended = False
        self._lasting_services: list[str] = []  # those that were open before the present test
        self._notes: dict[str, str] = {}  # the first about each subject
        self._faults_noted = 0

    def is_over(self) -> bool:
        """Whether the program has ended the scenario, and no fault lasts. The scenario's own clients need "until"."""
        return self._has_ended and not self._cluster.script.clients and not math.isfinite(self._agenda.next_due())

    def note_look(self, facts: list[Fact]) -> None:
        """Follows the judge's look."""
        if self._application.instances:
            self._records.note_look(facts)
            self._tests.note_breaches(self._judge.findings.of_look)

    def serve(self) -> float:
        """Follows each look. Returns the time by which it must be called again."""
        if not self._application.instances:
            return math.inf
        self._take_news()
        self._faults.serve()
        for request in self._machine.take_requests():
            try:
                self._take(request)
            except _WrongLineError as error:
                request.answer(f"refused {error}")
        if self._ending.is_under_way:
            self._tests.restart_clock()
        if not self._has_ended and self._agenda.now() >= self._tests.deadline:
            self._abandon_test()
        if self._application.has_exited and (self._unit or self._has_drawn or self._faults.texts):
            self._end()
        self._waits = [each for each in self._waits if not self._is_answered(each)]
        times = [self._services.serve(), self._ending.serve(), *(each.deadline for each in self._waits)]
        if self._draws is not None:
            steps, moment = self._draws.due_steps()
            for step in steps:
                self._faults.inject_drawn(step, moment)
            times.append(self._draws.latest)
        return min([*times, math.inf if self._has_ended else self._tests.deadline])

    def await_records(self) -> None:
        """Follows the program's end. TCP may still deliver what the program has sent with acks=0."""
        if not self._application.instances or self._judge.findings.breaches:
            return
        self._take_news()
        while not self._records.have_settled(self._agenda.now()):
            self._player.play_on(self._agenda.now() + _RECORD_CHECK_INTERVAL, lambda: False)

    def findings(self) -> Row:
        """The members of findings.json. Also adds the story of the records to the timeline."""
        records, lines = self._records, []
        if self._application.instances:
            records.find_losses()
            if records.lost or self._judge.findings.breaches:
                story = RecordStory(self._cluster, self._judge.stored, records, self._agenda.zero, -math.inf)
                lines = story.lines(records.lost)
        for line in lines:
            self._agenda.tell("app", line.what, line.t)
        if self._faults.texts:  # such a fault has no exact time to keep, and a shutdown may outlast it
            self._agenda.deviations = [each for each in self._agenda.deviations if each.code != "late-step"]
        silently = sum(each.acks == "0" for each in records.lost)
        counts = {"acknowledged": len(records.acknowledged), "lost": len(records.lost), "lost_silently": silently}
        return {
            "requested_faults": self._faults.texts,
            "program_records": {**counts, "story": [*map(str, lines)]},
            "notes": [*self._notes.values()],
        }

    def _take_news(self) -> None:
        self._records.note_rows(self._machine.take_client_events(), self._agenda.now())
        for port, t in self._machine.take_silences():
            self._notes.setdefault(f"port {port}", note_on_silence(port, t - self._agenda.zero))
        for fault in self._application.struck[self._faults_noted :]:
            self._notes |= {note: note for note in notes_on_fault(fault, self._judge.stored)}
        self._faults_noted = len(self._application.struck)

    def _take(self, request: ProgramRequest) -> None:
        if len(request.line) > _LONGEST_LINE:
            raise _WrongLineError(f"a line has at most {_LONGEST_LINE} characters")
        done = partial(request.answer, "done ")
        match request.line.split():
            case ["draw", "faults", *longest]:
                self._draw_faults(self._seconds_in(longest) * 1000)
                done()
            case ["end", "faults"]:
                self._stop_drawing()
                self._ending.begin(done)
            case ["start", "service", first, *others] if first.isdecimal() or first.startswith("="):
                self._services.start(request, [first, *others])
            case ["close", "service", number] if number.isdecimal():
                self._services.close_numbered(int(number), done)
            case ["end"]:
                self._end()
                done()
            case ["play", "method" | "class" as unit, *limit]:
                self._begin_unit(unit, self._seconds_in(limit))
                done()
            case ["begin", "test"]:
                self._lasting_services = [*self._services.open]
                self._application.skip_logged_errors()
                self._tests.restart_clock()
                done()
            case ["idle", "since", "fault"]:
                self._contact.note_idleness()
                done()
            case ["end", "method"]:
                self._end_method(done)
            case ["end", "test", result]:
                self._end_method(partial(self._conclude_test, request, result == "failed"))
            case _:
                self._carry_out(request)

    def _seconds_in(self, words: list[str]) -> float:
        """No words mean no limit."""
        if not words:
            return math.inf
        wait = self._faults.parsed(f"wait {' '.join(words)}").get("wait", {})
        if not wait.get("length_us") or "condition" in wait:
            raise _WrongLineError(f'"{" ".join(words)}" is not a length of time; write one such as "90s" or "10m"')
        return float(wait["length_us"] / 1e6)

    def _begin_unit(self, unit: str, limit: float) -> None:
        script = self._cluster.script
        self._unit, self._tests.limit, self._faults.ends_disk_faults = unit, limit, unit == "class"
        self._tests.restart_clock()
        if unit == "class" and (script.clients or script.steps):
            raise RehearsalError("the scenario of a class cannot have clients or faults; use it in a @FencepostTest")

    def _draw_faults(self, longest_ms: float) -> None:
        if self._draws is None:
            turn, services = self._machine.seed + self._tests.count, lambda: [*self._services.open]
            parts = self._cluster, self._player, self._judge.stored, self._records
            self._draws, self._has_drawn = RequestedDraws(*parts, services, turn, longest_ms), True

    def _stop_drawing(self) -> None:
        if self._draws is not None:
            self._draws.cancel()
        self._draws = None

    def _judge_contact(self) -> None:
        self._stop_drawing()
        self._tests.doubts += [*self._faults.disarm(), *filter(None, [self._contact.conclude_test()])]

    def _end_method(self, then: Callable[[], None]) -> None:
        """A service that came back now could hold locks that the test's cleanup needs."""
        self._judge_contact()
        own = [each for each in self._services.open if each not in self._lasting_services]
        self._services.close(own, partial(self._ending.begin, then))

    def _conclude_test(self, request: ProgramRequest, has_failed: bool) -> None:
        self._tests.restart_clock()
        request.answer(f"done {self._tests.conclude(has_failed)}")

    def _abandon_test(self) -> None:
        place = self._application.whereabouts(self._application.instances[0])
        what = f"the test was still running after {self._tests.limit:g} s of virtual time{place}"
        self._agenda.deviate("test-runs-on", what, "give a slow test more time with `until`")
        self._application.abandon()
        self._agenda.hasten()

    def _end(self) -> None:
        if self._has_ended:
            return
        self._judge_contact()
        self._records.find_losses()  # the test's cleanup may delete its topics
        of_clients = self._contact.doubt_of_clients(self._unit == "method") if self._unit else None
        of_draws = self._contact.doubt_of_draws() if self._has_drawn else None
        self._agenda.deviations += [of_clients] if of_clients else [*self._tests.doubts, *filter(None, [of_draws])]
        if self._unit == "class":
            self._agenda.hasten()
        self._has_ended = True

    def _carry_out(self, request: ProgramRequest) -> None:
        line, moment = split_moment(request.line)
        parsed = self._faults.parsed(line)
        if "refused" in parsed:
            raise _WrongLineError(parsed["refused"])
        if "steps" in parsed:
            self._contact.note_request()
            self._faults.inject(request, [*map(step_of, parsed["steps"])], moment)
            return
        state = parsed.get("show") or parsed["wait"].get("condition")
        condition = Condition(**state) if state else None
        if moment is not None:
            raise _WrongLineError(f"only a fault can come {moment}")
        if condition is not None:
            if condition.word in UNOBSERVABLE_STATES:
                raise _WrongLineError(f"Kafka does not show {condition.word} while it runs; use log_end_offset")
            self._contact.note_watching()
        if wait := parsed.get("wait"):
            deadline = self._agenda.now() + wait["length_us"] / 1e6
            self._waits.append(_Wait(request, deadline, wait["words"], condition, wait["is_negated"]))
        elif condition is not None:
            request.answer(f"done {value_of(condition, self._cluster.state)}")

    def _is_answered(self, wait: _Wait) -> bool:
        is_late, state = self._agenda.now() >= wait.deadline, self._cluster.state
        if wait.condition is None:
            if is_late:
                wait.request.answer("done ")
            return is_late
        value = value_of(wait.condition, state)
        if holds(wait.condition, state, is_exact=True) != wait.is_negated:
            wait.request.answer(f"done {value}")
            return True
        if is_late:
            wait.request.answer(f"timeout {wait.words} did not come true in time; the value is {value}")
        return is_late
