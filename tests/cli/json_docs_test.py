#!/usr/bin/env python3
"""The tables of docs/reference/json.md and the JSON that the program prints have the same members, of the same
types: `json_docs_test.py PROGRAM`; speaks TAP."""

import glob
import json
import os
import re
import sys

import tap
from audited import write_nodes, write_topics
from place import LIBRARY, ROOT, Place, commands_in, source
from rehearsing import LATE_CUT, LOSSY_FAULTS, library, rehearse, rehearse_client, simulated_play, skipped_epoch
from tap import has, same

PLACE = Place(sys.argv[1])
PAGE = source("docs/reference/json.md")
RECORDINGS = os.path.join(ROOT, "tests", "recordings")
# What no file can bring about today: a bug of Fencepost, and an expectation that outlives its run.
NEVER_SEEN = {("twice", "runs[].difference")}
NEVER_MISSING = {("run", "expectations[].t_us")}


class Member:
    """A row of a table, or a place above rows, and what real outputs had there."""

    def __init__(self):
        self.members = {}
        self.told = None  # its types: {"number", "null"}; none: no row names it
        self.is_optional = False
        self.found, self.count = set(), 0

    def at(self, path):
        place = self
        for part in re.findall(r"\[\]|[^.\[]+", path):
            place = place.members.setdefault(part, Member())
        return place


def with_weak_defaults():
    return write_nodes(PLACE, "nodes", [""] * 3, "", ()), write_topics(PLACE, "listed.txt", {"t": ("", ["1"])})


def sections(page):
    return re.findall(r"^### `(.*?)`\n(.*?)(?=^##|\Z)", page, re.MULTILINE | re.DOTALL)


def tables(page):
    """By section, as a tree of members."""
    trees = {}
    for name, text in sections(page):
        tree = trees[name] = Member()
        if name != "run --trace":
            tree.at("version").told = {"number"}
        for names, kind in re.findall(r"^\| (`.*?) \| (.*?) \|", text, re.MULTILINE):
            first, *others = re.findall(r"`([^`]+)`", names)
            start = re.match(r".*\.|", first).group(0)
            for path in [first, *(start + other for other in others)]:
                member = tree.at(path)
                same((name, path, member.told), (name, path, None))
                member.told, member.is_optional = set(kind.rstrip("?").split(" or ")), kind.endswith("?")
    return trees


def kind_of(value):
    if isinstance(value, list):
        kinds = {kind_of(item) for item in value}
        return kinds.pop() + "s" if len(kinds) == 1 else "list"
    return {bool: "boolean", int: "number", float: "number", str: "string", type(None): "null", dict: "object"}[type(value)]


def shape_of(value):
    """The same with one value of each type, and with one entry of each shape in a list."""
    if isinstance(value, dict):
        return {key: shape_of(inner) for key, inner in value.items()}
    if isinstance(value, list):
        shapes = {json.dumps(shape): shape for shape in map(shape_of, value)}
        return list(shapes.values())
    return type(value)() if value is not None else None


def traits_of(value, path=""):
    """What a table can say of it: members with their types, as they stand together."""
    if isinstance(value, dict) and not path.endswith("facts"):
        yield path, frozenset((key, kind_of(inner)) for key, inner in value.items())
    inner = value.items() if isinstance(value, dict) else [("", item) for item in value]
    for key, part in inner:
        if isinstance(part, (dict, list)):
            yield from traits_of(part, path + key)


def few_of(documents):
    """As many as it takes to have every trait."""
    seen, few = set(), []
    for document in documents:
        traits = set(traits_of(document))
        if not traits <= seen:
            few.append(document)
        seen |= traits
    return few


def compare(value, member, path, problems):
    """Counts what is there, and tells what no row names."""
    member.count += 1
    if not isinstance(value, dict):
        return
    for key, inner in value.items():
        place = member.members.get(key) or next((m for name, m in member.members.items() if name.isupper()), None)
        if place is None:
            problems.add(f"{path}{key} is in no row")
            continue
        is_list = "[]" in place.members
        for item in inner if is_list and isinstance(inner, list) else [inner]:
            row = place.members["[]"] if is_list else place
            row.found.add(kind_of(item))
            if row.told != {"any"}:
                compare(item, row, f"{path}{key}{'[]' if is_list else ''}.", problems)
        # An empty list is there as well.
        place.count += is_list


def judge(section, parent, path, problems):
    for name, member in parent.members.items():
        row = member.members.get("[]", member)
        place = path + name + ("[]" if row is not member else "")
        row.told = row.told or {"object"}  # Only the paths of its members name it, so it must always be an object.
        if not row.found:
            if (section, place) not in NEVER_SEEN:
                problems.add(f"{place} is in no output")
        elif row.told != {"any"}:
            found = row.found - {"list"} or {"strings"}  # a list that is always empty has no type
            if found != row.told:
                problems.add(f"{place} is {' or '.join(sorted(found))}")
            is_optional = member.count < parent.count or (section, place) in NEVER_MISSING
            if not name.isupper() and is_optional != row.is_optional:
                problems.add(f"{place} is {'' if row.is_optional else 'not '}always there")
        judge(section, row, place + ".", problems)


