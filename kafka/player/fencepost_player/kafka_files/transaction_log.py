"""Says where Kafka stores the state of a transactional.id, and reads those records."""

from enum import StrEnum
from typing import NamedTuple

from fencepost_player.kafka_files.binary import Reader
from fencepost_player.kafka_files.offsets_topic import partition_of_key
from fencepost_player.kafka_files.record_batches import Record
from fencepost_player.script import TRANSACTIONS_TOPIC, Script

_KEY_VERSION, _FIRST_FLEXIBLE = 0, 1
_VERSION_TAG = 2  # ClientTransactionVersion


class Status(StrEnum):
    """In the order of Kafka's numbers."""

    EMPTY = "Empty"
    ONGOING = "Ongoing"
    PREPARE_COMMIT = "PrepareCommit"
    PREPARE_ABORT = "PrepareAbort"
    COMPLETE_COMMIT = "CompleteCommit"
    COMPLETE_ABORT = "CompleteAbort"
    DEAD = "Dead"  # a tombstone
    PREPARE_EPOCH_FENCE = "PrepareEpochFence"


class TransactionState(NamedTuple):
    """Kafka's TransactionLogValue, which replaces the id's earlier state. -1: the state has no such member."""

    transactional_id: str
    status: Status
    producer_id: int = -1
    producer_epoch: int = -1
    timeout_ms: int = -1
    partitions: tuple[str, ...] = ()
    start_ms: int = -1  # of the transaction, in wall-clock time; all its states repeat it
    version: int = 0  # the client's transaction version, which only a decision has to name


def is_transaction_log(log: str) -> bool:
    return log.rpartition("-")[0] == TRANSACTIONS_TOPIC


def count_of_transaction_logs(script: Script) -> int:
    listed = (len(topic.assignment) for topic in script.topics if topic.name == TRANSACTIONS_TOPIC)
    brokers = (each for each in script.servers if each.is_broker)
    return next(listed, max(int(each.config.get("transaction.state.log.num.partitions", 50)) for each in brokers))


def partition_of_transactions(script: Script, transactional_id: str) -> str:
    return partition_of_key(TRANSACTIONS_TOPIC, count_of_transaction_logs(script), transactional_id)


def state_in(record: Record) -> TransactionState | None:
    """None: the key has an unknown version, and a coordinator would skip the record too."""
    key, value = Reader(record.key), Reader(record.value)
    if key.integer(2) != _KEY_VERSION:
        return None
    name = key.sized(2).decode()
    if not record.value:
        return TransactionState(name, Status.DEAD)
    is_flexible = value.integer(2) >= _FIRST_FLEXIBLE
    producer_id, epoch, timeout_ms, status = (value.integer(size) for size in (8, 2, 4, 1))
    partitions = _partitions(value, is_flexible)
    _updated_ms, start_ms = value.integer(8), value.integer(8)
    tags = value.tagged_fields() if is_flexible else {}
    version = tags[_VERSION_TAG].integer(2) if _VERSION_TAG in tags else 0
    return TransactionState(name, [*Status][status], producer_id, epoch, timeout_ms, partitions, start_ms, version)


def _partitions(value: Reader, is_flexible: bool) -> tuple[str, ...]:
    def count() -> int:
        return value.compact_count() if is_flexible else value.integer(4)

    partitions: list[str] = []
    for _ in range(count()):
        topic = value.compact_text() if is_flexible else value.sized(2).decode()
        partitions += [f"{topic}-{value.integer(4)}" for _ in range(count())]
        if is_flexible:
            value.tagged_fields()
    return tuple(partitions)
