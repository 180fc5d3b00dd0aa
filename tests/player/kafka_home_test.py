"""--kafka-home finds the jars and the release of a download, a vendor's build and a source tree."""

import contextlib
import os
import struct
import tempfile
from pathlib import Path
from unittest import mock

from parts_test import error_of
from releases_test import write_jar

from assertions import has, same
from fencepost_player.releases.home import from_home, notes_on, streams_jars

BINDING = "slf4j-reload4j-1.7.36.jar"
SERVER = "core/build/libs/kafka_2.13-4.5.0-SNAPSHOT.jar"
GRADLE = "group=org.apache.kafka\nversion=4.5.0-SNAPSHOT\nscalaVersion=2.13.18\n"


def metadata_version(*levels, production=""):
    """A jar's files: a class with these fields, whose initialiser copies `production` to LATEST_PRODUCTION."""
    names = [*levels, "LATEST_PRODUCTION"] if production else levels
    pool, fields = b"\x05" + bytes(8), {}  # a long takes two places
    for number, name in enumerate(names, 1):
        pool += struct.pack(f">BH{len(name)}s", 1, len(name), name.encode())
        pool += struct.pack(">BHHBHH", 12, 3 * number, 0, 9, 0, 3 * number + 1)
        fields[name] = 3 * number + 2
    code = struct.pack(">BHBH", 0xB2, fields[production], 0xB3, fields[names[-1]]) if production else b""
    head = b"\xca\xfe\xba\xbe" + struct.pack(">IH", 52, 3 * len(names) + 3)
    return {"org/apache/kafka/server/common/MetadataVersion.class": head + pool + code}


OF_3_9 = metadata_version("IBP_3_8_IV0", "IBP_3_9_IV0", "IBP_4_0_IV1", production="IBP_3_9_IV0")
OF_4_4 = metadata_version("IBP_4_4_IV2", "IBP_4_5_IV0", production="IBP_4_4_IV2")


@contextlib.contextmanager
def home_with(jars):
    """The jars get increasing times."""
    with tempfile.TemporaryDirectory() as name, mock.patch.dict(os.environ, SCALA_VERSION=""):
        for time, (path, files) in enumerate(jars.items(), 1_000_000_000):
            write_jar(Path(name, path), files)
            os.utime(Path(name, path), (time, time))
        yield Path(name)


def release(server, code, version=""):
    with home_with({server: code, str(Path(server).with_name(BINDING)): {}}) as home:
        return from_home(home, version).release


def test_vendors():
    """A vendor's suffix, folder and own number hide neither the jars nor the release"""
    for server, code, expected in [
        ("libs/kafka_2.12-3.9.0-fix1.jar", OF_3_9, "3.9.0"),
        ("libs/kafka_2.13-3.9.0.redhat-00003.jar", OF_3_9, "3.9.0"),
        ("lib/kafka/libs/kafka_2.13-3.4.0.7.3.1.0-197.jar", metadata_version("IBP_3_3_IV3", "IBP_3_4_IV0"), "3.4.0"),
        ("share/java/kafka/kafka_2.13-7.9.2-ccs.jar", OF_3_9, "3.9.1"),
        ("usr/share/java/kafka/kafka_2.13-6.2.0-ce.jar", {"kafka/api/KAFKA_2_8_IV1$.class": ""}, "2.8.2"),
        ("kafka_2.13-1.5.0.jar", OF_3_9, "3.9.1"),
        ("libs/kafka_2.13-4.5.0-SNAPSHOT.jar", OF_4_4, "4.5.0"),
    ]:
        same((server, release(server, code)), (server, expected))


def test_version():
    """--kafka-version supplies the patch number or the whole release, but never overrules the code"""
    server = "libs/kafka_2.13-7.9.0-ccs.jar"
    same([release(server, OF_3_9, each) for each in ("3.9.0", "4.0")], ["3.9.0", "3.9.1"])
    same(release(server, {}, "3.8"), "3.8.1")
    same(release("libs/kafka_2.13-3.8.0.jar", {}, "3.8"), "3.8.0")
    has(str(error_of(release, server, {})), "name it with --kafka-version")


def test_other_products():
    """The server's jar in the folder of another product is left out, and a changed number gets a note"""
    own = {"share/java/kafka/kafka_2.13-7.9.2-ccs.jar": OF_3_9, f"share/java/kafka/{BINDING}": {}}
    with home_with({"share/java/kafka-rest-lib/kafka_2.13-7.9.2-ccs.jar": {}, **own}) as home:
        kafka = from_home(home)
        same(kafka.jars, [home / path for path in own])
        has(*notes_on(home, kafka), "7.9.2", "Kafka 3.9.1")


