"""Adds stack traces to a saved play, and checks no-programming-error."""

from saved_looks import KRAFT, conditions, judged

from assertions import same
from fencepost_player.inspection.log_watch import logged_facts, logged_programming_errors
from fencepost_player.invariants import looks
from fencepost_player.invariants.harmless_exceptions import HARMLESS

NAME, PLACE = "no-programming-error", "kafka.cluster.Partition.makeLeader"
SENDER = "org.apache.kafka.clients.producer.internals.Sender.run"


def trace(head, *frames):
    return [head, *(f"\tat {frame}(X.java:1)" for frame in frames)]


def entry(level, *rest, message="Failed"):
    return [f"[2026-01-01 00:00:20,000] {level} {message} (kafka.server.KafkaApis)", *rest]


def code(*edits):
    breach = judged(KRAFT, *edits).breaches.get(NAME)
    return breach and breach.code


def of_b2(*lines):
    return list(logged_facts("b2", list(lines)))


NULL = trace("java.lang.NullPointerException", "java.base/java.util.Objects.requireNonNull", PLACE)


def test_kinds():
    """A programming error counts at any level, as a cause, uncaught, and without its stack trace"""
    same(judged(KRAFT).states[NAME], "held")
    wrapper = trace("java.lang.RuntimeException: java.lang.NullPointerException", "kafka.Kafka.main")
    for lines in (
        entry("DEBUG", *NULL),
        entry("WARN", *wrapper, f"Caused by: {NULL[0]}", *NULL[1:]),
        [f'Exception in thread "main" {NULL[0]}', *NULL[1:]],
    ):
        same(code(of_b2(*lines)), f"NullPointerException {PLACE}")
    same(code(of_b2(*entry("INFO", message="Got scala.MatchError: 3"))), "MatchError kafka.server.KafkaApis")
    same(code(of_b2(*entry("ERROR", *trace("java.io.IOException: Connection reset", PLACE)))), None)


def test_harmless():
    """A harmless exception needs both its class and its first frame"""
    for exception, frame in HARMLESS:
        same(code(of_b2(*entry("ERROR", *trace(f"java.lang.{exception}", frame, PLACE)))), None)
        assert code(of_b2(*entry("ERROR", *trace(f"java.lang.{exception}", PLACE, frame))))
        assert code(of_b2(*entry("ERROR", *trace("java.lang.ClassCastException", frame))))


def test_excused_process():
    """A process that gives up with an excuse may log such an exception, but its successor may not"""
    null, fails = of_b2(*entry("ERROR", *NULL)), conditions(failed_disks=["b2"])
    gives_up = [fails, of_b2(*entry("FATAL")), conditions()]
    same([code(fails, null), code(*gives_up, null)], [None, None])
    for edits in ([conditions(failed_disks=["b1"])], [fails, conditions()], [*gives_up, looks.ProcessStarted("b2")]):
        assert code(*edits, null)


def test_application():
    """In the log of a user's program, only the failures of Kafka's own classes count"""
    for exception, frames, counts in (
        ("IllegalStateException", [SENDER, "java.base/java.lang.Thread.run"], True),
        ("NullPointerException", [SENDER, "Shop.main"], True),
        ("IllegalStateException", [SENDER, "Shop.main"], False),
        ("NullPointerException", ["Shop.onCompletion", SENDER], False),
    ):
        later = ["12:00 WARN Retrying", *trace("java.io.IOException", "Shop.main")]
        facts = list(logged_programming_errors("application", [*trace(f"java.lang.{exception}", *frames), *later]))
        same(bool(code(facts)), counts)
