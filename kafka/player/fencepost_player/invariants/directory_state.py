"""Knows the directory of each replica, and what the faults of directories permit. Directories count from 1."""

import math
from collections import defaultdict

from fencepost_player.facts import Fact, name_in_kafka
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.directory_facts import (
    DirectoriesImpaired,
    DirectoryListed,
    DirectoryOffline,
    FailureReportTimedOut,
)
from fencepost_player.invariants.looks import Began, Exited, FaultStruck, ProcessStarted, RecoveryEnded
from fencepost_player.invariants.stored import Stored

FAULTS = ("fail_directory", "fill_disk", "fail_io")
_IN_CONDITIONS = ("cut", "delay", "heal", "slow_disk", "hang_disk", "hold_thread")
TIMEOUT, _DEFAULT_TIMEOUT_MS = "log.dir.failure.timeout.ms", 30_000
_METADATA_DIRECTORY = 1


class DirectoryState:
    def __init__(self, stored: Stored) -> None:
        self._stored, self._script = stored, stored.script
        self.impaired: dict[str, set[int]] = {}  # by server; no set is empty
        self.offline: dict[str, dict[int, float]] = {}  # by broker: since when its last process has known
        self._listings: dict[tuple[str, int], DirectoryListed] = {}
        self._copies: defaultdict[tuple[str, str], list[int]] = defaultdict(list)  # the oldest first
        self._left_behind: dict[tuple[str, str], int] = {}  # in this look, by broker and partition
        self._impaired_at_start: dict[str, set[int]] = {}  # of each broker's last process
        self._known_offline: set[tuple[str, str]] = set()  # replicas that this process has had, and is still assigned
        self._timed_out: set[str] = set()
        self._controller: str | None = None
        self._disturbed_at = -math.inf  # by anything else that can delay the controller, or a report to it
        self._slowed_at: dict[str, float] = {}  # by broker: when a link or a disk could last delay its report

    def note(self, facts: list[Fact]) -> None:
        """`Stored` has these facts already."""
        self._left_behind = {}
        if self._is_disturbed():
            self._disturbed_at = self._stored.now
        self._note_slowness()
        self._controller = self._stored.controller
        for fact in facts:
            self._note(fact)
        assigned = self._stored.assignments
        self._known_offline = {(node, name) for node, name in self._known_offline if node in assigned.get(name, [])}
        for listing in (fact for fact in facts if isinstance(fact, DirectoryListed)):
            self._note_listing(listing)

    def copies_of(self, node: str, partition: str) -> list[int]:
        """The broker uses the last one."""
        return self._copies[node, name_in_kafka(partition)]

    def is_in(self, directories: set[int] | dict[int, float], node: str, partition: str) -> bool:
        return any(each in directories for each in self.copies_of(node, partition)[-1:])

    def has_future(self, node: str, partition: str) -> bool:
        return any(partition in each.futures for each in self._listings.values() if each.node == node)

    def calm_from(self, node: str) -> float:
        """From this time on, no other fault explains a delay of that broker's report."""
        return max(self._disturbed_at, self._slowed_at.get(node, -math.inf)) + deadlines.for_brokers(self._script)

    def cause_of_loss(self, node: str, partition: str) -> str | None:
        """Whether the broker has just begun a new copy of the replica, because it cannot know of the offline one.

        A process that has had the replica must keep it offline instead (KIP-112)."""
        directory = self._left_behind.get((node, name_in_kafka(partition))) if self._left_behind else None
        return None if directory is None else f"the failure of directory {directory} of {node}"

    def cause_of_exit(self, node: str) -> str | None:
        """Of a server whose disk counts as failed."""
        impaired = self.impaired.get(node)
        if impaired is None or len(impaired) == self._script.log_directories:
            return "because its disk has failed"
        if self._script.is_kraft and _METADATA_DIRECTORY in impaired:
            return "because the directory of its metadata log has failed"
        return f"because it could not report a failed directory within {TIMEOUT}" if node in self._timed_out else None

    def _is_disturbed(self) -> bool:
        stored = self._stored
        has_controller = stored.controller in stored.awake and stored.can_have_controller()
        return not has_controller or stored.controller != self._controller

    def _note_slowness(self) -> None:
        stored = self._stored
        for name in (each.name for each in self._script.servers if stored.is_impaired()):
            if stored.is_slow_among(stored.with_deciders(name)):
                self._slowed_at[name] = stored.now

    def _note(self, fact: Fact) -> None:
        now = self._stored.now
        if isinstance(fact, DirectoriesImpaired):
            self.impaired = {n: each for n, each in {**self.impaired, fact.node: {*fact.directories}}.items() if each}
        elif isinstance(fact, DirectoryOffline):
            self.offline.setdefault(fact.node, {}).setdefault(fact.directory, now)
            listing = self._listings.get((fact.node, fact.directory))
            if listing is not None and fact.directory not in self._impaired_at_start.get(fact.node, ()):
                self._known_offline |= {(fact.node, name) for name in listing.replicas}
        elif isinstance(fact, Exited) and fact.node in self.impaired:
            self.offline[fact.node] = dict.fromkeys(self.impaired[fact.node], now) | self.offline.get(fact.node, {})
        elif isinstance(fact, FailureReportTimedOut) and self._may_time_out(fact.node):
            self._timed_out.add(fact.node)
        elif isinstance(fact, ProcessStarted):
            self.offline.pop(fact.node, None)
            self._timed_out.discard(fact.node)
            self._impaired_at_start[fact.node] = self.impaired.get(fact.node, set())
            self._known_offline = {each for each in self._known_offline if each[0] != fact.node}
        elif isinstance(fact, FaultStruck) and fact.what not in (*FAULTS, *_IN_CONDITIONS):
            self._disturbed_at = now
        elif isinstance(fact, Began) or (isinstance(fact, RecoveryEnded) and not fact.overdue and not self.offline):
            self._disturbed_at, self._slowed_at = -math.inf, {}

    def _may_time_out(self, node: str) -> bool:
        """A look can come a second after the line that it reads."""
        noticed = min(self.offline.get(node, {}).values(), default=math.inf)
        timeout = float(self._script.server(node).config.get(TIMEOUT, _DEFAULT_TIMEOUT_MS)) / 1000
        is_hindered = self.calm_from(node) > noticed or timeout < deadlines.of_heartbeat(self._script)
        return self._stored.now - noticed >= timeout - 1 and is_hindered

    def _note_listing(self, listing: DirectoryListed) -> None:
        node, key = listing.node, (listing.node, listing.directory)
        before = set(self._listings[key].replicas if key in self._listings else [])
        self._listings[key] = listing
        for partition in before.difference(listing.replicas):
            self._copies[node, partition].remove(listing.directory)
        for partition in set(listing.replicas) - before:
            copies = self._copies[node, partition]
            is_offline = self.is_in(self.offline.get(node, {}).keys() & self.impaired.get(node, set()), node, partition)
            if is_offline and (node, partition) not in self._known_offline:
                self._left_behind[node, partition] = copies[-1]
            copies.append(listing.directory)
