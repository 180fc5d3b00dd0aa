"""Passes each look to all checks."""

from collections.abc import Iterable, Iterator
from itertools import chain

from fencepost_player.facts import UnknownRecord
from fencepost_player.invariants import (
    client_transactions,
    commits,
    compaction,
    consumers,
    controller,
    copies,
    directories,
    harms,
    leaders,
    log_shape,
    log_starts,
    markers,
    outcomes,
    processes,
    producers,
    program_commits,
    quorum,
    reads,
    records,
    recovery,
    registrations,
    requests,
    sequences,
    snapshots,
    timeouts,
    topics,
    transaction_duties,
    views,
)
from fencepost_player.invariants.client_obstacles import ClientObstacles
from fencepost_player.invariants.directory_state import DirectoryState
from fencepost_player.invariants.duties import Duty, sentences_about
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History
from fencepost_player.invariants.looks import ClientFailed, End, Look, RecoveryEnded
from fencepost_player.invariants.lost_records import LostRecords
from fencepost_player.invariants.obstacles import Obstacles
from fencepost_player.invariants.old_settings import OldSettings
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.weak_settings import WeakSettings
from fencepost_player.script import Script

# After a breach of one of these, the committed metadata is not known, so no recovery can be required.
_OF_METADATA = {*quorum.NAMES, *log_shape.KRAFT_NAMES, *controller.NAMES}


def names_for(is_kraft: bool) -> list[str]:
    """The invariants of every play."""
    of_records = (log_shape, log_starts, compaction, records, producers, sequences, reads, harms)
    checks = (leaders, topics, requests, *of_records, recovery, views, consumers, commits, processes, timeouts)
    common = [name for each in checks for name in each.NAMES]
    if not is_kraft:
        return [*controller.NAMES, *recovery.ZOOKEEPER_NAMES, *common]
    of_kraft = [*leaders.KRAFT_NAMES, *log_shape.KRAFT_NAMES, *records.KRAFT_NAMES, *recovery.KRAFT_NAMES]
    return [*quorum.NAMES, *of_kraft, *snapshots.KRAFT_NAMES, *registrations.KRAFT_NAMES, *common]


def names_in(script: Script) -> list[str]:
    of_features = (outcomes, markers, client_transactions, copies, directories)
    return [*names_for(script.is_kraft), *(name for each in of_features for name in each.names_in(script))]


