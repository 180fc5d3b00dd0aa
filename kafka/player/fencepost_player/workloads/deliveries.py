"""Follows each record from its producer to the consumers, for the recording that `conform` compares with the model.

sim/replay/recording.h defines the results. The harms of `--on-kafka` come from inspection/history_file.py instead.
"""

import itertools
from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from fencepost_player.script import Consumer, Producer, Script
from fencepost_player.workloads.client_log import Event, Identity
from fencepost_player.workloads.workload import Remains

_LATE = 1.0  # seconds; kLate of sim/run/impact/episode.h
_FIRST_REBALANCE_MS = 10_000  # a longer wait for the first assignment counts as late


class _Wait(NamedTuple):
    since: float
    until: float
    is_served: bool


def is_comparable(script: Script, remains: Remains) -> bool:
    """The model has no transactions and deletes no records, so the recording of such a play needs none of this."""
    return not (remains.deleted or script.copiers or any(each.is_transactional for each in script.producers))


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
            "longest_stall": round(max(after - before for before, after in itertools.pairwise(progress)), 3),
        }


def _outcomes(producer: Producer, events: Sequence[Event], end: float) -> Iterator[tuple[int, str | None, Event]]:
    """Yields the value, the partition if it is known, and the outcome of each record."""
    answers = {int(_place_of(event)[1]): event for event in events if event.kind in ("ack", "error")}
    turns = producer.partitions or [-1]
    for value in range(producer.count):
        answer = answers.get(value, Event(end, "open", ["-1", str(value)]))
        number = max(int(_place_of(answer)[0]), turns[value // producer.burst % len(turns)])
        yield value, f"{producer.topic}-{number}" if number >= 0 else None, answer


def _linger(producer: Producer) -> float:
    return float(producer.config.get("linger.ms", 0)) / 1000


def _place_of(answer: Event) -> list[str]:
    """The partition and the value."""
    return answer.words[1:] if answer.kind == "error" else answer.words[:2]


def checked_writes(producer: Producer, events: Sequence[Event], end: float) -> dict[str, Any]:
    waits: dict[str | None, list[_Wait]] = defaultdict(list)
    for value, partition, answer in _outcomes(producer, events, end):
        waits[partition].append(_Wait(producer.due(value), answer.t, answer.kind == "ack"))
    linger = _linger(producer)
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


def _time_of_loss(acknowledged: float, passed: float | None, elections: Sequence[float], end: float) -> float:
    """A record is lost when a leader without it takes over, or at once if a deposed leader has acknowledged it.

    `passed` is the time when the consumer got a later record instead.
    """
    following = [t for t in elections if acknowledged <= t <= (end if passed is None else passed)]
    if following:
        return following[0]
    # After the first election only, the leader may be dead with its disk, and the loss then shows at the end.
    return acknowledged if passed is not None or len(elections) > 1 else end


def checked_reads(
    consumer: Consumer,
    producers: Sequence[Producer],
    events: Mapping[str, Sequence[Event]],
    logs: Mapping[str, Mapping[int, Identity]],
    end: float,
    elections: Mapping[str, Sequence[float]],
) -> dict[str, Any]:
    """The waits follow Ledger::pass_over() in sim/run/ledger/reads.cpp, which defines them for the model.

    `events` are those of all clients, by name. `logs` has the final log that counts for each partition.
    """
    awaited = {
        (number, value): (max(producer.due(value), consumer.start_ms / 1000), partition, answer)
        for number, producer in enumerate(producers)
        if producer.topic == consumer.topic
        for value, partition, answer in _outcomes(producer, events[producer.name], end)
    }
    reads: dict[str, list[tuple[int, Identity]]] = defaultdict(list)
    waits: dict[str | None, list[_Wait]] = defaultdict(list)
    firsts: dict[tuple[str | None, int], list[tuple[int, float]]] = defaultdict(list)  # values and when they came
    ages = []
    for event in events[consumer.name]:
        for word in event.words[1:] if event.kind == "read" else []:
            number, offset, producer, value = map(int, word.split(":"))
            partition = f"{consumer.topic}-{number}"
            reads[partition].append((offset, (producer, value)))
            if (producer, value) in awaited:
                waits[partition].append(_Wait(awaited.pop((producer, value))[0], event.t, True))
                firsts[partition, producer].append((value, event.t))
            ages.append(round(event.t - producers[producer].due(value), 3))
    checked = Counter(repeated=0, skipped=0, vanished=0, unread=0)
    for partition, rows in reads.items():
        log = logs.get(partition, {})
        checked.update(check_reads(rows, log))
        unread = {record for offset, record in log.items() if offset > rows[-1][0]} & awaited.keys()
        waits[partition] += [_Wait(awaited.pop(record)[0], end, False) for record in unread]
    for values in firsts.values():
        values.sort()
    stored = {record for log in logs.values() for record in log.values()}
    # A consumer also waits for a record that never comes, until the record has failed, is lost or has been passed.
    for (number, value), (since, destination, answer) in awaited.items():
        got = firsts[destination, number]
        later = bisect_left(got, (value, 0.0))
        passed = got[later][1] if later < len(got) else None
        if answer.kind != "ack":
            until = answer.t
        elif answer.t < consumer.start_ms / 1000 or (later == 0 and passed is not None):
            continue  # the consumer has begun behind this record
        elif (number, value) in stored:
            until = end if passed is None else passed
        elif producers[number].config.get("acks") == "0":
            until = answer.t
        else:
            until = _time_of_loss(answer.t, passed, elections.get(destination or "", []), end)
        waits[destination].append(_Wait(since, until, False))
    collects = int(consumer.config.get("fetch.min.bytes", 1)) > 1
    patience = int(consumer.config.get("fetch.max.wait.ms", 500)) / 1000 if collects else 0
    patience += max((_linger(each) for each in producers if each.topic == consumer.topic), default=0)
    return {
        "checked": dict(checked),
        "slowest": max(ages, default=None),
        "late": [row for partition, rows in waits.items() for row in _late_periods(partition, rows, patience)],
    }


def checked_group(
    consumer: Consumer,
    script: Script,
    events: Mapping[str, Sequence[Event]],
    logs: Mapping[str, Mapping[int, Identity]],
    end: float,
    elections: Mapping[str, Sequence[float]],
) -> dict[str, Any]:
    """As checked_reads, but the first member of a group gets the results of all members that read its topic."""
    if not consumer.subscribes:
        return checked_reads(consumer, script.producers, events, logs, end, elections)
    key = (consumer.topic, consumer.config["group.id"])
    members = [each for each in script.consumers if each.subscribes and (each.topic, each.config["group.id"]) == key]
    if consumer != members[0]:
        return checked_reads(consumer, [], {consumer.name: []}, logs, end, elections)
    reads = sorted((event for each in members for event in events[each.name]), key=lambda event: event.t)
    start_ms = min([each.start_ms + _FIRST_REBALANCE_MS for each in members] + [int(e.t * 1000) for e in reads[:1]])
    group = replace(consumer, start_ms=start_ms)
    return checked_reads(group, script.producers, {**events, consumer.name: reads}, logs, end, elections)
