"""Checks that a transactional producer fails only for a documented reason, and commits again after the faults."""

import math
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial

from fencepost_player.facts import BecameLeader, Fact, PartitionState
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants import transaction_calls as calls
from fencepost_player.invariants.client_transactions import TransactionCheck
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History
from fencepost_player.invariants.recovery import Recovery
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import TRANSACTIONS_TOPIC, Copier, Producer, Script

# The Javadoc of KafkaProducer foresees these once a successor or the coordinator's timeout has fenced the producer.
_OF_FENCING = ("ProducerFenced", "InvalidProducerEpoch", "InvalidTxnState", "InvalidPidMapping")
_OF_LOSS = (*_OF_FENCING, "OutOfOrderSequence", "UnknownProducerId")
_OF_SETTINGS = ("InvalidTxnTimeout", "UnsupportedVersion", "UnsupportedForMessageFormat")
_TIMEOUT_MS, _CLEANUP_MS = 60_000, 10_000  # the defaults of the keys in of_abort()
_NEXT_TRANSACTION = 10.0  # seconds; a recovery does not wait for the next transaction of a slower producer
_LATE = 1.0  # seconds; kLate of sim/run/impact/episode.h
_FAILURES = 3  # the first transactions after a fault may fail while the producer finds the leaders, or its fence
_CHANGES = (looks.FaultStruck, looks.Conditions, looks.OperatorAnswered, PartitionState, BecameLeader)


def _timeout(client: Producer | Copier) -> float:
    return int(client.config.get("transaction.timeout.ms", _TIMEOUT_MS)) / 1000


def _period_of(producer: Producer) -> float:
    """Of one transaction, when nothing is wrong."""
    return producer.due(producer.transactions.records) - producer.due(0) + producer.transactions.open_ms / 1000


def of_abort(script: Script) -> float:
    """Within this many seconds, the coordinator ends a transaction that its producer has left open."""
    key = "transaction.abort.timed.out.transaction.cleanup.interval.ms"
    cleanup = max(int(each.config.get(key, _CLEANUP_MS)) for each in script.servers) / 1000
    return max((_timeout(each) + cleanup for each in script.transactional_clients), default=0)


@dataclass
class _Progress:
    """Of one client. Times are wall-clock seconds."""

    created: float = 0  # its present KafkaProducer
    # The coordinator may still have a transaction open since then, because a failed one can end without a request.
    unsettled_since: float = math.inf
    open_since: float = math.inf  # of the present process's transaction
    last_value: int = -1  # of the latest transaction
    last_success: float = -math.inf  # when the latest transaction that has ended as planned began
    failures: int = 0  # in a row, since the cluster's last change
    is_retired: bool = False


