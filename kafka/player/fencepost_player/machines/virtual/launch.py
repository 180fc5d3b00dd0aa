"""Prepares, starts and ends the JVM of a play."""

import contextlib
import functools
import os
import shutil
import sys
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from fencepost_player.errors import UnavailableError
from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.machines.virtual.driver import Debugging, Driver
from fencepost_player.machines.virtual.jdk import Jdk, find_jdk, installed_homes
from fencepost_player.machines.virtual.machine import VirtualMachine
from fencepost_player.machines.virtual.runtime import (
    archive_classes,
    class_path_of,
    compiled,
    overlays_of,
    program_for,
    runtime_for,
)
from fencepost_player.releases.distribution import Kafka, is_cached
from fencepost_player.releases.java import (
    CLIENT_SOURCES,
    PROPERTY_OPTIONS,
    client_jars,
    property_options,
)
from fencepost_player.releases.log_levels import LogLevel, write_log_settings

_LOADED_CLASSES = Path("loaded-classes.txt")
_OPTIONS = [
    f"-XX:DumpLoadedClassList={_LOADED_CLASSES}",
    "-Dlog4j2.shutdownHookEnabled=false",  # all processes share the logger, so the first exit must not stop it
]


def require_tools(versions: Iterable[str]) -> None:
    """Raises UnavailableError unless there is a JDK, and a way to get these versions of Kafka."""
    jdk = find_jdk(installed_homes())
    if jdk.passed_over:
        print(f"--virtual does not support {jdk.passed_over[0]}, and uses {jdk.home} instead", file=sys.stderr)
    if not all(map(is_cached, versions)) and shutil.which("mvn") is None:
        raise UnavailableError(
            "this machine lacks mvn, which fetches Kafka; on Debian or Ubuntu, run: sudo apt-get install maven; "
            "or download Kafka, and name its folder with --kafka-home"
        )


@contextlib.contextmanager
def _temporary_working_directory() -> Iterator[None]:
    before = Path.cwd()
    with tempfile.TemporaryDirectory(prefix="fencepost-") as folder:
        os.chdir(folder)
        try:
            yield
        finally:
            os.chdir(before)


def keep_to_one_cpu() -> None:
    """The player and the JVM's threads take turns, which costs less on one CPU. The program sets FENCEPOST_JOB to
    "JOB/JOBS". With fewer jobs than CPUs, the JIT compiler gains more from a CPU of its own."""
    job, _, jobs = os.environ.get("FENCEPOST_JOB", "0/0").partition("/")
    if sys.platform == "linux" and int(jobs) == len(cpus := sorted(os.sched_getaffinity(0))):
        with contextlib.suppress(OSError):  # a container may forbid both
            os.sched_setaffinity(0, [cpus[int(job)]])
            os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))


@contextlib.contextmanager
def launched(
    jdk: Jdk,
    servers: Kafka,
    hosts: Sequence[str],
    seed: int,
    log: Path,
    log_levels: Sequence[LogLevel] = (),
    tears_writes: bool = True,
    debug_port: int | None = None,
) -> Iterator[VirtualMachine]:
    """Changes to an empty working directory for the time of the play."""
    runtime = runtime_for(jdk)

    clients = compiled(runtime, CLIENT_SOURCES, client_jars(servers))

    @functools.cache
    def rewritten(release: str, jars: tuple[Path, ...], own: tuple[Path, ...]) -> str:
        released = overlays_of(runtime, f"Kafka {release}", jars)
        return class_path_of([*overlays_of(runtime, "", [*own, clients], jars), *released], [*own, *jars])

    def class_path_for(kafka: Kafka) -> str:
        return rewritten(kafka.release, tuple(kafka.jars), kafka.own_classes)

    program = program_for(runtime, f"kafka-{servers.release}", class_path_for(servers))
    with _temporary_working_directory():
        properties = property_options(*write_log_settings(log_levels, Path.cwd())) if log_levels else PROPERTY_OPTIONS
        debugging = Debugging(log_levels, debug_port)
        driver = Driver(program, seed, log, [*properties, *_OPTIONS], debugging=debugging)
        with contextlib.closing(driver), Codecs(jdk.tool("java"), servers.jars) as codecs:
            machine = VirtualMachine(
                driver,
                seed,
                hosts,
                lambda kafka: "" if kafka == servers else class_path_for(kafka),
                tears_writes,
            )
            machine.codecs = codecs
            yield machine
            driver.finish()
            archive_classes(program, _LOADED_CLASSES)
