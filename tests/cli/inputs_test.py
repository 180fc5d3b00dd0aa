"""What stands for a scenario on the command line: a name of the library, standard input, a folder, a file that Windows
has named."""

import os
import re
import subprocess

from place import Place, ROOT, source
from assertions import has, same

PLACE = Place()
run, read, write = PLACE.run, PLACE.read, PLACE.write

CRASH = source("scenarios", "library", "leader-crash.json")
RED = CRASH.replace('{"at": "64s", "controller": "b1"}', '{"at": "64s", "controller": "b2"}')
COMMANDS = {"run": [], "test": [], "twice": [], "validate": [], "why": ["controller_elected"], "diff": [],
            "export": ["--format", "csv"], "report": ["-o", "-"], "compare": ["--modes", "zookeeper"]}


def test_library_names():
    """Every command finds a scenario of the library by its bare name, from any folder"""
    for command, more in COMMANDS.items():
        for name in ["leader-crash", "leader-crash.json"]:
            result = run(command, name, *more)
            same((command, result.returncode, result.err), (command, 0, ""))
        same((command, run(command, "scenarios/library/leader-crash.json", *more).returncode), (command, 0))
    same(run("compare", "leader-crash", "--set-b", "min.insync.replicas=1").returncode, 0)
    same(run("test", "scenarios/library", "--seed", "1").returncode, 0)
    for folder in [ROOT, "/"]:
        result = run("run", "leader-crash", cwd=folder)
        same(result.returncode, 0)
        again = re.search(r"^again: (.*)$", result.out, re.M).group(1).split()
        same(run(*again[1:], cwd=folder).out, result.out)
    same(run("step", "leader-crash", commands="run to controller_elected\n").returncode, 0)


def test_own_file_first():
    """A file of the working directory comes before the library's of the same name"""
    write("own/leader-crash.json", RED)
    for name in ["leader-crash", "leader-crash.json"]:
        same(run("run", name, cwd=PLACE.path("own")).returncode, 11)
    same(run("run", "leader-crash").returncode, 0)


def test_nearest_name():
    """A name that is nowhere gets the nearest of the library, or those that begin like it"""
    for word, wanted in [("leadr-crash", 'did you mean "leader-crash"?'), ("zombie", '"zombie-controller"'),
                         ("no/such/zombie-leadr.json", '"zombie-leader"'), ("qqqqqqqqqqqqqqqqqq", "fencepost list")]:
        result = run("run", word)
        same((result.returncode, result.out), (65, ""))
        has(result.err, f"{word}: error[no-file]")
        has(result.err, wanted)


def test_standard_input():
    """Every command reads a scenario from standard input, and messages name it"""
    for command, more in COMMANDS.items():
        result = run(command, "-", *more, commands=CRASH)
        same((command, result.returncode, result.err), (command, 0, ""))
    has(run("run", "-", commands=CRASH).out, "standard input")
    bad = run("run", "-", commands=CRASH.replace('"crash"', '"crsh"'))
    same(bad.returncode, 65)
    has(bad.err, "standard input:")
    has(bad.err, 'did you mean "crash"?')
    same(run("run", "-", commands=RED).returncode, 11)
    same(run("report", "-", commands=CRASH).returncode, 0)
    has(read("standard-input.html"), "<html")
    write("walk.txt", "run to controller_elected\n")
    same(run("step", "-", "--script", "walk.txt", commands=CRASH).returncode, 0)
    both = run("step", "-", commands=CRASH)
    same((both.returncode, both.out), (64, ""))
    has(both.err, "--script FILE")


def test_end_of_options():
    """What stands behind -- is a file, whatever it begins with"""
    write("-odd.json", CRASH)
    result = run("run", "--", "-odd.json")
    same((result.returncode, result.err), (0, ""))
    again = re.search(r"^again: (.*)$", result.out, re.M).group(1).split()
    same(run(*again[1:]).out, result.out)
    same(run("run", "--seed", "2", "--", "-odd.json").returncode, 0)
    same(run("run", "--no-such-option", "--", "-odd.json").returncode, 64)


