"""Compares the transactions that the scenario's clients have called with the markers and with what readers get.

Kafka does not name a transaction in a log: the next marker of a record's producer decides that record.
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from fencepost_player.facts import Fact
from fencepost_player.invariants import looks
from fencepost_player.invariants import transaction_calls as calls
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, words_for
from fencepost_player.invariants.lost_records import why_lost_since
from fencepost_player.invariants.markers import MarkerCheck
from fencepost_player.invariants.records import Placed, RecordCheck
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.visibility import Visibility
from fencepost_player.kafka_files.offsets_topic import partition_of_key
from fencepost_player.kafka_files.stored_records import Content, Numbered
from fencepost_player.script import TRANSACTIONS_TOPIC, Copier, Producer, Script

NAMES = ["only-committed-transactions-read", "transactions-atomic"]
_READS, _ATOMIC = NAMES
_STAMPING = 0.1  # seconds; a record can be stamped before the look that shows its call


def names_in(script: Script) -> list[str]:
    return NAMES if script.transactional_clients else []


class Fate(NamedTuple):
    marker: str  # empty: the committed log has lost the place where the marker would be
    placed: Placed


@dataclass(eq=False)
class Transaction:
    client: Producer | Copier
    began: float  # wall-clock seconds
    contents: list[Content]
    is_commit_called: bool = False
    outcome: str = ""  # as in TransactionEnded; empty: the client has got no answer
    fates: dict[Content, Fate] = field(default_factory=dict)

    def first_with(self, marker: str) -> Placed | None:
        return next((fate.placed for fate in self.fates.values() if fate.marker == marker), None)


class TransactionCheck:
    def __init__(
        self,
        stored: Stored,
        history: History,
        records: RecordCheck,
        markers: MarkerCheck,
        findings: Findings,
    ) -> None:
        self._stored, self._logs, self._records, self._markers = stored, history.logs, records, markers
        self._findings, self._visibility = findings, Visibility(stored, history)
        self._clients = {each.name: each for each in stored.script.transactional_clients}
        self._readers = {each.name for each in stored.script.consumers if each.reads_committed}
        self.latest: dict[str, Transaction] = {}  # by client
        self.of_record: dict[Content, Transaction] = {}
        self._unmarked: defaultdict[str, defaultdict[int, list[Placed]]] = defaultdict(lambda: defaultdict(list))
        self._next_offsets: dict[str, int] = {}  # of the committed logs

    def check(self, facts: list[Fact]) -> None:
        """The calls come first, because a look does not order the facts of different clients."""
        for fact in facts if self._clients else ():
            self._note_call(fact)
        for fact in facts if self._clients else ():
            if isinstance(fact, looks.Read) and fact.node in self._readers and fact.content in self.of_record:
                self._check_read(fact, self.of_record[fact.content])

    def check_markers(self, committed: list[Placed]) -> list[tuple[Transaction, Content]]:
        """Takes what the committed logs have gained, and returns the records whose fates are now known."""
        decided: list[tuple[Transaction, Content]] = []
        for placed in committed if self._clients else ():
            _, partition, record = placed
            unmarked = self._unmarked[partition]
            if self._next_offsets.get(partition, record.offset) != record.offset:
                decided += self._decide([each for rows in unmarked.values() for each in rows], "")
                unmarked.clear()
            self._next_offsets[partition] = record.offset + 1
            if record.marker:
                decided += self._decide(unmarked.pop(record.producer_id, []), record.marker)
            elif record.content in self.of_record:
                unmarked[record.producer_id].append(placed)
        for transaction in dict.fromkeys(each for each, _ in decided):
            self._check_atomic(transaction)
        return decided

    def loss_since(self, client: Producer | Copier, began: float, *partitions: str) -> str | None:
        """Names a fault that has taken a later record from the client's coordinator, or from these partitions."""
        count = max(len(self._stored.partitions_of(TRANSACTIONS_TOPIC)), 1)
        state = partition_of_key(TRANSACTIONS_TOPIC, count, client.config["transactional.id"])
        causes = (why_lost_since(self._stored, each, began - _STAMPING) for each in (state, *partitions))
        return next(filter(None, causes), None)

    def why_stuck(self, client: Producer | Copier) -> str | None:
        return self._markers.why_stuck(client.config["transactional.id"])

    def why_behind(self, client: Producer | Copier) -> str | None:
        return self._markers.why_behind(client.config["transactional.id"])

    def _note_call(self, fact: Fact) -> None:
        if isinstance(fact, calls.TransactionBegan):
            client = self._clients[fact.node]
            identify = calls.copy_of if isinstance(client, Copier) else Numbered
            contents: list[Content] = [identify(fact.node, value) for value in range(fact.first, fact.last + 1)]
            self.latest[fact.node] = transaction = Transaction(client, self._findings.now, contents)
            self.of_record.update(dict.fromkeys(contents, transaction))
        elif isinstance(fact, calls.CommitCalled):
            self.latest[fact.node].is_commit_called = True
        elif isinstance(fact, calls.TransactionEnded):
            self.latest[fact.node].outcome = fact.outcome
            self._check_atomic(self.latest[fact.node])
        elif isinstance(fact, calls.CopyAcknowledged):
            self._logs[fact.partition].acknowledged.add(fact.content)
            self._records.commit(fact.partition, fact.content, fact.offset)

    def _decide(self, records: list[Placed], marker: str) -> Iterator[tuple[Transaction, Content]]:
        for placed in records:
            transaction = self.of_record[placed.record.content]
            transaction.fates[placed.record.content] = Fate(marker, placed)
            yield transaction, placed.record.content

    def _check_atomic(self, transaction: Transaction) -> None:
        shown, hidden = transaction.first_with("commit"), transaction.first_with("abort")
        name = transaction.client.name
        if shown or hidden:
            self._findings.observe(_ATOMIC)
        if hidden and transaction.outcome == calls.COMMITTED:
            self._lose(_ATOMIC, "commit-aborted", transaction, hidden, f"is aborted, although {name} has committed it")
        elif shown and not transaction.is_commit_called:
            problem = f"is committed, although {name} has not asked for that"
            self._lose(_ATOMIC, "abort-committed", transaction, shown, problem)
        elif shown and hidden:
            problem = f"is aborted, although {words_for(*shown[1:])} of the same transaction is committed"
            self._lose(_ATOMIC, "partial", transaction, hidden, problem, shown)

    def _check_read(self, read: looks.Read, transaction: Transaction) -> None:
        record = self._logs[read.partition].copies[read.content].get(read.offset)
        if record is None:  # reads.py reports that
            return
        self._findings.observe(_READS)
        marker = self._visibility.marker_of(read.partition, record)
        if marker == "abort" or not transaction.is_commit_called:
            state = "aborted" if marker == "abort" or transaction.outcome else "open"
            placed = Placed(self._records.holders_of(read.partition, read.content)[0], read.partition, record)
            problem = f"reaches {read.node} with read_committed, although its transaction is {state}"
            self._lose(_READS, state, transaction, placed, problem)
        elif not marker and self._is_stored(read):
            placed = Placed(self._records.holders_of(read.partition, read.content)[0], read.partition, record)
            self._lose(
                _READS, "open", transaction, placed, f"reaches {read.node} with read_committed before its marker"
            )

    def _is_stored(self, read: looks.Read) -> bool:
        """A paused consumer can return a record long after the fetch, when no replica has the marker any more."""
        log = self._logs[read.partition]
        copies = (self._stored.logs[node, read.partition].contents[read.content] for node in log.holders[read.content])
        return read.content not in log.deleted and any(copies)

    def _lose(
        self, name: str, code: str, transaction: Transaction, placed: Placed, problem: str, *others: Placed
    ) -> None:
        node, partition, record = placed
        client = transaction.client.config["transactional.id"]
        excuse = next(filter(None, (self._markers.excuse_for(client, *each[1:]) for each in (placed, *others))), None)
        what = f"{words_for(partition, record)} {problem}"
        self._findings.loss(name, partition, node, what, excuse, record.content, code=code)
