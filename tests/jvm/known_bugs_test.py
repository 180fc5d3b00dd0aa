"""A search counts each documented bug as known, but finds a nearby defect.

Each defect in the bytecode breaks the bug's invariant, in a variant of the bug's scenario."""

import json
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from typing import NamedTuple

import pytest
from kafka_edits import CONTROLLER, KRAFT_DEFECTS, MARKS_ALL_COMMITTED, NEVER_ADMITS, RAFT, write_classes
from on_kafka import PLACE, first_play

from assertions import has, same
from fencepost_player.search.known_bugs import SIGNATURES
from place import source

IGNORES_MINIMUM = "kafka.cluster.Partition effectiveMinIsr return 1"
FORGETS_BATCHES = "org.apache.kafka.storage.internals.log.ProducerStateEntry findDuplicateBatch return empty"
KEEPS_DEAD_LEADER = f"{RAFT}.FollowerState hasFetchTimeoutExpired return 0"
CLOSED = "java.nio.channels.ClosedChannelException"
KEEPS_REMOVED_REPLICA = "kafka.controller.KafkaController stopRemovedReplicasOfReassignedPartition return void"
FORGETS_COMMITS = (
    "org.apache.kafka.common.message.OffsetFetchResponseData$OffsetFetchResponsePartitions committedOffset return 0"
)
GAPS, KNOWN = "tests/random/gaps", "tests/jvm/scenarios/known"


class Nearby(NamedTuple):
    defect: str
    invariant: str
    faults: list  # a number is a fault of the bug's scenario
    options: tuple = ()
    scenario: str = ""  # default: the bug's test in the suite
    # How many of the scenario's faults show the bug; a later one would cure it. With 0, no short scenario shows the
    # bug, and tests/player/signatures_test.py gives the signature its facts.
    faults_of_bug: int = 99


