"""A documented bug explains the breach that its steps cause, and no unrelated breach."""

import re
from collections import defaultdict
from copy import deepcopy
from dataclasses import replace
from functools import cache

import pytest
from bug_steps import CASES, COPIER, EARLIER, EPOCH, LAST, OFFSET, SECOND_COPY, UNATTACHED, clue, death, error
from saved_looks import KRAFT, ROOT, ZOOKEEPER, conditions, judge_after, judged, last, log, p1, saved, state
from transaction_steps import FIRST, appended, coordinator, logged, stored_state

from assertions import same
from fencepost_player import facts
from fencepost_player.invariants import looks, markers
from fencepost_player.invariants import transaction_calls as calls
from fencepost_player.invariants.directory_facts import DirectoryListed, DirectoryOffline
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.judge import names_for
from fencepost_player.invariants.stored import Log
from fencepost_player.invariants.transaction_facts import Happening
from fencepost_player.kafka_files.transaction_log import Status
from fencepost_player.search.known_bugs import SIGNATURES, KnownBugs
from fencepost_player.search.searched_play import exception_of
from fencepost_player.search.signature import OwnException

RECOVERY = looks.RecoveryEnded([])
DECLARED = {name for each in SIGNATURES.values() for name in each.invariants}
INVARIANTS = {*names_for(is_kraft=True), *names_for(is_kraft=False), *DECLARED, "application-passes"}


def ack_of(row):
    return last(KRAFT, looks.Acknowledged, content=row[2])


DUPLICATE = [SECOND_COPY, ack_of(EARLIER)]


@cache
def stored_after(play):
    return judge_after(play).stored


def after(case, steps, **clients):
    """Returns a function that gives the cause of the case's breach, with changed members. `clients` are new ones."""
    before = stored_after(case.play)
    clients |= {"consumers": [*case.consumers]} if case.consumers else {}
    clients = {"version": case.version, **clients} if case.version else clients
    logs = {
        key: replace(each, entries={**each.entries}, contents=each.contents.copy()) for key, each in before.logs.items()
    }
    stored = deepcopy(
        before, {id(before.script): replace(before.script, **clients), id(before.logs): defaultdict(Log, logs)}
    )
    bugs = KnownBugs(stored)
    for step in [stored.partitions["t-0"], *steps]:
        stored.now += step if isinstance(step, int) else 0.01
        new = [] if isinstance(step, int) else step if isinstance(step, list) else [step]
        for fact in new:
            stored.apply(fact)
        bugs.note(new)

    def cause(t=stored.now, **changes):
        of = case._replace(**changes)
        breach = Breach(t, of.node, "", None, of.partition, of.content, of.code or of.invariant, of.partition)
        return bugs.cause_of(of.invariant, breach)

    return cause


@pytest.mark.parametrize("bug", SIGNATURES)
def test_signature(bug):
    """A bug needs each step, and hides no other invariant, node, partition or time"""
    case, signature = CASES[bug], SIGNATURES[bug]
    cause = after(case, case.steps)
    same(cause(), bug)
    same({name for name in INVARIANTS if cause(invariant=name)} - {*signature.invariants}, set())
    same(cause(node=case.untainted), None)
    same(cause(partition="other-0"), None)
    same(cause(t=stored_after(case.play).now), None)
    if signature.codes:
        same(cause(code="another-condition"), None)
    for left_out in range(len(case.steps)):
        assert after(case, case.steps[:left_out] + case.steps[left_out + 1 :])() != bug, f"step {left_out} is needless"
    if case.cure:
        same(after(case, [*case.steps, *case.cure])(), None)
    later = after(case, [*case.steps, RECOVERY, 600, *case.later])
    same(later(), bug if case.later else None)


def test_suite_agrees():
    """Each bug of the suite may break the same invariants in a test and in a search"""
    text = (ROOT / "kafka/verdict/kafka_suite.cpp").read_text()
    lists = dict(re.findall(r"constexpr Invariants (\w+)(\{.*?\})", text, re.S))
    rows = dict(re.findall(r'\{"bug-([\w-]+)",\s+"[\d.]+",\s+(\w+|\{.*?\})\}', text, re.S))
    same({f"bug-{bug}" for bug in rows}, {path.stem for path in (ROOT / "scenarios/kafka").glob("bug-*.json")})
    for bug, names in rows.items():
        same((bug, {*re.findall(r'"(.*?)"', lists.get(names, names))}), (bug, {*SIGNATURES[bug].invariants}))


