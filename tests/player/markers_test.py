"""Makes up the logs of a coordinator and of a partition, and checks the promises about markers."""

import struct
from dataclasses import replace

from saved_looks import KRAFT, saved

from assertions import same
from fencepost_player import facts
from fencepost_player.invariants import looks, markers
from fencepost_player.invariants.directory_state import DirectoryState
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.lost_records import LostRecords
from fencepost_player.invariants.obstacles import Obstacles
from fencepost_player.invariants.recovery import Recovery
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.kafka_files import record_batches
from fencepost_player.kafka_files.stored_records import Record
from fencepost_player.kafka_files.transaction_log import Status, TransactionState, state_in

STATES, DATA, OFFSETS = "__transaction_state-0", "t-0", "__consumer_offsets-0"
BROKERS = ["b1", "b2", "b3"]
PREPARED = {"commit": Status.PREPARE_COMMIT, "abort": Status.PREPARE_ABORT}
COMPLETED = {"commit": Status.COMPLETE_COMMIT, "abort": Status.COMPLETE_ABORT}


class Cluster:
    """b1 leads every log. Each call is a look, and writes to all brokers unless `nodes` names some."""

    def __init__(self, version=2):
        self.stored = Stored(replace(saved(KRAFT)[0], on_kafka={"application": True}))
        self.findings, directories = Findings(markers.NAMES), DirectoryState(self.stored)
        self.lost = LostRecords(self.stored, directories)
        self.recovery = Recovery(self.stored, Obstacles(self.stored, directories), self.findings)
        self.check = markers.MarkerCheck(self.stored, self.recovery, self.findings)
        self.version, self.producer, self.epoch, self.start_ms = version, 7, 0, 0
        self.look(looks.Conditions(awake=BROKERS))
        for log in (STATES, DATA, OFFSETS):
            self.elect(log, "b1")

    def look(self, *new, seconds=0.01):
        self.stored.apply_look(looks.Look(self.stored.now + seconds, [*new]))
        self.findings.now = self.stored.now
        self.lost.note([*new])
        self.recovery.check([*new])
        self.check.check([*new])

    def elect(self, log, node, isr=(1, 2, 3)):
        epoch = self.stored.partitions[log].leader_epoch + 1 if log in self.stored.partitions else 0
        state = facts.PartitionState(log, int(node[1]), epoch, epoch, [*isr], [1, 2, 3])
        self.look(state, facts.BecameLeader(node, log, epoch))

    def append(self, log, nodes, leader_epoch=None, **members):
        offset = self.stored.logs[nodes[0], log].end
        epoch = self.stored.partitions[log].leader_epoch if leader_epoch is None else leader_epoch
        record = Record(offset, epoch, f"{offset}:{epoch}", timestamp_ms=round(self.stored.now * 1000), **members)
        return record, [looks.LogChanged(node, log, 0, [], [record]) for node in nodes]

    def state(self, status, partitions=(DATA,), nodes=BROKERS, seconds=0.01, **options):
        record, changes = self.append(STATES, nodes, **options)
        state = TransactionState(
            "w", status, self.producer, self.epoch, 60_000, partitions, self.start_ms, self.version
        )
        stored = (TransactionStored(node, STATES, record.epoch, record.offset, *state) for node in nodes)
        self.look(*changes, *stored, seconds=seconds)

    def write(self, marker="", log=DATA, nodes=BROKERS, epoch=None, seconds=0.01, **options):
        members = {"producer_id": self.producer, "producer_epoch": self.epoch if epoch is None else epoch}
        record, changes = self.append(log, nodes, is_transactional=True, marker=marker, **members, **options)
        self.look(*changes, seconds=seconds)
        return record

    def begin(self, log=DATA, seconds=0.01):
        self.start_ms += 1
        self.state(Status.ONGOING, (log,), seconds=seconds)
        return self.write(log=log, seconds=seconds)

    def decide(self, result, **options):
        self.epoch += self.version == 2
        self.state(PREPARED[result], **options)

    def end(self, result, sent=None, log=DATA, seconds=0.01):
        """`sent` has the markers that the partition gets."""
        self.decide(result, seconds=seconds)
        for marker in [result] if sent is None else sent:
            self.write(marker, log, seconds=seconds)
        self.state(COMPLETED[result], (), seconds=seconds)

    def run(self, result, sent=None, log=DATA, seconds=0.01):
        record = self.begin(log, seconds)
        self.end(result, sent, log, seconds)
        return record

    def truncate(self, log, count, nodes=BROKERS, *, by_fault=False):
        for node in nodes:
            end = self.stored.logs[node, log].end
            damage = [looks.DiskDamaged(node, "the power loss")] if by_fault else []
            self.look(*damage, looks.LogChanged(node, log, 0, [*range(end - count, end)], []))

    def lose(self, log, count):
        self.truncate(log, count, by_fault=True)
        self.elect(log, "b1")

    def verdict(self):
        breach = self.findings.breaches.get(markers.MATCH)
        return breach.code if breach else self.findings.states[markers.MATCH]

    def undone(self):
        return [each.code for each in self.check.duties() if not each.is_done]


