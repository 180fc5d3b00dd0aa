"""Defects and a fix for Kafka's own classes. bytecode/EditMethod.java applies each to a copy of a released class."""

import os
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1] / "kafka/player"))

from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes  # noqa: E402
from fencepost_player.releases.distribution import asm_jars, from_maven  # noqa: E402

RAFT, CONTROLLER = "org.apache.kafka.raft", "org.apache.kafka.controller"
# These twelve were written down before the suite.
KRAFT_DEFECTS = {
    "votes-for-shorter-log": f"{RAFT}.QuorumState canGrantVote parameter 1 1",
    "votes-twice": f"{RAFT}.QuorumState unattachedOrProspectiveCanGrantVote parameter 1 empty",
    "minority-elects": f"{RAFT}.internals.EpochElection majoritySize return 1",
    "election-state-not-read": f"{RAFT}.FileQuorumStateStore readElectionState return empty",
    "no-check-quorum": f"{RAFT}.LeaderState timeUntilCheckQuorumExpires return 1000",
    "election-outside-isr": f"{CONTROLLER}.PartitionChangeBuilder isValidNewLeader call contains 1",
    "lagging-follower-stays": "kafka.cluster.Partition isFollowerOutOfSync return 0",
    "joins-isr-at-once": "kafka.cluster.Partition isFollowerInSync return 1",
    "never-truncates": "kafka.cluster.Partition truncateTo return void",
}
ZOOKEEPER_DEFECTS = {
    "controller-writes-unguarded": (
        "kafka.zk.KafkaZkClient$ kafka$zk$KafkaZkClient$$wrapRequestWithControllerEpochCheck parameter 1 -1"
    ),
    "always-unclean": (
        "kafka.controller.PartitionLeaderElectionAlgorithms$ offlinePartitionLeaderElection parameter 3 1"
    ),
    "election-keeps-leader-epoch": "kafka.api.LeaderAndIsr newLeaderAndIsrWithBrokerEpoch one 0",
}
# Each of these needs one part of the runtime or of the checks.
VOTES_NOT_SYNCED = f"{RAFT}.FileQuorumStateStore writeElectionStateToFile skip sync"
LAG_BY_WRONG_CLOCK = "kafka.cluster.Partition getOutOfSyncReplicas rename milliseconds hiResClockMs"
DEAD_BROKERS_REPORTED = "kafka.server.KafkaApis handleTopicMetadataRequest rename getAliveBrokerNodes getBrokerNodes"
COMMITS_ALONE = "kafka.cluster.Partition $anonfun$maybeIncrementLeaderHW$2 return void"
NEVER_ADMITS = "kafka.cluster.Partition isFollowerInSync return 0"
MARKS_ALL_COMMITTED = "org.apache.kafka.common.requests.WriteTxnMarkersRequest markers call transactionResult 1"
NEVER_TIMES_OUT = "kafka.coordinator.transaction.TransactionCoordinator abortTimedOutTransactions return void"
IGNORES_SETTINGS = "kafka.log.LogManager updateTopicConfig return void"  # of Kafka 3.9
# These two defects of Kafka 4.4 show only in an upgrade.
FETCHES_TOO_NEW = "org.apache.kafka.server.common.MetadataVersion fetchRequestVersion return 18"
REFUSES_FEATURES = f"{CONTROLLER}.FeatureControlManager updateFeatures throw java.lang.UnsupportedOperationException"
# The leader of Kafka 4.4 forgets its followers' log end offsets in every new epoch, as if `isNewLeader` were true.
SKIPPED_EPOCH_FIX = "org.apache.kafka.server.replica.Replica resetReplicaState parameter 2 1"


def java_with_asm(version: str, *before: str) -> list[str]:
    """The beginning of a command that runs a source file of bytecode/ with the jars of that Kafka release."""
    class_path = os.pathsep.join([*before, *map(str, asm_jars()), f"{from_maven(version).jars[0].parent}/*"])
    return [find_jdk(installed_homes()).tool("java"), "-cp", class_path]


def write_classes(version: str, edit: str, folder: str) -> str:
    """A later edit reads the class that an earlier one has written into the folder."""
    java = java_with_asm(version, folder)
    subprocess.run([*java, HERE / "bytecode/EditMethod.java", folder, *edit.split()], check=True)
    return folder
