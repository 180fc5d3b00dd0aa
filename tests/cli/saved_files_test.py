"""Files as editors, shells and Windows save them, and what messages and reports repeat of them."""

import json
import os
import re

import pytest
from place import Place, source
from assertions import has, same

PLACE = Place()
run, write = PLACE.run, PLACE.write

CRASH = source("scenarios", "library", "leader-crash.json")
SHEET = '{"lesson": "1", "name": "Zoë", "sentence": "→", "1a": 50, "1b": 20, "1c": 0}\n'
NODE = "# Größe\nbroker.id=1\nbroker.rack=köln\nzookeeper.connect=localhost:2181\n"
TOPICS = source("tests", "cluster_files", "topics-2.3.describe")
WALK = "goto 1000\nlook\nexpect running(b1) = true\n"

# As PowerShell, Notepad, Excel and editors of a Macintosh save a text.
SAVED = {"bom": lambda text: b"\xef\xbb\xbf" + text.encode(), "utf16": lambda text: b"\xff\xfe" + text.encode("utf-16-le"),
         "utf16be": lambda text: b"\xfe\xff" + text.encode("utf-16-be"),
         "crlf": lambda text: text.replace("\n", "\r\n").encode(), "cr": lambda text: text.replace("\n", "\r").encode(),
         "utf16crlf": lambda text: b"\xff\xfe" + text.replace("\n", "\r\n").encode("utf-16-le"),
         "no last line end": lambda text: text.rstrip("\n").encode()}


def save(name, content):
    with open(PLACE.path(name), "wb") as file:
        file.write(content)


def made(*options):
    """The two scenarios that `new` makes of a cluster's files."""
    for name in ("made.json", "made-attack.json", "fencepost.schema.json"):
        if PLACE.exists(name):
            os.remove(PLACE.path(name))
    result = run("new", "made", *options)
    return result.returncode, result.out, result.err, PLACE.exists("made.json") and PLACE.read("made.json")


@pytest.mark.long
def test_every_kind_of_file():
    """A scenario, a recording, a sheet, a script and a cluster's files say the same however they are saved"""
    recording = source("tests", "recordings", "z01-controller-crash.json")
    commands = {"a.json": (CRASH, lambda: run("run", "a.json", "--format", "json")),
                "r.json": (recording, lambda: run("conform", "r.json", "--seeds", "1", "--format", "json")),
                "s.json": (SHEET, lambda: run("lab", "grade", "s.json", "--format", "json")),
                "w.txt": (WALK, lambda: run("step", "a.json", "--script", "w.txt")),
                "n.properties": (NODE, lambda: made("--from", "n.properties")),
                "t.txt": (TOPICS, lambda: made("--from", "n.properties", "--topics", "t.txt"))}
    told = lambda result: result if isinstance(result, tuple) else (result.returncode, result.out, result.err)
    for name, (text, _) in commands.items():
        save(name, text.encode())
    for name, (text, command) in commands.items():
        expected = told(command())
        same(expected[0] in (0, 11), True)
        for form, saved in SAVED.items():
            save(name, saved(text))
            if told(command()) != expected:
                raise AssertionError(f"{name} as {form}: {told(command())}\ninstead of {expected}")
        save(name, text.encode())


def test_written_back():
    """A sheet in UTF-16 is written back in what opens where it was saved, and its answers stay"""
    save("s.json", SAVED["utf16crlf"](SHEET))
    same(run("lab", "check", "s.json").returncode, 11)
    with open(PLACE.path("s.json"), "rb") as file:
        content = file.read()
    same(content[:3], b"\xef\xbb\xbf")
    has(content.decode("utf-8"), '"name": "Zoë"')
    has(content.decode("utf-8"), '"checked": {')
    same(run("lab", "check", "s.json").returncode, 11)


def test_commands_in_a_pipe():
    """Commands that come through a pipe may have a byte-order mark too"""
    save("a.json", CRASH.encode())
    same(run("step", "a.json", commands="\ufeff" + WALK).out, run("step", "a.json", commands=WALK).out)


def test_legacy_code_page():
    """A file in Latin-1 is refused where it stops being UTF-8, and the cause is named"""
    text = CRASH.replace('"title": "', '"title": "Ausfälle: ', 1)
    line = next(n for n, row in enumerate(text.split("\n"), 1) if "Ausf" in row)
    save("latin1.json", text.encode("latin-1"))
    for command in ["run", "validate", "twice", "lab check", "conform"]:
        result = run(*command.split(), "latin1.json")
        same(result.returncode, 65)
        has(result.out + result.err, f"latin1.json:{line}:")
        has(result.out + result.err, "saved as Latin-1 or Windows-1252? save it as UTF-8")
    save("walk.txt", "look\n# Größe\n".encode("latin-1"))
    result = run("step", "a.json", "--script", "walk.txt")
    same(result.returncode, 64)
    has(result.err, "walk.txt:2:5: error[encoding]")


