"""Says which harm acks=0, acks=1 and enable.idempotence=false permit. Each needs an event that concerns the record."""

import math

from fencepost_player import facts
from fencepost_player.facts import name_in_kafka
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.history import History, Outcome, has_client_records
from fencepost_player.invariants.log_facts import BatchDropped, BatchRetried
from fencepost_player.invariants.permissions import Allowed, Scope
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.stored_records import Numbered, Record

_LOOK = 1.0  # seconds; a record that no look has seen has vanished this soon after its write


class WeakSettings:
    def __init__(self, stored: Stored, history: History) -> None:
        self._stored, self._history, self._permissions = stored, history, stored.permissions
        self._weak = {each.name: each for each in stored.script.producers if not each.is_idempotent}
        self._elections: dict[str, facts.PartitionState] = {}  # the first state of each partition's last leader

    def note(self, new: list[facts.Fact]) -> None:
        """`Stored` has these facts already."""
        grant, assignments = self._permissions.grant, self._stored.assignments
        for fact in new if self._weak else ():
            if isinstance(fact, facts.PartitionState) and fact.leader >= 0 and has_client_records(fact.partition):
                self._note_leader(fact)
            elif isinstance(fact, looks.LogChanged) and (election := self._elections.get(fact.log)):
                for record in fact.appended:
                    self._note_record(election, record)
            elif isinstance(fact, BatchRetried):
                grant("a retry", Scope(Allowed.RETRY, name_in_kafka(fact.partition), fact.node), seconds=0)
            elif isinstance(fact, facts.Truncates):
                grant("a truncation", Scope(Allowed.TRUNCATION, fact.partition), seconds=0)
            elif isinstance(fact, looks.DiskDamaged):
                for partition in (name for name, replicas in assignments.items() if fact.node in replicas):
                    grant(fact.cause, Scope(Allowed.TRUNCATION, partition), seconds=0)
        if any(isinstance(each, (looks.Conditions, looks.FaultStruck, BatchDropped)) for each in new):
            self._note_obstacles(new)

    def for_loss(self, ack: looks.Acknowledged, reached: float, has_leader: bool) -> str | None:
        """The deciding replica lacks the record. `reached` is when the last earlier record that it has was due."""
        partition, cause = ack.partition, self._permissions.cause
        due, answered = self._history.due(ack.content), self._history.writes[ack.node][ack.content.value].t
        producer = self._history.producers[ack.node]
        acks, copies = producer.config["acks"], self._history.logs[partition].copies[ack.content]
        event = cause(Scope(Allowed.UNREPLICATED, partition), ack.content)
        holders = self._history.logs[partition].holders[ack.content]
        if not has_leader and any(self._stored.logs[node, partition].contents[ack.content] for node in holders):
            event = "the election that is still to come"
        if not copies or ack.offset not in (-1, *copies):
            event = event or cause(Scope(Allowed.TRUNCATION, partition), since=due, until=answered + _LOOK)
        if acks == "0" and not copies:  # the producer has only sent it, perhaps into a connection that was dead by then
            arrival = answered + deadlines.of_request(producer)
            event = event or self._obstacle(ack.node, partition, reached, arrival)
            event = event or (None if self._stored.now > arrival else "its time on the network")
        return event and f"acks={acks}"

    def for_copy(self, partition: str, write: Numbered, is_second: bool) -> str | None:
        """The log has the record twice, or after a later record."""
        if write.producer not in self._weak:
            return None
        call = self._history.writes[write.producer].get(write.value)
        due, answered, cause = self._history.due(write), call.t if call else math.inf, self._permissions.cause
        event = cause(Scope(Allowed.RETRY, name_in_kafka(partition), write.producer), since=due, until=answered)
        if not is_second and not event:  # a request that waits for no answer, or at a deposed leader, can be overtaken
            event = cause(Scope(Allowed.NEW_LEADER, partition), since=due, until=answered)
            if call and call.outcome is Outcome.UNKNOWN:
                event = "a request that was given up"
            elif self._weak[write.producer].config["acks"] == "0":
                event = self._obstacle(write.producer, partition, due, answered + deadlines.LEAST)
        return event and "enable.idempotence=false"

    def _obstacle(self, producer: str, partition: str, since: float, until: float) -> str | None:
        scopes = Scope(Allowed.DROP, partition, producer), Scope(Allowed.NEW_LEADER, partition)
        return next(filter(None, (self._permissions.cause(each, since=since, until=until) for each in scopes)), None)

    def _note_leader(self, state: facts.PartitionState) -> None:
        if state.leader != self._elections.setdefault(state.partition, state).leader:
            self._elections[state.partition] = state
            self._permissions.grant("a new leader", Scope(Allowed.NEW_LEADER, state.partition), seconds=0)
            for record in self._stored.written[state.partition]:
                self._note_record(state, record)

    def _note_record(self, election: facts.PartitionState, record: Record) -> None:
        leader, scope = self._stored.script.name_of(election.leader), Scope(Allowed.UNREPLICATED, election.partition)
        if record.epoch >= election.leader_epoch:
            self._permissions.end(scope, record.content)
        elif not self._stored.logs[leader, election.partition].contents[record.content]:
            self._permissions.grant(f"the election of {leader}", scope, record.content)

    def _note_obstacles(self, new: list[facts.Fact]) -> None:
        stored, now = self._stored, self._stored.conditions
        lasting = {*now.slow_disks, *now.failed_disks, *(node for link in now.links for node in link)}
        struck = {each.node for each in new if isinstance(each, BatchDropped)}
        struck.update(*((*each.who, *each.sources, *each.to) for each in new if isinstance(each, looks.FaultStruck)))
        for producer in (each for each in self._weak.values() if each.config["acks"] == "0"):
            for partition in stored.partitions_of(producer.topic):
                replicas, scope = {*stored.assignments[partition]}, Scope(Allowed.DROP, partition, producer.name)
                if lasting & {producer.name, *replicas} or not replicas <= stored.awake:
                    self._permissions.grant("a fault", scope)
                elif struck & {producer.name, *replicas} or self._permissions.cause(scope):
                    self._permissions.grant("a fault", scope, seconds=0)
