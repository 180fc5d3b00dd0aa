"""Runs Checkstyle and javac."""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path

from linting.project import CONFIGURATION, Project

sys.path.append(str(Path(__file__).resolve().parents[2] / "kafka/player"))

from fencepost_player.machines.virtual.asm import asm_for
from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes

RUNTIME = "kafka/jvm/runtime"  # this source root is compiled into java.base
# These need the jars of JUnit, Spring or other libraries. The scripts that build them compile them as strictly.
WITH_LIBRARIES = ("kafka/junit/", "examples/orders/", "tests/jvm/junit/", "tests/jvm/frameworks/")


def checkstyle(project: Project, files: list[str]) -> str:
    result = project.run("checkstyle", "-c", CONFIGURATION / "checkstyle.xml", *files)
    # The exit code is the number of findings, so 256 findings give 0.
    if result.returncode == 0 and "[ERROR]" not in result.stdout:
        return ""
    output = (result.stdout + result.stderr).replace(f"{project.root}/", "")
    return output or f"checkstyle exited with {result.returncode}\n"


def compile_into(project: Project, folder: str, files: list[str], *options: str) -> str:
    if not files:
        return ""
    jdk = find_jdk(installed_homes())
    asm = asm_for(jdk)
    # Without a class path of its own, javac would read CLASSPATH and the working directory.
    paths = ("-d", folder, *asm.options(Path(folder)))
    # The runtime is a part of java.base, so it may use the classes of sun.*.
    strictness = ("-Xlint:all", "-Werror", "-XDignore.symbol.file")
    with tempfile.TemporaryDirectory() as copies:
        sources = asm.adapted([project.root / path for path in files], Path(copies))
        findings = project.findings(
            jdk.tool("javac"), *strictness, "-encoding", "UTF-8", *paths, *options, *sources.values()
        )
    for path, compiled in zip(files, sources.values(), strict=False):
        findings = findings.replace(str(compiled), path)
    return findings


def imports_kafka(path: Path) -> bool:
    return b"\nimport org.apache.kafka." in path.read_bytes()


def javac(project: Project, files: list[str]) -> str:
    """Compiles the runtime into java.base. If that succeeds, compiles all other files together against the result."""
    runtime = [path for path in files if path.startswith(f"{RUNTIME}/")]
    files = [path for path in files if not path.startswith(WITH_LIBRARIES)]
    # tests/jvm/application_test.py compiles the programs that need Kafka's jars.
    others = [path for path in files if path not in runtime and not imports_kafka(project.root / path)]
    with tempfile.TemporaryDirectory() as base, tempfile.TemporaryDirectory() as classes:
        if findings := compile_into(project, base, runtime, f"--patch-module=java.base={RUNTIME}"):
            return findings
        packages = sorted({".".join(Path(path).parent.relative_to(RUNTIME).parts) for path in runtime})
        exports = [f"--add-exports=java.base/{package}=ALL-UNNAMED" for package in packages]
        return compile_into(project, classes, others, f"--patch-module=java.base={base}", *exports)
