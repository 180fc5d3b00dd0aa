#!/usr/bin/env python3
"""Compares a @FencepostCluster with the same class on Spring's EmbeddedKafka: `junit_cost.py PROGRAM [ROUNDS]`.

Each run of Maven has ten tests of examples/orders, after two plays that warm the caches. The times are medians of
the whole process tree, less those of a run that skips the tests. Both sides use Spring Boot 3, because with Boot 4 a
Raft thread of three embedded nodes can die at the start, of "Received unexpected invalid request error".
"""

import os
import re
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EMBEDDED = """<dependency>
  <groupId>org.springframework.kafka</groupId><artifactId>spring-kafka-test</artifactId><scope>test</scope>
</dependency></dependencies>"""
# Both have one partition of commits. %d is the number of brokers.
ANNOTATIONS = {
    "Fencepost": "@fencepost.junit.FencepostCluster(brokers = %d)",
    "EmbeddedKafka": "@org.springframework.kafka.test.context.EmbeddedKafka("
    'count = %d, kraft = true, brokerProperties = "offsets.topic.num.partitions=1")',
}


def maven(project: Path, *arguments: str) -> tuple[float, float]:
    """Returns the seconds of CPU time and of wall time."""
    before, start = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic()
    environment = {**os.environ, "FENCEPOST_PROGRAM": os.path.abspath(sys.argv[1])}
    environment["MAVEN_OPTS"] = "-XX:TieredStopAtLevel=1"  # only for Maven's own JVM, whose time then varies less
    done = subprocess.run(["mvn", "-B", *arguments], cwd=project, env=environment, capture_output=True, check=False)
    if done.returncode != 0:
        sys.exit(done.stdout.decode())
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, time.monotonic() - start


def project_of(name: str, brokers: int, folder: str) -> Path:
    project = Path(shutil.copytree(ROOT / "examples/orders", Path(folder, f"{name}-{brokers}")))
    tests, application = project / "src/test/java/shop", project / "src/main/java/shop/ShopApplication.java"
    shutil.copy(ROOT / "tests/jvm/junit/cost/Steps.java", tests)
    annotation = ANNOTATIONS[name] % brokers
    (tests / "CostTest.java").write_text(f"package shop; {annotation} class CostTest extends Steps {{}}")
    if brokers == 1:
        application.write_text(re.sub(r"replicas\(3\).*\.build", "replicas(1).build", application.read_text()))
    pom = re.sub(r"(starter-parent</artifactId>\s*<version>)[^<]*", r"\g<1>3.5.16", (project / "pom.xml").read_text())
    pom = re.sub(r"boot(</groupId>\s*<artifactId>spring-)boot-starter-kafka", r"kafka\1kafka", pom)
    (project / "pom.xml").write_text(pom.replace("</dependencies>", EMBEDDED) if name == "EmbeddedKafka" else pom)
    maven(project, "test-compile")
    return project


def main() -> None:
    rounds = int(sys.argv[2]) if len(sys.argv) > 2 else 3
    with tempfile.TemporaryDirectory() as folder:
        jar = ROOT / "kafka/junit/fencepost-junit.jar"
        maven(Path(folder), "org.apache.maven.plugins:maven-install-plugin:3.1.4:install-file", f"-Dfile={jar}")
        runs = [(project_of(name, brokers, folder), "-Dtest=CostTest") for brokers in (3, 1) for name in ANNOTATIONS]
        played = runs[0][0]
        for _ in range(2):  # a later play may still build an archive of classes
            maven(played, "surefire:test", runs[0][1])
        runs.append((played, "-DskipTests"))
        samples = [[maven(project, "surefire:test", option) for project, option in runs] for _ in range(rounds)]
    *tests, (own_cpu, own_wall) = (
        [statistics.median(part) for part in zip(*run, strict=False)] for run in zip(*samples, strict=False)
    )
    for (project, _), (cpu, wall) in zip(runs, tests, strict=False):
        print(f"{project.name:24}{cpu - own_cpu:6.1f} s of CPU time{wall - own_wall:7.1f} s of wall time")
    print(f"Maven itself takes {own_cpu:.1f} s of CPU time. The load average is {os.getloadavg()[1]:.1f}.")


if __name__ == "__main__":
    main()
