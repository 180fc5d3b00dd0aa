"""Runs Checkstyle and javac."""

from __future__ import annotations

import tempfile
from pathlib import Path

from linting.project import CONFIGURATION, Project

RUNTIME = "kafka/jvm/runtime"  # this source root is compiled into java.base
ASM_PACKAGES = ("jdk.internal.org.objectweb.asm", "jdk.internal.org.objectweb.asm.tree")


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
    # Without a class path of its own, javac would read CLASSPATH and the working directory.
    paths = ("-d", folder, "--class-path", folder)
    # The runtime is a part of java.base, so it may use the classes of sun.*.
    strictness = ("-Xlint:all", "-Werror", "-XDignore.symbol.file")
    return project.findings("javac", *strictness, "-encoding", "UTF-8", *paths, *options, *files)


def imports_kafka(path: Path) -> bool:
    return b"\nimport org.apache.kafka." in path.read_bytes()


def javac(project: Project, files: list[str]) -> str:
    """Compiles the runtime into java.base. If that succeeds, compiles all other files together against the result."""
    runtime = [path for path in files if path.startswith(f"{RUNTIME}/")]
    # tests/jvm/application_test.py compiles the programs that need Kafka's jars.
    others = [path for path in files if path not in runtime and not imports_kafka(project.root / path)]
    with tempfile.TemporaryDirectory() as base, tempfile.TemporaryDirectory() as classes:
        if findings := compile_into(project, base, runtime, f"--patch-module=java.base={RUNTIME}"):
            return findings
        packages = sorted({".".join(Path(path).parent.relative_to(RUNTIME).parts) for path in runtime})
        exports = [f"--add-exports=java.base/{package}=ALL-UNNAMED" for package in (*packages, *ASM_PACKAGES)]
        return compile_into(project, classes, others, f"--patch-module=java.base={base}", *exports)
