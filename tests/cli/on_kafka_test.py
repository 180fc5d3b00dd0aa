#!/usr/bin/env python3
"""`test --on-kafka` with a fake player that returns a saved play: `on_kafka_test.py PROGRAM`; speaks TAP."""

import json
import os
import shlex
import shutil
import sys
import tarfile
from pathlib import Path
from unittest import mock
from xml.etree import ElementTree

import tap
from place import ROOT, Place
from tap import has, same

PLACE = Place(sys.argv[1])
NAME = "leader-fails-over"
SUITE = Path(ROOT, "scenarios/kafka")
FAKE_PLAYER = """#!/bin/sh
for last; do case $last in *.json) lists="$lists${lists:+,}[]" ;; esac; done
if [ "$3" = check ]; then echo "{\\"refused\\": [$lists]}"; exit; fi
echo "$@" >>"$PLAY/../calls"
cp "$last/script.json" "$PLAY/.." && cp "$PLAY"/* "$last" && test ! -e "$PLAY/failure.txt" || exit 12
"""
Path(PLACE.path(PLACE.write("player", FAKE_PLAYER))).chmod(0o755)
PLACE.env.update(FENCEPOST_PYTHON=PLACE.path("player"), PLAY=PLACE.path("play"))


def saved(name):
    with tarfile.open(f"{ROOT}/tests/player/inspected/{NAME}.tar.xz") as files:
        return json.load(files.extractfile(f"{name}.json"))


def breach(name):
    row = {
        "name": name,
        "state": "broken",
        "at_ms": 7250,
        "clock": "00:00:18,000",
        "what": "it broke",
        "file": "b2.log",
    }
    return {"invariants": [row]}


def with_loss(count):
    recording = saved("recording")
    recording["clients"]["p1"]["partitions"]["0"]["acked_but_missing"] = dict.fromkeys(["b1", "b2", "b3"], count)
    return recording


def played(*arguments, findings=(), recording=None, failure=None):
    for folder in ("play", "rehearsals"):
        shutil.rmtree(PLACE.path(folder), ignore_errors=True)
    PLACE.write("calls", "")
    PLACE.write("play/findings.json", json.dumps({**saved("findings"), **dict(findings)}))
    PLACE.write(
        "play/failure.txt" if failure else "play/recording.json", failure or json.dumps(recording or saved("recording"))
    )
    result = PLACE.run("test", "--on-kafka", *arguments)
    result.text = " ".join(result.out.split())
    return result


def changed(**members):
    return PLACE.write("mine.json", json.dumps(json.loads((SUITE / f"{NAME}.json").read_text()) | members))


def test_pass():
    """A pass names what was not observed, and leaves no folder"""
    result = played(NAME)
    same((result.returncode, PLACE.exists("rehearsals")), (0, False))
    has(result.text, "Kafka 4.4.0 · seed 1 · 8 of 8 expectations", "the situation: eligible-replicas-complete")


def test_breach():
    """A broken invariant names the log and its time, keeps the folder, and gives a command that repeats it"""
    PLACE.write("my fix/A.class", "")
    result = played(NAME, "--classpath", "my fix", "--seed", "7", "--junit", "j.xml", findings=breach("isr-complete"))
    same((result.returncode, PLACE.exists(f"rehearsals/{NAME}-1/timeline.txt")), (10, True))
    has(result.text, f"isr-complete violated at 7.250 s: it broke; see rehearsals/{NAME}-1/logs/b2.log at 00:00:18,000")
    same(ElementTree.parse(PLACE.path("j.xml")).find(".//failure").get("type"), "invariant")
    again = shlex.split(result.out.split("again: ")[1].splitlines()[0])
    same(PLACE.run(*again[1:]).returncode, 10)
    has(PLACE.read("calls").splitlines()[1], "--inspect", "my fix", "--seed 7")
    same(played(NAME, findings=breach("isr-recovers")).returncode, 11)


def test_expectations():
    """Limits and deadlines are exact, and what a play cannot observe is undecided"""
    for code, expectation in [
        (0, {"harm": "writes_stopped", "at_most": "8.7s"}),
        (11, {"harm": "writes_stopped", "at_most": "8.5s"}),
        (11, {"harm": "no_controller", "at_most": "1s"}),
        (11, {"at": "9s", "leader(t-0)": "b2"}),
        (11, {"violates": "isr-complete"}),
        (12, {"harm": "write_p99", "at_most": "1h"}),
        (12, {"at": "9s", "high_watermark(t-0, b2)": {"at_least": 1}}),
        (12, {"never": "isr_change_refused"}),
    ]:
        same((expectation, played(changed(expect=[expectation])).returncode), (expectation, code))
    same(played(NAME, recording=with_loss(1)).returncode, 11)
    same(played(NAME, findings={"writes_wait": True}).returncode, 12)
    same(played(NAME, "--expect", "reads_stopped <= 1m", findings={"reads_wait": True}).returncode, 12)


