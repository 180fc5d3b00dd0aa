"""The steps of each documented bug, which follow the end of a saved play, and a breach that those steps cause."""

from typing import Any, NamedTuple

from saved_looks import KRAFT, ZOOKEEPER, conditions, last, log, p1, saved, state
from transaction_steps import FIRST, appended, coordinator, logged, stored_state

from fencepost_player import facts
from fencepost_player.inspection.log_watch import logged_facts
from fencepost_player.invariants import looks, markers, recovery, snapshots, timeouts, views
from fencepost_player.invariants.directory_facts import DirectoriesImpaired, DirectoryListed
from fencepost_player.invariants.group_facts import CommitStored
from fencepost_player.invariants.log_facts import ProgrammingErrorLogged
from fencepost_player.invariants.transaction_calls import Rewound
from fencepost_player.invariants.transaction_facts import Happening
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.transaction_log import Status
from fencepost_player.script import Consumer, Copier


class Case(NamedTuple):
    play: str
    steps: list[facts.Fact | int]  # each is a look of one fact, or a number of seconds; the signature needs them all
    invariant: str
    node: str
    partition: str = ""
    code: str = ""
    content: object = ""
    untainted: str = "b3"
    cure: tuple[facts.Fact, ...] = ()  # these facts end the taint without a recovery
    later: tuple[facts.Fact, ...] = ()  # if the flawed state outlasts a recovery, these facts show it again
    consumers: tuple[Consumer, ...] = ()  # if there are any, they replace those of the play
    version: str = ""  # if there is one, it replaces that of the play


def stored_record(back: int) -> Any:
    """A row of b1's log: the last one of the append that lies so far back."""
    rows = [each for look in saved(KRAFT)[1] for each in look.facts if isinstance(each, looks.LogChanged)]
    return [each for each in rows if (each.node, each.log) == ("b1", "t-0") and each.appended][-back].appended[-1]


def clue(node: str, name: str, number: int = -1) -> looks.Clue:
    return looks.Clue(node, name, "t-0", number)


def error(node: str, message: str = "", exception: str = "", is_fatal: bool = False) -> looks.ErrorLogged:
    return looks.ErrorLogged(node, t=0, message=message, exception=exception, is_fatal=is_fatal)


def death(node: str, exception: str) -> looks.ErrorLogged:
    return error(node, "Encountered fatal fault", exception, is_fatal=True)


def committed(offset: int) -> looks.MetadataCommitted:
    return looks.MetadataCommitted([last(KRAFT, looks.MetadataCommitted).entries[-1]._replace(offset=offset)])


def reassignment(*replicas: int) -> looks.OperatorAsked:
    return looks.OperatorAsked({"what": "reassign", "topic": "t", "partition": 0, "to": [*replicas]})


def zk_state(**changes: Any) -> facts.PartitionState:
    return state(ZOOKEEPER, **changes)


LAST, EARLIER = stored_record(1), stored_record(2)
OFFSET, CONTENT, EPOCH = LAST[0], LAST[2], state().leader_epoch
END = last(KRAFT, looks.MetadataCommitted).entries[-1][0] + 50  # of the metadata log
LEADER = last(KRAFT, facts.LeaderChange).leader  # of the quorum
FOLLOWERS = sorted({101, 102, 103} - {LEADER})
SECOND_COPY = log("b1", appended=[(OFFSET + 1, *EARLIER[1:])])
WIPE = looks.DiskDamaged("b1", "the new disk", is_replaced=True)
UNATTACHED = "Expected to be Follower, but the current state is Unattached(epoch=4, "
ZK_CONFLICT = "[2026-01-01 00:00:30,000] ERROR Failed to update ISR X for partition t-0, bad ZK version."
NO_LEADER: facts.Row = {"invariant": "quorum-led", "node": "c2", "code": recovery.NO_CONTROLLER}
C3_IS_DOWN = conditions(down="c3")
LACK: facts.Row = {"invariant": "isr-complete", "node": "b2", "partition": "t-0"}
ELIGIBLE: facts.Row = {**LACK, "invariant": "eligible-replicas-complete", "cure": (state(),)}
DUPLICATE: facts.Row = {
    "invariant": "no-duplicate",
    "node": "b1",
    "partition": "t-0",
    "content": EARLIER[2],
    "untainted": "c1",
}
DEATH: facts.Row = {"invariant": "no-fatal-fault", "node": "b2", "cure": (looks.ProcessStarted("b2"),)}
FENCED: facts.Row = {"invariant": "fencing-follows-life", "node": "b2", "code": recovery.NOT_ADMITTED}
UNLED: facts.Row = {"invariant": "partition-led", "node": "b1", "partition": "t-0"}
STRAY: facts.Row = {
    "invariant": "only-assigned-replicas",
    "node": "b2",
    "partition": "t-0",
    "code": views.STRAY_REPLICA,
}
WRONG_MARKER: facts.Row = {
    "invariant": markers.MATCH,
    "node": "b1",
    "partition": "t-0",
    "content": p1(FIRST),
    "untainted": "c1",
    "later": (appended(5),),
}
PROGRAM_DIES = looks.ApplicationEnded("application", "dies", exception="InvalidTxnStateException")
OF_PROGRAM: facts.Row = {"invariant": "application-passes", "node": "application", "later": (PROGRAM_DIES,)}
CONVERSION = "org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup.lambda$fromClassicGroup"
FIRST_HEARTBEAT = "with ConsumerGroupHeartbeatRequestData(groupId='g', memberId='m', memberEpoch=0, instanceId=null"
FAILED_CHECKPOINT = "java.nio.file.FileSystemException: b2/data2/cleaner-offset-checkpoint: Input/output error"
COPIER = Copier("x1", "t", None, 0, None, {"transactional.id": "w", "group.id": "g"}, destination="t")

