"""A search strikes at places in Kafka's code."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

from on_kafka import printed

from assertions import same
from fencepost_player.search.rare_places import draws_places
from kafka_search_test import PLACE, find
from place import ROOT


def searched(folder, *options):
    """Plays the first play of that search that has places. Returns its script and its result."""
    scripts = find(["none"], "--runs", "12", "--until", "90s", *options).scripts
    script = min((each for each in scripts if draws_places(each["scenario"]["seed"])), key=json.dumps)
    folder.mkdir()
    (folder / "script.json").write_text(json.dumps(script))
    command = ["-m", "fencepost_player", "play", "--virtual", "--inspect", "--seed", str(script["scenario"]["seed"])]
    subprocess.run(
        [sys.executable, *command, folder], env={**os.environ, "PYTHONPATH": f"{ROOT}/kafka/player"}, check=True
    )
    return script, json.loads((folder / "searched.json").read_text())


def lines_of(log):
    """A method that was running when its class got probes has lost its line numbers."""
    return re.sub(
        r"fencepost-\w{8}\b|\((?:Unknown Source|\w+\.\w+:\d+)\)", "", log.read_text(errors="replace")
    ).splitlines()


def check_repetition(name, *options):
    folder = Path(PLACE.path(name))
    script, result = searched(folder, *options)
    at_places = [each for each in result["faults"] if "when" in each]
    assert len(at_places) >= 3, result
    assert len({json.dumps(each["when"]) for each in at_places}) >= 3, at_places
    faults = [*script["scenario"]["faults"], *result["faults"]]
    scenario = script["scenario"] | {"faults": faults, "until": f"{result['until_ms']}ms"}
    scenario["on_kafka"] = scenario.get("on_kafka", {}) | {"check_each_recovery": True}
    scenario["cluster"]["topics"] |= result["topics"]
    (folder / "saved.json").write_text(json.dumps(scenario))
    _, output = printed("run", str(folder / "saved.json"), "--out", str(folder / "again"))
    assert "never reached" not in output, output
    for server in script["servers"]:
        first = lines_of(folder / "logs" / f"{server['name']}.log")
        (again,) = folder.glob(f"again/*/logs/{server['name']}.log")
        same(next(((a, b) for a, b in zip(first, lines_of(again), strict=False) if a != b), None), None)
        assert 100 < len(first) <= len(lines_of(again))


def test_kraft():
    """The saved scenario of a play with drawn places repeats each line that its servers have logged"""
    check_repetition("kraft", "--kafka-version", "4.4")


def test_zookeeper():
    """That holds for Scala's classes in ZooKeeper mode too"""
    check_repetition("zookeeper", "--kafka-version", "3.9", "--mode", "zookeeper")
