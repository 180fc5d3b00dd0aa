"""Runs the cluster as real processes in real time. Create the machine only inside the namespaces of isolation.py."""

import random
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.machines.contract import Address, Connection, Machine
from fencepost_player.machines.real.disks import Disk
from fencepost_player.machines.real.network import Direction, Network
from fencepost_player.machines.tools import run
from fencepost_player.releases.distribution import Kafka
from fencepost_player.releases.java import compile_clients, java_command
from fencepost_player.script import Script

POLL_INTERVAL = 0.01


class WallClock:
    def time(self) -> float:
        return time.time()

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    def await_change(self, longest: float, is_urgent: bool) -> None:  # noqa: ARG002
        time.sleep(min(longest, POLL_INTERVAL))

    def in_background(self, work: Callable[[], None]) -> None:
        threading.Thread(target=work, daemon=True).start()


class RealProcess(subprocess.Popen[bytes]):
    has_input = False

    def give_input(self, data: bytes) -> None:
        assert self.stdin is not None
        self.stdin.write(data)
        self.stdin.close()
        self.has_input = True


class RealMachine(Machine):
    network: Network
    is_virtual = False

    def __init__(self, script: Script, hosts: Sequence[str], kafka: Kafka, needs_disks: bool) -> None:
        self.clock = WallClock()
        self.network = Network(hosts, script.delays_packets)
        self.random = random.Random()
        self.codecs = Codecs("java", kafka.jars)  # its JVM ends with the namespaces
        self._needs_disks = needs_disks
        if script.clients:
            compile_clients("javac", kafka, Path())

    def mount(self, hosts: Sequence[str]) -> Mapping[str, Disk]:
        return {host: Disk(Path(host)) for host in hosts} if self._needs_disks else {}

    def start_java(self, host: str, kafka: Kafka, main: str, arguments: Sequence[str], log: Path) -> RealProcess:
        return self.start_program(host, java_command(kafka, main, arguments), log)

    def start_program(self, host: str, command: Sequence[str], log: Path) -> RealProcess:
        on_host = [*self.network.inside(host), *command]
        with log.open("ab") as output:
            return RealProcess(on_host, stdin=subprocess.PIPE, stdout=output, stderr=output)

    def run_tool(self, kafka: Kafka, main: str, calls: Sequence[Sequence[str]]) -> list[str]:
        with ThreadPoolExecutor() as pool:
            return list(pool.map(lambda arguments: run(*java_command(kafka, main, arguments)), calls))

    def connect(self, server: Address, timeout: float) -> Connection:
        return socket.create_connection(server, timeout)

    def hold_connections(self, directions: set[Direction]) -> None:
        """The router cannot tell a new connection from an old one, so all connections pass."""
