"""The signatures of the documented bugs after which a replica lacks a committed record, or has one twice."""

from __future__ import annotations

import math
from collections import defaultdict

from fencepost_player import facts
from fencepost_player.invariants import looks
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.kafka_files.stored_records import Content, Numbered
from fencepost_player.script import split_partition
from fencepost_player.search.symptoms import OF_LACK

_Replica = tuple[str, str]  # a broker and a partition


class SkippedEpoch:
    """A leader has missed another broker's leadership, and counts a record that its follower truncated meanwhile."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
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
            else:
                self._skipped.pop(replica, None)
        elif isinstance(fact, looks.LogChanged) and (role := self._roles.get((fact.node, fact.log))):
            for entry in self._stored.logs[fact.node, fact.log].removed.values():
                self._truncated[fact.node, entry.content] = role.leader_epoch

    def explains(self, invariant: str, breach: Breach) -> bool:
        epoch = self._truncated.get((breach.node, breach.content))
        return invariant in OF_LACK and any(
            replica[1] == breach.log and epoch in skipped and self._stored.logs[replica].contents[breach.content] > 0
            for replica, skipped in self._skipped.items()
        )


class EligibleReplica:
    """A broker has been eligible ever since a reassignment took its replica."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._removed: defaultdict[str, set[int]] = defaultdict(set)

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.PartitionState):
            before = self._removed[fact.partition]
            self._removed[fact.partition] = {
                n for n in fact.eligible or [] if n in before or n not in (fact.replicas or [])
            }

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant == "eligible-replicas-complete" and breach.node in self._stored.names(
            [*self._removed[breach.log]]
        )


class RaisedMinIsr:
    """A leader has committed with an ISR that sufficed for the last min.insync.replicas that it could know."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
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

    def _known_minimum(self, state: facts.PartitionState) -> float:
        """A broker may learn only with its next fetch that a record is committed. Infinite: it has missed no change."""
        leader = self._stored.script.server(self._stored.script.name_of(state.leader))
        changes = self._changes[split_partition(state.partition)[0]]
        known = [int(each.value) for each in changes if each.offset < self._fetched[leader.name]]
        if len(known) == len(changes):
            return math.inf
        return known[-1] if known else int(leader.config.get("min.insync.replicas", 1))

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant == "eligible-replicas-complete" and (breach.node, breach.log) in self._unaware


class RefusedIsrChange:
    """A leader has lost a connection with an ISR change in flight, and the controller has refused the second copy.

    The partition's next change then admits a replica that lacks only records which were uncommitted at the refusal."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._acknowledged: set[Content] = set()
        self._in_flight: set[_Replica] = set()
        self._refused: dict[
            str, tuple[list[int], set[Content]]
        ] = {}  # by partition: the ISR and the acknowledged records
        self._admitted: dict[_Replica, set[Content]] = {}

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.Acknowledged):
            producer = next(each for each in self._stored.script.producers if each.name == fact.node)
            self._acknowledged.update([fact.content] if producer.config["acks"] == "all" else [])
        elif isinstance(fact, looks.Clue) and fact.name == "isr request lost":
            self._in_flight.update((fact.node, partition) for partition in self._stored.partitions)
        elif (
            isinstance(fact, looks.Clue)
            and fact.name == "replica ineligible"
            and (fact.node, fact.partition) in self._in_flight
        ):
            self._refused.setdefault(
                fact.partition, (self._stored.partitions[fact.partition].isr, {*self._acknowledged})
            )
        elif isinstance(fact, facts.PartitionState):
            isr, earlier = self._refused.pop(fact.partition, (fact.isr, set()))
            self._in_flight = {each for each in self._in_flight if each[1] != fact.partition}
            self._admitted = {each: value for each, value in self._admitted.items() if each[1] != fact.partition}
            for name in self._stored.names([node for node in fact.isr if node not in isr]):
                self._admitted[name, fact.partition] = earlier

    def explains(self, invariant: str, breach: Breach) -> bool:
        earlier = self._admitted.get((breach.node, breach.log))
        return invariant in OF_LACK and earlier is not None and breach.content not in earlier


class ProducerSnapshot:
    """A broker has loaded a snapshot that ends after the record and a later one of the same producer, and has refused
    a sequence number before it appended the second copy."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._loaded: dict[_Replica, int] = {}  # the end offset of the snapshot
        self._forgotten: set[Content] = set()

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

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant == "no-duplicate" and breach.content in self._forgotten


class ExpiredBatch:
    """The producer has given up a record and renumbered its open batches, of which this is the first to succeed."""

    def __init__(self, _: Stored) -> None:
        self._given_up: set[str] = set()
        self._renumbered: dict[tuple[str, str], list[Content]] = {}  # the later acks, by producer and partition

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.GivenUp):
            self._given_up.add(fact.node)
        elif isinstance(fact, looks.Clue) and fact.name == "sequence reset":
            self._renumbered[fact.node, fact.partition] = []
        elif isinstance(fact, looks.Acknowledged) and (fact.node, fact.partition) in self._renumbered:
            self._renumbered[fact.node, fact.partition].append(fact.content)
        elif isinstance(fact, looks.RecoveryEnded):
            self._given_up.intersection_update(node for (node, _), acks in self._renumbered.items() if not acks)

    def explains(self, invariant: str, breach: Breach) -> bool:
        if invariant != "no-duplicate" or not isinstance(breach.content, Numbered):
            return False
        producer = breach.content.producer
        return producer in self._given_up and breach.content in self._renumbered.get((producer, breach.log), [])[:1]
