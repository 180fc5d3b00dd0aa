"""Starts the Java programs of programs/ on a virtual machine, for runtime_test.py."""

import contextlib
import functools
import os
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "kafka/player"))

from fencepost_player.machines.virtual.driver import PATIENCE, Driver  # noqa: E402
from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes  # noqa: E402
from fencepost_player.machines.virtual.machine import VirtualMachine  # noqa: E402
from fencepost_player.machines.virtual.runtime import (  # noqa: E402
    class_path_of,
    compiled,
    overlays_of,
    program_for,
    runtime_for,
)

SOURCES = ROOT / "tests/jvm/programs"


@functools.cache
def program() -> Any:
    runtime = runtime_for(find_jdk(installed_homes()))
    classes = compiled(runtime, sorted(SOURCES.glob("*.java")), [])
    return program_for(runtime, "test-programs", class_path_of(overlays_of(runtime, "test programs", [classes]), []))


@contextlib.contextmanager
def new_machine(seed: int = 1, patience: int = PATIENCE, **disk_options: Any) -> Iterator[Any]:
    """Has the hosts a and b, and a disk on a. The verifier checks the rewritten classes."""
    options = ["-Xmx64m", "-XX:+BytecodeVerificationRemote"]
    built = program()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        Path("a").mkdir()
        with contextlib.closing(Driver(built, seed, Path("jvm.log"), options, patience)) as driver:
            machine: Any = VirtualMachine(driver, seed, ["a", "b"], lambda _: "", **disk_options)
            machine.disk = machine.mount(["a"])["a"]
            yield machine


def start(machine: Any, command: str, host: str = "a") -> Any:
    """Returns when the process has run for up to a second. It has a method `lines` for its output."""
    name, *arguments = command.split()
    log = Path(f"{len(list(Path().glob('*.log')))}.log")
    process = machine.start_java(host, None, f"programs.{name}", arguments, log)
    process.lines = lambda: log.read_text().splitlines()
    machine.clock.sleep(2.1)
    return process


def output(command: str, seed: int = 1) -> Any:
    with new_machine(seed) as machine:
        process = start(machine, command)
        machine.clock.wait(86_400, lambda: process.poll() is not None)
        assert process.poll() == 0, process.lines()
        return process.lines()
