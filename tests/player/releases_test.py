"""Damaged downloads and unusable caches, without Java or Maven."""

import contextlib
import os
import shutil
import tempfile
import time
import zipfile
from pathlib import Path
from unittest import mock

from parts_test import error_of

from assertions import has, same
from fencepost_player.machines.virtual.jdk import Jdk
from fencepost_player.machines.virtual.runtime import runtime_for
from fencepost_player.releases import distribution

JARS = ["kafka_2.13", "kafka-clients", "kafka-raft", "scala-library", "metrics-core", "slf4j-api", "reload4j"]
MAVEN = """#!/bin/sh
for each; do
  case $each in -DoutputDirectory=*) target=${each#*=} ;; -q) exec >/dev/null ;; esac
done
mkdir -p "$target" && cp "$MIRROR"/*.jar "$target" && cat "$MIRROR/output"
"""


def write_jar(path, files):
    path.parent.mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(path, "w") as jar:
        for name, content in files.items():
            jar.writestr(name, content)


def write_script(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


@contextlib.contextmanager
def mirror_and_cache(cache="cache"):
    with tempfile.TemporaryDirectory() as name:
        mirror = Path(name, "mirror")
        for jar in JARS:
            write_jar(mirror / f"{jar}-4.4.0.jar", {"A.class": "content"})
        (mirror / "output").touch()
        write_script(mirror / "mvn", MAVEN)
        path = f"{mirror}{os.pathsep}{os.environ['PATH']}"
        with mock.patch.dict(os.environ, PATH=path, MIRROR=str(mirror), XDG_CACHE_HOME=f"{name}/{cache}"):
            yield mirror, Path(name, cache, "fencepost")


def test_damaged_download():
    """A cut or changed jar and an invalid POM leave nothing in the cache, so the next download succeeds"""
    warning = b"[WARNING] The POM for org.apache.kafka:kafka-raft:jar:4.4.0 is invalid, transitive dependencies"
    for name, damage, words in [
        ("kafka-raft-4.4.0.jar", lambda data: data[:50], "kafka-raft-4.4.0.jar is damaged"),
        ("kafka-raft-4.4.0.jar", lambda data: data.replace(b"content", b"changed"), "kafka-raft-4.4.0.jar is damaged"),
        ("output", lambda _: warning, "kafka-raft:jar:4.4.0 is invalid"),
    ]:
        with mirror_and_cache() as (mirror, cache):
            whole = (mirror / name).read_bytes()
            (mirror / name).write_bytes(damage(whole))
            error = error_of(distribution.from_maven, "4.4")
            has(str(error), words, "local repository")
            same((error.exit_code, os.listdir(cache)), (69, ["fetch.lock"]))
            (mirror / name).write_bytes(whole)
            same(len(distribution.from_maven("4.4").jars), len(JARS))


def contents_of(jars):
    return {jar.name: jar.read_bytes() for jar in jars}


def test_damaged_cache():
    """A cached release with a cut, changed or missing jar is fetched again, and a whole one is not"""
    for damage in (
        lambda jar: jar.write_bytes(b"PK"),
        lambda jar: jar.write_bytes(jar.read_bytes().replace(b"content", b"changed")),
        Path.unlink,
        lambda jar: [each.unlink() for each in jar.parent.iterdir()],
        lambda jar: jar.parent.with_name("kafka-4.4.0.files").write_text("{"),
    ):
        with mirror_and_cache() as (mirror, cache):
            whole = contents_of(distribution.from_maven("4.4").jars)
            os.utime(cache / "kafka-4.4.0/kafka-raft-4.4.0.jar", (1, 1))  # as in a copy of the cache
            time.sleep(0.01)  # the times of files advance in ticks
            same(distribution.is_cached("4.4"), True)
            damage(cache / "kafka-4.4.0/kafka-raft-4.4.0.jar")
            same(distribution.is_cached("4.4"), False)
            same(contents_of(distribution.from_maven("4.4").jars), whole)
            write_script(mirror / "mvn", "#!/bin/sh\nexit 1\n")
            same(contents_of(distribution.from_maven("4.4").jars), whole)


def test_cache_of_earlier_release():
    """A release without a list of its files is fetched again only if it is damaged, and then gets a list"""
    with mirror_and_cache() as (mirror, cache):
        whole = contents_of(distribution.from_maven("4.4").jars)
        (cache / "kafka-4.4.0.files").unlink()
        (cache / "kafka-4.4.0/kafka-raft-4.4.0.jar").write_bytes(b"PK")
        same(contents_of(distribution.from_maven("4.4").jars), whole)
        (cache / "kafka-4.4.0.files").unlink()
        write_script(mirror / "mvn", "#!/bin/sh\nexit 1\n")
        same(contents_of(distribution.from_maven("4.4").jars), whole)
        (cache / "kafka-4.4.0/kafka-raft-4.4.0.jar").unlink()
        has(str(error_of(distribution.from_maven, "4.4")), "Maven cannot fetch Kafka 4.4.0")


def jdk_that_fails(folder, words):
    write_script(folder / "bin/javac", f"#!/bin/sh\necho '{words}'; exit 1\n")
    write_script(folder / "lib/modules", "")
    return Jdk(folder, "17")


def test_full_cache():
    """A full cache is named, and neither Maven nor the JDK is blamed"""
    with mirror_and_cache() as (mirror, cache):
        full = "No space left on device"
        write_script(mirror / "mvn", f"#!/bin/sh\necho '[ERROR] Failed'; echo '{full}'; exit 1\n")
        has(str(error_of(distribution.from_maven, "4.4")), f"the cache {cache} has no space left")
        has(str(error_of(runtime_for, jdk_that_fails(mirror, full))), f"the cache {cache}/virtual has no space left")
        silent = jdk_that_fails(mirror, "error while writing")
        usage = shutil.disk_usage(cache)
        for free, words in [(0, "has no space left"), (1 << 30, "set JAVA_HOME")]:
            with mock.patch("shutil.disk_usage", return_value=usage._replace(free=free)):
                has(str(error_of(runtime_for, silent)), words)
        same(os.listdir(cache / "virtual"), ["lock"])


def test_colon_in_cache():
    """A cache whose path would split a class path is named"""
    with mirror_and_cache("a:b") as (mirror, cache):
        for error in error_of(distribution.from_maven, "4.4"), error_of(runtime_for, jdk_that_fails(mirror, "")):
            has(str(error), f'the cache {cache} has a ":"', "XDG_CACHE_HOME")
