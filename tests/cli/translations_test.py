"""Translations of lessons, and the wording of the Korean ones."""

import json
import re
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
LESSONS = Path(ROOT, "scenarios/lessons")
LESSON = LESSONS / "103-when-the-leader-dies.json"
KOREAN = LESSON.with_suffix(".ko.jsonc").read_text("utf-8")

# Korean texts keep these words in English, with the Hangul in which each is read.
READINGS = {
    "ISR": "아이에스알", "epoch": "에포크", "offset": "오프셋", "fetch": "페치", "watch": "워치", "ack": "애크",
    "acks": "액스", "ID": "아이디", "ms": "밀리초", "Kafka": "카프카", "ZooKeeper": "주키퍼", "KRaft": "크래프트",
    "Raft": "래프트", "Fencepost": "펜스포스트", "near": "니어", "far": "파", "billing": "빌링", "t": "티",
    "ELR": "이엘알", "TCP": "티시피", "KIP": "킵",
}  # fmt: skip
LITERAL = re.compile(
    r"""\w+([./=_]+[\w-]+)+ | /[\w/]+             # settings and paths
    | \b[a-z]-?\d+ | \b[A-Z]\b | us-east          # nodes, partitions, records and a rack
    | ([A-Z][a-z]+){2,} | KIP-\d+ | “fencepost.*?”  # requests, proposals and commands
    | (?:(?<=[가-힣])|offset)\([\w -]+\)          # an English term after its Korean word""",
    re.ASCII | re.VERBOSE,
)
# The first particle of a pair follows a consonant, and the second follows a vowel.
PARTICLES = [("이", "가"), ("은", "는"), ("을", "를"), ("과", "와")]
NOUNS = "브로커|리더|팔로워|컨트롤러|파티션|클러스터|레코드|레플리카|프로듀서|컨슈머|세션|토픽|로그|그룹|멤버"


def korean_texts() -> Iterator[str]:
    for file in sorted(LESSONS.glob("*.ko.jsonc")):
        yield from json.loads(file.read_text("utf-8"))["texts"].values()
    page = Path(ROOT, "reports/page/src")
    for file in (page / "lessons/korean_terms.ts", *sorted(page.glob("korean/*.ts"))):
        source = re.sub(r"^ *(//|/?\*).*", "", file.read_text("utf-8"), flags=re.MULTILINE)
        yield from (text for _, text in re.findall(r"""(['"])(.*?)\1""", source) if re.search("[가-힣]", text))
    for file in sorted(page.glob("*/korean.ts")):
        source = re.sub(r"\$\{.*?\}|^ *(//|/?\*).*", "…", file.read_text("utf-8"), flags=re.MULTILINE)
        strings = re.findall(r"""([:>]\s+)?(['"`])(.*?)\2""", source)
        yield from (text for is_value, _, text in strings if is_value)


def test_hangul() -> None:
    """Korean texts use Latin letters only for names, settings, paths and a few terms"""
    texts = list(korean_texts())
    has("\n".join(texts), "리더인 b2가 다운됩니다.", "틀렸습니다", "좀비 컨트롤러", "질문과 설명", "언클린 리더 선출")
    same([text for text in texts if set(re.findall("[A-Za-z]+", LITERAL.sub("", text))) - set(READINGS)], [])


def test_particles() -> None:
    """A particle fits the last sound of the term or the node before it"""
    readings = {**READINGS, "1": "원", "2": "투", "3": "쓰리"}
    pattern = rf"({NOUNS}|\b(?:{'|'.join(READINGS)})|(?<=[a-z])[123])([이가은는을를과와])(?![가-힣])"
    misfits = []
    for text in korean_texts():
        for word, particle in re.findall(pattern, text):
            ends_in_vowel = (ord(readings.get(word, word)[-1]) - ord("가")) % 28 == 0
            if particle not in [pair[ends_in_vowel] for pair in PARTICLES]:
                misfits.append(text)
    same(misfits, [])


def lesson_with(name: str, text: str = KOREAN, encoding: str = "utf-8") -> Path:
    """Returns own.json in a new folder, which also holds the translation."""
    folder = Path(tempfile.mkdtemp(dir=PLACE.name))
    (folder / name).write_text(text, encoding)
    return Path(shutil.copy(LESSON, folder / "own.json"))


