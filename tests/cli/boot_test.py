"""The cluster is ready at second 0, or the run says why not."""

import json
import re
from typing import Any

import pytest

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
SLOW_ELECTION = "--set controller.quorum.election.timeout.ms=10000"
WORKS = "--expect 'writes_stopped == 0s' --expect 'under_replicated == 0s' --expect 'leader(t-1) == b2 at 0s'"


def scenario(cluster: dict[str, Any], **more: Any) -> str:
    layout = {"mode": "kraft", "topics": {"t": {"partitions": [[1, 2, 3], [2, 3, 1]]}}}
    clients = [{"producer": "p", "rate": "2/s"}]
    PLACE.write("boot.json", json.dumps({"cluster": layout | cluster, "clients": clients, "until": "5s", **more}))
    return "boot.json"


def test_long_timeouts() -> None:
    """No timeout or backoff leaves the boot unfinished, with any seed"""
    for options in (
        "--set controller.quorum.election.timeout.ms=6000",
        "--set controller.quorum.election.timeout.ms=45000 --kafka-version 4.4",
        "--set controller.quorum.election.timeout.ms=45000 --combined",
        "--set controller.quorum.append.linger.ms=3000",
        "--set replica.fetch.backoff.ms=20000",
        "--set replica.fetch.backoff.ms=20000 --mode zookeeper",
    ):
        ask(PLACE, f"test --rate 2/s --until 5s --seeds 1:6 {options} {WORKS}")


def test_slow_clusters() -> None:
    """A cluster is ready although it is large, far apart or started at once"""
    far = {"racks": {"a": [1, 2, "c1"], "b": [3, "c2", "c3"]}, "latency": [{"between": ["a", "b"], "takes": "300ms"}]}
    slow = {"controller.quorum.election.timeout.ms": 10_000}
    for cluster in (far, {"mode": "zookeeper", "other_partitions": 200_000}, {"boot": "together", "config": slow}):
        ask(PLACE, f"test {scenario(cluster)} --seeds 1:4 --expect 'isr(t-1) == b1,b2,b3 at 0s'")


def test_roles() -> None:
    """c1 wins a slow first election, and a window from the run's beginning still covers that election"""
    expect = [{"fact": "believes_controller", "node": "c1", "between": ["-15s", "0s"], "times": 1}]
    ask(PLACE, f"test {scenario({}, expect=expect)} --seeds 1:6 --set controller.quorum.election.timeout.ms=30000")


def test_only_as_needed() -> None:
    """The boot is longer only with the seeds that need it, and a setting that is taken back leaves no trace"""
    line = "run --rate 2/s --until 5s"
    runs = ask_json(PLACE, f"{line} --seeds 1:20 --set controller.quorum.election.timeout.ms=6000")["runs"]
    same({run["simulated_us"] == 20_000_000 for run in runs}, {True, False})
    undone = ask_json(PLACE, f"{line} {SLOW_ELECTION} --set controller.quorum.election.timeout.ms=1000")
    same(undone["fingerprint"], ask_json(PLACE, line)["fingerprint"])


def test_saved_plan() -> None:
    """A saved scenario repeats the longer boot of its command line"""
    options = f"--rate 2/s --until 20s --fault 'crash b1 at 5s' {SLOW_ELECTION}"
    ask(PLACE, f"new saved {options}")
    for seed in (1, 7):
        typed = ask_json(PLACE, f"run {options} --seed {seed}")
        assert typed["simulated_us"] > 35_000_000
        same(ask_json(PLACE, f"run saved.json --seed {seed}")["fingerprint"], typed["fingerprint"])


def test_never_ready() -> None:
    """A cluster that cannot become ready is undecided, and the named settings let it boot"""
    for options in ("--racks 3 --latency 2s", "--combined --set controller.quorum.election.timeout.ms=90000"):
        line = f"run --rate 2/s --until 1s {options}"
        result = ask_json(PLACE, line)
        assert result["exit"] != 0
        (note,) = (note for note in result["notes"] if "cannot become ready" in note)
        has(note, "exits before it has registered")
        cure = " ".join("--set " + setting for setting in re.findall(r"\S+=\d+", note))
        assert "ready" not in ask(PLACE, f"{line} {cure}")


def test_deliberate_absences() -> None:
    """Servers that are down, a late topic and a fault of the boot are no failure of the boot"""
    ask(PLACE, f"test {scenario({'down': ['c1', 'b1']})} {SLOW_ELECTION} --expect 'writes_stopped == 0s'")
    ask(PLACE, f"test {scenario({}, faults=[{'at': '2s', 'create_topic': 't'}])} {SLOW_ELECTION}")
    ask(PLACE, f"test {scenario({}, faults=[{'at': '-5s', 'crash': 'b1'}])}")


@pytest.mark.long
def test_audit() -> None:
    """A slow election hides no finding of the audit"""
    PLACE.write(
        "server.properties",
        "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@a:9093,2@b:9093,3@c:9093\n"
        "controller.quorum.election.timeout.ms=10000\n",
    )
    text = ask(PLACE, "audit --from server.properties --kafka-version 3.9 --pairs 1 --tolerate 1", 10)
    has(text, "DATA LOSS")
    assert "Out of service now" not in text
