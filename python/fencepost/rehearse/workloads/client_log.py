"""Turns the output of the clients and the brokers' final logs into the "clients" and "readers" of a recording.

Each line of Clients.java begins with the wall-clock time in milliseconds, and goes on with one of these:
`ack PARTITION VALUE`, `error EXCEPTION PARTITION VALUE`, `read COUNT PARTITION:OFFSET:PRODUCER:VALUE...`, `died TEXT`.
The partition of an error is -1 if the producer does not know it.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from fencepost.rehearse.errors import RehearsalError
from fencepost.rehearse.kafka_files.record_batches import Batch
from fencepost.rehearse.kafka_files.text_log import time_of_line
from fencepost.rehearse.script import Producer

# These limits are part of the format of recordings; the simulator applies the same ones to its own runs.
_SILENCE = 1.0  # a longer gap is a silent window
_FINAL_SILENCE = 2.0  # a silence that lasts to the end is listed from this length on
_SAME_ANSWER = 2.0  # equal preferred replicas that are closer in time are one row
_ASKED_MAX = 60  # for each partition

_FETCH = re.compile(
    r"fetch request for partition (\S+) at position FetchPosition\{offset=(\d+).* to node \S+ \(id: (\d+)"
)
_LIBRDKAFKA_FETCH = re.compile(r"/(\d+): Fetch topic (\S+) \[(\d+)\] at offset (\d+)")
_PREFERRED = re.compile(r"Updating preferred read replica for partition (\S+) to (-?\d+)")


@dataclass(frozen=True)
class Event:
    t: float  # seconds from the scenario's 0
    kind: str
    words: list[str]


def events_of(lines: Iterable[str], zero: float) -> list[Event]:
    rows = (line.split() for line in lines)
    return [Event(round(int(time) / 1000 - zero, 3), kind, words) for time, kind, *words in rows]


def _silent_windows(times: Sequence[float]) -> list[list[float]]:
    return [[before, after] for before, after in zip(times, times[1:]) if after - before > _SILENCE]


Identity = tuple[int, int]  # of a record: the number of its producer, and its value


def identities_in(log: Iterable[Batch]) -> dict[int, Identity]:
    """By offset, ascending. Clients.java writes each record as "PRODUCER:VALUE"."""
    rows = (
        (record.offset, record.value.split(b":")) for batch in log if not batch.is_control for record in batch.records()
    )
    return {offset: (int(number), int(value)) for offset, (number, value) in rows}


def count_reordered(values: Iterable[int]) -> int:
    """How many values occur for the first time after a greater one."""
    count, greatest = 0, -1
    for value in dict.fromkeys(values):
        count += value < greatest
        greatest = max(greatest, value)
    return count


def _partition_result(acks: Sequence[Event], logs: Mapping[str, list[int]]) -> dict[str, Any]:
    acknowledged = {int(ack.words[1]) for ack in acks}
    return {
        "acked": len(acks),
        "first_ack": acks[0].t,
        "last_ack": acks[-1].t,
        "silent": _silent_windows([ack.t for ack in acks]),
        "acked_but_missing": {broker: len(acknowledged.difference(values)) for broker, values in logs.items()},
        "duplicated": {broker: len(values) - len(set(values)) for broker, values in logs.items()},
        "reordered": {broker: count_reordered(values) for broker, values in logs.items()},
    }


def producer_result(
    producer: Producer, events: Sequence[Event], values: Mapping[str, Mapping[str, list[int]]], end: float
) -> dict[str, Any]:
    """`values` has the producer's values in the final logs, by partition and broker."""
    acks: dict[str, list[Event]] = {}
    errors: dict[str, dict[str, Any]] = {}
    for event in events:
        if event.kind == "ack":
            acks.setdefault(event.words[0], []).append(event)
        elif event.kind == "error":
            error = errors.setdefault(event.words[0], {"count": 0, "first": event.t})
            error.update(count=error["count"] + 1, last=event.t)
    partitions = {n: _partition_result(rows, values.get(f"{producer.topic}-{n}", {})) for n, rows in acks.items()}
    # With several partitions, silence at the end may only mean that the partitioner has chosen another one.
    if len(partitions) == 1 and len(events) < producer.count:
        (only,) = partitions.values()
        if end - only["last_ack"] > _FINAL_SILENCE:
            only["silent"].append([only["last_ack"], end])
    return {"partitions": partitions, "errors": errors}


def _fetch_in(line: str) -> dict[str, Any] | None:
    if found := _FETCH.search(line):
        return {"partition": found[1], "asks": int(found[3]), "offset": int(found[2])}
    if found := _LIBRDKAFKA_FETCH.search(line):
        return {"partition": f"{found[2]}-{found[3]}", "asks": int(found[1]), "offset": int(found[4])}
    return None


def consumer_result(events: Sequence[Event], log_lines: Iterable[str], zero: float, end: float) -> dict[str, Any]:
    """`log_lines` are the lines that this consumer has logged."""
    asked: list[dict[str, Any]] = []
    preferred: list[dict[str, Any]] = []
    sources: dict[str, list[int]] = {}
    last_preferred: dict[str, dict[str, Any]] = {}
    for line in log_lines:
        time = time_of_line(line)
        if time is None or (t := round(time - zero, 3)) > end:
            continue
        if fetch := _fetch_in(line):
            brokers = sources.setdefault(fetch["partition"], [])
            if brokers[-1:] != [fetch["asks"]] and len(brokers) < _ASKED_MAX:
                brokers.append(fetch["asks"])
                asked.append({"t": t, **fetch})
        elif found := _PREFERRED.search(line):
            last = last_preferred.get(found[1])
            if last and last["prefers"] == int(found[2]) and t - last["last"] < _SAME_ANSWER:
                last.update(times=last["times"] + 1, last=t)
            else:
                preferred.append({"t": t, "partition": found[1], "prefers": int(found[2]), "times": 1, "last": t})
                last_preferred[found[1]] = preferred[-1]
    reads = [event for event in events if event.kind == "read"]
    if reads and not asked:
        raise RehearsalError("a consumer has read records, but its log has no known line about a fetch request")
    return {
        "read": sum(int(read.words[0]) for read in reads),
        "last_read": reads[-1].t if reads else None,
        "silent": _silent_windows([read.t for read in reads]),
        "preferred": preferred,
        "asked": asked,
    }
