"""Checks that the copiers of a group write each input once.

Each committed copy must be its input's first, and the previous input must have a copy that is not aborted. A commit of
the group without the copies, or of the copies without the group's, breaks one of these rules at the next rebalance.
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from fencepost_player.facts import Fact
from fencepost_player.invariants import deadlines, group_facts, looks
from fencepost_player.invariants import transaction_calls as calls
from fencepost_player.invariants.client_transactions import Transaction, TransactionCheck
from fencepost_player.invariants.consumers import ConsumerDuties
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, words_for
from fencepost_player.invariants.lost_records import stale_positions
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.transaction_duties import TransactionDuties, of_abort
from fencepost_player.invariants.visibility import Visibility
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.kafka_files.stored_records import Content, Record
from fencepost_player.script import Copier, Script, split_partition

NAMES = ["copied-once"]


def names_in(script: Script) -> list[str]:
    return NAMES if script.copiers else []


class _Input(NamedTuple):
    group: str
    partition: str
    offset: int
    content: Content


class CopyCheck:
    def __init__(self, stored: Stored, history: History, transactions: TransactionCheck, findings: Findings) -> None:
        self._stored, self._script, self._logs = stored, stored.script, history.logs
        self._visibility = Visibility(stored, history)
        self._transactions, self._findings = transactions, findings
        self._copiers = {each.name: each for each in stored.script.copiers}
        self._polled: dict[tuple[str, int, int], looks.Read] = {}  # by copier, number of the partition and offset
        self._inputs: dict[Content, _Input] = {}  # by copy
        self._copies: defaultdict[_Input, list[Content]] = defaultdict(list)
        self._greatest: dict[tuple[str, str], int] = {}  # the offset of a copied input, by group and partition
        self._expired: dict[tuple[str, str], float] = {}  # when Kafka last deleted a commit, which commits.py judges

    def check(self, facts: list[Fact]) -> None:
        for fact in facts if self._copiers else ():
            if isinstance(fact, looks.Read) and fact.node in self._copiers:
                self._polled[fact.node, split_partition(fact.partition)[1], fact.offset] = fact
            elif isinstance(fact, calls.TransactionBegan) and fact.node in self._copiers:
                self._note_inputs(self._copiers[fact.node], fact)
            elif isinstance(fact, group_facts.CommitStored) and fact.offset == group_facts.NO_COMMIT:
                self._expired[fact.group, fact.partition] = self._findings.now

    def _note_inputs(self, copier: Copier, began: calls.TransactionBegan) -> None:
        for value, (number, offset) in enumerate(began.inputs, began.first):
            if read := self._polled.pop((copier.name, number, offset), None):  # a deleted topic's reads are not shown
                copy = calls.copy_of(copier.name, value)
                self._inputs[copy] = _Input(copier.config["group.id"], read.partition, offset, read.content)
                self._copies[self._inputs[copy]].append(copy)

    def duties(self, consumers: ConsumerDuties, producers: TransactionDuties) -> Iterator[Duty]:
        for copier in self._copiers.values():
            is_able = copier.abort_every != 1 and producers.can_commit(copier, copier.destination)
            for read in consumers.last_reads(copier) if is_able else ():
                is_done = self._has_copied(copier, read) or read.content in self._logs[read.partition].deleted
                complaint = (
                    f"{copier.name} has read offset {read.offset} of {read.partition}, but has committed no copy"
                )
                deadline = deadlines.for_group(self._script, [copier], True) + of_abort(self._script)
                yield Duty("commits-progress", is_done, copier.name, complaint, deadline, 0, "no-copy", read.partition)

    def _has_copied(self, copier: Copier, read: looks.Read) -> bool:
        """Whether a copy of that input is committed, as far as its copier or the log has shown."""
        copies = self._copies[_Input(copier.config["group.id"], read.partition, read.offset, read.content)]
        transactions = (self._transactions.of_record[each] for each in copies)
        return any(each.outcome == calls.COMMITTED or each.first_with("commit") for each in transactions)

    def check_fates(self, decided: list[tuple[Transaction, Content]]) -> None:
        for transaction, copy in decided:
            copier, source = transaction.client, self._inputs.get(copy)
            if source is None or not isinstance(copier, Copier):
                continue
            greatest = self._greatest.get(source[:2], -1)
            if self._marker_of(copy) == "commit":
                self._greatest[source[:2]] = max(greatest, source.offset)
                self._findings.observe("copied-once")
                self._check_first(copier, source, copy)
                if previous := self._previous_input(copier, source):
                    self._check_copied(copier, previous)
            elif source.offset < greatest:
                self._check_copied(copier, source)

    def _marker_of(self, copy: Content) -> str:
        fate = self._transactions.of_record[copy].fates.get(copy)
        return fate.marker if fate else ""

    def _previous_input(self, copier: Copier, source: _Input) -> _Input | None:
        committed = self._logs[source.partition].committed
        for offset in range(source.offset - 1, -1, -1):
            if offset not in committed:
                break
            if not self._visibility.is_hidden(copier, source.partition, committed[offset]):
                return source._replace(offset=offset, content=committed[offset].content)
        return None

    def _check_first(self, copier: Copier, source: _Input, copy: Content) -> None:
        others = (each for each in self._copies[source] if each != copy and self._marker_of(each) == "commit")
        if first := next(others, None):
            self._lose(copier, source, "twice", "is copied twice", self._transactions.of_record[first].began)

    def _check_copied(self, copier: Copier, source: _Input) -> None:
        transactions = {each: self._transactions.of_record[each] for each in self._copies[source]}
        is_possible = any(t.is_commit_called and self._marker_of(each) != "abort" for each, t in transactions.items())
        # A consumer that lives through a deletion keeps its position in the new topic.
        is_new_topic = split_partition(source.partition)[0] != copier.topic
        if not is_possible and not is_new_topic and source.content not in self._logs[source.partition].deleted:
            since = min(
                (each.began for each in transactions.values()), default=self._record_of(source).timestamp_ms / 1000
            )
            self._lose(copier, source, "skipped", "has no copy, although a later record has one", since)

    def _record_of(self, source: _Input) -> Record:
        return self._logs[source.partition].copies[source.content].get(source.offset, Record(-1, -1, source.content))

    def _lose(self, copier: Copier, source: _Input, code: str, problem: str, since: float) -> None:
        """`since` is the time of the earliest write whose loss can have caused the harm."""
        if self._expired.get(source[:2], 0) >= since:
            return
        outputs = self._stored.partitions_of(copier.destination)
        logs = [partition_of_group(self._script, source.group), source.partition, *outputs]
        members = (each for each in self._copiers.values() if each.config["group.id"] == source.group)
        excuse = next(filter(None, (self._transactions.loss_since(each, since, *logs) for each in members)), None)
        # After a loss in the source, the group's position can lie behind the end of the log.
        stale = stale_positions(self._stored, source.group, source.partition, since)
        excuse = excuse or next((cause for offset, cause in stale.items() if offset >= source.offset), None)
        what = f"{words_for(source.partition, self._record_of(source))} {problem}"
        self._findings.loss("copied-once", source.partition, copier.name, what, excuse, source.content, code=code)
