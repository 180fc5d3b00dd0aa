"""Adds commits to the cluster of a saved play, and checks the promises about groups."""

import struct
import tempfile
from contextlib import chdir
from dataclasses import replace
from functools import cache

from saved_looks import GROUP, judge_after, last, saved

from assertions import same
from fencepost_player.cluster.settings import data_folder
from fencepost_player.inspection.commit_watch import CommitWatch
from fencepost_player.inspection.log_watch import logged_commits
from fencepost_player.invariants import commits, looks
from fencepost_player.invariants.directory_state import DirectoryState
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.group_facts import CommitEnded, CommitNotFound, CommitStored
from fencepost_player.invariants.history import History
from fencepost_player.invariants.lost_records import LostRecords
from fencepost_player.invariants.permissions import Permissions
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.kafka_files.stored_records import Record
from fencepost_player.kafka_files.transaction_log import Status

LOG, WEEK = "__consumer_offsets-0", 7 * 24 * 3600
KEPT, RESUMES, FENCED = commits.NAMES


@cache
def cluster():
    return judge_after(GROUP).stored


def judged(*edits, lost=(), subscribes=True, links=(), markers=(), **config):
    """Each edit is a look, or a number of seconds that pass. `lost` has the abandoned (partition, offset) pairs."""
    script = saved(GROUP)[0]
    consumers = [replace(each, subscribes=subscribes, config=each.config | config) for each in script.consumers]
    findings, history = Findings(commits.NAMES), History(script)
    history.logs["t-0"].committed = {offset: Record(offset, 0, "", marker="commit") for offset in markers}
    now = replace(cluster(), script=replace(script, consumers=consumers), conditions=looks.Conditions(links=links))
    now.permissions = Permissions()
    for partition, offset in lost:
        record = Record(offset, 0, f"lost:{offset}", timestamp_ms=1000)
        LostRecords(now, DirectoryState(now)).abandon(partition, record, "a power loss")
    check = commits.CommitCheck(now, history, DirectoryState(now), findings)
    findings.now = 1
    for edit in edits:
        findings.now += edit if isinstance(edit, int) else 0
        check.check([] if isinstance(edit, int) else [edit])
    return findings


def codes(*edits, **options):
    breaches = judged(*edits, **options).breaches
    same({each.partition for each in breaches.values()} - {"t-0"}, set())
    return {name: each.code for name, each in breaches.items()}


def stored(log_offset, offset, members="r1 r2", epoch=0, **more):
    return replace(CommitStored("b1", LOG, epoch, log_offset, 1, "g", "t-0", offset, members.split()), **more)


def done(offset, node="r1"):
    return CommitEnded(node, 1, "t-0", offset, "done")


def read(offset, node="r2"):
    return replace(last(GROUP, looks.Read), node=node, partition="t-0", offset=offset)


COMMITTED = [read(9, "r1"), stored(0, 10), done(10)]
TAKES_OVER = looks.Owns("r2", ["t-0"])


def test_acknowledged():
    """An acknowledged commit is in the offsets topic, and a new leader keeps it unless a fault has taken it"""
    same(judged(*COMMITTED).states, {KEPT: "held", RESUMES: "unobserved", FENCED: "held"})
    same(codes(stored(0, 9), done(10)), {KEPT: "never-stored"})
    same(codes(*COMMITTED, done(10)), {KEPT: "never-stored"})
    same(codes(*COMMITTED, stored(0, 12, epoch=1)), {KEPT: "overwritten"})
    same(codes(*COMMITTED, stored(0, 12, epoch=1), lost=[(LOG, 0)]), {})
    same(codes(*COMMITTED, stored(0, 12, epoch=1), lost=[(LOG, 5)]), {KEPT: "overwritten"})
    same(codes(*COMMITTED, stored(1, 11), stored(1, 12, epoch=1)), {})


def test_retention():
    """The retention starts when a group becomes empty, or at the last commit of a standalone consumer"""
    emptied = stored(1, -1, "", empty_since=101)
    same(codes(*COMMITTED, WEEK + 50, emptied), {KEPT: "expired-early"})
    same(codes(*COMMITTED, WEEK + 100, emptied), {})
    same(codes(*COMMITTED, 2 * WEEK, stored(1, -1)), {KEPT: "expired-early"})
    same(codes(*COMMITTED, 5, looks.Conditions(), WEEK, stored(1, -1)), {})
    alone = [stored(0, 10, ""), done(10), 100, stored(1, 10, "", t=101), done(10)]
    same(codes(*alone, WEEK - 50, stored(2, -1, ""), subscribes=False), {KEPT: "expired-early"})
    same(codes(*alone, WEEK, stored(2, -1, ""), subscribes=False), {})


