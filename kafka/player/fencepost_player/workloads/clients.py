"""Runs the clients. Those that no fault separates share one host and one process."""

import json
import signal
import sys
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path

from fencepost_player.cluster.settings import bootstrap_servers
from fencepost_player.machines.contract import Machine, Process
from fencepost_player.releases.distribution import Kafka, confluent_kafka_folder
from fencepost_player.releases.java import properties_text
from fencepost_player.script import Consumer, Producer, Script, Target
from fencepost_player.workloads.consumer import Consuming
from fencepost_player.workloads.copier import Copying
from fencepost_player.workloads.producer import Producing
from fencepost_player.workloads.workload import Workload


def output_of(logs: Path, client: str) -> Path:
    return logs / f"{client}.txt"


def _count_file(producer: str) -> Path:
    return Path(f"client-{producer}.count")


def _host_name(clients: list[str]) -> str:
    """It also names the host's log."""
    return "+".join(clients if len(clients) <= 3 else [*clients[:2], f"{len(clients) - 2}-more"])


def hosts_of_clients(script: Script) -> dict[str, str]:
    """The host of each client, by the client's name."""
    if script.checks_each_recovery:  # a search does not know its faults in advance
        return {client.name: client.name for client in script.clients}
    sides = [side for step in script.steps for side in (step.sources, step.to)]

    def traits_of(client: Producer | Consumer) -> object:
        distances = (
            (row.destination, row.by_us, row.jitter_us) for row in script.latencies if row.source == client.name
        )
        is_hit = any(Target(node=client.name) in step.who for step in script.steps)
        return (
            is_hit and client.name,
            client.library,
            client.version,
            *(Target(node=client.name) in side for side in sides),
            *distances,
        )

    groups: dict[object, list[str]] = {}
    for client in script.clients:
        groups.setdefault(traits_of(client), []).append(client.name)
    hosts = {name: _host_name(names) for names in groups.values() for name in names}
    return {client.name: hosts[client.name] for client in script.clients}


def workloads_of(script: Script) -> dict[str, Workload]:
    """By the client's name."""
    return {
        **{each.name: Producing(script, each) for each in script.producers},
        **{each.name: Consuming(script, each) for each in script.consumers},
        **{each.name: Copying(script, each) for each in script.copiers},
    }


class Clients:
    def __init__(self, script: Script, releases: Mapping[str | None, Kafka], machine: Machine, logs: Path) -> None:
        """Starts the JVMs, which then wait for `begin`. `releases` has the jars by a client's version."""
        self._processes: dict[str, Process] = {}  # by host
        self._hosts, self._logs, self._zero = hosts_of_clients(script), logs, 0.0
        self._stopped: set[str] = set()  # the hosts whose present process has got SIGTERM
        self._starts: dict[str, Callable[[Path], Process]] = {}
        self._outputs = [output_of(logs, client.name) for client in script.clients]
        workloads = workloads_of(script)
        for client, output in zip(script.clients, self._outputs, strict=False):
            name = f"client-{client.name}"
            brokers = bootstrap_servers(script, machine.network.addresses, client.config.get("bootstrap.servers", ""))
            settings = {**client.config, "bootstrap.servers": brokers, "client.id": client.name}
            task = {
                "topic": client.topic,
                "start_ms": client.start_ms,
                "output": str(output),
                **workloads[client.name].task(),
            }
            if isinstance(client, Producer) and script.has_open_end:
                self.set_counts({client.name: client.highest_count})
                task["count_file"] = str(_count_file(client.name))
            if client.library == "java":
                Path(f"{name}.properties").write_text(properties_text(settings))
                Path(f"{name}.task").write_text(properties_text(task))
            else:
                Path(f"{name}.json").write_text(json.dumps({"settings": settings, **task}))
        for host in dict.fromkeys(self._hosts.values()):
            there = [client for client in script.clients if self._hosts[client.name] == host]
            names = [f"client-{client.name}" for client in there]
            if there[0].library == "java":
                self._starts[host] = partial(machine.start_java, host, releases[there[0].version], "Clients", names)
            else:
                program = str(Path(__file__).absolute().with_name("librdkafka_clients.py"))
                command = [sys.executable, "-I", "-B", program, str(confluent_kafka_folder()), *names]
                self._starts[host] = partial(machine.start_program, host, command)
            self._launch(host)

    def _launch(self, host: str) -> None:
        self._processes[host] = self._starts[host](self._logs / f"{host}.log")

    def _release(self, process: Process) -> None:
        process.give_input(f"{round(self._zero * 1000)}\n".encode())

    def set_counts(self, counts: Mapping[str, int]) -> None:
        """Needs a script with an open end. A producer reads its count again before and after each record."""
        for producer, count in counts.items():
            _count_file(producer).write_text(str(count))

    def are_ready(self) -> bool:
        return all(output.exists() for output in self._outputs)

    def have_failed(self) -> bool:
        return bool(self.failed_hosts())

    def failed_hosts(self) -> list[str]:
        ended = (host for host, process in self._processes.items() if process.poll() not in (None, 0))
        return [host for host in ended if host not in self._stopped]

    def begin(self, zero: float) -> None:
        """`zero` is the wall-clock time of the scenario's 0, in seconds."""
        self._zero = zero
        for process in self._processes.values():
            self._release(process)

    def inject(self, what: str, clients: list[str]) -> list[str]:
        """Crashes, stops, starts, pauses or resumes clients, and returns those that it has changed."""
        return [name for name in clients if self._inject(what, self._hosts[name])]

    def _inject(self, what: str, host: str) -> bool:
        process, is_stopped = self._processes[host], host in self._stopped
        is_running = process.has_input and not is_stopped
        if (what == "crash" and is_running) or (what == "start" and is_stopped):
            if process.poll() is None:  # a start ends the time that a stopped client has for leaving its group
                process.send_signal(signal.SIGKILL)
                process.wait()
            self._stopped.discard(host)
            self._launch(host)  # after a crash the next process waits, so that its start takes no time
        if what == "start" and not is_running:
            self._release(self._processes[host])
        elif what == "stop" and is_running:
            self._stopped.add(host)
            process.send_signal(signal.SIGCONT)
            process.send_signal(signal.SIGTERM)
        elif what in ("pause", "resume") and is_running:
            process.send_signal(signal.SIGSTOP if what == "pause" else signal.SIGCONT)
        return is_running != (what == "start")

    def end(self) -> None:
        for process in self._processes.values():
            process.send_signal(signal.SIGKILL)