NEARBY = {
    "skipped-epoch": Nearby("kafka.cluster.Partition truncateTo parameter 0 0", "isr-complete", [*range(8)]),
    "eligible-replica": Nearby(
        IGNORES_MINIMUM,
        "eligible-replicas-complete",
        [{"at": "0s", "reassign": "t-0", "to": [4, 2]}, "stop b2 at 3s"],
    ),
    "raised-min-isr": Nearby(IGNORES_MINIMUM, "eligible-replicas-complete", [0, 2, 3, 6]),
    "refused-isr-change": Nearby(
        KRAFT_DEFECTS["joins-isr-at-once"],
        "isr-complete",
        [*range(7), {"at": "12s", "slow_disk": "b2", "by": "300ms", "for": "4s"}],
        ("--set=replica.fetch.max.bytes=1", "--set=batch.size=0"),
    ),
    "forgotten-expansion": Nearby(
        KRAFT_DEFECTS["joins-isr-at-once"],
        "isr-complete",
        [1, {"at": "9s", "slow_disk": "b2", "by": "300ms", "for": "4s"}, "resume b2 at 10s"],
        ("--set=replica.fetch.max.bytes=1", "--set=batch.size=0"),
        scenario=f"{KNOWN}/forgotten-expansion.json",
        faults_of_bug=0,  # the signature needs a second request of the leader, which this scenario lacks
    ),
    "removed-leader": Nearby(
        KEEPS_DEAD_LEADER,
        "quorum-led",
        [{"at": "6s", "isolate": "c1", "for": "10s"}, 2, "crash c1 at 9s"],
    ),
    "added-voter": Nearby(KEEPS_DEAD_LEADER, "quorum-led", [1, 2]),
    "producer-snapshot": Nearby(
        FORGETS_BATCHES,
        "no-duplicate",
        ["stop b1 at 0.5s for 1s", {"at": "20s", "cut": [["b1"], ["p1"]], "one_way": True, "for": "35s"}],
        ("--rate=5/s",),
    ),
    "expired-batch": Nearby(FORGETS_BATCHES, "no-duplicate", [0], ("--set=delivery.timeout.ms=60000",)),
    "unlisted-leader": Nearby(f"{RAFT}.QuorumState initialize call isEmpty 1", "no-fatal-fault", [2]),
    "closed-metadata-log": Nearby(
        f"org.apache.kafka.metadata.PartitionRegistration merge throw {CLOSED}",
        "no-fatal-fault",
        [0, 1],
    ),
    "missed-voter-change": Nearby(KRAFT_DEFECTS["no-check-quorum"], "timeouts-kept", [0]),
    "leader-outside-voters": Nearby(
        f"{RAFT}.LeaderState requestResign return void", "fencing-follows-life", [1, 2, "pause b1 at 30s for 10ms"]
    ),
    "removed-voter-answers": Nearby(
        f"{RAFT}.VoterSet removeVoter throw java.lang.IllegalArgumentException", "no-fatal-fault", [0, 1]
    ),
    "zk-vanished-registration": Nearby(
        "kafka.zk.KafkaZkClient$CheckedEphemeral getAfterNodeExists throw java.lang.NullPointerException",
        "no-fatal-fault",
        [0],
    ),
    "gap-late-registration": Nearby(
        f"{CONTROLLER}.BrokerHeartbeatManager findOneStaleBroker return empty",
        "fencing-follows-life",
        ["pause b1 at 2s"],
        scenario=f"{GAPS}/new-disk-wide.json",
        faults_of_bug=0,
    ),
    "gap-restart-keeps-leadership": Nearby(
        f"{CONTROLLER}.ReplicationControlManager generateLeaderAndIsrUpdates return void",
        "inactive-brokers-lead-nothing",
        ["crash b1 at 1s for 12s"],
        scenario=f"{GAPS}/new-disk-wide.json",
        faults_of_bug=0,
    ),
    "unreported-directory": Nearby(
        f"{CONTROLLER}.ReplicationControlManager$LeaderAcceptor test return 0",
        "partition-led",
        [{"at": "1s", "reassign": "t-0", "to": [2, 1]}, 1, "crash b2 at 55s for 12s"],
    ),
    "replica-after-snapshot": Nearby(
        "org.apache.kafka.image.TopicsDelta localChanges rename addAll containsAll",
        "only-assigned-replicas",
        [{"at": "3s", "cut": [["b1"], ["c1"]], "for": "60s"}, {"at": "1s", "reassign": "t-0", "to": [2]}],
    ),
    "gap-new-disk": Nearby(
        f"{CONTROLLER}.ReplicationControlManager$LeaderAcceptor test return 0",
        "partition-led",
        [0, 2],
        scenario=f"{GAPS}/new-disk-wide.json",
        faults_of_bug=3,
    ),
    "gap-given-up-leader": Nearby(
        "kafka.controller.KafkaController moveReassignedPartitionLeaderIfRequired return void",
        "partition-led",
        [1],
        scenario=f"{GAPS}/given-up-leader-wide.json",
    ),
    "gap-late-metadata": Nearby(
        "kafka.controller.ControllerContext removeLiveBrokers return void",
        "metadata-arrives",
        [0, "crash b4 at 5s"],
        ("--set=request.timeout.ms=30000",),
        scenario=f"{KNOWN}/late-metadata.json",
    ),
    "gap-pending-isr-change": Nearby(
        NEVER_ADMITS,
        "isr-recovers",
        [1],
        scenario=f"{KNOWN}/late-metadata.json",
        faults_of_bug=0,
    ),
    "gap-reassignment": Nearby(
        KEEPS_REMOVED_REPLICA,
        "isr-complete",
        [{"at": "3s", "reassign": "t-0", "to": [2, 3]}],
        scenario=f"{GAPS}/removed-but-admitted-wide.json",
        faults_of_bug=0,
    ),
    "gap-removed-but-admitted": Nearby(
        KEEPS_REMOVED_REPLICA,
        "partition-led",
        [{"at": "12s", "reassign": "t-0", "to": [2]}, "crash b2 at 12.3s"],
        scenario=f"{GAPS}/removed-but-admitted-wide.json",
    ),
    "gap-revived-replica": Nearby(
        KEEPS_REMOVED_REPLICA,
        "only-assigned-replicas",
        [1],
        scenario=f"{GAPS}/revived-replica-wide.json",
    ),
    "gap-vacancy-missed": Nearby(
        "kafka.controller.KafkaController processReelect return void",
        "one-controller",
        [{"at": "3s", "move_controller": True}],
        scenario=f"{GAPS}/vacancy-missed-wide.json",
        faults_of_bug=2,
    ),
    "kafka-12315": Nearby(NEVER_ADMITS, "isr-recovers", [0, 3, 4], scenario=f"{KNOWN}/kafka-12315.json"),
    "skipped-marker": Nearby(
        "kafka.coordinator.transaction.TransactionMarkerChannelManager $anonfun$addTxnMarkersToBrokerQueue$1 "
        "call getPartitionLeaderEndpoint empty",
        "markers-match-decision",
        ["pause b2 at 2s for 2s"],
    ),
    "deposed-coordinator": Nearby(
        "org.apache.kafka.storage.internals.log.UnifiedLog hasOngoingTransaction return 1",
        "clients-survive",
        [0],
        scenario=f"{KNOWN}/deposed-coordinator.json",
    ),
    "first-rebalance": Nearby(
        "org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup fromClassicGroup "
        "throw java.util.NoSuchElementException",
        "no-programming-error",
        [],
        scenario=f"{KNOWN}/first-rebalance.json",
    ),
    "expired-member": Nearby(
        "org.apache.kafka.coordinator.group.GroupMetadataManager throwIfConsumerGroupMemberEpochIsInvalid "
        "throw java.lang.UnsupportedOperationException",
        "clients-survive",
        [],
        scenario=f"{KNOWN}/expired-member.json",
    ),
    "stale-offset-fetch": Nearby(
        FORGETS_COMMITS, "copied-once", ["stop b1 at 5s for 5s"], scenario=f"{KNOWN}/stale-offset-fetch.json"
    ),
    "dropped-pending-commit": Nearby(
        FORGETS_COMMITS,
        "copied-once",
        [{"at": "7.9s", "hang_disk": "b2", "for": "4.3s"}],
        scenario=f"{KNOWN}/dropped-pending-commit.json",
    ),
    "interrupted-move": Nearby(
        "kafka.server.ReplicaAlterLogDirsThread processPartitionData throw java.lang.NullPointerException",
        "no-programming-error",
        [0, 1],
        scenario="tests/jvm/scenarios/directories/long-move.json",
        faults_of_bug=0,
    ),
    "directory-fails-in-start": Nearby(
        "org.apache.kafka.storage.internals.log.LogDirFailureChannel maybeAddOfflineLogDir throw java.lang.Error",
        "no-fatal-fault",
        [0, {"at": "3s", "fail_directory": "b1", "directory": 2, "for": "8s"}],
        scenario=f"{KNOWN}/directory-fails-in-start.json",
    ),
    "kafka-15608": Nearby(NEVER_ADMITS, "isr-recovers", [0], scenario=f"{KNOWN}/kafka-15608.json"),
    "kafka-17754": Nearby(
        "org.apache.kafka.common.requests.EndTxnRequest result call committed 1",
        "transactions-atomic",
        [{"at": "1s", "delay": [["p1"], ["b1"]], "one_way": True, "by": "3s", "for": "1s"}],
        scenario=f"{KNOWN}/kafka-17754.json",
    ),
    "deleted-topic-settings": Nearby(
        "org.apache.kafka.image.ConfigurationsImage write return void",
        "snapshots-match-log",
        [0, 2],
        scenario=f"{KNOWN}/deleted-topic-settings.json",
    ),
    "kafka-20247": Nearby(
        "kafka.server.ControllerRegistrationManager sendControllerRegistration return void",
        "registrations-current",
        [0],
        scenario=f"{KNOWN}/kafka-20247.json",
    ),
    "kafka-19446": Nearby(MARKS_ALL_COMMITTED, "markers-match-decision", [], scenario=f"{KNOWN}/kafka-19446.json"),
}


@cache
def classes_with(version, defect):
    return write_classes(version, defect, PLACE.path(f"defect-{classes_with.cache_info().currsize}"))


@pytest.mark.parametrize("bug", SIGNATURES)
def test_signature(bug):
    """The signature of a bug hides no nearby defect"""
    row = NEARBY[bug]
    scenario = json.loads(source(row.scenario or f"scenarios/kafka/bug-{bug}.json"))

    def file_with(faults, name):
        return PLACE.path(PLACE.write(f"{name}-{bug}.json", json.dumps({**scenario, "faults": faults, "expect": []})))

    faults = [scenario["faults"][each] if isinstance(each, int) else each for each in row.faults]
    classes = classes_with(scenario["cluster"]["version"], row.defect)
    searches = [[file_with(faults, "near"), "--classpath", classes, *row.options]]
    searches += [[file_with(scenario["faults"][: row.faults_of_bug], "bug")]] if row.faults_of_bug else []
    with ThreadPoolExecutor(2) as pool:
        nearby, *released = pool.map(first_play, searches)
    for record in released:
        same((record["known"], record["findings"]), ([{"cause": bug, "runs": 1}], []))
    has([name for finding in nearby["findings"] for name in finding["broken"]], row.invariant)
