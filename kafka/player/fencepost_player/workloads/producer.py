"""A producer: it sends numbered records at a fixed rate."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar

from fencepost_player.facts import Fact, Row
from fencepost_player.invariants.looks import Acknowledged, GivenUp
from fencepost_player.kafka_files.stored_records import Numbered
from fencepost_player.script import Producer, Script
from fencepost_player.workloads.client_log import Event, silent_windows
from fencepost_player.workloads.deliveries import checked_writes, is_comparable
from fencepost_player.workloads.transactions import transaction_facts, without_fenced_writes
from fencepost_player.workloads.workload import Remains

# This limit is part of the format of recordings; the simulator applies the same one to its own runs.
_FINAL_SILENCE = 2.0  # a silence that lasts to the end is listed from this length on


def count_reordered(values: Iterable[int]) -> int:
    """How many values occur for the first time after a greater one."""
    count, greatest = 0, -1
    for value in dict.fromkeys(values):
        count += value < greatest
        greatest = max(greatest, value)
    return count


def _offset_of(ack: Event) -> int:
    return int(ack.words[2]) if len(ack.words) > 2 else -1


def _partition_result(acks: Sequence[Event], logs: Mapping[str, list[int]], deleted: Collection[int]) -> dict[str, Any]:
    acknowledged = {int(ack.words[1]) for ack in acks}.difference(deleted)
    return {
        "acked": len(acks),
        "first_ack": acks[0].t,
        "last_ack": acks[-1].t,
        "silent": silent_windows([ack.t for ack in acks]),
        "acked_but_missing": {broker: len(acknowledged.difference(values)) for broker, values in logs.items()},
        "duplicated": {broker: len(values) - len(set(values)) for broker, values in logs.items()},
        "reordered": {broker: count_reordered(values) for broker, values in logs.items()},
    }


def producer_result(
    producer: Producer,
    events: Sequence[Event],
    values: Mapping[str, Mapping[str, list[int]]],
    end: float,
    deleted: Collection[int] = (),
) -> dict[str, Any]:
    """`values` has the producer's values in the final logs, by partition and broker. A deleted one is not missing."""
    acks: dict[str, list[Event]] = {}
    errors: dict[str, dict[str, Any]] = {}
    for event in events:
        if event.kind == "ack":
            acks.setdefault(event.words[0], []).append(event)
        elif event.kind == "error":
            error = errors.setdefault(event.words[0], {"count": 0, "first": event.t})
            error.update(count=error["count"] + 1, last=event.t)
    partitions = {n: _partition_result(acks[n], values.get(f"{producer.topic}-{n}", {}), deleted) for n in acks}
    # With several partitions, silence at the end may only mean that the partitioner has chosen another one.
    is_unfinished = sum(event.kind in ("ack", "error") for event in events) < producer.count
    if len(partitions) == 1 and is_unfinished and not producer.is_transactional:
        (only,) = partitions.values()
        if end - only["last_ack"] > _FINAL_SILENCE:
            only["silent"].append([only["last_ack"], end])
    return {"partitions": partitions, "errors": errors}


@dataclass(frozen=True)
class Producing:
    member: ClassVar[str] = "clients"
    script: Script
    client: Producer

    def task(self) -> Row:
        producer = self.client
        has_keys = producer.tombstone_every or self.script.may_compact(producer.topic)
        return {
            "kind": "producer",
            "number": self.script.producers.index(producer),
            "count": producer.count,
            "burst": producer.burst,
            "interval_us": producer.interval_us,
            "value_bytes": producer.value_bytes,
            "partitions": ",".join(map(str, producer.partitions)),
            **({"keys": producer.keys, "tombstone_every": producer.tombstone_every} if has_keys else {}),
            **(self._task_of_transactions() if producer.is_transactional else {}),
        }

    def _task_of_transactions(self) -> Row:
        producer = self.client
        later = [each.start_ms - producer.start_ms for each in self.script.rivals_of(producer)]
        successor = min((ms for ms in later if ms > 0), default=None)
        return {
            "kind": "transactional producer",
            **vars(producer.transactions),
            **({} if successor is None else {"successor_after_ms": successor}),
        }

    def facts(self, event: Event) -> Iterator[Fact]:
        name = self.client.name
        if event.kind == "ack":
            partition = f"{self.client.topic}-{event.words[0]}"
            yield Acknowledged(name, partition, Numbered(name, int(event.words[1])), _offset_of(event), event.t)
        elif event.kind == "error":
            yield GivenUp(name, Numbered(name, int(event.words[2])), event.words[0], int(event.words[1]), event.t)
        else:
            yield from transaction_facts(name, event)

    def result(self, remains: Remains) -> Row:
        producer, number = self.client, self.script.producers.index(self.client)
        events = without_fenced_writes(remains.events[producer.name])
        values = {
            partition: {broker: [value for n, value in log.values() if n == number] for broker, log in logs.items()}
            for partition, logs in remains.records.items()
        }
        return {
            **producer_result(
                producer, events, values, remains.end, {value for n, value in remains.deleted if n == number}
            ),
            **(checked_writes(producer, events, remains.end) if is_comparable(self.script, remains) else {}),
        }
