"""scenarios/history has a scenario for each change of Kafka that `describe history` knows. It passes, and without the
change it fails."""

import json
import os

import pytest
from place import Place, ROOT, fewer
from assertions import same

run = Place().run

HISTORY = os.path.join(ROOT, "scenarios", "history")
SEEDS = f"1:{fewer(3)}"
FAILED = (10, 11)

MIXED = "one sees it only where a producer writes to several partitions at once"
SETTING = "it only brought a setting, and --without leaves the setting in force"
DEFAULT = "it only changed a default, which defaults_oracle_test compares with Kafka's"
CHECK = "it decides with which settings a producer starts, and the loader judges that by the version alone"
NO_UPGRADE = "a broker that runs registers again only after an upgrade of the metadata, which a scenario cannot do"
# A row that gets a scenario leaves this table.
NOT_SHOWN = {
    "KIP-144": "one sees it only by the number of attempts to connect, and no fact tells them",
    "PR-10306": "one sees it only by the longest wait for a connection that nobody answers, after four failures",
    "KAFKA-14393": "it takes days until there are 100 MiB of metadata",
    "KAFKA-5494": CHECK,
    "KAFKA-17927": CHECK,
    "KAFKA-7831": "a producer that has a record for the partition asks in any case",
    "KAFKA-12152": MIXED,
    "KAFKA-13834": MIXED,
    "KAFKA-14831": "it takes a batch that expires during its first attempt",
    "KAFKA-13790": "no news of a partition come out of order in the model",
    "KIP-881": "the assignment ignores racks, so consumer_group_test checks only that a rebalance begins",
    "KAFKA-16757": NO_UPGRADE,
    "KAFKA-16536": "the same release brought KAFKA-17030, by which a controller finds the leader itself",
    "KAFKA-16952": NO_UPGRADE,
    "KAFKA-8206": CHECK,
    "KAFKA-4203": DEFAULT,
    "KIP-134": DEFAULT,
    "KIP-735": DEFAULT,
    "KIP-345": SETTING,
    "KIP-853": SETTING,
    "KAFKA-8365": "a consumer that has it names the leader epoch, so a follower that it did not choose refuses it anyway",
    "KIP-380-requests": "it takes a control request that outlives a process, which kip-380.json does not time",
    "KAFKA-10674": "one sees it only by the copies of a request that a paused controller finds, and no fact tells them",
    "PR-20629": "it changes only when the last known leader is written",
    "KAFKA-16926": "one sees it only by the number of BeginQuorumEpoch requests, and no fact tells them",
}


def file_of(change):
    return change.lower() + ".json"


def changes():
    result = run("describe", "history", "--format", "json")
    same((result.returncode, result.err), (0, ""))
    rows = json.loads(result.out)["history"]
    for row in rows:
        shown = None if row["name"] in NOT_SHOWN else f"scenarios/history/{file_of(row['name'])}"
        same(row["scenario"], shown)
    return [row["name"] for row in rows]


def exit_codes(*arguments):
    """Of each run, with the name of its file."""
    result = run("run", *arguments, "--seeds", SEEDS, "--format", "jsonl")
    runs = [json.loads(line) for line in result.out.splitlines()]
    if not runs:
        raise AssertionError(f"{arguments} ended with {result.returncode} and told no run:\n{result.err}")
    return [(os.path.basename(each["file"]), each["exit"]) for each in runs]


def test_files():
    """Each change has its scenario or a reason for having none, and each scenario has its change"""
    rows = changes()
    files, wanted = set(os.listdir(HISTORY)), {file_of(each) for each in rows if each not in NOT_SHOWN}
    same((sorted(wanted - files), sorted(files - wanted)), ([], []))
    same([each for each in NOT_SHOWN if each not in rows], [])


@pytest.mark.long
def test_with_the_change():
    """Each scenario passes in the release that it names"""
    paths = [os.path.join(HISTORY, name) for name in sorted(os.listdir(HISTORY))]
    same([each for each in exit_codes(*paths) if each[1] != 0], [])


@pytest.mark.long
def test_without_the_change():
    """Each scenario fails without its change"""
    shown = [each for each in changes() if each not in NOT_SHOWN]
    codes = [code for each in shown for code in exit_codes(os.path.join(HISTORY, file_of(each)), "--without", each)]
    same([each for each in codes if each[1] not in FAILED], [])


def test_spellings():
    """Every spelling of a release gives the same run, with the defaults of that release"""
    for spelling, name in [("0.11", "0.11.0"), ("2.4.01", "2.4.1")]:
        question = ["--kafka-version", spelling, "--until", "2s", "--set", "acks=1", "--set", "acks=all"]
        expected = run("run", *question[2:], "--kafka-version", name).out.splitlines()
        same(run("run", *question).out.splitlines()[:-2], expected[:-2])  # the next line repeats the command
        same(run("new", f"{name}.json", *question).returncode, 0)
        same(run("run", f"{name}.json").out.splitlines()[1:-2], expected[1:-2])
        same(run("find", "--kafka-version", spelling, "--runs", "2").returncode in (64, 65, 70), False)
