"""Reports the states of the transactions, as the brokers store them."""

from collections.abc import Iterable, Iterator

from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.kafka_files.record_batches import Batch
from fencepost_player.kafka_files.transaction_log import is_transaction_log, state_in


def states_stored(node: str, log: str, appended: Iterable[Batch]) -> Iterator[TransactionStored]:
    for batch in appended if is_transaction_log(log) else ():
        for record in batch.records():
            if (state := state_in(record)) is not None:
                yield TransactionStored(node, log, batch.leader_epoch, record.offset, *state)
