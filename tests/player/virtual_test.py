#!/usr/bin/env python3
"""The choice of a JDK and the cache of the virtual clock, without Java. Speaks TAP."""

import os
import sys
import tempfile
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "python"), str(ROOT / "tests" / "cli")]

from parts_test import error_of  # noqa: E402

import tap  # noqa: E402
from fencepost.rehearse.errors import RehearsalError  # noqa: E402
from fencepost.rehearse.machines.virtual.cache import cached, key_of  # noqa: E402
from fencepost.rehearse.machines.virtual.jdk import find_jdk  # noqa: E402
from tap import has, same  # noqa: E402


def test_choice_of_jdk():
    """The first supported JDK wins, and without one the message names the others and the cure"""
    with tempfile.TemporaryDirectory() as name:
        homes = [Path(name, "missing")]
        for version, tool in [("25", "javac"), ("17.0.9", "java"), ("21.0.1", "javac"), ("17.0.15", "javac")]:
            homes.append(Path(name, version))
            (homes[-1] / "bin").mkdir(parents=True)
            (homes[-1] / "bin" / tool).touch()
            (homes[-1] / "release").write_text(f'IMPLEMENTOR="x"\nJAVA_VERSION="{version}"\n')
        same(find_jdk(homes).version, "21.0.1")
        error = error_of(find_jdk, homes[:3])
    same(error.exit_code, 69)
    has(str(error), "only Java 25 in", "Java 17.0.9 without a compiler", "apt-get install openjdk-17-jdk-headless")


def test_key():
    """A recompiled class changes the key, even with the same size and time"""
    with tempfile.TemporaryDirectory() as name:
        keys = []
        for content in ("old", "new", "old"):
            Path(name, "A.class").write_text(content)
            os.utime(Path(name, "A.class"), (1, 1))
            keys.append(key_of([Path(name)]))
    same((keys[0] == keys[1], keys[0] == keys[2]), (False, True))


def test_cache():
    """A failed build leaves no entry, a good one is made once, and only long unused entries make room"""

    def fail(folder):
        (folder / "half").touch()
        raise RehearsalError

    with tempfile.TemporaryDirectory() as name, mock.patch.dict(os.environ, XDG_CACHE_HOME=name):
        error_of(cached, "0", "a test", fail)
        folders = [cached(str(number), "a test", lambda _: None) for number in range(20)]
        for folder in folders[:2]:
            os.utime(folder, (1, 1))
        same(list(cached("0", "a test", fail).iterdir()), [])
        cached("new", "a test", lambda _: None)
        same([folder.name for folder in folders if not folder.exists()], ["1"])


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
