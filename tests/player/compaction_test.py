"""Tests the checks of compaction, and the reading of compacted segments."""

import struct
import tempfile
from dataclasses import replace
from pathlib import Path

from saved_looks import KRAFT, judge_after, saved

from assertions import same
from fencepost_player import facts
from fencepost_player.invariants import looks
from fencepost_player.kafka_files.record_batches import batches_of
from fencepost_player.kafka_files.segments import Segments
from fencepost_player.kafka_files.stored_records import Record, records_of

KEEPS, STAYS_DELETED = "compaction-keeps-latest", "deleted-keys-stay-deleted"
SCRIPT = replace(saved(KRAFT)[0], on_kafka={"application": True})
BROKERS = ("b1", "b2", "b3")
RETENTION = 10  # seconds


def log_of(text, epoch=0):
    """Each word is a record: "a" is a value of that key, "a-" a tombstone, "a+" a value in a transaction, and "commit"
    or "abort" a marker."""
    now_ms, records = round(saved(KRAFT)[1][-1].t * 1000), []
    for offset, word in enumerate(text.split()):
        marker = word if word in ("commit", "abort") else ""
        record = Record(offset, epoch, f"{offset}:{word}", word[0], timestamp_ms=now_ms, is_tombstone="-" in word)
        is_transactional = bool(marker) or "+" in word
        records.append(
            record._replace(producer_id=7, is_transactional=True, marker=marker) if is_transactional else record
        )
    return records


def changed(node, removed=(), appended=(), start=0):
    return looks.LogChanged(node, "c-0", start, list(removed), list(appended), active=99)


def judge_of(*edits, isr=(1, 2, 3), policy="compact", retention_ms=None):
    settings = {"cleanup.policy": policy, "delete.retention.ms": str(RETENTION * 1000)}
    settings |= {"retention.ms": str(retention_ms)} if retention_ms else {}
    created = [facts.TopicCreated("c"), *(facts.ConfigChanged("c", *each) for each in settings.items())]
    state = facts.PartitionState("c-0", 1, 0, 0, list(isr), [1, 2, 3])
    return judge_after(KRAFT, [*created, state], *edits, script=SCRIPT)


def codes_of(judge):
    """No coordinator has decided about the markers of these tests."""
    return {name: each.code for name, each in judge.findings.breaches.items() if name != "markers-match-decision"}


def after_cleaning(text, *removed, seconds=0, **options):
    """All replicas have the committed records, and b2 removes some."""
    records = log_of(text)
    written = [*(changed(node, appended=records) for node in BROKERS), looks.Checkpoint("b1", "c-0", len(records))]
    return judge_of(written, seconds, changed("b2", removed), **options)


def test_truncation_under_way():
    """The gap that a truncation leaves for a moment is no compaction, but a later gap is"""
    records, truncation = log_of("a b c d"), facts.Truncates("b2", "c-0", 1)
    written, halfway = changed("b2", appended=records), changed("b2", [2])
    same(codes_of(judge_of(written, halfway, isr=[1])), {KEEPS: "last-value"})
    ended = [written, truncation, halfway, changed("b2", [1, 3])]
    same(codes_of(judge_of(*ended, isr=[1])), {})
    same(codes_of(judge_of(*ended, changed("b2", appended=records[1:]), halfway, isr=[1])), {KEEPS: "last-value"})


def test_log_end():
    """A replica may lack the last committed records after compaction, but its log must still end behind them"""
    records = log_of("a b b-")
    written = [*(changed(node, appended=records) for node in BROKERS), looks.Checkpoint("b1", "c-0", 3)]
    cleaned = [written, RETENTION, [replace(changed(node, [1, 2]), end=3) for node in BROKERS]]
    outside = facts.PartitionState("c-0", 1, 0, 1, [1, 3], [1, 2, 3])
    wiped = [looks.DiskDamaged("b2", "the wipe", True), changed("b2", [0])]
    for edits, broken in (
        ([], []),
        ([changed("b2")], ["isr-complete"]),
        ([changed("b1")], ["no-committed-rewrite", "isr-complete"]),
        ([outside, changed("b2")], []),
        ([outside, changed("b2"), replace(outside, isr=[1, 2, 3])], ["isr-complete"]),
        ([replace(outside, eligible=[2]), changed("b2")], ["eligible-replicas-complete"]),
        ([wiped, changed("b2", appended=records[:1])], []),
        ([wiped, changed("b3")], ["isr-complete"]),
    ):
        same(codes_of(judge_of(*cleaned, *edits)), dict.fromkeys(broken, "ends-early"))


def test_legal_removals():
    """The cleaner may remove replaced values, aborted records, and old tombstones and markers"""
    for text, removed, seconds in [
        ("a b a z", [0], 0),
        ("a a- a z", [0, 1], 0),
        ("a a+ commit z", [0], 0),
        ("a a+ abort z", [1], 0),
        ("a a- z", [0, 1], RETENTION),
        ("a+ abort z", [0, 1], RETENTION),
    ]:
        judge = after_cleaning(text, *removed, seconds=seconds)
        log = judge.history.logs["c-0"]
        same((codes_of(judge), judge.findings.states[KEEPS]), ({}, "held"))
        same(log.deleted, {log.committed[offset].content for offset in removed})


