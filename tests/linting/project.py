"""Locates the files to check, and runs commands on them."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

CONFIGURATION = Path(__file__).resolve().parent
SOURCES = CONFIGURATION.parent.parent


class UnavailableError(Exception):
    """A check cannot run on this machine. The argument is the reason."""


@dataclass(frozen=True)
class Project:
    root: Path  # the repository to check, which differs from SOURCES in the self-test
    build: Path  # keeps the installed tools

    def run(self, *command: str | Path, variables: Mapping[str, str] | None = None) -> subprocess.CompletedProcess[str]:
        if shutil.which(command[0]) is None:
            raise UnavailableError(f"{command[0]} is not installed; tests/install-packages ci installs it")
        return subprocess.run(
            command,
            cwd=self.root,
            env={**os.environ, **(variables or {})},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            check=False,
        )

    def findings(self, *command: str | Path, variables: Mapping[str, str] | None = None) -> str:
        """Returns the command's output if it fails, and an empty string if it succeeds."""
        result = self.run(*command, variables=variables)
        if result.returncode == 0:
            return ""
        return result.stdout + result.stderr or f"{command[0]} exited with {result.returncode}\n"
