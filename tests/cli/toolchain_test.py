"""tests/install-packages refuses an old compiler or Python, and waits for apt. Every tool is a stand-in."""

import os
import shutil
import subprocess
import sys

import pytest

from assertions import has, same
from place import ROOT, Place, source

OLD_COMPILER = 'if [ "$1" = --version ]; then echo "g++ 12.2.0"; else exit 1; fi'
OLD_PYTHON = 'if [ "$1" = --version ]; then echo "Python 3.11.2"; else exit 1; fi'
LOCKED = "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 7 (apt-get)"
# Each command finds the lock held twice. The installation then adds the only missing tool.
BUSY_APT = f"""echo >>"$1.calls"
if [ "$(wc -l <"$1.calls")" -le 2 ]; then echo "{LOCKED}" >&2; exit 100; fi
if [ "$1" = install ]; then cp c++ ninja; fi"""


def install(tools):
    """Runs the script on a complete Debian system, with these scripts in place of its tools. None removes a tool."""
    place = Place(os.path.join(ROOT, "tests/install-packages"), env={})
    for name in ("bash", "cat", "cp", "dirname", "env", "grep", "mktemp", "readlink", "rm", "wc"):
        os.symlink(shutil.which(name), place.path(name))
    usual = dict.fromkeys(["c++", "ninja", "pkg-config", "sleep"], "")
    usual |= {"python3": f'exec {sys.executable} "$@"', "uname": "echo Linux", "id": "echo 0"}
    for name, script in (usual | tools).items():
        if script is not None:
            os.chmod(place.path(place.write(name, f"#!/bin/sh\n{script}\n")), 0o755)
    return place.run("program", env={"PATH": place.name, "BASH_COMPAT": "3.2"})


@pytest.mark.parametrize(
    ("tools", "words"),
    [
        ({"c++": OLD_COMPILER}, ["needs GCC 16", "c++ is g++ 12.2.0"]),
        ({"c++": None}, ["needs GCC 16", "c++ was not found"]),
        ({"python3": OLD_PYTHON}, ["needs Python 3.15", "python3 is Python 3.11.2"]),
        ({"c++": OLD_COMPILER, "python3": None}, ["needs GCC 16", "and Python 3.15", "python3 was not found"]),
    ],
)
def test_old_tools_get_one_message_before_any_installation(tools, words):
    done = install(tools | {"ninja": None, "apt-get": ""})
    same((done.returncode, done.out, done.err.count("fencepost: ")), (69, "", 1))
    has(done.err, *words, "tests/install-toolchain")


def test_new_tools_are_found_beside_old_ones():
    done = install({"c++": OLD_COMPILER, "g++-16": "", "python3": OLD_PYTHON, "python3.15": "echo python3.15"})
    same((done.returncode, done.err), (0, ""))


def test_a_library_without_the_features_is_refused():
    command = ["c++", "-x", "c++", "-E", "-o", os.devnull, os.path.join(ROOT, "packaging/required_features.h")]
    codes = [subprocess.run([*command, f"-std=c++{year}"], capture_output=True).returncode for year in (20, 23)]
    same(codes, [1, 0])


def test_the_player_refuses_an_old_python():
    program = "import runpy, sys; sys.version_info = (3, 14); runpy.run_module('fencepost_player', run_name='__main__')"
    done = Place(sys.executable).run("-B", "-c", program, env={"PYTHONPATH": f"{ROOT}/kafka/player"})
    same((done.returncode, done.err.count("\n")), (69, 1))
    has(done.err, "needs Python 3.15", "FENCEPOST_PYTHON")


def test_a_held_lock_is_awaited():
    done = install({"ninja": None, "apt-get": BUSY_APT})
    same((done.returncode, done.err.count("waiting up to"), LOCKED in done.err), (0, 1, False))


def test_another_failure_of_apt_is_not_awaited():
    done = install({"ninja": None, "apt-get": "echo 'E: Unable to locate package'; exit 100"})
    same((done.returncode, "waiting" in done.err), (69, False))
    has(done.err, "Unable to locate package", "could not install ninja-build")


def test_homebrew():
    """On macOS, the script names the missing Homebrew packages, which are those that the workflow installs"""
    mac = {"uname": "echo Darwin"}
    has(install(mac | {"c++": None, "python3": OLD_PYTHON}).err, "xcode-select --install", "brew install python@3.15")
    mac["c++"] = 'case "$*" in *required_features.h) ;; *) [ "$CPATH" = /brew/include ] ;; esac'
    bare = install(mac | {"ninja": None, "pkg-config": None})
    same(bare.returncode, 69)
    has(source(".github/workflows/tests.yml"), "run: " + bare.err.split('"')[1] + "\n")
    ready = install(mac | {"brew": "echo /brew"})
    same((ready.returncode, ready.err), (0, ""))