def causes(*new_looks, play=KRAFT):
    """Of the breaches that the checks themselves find, as a search decides."""
    judge, found = judge_after(play), {}
    bugs = KnownBugs(judge.stored)
    for new in new_looks:
        new = new if isinstance(new, list) else [new]
        judge.look(looks.Look(judge.findings.now, new))
        bugs.note(new)
        found = {**{name: bugs.cause_of(name, each) for name, each in judge.findings.breaches.items()}, **found}
    return found


def test_second_bug_after_missed_voter_change():
    """A missed change of the voters explains a broker's uncommitted leadership, but no double vote and no loss"""
    steps = CASES["missed-voter-change"].steps
    claim = facts.BecameLeader("b2", "t-0", EPOCH + 1)
    same(causes(*steps, claim, RECOVERY), {"one-leader-per-epoch": "missed-voter-change"})
    same(causes(claim, *steps, RECOVERY), {"one-leader-per-epoch": None})
    same(causes(*steps, claim, state(leader=2, epochs=0))["one-leader-per-epoch"], None)
    votes = [looks.QuorumState("c2", 60, -1, voted) for voted in (101, 103)]
    for harm, invariant in (
        (votes, "one-vote-per-epoch"),
        ([log("b1", removed=[OFFSET])], "acked-record-not-lost"),
        (DUPLICATE, "no-duplicate"),
    ):
        found = causes(*steps, *harm)
        same((invariant in found, set(found.values())), (True, {None}))


def test_duplicate_of_another_broker():
    """A refused sequence explains only the duplicates that this broker or its successor has appended"""

    def cause(broker, *election):
        steps = clue(broker, "producer snapshot loaded", OFFSET + 1), clue(broker, "sequence refused")
        return causes(*steps, *election, *DUPLICATE)["no-duplicate"]

    same(cause("b1"), "producer-snapshot")
    same(cause("b3"), None)
    same(cause("b3", facts.BecameLeader("b1", "t-0", EPOCH)), "producer-snapshot")


def test_expired_batch_comes_first():
    """An expired batch explains no duplicate after another renumbered batch has succeeded"""
    case = CASES["expired-batch"]
    same(after(case, [*case.steps, ack_of(EARLIER)])(), "expired-batch")
    same(after(case, [*case.steps, ack_of(LAST)])(), None)


def test_rewrite_by_revived_replica():
    """A revived replica explains the committed offsets that it fills again, but not those of another broker"""
    case = CASES["gap-revived-replica"]
    same(after(case, case.steps)(invariant="no-committed-rewrite"), "gap-revived-replica")
    same(after(case, case.steps)(invariant="no-committed-rewrite", node="b3"), None)


def test_exception_before_death():
    """A bug's exception is known even if it is not fatal, but another exception of that server is not"""
    for bug, case in ((bug, each) for bug, each in CASES.items() if issubclass(SIGNATURES[bug], OwnException)):
        *steps, fatal = case.steps
        case = case._replace(invariant="no-fatal-fault", node=fatal.node, partition="")
        own, other = replace(fatal, is_fatal=False), error(case.node, exception="java.lang.NullPointerException")
        same(after(case, [*steps, own])(), None)
        for ending, cause in (([own], bug), ([[fatal, other]], bug), ([own, other], None), ([[other, fatal]], None)):
            same(after(case, [*steps, *ending])(invariant="no-programming-error"), cause)


def test_restart_keeps_leadership():
    """A registration explains no ISR in a release with the fix, after a fencing, or with another inactive member"""
    case = CASES["gap-restart-keeps-leadership"]
    unfenced, registered = case.steps
    same(after(case, case.steps, version="4.0")(), None)
    same(after(case, [unfenced, replace(unfenced, fenced=True), registered])(), None)
    same(after(case, [*case.steps, facts.BrokerChanged(2, 400, fenced=True)])(), None)


