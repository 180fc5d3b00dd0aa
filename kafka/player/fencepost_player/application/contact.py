"""Makes sure that a test has met the cluster and its faults. A test that talks to another broker would pass anyway."""

from typing import NamedTuple

from fencepost_player.application.client_records import ClientRecords
from fencepost_player.faults.agenda import Deviation
from fencepost_player.machines.virtual.machine import VirtualMachine
from fencepost_player.script import Script


class _Fault(NamedTuple):
    text: str
    calls: int  # of the program, until the fault


class Contact:
    def __init__(self, script: Script, machine: VirtualMachine, records: ClientRecords) -> None:
        self._script, self._machine, self._records = script, machine, records
        self._asked: _Fault | None = None  # the latest one
        self._drawn: _Fault | None = None  # the first one of this test
        self._unmet_drawn: _Fault | None = None  # of an earlier test
        self._has_met_drawn = self._has_watched = self._has_watched_fault = False
        self._is_last_request = self._is_idle = False  # of the latest asked fault

    def note_request(self) -> None:
        """The test has asked for any step, which may also end a fault or wait for a moment."""
        self._is_last_request = False

    def note_idleness(self) -> None:
        """The test has not waited for anything since its last request."""
        self._is_idle = self._is_last_request

    def note_asked_fault(self, text: str, is_met: bool) -> None:
        """A fault that strikes during a request of the program has been met."""
        self._asked, self._has_watched_fault = None if is_met else _Fault(text, self._calls()), False
        self._is_last_request, self._is_idle = True, False

    def note_drawn_fault(self, text: str, is_met: bool) -> None:
        self._has_met_drawn |= is_met
        self._drawn = self._drawn or _Fault(text, self._calls())

    def note_watching(self) -> None:
        """The program has asked for a state of the cluster."""
        self._has_watched = self._has_watched_fault = True

    def conclude_test(self) -> Deviation | None:
        """Judges the faults that the test has asked for, and forgets them."""
        asked, drawn, self._asked, self._drawn = self._asked, self._drawn, None, None
        if drawn is not None:
            self._has_met_drawn |= self._is_met(drawn)
            self._unmet_drawn = drawn
        if asked is None or not self._is_met(asked):
            return asked and self._doubt_of(asked)
        what = f'the test ended without waiting for anything after the fault "{asked.text}"'
        return Deviation("unmet-fault", what, "let it use a client after the fault") if self._is_idle else None

    def doubt_of_draws(self) -> Deviation | None:
        """One met fault is enough, because a class may also have tests that need no Kafka."""
        if self._has_met_drawn:
            return None
        if self._unmet_drawn is not None:
            return self._doubt_of(self._unmet_drawn)
        what = "the test ended before a drawn fault could strike"
        return Deviation("no-drawn-fault", what, "let the test write a record, or run for a second")

    def doubt_of_clients(self, may_only_watch: bool) -> Deviation | None:
        if self._calls() or (may_only_watch and self._has_watched and self._has_no_client()):
            return None
        return Deviation("no-client", f"no client connected to {self._brokers()}", self._cure("create a client"))

    def _is_met(self, fault: _Fault) -> bool:
        """Watching is enough only in a test of the cluster itself."""
        return self._calls() > fault.calls or (self._has_watched_fault and self._has_no_client())

    def _has_no_client(self) -> bool:
        return not self._records.settings and not self._calls()

    def _doubt_of(self, fault: _Fault) -> Deviation:
        what = f'no client tried to reach {self._brokers()} after the fault "{fault.text}"'
        return Deviation("unmet-fault", what, self._cure("let a client work after the fault"))

    def _cure(self, otherwise: str) -> str:
        ours = [*self._machine.network.addresses.values()]
        lists = sorted(each.strip("[]") for each in self._records.settings.get("bootstrap.servers", ()))
        foreign = [each for each in lists if each and not any(f"{address}:" in each for address in ours)]
        if not foreign:
            return otherwise
        return (
            f"a client uses {foreign[0]} instead; remove the test's own broker, such as a leftover @EmbeddedKafka or "
            "container, and give the client the cluster's bootstrap servers"
        )

    def _brokers(self) -> str:
        *others, last = (each.name for each in self._script.servers if each.is_broker)
        return f"{', '.join(others)} or {last}" if others else last

    def _calls(self) -> int:
        return sum(map(self._machine.network_calls, self._script.program_hosts))