CASES = {
    "skipped-epoch": Case(
        KRAFT,
        [
            facts.BecameLeader("b1", "t-0", EPOCH),
            facts.BecameFollower("b2", "t-0", EPOCH + 1),
            log("b2", removed=[OFFSET]),
            facts.BecameLeader("b1", "t-0", EPOCH + 2),
        ],
        **LACK,
        content=CONTENT,
        cure=(facts.BecameFollower("b1", "t-0", EPOCH + 3),),
    ),
    "eligible-replica": Case(KRAFT, [state(isr=[1], replicas=[1, 3], eligible=[2, 3])], **ELIGIBLE),
    "raised-min-isr": Case(
        KRAFT,
        [facts.ConfigChanged("t", "min.insync.replicas", "3", END), state(isr=[1, 3], eligible=[2])],
        **ELIGIBLE,
    ),
    "refused-isr-change": Case(
        KRAFT,
        [state(isr=[1, 3]), clue("b1", "isr request lost"), clue("b1", "replica ineligible"), state()],
        **LACK,
        content=CONTENT,
        cure=(state(),),
    ),
    "forgotten-expansion": Case(
        KRAFT, [state(isr=[1, 3]), clue("b1", "isr change queued"), state()], **LACK, content=CONTENT, cure=(state(),)
    ),
    "removed-leader": Case(KRAFT, [C3_IS_DOWN, looks.VotersRecord("c1", END, [102, 103])], **NO_LEADER),
    "added-voter": Case(KRAFT, [C3_IS_DOWN, looks.VotersRecord("c1", 0, [102, 103]), committed(END)], **NO_LEADER),
    "producer-snapshot": Case(
        KRAFT,
        [clue("b1", "producer snapshot loaded", OFFSET + 1), clue("b1", "sequence refused"), SECOND_COPY],
        **DUPLICATE,
    ),
    "expired-batch": Case(KRAFT, [looks.GivenUp("p1", p1(999)), clue("p1", "sequence reset")], **DUPLICATE),
    "removed-voter-answers": Case(
        KRAFT,
        [looks.VotersRecord("b2", 0, [102]), death("b2", "Unexpected acknowledgement from non-voter 101")],
        **DEATH,
    ),
    "unlisted-leader": Case(
        KRAFT, [looks.VotersRecord("b2", 0, [102]), death("b2", f"{UNATTACHED}leaderId=OptionalInt[101])")], **DEATH
    ),
    "missed-voter-change": Case(
        KRAFT,
        [
            facts.Truncates("c1", METADATA_LOG, END),
            log("c1", METADATA_LOG, [END]),
            looks.VotersRecord("c1", END, [101, 102, 103]),
            facts.QuorumRole("c1", 101, "leader", 50),
        ],
        "timeouts-kept",
        "c1",
        code=timeouts.NOT_RESIGNED,
        untainted="c2",
        cure=(looks.ProcessStarted("c1"),),
        later=(looks.FaultStruck("crash", ["c2"]),),
    ),
    "leader-outside-voters": Case(
        KRAFT,
        [
            looks.VotersRecord(f"c{LEADER - 100}", END, FOLLOWERS),
            looks.VotersRecord(f"c{FOLLOWERS[0] - 100}", END, FOLLOWERS),
            60,
            looks.VotersRecord(f"c{FOLLOWERS[1] - 100}", END, FOLLOWERS),
            looks.FaultStruck("pause", ["b2"]),
        ],
        **FENCED,
        cure=(facts.LeaderChange(101, 50),),
    ),
    "closed-metadata-log": Case(
        KRAFT,
        [looks.FaultStruck("stop", ["b2"]), death("b2", "Failed to read records, caused by ClosedChannelException")],
        **DEATH,
    ),
    "unreported-directory": Case(
        KRAFT,
        [
            committed(END),
            state(isr=[2], leader=2, replicas=[2, 3]),
            state(leader=2),
            WIPE,
            clue("b1", "first metadata", 5),
            state(leader=-1, isr=[1]),
        ],
        **UNLED,
        cure=(clue("b1", "first metadata", END),),
        later=(state(leader=-1, isr=[1]),),
    ),
    "replica-after-snapshot": Case(
        KRAFT,
        [committed(END), state(isr=[1, 3], replicas=[1, 3]), clue("b2", "records skipped to", END + 1)],
        **STRAY,
        cure=(looks.ProcessStarted("b2"),),
    ),
    "zk-vanished-registration": Case(
        ZOOKEEPER, [facts.BrokerUnregistered(2), death("b2", 'Cannot invoke "Stat.getEphemeralOwner()"')], **DEATH
    ),
    "gap-late-registration": Case(
        KRAFT,
        [
            *(facts.BrokerRegistered(2, epoch) for epoch in (500, 501)),
            looks.HeartbeatRefused("b2", "STALE_BROKER_EPOCH"),
        ],
        **FENCED,
        cure=(looks.ProcessStarted("b2"),),
    ),
    "gap-restart-keeps-leadership": Case(
        KRAFT,
        [facts.BrokerChanged(1, 500, fenced=False), facts.BrokerRegistered(1, 501, fenced=True)],
        "inactive-brokers-lead-nothing",
        "c1",
        "t-0",
        cure=(facts.BrokerChanged(1, 501, fenced=False), state()),
        version="3.9",
    ),
    "gap-new-disk": Case(
        KRAFT, [WIPE, state(leader=-1, isr=[1]), state(leader=-1, isr=[1])], **UNLED, cure=(state(leader=1),)
    ),
    "gap-given-up-leader": Case(
        ZOOKEEPER,
        [reassignment(1, 2), reassignment(2), facts.AssignmentChanged("t-0", [2])],
        **UNLED,
        untainted="zk",
        cure=(zk_state(leader=2, isr=[2]),),
    ),
    "gap-late-metadata": Case(
        ZOOKEEPER,
        [clue("b2", "metadata updated", 8), clue("b2", "metadata updated", 7)],
        "metadata-arrives",
        "b2",
        "t-0",
        views.WRONG_METADATA,
    ),
    "gap-pending-isr-change": Case(
        ZOOKEEPER,
        [each for each in logged_facts("b1", [ZK_CONFLICT]) if isinstance(each, looks.Clue)],
        "isr-recovers",
        "b2",
        "t-0",
        untainted="zk",
        cure=(zk_state(isr=[1]),),
        later=(looks.ProcessStarted("b2"),),
    ),
    "gap-reassignment": Case(
        ZOOKEEPER,
        [reassignment(3, 1), facts.AssignmentChanged("t-0", [3, 1, 2]), zk_state(leader=1)],
        **LACK,
        cure=(facts.AssignmentChanged("t-0", [3, 1]),),
    ),
    "gap-removed-but-admitted": Case(
        ZOOKEEPER,
        [zk_state(isr=[1, 3]), facts.AssignmentChanged("t-0", [1, 3]), looks.FaultStruck("stop", ["b1"]), zk_state()],
        **LACK,
        cure=(zk_state(isr=[1, 3]),),
    ),
    "gap-revived-replica": Case(
        ZOOKEEPER,
        [clue("b2", "replica deleted"), facts.BecameFollower("b2", "t-0", 0)],
        **STRAY,
        cure=(clue("b2", "replica deleted"),),
    ),
    "gap-vacancy-missed": Case(
        ZOOKEEPER,
        [facts.ControllerElected(1, 50), facts.ControllerVacated(1), facts.ControllerResigned("b1", 1)],
        "one-controller",
        "b1",
        code=recovery.NO_CONTROLLER,
        untainted="zk",
        cure=(facts.ControllerElected(2, 51),),
    ),
    "skipped-marker": Case(
        KRAFT,
        [
            appended(0),
            state(leader=-1),
            stored_state(Status.PREPARE_COMMIT),
            logged("b2", Happening.MARKER_SKIPPED, "t-0"),
        ],
        **WRONG_MARKER,
    ),
    "deposed-coordinator": Case(
        KRAFT, [stored_state(Status.ONGOING), logged("b2", Happening.END_REFUSED), PROGRAM_DIES], **OF_PROGRAM
    ),
    "first-rebalance": Case(
        KRAFT,
        [
            ProgrammingErrorLogged("b2", "NoSuchElementException", CONVERSION, ""),
            error("b2", FIRST_HEARTBEAT, "java.util.NoSuchElementException"),
        ],
        "no-programming-error",
        "b2",
        code=f"NoSuchElementException {CONVERSION}",
        cure=(looks.ProcessStarted("b2"),),
    ),
    "expired-member": Case(
        KRAFT,
        [
            looks.Clue("b2", "group downgraded"),
            looks.ClientFailed("r1", "GroupIdNotFoundException", "Group g is not a consumer group."),
        ],
        "clients-survive",
        "r1",
        cure=(looks.ProcessStarted("r1"),),
    ),
    "stale-offset-fetch": Case(
        KRAFT,
        [
            facts.BecameLeader("b2", "__consumer_offsets-0", 0),
            CommitStored("b1", "__consumer_offsets-0", 1, 5, 0, "g", "t-0", OFFSET, []),
            Rewound("x1"),
        ],
        "copied-once",
        "x1",
        "t-0",
        "twice",
        EARLIER[2],
        later=(state(),),
        consumers=(COPIER,),
    ),
    "dropped-pending-commit": Case(
        ZOOKEEPER,
        [
            log("b1", "__consumer_offsets-0", appended=[(0, 0, "first attempt", None, 7, 0, 0, True, "", 1000)]),
            CommitStored("b1", "__consumer_offsets-0", 0, 2, 4, "g", "t-0", 1, [], producer_id=7),
        ],
        "copied-once",
        "x1",
        "t-0",
        "twice",
        p1(0),
        later=(zk_state(),),
        consumers=(COPIER,),
    ),
    "interrupted-move": Case(
        KRAFT,
        [DirectoryListed("b2", 2, [], ["t-0"])],
        "no-programming-error",
        "b2",
        code="NullPointerException kafka.server.ReplicaAlterLogDirsThread.reassignmentState",
        cure=(DirectoryListed("b2", 2, ["t-0"], []), looks.ProcessStarted("b2")),
        later=(state(),),
    ),
    "directory-fails-in-start": Case(
        KRAFT,
        [looks.ProcessStarted("b2"), DirectoriesImpaired("b2", [2]), death("b2", FAILED_CHECKPOINT)],
        **DEATH,
    ),
    "kafka-15608": Case(
        KRAFT,
        [state(leader=2), DirectoryListed("b2", 2, [], ["t-0"]), DirectoryListed("b2", 2, ["t-0"], [])],
        "isr-recovers",
        "b1",
        "t-0",
        untainted="b2",
        cure=(log("b2", appended=[(OFFSET + 1, EPOCH + 1, p1(999))]),),
        later=(state(leader=2, isr=[2]),),
    ),
    "kafka-17754": Case(
        KRAFT,
        [
            stored_state(Status.ONGOING),
            logged("application", Happening.END_ABANDONED),
            stored_state(Status.PREPARE_COMMIT, 1),
            logged("application", Happening.STATE_INVALID),
            PROGRAM_DIES,
        ],
        **OF_PROGRAM,
    ),
    "kafka-19446": Case(
        KRAFT,
        [
            coordinator(2),
            stored_state(Status.PREPARE_COMMIT),
            logged("b2", Happening.MARKERS_ABANDONED),
            stored_state(Status.ONGOING, 1),
            appended(0),
            appended(1, "commit"),
        ],
        **WRONG_MARKER,
    ),
    "deleted-topic-settings": Case(
        KRAFT,
        [
            facts.ConfigChanged("u", "retention.ms", "5"),
            facts.TopicDeleted("u"),
            looks.FaultStruck("crash", ["b2"]),
            snapshots.SnapshotCompared("b2", END),
        ],
        snapshots.NAME,
        "b2",
        code="extra setting",
        content="the setting retention.ms of the topic u",
        later=(snapshots.SnapshotCompared("b2", END + 1),),
    ),
    "kafka-20247": Case(
        ZOOKEEPER,  # for its release
        [error("c3", "RegistrationResponseHandler: channel manager timed out before sending the request.")],
        "registrations-current",
        "c3",
        code="controller",
        cure=(looks.ProcessStarted("c3"),),
    ),
    "kafka-12315": Case(
        ZOOKEEPER,
        [
            error("b1", "Controller moved to another broker when moving some replicas"),
            error("b1", exception="Controller to broker state change requests batch is not empty"),
        ],
        "isr-recovers",
        "b2",
        "t-0",
        untainted="zk",
        cure=(facts.BecameFollower("b2", "t-0", zk_state().leader_epoch),),
    ),
}