def test_directory_fails_in_start():
    """Only a checkpoint in a directory that has failed during the start explains a broker's death"""
    case = CASES["directory-fails-in-start"]
    start, failure, fatal = case.steps
    for steps in (
        [failure, start, fatal],
        [start, facts.Started("b2"), failure, fatal],
        [start, replace(failure, directories=[3]), fatal],
        [start, failure, replace(fatal, exception=fatal.exception.replace("cleaner-offset", "leader-epoch"))],
    ):
        same(after(case, steps)(), None)


def test_unlisted_leader_on_older_release():
    """Kafka 3.9's exception does not name the leader, so the signature reads the member's stored leader"""
    for leader, bug in [(101, "unlisted-leader"), (102, None), (-1, None)]:
        steps = [looks.VotersRecord("b2", 0, [102]), looks.QuorumState("b2", 4, leader)]
        same(after(CASES["unlisted-leader"], [*steps, death("b2", f"{UNATTACHED}votedKey=null)")])(), bug)


def writer():
    producer = saved(KRAFT)[0].producers[0]
    return {"producers": [replace(producer, config={**producer.config, "transactional.id": "w"})]}


def test_records_of_skipped_marker():
    """A skipped marker explains no other producer's record, no later record, and no other open transaction"""
    case = CASES["skipped-marker"]
    steps = [appended(-1, producer=8), *case.steps]
    cause = after(case, [*steps, appended(1)])
    same([cause(content=p1(FIRST + place)) for place in (-1, 0, 1)], [None, "skipped-marker", None])
    for later, code, bug in (
        ([], markers.UNMARKED, "skipped-marker"),
        ([], markers.STILL_OPEN, None),
        ([appended(1, "abort"), appended(2)], markers.UNMARKED, None),
    ):
        same(after(case, [*steps, *later])(invariant=markers.END, code=code), bug)


def test_inputs_of_skipped_marker():
    """A copier's skipped marker explains the inputs of that transaction, even after a recovery"""
    case = CASES["skipped-marker"]
    steps = [calls.TransactionBegan("x1", 0, 0, [(0, OFFSET)]), *case.steps, RECOVERY, appended(5)]
    cause = after(case._replace(invariant="copied-once", node="x1"), steps, consumers=[COPIER])
    same([cause(content=each[2]) for each in (LAST, EARLIER)], ["skipped-marker", None])


def test_client_of_deposed_coordinator():
    """Only a former coordinator's refusal explains a producer's end, and only by that error in that transaction"""
    case = CASES["deposed-coordinator"]._replace(
        invariant="clients-survive", node="p1", code="InvalidTxnStateException"
    )
    steps = case.steps[:-1]
    same(after(case, steps, **writer())(), "deposed-coordinator")
    same(after(case, steps, **writer())(code="ProducerFencedException"), None)
    same(after(case, [coordinator(2), *steps], **writer())(), None)
    same(after(case, [*steps, calls.TransactionBegan("p1", 5, 5)], **writer())(), None)


def test_client_of_late_end():
    """A late EndTxn explains a transaction of the same epoch, if the producer has not asked for that commit"""
    case = CASES["kafka-17754"]._replace(invariant="transactions-atomic", node="b1", partition="t-0", content=p1(1))
    called, decided = calls.CommitCalled("p1"), stored_state(Status.PREPARE_COMMIT, 1)
    steps = [calls.TransactionBegan("p1", 0, 0), called, *case.steps[:2], calls.TransactionBegan("p1", 1, 1)]
    same(after(case, [*steps, decided], **writer())(), "kafka-17754")
    same(after(case, [*steps, decided], **writer())(content=p1(0)), None)
    for ending in (
        [called, decided],
        [[decided, called]],
        [stored_state(Status.PREPARE_ABORT, 1)],
        [replace(decided, producer_epoch=1)],
        [replace(decided, version=2)],
        [RECOVERY, 121, decided],
    ):
        same(after(case, [*steps, *ending], **writer())(), None)


def test_late_marker_of_version_2():
    """Kafka has fixed the late marker for transaction version 2, so the search reports it there"""
    case = CASES["kafka-19446"]
    steps = [replace(each, version=2) if hasattr(each, "version") else each for each in case.steps]
    same(after(case, steps)(), None)
    same(after(case, [*case.steps[:-1], logged("b2", Happening.END_REFUSED), appended(1, "abort")])(), None)


