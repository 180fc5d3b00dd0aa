"""How mistakes on the command line and in files are answered."""

import json
import os
import re
import subprocess

from place import Place, ROOT, source
from assertions import has, same

PLACE = Place()
run, read, write = PLACE.run, PLACE.read, PLACE.write

CRASH = source("scenarios", "library", "leader-crash.json")
KRAFT = source("scenarios", "library", "kraft-leader-dies.json")
write("crash.json", CRASH)
write("kraft.json", KRAFT)


def test_outputs_spare_files():
    """No command writes over its own input, a scenario, half a scenario, a recording or an answer sheet"""
    sheet = '{"lesson": "1", "name": "Ada", "1a": 50}'
    precious = {"other.json": KRAFT, "draft.json": KRAFT[:-20], "sheet.json": sheet, "crash.json": CRASH,
                "recorded.json": source("tests", "recordings", "z02-controller-pause.json")}
    for name, text in precious.items():
        write(name, text)
    os.symlink("crash.json", PLACE.path("link"))
    commands = [["report", "crash.json", "-o"], ["export", "crash.json", "--format", "csv", "-o"],
                ["run", "crash.json", "--trace"], ["test", "crash.json", "--format", "junit", "--out"],
                ["test", "crash.json", "--summary"]]
    for command in commands:
        for name in [*precious, "link"]:
            result = run(*command, name)
            same((result.returncode, result.out), (64, ""))
            has(result.err, f"fencepost {command[0]}: {name} is ")
            has(result.err, " and stays as it is; take another name")
    for name, text in precious.items():
        same(read(name), text)


def test_outputs_are_replaced():
    """An earlier output makes room for the next one, in every format that is JSON"""
    for command in [["export", "crash.json", "--format", "perfetto", "-o", "run.json"],
                    ["test", "crash.json", "--format", "json", "--out", "result.json"],
                    ["run", "crash.json", "--trace", "trace.json"], ["report", "crash.json", "-o", "page.json"]]:
        first = run(*command)
        same((first.returncode, first.err), (0, ""))
        text = read(command[-1])
        same(run(*command).returncode, 0)
        same(read(command[-1]), text)


def test_scenario_as_command():
    """Who leaves out the command is told which one takes that file or folder"""
    for word, wanted in [("crash.json", 'did you mean "fencepost run crash.json"?'),
                         (".", 'did you mean "fencepost test ."?'), ("rnu", 'did you mean "run"?')]:
        result = run(word)
        same(result.returncode, 64)
        has(result.err, wanted)


def test_wrong_kind_of_file():
    """A file of another kind is one error, which names the command that takes it"""
    recording = os.path.join(ROOT, "tests", "recordings", "z02-controller-pause.json")
    write("sheet.json", '{"lesson": "1", "name": "Ada"}')
    for arguments, wanted in [(["run", recording], "fencepost conform FILE"), (["run", "sheet.json"], "fencepost lab check FILE"),
                              (["conform", "crash.json"], "fencepost run FILE"),
                              (["new", "made", "--topics", "crash.json"], "a Fencepost scenario")]:
        result = run(*arguments)
        same((result.returncode, result.out), (65, ""))
        has(result.err, wanted)
        same(len(re.findall(r"error\[|warning\[", result.err)), 1)


def test_long_lists():
    """A name that is far from all others is not answered with all others"""
    for arguments, wanted in [(["run", "crash.json", "--defect", "nope"], "fencepost describe defects"),
                              (["run", "crash.json", "--defect", "truncat"], '"never-truncates"'),
                              (["new", "made", "--from", "zombie"], '"zombie-controller"'),
                              (["new", "made", "--from", "nothing-like-it"], "fencepost new --list")]:
        result = run(*arguments, cwd=ROOT if arguments[0] == "new" else None)
        same(result.returncode, 64)
        has(result.err, wanted)
        same(max(len(line) for line in result.err.splitlines()) < 250, True)


