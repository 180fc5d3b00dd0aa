"""Provides the player's machine through the commands of the JVM."""

import math
import random
import signal
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import astuple, dataclass, field
from functools import partial
from pathlib import Path

from fencepost_player.errors import RehearsalError, ToolError
from fencepost_player.machines.contract import Address, Arrival, Machine, Probe, RetryLoop, Sighting, Watch
from fencepost_player.machines.real.delay_line import Delays
from fencepost_player.machines.real.network import Direction, addresses_of
from fencepost_player.machines.virtual.clock import VirtualClock
from fencepost_player.machines.virtual.driver import Driver
from fencepost_player.releases.distribution import Kafka

# Computing takes no virtual time, so a process first waits as long as a JVM needs to load a server on an idle machine.
_START_NS = (1_000_000_000, 2_000_000_000)
_EXIT_PATIENCE = 600  # seconds
_TOOLS_HOST = "(tools)"
_ANY_CHANGE = ("any-change", "")  # the player's own notice that it has changed files
_OF_SERVERS = ["log4j.configuration", "log4j2.configurationFile", "log4j2.shutdownHookEnabled"]  # properties


@dataclass(frozen=True)
class LauncherOptions:
    """fencepost.machine.LauncherOptions describes the members."""

    assertions: Sequence[str] = ()
    opens: Sequence[str] = ()
    exports: Sequence[str] = ()
    agents: Sequence[str] = ()


@dataclass(frozen=True)
class JavaCall:
    class_path: str
    main: str
    arguments: Sequence[str] = ()
    properties: Mapping[str, str] = field(default_factory=dict)
    variables: Mapping[str, str] = field(default_factory=dict)  # are added to the JVM's environment
    options: LauncherOptions = LauncherOptions()


@dataclass(frozen=True)
class ProgramRequest:
    """A thread of the user's program waits for the answer."""

    host: str
    line: str
    answer: Callable[[str], None]


class VirtualProcess:
    def __init__(self, driver: Driver, clock: VirtualClock, *start: object) -> None:
        self.has_input = False
        self._driver, self._clock, self._id = driver, clock, driver.new_id()
        driver.send("process", self._id, *start)

    def poll(self) -> int | None:
        code = self._driver.notices.get(("exit", self._id))
        return None if code is None else int(code)

    def take_deaths(self) -> list[str]:
        """A sentence about each thread of an application that an exception has ended since the last call."""
        text = bytes.fromhex(self._driver.notices.pop(("death", self._id), "")).decode(errors="replace")
        return text.split("\0")[:-1]

    def thread_dump(self) -> str:
        """The names and stacks of the threads. Taking it does not change the play."""
        self._driver.send("process", self._id, "threads")
        return bytes.fromhex(self._driver.notices.pop(("threads", self._id))).decode(errors="replace")

    def wait(self) -> int:
        self._clock.wait(_EXIT_PATIENCE, lambda: self.poll() is not None)
        code = self.poll()
        if code is None:
            raise RehearsalError(f"a process did not end within {_EXIT_PATIENCE} s of virtual time")
        return code

    def send_signal(self, number: signal.Signals) -> None:
        self._driver.send("process", self._id, number.name)

    def give_input(self, data: bytes) -> None:
        self._driver.send("process", self._id, "input", data.hex())
        self.has_input = True


class VirtualConnection:
    def __init__(self, driver: Driver, clock: VirtualClock, server: Address, timeout: float) -> None:
        self._driver, self._clock, self._timeout, self._id = driver, clock, timeout, driver.new_id()
        self._data = ("data", self._id)  # the key of the unread bytes, in hexadecimal
        driver.send("socket", self._id, "connect", *server)
        try:
            self._await(lambda: self._data in driver.notices, ConnectionRefusedError)
        except OSError:
            self.close()
            raise

    def sendall(self, data: bytes) -> None:
        if self._has_ended():
            raise ConnectionResetError
        self._driver.send("socket", self._id, "send", data.hex())

    def recv(self, most: int) -> bytes:
        notices = self._driver.notices
        self._await(lambda: bool(notices[self._data]), ConnectionResetError)
        unread = bytes.fromhex(notices[self._data])
        notices[self._data] = unread[most:].hex()
        return unread[:most]

    def close(self) -> None:
        self._driver.send("socket", self._id, "close")

    def _has_ended(self) -> bool:
        return ("closed", self._id) in self._driver.notices

    def _await(self, is_done: Callable[[], bool], error: type[OSError]) -> None:
        self._clock.wait(self._timeout, lambda: is_done() or self._has_ended())
        if not is_done():
            raise error if self._has_ended() else TimeoutError


