"""Makes sure that clang-tidy sees every added file, and sees the file again after a change.

CI sees only the last commit of a change, and cannot know where the change began. Any fixed number of recent commits
could miss a file. So a committed list holds the hash and the path of each file that has passed. The list names no
commit, because a rebase changes commits. A hash does not cover included files; only the rotation and --all notice a
finding that a changed header causes in another file."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from linting import history, kinds
from linting.project import Project

LIST = "tests/linting/tidied.txt"
HEADING = "# The hash and path of each added file that has passed clang-tidy. `tests/lint --record` writes this list."
# At about 13 s per file, two cores need a little over three minutes.
MOST_FILES = 30
# Changed files get at most this many of the places that unrecorded files leave.
MOST_CHANGED_FILES = 20

Check = Callable[[Project, list[str]], str]


@dataclass(frozen=True)
class Additions:
    unrecorded: list[str]  # not in the list under any of their names
    changed: list[str]  # in the list, but with other content
    passed: list[str]


def hash_of(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:16]


def recorded_hashes(project: Project) -> dict[str, str]:
    rows = (line.split(" ", 1) for line in (project.root / LIST).read_text().splitlines()[1:])
    return {path: digest for digest, path in rows}


def read(project: Project, base: str) -> Additions:
    """Classifies the C++ files that were added after `base`."""
    recorded = recorded_hashes(project)
    unlisted = history.read(project, base, frozenset(recorded)).new
    found = Additions([], [], [])
    for path in history.read(project, base).new:
        if kinds.language(project.root, path) != "c++":
            continue
        if hash_of((project.root / path).read_bytes()) in recorded.values():
            found.passed.append(path)
        else:
            (found.unrecorded if path in unlisted else found.changed).append(path)
    return found


def due(found: Additions, turn: int) -> list[str]:
    """Returns every unrecorded file, then a share of the changed files that depends on the turn."""
    places = max(0, min(MOST_CHANGED_FILES, MOST_FILES - len(found.unrecorded)))
    start = turn % len(found.changed) if found.changed else 0
    return found.unrecorded + (found.changed[start:] + found.changed[:start])[:places]


def check(project: Project, files: list[str], clang_tidy: Check) -> str:
    """Fails if the files would take too long, so that no unrecorded file is left out."""
    if len(files) > MOST_FILES:
        return f"More than {MOST_FILES} added files are not in {LIST}. Run tests/lint --record, and commit the list.\n"
    return clang_tidy(project, files)


def record(project: Project, base: str, named: list[str], clang_tidy: Check) -> str:
    """Checks the named files, or else all unrecorded and changed files. Records each file that has no findings."""
    found = read(project, base)
    pending = found.unrecorded + found.changed
    if others := [path for path in named if path not in pending + found.passed]:
        return f"These are not C++ files that were added after {base[:7]}: {' '.join(others)}\n"
    # The hashes are taken first, so that an edit during the long check does not count as passed.
    hashes = {path: hash_of((project.root / path).read_bytes()) for path in named or pending}
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        findings = dict(pool.map(lambda path: (path, clang_tidy(project, [path])), hashes))
    recorded = recorded_hashes(project) | {path: digest for path, digest in hashes.items() if not findings[path]}
    rows = [f"{digest} {path}" for path, digest in sorted(recorded.items())]
    (project.root / LIST).write_text("\n".join([HEADING, *rows, ""]))
    return "".join(findings.values())
