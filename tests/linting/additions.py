"""Makes sure that clang-tidy sees every added file at least once.

CI sees only the last commit of a change, and cannot know where the change began. Any fixed number of recent commits
could miss a file. So every run checks an added file until a committed list says that the file has passed. The list
holds paths instead of a commit, because a rebase changes commits."""

from __future__ import annotations

from collections.abc import Callable

from linting import history, kinds
from linting.project import Project

LIST = "tests/linting/tidied.txt"
# At about 13 s per file, two cores need a little over three minutes.
MOST_FILES = 30

Check = Callable[[Project, list[str]], str]


def unrecorded(project: Project, base: str) -> list[str]:
    """Returns the C++ files that were added after `base` and are not in the list, under any of their names."""
    recorded = frozenset((project.root / LIST).read_text().splitlines())
    return [path for path in history.read(project, base, recorded).new if kinds.language(project.root, path) == "c++"]


def check(project: Project, files: list[str], clang_tidy: Check) -> str:
    """Fails if the files would take too long, so that no file is left out."""
    if len(files) > MOST_FILES:
        return f"More than {MOST_FILES} added files are not in {LIST}. Run tests/lint --record, and commit the list.\n"
    return clang_tidy(project, files)


def record(project: Project, base: str, clang_tidy: Check) -> str:
    """Checks all unrecorded files, and adds them to the list if there are no findings."""
    files = unrecorded(project, base)
    findings = clang_tidy(project, files)
    if not findings:
        comment, *recorded = (project.root / LIST).read_text().splitlines()
        (project.root / LIST).write_text("\n".join([comment, *sorted(recorded + files), ""]))
    return findings