def test_illegal_removals():
    """Every other removal is a breach, and the record is then missing for the other checks too"""
    for text, removed, seconds, name, code in [
        ("a b a z", [1], 0, KEEPS, "last-value"),
        ("a a+ abort z", [0], 0, KEEPS, "last-value"),
        ("a a+ z", [0], 0, KEEPS, "last-value"),
        ("a+ a z", [0], 0, KEEPS, "open-transaction"),
        ("a+ commit z", [1], RETENTION, KEEPS, "marker-needed"),
        ("a+ abort z", [0, 1], RETENTION - 1, KEEPS, "early-marker"),
        ("a a- z", [1], RETENTION, STAYS_DELETED, "value-returns"),
        ("a a- z", [0, 1], RETENTION - 1, STAYS_DELETED, "early-tombstone"),
    ]:
        same(codes_of(after_cleaning(text, *removed, seconds=seconds)), {name: code, "isr-complete": "lacks-record"})
    same(codes_of(after_cleaning("a a z", 0, policy="delete")), {"isr-complete": "lacks-record"})


def test_truncation():
    """A truncation of the last records is no compaction, even if their keys have other values"""
    same(codes_of(after_cleaning("a b a", 1, 2)), {"isr-complete": "lacks-record"})


def test_order():
    """A cleaned segment keeps the order of its offsets"""
    a, b, z = log_of("a b z")
    found = codes_of(judge_of(changed("b1", appended=[a, b, z]), changed("b1", [0, 1], [b, a])))
    same(found, {KEEPS: "out-of-order"})


def test_gaps():
    """A follower may copy its leader's gaps, but skips no other record"""
    records = log_of("a b a z")
    cleaned = changed("b1", appended=records), changed("b1", [0])
    same(codes_of(judge_of(*cleaned, changed("b2", appended=records[1:]), isr=[1])), {})
    same(codes_of(judge_of(*cleaned, changed("b2", appended=records[2:]), isr=[1])), {"epoch-order": "gap"})


def test_late_commit():
    """A record enters the committed log even if it was compacted before anything showed its commit"""
    edits = changed("b1", appended=log_of("a a z")), changed("b1", [0]), looks.Checkpoint("b1", "c-0", 3)
    same([*judge_of(*edits, isr=[1]).history.logs["c-0"].committed], [0, 1, 2])


def test_uncommitted_successor():
    """A value must not give way to a record that a new leader then replaces"""
    old, new = log_of("a z a"), log_of("a z b", epoch=1)
    forked = [changed("b1", appended=old), changed("b2", appended=[*old[:2], new[2]])]
    elected = facts.PartitionState("c-0", 2, 1, 1, [2], [1, 2, 3])
    judge = judge_of(forked, changed("b1", [0]), elected, looks.Checkpoint("b2", "c-0", 3), 1, isr=[1, 2])
    same(codes_of(judge), {KEEPS: "lost-successor"})


def test_expired_tombstone():
    """A tombstone that is old enough needs no successor, so an uncommitted one does not matter"""
    old, new = log_of("a- z a"), log_of("a- z b", epoch=1)
    forked = [changed("b1", appended=old), changed("b2", appended=[*old[:2], new[2]])]
    later = facts.PartitionState("c-0", 2, 1, 1, [2], [1, 2, 3]), looks.Checkpoint("b2", "c-0", 3), 1
    for seconds, broken in ((RETENTION, {}), (1, {KEEPS: "lost-successor"})):
        same(codes_of(judge_of(forked, seconds, changed("b1", [0]), *later, isr=[1, 2])), broken)


def test_retention_of_deposed_leader():
    """Retention needs no successor, so it does not matter that the one on a deposed leader is never committed"""
    old, new = log_of("a z a"), log_of("a z b", epoch=1)
    forked = [changed("b1", appended=old), changed("b2", appended=[*old[:2], new[2]])]
    later = facts.PartitionState("c-0", 2, 1, 1, [2], [1, 2, 3]), looks.Checkpoint("b2", "c-0", 3), 1
    edits = forked, 6, changed("b1", [0], start=1), *later
    same(codes_of(judge_of(*edits, isr=[1, 2], policy="compact,delete", retention_ms=5000)), {})


def test_retention_after_cleaning():
    """A young record does not keep its segment if the cleaner may have dropped it since the last look"""
    for text, broken in (("a b+ abort", {}), ("a b+ commit", {"log-start-has-cause": "no-cause"})):
        old, *young = log_of(text)
        records = [old, *(each._replace(timestamp_ms=each.timestamp_ms + 4000) for each in young)]
        written = [*(changed(node, appended=records) for node in BROKERS), looks.Checkpoint("b1", "c-0", 3)]
        judge = judge_of(written, 6, changed("b2", [0, 1], start=2), policy="compact,delete", retention_ms=5000)
        same({name: code for name, code in codes_of(judge).items() if name != "isr-complete"}, broken)


