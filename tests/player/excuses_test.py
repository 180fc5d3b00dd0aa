"""An excuse of `--on-kafka` names its records or its process, and it ends."""

from dataclasses import replace

from saved_looks import (
    GROUP,
    KRAFT,
    ZOOKEEPER,
    ack,
    broken,
    conditions,
    judge_after,
    judged,
    last,
    log,
    p1,
    read,
    saved,
    state,
    written,
)

from assertions import has, same
from fencepost_player import facts
from fencepost_player.inspection.log_watch import logged_facts
from fencepost_player.invariants import looks
from fencepost_player.invariants.permissions import Allowed, Scope
from fencepost_player.kafka_files.metadata_log import METADATA_LOG

LAST = OFFSET, EPOCH, CONTENT, *_ = last(KRAFT, looks.LogChanged, log="t-0", node="b1").appended[-1]
COMMITTED, RAFT_EPOCH, *_ = last(KRAFT, looks.MetadataCommitted).entries[-1]
BROKERS, LEADER_EPOCH = ("b1", "b2", "b3"), state().leader_epoch
OF_RECORDS = {"isr-complete", "acked-record-not-lost", "committed-reads", "repeatable-reads", "log-matching"}
EXIT = looks.Exited("b2", 1)


def power_loss(node, *changes):
    return [looks.DiskDamaged(node, "the power loss"), *changes]


def lost(*edits, **options):
    return broken(KRAFT, *edits, **options) & OF_RECORDS


def test_own_records():
    """A fault of a disk excuses only that replica, for the records that it took, until the replica has them again"""
    loss = log("b3", removed=[OFFSET])
    findings = judged(KRAFT, power_loss("b3", loss))
    same(findings.states["isr-complete"], "excused")
    has(findings.reports["t-0"][1], "b3 is in the ISR without", "after the power loss of b3")
    same(lost(power_loss("b3"), loss), {"isr-complete"})
    same(lost(power_loss("b2", loss)), {"isr-complete"})
    same(lost(power_loss("b3", loss), log("b2", removed=[OFFSET])), {"isr-complete"})
    same(lost(power_loss("b3", loss), log("b3", removed=[OFFSET - 1])), {"isr-complete"})
    same(lost(power_loss("b3", loss), written(LAST, "b3"), loss), {"isr-complete"})


def test_leader_without_records():
    """The records that a leader has lost are excused everywhere, but only once it leads without them"""
    damage, truncations = power_loss("b1", log("b1", removed=[OFFSET])), [log(n, removed=[OFFSET]) for n in BROKERS[1:]]
    leads = [state(leader=1), facts.BecameLeader("b1", "t-0", LEADER_EPOCH + 1)]
    same(lost(damage, truncations), {"isr-complete"})
    same(judged(KRAFT, [*damage, conditions(down="b1")]).states["acked-record-not-lost"], "held")
    later = (OFFSET, LEADER_EPOCH + 1, p1(999))
    abandoned = [damage, leads, truncations, written(later), ack(999), read(OFFSET, 999)]
    same(lost(*abandoned), set())
    reports = judged(KRAFT, power_loss("b3", log("b3", removed=[0])), *abandoned).reports.values()
    assert any(what.startswith("b1 leads without") and what.endswith("power loss of b1") for _, what in reports)
    same(lost(*abandoned, log("b2", removed=[OFFSET])), {"isr-complete"})
    retry = [written((OFFSET + 1, LEADER_EPOCH + 1, CONTENT), "b1"), ack(CONTENT.value)]
    same(lost(*abandoned, *retry), set())


def test_lost_second_copy():
    """Another record may take the offset of a duplicate that a leader has lost, but only after a fault"""
    copy, later = (OFFSET + 1, EPOCH, CONTENT), (OFFSET + 1, LEADER_EPOCH + 1, p1(999))
    removals = [log(name, removed=[OFFSET + 1]) for name in BROKERS]
    leads = [state(leader=1), facts.BecameLeader("b1", "t-0", LEADER_EPOCH + 1)]
    before = written(copy), read(OFFSET + 1, CONTENT.value)
    after = leads, removals[1:], written(later), read(OFFSET + 1, 999)
    assert "repeatable-reads" not in lost(*before, power_loss("b1", removals[0]), *after)
    assert "repeatable-reads" in lost(*before, removals[0], *after)


