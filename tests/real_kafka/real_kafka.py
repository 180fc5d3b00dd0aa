"""Runs a released Apache Kafka on the loopback interface: one combined KRaft node, and optional brokers.

Clients authenticate with SASL/PLAIN, and the node enforces ACLs. The jars come through Maven and have no scripts, so
this module writes a launcher for each tool."""

import contextlib
import ctypes
import shlex
import signal
import socket
import subprocess
import time
import zipfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

PASSWORDS = {"admin": "admin-Xk29fQ7w", "auditor": "auditor-Zp41mT8c"}
HIDDEN_SETTING = "hidden-Rv63nB5d"  # in a broker setting that Kafka does not mark as sensitive
JAVA = ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]
TOOLS = {
    "kafka-acls": "AclCommand",
    "kafka-configs": "ConfigCommand",
    "kafka-features": "FeatureCommand",
    "kafka-log-dirs": "LogDirsCommand",
    "kafka-metadata-quorum": "MetadataQuorumCommand",
    "kafka-reassign-partitions": "ReassignPartitionsCommand",
    "kafka-storage": "StorageTool",
    "kafka-topics": "TopicCommand",
}
# Each release moves more tools to the first two packages.
TOOL_PACKAGES = ["org/apache/kafka/tools", "org/apache/kafka/tools/reassign", "kafka/admin", "kafka/tools"]
LOGGING = """log4j.rootLogger={level}, console
log4j.appender.console=org.apache.log4j.ConsoleAppender
log4j.appender.console.Target={target}
log4j.appender.console.layout=org.apache.log4j.PatternLayout
log4j.appender.console.layout.ConversionPattern=[%d] %p %m (%c)%n
"""
PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"
PR_SET_PDEATHSIG = 1


@dataclass(frozen=True)
class Kafka:
    home: Path  # has bin/ with the tools, and server.log
    address: str
    controller: str

    def command_config(self, user: str, password: str) -> Path:
        path = self.home / f"{user}-{len(list(self.home.glob('*.properties')))}.properties"
        path.write_text(
            "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
            f'sasl.jaas.config={PLAIN} username="{user}" password="{password}";\n'
        )
        return path

    def administer(self, tool: str, *arguments: str) -> str:
        """Runs a tool as the super user, and returns its standard output."""
        config = self.command_config("admin", PASSWORDS["admin"])
        return output_of(self.home, tool, "--bootstrap-server", self.address, "--command-config", config, *arguments)


def output_of(home: Path, tool: str, *arguments: str | Path) -> str:
    command = [home / "bin" / f"{tool}.sh", *arguments]
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, timeout=300)
    if result.returncode != 0:
        raise RuntimeError(f"{tool} failed:\n{result.stdout}{result.stderr}")
    return result.stdout


def fetch(version: str, jars: Path) -> None:
    """Puts the jars of a release into the folder, unless an earlier call has done so."""
    done = jars / "fetched"
    if done.exists():
        return
    pom = Path(__file__).with_name("pom.xml")
    options = ["-q", "-B", "-Dstyle.color=never", f"-Dkafka={version}", f"-DoutputDirectory={jars}"]
    command = ["mvn", "-f", str(pom), *options, "dependency:copy-dependencies"]
    subprocess.run(command, stdin=subprocess.DEVNULL, stdout=2, check=True, timeout=900)
    done.touch()


def java_command(jars: Path, logging: Path, main: str) -> list[str]:
    return [*JAVA, f"-Dlog4j.configuration={logging.as_uri()}", "-cp", f"{jars}/*", main]


def write_launchers(home: Path, jars: Path) -> None:
    (home / "bin").mkdir(parents=True)
    logging = home / "tools.log4j"
    logging.write_text(LOGGING.format(level="WARN", target="System.err"))
    classes = set()
    for jar in [*jars.glob("kafka-tools-*.jar"), *jars.glob("kafka_*.jar")]:
        with zipfile.ZipFile(jar) as archive:
            classes.update(archive.namelist())
    for tool, name in TOOLS.items():
        main = next(f"{each}/{name}".replace("/", ".") for each in TOOL_PACKAGES if f"{each}/{name}.class" in classes)
        launcher = home / "bin" / f"{tool}.sh"
        launcher.write_text(f'#!/bin/sh\nexec {shlex.join(java_command(jars, logging, main))} "$@"\n')
        launcher.chmod(0o755)


def free_ports() -> tuple[int, int]:
    with socket.socket() as first, socket.socket() as second:
        first.bind(("127.0.0.1", 0))
        second.bind(("127.0.0.1", 0))
        return first.getsockname()[1], second.getsockname()[1]


def server_properties(home: Path, address: str, controller: str, node: int) -> str:
    users = " ".join(f'user_{user}="{password}"' for user, password in PASSWORDS.items())
    settings = {
        "process.roles": "broker,controller" if node == 1 else "broker",
        "node.id": node,
        "broker.rack": f"zone-{node}",
        "controller.quorum.voters": f"1@{controller}",
        "controller.listener.names": "CONTROLLER",
        "listeners": f"CLIENT://{address}" + (f",CONTROLLER://{controller}" if node == 1 else ""),
        "advertised.listeners": f"CLIENT://{address}",
        "inter.broker.listener.name": "CLIENT",
        "listener.security.protocol.map": "CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
        "sasl.enabled.mechanisms": "PLAIN",
        "sasl.mechanism.inter.broker.protocol": "PLAIN",
        "listener.name.client.plain.sasl.jaas.config": (
            f'{PLAIN} username="admin" password="{PASSWORDS["admin"]}" {users};'
        ),
        "sasl.oauthbearer.token.endpoint.url": f"https://client:{HIDDEN_SETTING}@login.invalid/token",
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:admin;User:ANONYMOUS",  # the controller's listener has no authentication
        "log.dirs": home / "data",
        "log.cleaner.enable": "false",  # the cleaner's buffer would take half of the heap
        "offsets.topic.replication.factor": 1,
        "replica.lag.time.max.ms": 12000,
    }
    return "".join(f"{key}={value}\n" for key, value in settings.items())


def end_with_parent() -> None:
    """Asks Linux to kill this process when the test ends, even if the test itself is killed."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


@contextlib.contextmanager
def started(jars: Path, home: Path, number: int = 1, first: Kafka | None = None) -> Iterator[Kafka]:
    """Installs Kafka in `home`, which must not exist, and runs the node until the block ends. It joins `first`."""
    write_launchers(home, jars)
    address, controller = (f"127.0.0.1:{port}" for port in free_ports())
    controller = first.controller if first else controller
    properties, logging, log = home / "server.properties", home / "server.log4j", home / "server.log"
    properties.write_text(server_properties(home, address, controller, number))
    logging.write_text(LOGGING.format(level="INFO", target="System.out"))
    output_of(home, "kafka-storage", "format", "--cluster-id", "RmVuY2Vwb3N0VGVzdDAwMQ", "--config", properties)
    command = [*java_command(jars, logging, "kafka.Kafka"), str(properties)]
    with log.open("wb") as file:
        node = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file, preexec_fn=end_with_parent)
    try:
        deadline = time.monotonic() + 300
        while "Kafka Server started" not in log.read_text(errors="replace"):
            if node.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError("Kafka did not start:\n" + log.read_text(errors="replace")[-4000:])
            time.sleep(0.2)
        yield Kafka(home, address, controller)
    finally:
        node.kill()
        node.wait()
