"""A question states the settings that decide it, and no others.

The test restores Kafka's default for one setting at a time. If an answer then becomes wrong, a learner who knows the
defaults needs that setting, so the question itself must give its value. The question does that in plain words, and
ends with the settings in parentheses, which the page shows on a line of their own. Some other value of each of those
settings must change the answer.
"""

import copy
import json
import re
from pathlib import Path

import pytest

from assertions import same
from place import ROOT, Place

PLACE = Place()
LESSONS = sorted(Path(ROOT, "scenarios/lessons").glob("*.json"))
SETTINGS_AT_END = re.compile(r" \(([\w.]+=[^\s,()]+(?:, [\w.]+=[^\s,()]+)*)\)$")
# Some settings only stage the situation, and the question then describes that situation in these words instead.
PREMISES = {
    "auto.offset.reset": r"begins? at offset 0",
    "controller.quorum.request.timeout.ms": r"arrives second|asks first|later c3 asks|Then c3 asks|the first to ask",
    "metadata.max.idle.interval.ms": r"logs are equal|log is as new as",
    "zookeeper.session.timeout.ms": r"session of b3 has expired",
}
MARGIN_MS = 50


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


def parts_of(file):
    """Returns the scenario and the questions of each part."""
    lesson, switch = file["lesson"], file["lesson"]["switch"]
    first = {key: value for key, value in file.items() if key not in ("lesson", "expect", "$schema")}
    return (first, lesson["questions"]), (merged(first, switch["change"]), switch["questions"])


def unstated_settings(file):
    unstated = set()
    for scenario, questions in parts_of(file):
        same(wrong_answers(scenario, questions), set())
        for index, (holder, key) in enumerate(settings_of(scenario)):
            restored = copy.deepcopy(scenario)
            del settings_of(restored)[index][0][key]
            silent = [one for one in questions if not is_stated(one["ask"], key, holder[key])]
            silent = [one for one in silent if not re.search(PREMISES.get(key, "(?!)"), one["ask"])]
            unstated |= {f"{name}: {key}={holder[key]}" for name in wrong_answers(restored, silent)}
    return sorted(unstated)


def with_other_values(scenario, key, value):
    """Yields the scenario without the setting, and with other values than the stated one."""
    others = {"true": [False], "false": [True], "all": [1]}.get(value, [])
    if value.isdigit() and key != "acks":
        others = [int(value) * 3, int(value) * 10, max(int(value) // 3, 1)]
    for other in [None, *others]:
        changed = copy.deepcopy(scenario)
        holders = [holder for holder, name in settings_of(changed) if name == key]
        if key == "acks":
            holders = [client for client in changed["clients"] if "producer" in client]
        elif key == "min.insync.replicas":
            holders.append(changed["cluster"].setdefault("config", {}))
        elif key == "session.timeout.ms":
            holders = [client["config"] for client in changed["clients"] if "consumer" in client]
        for holder in holders or [changed["cluster"].setdefault("config", {})]:
            holder.update({key: other}) if other is not None else holder.pop(key, None)
        yield changed


def needless_settings(file):
    needless = []
    for scenario, questions in parts_of(file):
        for question in questions:
            stated = SETTINGS_AT_END.search(question["ask"])
            for setting in stated[1].split(", ") if stated and "change" not in question else []:
                if not any(wrong_answers(one, [question]) for one in with_other_values(scenario, *setting.split("="))):
                    needless.append(f"{question['id']}: {setting}")
    return needless


def shifted(questions, milliseconds):
    """Moves each time at which a question checks a state."""

    def moved(time):
        return f'"at": "{round(float(time[1]) * (1 if time[2] else 1000)) + milliseconds}ms"'

    return json.loads(re.sub(r'"at": "([\d.]+)(m?)s"', moved, json.dumps(questions)))


def close_calls(file):
    """Returns the questions about a state whose answer is wrong a little earlier or later."""
    close = set()
    for scenario, questions in parts_of(file):
        timed = [one for one in questions if "change" not in one and '"at"' in json.dumps({**one, "show": None})]
        for shift in (-MARGIN_MS, MARGIN_MS):
            close |= wrong_answers(scenario, shifted(timed, shift))
    return sorted(close)


def findings_of(check):
    found = {path.name: check(json.loads(path.read_text())) for path in LESSONS}
    return {name: findings for name, findings in found.items() if findings}


def lesson_with(name, **question):
    """Returns a lesson whose first question has these members."""
    file = json.loads(Path(ROOT, "scenarios/lessons", name).read_text())
    file["lesson"]["questions"][0].update(question)
    return file


def test_plain_words():
    """The words of a question, in any language, leave the names of settings to the parentheses at its end"""
    texts = [path.read_text("utf-8") for path in Path(ROOT, "scenarios/lessons").iterdir()]
    asks = [ask for text in texts for ask in re.findall(r'ask": "(.*)"', text)]
    assert len(asks) > 100
    same([ask for ask in asks if re.search(r"=|[a-z]\.[a-z]+\.[a-z]", SETTINGS_AT_END.sub("", ask))], [])


@pytest.mark.long
def test_all_lessons():
    """Each question of the 27 lessons states the changed settings that decide its answer"""
    same(len(LESSONS), 27)
    same(findings_of(unstated_settings), {})


@pytest.mark.long
def test_no_needless_setting():
    """Each setting that a question states can change its answer"""
    same(findings_of(needless_settings), {})


@pytest.mark.long
def test_no_close_call():
    """No answer changes within 50 ms of the time for which its question asks"""
    same(findings_of(close_calls), {})


def test_planted_unfairness():
    """An omitted timeout, a setting that decides nothing, and a close call are noticed"""
    race, fetch = "102-electing-the-controller.json", "02-the-fetch-loop.json"
    same(unstated_settings(lesson_with(race, ask="Who is the controller?")), ["1a: zookeeper.session.timeout.ms=6000"])
    same(needless_settings(lesson_with(race, ask="Who? (acks=1)")), ["1a: acks=1"])
    same(close_calls(lesson_with(fetch, predict=[{"at": "1170ms", "acknowledged(p1)": "?"}])), ["1a"])
