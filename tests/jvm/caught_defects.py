"""The defects in Kafka's bytecode that a scenario catches, each with that scenario and its broken invariants."""

import json
from pathlib import Path
from typing import Any, NamedTuple

import kafka_edits as edits
from kafka_edits import CONTROLLER, KRAFT_DEFECTS, ZOOKEEPER_DEFECTS

ROOT = Path(__file__).resolve().parents[2]
LOG, GROUP, PARTITION = "org.apache.kafka.storage.internals.log", "kafka.coordinator.group", "kafka.cluster.Partition"
COPIER, OWN = "tests/player/inspected/copier-copies", "tests/jvm/scenarios"


class Caught(NamedTuple):
    scenario: str  # a name in scenarios/kafka, or a path from the top; without ".json"
    invariants: str  # at least one of these breaks
    edits: tuple[str, ...]

    @property
    def file(self) -> Path:
        return (ROOT if "/" in self.scenario else ROOT / "scenarios/kafka") / f"{self.scenario}.json"

    def read(self) -> Any:
        return json.loads(self.file.read_text())

    def write_classes(self, folder: str) -> str:
        """An upgrade has the defect in its target."""
        scenario = self.read()
        targets = (each["to"] for each in scenario.get("faults", []) if "upgrade" in each)
        release = next(targets, scenario["cluster"]["version"])
        for edit in self.edits:
            edits.write_classes(release, edit, folder)
        return folder


def row(scenario: str, invariants: str, *chosen: str) -> Caught:
    return Caught(scenario, invariants, chosen)


