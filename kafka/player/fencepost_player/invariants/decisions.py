"""Rebuilds each transaction from its coordinator's records, and says which transaction a record of a producer is in.

Transaction version 1 keeps the producer's epoch, so a record does not name its transaction. Time does: a producer may
write to a partition only after the coordinator has stored that partition, and before it has stored the completion.
A look does not order its own facts, so a record can fit two transactions, and then gets the benefit of the doubt.

A deposed coordinator stores records that are never committed. The record with the greatest leader epoch and offset
overrules them. A coordinator stores a completion only after its decision is committed and all markers are written.
"""

import math
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import chain, takewhile

from fencepost_player.facts import name_in_kafka
from fencepost_player.invariants.lost_records import why_lost
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.kafka_files.stored_records import Content, Record
from fencepost_player.kafka_files.transaction_log import Status

COMMIT, ABORT = "commit", "abort"  # as in Record.marker
_DECISIONS = {Status.PREPARE_COMMIT: COMMIT, Status.PREPARE_ABORT: ABORT}
_OUTCOMES = {Status.COMPLETE_COMMIT: COMMIT, Status.COMPLETE_ABORT: ABORT}


@dataclass(eq=False)
class Transaction:
    """Times are those of looks, in wall-clock seconds."""

    states: list[TransactionStored] = field(default_factory=list)  # the first copy of each, and the newest one last
    # When the coordinator let the producer write, by the producer's id and epoch and by Kafka's name of the partition.
    admitted: dict[tuple[int, int, str], float] = field(default_factory=dict)
    ended: float = math.inf

    @property
    def last(self) -> TransactionStored:
        return self.states[-1]

    @property
    def outcome(self) -> str:
        """Empty: the transaction is not complete."""
        return _OUTCOMES.get(self.last.status, "")

    @property
    def decisions(self) -> set[str]:
        """A coordinator decides again after a write has failed, so only the completion leaves a single decision."""
        if self.outcome:
            return {self.outcome}
        return {_DECISIONS[each.status] for each in self.states if each.status in _DECISIONS}


@dataclass
class _Owner:
    """Of one transactional.id."""

    newest: tuple[int, int] = (-1, -1)  # the greatest place of a record
    current: Transaction | None = None
    past: list[Transaction] = field(default_factory=list)  # in the order of their ends
    by_start: dict[int, Transaction] = field(default_factory=dict)
    # The first copy of each record, the time of its look and its content, by place.
    stored: dict[tuple[int, int], tuple[TransactionStored, float, Content]] = field(default_factory=dict)

    def transaction_of(self, state: TransactionStored) -> Transaction:
        known = self.by_start.get(state.start_ms)
        # Two transactions can begin within one millisecond.
        is_next = known is not None and known.outcome and known.last.leader_epoch == state.leader_epoch
        if known is None or (is_next and state.status not in _OUTCOMES and state.place > known.last.place):
            known = self.by_start[state.start_ms] = Transaction()
        return known

    def end(self, transaction: Transaction, now: float) -> None:
        transaction.ended = now
        self.past.append(transaction)

    def make_current(self, transaction: Transaction | None, now: float) -> None:
        if transaction is self.current:
            return
        if self.current is not None:
            self.end(self.current, now)
        if transaction is not None and transaction.ended < math.inf:  # a new leader lacks what had ended it
            self.past.remove(transaction)
            transaction.ended = math.inf
        self.current = transaction


