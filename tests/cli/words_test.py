"""Words mean the same in a file as in --fault and --expect, and their mistakes get advice in words."""

import json
import re

from assertions import has, same
from place import Place

PLACE = Place()
BASE = {
    "cluster": {"mode": "kraft", "brokers": 4, "topics": {"t": {"partitions": [[1, 2, 3]]}}},
    "clients": [{"producer": "p1", "acks": "all", "rate": "2/s"}],
}
KEYS = {"--fault": "faults", "--expect": "expect"}
# Each mistake has all the words that its advice may offer. Other words would not mean the same, or would not load.
MISTAKES = [
    ("--fault", "gc b1 for 10s", ["pause b1 for 10s"]),
    ("--fault", "kill b2 at 5s", ["crash b2 at 5s"]),
    ("--fault", "b1 crashes at 5s", ["crash b1 at 5s"]),
    ("--fault", "partition b1 and b2", ["cut b1 and b2"]),
    ("--fault", "crash b1 during 5s", ["crash b1 for 5s"]),
    ("--fault", "crash b1 in 5s", ["crash b1 at 5s"]),
    ("--fault", "kill leader of t-0 at 5s", ["crash leader(t-0) at 5s"]),
    ("--fault", "unpause b1 at 5s", ["resume b1 at 5s"]),
    ("--fault", "drop b2 at 7s", ["lose b2 at 7s ratio 10%"]),
    ("--fault", "crash b1 for 5s every 30s", ["crash b1 for 5s at 10s", "crash b1 for 5s at 40s"]),
    ("--fault", "pause b1 every 20s at 1s", ["pause b1 for 10s at 1s", "pause b1 for 10s at 21s"]),
    ("--fault", "pause b1 every 20s at 1s..5s", []),
    ("--fault", "lose b1 for 5s", ["lose b1 for 5s ratio 10%"]),
    ("--fault", "delay b1 100ms", ["delay b1 by 100ms"]),
    ("--fault", "crash b1 10s", ["crash b1 at 10s", "crash b1 for 10s"]),
    ("--fault", "crash b1 for", ["crash b1 for 10s"]),
    ("--fault", "crash b2 for", []),
    ("--fault", "crash at 5s", []),
    ("--fault", "crash b1 before 5s", []),
    ("--fault", "crash b1 between 5s and 9s", []),
    ("--fault", "fail disk b1", []),
    ("--fault", "crash b1 when leader(t-0) == b1", []),
    ("--fault", "cut b1 from b2 from b3", []),
    ("--fault", "heal b1", ["heal b1 from b2"]),
    ("--fault", "start b1 for 5s", []),
    ("--fault", "reassign t-0", ["reassign t-0 to b2 b3"]),
    ("--fault", "alter_config t", ["alter_config t min.insync.replicas=1"]),
    ("--fault", "upgrade cluster to", ["upgrade cluster to 4.4"]),
    ("--fault", "upgrade cluster to 4.0 with controller.quorum.voters= at 5s", []),
    ("--expect", "no data loss", ["records_lost == 0"]),
    ("--expect", "no records lost", ["records_lost == 0"]),
    ("--expect", "no duplicates", ["records_duplicated == 0"]),
    ("--expect", "no record_lost", ["never record_lost"]),
    ("--expect", "no record_lost after 5s", []),
    ("--expect", "not leader(t-0) == b1 at 5s", []),
    ("--expect", "no data loss after 5s", []),
    ("--expect", "data loss", []),
    ("--expect", "downtime < 4s", ["writes_stopped < 4s", "reads_stopped < 4s"]),
    ("--expect", "availability > 99%", []),
    ("--expect", "writes_stopped at most 7s", ["writes_stopped <= 7s"]),
    ("--expect", "writes_stopped(t-0) <= 1s", []),
    ("--expect", "writes_stopped <= 1s after 5s", []),
    ("--expect", "records_lost != 0", ["records_lost > 0"]),
    ("--expect", "records_lost != 3", []),
    ("--expect", "never records_lost > 3", ["records_lost <= 3"]),
    ("--expect", "never leader(t-0) == b2", []),
    ("--expect", "all is well", []),
    ("--expect", "leader(t-0) == b1", ["leader(t-0) == b1 at 60s", "always leader(t-0) == b1"]),
    ("--expect", "leader(t-0) > b1 at 5s", []),
    ("--expect", "isr(t-0) == none at 5s", []),
    ("--expect", "hw(t-0, b1) >= many at 5s", []),
    ("--expect", "never became_leader b2", []),
]


