#!/usr/bin/env python3
"""Builds the client programs in a folder: `programs.py CACHE`. `tests/install-packages clients` installs the tools."""

import hashlib
import os
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
CLIENTS = ("java", "confluent-kafka", "kcat", "kafka-python", "franz-go", "sarama", "kafkajs")
KAFKA_RELEASE = "4.4.0"


def codecs_of(client: str) -> tuple[str, ...]:
    return ("none", "gzip") if client == "kafkajs" else ("none", "gzip", "snappy", "lz4", "zstd")


def java_command(cache: Path, main: str) -> list[str]:
    quick_start = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
    path = f"{cache}/java:{cache}/java/{KAFKA_RELEASE}/*"
    if main in ("Frameworks", "WordCount"):
        path = f"{cache}/frameworks:{cache}/frameworks/jars/*"
    return ["java", *quick_start, "-cp", path, main]


def python_command(cache: Path, script: str) -> list[str]:
    return [f"{cache}/python/bin/python", f"{cache}/python/{script}"]


def command_of(cache: Path, client: str) -> list[str]:
    if client == "java":
        return java_command(cache, "Client")
    if client == "kafkajs":
        return ["node", f"{cache}/kafkajs/client.mjs"]
    if client in ("franz-go", "sarama"):
        return [f"{cache}/go/client", client]
    return [*python_command(cache, "client.py"), client]


def _build_commands(cache: Path, name: str) -> list[list[str]]:
    if name == "java":
        options = [f"-Dkafka={KAFKA_RELEASE}", f"-DoutputDirectory={cache}/java/{KAFKA_RELEASE}"]
        return [
            ["mvn", "-q", "-B", "-f", f"{HERE.parent}/real_kafka/pom.xml", *options, "dependency:copy-dependencies"],
            ["javac", "-proc:none", "-cp", f"{KAFKA_RELEASE}/*", "Client.java", "Tools.java", "Writer.java"],
        ]
    if name == "frameworks":
        return [
            ["mvn", "-q", "-B", "-DoutputDirectory=jars", "dependency:copy-dependencies"],
            ["javac", "-proc:none", "-cp", "jars/*", "Frameworks.java", "WordCount.java"],
        ]
    if name == "python":
        return [[sys.executable, "-m", "venv", "."], ["bin/pip", "install", "-q", "-r", "requirements.txt"]]
    if name == "go":  # without optimisation, the libraries compile faster
        return [["go", "build", "-buildvcs=false", "-gcflags=all=-N -l", "-o", "client"]]
    return [["npm", "ci", "--ignore-scripts"]]


def install(cache: Path, names: tuple[str, ...] = ("java", "frameworks", "python", "go", "kafkajs")) -> None:
    """Builds each program whose sources have changed. The cache's path must be absolute."""
    for name in names:
        sources = sorted(path for path in (HERE / name).iterdir() if path.is_file())
        digest = hashlib.sha256(KAFKA_RELEASE.encode() + b"".join(map(Path.read_bytes, sources))).hexdigest()
        folder = cache / name
        stamp = folder / "built-from"
        if stamp.exists() and stamp.read_text() == digest:
            continue
        print(f"building {folder}", file=sys.stderr)
        folder.mkdir(parents=True, exist_ok=True)
        for source in sources:
            shutil.copy(source, folder)
        for command in _build_commands(cache, name):
            subprocess.run(command, cwd=folder, env={**os.environ, "CGO_ENABLED": "0"}, stdout=sys.stderr, check=True)
        stamp.write_text(digest)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    install(Path(sys.argv[1]).resolve())
