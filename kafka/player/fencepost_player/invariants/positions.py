"""Checks that a consumer is given every offset once and in order, until its position is reset."""

from __future__ import annotations

from collections import defaultdict

from fencepost_player.facts import Fact
from fencepost_player.invariants.excuses import Excuses
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.looks import Owns, PositionReset, ProcessStarted, Read

NAMES = ["reads-without-gaps"]


class PositionCheck:
    def __init__(self, excuses: Excuses, findings: Findings) -> None:
        self._excuses, self._findings = excuses, findings
        self._positions: defaultdict[str, dict[str, int]] = defaultdict(dict)  # by consumer and partition
        # A look does not order a reset among the reads, so each reset permits the next jump.
        self._resets: set[tuple[str, str]] = set()

    def check(self, facts: list[Fact]) -> None:
        for fact in facts:
            if isinstance(fact, PositionReset):
                self._resets.add((fact.node, fact.partition))
            elif isinstance(fact, ProcessStarted):
                self._positions.pop(fact.node, None)
            elif isinstance(fact, Owns):
                for partition in self._positions[fact.node].keys() - fact.partitions:
                    del self._positions[fact.node][partition]
            elif isinstance(fact, Read):
                self._check_read(fact)

    def _check_read(self, read: Read) -> None:
        position = self._positions[read.node].get(read.partition)
        self._positions[read.node][read.partition] = read.offset + 1
        if position == read.offset:
            self._findings.observe("reads-without-gaps")
        elif position is None or (read.node, read.partition) in self._resets:
            self._resets.discard((read.node, read.partition))
        else:
            what = f"{read.node} reads offset {read.offset} of {read.partition} after offset {position - 1}"
            excuse = self._excuses.for_offset(read.partition, position) if read.offset > position else None
            self._findings.loss("reads-without-gaps", read.partition, read.node, what, excuse)
