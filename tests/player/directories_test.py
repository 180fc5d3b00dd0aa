"""The checks and faults of log directories."""

import contextlib
import os
import tempfile
from dataclasses import replace
from pathlib import Path
from unittest import mock

from saved_looks import KRAFT, ZOOKEEPER, conditions, judge_after, judged, log, saved, state

from assertions import has, same
from fencepost_player.cluster.directories import Directories
from fencepost_player.cluster.replica_folders import ReplicaFolder, future_replicas_in, replicas_of
from fencepost_player.inspection.directory_watch import logged_failures
from fencepost_player.invariants import looks
from fencepost_player.invariants.directories import HAS_CAUSE, LEADS_NOTHING, MOVES_COMPLETE, deadline_of_failover
from fencepost_player.invariants.directory_facts import (
    DirectoriesImpaired,
    DirectoryListed,
    DirectoryOffline,
    FailureReportTimedOut,
)

CALM = looks.RecoveryEnded([])  # the faults of the saved play no longer count
OFFLINE, EXIT = DirectoryOffline("b1", 2), looks.Exited("b1", 1)


def script_of(name=KRAFT):
    return replace(saved(name)[0], on_kafka={"log_directories": 2})


def listed(directory, node="b1", replicas=("t-0",), futures=()):
    return DirectoryListed(node, directory, list(replicas), list(futures))


def impaired(*directories, name=KRAFT):
    return [DirectoriesImpaired("b1", list(directories)), conditions(name, failed_disks=["b1"] * bool(directories))]


def findings(*edits, name=KRAFT):
    """b1 has t-0 in its second directory. The play has not ended."""
    return judge_after(name, CALM, listed(2), *edits, script=script_of(name)).findings


def test_cause_of_offline_directory():
    """A directory goes offline only if that very directory, or its whole disk, has failed for this process"""

    def result(*edits):
        return findings(*edits).states[HAS_CAUSE]

    failed_disk, restart = conditions(failed_disks=["b1"]), looks.ProcessStarted("b1")
    for edits in ([impaired(2), OFFLINE], [failed_disk, OFFLINE], [impaired(2), [*impaired(), OFFLINE]]):
        same(result(*edits), "held")
    for edits in (
        [OFFLINE],
        [impaired(1), OFFLINE],
        [DirectoriesImpaired("b2", [2]), OFFLINE],
        [impaired(2), OFFLINE, impaired(), restart, OFFLINE],
    ):
        same(result(*edits), "broken")


def test_failover():
    """An offline directory loses its leaders within the deadline, in both modes"""
    for name in (KRAFT, ZOOKEEPER):
        failure, late = [*impaired(2, name=name), OFFLINE], int(deadline_of_failover(script_of(name))) + 1
        same(set(findings(failure, late, name=name).breaches), {LEADS_NOTHING})
        same(set(findings(failure, state(name, leader=-1, isr=[2, 3]), late, name=name).breaches), {LEADS_NOTHING})
        same(
            findings(failure, late - 2, state(name, leader=2, isr=[2, 3]), 999, name=name).states[LEADS_NOTHING], "held"
        )


def test_failover_not_due():
    """Nothing is due before Kafka has noticed, for another directory, or without a sound replica in the ISR"""
    others = [fact for node in ("b2", "b3") for fact in (listed(1, node), DirectoriesImpaired(node, [1]))]
    for edits in (
        [impaired(2)],
        [impaired(1), DirectoryOffline("b1", 1)],
        [state(isr=[1]), impaired(2), OFFLINE],
        [others, impaired(2), OFFLINE],
        [impaired(2), OFFLINE, conditions(down="c1 c2 c3", failed_disks=["b1"])],
    ):
        same(findings(*edits, 999).states[LEADS_NOTHING], "unobserved")


def test_failover_after_cut():
    """Another fault postpones the deadline, but does not lift it"""
    edits = [impaired(2), OFFLINE, looks.FaultStruck("reset", [], ["b1"], ["c1"])]
    same(set(findings(*edits, 100).breaches), set())
    same(set(findings(*edits, 200).breaches), {LEADS_NOTHING})


def test_exits():
    """A broker may exit only for its metadata directory or its last directory"""
    for name, directories, may_exit in (
        (KRAFT, [1], True),
        (KRAFT, [2], False),
        (ZOOKEEPER, [1], False),
        (ZOOKEEPER, [1, 2], True),
    ):
        same(
            "nothing-impossible" not in findings(impaired(*directories, name=name), EXIT, name=name).breaches, may_exit
        )


