"""The chapters and variations that `list` shows."""

import functools
import json
import re
import shlex

import pytest

from assertions import has, same
from place import ROOT, Place, source

PLACE = Place()
SENTENCE_WORDS_MAX = 24


@functools.cache
def listed():
    return json.loads(PLACE.run("list", "--format", "json", cwd=ROOT).out)["scenarios"]


def test_chapters():
    """Each scenario is in exactly one chapter, and the list follows the chapters"""
    table = re.findall(r'\{"([\w-]+)",\s+"--', source("reports/describe/library_chapters.cpp"))
    same(sorted(table), sorted(row["name"] for row in listed()))
    text = PLACE.run("list", cwd=ROOT).out
    same(re.findall(r"(?m)^([\w-]+)  ", text), table)
    same(sorted(re.findall(r"(?m)^(.+)\n-+$", text)), sorted({row["chapter"] for row in listed()}))


@pytest.mark.parametrize("step", [8, pytest.param(1, marks=pytest.mark.long)])
def test_variations(step):
    """Each scenario shows its story, and a command that makes it fail"""
    for row in listed()[::step]:
        text, effect = PLACE.run("list", row["name"], cwd=ROOT).out, row["variation"]["text"]
        has(" ".join(text.split()), " ".join(row["story"].split()), row["variation"]["options"], effect)
        (command,) = re.findall(r"(?m)^vary it: (.*)", text)
        assert PLACE.run(*shlex.split(command)[1:], cwd=ROOT).returncode in (10, 11), command
        assert all(len(sentence.split()) <= SENTENCE_WORDS_MAX for sentence in effect.split(". ")), effect


def test_own_file():
    """A file that only shares its name with a library scenario gets no variation"""
    PLACE.write("broker-dies.json", source("scenarios/library/leader-crash.json"))
    text = PLACE.run("list", PLACE.path("broker-dies.json"), cwd=ROOT).out
    same(("run it:" in text, "vary it:" in text), (True, False))
