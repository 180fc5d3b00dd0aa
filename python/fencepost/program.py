"""Finds the program `fencepost` and calls it."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

VARIABLE = "FENCEPOST_PROGRAM"

GOOD, SAFETY_VIOLATED, NOT_MET, VACUOUS = 0, 10, 11, 12
WRONG_USAGE, BAD_SCENARIO = 64, 65


class FencepostError(Exception):
    """No answer came from the program. The kinds of this error say whose mistake it is."""


class ScenarioError(FencepostError):
    """The scenario or another argument is wrong. The text is the program's: the place, the problem, a hint."""


class ProgramNotFoundError(FencepostError):
    """The program `fencepost` is not on this machine, or not where it was looked for."""


class ScenarioWarning(UserWarning):
    """The program ran the scenario and has something to say about it, such as a setting without effect."""


@dataclass(frozen=True)
class Answer:
    code: int
    out: str
    err: str


def find() -> str:
    """The path of the program: what FENCEPOST_PROGRAM names, else the one that was installed with this package, else
    the one on the PATH."""
    named = os.environ.get(VARIABLE)
    if named:
        if _can_run(named):
            return os.path.abspath(named)
        raise ProgramNotFoundError(f"{VARIABLE} is {named!r}, and there is no program of that name")
    for path in _installed():
        if _can_run(path):
            return str(path)
    on_path = shutil.which("fencepost")
    if on_path is not None:
        return on_path
    raise ProgramNotFoundError(
        "the program fencepost is neither beside this package nor on the PATH: install the package again with pip, "
        f"or name the program in the environment variable {VARIABLE}"
    )


def _can_run(path: str | Path) -> bool:
    return os.path.isfile(path) and os.access(path, os.X_OK)


def _installed() -> Iterator[Path]:
    packages = Path(__file__).resolve().parent.parent
    yield packages / "bin" / "fencepost"  # pip install --target
    if packages.name in ("site-packages", "dist-packages"):  # PREFIX/lib/python3.X/site-packages
        yield packages.parent.parent.parent / "bin" / "fencepost"


def called(path: str) -> str:
    """How a user calls the program at `path`. It begins the commands that the program prints to repeat a run."""
    on_path = shutil.which("fencepost")
    return "fencepost" if on_path is not None and os.path.realpath(on_path) == os.path.realpath(path) else path


def as_argument(path: str) -> str:
    """A path that the program does not take for an option."""
    return f"./{path}" if path.startswith("-") else path


def call(*arguments: str, text: str | None = None, folder: str | None = None) -> Answer:
    """Runs the program in `folder` with `text` as its standard input. Whatever its exit code, it is an answer."""
    path = find()
    try:
        ended = subprocess.run(
            [called(path), *arguments],
            executable=path,
            input=(text or "").encode(),
            capture_output=True,
            check=False,
            cwd=folder,
        )
    except OSError as error:
        raise FencepostError(f"cannot run {path}: {error}") from error
    return Answer(ended.returncode, ended.stdout.decode(errors="replace"), ended.stderr.decode(errors="replace"))


def require(*arguments: str, text: str | None = None, folder: str | None = None) -> Answer:
    """Like call(), but an answer tells of a run, good or bad. Raises ScenarioError for a mistake of the caller."""
    answer = call(*arguments, text=text, folder=folder)
    if answer.code in (WRONG_USAGE, BAD_SCENARIO):
        raise ScenarioError(answer.err.strip())
    if answer.code not in (GOOD, SAFETY_VIOLATED, NOT_MET, VACUOUS):
        raise FencepostError(answer.err.strip() or f"fencepost exited with {answer.code} and printed nothing")
    return answer
