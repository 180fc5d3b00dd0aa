"""Computes a writer's harms from its delivery reports and a read of the log, without Fencepost.

Times are in milliseconds. A session's folder has three files, with these lines:

    schedule.txt   TIME_AFTER_START PARTITION VALUE                                     the writer's input
    reports.txt    sent|acknowledged|failed|end TIME PARTITION VALUE TIMESTAMP [ERROR]  the writer's output
    log.txt        PARTITION VALUE TIMESTAMP                                            the reader's output

A value that the program sends again has a new timestamp, and is therefore a new record.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

LATE_MS = 1000  # as in the glossary
Period = tuple[int, int]


class Record(NamedTuple):
    partition: int
    value: int
    timestamp: int  # when the program sent the record


@dataclass(frozen=True)
class Account:
    sent: int
    lost: int  # acknowledged, but not in the log
    duplicated: int  # extra copies of a record
    failed: int  # includes the records without a report
    abandoned: int  # values that were never acknowledged
    # The two times differ if the client has dropped all its records, and the program sends nothing for a while.
    stalled_ms: int  # records were waiting, and their partition acknowledged nothing
    late_ms: int  # a record was late, or had failed and its partition had acknowledged nothing since


def _merged(periods: Iterable[Period], gap_max: int = 0) -> list[Period]:
    merged: list[Period] = []
    for start, end in sorted(periods):
        if merged and start <= merged[-1][1] + gap_max:
            merged[-1] = (merged[-1][0], max(end, merged[-1][1]))
        else:
            merged.append((start, end))
    return merged


def _covered(periods: list[Period], shortest: int) -> int:
    """Returns the length of the union of the periods that last at least `shortest`."""
    return sum(end - start for start, end in _merged((start, end) for start, end in periods if end - start >= shortest))


def _stalls(waits: list[Period], successes: list[int]) -> Iterator[Period]:
    """Yields the waits between one partition's acknowledgements. Failures in quick succession are one stall."""
    for last, following in zip([0, *successes], successes, strict=False):
        between = [(max(start, last), min(end, following)) for start, end in waits if start < following and last < end]
        yield from _merged(between, LATE_MS)


def read_account(folder: Path, tolerance_ms: int) -> Account:
    """A stall that exceeds LATE_MS by less than the tolerance counts only in `late_ms`."""
    times: dict[str, dict[Record, int]] = {"sent": {}, "acknowledged": {}, "failed": {}, "end": {}}
    for event, at, *words in map(str.split, (folder / "reports.txt").read_text().splitlines()):
        times[event][Record(*map(int, words[:3]))] = int(at)
    log = [Record(*map(int, line.split())) for line in (folder / "log.txt").read_text().splitlines()]
    sent, acknowledged, (end,) = times["sent"], times["acknowledged"], times["end"].values()
    assert set(log) <= sent.keys(), f"the log has records that were never sent: {set(log) - sent.keys()}"
    answered = acknowledged | times["failed"]
    stalls: list[Period] = []
    delays: list[Period] = []
    for partition in {record.partition for record in sent}:
        waits = [(record.timestamp, answered.get(record, end)) for record in sent if record.partition == partition]
        successes = sorted({end, *(at for record, at in acknowledged.items() if record.partition == partition)})
        stalls += _stalls(waits, successes)
        delays += [(start, next((at for at in successes if at >= answer), end)) for start, answer in waits]
    return Account(
        sent=len(sent),
        lost=len(acknowledged.keys() - log),
        duplicated=len(log) - len(set(log)),
        failed=len(sent) - len(acknowledged),
        abandoned=len({record.value for record in sent} - {record.value for record in acknowledged}),
        stalled_ms=_covered(stalls, LATE_MS + tolerance_ms),
        late_ms=_covered(delays, LATE_MS),
    )
