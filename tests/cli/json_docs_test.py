"""docs/reference/results.schema.json and the JSON that the program prints have the same members, of the same
types."""

import copy
import functools
import glob
import json
import os
import re

from jsonschema import Draft202012Validator

import pytest
from audited import write_nodes, write_topics
from kafka_search_test import CHANGED, MIXED, find
from on_kafka_test import played_bug, ran
from place import LIBRARY, ROOT, Place, commands_in, source
from rehearsing import LATE_CUT, LOSSY_FAULTS, library, rehearse, rehearse_client, simulated_play, skipped_epoch
from results_schema import closed, nodes_of, thinned, unproven
from assertions import has, same

PLACE = Place()
SCHEMA = json.loads(source("docs/reference/results.schema.json"))
RECORDINGS = os.path.join(ROOT, "tests", "recordings")
# What no file can bring about today: a bug of Fencepost, and an expectation that outlives its run.
UNPROVEN = {"twice.runs[].difference never occurs", "one_run.expectations[].t_us is never absent"}
WITHOUT_VERSION = {"run_trace", "serve_ready", "serve_reply"}


def with_weak_defaults():
    return write_nodes(PLACE, "nodes", [""] * 3, "", ()), write_topics(PLACE, "listed.txt", {"t": ("", ["1"])})


# --- what is printed ---

# Everybody dies, and what begins too late has nothing to tell.
DARK = {
    "cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}},
    "clients": [{"producer": "p1", "start": "20s"}, {"producer": "p2", "start": "1s"}, {"consumer": "c", "start": "20s"}],
    "faults": [{"at": "5s", "pause": "b3", "for": "1s"}, {"at": "10s", "crash": ["b1", "b2", "b3"]}],
    "until": "20s",
    "expect": [{"fact": "truncates"}],
}
# Many partitions, keys, and a broker that is still copying.
LARGE = {
    "cluster": {"network": "1MB/s",
                "topics": {"t": {"partitions": [[1, 2]], "holds": "1GB"}, "u": {"partitions": 1030, "replicas": 1}}},
    "clients": [{"producer": "p1", "topic": "t", "keys": 2}],
    "faults": [{"at": "1s", "reassign": "t-0", "to": [1, 3]}],
    "until": "5s",
}
SINGLE = {"cluster": {"brokers": 2, "racks": {"a": [1], "b": [2]}, "topics": {"t": {"partitions": [[2]]}}}}
CRASH = source("scenarios", "library", "leader-crash.json")


def prepare():
    PLACE.write("s/dark.json", json.dumps(DARK))
    PLACE.write("s/bad.json", CRASH.replace('"crash"', '"crsh"'))
    PLACE.write("s/good.json", CRASH)
    PLACE.write("single.json", json.dumps(SINGLE))
    PLACE.write("one-rack.json", json.dumps({"cluster": {"mode": "kraft", "racks": {"a": [1, 2, 3]}, "topics": {"t": [[1, 2]]}}}))
    PLACE.write("one-broker.json", json.dumps({"cluster": {"mode": "kraft", "brokers": 1, "topics": {"t": [[1]]}}}))
    blackout = {"at": "5s", "power_loss": "brokers", "for": "20s"}
    PLACE.write("losing.json", json.dumps({**DARK, "faults": [blackout], "until": "60s"}))
    PLACE.write("large.json", json.dumps(LARGE))
    PLACE.run("lab", "start", "14", "-o", "sheets/new.json")
    os.makedirs(PLACE.path("sheets"))
    for name in ("new", "checked"):
        same(PLACE.run("lab", "start", "14", "-o", f"sheets/{name}.json").returncode, 0)
    PLACE.write("sheets/checked.json", PLACE.read("sheets/checked.json").replace('"1a": null', '"1a": 77'))
    same(PLACE.run("lab", "check", "sheets/checked.json").returncode, 11)


def printed(*arguments):
    """What a command prints, as a list: one document, or one for each line."""
    text = PLACE.run(*arguments).out
    try:
        return [json.loads(text)]
    except ValueError:
        return [json.loads(line) for line in text.splitlines()]


def each(*commands):
    return [document for command in commands for document in printed(*command, "--format", "json")]


def conformed():
    """Of both modes, of a version that the model lacks, and with readers: a rare one, which seed 1 does not show."""
    crash, quorum, rare = (os.path.join(RECORDINGS, name + ".json") for name in
                           ("z01-controller-crash", "k01-controller-crash", "r05-coordinators-follower-stopped"))
    kraft_crash = os.path.join(RECORDINGS, "k03-leader-crash.json")
    with open(crash, encoding="utf-8") as file:
        PLACE.write("old.json", json.dumps({**json.load(file), "version": "3.10"}))
    scenario, late = simulated_play(PLACE, LOSSY_FAULTS, LATE_CUT)
    PLACE.write("late-cut.json", json.dumps({**late, "scenario": scenario}))
    return each(["conform", crash, quorum, "old.json", "--seeds", "3"], ["conform", rare, "--seeds", "40", "--seed", "1"],
                ["conform", "late-cut.json", "--seeds", "3"],
                ["conform", kraft_crash, "--seeds", "1", "--defect", "fenced-broker-stays-in-isr"])


