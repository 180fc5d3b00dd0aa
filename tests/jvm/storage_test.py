"""The checks of compaction and of an operator's requests, on Kafka's code."""

from pathlib import Path

from on_kafka import results, with_defect

from assertions import has, same

TRANSACTIONS = Path(__file__).resolve().with_name("scenarios") / "storage/compacted-transactions.json"


def breach(defect, invariant):
    """Returns all that the result says about the invariant, which the defect must break."""
    result = with_defect(defect)
    rows = [row for row in result["invariants"] if row["name"] == invariant and not row["held"]]
    assert rows, [row for row in result["invariants"] if not row["held"]]
    return str(rows)


def test_legal_cleaning():
    """Released Kafka passes, although a replica lags beyond delete.retention.ms"""
    same(results(str(TRANSACTIONS))[0]["exit"], 0)


def test_aborted_value():
    """A cleaner that takes an aborted record for the last value of its key breaks compaction-keeps-latest"""
    has(breach("keeps-aborted-value", "compaction-keeps-latest"), "the last committed value of its key")


def test_returning_value():
    """A cleaner that keeps old values, and still drops their tombstones, breaks deleted-keys-stay-deleted"""
    has(breach("keeps-old-values", "deleted-keys-stay-deleted"), "that tombstone hides the value")


def test_early_tombstone():
    """A cleaner that does not wait for delete.retention.ms breaks deleted-keys-stay-deleted"""
    has(breach("drops-tombstones-early", "deleted-keys-stay-deleted"), "delete.retention.ms is 12000")


def test_hasty_deletion():
    """A leader that confirms a deletion before its followers know of it breaks requests-take-effect"""
    has(breach("confirms-deletion-early", "requests-take-effect"), "the deletion of the records before offset 30")


def test_undeleted_topic():
    """A controller that confirms the deletion of a topic without a record breaks requests-take-effect"""
    has(breach("deletes-no-topic", "requests-take-effect"), "the topic t was never deleted")
