"""Checks that committed records stay where Kafka promises them.

A record is known to be committed once it was acknowledged with acks=all, was read, or lay below the high watermark that
its leader wrote to disk.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable
from typing import NamedTuple

from fencepost_player.facts import Fact, PartitionState
from fencepost_player.invariants.excuses import Excuses
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.looks import OF_APPLICATION, Acknowledged, Checkpoint, DiskDamaged, LogChanged, Read
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.offsets_topic import is_offsets_log
from fencepost_player.script import Producer, split_partition

NAMES = [
    "isr-complete",
    "acked-record-not-lost",
    "acks-all-earned",
    "no-duplicate",
    "committed-reads",
    "repeatable-reads",
]
KRAFT_NAMES = ["eligible-replicas-complete"]


class _Lack(NamedTuple):
    node: str
    content: str
    excuse: str | None


class RecordCheck:
    def __init__(self, stored: Stored, excuses: Excuses, findings: Findings) -> None:
        self._stored, self._excuses, self._findings = stored, excuses, findings
        # By partition, the contents in the order of their commits. True: it was acknowledged with acks=all.
        self._committed: defaultdict[str, dict[str, bool]] = defaultdict(dict)
        self._offsets: dict[str, int] = {}  # where each content was last appended
        self._holders: defaultdict[str, set[str]] = defaultdict(set)  # at any time
        self._reads: dict[tuple[str, int], str] = {}
        self._checkpoints: Counter[str] = Counter()
        self._fewest_replicas: dict[str, int] = {}  # by topic; Kafka can cap min.insync.replicas at this number

    def check(self, facts: list[Fact]) -> None:
        damaged = {fact.node for fact in facts if isinstance(fact, DiskDamaged)}
        for fact in facts:
            if isinstance(fact, (LogChanged, Checkpoint)) and (fact.log == METADATA_LOG or is_offsets_log(fact.log)):
                continue
            if isinstance(fact, LogChanged):
                self._check_log(fact.node, fact.log, fact)
            elif isinstance(fact, PartitionState):
                self._note_replicas(fact.partition)
                self._check_holders(fact.partition, self._committed[fact.partition])
            elif isinstance(fact, Checkpoint) and fact.node not in damaged:  # a power loss can restore an old file
                self._check_checkpoint(fact.node, fact.log, fact.high_watermark)
            elif isinstance(fact, Acknowledged) and self._producer_of(fact.content).config["acks"] in ("all", "-1"):
                self._check_ack(fact.partition, fact.content)
            elif isinstance(fact, Read):
                self._check_read(fact.node, fact.partition, fact.offset, fact.content)

    def _producer_of(self, content: str) -> Producer:
        return self._stored.script.producers[int(content.partition(":")[0])]

    def _words(self, partition: str, content: str) -> str:
        if content.startswith(OF_APPLICATION):
            return f"record at offset {self._offsets[content]} of {partition}"
        record = f"record {content.partition(':')[2]} of {self._producer_of(content).name}"
        return f"{record} (offset {self._offsets[content]} of {partition})" if content in self._offsets else record

    def _note_replicas(self, partition: str) -> None:
        topic, count = split_partition(partition)[0], len(self._stored.assignments.get(partition, []))
        self._fewest_replicas[topic] = min(count, self._fewest_replicas.get(topic, count))

    def _lacking(self, partition: str, nodes: list[int], contents: Collection[str]) -> Iterable[_Lack]:
        """Yields the first missing record of each replica that has an excuse, and the first that has none."""
        for node in self._stored.names(nodes):
            log, has_excused = self._stored.logs[node, partition], False
            for content in (each for each in contents if not log.contents[each]):
                if content.startswith(OF_APPLICATION) and self._offsets[content] < log.start:
                    continue  # the application may have deleted it, or set a retention
                excuse = self._excuses.for_replica(node, partition, content, self._offsets.get(content))
                if excuse is None or not has_excused:
                    yield _Lack(node, content, excuse)
                if excuse is None:
                    break
                has_excused = True

    def _check_holders(self, partition: str, committed: Collection[str]) -> None:
        state = self._stored.partitions.get(partition)
        if state is None or split_partition(partition)[0] in self._stored.unread_topics:
            return
        acknowledged = [content for content in committed if self._committed[partition][content]]
        leaders = [state.leader] if state.leader >= 0 else []
        for name, nodes, contents, sentence in (
            ("acked-record-not-lost", leaders, acknowledged, "{} leads without the acknowledged {}"),
            ("isr-complete", state.isr, committed, "{} is in the ISR without the committed {}"),
            ("eligible-replicas-complete", state.eligible or [], committed, "{} is eligible without the committed {}"),
        ):
            if contents and nodes:
                self._findings.observe(name)
            for node, content, excuse in self._lacking(partition, nodes, contents):
                if excuse and name == "acked-record-not-lost" and node not in self._stored.awake:
                    continue  # the fault has also ended this leader, and its successor may have the record
                what = sentence.format(node, self._words(partition, content))
                self._findings.loss(name, partition, node, what, excuse, content)

    def _commit(self, partition: str, contents: list[str]) -> None:
        for content in contents:
            self._committed[partition].setdefault(content, False)
        self._check_holders(partition, contents)

    def _check_log(self, node: str, partition: str, change: LogChanged) -> None:
        removed = (entry.content for entry in self._stored.logs[node, partition].removed.values())
        self._check_holders(partition, [content for content in removed if content in self._committed[partition]])
        for offset, _, content in change.appended:
            self._offsets[content] = offset
            self._holders[content].add(node)

    def _check_checkpoint(self, node: str, partition: str, high_watermark: int) -> None:
        if partition not in self._stored.partitions or self._stored.leader_of(partition) != node:
            return
        entries = self._stored.logs[node, partition].entries
        offsets = range(self._checkpoints[partition], high_watermark)
        self._checkpoints[partition] = high_watermark
        self._commit(partition, [entries[offset].content for offset in offsets if offset in entries])

    def _check_ack(self, partition: str, content: str) -> None:
        self._committed[partition][content] = True
        self._commit(partition, [content])
        holders = sorted(self._holders[content])
        node, record = next(iter(holders), ""), self._words(partition, content)
        excuse = self._excuses.for_record(partition, content)
        least = min(map(int, self._stored.values_of(partition, "min.insync.replicas", "1")))
        self._findings.observe("acks-all-earned")
        if len(holders) < min(least, self._fewest_replicas.get(split_partition(partition)[0], 1)):
            what = f"{record} is acknowledged with only {len(holders)} of the {least} copies of min.insync.replicas"
            # A leader that lost records can take a follower's copy of one of them for a copy of this record.
            lacks = self._lacking(partition, self._stored.partitions[partition].isr, [content])
            in_its_place = next(filter(None, (each.excuse for each in lacks)), None)
            self._findings.loss("acks-all-earned", partition, node, what, excuse or in_its_place)
        if self._producer_of(content).config.get("enable.idempotence") == "true":
            self._findings.observe("no-duplicate")
            for holder in (each for each in holders if self._stored.logs[each, partition].contents[content] > 1):
                cause = excuse or self._excuse_for_first_copy(holder, partition, content)
                self._findings.loss("no-duplicate", partition, holder, f"{holder} has {record} twice", cause, content)

    def _excuse_for_first_copy(self, holder: str, partition: str, content: str) -> str | None:
        """A leader cannot recognise a retry if a fault has forked the logs at the offset of the first copy."""
        logs, leader = self._stored.logs, self._stored.leader_of(partition)
        offset = next(offset for offset, entry in logs[holder, partition].entries.items() if entry.content == content)
        is_forked = logs[leader, partition].entries.get(offset) != logs[holder, partition].entries[offset]
        return self._excuses.for_gap(leader, partition, offset) if is_forked else None

    def _check_read(self, consumer: str, partition: str, offset: int, content: str) -> None:
        self._findings.observe("committed-reads")
        state = self._stored.partitions.get(partition)
        for node, _, excuse in self._lacking(partition, state.isr if state else [], [content]):
            what = f"{consumer} reads {self._words(partition, content)}, which {node} of the ISR lacks"
            self._findings.loss("committed-reads", partition, node, what, excuse, content)
        self._committed[partition].setdefault(content, False)
        if (partition, offset) in self._reads:
            self._findings.observe("repeatable-reads")
        earlier, self._reads[partition, offset] = self._reads.get((partition, offset), content), content
        if earlier != content:
            what = f"{consumer} reads another record at offset {offset} of {partition} than was read before"
            excuse = self._excuses.for_record(partition, earlier) or self._excuses.for_record(partition, content)
            self._findings.loss("repeatable-reads", partition, min(self._holders[content], default=""), what, excuse)
