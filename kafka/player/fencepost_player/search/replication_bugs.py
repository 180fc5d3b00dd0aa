"""The signatures of the documented bugs after which a replica lacks a committed record, or has one twice."""

import math
from collections import defaultdict

from fencepost_player import facts
from fencepost_player.invariants import looks
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.stored_records import Content, Numbered
from fencepost_player.script import split_partition
from fencepost_player.search.signature import OF_DUPLICATE, OF_LACK, Signature

_Replica = tuple[str, str]  # a broker and a partition


class SkippedEpoch(Signature):
    """A leader has missed another broker's leadership, and counts a record that its follower truncated meanwhile."""

    invariants = OF_LACK

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._leaders: defaultdict[str, dict[int, str]] = defaultdict(dict)  # by partition and leader epoch
        self._roles: dict[_Replica, facts.Role] = {}
        self._skipped: defaultdict[_Replica, set[int]] = defaultdict(set)  # since the broker last followed
        self._truncated: dict[tuple[str, Content], int] = {}  # the follower's leader epoch, by follower and content

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.PartitionState) and fact.leader >= 0:
            self._leaders[fact.partition][fact.leader_epoch] = self._stored.script.name_of(fact.leader)
        elif isinstance(fact, looks.ProcessStarted):
            self._roles = {replica: role for replica, role in self._roles.items() if role.node != fact.node}
        elif isinstance(fact, facts.Role):
            replica = fact.node, fact.partition
            before, self._roles[replica] = self._roles.get(replica), fact
            if isinstance(before, facts.BecameLeader) and isinstance(fact, facts.BecameLeader):
                between = range(before.leader_epoch + 1, fact.leader_epoch)
                self._skipped[replica].update(e for e in between if self._leaders[fact.partition].get(e) != fact.node)
                followers = {*self._stored.assignments.get(fact.partition, [])} - {fact.node}
                self._taint(followers if self._skipped[replica] else [], fact.partition)
            else:
                self._skipped.pop(replica, None)
        elif isinstance(fact, looks.LogChanged) and (role := self._roles.get((fact.node, fact.log))):
            for entry in self._stored.logs[fact.node, fact.log].removed.values():
                self._truncated[fact.node, entry.content] = role.leader_epoch

    def confirms(self, _invariant: str, breach: Breach) -> bool:
        epoch = self._truncated.get((breach.node, breach.content))
        return any(
            replica[1] == breach.log and epoch in skipped and self._stored.logs[replica].contents[breach.content] > 0
            for replica, skipped in self._skipped.items()
        )


class EligibleReplica(Signature):
    """A broker has been eligible ever since a reassignment took its replica."""

    invariants = OF_LACK

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._removed: defaultdict[str, set[int]] = defaultdict(set)

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.PartitionState):
            before = self._removed[fact.partition]
            self._removed[fact.partition] = {
                n for n in fact.eligible or [] if n in before or n not in (fact.replicas or [])
            }
            self._taint_only(self._stored.names([*self._removed[fact.partition]]), fact.partition)


class RaisedMinIsr(Signature):
    """A leader has committed with an ISR that sufficed for the last min.insync.replicas that it could know."""

    invariants = OF_LACK

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._changes: defaultdict[str, list[facts.ConfigChanged]] = defaultdict(list)  # by topic
        self._fetched: defaultdict[str, int] = defaultdict(int)  # the first offset of each node's last metadata fetch
        self._unaware: set[_Replica] = set()  # these replicas became eligible while their leader had the older value

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.ConfigChanged) and fact.key == "min.insync.replicas":
            self._changes[fact.topic].append(fact)
        elif isinstance(fact, looks.LogChanged) and fact.log == METADATA_LOG and fact.appended:
            self._fetched[fact.node] = fact.appended[0][0]
        elif isinstance(fact, facts.PartitionState):
            eligible = {(name, fact.partition) for name in self._stored.names(fact.eligible)}
            self._unaware = {each for each in self._unaware if each[1] != fact.partition or each in eligible}
            if eligible and fact.leader >= 0 and len(fact.isr) >= self._known_minimum(fact):
                self._unaware |= eligible
            self._taint_only((name for name, _ in self._unaware & eligible), fact.partition)

    def _known_minimum(self, state: facts.PartitionState) -> float:
        """A broker may learn only with its next fetch that a record is committed. Infinite: it has missed no change."""
        leader = self._stored.script.server(self._stored.script.name_of(state.leader))
        changes = self._changes[split_partition(state.partition)[0]]
        known = [int(each.value) for each in changes if each.offset < self._fetched[leader.name]]
        if len(known) == len(changes):
            return math.inf
        return known[-1] if known else int(leader.config.get("min.insync.replicas", 1))


