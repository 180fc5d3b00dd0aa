"""Checks that each snapshot of the metadata equals the replay of the committed log up to the snapshot's offset.

A server writes its snapshots from the image on which it acts, and loads the newest one at its next start (KIP-630).
"""

from dataclasses import dataclass, field
from typing import NamedTuple

from fencepost_player.facts import Fact, NodeFact
from fencepost_player.invariants.findings import Findings

KRAFT_NAMES = ["snapshots-match-log"]
(NAME,) = KRAFT_NAMES


class Difference(NamedTuple):
    kind: str  # as in a Subject of the image
    subject: str  # "the topic orders"
    since: float | None  # of the subject's last committed record, in wall-clock seconds
    is_missing: bool = False  # from the snapshot
    member: str = ""  # the first that differs; empty: only one side has the subject
    found: str = ""
    committed: str = ""

    @property
    def code(self) -> str:
        return f"{'wrong' if self.member else 'missing' if self.is_missing else 'extra'} {self.kind}"

    def words(self) -> str:
        if self.member:
            return f'has "{self.member}" {self.found} instead of {self.committed} for {self.subject}'
        return f"lacks {self.subject}" if self.is_missing else f"has {self.subject}, unlike the committed log"


@dataclass(frozen=True)
class SnapshotCompared(NodeFact):
    """The snapshot replaces the records below the offset `end`, which are committed."""

    kind = "snapshot_compared"
    end: int
    is_readable: bool = True
    differences: list[Difference] = field(default_factory=list)  # in the order of their subjects' first records


def check(facts: list[Fact], findings: Findings) -> None:
    for fact in (each for each in facts if isinstance(each, SnapshotCompared)):
        findings.observe(NAME)
        snapshot = f"the metadata snapshot of {fact.node} at offset {fact.end}"
        if not fact.is_readable:
            findings.breach(NAME, fact.node, f"{snapshot} cannot be replayed", code="unreadable")
        for each in map(Difference._make, fact.differences):  # JSON has turned them into lists
            what = f"{snapshot} {each.words()}"
            findings.breach(NAME, fact.node, what, content=each.subject, code=each.code, since=each.since)
