"""The signatures of the documented bugs of transactions. Each concerns one producer, and some of its records."""

import math
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import dropwhile, takewhile

from fencepost_player import facts
from fencepost_player.invariants import looks, markers
from fencepost_player.invariants import transaction_calls as calls
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.outcomes import OF_APPLICATION
from fencepost_player.invariants.stored import Log, Stored
from fencepost_player.invariants.transaction_facts import Happening, TransactionClue, TransactionStored
from fencepost_player.kafka_files.stored_records import Content, Numbered, Record
from fencepost_player.kafka_files.transaction_log import Status
from fencepost_player.script import Copier, Producer
from fencepost_player.search.signature import Signature

_OF_RECORDS = ("transactions-atomic", "only-committed-transactions-read")
_OF_COPIES, _OF_CLIENTS = "copied-once", "clients-survive"
_INVALID_STATE = "InvalidTxnStateException"
_RESULTS = {Status.PREPARE_COMMIT: "commit", Status.PREPARE_ABORT: "abort"}
_LONGEST_RETRANSMISSION = 120.0  # seconds, as in Linux's TCP


def _last_records(log: Log, producer_id: int, *, is_marked: bool) -> list[Content]:
    """Of the producer's open transaction. If `is_marked`, its last markers may have ended that transaction."""
    records = (each for each in reversed(log.entries.values()) if each.producer_id == producer_id)
    records_and_older = dropwhile(lambda each: is_marked and each.marker, records)
    return [each.content for each in takewhile(lambda each: not each.marker, records_and_older)]


class _OfTransactions(Signature):
    """Follows the coordinators and the clients, and explains the breaches that concern the affected records."""

    goes_on = True

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._newest: dict[str, TransactionStored] = {}  # by transactional.id
        self._decided: dict[str, TransactionStored] = {}  # the same, of the decisions
        self._began: dict[str, calls.TransactionBegan] = {}  # the latest of each client
        self._ended: dict[str, calls.TransactionBegan] = {}  # the same, when the latest decision was stored
        self._affected: defaultdict[str, set[Content]] = defaultdict(set)  # by partition
        self._inputs: defaultdict[str, set[Content]] = defaultdict(set)  # of the affected copies, by partition

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, TransactionStored):
            self._note_state(fact)
        elif isinstance(fact, calls.TransactionBegan):
            self._began[fact.node] = fact
            self._cure(fact.node, partition="")
        elif isinstance(fact, TransactionClue):
            self._note_clue(fact)
        if not self.taints:  # the records outlast a recovery
            self._taint_records()

    def _note_state(self, state: TransactionStored) -> None:
        name = state.transactional_id
        if name not in self._newest or state.place > self._newest[name].place:
            self._newest[name] = state
            if state.status in _RESULTS:
                self._decided[name] = state
                self._ended.update((c.name, self._began[c.name]) for c in self._clients(name) if c.name in self._began)
                self._note_decision(state)

    def _note_decision(self, _decision: TransactionStored, /) -> None:
        """Takes the first copy of each."""

    def _note_clue(self, clue: TransactionClue) -> None:
        raise NotImplementedError

    def confirms(self, invariant: str, breach: Breach) -> bool:
        if invariant in (_OF_CLIENTS, OF_APPLICATION):
            return breach.code in (_INVALID_STATE, OF_APPLICATION)
        affected = (self._inputs if invariant == _OF_COPIES else self._affected)[breach.partition]
        if invariant != markers.END:
            return breach.content in affected
        log = self._stored.logs[breach.node, breach.partition]
        producers = {each.producer_id for each in log.entries.values() if each.content in affected}
        is_open = any(affected.intersection(_last_records(log, each, is_marked=False)) for each in producers)
        return is_open and breach.code == markers.UNMARKED

    def _clients(self, transactional_id: str) -> list[Producer | Copier]:
        clients = self._stored.script.transactional_clients
        return [each for each in clients if each.config["transactional.id"] == transactional_id]

    def _taint_records(self) -> None:
        """Any copier may be the one that copies an input again."""
        for partition in self._affected:
            self._taint(self._brokers(), partition, {markers.MATCH, markers.END, *_OF_RECORDS})
        for partition in self._inputs:
            self._taint((each.name for each in self._stored.script.copiers), partition, [_OF_COPIES])

    def _logs_of(self, partition: str) -> Iterable[Log]:
        return (self._stored.logs[broker, partition] for broker in self._brokers())

    def _affect_stored(self, state: TransactionStored, unmarked: str = "") -> None:
        """Takes the producer's last records in each partition of the transaction. `unmarked` has got no marker."""
        for name in (each for each in self._stored.partitions if facts.name_in_kafka(each) in state.partitions):
            for log in self._logs_of(name):
                self._affected[name].update(_last_records(log, state.producer_id, is_marked=name != unmarked))
        self._taint_records()

    def _affect_called(self, client: Producer | Copier, began: calls.TransactionBegan) -> None:
        for partition, contents in self._outputs(client, began):
            self._affected[partition].update(contents)
        for partition in self._stored.partitions_of(client.topic):
            offsets = [offset for number, offset in began.inputs if partition.endswith(f"-{number}")]
            for log in self._logs_of(partition) if offsets else ():
                self._inputs[partition].update(log.entries[each].content for each in offsets if each in log.entries)
        self._taint_records()

    def _outputs(self, client: Producer | Copier, began: calls.TransactionBegan) -> list[tuple[str, list[Content]]]:
        identify, topic = (
            (calls.copy_of, client.destination) if isinstance(client, Copier) else (Numbered, client.topic)
        )
        contents: list[Content] = [identify(client.name, value) for value in range(began.first, began.last + 1)]
        return [(partition, contents) for partition in self._stored.partitions_of(topic)]


