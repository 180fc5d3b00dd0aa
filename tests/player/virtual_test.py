"""The choice of a JDK, the cache and the options of the virtual clock, without Java."""

import os
import shutil
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from parts_test import error_of

from assertions import has, same
from fencepost_player.errors import RehearsalError
from fencepost_player.machines.virtual.asm import asm_for
from fencepost_player.machines.virtual.cache import cached, cached_parts, key_of
from fencepost_player.machines.virtual.jdk import find_jdk
from fencepost_player.machines.virtual.kept_disks import keep_disks
from fencepost_player.machines.virtual.runtime import Runtime, archive_classes, program_for
from fencepost_player.releases.log_levels import levels_with, parse_log_level


def test_choice_of_jdk():
    """The first supported JDK wins, and without one the message names the others and the cure"""
    with tempfile.TemporaryDirectory() as name:
        homes = [Path(name, "missing")]
        for version, tool in [("24", "javac"), ("17.0.9", "java"), ("21.0.1", "javac"), ("17.0.15", "javac")]:
            homes.append(Path(name, version))
            (homes[-1] / "bin").mkdir(parents=True)
            (homes[-1] / "bin" / tool).touch()
            (homes[-1] / "release").write_text(f'IMPLEMENTOR="x"\nJAVA_VERSION="{version}"\n')
        same(find_jdk(homes).version, "21.0.1")
        error = error_of(find_jdk, homes[:3])
    same(error.exit_code, 69)
    has(str(error), "only Java 24 in", "Java 17.0.9 without a compiler", "apt-get install openjdk-17-jdk-headless")


def test_jdk_25():
    """JDK 25 is taken if ASM can be fetched, and otherwise a later JDK with its own copy"""
    with tempfile.TemporaryDirectory() as name, mock.patch.dict(os.environ, XDG_CACHE_HOME=name):
        homes = [Path(name, version) for version in ("25.0.3", "17.0.15")]
        for home in homes:
            (home / "bin").mkdir(parents=True)
            (home / "bin/javac").touch()
            (home / "release").write_text(f'JAVA_VERSION="{home.name}"\n')
        with mock.patch("shutil.which", return_value="/usr/bin/mvn"):
            same(find_jdk(homes).version, "25.0.3")
        with mock.patch("shutil.which", return_value=None):
            same((find_jdk(homes).version, asm_for(find_jdk(homes)).jars), ("17.0.15", ()))
            has(str(error_of(find_jdk, homes[:1])), "Java 25.0.3 without mvn")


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


def fill_image(folder):
    (folder / "image/lib").mkdir(parents=True)
    (folder / "image/lib/modules").write_text("classes")
    (folder / "image/conf").symlink_to("/absent/conf")


def test_damaged_entry():
    """An entry with a cut, changed or missing file is built again, and a copy of a whole one is not"""
    for damage, builds in [
        (lambda folder: os.truncate(folder / "image/lib/modules", 3), 1),
        (lambda folder: (folder / "image/lib/modules").write_text("\0" * 7), 1),
        (lambda folder: (folder / "image/conf").unlink(), 1),
        (lambda folder: shutil.rmtree(folder / "image/lib"), 1),
        (lambda folder: (shutil.rmtree(folder), folder.touch()), 1),
        (lambda folder: folder.with_name("jdk.files").write_text(""), 1),
        (lambda folder: os.utime(folder / "image/lib/modules", (1, 1)), 0),
    ]:
        with tempfile.TemporaryDirectory() as name, mock.patch.dict(os.environ, XDG_CACHE_HOME=name):
            folder, fill = cached("jdk", "", fill_image), mock.Mock(side_effect=fill_image)
            time.sleep(0.01)  # the times of files advance in ticks
            damage(folder)
            same((cached("jdk", "", fill), cached("jdk", "", fill), fill.call_count), (folder, folder, builds))
            same(((folder / "image/lib/modules").read_text(), (folder / "image/conf").is_symlink()), ("classes", True))


def test_damaged_part():
    """Of several plays that find the same part damaged, one rebuilds it, and leaves the other parts alone"""
    built = []

    def fill(folders):
        built.append([*folders])
        time.sleep(0.05)
        for folder in folders.values():
            (folder / "overlay.jar").write_text("classes")

    def play(_):
        return [(folder / "overlay.jar").read_text() for folder in cached_parts(["a", "b"], "", fill)]

    with tempfile.TemporaryDirectory() as name, mock.patch.dict(os.environ, XDG_CACHE_HOME=name):
        (cached_parts(["a", "b"], "", fill)[1] / "overlay.jar").unlink()
        with ThreadPoolExecutor(4) as pool:
            same(list(pool.map(play, range(4))), [["classes"] * 2] * 4)
    same(built, [["a", "b"], ["b"]])


def test_damaged_archive():
    """A cut archive of classes is gone before the next JVM starts, and later plays make a new one"""

    def dump(*_):
        (program.folder / "partial.jsa").write_text("archive")

    with tempfile.TemporaryDirectory() as name, mock.patch.dict(os.environ, XDG_CACHE_HOME=name):
        runtime, loaded = Runtime(mock.Mock(), Path(name)), Path(name, "launcher.zip")
        loaded.write_text("".join(f"Class{number}\n" for number in range(1000)))
        for _ in range(2):
            program = program_for(runtime, "kafka", str(loaded))
            same((program.folder / "classes.jsa").exists(), False)
            with mock.patch("fencepost_player.machines.virtual.runtime.run", dump):
                archive_classes(program, loaded)
                archive_classes(program, loaded)
            same((program_for(runtime, "kafka", str(loaded)).folder / "classes.jsa").read_text(), "archive")
            os.truncate(program.folder / "classes.jsa", 3)


def test_log_levels():
    """--log makes a logger and its descendants more verbose, and never less"""
    consumer = "org.apache.kafka.clients.consumer.internals"

    def levels(*texts):
        return levels_with(map(parse_log_level, texts))

    usual = {"root": "INFO", consumer: "DEBUG"}
    same(levels("root=off", f"{consumer}=WARN"), usual)
    same(levels("kafka=ERROR", f"{consumer}.Fetcher=INFO"), {**usual, "kafka": "INFO", f"{consumer}.Fetcher": "DEBUG"})
    same(levels("org.apache=TRACE"), {**usual, "org.apache": "TRACE", consumer: "TRACE"})
    found = levels("kafka.log=DEBUG", "kafka.log=INFO", "kafka.log.Log$=WARN", "kafka.logger=WARN")
    same(found, {**usual, "kafka.log": "DEBUG", "kafka.log.Log$": "DEBUG", "kafka.logger": "INFO"})
    for text in ("kafka", "=DEBUG", "kafka=LOUD", "a b=DEBUG", "${x}=DEBUG"):
        same(error_of(parse_log_level, text).exit_code, 64)


def test_kept_disks():
    """A kept disk has the same bytes, and an index's hole takes no space"""
    with tempfile.TemporaryDirectory() as name:
        index, copy = Path(name, "data/t-0/0.index"), Path(name, "disks/b1/t-0/0.index")
        index.parent.mkdir(parents=True)
        with index.open("wb") as file:
            file.write(b"first")
            file.seek(5_000_000)
            file.write(b"second" * 1000)
            file.truncate(10_000_000)
        keep_disks({"b1": Path(name, "data"), "b2": Path(name, "missing")}, Path(name, "disks"))
        assert copy.read_bytes() == index.read_bytes()
        assert copy.stat().st_blocks <= 2 * index.stat().st_blocks
        same(os.listdir(Path(name, "disks/b2")), [])
