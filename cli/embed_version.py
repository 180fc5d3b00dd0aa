#!/usr/bin/env python3
"""Writes the source file that defines version_line(). Usage: `embed_version.py ROOT VERSION OUT`.

Meson's vcs_tag() cannot leave the commit out, and would name the commit of any repository around an unpacked tree.
"""

import subprocess
import sys
from pathlib import Path

# Git's own abbreviation grows with the repository, so two clones of one commit could build different programs.
COMMIT_DIGITS = 8


def commit_of(root: Path) -> str | None:
    command = ["git", "--git-dir", str(root / ".git"), "rev-parse", "--verify", "HEAD"]
    try:
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout[:COMMIT_DIGITS]
    except OSError, subprocess.CalledProcessError:
        return None


def main() -> None:
    root, version, out = Path(sys.argv[1]), sys.argv[2], Path(sys.argv[3])
    commit = commit_of(root)
    line = f"fencepost {version} ({commit})" if commit else f"fencepost {version}"
    text = f'#include "cli/version.h"\n\nconst char* cli::version_line() {{ return "{line}"; }}\n'
    # Every build runs this script, and an untouched file is not compiled again.
    if not out.exists() or out.read_text() != text:
        out.write_text(text)


if __name__ == "__main__":
    main()
