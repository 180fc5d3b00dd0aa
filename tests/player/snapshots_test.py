"""Compares snapshots with the metadata log of a saved play, and checks the registrations."""

import struct
import tempfile
from contextlib import chdir

from metadata_test import saved_log
from saved_looks import KRAFT, broken, conditions, judge_after, judged, saved

from assertions import has, same
from fencepost_player.cluster.settings import data_folder
from fencepost_player.facts import FeatureChanged, IncarnationChanged
from fencepost_player.inspection.snapshot_watch import SnapshotWatch
from fencepost_player.invariants import looks, registrations, snapshots
from fencepost_player.kafka_files.metadata_log import METADATA_LOG, MetadataDecoder
from fencepost_player.kafka_files.record_batches import batches_of

ID, DIRECTORY = b"i" * 16, b"d" * 16


def text(word):
    return bytes([len(word) + 1]) + word.encode()


def ids(*numbers):
    return bytes([len(numbers) + 1]) + struct.pack(f">{len(numbers)}i", *numbers)


def tags(fields):
    return bytes([len(fields)]) + b"".join(bytes([tag, len(data)]) + data for tag, data in fields.items())


def partition(isr=(1, 2), leader=1, epochs=(0, 0), directories=bytes(32), fields=None):
    members = ids(1, 2) + ids(*isr) + ids() + ids() + struct.pack(">iii", leader, *epochs) + b"\3" + directories
    return b"\1\3\2" + bytes(4) + ID + members + tags(fields or {})


def change(fields):
    return b"\1\5\2" + bytes(4) + ID + tags(fields)


def setting(value, key="retention.ms"):
    return b"\1\4\0\2" + text("u") + text(key) + (b"\0" if value is None else text(value)) + b"\0"


