"""Plants mistakes in temporary git repositories, and checks that exactly the mistakes in new files are reported."""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from linting import additions, history, kinds, rotation
from linting.checks import TOOLS, Tool
from linting.history import git
from linting.java_tools import javac
from linting.javascript_tools import PACKAGE_FILES, tsc
from linting.project import SOURCES, Project, UnavailableError
from linting.results import Result, attempt
from linting.samples import JAVA_ROOTS, SAMPLES

COPIED = (".gitignore", "pyproject.toml", "model/base/value.h", *(f"reports/page/{name}" for name in PACKAGE_FILES))
# A user's settings may sign commits or run hooks.
NO_SETTINGS = {"GIT_CONFIG_GLOBAL": "/dev/null", "GIT_CONFIG_NOSYSTEM": "1"}
IDENTITY = ("-c", "user.name=test", "-c", "user.email=test@example.invalid")


@contextmanager
def repository(build: Path) -> Iterator[Project]:
    with tempfile.TemporaryDirectory() as folder:
        project = Project(Path(folder).resolve(), build)
        change(project, "init", "--initial-branch=main")
        yield project


def change(project: Project, *arguments: str) -> None:
    git(project, *IDENTITY, *arguments, variables=NO_SETTINGS)


def write(project: Project, path: str, text: str) -> None:
    (project.root / path).parent.mkdir(parents=True, exist_ok=True)
    (project.root / path).write_text(text)


def commit(project: Project) -> str:
    change(project, "add", "--all")
    change(project, "commit", "--message=change")
    return git(project, "rev-parse", "HEAD").strip()


def difference(what: str, found: object, wanted: object) -> str:
    return "" if found == wanted else f"{what}: found {found}, wanted {wanted}\n"


def check_tool(build: Path, tool: Tool) -> str:
    samples = [sample for sample in SAMPLES if sample.tool == tool.name]
    with repository(build) as project:
        for path in COPIED:
            write(project, path, (SOURCES / path).read_text())
        for sample in samples:
            write(project, sample.path.format("old"), sample.faulty)
            write(project, sample.path.format("unmoved"), sample.faulty)
        base = commit(project)
        for sample in samples:
            (project.root / sample.path.format("moved")).parent.mkdir(parents=True, exist_ok=True)
            change(project, "mv", sample.path.format("unmoved"), sample.path.format("moved"))
        commit(project)
        for sample in samples:
            comment = "# An edit.\n" if tool.language in ("python", "shell") else "/* An edit. */\n"
            write(project, sample.path.format("moved"), sample.faulty + comment * 50)
            write(project, sample.path.format("clean"), sample.clean)
            if sample.uses_old:
                old = Path(sample.path.format("old")).name
                write(project, sample.path.format("user"), sample.uses_old.replace("OLD", old))
        commit(project)
        if findings := tool.check(project, tool.select(project, history.read(project, base).new)):
            return f"clean, old or moved files were refused:\n{findings}"
        for sample in samples:
            write(project, sample.path.format("planted"), sample.faulty)
        planted = [path for path in history.read(project, base).new if "planted" in path]
        findings = tool.check(project, tool.select(project, planted))
    wanted = [part for sample in samples for part in (sample.path.format("planted"), sample.finding)]
    missing = [part for part in wanted if part not in findings]
    return f"{missing} not found in:\n{findings}" if missing else ""


def check_history(build: Path) -> str:
    with repository(build) as project:
        for name in ("old", "moved-on-branch", "moved-in-index", "moved-in-tree", "replaced"):
            write(project, name, name * 20)
        base = commit(project)
        change(project, "switch", "--create", "side")
        change(project, "mv", "moved-on-branch", "old-1")
        write(project, "new from branch", "branch")
        commit(project)
        change(project, "switch", "main")
        change(project, "mv", "replaced", "old-2")
        write(project, "added", "added")
        write(project, "deleted", "deleted")
        commit(project)
        change(project, "mv", "added", "new-and-moved")
        write(project, "replaced", "another file")
        commit(project)
        change(project, "merge", "--no-edit", "side")
        change(project, "mv", "moved-in-index", "old-3")
        write(project, "old-3", "rewritten after the move")
        (project.root / "moved-in-tree").rename(project.root / "old-4")
        (project.root / "deleted").unlink()
        write(project, "staged", "staged")
        change(project, "add", "staged")
        write(project, "untracked", "untracked")
        before = git(project, "status", "--porcelain")
        found = history.read(project, base)
        wanted = ["new from branch", "new-and-moved", "replaced", "staged", "untracked"]
        return (
            difference("new files", found.new, wanted)
            + difference("latest change", found.recent[0], "untracked")
            + difference("status", git(project, "status", "--porcelain"), before)
        )


def has_history(project: Project, base: str) -> bool:
    try:
        history.read(project, base)
    except UnavailableError:
        return False
    return True


def check_missing_history(build: Path) -> str:
    with repository(build) as project:
        write(project, "file", "one")
        base = commit(project)
        write(project, "file", "two")
        commit(project)
        change(project, "clone", "--depth=1", project.root.as_uri(), "copy")
        copy = Project(project.root / "copy", build)
        shallow = has_history(copy, base)
        shutil.rmtree(copy.root / ".git")
        shutil.rmtree(project.root / ".git")
        return difference(
            "history of a shallow clone, of a tarball", (shallow, has_history(copy, base)), (False, False)
        )


