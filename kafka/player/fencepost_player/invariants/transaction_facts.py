"""The facts about the transaction coordinators."""

from dataclasses import dataclass
from enum import StrEnum

from fencepost_player.facts import NodeFact
from fencepost_player.kafka_files.transaction_log import Status


@dataclass(frozen=True)
class TransactionStored(NodeFact):
    """A replica has stored a state of a transactional.id, which may never be committed. The same look has the
    LogChanged with that record. TransactionState explains the members from `transactional_id` on."""

    kind = "transaction_stored"
    log: str
    leader_epoch: int
    log_offset: int
    transactional_id: str
    status: Status
    producer_id: int = -1
    producer_epoch: int = -1
    timeout_ms: int = -1
    partitions: tuple[str, ...] = ()
    start_ms: int = -1
    version: int = 0

    @property
    def place(self) -> tuple[int, int]:
        """Orders the records of a log, even those that a new leader has replaced."""
        return self.leader_epoch, self.log_offset


class Happening(StrEnum):
    MARKER_SKIPPED = "marker skipped"  # the coordinator takes the partition for a deleted one
    MARKERS_ABANDONED = "markers abandoned"  # the coordinator gives up a request that may still arrive
    END_ABANDONED = "end abandoned"  # the producer does so with an EndTxn request
    END_REFUSED = "end refused"  # a broker answers EndTxn with INVALID_TXN_STATE
    STATE_INVALID = "state invalid"  # the producer has got that error


@dataclass(frozen=True)
class TransactionClue(NodeFact):
    """The host has logged a step of a documented bug."""

    kind = "transaction_clue"
    name: Happening
    transactional_id: str = ""
    partition: str = ""
