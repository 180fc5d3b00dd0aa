"""`why --on-kafka`, with a fake player."""

import json

from assertions import has, same
from on_kafka_test import NAME, PLACE, breach, changed, played

TRACE = {
    "subjects": ["t-0", "b2"],
    "wrong_us": 6_000_000,
    "end_us": 7_250_000,
    "has_requests": True,
    "rows": [
        {"at_us": 1_000_000, "who": "b2", "what": "a routine row", "is_shown": False},
        {"at_us": 5_500_000, "who": "b2", "what": "Fetch to b1 \x1b[31m", "is_shown": True},
        {"at_us": 7_000_000, "who": "b1", "what": "a later row", "is_shown": True},
    ],
    "exception": {"who": "b2", "at_us": 5_900_000, "lines": ["it failed", "  at kafka.Log.b(L)"]},
}
LATER = {**breach("acked-record-not-lost")["invariants"][0], "at_ms": 9000}
BOTH = {"invariants": [LATER, *breach("isr-complete")["invariants"]]}


def why(*arguments, trace=TRACE, **play):
    PLACE.write("trace.json", json.dumps(trace))
    return played(NAME, *arguments, command="why", **play)


def test_trace():
    """The earliest broken invariant gets the rows, the faults and the wrong state in the order of time"""
    result = why(findings=BOTH)
    same(result.returncode, 0)
    has(
        result.text, "isr-complete is broken at 7.250 s: it broke", "about t-0 and b2. -v adds 1 earlier or routine row"
    )
    order = ["FAULT crash", "5.500 b2 Fetch to b1", "6.000 WRONG the state is wrong", "a later row", "on b2 at 5.900 s"]
    same(sorted(order, key=result.text.index), order)
    has(result.text, "at kafka.Log.b(L)", "also breaks acked-record-not-lost")
    same([part for part in ("a routine row", "ACT start", "\x1b") if part in result.text], [])
    has(PLACE.read("calls"), "--log kafka.request.logger=DEBUG", "--invariant isr-complete")


def test_choices():
    """A name chooses the invariant, -v adds the other rows, and an old release's lack of requests is named"""
    result = why("acked-record-not-lost", "-v", findings=BOTH, trace={**TRACE, "has_requests": False})
    has(result.text, "acked-record-not-lost is broken", "1.000 b2 a routine row", "need Kafka 2.8 or later")
    has(PLACE.read("calls"), "--invariant acked-record-not-lost")


def test_recovery():
    """The wait for a recovery is not called a wrong state"""
    text = why(findings=breach("partition-led")).text
    same(("6.000 DUE nothing hinders the recovery" in text, "WRONG" in text), (True, False))


def test_delayed_threads():
    """The request log would change a play with delayed threads, so that play has none"""
    played(changed(on_kafka={"delayed_threads": True}), "--no-remedies", command="why")
    same(("--keep-disks" in PLACE.read("calls"), "--log" in PLACE.read("calls")), (True, False))


def test_refusals():
    """An invariant that holds, an event of the model, another format and a silent player each get a message"""
    for arguments, play, code, words in (
        (["log-matching"], {"findings": BOTH}, 64, "this play does not break log-matching"),
        (["violation"], {}, 64, "this play breaks no invariant"),
        (["3130"], {}, 64, "an invariant or a harm"),
        (["--format", "dot"], {}, 64, "prints only text"),
        ([], {"findings": BOTH, "trace": []}, 12, "cannot explain the play"),
    ):
        result = why(*arguments, **play)
        has(" ".join(result.err.split()), words)
        same(result.returncode, code)


def test_change_without_effect():
    """The saved play is the same after any change, so no remedy that helps in the model is offered"""
    result = why()
    has(result.text, "stopped for", "No help: --set broker.session.timeout.ms", "No change was found")
    assert "What helps" not in result.text
    has(PLACE.read("script.json"), '"broker.session.timeout.ms"')
    assert "No help" not in why("--no-remedies").text


def test_command():
    """A test that breaks an invariant prints the command that explains it"""
    has(played(NAME, findings=BOTH).text, f"why {NAME} --seed 1 --on-kafka")
    assert "why:" not in played(NAME, "--expect", "writes_stopped <= 1s").text
