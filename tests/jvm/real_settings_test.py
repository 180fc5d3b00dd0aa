"""A play runs Kafka as it is installed and configured."""

import zipfile
from pathlib import Path

from kafka_edits import write_classes
from on_kafka import PLACE, printed, results

from assertions import has, same
from fencepost_player.kafka_files.needed_lines import LINES, missing_lines
from fencepost_player.releases.distribution import Kafka, from_maven

SCENARIOS = Path(__file__).resolve().parent / "scenarios/internal"
ONE_BROKER = ["--brokers", "1", "--replicas", "1", "--rate", "2/s", "--until", "3s"]


def test_offsets_topic():
    """The brokers' retention deletes no commit of a declared offsets topic"""
    same([row["exit"] for row in results(str(SCENARIOS / "offsets-log.json"))], [0])


def test_transaction_topic():
    """A declared transaction log stops the transactions while it has too few replicas"""
    options = ["--expect", "writes_stopped >= 20s", "--seeds", "1:1"]
    same([row["exit"] for row in results(str(SCENARIOS / "transaction-log.json"), *options)], [0])


def test_vendor():
    """Kafka 3.9 in Confluent's folder and with Confluent's numbers has ZooKeeper mode"""
    folder = Path(PLACE.path("vendor/share/java/kafka"))
    folder.mkdir(parents=True)
    for jar in from_maven("3.9").jars:
        (folder / jar.name.replace("-3.9.1.jar", "-7.9.2-ccs.jar")).symlink_to(jar)
    code, output = printed("test", *ONE_BROKER, "--mode", "zookeeper", "--kafka-home", "vendor")
    assert code == 0, output
    has(output, "have the number 7.9.2, and count as Kafka 3.9.1")
    code, output = printed("test", *ONE_BROKER, "--kafka-version", "4.0", "--kafka-home", "vendor")
    same(code, 64)
    has(output, "has Kafka 3.9.1, not 4.0")


def reworded(kafka, line, name):
    """A folder with the classes of the line's source, in which the end of the line is in upper case."""
    words, folder = line.words.split(" ... ")[-1].encode(), Path(PLACE.path(name))
    for jar in (each for each in kafka.jars if each.name.startswith("kafka")):
        with zipfile.ZipFile(jar) as opened:
            for file in (each for each in opened.namelist() if f"/{line.source}" in each and ".class" in each):
                (folder / file).parent.mkdir(parents=True, exist_ok=True)
                (folder / file).write_bytes(opened.read(file).replace(words, words.upper()))
    return folder


def test_each_line():
    """The releases have each needed line, and no other class hides its rewording"""
    old, new = from_maven("3.9"), from_maven("4.4")
    same([*missing_lines(LINES, old)], [])
    removed = [*missing_lines(LINES, new)]
    of_zookeeper = [each for each in removed if each.until > (4, 4)]
    same({each.source for each in of_zookeeper}, {"KafkaController", "KafkaServer", "FinalizedFeatureChangeListener"})
    for number, line in enumerate(LINES):
        kafka = old if line in removed else new
        changed = Kafka(kafka.release, kafka.jars, (reworded(kafka, line, f"reworded-{number}"),))
        same([*missing_lines([line], changed)], [line])


def test_reworded_line():
    """A play is undecided, and names the line that has other words"""
    line = next(each for each in LINES if each.source == "QuorumState")
    classes = reworded(from_maven("4.4"), line, "transition")
    code, output = printed("test", *ONE_BROKER, "--kafka-version", "4.4", "--classpath", str(classes))
    same(code, 12)
    has(output, 'no line "Completed transition to" (usually in QuorumState)')


def test_lowered_level():
    """The boot names a line that the code has but does not log"""
    edit = "org.apache.kafka.raft.QuorumState memoryTransitionTo rename info debug"
    classes = write_classes("4.4", edit, PLACE.path("lowered"))
    code, output = printed("test", *ONE_BROKER, "--kafka-version", "4.4", "--controllers", "1", "--classpath", classes)
    same(code, 12)
    has(output, 'c1 did not log "Completed transition to"')