class SkippedMarker(_OfTransactions):
    """A coordinator has taken a partition without a leader for a deleted one, and has sent it no marker."""

    invariants = (markers.MATCH, markers.END, *_OF_RECORDS, _OF_COPIES)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._leaderless: set[str] = set()  # since the last recovery, because the coordinator's metadata can lag

    def note(self, fact: facts.Fact) -> None:
        super().note(fact)
        if isinstance(fact, facts.PartitionState) and fact.leader < 0:
            self._leaderless.add(fact.partition)
        elif isinstance(fact, looks.RecoveryEnded) and not fact.overdue:
            self._leaderless = {name for name, state in self._stored.partitions.items() if state.leader < 0}

    def _note_clue(self, clue: TransactionClue) -> None:
        is_mistaken = clue.name == Happening.MARKER_SKIPPED and clue.partition in self._leaderless
        if is_mistaken and clue.transactional_id in self._decided:
            self._affect_stored(self._decided[clue.transactional_id], clue.partition)
            for client in (each for each in self._clients(clue.transactional_id) if each.name in self._ended):
                self._affect_called(client, self._ended[client.name])


class DeposedCoordinator(_OfTransactions):
    """A former coordinator has refused to end a transaction that only its successor knows."""

    invariants = (_OF_CLIENTS, OF_APPLICATION)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._has_hit_program = False

    def note(self, fact: facts.Fact) -> None:
        super().note(fact)
        if isinstance(fact, looks.ApplicationEnded) and self._has_hit_program and _INVALID_STATE in fact.exception:
            self._taint([fact.node], only=[OF_APPLICATION])

    def _note_clue(self, clue: TransactionClue) -> None:
        state = self._newest.get(clue.transactional_id)
        if clue.name != Happening.END_REFUSED or state is None or state.status != Status.ONGOING:
            return
        copy = self._stored.logs[clue.node, state.log].entries.get(state.log_offset)
        if not self._stored.leads(clue.node, state.log) and (copy is None or copy.epoch != state.leader_epoch):
            clients = self._clients(clue.transactional_id)
            self._taint((each.name for each in clients), only=[_OF_CLIENTS])
            self._has_hit_program |= not clients


@dataclass
class _Abandoned:
    """A request that its sender has given up and repeated, although TCP may still deliver it."""

    state: TransactionStored  # the coordinator's, at that time
    result: str  # empty: unknown
    expires: float = math.inf


