"""Says what the running nodes and the clients still have to do after the faults."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from fencepost.rehearse.facts import Row
from fencepost.rehearse.invariants.findings import Findings
from fencepost.rehearse.invariants.stored import Stored
from fencepost.rehearse.kafka_files.metadata_log import METADATA_LOG
from fencepost.rehearse.script import OFFSETS_TOPIC, ZOOKEEPER, Consumer, split_partition

NAMES = ["partition-led", "isr-recovers", "writes-answered", "reads-progress"]
KRAFT_NAMES = ["quorum-led", "fencing-follows-life"]
ZOOKEEPER_NAMES = ["one-controller"]
# A consumer that begins at the end of the log must have its position this many seconds after its start.
_FIRST_POSITION = 10


class Duty(NamedTuple):
    invariant: str
    is_done: bool
    node: str
    complaint: str


def _reader_of(consumer: Consumer) -> tuple[str, ...]:
    return ("group", consumer.config["group.id"]) if consumer.subscribes else (consumer.name,)


class Recovery:
    def __init__(self, stored: Stored, findings: Findings) -> None:
        self._stored, self._script, self._findings = stored, stored.script, findings
        self._restarted: set[str] = set()
        self._consumers = {each.name: each for each in stored.script.consumers}
        self._leading: set[tuple[str, str]] = set()  # by broker and partition, as the brokers have logged it
        self._believers: set[str] = set()
        self._answers: Counter[str] = Counter()
        self._read: dict[tuple[tuple[str, ...], str], set[str]] = {}  # contents, by reader and partition
        self._committed_epoch = 0

    def check(self, facts: list[Row]) -> None:
        for fact in facts:
            kind, node = fact["fact"], fact.get("node", "")
            if kind == "became_leader":
                self._leading.add((node, fact["partition"]))
            elif kind == "became_follower":
                self._leading.discard((node, fact["partition"]))
            elif kind == "believes_controller" or fact.get("role") == "leader":
                self._believers.add(node)
            elif kind in ("controller_resigned", "raft"):  # a resignation leaves no trace on the disk
                self._believers.discard(node)
            elif kind == "process_started":
                self._restarted.add(node)
                self._believers.discard(node)
                self._leading = {pair for pair in self._leading if pair[0] != node}
            elif kind in ("ack", "error"):
                self._answers[node] += 1
            elif kind == "read":
                self._read.setdefault((_reader_of(self._consumers[node]), fact["partition"]), set()).add(
                    fact["content"]
                )
            elif kind == "leader_change":
                self._committed_epoch = fact["raft_epoch"]

    def duties(self) -> Iterator[Duty]:
        """Each stage needs the earlier ones, so the duties end with the first stage that is not done."""
        control = list(self._of_quorum() if self._script.is_kraft else self._of_controller())
        for stage in (control, self._of_brokers(), self._of_partitions(), self._of_clients()) if control else ():
            duties = list(stage)
            yield from duties
            if not all(duty.is_done for duty in duties):
                return

    def _of_quorum(self) -> Iterator[Duty]:
        stored = self._stored
        running = [name for name in stored.voters if name in stored.awake]
        if 2 * len(running) <= len(stored.voters):
            return
        views = {name: stored.quorum_states.get(name, {"epoch": 0, "leader": -1}) for name in running}
        newest = max(views.values(), key=lambda view: (view["epoch"], view["leader"]))
        leader = self._script.name_of(newest["leader"])
        has_leader = leader in stored.awake and newest["epoch"] == self._committed_epoch and leader in self._believers
        complaint = f"the quorum has no leader, although {len(running)} of {len(stored.voters)} voters run"
        yield Duty("quorum-led", has_leader, running[0], complaint)
        for name in (each.name for each in self._script.servers if has_leader and each.name in stored.awake):
            last = stored.logs[name, METADATA_LOG].last_before(newest["epoch"] + 1) or (0, 0)
            yield Duty("quorum-led", last[0] == newest["epoch"], name, f"{name} does not follow the leader {leader}")

    def _of_controller(self) -> Iterator[Duty]:
        brokers = sorted(each.name for each in self._script.servers if each.name in self._stored.awake)
        if brokers and ZOOKEEPER in self._stored.awake:
            acting = sorted(self._believers.intersection(brokers))
            complaint = (
                f"/controller names {self._stored.holder or 'nobody'}, and {' and '.join(acting) or 'nobody'} acts"
            )
            yield Duty("one-controller", acting == [self._stored.holder], [*acting, *brokers][0], complaint)

    def _of_brokers(self) -> Iterator[Duty]:
        invariant = "fencing-follows-life" if self._script.is_kraft else "one-controller"
        for name in (each.name for each in self._script.servers if each.is_broker):
            is_awake = name in self._stored.awake
            complaint = (
                f"{name} runs, but is fenced or unregistered" if is_awake else f"{name} is down, but counts as live"
            )
            yield Duty(invariant, is_awake == (name in self._stored.active), name, complaint)

    def _is_led(self, partition: str) -> bool:
        leader = self._stored.leader_of(partition)
        return leader in self._stored.awake and (leader, partition) in self._leading

    def _of_partitions(self) -> Iterator[Duty]:
        stored = self._stored
        for partition, state in stored.partitions.items():
            candidates = stored.names(state["isr"] or state.get("eligible") or state.get("last_known", []))
            for name in sorted(stored.awake.intersection(candidates))[:1]:
                complaint = f"{partition} has no leader, although {name} runs and may lead"
                yield Duty("partition-led", self._is_led(partition), name, complaint)
            replicas = stored.assignments.get(partition, []) if self._is_led(partition) else []
            for name in sorted(stored.awake.intersection(replicas)):
                complaint = f"{name} runs, but is not in the ISR of {partition}"
                yield Duty("isr-recovers", name in stored.names(state["isr"]), name, complaint)

    def _partitions_of(self, topic: str) -> list[str]:
        return [each for each in self._stored.partitions if split_partition(each)[0] == topic]

    def is_available(self, topic: str) -> bool:
        def takes_writes(partition: str) -> bool:
            least = max(map(int, self._stored.values_of(partition, "min.insync.replicas", "1")))
            return self._is_led(partition) and len(self._stored.partitions[partition]["isr"]) >= least

        partitions = self._partitions_of(topic)
        return bool(partitions) and all(map(takes_writes, partitions))

    def _of_clients(self) -> Iterator[Duty]:
        writers, readers = self.waiting_producers(), self.waiting_consumers()
        for producer in (each for each in self._script.producers if self.is_available(each.topic)):
            complaint = f"{producer.count - self._answers[producer.name]} records of {producer.name} have no answer"
            yield Duty("writes-answered", producer.name not in writers, producer.name, complaint)
        for name, consumer in self._consumers.items():
            has_coordinator = not consumer.config.get("group.id") or self.is_available(OFFSETS_TOPIC)
            has_certain_position = all(self._has_position(consumer, each) for each in readers.get(name, []))
            if (
                name in self._stored.awake
                and self.is_available(consumer.topic)
                and has_coordinator
                and has_certain_position
            ):
                complaint = f"{name} has not read the end of {' and '.join(readers.get(name, []))}"
                yield Duty("reads-progress", name not in readers, name, complaint)

    def _has_position(self, consumer: Consumer, partition: str) -> bool:
        """A consumer may rightly have passed over the last record, after a loss or a reset to the latest offset."""
        if self._findings.is_damaged(partition):
            return False
        if consumer.config.get("auto.offset.reset") == "earliest":
            return True
        may_reset = consumer.subscribes or consumer.name in self._restarted
        return (_reader_of(consumer), partition) in self._read and not may_reset

    def waiting_producers(self) -> list[str]:
        return [each.name for each in self._script.producers if self._answers[each.name] < each.count]

    def waiting_consumers(self) -> dict[str, list[str]]:
        """The partitions whose last record each consumer or its group has not read."""
        unread = {
            name: [each for each in self._partitions_of(consumer.topic) if self._awaits(consumer, each)]
            for name, consumer in self._consumers.items()
        }
        return {name: partitions for name, partitions in unread.items() if partitions}

    def _awaits(self, consumer: Consumer, partition: str) -> bool:
        leader = self._stored.leader_of(partition)
        replicas = self._stored.assignments[partition] if leader == "none" else [leader]
        entries = max((self._stored.logs[name, partition].entries for name in replicas), key=len)
        if not entries or (consumer.seek or 0) > next(reversed(entries)):
            return False
        last = next(reversed(entries.values())).content
        read = self._read.get((_reader_of(consumer), partition), set())
        producer, value = map(int, last.split(":"))
        is_late = self._script.producers[producer].due(value) > consumer.start_ms / 1000 + _FIRST_POSITION
        return last not in read and (bool(read) or is_late or consumer.config.get("auto.offset.reset") == "earliest")
