#!/usr/bin/env python3
"""Breaks each invariant of `test --on-kafka` by editing the saved looks of a real play. Speaks TAP.

Each archive in inspected/ has four files from the folder of a play of that scenario. At the end of both plays, b1 leads
t-0, and the ISR is complete."""

import json
import sys
import tarfile
import tempfile
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "python"), str(ROOT / "tests" / "cli")]

import tap  # noqa: E402
from fencepost.rehearse.invariants.judge import Judge, names_for  # noqa: E402
from fencepost.rehearse.kafka_files.metadata_log import METADATA_LOG  # noqa: E402
from fencepost.rehearse.script import read_script  # noqa: E402
from tap import has, same  # noqa: E402

KRAFT, ZOOKEEPER = "leader-fails-over", "zk-leader-fails-over"


@cache
def saved(name):
    archive = Path(__file__).with_name("inspected") / f"{name}.tar.xz"
    with tarfile.open(archive) as files, tempfile.NamedTemporaryFile() as script:
        Path(script.name).write_bytes(files.extractfile("script.json").read())
        return read_script(Path(script.name)), [json.loads(line) for line in files.extractfile("logs/looks.jsonl")]


def last(name, kind, **members):
    facts = (each for look in saved(name)[1] for each in look["facts"])
    return [each for each in facts if each["fact"] == kind and members.items() <= each.items()][-1]


def judged(name, *added, without=None, is_impaired=False):
    """Each added fact is a look of its own, just before the end."""
    script, looks = saved(name)
    judge = Judge(script)
    for look in looks[:-1]:
        judge.look(look["t"], [each for each in look["facts"] if each is not without])
    for each in [*added, fact("end", is_impaired=is_impaired)]:
        judge.look(looks[-1]["t"], [each])
    return judge.findings


def broken(*arguments, **options):
    return {name for name, row in judged(*arguments, **options).results.items() if row["state"] == "broken"}


def fact(kind, node=None, **members):
    return {"fact": kind, **({"node": node} if node else {}), **members}


def log(node, name="t-0", removed=(), appended=()):
    return fact("log", node, log=name, start=0, removed=list(removed), appended=list(appended))


def state(name=KRAFT, **changes):
    before = last(name, "partition_state")
    return {**before, "leader_epoch": before["leader_epoch"] + ("leader" in changes), **changes}


def vote(node, epoch, voted=-1, leader=-1):
    return fact("quorum_state", node, epoch=epoch, voted=voted, leader=leader)


def read(offset, content):
    return fact("read", "r1", partition="t-0", offset=offset, content=content)


def awake(names):
    return fact("awake", nodes=names.split())


OFFSET, EPOCH, CONTENT = last(KRAFT, "log", log="t-0", node="b1")["appended"][-1]
COMMITTED, RAFT_EPOCH, _ = last(KRAFT, "metadata_committed")["entries"][-1]
NEW, ACK = [OFFSET + 1, EPOCH, "0:999"], fact("ack", "p1", partition="t-0", content="0:999")
SHORTER_C1 = log("c1", METADATA_LOG, range(COMMITTED - 5, COMMITTED + 9))
C1_WINS = fact("election_record", "c1", epoch=50, leader=101, granted=[101, 102])
EXIT = fact("exit", "b2", code=1, error="java.lang.IllegalStateException")
KRAFT_EDITS = {
    "one-quorum-leader-per-epoch": [vote("c1", 50, leader=101), vote("c2", 50, leader=102)],
    "one-vote-per-epoch": [vote("c1", 50, 102), vote("c1", 50, 103)],
    "vote-on-disk": [vote("c1", 50, 101), C1_WINS],
    "vote-needs-current-log": [SHORTER_C1, vote("c1", 50, 101), vote("c2", 50, 101)],
    "quorum-epoch-grows": [vote("c1", RAFT_EPOCH - 1)],
    "quorum-leader-complete": [SHORTER_C1, C1_WINS],
    "committed-metadata-stays": [SHORTER_C1],
    "metadata-log-matching": [log("b1", METADATA_LOG, [COMMITTED], [[COMMITTED, RAFT_EPOCH, "other"]])],
    "broker-epochs-grow": [fact("process_started", "b2"), last(KRAFT, "broker_registered", broker=2)],
    "inactive-brokers-lead-nothing": [fact("broker_changed", broker=2, fenced=True)],
    "one-leader-per-epoch": [{**last(KRAFT, "became_leader"), "node": "b3"}],
    "leader-epochs-fenced": [fact("became_follower", "b3", partition="t-0", leader_epoch=0)],
    "clean-election": [state(isr=[1]), state(leader=2, isr=[2])],
    "leader-in-isr": [state(isr=[2, 3])],
    "epoch-order": [log("b1", appended=[[OFFSET + 1, EPOCH - 1, "0:999"]])],
    "log-matching": [log("b1", appended=[NEW]), log("b2", appended=[[OFFSET + 1, EPOCH, "0:998"]])],
    "isr-complete": [log("b3", removed=[OFFSET])],
    "eligible-replicas-complete": [state(isr=[1], eligible=[3]), log("b3", removed=[OFFSET])],
    "acked-record-not-lost": [log("b1", removed=[OFFSET])],
    "acks-all-earned": [state(isr=[1]), log("b1", appended=[NEW]), ACK],
    "no-duplicate": [log("b1", appended=[NEW, [OFFSET + 2, EPOCH, "0:999"]]), ACK],
    "committed-reads": [log("b1", appended=[NEW]), read(OFFSET + 1, "0:999")],
    "repeatable-reads": [read(0, CONTENT)],
    "nothing-impossible": [EXIT],
    "quorum-led": [vote("c1", 50)],
    "fencing-follows-life": [awake("b1 b2 c1 c2 c3 r1")],
    "partition-led": [state(leader=-1)],
    "isr-recovers": [state(isr=[1, 2])],
}
ZOOKEEPER_EDITS = {
    "controller-epoch-grows": [fact("controller_elected", broker=1, epoch=4)],
    "one-controller-per-epoch": [fact("believes_controller", "b1", epoch=2)],
    "zombie-controller-writes-nothing": [state(ZOOKEEPER, controller_epoch=1)],
    "stored-epochs-grow": [state(ZOOKEEPER, leader_epoch=0)],
    "one-controller": [fact("controller_vacated", broker=2)],
}
OMISSIONS = {"writes-answered": last(KRAFT, "ack"), "reads-progress": last(KRAFT, "read")}