class VirtualNetwork:
    """Sorts each set before it sends commands, because the order of a set differs between Python processes."""

    def __init__(self, driver: Driver, hosts: Sequence[str]) -> None:
        self.addresses = addresses_of(hosts)
        self._driver = driver
        self._powered = set(hosts)
        self._flagged: dict[str, set[Direction]] = {}
        self._delays: Mapping[Direction, Delays] = {}

    def has_power(self, host: str) -> bool:
        return host in self._powered

    def power_on(self, host: str) -> None:
        self._powered.add(host)
        self._driver.send("host", self.addresses[host], "power-on")

    def power_off(self, hosts: Sequence[str]) -> None:
        for host in hosts:
            self._powered.remove(host)
            self._driver.send("host", self.addresses[host], "power-off")

    def block_only(self, directions: set[Direction]) -> None:
        self.flag_only("cut", directions)

    def flag_only(self, flag: str, directions: set[Direction]) -> None:
        for direction in sorted(directions ^ self._flagged.get(flag, set())):
            self._change_link(direction, flag, direction in directions)
        self._flagged[flag] = set(directions)

    def delay_only(self, delays: Mapping[Direction, Delays]) -> None:
        for direction in sorted({*delays, *self._delays}):
            self._change_link(direction, "delay", *(us * 1000 for delay in delays.get(direction, []) for us in delay))
        self._delays = dict(delays)

    def _change_link(self, direction: Direction, *words: object) -> None:
        self._driver.send("link", *(self.addresses[host] for host in direction), *words)


def _counted(*lists: Sequence[object]) -> list[object]:
    """The words that fencepost.driver.Words reads as these lists."""
    return [word for each in lists for word in (len(each), *each)]


def _thread_name(digits: str) -> str:
    return bytes.fromhex(digits).decode(errors="replace").replace(f"{Path.cwd()}/", "")


def _has_refused(driver: Driver, address: str, folder: Path) -> bool:
    driver.send("disk", address, "has-refused", folder)
    return driver.notices.pop(("refused", "")) == "true"


class VirtualDisk:
    def __init__(self, driver: Driver, address: str, folder: Path, tears_writes: bool) -> None:
        self.has_failed = False
        self._driver, self._address, self._folder, self._tears_writes = driver, address, folder, tears_writes
        driver.send("host", address, "mount", folder)

    def flush(self) -> None:
        """The player calls this after it has put files on the disk."""
        self._driver.send("disk", self._address, "flush")
        self._driver.notices[_ANY_CHANGE] = ""

    def write_back(self, _now: float) -> None:
        """The JVM writes back on its own schedule."""

    def lose_power(self) -> None:
        self._driver.send("disk", self._address, "lose-power", self._tears_writes)
        self._driver.notices[_ANY_CHANGE] = ""

    def fail(self) -> None:
        self.has_failed = True
        self._driver.send("disk", self._address, "fail", self._folder, True)

    def recover(self) -> None:
        self.has_failed = False
        self._driver.send("disk", self._address, "fail", self._folder, False)

    def has_refused(self) -> bool:
        return _has_refused(self._driver, self._address, self._folder)


