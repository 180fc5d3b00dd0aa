"""Consumers with "subscribe": true."""

import collections
import json

from assertions import has, same
from place import Place
from traced import SECOND, library, named, run_traced

PLACE = Place()


def group(*faults, is_static=False):
    scenario = library("member-crashes") | {"faults": list(faults)}
    for member in scenario["clients"][1:] if is_static else []:
        member["config"]["group.instance.id"] = member["consumer"]
    return scenario


def text_of(scenario, *options):
    ended = PLACE.run("run", PLACE.write("s.json", json.dumps(scenario)), *options)
    return " ".join((ended.out + ended.err).split())


def generations(facts):
    return [(one["generation"], one["members"]) for one in named(facts, "group_state", state="stable", loaded=False)]


def longest_wait(result):
    return max((one["longest_wait_us"] for one in result["impact"]["episodes"]), default=0) / SECOND


def test_healthy():
    """--consumers makes a group whose members share the partitions, and whose first rebalance is no harm"""
    text = PLACE.run("run", "--consumers", "3", "--partitions", "6", "--rate", "5/s", "--until", "12s").out
    has(text, "50 partitions × 3", "t-4 t-5 assigned", "No client was held up", "group app: ")  # noqa: RUF001


def test_counts():
    """Members read only their own partitions, and the group's totals equal a count of the trace"""
    for name in ("member-crashes", "member-expelled"):
        result, facts = run_traced(PLACE, library(name))
        owned, reads, shares = collections.defaultdict(set), [], collections.Counter()
        for fact in facts:
            if fact["fact"] in ("partitions_revoked", "consumer_starts"):
                owned[fact["node"]].clear()
            elif fact["fact"] == "partition_assigned":
                owned[fact["node"]].add(fact["partition"])
            elif fact["fact"] == "records_consumed":
                assert fact["partition"] in owned[fact["node"]], fact
                reads += [(fact["partition"], fact["base_offset"] + i) for i in range(fact["count"])]
                shares[fact["node"]] += fact["count"]
        (totals,) = result["consumers"]
        assert totals["read_again"] > 0
        same((totals["read"], totals["read"] + totals["read_again"]), (len(set(reads)), len(reads)))
        same({one["name"]: one["delivered"] for one in totals["members"]}, shares)


def test_phases():
    """The wait after a member's crash is its session, and then the rebalance"""
    result, _ = run_traced(PLACE, group({"at": "16500ms", "crash": "r1"}))
    (stop,) = (one for one in result["impact"]["episodes"] if one["kind"] == "reads_stopped")
    same([one["kind"] for one in stop["phases"]][:2], ["member_session", "rebalance"])
    same((stop["partitions"], stop["phases"][0]["setting"]), (["t-0"], "session.timeout.ms"))


def test_failover():
    """A new coordinator knows the members and their commits"""
    for version in ("3.9", "4.4"):
        result, facts = run_traced(PLACE, group({"at": "14s", "crash": "b1"}), "--kafka-version", version)
        same(generations(facts), [(1, 2)])
        assert named(facts, "commit_stored", node="b2")
        same(longest_wait(result), 0)


def test_leaving():
    """A member that is stopped commits and leaves, so nobody waits for its session or reads twice"""
    result, facts = run_traced(PLACE, group({"at": "14s", "stop": "r1", "for": "10s"}))
    same(generations(facts), [(1, 2), (2, 1), (3, 2)])
    assert longest_wait(result) < 4
    same(result["consumers"][0]["read_again"], 0)


def test_dead_member_does_not_resume():
    """The timeline says that the group reads again, not its dead member"""
    has(text_of(group({"at": "14s", "crash": "r1"})), "reads of group billing resume after")


def test_static_member():
    """A static member returns without a rebalance, and a second process with its id fences the first"""
    for kind in ("crash", "stop"):
        result, facts = run_traced(PLACE, group({"at": "14s", kind: "r1", "for": "5s"}, is_static=True))
        same(generations(facts), [(1, 2)])
        assert 4 < longest_wait(result) < 6
    _, facts = run_traced(PLACE, group(), "--set", "group.instance.id=same")
    same([one["error"] for one in named(facts, "member_failed")], ["fenced_instance_id"])


def test_rebalance_timeout():
    """A rebalance waits for at most max.poll.interval.ms"""
    _, facts = run_traced(PLACE, library("member-crashes"), "--set", "max.poll.interval.ms=10000")
    same(
        [(one["reason"], one["t_us"] // SECOND) for one in named(facts, "member_removed")], [("rebalance_timeout", 26)]
    )


def test_no_group():
    """A group that cannot form reads nothing, and the result says why"""
    scenario = group() | {"until": "20s"}
    has(text_of(scenario, "--set", "session.timeout.ms=4000"), "billing: 0 of", "does not allow this session.timeout")
    scenario["cluster"] = {"version": "2.6", "brokers": 2, "topics": {"t": {"partitions": [[1, 2]]}}}
    has(text_of(scenario), "billing: 0 of", "on 2 brokers with offsets.topic.replication.factor=3")
    one_replica = ["--set", "offsets.topic.replication.factor=1"]
    has(text_of(scenario, *one_replica), "No client was held up")
    has(text_of(scenario, *one_replica, "--set", "min.insync.replicas=2"), "billing: 0 of", "cannot meet min.insync")


def test_mistakes():
    """Protocols that the model lacks get a warning, and a subscriber needs a group"""
    for setting, message in (
        ("group.protocol=consumer", "only the classic group protocol"),
        ("partition.assignment.strategy=cooperative-sticky", "only eager rebalances"),
        ("transactional.id=a", "no transactions"),
        ("group.id=", "needs a group.id"),
    ):
        has(text_of(group() | {"until": "1s"}, "--set", setting), message)


def test_own_instance_ids():
    """With --consumers, each member gets its own group.instance.id, and the output says so"""
    question = ["--consumers", "3", "--rate", "5", "--until", "10s"]
    note = "each member gets its own group.instance.id, such as a-app1"
    for command in ("run --set", "compare --set-b", "new static.json --set"):
        done = PLACE.run(*command.split(), "group.instance.id=a", *question)
        has(done.out + done.err, note)
    has(PLACE.run("compare", "--vary", "consumer.group.instance.id=a,b", *question).out, note)
    saved = json.loads(PLACE.read("static.json"))
    same([one["config"]["group.instance.id"] for one in saved["clients"][1:]], ["a-app1", "a-app2", "a-app3"])
    same(generations(run_traced(PLACE, saved)[1]), [(1, 3)])
    has(text_of(group(), "--set", "group.instance.id=a"), "2 members share group.instance.id=a")
