"""Recognises Kafka's documented bugs by their causes. Only a search asks; a test still fails.

A name is that of a report in docs/bugs, of a gap in `fencepost describe fidelity`, or of a ticket of Kafka.

A signature requires the steps that lead to Kafka's flawed decision, on the node and the record of the breach. Each has
a planted defect with the same symptom, which it must not hide (tests/jvm/known_bugs_test.py).
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Protocol

from fencepost_player.facts import Fact
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.outcomes import OF_APPLICATION
from fencepost_player.invariants.stored import Stored
from fencepost_player.search import controller_bugs, quorum_bugs, replication_bugs, zookeeper_bugs


class Signature(Protocol):
    def note(self, fact: Fact) -> None:
        """`Stored` has all facts of the look already."""

    def explains(self, invariant: str, breach: Breach, /) -> bool:
        """The breach belongs to the latest look."""


SIGNATURES: Mapping[str, Callable[[Stored], Signature]] = {
    "skipped-epoch": replication_bugs.SkippedEpoch,
    "eligible-replica": replication_bugs.EligibleReplica,
    "raised-min-isr": replication_bugs.RaisedMinIsr,
    "refused-isr-change": replication_bugs.RefusedIsrChange,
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
    "zk-vanished-registration": zookeeper_bugs.VanishedRegistration,
    "gap-late-registration": controller_bugs.LateRegistration,
    "gap-new-disk": controller_bugs.NewDisk,
    "gap-given-up-leader": zookeeper_bugs.GivenUpLeader,
    "gap-late-metadata": zookeeper_bugs.LateMetadata,
    "gap-pending-isr-change": zookeeper_bugs.PendingIsrChange,
    "gap-reassignment": zookeeper_bugs.EarlyTargetReplicas,
    "gap-removed-but-admitted": zookeeper_bugs.RemovedButAdmitted,
    "gap-revived-replica": zookeeper_bugs.RevivedReplica,
    "gap-vacancy-missed": zookeeper_bugs.MissedVacancy,
    "kafka-12315": zookeeper_bugs.KeptRequestBatch,
}


class KnownBugs:
    def __init__(self, stored: Stored) -> None:
        self._signatures = {name: make(stored) for name, make in SIGNATURES.items()}

    def note(self, facts: list[Fact]) -> None:
        for signature in self._signatures.values():
            for fact in facts:
                signature.note(fact)

    def cause_of(self, invariant: str, breach: Breach) -> str | None:
        if invariant == OF_APPLICATION:  # its cause is in code that the signatures know nothing about
            return None
        return next((name for name, each in self._signatures.items() if each.explains(invariant, breach)), None)
