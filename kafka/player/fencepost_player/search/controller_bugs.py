"""The signatures of the documented bugs of the KRaft controller, and of the brokers that read its log."""

import math

from fencepost_player import facts
from fencepost_player.invariants import looks, recovery, registrations, snapshots
from fencepost_player.invariants.directories import LEADS_NOTHING
from fencepost_player.invariants.directory_facts import DirectoryListed, DirectoryOffline
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored
from fencepost_player.releases.distribution import line_of
from fencepost_player.search.signature import Signature


class NewDisk(Signature):
    """A broker with a new disk was unfenced before the controller assigned its replica to that disk."""

    invariants = ("partition-led",)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._states: dict[str, facts.PartitionState] = {}
        self._unassigned: set[tuple[str, str]] = set()  # brokers and partitions

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.DiskDamaged) and fact.is_replaced:
            self._unassigned.update((fact.node, partition) for partition in self._states)
        elif isinstance(fact, facts.PartitionState):
            before, self._states[fact.partition] = self._states.get(fact.partition, fact), fact
            active = {(name, fact.partition) for name in self._stored.active}
            if fact.leader >= 0:
                self._cure(partition=fact.partition)
                self._unassigned -= {
                    (name, fact.partition) for name in self._stored.names([*{*fact.isr} - {*before.isr}])
                }
            elif (before.leader, before.isr) == (fact.leader, fact.isr):  # the record changes only a directory
                self._taint((name for name, _ in self._unassigned & active), fact.partition)


class UnreportedDirectory(Signature):
    """A broker with a new disk published its first metadata before the reassignment that had given it the replica.

    A running broker never reports the directory of such a replica, so the controller also ignores its failure."""

    invariants = ("partition-led", LEADS_NOTHING)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._committed_end = 0
        self._replicas: dict[str, list[str]] = {}
        # By broker and partition, an offset of the metadata log just after that reassignment:
        self._added: dict[tuple[str, str], int] = {}
        self._on_old_disk: dict[tuple[str, str], int] = {}
        self._first_offsets: dict[str, int] = {}  # that each broker's process has published
        # The replicas that a reassignment has given to the present process. None: the replica has no folder yet.
        self._directories: dict[tuple[str, str], int | None] = {}
        self._offline: set[tuple[str, int]] = set()  # by broker and directory

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.MetadataCommitted):
            self._committed_end = fact.entries[-1][0] + 1
        elif isinstance(fact, (looks.ProcessStarted, DirectoryListed, DirectoryOffline)):
            self._note_directory(fact)
        elif isinstance(fact, looks.DiskDamaged) and fact.is_replaced:
            self._on_old_disk.update({pair: end for pair, end in self._added.items() if pair[0] == fact.node})
        elif isinstance(fact, looks.Clue) and fact.name == "first metadata":
            self._first_offsets[fact.node] = fact.number
        elif isinstance(fact, facts.PartitionState):
            replicas = self._stored.names(fact.replicas)
            for name in set(replicas) - set(self._replicas.get(fact.partition, replicas)):
                self._added[name, fact.partition] = self._committed_end
                self._on_old_disk.pop((name, fact.partition), None)
                self._directories[name, fact.partition] = None
            self._replicas[fact.partition] = replicas
        else:
            return
        # The cluster can recover while another replica leads.
        self._cure()
        for (node, partition), end in self._on_old_disk.items():
            state = self._stored.partitions.get(partition)
            if state and state.leader < 0 and self._first_offsets.get(node, end) + 1 < end:
                self._taint([node], partition, ["partition-led"])
        for (node, partition), directory in self._directories.items():
            if (node, directory) in self._offline:
                self._taint([node], partition, [LEADS_NOTHING])

    def _note_directory(self, fact: looks.ProcessStarted | DirectoryListed | DirectoryOffline) -> None:
        """A start reports every replica of the broker, and a move reports its own."""
        if isinstance(fact, DirectoryOffline):
            self._offline.add((fact.node, fact.directory))
        elif isinstance(fact, looks.ProcessStarted):
            self._offline = {each for each in self._offline if each[0] != fact.node}
            self._directories = {key: value for key, value in self._directories.items() if key[0] != fact.node}
        else:
            for replica in [each for each in self._directories if each[0] == fact.node]:
                is_listed = facts.name_in_kafka(replica[1]) in fact.replicas
                if is_listed and self._directories[replica] in (None, fact.directory):
                    self._directories[replica] = fact.directory
                elif is_listed:
                    del self._directories[replica]