def lagging(text, copied, removed):
    """b2 has copied the first records, and gets the rest after b1 has cleaned its log."""
    records = log_of(text)
    rest = [each for each in records[copied:] if each.offset not in removed]
    written = [changed("b1", appended=records), changed("b2", appended=records[:copied])]
    return written, RETENTION, changed("b1", removed), changed("b2", appended=rest)


def test_missed_tombstone():
    """A replica that lags beyond delete.retention.ms keeps a deleted value, which is only reported"""
    judge = judge_of(*lagging("a a- z", 1, [0, 1]), isr=[1])
    same((codes_of(judge), judge.findings.states[STAYS_DELETED]), ({}, "excused"))
    same(judge.history.logs["c-0"].missed, {"1:a-"})


def test_missed_marker():
    """A replica that has missed a marker may misjudge that transaction's keys, but no others"""
    edits = lagging("a b a+ abort c+ commit z", 3, [2, 3])
    judge = judge_of(*edits, changed("b2", [0]), isr=[1])
    same((codes_of(judge), judge.findings.states[KEEPS]), ({}, "excused"))
    same(codes_of(judge_of(*edits, changed("b2", [1]), isr=[1])), {KEEPS: "last-value"})


def test_retention():
    """Retention deletes nothing from a log that is only compacted"""
    edits = changed("b1", appended=log_of("a b z")), 8 * 86_400, changed("b1", [0, 1], start=2)
    found = [codes_of(judge_of(*edits, isr=[1], policy=each)) for each in ("compact", "compact,delete")]
    same(found, [{"log-start-has-cause": "no-cause"}, {}])


def batch(base, last_delta, *deltas):
    """The record with offset delta N has the key N. All numbers are small enough for one byte."""
    records = b"".join(bytes([16, 0, 0, 2 * delta, 2, delta, 2, 65, 0]) for delta in deltas)
    rest = struct.pack(">ibIhiqqqhii", 0, 2, len(deltas), 0, last_delta, 5, 5, -1, -1, -1, len(deltas)) + records
    return struct.pack(">qi", base, len(rest)) + rest


def test_thinned_batch():
    """A record keeps its identity when the cleaner thins its batch out, and an empty batch has no records"""
    whole, thin, empty = (records_of(*batches_of(batch(4, 2, *deltas)), []) for deltas in ([0, 1, 2], [1], []))
    same(([each._replace(size=0) for each in thin], empty), (whole[1:2], []))


def test_swap():
    """A swap takes effect at the moment from which Kafka would complete it after a crash"""
    segments = Segments()
    with tempfile.TemporaryDirectory() as name:
        folder, (first, second, active) = Path(name), (f"{offset:020}" for offset in (0, 2, 4))

        def changes():
            found = segments.changes(name, [each.name for each in folder.iterdir()], None)
            return [[each.base_offset for each in batches] for batches in found]

        for file, offsets in ((f"{first}.log", [0, 1]), (f"{second}.log", [2, 3]), (f"{active}.log", [4])):
            (folder / file).write_bytes(b"".join(batch(offset, 0, 0) for offset in offsets))
        same(changes(), [[], [0, 1, 2, 3, 4]])
        (folder / f"{first}.log.swap").write_bytes(batch(1, 0, 0) + batch(3, 0, 0))
        (folder / f"{first}.index.cleaned").touch()
        same(changes(), [[], []])
        (folder / f"{first}.index.cleaned").unlink()
        same(changes(), [[0, 2], []])
        for file in (first, second):
            (folder / f"{file}.log").unlink()
            same(changes(), [[], []])
        (folder / f"{first}.log.swap").rename(folder / f"{first}.log")
        same((changes(), segments.start, segments.active, segments.end), ([[], []], 0, 4, 5))


def test_wipe_after_cleaning():
    """A wiped leader may use the offset of a compacted record again, but only a wiped one"""
    records, new = log_of("a a b"), log_of("c", epoch=1)
    written = [changed("b1", appended=records), looks.Checkpoint("b1", "c-0", 3)]
    leads = [facts.PartitionState("c-0", 1, 1, 1, [1], [1, 2, 3]), facts.BecameLeader("b1", "c-0", 1)]
    for damage, is_broken in (([looks.DiskDamaged("b1", "the wipe", True)], False), ([], True)):
        emptied = [*damage, changed("b1", [1, 2])]
        judge = judge_of(written, changed("b1", [0]), emptied, leads, changed("b1", appended=new), isr=(1,))
        same(
            (bool(codes_of(judge)), judge.findings.states["no-committed-rewrite"] == "excused"),
            (is_broken, not is_broken),
        )