class Decisions:
    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._owners: dict[str | int, _Owner] = {}  # by transactional.id, and by each of its producer ids

    def note(self, state: TransactionStored) -> Transaction | None:
        """Takes the states of a look in the order of their places. Returns the transaction that this one completes."""
        owner, now = self._owners.setdefault(state.transactional_id, _Owner()), self._stored.now
        if state.place in owner.stored:
            return None
        content = self._stored.logs[state.node, state.log].entries[state.log_offset].content
        owner.stored[state.place] = state, now, content
        self._owners[state.producer_id] = owner
        transaction = None if state.status in (Status.EMPTY, Status.DEAD) else owner.transaction_of(state)
        if state.place > owner.newest:
            owner.newest = state.place
            owner.make_current(transaction, now)
        elif transaction is not None and not transaction.states:
            owner.end(transaction, now)
        if transaction is None:
            return None
        transaction.states = sorted([*transaction.states, state], key=lambda each: each.place)
        for partition in state.partitions if state.status == Status.ONGOING else ():
            transaction.admitted.setdefault((state.producer_id, state.producer_epoch, partition), now)
        if transaction.outcome and transaction is owner.current:
            owner.make_current(None, now)
        return transaction if transaction.outcome else None

    def transactions_of(self, partition: str, record: Record, t: float) -> list[Transaction]:
        """`t` is the time of the first look that has shown the record. There is none if the record came too late."""
        owner = self._owners.get(record.producer_id, _Owner())
        key = record.producer_id, record.producer_epoch, name_in_kafka(partition)
        recent = chain(filter(None, [owner.current]), takewhile(lambda each: each.ended >= t, reversed(owner.past)))
        return [each for each in recent if each.admitted.get(key, math.inf) <= t]

    def log_of(self, producer_id: int) -> str:
        """Empty: no coordinator has stored the producer."""
        return next((state.log for state, _, _ in self._owners.get(producer_id, _Owner()).stored.values()), "")

    def producer_ids_of(self, client: str | int) -> set[int]:
        """`client` is a transactional.id, or one of its producer ids."""
        owner = self._owners.get(client)
        return {key for key, each in self._owners.items() if each is owner and isinstance(key, int)}

    def any_loss(self, client: str | int) -> str | None:
        """The fault that has taken some state of the transactional.id or of the producer id."""
        return next((cause for _, _, cause in self._losses(client)), None)

    def loss_for(self, partition: str, record: Record, t: float) -> str | None:
        """The fault that has taken a state on which the end of that record depends."""
        transactions = self.transactions_of(partition, record, t)
        own = {state.place for each in transactions for state in each.states}
        for state, stored_at, cause in self._losses(record.producer_id):
            # A coordinator that has forgotten an epoch goes on with an older one, whose markers a partition may refuse.
            is_forgotten = stored_at <= t and state.producer_epoch > record.producer_epoch
            is_unknown = not transactions and state.producer_epoch == record.producer_epoch
            if state.place in own or (state.producer_id == record.producer_id and (is_forgotten or is_unknown)):
                return cause
        return None

    def why_stuck(self, transactional_id: str) -> str | None:
        """The fault that has put the coordinator back to a decision of an older epoch than the partitions have seen.

        They refuse its markers, so it never completes that transaction, and never gives the id another epoch."""
        return next((cause for newest, cause in self._lags(transactional_id) if newest.status in _DECISIONS), None)

    def why_behind(self, transactional_id: str) -> str | None:
        """The fault that has made the coordinator forget a later epoch. Its partitions fence each epoch before that."""
        return next((cause for _, cause in self._lags(transactional_id)), None)

    def _lags(self, transactional_id: str) -> Iterator[tuple[TransactionStored, str]]:
        """Yields the newest state that is kept, with the cause of each lost state that has a later epoch."""
        lost = {state.place: (state, cause) for state, _, cause in self._losses(transactional_id)}
        states = self._owners[transactional_id].stored if lost else {}
        if kept := states.keys() - lost.keys():
            newest = states[max(kept)][0]
            for state, cause in lost.values():
                if state.producer_id == newest.producer_id and state.producer_epoch > newest.producer_epoch:
                    yield newest, cause

    def _losses(self, client: str | int) -> Iterator[tuple[TransactionStored, float, str]]:
        for state, t, content in self._owners.get(client, _Owner()).stored.values():
            if cause := why_lost(self._stored, state.log, content):
                yield state, t, cause
