"""Counts what happened to an application's records, from the application's own log.

A line of the log is `SECONDS EVENT KEY DETAIL`. The events of a record are sent, acknowledged, failed, read (by the
group), stored (found by the final read of the whole topic) and changed. The detail of read and stored is the partition.
The event codec has the name of a stored batch's compression as its key, and the event end closes a complete log.
"""

from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

WARM_UP = 50  # the waits of the first records include the client's start


class Event(NamedTuple):
    seconds: float
    name: str
    key: str
    detail: str


@dataclass(frozen=True)
class Outcome:
    sent: int
    acknowledged: int
    failed: int  # includes the records that never got an answer
    lost: int  # acknowledged, but not stored
    duplicated: int  # extra stored copies
    reordered: int  # first stored after a later record of the same partition
    unread: int  # stored, but never read by the group
    changed: int
    longest_wait: float  # seconds from sending a record to its answer, after the warm-up
    codecs: list[str]


def _count_reordered(stored: list[Event]) -> int:
    count = 0
    greatest: dict[str, int] = {}
    for partition, number in dict.fromkeys((event.detail, int(event.key)) for event in stored):
        greatest[partition] = max(greatest.get(partition, number), number)
        count += number < greatest[partition]
    return count


def read_outcome(log: Path) -> Outcome:
    rows = (line.split(" ", 3) for line in log.read_text().splitlines())
    events = [Event(float(seconds), name, key, detail) for seconds, name, key, detail in rows]

    def times(*names: str) -> dict[str, float]:
        return {event.key: event.seconds for event in events if event.name in names}

    if not times("end"):
        raise ValueError(f"{log} lacks the final read of the topic")
    sent, acknowledged, answered = times("sent"), times("acknowledged"), times("acknowledged", "failed")
    stored = [event for event in events if event.name == "stored"]
    waits = [answered.get(key, events[-1].seconds) - seconds for key, seconds in sent.items()]
    return Outcome(
        sent=len(sent),
        acknowledged=len(acknowledged),
        failed=len(sent) - len(acknowledged),
        lost=len(acknowledged.keys() - times("stored")),
        duplicated=len(stored) - len(times("stored")),
        reordered=_count_reordered(stored),
        unread=len(times("stored").keys() - times("read")),
        changed=len(times("changed")),
        longest_wait=round(max(waits[WARM_UP:], default=0), 1),
        codecs=sorted(times("codec")),
    )
