"""Programs on common frameworks run unchanged and repeatably."""

import os
import shlex
import subprocess
from unittest import mock

import pytest
from application_test import CLUSTER, ONE_SERVER, faults
from framework_builds import built
from on_kafka import PLACE, recorded

from assertions import same
from fencepost_player.machines.virtual.jdk import installed_homes

TOPICS = ["--topic", "orders:2", "--topic", "accepted:2"]
FEED = [*TOPICS, "--feed", "orders", "--records", "100", "--until", "20s"]
CRASH = faults("crash application at 10s")
# Checkstyle cannot read this syntax.
IN_JAVA_25 = """
static final ScopedValue<String> NAME = ScopedValue.newInstance();

void main() throws Exception {
  var later = CompletableFuture.supplyAsync(() -> 7, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
  long before = System.nanoTime();
  if (later.get() != 7 || (System.nanoTime() - before) / 100_000_000 != 10) throw new AssertionError("a wrong delay");
  ScopedValue.where(NAME, "clicks").call(() -> {
    IO.println("counting " + NAME.get());
    Windows.main(new String[0]);
    return null;
  });
}
"""


def java(main, *arguments, profile="libraries"):
    target = built(profile)
    return shlex.join(["java", "-cp", f"{target}/classes{os.pathsep}{target}/lib/*", main, *arguments])


def passes_twice(client, *arguments, cluster=ONE_SERVER):
    """Each program, or its check, judges its own result."""
    first, second = (recorded(*cluster, "--seed", "1", "--client", client, *arguments) for _ in range(2))
    same(first["virtual"], second["virtual"])
    same(first, second)


def relays_through_a_crash(client, *arguments):
    passes_twice(client, *FEED, *CRASH, "--check", java("Arrivals"), *arguments)


def test_spring_boot():
    """A jar of Spring Boot with a listener, H2, Tomcat and the actuator"""
    relays_through_a_crash(shlex.join(["java", "-jar", str(built("boot") / "orders.jar")]))


def test_windows():
    """Two instances of Kafka Streams in one process, with RocksDB, survive crashes of the leader and of the process"""
    crashes = faults("crash leader(clicks-0) at 6s for 5s", "crash application at 20s")
    passes_twice(java("Windows"), *crashes, "--until", "25s", cluster=CLUSTER)


def test_streams_instances():
    """Kafka Streams with RocksDB survives a crash of the leader, and of one of two instances"""
    PLACE.write("pairs.txt", "".join(f"order {number}\n" for number in range(50)) * 2)
    feed = [*TOPICS, "--feed", "orders=pairs.txt", "--rate", "2.5/s", "--until", "45s"]
    crashes = faults("crash application-1 at 15s for 10s", "crash leader(orders-0) at 28s for 5s")
    passes_twice(
        java("Pairs"), "--instances", "2", *feed, *crashes, "--check", java("Arrivals", "once"), cluster=CLUSTER
    )


def test_console_launcher():
    """JUnit's console launcher with -jar, and Awaitility"""
    target = built("libraries")
    (launcher,) = target.glob("lib/junit-platform-console-*")
    jars = [jar for name in ("kafka-clients", "slf4j", "awaitility", "hamcrest") for jar in target.glob(f"lib/{name}*")]
    class_path = os.pathsep.join(map(str, [target / "classes", *sorted(jars)]))
    words = ["java", "-jar", str(launcher), "execute", "-cp", class_path, "-c", "DeliveryTest", "--fail-if-no-tests"]
    passes_twice(shlex.join(words), "--until", "10s")


def test_connect():
    """A distributed worker of Kafka Connect takes a connector through REST, and ends through its shutdown hook"""
    passes_twice(java("Worker"), "--until", "10s")


def test_transactions():
    """A loop that consumes, transforms and produces delivers each record once"""
    passes_twice(java("Pipeline"), *FEED, *CRASH, "--check", java("Arrivals", "once"))


def test_vertx():
    """Vert.x with its timers, its HTTP server and its client"""
    relays_through_a_crash(java("Verticles"))


def test_coroutines():
    """Kotlin's coroutines on three dispatchers"""
    relays_through_a_crash(java("CoroutinesKt", profile="kotlin"))


def test_parallel_consumer():
    """Confluent's parallel consumer"""
    relays_through_a_crash(java("Parallel", profile="parallel"))


def test_share_consumer():
    """A member of a share group"""
    relays_through_a_crash(java("Shared"))


def test_two_instances():
    """One instance of a service takes over the partition of the other"""
    crash = faults("crash application-2 at 10s for 15s")
    passes_twice(java("Relay"), "--instances", "2", *FEED, "--until", "30s", *crash, "--check", java("Arrivals"))


def test_current_java():
    """A program in Java 25, with Kafka Streams and RocksDB"""
    homes = [home for home in installed_homes() if (home / "release").is_file()]
    current = [home for home in homes if 'JAVA_VERSION="25' in (home / "release").read_text()]
    if not current:
        pytest.skip("this machine has no JDK 25")
    class_path = f"{built('libraries')}/classes{os.pathsep}{built('libraries')}/lib/*"
    javac = [current[0] / "bin/javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", class_path, "-d", "current"]
    subprocess.run([*javac, PLACE.write("Current.java", IN_JAVA_25)], cwd=PLACE.name, check=True)
    with mock.patch.dict(os.environ, JAVA_HOME=str(current[0])):
        client = shlex.join(["java", "-cp", f"current{os.pathsep}{class_path}", "Current"])
        passes_twice(client, *CRASH, "--until", "15s")
