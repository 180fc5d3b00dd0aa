"""Every command gives the same result with a scenario option as with the file that `new` saves for that option, or
refuses the option with a reason."""

import glob
import json
import os
import re
import shlex
import shutil

import pytest

from assertions import has, same
from place import ROOT, Place, commands_in

PLACE = Place()
FILES = os.path.join(ROOT, "tests", "cluster_files")
BASE = {
    "cluster": {"mode": "kraft", "brokers": 3, "topics": {"t": {"partitions": 1, "replicas": 2}}},
    "clients": [{"producer": "p1", "rate": "2/s"}],
    "faults": [{"at": "2s", "crash": "b1", "for": "3s"}],
    "until": "14s",
}
SHORT = ["--fault", "crash controller at 2s for 3s", "--rate", "2/s", "--until", "14s"]
VALUES = {
    "--fault": "pause b2 at 1s for 1s",
    "--brokers": "4",
    "--controllers": "1",
    "--library": "librdkafka",
    "--client-version": "2.8",
    "--partitions": "2",
    "--replicas": "3",
    "--racks": "2",
    "--rate": "3/s",
    "--consumers": "2",
    "--until": "15s",
    "--acks": "1",
    "--set": "broker.session.timeout.ms=6000",
    "--mode": "zookeeper",
    "--kafka-version": "4.1",
    "--without": "KIP-951",
    "--defect": "commits-alone",
    "--seed": "5",
}
CASES = {option: ["base.json", option, value] for option, value in VALUES.items()}
CASES["--combined"] = ["base.json", "--combined"]
CASES["--latency"] = ["base.json", "--racks", "2", "--latency", "5ms"]
CASES["--moment"] = ["base.json", "--fault", "pause b2 at 1s..6s for 1s", "--moment", "3s", "--until", "14s"]
CASES["--shift-writes"] = ["base.json", "--shift-writes", "30ms"]
CASES["--from"] = ["--from", os.path.join(FILES, "kraft-combined.properties"), *SHORT]
CASES["--topics"] = ["--topics", PLACE.path("topics.txt"), *SHORT]
PLACE.write("tree/one.properties", "broker.id=1\nzookeeper.connect=zk:2181\n")
PLACE.write("tree/client.properties", "acks=1\n")
CASES["--ignore"] = ["--from", "tree", "--ignore", "client.*", *SHORT]
CASES["--broker-racks"] = [*CASES["--topics"], "--broker-racks", "a,b,c"]
CASES["no file"] = SHORT
JSON = ["--format", "json"]
COMMANDS = {
    "run": JSON,
    "test": JSON,
    "twice": JSON,
    "compare": ["--set-b", "linger.ms=7", *JSON],
    "diff": ["--seed-b", "9", *JSON],
    "why": ["became_leader", *JSON],
    "export": ["--format", "csv"],
    "report": ["--out", "-"],
    "step": [],
    "find": ["--runs", "3", "--out", "out", *JSON],
    "shrink": ["--expect", "producer_starts", "--out", "-"],
    "audit": ["--pairs", "1", "--repair", "20s", "--out", "out", *JSON],
    "rehearse": ["--dry-run", "--as-written", "--out", "out"],
    "playground": ["--out", "-"],
}
WITHOUT_SCENARIO_OPTIONS = {"list", "validate", "merge", "conform", "lab", "describe", "schema", "completion"}
REFUSED = {("audit", case) for case in ("--fault", "--rate", "--until", "--from", "--topics", "--ignore", "no file")}
REFUSED |= {("audit", "--consumers"), ("audit", "--broker-racks"), ("audit", "--moment"), ("audit", "--shift-writes")}
REFUSED.add(("rehearse", "--without"))
# The defect of a rehearsal is in the model that judges, and the audit takes --acks as a question of its own.
OWN_MEANING = {("rehearse", "--defect"), ("audit", "--acks")}
ABOUT_THE_SOURCE = {"file", "name", "a", "b", "line", "column", "repeat", "changes", "notes", "campaign", "scenario"}
PLACE.write("base.json", json.dumps(BASE))
PLACE.write(
    "topics.txt",
    "Topic: t\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:\n"
    "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n",
)


def parsed(text):
    return json.loads(text, object_hook=lambda found: {k: v for k, v in found.items() if k not in ABOUT_THE_SOURCE})


def run_of(scenario):
    return parsed(PLACE.run("run", "-", *JSON, commands=scenario).out)


