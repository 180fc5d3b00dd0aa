"""The facts of the scenario's transactional producers and copiers."""

from dataclasses import dataclass, field

from fencepost_player.facts import NodeFact
from fencepost_player.kafka_files.stored_records import COPY

# An error has made the client abort a failed transaction. If that error came from the commit, the outcome is in doubt.
COMMITTED, ABORTED, FAILED = "committed", "aborted", "failed"


@dataclass(frozen=True)
class TransactionBegan(NodeFact):
    """The transaction will have the client's values from `first` to `last`."""

    kind = "transaction_began"
    first: int
    last: int
    # Of a copier, for each value: the number of the input's partition, and its offset.
    inputs: list[tuple[int, int]] = field(default_factory=list)


class CommitCalled(NodeFact):
    """Every record of the transaction is acknowledged."""

    kind = "commit_called"


@dataclass(frozen=True)
class TransactionEnded(NodeFact):
    kind = "transaction_ended"
    outcome: str


@dataclass(frozen=True)
class ProducerDiscarded(NodeFact):
    """A fatal error has ended the client's KafkaProducer, and any open transaction. The client makes a new one."""

    kind = "producer_discarded"
    exception: str  # the simple name of the root cause's class
    message: str


class Retired(NodeFact):
    """The producer has given way to a successor with its transactional.id."""

    kind = "retired"


class Rewound(NodeFact):
    """The copier has returned to its group's commits, after a transaction without a confirmed commit."""

    kind = "rewound"


@dataclass(frozen=True)
class CopyAcknowledged(NodeFact):
    kind = "copy_acknowledged"
    partition: str
    content: str
    offset: int


def copy_of(copier: str, value: int | str) -> str:
    """The content of a copier's record."""
    return f"{COPY}{copier}:{value}"
