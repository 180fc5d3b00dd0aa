"""find, shrink and merge, as people call them."""

import glob
import json
import random
import subprocess
import time

from assertions import has, same
from place import Place, source

PLACE = Place()
SHORT = {"zookeeper.session.timeout.ms": 4000, "replica.lag.time.max.ms": 4000, "request.timeout.ms": 4000}
DEFECT = ["--defect", "election-outside-isr"]


def cluster(replicas, **more):
    scenario = {
        "cluster": {
            "config": {**SHORT, "auto.leader.rebalance.enable": False, "leader.imbalance.check.interval.seconds": 5},
            "topics": {"t": {"partitions": [replicas]}},
        },
        "clients": [
            {
                "producer": "p1",
                "acks": "all",
                "rate": "1/s",
                "config": {"request.timeout.ms": 9000, "delivery.timeout.ms": 20000},
            }
        ],
        "until": "20s",
    }
    return PLACE.write("s.json", json.dumps({**scenario, **more}))


def printed(*arguments):
    result = PLACE.run(*arguments, "--format", "json")
    return result.returncode, json.loads(result.out)


def test_one_failure_first():
    """One copy is lost by one failure, and every command opens what was found"""
    code, result = printed("find", cluster([2]), "--lost", "--failures", "4")
    (found,) = result["findings"]
    same((code, len(found["faults"])), (10, 1))
    has(PLACE.run("run", found["scenario"]).out, "\nFAIL", "expected records_lost <= 0; found")
    has(PLACE.run("why", found["scenario"], "record_lost").out, "power loss of b2")
    for command in ("step", "report", "compare", "validate"):
        same((command, PLACE.run(command, found["scenario"]).returncode), (command, 0))


def test_topics_without_producer():
    """A search for a loss names the topics that it looked at, and report calls a destroyed only replica lost"""
    topics = {"t": {"partitions": [[2]]}, "idle": {"partitions": [[1]]}}
    scenario = {"cluster": {"mode": "kraft", "topics": topics}, "clients": [{"producer": "p1", "topic": "t"}]}
    words = " ".join(PLACE.run("find", PLACE.write("two.json", json.dumps(scenario)), "--lost").out.split())
    has(words, "only at the topics that have a producer with acks=all: t. fencepost audit covers the other topic")
    same("fencepost audit" in PLACE.run("find", cluster([2]), "--lost").out, False)
    wiped = PLACE.write("wiped.json", json.dumps({**scenario, "faults": [{"at": "5s", "wipe": "b2"}]}))
    has(PLACE.run("report", wiped).out, "wiped.html  LOST  ")


def test_feature_level():
    """A feature level from --set has the effect that it has in the file, and a finding keeps it"""
    key = "inter.broker.protocol.version"
    scenario = json.loads(source("scenarios", "library", "follower-pause.json"))
    scenario["cluster"]["config"][key] = "2.5"
    in_file = printed("run", PLACE.write("level.json", json.dumps(scenario)))[1]["fingerprint"]
    same(printed("run", "follower-pause", "--set", key + "=2.5")[1]["fingerprint"], in_file)
    same(printed("run", "follower-pause")[1]["fingerprint"] != in_file, True)
    refused = PLACE.run("run", "follower-pause", "--set", key + "=banana")
    same(refused.returncode, 64)
    has(refused.err, "error[bad-value]")
    (found,) = printed("find", cluster([2]), "--lost", "--set", key + "=2.5", "--out", "level")[1]["findings"]
    same(json.loads(PLACE.read(found["scenario"]))["cluster"]["config"][key], "2.5")


def test_honest_no():
    """Nothing found ends with 0 if everything was tried, and with 14 if the budget is over"""
    file = cluster([1, 2, 3])
    ended = PLACE.run("find", file, "--offline", "60s", "--failures", "1")
    same(ended.returncode, 0)
    has(ended.out, "schedules with one failure leaves a partition without a leader for 60 s")
    same(PLACE.run("find", file, "--offline", "60s", "--failures", "1", "--runs", "20").returncode, 14)
    code, result = printed("find", file, "--offline", "60s")
    same((code, len(result["findings"][0]["faults"])), (11, 2))
    harms = printed("run", result["findings"][0]["scenario"])[1]["impact"]["harms"]
    same(harms["no_leader_us"] >= 60_000_000, True)


