"""Runs ruff and mypy. Without files, each tool checks the older files that pyproject.toml lists."""

from __future__ import annotations

import functools
from pathlib import Path

from linting.project import SOURCES, Project, UnavailableError


@functools.cache
def set_up(project: Project) -> str:
    """Returns the error if the environment cannot be made. The cache prevents a second attempt."""
    return project.findings(SOURCES / "tests/set-up-python", project.build)


def program(project: Project, name: str) -> Path:
    if error := set_up(project):
        raise UnavailableError(error)
    return project.build / "python-checks/bin" / name


def ruff_check(project: Project, files: list[str]) -> str:
    return project.findings(program(project, "ruff"), "check", "--no-cache", "--output-format=concise", "--", *files)


def ruff_format(project: Project, files: list[str]) -> str:
    return project.findings(program(project, "ruff"), "format", "--no-cache", "--diff", "--", *files)


def mypy(project: Project, files: list[str]) -> str:
    command = (program(project, "mypy"), "--strict", f"--cache-dir={project.build / 'python-checks/mypy'}")
    if not files:
        return project.findings(*command)
    # A new file may import an old module and call its untyped functions, and the old module stays as it is.
    options = ("--follow-imports=silent", "--allow-untyped-calls", "--scripts-are-modules")
    findings = ""
    # Each folder gets its own run, because two folders may have modules of the same name.
    for folder in sorted({Path(path).parent for path in files}):
        group = [path for path in files if Path(path).parent == folder]
        # A script imports the modules beside it. A package's modules import each other by their full names.
        own = [] if (project.root / folder / "__init__.py").exists() else [str(folder)]
        search_path = ":".join([*own, "python", "kafka/player", "tests/cli"])
        findings += project.findings(*command, *options, *group, variables={"MYPYPATH": search_path})
    return findings