def scenario(name="words.json", **members):
    return PLACE.write(name, json.dumps({**BASE, **members}, indent=1))


def result(*arguments):
    ended = PLACE.run("run", *arguments, "--format", "json")
    assert ended.returncode in (0, 11, 12), ended.err
    return json.loads(ended.out)


def essence(*arguments):
    runs = result(*arguments, "--seeds", "1:2")["runs"]
    return [
        (run["fingerprint"], run["verdict"], [(row["text"], row["met"]) for row in run["expectations"]]) for run in runs
    ]


def test_same_meaning():
    """Words in a file give the runs and the verdicts of the options, with the same windows and end"""
    limits = ["writes_stopped <= 5s", "never record_lost", "became_leader node=b2", "leader(t-0) == b1 at 1s"]
    for faults, options in [
        (["crash leader(t-0) for 40s"], []),
        (["crash b1 for 12s", "pause b2 at 12s..20s for 3s"], ["--set", "broker.session.timeout.ms=20000"]),
        (["rolling_restart brokers at 5s every 10s for 3s"], ["--until", "50s"]),
        (["cut b1 from controllers at 5s until 30s"], ["--mode", "zookeeper"]),
        (['{"crash": "b1", "for": "12s"}'], []),
        (["crash b4 at 5s"], []),
    ]:
        expect = limits[:2] if "--mode" in options or "b4" in faults[0] else limits
        typed = [
            word for key, each in (("--fault", faults), ("--expect", expect)) for one in each for word in (key, one)
        ]
        same(
            (faults, essence(scenario(faults=faults, expect=expect), *options)),
            (faults, essence(scenario("base.json"), *typed, *options)),
        )


def test_moved_end():
    """The result says so if a fault in words moves the file's own end"""
    ended = PLACE.run("run", scenario(faults=["crash b1 for 12s"], until="30s"), "--seed", "1")
    has(" ".join(ended.out.split()), 'instead of "until"')


def test_other_commands():
    """`validate`, `new`, `shrink`, `compare` and `why` take words"""
    faults = ["pause b3 at 1s for 1s", "crash b1 for 12s"]
    name = scenario(faults=faults, expect=["writes_stopped <= 5s"])
    same(PLACE.run("validate", name).returncode, 0)
    same(PLACE.run("new", "saved", "--from", name, "--acks", "all").returncode, 0)
    same(essence("saved.json"), essence(name))
    PLACE.run("shrink", name, "--unmet", "-o", "small.json")
    same([fault.get("crash") for fault in json.loads(PLACE.read("small.json"))["faults"]], ["b1"])
    longer = ["-q", "--set-b", "replica.high.watermark.checkpoint.interval.ms=60000", "--seeds", "1:3"]
    typed = [scenario("base.json", expect=["writes_stopped <= 5s"]), "--fault", faults[0], "--fault", faults[1]]
    same(PLACE.run("compare", name, *longer).out, PLACE.run("compare", *typed, *longer).out)
    has(PLACE.run("why", name).out, "broker.session.timeout.ms=")