def test_defect_of_the_other_mode():
    """A defect that the scenario's mode never asks for says so, and names its twin"""
    result = run("test", "kraft.json", "--defect", "election-keeps-leader-epoch")
    has(result.err, 'warning[no-effect]: "election-keeps-leader-epoch" has no effect in KRaft mode')
    has(result.err, 'did you mean "kraft-election-keeps-leader-epoch"?')
    has(run("run", "crash.json", "--defect", "votes-twice").err, "has no effect in ZooKeeper mode")
    same(run("run", "crash.json", "--defect", "never-rejoins-isr").err, "")
    described = run("describe", "defects").out
    has(re.sub(r"\s+", " ", described), "ZooKeeper mode only; breaks")
    has(re.sub(r"\s+", " ", described), "KRaft mode only; breaks")


def test_set_names_its_option():
    """A mistake in what B alone is set to names --set-b, one in what both are set to is told once"""
    result = run("diff", "crash.json", "--set-b", "min.insync.replica=2")
    same(result.returncode, 64)
    has(result.err, "--set-b: error[unknown-key]")
    result = run("diff", "crash.json", "--set", "log.dirs=x", "--set-b", "acks=1")
    same((result.returncode, result.err.count("warning[")), (0, 1))
    has(result.err, "--set: warning[not-modelled]")
    has(run("diff", "crash.json", "--defect-b", "nope").err, "--defect-b: ")


def test_other_mode():
    """Run, test and twice take a mode and a version, and the command that repeats a run has them"""
    result = run("run", "crash.json", "--mode", "kraft", "--kafka-version", "3.7")
    has(result.out, "Kafka 3.7, KRaft,")
    again = re.search(r"^again: (.*)$", result.out, re.M).group(1).split()
    same(run(*again[1:]).out, result.out)
    same(run("twice", "crash.json", "--mode", "kraft").returncode, 0)
    same(run("test", "crash.json", "--mode", "kraft").returncode, 0)
    # In its own mode a scenario keeps what it expects.
    same(run("run", "crash.json", "--mode", "zookeeper").out.count("12 of 12 expectations"), 1)
    same(run("run", "crash.json", "--mode", "zk").returncode, 64)
    same(run("report", "crash.json", "--mode", "zk").returncode, 64)


def test_compare_versions():
    """Compare leaves out a mode that the version lacks, says so, and refuses only what is left with none"""
    write("old.json", CRASH.replace('"version": "3.9"', '"version": "2.6"'))
    result = run("compare", "old.json")
    same(result.returncode, 0)
    has(result.out, "\nwithout kraft: Kafka 2.6 does not run in KRaft mode\n")
    write("new.json", CRASH.replace('"version": "3.9"', '"version": "4.0"'))
    found = json.loads(run("compare", "old.json", "new.json", "--format", "json").out)["comparisons"]
    same([[row["mode"] for row in one["modes"]] for one in found], [["zookeeper"], ["kraft"]])
    same(found[1]["left_out"], [{"mode": "zookeeper", "because": "Kafka 4.0 does not run in ZooKeeper mode"}])
    result = run("compare", "old.json", "--modes", "kraft")
    same(result.returncode, 65)
    has(result.err, '--kafka-version takes another, and 3.3 to 3.9 run in both modes')
    same(run("compare", "old.json", "--kafka-version", "3.7").out.count("without kraft"), 0)


def test_again_from_elsewhere():
    """What the wrapper prints to run again begins as it was called, wherever it lies"""
    write("clone/fencepost", source("fencepost"))
    os.chmod(PLACE.path("clone", "fencepost"), 0o755)
    os.makedirs(PLACE.path("clone", "build", "cli"))
    os.symlink(PLACE.program, PLACE.path("clone", "build", "cli", "fencepost"))
    called = subprocess.run(["clone/fencepost", "run", "crash.json"], cwd=PLACE.name, capture_output=True, text=True,
                            check=False, env={**os.environ, "FENCEPOST_NO_BUILD": "1"})
    has(called.stdout, "\nagain: clone/fencepost run crash.json --seed 1\n")