def test_folder_for_a_file():
    """A folder in the place of a file is called one"""
    os.makedirs(PLACE.path("folder"), exist_ok=True)
    for arguments in [["conform", "folder"], ["lab", "check", "folder"], ["step", "a.json", "--script", "folder"]]:
        result = run(*arguments)
        same(result.returncode in (64, 65), True)
        has(result.err, "folder")
        has(result.err, "this is a folder")


def test_decimal_comma():
    """1,5 s is neither 15 s nor 1500 s: step, why and files answer with the same sentence"""
    wanted = '"1,5s" is not a duration; write 1.5s, with a point'
    save("comma.json", CRASH.replace('"at": "10s"', '"at": "1,5s"', 1).encode())
    has(run("validate", "comma.json").out, wanted)
    has(run("step", "a.json", commands="goto 1,5s\n").out, wanted)
    has(run("step", "a.json", commands="fork pause b1 for 1,5s\n").out, wanted)
    has(re.sub(r"\s+", " ", run("why", "a.json", "leader(t-0) at 1,5s").err), wanted)
    has(run("step", "a.json", commands="goto 1,500s\n").out, "that can be 1500s or 1.500s")
    has(re.sub(r"\s+", " ", run("why", "a.json", "1.500").err), "that can be 1500 or 1.500")
    has(run("run", "a.json", "--set", "replica.lag.time.max.ms=1.500").err, "that can be 1500 or 1.500")
    place = lambda where: run("step", "a.json", commands=f"goto {where}\n").out.split(f"goto {where}\n")[1]
    same(place("1500ms"), place("1.5s"))
    same(place("1.500"), place("1.5 s"))
    same(place("1,500"), place("1500"))


@pytest.mark.long
def test_text_stays_text():
    """No title, name or value of a file begins a line of a report or steers a terminal"""
    evil = "x\n::error::the build is broken \x1b[31m\r\x9b31m"
    scenario = json.loads(re.sub(r"(?m)^\s*//.*$", "", CRASH))
    scenario["title"] = scenario["story"] = scenario["note"] = evil
    scenario["cluster"]["per_broker"] = {"b1": {"broker.rack": evil}}
    scenario["clients"].append({"consumer": "reader", "topic": "t", "config": {"client.rack": evil}})
    scenario["expect"].append({"fact": "broker_registered", "session": evil})
    save("evil.json", json.dumps(scenario).encode())
    same(run("validate", "evil.json").returncode, 0)
    save("wrong.json", json.dumps({**scenario, evil: 1, "until": evil}).encode())
    save("sheet.json", json.dumps({"lesson": "1", "name": evil, "sentence": evil, "1a": 50}).encode())
    save("answer.json", json.dumps({"lesson": "1", "1a": evil, evil: 1}).encode())
    save("evil.properties", f"broker.id=1\nbroker.rack=\x1b[31m\nmin.insync.replicas=\x1b[31m\n\x1b.a=1\n".encode())
    save("evil.txt", b"Topic: \x1b[31m\tPartition: \x1b[31m\n\x1b[31m\n")
    event = "controller_elected"
    calls = [["run", "evil.json"], ["run", "evil.json", "--color", "never", "-v"], ["run", "evil.json", "--seeds", "1:2"],
             ["compare", "evil.json"], ["test", "evil.json"], ["test", "evil.json", "--format", "github"],
             ["list", "."], ["list", "evil.json"], ["validate", "evil.json", "wrong.json"], ["run", "wrong.json"],
             ["why", "evil.json", event], ["why", "evil.json", event, "--format", "mermaid"],
             ["why", "evil.json", event, "--format", "dot"], ["diff", "evil.json", "--seed-b", "2"],
             ["diff", "evil.json", "a.json"], ["twice", "evil.json"], ["export", "evil.json", "--format", "shiviz"],
             ["export", "evil.json", "--format", "mermaid"], ["export", "evil.json", "--format", "csv"],
             ["run", "evil.json", "--set", "acks=" + evil], ["run", "evil.json", "--defect", evil],
             ["why", "evil.json", evil], ["step", "evil.json"], ["lab", "check", "sheet.json"],
             ["lab", "grade", "sheet.json", "answer.json"], ["lab", "check", "answer.json"], ["conform", "evil.json"],
             ["new", "x", "--from", "evil.properties"],
             ["new", "y", "--from", "n.properties", "--topics", "evil.txt"], ["describe", evil]]
    for arguments in calls:
        result = run(*arguments, commands="look\nlook b1\nlook b1 *\nwatch isr(t-0)\ntell\nchange\nwhy\ngoto end\nlook reader\n")
        if result.returncode not in (0, 11, 12, 64, 65):
            raise AssertionError(f"{arguments}: {result.returncode} {result.err}")
        for text in (result.out, result.err):
            if found := re.search(r".{0,40}[\x00-\x08\x0b-\x1f\x7f\x80-\x9f].{0,40}|(?m:^\s*::error::the.*)", text):
                raise AssertionError(f"{arguments}: {found.group(0)!r}")