def test_new_words():
    """Values without a key, and states with a time, mean what their JSON means"""
    for key, words, entry in [
        ("faults", "lose 5% b1 at 1s", {"at": "1s", "lose": "b1", "ratio": "5%"}),
        ("faults", "lose packets between b1 and b2, 9% at 1s", {"at": "1s", "lose": [["b1"], ["b2"]], "ratio": "9%"}),
        ("faults", "crash b1 from 5s to 9s", {"at": "5s", "crash": "b1", "for": "4s"}),
        ("faults", "cut b1 and b2 from b3 at 1s", {"at": "1s", "cut": [["b1", "b2"], ["b3"]]}),
        ("faults", "cut b1 from b2 and b3 at 1s", {"at": "1s", "cut": [["b1"], ["b2", "b3"]]}),
        ("faults", "clock_rate b1 150% at 1s", {"at": "1s", "clock_rate": "b1", "rate": "150%"}),
        ("faults", "elect t-0 unclean at 1s", {"at": "1s", "elect": "t-0", "type": "unclean"}),
        (
            "faults",
            "reassign t-0 to b4 throttle 1MB/s at 1s",
            {"at": "1s", "reassign": "t-0", "to": "b4", "throttle": "1MB/s"},
        ),
        (
            "faults",
            "alter_config t min.insync.replicas=3 at 1s",
            {"at": "1s", "alter_config": "t", "config": {"min.insync.replicas": 3}},
        ),
        ("expect", "isr(t-0) is b1 b2 b3 at 5 s", {"at": "5s", "isr(t-0)": ["b1", "b2", "b3"]}),
        ("expect", "always leader(t-0) == b1", {"leader(t-0)": "b1", "always": True, "after": "0s"}),
        ("expect", "hw(t-0, b1) > 4 between 1s and 9s", {"high_watermark(t-0, b1)": ">= 5", "between": ["1s", "9s"]}),
        ("expect", "became_leader node=b1 before 0s", {"fact": "became_leader", "node": "b1", "before": "0s"}),
    ]:
        listed = [PLACE.run("list", scenario(**{key: [one]}), "--format", "json").out for one in (words, entry)]
        plans = [json.loads(one)["scenarios"][0] for one in listed]
        texts = [[row["text"] for row in plan["faults"] + plan["expectations"]] for plan in plans]
        same((words, len(texts[0]), texts[0]), (words, 1, texts[1]))


def test_advice():
    """A mistake gets one message without JSON, with its place in a file, and the offered words load"""
    for option, words, offered in MISTAKES:
        typed = PLACE.run("run", scenario("base.json"), option, words)
        written = PLACE.run("validate", scenario(**{KEYS[option]: [words]}), "--format", "json")
        [problem] = json.loads(written.out)["files"][0]["problems"]
        same((words, typed.returncode, written.returncode), (words, 64, 65))
        has(PLACE.read("words.json").splitlines()[problem["line"] - 1], json.dumps(words))
        hint = problem.get("hint") or ""
        has(typed.err, problem["message"], hint)
        same((words, re.findall("'([^']*)'", hint), "did you mean" in hint), (words, offered, False))
        assert not re.search(r'[{\[]|": |a list|a string', problem["message"] + hint), problem
        for one in offered:
            errors = json.loads(PLACE.run("validate", scenario(**{KEYS[option]: [one]}), "--format=json").out)
            same([row for row in errors["files"][0]["problems"] if "--on-kafka" not in str(row["hint"])], [])


def test_other_meaning():
    """No hint offers another release, or the opposite of an option"""
    for option in ("--kafka-version=4.5", "--kafka-version=3.10", "--no-combined"):
        ended = PLACE.run("run", "--rate", "2/s", option)
        same((option, ended.returncode, "did you mean" in ended.err), (option, 64, False))
    has(PLACE.run("run", "--kafka-version", "v3,9").err, 'did you mean "3.9"?')


def test_few_suggestions():
    """Advice names at most five things, and an option where a file would get JSON"""
    for words, advice in [
        ("explode b1", "begin with crash, restart, pause, cut or isolate"),
        ("crash somebody", "nodes: b1, b2, b3, p1, c1 and 3 more"),
        ("crash rack(a)", "add --racks 3"),
        ("crash broker 2", 'did you mean "b2"?'),
    ]:
        has(PLACE.run("run", "--fault", words).err, advice)


def test_names_of_topics():
    """A partition of an unknown topic gets the real topics"""
    name = scenario(cluster={"topics": {"orders": 2, "payments": 1}}, clients=[])
    has(PLACE.run("run", name, "--fault", "crash leader(t-0)").err, '"orders-0" or "payments-0"')


def test_names_of_options():
    """The option of a Kafka tool, and a setting that is written as an option, get the option that works"""
    for option, meant in [
        ("--replication-factor", "--replicas"),
        ("--duration=1m", "--until"),
        ("--min.insync.replicas=2", "--set min.insync.replicas=2"),
        ("--linger-ms", "--set linger.ms=VALUE"),
    ]:
        has(PLACE.run("run", option).err, f'did you mean "{meant}"?')
    assert "--replicas" not in PLACE.run("list", "--replication-factor").err
