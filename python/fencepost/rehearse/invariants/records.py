"""Checks that committed records stay where Kafka promises them.

A record is known to be committed once it was acknowledged with acks=all, was read, or lay below the high watermark that
its leader wrote to disk.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable

from fencepost.rehearse.facts import Row
from fencepost.rehearse.invariants.findings import Findings
from fencepost.rehearse.invariants.stored import Stored
from fencepost.rehearse.kafka_files.metadata_log import METADATA_LOG
from fencepost.rehearse.script import Producer, split_partition

NAMES = [
    "isr-complete",
    "acked-record-not-lost",
    "acks-all-earned",
    "no-duplicate",
    "committed-reads",
    "repeatable-reads",
]
KRAFT_NAMES = ["eligible-replicas-complete"]


class RecordCheck:
    def __init__(self, stored: Stored, findings: Findings) -> None:
        self._stored, self._findings = stored, findings
        # By partition, the contents in the order of their commits. True: it was acknowledged with acks=all.
        self._committed: defaultdict[str, dict[str, bool]] = defaultdict(dict)
        self._offsets: dict[str, int] = {}  # where each content was last appended
        self._holders: defaultdict[str, set[str]] = defaultdict(set)  # at any time
        self._reads: dict[tuple[str, int], str] = {}
        self._checkpoints: Counter[str] = Counter()
        self._fewest_replicas: dict[str, int] = {}  # by topic; Kafka can cap min.insync.replicas at this number

    def check(self, facts: list[Row]) -> None:
        for fact in facts:
            kind = fact["fact"]
            if kind == "log" and fact["log"] != METADATA_LOG:
                self._check_log(fact["node"], fact["log"], fact)
            elif kind == "partition_state":
                self._note_replicas(fact["partition"])
                self._check_holders(fact["partition"], self._committed[fact["partition"]])
            elif kind == "checkpoint":
                self._check_checkpoint(fact["node"], fact["log"], fact["high_watermark"])
            elif kind == "ack" and self._producer_of(fact["content"]).config["acks"] in ("all", "-1"):
                self._check_ack(fact["partition"], fact["content"])
            elif kind == "read":
                self._check_read(fact["node"], fact["partition"], fact["offset"], fact["content"])

    def _producer_of(self, content: str) -> Producer:
        return self._stored.script.producers[int(content.partition(":")[0])]

    def _words(self, partition: str, content: str) -> str:
        record = f"record {content.partition(':')[2]} of {self._producer_of(content).name}"
        return f"{record} (offset {self._offsets[content]} of {partition})" if content in self._offsets else record

    def _note_replicas(self, partition: str) -> None:
        topic, count = split_partition(partition)[0], len(self._stored.assignments.get(partition, []))
        self._fewest_replicas[topic] = min(count, self._fewest_replicas.get(topic, count))

    def _lacking(self, partition: str, key: str, contents: Collection[str]) -> Iterable[tuple[str, str]]:
        """Yields the first missing record of each replica that the partition's state lists under `key`."""
        listed = self._stored.partitions.get(partition, {}).get(key, [])
        for node in self._stored.names(listed if isinstance(listed, list) else [listed] if listed >= 0 else []):
            held = self._stored.logs[node, partition].contents
            missing = next((content for content in contents if not held[content]), None)
            if missing is not None:
                yield node, self._words(partition, missing)

    def _check_holders(self, partition: str, committed: Collection[str]) -> None:
        acknowledged = [content for content in committed if self._committed[partition][content]]
        for name, key, contents, sentence in (
            ("acked-record-not-lost", "leader", acknowledged, "{} leads without the acknowledged {}"),
            ("isr-complete", "isr", committed, "{} is in the ISR without the committed {}"),
            ("eligible-replicas-complete", "eligible", committed, "{} is eligible without the committed {}"),
        ):
            if contents and self._stored.partitions.get(partition, {}).get(key, []) not in ([], -1):
                self._findings.observe(name)
            for node, record in self._lacking(partition, key, contents):
                self._findings.loss(name, partition, node, sentence.format(node, record))

    def _commit(self, partition: str, contents: list[str]) -> None:
        for content in contents:
            self._committed[partition].setdefault(content, False)
        self._check_holders(partition, contents)

    def _check_log(self, node: str, partition: str, change: Row) -> None:
        removed = (entry.content for entry in self._stored.logs[node, partition].removed.values())
        self._check_holders(partition, [content for content in removed if content in self._committed[partition]])
        for offset, _, content in change["appended"]:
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
        least = min(map(int, self._stored.values_of(partition, "min.insync.replicas", "1")))
        self._findings.observe("acks-all-earned")
        if len(holders) < min(least, self._fewest_replicas.get(split_partition(partition)[0], 1)):
            what = f"{record} is acknowledged with only {len(holders)} of the {least} copies of min.insync.replicas"
            self._findings.loss("acks-all-earned", partition, node, what)
        if self._producer_of(content).config.get("enable.idempotence") == "true":
            self._findings.observe("no-duplicate")
            for holder in (each for each in holders if self._stored.logs[each, partition].contents[content] > 1):
                self._findings.loss("no-duplicate", partition, holder, f"{holder} has {record} twice")

    def _check_read(self, consumer: str, partition: str, offset: int, content: str) -> None:
        self._findings.observe("committed-reads")
        for node, record in self._lacking(partition, "isr", [content]):
            what = f"{consumer} reads {record}, which {node} of the ISR lacks"
            self._findings.loss("committed-reads", partition, node, what)
        self._committed[partition].setdefault(content, False)
        if (partition, offset) in self._reads:
            self._findings.observe("repeatable-reads")
        if self._reads.setdefault((partition, offset), content) != content:
            what = f"{consumer} reads another record at offset {offset} of {partition} than was read before"
            self._findings.loss("repeatable-reads", partition, min(self._holders[content], default=""), what)
