"""Tests `rehearse --client` without Kafka."""

import json
from pathlib import Path

import pytest

from assertions import has, same
from place import Place
from rehearsing import rehearse, rehearse_client

PLACE = Place()


def script_of(*arguments):
    result = rehearse_client(PLACE, *arguments, "--format", "json")
    assert result.returncode == 0, result.err
    return json.loads(PLACE.read(result.json["folder"] + "/script.json"))


def test_default_cluster():
    """Without a file, the command replaces the default cluster's clients, and runs in the user's folder"""
    script = script_of()
    same((script["producers"], script["consumers"], len(script["topics"][0]["assignment"])), ([], [], 3))
    folder = str(Path(PLACE.name).resolve())
    same(script["application"], {"command": './service "{bootstrap}"', "folder": folder, "has_end": False})


def test_times():
    """A long scenario keeps its times"""
    (step,) = script_of("--fault", "crash b1 at 200s for 300s")["steps"]
    same((step["at_ms"], step["for_ms"]), (200_000, 300_000))


def test_end():
    """Only an end that the user has given stops the command"""
    same(script_of("--until", "9s")["application"]["has_end"], True)
    for end in ({}, {"until": "9s"}):
        PLACE.write("scenario.json", json.dumps({"cluster": {"mode": "kraft"}, **end}))
        same(script_of("scenario.json")["application"]["has_end"], bool(end))


@pytest.mark.long
def test_results():
    """The text has the story, and a failing command outweighs a play that departed from its script"""
    for members, code, words in [
        ({}, 0, "time 0 is the command's first write\n   5.000  crash b1\n   9.000  the command exited with code 0"),
        ({"command_exit": None}, 0, "the command was stopped"),
        ({"zero": "exit"}, 0, "which wrote nothing"),
        ({"reasons": ["too busy"]}, 12, "not played as written: too busy"),
        ({"reasons": ["too busy"], "command_exit": 3}, 11, "exited with code 3"),
    ]:
        result = rehearse_client(PLACE, **members)
        has(result.out, words)
        same((result.returncode, rehearse_client(PLACE, "--format", "json", **members).json["exit"]), (code, code))


def test_mistakes():
    """Wrong arguments, a refused scenario and a failed player have their own exit codes"""
    for arguments in (["--dry-run"], ["--repeat", "2"], ["--format", "junit"], ["--client", "b"], ["a", "b"]):
        result = rehearse_client(PLACE, *arguments)
        same((result.returncode, result.calls), (64, []))
    same(rehearse(PLACE, "--client", "").returncode, 64)
    PLACE.write("defect.json", json.dumps({"cluster": {}, "defects": ["never-truncates"]}))
    result = rehearse_client(PLACE, "defect.json")
    has(result.err, "cannot plant a defect")
    same(result.returncode, 65)
    same(rehearse(PLACE, "--client", "true", plays={"scenario": 12}).returncode, 12)
