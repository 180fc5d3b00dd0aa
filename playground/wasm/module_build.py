"""Compiles the playground's engine to WebAssembly with Debian's clang-22 and wasi-libc."""

import hashlib
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WORK = Path("build/wasm")
# Debian installs libc++ under the target's older name, which clang-22 calls deprecated.
COMPILER = ["clang++-22", "--target=wasm32-wasi", "-Wno-deprecated"]

# The module gets every source file under LAYERS, except for the parts that only the command line uses.
LAYERS = ("model", "sim", "scenarios", "reports", "tools/remedies", "playground")
LEFT_OUT = (
    "sim/replay/", "sim/search/", "scenarios/recording/", "scenarios/write/", "scenarios/schema.",
    "reports/conform/", "reports/search/", "reports/test/",
    "reports/page/node_modules/", "reports/page/page.cpp", "playground/file/",
)  # fmt: skip
# The page writes a remedy into the scenario with these.
WRITERS = ("scenarios/write/cuts.cpp", "scenarios/write/typed_settings.cpp", "scenarios/write/writer.cpp")
# The reruns that prove a cause share their beginning.
FUTURES = ("sim/search/futures.cpp", "sim/search/scout.cpp")
HEADER_LIBRARIES = ("fmt", "nlohmann", "utf8cpp")

COMPILE = [
    "-std=c++23", "-Os", "-I.", "-isystem", f"{WORK}/include",
    # -Wconversion finds code that assumes a size_t of 64 bits.
    "-Wall", "-Wextra", "-Wconversion", "-Wno-sign-conversion",
    # Nothing catches an exception, so a `throw` ends the module (see exports.cpp).
    "-fignore-exceptions", "-DJSON_NOEXCEPTION", "-DFMT_EXCEPTIONS=0",
    # clang-22 rejects the compile-time checks of fmt 9. The native build checks the same format strings.
    "-DFMT_HEADER_ONLY", "-DFMT_CONSTEVAL=",
]  # fmt: skip
# A run spends most of its time in these groups, so they are optimised for speed and the others for size.
HOT_GROUPS = ("model-broker", "model-client", "model-data", "sim-kernel", "sim-run", "reports-scene", "reports-text")
# These groups run once for each request, so only their size matters.
COLD_GROUPS = (
    "scenarios", "tools", "reports-run", "reports-why", "reports-export", "reports-state", "sim-why",
    "reports-story", "reports-describe", "reports-fidelity", "reports-lesson", "sim-run-impact", "sim-run-fidelity",
)  # fmt: skip
STACK_BYTES = 8 << 20  # as much as the native program has
MEMORY_BYTES = 512 << 20
LINK = [
    "-mexec-model=reactor", "-Wl,--strip-all", "-Wl,--compress-relocations", f"-Wl,--max-memory={MEMORY_BYTES}",
    # The stack lies below the data, so that an overflow traps instead of overwriting the data.
    "-Wl,--stack-first", f"-Wl,-z,stack-size={STACK_BYTES}",
]  # fmt: skip


def sources() -> list[str]:
    """Returns the module's source files, relative to the root."""
    found = (path.relative_to(ROOT).as_posix() for layer in LAYERS for path in (ROOT / layer).rglob("*.cpp"))
    return sorted(name for name in found if name in WRITERS + FUTURES or not name.startswith(LEFT_OUT))


def version_definition() -> str:
    version = re.findall(r"^  version: '(.*)',$", (ROOT / "meson.build").read_text(), re.MULTILINE)[0]
    return f'#define FENCEPOST_VERSION "{version}"\n'


def sources_hash() -> str:
    """Returns a hash of this script, the module's sources and every project file that they include."""
    texts = {"": Path(__file__).read_bytes() + version_definition().encode()}
    waiting = sources()
    while waiting:
        name = waiting.pop()
        if name not in texts:
            texts[name] = (ROOT / name).read_bytes()
            waiting += [match.decode() for match in re.findall(rb'^#include "([^"]+)"', texts[name], re.MULTILINE)]
    digest = hashlib.sha256()
    for name, text in sorted(texts.items()):
        digest.update(name.encode() + hashlib.sha256(text).digest())
    return digest.hexdigest()


def write_groups(depth: int | None) -> list[Path]:
    """Writes one unity file for each folder. A folder below `depth` joins the folder above it."""
    groups = {"playground": version_definition()}
    for name in sources():
        group = "-".join(Path(name).parent.parts[:depth])
        groups[group] = groups.get(group, "") + f'#include "{name}"\n'
    for group, text in groups.items():
        path = ROOT / WORK / f"{group}.cpp"
        if not path.exists() or path.read_text() != text:
            path.write_text(text)
    return [WORK / f"{group}.cpp" for group in groups]


def compile_group(group: Path) -> bool:
    cache = ["ccache"] if shutil.which("ccache") else []
    level = ["-O2"] if group.stem in HOT_GROUPS else ["-Oz"] if group.stem.startswith(COLD_GROUPS) else []
    command = [*cache, *COMPILER, *COMPILE, *level, "-c", str(group), "-o", str(group.with_suffix(".o"))]
    return subprocess.run(command, cwd=ROOT, check=False).returncode == 0


def parse_group(group: Path) -> bool:
    return subprocess.run([*COMPILER, *COMPILE, "-fsyntax-only", "-w", str(group)], cwd=ROOT).returncode == 0


def for_each_group(action: Callable[[Path], bool], depth: int | None, jobs: int) -> list[Path]:
    """Returns the groups. The script exits if the compiler reports an error."""
    # /usr/include itself cannot be searched, because it has the headers of the native C library.
    include = ROOT / WORK / "include"
    include.mkdir(parents=True, exist_ok=True)
    for library in HEADER_LIBRARIES:
        if not (include / library).is_symlink():
            os.symlink(f"/usr/include/{library}", include / library)
    groups = write_groups(depth)
    with ThreadPoolExecutor(jobs) as pool:
        compiled = list(pool.map(action, groups))
    if not all(compiled):
        sys.exit("the module does not compile")
    return groups


def parse(jobs: int) -> None:
    """Checks that libc++ has all that the sources use. It lacks some parts of C++23 that GCC's library has."""
    # Most of the time goes into the headers, so each layer is one group.
    for_each_group(parse_group, 1, jobs)


def build(jobs: int) -> Path:
    """Builds the module and returns its path."""
    # Each folder is a group, so that a change recompiles only the folders that it affects.
    groups = for_each_group(compile_group, None, jobs)
    module = WORK / "engine.wasm"
    objects = [str(group.with_suffix(".o")) for group in groups]
    if subprocess.run([*COMPILER, *LINK, *objects, "-o", str(module)], cwd=ROOT, check=False).returncode != 0:
        sys.exit("the module does not link")
    return ROOT / module