def test_resumption():
    """A member resumes at the last acknowledged commit, or at a later one whose outcome is unknown"""
    wrong = {RESUMES: "wrong-offset"}
    same(judged(*COMMITTED, TAKES_OVER, read(10)).states[RESUMES], "held")
    same([codes(*COMMITTED, TAKES_OVER, read(offset)) for offset in (0, 9, 11)], [wrong] * 3)
    unknown = [*COMMITTED, read(11, "r1"), stored(1, 12)]
    same([codes(*unknown, TAKES_OVER, read(offset)) for offset in (10, 11, 12)], [{}, wrong, {}])
    same(codes(*unknown, done(12), TAKES_OVER, read(10)), wrong)
    same(codes(*COMMITTED, TAKES_OVER, stored(1, 70), done(70, "r2"), read(70)), wrong)
    restart = [stored(0, 10, ""), done(10), looks.ProcessStarted("r1")]
    same([codes(*restart, read(offset, "r1"), subscribes=False) for offset in (10, 0)], [{}, wrong])


def test_resumption_after_markers():
    """A member passes over the markers at its commit, but over no record"""
    found = [codes(*COMMITTED, TAKES_OVER, read(offset), markers=[10, 11]) for offset in (12, 13)]
    same(found, [{}, {RESUMES: "wrong-offset"}])
    same(codes(*COMMITTED, read(11, "r1"), stored(1, 13), TAKES_OVER, read(14), markers=[12, 13]), {})


def test_completed_transaction():
    """A transaction's commit binds its group once the coordinator has completed that transaction"""
    marked = [read(9, "r1"), stored(0, 10, producer_id=7)]
    completed = TransactionStored("b1", "__transaction_state-0", 0, 3, "w", Status.COMPLETE_COMMIT, 7)
    same(codes(*marked, TAKES_OVER, read(0)), {})
    same(codes(*marked, completed, TAKES_OVER, read(0)), {RESUMES: "wrong-offset"})
    same(codes(completed, *marked, completed, TAKES_OVER, read(0)), {})
    same(codes(*marked, completed, stored(0, 12, epoch=1, producer_id=7)), {KEPT: "overwritten"})


def test_deposed_coordinator():
    """Only a standalone consumer may get an older commit, and only from a coordinator that is cut off"""
    moved, cut = [stored(0, 5, "r1"), stored(1, 10, "r1", epoch=1), done(10)], [("b1", "c1")]
    restart, wrong = [*moved, looks.ProcessStarted("r1")], {RESUMES: "wrong-offset"}
    same([codes(*restart, read(offset, "r1"), subscribes=False, links=cut) for offset in (5, 6)], [{}, wrong])
    same([codes(*restart, read(5, "r1"), subscribes=False), codes(*moved, TAKES_OVER, read(5), links=cut)], [wrong] * 2)


def test_reset():
    """auto.offset.reset applies only without a commit, or outside the log"""
    missing = CommitNotFound("r2", "t-0")
    same(codes(stored(0, 10), TAKES_OVER, missing, read(0)), {})
    same(codes(*COMMITTED, TAKES_OVER, missing), {RESUMES: "no-commit"})
    same(codes(*COMMITTED, TAKES_OVER, missing, lost=[("t-0", 9)]), {RESUMES: "no-commit"})
    same(codes(*COMMITTED, TAKES_OVER, missing, lost=[(LOG, 0)]), {})
    same(codes(*COMMITTED, TAKES_OVER, read(0), lost=[("t-0", 9)]), {})
    for other in (0, 8, 10):
        same(codes(*COMMITTED, TAKES_OVER, read(0), lost=[("t-0", other)]), {RESUMES: "wrong-offset"})
    same(codes(*COMMITTED, WEEK, stored(1, -1, "", empty_since=1), TAKES_OVER, missing), {})


def test_former_member():
    """A member that was removed commits nothing, whatever the answer is"""
    same(codes(*COMMITTED, stored(1, 10, "r2"), done(10)), {FENCED: "acknowledged"})
    same(codes(*COMMITTED, stored(1, 10), stored(2, 10, "r2"), done(10, "r2"), done(10)), {})
    same(codes(*COMMITTED, read(10, "r1"), stored(1, 11, "r2")), {FENCED: "stored"})
    same(codes(*COMMITTED, read(10, "r1"), read(10), stored(1, 11, "r2")), {})
    left = [*COMMITTED, stored(1, 10, ""), done(10)]
    same([codes(*left), codes(*left, **{"group.protocol": "consumer"})], [{FENCED: "acknowledged"}, {}])


