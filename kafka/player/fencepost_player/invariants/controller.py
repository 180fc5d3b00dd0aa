"""Checks the elections and the fencing of the controller in ZooKeeper mode, from ZooKeeper's transaction log."""

from fencepost_player.facts import BelievesController, ControllerElected, Fact, PartitionState
from fencepost_player.invariants.findings import Findings
from fencepost_player.releases.distribution import numbers_of
from fencepost_player.script import ZOOKEEPER, Script

NAMES = ["controller-epoch-grows", "one-controller-per-epoch", "zombie-controller-writes-nothing", "stored-epochs-grow"]
_FIRST_ALTER_ISR = (2, 7)  # until then, a leader wrote its ISR itself, with the controller epoch that it knew (KIP-497)


class ControllerCheck:
    def __init__(self, script: Script, findings: Findings) -> None:
        self._name_of, self._findings = script.name_of, findings
        levels = (server.config.get("inter.broker.protocol.version", script.version) for server in script.servers)
        self._leaders_write = any(numbers_of(level.partition("-")[0]) < _FIRST_ALTER_ISR for level in levels)
        self._epoch = 0
        self._controllers: dict[int, str] = {}
        self._leader_epochs: dict[str, int] = {}

    def check(self, facts: list[Fact]) -> None:
        for fact in facts:
            if isinstance(fact, ControllerElected):
                self._check_election(self._name_of(fact.broker), self._epoch if fact.epoch is None else fact.epoch)
            elif isinstance(fact, BelievesController):  # only its log shows a broker that wrongly assumes victory
                self._note_controller(fact.node, fact.epoch)
            elif isinstance(fact, PartitionState):
                self._check_write(fact.partition, fact.controller_epoch or 0, fact.leader_epoch)

    def _check_election(self, broker: str, epoch: int) -> None:
        if self._controllers:
            self._findings.observe("controller-epoch-grows")
            self._findings.observe("one-controller-per-epoch")
        if epoch != self._epoch + 1:
            what = f"{broker} is elected with controller epoch {epoch} after epoch {self._epoch}"
            self._findings.breach("controller-epoch-grows", broker, what)
        self._epoch = epoch
        self._note_controller(broker, epoch)

    def _note_controller(self, broker: str, epoch: int) -> None:
        first = self._controllers.setdefault(epoch, broker)
        if first != broker:
            what = f"{first} and {broker} are both elected with controller epoch {epoch}"
            self._findings.breach("one-controller-per-epoch", broker, what)

    def _check_write(self, partition: str, epoch: int, leader_epoch: int) -> None:
        writer, before = self._controllers.get(epoch, ZOOKEEPER), self._leader_epochs.get(partition, -1)
        self._leader_epochs[partition] = leader_epoch
        if before >= 0:
            self._findings.observe("stored-epochs-grow")
        if leader_epoch < before:
            what = f"the leader epoch of {partition} falls from {before} to {leader_epoch}"
            self._findings.breach("stored-epochs-grow", writer, what, partition=partition)
        if len(self._controllers) > 1:
            self._findings.observe("zombie-controller-writes-nothing")
        if epoch < self._epoch and not (self._leaders_write and leader_epoch == before):
            what = f"{writer} writes the state of {partition} with controller epoch {epoch} in epoch {self._epoch}"
            self._findings.breach("zombie-controller-writes-nothing", writer, what, partition=partition)
