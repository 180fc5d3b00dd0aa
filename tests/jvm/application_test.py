"""The user's Java program on the virtual clock."""

import os
import shlex
import subprocess
from pathlib import Path

from kafka_edits import COMMITS_ALONE, write_classes
from on_kafka import PLACE, broken, printed, recorded

from assertions import has, same
from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes
from fencepost_player.releases.distribution import client_libraries
from place import ROOT

SOURCES = Path(__file__).resolve().parent / "applications"
ONE_SERVER = ["--kafka-version", "4.4", "--brokers", "1", "--replicas", "1", "--controllers", "1", "--combined"]
CLUSTER = ["--kafka-version", "4.4", "--controllers", "1"]


def javac(*arguments):
    subprocess.run([find_jdk(installed_homes()).tool("javac"), *arguments], check=True)


def java(path, *arguments, options=("-cp", "{kafka}")):
    return shlex.join(["java", *options, str(path), *arguments])


def conduct(*arguments, options=()):
    return java(SOURCES / "Conduct.java", *arguments, options=options)


def example(name, *options):
    return java(Path(ROOT, "examples", name), "{bootstrap}", options=("-cp", "{kafka}", *options))


def faults(*texts):
    return [word for text in texts for word in ("--fault", text)]


def ends_with(code, words, client, *arguments):
    found, output = printed("test", *ONE_SERVER, "--until", "10s", "--client", client, *arguments)
    assert found == code, output
    has(output, words)


def test_warnings():
    """The programs that need Kafka's jars compile without a warning"""
    files = [*SOURCES.glob("*.java"), *Path(ROOT, "examples").glob("*.java")]
    jars = os.pathsep.join(map(str, client_libraries("4.4")))
    javac("-Xlint:all,-path,-classfile", "-Werror", "-proc:none", "-cp", jars, "-d", PLACE.path("linted"), *files)


def test_failures():
    """An exit code and an uncaught exception each fail the play, which quotes the error"""
    ends_with(11, "the application exits with code 3: ERROR order 7 is missing", conduct("fails"))
    ends_with(11, "IndexOutOfBoundsException", conduct("loses-thread"))


def test_restart():
    """A restarted program has fresh fields, properties and locks, and keeps its files"""
    client = conduct("restarts", "{bootstrap}", options=["-Dorigin=typed"])
    ends_with(0, "PASS", client, *faults("crash application at 2s"))
    ends_with(11, "the program has never crashed", client)


def test_undecided():
    """A play is undecided if the program never exits, exits before a fault, opens a real socket or loads a library"""
    ends_with(12, "judge a service with --check", conduct("serves"))
    ends_with(12, "before the fault", conduct("returns"), *faults("pause b1 at 8s for 1s"))
    ends_with(12, "opened a real socket", conduct("opens-socket"))
    ends_with(12, "opened a UDP socket and used it", conduct("uses-udp"))
    ends_with(12, "loaded native code", conduct("loads-library"))
    ends_with(11, "UnsatisfiedLinkError: no tcnative-2 in java.library.path", conduct("lacks-library"))


def test_check():
    """The check judges a service, whose own end does not count"""
    ends_with(0, "PASS", conduct("serves"), "--check", conduct("returns"))
    ends_with(11, "the check exits with code 3", conduct("serves"), "--check", conduct("fails"))


def test_rocksdb():
    """A crash frees RocksDB's lock and takes its memtables; a callback for its threads ends the play"""
    crashes = faults("crash application at 3s", "crash application at 8s")
    ends_with(0, "PASS", java(SOURCES / "Stores.java", "3"), *crashes)
    ends_with(12, "gave RocksDB a callback, applications.Stores$1", java(SOURCES / "Stores.java", "listens"))


def test_own_topics():
    """The program's logs are checked, but may be compressed, compacted, trimmed and deleted, in both modes"""
    client = ["--client", java(SOURCES / "Topics.java", "{bootstrap}"), "--set", "log.cleaner.backoff.ms=1000"]
    restart = faults("stop leader(kept-0) at 4s for 14s", "stop leader(compacted-0) at 24s for 2s")
    for cluster in (CLUSTER, ["--kafka-version", "3.9", "--mode", "zookeeper"]):
        code, output = printed("test", *cluster, *client, *restart)
        assert code == 0, output
    classes = write_classes("4.4", COMMITS_ALONE, PLACE.path("alone"))
    cut = faults("cut follower(kept-0) from leader(kept-0) at 8s for 15s")
    assert "isr-complete" in broken(*CLUSTER, *client, *cut, "--classpath", classes)


def test_acks_0():
    """A program's record with acks=0 is lost if it never arrives or is truncated, but not if it is only late"""

    def played(code, fault, *more, arguments=()):
        client = java(SOURCES / "Unanswered.java", "{bootstrap}", *arguments)
        found, output = printed("test", *CLUSTER, "--seed", "1", "--client", client, *faults(fault), *more)
        assert found == code, output
        return output

    none_lost, append_time = ["--expect", "records_lost == 0"], ["--set", "log.message.timestamp.type=LogAppendTime"]
    for more in ([], append_time):
        output = played(11, "power_loss leader(t-0) at 9.9s for 20s", *more)
        has(output, 'no broker stored 6 records ("9a", "9b",', "6 records were lost; to allow that")
        # The cut ends after the program, and TCP repeats the records some seconds later.
        played(0, "cut application from leader(t-0) at 9.9s for 14s", *none_lost, *more)
    played(0, "power_loss leader(t-0) at 9.9s for 20s", "--expect", "records_lost <= 6")
    has(played(11, "cut leader(t-0) from brokers,controllers at 9.9s for 20s"), 'truncated 6 records ("9a",', "acks=0")
    has(played(11, "power_loss leader(t-0) at 9.9s for 5s", arguments=["deletes"]), "no broker stored")


def passes_twice(name, leader, coordinator_at):
    crashes = faults(
        f"crash leader({leader}) at 5s for 5s",
        "crash application at 18s",
        f"crash transaction_coordinator at {coordinator_at} for 5s",
    )
    first, second = (recorded("--kafka-version", "4.4", *crashes, "--client", example(name)) for _ in range(2))
    same(first, second)
    same([row["what"] for row in first["application"]], ["crash", "start"])


def test_transactions():
    """The transactional writer survives three crashes, with the same play twice"""
    passes_twice("Transactions.java", "t-0", "25s")


def test_word_count():
    """The word count survives three crashes, with the same play twice"""
    passes_twice("WordCount.java", "words-0", "28s")


def test_delayed_end():
    """The transactional writer shows KAFKA-17754 on Kafka 3.8, and not on 4.4"""
    arguments = [f"{ROOT}/examples/delayed-end-txn.json", "--client", example("Transactions.java")]
    code, output = printed("test", *arguments)
    assert code == 11, output
    has(output, "a reader sees the aborted transaction")
    same(printed("test", *arguments, "--kafka-version", "4.4")[0], 0)


def test_search():
    """A search finds the mistake of the word count's twin"""
    code, output = printed("find", "--client", example("WordCount.java", "-Dmistake=true"))
    assert code == 11, output
    has(output, "times, but counted", "crash application")