class ReplicaAfterSnapshot(Signature):
    """A running broker has loaded a snapshot instead of the record that removed its replica."""

    invariants = ("only-assigned-replicas",)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._committed = range(0)  # the offsets of the latest look
        self._replicas: dict[str, list[str]] = {}
        self._removals: dict[tuple[str, str], range] = {}  # by broker and partition
        self._skipped_from = 0

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.MetadataCommitted):
            self._committed = range(fact.entries[0][0], fact.entries[-1][0] + 1)
        elif isinstance(fact, facts.PartitionState):
            replicas = self._stored.names(fact.replicas)
            for name in set(self._replicas.get(fact.partition, [])) - set(replicas):
                self._removals[name, fact.partition] = self._committed
            for name in replicas:
                self._cure(name, fact.partition)
            self._replicas[fact.partition] = replicas
        elif isinstance(fact, looks.ProcessStarted):  # a start looks for stray replicas
            self._cure(fact.node)
        elif isinstance(fact, looks.Clue) and fact.name == "records skipped from":
            self._skipped_from = fact.number + 1
        elif isinstance(fact, looks.Clue) and fact.name == "records skipped to":
            for (node, partition), at in self._removals.items():
                if node == fact.node and self._skipped_from < at.stop and at.start < fact.number:
                    self._taint([node], partition)


class LateRegistration(Signature):
    """The controller has given one process of a broker two broker epochs, and refuses the heartbeats with the first."""

    invariants = ("fencing-follows-life",)
    codes = (recovery.NOT_ADMITTED, recovery.NOT_STARTED)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._name_of = stored.script.name_of
        self._epochs: dict[str, set[int | None]] = {}

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.ProcessStarted):
            self._epochs.pop(fact.node, None)
            self._cure(fact.node)
        elif isinstance(fact, facts.BrokerRegistered):
            self._epochs.setdefault(self._name_of(fact.broker), set()).add(fact.broker_epoch)
        elif isinstance(fact, looks.HeartbeatRefused) and fact.error == "STALE_BROKER_EPOCH":
            self._taint([fact.node] if len(self._epochs.get(fact.node, ())) > 1 else [])


class RestartKeepsLeadership(Signature):
    """A new process has replaced a registration that was not yet fenced, and no partition changed (KAFKA-18106)."""

    invariants = ("inactive-brokers-lead-nothing",)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._releases = [stored.script.version, *(step.release for step in stored.script.upgrades)]
        self._unfenced: set[str] = set()
        self._kept: dict[str, float] = {}  # by broker, the time of the last look that its registration explains

    def note(self, fact: facts.Fact) -> None:
        stored = self._stored
        if isinstance(fact, looks.UpgradeEnded) and not fact.complaint:
            self._releases = self._releases[1:] or self._releases
        elif isinstance(fact, (facts.BrokerRegistered, facts.BrokerChanged)):
            broker = stored.script.name_of(fact.broker)
            is_replaced = isinstance(fact, facts.BrokerRegistered) and broker in self._unfenced
            if fact.fenced is False:
                self._unfenced.add(broker)
                self._kept[broker] = min(self._kept.get(broker, 0), stored.now)
                return
            if is_replaced and line_of(self._releases[0]) < (4, 0):
                self._kept[broker] = math.inf
                for partition in (name for name, state in stored.partitions.items() if fact.broker in state.isr):
                    self._taint((each.name for each in stored.script.servers if each.is_controller), partition)
            self._unfenced.discard(broker)

    def confirms(self, _invariant: str, breach: Breach, /) -> bool:
        """The breach names the controller, so the bug must explain each inactive member of the ISR."""
        kept = {broker for broker, until in self._kept.items() if breach.t <= until}
        members = {*self._stored.names(self._stored.partitions[breach.partition].isr)}
        return bool(members & kept) and members - self._stored.active <= kept


class DeletedTopicSettings(Signature):
    """A server that has had to catch up can replay a topic's settings and its deletion together, and keeps the former.

    Every server can get that image with a controller's snapshot."""

    invariants = (snapshots.NAME,)
    codes = ("extra setting",)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._keys: dict[str, set[str]] = {}  # by topic
        self._deleted: set[str] = set()  # the words for each setting that a deletion has ended
        self._delayed: set[str] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.ConfigChanged):
            self._keys.setdefault(fact.topic, set()).add(fact.key)
        elif isinstance(fact, facts.TopicDeleted):
            topic = facts.name_in_kafka(fact.topic)
            self._deleted |= {f"the setting {key} of the topic {topic}" for key in self._keys.get(fact.topic, ())}
        elif isinstance(fact, looks.FaultStruck):
            self._delayed.update(fact.who, fact.sources, fact.to)
        elif isinstance(fact, snapshots.SnapshotCompared):
            controllers = (each.name for each in self._stored.script.servers if each.is_controller)
            self._taint([] if self._delayed.isdisjoint([fact.node, *controllers]) else [fact.node])

    def confirms(self, _invariant: str, breach: Breach) -> bool:
        return breach.content in self._deleted


class AbandonedRegistration(Signature):
    """Before Kafka 4.4, a controller whose registration has timed out waits for that request for ever."""

    invariants = (registrations.NAME,)
    codes = ("controller",)

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.ProcessStarted):
            self._cure(fact.node)
        elif (
            isinstance(fact, looks.ErrorLogged) and "RegistrationResponseHandler: channel manager timed" in fact.message
        ):
            self._taint([fact.node] if line_of(self._stored.script.version) < (4, 4) else [])
