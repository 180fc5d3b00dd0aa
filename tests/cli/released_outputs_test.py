#!/usr/bin/env python3
"""Programs and files made for commit b67fbb9 keep working. `released_outputs_test.py PROGRAM`; speaks TAP.

The program of that commit wrote the files of tests/released/b67fbb9. They are never edited.
"""

import glob
import json
import os
import re
import shutil
import sys

import tap
from place import ROOT, Place
from tap import has, same

PLACE = Place(sys.argv[1])
shutil.copytree(os.path.join(ROOT, "tests", "released", "b67fbb9"), PLACE.name, dirs_exist_ok=True)
LESSONS = 14
TYPES = {bool: "boolean", int: "number", float: "number", str: "string", list: "list", dict: "object"}


def members(value, path=""):
    """Each member's path with its type. A null only shows that the member exists."""
    found = {(path, "exists")} | ({(path, TYPES[type(value)])} if value is not None else set())
    if isinstance(value, dict):
        return found.union(*(members(inner, f"{path}.{key}") for key, inner in value.items()))
    if isinstance(value, list):
        return found.union(*(members(item, path + "[]") for item in value))
    return found


def parsed(name, text):
    return [json.loads(line) for line in text.splitlines()] if name.endswith(".jsonl") else json.loads(text)


def output_of(*arguments):
    return json.loads(PLACE.run(*arguments, "--format", "json").out)


def sheets(kind):
    names = sorted(glob.glob(f"sheets/{kind}/*.json", root_dir=PLACE.name))
    same(len(names), LESSONS)
    return names


def test_json_members():
    """Every stored call has the exit code that it had, and prints every member that it printed, with its type"""
    for call in json.loads(PLACE.read("calls.json")):
        name, result = call["output"], PLACE.run(*call["arguments"])
        same((name, result.returncode), (name, call["exit_code"]))
        old, new = parsed(name, PLACE.read("json/" + name)), parsed(name, result.out)
        same((name, sorted(members(old) - members(new))), (name, []))


def test_options():
    """Every command and every option still exists"""
    for command, options in json.loads(PLACE.read("options.json")).items():
        result = PLACE.run(command, "--help")
        has(result.out, f"Usage: fencepost {command}")
        listed = {name for names in re.findall(r"^  (-\S+)", result.out, re.M) for name in names.split(",")}
        same((command, sorted(set(options) - listed)), (command, []))


def test_checked_sheets():
    """The checked sheet of every lesson is graded as it was"""
    old, new = json.loads(PLACE.read("json/lab-grade.json")), output_of("lab", "grade", "sheets/checked")
    scores = [[(s["lesson"], s["first"], s["now"], s["of"], s["proved"]) for s in of["sheets"]] for of in (old, new)]
    same(len(scores[0]), LESSONS)
    same(scores[1], scores[0])


def test_blank_sheets():
    """The blank sheet of every lesson accepts the answers that were right"""
    for blank, checked in zip(sheets("blank"), sheets("checked")):
        text = PLACE.read(blank)
        for question, answer in re.findall(r'^  ("\d\w+"): (.*),$', PLACE.read(checked), re.M):
            text = text.replace(f"{question}: null", f"{question}: {answer}")
        same((blank, PLACE.run("lab", "check", PLACE.write("filled.json", text)).returncode), (blank, 0))


def test_recording():
    """A stored recording that lacks the quorum's leader is still reproduced"""
    same(PLACE.run("conform", "recording-without-quorum-leader.json").returncode, 0)


def test_campaign_is_merged():
    """A stored campaign is merged to the result that it had"""
    old, new = json.loads(PLACE.read("json/merge.json")), output_of("merge", "campaign", "--out", "merged")
    same(len(old["findings"]) > 0, True)
    same({key: new[key] for key in old}, old)


def test_campaign_is_resumed():
    """The interrupted shard of a stored campaign continues where it stopped"""
    shutil.copytree(PLACE.path("campaign"), PLACE.path("resumed"))
    search = ["scenarios/leader-crash.json", "--defect", "controller-epoch-reused", "--all", "--runs", "600"]
    has(PLACE.run("find", *search, "--out", "resumed", "--shard", "2/2").err, "continuing after 100 runs")
    same(output_of("merge", "resumed")["runs"], 600)


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