def test_wrong_folders():
    """A folder without one usable Kafka is refused with its cause"""
    server, binding = "libs/kafka_2.13-3.9.1.jar", f"libs/{BINDING}"
    raft = "org/apache/kafka/raft/Raft.class"
    for jars, words in [
        ({}, "has no kafka_2.13-VERSION.jar"),
        ({server: {}}, "would write no log"),
        ({server: {}, "libs/kafka_2.12-3.8.0.jar": {}}, "3.8.0 and 3.9.1"),
        ({f"new/{server}": {}, f"old/{server}": {}}, "name one of them"),
        ({server: {raft: "new"}, "libs/kafka-raft.jar": {raft: "old"}, binding: {}}, f"different copies of {raft}"),
    ]:
        with home_with(jars) as home:
            error = error_of(from_home, home)
            same(error.exit_code, 64)
            has(str(error), words)
    has(str(error_of(from_home, Path("a:b"))), 'has a ":" in its path')


CURRENT = {
    SERVER: OF_4_4,
    "fork/build/libs/fork-4.5.0-SNAPSHOT.jar": {"kafka/Fork.class": "new"},
    "storage/api/build/libs/kafka-storage-api-4.5.0-SNAPSHOT.jar": {"kafka/Api.class": "new"},
    "core/build/dependant-libs-2.13.18/jackson-core-2.21.7.jar": {"Json.class": "new"},
    "core/build/dependant-libs-2.13.18/metrics-core-2.2.0.jar": {"com/yammer/Gauge.class": ""},
    "core/build/dependant-libs-2.13.18/metrics-core-4.1.12.jar": {"com/codahale/Gauge.class": ""},
    "core/build/dependant-libs-2.13.18/scala-library-2.13.18.jar": {},
    f"tools/build/dependant-libs-2.13.18/{BINDING}": {},
}
NOT_OF_SERVERS = {
    SERVER.replace(".jar", "-test.jar"): {},
    "core/build/dependant-libs-2.13.18/fork-4.5.0-SNAPSHOT.jar": {"kafka/Fork.class": "old"},
    "connect/runtime/build/libs/connect-runtime-4.5.0-SNAPSHOT.jar": {},
    "jmh-benchmarks/build/libs/kafka-jmh-benchmarks-4.5.0-SNAPSHOT-all.jar": {"kafka/Fork.class": "old"},
}
OF_EARLIER_BUILDS = {
    "core/build/libs/kafka_2.13-4.4.0.jar": {},
    "core/build/libs/kafka_2.12-4.5.0-SNAPSHOT.jar": {},
    "storage/api/build/libs/kafka-storage-api-4.4.0.jar": {"kafka/Api.class": "old"},
    "core/build/dependant-libs-2.13.17/scala-library-2.13.17.jar": {},
    "core/build/dependant-libs-2.13.18/jackson-core-2.19.0.jar": {"Json.class": "old"},
    "streams/build/dependant-libs-2.13.17/rocksdbjni-9.7.3.jar": {},
}


def test_source_tree():
    """A source tree gives only the servers' projects, in a fixed order"""
    with home_with(NOT_OF_SERVERS | CURRENT) as home:
        kafka = from_home(home)
        same((kafka.release, kafka.jars), ("4.5.0", [home / path for path in CURRENT]))


def test_earlier_builds():
    """gradle.properties chooses among the jars of several builds, and its version must have been built"""
    of_streams = {"streams/build/dependant-libs-2.13.18/rocksdbjni-10.1.3.jar": {}}
    with home_with(OF_EARLIER_BUILDS | NOT_OF_SERVERS | CURRENT | of_streams) as home:
        (home / "gradle.properties").write_text(GRADLE)
        same([*from_home(home).jars, *streams_jars(home)], [home / path for path in CURRENT | of_streams])
        with mock.patch.dict(os.environ, SCALA_VERSION="2.13.19"):
            has(str(error_of(from_home, home)), "no build of Kafka 4.5.0-SNAPSHOT with Scala 2.13.19")
        (home / "gradle.properties").write_text(GRADLE.replace("4.5.0", "4.6.0"))
        has(str(error_of(from_home, home)), "no build of Kafka 4.6.0-SNAPSHOT", "./gradlew jar")


def test_changed_source():
    """A source file that is newer than its jar gets a warning, but a test or an older file does not"""
    with home_with(CURRENT) as home:
        main, test = home / "storage/api/src/main/java/Api.java", home / "storage/api/src/test/java/ApiTest.java"
        for source in (main, test):
            source.parent.mkdir(parents=True)
            source.touch()
        has(*notes_on(home, from_home(home)), "Api.java is newer than kafka-storage-api-4.5.0-SNAPSHOT.jar")
        os.utime(main, (1, 1))
        same([*notes_on(home, from_home(home))], [])
