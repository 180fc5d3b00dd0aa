#!/usr/bin/env python3
"""Plays a third of scenarios/kafka, each on its own release: `suite_share_test.py PROGRAM NUMBER`. Speaks TAP."""

import sys
from pathlib import Path

from on_kafka import results

import tap
from tap import same

SHARES = 3
SUITE = sorted((Path(__file__).resolve().parents[2] / "scenarios/kafka").glob("*.json"))
SHARE = SUITE[int(sys.argv[2]) % SHARES :: SHARES]


def test_no_false_alarm():
    """Released Kafka passes the share's scenarios"""
    files = [str(file) for file in SHARE if not file.name.startswith("bug-")]
    same([row["repeat"] for row in results(*files) if row["exit"] != 0], [])


def test_documented_bugs():
    """Each documented bug of the share still breaks an invariant"""
    files = [str(file) for file in SHARE if file.name.startswith("bug-")]
    same([row["repeat"] for row in results(*files) if all(each["held"] for each in row["invariants"])], [])


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
