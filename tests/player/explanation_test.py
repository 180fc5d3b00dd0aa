"""Makes up the logs of a play, and checks the trace of a broken invariant."""

import json

from saved_looks import KRAFT, saved

from assertions import same
from fencepost_player import facts
from fencepost_player.explanation.logged_lines import last_exception, line_rows
from fencepost_player.explanation.requests import PREFIX, request_row
from fencepost_player.explanation.rows import Row, Weight, condensed, most_relevant
from fencepost_player.explanation.subject import subject_of
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.kafka_files.logged_errors import Entry
from fencepost_player.kafka_files.transaction_log import Status

HISTORY = [
    facts.TopicCreated("t", topic_id="id-of-t"),
    facts.TopicCreated("u", topic_id="id-of-u"),
    *(facts.PartitionState(name, 1, 0, 0, [1], [1, 2]) for name in ("t-0", "t-1", "t-10")),
    facts.PartitionState("u-0", 3, 0, 0, [3], [3]),
]
IDS = {"b1": 1, "b2": 2, "b3": 3, "c1": 101}


def subject(text="b2 lacks offset 4 of t-1."):
    return subject_of(saved(KRAFT)[0], text, HISTORY)


def words(api, request, response, about=None, server="b1"):
    header = {"requestApiKeyName": api, "clientId": "broker-2-fetcher-0"}
    logged = {"requestHeader": header, "request": request, "response": response, "connection": "1.1:9-2.2:7-0"}
    entry = Entry(5, "DEBUG", PREFIX + json.dumps(logged), [])
    row = request_row(entry, server, {"2.2": "b2"}, about or subject())
    return row and f"{row.who} {row.what}"


def fetch(topic, *numbers):
    partitions = [
        {"partition": n, "currentLeaderEpoch": 0, "fetchOffset": 40 + n, "logStartOffset": 0} for n in numbers
    ]
    return {"topicId": f"id-of-{topic}", "partitions": partitions}


def test_subject():
    """A breach concerns the partitions and servers that it names, and the replicas of those partitions"""
    found = subject()
    same((found.partitions, found.suspects, found.servers), ({"t-1"}, {"b2"}, {"b1", "b2"}))
    same((subject("c1 has the topic id-of-u").topics, subject("b3 has the topic u#2").topics), ({"u"}, {"u"}))


def test_requests():
    """A request keeps its epochs, offsets and errors, and only those of the subject's partition"""
    request = {"maxWaitMs": 500, "topics": [fetch("t", 0, 1, 10), fetch("u", 1)]}
    answers = [{"partitionIndex": 0, "errorCode": 0, "highWatermark": 7}, {"partitionIndex": 1, "errorCode": 74}]
    response = {"errorCode": 0, "responses": [{"topicId": "id-of-t", "partitions": answers}]}
    expected = "b2 Fetch to b1: t-1 currentLeaderEpoch=0 fetchOffset=41 → t-1 error=FENCED_LEADER_EPOCH"
    same(words("FETCH", request, response), expected)
    same(words("FETCH", {"topics": [fetch("t", 0), fetch("u", 1)]}, {}), None)


def test_requests_of_server():
    """Only a suspect's heartbeats belong to a trace, and a request that is not JSON is left out"""
    heartbeat = "BROKER_HEARTBEAT", {"brokerEpoch": 14, "wantFence": False}, {"errorCode": 77, "isFenced": True}
    expected = "b2 BrokerHeartbeat to c1: brokerEpoch=14 → error=STALE_BROKER_EPOCH isFenced=true"
    same(words(*heartbeat, server="c1"), expected)
    same(words(*heartbeat, about=subject("b1 lacks t-1"), server="c1"), None)
    same(request_row(Entry(5, "DEBUG", PREFIX + "RequestHeader(apiKey=FETCH)", []), "b1", {}, subject()), None)


def test_lines():
    """A line counts if it names the partition, and has no path of the machine"""
    messages = ["Truncating t-1 in /scratch/fencepost-x1y2/b1/data", "Truncating t-10", "Truncating u-0"]
    logs = {"b1": [Entry(5, "INFO", each, [], "kafka.log.LogManager") for each in messages]}
    same([row.what for row in line_rows(logs, IDS, subject(), 0)], ["LogManager: Truncating t-1 in b1/data"])


def test_coordinator():
    """A client's trace has the lines about its coordinator's partition, and that partition's replicas"""
    script, states = saved("copier-copies")[0], "__transaction_state-0"
    key = script.producers[0].config["transactional.id"]
    history = [
        facts.PartitionState(states, 1, 0, 0, [1], [1]),
        TransactionStored("b1", states, 0, 0, key, Status.EMPTY),
    ]
    about = subject_of(script, "p1 has not ended its transaction", history)
    logs = {"b1": [Entry(5, "ERROR", f"Cannot load {states}", [])]}
    same((about.servers, [row.weight for row in line_rows(logs, IDS, about, 0)]), ({"b1"}, [Weight.DECISIVE]))


def test_runs():
    """A run of like rows keeps its first and its last, and ends at a change and at the wrong state"""
    rows = [Row(t, "b2", f"at {t}", Weight.NOTABLE, "fetches", t >= 4) for t in range(10)]
    kept = ["at 0", "at 3 (after 2 more of this kind)", "at 4", "at 5", "at 6", "at 9 (after 2 more of this kind)"]
    same([row.what for row in condensed(rows, 5.5)], kept)


def test_relevance():
    """A distant error wins against near routine, and a single row against the repetitions of a stream"""
    rows = [Row(0, "b1", "", Weight.DECISIVE), Row(59, "b1", "", Weight.ROUTINE), Row(60, "b1", "", Weight.NOTABLE)]
    same(most_relevant(rows, 60, 2), {0, 2})
    rows = [Row(58, "b1", "", Weight.NOTABLE), *(Row(60, "b1", "", Weight.NOTABLE, "votes", n) for n in range(9))]
    assert 0 in most_relevant(rows, 60, 4)


def test_exception():
    """The quoted exception is the last one that no fault explains, unless the checks have blamed an earlier one"""

    def error(t, exception):
        return Entry(t, "ERROR", "failed", [exception, "\tat java.base/java.io.File.a(F)", "\tat kafka.Log.b(L)"])

    first, second = error(1, "java.lang.IllegalStateException: one"), error(2, "java.lang.IllegalStateException: two")
    explained = [
        error(3, "java.io.IOException: Input/output error"),
        error(4, "org.apache.kafka.common.errors.XException"),
    ]
    logs, hosts = {"b1": [first, second, *explained], "b3": [error(5, "java.lang.AssertionError")]}, frozenset({"b1"})
    same(last_exception(logs, hosts, None, 9), ("b1", 2, ["failed", second.rest[0], "  at kafka.Log.b(L)"]))
    same([last_exception(logs, hosts, 1, breach_at)[1] for breach_at in (9, 2)], [1, 2])
    same(last_exception({"b1": explained}, hosts, None, 9), None)
