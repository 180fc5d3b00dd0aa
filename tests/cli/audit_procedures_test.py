"""No step of a fix harms the true cluster, whichever files are hidden.

FENCEPOST_CLUSTERS=FIRST:LAST chooses the seeds of the drawn clusters."""

import json
import os
import random
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

import true_cluster
from assertions import has, same
from audited import audit, write_nodes
from place import Place
from true_cluster import KEY

pytestmark = pytest.mark.slow


def drawn_topic(dice, brokers):
    factor = min(brokers, dice.choice([1, 2, 3, 3]))
    partitions = []
    for _ in range(dice.choice([1, 2])):
        replicas = dice.sample(range(1, brokers + 1), factor)
        state = dice.choice(["healthy"] * 9 + ["behind", "offline", "moving"]) if factor > 1 else "healthy"
        isr = replicas if state == "healthy" else replicas[:1]
        target = replicas if state == "moving" else None
        partitions.append({"replicas": replicas, "isr": isr, "offline": state == "offline", "target": target})
    configs = {KEY: dice.choice([None, None, 1, 2, 3]), "unclean.leader.election.enable": dice.choice(["", "", "true"])}
    return {"configs": configs, "partitions": partitions}


def drawn_cluster(dice):
    racks = list(dice.choice(["abc", "aabb", "aabc", "aabbcc", "aaa", ["", "", "", ""], "ab"]))
    dice.shuffle(racks)
    return {
        "version": dice.choice(["2.1", "2.5", "2.8", "3.5", "3.9", "4.0", "4.3"]),
        "racks": racks,
        "static": dice.choice([None, 1, 2, 2]),
        "dynamic": dice.choice([None, None, 1, 2]),
        "topics": {name: drawn_topic(dice, len(racks)) for name in "xy"},
        "throttled": False,
        "rate": dice.choice([None, "10000000"]),
    }


def write_files(place, cluster):
    """Returns the brokers' files, and the options that the files do not settle."""
    is_kraft = not true_cluster.is_before(cluster, [3, 0])
    settings = f"{KEY}={cluster['static']}\n" if cluster["static"] else ""
    write_nodes(place, "nodes", cluster["racks"], settings, (101, 102, 103) if is_kraft else ())
    place.write("topics.txt", true_cluster.description(cluster))
    files = sorted(map(str, Path(place.path("nodes")).iterdir()))
    if value := cluster["dynamic"]:
        line = f"  {KEY}={value} sensitive=false synonyms={{DYNAMIC_DEFAULT_BROKER_CONFIG:{KEY}={value}}}\n"
        files.append(place.write("default.txt", "Default configs for brokers in the cluster are:\n" + line))
    options = ["--kafka-version", cluster["version"], "--mode", "kraft" if is_kraft else "zookeeper"]
    return files, options + (["--set", "eligible.leader.replicas.version=0"] if cluster["version"] >= "4" else [])


def run_scripts(place, cluster, scripts):
    """Returns how each script has ended, and the cluster afterwards."""
    for tool in ["sleep", *(f"kafka-{name}.sh" for name in ("topics", "configs", "reassign-partitions", "features"))]:
        command = shlex.join([sys.executable, "-S", true_cluster.__file__, tool])
        Path(place.path(place.write(f"bin/{tool}", f'#!/bin/sh\nexec {command} "$@"\n'))).chmod(0o755)
    place.write("truth.json", json.dumps(cluster))
    environment = {**os.environ, "PATH": place.path("bin") + os.pathsep + os.environ["PATH"]}
    options = {"cwd": place.name, "env": environment, "capture_output": True, "text": True, "timeout": 120}
    ends = [subprocess.run(["sh", script], **options) for script in scripts]
    return ends, json.loads(place.read("truth.json"))


def survive_restarts(cluster):
    pairs = true_cluster.partitions_of(cluster)
    return {
        i for i, (topic, one) in enumerate(pairs) if len(one["replicas"]) > true_cluster.minimum(cluster, topic, one)
    }


def apply_fixes(place, cluster, dice):
    """Runs the scripts in any order. Returns their number."""
    scripts = sorted(Path(place.path("cluster-audit")).glob("fix-*.txt"))
    dice.shuffle(scripts)
    ends, after = run_scripts(place, cluster, scripts)
    for ended in ends:
        assert ended.returncode == 0, (cluster, ended.args[1].read_text()[-900:], ended.stderr.splitlines()[-1])
    same((after["throttled"], after["rate"]), (False, cluster["rate"]))
    assert survive_restarts(cluster) <= survive_restarts(after), (cluster, after)
    return len(scripts)


def test_changed_cluster():
    """A script stops if the cluster has changed or the reassignment is cancelled, and restores what it has changed"""

    def topics(broker):
        partition = {"replicas": [broker], "isr": [broker], "offline": False, "target": None}
        return {"x": {"configs": {KEY: "2"}, "partitions": [partition]}}

    place = Place()
    cluster = {"version": "3.9", "racks": [""] * 3, "static": 2, "dynamic": None, "rate": "999999", "topics": topics(1)}
    files, options = write_files(place, cluster)
    files.append(place.write("configs.txt", true_cluster.broker_configs(cluster)))
    commands = audit(place, "--from", "topics.txt", *files, *options)["findings"][0]["commands"]
    has(" ".join(commands), "--throttle 999999", f"--entity-name 2 --add-config {true_cluster.RATE}=999999")
    for change, words in [({"topics": topics(2)}, "other replicas"), ({"cancels": True, "rate": "7000"}, "cancelled")]:
        before = {**cluster, "throttled": False, **change}
        (ended,), after = run_scripts(place, before, ["cluster-audit/fix-1.txt"])
        same((ended.returncode, after), (1, before))
        has(ended.stderr, words)


def test_drawn():
    """No step stops writes or lowers a minimum or a spread over racks, and complete inputs get their commands"""
    first, last = map(int, os.environ.get("FENCEPOST_CLUSTERS", "1:1").split(":"))
    applied = [0, 0]
    for seed in range(first, last + 1):
        dice, place = random.Random(seed), Place()
        cluster = drawn_cluster(dice)
        files, options = write_files(place, cluster)
        is_moving = any(one["target"] for _, one in true_cluster.partitions_of(cluster))
        hidden = dice.sample(files, dice.choice([1, 1, len(files)])) if dice.random() < 0.7 else files[-1:]
        for is_partial, kept in enumerate([files, [file for file in files if file not in hidden]]):
            result = audit(place, "--from", "topics.txt", *kept, *options)
            applied[is_partial] += apply_fixes(place, cluster, dice)
            for finding in [] if is_partial or is_moving else result["findings"]:
                withheld = (finding["needs"] and not finding["inherent"]) or "no commands" in (finding["fix"] or "")
                assert not withheld, (seed, cluster, finding["fix"])
    print(f"# {applied[0]} procedures from complete files, and {applied[1]} from the others")
    assert applied[0] > 0
