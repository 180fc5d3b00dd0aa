"""Harms can be expected, and no expectation passes unchecked."""

import glob
import json
import os
import statistics

from assertions import has, same
from place import LIBRARY, Place

PLACE = Place()
CRASH = ["--rate", "10/s", "--fault", "crash b1 at 5s for 20s"]
ANY_LOSS = "records_lost >= 0"
LOSING = {
    "cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}},
    "clients": [{"producer": "p1", "acks": 1, "rate": "5/s"}],
    "faults": [{"at": "5s", "cut": [["b1"], ["b2", "b3", "zookeeper"]], "for": "30s"}],
}


def result(*arguments):
    return json.loads(PLACE.run(*arguments, "--format", "json").out)


def losing(*expected):
    return PLACE.write("losing.json", json.dumps({**LOSING, "expect": expected}))


def test_every_harm():
    """Each bound of each harm is exact, in `run` and in `test`"""
    asked = ["--acks", "1", "--rate", "10/s", "--fault", "cut b1 from brokers controllers at 5s for 20s"]
    asked += ["--seed", "1", "--until", "900s"]  # so that 99 % of the records are read
    harms = result("run", *asked)["impact"]["harms"]
    assert harms["records_lost"] > 0
    wanted = []
    for key, value in harms.items():
        for sign, is_met in [("<=", True), (">=", True), ("=", True), (">", False), *([("<", False)] if value else [])]:
            asked += ["--expect", f"{key.removesuffix('_us')} {sign} {value}{'us' if key.endswith('_us') else ''}"]
            wanted.append(is_met)
    same([row["met"] for row in result("run", *asked)["expectations"]], wanted)
    same([row["met"] for row in result("test", *asked)["scenarios"][0]["expectations"]], wanted)


def test_growing_harm():
    """A harm that still grows at the end can exceed its limit, but cannot keep it"""
    for limit, code in [("15s", 12), ("2s", 11)]:
        done = PLACE.run("run", *CRASH, "--until", "10s", "--expect", f"writes_stopped <= {limit}")
        same(done.returncode, code)
        has(done.out, "still")


def test_spread():
    """Many seeds give each harm's median, its worst value and the first seed with that value"""
    same(PLACE.run("new", "seeded", *CRASH, "--seed", "1").returncode, 0)  # so that `test` keeps the times too
    asked = ["seeded.json", "--seeds", "3:8"]
    runs = result("run", *asked)
    same(result("test", *asked, "-j", "2")["scenarios"][0]["harms"], runs["scenarios"][0]["harms"])
    for key, spread in runs["scenarios"][0]["harms"].items():
        values = [run["impact"]["harms"][key] for run in runs["runs"]]
        worst = max(values)
        wanted = {"median": statistics.median_low(values), "worst": worst, "worst_seed": 3 + values.index(worst)}
        same(spread, wanted | {"median_kind": "exact", "worst_kind": "exact"})


def test_search():
    """`find` saves a scenario that exceeds the limit, whichever way the goal is written"""
    for folder, goal in [("a", ["writes_stopped > 5s"]), ("b", ["writes_stopped <= 5s", "--unmet"])]:
        same(PLACE.run("find", "--rate", "5/s", "--runs", "50", "--out", folder, "--expect", *goal).returncode, 11)
        (found,) = glob.glob(PLACE.path(folder, "*met*.json"))
        assert result("run", found)["impact"]["harms"]["writes_stopped_us"] > 5_000_000


