"""Collects the result of each invariant."""

from collections.abc import Iterable
from dataclasses import dataclass

from fencepost_player.invariants.hints import Hints
from fencepost_player.invariants.looks import ErrorLogged
from fencepost_player.kafka_files.stored_records import Content


@dataclass(frozen=True)
class Breach:
    t: float
    node: str  # its log is the place to begin reading
    what: str
    error: ErrorLogged | None  # the likeliest cause in the node's log
    log: str = ""  # the partition whose records or leaders can no longer be trusted
    content: Content = ""  # the record that the breach concerns, such as one that the node lacks or has twice
    code: str = ""  # which of the invariant's conditions has failed; logic reads this, and never `what`
    partition: str = ""  # that the breach concerns, if any
    since: float | None = None  # when the state became wrong, if that was before `t`


class Findings:
    def __init__(self, names: Iterable[str]) -> None:
        self.now = 0.0  # of the current look, in wall-clock seconds
        self.states = dict.fromkeys(names, "unobserved")  # or "held", "excused" or "broken"
        self.breaches: dict[str, Breach] = {}  # the first of each invariant
        self.of_look: list[tuple[str, Breach]] = []  # every breach of the current look, with its invariant
        self.broken_logs: set[str] = set()
        self.hints = Hints()
        self.reports: dict[str, tuple[float, str]] = {}  # what is only reported: the first for each subject

    def observe(self, name: str) -> None:
        """The play has shown a situation in which the invariant could have broken."""
        if self.states[name] == "unobserved":
            self.states[name] = "held"

    def breach(
        self,
        name: str,
        node: str,
        what: str,
        log: str = "",
        content: Content = "",
        *,
        code: str = "",
        partition: str = "",
        since: float | None = None,
    ) -> None:
        self.states[name] = "broken"
        error = self.hints.error_for(name, node)
        breach = Breach(self.now, node, what, error, log, content, code or name, partition or log, since)
        self.of_look.append((name, breach))
        self.breaches.setdefault(name, breach)
        if log:
            self.broken_logs.add(log)

    def withdraw(self, name: str, breach: Breach) -> None:
        """Lets the checks go on as if that breach of the current look had not happened."""
        self.of_look.remove((name, breach))
        if self.breaches.get(name) is breach:
            del self.breaches[name]
            if (following := next((each for other, each in self.of_look if other == name), None)) is not None:
                self.breaches[name] = following
            else:
                self.states[name] = "excused"
        if all(each.log != breach.log for each in [*self.breaches.values(), *(each for _, each in self.of_look)]):
            self.broken_logs.discard(breach.log)

    def report(self, subject: str, what: str) -> None:
        self.reports.setdefault(subject, (self.now, what))

    def loss(
        self, name: str, log: str, node: str, what: str, excuse: str | None, content: Content = "", *, code: str = ""
    ) -> None:
        """Notes a loss or a divergence of records. `excuse` names the fault that took these very records."""
        if excuse is None:
            self.breach(name, node, what, log, content, code=code)
            return
        # An earlier, harmless fault must not stand in for the one that has lost an acknowledged record.
        self.report(f"{log} {excuse}" if name == "acked-record-not-lost" else log, f"{what}, after {excuse}")
        if self.states[name] != "broken":
            self.states[name] = "excused"
