"""Where the program is looked for. Each place is made with a copy of the package and a program that tells its path."""

import os
import shutil
import subprocess
import sys

import pytest

import fencepost
from fencepost import program

PACKAGE = os.path.dirname(fencepost.__file__)


def add_program(path):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text('#!/bin/sh\necho "$0"\n', encoding="utf-8")
    path.chmod(0o755)


def found_by(packages, **environment):
    """What `python -m fencepost` runs with the package in this folder, and the exit code."""
    shutil.copytree(PACKAGE, packages / "fencepost", dirs_exist_ok=True)
    kept = {name: value for name, value in os.environ.items() if name != program.VARIABLE}
    command = [sys.executable, "-I", "-c", f"import sys, runpy; sys.path.insert(0, {str(packages)!r});"]
    command[-1] += "sys.argv = ['fencepost']; runpy.run_module('fencepost', run_name='__main__')"
    ended = subprocess.run(command, env={**kept, **environment}, capture_output=True, text=True, check=False)
    return ended.stdout.strip() or ended.stderr.strip(), ended.returncode


@pytest.mark.parametrize(
    ("packages", "scripts"),
    [
        ("venv/lib/python3.9/site-packages", "venv/bin"),
        ("usr/local/lib/python3.11/dist-packages", "usr/local/bin"),
        ("target", "target/bin"),
    ],
)
def test_the_program_that_was_installed_with_the_package_comes_first(tmp_path, packages, scripts):
    installed, other = tmp_path / scripts / "fencepost", tmp_path / "other" / "fencepost"
    add_program(installed)
    add_program(other)
    assert found_by(tmp_path / packages, PATH=f"{other.parent}:/usr/bin:/bin") == (str(installed), 0)


def test_the_variable_stands_above_all(tmp_path):
    installed, other = tmp_path / "bin" / "fencepost", tmp_path / "other" / "mine"
    add_program(installed)
    add_program(other)
    assert found_by(tmp_path, FENCEPOST_PROGRAM=str(other)) == (str(other), 0)
    said, code = found_by(tmp_path, FENCEPOST_PROGRAM="/nowhere")
    assert "FENCEPOST_PROGRAM is '/nowhere'" in said
    assert code == 1


def test_without_a_program_the_message_says_what_to_do(tmp_path, monkeypatch):
    monkeypatch.delenv(program.VARIABLE, raising=False)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(program, "_installed", lambda: iter([tmp_path / "fencepost"]))
    with pytest.raises(fencepost.ProgramNotFoundError, match=r"install the package again.*FENCEPOST_PROGRAM"):
        fencepost.run("leader-crash")
    add_program(tmp_path / "fencepost")
    assert program.find() == str(tmp_path / "fencepost")


@pytest.mark.parametrize(
    ("ending", "wanted"), [("exit 70", "printed nothing"), ("echo a bug >&2; kill -9 $$", "a bug")]
)
def test_a_program_that_breaks_is_no_mistake_of_the_scenario(tmp_path, monkeypatch, ending, wanted):
    broken = tmp_path / "fencepost"
    broken.write_text(f"#!/bin/sh\n{ending}\n", encoding="utf-8")
    broken.chmod(0o755)
    monkeypatch.setenv(program.VARIABLE, str(broken))
    with pytest.raises(fencepost.FencepostError, match=wanted) as error:
        fencepost.run("leader-crash")
    assert not isinstance(error.value, fencepost.ScenarioError)