def embedded_languages(path: Path) -> list[str]:
    page = PLACE.run("playground", str(path), "-o", "-").out
    data: dict[str, Any] = json.loads(re.findall(r'id="playground"[^>]*>(.*?)</script>', page, re.DOTALL)[0])
    [own] = [lesson for lesson in data["lessons"] if lesson["name"] == "own"]
    return [one["language"] for one in own.get("translations", [])]


def expect_message(path: Path, status: int, *words: str) -> None:
    result = PLACE.run("validate", str(path))
    has(result.out + result.err, *words)
    same(result.returncode, status)


def test_usable() -> None:
    """A translation may explain the term "cluster", be saved as UTF-16, and stand for its lesson"""
    lesson = lesson_with(
        "own.ko.jsonc", KOREAN.replace('"texts":', '"terms": {"cluster": "클러스터"}, "texts":'), "utf-16"
    )
    expect_message(lesson.parent, 0, "1 file, 0 errors, 0 warnings")
    same(embedded_languages(lesson), ["ko"])
    same(embedded_languages(lesson.with_name("own.ko.jsonc")), ["ko"])


def test_unreadable() -> None:
    """An error names the encoding, the size or the damage of a translation"""
    expect_message(lesson_with("own.ko.jsonc", encoding="cp949"), 65, "own.ko.jsonc:3:", "not UTF-8", "CP949")
    expect_message(lesson_with("own.ko.jsonc", KOREAN + " " * 100_000), 65, "own.ko.jsonc", "error[too-large]")
    damaged = KOREAN.replace('"texts":', '"terms": {"cluster" "클러스터"}, "texts":')
    expect_message(lesson_with("own.ko.jsonc", damaged), 65, "own.ko.jsonc:", "error[syntax]")


def test_misnamed() -> None:
    """A warning tells how to name a translation, and the lesson still opens"""
    for name in ("own.pt-BR.jsonc", "own.ko.json", "own.ko.jsonc.txt", "own_ko.jsonc", "own.jsonc", "own.KO.JSONC"):
        lesson = lesson_with(name)
        for path in (lesson, lesson.parent, lesson.with_name(name)):
            expect_message(path, 0, f"{name}: warning", "because of its name", "own.LANGUAGE.jsonc", "1 warning")
    has(PLACE.run("playground", str(lesson), "-o", "-").err, "because of its name")
    same(embedded_languages(lesson), [])


def test_neighbour() -> None:
    """The translation of a lesson with a longer name belongs to that lesson only"""
    lesson = lesson_with("own-2.ko.jsonc")
    shutil.copy(lesson, lesson.with_name("own-2.json"))
    expect_message(lesson.parent, 0, "2 files, 0 errors, 0 warnings")


def test_unused() -> None:
    """A message says why a file beside a lesson does not give the expected translation"""
    expect_message(lesson_with("own.ja.jsonc"), 0, 'the name says ja, but "language" is ko')
    expect_message(lesson_with("own.ko.jsonc", LESSON.read_text("utf-8")), 0, "it holds a whole scenario")
    expect_message(lesson_with("own.ko.jsonc", KOREAN.replace("1초 안에", "")), 0, 'the page shows "within a second"')
    lesson = lesson_with("renamed.ko.jsonc")
    expect_message(lesson.parent, 0, "renamed.ko.jsonc (a translation without its lesson)")
    expect_message(lesson.with_name("renamed.ko.jsonc"), 65, "a translation without its lesson")
    shutil.copy(Path(ROOT, "scenarios/library/member-crashes.json"), lesson.with_name("renamed.json"))
    expect_message(lesson.parent, 0, "renamed.json is not a lesson")


def test_reordered() -> None:
    """A key belongs to the same answer after the lesson has reordered its answers"""
    translation, changed = json.loads(KOREAN), json.loads(LESSON.read_text("utf-8"))
    del translation["texts"]["1a.choices[within a second]"], translation["texts"]["1a.wrong[within a second]"]
    lesson = lesson_with("own.ko.jsonc", json.dumps(translation))
    question = changed["lesson"]["questions"][0]
    question["choices"] = dict(reversed(question["choices"].items()))
    question["wrong"].reverse()
    lesson.write_text(json.dumps(changed), "utf-8")
    expect_message(lesson, 0, 'the page shows "within a second"', 'the page shows "The followers see', "2 warnings")
