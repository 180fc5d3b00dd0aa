"""A teacher's own lessons: answer keys, steps and translations."""

import json
import os
import re
import shlex
import unicodedata
from pathlib import Path
from typing import Any

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
LESSONS = Path(ROOT, "scenarios/lessons")


def topic(number: int, suffix: str = ".json") -> dict[str, Any]:
    found: dict[str, Any] = json.loads(next(LESSONS.glob(f"{number:02}-*{suffix}")).read_text("utf-8"))
    return found


def save(name: str, content: dict[str, Any]) -> str:
    Path(PLACE.path(name)).write_text(json.dumps(content, indent=1, ensure_ascii=False), "utf-8")
    return name


def refusal(lesson: dict[str, Any]) -> str:
    result = PLACE.run("validate", save("own.json", lesson))
    same(result.returncode, 65)
    return str(result.out)


def test_course() -> None:
    """Every lesson agrees with its run, and every topic has a complete Korean translation"""
    result = PLACE.run("validate", str(LESSONS))
    same((result.returncode, result.out, result.err), (0, "27 files, 0 errors, 0 warnings\n", ""))
    same(len(list(LESSONS.glob("1??-*.ko.jsonc"))), 13)


def test_wrong_key() -> None:
    """A wrong answer key is reported with the run's answer, also when a page or a sheet is written"""
    lesson = topic(107)
    lesson["lesson"]["questions"][0]["answer"] = ["b1"]
    message = 'error[wrong-key]: the run contradicts this answer to 1a; the run gives ["b1", "b2", "b3"]'
    has(refusal(lesson), message)
    for command, out in ((["playground"], "warned.html"), (["lab", "start"], "warned.json")):
        result = PLACE.run(*command, "own.json", "-o", out)
        has(result.err, message.replace("error", "warning"))
        same((result.returncode, os.path.exists(PLACE.path(out))), (0, True))
    has(PLACE.run("test", "own.json").err, message.replace("error", "warning"))


def test_other_keys() -> None:
    """A wrong choice, number or design is reported, and so is a wrong answer that is right"""
    lesson = topic(103)
    lesson["lesson"]["questions"][0]["answer"] = "within a second"
    lesson["lesson"]["questions"][1]["answer"] = 4
    has(refusal(lesson), 'the run gives "after several seconds"', "the run gives 10")
    lesson = topic(103)
    lesson["lesson"]["questions"][1]["wrong"][0]["answer"] = 10
    has(refusal(lesson), "the run confirms this wrong answer to 1b")
    lesson = topic(12)
    lesson["lesson"]["questions"][0]["answer"] = [{"at": "12s", "crash": "b1"}]
    has(refusal(lesson), "the run contradicts this answer to 1a")


def test_changed_key() -> None:
    """A check does not explain a right answer with the text of a key that has become wrong"""
    lesson = topic(103)
    same(PLACE.run("lab", "start", save("changed.json", lesson), "-o", "sheet.json").returncode, 0)
    lesson["lesson"]["questions"][1].update(answer=4, because="Six records are dropped.")
    save("changed.json", lesson)
    PLACE.write("sheet.json", PLACE.read("sheet.json").replace('"1b": null', '"1b": 10'))
    checked = PLACE.run("lab", "check", "sheet.json").out
    has(checked, "1b")
    same("Six records" in checked, False)


def test_steps() -> None:
    """A step that the run lacks, that follows its proof or that passes the next curtain is reported"""
    for place, step, message in (
        (0, {"when": {"fact": "record_lost"}}, "the run has no such step"),
        (4, {"at": "14290ms"}, "this step happens after the proof"),
        (5, {"at": "20s"}, "this step happens after the curtain of the next question"),
    ):
        lesson = topic(103)
        lesson["lesson"]["questions"][0]["show"]["steps"].insert(place, step)
        has(refusal(lesson), f"error[bad-step]: {message}")


def test_partition_as_subject() -> None:
    """One subject can be a partition, which must exist"""
    lesson = topic(3)
    lesson["lesson"]["show"]["subjects"] = ["quiet-0", "b3"]
    same(PLACE.run("validate", save("own.json", lesson)).returncode, 0)
    for subjects, message in ((["quiet-1"], "unknown-partition"), (["t-0", "quiet-0"], "only one subject can be")):
        lesson["lesson"]["show"]["subjects"] = subjects
        has(refusal(lesson), message)


def test_example_of_the_guide() -> None:
    """The lesson in docs/reference/lessons.md agrees with its run"""
    example = Path(ROOT, "docs/reference/lessons.md").read_text("utf-8").split("```json")[1].split("```")[0]
    same(PLACE.run("validate", save("guide.json", json.loads(example))).out, "1 file, 0 errors, 0 warnings\n")


def test_screens() -> None:
    """The list of screens shows at what time each headline appears"""
    lesson = topic(3)
    has(
        PLACE.run("lab", "screens", "16").out,
        "Part 2: Kafka 3.9 with ZooKeeper",
        " 1.000  1a question  p1 begins",
        "80.000  1c proof     The ISR of quiet-0 is b1, b2 and b3.",
    )
    del lesson["lesson"]["questions"][0]["curtain"]
    has(PLACE.run("lab", "screens", save("own.json", lesson)).out, " 0.000  1a question  p1 begins")


