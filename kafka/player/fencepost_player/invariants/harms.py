"""Requires a permission for each lost, duplicated, reordered or skipped record.

The program's ledger counts those records (inspection/history_file.py).
"""

from collections import Counter, defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, words_for
from fencepost_player.invariants.looks import Acknowledged
from fencepost_player.invariants.lost_records import why_forgotten, why_lacking
from fencepost_player.invariants.reads import ReadCheck
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.weak_settings import WeakSettings
from fencepost_player.kafka_files.stored_records import Content, Numbered, Record

NAMES = ["harms-permitted"]
_KINDS = ("lost", "duplicated", "reordered", "skipped")


class _Harm(NamedTuple):
    kind: str
    node: str
    partition: str
    record: Record
    permission: str | None  # a setting or an excuse


class HarmCheck:
    def __init__(
        self, stored: Stored, history: History, reads: ReadCheck, weak: WeakSettings, findings: Findings
    ) -> None:
        self._stored, self._history, self._reads = stored, history, reads
        self._weak, self._findings = weak, findings

    def check(self, is_end: bool) -> None:
        """Follows the other checks of records, because a more specific breach stands for its partition's harms."""
        findings, permitted = self._findings, Counter[tuple[str, str]]()
        explained = findings.broken_logs | {each.partition for each in findings.breaches.values()}
        if any(self._history.writes.values()):
            findings.observe("harms-permitted")
        for kind, node, partition, record, permission in self._harms():
            if permission is not None:
                permitted[kind, permission] += 1
            elif partition not in explained:
                what = f"{words_for(partition, record)} is {kind}, which no setting and no fault permits"
                findings.breach("harms-permitted", node, what, partition, record.content, code=kind)
        for (kind, permission), count in permitted.items() if is_end else []:
            records = "1 record" if count == 1 else f"{count} records"
            findings.report(f"{kind} {permission}", f"the play ends with {records} {kind}, which {permission} permits")

    def _harms(self) -> Iterator[_Harm]:
        acks: defaultdict[str, list[Acknowledged]] = defaultdict(list)
        for call in (each for writes in self._history.writes.values() for each in writes.values()):
            if isinstance(call.subject, Acknowledged):
                acks[call.subject.partition].append(call.subject)
        for topic in sorted({each.topic for each in self._stored.script.producers}):
            for partition in self._stored.partitions_of(topic):
                node = self._deciding_replica(partition, acks[partition])
                yield from self._losses(node, partition, acks[partition])
                yield from self._retries(node, partition)
                for consumer, record, permission in self._reads.skips(node, partition):
                    yield _Harm("skipped", consumer, partition, record, permission)

    def _deciding_replica(self, partition: str, acks: list[Acknowledged]) -> str:
        """Without a leader, the replica that has the most acknowledged records."""
        logs, leader = self._stored.logs, self._stored.leader_of(partition)
        if leader != "none":
            return leader
        replicas = self._stored.assignments[partition]
        return max(replicas, key=lambda node: sum(logs[node, partition].contents[ack.content] > 0 for ack in acks))

    def _losses(self, node: str, partition: str, acks: list[Acknowledged]) -> Iterator[_Harm]:
        log, held = self._history.logs[partition], self._stored.logs[node, partition].contents
        reached: dict[str, float] = {}  # when the last record that has arrived was due, by producer
        for ack in acks:
            if held[ack.content] or ack.content in log.deleted:
                reached[ack.node] = self._history.due(ack.content)
                continue
            record = next(reversed(log.copies[ack.content].values()), Record(-1, -1, ack.content))
            has_leader, holders = self._stored.leads(node, partition), sorted(log.holders[ack.content])
            causes = [why_lacking(self._stored, n, partition, record) for n in ([node] if has_leader else holders)]
            if ack.content not in log.acknowledged:
                causes.insert(0, self._weak.for_loss(ack, reached.get(ack.node, 0), has_leader))
            yield _Harm("lost", node, partition, record, next(filter(None, causes), None))

    def _retries(self, node: str, partition: str) -> Iterator[_Harm]:
        firsts: dict[Content, Record] = {}
        greatest: dict[str, tuple[int, Record]] = {}  # the value, by producer
        log, committed = self._stored.logs[node, partition], self._history.logs[partition].committed
        for record in log.entries.values():
            # A former leader keeps its uncommitted records below the log start offset, where nobody can read them.
            is_left_over = log.has_deleted(record.offset) and committed.get(record.offset) != record
            if is_left_over or not isinstance(record.content, Numbered):
                continue
            name, value = record.content
            if (earlier := firsts.setdefault(record.content, record)) is not record:
                kind = "duplicated"
            elif value < greatest.setdefault(name, (value, record))[0]:
                kind, earlier = "reordered", greatest[name][1]
            else:
                greatest[name] = value, record
                continue
            permission = self._weak.for_copy(partition, record.content, is_second=kind == "duplicated")
            permission = permission or why_forgotten(self._stored, partition, earlier, record)
            yield _Harm(kind, node, partition, record, permission)
