"""A setting in every server's file means what it means with --set.

FENCEPOST_SEEDS scales the number of drawn settings. From 400 on, every key is tried in every layout and form.
"""

import functools
import itertools
import json
import random
import re
from typing import Any

from assertions import same
from place import Place, fewer, source
from server_files import LAYOUTS, SAFE, servers, write_compose, write_properties

PLACE = Place()
WRITERS = (write_properties, write_compose)
LIMITS = ("records_lost == 0", "writes_stopped <= 10m", "reads_stopped <= 10m", "records_skipped == 0")
QUESTION = ["--rate", "1/s", "--consumers", "2", "--fault", "crash b1 at 2s for 25s", "--until", "70s"]
QUESTION += [word for limit in LIMITS for word in ("--expect", limit)]
# These keys say which node and which cluster a file describes.
IDENTITY = {"broker.id", "broker.rack", "node.id", "process.roles", "zookeeper.connect"}
IDENTITY |= {"controller.quorum.voters", "controller.quorum.bootstrap.servers"}
WORDS = {
    "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
    "inter.broker.protocol.version": "3.4",
    "metadata.version": "3.6",
    "auto.create.topics.enable": "true",
    "log.cleanup.policy": "compact",
}
UNUSED = ("has no effect", "is not simulated", "is ignored", "ignores")


@functools.cache
def modelled_defaults() -> dict[str, str]:
    rows = json.loads(PLACE.run("describe", "settings", "--format", "json").out)["settings"]
    of_servers = [row for row in rows if row["what"].startswith(("broker", "KRaft", "ZooKeeper"))]
    return {row["name"]: row["what"].partition("default ")[2] for row in of_servers if row["name"] not in IDENTITY}


UNMODELLED = [
    key for key in re.findall(r'"([\w.]+)"', source("scenarios", "plan", "broker_keys.inc")) if key not in IDENTITY
]


def other_value(key: str, draw: random.Random) -> str:
    default = SAFE.get(key) or modelled_defaults().get(key, "")
    if key in WORDS:
        return WORDS[key]
    if default in ("true", "false") or key.endswith(".enable"):
        return "false" if default == "true" else "true"
    if key.endswith(".version") and key in modelled_defaults():
        return "1"
    if default.isdigit() and int(default) < 2**31:
        return str(draw.choice([int(default) // 2 or 3, int(default) + (int(default) // 2 or 1)]))
    return "5000" if key in modelled_defaults() else draw.choice(["1", "2"])


def answer(folder: str, version: str, *more: str) -> tuple[Any, str]:
    """Returns the run with the state of each limit, or None after a refusal, and all the words of the output."""
    ended = PLACE.run("run", "--from", folder, "--kafka-version", version, *QUESTION, *more, "--format", "json")
    if ended.returncode in (64, 65):
        return None, ended.err
    result = json.loads(ended.out)
    states = [(row["met"], row["decided"]) for row in result["expectations"]]
    return (result["fingerprint"], states), ended.err + "\n".join(result["not_understood"])


def problem_with(key: str, layout: str, write: Any) -> str:
    draw = random.Random(f"{key} {layout} {write.__name__}")
    value, version = other_value(key, draw), "3.9" if layout == "zookeeper" else draw.choice(["3.9", "4.1"])
    by_option, _ = answer(write(PLACE, servers(layout)), version, "--set", f"{key}={value}")
    by_files, words = answer(write(PLACE, servers(layout, {**SAFE, key: value})), version)
    if by_files == by_option:
        return ""
    is_named = any(key in line and any(mark in line for mark in UNUSED) for line in words.splitlines())
    is_named = is_named or "the options are used" in words  # a feature level that --kafka-version lacks
    # A limit that the option leaves open or breaks must not hold only because the setting is in a file.
    hides = by_files and by_option and any(a[0] and not b[0] for a, b in zip(by_files[1], by_option[1], strict=False))
    return (
        "" if is_named and not hides else f"{key}={value} {layout} {version} {write.__name__}: {by_files} {by_option}"
    )


def check_drawn(keys: list[str]) -> None:
    cases = list(itertools.product(keys, LAYOUTS, WRITERS))
    drawn = cases if fewer(20) >= 400 else random.Random(1).sample(cases, min(fewer(20), len(cases)))
    same([problem for case in drawn if (problem := problem_with(*case))], [])


def test_modelled_settings() -> None:
    """A drawn setting of the model gives the same run from the files as from the option, or is named as unused"""
    check_drawn(list(modelled_defaults()))


def test_unmodelled_settings() -> None:
    """A drawn setting that the model lacks leaves the same limits open from the files as from the option"""
    check_drawn(UNMODELLED)


def test_deciding_settings() -> None:
    """An unused setting leaves a limit undecided if its value could decide that limit, and only then"""
    for number, (key, harmful, harmless, limit) in enumerate(
        [
            ("log.retention.ms", "5000", "604800000", "records_skipped == 0"),
            ("log.cleanup.policy", "compact", "delete", "records_skipped == 0"),
            ("max.connections.per.ip", "1", "1000", "writes_stopped <= 10m"),
            ("max.connection.creation.rate", "1", "1000", "writes_stopped <= 10m"),
            ("socket.request.max.bytes", "50", "104857600", "writes_stopped <= 10m"),
            ("fetch.max.bytes", "1024", "57671680", "reads_stopped <= 10m"),
            ("group.max.size", "1", "2", "reads_stopped <= 10m"),
            ("server.max.startup.time.ms", "1000", "3600000", "writes_stopped <= 10m"),
            ("log.message.format.version", "0.10.2", "2.8", "records_lost == 0"),
            ("replica.selector.class", "com.example.Mine", WORDS["replica.selector.class"], "reads_stopped <= 10m"),
        ]
    ):
        for value, is_decided in ((harmful, False), (harmless, True)):
            folder = WRITERS[number % 2](PLACE, servers("zookeeper", {**SAFE, key: value}))
            (_, states), _ = answer(folder, "3.9")
            same((key, value, states[LIMITS.index(limit)]), (key, value, (is_decided, is_decided)))
