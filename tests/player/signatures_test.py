#!/usr/bin/env python3
"""The signatures of the documented bugs that no short scenario shows. Speaks TAP."""

import sys

from saved_looks import KRAFT, ZOOKEEPER, judge_after, p1, state

import tap
from fencepost_player import facts
from fencepost_player.inspection.log_watch import logged_facts
from fencepost_player.invariants import looks
from fencepost_player.invariants.findings import Breach
from fencepost_player.search.known_bugs import KnownBugs
from tap import same


def cause(play, invariant, breach, new):
    stored = judge_after(play).stored
    bugs = KnownBugs(stored)
    for fact in [stored.partitions["t-0"], *new]:
        stored.apply(fact)
        bugs.note([fact])
    return bugs.cause_of(invariant, breach)


def check(bug, play, invariant, breach, steps, cure):
    """The signature needs each step, and ends with the cure."""
    same(cause(play, invariant, breach, steps), bug)
    for left_out in range(len(steps)):
        same(cause(play, invariant, breach, steps[:left_out] + steps[left_out + 1 :]), None)
    same(cause(play, invariant, breach, [*steps, cure]), None)
    same(cause(play, "one-leader-per-epoch", breach, steps), None)


def test_late_registration():
    """A late registration needs two broker epochs of one process, and a refused heartbeat"""
    steps = [
        *(facts.BrokerRegistered(2, epoch) for epoch in (500, 501)),
        looks.HeartbeatRefused("b2", "STALE_BROKER_EPOCH"),
    ]
    breach = Breach(0, "b2", "b2 runs, but is fenced or unregistered", None)
    check("gap-late-registration", KRAFT, "fencing-follows-life", breach, steps, looks.ProcessStarted("b2"))


def test_unlisted_leader_on_older_release():
    """Kafka 3.9's exception does not name the leader, so the signature reads the member's stored leader"""
    exception = "Expected to be Follower, but the current state is Unattached(epoch=4, votedKey=null, voters=[102])"
    death = looks.ErrorLogged("b2", t=0, message="fatal fault", exception=exception, is_fatal=True)
    for leader, bug in [(101, "unlisted-leader"), (102, None), (-1, None)]:
        steps = [looks.VotersRecord("b2", 0, [102]), looks.QuorumState("b2", 4, leader), death]
        same(cause(KRAFT, "no-fatal-fault", Breach(0, "b2", "b2 logs a fatal fault", None), steps), bug)


def test_pending_isr_change():
    """A pending ISR change needs a conflict in ZooKeeper, and ends with the partition's next change"""
    line = "[2026-01-01 00:00:30,000] ERROR [Controller id=1] Failed to update ISR X for partition t-0, bad ZK version."
    steps = [each for each in logged_facts("b1", [line]) if isinstance(each, looks.Clue)]
    breach = Breach(0, "b2", "b2 runs, but is not in the ISR of t-0", None)
    check("gap-pending-isr-change", ZOOKEEPER, "isr-recovers", breach, steps, state(ZOOKEEPER, isr=[1]))


def test_early_target_replicas():
    """A replica may lack records only between the last leader epoch of a reassignment and its own removal"""
    request = looks.OperatorAsked({"what": "reassign", "topic": "t", "partition": 0, "to": [3, 1]})
    steps = [request, facts.AssignmentChanged("t-0", [3, 1, 2]), state(ZOOKEEPER, leader=1)]
    breach = Breach(0, "b2", "b2 is in the ISR without the committed record", None, "t-0", p1(1))
    check("gap-reassignment", ZOOKEEPER, "isr-complete", breach, steps, facts.AssignmentChanged("t-0", [3, 1]))


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
