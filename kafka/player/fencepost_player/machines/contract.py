"""What the player needs from the machine that runs the cluster: a clock, processes, a network and disks.

real/machine.py provides them with Linux, and virtual/machine.py with one JVM. On both, the cluster's files are real and
lie in the working directory. Times are Unix times or durations, in seconds.
"""

import random
import signal
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple, Protocol

from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.machines.real.delay_line import Delays
from fencepost_player.machines.real.network import Direction
from fencepost_player.releases.distribution import Kafka

Address = tuple[str, int]


class Clock(Protocol):
    def time(self) -> float: ...

    def sleep(self, seconds: float) -> None: ...

    def await_change(self, longest: float, is_urgent: bool) -> None:
        """Returns when it is time to look at the cluster again. `is_urgent`: a trigger awaits what a server writes."""

    def in_background(self, work: Callable[[], None]) -> None:
        """Runs the work beside the caller. It may sleep and use connections."""


class Process(Protocol):
    has_input: bool

    def poll(self) -> int | None:
        """Returns the exit code, which is negative for a signal, or None while the process runs."""

    def wait(self) -> int: ...

    def send_signal(self, number: signal.Signals, /) -> None: ...

    def give_input(self, data: bytes) -> None:
        """Provides all of standard input."""


class Connection(Protocol):
    """The methods are those of a socket, and raise OSError."""

    def sendall(self, data: bytes, /) -> None: ...

    def recv(self, most: int, /) -> bytes: ...

    def close(self) -> None: ...


class Network(Protocol):
    """real/network.py describes the methods."""

    addresses: dict[str, str]

    def has_power(self, host: str) -> bool: ...

    def power_on(self, host: str) -> None: ...

    def power_off(self, hosts: Sequence[str]) -> None: ...

    def block_only(self, directions: set[Direction]) -> None: ...

    def delay_only(self, delays: Mapping[Direction, Delays]) -> None: ...


class Disk(Protocol):
    """real/disks.py describes the methods."""

    has_failed: bool

    def flush(self) -> None: ...

    def write_back(self, now: float, /) -> None: ...

    def lose_power(self) -> None: ...

    def fail(self) -> None: ...

    def recover(self) -> None: ...

    def has_refused(self) -> bool: ...


@dataclass(frozen=True)
class RetryLoop:
    """A host has repeated a request without a pause. Times are wall-clock seconds."""

    client: str
    server: str
    start: float
    end: float
    request: bytes  # its first bytes; empty for an attempt to connect


class Probe(NamedTuple):
    """The entry or the exits of one method."""

    owner: str  # the binary name of the class
    method: str
    descriptor: str
    is_exit: bool


class Watch(NamedTuple):
    """fencepost.machine.Places.Order describes the members."""

    hosts: Sequence[str]
    thread: str
    probes: Sequence[int]
    words: Sequence[str]
    since: float
    nth: int = 1
    times: int = 1


class Arrival(NamedTuple):
    """A thread has stopped at a place."""

    stop: int  # several watches can share one
    host: str
    probe: int
    thread: str  # its name, without the path of the working directory


class Sighting(NamedTuple):
    """A method was on the stack of a thread that logged or changed its disk."""

    thread: str
    owner: str
    method: str
    changes_disk: bool


class Machine(ABC):
    clock: Clock
    network: Network
    random: random.Random
    is_virtual: bool
    codecs: Codecs | None = None  # of a machine that runs Kafka

    @abstractmethod
    def mount(self, hosts: Sequence[str]) -> Mapping[str, Disk]:
        """Turns each host's folder, which has the host's name, into a disk. Without disk faults, there may be none."""

    @abstractmethod
    def start_java(self, host: str, kafka: Kafka, main: str, arguments: Sequence[str], log: Path) -> Process:
        """`main` is a class of Kafka, or the class of Clients.java. All output is appended to the log."""

    @abstractmethod
    def run_tool(self, kafka: Kafka, main: str, calls: Sequence[Sequence[str]]) -> list[str]:
        """Runs a tool of Kafka once for each list of arguments, and returns the outputs. A failure is a ToolError."""

    @abstractmethod
    def connect(self, server: Address, timeout: float) -> Connection:
        """No cut or delay affects this connection. The timeout also applies to each read."""

    @abstractmethod
    def hold_connections(self, directions: set[Direction]) -> None:
        """Lets new connections in these directions wait until the next call, if the machine can do that."""

    def changed_paths(self) -> set[str] | None:
        """The files and folders of the disks that processes have changed since the last call, with their parents.

        The paths are relative to the working directory. None: anything may have changed."""
        return None

    def slowed_loops(self) -> list[RetryLoop]:
        """The loops that the machine has slowed down so far, in the order of their starts."""
        return []

    def has_arrivals(self) -> bool:
        """Whether a thread has stopped at a place, and `take_arrivals` has not returned it yet."""
        return False

    # Only one of the machines has each of the following abilities. refusals.py keeps scripts away from the other.

    def start_program(self, host: str, command: Sequence[str], log: Path) -> Process:
        raise NotImplementedError

    def delay_threads(self) -> None:
        """From now on, threads lose the processor at locks."""
        raise NotImplementedError

    def install_probes(self, kafka: Kafka, numbers: Mapping[Probe, int]) -> None:
        """Replaces all probes of the classes that `numbers` names. A method that is running keeps its old code."""
        raise NotImplementedError

    def watch_place(self, watch: Watch) -> str:
        """Returns the name of the watch."""
        raise NotImplementedError

    def take_arrivals(self, watch: str) -> list[Arrival]:
        """Each thread waits for `release_thread`."""
        raise NotImplementedError

    def release_thread(self, stop: int) -> None:
        raise NotImplementedError

    def fail_next_operation(self, stop: int) -> None:
        """The stopped thread's next operation on its disk gets an I/O error."""
        raise NotImplementedError

    def take_failed_file(self, stop: int) -> Path | None:
        """The file of that operation, once it has failed."""
        raise NotImplementedError

    def reset_connections(self, directions: set[Direction]) -> None:
        raise NotImplementedError

    def slow_down_disk(self, host: str, hangs: bool, delays: Delays) -> None:
        """Each write takes the sum of the delays, and then blocks while the disk hangs."""
        raise NotImplementedError

    def impair_folder(self, host: str, folder: Path, has_failed: bool, is_full: bool) -> None:
        """The folder of the host's disk behaves like a file system of its own."""
        raise NotImplementedError

    def has_refused(self, host: str, folder: Path) -> bool:
        """Whether the impaired folder has given the host's running process an error."""
        raise NotImplementedError
