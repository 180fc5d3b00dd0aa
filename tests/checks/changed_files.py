"""Finds the files that a change has touched, in a Git checkout.

The change begins at the merge base with FENCEPOST_BASE (default: origin/main). A clone of a submitted branch does not
show where the change began. The change then has the commits of the four hours before the last one."""

from __future__ import annotations

import os
import subprocess

_SITTING = 4 * 3600  # seconds


def _git(*words: str) -> str:
    return subprocess.run(["git", *words], capture_output=True, text=True, errors="replace", check=False).stdout


def changed_paths() -> list[str]:
    """A renamed file has its new name. A deleted file is listed too."""
    last = int(_git("log", "-1", "--format=%ct") or 0)
    earlier = _git("rev-list", "-1", "--first-parent", f"--before={last - _SITTING}", "HEAD").strip()
    for revisions in (f"{os.environ.get('FENCEPOST_BASE', 'origin/main')}...HEAD", f"{earlier or 'HEAD~1'}..HEAD"):
        names = _git("diff", "--name-only", "-z", revisions, "--")
        if names:
            return names.rstrip("\0").split("\0")
    return []
