"""A setting permits a harm only for a period, and only together with an event."""

from dataclasses import replace

from saved_looks import KRAFT, ZOOKEEPER, ack, conditions, judge_after, judged, last, log, p1, read, state, written

from assertions import same
from fencepost_player import facts
from fencepost_player.inspection.log_watch import logged_facts, logged_retries
from fencepost_player.invariants import looks
from fencepost_player.invariants.log_facts import BatchDropped, BatchRetried
from fencepost_player.invariants.permissions import Allowed, Permissions, Scope
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from history_test import APPLICATION, EPOCH, NEXT, trimmed, with_producer

MINIMUM, UNCLEAN = "min.insync.replicas", "unclean.leader.election.enable"
COMMITTED = last(KRAFT, looks.MetadataCommitted).entries[-1]
ALONE = [state(isr=[1]), written((NEXT, EPOCH, p1(998)), "b1"), ack(998)]
FENCED = facts.BrokerChanged(1, 0, fenced=True)


def altered(number, key, value, answer="NONE"):
    request = looks.OperatorAsked({"what": "config", "topic": "t", "set": f"{key}={value}"})
    change = [facts.ConfigChanged("t", key, value)] if answer == "NONE" else []
    return [request, *change, looks.OperatorAnswered(number, answer)]


def codes(*edits, play=KRAFT, **options):
    """The edits leave the cluster unrecovered, so the play does not end."""
    return {name: each.code for name, each in judge_after(play, *edits, **options).findings.breaches.items()}


def minimums(*edits, broker="b1", partition="t-0", play=KRAFT):
    return judge_after(play, *edits).stored.settings.values(broker, partition, MINIMUM)


def test_periods():
    """A query sees a permission while it lasts, or if it overlaps the period that the query names"""
    permissions, scope = Permissions(), Scope(Allowed.RETRY, "t-0", "p1")
    permissions.now = 10
    permissions.grant("a retry", scope, seconds=5)
    same([permissions.cause(each) for each in (scope, scope._replace(holder="p2"))], ["a retry", None])
    permissions.now = 15
    periods = (None, 99), (15, 99), (16, 99), (0, 10), (0, 9)
    same([bool(permissions.cause(scope, None, *each)) for each in periods], [False, True, False, True, False])


def test_old_minimum():
    """A lower min.insync.replicas counts until the leader must know the higher one, and a refused one never"""
    raised, breach = [*altered(1, MINIMUM, "1"), *altered(2, MINIMUM, "2")], {"acks-all-earned": "few-copies"}
    same([codes(*raised, seconds, *ALONE) for seconds in (1, 3)], [{}, breach])
    same(codes(*altered(1, MINIMUM, "1", "POLICY_VIOLATION"), *ALONE), breach)
    same(codes(*altered(1, MINIMUM, "1"), *ALONE[:2], *altered(2, MINIMUM, "2"), 600, ALONE[2]), {})


def test_broker_out_of_touch():
    """A broker that a fault keeps from the metadata may act on the old value until it has caught up, or must have"""
    change, cut = facts.ConfigChanged("t", MINIMUM, "3"), conditions(links=[("c1", "b1"), ("c2", "b1"), ("c3", "b1")])
    fetch = log("b1", METADATA_LOG, appended=[(COMMITTED.offset + 9, COMMITTED.epoch, "x")])
    for fault in (cut, conditions(down="b1"), conditions(slow_disks=["b1"])):
        same(minimums(fault, change, 600), {"2", "3"})
        same(minimums(fault, change, 600, broker="b2"), {"3"})
        same([minimums(fault, change, 600, conditions(), seconds) for seconds in (100, 130)], [{"2", "3"}, {"3"}])
        same(minimums(fault, change, 600, conditions(), fetch, 3), {"3"})
    same(minimums(change, 3, cut, 600), {"3"})
    same(minimums(conditions(links=[("b1", "b2")], failed_disks=["b1"]), change, 3), {"3"})


def test_zookeeper():
    """In ZooKeeper mode, a broker knows a change once it has a session"""
    change, expired = facts.ConfigChanged("t", MINIMUM, "3"), facts.BrokerUnregistered(1)
    registered = facts.BrokerRegistered(1, session="0x9")
    same(minimums(600, change, 3, play=ZOOKEEPER), {"3"})
    same(minimums(expired, change, 600, play=ZOOKEEPER), {"2", "3"})
    same(minimums(expired, change, 600, registered, 3, play=ZOOKEEPER), {"3"})


def test_layers():
    """A topic's value comes before a broker's, and that before the cluster's; a new topic has only its own"""
    deleted, of_cluster = facts.ConfigDeleted("t", MINIMUM), facts.ConfigChanged("", MINIMUM, "3")
    layers = [of_cluster, facts.ConfigChanged("", MINIMUM, "4", broker=2)]
    same((minimums(layers), minimums(deleted)), ({"2"}, {"1", "2"}))
    same([minimums(layers, deleted, 3, broker=each) for each in ("b1", "b2")], [{"3"}, {"4"}])
    created, setting = facts.TopicCreated("own"), facts.ConfigChanged("own", MINIMUM, "3")
    same(minimums([created, setting], partition="own-0"), {"3"})
    same(minimums(created, 1, setting, partition="own-0"), {"1", "3"})