def test_unclean_election():
    """An unclean election excuses what its winner lacks, also if the deposed leader writes it afterwards"""
    script = saved(KRAFT)[0]
    topics = [replace(each, config=each.config | {"unclean.leader.election.enable": "true"}) for each in script.topics]
    unclean = replace(script, topics=topics)
    alone = [
        looks.FaultStruck("pause", ["b1"]),
        state(isr=[1]),
        written((OFFSET + 1, EPOCH, p1(997)), "b1"),
        ack(997),
    ]
    zombie = [written((OFFSET + 2, EPOCH, p1(998)), "b1"), ack(998)]
    election = [state(leader=2, isr=[2]), facts.BrokerChanged(1, 0, fenced=True)]
    same(lost(*alone, election, *zombie, script=unclean), set())
    later = [written((OFFSET + 1, LEADER_EPOCH + 1, p1(999)), "b2"), ack(999), log("b2", removed=[OFFSET + 1])]
    same(lost(*alone, election, *later, script=unclean), {"isr-complete", "acked-record-not-lost"})
    permissions = judge_after(KRAFT, *alone, election, later[0], script=unclean).stored.permissions
    causes = [permissions.cause(Scope(Allowed.REPLACEMENT, "t-0"), (OFFSET + 1, n)) for n in (EPOCH, LEADER_EPOCH + 1)]
    same(causes, ["the unclean election of b2", None])
    same(lost(*alone, election, log("b2", removed=[OFFSET]), script=unclean), {"isr-complete", "acked-record-not-lost"})
    # No look sees a record that the deposed leader writes just before its truncation. Record 999 is due much later.
    rollback = log("b1", removed=[OFFSET + 1])
    same(lost(*alone, election, 600, rollback, ack(998, OFFSET + 2), script=unclean), set())
    assert "acked-record-not-lost" in lost(*alone, election, rollback, ack(999, OFFSET + 2), script=unclean)
    last_known = state(leader=-1, isr=[], last_known=[2])
    same(lost(*alone, last_known, state(epochs=2, leader=2, isr=[2])), {"isr-complete", "acked-record-not-lost"})


def test_metadata_log():
    """A power loss excuses no vote and no synced record of a voter, and a wipe makes the rest undecided"""
    wipe, votes = looks.DiskDamaged("c1", "the wipe", True), [looks.QuorumState("c1", 50, voted=n) for n in (102, 103)]
    assert "one-vote-per-epoch" not in broken(KRAFT, votes[0], wipe, votes[1])
    assert "one-vote-per-epoch" in broken(KRAFT, votes[0], power_loss("c1"), votes[1])
    tail = range(COMMITTED - 5, COMMITTED + 9)
    assert "committed-metadata-stays" in broken(KRAFT, power_loss("c1", log("c1", METADATA_LOG, tail)))
    assert "committed-metadata-stays" not in broken(KRAFT, power_loss("b1", log("b1", METADATA_LOG, tail)))
    shorter = log("c1", METADATA_LOG, tail)
    wins = [
        [looks.QuorumState(node, 50, voted=101) for node in ("c1", "c2")],
        looks.ElectionRecord("c1", 50, 101, [101]),
    ]
    assert "quorum-leader-complete" in broken(KRAFT, power_loss("c1", shorter), wins[0][0], wins[1])
    judge = judge_after(KRAFT, [wipe, shorter], wins[0][0], wins[1])
    same((judge.findings.breaches, judge.blindness), ({}, "the quorum has lost committed metadata"))


def error(text, is_fatal=False):
    return list(logged_facts("b2", [f"[2026-01-01 00:00:20,000] {'FATAL' if is_fatal else 'ERROR'} {text}"]))


def ends(play, *edits):
    return broken(play, *edits, error("Fatal error", is_fatal=True), EXIT) & {"nothing-impossible", "no-fatal-fault"}


def test_exit_after_disk_fault():
    """An exit and its fatal line are excused only while that server's disk has failed"""
    same(ends(KRAFT, conditions(failed_disks=["b2"])), set())
    for edits in (
        [conditions(failed_disks=["b1"])],
        [conditions(slow_disks=["b2"])],
        [power_loss("b2"), looks.ProcessStarted("b2")],
        [conditions(failed_disks=["b2"]), conditions(), looks.ProcessStarted("b2")],
    ):
        same(len(ends(KRAFT, *edits)), 2)


def test_exit_in_old_session():
    """A broker may exit if its old ZooKeeper session still has its id"""
    restart, taken = looks.ProcessStarted("b2"), error("KeeperException$NodeExistsException")
    same(ends(ZOOKEEPER, restart, taken), set())
    for edits in ([restart], [restart, taken, facts.Started("b2")], [facts.BrokerUnregistered(2), restart, taken]):
        same(len(ends(ZOOKEEPER, *edits)), 2)


def test_exit_at_timeout():
    """A broker may exit at its timeout for the registration, if a fault has kept it from the controller"""
    restart, gives_up = looks.ProcessStarted("b2"), error("we were unable to register with the controller quorum")
    outage = conditions(down="c1 c2")
    same(ends(KRAFT, restart, outage, 60, gives_up), set())
    for edits in ([restart, 60, gives_up], [restart, outage, 30, gives_up], [restart, outage, 60]):
        same(len(ends(KRAFT, *edits)), 2)