def after(*transactions, version=2, **options):
    cluster = Cluster(version)
    for each in transactions:
        cluster.run(*each, **options)
    return cluster


def test_legal_markers():
    """Repeated markers, markers without records, and transactions within one look are legal in both versions"""
    for version in (1, 2):
        for seconds in (0.01, 0):
            cluster = after(["commit"], ["abort", ["abort"] * 2], ["commit"], version=version, seconds=seconds)
            cluster.start_ms += 1
            cluster.state(Status.ONGOING)
            cluster.end("abort")
            same((cluster.verdict(), cluster.undone()), ("held", []))


def test_same_millisecond():
    """Two transactions may have the same start"""
    cluster = after(["commit"], version=1)
    cluster.start_ms -= 1
    cluster.run("abort")
    same(cluster.verdict(), "held")


def test_fencing_and_new_producer_id():
    """An abort may raise the epoch in version 1, and a completion may already name the next producer id"""
    cluster = Cluster(version=1)
    cluster.begin()
    cluster.epoch += 1
    cluster.end("abort")
    cluster.epoch, cluster.version = 32766, 2
    cluster.state(Status.EMPTY, ())
    cluster.begin()
    cluster.decide("commit")
    cluster.write("commit")
    cluster.producer, cluster.epoch = 8, 0
    cluster.state(Status.COMPLETE_COMMIT, ())
    cluster.run("abort")
    cluster.state(Status.DEAD, ())
    same((cluster.verdict(), cluster.undone()), ("held", []))


def test_wrong_markers():
    """A marker must have the decision's result, and must come before the next transaction, in any topic"""
    for version in (1, 2):
        for log in (DATA, OFFSETS):
            options = {"version": version, "log": log}
            same(after(["commit", ["abort"]], **options).verdict(), markers.CONTRARY)
            same(after(["abort", ["commit"]], **options).verdict(), markers.CONTRARY)
            same(after(["commit", []], ["commit"], **options).verdict(), markers.MISSING)


def test_late_marker():
    """A late commit is wrong at once, and a late abort only if the coordinator commits"""
    for version in (1, 2):
        for late, result, verdict in (
            ("commit", "commit", markers.UNDECIDED),
            ("abort", "commit", markers.CONTRARY),
            ("abort", "abort", "held"),
        ):
            cluster = after([late], version=version)
            cluster.begin()
            cluster.write(late)
            cluster.end(result)
            same(cluster.verdict(), verdict)


def test_late_record():
    """No transaction commits a record that has come between two transactions"""
    cluster = after(["abort"], version=1)
    cluster.write()
    same(cluster.undone(), [markers.STILL_OPEN])
    cluster.run("commit")
    same(cluster.verdict(), markers.OUTSIDE)


def test_uncommitted_decision():
    """A decision that a new coordinator lacks binds nobody, unless a marker has followed it"""
    for sent, verdict in (([], "held"), (["commit"], markers.CONTRARY)):
        cluster = Cluster(version=1)
        cluster.begin()
        cluster.decide("commit", nodes=["b1"])
        for marker in sent:
            cluster.write(marker)
        cluster.elect(STATES, "b2")
        cluster.truncate(STATES, 1, ["b1"])
        cluster.end("abort")
        same(cluster.verdict(), verdict)


def test_deposed_brokers():
    """The records of a deposed coordinator and of a deposed leader do not count"""
    cluster, others = Cluster(version=1), BROKERS[1:]
    cluster.begin()
    cluster.elect(STATES, "b2")
    cluster.elect(DATA, "b2")
    cluster.decide("commit", nodes=others)
    cluster.write("commit", nodes=others)
    cluster.state(Status.COMPLETE_COMMIT, (), others)
    cluster.state(Status.PREPARE_ABORT, nodes=["b1"], leader_epoch=0)
    cluster.start_ms += 1
    cluster.state(Status.ONGOING, nodes=others)
    cluster.write(nodes=["b1"], leader_epoch=0)
    same((cluster.verdict(), cluster.undone()), ("held", []))