def test_unedited():
    """The saved plays break nothing, and an invariant without a situation is unobserved instead of held"""
    for name in (KRAFT, ZOOKEEPER):
        results = judged(name).results
        same((broken(name), results["isr-complete"]["state"]), (set(), "held"))
        same(results["repeatable-reads"]["state"], "unobserved")


def test_edits():
    """Each invariant has an edit that breaks it"""
    same({*KRAFT_EDITS, *ZOOKEEPER_EDITS, *OMISSIONS}, {*names_for(True), *names_for(False)})
    for play, edits in ((KRAFT, KRAFT_EDITS), (ZOOKEEPER, ZOOKEEPER_EDITS)):
        same([name for name, added in edits.items() if name not in broken(play, *added)], [])
    for name, omitted in OMISSIONS.items():
        same(broken(KRAFT, without=omitted), {name})


def test_checkpoint():
    """A record below the leader's stored high watermark is committed, even if no client knows that"""
    appended = log("b1", appended=[NEW])
    assert "isr-complete" not in broken(KRAFT, appended)
    assert "isr-complete" in broken(KRAFT, appended, fact("checkpoint", "b1", log="t-0", high_watermark=OFFSET + 2))


def test_excused_loss():
    """Only a destructive fault of a replica's disk turns a loss into a report"""
    loss = log("b3", removed=[OFFSET])
    for what in ("wipe", "power_loss", "fail_disk"):
        findings = judged(KRAFT, fact("disk_fault", "b3", what=what), loss)
        same(findings.results["isr-complete"]["state"], "excused")
        has(findings.reports["t-0"][1], "b3 is in the ISR without", "of b3")
    for other in (fact("disk_fault", "b3", what="hang_disk"), fact("disk_fault", "c1", what="power_loss")):
        same(broken(KRAFT, other, loss), {"isr-complete"})
    same(broken(KRAFT, loss, fact("disk_fault", "b3", what="wipe")), {"isr-complete"})


def test_wiped_voter():
    """A wiped voter starts a new history, but a power loss keeps its votes"""
    for what, is_broken in (("wipe", False), ("power_loss", True)):
        added = [vote("c1", 50, 102), fact("disk_fault", "c1", what=what), vote("c1", 50, 103)]
        same("one-vote-per-epoch" in broken(KRAFT, *added), is_broken)


def test_excused_exit():
    """An exit is only reported after a fault of that server's disk, or during its old ZooKeeper session"""
    restart = fact("process_started", "b2")
    same(broken(KRAFT, fact("disk_fault", "b2", what="fail_disk"), EXIT), set())
    assert "nothing-impossible" not in broken(ZOOKEEPER, restart, EXIT)
    assert "nothing-impossible" in broken(ZOOKEEPER, restart, fact("started", "b2"), EXIT)
    assert "nothing-impossible" in broken(KRAFT, restart, EXIT)
    assert "nothing-impossible" in broken(KRAFT, fact("disk_fault", "b1", what="fail_disk"), EXIT)


def test_no_recovery_due():
    """Recovery is unobserved while a cut lasts, or without a majority of the voters"""
    for findings in (judged(KRAFT, state(isr=[1, 2]), is_impaired=True), judged(KRAFT, awake("b1 b2 b3 c1"))):
        same(findings.results["isr-recovers"]["state"], "unobserved")


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
