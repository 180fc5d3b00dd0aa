"""What releases made with --on-kafka keeps working, without Java.

Fake players return the stored play of Kafka, and the new plays of a search.
"""

import json
import shutil
from pathlib import Path

import pytest

import kafka_search_test as searcher
import on_kafka_test as tester
from assertions import has, same
from place import ROOT

RELEASED = Path(ROOT, "tests", "released")
SEARCH = ["9ab619e5/searched.json", "--classpath", "my change", "--until", "5s", "--all", "--runs", "4"]


@pytest.fixture(scope="module", autouse=True)
def released_files():
    for place in (tester.PLACE, searcher.PLACE):
        for folder in ("9ab619e5", "ee0867bf"):
            shutil.copytree(RELEASED / folder, place.path(folder))


def stored(name, release="9ab619e5"):
    return json.loads((RELEASED / release / name).read_text(encoding="utf-8"))


def like(old, new):
    """`new` without the members that `old` lacks."""
    if isinstance(old, dict) and isinstance(new, dict):
        return {key: like(old[key], new[key]) for key in old.keys() & new.keys()}
    if isinstance(old, list) and isinstance(new, list):
        return [*map(like, old, new, strict=False), *new[len(old) :]]
    return new


def played(command, *arguments, release="9ab619e5"):
    play = {part: stored(f"play/{part}.json", release) for part in ("findings", "recording")}
    return tester.played(*arguments, "--format", "json", command=command, **play)


def steps_in(script):
    return [{key: value for key, value in step.items() if key != "text"} for step in script["steps"]]


def test_play():
    """The stored play of an upgrade keeps its verdict"""
    result = played("test", "9ab619e5/upgrade.json")
    old, new = stored("json/test-on-kafka.json"), json.loads(result.out)
    same(result.returncode, 0)
    then, now = ([(row["line"], row["met"]) for row in each["scenarios"][0]["expectations"]] for each in (old, new))
    same(now, then)


def test_words():
    """The words of faults that only Kafka's code has give the player the same steps"""
    for name, options in [("upgrade", []), ("application", ["--client", "java Main"])]:
        played("test", f"9ab619e5/{name}.json", "--seed", "1", *options)
        old = stored(f"play/{name}-steps.json")
        same(like(old, steps_in(json.loads(tester.PLACE.read("script.json")))), old)


def test_campaign_is_merged():
    """The shards of a search of Kafka are merged to the same result, and the saved scenario is still played"""
    result = searcher.PLACE.run("merge", "9ab619e5/campaign", "--out", "merged", "--format", "json")
    old = stored("json/merge-on-kafka.json")
    same((result.returncode, like(old, json.loads(result.out))), (10, old))
    [cause] = old["causes"]
    same(searcher.PLACE.read(cause["scenario"]).splitlines(), cause["lines"])
    played("test", searcher.PLACE.path(cause["scenario"]))
    same(
        [(step["do"], step["at_ms"]) for step in json.loads(tester.PLACE.read("script.json"))["steps"]],
        [("stop", 1000)],
    )


def test_transactions_and_storage():
    """A scenario with transactions, a copier and an operator's actions gives the same script, and its play is read"""
    new = json.loads(played("run", "ee0867bf/storage.json", release="ee0867bf").out)
    script, old = stored("play/script.json", "ee0867bf"), stored("play/result.json", "ee0867bf")
    same(like(script, json.loads(tester.PLACE.read("script.json"))), script)
    new["broken"] = [row["name"] for row in new["invariants"] if not row["held"]]
    same(like(old, new), old)


def test_campaign_of_application():
    """A merged search of an application keeps its finding, and the options that repeat the finding"""
    result = searcher.PLACE.run("merge", "ee0867bf/kafka-campaign")
    same(result.returncode, 10)
    has(result.out, "b2 lacks it (isr-complete)", "--client 'java Main' --instances 2 --feed t --records 20 --rate 2/s")


def resumed(record, shard):
    """A search's id covers its classes and its first script, so the record gets the id of today's search."""
    search = [*SEARCH, "--shard", shard, "--format", "json"]
    searcher.find(["none"], *search, "--out", "kafka-found")
    [file] = Path(searcher.PLACE.path("kafka-found")).glob("*.campaign")
    file.write_text(json.dumps({**record, "campaign": json.loads(file.read_text())["campaign"]}))
    return searcher.find(["none"], *search, "--out", "kafka-found", continues=True)


def test_campaign_is_resumed():
    """An interrupted search of Kafka plays only its remaining play, and keeps its counts and its finding"""
    old = stored("interrupted.campaign")
    result = resumed(old, "2/2")
    has(result.err, "continuing after 1 play")
    same((result.returncode, sum(script["search"]["draws_for_ms"] > 0 for script in result.scripts)), (10, 1))
    new = json.loads(result.out)
    same((new["runs"], new["kafka"]["episodes"], new["events"]), (2, old["kafka"]["episodes"] + 3, old["events"] + 10))
    for key in ("cause", "sentence", "run", "faults", "lines"):
        same((key, [cause[key] for cause in new["causes"]]), (key, [old["causes"][0][key]]))