def test_other_goals():
    """Silence, an expectation that comes true and one that fails are goals"""
    file = cluster([1, 2, 3], expect=[{"at": "19s", "leader(t-0)": "b1"}])
    for goal, verdict in [
        (["--silent", "3s"], 11),
        (["--expect", '{"at": "19s", "isr(t-0)": ["b1"]}'], 0),
        (["--expect", "controller_elected"], 0),
        (["--unmet"], 11),
    ]:
        code, result = printed("find", file, *goal)
        (found,) = result["findings"]
        same((goal, code, len(found["faults"]), PLACE.run("run", found["scenario"]).returncode), (goal, 11, 1, verdict))


def test_workers_and_shards():
    """One worker, three workers and three merged shards find the same; a defect has one finding for each severity"""
    search = ["find", cluster([2, 3]), *DEFECT, "--all", "--runs", "750", "--out", "shards"]
    code, whole = printed(*search, "--jobs", "1")
    same((code, len(whole["findings"]), whole["findings"][0]["times"] > 1), (10, 2, True))
    same(PLACE.run("run", whole["findings"][0]["scenario"]).returncode, 10)
    same(printed(*search, "--jobs", "3")[1], whole)
    for shard in ("3/3", "1/3"):
        PLACE.run(*search, "--shard", shard)
    has(PLACE.run("merge", "shards").out, "not in this result: 2.")
    PLACE.run(*search, "--shard", "2/3")
    code, merged = printed("merge", "shards")
    for member in ("runs", "events", "findings", "causes"):
        same((code, merged[member]), (10, whole[member]))
    has(PLACE.run("merge", "shards", "shards").err, "shard 1 is given twice")
    PLACE.run("find", "s.json", "--runs", "1", "--shard", "1/3", "--out", "shards")
    has(PLACE.run("merge", "shards").err, "another search")


def test_resume():
    """A search that is killed goes on where it was, and ends as one that was not"""
    search = ["find", cluster([2]), "--lost", "--all", "--runs", "1500", "--jobs", "1", "--out", "killed"]
    with subprocess.Popen([PLACE.program, *search], cwd=PLACE.name) as process:
        while process.poll() is None and not glob.glob(PLACE.path("killed", "*.campaign")):
            time.sleep(0.002)
        process.kill()
    resumed, fresh = PLACE.run(*search), PLACE.run(*search)
    has(resumed.err, "continuing after")
    same((resumed.out, fresh.err), (fresh.out, ""))


def test_shrink():
    """Of thirty faults the two that break the invariant are left, in a small cluster and at round times"""
    scenario = json.loads(source("tests", "random", "neutral.json"))
    scenario["cluster"]["topics"]["u"]["partitions"][0] = [4, 2]
    dice = random.Random(1)
    scenario["faults"] = [
        {"at": f"{dice.randrange(2000, 40000)}ms", "delay": f"b{dice.randrange(1, 5)}", "by": "7ms", "for": "1234ms"}
        for _ in range(28)
    ]
    scenario["faults"] += [
        {"at": "9123ms", "cut": [["b2"], ["b4"]], "for": "23456ms"},
        {"at": "21234ms", "crash": "b4", "for": "17321ms"},
    ]
    same(PLACE.run("shrink", PLACE.write("big.json", json.dumps(scenario)), *DEFECT).returncode, 0)
    small = json.loads(PLACE.read("big-small.json"))
    same([list(fault)[1] for fault in small["faults"]], ["cut", "crash"])
    same([fault for fault in small["faults"] if not (fault["at"][:-1] + fault["for"][:-1]).isdigit()], [])
    same((small["cluster"]["brokers"], list(small["cluster"]["topics"])), ([2, 4], ["u"]))
    same(len(small["cluster"].get("config", {})) < 4 and int(small["until"][:-1]) < 30, True)
    for words in ("VIOLATED clean-election", "/brokers/ids/4 "):
        has(PLACE.run("run", "big-small.json").out, words)
    same(PLACE.run("shrink", "big.json", *DEFECT, "--out", "big.json").returncode, 64)
    same(json.loads(PLACE.read("big.json")), scenario)


