"""`javac.py FILE...` compiles Java files with every warning as an error. It runs at the top of the clone."""

import subprocess
import sys
import tempfile
from pathlib import Path

from fencepost_player.machines.virtual.asm import asm_for
from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes

RUNTIME = "kafka/jvm/runtime"  # this source root is compiled into java.base
# These need the jars of JUnit, Spring or other libraries. The scripts that build them compile them as strictly.
WITH_LIBRARIES = ("kafka/junit/", "examples/orders/", "tests/jvm/junit/", "tests/jvm/frameworks/")


def compiles(folder: str, files: list[str], *options: str) -> bool:
    jdk = find_jdk(installed_homes())
    asm = asm_for(jdk)
    # Without a class path of its own, javac would read CLASSPATH and the working directory.
    paths = ("-d", folder, *asm.options(Path(folder)))
    # The runtime is a part of java.base, so it may use the classes of sun.*.
    strictness = ("-Xlint:all", "-Werror", "-XDignore.symbol.file")
    with tempfile.TemporaryDirectory() as copies:
        sources = asm.adapted([Path(path).resolve() for path in files], Path(copies))
        return subprocess.call([jdk.tool("javac"), *strictness, *paths, *options, *sources.values()]) == 0


def imports_kafka(path: str) -> bool:
    return b"\nimport org.apache.kafka." in Path(path).read_bytes()


def all_compile(files: list[str]) -> bool:
    """Compiles the runtime into java.base. If that succeeds, compiles all other files together against the result."""
    runtime = [path for path in files if path.startswith(f"{RUNTIME}/")]
    # tests/jvm/application_test.py compiles the programs that need Kafka's jars.
    others = [path for path in files if not (path in runtime or path.startswith(WITH_LIBRARIES) or imports_kafka(path))]
    packages = sorted({".".join(Path(path).parent.relative_to(RUNTIME).parts) for path in runtime})
    exports = [f"--add-exports=java.base/{package}=ALL-UNNAMED" for package in packages]
    with tempfile.TemporaryDirectory() as base, tempfile.TemporaryDirectory() as classes:
        return compiles(base, runtime, f"--patch-module=java.base={RUNTIME}") and compiles(
            classes, others, f"--patch-module=java.base={base}", *exports
        )


if __name__ == "__main__":
    sys.exit(0 if all_compile(sys.argv[1:]) else 1)
