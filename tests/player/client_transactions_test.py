"""The checks of the clients' transactions, on an edited play.

In that play, transaction k of p1 has the values 2k and 2k + 1 at the offsets 3k and 3k + 1 of t-0, and its marker at
3k + 2. p1 aborts the transactions 2 and 5. x1 copies the others to u-0, and r1 reads them."""

from dataclasses import replace
from unittest import mock

from saved_looks import p1, saved

from assertions import same
from fencepost_player.facts import BecameLeader, PartitionState
from fencepost_player.invariants import looks
from fencepost_player.invariants import transaction_calls as calls
from fencepost_player.invariants.judge import Judge
from fencepost_player.invariants.markers import MarkerCheck
from fencepost_player.kafka_files.stored_records import Record

SCRIPT, LOOKS = saved("copier-copies")
FACTS = [fact for look in LOOKS for fact in look.facts]
OWN = {"only-committed-transactions-read", "transactions-atomic", "copied-once", "reads-without-gaps"}


def judged(*edits, script=SCRIPT, then=()):
    """Each edit takes a fact, and returns its replacements or None. `then` has seconds and facts before the end."""
    judge, (*earlier, end) = Judge(script), LOOKS
    for look in earlier:
        facts = look.facts
        for edit in edits:
            facts = [new for fact in facts for new in ([fact] if edit(fact) is None else edit(fact))]
        judge.look(looks.Look(look.t, facts))
    now = end.t
    for step in then:
        now += step if isinstance(step, int) else 0
        judge.look(looks.Look(now, [] if isinstance(step, int) else step if isinstance(step, list) else [step]))
    judge.look(looks.Look(now, [looks.End(list(judge.findings.states))]))
    return judge.findings


def codes(*edits, among=OWN, **options):
    return {name: each.code for name, each in judged(*edits, **options).breaches.items() if name in among}


def nth(kind, node, index):
    return [each for each in FACTS if isinstance(each, kind) and each.node == node][index]


def instead(old, *new):
    return lambda fact: list(new) if fact is old else None


def marker(log, offset, word):
    def edit(fact):
        if not isinstance(fact, looks.LogChanged) or fact.log != log:
            return None
        return [replace(fact, appended=[r._replace(marker=word) if r.offset == offset else r for r in fact.appended])]

    return edit


def without_reads(node, *offsets):
    return lambda fact: [] if isinstance(fact, looks.Read) and fact.node == node and fact.offset in offsets else None


def test_unedited():
    """Readers pass over markers and aborted records, and the play exercises each check"""
    findings = judged()
    same((findings.breaches, {findings.states[name] for name in OWN}), ({}, {"held"}))


def test_lost_abort_marker():
    """A reader has rightly passed over aborted records, even if a power loss later takes their marker"""
    cut = looks.LogChanged("b1", "t-0", 0, list(range(17, 24)), [])
    leads = next(each for each in FACTS if isinstance(each, BecameLeader) and each.partition == "t-0")
    loss = [looks.DiskDamaged("b1", "the power loss"), cut, leads]
    later = looks.LogChanged("b1", "t-0", 0, [], [Record(17, 1, "later")])
    same(codes(then=[loss, later], among={"harms-permitted"}), {})


def test_aborted_read():
    """A reader with read_committed must not get an aborted record, but another reader must"""
    first_after = nth(looks.Read, "r1", 4)
    aborted = [looks.Read("r1", "t-0", 6, p1(4)), looks.Read("r1", "t-0", 7, p1(5))]
    same(codes(instead(first_after, *aborted, first_after)), {"only-committed-transactions-read": "aborted"})
    script = replace(SCRIPT, consumers=[replace(c, config={}) if c.name == "r1" else c for c in SCRIPT.consumers])
    same(codes(script=script), {"reads-without-gaps": "jumps-ahead"})


def test_open_read():
    """A reader must not get a record before its marker, even after the call of commitTransaction"""
    early = looks.Read("r1", "t-0", 3, p1(2))
    for call in (nth(calls.CommitCalled, "p1", 1), nth(looks.Acknowledged, "p1", 2)):
        edits = without_reads("r1", 3), instead(call, call, early)
        same(codes(*edits), {"only-committed-transactions-read": "open"})


def test_skipped_transaction():
    """A reader must get the whole of a committed transaction"""
    same(codes(without_reads("r1", 4)), {"reads-without-gaps": "jumps-ahead"})


def test_contrary_markers():
    """A marker must agree with the client's call"""
    atomic = ["transactions-atomic"]
    same(codes(marker("t-0", 5, "abort"), among=atomic), {"transactions-atomic": "commit-aborted"})
    same(codes(marker("t-0", 8, "commit"), among=atomic), {"transactions-atomic": "abort-committed"})