class Judge:
    def __init__(self, script: Script) -> None:
        self.findings = findings = Findings(names_in(script))
        self.stored = stored = Stored(script)
        self.blindness = ""  # why the committed metadata is no longer known; no later look is judged
        self._directories = DirectoryState(stored)
        self._lost = lost = LostRecords(stored, self._directories)
        self._old_settings = OldSettings(stored)
        self.obstacles = obstacles = Obstacles(stored, self._directories)
        self.unchecked: list[str] = []  # at the end, a sentence about each lasting fault that has waived duties
        self.recovery = recovery.Recovery(stored, obstacles, findings)
        self.history = history = History(script)
        self._weak = WeakSettings(stored, history)
        self._views = views.ViewCheck(stored, obstacles, findings)
        self._clients = ClientObstacles(stored, obstacles, self.recovery, self._views)
        self._processes = processes.ProcessCheck(stored, self._directories, findings)
        self._registrations = registrations.RegistrationCheck(stored)
        self.commits = program_commits.GroupCommitCheck(stored, history, self.recovery, self._directories, findings)
        self.markers = markers.MarkerCheck(stored, self.recovery, findings)
        self._quorum = quorum.QuorumCheck(stored, findings)
        self._controller = controller.ControllerCheck(script, findings)
        self._leaders = leaders.LeaderCheck(stored, lost, findings)
        self._shape = log_shape.LogShapeCheck(stored, findings)
        self._topics = topics.TopicCheck(stored, history, findings)
        self._requests = requests.RequestCheck(stored, history, obstacles, findings)
        self._compaction = compaction.CompactionCheck(stored, history, findings)
        self._starts = log_starts.LogStartCheck(stored, history, findings)
        self._records = records.RecordCheck(stored, history, findings)
        self._sequences = sequences.SequenceCheck(stored, history, findings)
        self._reads = reads.ReadCheck(stored, history, self._records, findings)
        self.producers = producers.ProducerCheck(stored, history, self._records, lost, findings)
        self.consumers = consumers.ConsumerDuties(
            stored, history, self.producers, self.recovery, self.markers, findings
        )
        self._transactions = calls = client_transactions.TransactionCheck(
            stored, history, self._records, self.markers, findings
        )
        self.transactors = transaction_duties.TransactionDuties(stored, history, calls, self.recovery, findings)
        self._copies = copies.CopyCheck(stored, history, calls, findings)
        self.harms = harms.HarmCheck(stored, history, self._reads, self._weak, findings)
        self.failovers = directories.FailoverCheck(stored, self._directories, findings)
        self._offline = directories.OfflineCheck(stored, self._directories, findings)
        self._moves = directories.MoveCheck(stored, self._directories, findings)
        self._timeouts = timeouts.TimeoutCheck(stored, findings)
        protocols = {each.name: each.config.get("group.protocol", "").lower() for each in script.consumers}
        self._new_protocol = {name for name, protocol in protocols.items() if protocol == "consumer"}

    def look(self, look: Look) -> None:
        for unknown in (fact for fact in look.facts if isinstance(fact, UnknownRecord)):
            self.blindness = self.blindness or f"the metadata log has {unknown.what}, which is unknown"
        for failure in (fact for fact in look.facts if isinstance(fact, ClientFailed)):
            if failure.exception == "UnsupportedVersionException" and failure.node in self._new_protocol:
                lack = f"this Kafka does not offer the group.protocol of {failure.node} (Kafka 4.0 or later does)"
                self.blindness = self.blindness or lack
        if self.blindness:
            return
        self.findings.now = look.t
        self.findings.of_look.clear()
        self.history.note(look.t, look.facts)
        self.stored.apply_look(look)
        for source in (self._directories, self._lost, self._old_settings, self._weak, self.obstacles):
            source.note(look.facts)  # they say what is permitted
        self._topics.check(look.facts)
        self._processes.check(look.facts)
        outcomes.check(look.facts, self.findings)
        (self._quorum if self.stored.script.is_kraft else self._controller).check(look.facts)
        if self._quorum.has_lost_metadata:
            self.blindness = "the quorum has lost committed metadata"
            return
        snapshots.check(look.facts, self.findings)
        # The leaders come before the records, because an unclean election excuses the loss in the same look.
        for check in (
            self._leaders,
            self._compaction,
            self._shape,
            self._starts,
            self._records,
            self.markers,
            self.producers,
            self._reads,
            self._transactions,
            self._copies,
            self._requests,
            self._timeouts,
            self.failovers,
            self._offline,
            self._moves,
        ):
            check.check(look.facts)
        is_end = any(isinstance(fact, End) for fact in look.facts)
        committed = self._records.take_committed() + (self._records.uncommitted() if is_end else [])
        self.producers.check_order(committed)
        self._sequences.check(committed)
        self._copies.check_fates(self._transactions.check_markers(committed))
        for duties in (self.recovery, self._registrations, self._views, self.transactors, self.consumers, self.commits):
            duties.check(look.facts)
        for end in (fact for fact in look.facts if isinstance(fact, RecoveryEnded)):
            self.harms.check(is_end)
            self._finish(end.overdue, is_end)

    def has_broken_metadata(self) -> bool:
        return not _OF_METADATA.isdisjoint(self.findings.breaches)

    def busy_topics(self) -> set[str]:
        """The topics of the running clients that have not finished."""
        busy = {*self.producers.waiting(), *self.transactors.busy(), *self.consumers.busy()}
        return {each.topic for each in self.stored.script.clients if each.name in busy}

    def duties(self) -> list[Duty]:
        """Those that are required now."""
        return [duty for duty in self._all_duties() if not duty.obstacle]

    def _all_duties(self) -> Iterator[Duty]:
        """Each stage needs the earlier ones, so the duties end with the first stage that lacks a required one."""
        for stage in () if self.has_broken_metadata() else self._stages():
            duties = list(stage)
            yield from duties
            if not all(duty.is_done or duty.obstacle for duty in duties):
                return

    def _stages(self) -> Iterator[Iterable[Duty]]:
        yield self.recovery.of_controller()
        yield self.recovery.of_brokers()
        yield self.recovery.of_partitions()
        of_servers = chain(self._registrations.duties(), self._moves.duties(), self.commits.duties())
        yield [
            *self._views.duties(),
            *(each._replace(obstacle=self.obstacles.of_server(each.node)) for each in of_servers),
        ]
        yield (waived := list(self._clients.waived_duties()))

        def of_free_clients(*duties: Iterable[Duty]) -> Iterator[Duty]:
            return (duty for duty in chain(*duties) if all(duty.node != each.node for each in waived))

        consumers = self.consumers
        yield of_free_clients(self.producers.duties(self.recovery), self.transactors.duties(), consumers.of_groups())
        yield self.markers.duties()
        yield of_free_clients(consumers.of_reads())
        yield of_free_clients(consumers.of_commits(), self._copies.duties(consumers, self.transactors))

    def _finish(self, overdue: list[str], is_end: bool) -> None:
        self._processes.finish()
        duties, states = self.duties(), self.findings.states
        undone = {duty.invariant for duty in duties if not duty.is_done}
        for duty in duties:
            if duty.invariant not in undone:
                self.findings.observe(duty.invariant)
            elif not duty.is_done and duty.invariant in overdue:
                since = self.findings.hints.onset_of(duty.node, duty.partition)
                self.findings.breach(
                    duty.invariant, duty.node, duty.complaint, code=duty.code, partition=duty.partition, since=since
                )
        if is_end:
            waived = [duty for duty in self._all_duties() if duty.obstacle]
            self.unchecked = sentences_about(waived)
            states.update({duty.invariant: "unchecked" for duty in waived if states[duty.invariant] == "unobserved"})
        self._leaders.finish()
        self.findings.hints.forget_errors()
