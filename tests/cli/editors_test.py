"""Files that editors and strict readers of JSON take, without any set-up."""

import glob
import json
import os
import shutil
import subprocess

import jsonschema
from place import ROOT, Place, source
from assertions import has, same

PLACE = Place()
run, read, write = PLACE.run, PLACE.read, PLACE.write

COMMITTED = source("scenarios", "scenario.schema.json")
NAME = "fencepost.schema.json"
CLUSTER = os.path.join(ROOT, "tests", "cluster_files")


def check_new(folder, *arguments):
    """Each scenario that this `new` writes into a new folder is strict JSON and valid by the schema that it names."""
    os.makedirs(PLACE.path(folder))
    made = run("new", folder + "/s", *arguments, cwd=PLACE.name)
    same(made.returncode, 0)
    has(made.out, f"wrote {folder}/{NAME}: ")
    names = sorted(os.listdir(PLACE.path(folder)))
    has(names, NAME)
    names.remove(NAME)
    for name in names:
        scenario = json.loads(read(f"{folder}/{name}"))
        schema = json.loads(read(os.path.join(folder, scenario["$schema"])))
        problems = [error.message for error in jsonschema.Draft7Validator(schema).iter_errors(scenario)]
        same((name, problems), (name, []))
    return names


def test_schema():
    """`schema` prints the committed file and names the release, also where nothing lies beside the program"""
    alone = PLACE.path("alone", "fencepost")
    os.makedirs(os.path.dirname(alone))
    shutil.copy(PLACE.program, alone)
    printed = subprocess.run([alone, "schema"], cwd="/", capture_output=True, check=True).stdout
    release = "Fencepost " + run("--version").out.split()[1]
    same(printed.decode() == COMMITTED.replace('"$comment": "Fencepost"', f'"$comment": "{release}"'), True)
    same(json.loads(printed)["$comment"], release)
    same(json.loads(printed)["$id"], NAME)
    same(run("schema", "x").returncode, 64)


def test_templates():
    """What `new` makes of each template is strict JSON, and an editor finds its schema"""
    names = [line.split()[0] for line in run("new", "--list").out.splitlines() if line.startswith("  ")]
    same(len(names), 4)
    for name in names:
        same(check_new("template-" + name, "--from", name), ["s.json"])


def test_library():
    """So is every scenario of the library, and each copy of it"""
    files = sorted(glob.glob(os.path.join(ROOT, "scenarios", "l*", "*.json")))
    same(len(files) > 100, True)
    for file in files:
        with open(file, encoding="utf-8") as text:
            same(os.path.exists(os.path.join(os.path.dirname(file), json.load(text)["$schema"])), True)
    same(check_new("copy", "--from", "zombie-leader"), ["s.json"])


def test_cluster():
    """So are the scenarios of a real cluster's files, with all that is to be said of them"""
    brokers = [os.path.join(CLUSTER, f"zk-broker-{broker}.properties") for broker in (101, 102, 205)]
    same(check_new("ours", "--from", *brokers, "--topics", os.path.join(CLUSTER, "topics-2.3.describe")),
         ["s-attack.json", "s.json"])
    for file in sorted(glob.glob(os.path.join(CLUSTER, "kraft-*.properties"))):
        check_new("ours-" + os.path.basename(file), "--from", file)
    # A name is no JSON yet, and a key may be longer than a string of a scenario.
    write('odd "quoted" \\ größe.properties', "broker.id=1\nlog.dir=x\n" + "long." * 5000 + "key=1\n")
    check_new("odd", "--from", 'odd "quoted" \\ größe.properties')
    has(json.dumps(json.loads(read("odd/s.json"))["note"], ensure_ascii=False), 'größe.properties')


def test_one_schema():
    """The schema is written once, and a file of that name is never replaced; an older one gets a hint"""
    path = "many/" + NAME
    os.makedirs(PLACE.path("many"))
    schema = run("schema").out
    older = schema.replace('"Fencepost 0.', '"Fencepost 0.0.').replace('"zookeeper_tick_ms"', '"tick"')
    newer = schema.replace('"Fencepost 0.', '"Fencepost 10.').replace('"zookeeper_tick_ms"', '"tick"')
    laid_out = json.dumps(json.loads(schema), indent=4)
    for number, (before, after, words) in enumerate([
            (None, schema, "wrote " + path), (schema, schema, ""), (older, older, "schema > " + path), (newer, newer, ""),
            (laid_out, laid_out, ""), (schema.replace("\n", "\r\n"), schema.replace("\n", "\r\n"), "")]):
        if before is not None:
            write(path, before)
        made = run("new", f"many/s{number}")
        same((number, made.returncode, made.err), (number, 0, ""))
        same((number, NAME in made.out), (number, words != ""))
        has(made.out, words)
        with open(PLACE.path(path), encoding="utf-8", newline="") as file:
            same((number, file.read() == after), (number, True))
    write(path, '{"type": "object"}')
    made = run("new", "many/last")
    same((made.returncode, read(path)), (0, '{"type": "object"}'))
    has(made.err, path + " is not the schema of scenarios and stays as it is")
    same(run("test", "many").out.splitlines()[-1], "7 passed, 0 failed")


def test_no_schema():
    """A scenario is as good where the schema cannot be written"""
    os.makedirs(PLACE.path("blocked", NAME))
    made = run("new", "blocked/s")
    same((made.returncode, NAME in made.out), (0, False))
    has(made.err, NAME)
    same(run("run", "blocked/s.json").returncode, 0)


def test_fork():
    """A fork that `step` saves finds the schema too, and one of a scenario without a schema has none"""
    library = os.path.join(ROOT, "scenarios", "library", "leader-crash.json")
    for name, scenario, files in [("fork", library, ["f.json", NAME]), ("plain", "plain.json", ["f.json"])]:
        os.makedirs(PLACE.path(name))
        write("plain.json", '{"cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}}}')
        same(run("step", scenario, commands=f"goto 5s\nfork crash b2 for 5s\nsave {name}/f\n").returncode, 0)
        same(sorted(os.listdir(PLACE.path(name))), files)
    same(json.loads(read("fork/f.json"))["$schema"], NAME)
