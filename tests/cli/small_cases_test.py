"""Cases that are small enough for the sanitizers, from areas that are not."""

import json
from pathlib import Path

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
CRASH = ["--rate", "2/s", "--partitions", "1", "--fault", "crash b1 for 12s"]
CURE = "broker.session.timeout.ms=4500"


def test_sessions():
    """Each released session replays to a verdict"""
    paths = sorted(Path(ROOT).glob("tests/released/*/sessions/*.json"))
    assert len(paths) >= 6
    for path in paths:
        done = PLACE.run("run", path, "--format", "json")
        assert done.returncode in (0, 11, 12), done.err
        same((path.name, json.loads(done.out)["exit"]), (path.name, done.returncode))


def test_experiment():
    """Two variants run at the same moments"""
    done = PLACE.run("compare", *CRASH, "--set-b", CURE)
    assert done.returncode == 0, done.err
    has(done.out, "Better in B: time with stopped writes", "20 moments")


def test_remedies():
    """A shorter session helps against a crash"""
    done = PLACE.run("why", *CRASH)
    assert done.returncode == 0, done.err
    has(done.out.split("What helps")[1], CURE)


def test_audit():
    """A weak topic fails an audit, which also tries more than two failures"""
    done = PLACE.run("audit", "leader-crash", "--pairs", "4", "--repair", "40s")
    assert done.returncode == 10, done.err
    has(done.out, "DATA LOSS after two failures", "min.insync.replicas=2")
