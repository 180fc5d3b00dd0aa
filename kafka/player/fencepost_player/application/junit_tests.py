"""Gives each JUnit test of a play its time limit and its own share of the findings."""

import math
from collections.abc import Iterable, Iterator

from fencepost_player.application.asked_faults import AskedFaults
from fencepost_player.application.client_records import ClientRecords
from fencepost_player.application.record_story import RecordStory
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.faults.agenda import Agenda, Deviation
from fencepost_player.inspection.findings_file import sentence_of
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored


class JUnitTests:
    def __init__(
        self, cluster: Cluster, stored: Stored, agenda: Agenda, faults: AskedFaults, records: ClientRecords
    ) -> None:
        self.limit = math.inf  # seconds for each test, besides the lengths of its faults
        self.doubts: list[Deviation] = []  # about the present test
        self.count = 0  # of the tests that have ended
        self._cluster, self._stored, self._agenda = cluster, stored, agenda
        self._faults, self._records = faults, records
        self._breaches: dict[str, Breach] = {}  # the first of each invariant in the present test
        self._known: set[tuple[str, str]] = set()  # a check may repeat a breach at each look
        self._since = self._clock_start = self._earlier_length = 0.0
        self._faults_told = self._losses_told = 0

    @property
    def deadline(self) -> float:
        return self._clock_start + self.limit + self._faults.total_length - self._earlier_length

    def restart_clock(self) -> None:
        self._clock_start, self._earlier_length = self._agenda.now(), self._faults.total_length

    def note_breaches(self, breaches: Iterable[tuple[str, Breach]]) -> None:
        for name, breach in breaches:
            if (name, breach.what) not in self._known or name == "application-passes":
                self._known.add((name, breach.what))
                self._breaches.setdefault(name, breach)

    def conclude(self, has_failed: bool) -> str:
        """Returns a line "KIND TEXT" for each finding since the last test, as fencepost.junit.Findings reads them."""
        text = "\n".join(f"{kind} {' '.join(str(what).splitlines())}" for kind, what in self._findings(has_failed))
        self._since, self._breaches, self.doubts, self.count = self._agenda.now(), {}, [], self.count + 1
        self._faults_told, self._losses_told = len(self._faults.texts), len(self._records.lost)
        return text

    def _findings(self, has_failed: bool) -> Iterator[tuple[str, object]]:
        zero, faults = self._agenda.zero, self._faults.texts[self._faults_told :]
        if faults or self._breaches:
            self._records.find_losses()
        lost = self._records.lost[self._losses_told :]
        for name, breach in self._breaches.items():
            yield "broken", f"{name}: at {breach.t - zero:.3f} s: {sentence_of(breach, zero)}"
        yield from (("undecided", f"{each.what}; {each.cure}") for each in self.doubts)
        yield from (("fault", each) for each in faults)
        yield "lost", len(lost)
        yield "lost-silently", sum(each.acks == "0" for each in lost)
        if has_failed or lost or self._breaches:
            story = RecordStory(self._cluster, self._stored, self._records, zero, self._since)
            yield from (("record", each) for each in story.lines(lost))
