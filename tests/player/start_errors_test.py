"""A play that ends during its start quotes Kafka's exception, without Java."""

import contextlib
import dataclasses
import io
import itertools
import os
import random
import struct
import tempfile
from pathlib import Path
from unittest import mock

from parts_test import SCRIPT, error_of

from assertions import has, same
from fencepost_player.cluster.cluster import Cluster, hosts_of
from fencepost_player.errors import ToolError
from fencepost_player.kafka_files.logged_errors import cause_of_exit
from fencepost_player.machines.real.network import addresses_of
from fencepost_player.releases.distribution import Kafka

NOISE = """SLF4J: Class path contains multiple SLF4J bindings.
SLF4J: Actual binding is of type [org.slf4j.impl.Reload4jLoggerFactory]
[2026-01-01 00:00:01,100] INFO KafkaConfig values:
\tuncaught.Exception.handler = null
 (kafka.server.KafkaConfig)
[2026-01-01 00:00:01,200] WARN Error connecting to node 1 (org.apache.kafka.clients.NetworkClient)
java.io.IOException: harmless
\tat a.B.c(B.java:1)
[2026-01-01 00:00:01,300] INFO No Error so far (kafka.utils.Log4jControllerRegistration$)
"""
REFUSAL = "java.lang.IllegalArgumentException: requirement failed: the timeout is below its minimum"
UNCAUGHT = f'Exception in thread "main" {REFUSAL}\n\tat scala.Predef$.require(Predef.scala:337)\n'


def entry(level, message, *trace):
    return "".join(f"{line}\n" for line in (f"[2026-01-01 00:00:02,000] {level} {message} (kafka.Kafka$)", *trace))


def test_causes():
    """The cause is the fatal exception with its root, an uncaught exception, an error, or a tool's last words"""
    survived = entry("ERROR", "Cannot connect", "java.net.ConnectException: refused")
    wrapped = [
        "java.lang.RuntimeException: no start",
        "\tat a.B.c(B.java:1)",
        "Caused by: java.net.BindException: used",
    ]
    fatal = entry("ERROR", "Exiting Kafka due to fatal exception", *wrapped)
    follow_up = entry("ERROR", "Fatal error during shutdown", "java.lang.IllegalStateException: closed")
    for output, cause in [
        (UNCAUGHT, REFUSAL),
        (survived + UNCAUGHT + entry("WARN", "Closing", "java.io.EOFException"), REFUSAL),
        (survived + fatal + follow_up, "java.lang.RuntimeException: no start, caused by java.net.BindException: used"),
        (survived + entry("ERROR", "Encountered fatal fault: no epoch"), "Encountered fatal fault: no epoch"),
        (survived + entry("ERROR", "Exiting JVM with code 1"), "java.net.ConnectException: refused"),
        (entry("ERROR", "Invalid config, exiting") + entry("INFO", "Stopped"), "Invalid config, exiting"),
        ("Unknown metadata.version 9.9\n", "Unknown metadata.version 9.9"),
        ("", "it printed no error"),
    ]:
        same(cause_of_exit(NOISE + output), cause)
    same(cause_of_exit("SLF4J(W): No SLF4J providers were found.\n"), "it printed no error")
    same(cause_of_exit("Error: Could not load kafka.Kafka\nPicked up JAVA_TOOL_OPTIONS: -Xmx1g\n")[:6], "Error:")


@contextlib.contextmanager
def machine_with(script, logs_by_host=(), exits=()):
    """Each process writes its log when it starts, and those of `exits` then fail."""

    def start_java(host, _kafka, _main, _arguments, log):
        log.write_text(NOISE + dict(logs_by_host).get(host, ""))
        return mock.Mock(**{"poll.return_value": 1 if host in exits else None})

    def run_tool(_kafka, _main, calls):
        for arguments in calls:
            Path(arguments[4].removesuffix(".properties")).mkdir()

    machine = mock.Mock(start_java=start_java, run_tool=run_tool, random=random.Random(1))
    machine.network.addresses = addresses_of(hosts_of(script))
    machine.clock.time.side_effect = itertools.count(0, 50)
    machine.mount.return_value = {}
    machine.changed_paths.return_value = None
    before = Path.cwd()
    with tempfile.TemporaryDirectory() as name:
        os.chdir(name)
        try:
            yield machine
        finally:
            os.chdir(before)


def cluster_on(machine, script=SCRIPT):
    return Cluster(script, {None: Kafka("3.9.1", [])}, machine, Path())


def test_storage_tool():
    """The failure of StorageTool is one line with the exception, and its log has the whole output"""
    with machine_with(SCRIPT) as machine:
        machine.run_tool = mock.Mock(side_effect=ToolError("java", NOISE + UNCAUGHT))
        same(str(error_of(cluster_on, machine)), f"Kafka's StorageTool failed: {REFUSAL}; see StorageTool.log")
        same(Path("StorageTool.log").read_text(), NOISE + UNCAUGHT)


def test_process_that_ends():
    """The first line quotes the exception of a controller, of ZooKeeper or of the clients' process"""
    zookeeper = dataclasses.replace(SCRIPT, mode="zookeeper", servers=SCRIPT.servers[3:], controller_at_0="b1")
    for script, host in [(SCRIPT, "c1"), (SCRIPT, "p1"), (zookeeper, "zk")]:
        with machine_with(script, {host: UNCAUGHT}, [host]) as machine:
            machine.connect.side_effect = ConnectionRefusedError
            error = error_of(cluster_on(machine, script).boot)
        same(str(error), f"{host} ended during the boot: {REFUSAL}; see {host}.log")


def test_boot_that_stalls():
    """A boot that stalls quotes a server's error, but no warning"""
    for log, words in [
        (entry("ERROR", "No start", REFUSAL), f"within 120 s, and c1 logged {REFUSAL}; see c1.log"),
        ("", "within 120 s; see the logs"),
    ]:
        with machine_with(SCRIPT, {"c1": log}) as machine:
            has(str(error_of(cluster_on(machine).boot)), words)


def test_refused_topic():
    """A refused topic quotes the controller's message"""
    message = b"Invalid value 10 for configuration segment.bytes"
    body = struct.pack(">iiih1shh", 1, 0, 1, 1, b"t", 40, len(message)) + message
    with machine_with(SCRIPT) as machine:
        machine.connect.return_value.recv = io.BytesIO(struct.pack(">i", len(body)) + body).read
        cluster = cluster_on(machine)
        cluster.state = mock.Mock(controller="c1")
        has(str(error_of(cluster._create, SCRIPT.topics[0])), "topic t, with INVALID_CONFIG", message.decode())