def test_same_reason():
    """Shrinking keeps both replicas, though one alone would lose records by fewer faults"""
    faults = [{"at": "3s", "crash": "follower(t-0)", "for": "40s"}, {"at": "15s", "power_loss": "b2", "for": "10s"}]
    small = json.loads(PLACE.run("shrink", cluster([2, 3], faults=faults, until="60s"), "--out", "-").out)
    same((len(small["faults"]), small["cluster"]["topics"]["t"]["partitions"]), (2, [[2, 3]]))


def test_mistakes():
    """Each mistake is named"""
    file = cluster([1], clients=[])
    for arguments, code, words in [
        (["find", "leader-crsh"], 65, 'did you mean "leader-crash"'),
        (["find", file, "--breaks", "isr-complte"], 64, 'did you mean "isr-complete"'),
        (["find", file, "--breaks", "quorum-led"], 64, "no invariant of zookeeper mode"),
        (["find", file, "--lost"], 64, "needs a producer"),
        (["find", file, "--lost", "--unmet"], 64, "one goal at a time"),
        (["find", file, "--offline", "1,5s"], 64, "1.5s"),
        (["find", file, "--shard", "0/4"], 64, "K from 1 to N"),
        (["find", file, "--expect", "truncated"], 64, "truncates"),
        (["find", file, "--out", file], 64, "cannot make the folder"),
        (["shrink", file], 12, "nothing in this scenario"),
        (["merge", file], 65, "not a record of a search"),
    ]:
        ended = PLACE.run(*arguments)
        same((arguments, ended.returncode), (arguments, code))
        has(ended.err, words)
    has(PLACE.run("run", cluster([1], defects=["commit-alone"])).err, 'did you mean "commits-alone"')


def test_replay_as_scenario():
    """conform --out writes a scenario that other commands open, and replaces no file"""
    recording = PLACE.write("real.json", source("tests/recordings/v26-leader-cut-from-zk.json"))
    same(PLACE.run("conform", recording, "--seeds", "10", "--out", "night.json").returncode, 0)
    has(PLACE.run("run", "night.json").out, "\nLOST")
    same(PLACE.run("report", "night.json").returncode, 0)
    same(PLACE.run("conform", recording, "--seeds", "1", "--out", cluster([1])).returncode, 64)
    has(PLACE.run("conform", recording, recording, "--out", "two.json").err, "one recording")


def test_wrong_pins():
    """Mistakes in the pins of a boot are named"""
    start = {"node": "b1", "at": "-9s"}
    for pins, words in [
        ([], "is an object"),
        ({}, "processes that start"),
        ({"starts": [3]}, "which process starts"),
        ({"starts": [start, start]}, "appears twice"),
        ({"starts": [{**start, "burst": 2}]}, "the start of a server"),
        ({"starts": [start], "begins": "-5s"}, '"at"'),
    ]:
        ended = PLACE.run("run", cluster([1], pins=pins))
        same(ended.returncode, 65)
        has(ended.err, words)


def test_damaged_records():
    """A damaged record is read or refused"""
    text = PLACE.run("find", cluster([2]), "--lost", "--format", "json").out
    dice = random.Random(2)
    codes = set()
    for _ in range(60):
        record = json.loads(text)
        part = dice.choice([record, record["causes"][0]])
        part[dice.choice(list(part))] = dice.choice([None, -1, 2**63 - 1, "../x", [], [0], [[]], {}])
        codes.add(PLACE.run("merge", PLACE.write("damaged/r.campaign", json.dumps(record))).returncode)
    same(codes - {14}, {10, 65})