def broker(is_fenced, directories=DIRECTORY + ID):
    listed = bytes([len(directories) // 16 + 1]) + directories
    return b"\1\0\3\0\0\0\7\0" + ID + bytes(8) + b"\1\1\0" + bytes([is_fenced, 0]) + tags({0: listed})


TOPIC, REMOVAL = b"\1\2\0" + text("u") + ID + b"\0", b"\1\x09\0" + ID + b"\0"


def varint(number):
    return bytes([2 * number]) if number < 64 else bytes([2 * number & 0x7F | 0x80, number >> 6])


def data_of(values):
    """Each record has its own batch, whose timestamp is its offset in seconds."""
    data = b""
    for offset, value in enumerate(values):
        record = b"\0\0\0\1" + varint(len(value)) + value + b"\0"
        body = struct.pack(">ibIhiq22xi", 1, 2, 0, 0, 0, 1000 * offset, 1) + varint(len(record)) + record
        data += struct.pack(">qi", offset, len(body)) + body
    return data


def write(snapshot, end, node="b2"):
    (data_folder(node) / METADATA_LOG).mkdir(parents=True, exist_ok=True)
    (data_folder(node) / METADATA_LOG / f"{end:020}-{1:010}.checkpoint").write_bytes(snapshot)


def compared(log, snapshot, end):
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        write(snapshot, end)
        return list(SnapshotWatch(saved(KRAFT)[0]).changes(None, [*batches_of(log)]))


def breach_of(log, snapshot, end=None):
    """The facts pass through the format of the saved looks."""
    facts = compared(data_of(log), data_of(snapshot), end or len(log))
    findings = judged(KRAFT, looks.read_look(looks.Look(0, facts).line()).facts)
    same(findings.states[snapshots.NAME], "broken" if findings.breaches else "held")
    return findings.breaches.get(snapshots.NAME)


def test_partitions():
    """A snapshot has each member of a partition as the changes up to its offset have left it"""
    directories = DIRECTORY + ID
    election = change({0: ids(2), 1: struct.pack(">i", 2), 5: b"\1", 6: ids(1)})
    log = [TOPIC, partition(), election, change({8: b"\3" + directories})]
    right = {"isr": [2], "leader": 2, "epochs": (1, 2), "directories": directories, "fields": {0: b"\1", 1: ids(1)}}
    same([breach_of(log, [TOPIC, partition(**right)]), breach_of(log, [TOPIC, partition()], end=2)], [None, None])
    for member, wrong in {
        "ISR": {"isr": [1, 2]},
        "leader": {"leader": 1},
        "leader epoch": {"epochs": (0, 2)},
        "partition epoch": {"epochs": (1, 1)},
        "directories": {"directories": bytes(32)},
        "ELR": {"fields": {0: b"\1"}},
        "recovery state": {"fields": {1: ids(1)}},
    }.items():
        breach = breach_of(log, [TOPIC, partition(**right | wrong)])
        same((breach.node, breach.code, breach.since), ("b2", "wrong partition", 3))
        has(breach.what, f'has "{member}" ', "for the partition u-0")
    same(breach_of(log, [TOPIC]).code, "missing partition")


def test_deletions():
    """A deleted topic takes its partitions and settings along, and only null deletes a setting"""
    log = [TOPIC, setting("5"), partition(), REMOVAL]
    same(breach_of(log, []), None)
    same(
        breach_of(log, log[:3]).what,
        "the metadata snapshot of b2 at offset 4 has the topic u, unlike the committed log",
    )
    same(breach_of(log, [setting("5")]).code, "extra setting")
    same(breach_of([setting("5"), setting(None)], []), None)
    same(breach_of([setting("5"), setting("")], []).code, "missing setting")
    same(breach_of([setting("5"), setting("6")], [setting("5")]).code, "wrong setting")
    same(breach_of([setting("3.0", "message.format.version")], []), None)


def test_brokers():
    """A snapshot has a broker's fencing and online directories, in any order"""
    log = [broker(True), b"\1\x11\2\0\0\0\7" + bytes(8) + tags({0: b"\xff"})]
    same(breach_of(log, [broker(False, ID + DIRECTORY)]), None)
    has(breach_of(log, [broker(True)]).what, 'has "fenced" True instead of False for the broker 7')
    log.append(b"\1\x11\2\0\0\0\7" + bytes(8) + tags({2: b"\2" + ID}))
    same([breach_of(log, [broker(False, ID)]), breach_of(log, [broker(False)]).code], [None, "wrong broker"])


def test_real_records():
    """A real log replays to itself, and its beginning lacks something"""
    for name in ("kraft-3.9", "kraft-4.4"):
        log = saved_log(name)
        batches = [*batches_of(log)]
        beginning, end = b"".join(each.data for each in batches[:5]), batches[-1].end_offset
        same([bool(compared(log, each, end)[0].differences) for each in (log, beginning)], [False, True])


def test_files():
    """A snapshot is judged once its records are committed, and again if a power loss cuts it"""
    log = data_of([TOPIC, partition()])
    batches = [*batches_of(log)]
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        watch = SnapshotWatch(saved(KRAFT)[0])
        write(b"", 0, "c1")
        write(log, 2, "c1")
        same(list(watch.changes(None, batches[:1])), [])
        same(list(watch.changes(set(), batches)), [snapshots.SnapshotCompared("c1", 2)])
        same(list(watch.changes(None, batches)), [])
        write(log[:-1], 2, "c1")
        same([len(each.differences) for each in watch.changes(None, batches)], [1])
    same(breach_of([TOPIC, partition()], [partition()]).code, "unreadable")


LEVEL = FeatureChanged("metadata.version", 15)
REGISTERED = [LEVEL, *(IncarnationChanged(100 + n, "controller", f"first of c{n}") for n in (1, 2, 3))]


def stale(*edits):
    judge = judge_after(KRAFT, *edits)
    return [
        (each.node, each.code) for each in judge.duties() if each.invariant == registrations.NAME and not each.is_done
    ]


def test_registered_controllers():
    """Each running controller registers its own process, if the metadata.version has such registrations"""
    restart, second = looks.ProcessStarted("c3"), IncarnationChanged(103, "controller", "second")
    same(judged(KRAFT, REGISTERED).states[registrations.NAME], "held")
    same(broken(KRAFT, REGISTERED, restart), {registrations.NAME})
    same(stale(REGISTERED, restart, second), [])
    same(stale(REGISTERED, restart, conditions(down="c3")), [])
    same(stale(FeatureChanged("metadata.version", 14), restart), [])
    for edits in (
        [REGISTERED, [second, restart]],
        [REGISTERED, restart, second, REGISTERED[-1]],
        [REGISTERED, IncarnationChanged(103, "controller", "")],
    ):
        same(stale(*edits), [("c3", "controller")])


def test_registered_brokers():
    """An unfenced registration of a broker's earlier process does not count"""
    first, restart = IncarnationChanged(2, "broker", "first"), looks.ProcessStarted("b2")
    same(stale(first, restart), [("b2", "broker")])
    same(stale(first, restart, IncarnationChanged(2, "broker", "second")), [])


def test_real_registrations():
    """The log of a real play names the metadata.version, and an incarnation of each server"""
    decoder = MetadataDecoder(is_for_recording=False)
    facts = [each.fact for batch in batches_of(saved_log("kraft-3.9")) for each in decoder.facts_of(batch)]
    assert FeatureChanged("metadata.version", 21) in facts
    same(
        {each.role for each in facts if isinstance(each, IncarnationChanged) and each.incarnation},
        {"broker", "controller"},
    )
