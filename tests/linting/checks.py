"""Gives each tool its files."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial

from linting import (
    additions,
    cpp_tools,
    history,
    java_tools,
    javascript_tools,
    kinds,
    python_tools,
    rotation,
    shell_tools,
)
from linting.project import Project, UnavailableError
from linting.results import Result, attempt, unavailable


@dataclass(frozen=True)
class Tool:
    name: str
    language: str
    check: Callable[[Project, list[str]], str]  # returns the findings
    checks_types: bool = False

    def select(self, project: Project, paths: list[str]) -> list[str]:
        files = [path for path in paths if kinds.language(project.root, path) == self.language]
        if files == [f"tests/linting/{javascript_tools.ESLINT_CONFIGURATION}"]:
            return []  # ESLint is not installed merely to check its own configuration
        return [path for path in files if not self.checks_types or kinds.needs_types(path)]


TOOLS = (
    Tool("ruff check", "python", python_tools.ruff_check),
    Tool("ruff format", "python", python_tools.ruff_format),
    Tool("mypy", "python", python_tools.mypy, checks_types=True),
    Tool("shellcheck", "shell", shell_tools.shellcheck),
    Tool("ESLint", "javascript", javascript_tools.eslint),
    Tool("Stylelint", "css", javascript_tools.stylelint),
    Tool("tsc", "javascript", javascript_tools.tsc, checks_types=True),
    Tool("Checkstyle", "java", java_tools.checkstyle),
    Tool("javac", "java", java_tools.javac),
    Tool("clang-tidy", "c++", cpp_tools.clang_tidy),
)


def check_new_files(project: Project, tool: Tool, found: history.History, takes_all: bool) -> Iterator[Result]:
    files = tool.select(project, found.new)
    if tool.name == "clang-tidy" and not takes_all:
        chosen = rotation.choose(files, found.recent, found.turn)
        if left := [path for path in files if path not in chosen]:
            print("clang-tidy leaves these files for another commit or --all:", *left, sep="\n  ")
        files = chosen
    if files:
        name = f"{tool.name}, {len(files)} new {'file' if len(files) == 1 else 'files'}"
        yield attempt(name, partial(tool.check, project, files))
    else:
        print(f"no new files for {tool.name}")


def results(project: Project, base: str, additions_base: str, java_base: str, takes_all: bool) -> Iterator[Result]:
    for tool in TOOLS:
        if tool.language == "python":
            yield attempt(f"{tool.name}, the files that pyproject.toml lists", partial(tool.check, project, []))
    try:
        found = history.read(project, base)
        java = history.read(project, java_base)
        added = additions.read(project, additions_base)
    except UnavailableError as reason:
        yield unavailable("new files", reason)
        return
    due = [] if takes_all else additions.due(added, found.turn)
    others = replace(
        found,
        new=[path for path in found.new if path not in due],
        recent=[path for path in found.recent if path not in added.passed],
    )
    for tool in TOOLS:
        yield from check_new_files(project, tool, java if tool.language == "java" else others, takes_all)
    if due:
        name = f"clang-tidy, {len(due)} of {len(added.unrecorded + added.changed)} unrecorded or changed files"
        yield attempt(name, partial(additions.check, project, due, cpp_tools.clang_tidy))
