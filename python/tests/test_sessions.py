"""serve(), the fixture fencepost_cluster, and the examples of docs/guide/applications.md, with a real client."""

import re
import shlex
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

import fencepost
from conftest import ROOT

GUIDE = (ROOT / "docs/guide/applications.md").read_text(encoding="utf-8")
PROGRAM, LOSING, VERDICT, CURED, TEST = re.findall(r"^```\w+\n(.*?)^```$", GUIDE, re.M | re.S)
FORGETFUL = """
def test_that_ignores_the_result(fencepost_cluster):
    producer = Producer({"bootstrap.servers": fencepost_cluster.bootstrap_servers, "acks": 1})
    fencepost_cluster.fault("cut leader(t-0) from brokers controllers for 30s")
    producer.produce("t", "doomed", partition=0)
    assert producer.flush(30) == 0
"""


def test_the_example_loses_records_until_it_is_cured(tmp_path_factory):
    def play(command, folder):
        (folder / "orders.py").write_text(PROGRAM, encoding="utf-8")
        return subprocess.run(shlex.split(command), cwd=folder, capture_output=True, text=True, check=False)

    with ThreadPoolExecutor() as pool:
        losing, cured = pool.map(play, [LOSING, CURED], [tmp_path_factory.mktemp("guide") for _ in range(2)])
    assert (losing.returncode, cured.returncode) == (11, 0), losing.stdout + cured.stdout
    assert re.search(re.sub(r"\d{3}", r"\\d+", VERDICT.strip()), losing.stdout)
    assert "300 records on the wire, all acknowledged, none lost" in cured.stdout


def test_the_fixture_passes_the_example_and_reports_an_ignored_loss(pytester):
    pytester.makepyfile(TEST + FORGETFUL)
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(passed=2, errors=1)
    result.stdout.fnmatch_lines(["*teardown of test_that_ignores_the_result*", "LOST  1 record that b1*"])


def test_a_session_survives_wrong_requests(tmp_path):
    with fencepost.serve(brokers=4, topic=["a:1", "b:2:2"], out=tmp_path / "s.json") as cluster:
        assert len(cluster.bootstrap_servers.split(",")) == 4
        with pytest.raises(fencepost.ScenarioError, match="b9"):
            cluster.fault("crash b9")
        with pytest.raises(TimeoutError, match="the value is b1"):
            cluster.wait_for("leader(a-0) = b2", timeout=0.01)
        cluster.fault({"stop": "b1"})
        assert cluster.wait_for("leader(a-0) != b1") == cluster.state("leader(a-0)") == "b2"
    assert cluster.result().verdict == "vacuous"
    assert cluster.result().fingerprint == fencepost.run(tmp_path / "s.json").fingerprint
    with pytest.raises(fencepost.FencepostError, match="has ended"):
        cluster.fault("crash b2")


def test_a_wrong_argument_raises(tmp_path):
    with pytest.raises(fencepost.ScenarioError, match="b9"):
        fencepost.serve(faults=["crash b9 at 1s"], out=tmp_path / "s.json")