def check_kinds() -> str:
    data = ["tests/released/a.py", "tests/recordings/a.sh", "reports/page/dist/a.js"]
    paths = ["tests/lint", "tests/cli/a_test.py", "python/tests/test_a.py", "src/a.test.tsx", "src/a.tsx"]
    linted = [path for path in data if kinds.language(SOURCES, path)]
    typed = [path for path in paths if kinds.needs_types(path)]
    return difference("linted data", linted, []) + difference("typed files", typed, ["tests/lint", "src/a.tsx"])


def check_rotation() -> str:
    files = [f"{number:03}.cpp" for number in range(100)]
    turns = [rotation.choose(files, ["README.md", *files[:49:-1]], turn) for turn in range(100)]
    return (
        difference("files per turn", {len(set(chosen)) for chosen in turns}, {rotation.MOST_FILES})
        + difference("first file", {chosen[0] for chosen in turns}, {"099.cpp"})
        + difference("files never chosen", set(files).difference(*turns), set())
        + difference("few files", rotation.choose(files[:3], files[2:3], 0), [files[2], *files[:2]])
    )


def check_additions(build: Path) -> str:
    def refuse(_: Project, files: list[str]) -> str:
        return " ".join(files)

    with repository(build) as project:
        write(project, additions.LIST, "# A comment.\n")
        write(project, "old.h", "old")
        base = commit(project)
        write(project, "early.h", "early")
        change(project, "mv", "old.h", "moved.h")
        for number in range(history.RECENT_COMMITS + 1):
            write(project, "notes", str(number))
            commit(project)
        additions.record(project, base, [], refuse)
        early = additions.check(project, additions.read(project, base).unrecorded, refuse)
        additions.record(project, base, [], lambda *_: "")
        change(project, "mv", "early.h", "recorded-and-moved.h")
        many = [f"{number:03}.h" for number in range(additions.MOST_FILES + 1)]
        for path in many:
            write(project, path, path)
        commit(project)
        return (
            difference("checked many commits later", early, "early.h")
            + difference("left after --record", additions.read(project, base).unrecorded, many)
            + difference("checked at the limit", additions.check(project, many[1:], refuse).split(), many[1:])
            + difference("too many files fail", "--record" in additions.check(project, many, lambda *_: ""), True)
        )


def check_changes(build: Path) -> str:
    files = [f"{number:03}.h" for number in range(2 * additions.MOST_FILES)]
    with repository(build) as project:
        write(project, additions.LIST, "# A comment.\n")
        base = commit(project)
        for path in ["same.h", *files]:
            write(project, path, path)
        additions.record(project, base, [], lambda *_: "")
        for path in ["added.h", *files]:
            write(project, path, f"edited {path}")
        found = additions.read(project, base)
        turns = [additions.due(found, turn) for turn in range(len(files))]
        additions.record(project, base, files[:2], lambda _, paths: "a finding" if files[1] in paths else "")
        return (
            difference("after the edits", found, additions.Additions(["added.h"], files, ["same.h"]))
            + difference("files per turn", {len(due) for due in turns}, {1 + additions.MOST_CHANGED_FILES})
            + difference("files never chosen", set(files).difference(*turns), set())
            + difference("many changes fail", additions.check(project, turns[0], lambda *_: ""), "")
            + difference("left after --record", additions.read(project, base).changed, files[1:])
        )


def check_run_types(build: Path) -> str:
    path = "reports/page/src/lanes/steps.tsx"
    with repository(build) as project:
        unneeded = shutil.ignore_patterns("node_modules")
        shutil.copytree(SOURCES / "reports/page", project.root / "reports/page", ignore=unneeded)
        text = (SOURCES / path).read_text()
        write(project, path, text.replace("data.until", "data.untill").replace("story.map", "story.mapp"))
        findings = tsc(project, [path])
    return difference("typos that pass", [typo for typo in ("'untill'", "'mapp'") if typo not in findings], [])


def check_java_roots(build: Path) -> str:
    with repository(build) as project:
        for path, text in JAVA_ROOTS.items():
            write(project, path, text)
        if findings := javac(project, list(JAVA_ROOTS)):
            return f"clean files were refused:\n{findings}"
        missed = []
        for path, text in JAVA_ROOTS.items():
            write(project, path, text.replace("<String>", ""))
            if "[rawtypes]" not in javac(project, list(JAVA_ROOTS)):
                missed.append(path)
            write(project, path, text)
    return difference("raw types that pass", missed, [])


def results(build: Path) -> Iterator[Result]:
    yield attempt("added files are new and moved files are not", partial(check_history, build))
    yield attempt("a missing history is noticed", partial(check_missing_history, build))
    yield attempt("data is not linted and test code needs no types", check_kinds)
    yield attempt("the rotation prefers recent files and reaches every file", check_rotation)
    yield attempt("clang-tidy gets each added file until it has passed", partial(check_additions, build))
    yield attempt("clang-tidy gets a recorded file again after a change", partial(check_changes, build))
    yield attempt("tsc knows the members of the page's Run class", partial(check_run_types, build))
    yield attempt("javac checks the runtime inside java.base, and its users", partial(check_java_roots, build))
    for tool in TOOLS:
        yield attempt(f"{tool.name} reports mistakes in new files only", partial(check_tool, build, tool))
