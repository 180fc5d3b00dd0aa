"""A consumer: it reads one topic, with assigned partitions or as a member of a group."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar

from fencepost_player.errors import RehearsalError
from fencepost_player.facts import Fact, Row
from fencepost_player.invariants.looks import Owns, Read
from fencepost_player.kafka_files.stored_records import numbered
from fencepost_player.kafka_files.text_log import time_of_line
from fencepost_player.script import Consumer, Script
from fencepost_player.workloads.client_log import Event, silent_windows
from fencepost_player.workloads.deliveries import checked_group, is_comparable
from fencepost_player.workloads.workload import Remains

# These limits are part of the format of recordings; the simulator applies the same ones to its own runs.
_SAME_ANSWER = 2.0  # equal preferred replicas that are closer in time are one row
_ASKED_MAX = 60  # for each partition

_FETCH = re.compile(
    r"fetch request for partition (\S+) at position FetchPosition\{offset=(\d+).* to node \S+ \(id: (\d+)"
)
_LIBRDKAFKA_FETCH = re.compile(r"/(\d+): Fetch topic (\S+) \[(\d+)\] at offset (\d+)")
_CLIENT = re.compile(r"clientId=([^,]+),")
_PREFERRED = re.compile(r"Updating preferred read replica for partition (\S+) to (-?\d+)")


def _fetch_in(line: str) -> dict[str, Any] | None:
    if found := _FETCH.search(line):
        return {"partition": found[1], "asks": int(found[3]), "offset": int(found[2])}
    if found := _LIBRDKAFKA_FETCH.search(line):
        return {"partition": f"{found[2]}-{found[3]}", "asks": int(found[1]), "offset": int(found[4])}
    return None


class RecordedLines:
    """Tells the lines of one log that can change a `consumer_result` from those that cannot."""

    def __init__(self) -> None:
        self._sources: dict[tuple[str, str], int] = {}  # by client and partition

    def has(self, line: str) -> bool:
        """Must get the lines in their order."""
        if time_of_line(line) is None or not (client := _CLIENT.search(line)):
            return False
        if not (fetch := _fetch_in(line)):
            return _PREFERRED.search(line) is not None
        before = self._sources.get((client[1], fetch["partition"]))
        self._sources[client[1], fetch["partition"]] = fetch["asks"]
        return bool(before != fetch["asks"])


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
        "silent": silent_windows([read.t for read in reads]),
        "preferred": preferred,
        "asked": asked,
    }


@dataclass(frozen=True)
class Consuming:
    member: ClassVar[str] = "readers"
    script: Script
    client: Consumer

    def task(self) -> Row:
        consumer = self.client
        count = next(len(topic.assignment) for topic in self.script.topics if topic.name == consumer.topic)
        return {
            "kind": "consumer",
            "partitions": ",".join(map(str, range(count))),
            "subscribes": int(consumer.subscribes),
            **({} if consumer.seek is None else {"seek": consumer.seek}),
        }

    def facts(self, event: Event) -> Iterator[Fact]:
        name, topic = self.client.name, self.client.topic
        if event.kind == "owns":
            yield Owns(name, [f"{topic}-{number}" for number in event.words])
        elif event.kind == "read":
            for number, offset, value in (word.split(":", 2) for word in event.words[1:]):
                content = numbered(value, self.script.producers) or value
                yield Read(name, f"{topic}-{number}", int(offset), content, event.t)

    def result(self, remains: Remains) -> Row:
        name = self.client.name
        result = consumer_result(remains.events[name], remains.log_lines(name), remains.zero, remains.end)
        if not is_comparable(self.script, remains):
            return result
        return result | checked_group(
            self.client, self.script, remains.events, remains.deciding, remains.end, remains.elections
        )
