"""Asks git which files are new and which of them changed recently."""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from linting.project import Project, UnavailableError

RECENT_COMMITS = 20
# -l0 lifts git's limit on the number of files among which it looks for renames.
CHANGES = ("--name-status", "-z", "-M", "-l0")


@dataclass(frozen=True)
class Change:
    status: str  # git's letter: A, D, M, R or T
    source: str  # differs from the path only for a rename
    path: str


@dataclass(frozen=True)
class History:
    new: list[str]  # sorted
    recent: list[str]  # the recently changed files, latest change first
    turn: int  # depends on the commit


def git(project: Project, *arguments: str, variables: Mapping[str, str] | None = None) -> str:
    result = project.run("git", *arguments, variables=variables)
    if result.returncode != 0:
        raise UnavailableError(f"no git history: git {arguments[0]} failed: {result.stderr.strip()}")
    return result.stdout


def parse(output: str) -> Iterator[Change]:
    words = iter(output.split("\0")[:-1])
    for status in words:
        source = next(words)
        yield Change(status[0], source, next(words) if status[0] == "R" else source)


def committed(project: Project, base: str, *options: str) -> list[Change]:
    """Returns the changes after `base`, oldest first."""
    order = ("--reverse", "--date-order", "--format=", "--no-show-signature")
    return list(parse(git(project, "log", *order, *CHANGES, *options, f"{base}..HEAD")))


def uncommitted(project: Project) -> list[Change]:
    """Returns the staged changes, then all others. A copy of the index lets git see untracked files and their moves."""
    staged = git(project, "diff", "--cached", *CHANGES)
    with tempfile.TemporaryDirectory() as folder:
        copy = {"GIT_INDEX_FILE": str(Path(folder, "index"))}
        shutil.copy2(project.root / git(project, "rev-parse", "--git-path", "index").strip(), copy["GIT_INDEX_FILE"])
        git(project, "add", "--intent-to-add", "--ignore-removal", ".", variables=copy)
        return list(parse(staged + git(project, "diff", *CHANGES, variables=copy)))


def require_history(project: Project, base: str) -> None:
    git(project, "rev-parse", "HEAD")
    is_ancestor = project.run("git", "merge-base", "--is-ancestor", base, "HEAD").returncode == 0
    # A shallow clone can also cut a merged branch short. Its oldest commit then seems to add every file.
    if not is_ancestor or git(project, "rev-list", "--max-parents=0", f"{base}..HEAD"):
        raise UnavailableError(f"the git history does not reach back to {base[:7]}; try git fetch --unshallow")


def read(project: Project, base: str, exempt: frozenset[str] = frozenset()) -> History:
    """Follows the files of `base` and the exempt files through each rename. Every other file is new."""
    require_history(project, base)
    pending = uncommitted(project)
    old = set(git(project, "ls-tree", "-r", "-z", "--name-only", base).split("\0"))
    # A path stays old after a rename or a deletion, because a parallel branch may still have the file there.
    for change in committed(project, base) + pending:
        if change.status == "R" and (change.source in old or change.source in exempt):
            old.add(change.path)
        elif change.status in "AR":
            old.discard(change.path)
    present = set(git(project, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0"))
    latest = reversed(committed(project, base, f"--max-count={RECENT_COMMITS}") + pending)
    return History(
        new=sorted(path for path in present - old - exempt if (project.root / path).is_file()),
        recent=list(dict.fromkeys(change.path for change in latest)),
        turn=int(git(project, "rev-parse", "HEAD"), 16),
    )