def test_doubt():
    """A commit that threw may have either outcome, but only one for all of its records"""
    threw = instead(nth(calls.TransactionEnded, "p1", 1), calls.TransactionEnded("p1", calls.FAILED))
    atomic = ["transactions-atomic"]
    same(codes(threw, among=atomic), {})
    same(codes(threw, marker("t-0", 5, "abort"), among=atomic), {})
    # The transactions 1 and 2 become one, which has a commit and an abort in the log.
    merged = [
        instead(nth(calls.TransactionBegan, "p1", 1), calls.TransactionBegan("p1", 2, 5)),
        instead(nth(calls.TransactionBegan, "p1", 2)),
        instead(nth(calls.TransactionEnded, "p1", 1)),
        instead(nth(calls.TransactionEnded, "p1", 2), calls.TransactionEnded("p1", calls.FAILED)),
    ]
    same(codes(*merged, among=atomic), {"transactions-atomic": "partial"})


def test_copies():
    """An input has one committed copy, if a later input has one"""
    copied = ["copied-once"]
    markers = [r for f in FACTS if isinstance(f, looks.LogChanged) and f.log == "u-0" for r in f.appended if r.marker]
    aborted = next(each.offset for each in markers if each.marker == "abort")
    same(codes(marker("u-0", aborted, "commit"), among=copied), {"copied-once": "twice"})
    same(codes(marker("u-0", markers[1].offset, "abort"), among=copied), {"copied-once": "skipped"})


def test_fatal_errors():
    """Only a successor or a timeout explains a fenced producer, and nothing explains another error"""
    fenced, odd = (calls.ProducerDiscarded("p1", name, "") for name in ("ProducerFencedException", "KafkaException"))
    began, survive = calls.TransactionBegan("p1", 16, 17), ["clients-survive"]
    same(codes(then=[began, 59, fenced], among=survive), {"clients-survive": "ProducerFencedException"})
    same(codes(then=[began, 60, fenced], among=survive), {})
    same(codes(then=[began, 60, odd], among=survive), {"clients-survive": "KafkaException"})
    for start_ms, found in ((1000, {}), (900_000, {"clients-survive": "ProducerFencedException"})):
        successor = replace(SCRIPT.producers[0], name="p2", start_ms=start_ms, count=0)
        script = replace(SCRIPT, producers=[*SCRIPT.producers, successor])
        same(codes(then=[fenced], script=script, among=survive), found)


def test_progress():
    """After the recovery, a transaction ends, transactions succeed, and a copier commits what it has read"""
    duties = ["writes-answered", "writes-succeed", "commits-progress"]
    same(codes(instead(nth(calls.TransactionEnded, "p1", -1)), among=duties), {"writes-answered": "no-end"})
    failure = [calls.TransactionBegan("p1", 16, 17), calls.TransactionEnded("p1", calls.FAILED)]
    same(codes(then=failure * 2, among=duties), {})
    same(codes(then=failure * 3, among=duties), {"writes-succeed": "gives-up"})
    failed = instead(nth(calls.TransactionEnded, "x1", -1), calls.TransactionEnded("x1", calls.FAILED))
    same(codes(failed, marker("u-0", 22, "abort"), among=duties), {"commits-progress": "no-copy"})


def test_coordinator_behind():
    """A producer may be fenced while its coordinator has lost later epochs, but may not fail in another way"""

    def after(exception):
        return codes(then=[calls.ProducerDiscarded("x1", exception, "")], among=["clients-survive"])

    same(after("ProducerFencedException"), {"clients-survive": "ProducerFencedException"})
    with mock.patch.object(MarkerCheck, "why_behind", return_value="the power loss of b1"):
        same(after("ProducerFencedException"), {})
        same(after("OutOfOrderSequenceException"), {"clients-survive": "OutOfOrderSequenceException"})


def test_blocked_copier():
    """A copier must read to the end, unless its destination takes no writes or its coordinator is stuck"""
    state = [each for each in FACTS if isinstance(each, PartitionState) and each.partition == "u-0"][-1]
    leaderless, unread = replace(state, leader=-1, leader_epoch=1, isr=[]), without_reads("x1", 21, 22)
    same(codes(unread, among=["reads-progress"]), {"reads-progress": "end-unread"})
    same(codes(unread, then=[leaderless], among=["reads-progress"]), {})
    with mock.patch.object(MarkerCheck, "why_stuck", return_value="the power loss of b1"):
        same(codes(unread, among=["reads-progress"]), {})
