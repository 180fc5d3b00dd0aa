"""docs/reference/scenario-format.md and `describe` are complete, and their examples load.

This test shares no code with the page's generator, so it notices an object that the generator does not know.
"""

import json
import re
from pathlib import Path

from assertions import has, same
from place import ROOT, Place, source

PLACE = Place()
PAGE = source("docs/reference/scenario-format.md")
SCHEMA = json.loads(source("scenarios/scenario.schema.json"))
STATES = set(SCHEMA["definitions"]["state_words"])
# The page leaves facts and settings to `describe`, and what only the program writes to the schema.
ELSEWHERE = re.compile(r"/generated/(?!on_kafka$)|pins\b|/pinned_start|/finding$")
ROW = re.compile(r"^\| `([^`(]+)(.*)\n", re.M)


def objects_in(node, path=""):
    """Yields the path and the keys of everything in the schema that has "properties"."""
    if isinstance(node, dict) and "properties" in node:
        keys = {key for key, value in node["properties"].items() if value != {"$ref": "#/definitions/unmodelled"}}
        yield path, keys - {"note"}
    if isinstance(node, (dict, list)):
        for name, child in node.items() if isinstance(node, dict) else enumerate(node):
            yield from objects_in(child, f"{path}/{name}")


OBJECTS = dict(objects_in(SCHEMA))


def omissions_of(page):
    """An object needs a section with exactly its keys, because a key such as "rack" occurs in several objects."""
    sections = [dict(ROW.findall(text)) for text in re.split(r"(?m)^#", page)]
    documented = [set(rows) - {"note"} for rows in sections]
    mentioned = set(re.findall(r"`([^`\n]+)`", page))
    wanted = {"states": STATES}
    for path, keys in OBJECTS.items():
        if ELSEWHERE.search(path):
            continue
        if re.search(r"/(if|then|else|allOf)\b", path):  # A condition constrains only some keys of its object.
            yield from (f"{path}: {key}" for key in keys - mentioned)
        elif keys != {"controller"}:  # This state has no argument, so the schema lists it as a plain key.
            wanted[path] = keys - {"controller"}
    for path, keys in wanted.items():
        if keys not in documented:
            yield f"{path}: the nearest section differs in {min((keys ^ rows for rows in documented), key=len)}"


def described(topic):
    return json.loads(PLACE.run("describe", topic, "--format", "json").out)[topic]


def test_complete():
    """The page has every key, fault and state"""
    same(list(omissions_of(PAGE)), [])


def test_notices():
    """Any missing row is noticed"""
    rows = [row for row in ROW.finditer(PAGE) if row[1] != "note"]
    same(len(rows) > 180, True)
    same([row[0] for row in rows if not any(omissions_of(PAGE[: row.start()] + PAGE[row.end() :]))], [])


def test_facts():
    """`describe facts` has every fact and field"""
    wanted = {
        rule["if"]["anyOf"][0]["properties"]["fact"]["const"]: set(rule["then"]["properties"])
        for rule in SCHEMA["definitions"]["generated"]["fields_by_fact"]["allOf"]
    }
    same({row["name"]: set(re.findall(r"[:,] (\w+)", row["why"])) for row in described("facts")}, wanted)


def test_settings():
    """`describe settings` has every setting that has an effect"""
    wanted = {key for path, keys in OBJECTS.items() if re.search(r"/generated/\w+_config$", path) for key in keys}
    same({row["name"] for row in described("settings")} ^ wanted, set())


def test_faults_in_words():
    """Each example in words of `describe faults` is the same fault as the example in JSON"""
    voters = {"mode": "kraft", "controllers": 4, "voters": ["c1", "c2", "c3"], "config": {"kraft.version": 1}}
    for row in described("faults"):
        if row["name"] == "alter_config" or row["what"].startswith("Only with --on-kafka"):  # see kafka_words_test.py
            continue
        ((words, example),) = re.findall(r"--fault '(.*)'. Example: (.*)", row["why"])
        cluster = {"topics": {"t": {"partitions": 1}}, **(voters if "voter" in words else {})}
        PLACE.write("base.json", json.dumps({"cluster": cluster, "clients": [{"consumer": "app"}], "until": "80s"}))
        typed, written = (
            json.loads(PLACE.run("run", "base.json", "--fault", fault, "--format", "json").out)["faults"]
            for fault in (f"{words} at {json.loads(example)['at']}", example)
        )
        same(typed, written)


def test_other_names():
    """`describe` explains a term, and redirects other names of faults and the names of scenarios"""
    has(PLACE.run("describe", "unclean election").out, "not in the ISR")
    has(PLACE.run("describe", "partition").out, "part of a topic", '"cut"')
    for name, hint in {"kill": '"crash"', "broker-dies": "list broker-dies"}.items():
        has(PLACE.run("describe", name).err, hint)


def test_loader():
    """Each list of keys in the loader's source belongs to an object of the schema"""
    files = [
        *Path(ROOT, "scenarios/plan").rglob("*.cpp"),
        Path(ROOT, "scenarios/lab/lesson.cpp"),
        Path(ROOT, "scenarios/lab/staging.cpp"),
    ]
    pattern = r'(k\w*Keys =|kBounds =|kForms =|is_object_of\()[^{;]*\{\s*(".*?)\}'
    count = 0
    for path in files:
        if path.name == "unmodelled_keys.cpp":  # lists Kafka's settings, which schema_test.cpp compares
            continue
        if path.name == "session.cpp":  # only `serve` writes these keys, so editors do not offer them
            continue
        for name, text in re.findall(pattern, source(path), re.S):
            keys = set(re.findall(r'"(.*?)"', text)) - {"note"}
            same((name, min((keys - known for known in OBJECTS.values()), key=len)), (name, set()))
            count += 1
    same(min(count, 22), 22)


def test_examples():
    """The page's faults, expectations and states load as printed"""
    blocks = re.findall(r"```jsonl\n(.*?)```", PAGE, re.S)
    faults, places, expectations = ([json.loads(line) for line in block.splitlines()] for block in blocks)
    result = PLACE.run("validate", PLACE.write("places.json", json.dumps({"cluster": {}, "faults": places})))
    same((result.returncode, result.err), (0, ""))
    values = {"list": ["b1"], "holder": "b1", "count": ">= 1", "leader": "leader", "boolean": True}
    states = re.findall(r"(?m)^\| `(.*?)` \| \W*(\w+)", PAGE.split("## States")[1].split("\n#")[0])
    same(len(states), len(STATES))
    scenario = {
        "cluster": {"topics": {"t": {"partitions": 1}}},
        "clients": [{"producer": "p1"}, {"consumer": "reader"}],
        "faults": faults,
        "expect": expectations + [{"at": "1s", state: values[kind]} for state, kind in states],
    }
    PLACE.write("examples.json", json.dumps(scenario))
    same(json.loads(PLACE.run("validate", "examples.json", "--format", "json").out)["files"][0]["problems"], [])
