"""Decodes metadata records that the saved plays lack. The layouts are those of Kafka's schemas."""

import struct
import tarfile
import tempfile
from pathlib import Path

from parts_test import error_of

from assertions import has, same
from fencepost_player.facts import TopicDeleted, UnknownRecord
from fencepost_player.kafka_files.metadata_log import METADATA_LOG, MetadataDecoder, MetadataFollower
from fencepost_player.kafka_files.record_batches import batches_of


def saved_log(name):
    with tarfile.open(Path(__file__).with_name("saved") / f"{name}.tar.xz") as files:
        return files.extractfile("logs/metadata.bin").read()


def decode(decoder, value, key=b""):
    """A record with a key is a control record. The value has fewer than 50 bytes."""
    record = bytes([0, 0, 0, 2 * len(key)]) + key + bytes([2 * len(value)]) + value + b"\0"
    header = struct.pack(">qiibIhiq22xi", 0, 50 + len(record), 1, 2, 0, 0x20 if key else 0, 0, 0, 1)
    (batch,) = batches_of(header + bytes([2 * len(record)]) + record)
    return [each.fact for each in decoder.facts_of(batch)]


def with_eligible_replicas(is_for_recording=False):
    """The topics t and u have one partition each, in which b2 is eligible."""
    decoder, only_b1 = MetadataDecoder(is_for_recording), b"\2\0\0\0\1"
    for name in (b"t", b"u"):
        partition = bytes(4) + name * 16
        decode(decoder, b"\1\2\0\2" + name + name * 16 + b"\0")
        decode(decoder, b"\1\3\0" + partition + only_b1 * 2 + b"\1\1" + struct.pack(">iii", 1, 0, 0) + b"\0")
        decode(decoder, b"\1\5\2" + partition + b"\1\6\5\2\0\0\0\2")
    return decoder


def test_clear_elr():
    """ClearElrRecord empties the eligible replicas of one topic, or of all topics if it names none"""
    for topic, wanted in ((b"\2t", ["t-0"]), (b"\1", ["t-0", "u-0"])):
        decoder, record = with_eligible_replicas(), b"\1\x1c\0" + topic + b"\0"
        states = decode(decoder, record)
        same([(each.partition, each.eligible, each.partition_epoch) for each in states], [(p, [], 2) for p in wanted])
        same(decode(decoder, record), [])
    same(decode(with_eligible_replicas(is_for_recording=True), b"\1\x1c\0\1\0"), [])


def test_unknown():
    """A record is decoded, listed as harmless, or reported as unknown"""
    decoder = with_eligible_replicas()
    same(decode(decoder, b"\1\x14\0\0"), [])
    for value, key, words in [
        (b"\1\x63\0\0", b"", "type 99"),
        (b"\2\x14\0\0", b"", "frame version 2"),
        (b"\1\5\2" + bytes(4) + b"t" * 16 + b"\1\x09\0", b"", "tagged field 9"),
        (b"\0\7\0\0\0\1", b"\0\0\0\2", "version 7 of control record type 2"),
        (b"\0\0", b"\0\0\0\x63", "control record type 99"),
    ]:
        has(decode(decoder, value, key)[0].what, words)
    same(decode(decoder, b"\1\x09\0" + b"t" * 16 + b"\0"), [TopicDeleted("t")])
    for name in ("kraft-3.9", "kraft-4.4", "voters-4.4"):
        decoder = MetadataDecoder(is_for_recording=False)
        facts = [each.fact for batch in batches_of(saved_log(name)) for each in decoder.facts_of(batch)]
        same([each for each in facts if isinstance(each, UnknownRecord)], [])


def follow(logs, voters, directory_of=lambda _: ""):
    with tempfile.TemporaryDirectory() as name:
        for node, data in logs.items():
            Path(name, str(node), METADATA_LOG).mkdir(parents=True)
            Path(name, str(node), METADATA_LOG, "0.log").write_bytes(data)
        folders = {node: Path(name, str(node)) for node in logs}
        return MetadataFollower(folders, voters, directory_of, Path(name, "saved")).poll()


def test_checksum():
    """A committed batch with a wrong checksum is an error, and zeros do not complete a torn batch"""
    data = saved_log("kraft-4.4")
    assert follow({101: data}, [101])
    has(str(error_of(follow, {101: data[:-1] + b"\1"}, [101])), "wrong checksum")
    count = len(list(batches_of(data)))
    same([len(list(batches_of(each + bytes(500)))) for each in (data, data[:-9])], [count, count - 1])


def test_directory_ids():
    """With KIP-853, a log on a new disk does not count towards a commit"""
    data, nodes = saved_log("voters-4.4"), [101, 102, 103]
    decoder = MetadataDecoder(is_for_recording=False)
    changes = [each.fact for batch in batches_of(data) for each in decoder.facts_of(batch)]
    ids = {}
    for change in (each for each in changes if each.kind == "voters_changed"):
        ids.update(zip(change.voters, change.directories, strict=False))
    logs = dict.fromkeys(nodes, data)
    same(len(follow(logs, nodes, ids.get)), len(changes))
    assert len(follow(logs, nodes, (ids | {103: "f" * 32}).get)) < len(changes)