def test_members_of_first_rebalance():
    """A failed conversion explains only an UnknownServerException of that group's members with the new protocol"""
    case, consumer = (
        CASES["first-rebalance"]._replace(invariant="clients-survive", node="r1"),
        saved(KRAFT)[0].consumers[0],
    )
    for group, protocol, exception, bug in (
        ("g", "consumer", "UnknownServerException", "first-rebalance"),
        ("h", "consumer", "UnknownServerException", None),
        ("g", "classic", "UnknownServerException", None),
        ("g", "consumer", "GroupIdNotFoundException", None),
    ):
        members = [replace(consumer, config={"group.id": group, "group.protocol": protocol})]
        same(after(case, [*case.steps, looks.ClientFailed("r1", exception, "")], consumers=members)(), bug)


def test_inputs_of_stale_offset_fetch():
    """A former coordinator explains only the inputs whose commits it lacks, and only until it has stepped down"""
    case = CASES["stale-offset-fetch"]
    term, commit, rewound = case.steps
    same(after(case, case.steps)(content=LAST[2]), None)
    same(after(case, [term, replace(commit, leader_epoch=0), commit, rewound])(), None)
    resigned = [facts.BecameFollower("b2", term.partition, 1), calls.TransactionBegan("x1", 0, 0)]
    same(after(case, [term, commit, *resigned, rewound])(), None)


def test_failure_of_unreported_directory():
    """An added replica's failed directory is known, unless a start or a move has reported that directory"""
    case = CASES["unreported-directory"]._replace(invariant="failed-directory-leads-nothing")
    listed, moved = (DirectoryListed("b1", number, ["t-0"], []) for number in (2, 1))
    added = [*case.steps[1:3], listed]
    same(after(case, [*added, RECOVERY, DirectoryOffline("b1", 2)])(), "unreported-directory")
    same(after(case, [listed, DirectoryOffline("b1", 2)])(), None)
    same(after(case, [*added, DirectoryOffline("b1", 1)])(), None)
    same(after(case, [*added, moved, DirectoryOffline("b1", 1)])(), None)
    same(after(case, [*added, looks.ProcessStarted("b1"), listed, DirectoryOffline("b1", 2)])(), None)


def test_places_of_duties():
    """An overdue duty becomes a breach with its code, node and partition"""
    for play, edit, invariant, place in (
        (KRAFT, state(isr=[1, 3]), "isr-recovers", ("isr-recovers", "b2", "t-0")),
        (KRAFT, state(leader=-1, isr=[2]), "partition-led", ("partition-led", "b2", "t-0")),
        (KRAFT, looks.ReplicaFolders("b2", ["u-3"]), "only-assigned-replicas", ("stray-replica", "b2", "u-3")),
        (KRAFT, conditions(down="b2"), "fencing-follows-life", ("not-fenced", "b2", "")),
        (KRAFT, looks.QuorumState("c1", 60), "quorum-led", ("no-controller", "c1", "")),
        (ZOOKEEPER, facts.ControllerVacated(2), "one-controller", ("no-controller", "b2", "")),
        (ZOOKEEPER, facts.ControllerElected(1, 3), "one-controller", ("wrong-controller", "b2", "")),
    ):
        breach = judged(play, edit).breaches[invariant]
        same((breach.code, breach.node, breach.partition), place)


def test_exception_of_finding():
    """A finding takes its root cause from the node's own words, and not from the sentence of the breach"""
    first = error("b1", exception="java.io.IOException: closed")
    breach = Breach(0, "b1", "b1 meets a WrongException", first)
    for new, name in (
        ([], "IOException"),
        ([death("b1", "a.KafkaException: x, caused by java.lang.OutOfMemoryError")], "OutOfMemoryError"),
        ([looks.ClientFailed("b1", "TimeoutException", "late")], "TimeoutException"),
        ([looks.ApplicationEnded("b1", "WrongException", exception="java.lang.AssertionError: 1")], "AssertionError"),
    ):
        same(exception_of(breach, new), name)
    same(exception_of(replace(breach, error=None), []), "")
