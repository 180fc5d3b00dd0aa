"""Tests the checks of an operator's requests, and the names of a topic that is created again."""

import tempfile
from contextlib import chdir
from dataclasses import replace

from saved_looks import KRAFT, ack, conditions, judge_after, judged, last, log, p1, read, saved

from assertions import same
from fencepost_player import facts
from fencepost_player.cluster.settings import data_folder
from fencepost_player.inspection.topic_generations import TopicGenerations
from fencepost_player.invariants import looks
from fencepost_player.kafka_files.logged_starts import LogStartMoved

NAME, BROKERS = "requests-take-effect", ("b1", "b2", "b3")
OLD_ID, NEW_ID = "a" * 22, "b" * 22
DONE = looks.OperatorAnswered(1, "NONE")  # the play itself has made the request 0


def asked(what, **members):
    return looks.OperatorAsked({"what": what, **members})


def codes(*edits):
    """No duty is overdue."""
    breaches = judge_after(KRAFT, *edits, looks.RecoveryEnded([])).findings.breaches
    return {name: each.code for name, each in breaches.items()}


def moving(origin, target):
    return facts.ReassignmentChanged("t-0", origin, target)


def test_effects():
    """A confirmed request has its effect in the metadata, and a request without an answer need not"""
    lower, minimum = {"log.retention.ms": "9"}, "min.insync.replicas"
    for request, effect, code in [
        (asked("create_topic", topic="u"), facts.TopicCreated("u"), "never-created"),
        (asked("delete_topic", topic="t"), facts.TopicDeleted("t"), "never-deleted"),
        (asked("add_partitions", topic="t", to=2), facts.PartitionState("t-1", 1, 0, 0, [1]), "partition-missing"),
        (asked("cancel_reassignment", topic="t", partition=0), moving([1, 2], [1, 2]), "not-cancelled"),
        (asked("config", topic="t", set="a.b=1,2"), facts.ConfigChanged("t", "a.b", "1,2"), "setting-missing"),
        (asked("alter_config", topic="t", config={minimum: None}), facts.ConfigDeleted("t", minimum), "setting-stays"),
        (
            asked("alter_broker_config", broker="b2", config=lower),
            facts.ConfigChanged("", "log.retention.ms", "9", broker=2),
            "setting-missing",
        ),
    ]:
        begun = [moving([1, 2], [2, 3]), request]
        same([codes(*begun, effect, DONE), codes(*begun), codes(*begun, DONE)], [{}, {}, {NAME: code}])


def test_other_effects():
    """A setting of another broker, or the completion of a reassignment, is not the effect"""
    change = asked("alter_broker_config", broker="", config={"log.retention.ms": "9"})
    same(codes(change, facts.ConfigChanged("", "log.retention.ms", "9", broker=2), DONE), {NAME: "setting-missing"})
    cancel = asked("cancel_reassignment", topic="t", partition=0)
    same(codes(moving([1, 2], [2, 3]), cancel, moving([2, 3], [2, 3]), DONE), {NAME: "not-cancelled"})


def test_unrequested_changes():
    """A partition is added, and a deleted topic returns, only on request"""
    same(codes(facts.PartitionState("t-1", 1, 0, 0, [1])), {"topics-stay": "partition-added"})
    deleted = asked("delete_topic", topic="t"), facts.TopicDeleted("t")
    same(codes(*deleted, facts.TopicCreated("t#2")), {"topics-stay": "returned"})


def test_deleted_records():
    """Each live replica knows a confirmed deletion, and keeps it unless the replica crashes"""
    request = asked("delete_records", topic="t", partition=0, before=6)
    moves = [LogStartMoved(node, "t-0", 6, is_requested=node == "b1") for node in BROKERS]
    same(codes(request, moves, DONE, looks.EarliestOffset("b1", "t-0", 6)), {})
    same(codes(request, moves[:2], DONE), {NAME: "records-stay"})
    same(codes(request, conditions(down="b3"), moves[:2], conditions(), DONE), {})
    returned = looks.EarliestOffset("b1", "t-0", 0)
    same(codes(request, moves, DONE, looks.FaultStruck("stop", ["b1"]), returned), {NAME: "records-return"})
    same(codes(request, moves, DONE, looks.FaultStruck("crash", ["b1"]), returned), {})
    same(codes(request, replace(moves[0], start=7)), {"log-start-has-cause": "no-cause"})


