"""A saved finding fails `test` until its cause is cured."""

import glob
import json

import pytest

from asking import ask, ask_json
from assertions import same
from place import Place, source

PLACE = Place()


def saved(pattern):
    return sorted(name for name in glob.glob(PLACE.path(pattern)) if not name.endswith(".schema.json"))


def found(name, goal, cluster, producer):
    """Returns the path of the scenario that a search saves."""
    topic = {"partitions": [[1, 2, 3]], "config": cluster}
    clients = [{"producer": "p1", "rate": "5/s", **producer}]
    PLACE.write(f"{name}.json", json.dumps({"cluster": {"mode": "kraft", "topics": {"t": topic}}, "clients": clients}))
    ask(PLACE, f"find {name}.json {goal}", 10 if goal == "--lost" else 11)
    (path,) = saved(f"{name}-found/*.json")
    return path


@pytest.mark.long
def test_audit():
    """Each scenario of an audit fails, and the fix passes although the producer with acks=1 still loses records"""
    PLACE.write("compose.yaml", source("examples", "payments", "compose.yaml"))
    ask(PLACE, "audit --from compose.yaml", 10)
    tested = ask_json(PLACE, "test cluster-audit")["scenarios"]
    same({one["exit"] for one in tested}, {11})
    same({one["name"].split("-")[0] for one in tested}, {"acks1", "leaderless", "lost", "no", "refused"})
    safe = "--replicas 3 --set min.insync.replicas=2 --set unclean.leader.election.enable=false"
    for path in saved("cluster-audit/lost-payments-*.json"):
        ask(PLACE, f"test {path} {safe}")
    for path in saved("cluster-audit/acks1-payments-*.json"):
        ask(PLACE, f"test {path} --set acks=all")


@pytest.mark.long
def test_loss():
    """The finding of --lost passes after the cure"""
    path = found("unclean", "--lost", {"unclean.leader.election.enable": True}, {})
    ask(PLACE, f"test {path}", 11)
    ask(PLACE, f"test {path} --set unclean.leader.election.enable=false --set min.insync.replicas=2")


def test_duplicates():
    """The finding of --duplicated passes with idempotence"""
    path = found("twice", "--duplicated", {}, {"config": {"enable.idempotence": False}})
    ask(PLACE, f"test {path}", 11)
    ask(PLACE, f"test {path} --set enable.idempotence=true")


def test_outages():
    """The findings of --offline and --silent break the limit of their goal"""
    for name, goal in (("offline", "--offline 8s"), ("silent", "--silent 5s")):
        ask(PLACE, f"test {found(name, goal, {}, {})}", 11)