def test_folder_for_a_file():
    """A folder in the place of a file is called one, with the command that takes it"""
    os.makedirs(PLACE.path("folder"), exist_ok=True)
    for command, more in COMMANDS.items():
        if command not in ("test", "validate"):
            result = run(command, "folder", *more)
            same((result.returncode, result.out), (65, ""))
            has(result.err, 'folder: error[no-file]: this is a folder; "fencepost test folder" runs all scenarios below it')
    has(run("lab", "check", "folder").err, "lab grade")
    same(run("step", "leader-crash", "--script", "folder").returncode, 64)


def test_outputs_that_cannot_be():
    """A folder that is missing or in the place of a file is told before anything runs, and is not our bug"""
    os.makedirs(PLACE.path("folder"), exist_ok=True)
    write("plain.txt", "")
    commands = [["export", "leader-crash", "--format", "csv", "-o"], ["report", "leader-crash", "-o"],
                ["test", "leader-crash", "--format", "junit", "--out"], ["test", "leader-crash", "--summary"],
                ["run", "leader-crash", "--trace"], ["lab", "start", "1", "-o"], ["new"]]
    for command in commands:
        for path, wanted in [("no/such/x.json", '"no/such" does not exist; make that folder first'),
                             ("plain.txt/x.json", '"plain.txt" is no folder')]:
            result = run(*command, path)
            same((command, result.returncode, result.out), (command, 64, ""))
            has(result.err, wanted)
            same("bug" in result.err, False)
        if command != ["new"]:
            result = run(*command, "folder")
            same((command, result.returncode, result.out), (command, 64, ""))
    if os.path.exists("/dev/full"):
        with open("/dev/full", "wb") as full:
            result = subprocess.run([PLACE.program, "run", "leader-crash"], cwd=PLACE.name, stdout=full,
                                    stderr=subprocess.PIPE, check=False)
        same(result.returncode, 64)
        has(result.stderr.decode(), "cannot write to standard output")


def test_too_little_memory():
    """Too little memory is called that"""
    write("long.json", CRASH.replace('"until": "65s"', '"until": "20000s"').replace('"count": 1200', '"count": 300000'))

    def limited_to_60_mb(*arguments):
        return subprocess.run(["bash", "-c", 'ulimit -v 60000; exec "$0" "$@"', PLACE.program, *arguments], cwd=PLACE.name,
                              capture_output=True, check=False)

    # A program with sanitizers does not even begin.
    if limited_to_60_mb("--version").returncode != 0:
        return
    limited = limited_to_60_mb("run", "long.json")
    same((limited.returncode, limited.stdout), (64, b""))
    has(limited.stderr.decode(), "too little memory")


def test_names_of_windows():
    """Scenarios are found below a folder whatever Windows made of their names, and texts beside them are named"""
    write("w/green.json", CRASH)
    write("w/MUST-FAIL.JSON", RED)
    write("w/saved.json.txt", RED)
    write("w/draft.txt", CRASH[:-20])
    write("w/README.txt", "What these are for.")
    write("w/green.json.bak", RED)
    write("w/picture.png", "")
    result = run("test", "w")
    same((result.returncode, result.out.splitlines()[-1]), (65, "1 passed, 3 failed"))
    same(result.err, "fencepost test: left out: w/README.txt (holds no scenario or answer sheet), "
                     "w/green.json.bak (does not end with .json)\n")
    os.remove(PLACE.path("w", "draft.txt"))
    same(run("validate", "w").out.splitlines()[-1], "3 files, 0 errors, 0 warnings")
    # A README alone is no reason to fail, and none to pass.
    write("r/one.json", CRASH)
    write("r/README.txt", "What this is for.")
    same(run("test", "r").returncode, 0)
    os.remove(PLACE.path("r", "one.json"))
    same(run("test", "r").returncode, 64)


def test_sheets_of_a_class():
    """Every sheet of a folder is graded, whatever Windows made of its name"""
    sheet = '{"lesson": "1", "name": "%s", "1a": 50}'
    for name in ["ada.JSON", "bob.json.txt", "eve.txt", "kim.json"]:
        write("class/" + name, sheet % name.split(".", maxsplit=1)[0])
    write("class/notes.txt", "Eve was ill.")
    result = run("lab", "grade", "class")
    for name in ["ada", "bob", "eve", "kim"]:
        has(result.out, name)
    has(result.err, "left out: class/notes.txt")
