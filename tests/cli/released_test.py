"""What people have stored with commits 78bbe2f and c759a251 still opens.

The files of tests/released are those of these commits, and are never edited. Recordings are never edited either, so
the suite `conform` holds them.
"""

import json
import os

from assertions import has, same
from place import ROOT, Place, source

PLACE = Place()


def released(name):
    return os.path.join(ROOT, "tests", "released", name + ".json")


def test_scenarios():
    """Its scenarios pass, and the one with every key loads"""
    names = ["zombie-controller", "tokyo-reads-locally", "kraft-leader-dies", "reassign-under-load"]
    has(PLACE.run("test", *map(released, names), "--seeds", "1:2").out, "4 passed, 0 failed")
    same(PLACE.run("validate", released("everything")).returncode, 0)


def test_sheet():
    """Its answer sheet is judged, to the last answer"""
    sheet = source("tests", "released", "lab_sheet.json")
    for hole, answer in {"1a": 1, "1b": 1, "1c": 0, "1d": 1, "2a": 1, "2b": '"no"'}.items():
        sheet = sheet.replace(f'"{hole}": null', f'"{hole}": {answer}')
    same(PLACE.run("lab", "check", PLACE.write("right.json", sheet)).returncode, 0)
    wrong = sheet.replace('"2b": "no"', '"2b": "yes"')
    same(PLACE.run("lab", "check", PLACE.write("wrong.json", wrong)).returncode, 11)


def test_cured_audit_finding_passes_although_records_fail():
    finding = released("c759a251/lost-payments-94a757")
    same(PLACE.run("test", finding).returncode, 11)
    cured = PLACE.run("test", finding, "--set", "unclean.leader.election.enable=false", "--format", "json")
    same(cured.returncode, 0)
    assert json.loads(cured.out)["scenarios"][0]["harms"]["records_failed"]["worst"] > 0


def test_cured_search_finding_passes():
    finding = released("c759a251/lost-unclean-election-b47dd7")
    same(PLACE.run("test", finding).returncode, 11)
    same(PLACE.run("test", finding, "--replicas", "3", "--set", "min.insync.replicas=2").returncode, 0)
