"""Plays each scenario of scenarios/kafka on its own release."""

from pathlib import Path

from on_kafka import results

from assertions import same

SUITE = sorted((Path(__file__).resolve().parents[2] / "scenarios/kafka").glob("*.json"))


def test_no_false_alarm():
    """Released Kafka passes the scenarios"""
    files = [str(file) for file in SUITE if not file.name.startswith("bug-")]
    same([row["repeat"] for row in results(*files) if row["exit"] != 0], [])


def test_documented_bugs():
    """Each documented bug still breaks an invariant"""
    files = [str(file) for file in SUITE if file.name.startswith("bug-")]
    same([row["repeat"] for row in results(*files) if all(each["held"] for each in row["invariants"])], [])
