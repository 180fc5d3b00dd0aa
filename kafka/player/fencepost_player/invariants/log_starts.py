"""Checks that the start of a log advances only for a cause, and notes the records that are rightly deleted.

The rules of retention are those of UnifiedLog.deleteOldSegments. Every replica applies them by itself.
"""

from collections import Counter
from functools import partial

from fencepost_player.facts import Fact, name_in_kafka
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, has_client_records
from fencepost_player.invariants.looks import DiskDamaged, LogChanged
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.logged_starts import LogStartMoved
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.stored_records import Record

NAMES = ["log-start-has-cause"]


class LogStartCheck:
    def __init__(self, stored: Stored, history: History, findings: Findings) -> None:
        self._stored, self._logs, self._findings = stored, history.logs, findings
        self._starts: Counter[tuple[str, str]] = Counter()  # of the first segment, by node and log

    def check(self, facts: list[Fact]) -> None:
        moves = [fact for fact in facts if isinstance(fact, LogStartMoved)]
        for change in (fact for fact in facts if isinstance(fact, LogChanged)):
            before, self._starts[change.node, change.log] = self._starts[change.node, change.log], change.start
            if change.start <= before or any(isinstance(f, DiskDamaged) and f.node == change.node for f in facts):
                continue
            moves.append(LogStartMoved(change.node, change.log, change.start, is_requested=False))
            if change.log == METADATA_LOG:
                self._judge(
                    moves[-1], change.snapshot is not None and change.snapshot[0] >= change.start, "no-snapshot"
                )
        moves = [each for each in moves if has_client_records(each.log) and self._stored.is_read(each.log)]
        for move in moves:  # a follower's move can come before its leader's
            self._note_cause(move)
        for move in moves:
            self._judge(move, move.start <= self._logs[move.log].start, "no-cause")  # a follower may adopt it

    def _judge(self, move: LogStartMoved, has_cause: bool, code: str) -> None:
        self._findings.observe("log-start-has-cause")
        if not has_cause:
            cause = "a snapshot" if move.log == METADATA_LOG else "a request or an expired retention"
            what = f"{move.node} deletes the records of {move.log} below offset {move.start} without {cause}"
            self._findings.breach("log-start-has-cause", move.node, what, move.log, code=code)

    def _note_cause(self, move: LogStartMoved) -> None:
        replica, log = self._stored.logs[move.node, move.log], self._logs[move.log]
        # A follower can fetch old records and delete them between two looks.
        leader = self._stored.logs[self._stored.leader_of(move.log), move.log]
        fetched = {at: each for at, each in leader.entries.items() if at < move.start and at not in replica.cleaned}
        held = {**fetched, **replica.removed, **replica.entries}.values()
        # A retry can store a record again whose first copy is deleted already.
        remaining = (each for each in held if each.content not in log.deleted or each.offset >= log.start)
        below = [each for each in remaining if each.offset < move.start]
        # The cleaner can drop a segment's newest record, and retention the rest, between two looks.
        aged = [each for each in below if each not in log.cleanable]
        kept_bytes = sum(each.size for each in held if each.offset >= move.start)
        if replica.cleaned:  # the sizes of the records do not cover a batch that has lost its last record
            kept_bytes += max(replica.size - sum(each.size for each in replica.entries.values()), 0)
        is_expired = self._is_past_retention(move, aged, kept_bytes) if below else self._is_emptied(move)
        if is_expired or self._is_requested(move):
            log.deleted.update(each.content for each in below)
            log.trimmed.update((each.offset, each) for each in held if each.offset < move.start)
            log.start = max(move.start, log.start)

    def _is_requested(self, move: LogStartMoved) -> bool:
        rows = self._stored.open_requests("delete_records").values()
        limits = (
            r["before"] for r in rows if name_in_kafka(f"{r['topic']}-{r['partition']}") == name_in_kafka(move.log)
        )
        is_asked = any(before < 0 or move.start <= before for before in limits)
        return move.is_requested and (is_asked or self._stored.authors.may_administer)

    def _is_emptied(self, move: LogStartMoved) -> bool:
        """Whether compaction has left nothing below the new start."""
        cleaned = self._stored.logs[move.node, move.log].cleaned
        log, offsets = self._logs[move.log], range(self._logs[move.log].start, move.start)
        return all(
            at in cleaned or (at in log.committed and log.committed[at].content in log.deleted) for at in offsets
        )

    def _is_past_retention(self, move: LogStartMoved, records: list[Record], kept_bytes: int) -> bool:
        values = partial(self._stored.settings.values, move.node, move.log)
        if not any("delete" in each for each in values("cleanup.policy")):
            return False
        age_ms = round(self._stored.now * 1000) + 1 - max((each.timestamp_ms for each in records), default=0)
        sizes, ages = map(int, values("retention.bytes")), map(int, values("retention.ms"))
        return any(0 <= size <= kept_bytes for size in sizes) or any(0 <= age < age_ms for age in ages)
