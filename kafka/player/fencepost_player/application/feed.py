"""Writes the records of --feed from a host that no fault reaches, and finds them on the disks afterwards."""

import base64
import math
from collections import Counter
from collections.abc import Callable

from fencepost_player.application.environment import OWN_FILES
from fencepost_player.faults.agenda import Agenda
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.text_log import GrowingFile
from fencepost_player.machines.virtual.machine import VirtualProcess
from fencepost_player.script import Feed

WHO = "feed"
_KEYS = 100  # as under `serve`
_RECORDS, _ANSWERS = OWN_FILES / "feed-records.txt", OWN_FILES / "feed-answers.txt"


def _key_of(number: int) -> str:
    return str(number % _KEYS)


class FeedWriter:
    """Times are seconds from the scenario's 0."""

    def __init__(self, feed: Feed, servers: str, start: Callable[[str, list[str]], VirtualProcess]) -> None:
        """`start` takes a main class and its arguments."""
        self.topic, self.count = feed.topic, len(feed.values)
        self.length = self.count * feed.interval_us / 1e6  # without faults
        self.begins_at = self.ended_at = math.inf
        self.acknowledged = 0
        self.error = ""  # the first one
        self._numbers: dict[str, dict[int, int]] = {}  # of the acknowledged records, by partition and offset
        self._answers = GrowingFile(_ANSWERS)
        lines = (f"{_key_of(n)} {base64.b64encode(value).decode()}\n" for n, value in enumerate(feed.values))
        _RECORDS.write_text("".join(lines))
        self._process = start("Feeding", [servers, feed.topic, str(feed.interval_us), str(_RECORDS), str(_ANSWERS)])

    @property
    def is_over(self) -> bool:
        return self.acknowledged == self.count or bool(self.error)

    def begin(self, agenda: Agenda, at: float) -> None:
        self.begins_at = round(at, 3)
        self._process.give_input(f"{round((agenda.zero + self.begins_at) * 1000)}\n".encode())
        agenda.tell(WHO, f"begins to write {self.count:,} records to {self.topic}", self.begins_at)

    def poll(self, agenda: Agenda) -> None:
        if self.is_over:
            return
        for kind, number, rest in (line.split(" ", 2) for line in self._answers.new_lines()):
            if kind == "ack":
                partition, offset = rest.split()
                self._numbers.setdefault(f"{self.topic}-{partition}", {})[int(offset)] = int(number)
                self.acknowledged += 1
            else:
                self.error = self.error or f"its record {int(number) + 1} failed with {rest}"
        if not self.is_over and (code := self._process.poll()) is not None:
            self.error = f"its process exited with code {code}"
        if self.is_over:
            self.ended_at = agenda.now()
            agenda.tell(WHO, f"fails, because {self.error}" if self.error else "has written all records")

    def records_behind(self, offsets: dict[str, int]) -> int:
        """How many of the acknowledged records lie at or after these committed offsets."""
        behind = (
            (offsets.get(partition, 0), numbers)
            for partition, numbers in self._numbers.items()
            if offsets.get(partition, 0) <= next(reversed(numbers))
        )
        return sum(offset >= committed for committed, numbers in behind for offset in numbers)

    def damage(self, stored: Stored) -> str:
        """Empty: the leaders' logs have each record once and in order, unless the topic's settings have removed it."""
        found = repeated = 0
        for partition, numbers in self._numbers.items():
            if [*numbers.values()] != sorted(numbers.values()) or [*numbers] != sorted(numbers):
                return f"{partition} has the fed records in another order"
            if not stored.is_read(partition):  # deleted by the program
                found += len(numbers)
                continue
            if stored.partitions[partition].leader < 0:
                return f"{partition} has no leader"
            log, may_compact = stored.logs[stored.leader_of(partition), partition], stored.may_compact(partition)
            own = [each for at, each in log.entries.items() if at in numbers and each.key == _key_of(numbers[at])]
            removed = (at for at in numbers if at not in log.entries and (at < log.start or may_compact))
            found += len(own) + len([*removed])
            for writer, count in Counter(each.producer_id for each in own).items():
                repeated += sum(each.producer_id == writer for each in log.entries.values()) - count
        if found < self.acknowledged:
            return f"{self.topic} has lost {self.acknowledged - found:,} of the fed records"
        return f"{self.topic} has {repeated:,} of the fed records twice" if repeated else ""
