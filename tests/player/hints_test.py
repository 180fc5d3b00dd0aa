"""Checks what a breach quotes from its node's log, and the moment to which it points."""

from saved_looks import KRAFT, judged, last, log, saved, state

from assertions import same
from fencepost_player.invariants import looks

NOW = saved(KRAFT)[1][-1].t
LOSS = log("b3", removed=[last(KRAFT, looks.LogChanged, log="t-0", node="b1").appended[-1].offset])
RENAME, OLD = "java.nio.file.DirectoryNotEmptyException: t-0", "java.io.IOException: old"
INJECTED, STORAGE = "java.io.IOException: Input/output error", "org.apache.kafka.common.errors.KafkaStorageException: x"


def error(t, exception="", is_fatal=False):
    return looks.ErrorLogged("b3", NOW + t, "Expected partition t-0 to exist", exception, is_fatal)


def quoted(*errors, edit=LOSS, invariant="isr-complete"):
    found = judged(KRAFT, *errors, edit).breaches[invariant].error
    return found and (found.exception or found.message)


def test_last_exception():
    """A breach quotes the last exception, or the one that has begun the last cascade"""
    same(quoted(error(0, OLD), error(10, RENAME)), RENAME)
    same(quoted(error(0, OLD), error(10, RENAME), error(10.8, OLD), error(11.6, OLD)), RENAME)
    same(quoted(error(0, RENAME, is_fatal=True), error(10, OLD)), RENAME)
    same([quoted(error(0, RENAME), each) for each in (looks.ProcessStarted("b3"), looks.RecoveryEnded([]))], [None] * 2)


def test_explained_errors():
    """An injected error, an error code of the protocol and a mere message explain only a process that gives up"""
    for exception in (INJECTED, STORAGE, ""):
        same([quoted(error(10, exception)), quoted(error(0, RENAME), error(10, exception))], [None, RENAME])
        found = quoted(error(0, OLD), error(10, exception), edit=looks.Exited("b3", 1), invariant="nothing-impossible")
        same(found, exception or error(0).message)
    same(quoted(error(0, f"{STORAGE}, caused by {RENAME}")), f"{STORAGE}, caused by {RENAME}")


def test_echo_of_injected_error():
    """An exception at the instant of an injected error is its consequence, and does not begin a cascade"""
    same(quoted(error(10, INJECTED), error(10.001, OLD), error(10.5, RENAME)), RENAME)
    same(quoted(error(10, INJECTED), error(10.1, OLD), error(10.5, RENAME)), OLD)


def test_onset():
    """An overdue duty points to the last change of its partition or the last fault of its node, not to its deadline"""

    def since(*edits):
        return round(judged(KRAFT, 10, state(isr=[1, 2]), *edits, 120).breaches["isr-recovers"].since - NOW)

    same(
        [since(), since(5, looks.FaultStruck("pause", ["b3"])), since(5, looks.FaultStruck("pause", ["b2"]))],
        [10, 15, 10],
    )
