"""Passes each look to all checks."""

from __future__ import annotations

from fencepost.rehearse.facts import Row
from fencepost.rehearse.invariants import controller, leaders, log_shape, quorum, records, recovery
from fencepost.rehearse.invariants.findings import Findings
from fencepost.rehearse.invariants.stored import Stored
from fencepost.rehearse.kafka_files.metadata_log import METADATA_LOG
from fencepost.rehearse.script import Script

_NO_EXIT = "nothing-impossible"
_DAMAGING = {"wipe": "the wipe", "power_loss": "the power loss", "fail_disk": "the disk failure"}


def names_for(is_kraft: bool) -> list[str]:
    common = [*leaders.NAMES, *log_shape.NAMES, *records.NAMES, *recovery.NAMES, _NO_EXIT]
    if not is_kraft:
        return [*controller.NAMES, *recovery.ZOOKEEPER_NAMES, *common]
    of_kraft = [*leaders.KRAFT_NAMES, *log_shape.KRAFT_NAMES, *records.KRAFT_NAMES, *recovery.KRAFT_NAMES]
    return [*quorum.NAMES, *of_kraft, *common]


class Judge:
    def __init__(self, script: Script) -> None:
        self.findings = Findings(names_for(script.is_kraft))
        self._stored = stored = Stored(script)
        self.recovery = recovery.Recovery(stored, self.findings)
        self._quorum = quorum.QuorumCheck(stored, self.findings)
        self._controller = controller.ControllerCheck(script, self.findings)
        self._leaders = leaders.LeaderCheck(stored, self.findings)
        self._shape = log_shape.LogShapeCheck(stored, self.findings)
        self._records = records.RecordCheck(stored, self.findings)
        self._faulty_disks: set[str] = set()
        self._in_old_session: set[str] = set()

    @property
    def has_lost_metadata(self) -> bool:
        """The committed leaders and ISRs are then unknown, so no later look is judged."""
        return self._quorum.has_lost_metadata

    def look(self, now: float, facts: list[Row]) -> None:
        if self.has_lost_metadata:
            return
        self.findings.now = now
        for fact in facts:
            self._note_process(fact)
            self._stored.apply(fact)
        (self._quorum if self._stored.script.is_kraft else self._controller).check(facts)
        # The leaders come before the records, because an unclean election excuses the loss in the same look.
        for check in (self._leaders, self._shape, self._records, self.recovery):
            check.check(facts)
        for end in (fact for fact in facts if fact["fact"] == "end"):
            self._finish(end["is_impaired"])

    def _note_process(self, fact: Row) -> None:
        kind, node = fact["fact"], fact.get("node", "")
        if kind == "disk_fault":
            self._faulty_disks.add(node)
            logs = [name for name, replicas in self._stored.assignments.items() if node in replicas]
            logs += [METADATA_LOG] if node in self._stored.voters else []
            for log in logs if fact["what"] in _DAMAGING else []:
                self.findings.damage(log, f"{_DAMAGING[fact['what']]} of {node}")
        elif kind == "process_started" and not self._stored.script.is_kraft and node in self._stored.active:
            self._in_old_session.add(node)
        elif kind in ("process_started", "started"):
            self._in_old_session.discard(node)
        elif kind == "exit":
            what = f"{node} exits by itself with code {fact['code']}"
            if node in self._faulty_disks:
                self.findings.report(node, f"{what}, after a fault of its disk")
            elif node in self._in_old_session:
                self.findings.report(node, f"{what}, because it was started during its old ZooKeeper session")
            else:
                self.findings.breach(_NO_EXIT, node, ": ".join(filter(None, [what, fact["error"]])))

    def _finish(self, is_impaired: bool) -> None:
        """While a link or a disk is impaired, and after a breach, the nodes need not recover."""
        self.findings.observe(_NO_EXIT)
        duties = list(self.recovery.duties())
        undone = {duty.invariant for duty in duties if not duty.is_done}
        for duty in duties:
            if duty.invariant not in undone:
                self.findings.observe(duty.invariant)
            elif not duty.is_done and not is_impaired:
                self.findings.breach(duty.invariant, duty.node, duty.complaint)
        self._leaders.finish()