class TransactionDuties:
    def __init__(
        self, stored: Stored, history: History, transactions: TransactionCheck, recovery: Recovery, findings: Findings
    ) -> None:
        self._stored, self._script, self._history = stored, stored.script, history
        self._transactions, self._recovery, self._findings = transactions, recovery, findings
        self._clients = {each.name: each for each in self._script.transactional_clients}
        self._producers = [each for each in self._script.producers if each.is_transactional]
        self._progress = {name: _Progress() for name in self._clients}

    def check(self, facts: list[Fact]) -> None:
        now = self._findings.now
        for fact in facts if self._clients else ():
            if isinstance(fact, _CHANGES):
                for each in self._progress.values():
                    each.failures = 0
            elif (progress := self._progress.get(getattr(fact, "node", ""))) is None:
                continue
            elif isinstance(fact, calls.TransactionBegan):
                progress.open_since, progress.last_value = now, fact.last
                progress.unsettled_since = min(now, progress.unsettled_since)
            elif isinstance(fact, calls.TransactionEnded) and fact.outcome != calls.FAILED:
                progress.last_success, progress.failures = progress.open_since, 0
                progress.open_since = progress.unsettled_since = math.inf
            elif isinstance(fact, (calls.TransactionEnded, calls.ProducerDiscarded, looks.ProcessStarted)):
                if isinstance(fact, calls.ProducerDiscarded):
                    self._check_discard(self._clients[fact.node], fact)
                if not isinstance(fact, calls.TransactionEnded):
                    progress.created, progress.unsettled_since = now, math.inf
                progress.open_since, progress.failures = math.inf, progress.failures + 1
            elif isinstance(fact, calls.Retired):
                progress.is_retired = True

    def _check_discard(self, client: Producer | Copier, discard: calls.ProducerDiscarded) -> None:
        what = f"the producer of {client.name} ends with {discard.exception}"
        if reason := self._reason_for(client, discard.exception):
            self._findings.report(client.name, f"{what}, after {reason}")
        else:
            what = f"{client.name} is in a fatal state: {discard.exception}: {discard.message}"
            self._findings.breach("clients-survive", client.name, what, code=discard.exception)

    def _reason_for(self, client: Producer | Copier, exception: str) -> str | None:
        now, progress = self._findings.now, self._progress[client.name]
        rivals = [each for each in self._script.rivals_of(client) if self._has_started(each, now)]
        if exception.startswith(_OF_SETTINGS):
            return "a setting that the cluster does not support"
        if exception.startswith(_OF_FENCING) and rivals:
            return f"{rivals[0].name} has used its transactional.id"
        if exception.startswith(_OF_FENCING) and now - progress.unsettled_since >= _timeout(client):
            return "a transaction has outlasted transaction.timeout.ms"
        if exception.startswith(_OF_FENCING) and (cause := self._transactions.why_behind(client)):
            return cause
        topic = client.destination if isinstance(client, Copier) else client.topic
        loss = self._transactions.loss_since(client, progress.created, *self._stored.partitions_of(topic))
        return loss if exception.startswith(_OF_LOSS) else None

    def _has_started(self, client: Producer | Copier, at: float) -> bool:
        return at >= self._history.zero + client.start_ms / 1000

    def _is_at_work(self, producer: Producer) -> bool:
        return producer.name in self._stored.awake and not self._progress[producer.name].is_retired

    def _has_finished(self, producer: Producer) -> bool:
        progress = self._progress[producer.name]
        return progress.last_value >= self._stored.count_of(producer) - 1 and progress.open_since == math.inf

    def busy(self) -> list[str]:
        return [each.name for each in self._producers if self._is_at_work(each) and not self._has_finished(each)]

    def stalled(self, now: float) -> list[str]:
        """The busy producers that have had no success for two transactions' time. `now` is in wall-clock seconds."""

        def is_stalled(producer: Producer) -> bool:
            since = max(self._progress[producer.name].last_success, self._history.zero + producer.due(0))
            return now - since > 2 * _period_of(producer) + producer.interval_us / 1e6 + _LATE

        return [each.name for each in self._producers if each.name in self.busy() and is_stalled(each)]

    def last_begun(self, producer: Producer) -> int:
        """The last value of its latest transaction, or -1."""
        return self._progress[producer.name].last_value if producer.is_transactional else -1

    def can_commit(self, client: Producer | Copier, topic: str) -> bool:
        """Kafka creates the coordinators' topic only while it has a broker for each replica."""
        if cause := self._transactions.why_stuck(client):
            what = f"the coordinator of {client.name} has gone back to an old epoch, and cannot end its transaction"
            self._findings.report(f"{client.name} is stuck", f"{what}, after {cause}")
            return False
        if TRANSACTIONS_TOPIC in self._stored.topics:
            return self._recovery.is_available(TRANSACTIONS_TOPIC) and self._recovery.is_available(topic)
        brokers = sum(each.is_broker for each in self._script.servers)
        return len(self._stored.awake_brokers()) == brokers and self._recovery.is_available(topic)

    def duties(self) -> Iterator[Duty]:
        for producer in filter(self._is_at_work, self._producers):
            if self.can_commit(producer, producer.topic) and not self._stored.may_be_stranded(producer):
                yield from self._duties_of(producer)

    def _duties_of(self, producer: Producer) -> Iterator[Duty]:
        name, progress, since = producer.name, self._progress[producer.name], self._stored.awaited_since
        period = _period_of(producer)
        # A failed transaction can take as long as a record, and so can its abort and the next producer's start.
        deadline = 3 * deadlines.for_writes(producer) + of_abort(self._script) + period
        duty, has_finished = partial(Duty, node=name, deadline=deadline), self._has_finished(producer)
        if since is None:
            complaint, backlog = (
                f"{name} has not ended its transactions",
                self._stored.count_of(producer) - progress.last_value,
            )
            yield duty("writes-answered", has_finished, complaint=complaint, backlog=backlog, code="no-end")
            if has_finished:
                complaint = f"the last {progress.failures} transactions of {name} have failed after the recovery"
                is_done = progress.failures < _FAILURES
                yield duty("writes-succeed", is_done, complaint=complaint, deadline=0, code="gives-up")
        elif self._has_started(producer, start := self._history.zero + since):
            complaint = f"a transaction of {name} from before the recovery has not ended"
            yield duty("writes-answered", progress.open_since > start, complaint=complaint, code="no-end")
            if period <= _NEXT_TRANSACTION and not has_finished:
                complaint = f"no transaction that {name} has begun since the faults has ended as planned"
                yield duty("writes-succeed", progress.last_success >= start, complaint=complaint, code="no-commit")