def answers_changed_by(version: str, scenario: dict[str, Any]) -> set[str]:
    """Moves both parts to that version in KRaft mode, and returns the ids of the answers that a run contradicts."""
    lesson = scenario["lesson"]
    for cluster in scenario["cluster"], lesson["switch"]["change"].get("cluster", {}):
        cluster.update(mode="kraft", version=version)
        config = cluster.get("config", {})
        if "zookeeper.session.timeout.ms" in config:
            config.setdefault("broker.session.timeout.ms", config.pop("zookeeper.session.timeout.ms"))
    for part in lesson, lesson["switch"]:
        for owner in part, *part["questions"]:
            owner.pop("show", None)
    out = PLACE.run("validate", save("newest.json", scenario)).out
    changed = re.findall(r"error\[wrong-key\].* answer to (\w+)", out)
    has(out, f"1 file, {len(changed)} error")
    return set(changed)


def test_newest_kafka() -> None:
    """Every answer that changes on the newest Kafka says so"""
    about_zookeeper_or_old_releases = {6, 8, 9, 14, 102, 104, 105}
    versions = re.findall(r'"(\d+)\.(\d+)"', PLACE.run("schema").out)
    newest = ".".join(max(versions, key=lambda version: tuple(map(int, version))))
    changed, explained = set(), set()
    for number in (int(path.name.split("-")[0]) for path in LESSONS.glob("*.json")):
        scenario = topic(number)
        lesson = scenario["lesson"]
        questions = lesson["questions"] + lesson["switch"]["questions"]
        explained |= {(number, question["id"]) for question in questions if question.get("kafka4")}
        if number not in about_zookeeper_or_old_releases:
            changed |= {(number, question) for question in answers_changed_by(newest, scenario)}
            continue
        same((number, "kafka4" in lesson), (number, True))
        if "kraft" in json.dumps(lesson["switch"]["change"]):
            changed |= {(number, question) for question in answers_changed_by(newest, scenario) if question > "2"}
    same(changed - explained, set())
    same((106, "1a") in changed, True)


def test_kafka4_in_a_check() -> None:
    """A check says where Kafka 4 differs, but only once the question is answered"""
    lesson = topic(106)["lesson"]
    same(PLACE.run("lab", "start", "106", "-o", "votes.json").returncode, 0)
    same("Kafka 4" in PLACE.run("lab", "check", "votes.json").out, False)
    PLACE.write("votes.json", PLACE.read("votes.json").replace(": null", ': "no"'))
    checked = " ".join(PLACE.run("lab", "check", "votes.json").out.split())
    has(checked, lesson["kafka4"], lesson["questions"][0]["kafka4"])


def test_evidence_of_the_asked_node() -> None:
    """A wrong answer about r2 is refuted by the read of r2, not by a similar read of r1"""
    same(PLACE.run("lab", "start", "111", "-o", "group.json").returncode, 0)
    PLACE.write("group.json", PLACE.read("group.json").replace('"1c": null', '"1c": "all five"'))
    (command,) = re.findall(r"fencepost (why .*)", PLACE.run("lab", "check", "group.json").out)
    lines = PLACE.run(*shlex.split(command)).out.splitlines()
    has(next(line for line in lines if "partition t-" in line), "partition t-0", "base_offset 2")


def test_translation() -> None:
    """A translation with an unknown text is refused, and one that lacks a text gets a warning"""
    translation = topic(103, ".ko.jsonc")
    translation["texts"]["1a.aks"] = translation["texts"].pop("1a.ask")
    save("translated.json", topic(103))
    result = PLACE.run("validate", save("translated.ko.jsonc", translation))
    same(result.returncode, 65)
    has(result.out, "translated.ko.jsonc:", 'did you mean "1a.ask"?', 'warning[untranslated]: "1a.ask"')
    same(PLACE.run("playground", "translated.json", "-o", "-").returncode, 65)


def test_korean_width() -> None:
    """Korean text is wrapped by its width on a terminal, also if its syllables are stored as letters"""
    for form in ("NFC", "NFD"):
        lesson = topic(103)
        lesson["story"] = unicodedata.normalize(form, "리더가 죽으면 쓰기는 새 리더를 기다립니다. " * 12)
        page = unicodedata.normalize("NFC", PLACE.run("lab", "start", save("wide.json", lesson), "--page").out)
        lines = [line for line in page.splitlines() if "리더" in line]
        widest = max(sum(1 + (unicodedata.east_asian_width(one) == "W") for one in line) for line in lines)
        same(85 < widest <= 100, True)


def test_comparison_headline() -> None:
    """A comparison names a broken invariant first, and a session timeout that differs between the modes"""
    defect = ("zombie-controller-refused", "--defect-b", "takes-older-controller-epoch")
    has(PLACE.run("compare", *defect, "--format", "html").out, '"headline":"Only B breaks the invariant')
    lesson = topic(103)
    same("timeout also" in PLACE.run("compare", save("modes.json", lesson), "--format", "html").out, False)
    del lesson["cluster"]["config"], lesson["lesson"]
    page = PLACE.run("compare", save("modes.json", lesson), "--format", "html").out
    has(page, 'The session timeout also changes, from 18 s to 9 s."')
