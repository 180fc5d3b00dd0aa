"""What `rehearse` does before a play: the script, the refusals and the timing.

ACCEPT=1 rewrites the scripts in tests/golden/scripts.
"""

import json
from pathlib import Path

import pytest

from assertions import has, same
from place import ROOT, Place
from rehearsing import is_accepting, library, rehearse

PLACE = Place()
PLAIN = {"cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}}, "clients": [{"producer": "p1"}], "until": "30s"}
# Ids of its own, racks, roles, triggers, voters, clients of other versions, and keys that the cluster must not get.
EVERYTHING = {
    "cluster": {
        "mode": "kraft",
        "version": "4.0",
        "brokers": [2, 10, 11],
        "controllers": 4,
        "voters": ["c1", "c2", "c3"],
        "down": ["c4"],
        "ephemeral": ["b11"],
        "racks": {"east": [2, 10], "west": [11, "c3"]},
        "config": {"kraft.version": 1, "log.flush.interval.messages": 1, "log.dirs": "/var/kafka"},
        "per_broker": {"b10": {"replica.lag.time.max.ms": 5000}},
        "topics": {"t": {"partitions": [[2, 10], [10, 11]], "record_size": 100}, "u": {"partitions": [[11]]}},
    },
    "clients": [
        {"consumer": "r1", "topic": "t", "start": "2s", "seek": 5, "config": {"client.rack": "west"}},
        {"producer": "p1", "topic": "t", "acks": 1, "rate": "10/s", "keys": ["a", "b", "c"], "version": "2.8"},
    ],
    "faults": [
        {"at": "1s", "start": "c4"},
        {"at": "2s", "create_topic": "u"},
        {"at": "3s", "alter_config": "t", "config": {"unclean.leader.election.enable": True}},
        {"at": "6s", "add_voter": "c4"},
        {"at": "8s", "cut": [["rack(west)"], ["rack(east)", "p1"]], "one_way": True},
        {"at": "9s", "heal": "all"},
        {"at": "10s", "cut": [["controller"], ["brokers"]], "for": "1s"},
        {"at": "12s", "pause": ["leader(t-0)", "replica(t-1, 1)"], "for": "1s"},
        {"at": "14s", "stop": "others(b2)"},
        {"when": {"fact": "stopped", "node": "b10"}, "after": "1s", "times": 2, "start": "b10"},
        {"when": {"isr(t-0)": ["b2"]}, "since": "5s", "elect": "t-1", "type": "unclean"},
    ],
    "until": "30s",
}


def dry_run(scenario, *options):
    """Returns the play of the JSON output and the text of its script. `scenario` is a library name or a dict."""
    path = scenario if isinstance(scenario, str) else PLACE.write("mine.json", json.dumps(scenario))
    result = rehearse(PLACE, path, "--dry-run", "--format", "json", *options)
    (play,) = result.json["plays"]
    same([call["call"] for call in result.calls if call["call"] != "check"], [])
    same(result.returncode, 0 if play["verdict"] == "ready" else 65)
    return {**play, "err": result.err}, PLACE.read(play["folder"] + "/script.json") if "folder" in play else None


def with_cluster(**members):
    return {**PLAIN, "cluster": {**PLAIN["cluster"], **members}}


def with_topic(**members):
    return with_cluster(topics={"t": {"partitions": [[1, 2, 3]], **members}})


def test_golden_scripts():
    """The scripts of several scenarios are those in tests/golden/scripts"""
    combined = with_cluster(mode="kraft", controllers=["b1", "b2", "b3"], boots_first="b2")
    for name, scenario in [
        ("skipped-epoch-wide",) * 2,
        ("zombie-controller",) * 2,
        ("everything", EVERYTHING),
        ("combined", combined),
    ]:
        golden = Path(ROOT, "tests", "golden", "scripts", name + ".json")
        script = dry_run(scenario, "--as-written")[1]
        if is_accepting():
            golden.write_text(script, encoding="utf-8")
        same(script, golden.read_text(encoding="utf-8"))


def test_left_out():
    """A key about addresses, folders or security reaches no real process, and a warning names it"""
    foreign = {"zookeeper.connect": "elsewhere:2181", "listeners": "SSL://:1", "metric.reporters": "Mine"}
    play, script = dry_run(with_cluster(config={**foreign, "num.io.threads": 3}), "--as-written")
    same(json.loads(script)["servers"][0]["config"], {"num.io.threads": "3"})
    has(play["err"], "does not get listeners, metric.reporters and zookeeper.connect")


@pytest.mark.long
def test_options():
    """--kafka-version and --set change the script, and --model-version and --defect do not"""
    settings = [
        "min.insync.replicas=3",
        "acks=1",
        "flush.messages=1",
        "num.io.threads=3",
        "producer.send.buffer.bytes=9",
        "connections.max.idle.ms=70000",
        "producer.socket.connection.setup.timeout.ms=3000",
    ]
    options = [word for setting in settings for word in ("--set", setting)]
    script = json.loads(dry_run("skipped-epoch-wide", "--as-written", "--kafka-version", "4.4", *options)[1])
    same((script["version"], script["features"]["eligible.leader.replicas.version"]), ("4.4", 1))
    shared = {"connections.max.idle.ms": "70000"}
    same(script["servers"][1]["config"], {"min.insync.replicas": "3", "num.io.threads": "3", **shared})
    same(script["topics"][0]["config"], {"min.insync.replicas": "3", "flush.messages": "1"})
    producer = script["producers"][0]["config"]
    same([producer[key] for key in ("acks", "enable.idempotence", "send.buffer.bytes")], ["1", "false", "9"])
    same([producer[key] for key in (*shared, "socket.connection.setup.timeout.ms")], ["70000", "3000"])
    judged_otherwise = dry_run("skipped-epoch-wide", "--model-version", "4.4", "--defect", "never-truncates")
    same(judged_otherwise[1], dry_run("skipped-epoch-wide")[1])
    same((judged_otherwise[0]["kafka_version"], judged_otherwise[0]["model_version"]), ("3.9", "4.4"))


def test_kafka_home():
    """The release in --kafka-home decides the version, and the player gets that folder as an absolute path"""
    PLACE.write("new/release", "4.4.0")
    PLACE.write("own/release", "9.0.0")
    same(json.loads(dry_run("skipped-epoch-wide", "--as-written", "--kafka-home", "new")[1])["version"], "4.4.0")
    (check,) = rehearse(PLACE, "skipped-epoch-wide", "--dry-run", "--as-written", "--kafka-home", "new").calls
    same(check["words"][:2], ["--kafka-home", str(Path(PLACE.name, "new").resolve())])
    has(dry_run("zombie-controller", "--kafka-home", "new")[0]["reasons"][0], "does not run in ZooKeeper mode")
    for options, words in [
        (["own"], "Kafka 9.0.0, for which the model has no rules"),
        (["new", "--kafka-version", "3.9"], "not 3.9"),
    ]:
        result = rehearse(PLACE, "skipped-epoch-wide", "--kafka-home", *options)
        same((result.returncode, result.calls), (64, []))
        has(result.err, words)
    same(
        dry_run("skipped-epoch-wide", "--as-written", "--kafka-home", "own", "--model-version", "4.4")[0]["verdict"],
        "ready",
    )


def test_feature_level():
    """Every server gets the cluster's metadata.version, but only in KRaft mode, and never that of one broker"""
    level = {"metadata.version": "3.6"}
    for scenario, options, expected in [
        (with_cluster(mode="kraft", config=level), [], {"3.6"}),
        (with_cluster(mode="kraft", config=level), ["--set", "metadata.version=3.5-IV2"], {"3.5-IV2"}),
        (with_cluster(mode="kraft", per_broker={"b1": level}), [], {None}),
        (with_cluster(config=level), [], {None}),
    ]:
        script = json.loads(dry_run(scenario, "--as-written", *options)[1])
        same({server["config"].get("metadata.version") for server in script["servers"]}, expected)


def test_refusals():
    """What a script cannot express is refused by its key, and leaves no folder"""
    throttled = "leader.replication.throttled.replicas"
    for key, scenario in [
        ("network", with_cluster(network="1Gbit/s")),
        ("disk", with_cluster(disk="100MB/s")),
        ("other_partitions", with_cluster(other_partitions=1000)),
        ("without", with_cluster(without=["KIP-320"])),
        ("boot", with_cluster(boot="together")),
        ("isr", with_topic(isr={"0": [1]})),
        ("holds", with_topic(holds="1MB")),
        (throttled, with_topic(config={throttled: "*"})),
        (throttled, {**PLAIN, "faults": [{"at": "1s", "alter_config": "t", "config": {throttled: "*"}}]}),
        ("throttle", {**PLAIN, "faults": [{"at": "1s", "reassign": "t-0", "to": [1, 2], "throttle": "1MB/s"}]}),
        ("pins", {**PLAIN, "faults": [{"at": "1s", "crash": "b1", "for": "9s", "pins": {"connect": "1s"}}]}),
        ("when", {**PLAIN, "faults": [{"when": {"fact": "controller_elected"}, "crash": "b2"}]}),
        ("defects", {**PLAIN, "defects": ["never-truncates"]}),
        ("delay", {**PLAIN, "faults": [{"at": "1s", "delay": [["b1"]], "by": "1s"}]}),  # the player's own
    ]:
        play, script = dry_run(scenario, "--as-written")
        same((key, play["verdict"], script), (key, "refused", None))
        same([reason.split(":")[0] for reason in play["reasons"]], [f'"{key}"'])


def faults_of(script):
    """The faults of skipped-epoch-wide at the times of its script."""
    faults = library("skipped-epoch-wide")["faults"]
    for fault, step in zip(faults, script["steps"], strict=False):
        fault["at"] = f"{step['at_ms']}ms"
        if "for_ms" in step:
            fault["for"] = f"{step['for_ms']}ms"
    return faults


def loses_record(faults):
    scenario = {**library("skipped-epoch-wide"), "faults": faults, "expect": [{"fact": "record_lost"}], "exposes": []}
    return PLACE.run("run", PLACE.write("moved.json", json.dumps(scenario))).returncode in (0, 12)


def moved(faults, index, by_ms):
    at = faults[index]["at"]
    milliseconds = float(at[:-2]) if at.endswith("ms") else float(at[:-1]) * 1000
    return [
        {**fault, "at": f"{round(milliseconds + by_ms)}ms"} if i == index else fault for i, fault in enumerate(faults)
    ]


@pytest.mark.long
def test_retimed():
    """A sensitive scenario gets a timing in which `run` loses the record with each fault moved by a second"""
    play, script = dry_run("skipped-epoch-wide")
    same((play["timing"], play["predicted"]["lost"]), ("retimed", 1))
    has("\n".join(play["sensitive_faults"]), '"cut b1 from b2 for 17.2 s" at 10.8 s comes 1 s earlier')
    same(loses_record(moved(library("skipped-epoch-wide")["faults"], 2, -1000)), False)
    script = json.loads(script)
    faults = faults_of(script)
    same([(i, by) for i in range(len(faults)) for by in (-1000, 1000) if not loses_record(moved(faults, i, by))], [])
    stop = script["steps"][4]
    has(play["timing_changes"], f"stop b3: at {stop['at_ms'] / 1000:g} s instead of 13.2 s")
    has(play["timing_changes"], f"the play ends at {script['until_ms'] / 1000:g} s instead of 60 s")


def test_as_written():
    """A robust scenario keeps its timing. So does one without a robust timing, whose sensitive fault is named"""
    for name, timing in [("leader-crash", "robust"), ("cut-at-the-high-watermark", "sensitive")]:
        play, script = dry_run(name)
        same((play["timing"], play["timing_changes"]), (timing, []))
        same(script, dry_run(name, "--as-written")[1])
        same(['"crash b2" at 7.3 s' in line for line in play["sensitive_faults"]], [True] * (timing == "sensitive"))
    same(dry_run("skipped-epoch-wide", "--as-written")[0]["timing"], "skipped")


def test_slow_restart():
    """A fault that relies on the model's fast restart is postponed, together with the later clients and the end"""
    scenario = with_cluster(config={"zookeeper.session.timeout.ms": 4000})
    scenario["clients"] = [{"producer": "p1"}, {"consumer": "r1", "start": "25s"}]
    scenario["faults"] = [{"at": "2s", "stop": "b1"}, {"at": "10s", "start": "b1"}, {"at": "13.7s", "elect": "t-0"}]
    play, script = dry_run(scenario)
    same(play["timing"], "retimed")
    has(play["sensitive_faults"][0], '"start b1" at 10 s', "takes 4 s to bring its server back")
    script = json.loads(script)
    later = script["steps"][2]["at_ms"] - 13_700
    same((later > 0, script["consumers"][0]["start_ms"], script["until_ms"]), (True, 25_000 + later, 30_000 + later))
    same(script["producers"][0]["count"], script["until_ms"] // 50 + 1)
    same(script["scenario"]["clients"][1]["start"], f"{25 + later / 1000:g}s")
