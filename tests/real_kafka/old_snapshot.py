#!/usr/bin/env python3
"""Shows gap-old-snapshot on a real Kafka: `old_snapshot.py VERSION DELAY_MS OUTAGE_S`.

A broker stops cleanly and loses its copy of the metadata log. It restarts while the controller is unreachable for
OUTAGE_S. The link to the controller then delays each direction by DELAY_MS. All ports are on the loopback interface.
"""

import contextlib
import importlib
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import real_kafka

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "kafka/player"))
DISTRIBUTION = importlib.import_module("fencepost_player.releases.distribution")
sys.path.insert(0, str(DISTRIBUTION.confluent_kafka_folder()))
KAFKA = importlib.import_module("confluent_kafka")


class Link:
    """Forwards connections to a port while `is_up`."""

    def __init__(self, target: int) -> None:
        self.server = socket.create_server(("127.0.0.1", 0))
        self.target, self.is_up, self.delay = target, True, 0.0
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            client = self.server.accept()[0]
            if not self.is_up:
                client.close()
                continue
            server = socket.create_connection(("127.0.0.1", self.target))
            for ends in ((client, server), (server, client)):
                threading.Thread(target=self.forward, args=ends, daemon=True).start()

    def forward(self, source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 20):
                time.sleep(self.delay)
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        if time.monotonic() > deadline:
            sys.exit("Kafka did not get ready within two minutes")
        time.sleep(0.2)


@contextlib.contextmanager
def running(jars: Path, folder: Path, settings: str) -> Iterator[Path]:
    properties, logging, log = (folder.with_suffix(end) for end in (".properties", ".log4j", ".log"))
    common = "controller.listener.names=C listener.security.protocol.map=C:PLAINTEXT,PLAINTEXT:PLAINTEXT"
    properties.write_text(
        "\n".join([*f"{common} {settings}".split(), f"log.dirs={folder}", "log.cleaner.enable=false"])
    )
    logging.write_text(real_kafka.LOGGING.format(level="INFO", target="System.out"))
    with log.open("wb") as file:
        if not folder.exists():
            tool = real_kafka.java_command(jars, logging, "kafka.tools.StorageTool")
            subprocess.run([*tool, "format", "-t", "RmVuY2Vwb3N0VGVzdDAwMQ", "-c", properties], stdout=file, check=True)
        command = [*real_kafka.java_command(jars, logging, "kafka.Kafka"), str(properties)]
        with subprocess.Popen(command, stdout=file, stderr=file) as node:
            try:
                wait_until(lambda: "Kafka Server started" in log.read_text())
                yield log
            finally:
                node.terminate()


def offset_of_new_record(port: int) -> object:
    offsets: list[object] = []
    producer = KAFKA.Producer({"bootstrap.servers": f"127.0.0.1:{port}", "acks": "all"})
    producer.produce("t", b"record", on_delivery=lambda error, record: offsets.append(error or record.offset()))
    producer.flush(30)
    return offsets[0] if offsets else "none"


def main(home: Path, version: str, delay_ms: str, outage_s: str) -> None:
    DISTRIBUTION.from_maven(version)
    jars = DISTRIBUTION.cache_folder() / f"kafka-{DISTRIBUTION.release_of(version)}"
    port, quorum = real_kafka.free_ports()
    link = Link(quorum)
    voters = "controller.quorum.voters=1@127.0.0.1"
    controller = f"process.roles=controller node.id=1 listeners=C://127.0.0.1:{quorum} {voters}:{quorum}"
    broker = f"process.roles=broker node.id=2 listeners=PLAINTEXT://127.0.0.1:{port} "
    broker += f"{voters}:{link.server.getsockname()[1]}"
    # By default, the controller makes a snapshot once an hour.
    with running(jars, home / "c", controller + " metadata.log.max.snapshot.interval.ms=2000"):
        wait_until(lambda: any(int(each.name[:20]) > 0 for each in home.glob("c/*/0*.checkpoint")))
    with running(jars, home / "c", controller):
        with running(jars, home / "b", broker):
            print("offsets before:", [offset_of_new_record(port) for _ in range(5)])
        shutil.rmtree(home / "b" / "__cluster_metadata-0")
        link.is_up, link.delay = False, int(delay_ms) / 1000
        threading.Timer(int(outage_s), setattr, (link, "is_up", True)).start()
        with running(jars, home / "b", broker) as log:
            print("offset after:", offset_of_new_record(port))
            print("folders:", sorted(each.name for each in home.glob("b/t-0*")))
            print(*(line for line in log.read_text().splitlines() if "stray" in line), sep="\n")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        main(Path(scratch), *sys.argv[1:])
