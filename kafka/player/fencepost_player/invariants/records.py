"""Builds each partition's committed log, and checks that its records stay where Kafka promises them.

A record is known to be committed once it or a later one was acknowledged with acks=all, was read, or lay below the high
watermark that its leader wrote to disk.
"""

from collections import ChainMap
from collections.abc import Collection, Iterator
from typing import NamedTuple

from fencepost_player.facts import Fact, PartitionState
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, has_client_records, words_for
from fencepost_player.invariants.looks import Checkpoint, DiskDamaged, LogChanged
from fencepost_player.invariants.lost_records import why_lacking, why_lost
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.stored_records import Content, Record

NAMES = ["isr-complete", "acked-record-not-lost", "no-committed-rewrite"]
KRAFT_NAMES = ["eligible-replicas-complete"]


class Placed(NamedTuple):
    """A record in the log of a replica."""

    node: str
    partition: str
    record: Record


class RecordCheck:
    def __init__(self, stored: Stored, history: History, findings: Findings) -> None:
        self._stored, self._logs, self._findings = stored, history.logs, findings
        self._new: list[Placed] = []

    def check(self, facts: list[Fact]) -> None:
        stored, damaged = self._stored, {fact.node for fact in facts if isinstance(fact, DiskDamaged)}
        for fact in facts:
            if isinstance(fact, LogChanged) and has_client_records(fact.log):
                self._check_change(fact.node, fact.log, fact)
            elif isinstance(fact, PartitionState) and fact.partition in self._logs:
                self._check_holders(fact.partition, self._logs[fact.partition].committed.values())
                self._check_ends(fact.partition)
            elif isinstance(fact, Checkpoint) and fact.log in self._logs and stored.is_read(fact.log):
                is_current = fact.node not in damaged  # a power loss can restore an old file
                if is_current and stored.leads(fact.node, fact.log):
                    self._commit_below(fact.node, fact.log, fact.high_watermark)

    def take_committed(self) -> list[Placed]:
        """Returns what the committed logs have gained since the last call, in order."""
        new, self._new = self._new, []
        return new

    def uncommitted(self) -> list[Placed]:
        """The ends of the leaders' logs, whose commit nothing has shown yet."""
        tails: list[Placed] = []
        for partition in filter(self._stored.is_read, self._logs):
            leader = self._stored.leader_of(partition)
            entries = self._stored.logs[leader, partition].entries.items()
            tails += (Placed(leader, partition, each) for at, each in entries if at >= self._logs[partition].end)
        return tails

    def commit(self, partition: str, content: Content, offset: int) -> Record:
        """A client has shown that the record is committed. If it has no copy at that offset, its newest copy is."""
        log = self._logs[partition]
        copies = log.copies[content]
        record = copies.get(offset) or next(reversed(copies.values()), Record(-1, -1, content))
        if log.committed.get(record.offset) != record:
            for node in self.holders_of(partition, content):
                if self._stored.logs[node, partition].entries.get(record.offset) == record:
                    self._commit_below(node, partition, record.offset + 1)
                    break
        self._check_holders(partition, [record])
        return record

    def holders_of(self, partition: str, content: Content) -> list[str]:
        """The brokers that have ever held the record. The leader comes first."""
        holders = self._logs[partition].holders[content]
        return sorted(holders, key=lambda node: (not self._stored.leads(node, partition), node))

    def lacking(
        self, partition: str, nodes: list[int], records: Collection[Record]
    ) -> Iterator[tuple[str, Record, str | None]]:
        """Yields the first missing record of each replica that has an excuse, and the first that has none."""
        deleted = self._logs[partition].deleted
        for node in self._stored.names(nodes):
            held, has_excused = self._stored.logs[node, partition].contents, False
            for record in (each for each in records if not held[each.content] and each.content not in deleted):
                excuse = why_lacking(self._stored, node, partition, record)
                if excuse is None or not has_excused:
                    yield node, record, excuse
                if excuse is None:
                    break
                has_excused = True

    def _check_holders(self, partition: str, committed: Collection[Record]) -> None:
        if not committed or not self._stored.is_read(partition):
            return
        state = self._stored.partitions[partition]
        acknowledged = [record for record in committed if record.content in self._logs[partition].acknowledged]
        leaders = [state.leader] if state.leader >= 0 else []
        for name, nodes, records, sentence in (
            ("acked-record-not-lost", leaders, acknowledged, "{} leads without the acknowledged {}"),
            ("isr-complete", state.isr, committed, "{} is in the ISR without the committed {}"),
            ("eligible-replicas-complete", state.eligible or [], committed, "{} is eligible without the committed {}"),
        ):
            if not records or not nodes:
                continue
            self._findings.observe(name)
            for node, record, excuse in self.lacking(partition, nodes, records):
                if excuse and name == "acked-record-not-lost" and node not in self._stored.awake:
                    continue  # the fault has also ended this leader, and its successor may have the record
                what = sentence.format(node, words_for(partition, record))
                self._findings.loss(name, partition, node, what, excuse, record.content, code="lacks-record")

    def _check_ends(self, partition: str) -> None:
        """A replica may lack the records that were compacted or deleted, but it must not use their offsets again."""
        if not self._stored.is_read(partition):
            return
        state, log = self._stored.partitions[partition], self._logs[partition]
        leaders = [state.leader] if self._stored.leader_of(partition) in self._stored.awake else []
        for name, nodes, role in (
            ("no-committed-rewrite", leaders, "leads"),
            ("isr-complete", state.isr, "is in the ISR of"),
            ("eligible-replicas-complete", state.eligible, "is eligible for"),
        ):
            for node in self._stored.names(nodes):
                end = self._stored.logs[node, partition].end
                beyond = [log.committed[at] for at in range(end, log.end) if at in log.committed]
                if beyond and all(each.content in log.deleted for each in beyond):  # or else a record is missing
                    excuses = (why_lacking(self._stored, node, partition, each) for each in beyond)
                    what = f"{node} {role} {partition} with the log end offset {end}, below the committed {log.end}"
                    excuse, content = next(filter(None, excuses), None), beyond[0].content
                    self._findings.loss(name, partition, node, what, excuse, content, code="ends-early")

    def _check_change(self, node: str, partition: str, change: LogChanged) -> None:
        log, removed = self._logs[partition], self._stored.logs[node, partition].removed
        self._check_holders(partition, [each for at, each in removed.items() if log.committed.get(at) == each])
        if self._stored.logs[node, partition].rolled_back:
            self._check_ends(partition)
        if change.appended and change.appended[0].offset < log.end and self._stored.leads(node, partition):
            for record in (each for each in change.appended if self._differs(node, partition, each.offset)):
                self._check_rewrite(node, partition, record.offset)

    def _differs(self, node: str, partition: str, offset: int) -> bool:
        own, committed = self._stored.logs[node, partition].entries, self._logs[partition].committed
        return offset in own and offset in committed and own[offset].content != committed[offset].content

    def _commit_below(self, node: str, partition: str, end: int) -> None:
        log, replica = self._logs[partition], self._stored.logs[node, partition]
        end = min(end, replica.end)
        if self._differs(node, partition, last := min(end, log.end) - 1):
            self._check_rewrite(node, partition, last)
        known = ChainMap(replica.entries, replica.cleaned, log.trimmed)
        new = [known[offset] for offset in range(log.end, end) if offset in known]
        if new:
            if log.end > 0 and new[0].epoch != log.committed.get(log.end - 1, new[0]).epoch:
                self._findings.observe("no-committed-rewrite")
            log.committed.update((record.offset, record) for record in new)
            log.end = end
            self._new += (Placed(node, partition, record) for record in new)
            self._check_holders(partition, new)
            self._check_ends(partition)

    def _check_rewrite(self, node: str, partition: str, offset: int) -> None:
        """The replica is taken for the truth, although it differs from the committed log at that offset."""
        log, entries = self._logs[partition], self._stored.logs[node, partition].entries
        if why_lost(self._stored, partition, entries[offset].content):
            return  # a deposed leader goes on with records that the partition has abandoned
        while self._differs(node, partition, offset - 1):
            offset -= 1
        removed = log.truncate(offset)
        old, new = removed[0], entries[offset]
        if partition not in self._findings.broken_logs:  # or else this only follows from that breach
            what = f"{node} has {words_for(partition, new)} in the place of the committed {words_for(partition, old)}"
            excuse = why_lacking(self._stored, node, partition, old)
            self._findings.loss("no-committed-rewrite", partition, node, what, excuse, old.content, code="replaced")
        self._check_holders(partition, removed)
