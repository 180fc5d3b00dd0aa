"""--debug, --log and a program that does not end."""

import os
import shlex
import socket
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from application_test import ONE_SERVER, SOURCES, conduct, ends_with, faults
from framework_builds import SOURCES as FRAMEWORKS
from framework_builds import built
from on_kafka import printed, recorded

from assertions import has, same
from fencepost_player.machines.virtual.driver import PATIENCE
from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes

LOOPBACK = "0100007F"  # as /proc/net/tcp writes it
LIBRARIES = {
    "reload4j": ["slf4j-reload4j", "reload4j"],
    "Log4j 2": ["log4j-"],
    "Logback": ["logback-"],
    "slf4j-simple": ["slf4j-simple"],
    "java.util.logging": ["slf4j-jdk14"],
    "none": [],
}


def listeners_on(port):
    rows = [line.split() for path in Path("/proc/net").glob("tcp*") for line in path.read_text().splitlines()[1:]]
    return [row[1].partition(":")[0] for row in rows if row[1].endswith(f":{port:04X}") and row[3] == "0A"]


def test_breakpoint():
    """--debug listens only on 127.0.0.1, and a breakpoint that outlasts the watchdog changes nothing"""
    play = [*ONE_SERVER, "--until", "10s", *faults("crash application at 2s")]
    play += ["--client", conduct("restarts", "{bootstrap}", options=["-Dorigin=typed"])]
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        has(printed("test", *play, f"--debug={port}")[1], "give --debug another port")
    with ThreadPoolExecutor() as pool:
        debugged = pool.submit(recorded, *play, f"--debug={port}")
        while not (addresses := listeners_on(port)) and not debugged.done():
            time.sleep(0.2)
        java = [find_jdk(installed_homes()).tool("java"), "-XX:TieredStopAtLevel=1", SOURCES / "Debugger.java"]
        command = [*java, str(port), "applications.Conduct", "restart", str(PATIENCE + 3)]
        stops = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    same(addresses, [LOOPBACK])
    same(stops, "main stops in Conduct.java\n" * 2)
    same(debugged.result(), recorded(*play))


def chatty(library):
    target = built("logging")
    jars = [jar for jar in sorted(target.glob("lib/*")) if jar.name.startswith(("slf4j-api", *LIBRARIES[library]))]
    return shlex.join(
        ["java", "-cp", os.pathsep.join(map(str, [target / "classes", FRAMEWORKS / "logging", *jars])), "Chatty"]
    )


def logs_of(client, check, level):
    """Returns the output, the program's log and the check's."""
    with tempfile.TemporaryDirectory() as folder:
        arguments = ["--until", "5s", "--out", folder, "--client", client, "--check", check, "--log", level]
        code, output = printed("run", *ONE_SERVER, *arguments)
        assert code == 0, output
        (logs,) = Path(folder).glob("*/logs")
        return output, (logs / "application.log").read_text(), (logs / "application-check.log").read_text()


def test_log_levels():
    """--log adds the lines of one logger in each library, or says that it has added none"""
    for pair in (("reload4j", "Log4j 2"), ("Logback", "slf4j-simple"), ("java.util.logging", "none")):
        output, *logs = logs_of(*map(chatty, pair), "shop.orders=DEBUG")
        assert "added no line" not in output, output
        for library, log in zip(pair, logs, strict=False):
            lines = [line[line.index(" a ") :] for line in log.splitlines() if " of shop." in line]
            same((library, lines), (library, [] if library == "none" else [" a detail of shop.orders.Cart"]))
    has(logs_of(chatty("none"), chatty("none"), "shop=TRACE")[0], "--log shop=TRACE added no line to application.log")


def test_program_that_does_not_end():
    """The result names the first error, and the place where the program or its check waits"""
    words = 'its thread "main" waits in Conduct.hang(Conduct.java:'
    error = "its first error: ERROR the order is lost java.io.IOException: no disk"
    for arguments in ([conduct("hangs")], [conduct("returns"), "--check", conduct("hangs")]):
        code, output = printed("test", *ONE_SERVER, "--until", "5s", "--client", *arguments)
        assert code == 12, output
        has(output, words, error)
    ends_with(12, 'its shutdown hook "closer" waits in Conduct.hang(', conduct("hangs-at-exit"))