def test_client_failure():
    """A client may end only with an exception that Kafka documents"""
    same(broken(KRAFT, looks.ClientFailed("r1", "NoOffsetForPartitionException", "")), set())
    out_of_order = looks.ClientFailed("p1", "OutOfOrderSequenceException", "")
    same(broken(KRAFT, out_of_order), {"clients-survive"})
    damage = power_loss("b1", log("b1", removed=[OFFSET]))
    assert "clients-survive" not in broken(KRAFT, damage, last(KRAFT, facts.BecameLeader), out_of_order)
    forgotten, commits = looks.ClientFailed("r2", "GroupIdNotFoundException", ""), "__consumer_offsets-0"
    same(broken(GROUP, forgotten), {"clients-survive"})
    leads = last(GROUP, facts.BecameLeader, partition=commits)
    damage = [
        log(leads.node, commits, appended=[(900, 9, "x")]),
        power_loss(leads.node, log(leads.node, commits, [900])),
    ]
    same(broken(GROUP, *damage, leads, forgotten), set())


def test_first_exception():
    """A breach has the first exception of the node's latest process, with its root cause"""
    lines = """[2026-01-01 00:00:20,000] WARN Retrying (kafka.Network)
java.io.IOException: Connection reset
[2026-01-01 00:00:21,000] ERROR Something is odd (kafka.Server)
[2026-01-01 00:00:21,745] ERROR Encountered fatal fault: Cannot revert (org.apache.kafka.FaultHandler)
java.lang.RuntimeException: wrapped
\tat kafka.Server.run(Server.java:1)
Caused by: java.lang.NullPointerException
[2026-01-01 00:00:22,000] ERROR Later (kafka.Server)
java.lang.IllegalStateException: later""".splitlines()
    old = looks.ErrorLogged("b2", 0, "old", "java.lang.Exception")
    breaches = judged(KRAFT, old, looks.ProcessStarted("b2"), [*logged_facts("b2", lines), EXIT]).breaches
    first = breaches["nothing-impossible"].error
    same(first.exception, "java.lang.RuntimeException: wrapped, caused by java.lang.NullPointerException")
    same(
        (round(first.t % 60, 3), breaches["no-fatal-fault"].what),
        (21.745, 'b2 logs "Encountered fatal fault: Cannot revert"'),
    )


def test_duplicate_after_fork():
    """A retry may be stored twice only if a fault has left the leader without its first copy"""
    first, retry = [OFFSET, EPOCH, p1(998)], [OFFSET + 1, LEADER_EPOCH + 2, p1(998)]
    fork = [power_loss("b2", log("b2", removed=[OFFSET])), facts.BecameLeader("b2", "t-0", LEADER_EPOCH)]
    fork += [written(first, "b2"), written(retry), ack(998)]
    assert "no-duplicate" not in broken(KRAFT, *fork)
    assert "no-duplicate" in broken(KRAFT, log("b2", removed=[OFFSET]), *fork[1:])
    assert "no-duplicate" in broken(KRAFT, *fork[:2], log("b1", removed=[OFFSET], appended=[first]), *fork[2:])


def test_hole_after_fork():
    """A replica may have a hole only at an offset that the partition has abandoned"""
    new, later = [OFFSET, LEADER_EPOCH, p1(998)], [OFFSET + 1, LEADER_EPOCH, p1(999)]
    loss = [power_loss("b1", log("b1", removed=[OFFSET])), facts.BecameLeader("b1", "t-0", LEADER_EPOCH)]
    hole = [[log(node, removed=[OFFSET]) for node in ("b2", "b3")], written(new, "b1", "b3"), written(later)]
    assert "isr-complete" not in broken(KRAFT, *loss, *hole, ack(998))
    beyond = [written([OFFSET + 2, LEADER_EPOCH, p1(996)], "b1", "b3"), written([OFFSET + 3, LEADER_EPOCH, p1(997)])]
    assert "isr-complete" in broken(KRAFT, *loss, *hole, *beyond, ack(996))


def test_abandoned_offset():
    """An abandoned offset excuses no record of a later leader epoch"""
    later = LEADER_EPOCH + 1
    healed = [
        power_loss("b1", log("b1", removed=[OFFSET])),
        [state(leader=1), facts.BecameLeader("b1", "t-0", later)],
        [log(node, removed=[OFFSET]) for node in BROKERS[1:]],
        *(edit for n in range(3) for edit in (written((OFFSET + n, later, p1(990 + n))), ack(990 + n))),
    ]
    same(lost(*healed), set())
    same(lost(*healed, 600, [log(n, removed=[OFFSET]) for n in BROKERS]), {"isr-complete", "acked-record-not-lost"})
