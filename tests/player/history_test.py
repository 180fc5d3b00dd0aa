"""The promises about records, topics and settings, on edited plays."""

from dataclasses import replace

from saved_looks import (
    HARMED,
    KRAFT,
    ack,
    broken,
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
from fencepost_player.facts import Truncates
from fencepost_player.invariants import looks
from fencepost_player.invariants.history import Outcome
from fencepost_player.invariants.log_facts import BatchRetried
from fencepost_player.kafka_files.logged_starts import LogStartMoved, logged_starts
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.stored_records import Numbered, Record

LAST = last(KRAFT, looks.LogChanged, log="t-0", node="b1").appended[-1]
NEXT, EPOCH, BROKERS = LAST.offset + 1, LAST.epoch, ("b1", "b2", "b3")
SCRIPT = saved(KRAFT)[0]
APPLICATION = replace(SCRIPT, on_kafka={"application": True})
DAY = 86_400


def appended(*contents):
    """The look in which all replicas get these records."""
    return [log(node, appended=[(NEXT + n, EPOCH, each) for n, each in enumerate(contents)]) for node in BROKERS]


def codes(*edits, play=KRAFT, **options):
    return {name: (each.code, each.partition) for name, each in judged(play, *edits, **options).breaches.items()}


def with_producer(script=SCRIPT, **changes):
    (producer,) = script.producers
    config = producer.config | changes.pop("config", {})
    return replace(script, producers=[replace(producer, config=config, **changes)])


def with_servers(script, config):
    return replace(script, servers=[replace(each, config=each.config | config) for each in script.servers])


def test_duplicates():
    """A second copy counts before and after the acknowledgement, after the record was given up, and with no answer"""
    first, second = (written((offset, EPOCH, p1(998))) for offset in (NEXT, NEXT + 1))
    reads, wanted = [read(NEXT, 998), read(NEXT + 1, 998)], {"no-duplicate": ("same-producer-epoch", "t-0")}
    same(codes(first, second, ack(998), reads), wanted)
    same(codes(first, ack(998), second, reads), wanted)
    same(codes(first, second, looks.GivenUp("p1", p1(998)), reads), wanted)
    same(codes(first, second, reads), wanted)
    retry, plain = BatchRetried("p1", "t-0"), with_producer(config={"enable.idempotence": "false"})
    weak = judged(KRAFT, 600, first, retry, ack(998), second, reads, script=plain)
    same(weak.breaches, {})
    has(
        [what for _, what in weak.reports.values()],
        "the play ends with 1 record duplicated, which enable.idempotence=false permits",
    )
    for edits in ([retry, 600, first, ack(998)], [600, first, ack(998), 1, retry]):
        same(codes(*edits, second, reads, script=plain), {"harms-permitted": ("duplicated", "t-0")})


def test_order():
    """An idempotent producer's first copies keep their order, even if nothing shows their commit"""
    swapped, reads = appended(p1(999), p1(998)), [read(NEXT, 999), read(NEXT + 1, 998)]
    same(codes(swapped, ack(998), ack(999), reads), {"committed-order": ("overtaken", "t-0")})
    has(broken(KRAFT, swapped), "committed-order")
    plain = with_producer(config={"enable.idempotence": "false"})
    for event in (BatchRetried("p1", "t-0"), looks.GivenUp("p1", p1(998))):
        assert "harms-permitted" not in broken(KRAFT, 600, event, swapped, reads, script=plain)
    same(codes(600, swapped, ack(998), ack(999), reads, script=plain), {"harms-permitted": ("reordered", "t-0")})
    assert "committed-order" not in broken(KRAFT, appended(p1(998), p1(999), p1(998)))


def test_offsets():
    """An acknowledgement and a read name the offset of their record"""
    two, reads = appended(p1(998), p1(999)), [read(NEXT, 998), read(NEXT + 1, 999)]
    same(codes(two, ack(998, NEXT), ack(999, -1), reads), {})
    same(codes(two, ack(998, NEXT + 1), reads), {"ack-names-offset": ("other-offset", "t-0")})
    crossed = [read(NEXT, 999), read(NEXT + 1, 998)]
    same(codes(two, ack(998), ack(999), crossed), {"reads-match-log": ("never-at-offset", "t-0")})
    stale = [state(isr=[1, 2]), written((NEXT, EPOCH + 1, p1(997)), "b3"), written((NEXT, EPOCH, p1(998)), "b1", "b2")]
    same(codes(*stale, ack(998), read(NEXT, 997))["reads-match-log"], ("other-replica", "t-0"))


def test_unseen_copy():
    """Only with acks=1 may the named offset lie behind all that a truncated replica was seen to hold"""
    script = saved(KRAFT)[0]
    alone = replace(script, producers=[replace(each, config=each.config | {"acks": "1"}) for each in script.producers])
    copy, truncation = written((NEXT, EPOCH, p1(998)), "b3"), [log("b3", removed=[NEXT]), Truncates("b3", "t-0", NEXT)]
    for steps, played, is_broken in ((truncation, alone, False), ([], alone, True), (truncation, script, True)):
        same("ack-names-offset" in broken(KRAFT, 600, copy, steps, ack(998, NEXT + 2), script=played), is_broken)


def test_commit_covers_earlier_records():
    """An acknowledgement commits the records before it, and a committed offset keeps its record"""
    two = appended(p1(998), p1(999))
    has(broken(KRAFT, two, ack(999), log("b2", removed=[NEXT])), "isr-complete")
    assert "isr-complete" not in broken(KRAFT, two, log("b2", removed=[NEXT]))
    moved = log("b1", removed=[NEXT, NEXT + 1], appended=[(NEXT + n, EPOCH + 1, p1(999 - n)) for n in (0, 1)])
    same(codes(two, ack(999), moved)["no-committed-rewrite"], ("replaced", "t-0"))


def of_program(*rows):
    """Each row has the producer epoch and the sequence number of a record."""
    now_ms = round(saved(KRAFT)[1][-1].t * 1000)
    records = [
        Record(n, 0, f"{n}:0", "", 7, epoch, sequence, timestamp_ms=now_ms) for n, (epoch, sequence) in enumerate(rows)
    ]
    return [replace(state(), partition="own-0"), log("b1", "own-0", appended=records)]


def resent(seconds):
    """A program's batch is stored again after that idle time."""
    created, change = of_program((0, 0), (0, 0))
    return (
        [created, replace(change, appended=change.appended[:1])],
        seconds,
        replace(change, appended=change.appended[1:]),
    )


def test_sequences():
    """The records of a user's program are judged by their producer id, epoch and sequence number"""

    def found(*edits, script=APPLICATION):
        breaches = judged(KRAFT, *edits, script=script).breaches
        return {name: each.code for name, each in breaches.items() if each.log == "own-0"}

    same(found(of_program((0, 0), (0, 1), (1, 0), (1, -1), (1, 1))), {})
    same(found(of_program((0, 0), (0, 1), (0, 0))), {"no-duplicate": "same-sequence"})
    same(found(of_program((0, 0), (0, 2), (0, 1))), {"committed-order": "lower-sequence"})
    same(found(of_program((0, 0), (1, -1), (0, 1))), {"producer-epochs-fenced": "older-producer-epoch"})
    forgetful = with_servers(APPLICATION, {"producer.id.expiration.ms": "5000"})
    same(found(*resent(6), script=forgetful), {})
    same(found(*resent(4), 60, script=forgetful), {"no-duplicate": "same-sequence"})
    other_key = with_servers(APPLICATION, {"transactional.id.expiration.ms": "5000"})
    same(found(*resent(6), script=other_key), {"no-duplicate": "same-sequence"})
    same(found(*resent(6), script=replace(other_key, version="3.3.2")), {})


def trimmed(node, start):
    return looks.LogChanged(node, "t-0", start, list(range(start)), [])


def test_deletion():
    """A client may delete records, and a follower may adopt that start, but no later one"""
    line = "[2026-01-01 00:00:16,548] INFO [UnifiedLog partition=t-0, dir=d] Incremented log start offset to 6 due to "
    request = list(logged_starts("b1", [line + "client delete records request (kafka.log.Log)"]))
    follows = list(logged_starts("b2", [line + "leader offset increment (kafka.log.Log)"]))
    same(request + follows, [LogStartMoved("b1", "t-0", 6, True), LogStartMoved("b2", "t-0", 6, False)])
    judge = judge_after(KRAFT, [*follows, *request], trimmed("b1", 6), trimmed("b3", 6), state(), script=APPLICATION)
    same(judge.findings.breaches, {})
    same(set(codes(request, trimmed("b3", 7), script=APPLICATION)), {"log-start-has-cause", "isr-complete"})
    same(codes(follows, script=APPLICATION), {"log-start-has-cause": ("no-cause", "t-0")})
    same(broken(KRAFT, request), {"log-start-has-cause"})  # nobody has sent it


def test_retention():
    """Retention deletes only what is too old or too much, by the topic's setting or else by the brokers'"""

    def is_legal(*edits, config=()):
        judge = judge_after(KRAFT, *edits, trimmed("b1", 6), script=with_servers(APPLICATION, dict(config)))
        return "log-start-has-cause" not in judge.findings.breaches

    month = {"log.retention.hours": "720"}
    same([is_legal(6 * DAY), is_legal(8 * DAY), is_legal(10 * DAY, config=month)], [False, True, False])
    same([is_legal(60, config=month | {"log.retention.ms": value}) for value in ("1000", "-1")], [True, False])
    for topic, key in (("t", "retention.ms"), ("", "log.retention.ms")):
        assert is_legal(facts.ConfigChanged(topic, key, "1000"), 60)
    assert not is_legal(facts.ConfigChanged("u", "retention.ms", "1000"), 60)
    kept = sum(each.size for each in judge_after(KRAFT).stored.logs["b1", "t-0"].entries.values() if each.offset >= 6)
    same([is_legal(config={"log.retention.bytes": str(size)}) for size in (kept, kept + 1)], [True, False])


def test_deletion_between_looks():
    """A follower may fetch records and delete them between two looks, but only if they have expired"""
    script = with_servers(APPLICATION, {"log.retention.ms": "1000"})
    end = judge_after(KRAFT).stored.logs["b1", "t-0"].end
    for stamp_ms, is_legal in ((0, True), (2**62, False)):
        newer = Record(end, 1000, "new", timestamp_ms=stamp_ms)
        edits = [60, trimmed("b1", end), trimmed("b3", end), looks.LogChanged("b1", "t-0", end, [], [newer])]
        judge = judge_after(KRAFT, *edits, looks.LogChanged("b3", "t-0", end + 1, [], []), script=script)
        same("log-start-has-cause" not in judge.findings.breaches, is_legal)


def test_deleted_retry():
    """Retention may delete the second copy of a deleted record, but only if that copy has expired"""
    script = with_servers(APPLICATION, {"log.retention.ms": "1000"})
    log = judge_after(KRAFT).stored.logs["b1", "t-0"]
    for stamp_ms, is_legal in ((0, True), (2**62, False)):
        retried = Record(log.end, 1000, log.entries[0].content, timestamp_ms=stamp_ms)
        edits = [60, trimmed("b1", log.end), looks.LogChanged("b1", "t-0", log.end, [], [retried])]
        judge = judge_after(KRAFT, *edits, looks.LogChanged("b1", "t-0", log.end + 1, [log.end], []), script=script)
        same("log-start-has-cause" not in judge.findings.breaches, is_legal)


def test_fork_below_log_start():
    """A follower may keep a record of its own below the leader's log start offset, even within a segment"""
    judge = judge_after(KRAFT)
    end, leader = judge.stored.logs["b1", "t-0"].end, judge.stored.leader_of("t-0")
    follower = "b1" if leader == "b3" else "b3"
    common = Record(end + 1, 1001, "common")
    own = looks.LogChanged(follower, "t-0", 0, [], [Record(end, 1000, "own")])
    led = looks.LogChanged(leader, "t-0", 0, [], [Record(end, 1001, "led"), common])
    for start, is_legal in ((end + 1, True), (end, False)):
        edits = [
            own,
            led,
            LogStartMoved(leader, "t-0", start, True),
            looks.LogChanged(follower, "t-0", 0, [], [common]),
        ]
        same("log-matching" not in judge_after(KRAFT, *edits, script=APPLICATION).findings.breaches, is_legal)


def test_snapshot():
    """The metadata log starts no later than its snapshot ends"""
    change = looks.LogChanged("b2", METADATA_LOG, 9, list(range(9)), [])
    found = [codes(replace(change, snapshot=each)).get("log-start-has-cause") for each in (None, (8, 1), (9, 1))]
    same(found, [("no-snapshot", METADATA_LOG)] * 2 + [None])


def test_topics():
    """A topic changes only on request"""
    change = facts.ConfigChanged("t", "segment.ms", "9000")
    request = looks.OperatorAsked({"what": "config", "topic": "t", "set": "segment.ms=9000"})
    # The play itself has made the request 0.
    done, unknown, refused = (looks.OperatorAnswered(1, e) for e in ("NONE", "REQUEST_TIMED_OUT", "INVALID_CONFIG"))
    for edits, code in [
        ([change], "setting-changed"),
        ([facts.ConfigDeleted("t", "min.insync.replicas")], "setting-changed"),
        ([facts.TopicDeleted("t")], "deleted"),
        ([facts.TopicCreated("t")], "created-twice"),
        ([request, change, done], None),
        ([request, unknown], None),
        ([request, unknown, 600, change], None),
        ([request, refused, change], "setting-changed"),
        ([request, change, done, 600, replace(change, value="1")], "setting-changed"),
        ([request, change, done, 600, facts.ConfigDeleted("t", "segment.ms")], "setting-changed"),
        ([request, change, done, 600, change], None),
    ]:
        same(codes(*edits).get("topics-stay", [None])[0], code)
    outcomes = [judge_after(KRAFT, request, each).history.requests[1].outcome for each in (done, unknown, refused)]
    same(outcomes, [Outcome.DONE, Outcome.UNKNOWN, Outcome.REFUSED])
    same(judge_after(KRAFT, change, script=APPLICATION).findings.breaches, {})


def test_giving_up():
    """A producer that ends in failures has not recovered, unless it had too little time or its record is at fault"""
    count = SCRIPT.producers[0].count
    longer = with_producer(count=count + 1)
    for seconds, exception, is_legal in [
        (0, "OutOfOrderSequenceException", False),
        (0, "RecordTooLargeException", True),
        (0, "TimeoutException", True),
        (120, "TimeoutException", False),
    ]:
        found = broken(KRAFT, seconds, looks.GivenUp("p1", p1(count), exception), script=longer)
        same((exception, found), (exception, set() if is_legal else {"writes-succeed"}))


def test_starvation():
    """A record that the recovered cluster leaves to expire is a breach, although a later record succeeds"""
    count = SCRIPT.producers[0].count
    longer = with_producer(count=count + 2)
    later = [*written((NEXT, EPOCH, p1(count + 1))), ack(count + 1), read(NEXT, count + 1)]
    for seconds, expected in [(0, {}), (120, {"writes-succeed": "starved"})]:
        found = judged(KRAFT, seconds, looks.GivenUp("p1", p1(count)), later, script=longer)
        same({name: breach.code for name, breach in found.breaches.items()}, expected)


def test_always_refused():
    """A producer without any acknowledgement is a breach, unless a setting can explain the refusals"""
    script = replace(SCRIPT, producers=[*SCRIPT.producers, replace(SCRIPT.producers[0], name="p2", count=1)])
    for exception, expected in [("InvalidTxnStateException", {"writes-succeed"}), ("RecordTooLargeException", set())]:
        same(broken(KRAFT, looks.GivenUp("p2", Numbered("p2", 0), exception), script=script), expected)


def test_permissions():
    """A report names the permission of each harm, and a skip without a reset has none"""
    text = "\n".join(what for name in HARMED for _, what in judged(name).reports.values())
    same([broken(name) for name in HARMED], [set(), set()])
    has(text, "lost, which acks=1 permits", "reordered, which enable.idempotence=false permits")
    has(text, "skipped, which auto.offset.reset=latest permits", "lost, which the unclean election of b2 permits")
    jump = [appended(p1(998), p1(999)), looks.ProcessStarted("r1")]
    same(codes(*jump, read(NEXT + 1, 999)), {"harms-permitted": ("skipped", "t-0")})
    same(codes(*jump, looks.PositionReset("r1", "t-0"), read(NEXT + 1, 999)), {})


def test_skip_over_deleted():
    """A reset over records that retention has deleted skips them"""
    script = with_servers(saved(KRAFT)[0], {"log.retention.ms": "1000"})
    deletion = [appended(p1(998), p1(999)), 60, [trimmed(node, NEXT + 1) for node in ("b1", "b2", "b3")]]
    judge = judge_after(KRAFT, *deletion, looks.PositionReset("r1", "t-0"), read(NEXT + 1, 999), script=script)
    same(judge.findings.breaches, {})
    judge.look(looks.Look(judge.findings.now, [looks.End([])]))
    has(str(judge.findings.reports), "1 record skipped, which auto.offset.reset=earliest permits")


def test_missing_protocol():
    """A member that asks for a protocol that Kafka lacks leaves the play undecided"""
    script = saved(KRAFT)[0]
    members = [replace(each, config={"group.protocol": "consumer"}) for each in script.consumers]
    failure = looks.ClientFailed("r1", "UnsupportedVersionException", "")
    has(judge_after(KRAFT, failure, script=replace(script, consumers=members)).blindness, "group.protocol of r1")
    assert not judge_after(KRAFT, failure).blindness
