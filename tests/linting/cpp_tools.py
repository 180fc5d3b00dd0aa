"""Runs clang-tidy."""

from __future__ import annotations

import os
import shutil
from concurrent.futures import ThreadPoolExecutor

from linting.project import CONFIGURATION, Project, UnavailableError

# compile_commands.json is of no use here, because it names unity files and gcc's precompiled headers.
# The defines are those of cli/meson.build and tests/meson.build.
FLAGS = (
    "-xc++",
    "-std=c++20",
    "-I.",
    '-DFENCEPOST_VERSION="0"',
    "-DFENCEPOST_LIBEDIT=1",
    "-DDOCTEST_CONFIG_SUPER_FAST_ASSERTS",
)


def clang_tidy(project: Project, files: list[str]) -> str:
    """Checks each file, headers too, as a translation unit. Findings in included files are not reported."""
    program = shutil.which("clang-tidy-14") or "clang-tidy"
    if "version 14." not in project.run(program, "--version").stdout:
        raise UnavailableError("clang-tidy is not version 14, and other versions have other checks")

    def check(path: str) -> str:
        configuration = f"--config-file={CONFIGURATION / 'clang-tidy.yml'}"
        return project.findings(program, "--quiet", configuration, path, "--", *FLAGS)

    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return "".join(pool.map(check, files))