class VirtualMachine(Machine):
    clock: VirtualClock
    network: VirtualNetwork
    is_virtual = True

    def __init__(
        self,
        driver: Driver,
        seed: int,
        hosts: Sequence[str],
        class_path_of: Callable[[Kafka], str],
        tears_writes: bool = True,
    ) -> None:
        """`class_path_of` gives the rewritten class path of a release, or "" for the JVM's own.

        With `tears_writes`, a power loss may keep all or a prefix of a file's unsynced writes."""
        self.clock = VirtualClock(driver)
        self.network = VirtualNetwork(driver, [*hosts, _TOOLS_HOST])
        self.seed, self.random = seed, random.Random(seed)
        self.outside_ports: Sequence[int] = ()  # that the user's programs can reach on the real machine
        self._driver, self._class_path_of, self._tears_writes = driver, class_path_of, tears_writes

    def mount(self, hosts: Sequence[str]) -> Mapping[str, VirtualDisk]:
        addresses = self.network.addresses
        return {host: VirtualDisk(self._driver, addresses[host], Path(host), self._tears_writes) for host in hosts}

    def start_java(self, host: str, kafka: Kafka, main: str, arguments: Sequence[str], log: Path) -> VirtualProcess:
        delay = self.random.randrange(*_START_NS)
        where = host, self.network.addresses[host], log
        return VirtualProcess(
            self._driver, self.clock, "start", *where, delay, self._class_path_of(kafka), main, *arguments
        )

    def start_application(self, host: str, call: JavaCall, log: Path) -> VirtualProcess:
        """The process has its own classes, properties and environment, and an empty standard input."""
        pairs = ([f"{key}={value}" for key, value in each.items()] for each in (call.properties, call.variables))
        lists = _counted(_OF_SERVERS, *pairs, *astuple(call.options))
        return self._start_program("start-application", host, log, call.class_path, *lists, call.main, *call.arguments)

    def start_offered(self, host: str, number: int, log: Path) -> VirtualProcess:
        """The process runs a Runnable of the program, with whom it shares its classes and objects."""
        return self._start_program("start-offered", host, log, number)

    def _start_program(self, verb: str, host: str, log: Path, *words: object) -> VirtualProcess:
        address, delay = self.network.addresses[host], self.random.randrange(*_START_NS)
        self._driver.send("host", address, "program", *_counted(self.outside_ports))
        process = VirtualProcess(self._driver, self.clock, verb, host, address, log, delay, *words)
        process.give_input(b"")
        return process

    def add_host(self, host: str, beside: str) -> None:
        """The two hosts reach each other's listeners at localhost."""
        addresses = self.network.addresses
        addresses[host] = addresses_of([*addresses, host])[host]
        self._driver.send("host", addresses[host], "share-loopback", addresses[beside])

    def run_tool(self, kafka: Kafka, main: str, calls: Sequence[Sequence[str]]) -> list[str]:
        log, outputs = Path("tool.log"), []
        for arguments in calls:
            log.unlink(missing_ok=True)
            exit_code = self.start_java(_TOOLS_HOST, kafka, main, arguments, log).wait()
            outputs.append(log.read_text(errors="replace"))
            if exit_code != 0:
                raise ToolError(main, outputs[-1])
        return outputs

    def connect(self, server: Address, timeout: float) -> VirtualConnection:
        return VirtualConnection(self._driver, self.clock, server, timeout)

    def hold_connections(self, directions: set[Direction]) -> None:
        self.network.flag_only("hold", directions)

    def reset_connections(self, directions: set[Direction]) -> None:
        for host, peer in sorted(directions):
            self._driver.send("host", self.network.addresses[host], "reset", self.network.addresses[peer])

    def slow_down_disk(self, host: str, hangs: bool, delays: Delays) -> None:
        by_us, jitter_us = sum(by for by, _ in delays), sum(jitter for _, jitter in delays)
        self._driver.send("disk", self.network.addresses[host], "delay", by_us * 1000, jitter_us * 1000)
        self._driver.send("disk", self.network.addresses[host], "hang", hangs)

    def impair_folder(self, host: str, folder: Path, has_failed: bool, is_full: bool) -> None:
        self._driver.send("disk", self.network.addresses[host], "fail", folder, has_failed)
        self._driver.send("disk", self.network.addresses[host], "fill", folder, is_full)

    def has_refused(self, host: str, folder: Path) -> bool:
        return _has_refused(self._driver, self.network.addresses[host], folder)

    def network_calls(self, host: str) -> int:
        """How often the host's processes have connected or written to a server."""
        self._driver.send("host", self.network.addresses[host], "calls")
        return int(self._driver.notices.pop(("calls", "")))

    def slowed_loops(self) -> list[RetryLoop]:
        self._driver.send("loops")
        hosts = {address: host for host, address in self.network.addresses.items()}
        return [
            RetryLoop(hosts[client], hosts[server], int(start) / 1e9, int(end) / 1e9, bytes.fromhex(request))
            for client, server, start, end, request in self._take_rows("loops")
            if client in hosts  # the player's own connections have none
        ]

    def take_requests(self) -> list[ProgramRequest]:
        notices, requests = self._driver.notices, []
        for key in [key for key in notices if key[0] == "request"]:
            host, _, line = bytes.fromhex(notices.pop(key)).decode(errors="replace").partition(" ")
            requests.append(ProgramRequest(host, line.strip(), partial(self._driver.send, "answer", key[1])))
        return requests

    def take_client_events(self) -> list[list[str]]:
        """The rows of fencepost.machine.ClientEvents."""
        return self._take_rows("clients")

    def take_silences(self) -> list[tuple[int, float]]:
        """The outside ports whose silence has let the clock go on, each with the wall-clock time."""
        return [(int(port), int(time_ns) / 1e9) for port, time_ns in self._take_rows("silence")]

    def watch_requests(self, hosts: Sequence[str], is_commit: bool, is_answer: bool, skipped: int) -> str:
        """fencepost.network.RequestWatches describes the arguments. Returns the id of the watch."""
        watch, addresses = self._driver.new_id(), [self.network.addresses[host] for host in hosts]
        self._driver.send("requests", watch, "watch", *_counted(addresses), is_commit, is_answer, skipped)
        return watch

    def take_request(self, watch: str) -> tuple[str, str] | None:
        """Returns the hosts of the client and of the server, once the watch has met its request."""
        for client, server in self._take_rows("met", watch):
            hosts = {address: host for host, address in self.network.addresses.items()}
            return hosts[client], hosts[server]
        return None

    def cancel_request_watch(self, watch: str) -> None:
        self._driver.send("requests", watch, "cancel")
        self._take_rows("met", watch)

    def changed_paths(self) -> set[str] | None:
        paths = self._driver.notices.pop(("changed", ""), "").split(":")[:-1]
        if self._driver.notices.pop(_ANY_CHANGE, None) is not None:
            return None
        return {*paths, *(path.rpartition("/")[0] for path in paths)}

    def watch_locks(self, packages: Sequence[str]) -> None:
        """Must precede `delay_threads`, which then delays only the code whose classes have one of these prefixes."""
        self._driver.send("locks", "watch", *packages)

    def delay_threads(self) -> None:
        self._driver.send("locks", "delay")

    def install_probes(self, kafka: Kafka, numbers: Mapping[Probe, int]) -> None:
        words = (word for probe, number in numbers.items() for word in (number, *probe))
        self._driver.send("probes", self._class_path_of(kafka), *words)

    def watch_place(self, watch: Watch) -> str:
        name, since_ns = self._driver.new_id(), math.floor(watch.since * 1000) * 1_000_000
        hosts, lists = _counted(watch.hosts), _counted(watch.probes, watch.words)
        self._driver.send("place", "watch", name, *hosts, watch.thread, *lists, since_ns, watch.nth, watch.times)
        return name

    def cancel_watch(self, watch: str) -> None:
        self._driver.send("place", "cancel", watch)

    def has_arrivals(self) -> bool:
        return any(kind == "arrival" for kind, _ in self._driver.notices)

    def take_arrivals(self, watch: str) -> list[Arrival]:
        rows = self._take_rows("arrival", watch)
        return [Arrival(int(stop), host, int(probe), _thread_name(thread)) for stop, host, probe, thread in rows]

    def begin_census(self, hosts: Sequence[str], packages: Sequence[str]) -> None:
        """Makes sightings of the classes that have one of these prefixes. The play does not change."""
        self._driver.send("place", "census", *_counted(hosts, packages))

    def take_sightings(self) -> list[Sighting]:
        """Each is returned once."""
        self._driver.send("place", "sightings")
        rows = self._take_rows("sightings")
        return [Sighting(_thread_name(thread), owner, method, flag == "true") for thread, owner, method, flag in rows]

    def running_methods(self) -> set[str]:
        """CLASS.METHOD for each method of the census's packages that is on a thread's stack."""
        self._driver.send("place", "running")
        return {name for (name,) in self._take_rows("running")}

    def probe_visits(self) -> Counter[int]:
        """By the number of the probe, since its installation."""
        self._driver.send("place", "visits")
        return Counter({number: int(count) for number, (count,) in enumerate(self._take_rows("visits"))})

    def release_thread(self, stop: int) -> None:
        self._driver.send("place", "release", stop)

    def fail_next_operation(self, stop: int) -> None:
        self._driver.send("place", "fail", stop)

    def take_failed_file(self, stop: int) -> Path | None:
        path = self._driver.notices.pop(("io-error", str(stop)), None)
        return None if path is None else Path(bytes.fromhex(path).decode(errors="replace"))

    def thread_switches(self) -> int:
        self._driver.send("count")
        return int(self._driver.notices.pop(("switches", "")))

    def identity(self) -> dict[str, object]:
        """Returns the fingerprint so far, and how slow the seed has made the threads."""
        self._driver.send("describe")
        notices = self._driver.notices
        return {
            "fingerprint": notices.pop(("fingerprint", "")),
            "slowness_us": int(notices.pop(("slowness", ""))) // 1000,
        }

    def _take_rows(self, kind: str, key: str = "") -> list[list[str]]:
        return [row.split(",") for row in self._driver.notices.pop((kind, key), "").split(";")[:-1]]
