"""Compares the JDK's libraries on the virtual clock and under `java`.

JAVA_HOME chooses the JDK."""

import subprocess
import tempfile
from pathlib import Path

import pytest
from small_programs import SOURCES, new_machine, program

from assertions import has, same
from fencepost_player.cluster.settings import absolute_path
from fencepost_player.errors import RehearsalError
from fencepost_player.machines.virtual.machine import JavaCall
from fencepost_player.machines.virtual.runtime import compiled


def classes():
    return str(compiled(program().runtime, sorted(SOURCES.glob("*.java")), []))


def run(machine, command, properties=()):
    """Runs the program as a user's program, and returns its exit code and its lines."""
    name, *arguments = command.split()
    call = JavaCall(classes(), f"programs.{name}", arguments, dict(properties))
    return machine.start_application("b", call, Path("b.log")).wait(), Path("b.log").read_text().splitlines()


def output(command):
    with new_machine() as machine:
        exit_code, lines = run(machine, command)
    assert exit_code == 0, lines
    return lines


def check_like_java(command):
    """Also checks that a second play repeats the first one."""
    java = [program().runtime.jdk.tool("java"), "-cp", classes(), *f"programs.{command}".split()]
    with tempfile.TemporaryDirectory() as folder:
        expected = subprocess.check_output(java, cwd=folder, text=True, timeout=120)
    fingerprints = set()
    for _ in range(2):
        with new_machine() as machine:
            same(run(machine, command), (0, expected.splitlines()))
            fingerprints.add(machine.identity()["fingerprint"])
    same(len(fingerprints), 1)


def test_modules():
    """A program has all modules, locales and charsets, and a complete java.home"""
    check_like_java("Platform modules")


def test_file_times():
    """Writes, renames and copies change the times of files and folders as on Linux, and a time can be set"""
    check_like_java("Folders times")


def test_times_in_archives():
    """A new entry of a zip file has the virtual time"""
    check_like_java("Folders zip")


def test_listing():
    """A folder is read and filtered when its entries are needed"""
    check_like_java("Folders listing")


def test_watch_service():
    """A WatchService reports another thread's changes"""
    check_like_java("Folders watch")


def test_temporary_folder():
    """The JDK makes temporary files in the program's own folder, and no real path shows"""
    with new_machine() as machine:
        Path("own").mkdir()
        folder = absolute_path(Path("own"))
        exit_code, (first, *paths) = run(machine, "Folders temporary", {"java.io.tmpdir": folder})
        same(exit_code, 0)
        same([first, *(str(Path(each).parent) for each in paths)], [folder] * 4)
        same(len(list(Path("own").iterdir())), 3)


def test_sockets():
    """Sockets of java.net, the sockets of channels, and pipes block, time out and close"""
    for way in ("sockets", "channels", "pipe"):
        check_like_java(f"Web {way}")


def test_http():
    """HttpServer answers HttpClient and HttpURLConnection"""
    check_like_java("Web http")


def test_real_server():
    """A connection to a server outside the play is refused with the reason"""
    with new_machine() as machine:
        exit_code, lines = run(machine, "Web refused")
        same(exit_code, 1)
        has(lines[0], "Connection refused", "only its own servers", "localhost:5432")


def test_readings():
    """No bean of the JVM shows the real machine, and a process sees only its own threads"""
    first = output("Platform readings")
    same(output("Platform readings"), first)
    has("\n".join(first), "ProcessCpuTime [0]", "Threading ThreadCount [1]", "main RUNNABLE 0", "StartTime [17672256")


def test_collector():
    """The collector neither runs a listener nor ends a thread, and System.gc fills the queues of references"""
    same(output("Platform listeners"), ["survives"])
    check_like_java("Platform abandoned")
    check_like_java("Platform references")


def test_newer_methods():
    """The waits of JDK 21 and 25 use the virtual clock, and their ways out of the scheduler are refused by name"""
    feature = program().runtime.jdk.feature
    if feature < 21:
        pytest.skip("needs JDK 21")
    same(output("Platform newer"), ["false 10", "true 100", *(["150"] if feature >= 25 else [])])
    same(output("Platform unused-virtual"), ["true"])
    for way, cause in [("virtual", "asked for a virtual thread"), ("foreign", "asked for a linker of native code")]:
        try:
            output(f"Platform {way}")
        except RehearsalError as error:
            has(str(error), cause)
        else:
            raise AssertionError(f"{way} was not refused")
