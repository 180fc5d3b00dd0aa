"""Defects in Kafka's bytecode break the promises to transactional clients.

The suite plays the same scenarios without a defect."""

from on_kafka import broken_by

from assertions import has, same


def test_aborted_read():
    """A consumer that ignores the list of aborted transactions returns their records"""
    found = broken_by("reads-aborted")
    has(found, "only-committed-transactions-read")


def test_open_read():
    """A broker without a last stable offset serves the records of an open transaction"""
    found = broken_by("serves-open")
    has(found, "only-committed-transactions-read")


def test_abort_commits():
    """A coordinator that takes each abort for a commit agrees with its markers, but not with the client"""
    found = broken_by("abort-commits")
    has(found, "transactions-atomic")
    same("markers-match-decision" in found, False)


def test_offsets_left_out():
    """A producer that leaves the offsets out of its transaction makes the copier repeat its inputs"""
    found = broken_by("offsets-left-out")
    has(found, "copied-once")
