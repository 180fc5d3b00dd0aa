"""Checks the order within each log, and that the logs of one partition match."""

from fencepost_player.facts import Fact
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.looks import LogChanged
from fencepost_player.invariants.lost_records import why_hole, why_lost
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.offsets_topic import is_offsets_log
from fencepost_player.kafka_files.stored_records import Content, Record

NAMES = ["epoch-order", "log-matching"]
KRAFT_NAMES = ["metadata-log-matching"]


class LogShapeCheck:
    def __init__(self, stored: Stored, findings: Findings) -> None:
        self._stored, self._findings = stored, findings
        # By log, offset and epoch: the first holder, the content and the record before it.
        self._first: dict[tuple[str, int, int], tuple[str, Content, Record | None]] = {}

    def check(self, facts: list[Fact]) -> None:
        # Compaction leaves gaps in the logs of the groups, which compaction.py does not follow.
        for change in (fact for fact in facts if isinstance(fact, LogChanged) and not is_offsets_log(fact.log)):
            for record in change.appended:
                self._check_order(change.node, change.log, record.offset, record)
                self._check_match(change.node, change.log, record.offset, record)

    def _check_order(self, node: str, name: str, offset: int, entry: Record) -> None:
        log, previous = self._stored.logs[node, name], offset - 1
        while previous not in log.entries and (previous in log.cleaned or previous in log.unseen):
            previous -= 1
        before = log.entries.get(previous)
        self._findings.observe("epoch-order")
        if before is None and previous >= log.start:
            what = f"the log of {name} on {node} lacks offset {previous}"
            self._findings.loss(
                "epoch-order", name, node, what, why_hole(self._stored, [node], name, previous), code="gap"
            )
        elif before is not None and before.epoch > entry.epoch:
            what = f"on {node}, epoch {entry.epoch} follows epoch {before.epoch} at offset {offset} of {name}"
            self._findings.loss(
                "epoch-order", name, node, what, why_lost(self._stored, name, before.content), code="older-epoch"
            )

    def _is_deleted(self, name: str, offset: int) -> bool:
        """A leader forgets the epochs below its log start. A follower truncates no further, and adopts that start."""
        stored = self._stored
        return name in stored.partitions and stored.logs[stored.leader_of(name), name].has_deleted(offset)

    def _check_match(self, node: str, name: str, offset: int, entry: Record) -> None:
        """If each pair of equal epochs has equal predecessors, then the logs are equal up to there."""
        before = self._stored.logs[node, name].entries.get(offset - 1)
        holder, content, other = self._first.setdefault((name, offset, entry.epoch), (node, entry.content, before))
        invariant = "metadata-log-matching" if name == METADATA_LOG else "log-matching"
        if holder != node:
            self._findings.observe(invariant)
        if content != entry.content:
            differs_at, excuse = offset, why_lost(self._stored, name, content, entry.content)
        elif before and other and (before.epoch, before.content) != (other.epoch, other.content):
            if self._is_deleted(name, offset - 1):
                return
            differs_at, excuse = offset - 1, why_lost(self._stored, name, before.content, other.content)
        else:
            return
        holders = f"two logs of {node}" if holder == node else f"{holder} and {node}"
        what = f"{holders} have epoch {entry.epoch} at offset {offset} of {name}, but differ at offset {differs_at}"
        self._findings.loss(invariant, name, node, what, excuse, code="logs-differ")
