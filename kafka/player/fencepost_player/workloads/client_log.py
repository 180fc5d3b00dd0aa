"""Reads the output of the clients, and identifies their records in the brokers' logs.

Each line of Clients.java begins with the wall-clock time in milliseconds, and goes on with one of these:

ack PARTITION VALUE [OFFSET]                  the offset is -1 if the answer has none
error EXCEPTION PARTITION VALUE               the partition is -1 if the producer does not know it
read COUNT PARTITION:OFFSET:PRODUCER:VALUE...
owns PARTITION...                             after each step of a rebalance
begin FIRST LAST PARTITION:OFFSET...          a transaction, with its values; a copier names the input of each
commits                                       the client calls commitTransaction
ended committed|aborted|failed                "failed": an error has made the client abort
discarded EXCEPTION MESSAGE                   the transactional producer can do no more work; a new one follows
retired                                       no new one follows, because a successor has started
rewound                                       a copier has returned to its group's commits
fatal EXCEPTION MESSAGE                       Kafka's client can do no more work
died TEXT                                     the client could not be made
"""

import itertools
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from fencepost_player.kafka_files.record_batches import Batch

# This limit is part of the format of recordings; the simulator applies the same one to its own runs.
_SILENCE = 1.0  # a longer gap is a silent window


@dataclass(frozen=True)
class Event:
    t: float  # seconds from the scenario's 0
    kind: str
    words: list[str]


def events_of(lines: Iterable[str], zero: float) -> list[Event]:
    rows = (line.split() for line in lines)
    return [Event(round(int(time) / 1000 - zero, 3), kind, words) for time, kind, *words in rows]


def silent_windows(times: Sequence[float]) -> list[list[float]]:
    return [[before, after] for before, after in itertools.pairwise(times) if after - before > _SILENCE]


Identity = tuple[int, int]  # of a record: the number of its producer, and its value


def identities_in(log: Iterable[Batch]) -> dict[int, Identity]:
    """By offset, ascending. Clients.java writes each record as "PRODUCER:VALUE". A copier's records are left out."""
    records = (record for batch in log if not batch.is_control for record in batch.records())
    rows = ((record.offset, (record.value or record.first_header).split(b":")) for record in records)
    return {offset: (int(parts[0]), int(parts[1])) for offset, parts in rows if parts[0].isdigit()}