_OF_SUITE = {
    "votes-for-shorter-log": ("stale-voter-runs", "quorum-leader-complete vote-needs-current-log"),
    "votes-twice": ("votes-split", "one-vote-per-epoch"),
    "minority-elects": ("stale-voter-runs", "quorum-leader-complete one-quorum-leader-per-epoch vote-on-disk"),
    "election-state-not-read": ("controllers-lose-power", "vote-on-disk"),
    "no-check-quorum": ("isolated-controller-resigns", "timeouts-kept"),
    "election-outside-isr": ("stale-replica-does-not-lead", "clean-election leader-in-isr"),
    "lagging-follower-stays": ("lagging-follower-waits", "timeouts-kept"),
    "joins-isr-at-once": ("lagging-follower-waits", "isr-complete"),
    "never-truncates": ("old-leader-truncates", "isr-recovers log-matching isr-complete"),
    "controller-writes-unguarded": ("zk-deposed-controller-is-fenced", "zombie-controller-writes-nothing"),
    "always-unclean": ("zk-stale-replica-does-not-lead", "clean-election"),
    "election-keeps-leader-epoch": ("zk-leader-fails-over", "one-leader-per-epoch stored-epochs-grow"),
}
CAUGHT = {
    **{name: row(*_OF_SUITE[name], edit) for name, edit in (KRAFT_DEFECTS | ZOOKEEPER_DEFECTS).items()},
    "votes-not-synced": row(f"{OWN}/verdicts/controller-loses-power", "nothing-impossible", edits.VOTES_NOT_SYNCED),
    "dead-brokers-reported": row(f"{OWN}/verdicts/lower-min-isr", "metadata-arrives", edits.DEAD_BROKERS_REPORTED),
    "lag-by-wrong-clock": row("lagging-follower-waits", "timeouts-kept", edits.LAG_BY_WRONG_CLOCK),
    "commits-alone": row("lagging-follower-waits", "isr-complete acks-all-earned", edits.COMMITS_ALONE),
    "never-admits": row("brokers-restart-in-turn", "isr-recovers", edits.NEVER_ADMITS),
    "keeps-old-retention": row(f"{OWN}/verdicts/raised-settings", "log-start-has-cause", edits.IGNORES_SETTINGS),
    "keeps-old-minimum": row(f"{OWN}/verdicts/raised-settings", "acks-all-earned", edits.IGNORES_SETTINGS),
    "ignores-sequences": row(
        f"{OWN}/promises/late-duplicate", "no-duplicate", f"{LOG}.ProducerAppendInfo checkSequence return void"
    ),
    "accepts-any-commit": row(
        f"{OWN}/verdicts/removed-member-commits",
        "stale-commit-refused",
        f"{GROUP}.GroupCoordinator validateOffsetCommit return empty",
    ),
    "loads-no-commit": row(
        f"{OWN}/verdicts/removed-member-commits",
        "resumes-at-commit",
        f"{GROUP}.GroupMetadata initializeOffsets return void",
    ),
    "marks-all-committed": row(f"{OWN}/markers/producer-dies", "markers-match-decision", edits.MARKS_ALL_COMMITTED),
    "never-times-out": row(f"{OWN}/markers/producer-dies", "transactions-end", edits.NEVER_TIMES_OUT),
    "reads-aborted": row(
        COPIER,
        "only-committed-transactions-read",
        "org.apache.kafka.clients.consumer.internals.CompletedFetch isBatchAborted return 0",
    ),
    "serves-open": row(
        COPIER, "only-committed-transactions-read", f"{LOG}.ProducerStateManager firstUnstableOffset return empty"
    ),
    "abort-commits": row(
        COPIER, "transactions-atomic", "org.apache.kafka.common.message.EndTxnRequestData committed return 1"
    ),
    "offsets-left-out": row(
        COPIER, "copied-once", "org.apache.kafka.clients.producer.KafkaProducer sendOffsetsToTransaction return void"
    ),
    "keeps-aborted-value": row(
        f"{OWN}/storage/compacted-transactions",
        "compaction-keeps-latest",
        f"{LOG}.Cleaner buildOffsetMapForSegment call onBatchRead 0",
    ),
    "keeps-old-values": row(
        "compaction-outlives-power-loss", "deleted-keys-stay-deleted", f"{LOG}.Cleaner shouldRetainRecord call get -1"
    ),
    "drops-tombstones-early": row(
        "compaction-outlives-power-loss",
        "deleted-keys-stay-deleted",
        f"{LOG}.Cleaner shouldRetainRecord parameter 5 {2**62}",
    ),
    "confirms-deletion-early": row(
        "deletions-take-effect",
        "requests-take-effect",
        "kafka.server.ReplicaManager delayedDeleteRecordsRequired return 0",
    ),
    "deletes-no-topic": row(
        "deletions-take-effect",
        "requests-take-effect",
        f"{CONTROLLER}.ReplicationControlManager deleteTopic return void",
    ),
    "ignores-failed-directory": row(
        "directory-fails",
        "failed-directory-leads-nothing",
        f"{CONTROLLER}.ReplicationControlManager handleDirectoriesOffline return void",
    ),
    "hides-failed-directory": row(
        "zk-directory-fills-up",
        "failed-directory-leads-nothing",
        "kafka.zk.KafkaZkClient propagateLogDirEvent return void",
    ),
    "halts-needlessly": row(
        "directory-fails", "nothing-impossible", f"{LOG}.LogManager handleLogDirFailure call isEmpty 1"
    ),
    "never-promotes": row(
        f"{OWN}/directories/long-move",
        "replica-moves-complete",
        f"{PARTITION} maybeReplaceCurrentWithFutureReplica return 0",
    ),
    "promotes-early": row(
        f"{OWN}/directories/long-move",
        "acked-record-not-lost",
        f"{PARTITION} runCallbackIfFutureReplicaCaughtUp call contains 1",
        f"{PARTITION} $anonfun$runCallbackIfFutureReplicaCaughtUp$3 return 1",
    ),
    "fetches-too-new": row(f"{OWN}/verdicts/upgrade", "isr-recovers", edits.FETCHES_TOO_NEW),
    "refuses-features": row(f"{OWN}/verdicts/upgrade", "upgrade-completes", edits.REFUSES_FEATURES),
}
