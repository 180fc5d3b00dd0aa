#!/usr/bin/env python3
"""A question states each changed setting on which its answer depends. `fair_lessons_test.py PROGRAM`; speaks TAP.

The test restores Kafka's default for one setting at a time. If an answer then becomes wrong, a learner who knows the
defaults needs that setting, so the question itself must give its value. The question does that in plain words, and
ends with the settings in parentheses, which the page shows on a line of their own.
"""

import copy
import json
import re
import sys
from pathlib import Path

import tap
from place import ROOT, Place
from tap import same

PLACE = Place(sys.argv[1])
LESSONS = sorted(Path(ROOT, "scenarios/lessons").glob("*.json"))
SETTINGS_AT_END = re.compile(r" \(([\w.]+=[^\s,()]+(?:, [\w.]+=[^\s,()]+)*)\)$")


def merged(target, patch):
    if not isinstance(patch, dict):
        return patch
    result = dict(target) if isinstance(target, dict) else {}
    for key, value in patch.items():
        result[key] = merged(result.get(key), value)
    return {key: value for key, value in result.items() if value is not None}


def settings_of(scenario):
    """Returns each object that holds a setting, with the setting's key."""
    cluster, clients = scenario["cluster"], scenario.get("clients", [])
    holders = [cluster.get("config", {}), *(topic.get("config", {}) for topic in cluster["topics"].values())]
    holders += [client.get(member, {}) for client in clients for member in ("config", "props")]
    found = [(holder, key) for holder in holders for key in holder if key != "group.id"]
    return found + [(client, "acks") for client in clients if client.get("acks", "all") != "all"]


def filled(rows, answer):
    value = answer == "yes" if answer in ("yes", "no") else answer
    return json.loads(json.dumps(rows).replace('"?"', json.dumps(value)))


def wrong_answers(scenario, questions):
    """Returns the ids of the questions whose answers the run of the scenario contradicts."""
    wrong = set()
    for question in questions:
        answer = question["answer"]
        rows = question["choices"][answer] if "choices" in question else filled(question["predict"], answer)
        asked = merged(scenario, {**filled(question.get("change", {}), answer), "expect": rows})
        file = PLACE.write("asked.json", json.dumps(asked))
        report = PLACE.run("run", file, "--format", "json")
        assert report.returncode in (0, 10, 11, 12), report.err
        rows = json.loads(report.out)["expectations"]
        if not all(row["met"] or "no leader at the end" in row["found"] for row in rows):
            wrong.add(question["id"])
    return wrong


def is_stated(ask, key, value):
    """A class may be named without its package."""
    found = SETTINGS_AT_END.search(ask)
    spelled = json.dumps(value).strip('"').split(".")[-1]
    return found is not None and f"{key}={spelled}" in found[1].split(", ")


def unstated_settings(file):
    lesson = file["lesson"]
    first = {key: value for key, value in file.items() if key not in ("lesson", "expect", "$schema")}
    unstated = set()
    for scenario, part in ((first, lesson), (merged(first, lesson["switch"]["change"]), lesson["switch"])):
        questions = part["questions"]
        same(wrong_answers(scenario, questions), set())
        for index, (holder, key) in enumerate(settings_of(scenario)):
            restored = copy.deepcopy(scenario)
            del settings_of(restored)[index][0][key]
            silent = [one for one in questions if not is_stated(one["ask"], key, holder[key])]
            unstated |= {f"{name}: {key}={holder[key]}" for name in wrong_answers(restored, silent)}
    return sorted(unstated)


def test_plain_words():
    """The words of a question, in any language, leave the names of settings to the parentheses at its end"""
    texts = [path.read_text("utf-8") for path in Path(ROOT, "scenarios/lessons").iterdir()]
    asks = [ask for text in texts for ask in re.findall(r'ask": "(.*)"', text)]
    assert len(asks) > 100
    same([ask for ask in asks if re.search(r"=|[a-z]\.[a-z]+\.[a-z]", SETTINGS_AT_END.sub("", ask))], [])


@tap.long
def test_all_lessons():
    """Each question of the 26 lessons states the changed settings that decide its answer"""
    same(len(LESSONS), 26)
    found = {path.name: unstated_settings(json.loads(path.read_text())) for path in LESSONS}
    same({name: settings for name, settings in found.items() if settings}, {})


def test_planted_omission():
    """A question that leaves out its session timeout is noticed"""
    file = json.loads(Path(ROOT, "scenarios/lessons/102-electing-the-controller.json").read_text())
    file["lesson"]["questions"][0]["ask"] = "b1 crashes. Who is the controller at 15 s?"
    same(unstated_settings(file), ["1a: zookeeper.session.timeout.ms=6000"])


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
