"""What `audit` does where its input leaves something open.

FENCEPOST_CLUSTERS=FIRST:LAST chooses the seeds of the drawn clusters.
"""

import os
import random

import pytest

from assertions import has, same
from audited import FAST, audit, found, harms, write_nodes, write_topics
from place import Place

pytestmark = pytest.mark.slow

PLACE = Place()
TWO = "min.insync.replicas=2"
THREE = write_nodes(PLACE, "three", "abc", TWO)
LEDGER = {"ledger": ("", ["1,2,3"])}


def test_version():
    """A version that is not given is not taken to be the safest, and the assumption names the option that settles it"""
    topics = write_topics(PLACE, "old.txt", LEDGER, "\tElr: N/A\tLastKnownElr: N/A")
    result = audit(PLACE, "--from", THREE, topics, "--controller-racks", "a,b,c", "--tolerate", "2")
    same((result["exit"], result["mode"], result["kafka"]), (10, "kraft", "3.9"))
    has(result["assumptions"][0], "Kafka 3.9, the worst of", "old.txt shows no eligible leader replicas; set --kafka-v")


def test_eligible_leader_replicas():
    """An empty Elr column does not show that the feature is on, and a finding that depends on the feature says so"""
    topics = write_topics(PLACE, "new.txt", LEDGER, "\tElr: \tLastKnownElr: ")
    given = ["--from", THREE, topics, "--kafka-version", "4.3", "--controller-racks", "a,b,c", "--tolerate", "2"]
    unknown = audit(PLACE, *given)
    same((unknown["exit"], found(unknown, "DATA LOSS")["assumption"]), (10, "eligible leader replicas are off"))
    enabled = audit(PLACE, *given, "--set", "eligible.leader.replicas.version=1")
    same([finding["title"] for finding in enabled["findings"] if finding["harm"] == "loss"], [])


def test_controllers_default():
    """With eligible leader replicas, the controller's min.insync.replicas counts"""
    voters = "controller.quorum.voters=101@c101:9093,102@c102:9093,103@c103:9093\n"
    controller = PLACE.write("c.properties", "process.roles=controller\nnode.id=101\n" + voters + FAST)
    topics = write_topics(PLACE, "plain.txt", LEDGER)
    result = audit(PLACE, "--from", THREE, controller, topics, "--kafka-version", "4.3", "--controller-racks", "a,b,c")
    same(found(result, "alone in its ISR")["assumption"], "eligible leader replicas are on")
    has("\n".join(result["assumptions"]), "the controllers' min.insync.replicas=1 replaces the brokers' 2")


def test_controller_racks():
    """One rack that takes the quorum is a finding, which is marked as assumed unless the racks are given"""
    given = ["--from", THREE, write_topics(PLACE, "plain.txt", LEDGER), "--kafka-version", "3.9", "--pairs", "1"]
    unknown = audit(PLACE, *given)
    same(found(unknown, "one rack is down")["assumption"], "all controllers are in one rack")
    has("\n".join(unknown["assumptions"]), "--controller-racks")
    lopsided = found(audit(PLACE, *given, "--controller-racks", "a,a,b"), "one rack is down")
    same((lopsided["assumption"], lopsided["likeliest"]), (None, "rack a loses power"))
    spread = audit(PLACE, *given, "--controller-racks", "a,b,c")
    same((harms(spread, 1), spread["assumptions"]), (set(), []))
    has(found(spread, "NO CONTROLLER after two crashes")["fix"], "5 dedicated controllers")
    for racks, words in [("a,b", "each of the 3 controllers"), ("a,,b", "separate the racks")]:
        ended = PLACE.run("audit", *given, "--controller-racks", racks)
        same(ended.returncode, 64)
        has(ended.err, words)


def test_no_topics():
    """Without topics the audit uses the cluster's defaults, and says so"""
    result = audit(PLACE, "--from", THREE, "--kafka-version", "3.9", "--pairs", "1", "--tolerate", "1")
    same((result["exit"], found(result, "DATA LOSS after one failure")["topics"]), (10, ["t"]))
    has("\n".join(result["assumptions"]), "Topic t is made up")


def test_other_mode():
    """--mode audits the files of one mode as a cluster of the other mode"""
    topics = write_topics(PLACE, "plain.txt", LEDGER)
    for folder, mode in [(THREE, "zookeeper"), (write_nodes(PLACE, "zk", "abc", TWO, ()), "kraft")]:
        result = audit(PLACE, "--from", folder, topics, "--mode", mode, "--kafka-version", "3.9", "--pairs", "1")
        same((result["exit"], result["mode"]), (0, mode))


def drawn_cluster(dice):
    brokers = dice.choice([3, 4, 5])
    racks = [("abc"[: dice.choice([2, 3, 3])] * brokers)[number] for number in range(brokers)]
    controllers = dice.choice([(101, 102, 103), (101, 102, 103), (101,), (1, 2, 3), ()])
    versions = (
        ["3.3", "3.4", "3.6", "3.7", "3.8", "4.0", "4.2"] if controllers else ["0.11.0", "2.1", "2.5", "2.8", "3.7"]
    )
    topics = {}
    for name in ("x", "y"):
        replicas = dice.sample(range(1, brokers + 1), dice.choice([1, 2, 2, 3, 3]))
        isr = replicas[: dice.choice([1, 2, 3, 3, 3])]
        least, unclean = dice.choice([1, 2, 2, 3]), dice.choice(["true", "false", "false"])
        partition = ",".join(map(str, replicas)) + "/" + ",".join(map(str, isr))
        topics[name] = (f"min.insync.replicas={least},unclean.leader.election.enable={unclean}", [partition])
    is_dedicated = bool(controllers) and controllers[0] > brokers
    places = ["--controller-racks", ",".join(dice.choice(racks) for _ in controllers)] if is_dedicated else []
    return racks, controllers, topics, ["--kafka-version", dice.choice(versions)], places


def test_less_is_never_safer():
    """On drawn clusters, leaving out the version or the controllers' racks removes no finding by one failure"""
    first, last = map(int, os.environ.get("FENCEPOST_CLUSTERS", "1:2").split(":"))
    compared = 0
    for seed in range(first, last + 1):
        racks, controllers, topics, version, places = drawn_cluster(random.Random(seed))
        nodes = write_nodes(PLACE, f"drawn{seed}", racks, controllers=controllers)
        files = ["--from", nodes, write_topics(PLACE, "drawn.txt", topics), "--repair", "1m", "--pairs", "1"]
        known = harms(audit(PLACE, *files, *version, *places), 1)
        for kept in [places, version] if places else [places]:
            same((seed, kept, known - harms(audit(PLACE, *files, *kept), 1)), (seed, kept, set()))
        compared += len(known)
    same(compared > 0, True)
