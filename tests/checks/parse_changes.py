#!/usr/bin/env python3
"""Lets clang parse each changed C++ file on its own: `parse_changes.py [FILE...]`, at the top of a Git checkout.

The usual build uses g++ and unity groups, so it accepts code that clang refuses, and files that lack an include.
The last line of the output is `N passed, N failed`."""

from __future__ import annotations

import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from changed_files import changed_paths

# The defines are those of cli/meson.build.
COMMAND = ("clang++", "-fsyntax-only", "-xc++", "-std=c++20", "-I.", "-w")
DEFINES = ('-DFENCEPOST_VERSION="0"', "-DFENCEPOST_LIBEDIT=1", "-DASIO_STANDALONE", "-DASIO_HAS_STD_INVOKE_RESULT")


def sources_among(paths: list[str]) -> list[str]:
    """A source file includes its own header first, so that header needs no run of its own."""
    present = {path for path in paths if path.endswith((".cpp", ".h")) and Path(path).is_file()}
    return sorted(path for path in present if path.endswith(".cpp") or f"{path[:-2]}.cpp" not in present)


def errors_in(path: str) -> str:
    parsed = subprocess.run([*COMMAND, *DEFINES, path], capture_output=True, text=True, errors="replace", check=False)
    return "" if parsed.returncode == 0 else parsed.stderr or f"{path}: clang ended with {parsed.returncode}\n"


def main(paths: list[str]) -> int:
    sources = sources_among(paths or changed_paths())
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        failures = list(filter(None, pool.map(errors_in, sources)))
    print("".join(failures) + f"{len(sources) - len(failures)} passed, {len(failures)} failed")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
