#!/usr/bin/env python3
"""Measures which lines of Kafka's servers a command runs: `line_coverage.py RELEASE FOLDER COMMAND...`.

    tests/jvm/line_coverage.py 4.4 build/lines ./fencepost find --on-kafka --kafka-version 4.4 --all --runs 30

The command gets `--kafka-home FOLDER`, which has that release with a probe on each line. Each call adds to the hits in
the folder. The gaps suggest the next workload. No search reads them: a few plays per minute are too few to steer by.
"""

import os
import re
import subprocess
import sys
from collections import Counter
from functools import cache
from pathlib import Path
from zipfile import ZipFile

from kafka_edits import HERE, java_with_asm

from fencepost_player.releases.distribution import from_maven

# The first match of "CLASS.METHOD" wins. An empty name leaves the lines out.
SUBSYSTEMS = [
    ("", r"kafka/(docker|tools|server/builders)/|image/node/|/metrics/|Metrics\b|Config(s|\$)?\.|/util/json/"),
    (
        "security, quotas",
        r"(?i)authoriz|Acl[A-Zs]|scram|delegationtoken|quota|throttl|telemetry|ClientMetrics|AuthHelper",
    ),
    (
        "share groups",
        r"coordinator/share/|share/persister/|server/share/|KafkaApis\..*Share|modern/share/"
        r"|coordinator/group/.*(/share/|[sS]hareGroup|SimpleAssignor|Simple\w+Builder)",
    ),
    ("groups: streams", r"(?i)coordinator/group/.*streams|KafkaApis\..*Streams"),
    ("groups: classic", r"(?i)coordinator/group/.*classic"),
    (
        "groups: consumer",
        r"(?i)coordinator/group/(modern|assignor)/|coordinator/group/.*(consumerGroup|regex|regular)",
    ),
    ("groups: offsets, common", r"coordinator/(group|common)/"),
    ("transactions", r"coordinator/transaction/|server/transaction/|KafkaApis\..*(Txn|InitProducer|Transaction)"),
    ("tiered storage", r"log/remote/|TierStateMachine|Remote[A-Z]"),
    ("cleaner", r"internals/log/(LogCleaner|Cleaner|CleanedT|SkimpyOffsetMap|LogToClean|LogCleaning|PreClean)"),
    (
        "retention, DeleteRecords",
        r"(?i)DeleteRecords|UnifiedLog.*(retention|deleteOldSeg|deletableSeg|StartOffsetBreach)",
    ),
    (
        "log directories",
        r"ReplicaAlterLogDirs|LocalLeaderEndPoint|AssignmentsManager|LogDirFailure|Future(Log|Replica|Local)"
        r"|[aA]lterReplicaLogDirs|[dD]escribeLogDirs|AbandonedFuture|DirectoriesOffline|[cC]ordon",
    ),
    ("log storage", r"kafka/storage/"),
    ("raft", r"kafka/(raft|snapshot)/"),
    ("controller, metadata", r"kafka/(controller|image|metadata|timeline|queue)/|kafka/server/(metadata/|Controller)"),
    (
        "replication",
        r"kafka/cluster/|server/(partition|purgatory|replica)/"
        r"|server/\w*(Replica|Fetch|Delayed|LeaderEndPoint|AlterPartition|BrokerLifecycle)",
    ),
    ("requests, network, other", r""),
]
MISSED_FILES = 25


@cache
def subsystem_of(method: str) -> str:
    return next(name for name, pattern in SUBSYSTEMS if re.search(pattern, method))


def add_probes(release: str, home: Path) -> None:
    java, sources = java_with_asm(release), HERE / "bytecode"
    subprocess.run([*java, sources / "AddProbes.java", from_maven(release).jars[0].parent, home], check=True)
    subprocess.run([f"{java[0]}c", "-d", home, sources / "LineProbe.java"], check=True)
    with ZipFile(home / "libs/line-probe.jar", "w") as jar:
        jar.write(home / "LineProbe.class", "LineProbe.class")


def print_table(probes: list[str], hits: bytes) -> None:
    lines, run, missed = Counter[str](), Counter[str](), Counter[tuple[str, str]]()
    for probe, hit in zip(probes, hits, strict=False):
        method, source = probe.split("\t")
        if subsystem := subsystem_of(method):
            lines.update([subsystem, "all"])
            run.update([subsystem, "all"] * hit)
            missed[subsystem, source] += not hit
    print("| subsystem | lines | run |\n|---|---:|---:|")
    for name in filter(lines.__contains__, [*(name for name, _ in reversed(SUBSYSTEMS)), "all"]):
        print(f"| {name} | {lines[name]:,} | {100 * run[name] / lines[name]:.0f} % |")
    for (subsystem, source), count in missed.most_common(MISSED_FILES):
        print(f"{count:5} lines never ran in {source} ({subsystem})")


def main(release: str, folder: str, *command: str) -> None:
    home = Path(folder).absolute()
    if not (home / "libs/line-probe.jar").exists():
        add_probes(release, home)
    if command:
        variables = {**os.environ, "FENCEPOST_LINE_HITS": str(home / "hits")}
        subprocess.run([*command, "--kafka-home", home], env=variables, check=False)
    print_table((home / "probes.tsv").read_text().splitlines(), (home / "hits").read_bytes())


if __name__ == "__main__":
    main(*sys.argv[1:])
