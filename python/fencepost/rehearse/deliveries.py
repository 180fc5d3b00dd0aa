"""Follows each record from its producer to the consumers. sim/replay/recording.h defines the results."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from fencepost.rehearse.client_log import Event, Identity
from fencepost.rehearse.script import Consumer, Producer

_LATE = 1.0  # seconds; kLate of sim/run/impact/episode.h


class _Wait(NamedTuple):
    since: float
    until: float
    is_served: bool


def _late_periods(partition: str | None, waits: Sequence[_Wait], patience: float) -> Iterator[dict[str, Any]]:
    periods: list[list[_Wait]] = []
    end = 0.0
    for wait in sorted(each for each in waits if each.until - each.since >= _LATE + patience):
        if not periods or wait.since > end:
            periods.append([])
        periods[-1].append(wait)
        end = max(end, wait.until)
    for period in periods:
        end = max(wait.until for wait in period)
        progress = [period[0].since, *sorted(wait.until for wait in period if wait.is_served), end]
        yield {
            "partition": partition,
            "from": round(period[0].since, 3),
            "to": end,
            "longest_wait": round(max(wait.until - wait.since for wait in period), 3),
            "longest_stall": round(max(after - before for before, after in zip(progress, progress[1:])), 3),
        }


def checked_writes(producer: Producer, events: Sequence[Event], end: float) -> dict[str, Any]:
    answers = {int(event.words[-1]): event for event in events if event.kind in ("ack", "error")}
    waits: dict[str | None, list[_Wait]] = defaultdict(list)
    turns = producer.partitions or [-1]
    for value in range(producer.count):
        answer = answers.get(value, Event(end, "open", ["-1", str(value)]))
        number = max(int(answer.words[-2]), turns[value // producer.burst % len(turns)])
        waits[f"{producer.topic}-{number}" if number >= 0 else None].append(
            _Wait(producer.due(value), answer.t, answer.kind == "ack")
        )
    linger = float(producer.config.get("linger.ms", 0)) / 1000
    return {
        "slowest": max(
            (round(w.until - w.since, 3) for rows in waits.values() for w in rows if w.is_served), default=None
        ),
        "late": [row for partition, rows in waits.items() for row in _late_periods(partition, rows, linger)],
    }


def check_reads(reads: Sequence[tuple[int, Identity]], log: Mapping[int, Identity]) -> dict[str, int]:
    """`reads` has the offset and the identity of each record that a consumer got from one partition, in that order."""
    distinct = set(reads)
    first, last = min(distinct)[0], reads[-1][0]
    return {
        "repeated": len(reads) - len(distinct),
        "skipped": sum(first <= offset <= last for offset, _ in log.items() - distinct),
        "vanished": len(distinct.difference(log.items())),
        "unread": sum(offset > last for offset in log),
    }


def checked_reads(
    consumer: Consumer,
    producers: Sequence[Producer],
    events: Mapping[str, Sequence[Event]],
    logs: Mapping[str, Mapping[int, Identity]],
    end: float,
) -> dict[str, Any]:
    """`events` are those of all clients, by name. `logs` has the final log that counts for each partition."""
    acknowledged = {
        (number, int(event.words[1])): max(event.t, consumer.start_ms / 1000)
        for number, producer in enumerate(producers)
        for event in events[producer.name]
        if event.kind == "ack"
    }
    reads: dict[str, list[tuple[int, Identity]]] = defaultdict(list)
    waits: dict[str, list[_Wait]] = defaultdict(list)
    ages = []
    for event in events[consumer.name]:
        for word in event.words[1:] if event.kind == "read" else []:
            number, offset, producer, value = map(int, word.split(":"))
            partition = f"{consumer.topic}-{number}"
            reads[partition].append((offset, (producer, value)))
            waits[partition].append(_Wait(acknowledged.pop((producer, value), event.t), event.t, True))
            ages.append(round(event.t - producers[producer].due(value), 3))
    checked = Counter(repeated=0, skipped=0, vanished=0, unread=0)
    for partition, rows in reads.items():
        log = logs.get(partition, {})
        checked.update(check_reads(rows, log))
        waits[partition] += [
            _Wait(acknowledged.get(log[offset], end), end, False) for offset in log if offset > rows[-1][0]
        ]
    collects = int(consumer.config.get("fetch.min.bytes", 1)) > 1
    patience = int(consumer.config.get("fetch.max.wait.ms", 500)) / 1000 if collects else 0
    return {
        "checked": dict(checked),
        "slowest": max(ages, default=None),
        "late": [row for partition, rows in waits.items() for row in _late_periods(partition, rows, patience)],
    }