def test_few_replicas():
    """A single replica caps min.insync.replicas only until the ISR has grown"""
    single = state(isr=[1], replicas=[1])
    same(codes(single, state(isr=[1], replicas=[1, 2]), 1, *ALONE[1:]), {})
    same(codes(single, state(), 1, *ALONE), {"acks-all-earned": "few-copies"})


def test_old_retention():
    """A shorter retention, or compaction, removes records only while the broker may still have that setting"""
    raised = [*altered(1, "retention.ms", "1000"), *altered(2, "retention.ms", "604800000")]
    same(["log-start-has-cause" in codes(60, *raised, n, trimmed("b1", 6)) for n in (1, 3)], [False, True])
    versions = [written((NEXT + n, EPOCH, p1(997 + n), "key")) for n in range(3)]
    compacted = [*versions, ack(999), *altered(1, "cleanup.policy", "compact"), *altered(2, "cleanup.policy", "delete")]
    cleaned = replace(log("b2", removed=[NEXT]), active=NEXT + 3)
    same(["isr-complete" in codes(*compacted, n, cleaned) for n in (1, 3)], [False, True])


def test_state_at_offset():
    """An election is judged by the settings and the registrations at its own offset"""
    on, off = (facts.ConfigChanged("t", UNCLEAN, value) for value in ("true", "false"))
    election, unfenced = state(leader=2, isr=[2]), replace(FENCED, fenced=False)
    for look, code in [
        ([on, election, FENCED, off], None),
        ([on, off, election, FENCED], "not-allowed"),
        ([election, FENCED, on], "not-allowed"),
        ([on, FENCED, election, unfenced], None),
        ([on, FENCED, unfenced, election], "not-needed"),
    ]:
        earlier = looks.FaultStruck("pause", ["b1"]), state(isr=[1])
        same(codes(*earlier, look, script=APPLICATION).get("clean-election"), code)


def losses(acks, *edits):
    script = with_producer(config={"acks": acks, "enable.idempotence": "false"})
    return {each.code for each in judged(KRAFT, *edits, script=script).breaches.values()} & {"lost"}


def test_acks_1():
    """acks=1 permits the loss of a record only if a new leader lacked it, or a truncation took it unseen"""
    record, gone = (NEXT, EPOCH, p1(998)), [log(node, removed=[NEXT]) for node in ("b1", "b2")]
    election, truncation = state(leader=2), facts.Truncates("b3", "t-0", NEXT)
    same(losses("1", 600, written(record, "b1"), ack(998, NEXT), election), set())
    same(losses("1", 600, election, written(record, "b1"), ack(998, NEXT)), set())
    same(losses("1", 600, truncation, ack(998, NEXT)), set())
    same(losses("1", 600, written(record, "b1", "b2"), ack(998, NEXT), election, gone), {"lost"})
    same(losses("1", 600, written(record, "b1"), ack(998, NEXT), gone), {"lost"})
    same(losses("1", election, truncation, 600, ack(998, NEXT), 60, truncation), {"lost"})
    retried = written((NEXT, election.leader_epoch, p1(998)), "b2")
    same(losses("1", 600, written(record, "b1"), election, retried, ack(998, NEXT), gone), {"lost"})


def test_acks_0():
    """acks=0 permits a loss only if something stood in the record's way after the last one had arrived"""
    arrived = [written((NEXT, EPOCH, p1(997))), ack(997), read(NEXT, 997)]
    cut = [conditions(links=[("p1", "b1")]), 5, conditions()]
    for event in (cut, [BatchDropped("b1")], [looks.FaultStruck("reset", ["b1"])]):
        same(losses("0", 600, *arrived, *event, ack(998), 60), set())
        same(losses("0", *event, 600, *arrived, ack(998), 60, *event), {"lost"})
    same(losses("0", 600, *arrived, ack(998)), set())


def test_lines():
    """The lines of a retry and of a dropped request become facts"""
    start = "[2026-01-01 00:00:01,000] WARN [Producer clientId=p1] Got error produce response"
    lines = [
        f"{start} with correlation id 7 on topic-partition t-0, retrying (9 attempts left). Error: NETWORK_EXCEPTION",
        f"{start} in correlation id 8 on topic-partition t-1, splitting and retrying (8 attempts left). Error: X",
    ]
    same([*logged_retries(2 * lines)], [BatchRetried("p1", "t-0"), BatchRetried("p1", "t-1")])
    line = "[2026-01-01 00:00:01,000] INFO [KafkaApi-1] Closing connection due to error during produce request with"
    same([*logged_facts("b1", [line])], [BatchDropped("b1")])
