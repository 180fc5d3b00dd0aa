"""Changed code must keep the log lines that the checks read, and the guide lists them."""

import tempfile
from dataclasses import replace
from pathlib import Path

from parts_test import error_of
from releases_test import write_jar
from saved_looks import GROUP, KRAFT, ZOOKEEPER, saved

from assertions import has, same
from fencepost_player import facts
from fencepost_player.inspection import log_watch
from fencepost_player.kafka_files import node_log
from fencepost_player.kafka_files.needed_lines import LINES, missing_lines, needed_lines, require_lines
from fencepost_player.releases.distribution import Kafka

TRUNCATES = next(each for each in LINES if each.words == "Truncating to offset")
LOG = "org/apache/kafka/storage/UnifiedLog.class"


def missing(lines, released, own=None):
    with tempfile.TemporaryDirectory() as name:
        jar, fix = Path(name, "kafka-storage.jar"), Path(name, "fix.jar")
        write_jar(jar, released)
        write_jar(fix, own or {})
        return [*missing_lines(lines, Kafka("4.4.0", [jar], (fix,)))]


def test_replaced_class():
    """Only the class that Java loads counts, and a line may move to another class"""
    released, reworded = {LOG: TRUNCATES.words}, {LOG: "Cutting at offset"}
    same(missing([TRUNCATES], released), [])
    same(missing([TRUNCATES], released, reworded), [TRUNCATES])
    same(missing([TRUNCATES], released, reworded | {"kafka/log/Truncation.class": TRUNCATES.words}), [])


def test_twins():
    """One consumer's line does not stand in for the same line of the other consumer"""
    classic, modern = (each for each in LINES if each.words.startswith("Found no committed"))
    same(missing([classic, modern], {f"org/apache/kafka/{classic.source}$1.class": classic.words}), [modern])


def test_needed_by_script():
    """A script needs only the lines of its mode, its clients, its directories and its release"""

    def sources(script, release="4.4.0"):
        return {each.source for each in needed_lines(script, release)}

    kraft, group = replace(saved(KRAFT)[0], consumers=[]), saved(GROUP)[0]
    same(sources(kraft) & {"QuorumState", "KafkaController", "Errors", "ReplicaManager"}, {"QuorumState"})
    same(sources(saved(ZOOKEEPER)[0], "3.9.1") & {"QuorumState", "KafkaController"}, {"KafkaController"})
    same(sources(replace(kraft, on_kafka={"log_directories": 2})) - sources(kraft), {"ReplicaManager"})
    same(["CommitRequestManager" in sources(group, each) for each in ("3.6.2", "3.7.0")], [False, True])
    error = error_of(require_lines, kraft, Kafka("4.4.0", []))
    same(error.exit_code, 12)
    has(str(error), 'no line "Truncating to offset" (usually in UnifiedLog)')


def test_readers_agree():
    """The list has each marker of a node's log that a check reads, and each phrase that decides an outcome"""
    of_recordings = (facts.SessionEstablished, facts.IsrCheckStarts)
    markers = [each.marker for each in node_log._RULES if each.fact not in of_recordings]
    markers += [words for words in log_watch._CAUSES if not words.endswith("Exception")]
    markers += [log_watch._INVALID_SESSION_TIMEOUT, log_watch._DROP, *log_watch._FENCING.pattern.split("|")]
    unlisted = {each for each in markers if not any(each.strip("]( ") in line.words for line in LINES)}
    # The boot awaits the first. The second is the name of a setting.
    same(unlisted, {"] started (kafka.server.KafkaServer)", r"group\.instance\.id"})
