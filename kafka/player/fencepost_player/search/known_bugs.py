"""Recognises Kafka's documented bugs by their causes. Only a search asks; a test still fails.

A name is that of a bug in docs/evidence/kafka-bugs.md, of a gap in `fencepost describe fidelity`, or of a ticket.

A signature requires the steps that lead to Kafka's flawed decision. It explains only its declared invariants, and only
where and while those steps have left a taint (signature.py). It must hide neither an unrelated breach
(tests/player/signatures_test.py) nor a planted defect with the same symptom (tests/jvm/known_bugs_test.py).
"""

import math
from collections.abc import Mapping

from fencepost_player.facts import Fact
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.looks import RecoveryEnded
from fencepost_player.invariants.stored import Stored
from fencepost_player.search import (
    controller_bugs,
    group_bugs,
    quorum_bugs,
    replication_bugs,
    storage_bugs,
    transaction_bugs,
    zookeeper_bugs,
)
from fencepost_player.search.signature import Signature, Taint

SIGNATURES: Mapping[str, type[Signature]] = {
    "skipped-epoch": replication_bugs.SkippedEpoch,
    "eligible-replica": replication_bugs.EligibleReplica,
    "raised-min-isr": replication_bugs.RaisedMinIsr,
    "refused-isr-change": replication_bugs.RefusedIsrChange,
    "forgotten-expansion": replication_bugs.ForgottenExpansion,
    "removed-leader": quorum_bugs.RemovedLeader,
    "added-voter": quorum_bugs.AddedVoter,
    "producer-snapshot": replication_bugs.ProducerSnapshot,
    "expired-batch": replication_bugs.ExpiredBatch,
    "removed-voter-answers": quorum_bugs.RemovedVoterAnswers,
    "unlisted-leader": quorum_bugs.UnlistedLeader,
    "missed-voter-change": quorum_bugs.MissedVoterChange,
    "leader-outside-voters": quorum_bugs.LeaderOutsideVoters,
    "closed-metadata-log": quorum_bugs.ClosedMetadataLog,
    "unreported-directory": controller_bugs.UnreportedDirectory,
    "replica-after-snapshot": controller_bugs.ReplicaAfterSnapshot,
    "deleted-topic-settings": controller_bugs.DeletedTopicSettings,
    "skipped-marker": transaction_bugs.SkippedMarker,
    "deposed-coordinator": transaction_bugs.DeposedCoordinator,
    "first-rebalance": group_bugs.FirstRebalance,
    "expired-member": group_bugs.ExpiredMember,
    "interrupted-move": storage_bugs.InterruptedMove,
    "directory-fails-in-start": storage_bugs.DirectoryFailsInStart,
    "stale-offset-fetch": group_bugs.StaleOffsetFetch,
    "dropped-pending-commit": group_bugs.DroppedPendingCommit,
    "zk-vanished-registration": zookeeper_bugs.VanishedRegistration,
    "gap-late-registration": controller_bugs.LateRegistration,
    "gap-new-disk": controller_bugs.NewDisk,
    "gap-restart-keeps-leadership": controller_bugs.RestartKeepsLeadership,
    "gap-given-up-leader": zookeeper_bugs.GivenUpLeader,
    "gap-late-metadata": zookeeper_bugs.LateMetadata,
    "gap-pending-isr-change": zookeeper_bugs.PendingIsrChange,
    "gap-reassignment": zookeeper_bugs.EarlyTargetReplicas,
    "gap-removed-but-admitted": zookeeper_bugs.RemovedButAdmitted,
    "gap-revived-replica": zookeeper_bugs.RevivedReplica,
    "gap-vacancy-missed": zookeeper_bugs.MissedVacancy,
    "kafka-12315": zookeeper_bugs.KeptRequestBatch,
    "kafka-15608": storage_bugs.ForgottenEpochs,
    "kafka-17754": transaction_bugs.LateEndTxn,
    "kafka-19446": transaction_bugs.LateMarker,
    "kafka-20247": controller_bugs.AbandonedRegistration,
}


class KnownBugs:
    def __init__(self, stored: Stored) -> None:
        self._signatures = {name: make(stored) for name, make in SIGNATURES.items()}
        self._has_recovered = False  # in the latest look, whose own breaches are still from before the recovery

    def note(self, facts: list[Fact]) -> None:
        """Takes the facts of one look."""
        for signature in self._signatures.values():
            if self._has_recovered:
                signature.taints.clear()
            for fact in facts:
                signature.note(fact)
        self._has_recovered = any(isinstance(each, RecoveryEnded) and not each.overdue for each in facts)

    def cause_of(self, invariant: str, breach: Breach) -> str | None:
        """The breach belongs to the latest look."""
        return next((name for name, each in self._signatures.items() if _explains(each, invariant, breach)), None)


def _explains(signature: Signature, invariant: str, breach: Breach) -> bool:
    is_declared = invariant in signature.invariants and (not signature.codes or breach.code in signature.codes)
    since = signature.taints.get(Taint(invariant, breach.node, breach.partition), math.inf)
    return is_declared and since <= breach.t and signature.confirms(invariant, breach)
