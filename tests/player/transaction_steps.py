"""The facts of a producer with the transactional.id w, which follow the end of a saved play."""

from typing import Any

from saved_looks import KRAFT, log, p1, state

from fencepost_player import facts
from fencepost_player.invariants import looks
from fencepost_player.invariants.transaction_facts import Happening, TransactionClue, TransactionStored
from fencepost_player.kafka_files.transaction_log import Status

STATES, PRODUCER = "__transaction_state-0", 7
FIRST = 10_000  # the offset and the value of the first record


def coordinator(broker: int) -> facts.PartitionState:
    return state(KRAFT, partition=STATES, leader=broker)


def stored_state(status: Status, number: int = 0, **changes: Any) -> TransactionStored:
    """Of the producer's transaction with that number, in transaction version 1."""
    offset = 10 * number + [*Status].index(status)
    members = {"producer_epoch": 0, "partitions": ("t-0",), "start_ms": number, **changes}
    return TransactionStored("b1", STATES, 0, offset, "w", status, PRODUCER, **members)


def appended(place: int, marker: str = "", producer: int = PRODUCER) -> looks.LogChanged:
    """b1 appends a record or a marker to t-0."""
    offset = FIRST + place
    return log("b1", appended=[(offset, 9, marker or p1(offset), None, producer, 0, -1, True, marker)])


def logged(node: str, name: Happening, partition: str = "") -> TransactionClue:
    return TransactionClue(node, name, "w", partition)