def test_exit_at_timeout():
    """A broker may give up after log.dir.failure.timeout.ms, if a fault has kept it from the controller"""
    failure, end = [*impaired(2), OFFLINE], [FailureReportTimedOut("b1"), EXIT]
    cut = conditions(failed_disks=["b1"], links=[("b1", "c1")])
    same(set(findings(failure, cut, 30, end).breaches), set())
    has(findings(failure, cut, 20, end).breaches, "nothing-impossible")
    has(findings(failure, 30, end).breaches, "nothing-impossible")


def test_new_copy():
    """Only a replica that a new process begins again, beside an offline directory, may lack its records"""
    emptied = [listed(1), log("b1", removed=[5])]
    has(findings(emptied).breaches, "acked-record-not-lost")
    has(findings(impaired(2), emptied).breaches, "acked-record-not-lost")
    has(findings(impaired(2), OFFLINE, emptied).breaches, "acked-record-not-lost")
    restarted = [impaired(2), OFFLINE, looks.ProcessStarted("b1"), OFFLINE]
    excused = findings(*restarted, emptied)
    same((set(excused.breaches), excused.states["isr-complete"]), (set(), "excused"))
    has(findings(*restarted, emptied, log("b1", removed=[3])).breaches, "isr-complete")
    has(findings(*restarted, [listed(1), log("b2", removed=[5])]).breaches, "isr-complete")


def move(directory, error="NONE", number=1):
    """The saved play has made one request."""
    row = {"what": "move_replica", "who": ["b1"], "topic": "t", "partition": 0, "directory": directory}
    return [looks.OperatorAsked(row), looks.OperatorAnswered(number, error)]


def test_moves():
    """An accepted move ends with one copy in its directory, unless something overrules it"""
    copying, left = listed(1, replicas=[], futures=["t-0"]), listed(2, replicas=[])
    for edits, expected in (
        ([move(1), copying, listed(1), left], "held"),
        ([move(1), copying], "broken"),
        ([move(1), listed(1)], "broken"),
        ([move(1), [listed(1, futures=["t-0"]), left]], "broken"),
        ([move(1), copying, move(2, number=2), listed(1, replicas=[])], "held"),
        ([move(1, "KAFKA_STORAGE_ERROR")], "unobserved"),
        ([move(1), copying, impaired(1), impaired()], "unobserved"),
        ([move(1), left], "unobserved"),
    ):
        same(judged(KRAFT, listed(2), *edits, script=script_of()).states[MOVES_COMPLETE], expected)


def test_logged_failures():
    """Both of Kafka's lines about an offline directory count, and no other error does"""
    start, logger = "[2026-01-01 00:00:20,000]", "org.apache.kafka.storage.internals.log.LogDirFailureChannel"
    lines = [
        f"{start} ERROR Error while appending records to t-0 in dir /proc/self/cwd/b1/data2 ({logger})",
        f"{start} WARN [ReplicaManager broker=1] Stopping serving replicas in dir /play/b1/data (kafka.server.X)",
        f"{start} ERROR Error while reading /proc/self/cwd/b1/data3 (kafka.server.X)",
    ]
    same(list(logged_failures("b1", lines)), [OFFLINE, DirectoryOffline("b1", 1)])


@contextlib.contextmanager
def folders(*paths):
    before = Path.cwd()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for path in paths:
            Path(path).mkdir(parents=True)
        yield
        os.chdir(before)


def test_promotion():
    """A reader changes to the new folder at its promotion, and not before"""
    with folders("b1/data2/t-0", "b1/data/t-0.0af-future", "b1/data/__cluster_metadata-0"):
        replica = ReplicaFolder(script_of(), "b1", "t-0")
        same((str(replica.path), replica.next_directory()), ("b1/data2/t-0", 1))
        same((replicas_of(script_of(), "b1"), future_replicas_in(Path("b1/data"))), (["t-0"], ["t-0"]))
        Path("b1/data/t-0.0af-future").rename("b1/data/t-0")
        same((replica.follow({"b1/data/t-0"}), str(replica.path)), (True, "b1/data/t-0"))
        Path("b1/data2/t-0").rename("b1/data2/t-0.1be-delete")
        same(replica.follow(None), False)


def test_repair():
    """The next start gets the repaired directory, without the replicas that the broker has created again"""
    with folders("b1/data/t-0", "b1/data2/t-0", "b1/data2/t-1"):
        machine = mock.Mock()
        directories = Directories(script_of(), machine)
        directories.impair("b1", 2, is_failure=False)
        directories.impair("b1", 2, is_failure=True).has_ended = True
        directories.prepare_start("b1")
        machine.impair_folder.assert_called_with("b1", Path("b1/data2"), False, True)
        same(sorted(map(str, Path("b1").glob("*/*"))), ["b1/data/t-0", "b1/data2/t-1"])
