"""The processes and disks of the brokers, the controllers and ZooKeeper.

Each method that injects a fault returns the servers whose process it has changed, as in the simulator. Only those
servers come back when the fault ends.
"""

import shutil
import signal
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from fencepost_player.cluster.directories import Directories
from fencepost_player.cluster.settings import data_folders, server_settings, zookeeper_settings
from fencepost_player.cluster.storage import Storage
from fencepost_player.machines.contract import Machine, Process
from fencepost_player.releases.distribution import Kafka
from fencepost_player.releases.java import properties_text
from fencepost_player.script import ZOOKEEPER, Script


@dataclass
class _Process:
    handle: Process
    is_paused: bool = False
    is_stopping: bool = False


@dataclass(frozen=True)
class Exit:
    """A process has ended without being killed by a step."""

    name: str
    code: int  # negative: the number of a signal
    was_told_to: bool
    has_halted: bool = False  # its disk had failed


class Servers:
    def __init__(self, script: Script, kafka: Kafka, machine: Machine, logs: Path) -> None:
        self._script, self._machine, self._logs = script, machine, logs
        self.releases = dict.fromkeys(script.processes, kafka)  # with which each server starts next
        self.changes: dict[str, Mapping[str, str]] = {}  # of its settings
        self._network = machine.network
        self._processes: dict[str, _Process] = {}
        self._killed: dict[str, Process] = {}
        self.starts: Counter[str] = Counter()
        self.storage = Storage(script, kafka, machine, logs) if script.is_kraft else None
        for name in script.processes:
            Path(name).mkdir()
        self.disks = machine.mount(script.processes)
        self.directories = Directories(script, machine)
        for server in script.servers:
            self.install(server.name, kafka, {})
            self._prepare_disk(server.name, is_first_disk=True)
        if not script.is_kraft:
            Path(f"{ZOOKEEPER}.properties").write_text(properties_text(zookeeper_settings(script)))

    def install(self, name: str, kafka: Kafka, changes: Mapping[str, str]) -> None:
        """The server's next process has this release, and the scenario's settings with these changes."""
        settings = server_settings(self._script, self._script.server(name), self._network.addresses)
        Path(f"{name}.properties").write_text(properties_text({**settings, **changes}))
        self.releases[name], self.changes[name] = kafka, changes

    def has_run(self, name: str) -> bool:
        return name in self.starts

    def is_running(self, name: str) -> bool:
        return name in self._processes

    def is_awake(self, name: str) -> bool:
        return name in self._processes and not self._processes[name].is_paused

    def is_stopping(self, name: str) -> bool:
        return name in self._processes and self._processes[name].is_stopping

    def has_failed_disk(self, name: str) -> bool:
        """A failed or full log directory counts too."""
        return self._has_failed_wholly(name) or self.directories.is_impaired(name, self.is_running(name))

    def directory_of(self, name: str) -> str:
        """The directory id of the server's present disk, in hexadecimal. It is empty in ZooKeeper mode."""
        return self.storage.directory_ids[name].hex if self.storage else ""

    def repair_disk(self, name: str) -> None:
        """Ends the failure of the whole disk. No running process may have got an error from it."""
        if self._has_failed_wholly(name):
            self._await_death(name)
            self.disks[name].recover()

    def exits(self) -> list[Exit]:
        """The processes that have ended since the last call."""
        ended = [
            Exit(name, code, process.is_stopping, self._has_failed_wholly(name))
            for name, process in self._processes.items()
            if (code := process.handle.poll()) is not None
        ]
        for each in ended:
            del self._processes[each.name]
        return ended

    def start(self, names: Sequence[str]) -> list[str]:
        started = [name for name in names if name not in self._processes]
        for name in started:
            self._await_death(name)  # the old process holds a lock on the data folder
            self.directories.prepare_start(name)
            if not self._network.has_power(name):
                self._network.power_on(name)
            if name != ZOOKEEPER and self.has_run(name) and self._script.server(name).ephemeral:
                self._replace_disk(name)
            self.starts[name] += 1
            main = "org.apache.zookeeper.server.ZooKeeperServerMain" if name == ZOOKEEPER else "kafka.Kafka"
            log = self._logs / f"{name}.log"
            handle = self._machine.start_java(name, self.releases[name], main, [f"./{name}.properties"], log)
            self._processes[name] = _Process(handle)
        return started

    def crash(self, names: Sequence[str]) -> list[str]:
        hit = [name for name in names if name in self._processes]
        for name in hit:
            self._killed[name] = self._processes.pop(name).handle
            self._killed[name].send_signal(signal.SIGKILL)
        return hit

    def stop(self, names: Sequence[str]) -> list[str]:
        hit = [name for name in names if name in self._processes]
        for name in hit:
            self._processes[name].is_stopping = True
            self._processes[name].handle.send_signal(signal.SIGTERM)
        return hit

    def pause(self, names: Sequence[str]) -> list[str]:
        return self._set_paused(names, True)

    def resume(self, names: Sequence[str]) -> list[str]:
        return self._set_paused(names, False)

    def wipe(self, names: Sequence[str]) -> list[str]:
        hit = self.crash(names)
        for name in names:
            self._await_death(name)
            self._replace_disk(name)
        return hit

    def power_loss(self, names: Sequence[str]) -> list[str]:
        powered = [name for name in names if self._network.has_power(name)]
        self._network.power_off(powered)
        self.pause(powered)  # or a process would see its disk fail
        for name in powered:
            self.disks[name].lose_power()
        hit = self.crash(powered)
        for name in powered:
            self._await_death(name)
            if not self._has_failed_wholly(name):
                self.disks[name].recover()
        return hit

    def _has_failed_wholly(self, name: str) -> bool:
        return name in self.disks and self.disks[name].has_failed

    def _set_paused(self, names: Sequence[str], is_paused: bool) -> list[str]:
        hit = [name for name in names if name in self._processes and self._processes[name].is_paused != is_paused]
        for name in hit:
            self._processes[name].is_paused = is_paused
            self._processes[name].handle.send_signal(signal.SIGSTOP if is_paused else signal.SIGCONT)
        return hit

    def _await_death(self, name: str) -> None:
        if name in self._killed:
            self._killed.pop(name).wait()

    def _replace_disk(self, name: str) -> None:
        self.repair_disk(name)
        self.directories.replace(name)
        for folder in data_folders(self._script, name):
            shutil.rmtree(folder, ignore_errors=True)
        self._prepare_disk(name, is_first_disk=False)

    def _prepare_disk(self, name: str, is_first_disk: bool) -> None:
        if self.storage is not None:
            self.storage.prepare(self._script.server(name), is_first_disk)
        if name in self.disks:
            self.disks[name].flush()