def rehearsed():
    """A play that agrees, one that differs, one without a recording, and a refused scenario."""
    wrong = skipped_epoch()
    wrong["clients"]["p1"]["partitions"]["0"]["silent"] = []
    plays = {"agrees": skipped_epoch(), "differs": wrong, "fails": 12}
    for name in plays:
        PLACE.write(f"played/{name}.json", json.dumps(library("skipped-epoch-wide")))
    PLACE.write("played/skipped.json", json.dumps({**library("skipped-epoch-wide"), "defects": ["never-truncates"]}))
    options = ["--kafka-version", "4.4", "--format", "json"]
    virtual = {**skipped_epoch(), "virtual": {"seed": 1, "jdk": "17.0.15", "fingerprint": "0123456789abcdef"}}
    return [
        rehearse(PLACE, "played", "s/bad.json", *options, plays=plays).json,
        rehearse(PLACE, "--virtual", "skipped-epoch-wide", *options, plays={"skipped-epoch-wide": virtual}).json,
    ]


def served():
    """Sessions with a command and without one, and a replay that differs."""
    endings = [["--check", "true"], ["--", "false"], ["--", "sh", "-c", "kill $PPID; exec sleep 60"]]
    results = [PLACE.run("serve", "--format", "json", *more, commands="quit\n").out for more in endings]
    saved = json.loads(PLACE.read("session.json"))
    saved["session"]["fingerprint"] = "0123456789abcdef"
    results.append(PLACE.run("run", PLACE.write("session.json", json.dumps(saved)), "--format", "json").out)
    return [json.loads(result) for result in results]


def served_lines():
    return [json.loads(line) for line in PLACE.run("serve", "--format", "jsonl", commands="oops\nquit\n").out.splitlines()]


def documents_of(section):
    library = sorted(glob.glob(os.path.join(LIBRARY, "*.json")))
    late = os.path.join(ROOT, "tests", "random", "readers.json")
    limited, stranded = (os.path.join(ROOT, "tests", "cli", "incidents", name)
                         for name in ("crash-consumer.json", "brokers-replaced.json"))
    if section == "run":
        return printed("run", *library, late, limited, stranded, "s/dark.json", "large.json", "losing.json", "--format", "jsonl")
    topics = [row["name"] for row in each(["describe"])[0]["topics"]] if section == "describe" else []
    return {
        "run_seeds": lambda: each(["run", "s/good.json", "--seeds", "1:2"], ["run", "s/good.json", "s/dark.json"],
                                  ["run", "--rate", "1/s", "--fault", "pause b1 at 1s..5s", "--until", "6s"],
                                  ["run", "--rate", "1/s", "--fault", "isolate b1 at 55s", "--seeds", "1:2"]),
        "run_on_kafka": lambda: [json.loads(ran("leader-fails-over", "--format=json", failure=failure).out)
                                 for failure in (None, "it hangs")],
        "run_on_kafka_seeds": lambda: [json.loads(ran("leader-fails-over", "--format=json", "--seeds=1:2").out)],
        "run_trace": lambda: printed("run", "s/good.json", "--trace", "-"),
        "test": lambda: [*each(["test", LIBRARY, "s"]),
                         *(json.loads(played_bug(what, "--format=json").out) for what in ("--protocol", "bug-skipped-epoch"))],
        "validate": lambda: each(["validate", "s"]),
        "list": lambda: each(["list", "s"], ["list"]),
        "compare": lambda: each(["compare", "s/good.json"], ["compare", "s/good.json", "--set-b", "min.insync.replicas=1"],
                                ["compare", "s/good.json", "--kafka-version", "2.6"], ["compare", limited]),
        "why": lambda: each(["why", "zombie-controller", "controller_elected"], ["why", limited],
                            ["why", "--rate", "5/s", "--fault=crash b1 at 10s for 1s", "--fault=cut b2 from b3 at 30s for 50s"],
                            ["why", "reassign-controller-dies", "records_acknowledged"],
                            ["why", "s/good.json", "--defect", "controller-epoch-skips"],
                            ["why", "catch-up-from-123", "--kafka-version", "0.10.2"]),
        "diff": lambda: each(["diff", "s/good.json"], ["diff", "s/good.json", "--seed-b", "2"],
                             ["diff", "s/good.json", "--defect-b", "controller-epoch-skips"]),
        "audit": lambda: each(*(["audit", *more, "--pairs", "2", "--repair", "40s"] for more in [
            ["single.json"], ["single.json", "--accept", "*"], ["one-rack.json"], ["one-broker.json"],
            ["--brokers", "2", "--racks", "1"],
            ["--from", os.path.join(ROOT, "tests", "released", "5d0ec69", "collected"), "--kafka-version", "3.9"],
            ["--from", *with_weak_defaults(), "--kafka-version", "3.9"]])),
        "find": lambda: each(["find", "s/good.json", "--defect", "controller-epoch-reused", "--shard", "1/1"],
                             ["merge", "good-found"], ["find", "--defect", "controller-epoch-skips"],
                             ["find", "election-of-controller", "--exhaustive"],
                             ["find", "--partitions", "120", "--lost", "--runs", "1"],
                             ["find", "--partitions", "120", "--silent", "1h", "--runs", "1"])
                        + [json.loads(find(MIXED, *CHANGED, "--all", "--runs=12", "--format=json").out)],
        "twice": lambda: each(["twice", "s/good.json"]),
        "serve": lambda: served() + served_lines()[-1:],
        "serve_ready": lambda: served_lines()[:1],
        "serve_reply": lambda: served_lines()[1:-1],
        "serve_drill": lambda: printed("serve", "--drill", "--format", "json", "--check", "true", "--", "true"),
        "conform": conformed,
        "rehearse": rehearsed,
        "rehearse_client": lambda: [rehearse_client(PLACE, "--format", "json", command_exit=code, reasons=["late"]).json
                                      for code in (0, None)],
        "lab_list": lambda: each(["lab", "list"]),
        "lab_grade": lambda: each(["lab", "grade", "sheets"]),
        "describe": lambda: each(["describe"], ["describe", "crash"],
                                 *(["describe", topic] for topic in topics if topic not in ("history", "invariants"))),
        "describe_history": lambda: each(["describe", "history"], ["describe", "history", "--from", "2.6", "--to", "3.9"]),
        "describe_invariants": lambda: each(["describe", "invariants"]),
    }[section]()


