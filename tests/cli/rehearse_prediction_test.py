"""A rehearsal agrees only if it tested the prediction."""

import json
from xml.etree import ElementTree

import pytest

from assertions import has, same
from place import Place, source
from rehearsing import LATE_CUT, LOSSY_FAULTS, rehearse, simulated_play, stored

PLACE = Place()


def judged(scenario, recording):
    """The JSON of one play, with its exit code, its JUnit case, and what `conform` says about its recording."""
    PLACE.write("mine.json", json.dumps(scenario))
    options = ["--as-written", "--kafka-version", recording["version"], "--format", "json", "--junit", "junit.xml"]
    result = rehearse(PLACE, "mine.json", *options, plays={"mine": recording})
    (play,) = result.json["plays"]
    again = PLACE.run("conform", play["folder"] + "/recording.json", "--seeds", "20", "--format", "json")
    return {
        **play,
        "exit": result.returncode,
        "junit": ElementTree.fromstring(PLACE.read("junit.xml"))[0][0],
        "conform": json.loads(again.out)["recordings"][0],
    }


def check_differs(play, *words):
    same((play["verdict"], play["exit"], play["junit"][0].tag), ("differs", 10, "failure"))
    for text in (play["first_difference"], play["junit"][0].text, play["conform"]["outcome_difference"]):
        has(text, *words)


def pause_rows(node, start, end):
    return [{"t": start, "what": "pause", "who": [node]}, {"t": end, "what": "resume", "who": [node]}]


def test_trigger():
    """A "when" fault fires on its own fact, even if its recorded time would excuse the model"""
    cut = {"when": {"log_end_offset(t-0, b1)": {"at_least": 2}}, "cut": [["b1"], ["b2"]]}
    play = judged(*simulated_play(PLACE, [cut, LOSSY_FAULTS[1]], LATE_CUT))
    check_differs(play, "the recording has no lost record")


def test_never_triggered():
    """A trigger that fired only on Kafka is a difference, even if its fault is harmless"""
    pause = {"when": {"fact": "start_failed"}, "pause": "b2", "for": "100ms"}
    play = judged(*simulated_play(PLACE, [pause], pause_rows("b2", 5, 5.1)))
    check_differs(play, "pause b2", "is never triggered in the closest run")


@pytest.mark.long
def test_harm_removed():
    """A play whose times remove a harm of every seed was not played as written, in every format"""
    stall = [{"at": "2.3s", "pause": "b1", "for": "5s"}]
    vacancy = [{"at": "4s", "pause": "c1"}, {"at": "7.5s", "resume": "c1"}]
    trigger = {"when": {"log_end_offset(t-0, b1)": {"at_least": 1}}, "pause": "c1", "for": "100ms"}
    for harm, faults, rows in [
        ("loss", LOSSY_FAULTS, LATE_CUT),
        ("loss", [trigger, *LOSSY_FAULTS], pause_rows("c1", 1.1, 1.2) + LATE_CUT),
        ("stall", stall, pause_rows("b1", 3.1, 8.1)),
        ("time without a controller", vacancy, pause_rows("c1", 4.9, 7.5)),
    ]:
        play = judged(*simulated_play(PLACE, faults, rows))
        same((harm, play["verdict"], play["exit"], play["junit"][0].tag), (harm, "not_played", 12, "error"))
        has(play["reasons"][0], f"all 20 seeds of the scenario predict the {harm}", " 0 of 200 do")
        has(play["junit"].findtext("system-out"), f"not played as written: the predicted {harm} did not occur")
        same(play["conform"]["outcome_agrees"], False)
        has(play["conform"]["outcome_untested"], harm)
        text = PLACE.run("conform", play["folder"] + "/recording.json", "--seeds", "5").out
        has(text, "outcome: not played as written: all 20 seeds")


def test_handful():
    """A punctual play agrees if it loses the few records that every seed predicts, and differs if it loses none"""
    scenario, recording = simulated_play(PLACE, LOSSY_FAULTS, [{**LATE_CUT[0], "t": 2.3}, LATE_CUT[1]])
    same(judged(scenario, recording)["verdict"], "agrees")
    recording["clients"]["p1"]["partitions"]["0"]["acked_but_missing"] = {"b1": 0, "b2": 0}
    check_differs(judged(scenario, recording), "the recording has no lost record", "3 lost records")


def test_within_margins():
    """A predicted stall of 3.4 s agrees with a real wait of 2.6 s"""
    stall = [{"at": "2.3s", "pause": "b1", "for": "3.5s"}]
    scenario, recording = simulated_play(PLACE, stall, pause_rows("b1", 2.3, 5))
    play = judged(scenario, {**recording, "faults": pause_rows("b1", 2.3, 5.8)})
    same((play["verdict"], play["harm_share"], play["harm_occurred"]), ("agrees", 1000, False))


def real_play(scenario, name):
    recording = stored("rehearsals", name)
    del recording["scenario"]
    return judged(json.loads(source("tests", *scenario.split("/"))), recording)


def test_real_trigger():
    """The real play of gap-vacancy-missed agrees, although its recorded time misses the step in the model"""
    play = real_play("random/gaps/vacancy-missed-wide.json", "gap-vacancy-missed")
    same((play["verdict"], play["conform"]["outcome_agrees"]), ("agrees", True))


def test_real_deposed_controller():
    """Kafka 3.9.1 lost nothing under a deposed controller, and the model agrees"""
    play = real_play("cli/rehearsed/deposed-controller.json", "deposed-controller")
    same(play["recorded"]["lost"], 0)
    same((play["verdict"], any(each["lost"] for each in play["likely"])), ("agrees", False))
