"""The command line of a Java process, and Java's format for settings."""

import os
from collections.abc import Mapping, Sequence
from pathlib import Path

from fencepost_player.machines.tools import run
from fencepost_player.releases.distribution import Kafka

_HERE = Path(__file__).absolute().parent
CLIENT_SOURCES = tuple(sorted((_HERE.parent / "workloads").glob("*.java")))
LOG4J_1, LOG4J_2 = _HERE / "log4j.properties", _HERE / "log4j2.properties"

# These options make a JVM start in about a second and use little CPU time. A JVM that waits for the CPU misses its
# heartbeats, and the recording would show that.
QUICK_START = [
    "-XX:+IgnoreUnrecognizedVMOptions",
    "-XX:-PrintWarnings",
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote",
    "-XX:TieredStopAtLevel=1",
    "-XX:+UseSerialGC",
    "-XX:-UsePerfData",
]
_PROPERTIES = {
    "user.timezone": "UTC",
    "user.language": "en",
    "java.net.preferIPv4Stack": "true",
    "java.io.tmpdir": ".",
    "jdk.net.hosts.file": str(_HERE / "hosts"),  # there is no name server, and each look-up would wait for one
    "zookeeper.preAllocSize": "64",  # kilobytes; the default is 64 MB for each transaction log
}


def property_options(log4j_1: Path = LOG4J_1, log4j_2: Path = LOG4J_2) -> list[str]:
    logging = {"log4j.configuration": log4j_1.as_uri(), "log4j2.configurationFile": log4j_2.as_uri()}
    return [f"-D{key}={value}" for key, value in (_PROPERTIES | logging).items()]


PROPERTY_OPTIONS = property_options()


def client_jars(kafka: Kafka) -> list[Path]:
    return [jar for jar in kafka.jars if jar.name.startswith("kafka-clients")]


def compile_clients(javac: str, kafka: Kafka, folder: Path) -> None:
    class_path = os.pathsep.join(map(str, client_jars(kafka)))
    run(javac, "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", class_path, "-d", folder, *CLIENT_SOURCES)


def java_command(kafka: Kafka, main: str, arguments: Sequence[str]) -> list[str]:
    """The working directory is on the class path too."""
    class_path = os.pathsep.join([*map(str, kafka.own_classes), *map(str, kafka.jars), "."])
    return ["java", "-Xms96m", "-Xmx512m", *QUICK_START, *PROPERTY_OPTIONS, "-cp", class_path, main, *arguments]


def _escaped(text: str, special: str) -> str:
    units = text.encode("utf-16-be")
    codes = (int.from_bytes(units[i : i + 2], "big") for i in range(0, len(units), 2))
    return "".join(chr(c) if " " < chr(c) <= "~" and chr(c) not in special else f"\\u{c:04x}" for c in codes)


def properties_text(settings: Mapping[str, object]) -> str:
    """The text from which java.util.Properties reads exactly these keys and values."""
    backslash = "\\"
    return "".join(
        f"{_escaped(key, backslash + '=:#!')}={_escaped(str(value), backslash)}\n" for key, value in settings.items()
    )