def test_lost_marker():
    """A fault that takes a marker excuses that transaction, and no later one"""
    cluster = Cluster()
    first = cluster.run("commit")
    cluster.lose(DATA, 1)
    same(cluster.undone(), [])
    second = cluster.run("abort")
    same(cluster.verdict(), "excused")
    third = cluster.run("abort", ["commit"])
    same(cluster.verdict(), markers.CONTRARY)
    causes = [cluster.check.excuse_for("w", DATA, each) for each in (first, second, third, None)]
    same(causes, ["the power loss of b1", None, None, "the power loss of b1"])
    same([cluster.check.excuse_for(*each) for each in (("w", OFFSETS), ("other", DATA))], [None, None])


def test_lost_state():
    """A fault that takes the coordinator's state excuses that transaction, and no later one"""
    for version in (1, 2):
        cluster = after(["commit"], version=version)
        cluster.begin()
        cluster.lose(STATES, 1)
        same((cluster.undone(), cluster.check.excuse_for(7)), ([], "the power loss of b1"))
        cluster.run("commit")
        same(cluster.verdict(), "excused")
        cluster.run("commit", ["abort"])
        same(cluster.verdict(), markers.CONTRARY)


def test_stuck_coordinator():
    """A coordinator that a fault puts back to the decision of an older epoch is stuck, until it stores a later state"""

    def after_loss(count, next_epoch=1, takes=Cluster.lose):
        cluster = Cluster(version=1)
        cluster.run("abort")
        cluster.epoch = next_epoch
        cluster.begin()
        takes(cluster, STATES, count)
        return cluster

    cluster = after_loss(2)
    same([cluster.check.why_stuck(each) for each in ("w", "other")], ["the power loss of b1", None])
    cluster.state(Status.COMPLETE_ABORT)
    for free in (cluster, after_loss(1), after_loss(2, next_epoch=0), after_loss(2, takes=Cluster.truncate)):
        same(free.check.why_stuck("w"), None)
    same(after_loss(1).check.why_behind("w"), "the power loss of b1")
    for level in (after_loss(2, next_epoch=0), after_loss(2, takes=Cluster.truncate)):
        same(level.check.why_behind("w"), None)
    cluster.epoch = 1
    cluster.begin()
    same(cluster.check.why_behind("w"), None)


def test_loss_without_fault():
    """A marker that vanishes without a fault has no excuse"""
    cluster = after(["commit"])
    cluster.truncate(DATA, 1)
    cluster.elect(DATA, "b2")
    same(cluster.undone(), [markers.UNMARKED])


def test_duty():
    """An open transaction has its timeout to end, while its coordinator can write; later ones can wait"""
    cluster = Cluster()
    cluster.begin()
    same([(each.code, each.deadline) for each in cluster.check.duties()], [(markers.STILL_OPEN, 190)])
    cluster.end("commit")
    cluster.begin()
    same(cluster.undone(), [])
    cluster.look(looks.RecoveryAwaited(5))
    same(cluster.undone(), [markers.STILL_OPEN])
    cluster.look(looks.Conditions(awake=BROKERS[1:]))
    same(cluster.undone(), [])


def test_values():
    """Both versions of the coordinator's value are read, and so is a tombstone"""
    key, head, times = b"\0\0\0\1w", struct.pack(">qhib", 7, 3, 500, 2), struct.pack(">qq", 20, 10)
    old = b"\0\0" + head + struct.pack(">ih1siii", 1, 1, b"t", 2, 0, 4) + times
    tags = b"\2\0\x08" + struct.pack(">q", 6) + b"\2\2\0\2"
    flexible = b"\0\1" + head + b"\2\2t\3" + struct.pack(">ii", 0, 4) + b"\0" + times + tags
    state = TransactionState("w", Status.PREPARE_COMMIT, 7, 3, 500, ("t-0", "t-4"), 10)
    for value, expected in ((old, state), (flexible, state._replace(version=2)), (b"", ("w", Status.DEAD))):
        same(state_in(record_batches.Record(0, 0, key, value))[: len(expected)], expected)
    same(state_in(record_batches.Record(0, 0, b"\0\x09", old)), None)
