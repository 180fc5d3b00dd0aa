"""Compressed records are checked like any others."""

import gzip
import json
import struct
from pathlib import Path

from kafka_edits import MARKS_ALL_COMMITTED, write_classes
from on_kafka import PLACE, broken, results

from assertions import has, same
from fencepost_player.errors import RehearsalError
from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.kafka_files.record_batches import batches_of
from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes

SCENARIO = Path(__file__).resolve().with_name("scenarios") / "compression/every-codec.json"


def test_every_codec() -> None:
    """Each codec passes in old and new releases, with the checks of compaction, commits and transactions"""
    for options in (["--kafka-version", "4.4"], ["--kafka-version", "2.6", "--mode", "zookeeper"]):
        (result,) = results(str(SCENARIO), *options)
        same(result["exit"], 0)
        held = {each["name"] for each in result["invariants"] if each["exposed"]}
        has(held, "compaction-keeps-latest", "commit-not-forgotten", "markers-match-decision", "reads-match-log")


def test_defect() -> None:
    """A wrong marker is caught in a topic that is compacted and compressed"""
    scenario = json.loads(SCENARIO.read_text()) | {"until": "8s"}
    file = str(PLACE.write("short.json", json.dumps(scenario)))
    classes = write_classes("4.4", MARKS_ALL_COMMITTED, PLACE.path("commits"))
    has(broken(file, "--classpath", classes), "markers-match-decision")


def test_unreadable_batch() -> None:
    """Damaged records and a missing library are errors that name the log and the cure, and harm no later batch"""

    def value_in(codec: int, body: bytes) -> str:
        rest = struct.pack(">ibIhiqqqhii", 0, 2, 0, codec, 0, 5, 5, -1, -1, -1, 1) + body
        (batch,) = batches_of(struct.pack(">qi", 7, len(rest)) + rest, codecs, "t-0")
        try:
            return next(batch.records()).value.decode()
        except RehearsalError as error:
            return str(error)

    with Codecs(find_jdk(installed_homes()).tool("java"), []) as codecs:
        has(value_in(1, b"not gzip"), "t-0 cannot be read at offset 7", "ZipException", "compression.type")
        has(value_in(4, b""), "ClassNotFoundException")
        same(value_in(1, gzip.compress(bytes([14, 0, 0, 0, 1, 2, 65, 0]))), "A")