class _LateRequest(_OfTransactions):
    """Before transaction version 2, a request of one transaction is valid for the producer's next ones too."""

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._abandoned: list[_Abandoned] = []

    def note(self, fact: facts.Fact) -> None:
        super().note(fact)
        if isinstance(fact, looks.RecoveryEnded) and not fact.overdue:
            self._abandoned = [each for each in self._abandoned if each.expires > self._stored.now]
            for each in self._abandoned:
                each.expires = min(each.expires, self._stored.now + _LONGEST_RETRANSMISSION)

    def _late_for(self, state: TransactionStored) -> list[_Abandoned]:
        """The requests of earlier transactions that are still valid for this one."""
        producer = state.producer_id, state.producer_epoch
        own = (each for each in self._abandoned if (each.state.producer_id, each.state.producer_epoch) == producer)
        earlier = (each for each in own if each.state.start_ms < state.start_ms and each.expires > self._stored.now)
        return [each for each in earlier if max(each.state.version, state.version) < 2]


class LateEndTxn(_LateRequest):
    """A producer has abandoned an EndTxn request, and a later transaction gets that result before any call to commit.

    The calls of a user's program are unknown, so Kafka must also have refused a request of that program."""

    invariants = (*_OF_RECORDS, _OF_COPIES, _OF_CLIENTS, OF_APPLICATION)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._committing: set[str] = set()
        self._doubted: dict[str, tuple[float, Producer | Copier]] = {}  # by name: when the decision was stored
        self._has_hit_program = False

    def note(self, fact: facts.Fact) -> None:
        super().note(fact)
        if isinstance(fact, calls.TransactionBegan):
            self._committing.discard(fact.node)
        elif isinstance(fact, calls.CommitCalled):
            self._committing.add(fact.node)
            if fact.node in self._doubted and self._doubted[fact.node][0] == self._stored.now:
                self._clear(self._doubted[fact.node][1])
        elif isinstance(fact, looks.ApplicationEnded) and self._has_hit_program:
            self._taint([fact.node], only=[OF_APPLICATION])

    def _note_clue(self, clue: TransactionClue) -> None:
        state, clients = self._newest.get(clue.transactional_id), self._clients(clue.transactional_id)
        if state is not None and clue.name == Happening.END_ABANDONED:
            result = "commit" if any(each.name in self._committing for each in clients) else "abort"
            self._abandoned.append(_Abandoned(state, result if clients else ""))
        elif clue.name == Happening.STATE_INVALID and not clients and clue.transactional_id in self._decided:
            self._has_hit_program |= bool(self._late_for(self._decided[clue.transactional_id]))

    def _note_decision(self, decision: TransactionStored, /) -> None:
        if any(each.result == _RESULTS[decision.status] for each in self._late_for(decision)):
            for client in self._clients(decision.transactional_id):
                if client.name in self._began and client.name not in self._committing:
                    self._doubted[client.name] = self._stored.now, client
                    self._taint([client.name], only=[_OF_CLIENTS])
                    self._affect_called(client, self._began[client.name])

    def _clear(self, client: Producer | Copier) -> None:
        """A look has the disks before the calls, so the call may have come first."""
        self._cure(client.name, partition="")
        for partition, contents in self._outputs(client, self._began[client.name]):
            self._affected[partition].difference_update(contents)


class LateMarker(_LateRequest):
    """A coordinator has abandoned a request with a marker, and such a marker ends a later transaction too."""

    invariants = (markers.MATCH, *_OF_RECORDS, _OF_COPIES)

    def note(self, fact: facts.Fact) -> None:
        super().note(fact)
        if isinstance(fact, looks.LogChanged) and self._abandoned:
            for marker in (each for each in fact.appended if each.marker):
                self._note_marker(fact, marker)

    def _note_clue(self, clue: TransactionClue) -> None:
        for state in self._newest.values() if clue.name == Happening.MARKERS_ABANDONED else ():
            if state.status in _RESULTS and self._stored.leads(clue.node, state.log):
                self._abandoned.append(_Abandoned(state, _RESULTS[state.status]))

    def _note_marker(self, change: looks.LogChanged, marker: Record) -> None:
        state = next((each for each in self._newest.values() if each.producer_id == marker.producer_id), None)
        if (
            state is None
            or state.producer_epoch != marker.producer_epoch
            or not self._stored.leads(change.node, change.log)
        ):
            return
        late = (each for each in self._late_for(state) if facts.name_in_kafka(change.log) in each.state.partitions)
        is_undecided = state.status == Status.ONGOING or _RESULTS.get(state.status, marker.marker) != marker.marker
        if is_undecided and any(each.result == marker.marker for each in late):
            self._affect_stored(state)
            for client in (each for each in self._clients(state.transactional_id) if each.name in self._began):
                self._affect_called(client, self._began[client.name])
