#!/usr/bin/env python3
"""The JUnit extension under Maven, outside the checkout: `junit_test.py PROGRAM [TEST...]`. Speaks TAP.

The cases that need no Kafka use junit/fake/fencepost. The documented command puts the jar into the local repository.
"""

import functools
import json
import os
import re
import shutil
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

from on_kafka import PLACE

import tap
from place import ROOT, source
from tap import has, same

FILES = Path(__file__).resolve().parent / "junit"
VERSION = re.findall(r"^  version: '(.*)',$", source("meson.build"), re.MULTILINE)[0]
OLDEST = ["-Djunit.version=5.9.0", "-Dsurefire.version=3.2.5", f"-Dfencepost.version={VERSION}"]
NEWEST = ["-Djunit.version=6.1.3", "-Dsurefire.version=3.7.0", f"-Dfencepost.version={VERSION}"]
PLAY = ["inside initializer", "inside extension", "inside beforeAll", "inside constructor", "inside beforeEach"]
PLAY += ["asks draw faults", "asks show leader(t-0)", "inside method b1", "asks end"]
PLAY += ["inside afterEach", "inside afterAll"]
DETAILS = ["faults: crash b1 at 2s", "seed:   1 (repeat it with -Dfencepost.seed=1)", "seed-1/rehearsals/play-1/logs"]
OUTCOMES = {
    "assertion": ["failure", "expected: <one> but was: <two>", "(OutcomesTest.java:", *DETAILS],
    "exception": ["error", "IllegalStateException: outer", "Caused by: java.io.IOException: inner", *DETAILS],
    "wrongFault": ["error", "IllegalArgumentException: unknown fault"],
    "timeout": ["failure", "the leader is still b1"],
    "assumption": ["skipped", "no database"],
    "undecidedAssumption": ["error", "undecided"],
    "condition": ["skipped", "[absent] does not exist"],
    "exits": ["error", "System.exit"],
    "neverBegins": ["error", "never calls beginFailure()"],
    "restarted": ["error", "A fault has ended the test's own process"],
    "neverStarted": ["error", "has ended before the test"],
    "invariant": ["failure", 'no-duplicate: the record "a"\tis there twice', *DETAILS],
    "undecided": ["error", "undecided: cut b2 at 9s: it came too late", "-Dfencepost.seed=1"],
    "wrongOption": ["error", "code 64", "this option is wrong"],
    "constructor": ["error", "in the constructor"],
    "beforeAll": ["error", "before all"],
    "afterAll": ["error", "after all"],
    "intercepted": ["error", "never ran"],
    "inherited": ["passed"],
    "plain": ["passed"],
    "composed": ["passed"],
    "nested": ["passed"],
    "passes": ["passed"],
    "disabled": ["skipped", "not today"],
    "parameterized": ["error", "cannot be combined with @ParameterizedTest"],
}


@functools.cache
def install_jar():
    (command,) = re.findall(r"^\$ (mvn .*install-file.*)$", source("docs/guide/junit.md"), re.MULTILINE)
    os.mkdir(PLACE.path("bin"))
    os.symlink(PLACE.program, PLACE.path("bin", "fencepost"))
    done = subprocess.run(command, shell=True, cwd=PLACE.name, env=on_path(), capture_output=True, check=False)
    assert done.returncode == 0, done.stdout.decode() + done.stderr.decode()


def on_path():
    """Returns an environment in which the PATH has the program."""
    kept = {key: value for key, value in os.environ.items() if key != "FENCEPOST_PROGRAM"}
    return {**kept, "PATH": PLACE.path("bin") + os.pathsep + kept["PATH"], "MAVEN_OPTS": "-XX:TieredStopAtLevel=1"}


@functools.cache
def with_fake():
    javac = ["javac", "-Xlint:all", "-Werror", "-d", PLACE.path("fake")]
    subprocess.run([*javac, FILES / "fake/Requests.java"], check=True)
    return {"FENCEPOST_PROGRAM": str(FILES / "fake/fencepost"), "FAKE_RUNTIME": PLACE.path("fake")}


class Project:
    """A copy of a Maven project, in a folder with a space in its name."""

    def __init__(self, name, original=FILES / "project"):
        install_jar()
        self.folder = Path(shutil.copytree(original, PLACE.path(name), ignore=shutil.ignore_patterns("target")))
        self.output = ""

    def test(self, *options, **variables):
        """Returns the kind of each method's result, and its text."""
        shutil.rmtree(self.folder / "target/surefire-reports", ignore_errors=True)
        command = ["mvn", "-B", "test", *options]
        environment = on_path() | variables
        done = subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True, check=False)
        self.output = done.stdout + done.stderr
        results = {}
        for report in self.folder.glob("target/surefire-reports/TEST-*.xml"):
            for case in ET.parse(report).iter("testcase"):
                bad = next((each for each in case if each.tag in ("failure", "error", "skipped")), ET.Element("passed"))
                results[case.get("name").partition("(")[0]] = bad.tag, f"{bad.get('message')}\n{bad.text}"
        assert results, self.output
        same(done.returncode == 0, all(kind in ("passed", "skipped") for kind, _ in results.values()))
        return results

    def expect(self, results, wanted):
        found = {name: kind for name, (kind, _) in results.items()}
        assert found == {name: kind for name, (kind, *_) in wanted.items()}, f"{found}\n{self.output}"
        for name, (_, *parts) in wanted.items():
            has(results[name][1], "", *parts)

    def events(self):
        return (self.folder / "events.txt").read_text().splitlines()

    def calls(self, test):
        """Returns the fake program's arguments for each seed."""
        paths = sorted(self.folder.glob(f"target/fencepost/*.{test}*/seed-*/call.json"))
        return [json.loads(path.read_text()) for path in paths]


