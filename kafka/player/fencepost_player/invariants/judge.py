"""Passes each look to all checks."""

from __future__ import annotations

from collections.abc import Iterator

from fencepost_player.facts import TopicDeleted, UnknownRecord
from fencepost_player.invariants import (
    client_duties,
    commits,
    controller,
    leaders,
    log_shape,
    outcomes,
    positions,
    processes,
    quorum,
    records,
    recovery,
    timeouts,
    views,
)
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.excuses import Excuses
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.looks import Look, RecoveryEnded
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import Script

# After a breach of one of these, the committed metadata is not known, so no recovery can be required.
_OF_METADATA = {*quorum.NAMES, *log_shape.KRAFT_NAMES, *controller.NAMES}


def names_for(is_kraft: bool) -> list[str]:
    checks = (leaders, log_shape, records, positions, recovery, views, client_duties, processes, timeouts)
    common = [name for each in checks for name in each.NAMES] + commits.NAMES
    if not is_kraft:
        return [*controller.NAMES, *recovery.ZOOKEEPER_NAMES, *common]
    of_kraft = [*leaders.KRAFT_NAMES, *log_shape.KRAFT_NAMES, *records.KRAFT_NAMES, *recovery.KRAFT_NAMES]
    return [*quorum.NAMES, *of_kraft, *common]


class Judge:
    def __init__(self, script: Script) -> None:
        self.findings = findings = Findings([*names_for(script.is_kraft), *outcomes.names_in(script)])
        self.stored = stored = Stored(script)
        self.blindness = ""  # why the committed metadata is no longer known; no later look is judged
        self._excuses = excuses = Excuses(stored)
        self.recovery = recovery.Recovery(stored, findings)
        self.clients = client_duties.ClientDuties(stored, self.recovery, excuses, findings)
        self._views = views.ViewCheck(stored, findings)
        self._processes = processes.ProcessCheck(stored, excuses, findings)
        self._commits = commits.CommitCheck(stored, excuses, findings)
        self._quorum = quorum.QuorumCheck(stored, findings)
        self._controller = controller.ControllerCheck(script, findings)
        self._leaders = leaders.LeaderCheck(stored, excuses, findings)
        self._shape = log_shape.LogShapeCheck(stored, excuses, findings)
        self._records = records.RecordCheck(stored, excuses, findings)
        self._positions = positions.PositionCheck(excuses, findings)
        self._timeouts = timeouts.TimeoutCheck(stored, findings)

    def look(self, look: Look) -> None:
        for unknown in (fact for fact in look.facts if isinstance(fact, UnknownRecord)):
            self.blindness = self.blindness or f"the metadata log has {unknown.what}, which is unknown"
        script = self.stored.script
        for topic in (fact.topic for fact in look.facts if isinstance(fact, TopicDeleted)):
            if not script.needs_application or any(each.topic == topic for each in script.clients):
                self.blindness = self.blindness or f"the topic {topic} was deleted"
        if self.blindness:
            return
        self.findings.now = self.stored.now = look.t
        for fact in look.facts:
            self.stored.apply(fact)
        self._excuses.note(look.facts)
        self._processes.check(look.facts)
        outcomes.check(look.facts, self.findings)
        (self._quorum if self.stored.script.is_kraft else self._controller).check(look.facts)
        if self._quorum.has_lost_metadata:
            self.blindness = "the quorum has lost committed metadata"
            return
        # The leaders come before the records, because an unclean election excuses the loss in the same look.
        for check in (self._leaders, self._shape, self._records, self._positions, self._timeouts):
            check.check(look.facts)
        for duties in (self.recovery, self._views, self.clients, self._commits):
            duties.check(look.facts)
        for end in (fact for fact in look.facts if isinstance(fact, RecoveryEnded)):
            self._finish(end.overdue)

    def has_broken_metadata(self) -> bool:
        return not _OF_METADATA.isdisjoint(self.findings.breaches)

    def requires_recovery(self) -> bool:
        return not self.stored.is_impaired() and not self.has_broken_metadata()

    def duties(self) -> Iterator[Duty]:
        """Each stage needs the earlier ones, so the duties end with the first stage that is not done."""
        control = list(self.recovery.of_controller())
        stages = [control, self.recovery.of_brokers(), self.recovery.of_partitions()]
        if self.requires_recovery():  # otherwise nobody asks the servers, and nobody waits for a group
            stages += [self._views.duties(), self.clients.of_writes_and_groups(), self.clients.of_reads()]
            stages += [self.clients.of_commits()]
        else:
            stages += [self.clients.of_writes_and_groups(), self.clients.of_reads()]
        for stage in stages if control else []:
            duties = list(stage)
            yield from duties
            if not all(duty.is_done for duty in duties):
                return

    def _finish(self, overdue: list[str]) -> None:
        self._processes.finish()
        duties = list(self.duties())
        undone = {duty.invariant for duty in duties if not duty.is_done}
        for duty in duties:
            if duty.invariant not in undone:
                self.findings.observe(duty.invariant)
            elif not duty.is_done and duty.invariant in overdue and self.requires_recovery():
                self.findings.breach(
                    duty.invariant, duty.node, duty.complaint, code=duty.code, partition=duty.partition
                )
        self._leaders.finish()
        self.findings.first_errors.clear()  # they do not explain a later breach