def result_of(command, arguments):
    """The exit code, and the output without what only names the scenario's source."""
    shutil.rmtree(PLACE.path("out"), ignore_errors=True)
    done = PLACE.run(
        command, *arguments, *COMMANDS[command], commands="run to 3s; fork isolate controller for 1s; goto end"
    )
    assert done.returncode < 64, (command, arguments, done.err, done.out)
    if command == "audit":
        report = parsed(done.out)
        found = report["runs"], report["answer"], [finding["title"] for finding in report["findings"]]
    elif command == "report":
        found = re.findall(r'"fingerprint": ?"(\w+)"', done.out)
    elif command == "step":
        found = done.out.splitlines()[1:]
    elif command == "shrink":
        found = run_of(done.out)
    elif command == "playground":
        found = run_of(json.JSONDecoder().raw_decode(done.out.split('"opening":')[-1])[0]["text"])
    elif command == "rehearse":
        found = parsed(PLACE.read(glob.glob(PLACE.path("out", "*", "script.json"))[0]))
    else:
        found = done.out if command == "export" else parsed(done.out)
    assert found, (command, arguments)
    return done.returncode, found


def save(case):
    name = f"saved{case.replace(' ', '-')}.json"
    if not PLACE.exists(name):
        done = PLACE.run("new", name, *(["--from"] if CASES[case][0] == "base.json" else []), *CASES[case])
        same((case, done.returncode), (case, 0))
    return name


def test_tables_are_complete():
    """This test knows every command and every scenario option, and each option changes the saved scenario"""
    same(set(commands_in(PLACE.run("--help").out)), {"new", "serve", *COMMANDS, *WITHOUT_SCENARIO_OPTIONS})
    for command in ["new", "serve", *COMMANDS]:
        text = PLACE.run(command, "--help").out
        listed = text.split("Scenario options:")[1].split("\n\n")[0]
        listed += "".join(re.findall(r"\n  --(?:without|defect) ", text.split("Developer options:")[1]))
        lacking = {"--fault", "--rate", "--consumers", "--until", "--shift-writes"} if command == "audit" else set()
        same({"no file", *re.findall(r"^  (--[\w-]+)", listed, re.M)}, set(CASES) - lacking)
    runs = [PLACE.run("run", "-", commands=PLACE.read(name)).out for name in ["base.json", *map(save, CASES)]]
    same(len(set(runs)), len(runs))


def check_pairs(commands):
    for command in commands:
        for case, arguments in CASES.items():
            if (command, case) in REFUSED:
                done = PLACE.run(command, *arguments)
                same((command, case, done.returncode), (command, case, 64))
                has(done.err, "unknown option" if command == "audit" else "cannot undo")
            elif (command, case) not in OWN_MEANING:
                typed, saved = result_of(command, arguments), result_of(command, [save(case)])
                assert typed == saved, f"{command} {case}: {str(typed)[:600]} instead of {str(saved)[:600]}"


@pytest.mark.long
def test_pairs():
    """Each command answers an option as it answers the saved file"""
    slow = () if "FENCEPOST_DRAWS" in os.environ else ("audit", "rehearse", "playground")
    check_pairs(command for command in COMMANDS if command not in slow)


def test_served():
    """`serve` saves the same scenario with an option as with the saved file"""

    def served(*arguments):
        done = PLACE.run("serve", *arguments, "--", "true")
        assert done.returncode < 64, (arguments, done.err)
        saved = json.loads(PLACE.read("session.json"))
        del saved["session"]
        saved["cluster"]["topics"].pop("__consumer_offsets", None)  # is written out only with a setting
        return run_of(json.dumps(saved))

    for option in VALUES:
        same((option, served(*CASES[option])), (option, served(save(option))))


def test_other_commands():
    """A command that runs no scenario of the user's refuses the options"""
    for command in WITHOUT_SCENARIO_OPTIONS:
        described = PLACE.run(command, "--help").out
        for option, value in VALUES.items():
            if option not in described:
                same((command, option, PLACE.run(command, option, value).returncode), (command, option, 64))


@pytest.mark.long
def test_printed_commands():
    """The commands that a run prints are accepted, and repeat the run"""
    losing = ["--acks", "1", "--rate", "5/s", "--fault", "cut b1 from brokers controllers at 2s for 20s"]
    printed = set()
    for arguments in [*CASES.values(), losing, [*losing, "--expect", "records_lost <= 0"]]:
        first = PLACE.run("run", *arguments)
        seed = json.loads(PLACE.run("run", *arguments, "--format", "json").out)["seed"]
        lines = first.out + PLACE.run("test", *arguments, "--seed", str(seed)).out
        for kind, line in set(re.findall(r"^ *(again|why): (.*)", lines, re.M)):
            done = PLACE.run(*shlex.split(line)[1:])
            printed.add(kind)
            same((line, done.returncode), (line, first.returncode if kind == "again" else 0))
            assert kind != "again" or done.out == first.out, line
    same(printed, {"again", "why"})


def test_advised_mode():
    """`compare` accepts the --mode that its own hint advises"""
    sweep = ["compare", "--fault", "crash zk at 2s for 3s", "--until", "9s", "--vary", "kafka-version=2.8,3.9"]
    has(PLACE.run(*sweep).err, "add --mode zookeeper")
    same(PLACE.run(*sweep, "--mode", "zookeeper").returncode, 0)