def check_cases(name, versions, early):
    project = Project(name)
    project.expect(project.test(*versions, "-Dtest=cases/*Test", **with_fake()), {**OUTCOMES, "early": early})
    events = project.events()
    has("\n".join(events), "\n".join(PLAY * 2), "inside nested\nasks draw faults\nasks end")
    has(events, "inside inherited by StructureTest", "inside composed A name")
    same([event for event in events if re.search("outside|plain|disabled|parameterized", event)], ["outside plain"])
    same(len(project.calls("assertion")), 1)
    (call,) = project.calls("composed")
    has(call, "--seed=7", "--brokers=4", "--controllers=1", "--topic=orders:2", "--fault=crash b1 at 1s")
    has(call, f"--topics={project.folder.resolve()}/a b.txt")


def test_jar():
    """The committed jar is the one that its sources give"""
    subprocess.run([Path(ROOT, "kafka/junit/renew"), "--check"], check=True)


def test_cases_of_junit_5():
    """On the oldest JUnit, each kind of test runs only inside its play, and gets the right result"""
    check_cases("junit 5", OLDEST, ["error", "No ParameterResolver"])


def test_cases_of_junit_6():
    """On JUnit 6, each kind of test runs only inside its play, and gets the right result"""
    check_cases("junit 6", NEWEST, ["passed"])


def test_selection():
    """Tags, methods and the unique ids of a rerun select tests, and properties choose the seed and the debugger"""
    project = Project("selected tests")
    options = ["-Dgroups=chosen", "-Dsurefire.rerunFailingTestsCount=1", "-Dfencepost.seed=42", "-Dfencepost.debug"]
    wanted = {"composed": ["passed"], "assertion": ["failure", "-Dfencepost.seed=42"]}
    project.expect(project.test(*NEWEST, *options, **with_fake()), wanted)
    has(project.output, "Run 2: ")
    (call,) = project.calls("composed")
    has(call, "--seed=42", "--debug")
    results = project.test(*NEWEST, "-Dtest=StructureTest#inherited", "-DforkCount=0", **with_fake())
    project.expect(results, {"inherited": ["passed"]})


def test_refusals():
    """A missing program, a build without the engine and the module path are errors that name their cure"""
    project, one = Project("refused tests"), [*NEWEST, "-Dtest=StructureTest#inherited"]
    results = project.test(*one, FENCEPOST_PROGRAM="/no/program")
    project.expect(results, {"inherited": ["error", 'FENCEPOST_PROGRAM is "/no/program"']})
    results = project.test(*one, "-Dsurefire.includeJUnit5Engines=junit-jupiter")
    project.expect(results, {"inherited": ["error", 'only in the test engine "fencepost"']})
    PLACE.write("refused tests/src/main/java/module-info.java", "module cases {}\n")
    project.expect(project.test(*one), {"inherited": ["error", "module path", "-Dsurefire.useModulePath=false"]})


def test_failover():
    """The guide's test passes on Kafka with five seeds"""
    project = Project("a failover")
    project.expect(project.test(*OLDEST, "-Dtest=FailoverTest"), {"ordersSurviveAFailover": ["passed"]})
    same(len(list(project.folder.glob("target/fencepost/*/seed-*/report.json"))), 5)


def test_surroundings():
    """A play has Maven's files, properties and assertions, answers the cluster's requests, and draws faults"""
    project = Project("the surroundings")
    results = project.test(*NEWEST, "-Dtest=SurroundingsTest", '-Dawkward=a "b" \\ $HOME #\n@c')
    wanted = {"underMaven": ["passed"], "inThePlay": ["passed"], "drawn": ["failure", "but was: <[before, during]>"]}
    project.expect(results, wanted)
    assert re.search(r"faults: \w+ .* at \d", results["drawn"][1]), results["drawn"][1]
    same((project.folder / "target/play/kept").read_bytes(), b"\7")


def test_example():
    """The example passes, its dual write fails, and the printed seed fails in the same way"""
    project, name = Project("the example", Path(ROOT, "examples/orders")), "everyOrderIsShippedAfterAFailover"
    project.expect(project.test(), {name: ["passed"]})
    results = project.test("-Dmistake=true")
    parts = ["expected: <[first, second]> but was: <[first]>", "(OrdersTest.java:", "faults: crash "]
    project.expect(results, {name: ["error", *parts]})
    text = results[name][1]
    assert Path(re.findall(r"logs: +(.*)", text)[0], "application.log").is_file(), text
    same(project.test("-Dmistake=true", re.findall(r"-Dfencepost\.seed=\d+", text)[0]), results)


if __name__ == "__main__":
    sys.exit(tap.main([globals()[name] for name in sys.argv[2:]] or tap.cases_of(globals())))
