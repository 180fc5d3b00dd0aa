"""Runs shellcheck."""

from __future__ import annotations

from linting.project import Project


def shellcheck(project: Project, files: list[str]) -> str:
    """Reads sourced files for their definitions, and reports no findings in them."""
    return project.findings("shellcheck", "--norc", "--external-sources", "--format=gcc", "--", *files)
