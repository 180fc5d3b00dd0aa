"""The line of the verdict."""

import re
import shlex

import pytest

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
LOSS = "--rate 2/s --acks 1 --set unclean.leader.election.enable=true --fault 'stop b2,b3 at 10s for 40s'"
LOSS += " --fault 'crash b1 at 30s' --until 80s"
CRASH = "--rate 2/s --fault 'crash b1 at 10s'"


def verdicts(line):
    """Returns each verdict's line with its indented rest."""
    text = PLACE.run(*shlex.split(line)).out.replace("·\n", "·")
    found = re.findall(r"^(?:seed \d+  )?((?:PASS|LOST|FAIL|UNDECIDED) .*)", text, re.M)
    assert found, text
    return [" ".join(one.split()) for one in found]


@pytest.mark.parametrize(
    "commands",
    [["run", "test --seeds 1:2"], pytest.param(["run -v", "run --seeds 1:2", "test"], marks=pytest.mark.long)],
)
def test_three_parts(commands):
    """No verdict has more than three parts before its release"""
    failing = "zombie-controller --defect takes-older-controller-epoch"
    limits = (f"{LOSS} --never record_lost", f"{CRASH} --expect 'writes_stopped <= 1s'")
    for question in (LOSS, *limits, "zombie-leader", failing):
        for command in commands:
            for line in verdicts(f"{command} {question}"):
                assert re.sub(r" · Kafka [\d.]+, \w+(, one moment)?$", "", line).count(" · ") <= 2, line


def test_no_limit():
    """A pass without an expectation says so first"""
    for line in (f"run {CRASH}", f"run -v {CRASH}", f"run {CRASH} --seeds 1:2", "run --rate 2/s --fault 'crash b1'"):
        for verdict in verdicts(line):
            assert verdict.startswith("PASS no limit was set · "), verdict
    wanted = "PASS crash b1 at 10s no limit was set · 23 of 23 runs passed · Kafka 3.9, KRaft"
    same(verdicts(f"test {CRASH}"), [wanted])
    assert "no limit" not in verdicts(f"run {CRASH} --never record_lost")[0]


def test_remarks():
    """Invariants that were not checked are named above the verdict, which then does not say that they held"""
    has(ask(PLACE, f"run -q {LOSS}", 11), "The invariants that apply held. LOST")
    assert "invariant" not in verdicts(f"run {LOSS}")[0]


def test_missing_guarantee():
    """`compare` calls a guarantee that a release lacks a difference"""
    line = "compare --rate 2/s --acks 1 --fault 'stop b2,b3 at 10s for 60s' --kafka-version-b 3.6"
    for form in ("text", "json", "html"):
        text = ask(PLACE, f"{line} --format {form}")
        text = text.partition("<script>")[0]  # the page's code has every sentence that it can translate
        has(text, "A and B differ: high-watermark-min-isr does not hold in B")
        assert not re.search("breaks the invariant|invariants broken", text), form
    old = ask_json(PLACE, line)["comparisons"][0]["modes"][1]
    same((old["broken_invariants"], old["missing_guarantees"]), ([], ["high-watermark-min-isr"]))