def test_deleted_topic():
    """A deleted topic leaves the brokers' disks and answers, and its records are not lost"""
    deleted = asked("delete_topic", topic="t"), facts.TopicDeleted("t"), DONE
    views = [last(KRAFT, looks.BrokerView, node=node) for node in BROKERS]
    answers = [replace(view, topics=[each for each in view.topics if each != "t"]) for view in views]
    folders = [looks.ReplicaFolders(node, []) for node in BROKERS]
    same(judged(KRAFT, *deleted, answers, folders).breaches, {})
    for rest in (answers, folders):
        same(
            {name: each.code for name, each in judged(KRAFT, *deleted, rest).breaches.items()}, {NAME: "topic-remains"}
        )
    judge = judge_after(KRAFT, *deleted)
    same((judge.stored.partitions_of("t"), judge.stored.was_deleted("t")), ([], True))
    assert judge.history.logs["t-0"].acknowledged <= judge.history.logs["t-0"].deleted


def test_successor():
    """A new topic starts with its own epochs and offsets, and has no acknowledged record of the old one"""
    again = [
        *(asked("delete_topic", topic="t"), facts.TopicDeleted("t"), asked("create_topic", topic="t#2")),
        *(facts.TopicCreated("t#2"), facts.ConfigChanged("t#2", "min.insync.replicas", "2")),
        facts.PartitionState("t#2-0", 2, 0, 0, [2], [2]),
    ]
    old = judge_after(KRAFT).history.logs["t-0"].committed[0]
    same(codes(again, log("b2", "t#2-0", appended=[(0, 0, p1(999))])), {})
    same(codes(again, log("b2", "t#2-0", appended=[old])), {NAME: "old-record"})
    same(judge_after(KRAFT, again).stored.partitions_of("t"), ["t#2-0"])


def test_role_of_deleted_topic():
    """A follower's role may belong to the old topic only in the look in which that broker deletes the old replica"""
    old_role, new_role = facts.BecameFollower("b3", "t#2-0", 5), facts.BecameFollower("b3", "t#2-0", 0)
    deletion = looks.Clue("b3", "replica deleted", "t#2-0")
    same(codes([old_role, deletion], new_role), {})
    for edits in (
        ([old_role, replace(deletion, node="b2")], new_role),
        ([replace(old_role, topic_id=NEW_ID), deletion], new_role),
        (deletion, old_role, new_role),
    ):
        same(list(codes(*edits)), ["leader-epochs-fenced"])


def recreated(*between):
    topics = TopicGenerations(saved(KRAFT)[0])
    topics.note([facts.TopicCreated("t", topic_id=OLD_ID)])
    list(topics.visible(between))
    return topics, topics.note([facts.TopicDeleted("t"), facts.TopicCreated("t", topic_id=NEW_ID)])


def test_generations_of_brokers():
    """The topic id in a broker's folder or log line says which generation the broker means"""
    topics, seen = recreated()
    same(seen, [facts.TopicDeleted("t"), facts.TopicCreated("t#2", topic_id=NEW_ID)])
    with tempfile.TemporaryDirectory() as name, chdir(name):
        folders = [data_folder(node) / "t-0" for node in BROKERS]
        for folder, topic_id in zip(folders, (OLD_ID, NEW_ID, "c" * 22), strict=False):
            folder.mkdir(parents=True)
            (folder / "partition.metadata").write_text(f"version: 0\ntopic_id: {topic_id}")
        same([*map(topics.log_in, folders)], ["t-0", "t#2-0", ""])
        roles = [*(facts.BecameLeader(node, "t-0", 0) for node in BROKERS), facts.BecameLeader("b2", "t-0", 9, OLD_ID)]
        same(topics.note(roles), [facts.BecameLeader("b2", "t#2-0", 0)])


def test_generations_of_clients():
    """A record belongs to the generation that has stored it, and a group's member keeps its partitions"""
    topics, seen = recreated(log("b1", appended=[(7, 0, p1(1))]), looks.Owns("r1", ["t-0"]))
    assert looks.Owns("r1", ["t#2-0"]) in seen
    look = [log("b2", "t#2-0", appended=[(0, 0, p1(2))]), ack(1, 7), ack(2, 0), read(7, 1), read(0, 2)]
    same([vars(each)["partition"] for each in [*topics.visible(look)][1:]], ["t-0", "t#2-0"] * 2)