def test_other_mode():
    """Under --mode the guards fail, and the other expectations are named as dropped"""
    for guard in [
        {"never": "record_lost"},
        {"harm": "records_lost", "at_most": 0},
        {"name": "a", "never": "truncates"},
    ]:
        same((guard, PLACE.run("test", losing(guard), "--mode", "kraft").returncode), (guard, 11))
    path = losing({"fact": "controller_elected"}, {"name": "stable", "never": "controller_moved"}, ANY_LOSS)
    run = result("run", path, "--mode", "kraft")
    same((run["exit"], run["dropped_expectations"]), (0, ["controller_elected", "stable: never controller_moved"]))
    has(PLACE.run("test", path, "--mode", "kraft").out, "2 expectations dropped in kraft mode: controller_elected")
    same(PLACE.run("run", losing({"never": "record_lost", "producr": "p1"}), "--mode", "kraft").returncode, 65)


def test_vacuous():
    """A file with a guard that cannot fail opens, and its run is vacuous with a hint"""
    for guard, hint in [
        ({"never": "record_lost", "reason": "unclean"}, "unclean_election"),
        ({"never": "record_lost", "producer": "b1"}, "b1 cannot be the producer"),
        ({"never": "quorum_role"}, "ZooKeeper mode never emits"),
        ({"harm": "reads_stopped", "at_most": "1s"}, "needs a consumer"),
    ]:
        same(PLACE.run("validate", losing(guard)).returncode, 0)
        done = PLACE.run("test", losing(guard, ANY_LOSS))
        same((guard, done.returncode), (guard, 12))
        has(" ".join(done.out.split()), hint)
    for fact in ["controller_elected", "broker_unregistered", "quorum_role role=Leader"]:
        same(PLACE.run("run", *CRASH, "--never", fact).returncode, 12)
        same(PLACE.run("find", *CRASH, "--expect", fact).returncode, 12)


def test_failed_election():
    """A partition that finds no leader breaks `never election_failed` in both modes"""
    for mode in ("kraft", "zookeeper"):
        for replicas, partition, code in [("1", "t-0", 11), ("1", "t-1", 0), ("3", "t-0", 0)]:
            guard = f"election_failed partition={partition}"
            done = PLACE.run("run", *CRASH, "--mode", mode, "--replicas", replicas, "--never", guard)
            same((mode, replicas, partition, done.returncode), (mode, replicas, partition, code))
    own = PLACE.write("own.json", json.dumps([{"name": "led", "never": "election_failed"}]))
    has(PLACE.run("why", *CRASH, "--replicas", "1", "--invariants", own).out, "partition t-0, leader none")


def test_facts_of_each_mode():
    """No fact or value that a library scenario emits is taken to be impossible in its mode"""
    paths = sorted(glob.glob(os.path.join(LIBRARY, "*.json")))[:: 1 if "FENCEPOST_DRAWS" in os.environ else 5]
    emitted = {"kraft": set(), "zookeeper": set()}
    for run in result("run", *paths)["runs"]:
        mode = "kraft" if any(fact["fact"] == "quorum_role" for fact in run["facts"]) else "zookeeper"
        for fact in run["facts"]:
            words = [f"{key}={fact[key]}" for key in ("reason", "role", "error", "fault") if key in fact]
            emitted[mode].add(" ".join([fact["fact"], *words]))
    for mode, facts in emitted.items():
        run = result("run", "--until", "2s", "--mode", mode, *(f"--never={fact}" for fact in facts))
        assert len(facts) > 20
        same([row["text"] for row in run["expectations"] if not row["decided"]], [])


def test_own_invariants():
    """A search counts the user's invariants, and --breaks selects one of them"""
    idle = {"name": "commits-grow", "fact": "offset_committed", "per": "partition", "never_decreases": "offset"}
    search = ["find", "--rate", "2/s", "--runs", "20", "--invariants"]
    done = PLACE.run(*search, PLACE.write("own.json", json.dumps([idle])))
    same(done.returncode, 12)
    has(done.out, "commits-grow")
    PLACE.write("own.json", json.dumps([idle, {"name": "full", "never": "partition_state", "isr": {"at_most": 2}}]))
    for name, code in [("commits-grow", 12), ("full", 11), ("ful", 64)]:
        same((name, PLACE.run(*search, "own.json", "--breaks", name).returncode), (name, code))
