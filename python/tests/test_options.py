"""The scenario options of the command line are keyword arguments."""

import json

import pytest

import fencepost
from fencepost.program import require

CRASH = "crash b1 at 5s for 12s"


def test_options_give_the_run_of_the_command_line():
    run = fencepost.run(brokers=4, racks=2, acks=1, faults=[CRASH, {"at": "6s", "pause": "b2", "for": "1s"}])
    typed = ["--brokers=4", "--racks=2", "--acks=1", f"--fault={CRASH}", "--fault=pause b2 at 6s for 1s"]
    assert run == json.loads(require("run", *typed, "--format=json").out)
    assert run.fingerprint in run.text()


def test_a_harm_can_be_expected():
    assert fencepost.run(faults=CRASH, rate=10, expect="writes_stopped <= 15s").ok
    run = fencepost.run(faults=CRASH, rate=10, expect={"harm": "writes_stopped", "at_most": "2s"})
    assert run.verdict == "not met"
    assert run.record()["writes_stopped_us"] > 2_000_000
    assert "crash of b1" in run.why()
    assert run.fingerprint in run.page()


def test_a_spread_is_exact_only_if_its_runs_are():
    fault = "crash b1 at 10s"
    printed = json.loads(require("run", f"--fault={fault}", "--until=19s", "--seeds=1:6", "--format=json").out)
    runs = fencepost.runs(seeds="1:6", faults=fault, until="19s")
    assert {run.harm_kinds["writes_stopped_us"] for run in runs} == {"exact", "lower_bound"}
    assert runs.harms == printed["scenarios"][0]["harms"]


def test_many_seeds_have_the_spread_that_the_program_prints():
    printed = json.loads(require("run", f"--fault={CRASH}", "--seeds=1:4", "--format=json").out)
    assert fencepost.runs(seeds="1:4", faults=CRASH).harms == printed["scenarios"][0]["harms"]


def test_an_unknown_option_is_refused():
    with pytest.raises(TypeError, match="fault"):
        fencepost.run(fault=CRASH)


def test_a_fault_without_a_time_gives_the_worst_moment():
    options = {"faults": "cut b2 from b1 for 60s", "rate": 2, "combined": False, "expect": "writes_stopped <= 41s"}
    worst, every = fencepost.run(**options), fencepost.runs(seeds="1:20", **options)
    assert not worst.ok
    assert any(every)
    assert worst.seed == every.harms["writes_stopped_us"]["worst_seed"]
    assert "3 controllers" in worst.text()
    assert "3 controllers" not in fencepost.run(combined=True, rate=1).text()
