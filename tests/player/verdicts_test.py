"""The verdict that follows from the player's findings, with a fake player."""

import json
import shlex
from typing import Any

from assertions import has, same
from on_kafka_test import NAME, PLACE, SUITE, played, ran, saved, saved_text, with_loss

STORY = json.loads((SUITE / f"{NAME}.json").read_text())
LOSS = with_loss(3)
LEADERLESS = "34000 leader - t-0 -1 - -1\n" + saved_text("history.txt")
LIMIT = "records_failed == 0"


def story(*expect: Any, without: tuple[str, ...] = (), **members: Any) -> str:
    scenario = {key: value for key, value in STORY.items() if key not in without} | {"expect": expect} | members
    return str(PLACE.write("mine.json", json.dumps(scenario)))


def script() -> Any:
    """Of the last play."""
    return json.loads(PLACE.read("script.json"))


def plays() -> int:
    return len(PLACE.read("calls").splitlines())


def test_loss_fails() -> None:
    """A loss fails `run` and `test`, also with acks=0, but not in a test of the protocol"""
    for command in (played, ran):
        result = command(story(), **LOSS)
        same(result.returncode, 11)
        has(result.text, "LOST", "3 acknowledged records were lost", "expect 'records_lost <= 3'")
    unanswered = saved("recording")
    unanswered["scenario"]["clients"][0] |= {"acks": 0, "config": {"enable.idempotence": False}}
    result = ran(story(), "--acks", "0", recording=unanswered, **LOSS)
    has(result.text, "3 records of p1 were lost")
    same((result.returncode, "LOST" in result.text), (11, True))
    allowed = ran(story("records_lost <= 3"), "--acks", "0", recording=unanswered, **LOSS)
    same((allowed.returncode, "PASS WITH LOSS" in allowed.text), (0, True))
    report = json.loads(played(story(), "--protocol", "--kafka-version", "2.8", "--format=json", **LOSS).out)
    assert "no acknowledged record is lost" not in json.dumps(report)


def test_allowed_loss() -> None:
    """A limit or a matching expectation allows a loss; a filter that a play cannot show leaves the test undecided"""
    for code, expectation in [
        (0, "records_lost <= 3"),
        (11, "records_lost <= 2"),
        (0, {"fact": "record_lost", "producer": "p1", "partition": "t-0"}),
        (12, {"fact": "record_lost", "between": ["20s", "30s"]}),
    ]:
        same((expectation, played(story(expectation), **LOSS).returncode), (expectation, code))


def test_other_loss() -> None:
    """An expected loss of one producer does not allow the loss of another"""
    other = {"producer": "p2", "acks": 1, "rate": "1/s"}
    recording = saved("recording")
    recording["scenario"]["clients"].append(other)
    recording["clients"]["p2"] = recording["clients"]["p1"]
    recording["environment"]["first_ack"]["p2"] = 0.2
    writes = (f"0 due - - -1 p2 {n}\n200 acknowledged - t-0 -1 p2 {n}\n" for n in range(2))
    history = "".join(["0 starts p2 - -1 - -1\n", *writes, with_loss(1)["history"]])
    file = story({"fact": "record_lost", "producer": "p1"}, clients=[*STORY["clients"], other])
    result = played(file, recording=recording, history=history)
    same(result.returncode, 11)
    has(result.text, "LOST", "2 acknowledged records were lost")


def test_open_harms() -> None:
    """A limit on losses is undecided while it can still break, and names the one step that decides it"""
    lasting = [{"at": "3s", "crash": ["b1", "c1"]}, STORY["faults"][1]]
    for limit in ("records_lost == 0", "never record_lost"):
        same(played(story(limit)).returncode, 0)
        findings = {"lacks_leader": True, "impaired": ["b1"]}
        result = played(story(limit, faults=lasting), findings=findings, history=LEADERLESS)
        same(result.returncode, 12)
        has(result.text, "had no leader at the end", 'give "crash b1, c1" an end')
        result = played(story(limit), findings={"is_losing": True})
        same(result.returncode, 12)
        has(result.text, "leave out the end")


def test_open_end() -> None:
    """Only a scenario without an end lets the player choose, and the expectations read the chosen play"""
    played(story())
    assert "aftermath_ms" not in script()
    played(story(without=("until",)))
    (producer,) = script()["producers"]
    same((script()["until_ms"], script()["aftermath_ms"], producer["count"]), (60_000, 360_000, 241))
    assert producer["open_count"] > 4 * 3600
    played(story(without=("until",), clients=[{"producer": "p1", "rate": "4/s", "count": 9}]))
    same(script()["producers"][0]["open_count"], 9)


def test_moments() -> None:
    """`test` moves only a scenario with a limit and without a seed, and `run` moves nothing"""
    for command, expectation, options, count in [
        (played, LIMIT, [], 3),
        (played, "never record_lost", ["--seeds", "4:8"], 5),
        (played, LIMIT, ["--seed", "2"], 1),
        (played, "leader(t-0) == b2 at 18s", [], 1),
        (ran, LIMIT, [], 1),
    ]:
        same((command(story(expectation, without=("seed",)), *options).returncode, plays()), (0, count))
        same(script()["steps"][0]["at_ms"] != 3000, count > 1)
        same(script()["steps"][1]["at_ms"] - script()["steps"][0]["at_ms"], 25_000)
    same((played(story(LIMIT)).returncode, plays()), (0, 1))


def test_written_times() -> None:
    """Other expectations count only at the written times, and --moment repeats a moved play"""
    file = story(LIMIT, {"between": ["3s", "6.5s"], "always": True, "leader(t-0)": "b1"}, without=("seed",))
    result = played(file)
    same((result.returncode, plays()), (0, 3))
    has(result.text, "2 of 2 expectations")
    moved = script()
    played(file, "--seed", "3", "--moment", f"{moved['steps'][0].get('at_us', moved['steps'][0]['at_ms'] * 1000)}us")
    same(script(), moved)
    again = shlex.split(played(file, **LOSS).out.split("again: ")[1].splitlines()[0])
    same(PLACE.run(*again[1:]).returncode, 11)


def test_short_pass() -> None:
    """A pass is short, and each verdict names the release that ran"""
    reports = {"reports": [{"at_ms": 8100, "what": "an event"}]}
    result = played(story(LIMIT, without=("seed",)), "-q", "--kafka-version", "4.4", findings=reports)
    same((len((result.out + result.err).splitlines()), "Kafka 4.4.0" in result.out), (3, True))
    same(["not observed" in played(NAME, *options).text for options in ([], ["-v"])], [False, True])
    has(played(NAME, failure="it hangs", findings={"release": "4.4.7"}).text, "UNDECIDED", "Kafka 4.4.7")
