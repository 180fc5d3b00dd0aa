#!/usr/bin/env python3
"""A teacher's own lessons: answer keys, steps and translations. `teachers_test.py PROGRAM`; speaks TAP."""

import json
import os
import sys
import unicodedata
from pathlib import Path
from typing import Any

import tap
from place import ROOT, Place
from tap import has, same

PLACE = Place(sys.argv[1])
LESSONS = Path(ROOT, "scenarios/lessons")


def topic(number: int, suffix: str = ".json") -> dict[str, Any]:
    found: dict[str, Any] = json.loads(next(LESSONS.glob(f"{number}-*{suffix}")).read_text("utf-8"))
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
    same((result.returncode, result.out, result.err), (0, "25 files, 0 errors, 0 warnings\n", ""))
    same(len(list(LESSONS.glob("1??-*.ko.jsonc"))), 11)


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


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
