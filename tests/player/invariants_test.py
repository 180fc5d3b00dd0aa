"""Breaks each invariant of `--on-kafka` by editing the saved looks of a real play."""

from dataclasses import replace

from saved_looks import (
    GROUP,
    KRAFT,
    ZOOKEEPER,
    ack,
    broken,
    conditions,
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
from fencepost_player.inspection.log_watch import logged_resets
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.duties import Duty, DutyClock
from fencepost_player.invariants.judge import names_for
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.kafka_files.stored_records import Record


def vote(node, epoch, voted=-1, leader=-1):
    return looks.QuorumState(node, epoch, leader, voted)


def view(play=KRAFT, **changes):
    return replace(last(play, looks.BrokerView, node="b2"), **changes)


def with_config(play, config):
    script = saved(play)[0]
    return replace(script, servers=[replace(each, config=each.config | config) for each in script.servers])


OFFSET, EPOCH, CONTENT, *_ = last(KRAFT, looks.LogChanged, log="t-0", node="b1").appended[-1]
COMMITTED, RAFT_EPOCH, *_ = last(KRAFT, looks.MetadataCommitted).entries[-1]
NEW, ACK = [OFFSET + 1, EPOCH, p1(999)], ack(999)
SHORTER_C1 = log("c1", METADATA_LOG, range(COMMITTED - 5, COMMITTED + 9))
C1_WINS = looks.ElectionRecord("c1", 50, 101, [101, 102])
CONTROLLER = last(KRAFT, looks.ControllerView)


def cut(node, *others):
    return [looks.FaultStruck("cut", [], [*others], [node]), conditions(links=[(each, node) for each in others])]


RECOVERED = looks.RecoveryEnded([])
LAGGING = [RECOVERED, cut("b1", "b3"), log("b1", appended=[NEW])]
KRAFT_EDITS = {
    "timeouts-kept": [*LAGGING, 60],
    "one-quorum-leader-per-epoch": [vote("c1", 50, leader=101), vote("c2", 50, leader=102)],
    "one-vote-per-epoch": [vote("c1", 50, 102), vote("c1", 50, 103)],
    "vote-on-disk": [vote("c1", 50, 101), C1_WINS],
    "vote-needs-current-log": [SHORTER_C1, vote("c1", 50, 101), vote("c2", 50, 101)],
    "quorum-epoch-grows": [vote("c1", RAFT_EPOCH - 1)],
    "quorum-leader-complete": [SHORTER_C1, C1_WINS],
    "committed-metadata-stays": [SHORTER_C1],
    "metadata-log-matching": [log("b1", METADATA_LOG, [COMMITTED], [[COMMITTED, RAFT_EPOCH, "other"]])],
    "broker-epochs-grow": [looks.ProcessStarted("b2"), last(KRAFT, facts.BrokerRegistered, broker=2)],
    "inactive-brokers-lead-nothing": [facts.BrokerChanged(2, 0, fenced=True)],
    "one-leader-per-epoch": [replace(last(KRAFT, facts.BecameLeader), node="b3")],
    "leader-epochs-fenced": [facts.BecameFollower("b3", "t-0", 0)],
    "clean-election": [state(isr=[1]), state(leader=2, isr=[2])],
    "leader-in-isr": [state(isr=[2, 3])],
    "epoch-order": [log("b1", appended=[[OFFSET + 1, EPOCH - 1, p1(999)]])],
    "log-matching": [log("b1", appended=[NEW]), log("b2", appended=[[OFFSET + 1, EPOCH, p1(998)]])],
    "isr-complete": [log("b3", removed=[OFFSET])],
    "eligible-replicas-complete": [state(isr=[1], eligible=[3]), log("b3", removed=[OFFSET])],
    "acked-record-not-lost": [log("b1", removed=[OFFSET])],
    "acks-all-earned": [state(isr=[1]), log("b1", appended=[NEW]), ACK],
    "no-duplicate": [log("b1", appended=[NEW, [OFFSET + 2, EPOCH, p1(999)]]), ACK],
    "committed-order": [log("b1", appended=[NEW, [OFFSET + 2, EPOCH, p1(998)]])],
    "ack-names-offset": [written(NEW), ack(999, OFFSET)],
    "no-committed-rewrite": [log("b1", "t-0", [0, 1], [[0, EPOCH, p1(1)], [1, EPOCH, p1(0)]])],
    "producer-epochs-fenced": [log("b1", appended=[[*NEW, "", 7, 1], [OFFSET + 2, EPOCH, p1(1000), "", 7, 0]])],
    "log-start-has-cause": [replace(log("b1", removed=[0]), start=1)],
    "topics-stay": [facts.ConfigDeleted("t", "min.insync.replicas")],
    "harms-permitted": [
        written(NEW),
        written([OFFSET + 2, EPOCH, p1(1000)]),
        looks.ProcessStarted("r1"),
        read(OFFSET + 2, 1000),
    ],
    "reads-match-log": [read(OFFSET + 1, 999)],
    "committed-reads": [log("b1", appended=[NEW]), read(OFFSET + 1, 999)],
    "repeatable-reads": [read(0, CONTENT.value)],
    "reads-without-gaps": [read(OFFSET + 2, 999)],
    "nothing-impossible": [looks.Exited("b2", 1)],
    "no-fatal-fault": [looks.ErrorLogged("c1", 0, "Encountered fatal fault", is_fatal=True)],
    "clients-survive": [looks.ClientFailed("p1", "KafkaException", "Unexpected error in InitProducerIdResponse")],
    "quorum-led": [vote("c1", 50)],
    "fencing-follows-life": [conditions(down="b3")],
    "partition-led": [state(leader=-1)],
    "isr-recovers": [state(isr=[1, 2])],
    "metadata-arrives": [view(leaders={"t-0": 2})],
    "controller-knows-cluster": [replace(CONTROLLER, topics={"t": "UNKNOWN_TOPIC_OR_PARTITION"})],
    "only-assigned-replicas": [looks.ReplicaFolders("b1", ["t-0", "u-0"])],
}
ZOOKEEPER_EDITS = {
    "controller-epoch-grows": [facts.ControllerElected(1, 4)],
    "one-controller-per-epoch": [facts.BelievesController("b1", 1, 2)],
    "zombie-controller-writes-nothing": [state(ZOOKEEPER, controller_epoch=1)],
    "stored-epochs-grow": [state(ZOOKEEPER, leader_epoch=0)],
    "one-controller": [facts.ControllerVacated(2)],
}
GROUP_EDITS = {
    "group-settles": [looks.Owns("r2", ["t-0"]), 60],
    "commits-progress": [looks.StoredCommits("b2", "g", {"t-0": 1, "t-1": 1})],
}
OMISSIONS = {"writes-answered": last(KRAFT, looks.Acknowledged), "reads-progress": last(KRAFT, looks.Read)}
# The other tests of this folder break these.
ELSEWHERE = [
    "compaction-keeps-latest",
    "deleted-keys-stay-deleted",
    "requests-take-effect",
    "commit-not-forgotten",
    "resumes-at-commit",
    "stale-commit-refused",
    "no-programming-error",
    "writes-succeed",
    "snapshots-match-log",
    "registrations-current",
]


def test_unedited():
    """The saved plays break nothing, and an invariant without a situation is unobserved instead of held"""
    for name in (KRAFT, ZOOKEEPER, GROUP):
        states = judged(name).states
        same((broken(name), states["isr-complete"], states["metadata-arrives"]), (set(), "held", "held"))
        for invariant in GROUP_EDITS:
            same(states[invariant], "held" if name == GROUP else "unobserved")


def test_edits():
    """Each invariant has an edit that breaks it"""
    same({*KRAFT_EDITS, *ZOOKEEPER_EDITS, *GROUP_EDITS, *OMISSIONS, *ELSEWHERE}, {*names_for(True), *names_for(False)})
    for play, edits in ((KRAFT, KRAFT_EDITS), (ZOOKEEPER, ZOOKEEPER_EDITS), (GROUP, GROUP_EDITS)):
        same([name for name, added in edits.items() if name not in broken(play, *added)], [])
    for name, omitted in OMISSIONS.items():
        same(broken(KRAFT, without=omitted), {name})


def test_checkpoint():
    """A record below the leader's stored high watermark is committed, even if no client knows that"""
    appended = log("b1", appended=[NEW])
    assert "isr-complete" not in broken(KRAFT, appended)
    assert "isr-complete" in broken(KRAFT, appended, looks.Checkpoint("b1", "t-0", OFFSET + 2))


def test_fork_below_log_start():
    """Two logs may differ at an offset only once the leader has deleted it"""
    same_record = [OFFSET + 2, EPOCH + 1, p1(998)]
    leader = log("b1", appended=[[OFFSET + 1, EPOCH + 1, p1(997)], same_record])
    follower = log("b2", appended=[NEW, same_record])
    for start, is_broken in ((OFFSET + 1, True), (OFFSET + 2, False)):
        deletion = replace(log("b1", removed=range(start)), start=start)
        same("log-matching" in broken(KRAFT, leader, deletion, follower), is_broken)


def test_timeouts():
    """A leader is late only if nothing else has delayed it, and only in a release that has the timeout"""
    proposal, pause = facts.IsrShrinkProposed("b1", "t-0", [1, 2, 3], [1, 2]), looks.FaultStruck("pause", ["b1"])
    same([broken(KRAFT, *LAGGING, *edits) for edits in ([1], [proposal, 60], [pause, 60])], [set()] * 3)
    same(judged(KRAFT, *LAGGING, proposal).states["timeouts-kept"], "held")
    others = [name for name in ("c1", "c2", "c3") if name != CONTROLLER.node]
    alone = [RECOVERED, cut(CONTROLLER.node, *others), 5]
    same(broken(KRAFT, *alone), {"timeouts-kept", "quorum-led"})
    same(broken(KRAFT, *alone, script=replace(saved(KRAFT)[0], version="3.6.2")), {"quorum-led"})
    same(broken(KRAFT, RECOVERED, cut(CONTROLLER.node, others[0]), 60), set())


def test_deposed_leader():
    """A member may remove a record that a later epoch has committed, but not once it is in that epoch"""
    record = [COMMITTED + 20, RAFT_EPOCH, "old"]
    committed = [
        log("b1", METADATA_LOG, appended=[record]),
        looks.MetadataCommitted([Record(*record), Record(COMMITTED + 21, 50, "new")]),
    ]
    removal = log("b1", METADATA_LOG, [COMMITTED + 20])
    assert "committed-metadata-stays" not in broken(KRAFT, *committed, vote("b1", 49), removal)
    assert "committed-metadata-stays" in broken(KRAFT, *committed, vote("b1", 50), removal)


def test_request_counts_from_its_time():
    """An operator's request permits one later unclean election, unless Kafka has answered it before"""
    request = looks.OperatorAsked({"what": "elect", "topic": "t", "partition": 0, "type": "unclean"})
    election = [state(isr=[1]), [state(leader=2, isr=[2]), facts.BrokerChanged(1, 0, fenced=True)]]
    assert "clean-election" not in broken(KRAFT, request, *election)
    assert "clean-election" in broken(KRAFT, *election, request)
    assert "clean-election" in broken(KRAFT, request, looks.OperatorAnswered(1, "ELECTION_NOT_NEEDED"), *election)
    second = [state(epochs=2, leader=3, isr=[3]), facts.BrokerChanged(2, 0, fenced=True)]
    assert "clean-election" in broken(KRAFT, request, *election, second)


def test_recovery_in_the_middle():
    """A recovery needs new answers, a finished start and an acknowledged record, but no record that is due later"""
    script = saved(KRAFT)[0]
    endless = replace(script, producers=[replace(each, count=10**6) for each in script.producers])
    answers = [
        CONTROLLER,
        *(last(KRAFT, kind, node=f"b{n}") for kind in (looks.BrokerView, looks.ReplicaFolders) for n in "123"),
    ]
    early, late = looks.RecoveryAwaited(5), looks.RecoveryAwaited(script.until + 1)
    same(broken(KRAFT, early, answers, script=endless), set())
    has(broken(KRAFT, early, script=endless), "metadata-arrives")
    restart = [looks.ProcessStarted("b2"), last(KRAFT, facts.QuorumRole, node="b2")]
    same(broken(KRAFT, restart, early, answers, script=endless), {"fencing-follows-life"})
    refusals = [looks.GivenUp("p1", p1(script.producers[0].count + n)) for n in range(1000)]
    has(judged(KRAFT, late, answers, refusals, script=endless).breaches["writes-succeed"].what, "is acknowledged")


def test_copy_takes_its_time():
    """A follower is late only once its backlog has stopped shrinking"""

    def overdue(backlogs):
        clock = DutyClock()
        duties = ([Duty("isr-recovers", False, "b2", "", 120, each)] for each in backlogs)
        return [clock.overdue(100 * number, each) for number, each in enumerate(duties)][-1]

    same([overdue(each) for each in ([9, 8, 7, 6, 5], [9, 8, 8, 8], [5, 9, 8])], [[], *[["isr-recovers"]] * 2])


def test_reset():
    """A consumer may jump once after each reset that has a cause, and after a restart"""
    line = "[2026-01-01 00:00:01,000] INFO [Consumer clientId=r1, groupId=null] {} for partition t-0 at 7 (Logger)"
    loss = [looks.DiskDamaged("b1", "the power loss"), log("b1", removed=[OFFSET])], last(KRAFT, facts.BecameLeader)
    again = read(OFFSET - 1, CONTENT.value - 1)
    for words in ("Resetting offset", "Truncation detected"):
        reset = list(logged_resets([line.format(words)]))
        assert "reads-without-gaps" not in broken(KRAFT, *loss, reset, again)
        assert "reads-without-gaps" in broken(KRAFT, *loss, reset, again, again)
        assert "reads-without-gaps" in broken(KRAFT, reset, again)
    assert "reads-without-gaps" not in broken(KRAFT, looks.ProcessStarted("r1"), read(OFFSET, CONTENT.value))


def test_views():
    """Each part of a broker's answer counts, and so does a missing answer or a refusal of a broker's own heartbeat"""
    for changes in ({"brokers": [1, 2]}, {"topics": ["t", "u"]}, {"isrs": {"t-0": [1, 2]}}):
        same(broken(ZOOKEEPER, view(ZOOKEEPER, **changes)), {"metadata-arrives"})
    same(broken(KRAFT, without=last(KRAFT, looks.BrokerView)), {"metadata-arrives"})
    same(broken(KRAFT, without=CONTROLLER), {"controller-knows-cluster"})
    refusal = looks.HeartbeatRefused("b2", "STALE_BROKER_EPOCH")
    has(judged(KRAFT, refusal).breaches["controller-knows-cluster"].what, "heartbeat of b2 with STALE_BROKER_EPOCH")
    same(broken(KRAFT, refusal, 10), set())


def test_stray_replica():
    """In ZooKeeper mode, a broker may keep a removed replica only if the controller could not tell it"""
    removal = [facts.AssignmentChanged("t-0", [1, 2]), state(ZOOKEEPER, isr=[1, 2])]
    answers = [replace(view(ZOOKEEPER, isrs={"t-0": [1, 2]}), node=name) for name in ("b1", "b2", "b3")]
    well, controller = conditions(ZOOKEEPER), last(ZOOKEEPER, looks.ControllerView).node
    other = next(name for name in ("b1", "b2") if name != controller)
    for edits, is_legal in [
        ([removal], False),
        ([conditions(ZOOKEEPER, down="b3"), removal], True),
        ([conditions(ZOOKEEPER, links=[(controller, "b3")]), removal], True),
        ([conditions(ZOOKEEPER, links=[(other, "b3")]), removal], False),
        ([removal, looks.FaultStruck("crash", ["b3"])], True),
        ([removal, 31, looks.FaultStruck("crash", ["b3"])], False),
    ]:
        same(broken(ZOOKEEPER, *edits, well, answers), set() if is_legal else {"only-assigned-replicas"})


def test_amended_registration():
    """The late repetition of an old process's registration keeps its epoch, but that of the new process must not"""
    old, known = last(KRAFT, facts.BrokerRegistered, broker=2), facts.IncarnationChanged(2, "broker", "old")
    restart = [known], looks.ProcessStarted("b2"), [old, known]
    assert "broker-epochs-grow" not in judged(KRAFT, *restart).breaches
    assert "broker-epochs-grow" in judged(KRAFT, *restart, [old, replace(known, incarnation="new")]).breaches


def test_group():
    """Two owners and endless rebalances are no settled group, and the coordinator is the one that Kafka chooses"""
    both = [conditions(GROUP), looks.Conditions([*conditions(GROUP).awake, "r1"]), looks.Owns("r1", ["t-0"]), 60]
    has(judged(GROUP, *both).breaches["group-settles"].what, "r1 and r2 of the group g own t-0 together")
    has(judged(GROUP, last(GROUP, looks.Owns, node="r2")).breaches["group-settles"].what, "still rebalances")
    # The values are those of Utils.abs(group.hashCode()) % 50 in Java.
    groups = ["g", "console-consumer-92774", "polygenelubricants", "gr\U0001f600ppe"]
    same([partition_of_group(saved(KRAFT)[0], group).rpartition("-")[2] for group in groups], ["3", "10", "0", "7"])


def test_late_member():
    """A member that has started since the faults owns partitions like any other, but need not have joined yet"""
    script = saved(GROUP)[0]
    script = replace(script, consumers=[replace(script.consumers[0], start_ms=60_000), script.consumers[1]])
    started = [looks.Conditions([*conditions(GROUP).awake, "r1"]), looks.ProcessStarted("r1")]
    for owners, code in [
        ({}, ""),
        ({"r1": ["t-0"], "r2": ["t-1"]}, ""),
        ({"r1": ["t-0"]}, "two-owners"),
        ({"r2": ["t-1"]}, "no-owner"),
    ]:
        owned = [looks.Owns(*each) for each in owners.items()]
        judge = judge_after(GROUP, looks.RecoveryAwaited(50), started, owned, 60, script=script)
        same([each.code for each in judge.consumers.of_groups()], [code])


def test_recovery_after_breach():
    """A lost record skips only the checks of its partition's followers and readers"""
    loss = log("b3", removed=[OFFSET])
    same(broken(KRAFT, loss, state(isr=[1, 2]), view(isrs={"t-0": [1]})), {"isr-complete", "metadata-arrives"})
    same(broken(KRAFT, loss, conditions(down="b3")), {"isr-complete", "fencing-follows-life"})
    same(broken(KRAFT, SHORTER_C1, conditions(down="b3")), {"committed-metadata-stays"})


def test_voter_with_new_disk():
    """With KIP-853, a voter with a new disk does not count towards a majority"""
    voters = facts.VotersChanged([101, 102, 103], ["a" * 32, "b" * 32, "c" * 32])
    stuck = [conditions(down="c3"), vote("c1", 50)]
    same(broken(KRAFT, voters, *stuck), {"quorum-led"})
    same(broken(KRAFT, voters, looks.DiskDamaged("c2", "the wipe", True, "d" * 32), *stuck), set())


def test_snapshot():
    """A member follows the leader if a snapshot of that epoch has replaced its whole log"""
    emptied = looks.LogChanged("b2", METADATA_LOG, COMMITTED + 9, list(range(COMMITTED + 9)), [])
    same(broken(KRAFT, emptied), {"quorum-led", "log-start-has-cause"})
    same(broken(KRAFT, replace(emptied, snapshot=(COMMITTED + 9, RAFT_EPOCH))), set())


def test_unknown_record():
    """Nothing is judged after an unknown metadata record"""
    judge = judge_after(KRAFT, facts.UnknownRecord("a record of type 99"), log("b3", removed=[OFFSET]))
    same(judge.findings.breaches, {})
    has(judge.blindness, "a record of type 99")


def test_deadlines():
    """A deadline follows the settings, counts while its duty is open, and ends a cluster that never rests"""
    patient = with_config(KRAFT, {"broker.session.timeout.ms": "180000", "replica.lag.time.max.ms": "400000"})
    assert deadlines.for_brokers(patient) > 180
    assert deadlines.for_partitions(patient) > 600
    clock, first, second = DutyClock(), Duty("a", False, "b1", "", 10), Duty("b", False, "b1", "", 20)
    same([clock.overdue(0, [first]), clock.overdue(9, [first, second])], [[], []])
    same(
        [clock.overdue(10, [first, second]), clock.overdue(28, [second]), clock.overdue(29, [second])],
        [["a"], [], ["b"]],
    )
    same([clock.overdue(59, [first]), clock.overdue(60, [second])], [[], ["b"]])
