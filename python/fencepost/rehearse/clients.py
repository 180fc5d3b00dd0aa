"""Runs the producers and consumers. Clients that no cut or delay separates share one host and one JVM."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Mapping
from pathlib import Path

from fencepost.rehearse.distribution import Kafka
from fencepost.rehearse.java import HERE, java_command, properties_text
from fencepost.rehearse.machine import run
from fencepost.rehearse.network import Network
from fencepost.rehearse.script import Consumer, Producer, Script, Target
from fencepost.rehearse.settings import BROKER_PORT


def client_id(script: Script, name: str) -> str:
    """A name that is safe in file names and log lines: "client-1" for the first producer, and so on."""
    return f"client-{[client.name for client in script.clients].index(name) + 1}"


def hosts_of_clients(script: Script) -> dict[str, str]:
    """The host of each client, by the client's name."""
    sides = [side for step in script.steps for side in (step.sources, step.to)]
    hosts: dict[object, str] = {}

    def host_of(client: Producer | Consumer) -> str:
        distances = (
            (row.destination, row.by_us, row.jitter_us) for row in script.latencies if row.source == client.name
        )
        key = (client.version, *(Target(node=client.name) in side for side in sides), *distances)
        return hosts.setdefault(key, f"clients-{len(hosts) + 1}")

    return {client.name: host_of(client) for client in script.clients}


def _task_of(script: Script, client: Producer | Consumer) -> dict[str, object]:
    task: dict[str, object] = {"topic": client.topic, "start_ms": client.start_ms}
    if isinstance(client, Consumer):
        count = next(len(topic.assignment) for topic in script.topics if topic.name == client.topic)
        seek = {} if client.seek is None else {"seek": client.seek}
        return {**task, "partitions": ",".join(map(str, range(count))), **seek}
    return {
        **task,
        "number": script.producers.index(client),
        "count": client.count,
        "burst": client.burst,
        "interval_us": client.interval_us,
        "value_bytes": client.value_bytes,
        "partitions": ",".join(map(str, client.partitions)),
    }


class Clients:
    def __init__(self, script: Script, releases: Mapping[str | None, Kafka], network: Network, logs: Path) -> None:
        """Starts the JVMs, which then wait for `begin`. `releases` has the jars by a client's version."""
        self._processes: list[subprocess.Popen[bytes]] = []
        self._outputs = [logs / f"{client_id(script, client.name)}.txt" for client in script.clients]
        if not script.clients:
            return
        class_path = os.pathsep.join(str(jar) for jar in releases[None].jars if jar.name.startswith("kafka-clients"))
        run("javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", class_path, "-d", ".", HERE / "Clients.java")
        brokers = ",".join(f"{network.addresses[s.name]}:{BROKER_PORT}" for s in script.servers if s.is_broker)
        for client, output in zip(script.clients, self._outputs):
            name = client_id(script, client.name)
            settings = {**client.config, "bootstrap.servers": brokers, "client.id": name}
            Path(f"{name}.properties").write_text(properties_text(settings))
            Path(f"{name}.task").write_text(properties_text({**_task_of(script, client), "output": output}))
        hosts = hosts_of_clients(script)
        for host in dict.fromkeys(hosts.values()):
            there = [client for client in script.clients if hosts[client.name] == host]
            names = [client_id(script, client.name) for client in there]
            command = [*network.inside(host), *java_command(releases[there[0].version], "Clients", names)]
            with (logs / f"{host}.log").open("ab") as log:
                self._processes.append(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=log, stderr=log))

    def are_ready(self) -> bool:
        return all(output.exists() for output in self._outputs)

    def have_failed(self) -> bool:
        return any(process.poll() not in (None, 0) for process in self._processes)

    def begin(self, zero: float) -> None:
        """`zero` is the wall-clock time of the scenario's 0, in seconds."""
        for process in self._processes:
            assert process.stdin is not None
            process.stdin.write(f"{round(zero * 1000)}\n".encode())
            process.stdin.close()

    def end(self) -> None:
        for process in self._processes:
            process.kill()
