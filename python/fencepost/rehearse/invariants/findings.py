"""Collects the result of each invariant."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any


class Findings:
    def __init__(self, names: Iterable[str]) -> None:
        self.now = 0.0  # of the current look, in wall-clock seconds
        self.results: dict[str, dict[str, Any]] = {name: {"state": "unobserved"} for name in names}
        self.reports: dict[str, tuple[float, str]] = {}  # what is only reported: the first for each subject
        self._damage: dict[str, str] = {}

    def observe(self, name: str) -> None:
        """The play has shown a situation in which the invariant could have broken."""
        if self.results[name]["state"] == "unobserved":
            self.results[name] = {"state": "held"}

    def breach(self, name: str, node: str, what: str) -> None:
        """The log of `node` is the place to begin reading."""
        if self.results[name]["state"] != "broken":
            self.results[name] = {"state": "broken", "t": self.now, "node": node, "what": what}

    def report(self, subject: str, what: str) -> None:
        self.reports.setdefault(subject, (self.now, what))

    def damage(self, log: str, cause: str) -> None:
        """From now on, Kafka promises nothing about the records of this partition."""
        self._damage.setdefault(log, cause)

    def is_damaged(self, log: str) -> bool:
        return log in self._damage

    def loss(self, name: str, log: str, node: str, what: str) -> None:
        """Notes a loss or a divergence of records, which breaks the invariant unless the partition is damaged."""
        if log not in self._damage:
            self.breach(name, node, what)
            return
        self.report(log, f"{what}, after {self._damage[log]}")
        if self.results[name]["state"] != "broken":
            self.results[name] = {"state": "excused"}
