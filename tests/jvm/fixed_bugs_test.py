"""Plays scenarios/kafka/fixed on the buggy and the fixed releases."""

import json
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from on_kafka import broken_in, results

from assertions import same

FIXED = Path(__file__).resolve().parents[2] / "scenarios/kafka/fixed"
CAUGHT_BY = {
    "13563": "commits-progress",
    "13636": "commit-not-forgotten",
    "13773": "log-start-has-cause",
    "13794": "no-programming-error",
    "13972": "only-assigned-replicas",
    "14417": "clients-survive",
    "14946": "no-fatal-fault",
    "15312": "controller-knows-cluster",
    "16082": "offline-directory-has-cause",
    "16234": "acked-record-not-lost",
    "16297": "partition-led",
    "16541": "nothing-impossible",
    "16583": "fencing-follows-life",
    "16814": "nothing-impossible",
    "17076": "isr-complete",
    "19221": "log-start-has-cause",
    "19233": "group-settles",
    "19383": "snapshots-match-log",
    "20247": "registrations-current",
}


def both_sides(file):
    scenario = json.loads(file.read_text())
    assert scenario.get("expect") in (None, ["records_lost >= 0"])  # only an invariant may catch the bug
    releases = re.search(r"Kafka (\S+) has the bug, and Kafka (\S+) has the fix\.$", scenario["story"]).groups()
    buggy, fixed = (results(str(file), "--kafka-version", release)[0] for release in releases)
    ticket = re.search(r"\(KAFKA-(\d+)\)$", scenario["title"])[1]
    return ticket, (CAUGHT_BY[ticket] in broken_in(buggy), fixed["exit"])


def test_fixed_bugs():
    """Each fixed bug breaks an invariant on its buggy release, and passes on its fixed release"""
    with ThreadPoolExecutor(2) as pool:
        same(dict(pool.map(both_sides, sorted(FIXED.glob("*.json")))), dict.fromkeys(CAUGHT_BY, (True, 0)))