class RefusedIsrChange(Signature):
    """A leader has lost a connection with an ISR change in flight, and the controller has refused the second copy.

    The partition's next change then admits a replica that lacks only records which were uncommitted at the refusal."""

    invariants = OF_LACK

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._acknowledged: set[Content] = set()
        self._in_flight: set[_Replica] = set()
        self._refused: dict[str, tuple[list[int], set[Content]]] = {}  # by partition: the ISR and the acks
        self._admitted: dict[_Replica, set[Content]] = {}

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.Acknowledged):
            producer = next(each for each in self._stored.script.producers if each.name == fact.node)
            self._acknowledged.update([fact.content] if producer.config["acks"] == "all" else [])
        elif isinstance(fact, looks.Clue) and fact.name == "isr request lost":
            self._in_flight.update((fact.node, partition) for partition in self._stored.partitions)
        elif isinstance(fact, looks.Clue) and fact.partition in self._stored.partitions and self._has_forgotten(fact):
            self._refused.setdefault(
                fact.partition, (self._stored.partitions[fact.partition].isr, {*self._acknowledged})
            )
        elif isinstance(fact, facts.PartitionState):
            isr, earlier = self._refused.pop(fact.partition, (fact.isr, set()))
            self._in_flight = {each for each in self._in_flight if each[1] != fact.partition}
            self._cure(partition=fact.partition)
            for name in self._stored.names([node for node in fact.isr if node not in isr]):
                self._admitted[name, fact.partition] = earlier
                self._taint([name], fact.partition)

    def confirms(self, _invariant: str, breach: Breach) -> bool:
        return breach.content not in self._admitted[breach.node, breach.partition]

    def _has_forgotten(self, clue: looks.Clue) -> bool:
        return clue.name == "replica ineligible" and (clue.node, clue.partition) in self._in_flight


class ForgottenExpansion(RefusedIsrChange):
    """Metadata has made a leader forget an ISR change that is in flight, so the leader cannot queue its next one."""

    def _has_forgotten(self, clue: looks.Clue) -> bool:
        return clue.name == "isr change queued" and self._stored.script.is_kraft


class ProducerSnapshot(Signature):
    """A broker has loaded a snapshot that ends after the record and a later one of the same producer, and has refused
    a sequence number before it, or its successor as the leader, appended the second copy."""

    invariants = OF_DUPLICATE

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._loaded: dict[_Replica, int] = {}  # the end offset of the snapshot
        self._forgotten: set[Content] = set()
        self._writers: dict[str, set[str]] = {}  # by partition: that broker and its successors

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.Clue) and fact.name == "producer snapshot loaded":
            self._loaded[fact.node, fact.partition] = fact.number
        elif isinstance(fact, looks.Clue) and fact.name == "sequence refused":
            end, entries = (
                self._loaded.get((fact.node, fact.partition), 0),
                self._stored.logs[fact.node, fact.partition].entries,
            )
            # The producer sends the later batches again too, so only the first duplicate has to be such a record.
            before = [entry.content for offset, entry in entries.items() if offset < end]
            last = {content.producer: content for content in before if isinstance(content, Numbered)}
            self._forgotten.update({*before} - {*last.values()})
            if len(before) > len(last):
                self._writers.setdefault(fact.partition, set()).add(fact.node)
                self._taint(self._stored.assignments.get(fact.partition, []), fact.partition)  # the followers copy it
        elif isinstance(fact, facts.BecameLeader) and fact.partition in self._writers:
            self._writers[fact.partition].add(fact.node)
        elif isinstance(fact, looks.RecoveryEnded) and not fact.overdue:
            self._writers.clear()
            self._forgotten.clear()

    def confirms(self, _invariant: str, breach: Breach) -> bool:
        logs = (self._stored.logs[name, breach.partition] for name in self._writers.get(breach.partition, ()))
        return breach.content in self._forgotten and any(log.contents[breach.content] > 1 for log in logs)


class ExpiredBatch(Signature):
    """The producer has given up a record and renumbered its open batches, of which this is the first to succeed."""

    invariants = OF_DUPLICATE

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._given_up: set[str] = set()
        self._renumbered: dict[tuple[str, str], list[Content]] = {}  # the later acks, by producer and partition

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.GivenUp):
            self._given_up.add(fact.node)
        elif isinstance(fact, looks.Clue) and fact.name == "sequence reset":
            self._renumbered[fact.node, fact.partition] = []
            self._taint(self._stored.assignments.get(fact.partition, []), fact.partition)
        elif isinstance(fact, looks.Acknowledged) and (fact.node, fact.partition) in self._renumbered:
            self._renumbered[fact.node, fact.partition].append(fact.content)
        elif isinstance(fact, looks.RecoveryEnded):
            self._given_up.intersection_update(node for (node, _), acks in self._renumbered.items() if not acks)

    def confirms(self, _invariant: str, breach: Breach) -> bool:
        producer = breach.content.producer if isinstance(breach.content, Numbered) else ""
        acknowledged = self._renumbered.get((producer, breach.partition))
        return producer in self._given_up and acknowledged is not None and acknowledged[:1] in ([], [breach.content])