prepare()
NAMES = [name for name, node in SCHEMA["$defs"].items() if "title" in node]


@functools.cache
def all_outputs():
    return {name: thinned(documents_of(name))[0] for name in NAMES}


def violations(schema, outputs):
    """Yields the undocumented members, the missing members and the wrong types."""
    for name, documents in outputs.items():
        validator = Draft202012Validator(closed(schema, schema["$defs"][name]))
        for document in documents:
            for error in validator.iter_errors(document):
                yield f"{name} {error.json_path}: {error.message[-200:]}"


@pytest.mark.long
def test_published():
    """The schema is valid, and accepts each output as it is published"""
    Draft202012Validator.check_schema(SCHEMA)
    same(SCHEMA["anyOf"], [{"$ref": f"#/$defs/{name}"} for name in NAMES])
    validator = Draft202012Validator(SCHEMA)
    same([name for name in NAMES if not validator.is_valid(all_outputs()[name][0])], [])
    same(validator.is_valid({**all_outputs()["run"][0], "added_later": 1}), True)
    same(validator.is_valid({**all_outputs()["run"][0], "seed": "1"}), False)


@pytest.mark.long
def test_outputs():
    """Each member of each output is documented with its type"""
    same(sorted(set(violations(SCHEMA, all_outputs())))[:20], [])


@pytest.mark.long
def test_members():
    """Each documented member occurs with each of its types, and each optional member is sometimes absent"""
    same(set(unproven(SCHEMA, all_outputs())), UNPROVEN)


@pytest.mark.long
def test_version():
    """Every output has the version that the page promises, but for the lines of a stream"""
    for section, documents in all_outputs().items():
        if section not in WITHOUT_VERSION:
            same((section, {document["version"] for document in documents}), (section, {1}))


def test_every_command():
    """Every command that takes --format json has a definition"""
    commands = commands_in(PLACE.run("--help").out)
    for command in commands:
        if re.search(r"--format \S*\bjson\b", PLACE.run(command, "--help").out):
            has({section.split("_")[0] for section in NAMES}, "find" if command == "merge" else command)


def test_one_shape():
    """`run --format jsonl` has the same lines for each run, whether it is alone or one of many"""
    names = ["zombie-leader", "leader-crash"]
    alone = "".join(PLACE.run("run", name, "--format", "jsonl").out for name in names)
    same(PLACE.run("run", *names, "--format", "jsonl").out, alone)
    same([json.loads(line) for line in alone.splitlines()], each(*(["run", name] for name in names)))


@pytest.mark.long
def test_notices():
    """An undocumented member, a wrong type and a member that never occurs are noticed, also behind a reference"""
    for name, path, key in [("twice", "twice.runs[]", "seed"), ("why", "episode.phases[]", "from_us"),
                            ("serve", "session", "ended_us"), ("serve_drill", "serve_drill", "exit"),
                            ("validate", "problem", "line"), ("run_seeds", "harms_of_seeds.*", "worst")]:
        schema, outputs = copy.deepcopy(SCHEMA), {name: all_outputs()[name]}
        node = nodes_of(schema)[path]
        del node["properties"][key]
        node["required"].remove(key)
        has(next(violations(schema, outputs)), f"'{key}' was unexpected")
        node["properties"][key] = {"type": "string"}
        has(next(violations(schema, outputs)), "is not of type 'string'")
        node["properties"].update({key: {"type": ["integer", "null"]}, "invented": {"type": "string"}})
        has(set(unproven(schema, outputs)), f"{path}.invented never occurs", f"{path}.{key} is never null",
            f"{path}.{key} is never absent")
        node["required"].append("invented")
        has(next(violations(schema, outputs)), "'invented' is a required property")