def test_lines():
    """The lines of both consumers of Kafka become commits with an outcome"""
    offsets = "{t-0=OffsetAndMetadata{offset=7, leaderEpoch=0, metadata=''}}"
    outcomes = {
        "Committed offset 7 for partition t-0": "done",
        "OffsetCommit completed successfully for offset 7 partition t-0": "done",
        "Offset commit failed on partition t-0 at offset 7: The coordinator is not aware of this member.": "refused",
        "Offset commit failed on partition t-0 at offset 7: The request timed out.": "unknown",
        f"Asynchronous auto-commit of offsets {offsets} failed due to retriable error.": "unknown",
    }
    for message, outcome in outcomes.items():
        line = f"[1970-01-01 00:00:01,000] DEBUG [Consumer clientId=r1, groupId=g] {message} (org.apache.kafka.X)"
        same(list(logged_commits([line])), [CommitEnded("r1", 1, "t-0", 7, outcome)])


def text(word):
    return struct.pack(">h", len(word)) + word.encode()


def batch(offset, epoch, key, value, attributes=0, producer=0):
    """Has one record, whose timestamp is its offset in seconds."""
    record = bytes([0, 0, 0, 2 * len(key)]) + key + bytes([2 * len(value) if value else 1]) + value + b"\0"
    body = struct.pack(">ibIhiq8xq6xiB", epoch, 2, 0, attributes, 0, offset * 1000, producer, 1, 2 * len(record))
    body += record
    return struct.pack(">qi", offset, len(body)) + body


def test_offsets_topic():
    """A stored commit has the members at its place in the log, even after a truncation"""
    group, member = b"\0\2" + text("g"), b"\0\5" + text("g") + text("m")
    commit, at_7 = b"\0\1" + text("g") + text("t") + bytes(4), struct.pack(">hq", 3, 7)
    classic = b"\0\3" + bytes(18) + b"\0\0\0\1" + text("m") + b"\xff\xff" + text("r1") + bytes(18)
    joined = batch(0, 0, group, classic) + batch(1, 0, commit, at_7)
    emptied = batch(2, 0, group, b"\0\3" + bytes(22)) + batch(3, 0, commit, b"")
    replaced = batch(2, 1, member, b"\0\0\0\0\3r2") + batch(3, 1, commit, at_7)
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        segment, watch = data_folder("b1") / LOG / f"{0:020}.log", CommitWatch(saved(GROUP)[0])
        segment.parent.mkdir(parents=True)
        for data, fact in (
            (joined, stored(1, 7, "r1")),
            (joined + emptied, stored(3, -1, "", t=3, empty_since=2)),
            (joined + replaced, stored(3, 7, epoch=1, t=3)),
        ):
            segment.write_bytes(data)
            same(list(watch.changes(None)), [fact])


def test_transactional_commits():
    """A transaction's commit counts at its COMMIT marker, unless a later record of the log has replaced it"""

    def offsets(*rows):
        """A row is a producer id, which is 0 without a transaction, and an offset or a marker."""
        key, data = b"\0\1" + text("g") + text("t") + bytes(4), b""
        for at, (producer, what) in enumerate(rows):
            if isinstance(what, str):
                data += batch(at, 0, struct.pack(">hh", 0, what == "commit"), bytes(6), 0x30, producer)
            else:
                data += batch(at, 0, key, struct.pack(">hq", 3, what), 0x10 if producer else 0, producer)
        with tempfile.TemporaryDirectory() as folder, chdir(folder):
            (data_folder("b1") / LOG).mkdir(parents=True)
            (data_folder("b1") / LOG / f"{0:020}.log").write_bytes(data)
            return [(each.offset, each.log_offset) for each in CommitWatch(saved(GROUP)[0]).changes(None)]

    same(offsets((1, 5), (1, 6)), [])
    same(offsets((1, 5), (1, 6), (1, "commit"), (1, "commit")), [(6, 2)])
    same(offsets((1, 5), (1, "abort"), (1, "commit")), [])
    same(offsets((1, 5), (0, 6), (1, "commit")), [(6, 1)])
    same(offsets((1, 5), (2, 6), (2, "commit"), (1, "commit")), [(6, 2)])
    same(offsets((1, 5), (2, 6), (2, "abort"), (1, "commit")), [(5, 3)])