def problems_of(section, tree, documents):
    """Each disagreement as a sentence."""
    problems = set()
    for document in documents:
        compare(document, tree, "", problems)
    judge(section, tree, "", problems)
    return sorted(problems)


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
    PLACE.write("large.json", json.dumps(LARGE))
    PLACE.run("lab", "start", "1", "-o", "sheets/new.json")
    os.makedirs(PLACE.path("sheets"))
    for name in ("new", "checked"):
        same(PLACE.run("lab", "start", "1", "-o", f"sheets/{name}.json").returncode, 0)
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
    return [rehearse(PLACE, "played", "s/bad.json", "--kafka-version", "4.4", "--format", "json", plays=plays).json]


def served():
    """The members that a session adds to a run, with a command and without one."""
    endings = [["--check", "true"], ["--", "false"], ["--", "sh", "-c", "kill $PPID; exec sleep 60"]]
    results = [PLACE.run("serve", "--format", "json", *more, commands="quit\n").out for more in endings]
    saved = json.loads(PLACE.read("session.json"))
    saved["session"]["fingerprint"] = "0123456789abcdef"
    results.append(PLACE.run("run", PLACE.write("session.json", json.dumps(saved)), "--format", "json").out)
    of_run = set(tables(PAGE)["run"].members) - {"version"}
    return [{key: value for key, value in json.loads(result).items() if key not in of_run} for result in results]


def documents_of(section):
    library = sorted(glob.glob(os.path.join(LIBRARY, "*.json")))
    late = os.path.join(ROOT, "tests", "random", "readers.json")
    limited, stranded = (os.path.join(ROOT, "tests", "cli", "incidents", name)
                         for name in ("crash-consumer.json", "brokers-replaced.json"))
    if section == "run":
        return printed("run", *library, late, limited, stranded, "s/dark.json", "large.json", "--format", "jsonl")
    topics = [row["name"] for row in each(["describe"])[0]["topics"]] if section == "describe" else []
    return {
        "run --seeds": lambda: each(["run", "s/good.json", "--seeds", "1:2"], ["run", "s/good.json", "s/dark.json"]),
        "run --trace": lambda: printed("run", "s/good.json", "--trace", "-"),
        "test": lambda: each(["test", LIBRARY, "s"]),
        "validate": lambda: each(["validate", "s"]),
        "list": lambda: each(["list", "s"]),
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
                             ["find", "election-of-controller", "--exhaustive"]),
        "twice": lambda: each(["twice", "s/good.json"]),
        "serve": served,
        "conform": conformed,
        "rehearse": rehearsed,
        "rehearse --client": lambda: [rehearse_client(PLACE, "--format", "json", command_exit=code, reasons=["late"]).json
                                      for code in (0, None)],
        "lab list": lambda: each(["lab", "list"]),
        "lab grade": lambda: each(["lab", "grade", "sheets"]),
        "describe": lambda: each(["describe"], *(["describe", topic] for topic in topics
                                              if topic not in ("history", "invariants"))),
        "describe history": lambda: each(["describe", "history"], ["describe", "history", "--from", "2.6", "--to", "3.9"]),
        "describe invariants": lambda: each(["describe", "invariants"]),
    }[section]()


prepare()
PRINTED = {section: documents_of(section) for section in tables(PAGE)}
SHAPES = {section: few_of(shape_of(documents)) for section, documents in PRINTED.items()}


def test_tables():
    """Each member of each output has a row, and each row is true"""
    wrong = {section: problems_of(section, tree, SHAPES[section]) for section, tree in tables(PAGE).items()}
    same({section: problems for section, problems in wrong.items() if problems}, {})


def test_version():
    """Every output has the version that the page promises, but for traces"""
    for section, documents in PRINTED.items():
        if section != "run --trace":
            same((section, {document["version"] for document in documents}), (section, {1}))


def test_every_command():
    """Every command that takes --format json has a table"""
    commands = commands_in(PLACE.run("--help").out)
    for command in commands:
        if re.search(r"--format \S*\bjson\b", PLACE.run(command, "--help").out):
            has({section.split()[0] for section in PRINTED}, "find" if command == "merge" else command)


def test_one_shape():
    """`run --format jsonl` has the same lines for each run, whether it is alone or one of many"""
    names = ["zombie-leader", "leader-crash"]
    alone = "".join(PLACE.run("run", name, "--format", "jsonl").out for name in names)
    same(PLACE.run("run", *names, "--format", "jsonl").out, alone)
    same([json.loads(line) for line in alone.splitlines()], each(*(["run", name] for name in names)))


def test_notices():
    """A row that is missing, is too many, or has another type is noticed"""
    count = 0
    for name, text in sections(PAGE):
        for row in re.findall(r"^\| `.*\n", text, re.MULTILINE):
            if any(name == section and place in row for section, place in NEVER_SEEN):
                continue
            changed = [row.replace("` | ", "`, `no_such_member` | ", 1), re.sub(r"` \| [^|]* \|", "` | null |", row)]
            # Beside a row for any name, a missing one is a name like others.
            has_names = re.search(re.escape(re.match(r"\| `([^`]*\.|)", row).group(0)) + "[A-Z]+`", text)
            is_implied = "` | object |" in row  # by the rows of its members
            for wrong in changed if has_names or is_implied else ["", *changed]:
                tree = tables(f"### `{name}`\n" + text.replace(row, wrong, 1))[name]
                if not problems_of(name, tree, SHAPES[name]):
                    raise AssertionError(f"{wrong!r} in the place of {row!r} of {name} was not noticed")
                count += 1
    same(count > 500, True)


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
