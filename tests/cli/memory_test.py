"""Memory and output follow what is shown."""

import functools
import json
import os
from typing import Any

import pytest

from assertions import has, same
from place import Place

PLACE = Place()
BOOKKEEPING = {"metadata_appended", "metadata_high_watermark"}
CRASH = ("--fault", "crash b2 at 2s for 12s")


def printed(*options: str) -> dict[str, Any]:
    output: dict[str, Any] = json.loads(PLACE.run("run", "--rate", "2/s", *options, "--format", "json").out)
    return output


def bookkeeping_in(run: dict[str, Any]) -> set[str]:
    return {fact["fact"] for fact in run["facts"]} & BOOKKEEPING


def test_bookkeeping() -> None:
    """JSON lists the metadata log's bookkeeping only with -v, and nothing else differs"""
    short, full = printed(*CRASH), printed(*CRASH, "-v")
    same(bookkeeping_in(full), BOOKKEEPING)
    same(short, {**full, "facts": [fact for fact in full["facts"] if fact["fact"] not in BOOKKEEPING]})
    for options, listed in (((), set()), (("-v",), BOOKKEEPING)):
        same([bookkeeping_in(run) for run in printed(*CRASH, "--seeds", "1:2", *options)["runs"]], [listed] * 2)


def test_named_bookkeeping() -> None:
    """JSON lists the bookkeeping that an expectation or a trigger names"""
    for name in BOOKKEEPING:
        for member in ({"expect": [{"fact": name}]}, {"faults": [{"when": {"fact": name}, "crash": "b1"}]}):
            scenario = {"cluster": {"mode": "kraft", "topics": {"t": 1}}, "until": "5s", **member}
            result = PLACE.run("run", PLACE.write("named.json", json.dumps(scenario)), "--format", "json")
            same((member, bookkeeping_in(json.loads(result.out))), (member, {name}))


def test_worst() -> None:
    """--worst prints the run that "worst_run" names, whether that is a moment, a seed or a race"""
    race = ("--fault", "crash b2 for 20s", "--acks", "1")
    for options in (("--fault", "crash b2 for 20s"), (*CRASH, "--seeds", "1:3"), (*CRASH, "--seeds", "2:2"), race):
        every = printed(*options)
        same(printed(*options, "--worst"), {"version": 1, **every["runs"][every["scenarios"][0]["worst_run"]]})
    assert "race" in printed(*race, "--worst")
    same(printed(*CRASH, "--worst"), printed(*CRASH))
    refused = PLACE.run("run", *CRASH, "--worst")
    same(refused.returncode, 64)
    has(refused.err, "--worst needs --format json")


@functools.cache
def peak_megabytes(*words: str) -> float:
    status, kilobytes = PLACE.measure(*words, "--partitions", "100", "--rate", "1500/s", "--until", "40s", *CRASH)
    same((words, status), (words, 0))
    return kilobytes / 1024


def extra_megabytes(command: str, *options: str) -> float:
    """Returns how much more memory the command needs than `test`, for a busy cluster with 100 partitions."""
    extra = peak_megabytes(command, *options) - peak_megabytes("test", "--seed", "1")
    # The sanitizer holds freed memory back.
    return 0 if "ASAN_OPTIONS" in os.environ else extra


@pytest.mark.long
def test_memory_of_report() -> None:
    """A report does not keep the routine facts of the partitions that it does not show"""
    extra = extra_megabytes("report", "-o", "page.html")
    assert extra < 70, extra


@pytest.mark.long
def test_memory_of_step() -> None:
    """A walk keeps neither the events nor the routine facts that it does not show"""
    extra = extra_megabytes("step", "--script", PLACE.write("steps.txt", "goto 30s\nprev\naround\nlook\n"))
    assert extra < 45, extra


def test_harmed_partition_of_report() -> None:
    """A large report shows the records of a partition that it chooses only for its loss"""
    scenario = {
        "cluster": {"brokers": 9, "topics": {"t": {"partitions": [[1, 2]] * 500}}},
        "clients": [{"producer": "p1", "topic": "t", "partition": 300, "acks": 1, "rate": "20/s"}],
        "faults": [{"at": "2s", "cut": [["b1"], ["b2"]]}, {"at": "3s", "crash": "b1"}],
        "until": "20s",
    }
    page = PLACE.run("report", PLACE.write("harmed.json", json.dumps(scenario)), "-o", "-").out
    data, _ = json.JSONDecoder().raw_decode(page, page.index('{"version":1,"title"'))
    same(data["partitions"][0], "t-300")
    assert data["texts"].index("records_appended") in data["facts"]["what"]


@pytest.mark.parametrize(
    ("name", "limit"),
    [("csv", 10), *(pytest.param(*row, marks=pytest.mark.long) for row in (("shiviz", 70), ("perfetto", 250)))],
)
def test_memory_of_exports(name: str, limit: int) -> None:
    """An export keeps neither its text nor a vector clock for each event, and CSV keeps no event"""
    extra = extra_megabytes("export", "--format", name)
    assert extra < limit, extra
