"""Tests `find --exhaustive` from the command line."""

import json
import re

import pytest

from assertions import has, same
from place import Place, source

PLACE = Place()
ELECTIONS = {
    "election-of-controller": "the controller",
    "election-of-quorum-leader": "the quorum's leader",
    "election-of-partition-leader": "the leader of t-0",
}


def printed(*arguments):
    result = PLACE.run(*arguments, "--format", "json")
    return result.returncode, json.loads(result.out)


@pytest.mark.long
def test_three_elections():
    """Each election survives every single fault, and the output has the count first and the bounds last"""
    for name, elected in ELECTIONS.items():
        ended = PLACE.run("find", name, "--exhaustive", "--failures", "1")
        same((name, ended.returncode), (name, 0))
        count = re.match(r"There are ([\d,]+) schedules", ended.out)[1]
        same(int(count.replace(",", "")) > 200, True)
        words = " ".join(ended.out.split())
        has(words, f"All {count} schedules were tried")
        has(words, f"during the election of {elected}.")


@pytest.mark.long
def test_defects():
    """A defect that the scenario alone does not expose is found, and the finding fails only with the defect"""
    for name, defect, failures in [
        ("election-of-controller", "takes-older-controller-epoch", "1"),
        ("election-of-quorum-leader", "votes-for-shorter-log", "1"),
        ("election-of-quorum-leader", "votes-by-length-alone", "1"),
        ("election-of-partition-leader", "elr-survives-unclean-shutdown", "2"),
    ]:
        same((defect, PLACE.run("run", name, "--defect", defect).returncode), (defect, 0))
        code, result = printed("find", name, "--exhaustive", "--failures", failures, "--defect", defect)
        (found,) = result["findings"]
        same((defect, found["faults_before"]), (defect, 1 + int(failures)))
        same((defect, code in (10, 11), PLACE.run("run", found["scenario"]).returncode), (defect, True, code))
        sound = {**json.loads(PLACE.read(found["scenario"])), "defects": []}
        same((defect, PLACE.run("run", PLACE.write("sound.json", json.dumps(sound))).returncode), (defect, 0))


def test_leaders_that_write_the_isr():
    """Under the rules of Kafka 2.6, the controller's election exposes an unchecked ISR write, and passes without it"""
    search = ["find", "election-of-controller", "--exhaustive", "--kafka-version", "2.6"]
    same(PLACE.run(*search).returncode, 0)
    same(PLACE.run(*search, "--defect", "isr-write-unchecked").returncode, 10)


@pytest.mark.long
def test_unfinished():
    """Too few runs and a missing shard end with 14, and all shards together give the result of one search"""
    search = ["find", "election-of-quorum-leader", "--exhaustive"]
    short = PLACE.run(*search, "--runs", "150")
    same(short.returncode, 14)
    has(short.out, "UNFINISHED  The search tried only 150 of")
    whole = PLACE.run(*search, "--jobs", "2")
    same(PLACE.run(*search, "--shard", "2/2", "--out", "shards").returncode, 14)
    part = PLACE.run("merge", "shards")
    same(part.returncode, 14)
    has(part.out, "not in this result: 1.")
    PLACE.run(*search, "--shard", "1/2", "--out", "shards")
    merged = PLACE.run("merge", "shards")
    same((merged.returncode, merged.out), (0, whole.out.split("\n\n", 1)[1]))
    result = printed("merge", "shards")[1]
    same((result["exhaustive"], result["runs"]), (True, result["schedules"]))
    same(result["events"], printed(*search, "--jobs", "1")[1]["events"])


def test_other_goal():
    """An expectation of the scenario is a goal too"""
    code, result = printed("find", "election-of-partition-leader", "--exhaustive", "--unmet")
    same((code, PLACE.run("run", result["findings"][0]["scenario"]).returncode), (11, 11))


@pytest.mark.long
def test_voters_keep_their_disks():
    """Without kraft.version=1 no voter gets a new disk, and the bounds say so"""
    code, result = printed("find", "election-of-quorum-leader", "--exhaustive", "--set", "kraft.version=0")
    same(code, 0)
    has(result["bounds"], "The search tried a new disk on b1.")
    has(" ".join(result["bounds"]), "No voter got a new disk")


def test_mistakes():
    """A search that could not give its guarantee is refused"""
    scenario = json.loads(source("scenarios", "library", "election-of-partition-leader.json"))
    calm = PLACE.write("calm.json", json.dumps({**scenario, "faults": []}))
    large = PLACE.write("large.json", json.dumps({**scenario, "cluster": {**scenario["cluster"], "brokers": 40}}))
    for arguments, words in [
        ([], "needs a scenario"),
        ([calm], "whose faults cause an election"),
        ([large], "at most 16 servers"),
        (["election-of-controller", "--failures", "4"], "from 1 to 3"),
    ]:
        ended = PLACE.run("find", *arguments, "--exhaustive")
        same((arguments, ended.returncode, ended.out), (arguments, 64, ""))
        has(ended.err, words)