def test_nothing_tested():
    """A play does not pass if Kafka never starts, a producer never writes, or a fault never strikes"""
    silent = saved("recording")
    silent["clients"]["p1"]["partitions"] = {}
    for words, play in [
        ("b1 ended during the boot", {"failure": "b1 ended during the boot"}),
        ("no record of p1 was acknowledged", {"recording": silent}),
        ("never struck", {"findings": {"strikes": [None, None]}}),
        ("no findings", {"findings": {"invariants": []}}),
    ]:
        result = played(changed(expect=[]), **play)
        same(result.returncode, 12)
        has(result.text, words)
    same(played(NAME, failure="it hangs", findings=breach("one-vote-per-epoch")).returncode, 10)


def test_moments():
    """A window gets three plays, and a pass names the race that acks=1 permits"""
    window = changed(faults=[], expect=[])
    result = played(window, "--fault", "crash b1 at 3s..9s", "--acks", "1")
    has(result.text, "3 of 3 runs passed", "a failover can lose a record", "a retry can duplicate")
    result = played(window, "--fault", "crash b1 at 3s")
    same((len(PLACE.read("calls").splitlines()), "race" in result.text), (1, False))


def test_settings():
    """Kafka gets the settings that the model ignores, unless they would make the checks untrue"""
    question = ["--fault", "crash b1 at 9s", "--consumers", "2", "--set", "group.protocol=consumer"]
    assert "no effect" not in played(*question, failure="enough").err
    same(json.loads(PLACE.read("script.json"))["consumers"][1]["config"]["group.protocol"], "consumer")
    has(" ".join(PLACE.run("test", *question, "--expect", "reads_stopped <= 1m").out.split()), "use test --on-kafka")
    for setting in ("cleanup.policy=compact", "retention.ms=60000", "transactional.id=a"):
        result = played(NAME, "--set", setting)
        same((result.returncode, PLACE.read("calls")), (65, ""))
        has(result.text, setting)
    has(played(NAME, "--set", "ssl.protocol=TLS", "--set", "retention.ms=86400000").text, "does not get ssl.protocol")


def test_usage():
    """Options of the model are refused with --on-kafka, and options of Kafka without it"""
    for words in (
        f"{NAME} --defect votes-twice",
        "--protocol --acks 1",
        "--protocol --kafka-version 4.4 --mode zookeeper",
    ):
        same(played(*words.split()).returncode, 64)
    same(PLACE.run("test", NAME, "--classpath", ".").returncode, 64)


def test_suite():
    """The suite has each mode of the release, and its scenarios pass in the model"""
    for version, modes in (("2.8", {True}), ("3.9", {True, False}), ("4.4", {False})):
        report = json.loads(played("--protocol", "--kafka-version", version, "--format", "json", failure="enough").out)
        names = [row["name"] for row in report["scenarios"] if not row["name"].startswith("bug-")]
        same(({name.startswith("zk-") for name in names}, {row["exit"] for row in report["scenarios"]}), (modes, {12}))
        assert len(names) <= 15 * len(modes)
    files = [str(path) for path in SUITE.glob("*.json") if not path.name.startswith("bug-")]
    same(PLACE.run("test", *files).returncode, 0)


def played_bug(*arguments, invariant=None, lost=0):
    """Uses an installation whose suite has only the skipped epoch."""
    program = Path(PLACE.path("own/bin/fencepost"))
    PLACE.write(
        "own/share/fencepost/scenarios/kafka/bug-skipped-epoch.json", (SUITE / "bug-skipped-epoch.json").read_text()
    )
    program.parent.mkdir(exist_ok=True)
    shutil.copy(PLACE.program, program)
    struck = {"strikes": saved("findings")["strikes"] * 4}
    with mock.patch.object(PLACE, "program", str(program)):
        return played(*arguments, findings=struck | (breach(invariant) if invariant else {}), recording=with_loss(lost))


def test_known_bug():
    """A bug's test is known only if it fails in the documented way, and only in the suite"""
    for what, invariant, lost, code, word in [
        ("--protocol", "acked-record-not-lost", 1, 0, "known"),
        ("--protocol", None, 0, 0, "not seen"),
        ("--protocol", "acked-record-not-lost", 50, 10, "FAIL"),
        ("--protocol", "clean-election", 1, 10, "FAIL"),
        ("bug-skipped-epoch", "acked-record-not-lost", 1, 10, "FAIL"),
    ]:
        result = played_bug(what, invariant=invariant, lost=lost)
        same((result.returncode, result.out[: len(word)]), (code, word))


def test_python():
    """The Python module returns a false result with the reasons, and raises an error for a refusal"""
    sys.path.insert(0, f"{ROOT}/python")
    import fencepost

    played(NAME)
    os.chdir(PLACE.name)
    with mock.patch.dict(os.environ, PLACE.env, FENCEPOST_PROGRAM=PLACE.program):
        assert fencepost.on_kafka(NAME, seeds="1:2", classpath=[Path("play")])
        result = fencepost.on_kafka(NAME, expect="writes_stopped <= 1s")
        assert not result
        has(repr(result), "writes_stopped <= 1 s: 8.613 s", "again:")
        try:
            fencepost.on_kafka(NAME, settings={"cleanup.policy": "compact"})
        except fencepost.ScenarioError as error:
            has(str(error), "compaction")
        else:
            raise AssertionError("compaction was accepted")


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
