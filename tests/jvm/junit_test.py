"""The JUnit extension under Maven, outside the checkout.

The cases that need no Kafka use junit/fake/fencepost.
"""

import re
import subprocess
from pathlib import Path

from maven_projects import FILES, NEWEST, OLDEST, Project, with_fake
from on_kafka import PLACE

from assertions import has, same
from place import ROOT

PLAY = ["asks play method 10m", "inside initializer", "inside extension", "inside beforeAll", "inside constructor"]
PLAY += ["inside beforeEach", "asks draw faults", "asks show leader(t-0)", "inside method b1", "asks end"]
PLAY += ["inside afterEach", "inside afterAll"]
DETAILS = ["faults:  crash b1 at 2s", "seed:    1 (repeat it with -Dfencepost.seed=1)", "seed-1/rehearsals/play-1/logs"]
OUTCOMES = {
    "assertion": ["failure", "expected: <one> but was: <two>", "(OutcomesTest.java:", *DETAILS],
    "exception": ["error", "IllegalStateException: outer", "Caused by: java.io.IOException: inner", *DETAILS],
    "wrongFault": ["error", "IllegalArgumentException: unknown fault"],
    "timeout": ["failure", "the leader is still b1"],
    "assumption": ["skipped", "no database"],
    "undecidedAssumption": ["skipped", "Assumption failed"],
    "condition": ["skipped", "interrupted"],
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


def check_cases(name, versions, early):
    project = Project(name)
    project.expect(project.test(*versions, "-Dtest=cases/*Test", **with_fake()), {**OUTCOMES, "early": early})
    events = project.events()
    has("\n".join(events), "\n".join(PLAY * 2), "inside nested\nasks draw faults\nasks end")
    has(events, "inside inherited by StructureTest", "inside composed A name")
    same([event for event in events if re.search("outside|plain|disabled|parameterized", event)], ["outside plain"])
    same(len(project.calls("assertion")), 1)
    (call,) = project.calls("composed")
    has(call, "--seed=7", "--brokers=4", "--test-cluster=4.1.1", "--topic=orders:2", "--fault=crash b1 at 1s")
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
    """A missing program or engine, JUnit 4, Quarkus and the module path are errors that name their cure"""
    project, one = Project("refused tests"), [*NEWEST, "-Dtest=StructureTest#inherited"]
    results = project.test(*one, FENCEPOST_PROGRAM="/no/program")
    project.expect(results, {"inherited": ["error", 'FENCEPOST_PROGRAM is "/no/program"']})
    results = project.test(*one, "-Dsurefire.includeJUnit5Engines=junit-jupiter")
    project.expect(results, {"inherited": ["error", 'only in the test engine "fencepost"']})
    kind, text = project.test(*NEWEST, "-Dtest=VintageTest")["VintageTest"]
    has(f"{kind} {text}", "error", "does not support JUnit 4")
    project.expect(project.test(*NEWEST, "-Dtest=FrameworkTest"), {"inQuarkus": ["error", "not support @QuarkusTest"]})
    PLACE.write("refused tests/src/main/java/module-info.java", "module cases {}\n")
    project.expect(project.test(*one), {"inherited": ["error", "module path", "-Dsurefire.useModulePath=false"]})


def check_classes(name, versions):
    project, repeat = Project(name), "-Dfencepost.seed=2:SharedTest.third"
    passing = ["first", "second[1]", "repeated", "factory", "inner", "alone"]
    wanted = {name: ["passed"] for name in passing} | {
        "second[2]": ["failure", "expected: <1> but was: <2>", "-Dfencepost.seed=1:SharedTest.second"],
        "third": ["failure", repeat],
        "assumed": ["skipped", "no database"],
        "off": ["skipped", "not today"],
    }
    results = project.test(*versions, "-Dtest=SharedTest*", **with_fake())
    # Only a later Surefire numbers these.
    project.expect({re.sub(r"(repeated|factory).*", r"\1", name): each for name, each in results.items()}, wanted)
    events = [each for each in project.events() if not each.startswith("asks")]
    play = ["first", "second 1", "second 2", "third", "repeated", "repeated", "made", "inner after 1"]
    plays = [f"outside prepare {n}\ninside beforeAll seed {n}\ninside " + "\ninside ".join(play) for n in (1, 2)]
    has("\n".join(events), "\n".join([*plays, "outside close"]), "seed 1\ninside alone after 0")
    has("\n".join(project.events()), "asks begin test\ninside first\nasks end method\nasks end test passed")
    call = project.calls("SharedTest")[0]
    has(call, "--outside-port=3306", "--outside-port=5432", "--partitions=2", "--set=num.partitions=2")
    has(call, "--set=group.initial.rebalance.delay.ms=0")
    project.expect(project.test(*versions, "-Dtest=SharedTest#third", **with_fake()), {"third": ["passed"]})
    results = project.test(*versions, "-Dtest=SharedTest#third", repeat, **with_fake())
    project.expect(results, {"third": ["failure", repeat]})
    same([each for each in project.events() if each.startswith("inside")][1:], [f"inside {each}" for each in play[:4]])


def test_classes_of_junit_5():
    """On the oldest JUnit, a class's tests share a play, and the printed property repeats it up to the failed one"""
    check_classes("classes of 5", OLDEST)


def test_classes_of_junit_6():
    """On JUnit 6, a class's tests share a play, and the printed property repeats it up to the failed one"""
    check_classes("classes of 6", NEWEST)


def test_one_invocation():
    """A rerun selects one invocation of a parameterized test"""
    project = Project("one invocation")
    project.test(*NEWEST, "-Dtest=SharedTest#second", "-Dsurefire.rerunFailingTestsCount=1", **with_fake())
    same([each[-1] for each in project.events() if "second" in each], [*"1212", "2"])


def test_broken_classes():
    """No test of a class passes or vanishes if its play goes wrong"""
    project = Project("broken classes")
    wanted = {
        "exits1": ["passed"],
        "exits2": ["error", "System.exit"],
        "exits3": ["error", "did not run", "exits2"],
        "beforeAll": ["error", "before all"],
        "afterAll": ["passed"],
        "BrokenTest$After": ["error", "after all"],
        "late": ["passed"],
        "BrokenTest$Late": ["failure", "no-duplicate"],
        "deferring": ["passed"],
        "BrokenTest$Deferring": ["error", "no test calls beginFailure()"],
        "wrong": ["error", "this option is wrong"],
        "unprepared": ["skipped", "no Docker"],
    }
    project.expect(project.test(*NEWEST, "-Dtest=BrokenTest*", **with_fake()), wanted)


def test_conditions():
    """JUnit's built-in conditions switch a test off without the program"""
    for name, versions in (("conditions of 5", OLDEST), ("conditions of 6", NEWEST)):
        project = Project(name)
        wanted = {name: ["skipped"] for name in ("os", "variable", "properties", "release", "ofClass")}
        results = project.test(*versions, "-Dtest=GatedTest*", FENCEPOST_PROGRAM="/no/program")
        project.expect(results, wanted | {"enabled": ["error", "/no/program"]})


def test_twins():
    """Two methods with one name and class both run"""
    project = Project("twins")
    project.test(*NEWEST, "-Dtest=TwinTest", **with_fake())
    has(project.events(), "inside twin of the contract", "inside twin of the subclass")


def test_old_tools():
    """A JUnit or a Surefire that is too old is named"""
    project = Project("old tools", FILES / "old")
    for junit, surefire, words in (("5.6.3", "3.2.5", "has JUnit 5.6.3"), ("5.9.3", "2.22.2", "as Surefire 2 does")):
        results = project.test(f"-Djunit.version={junit}", f"-Dsurefire.version={surefire}", NEWEST[-1])
        same([(kind, words in text) for kind, text in results.values()], [("error", True)] * 2)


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
    assert re.search(r"faults: +\w+ .* at \d", results["drawn"][1]), results["drawn"][1]
    same((project.folder / "target/play/kept").read_bytes(), b"\7")


def test_example():
    """The example passes, its dual write fails, and the printed seed fails in the same way"""
    project, name = Project("the example", Path(ROOT, "examples/orders")), "everyOrderIsShippedAfterAFailover"
    project.expect(project.test(), {name: ["passed"]})
    results = project.test("-Dmistake=true")
    parts = ["expected: <[first, second]> but was: <[first]>", "(OrdersTest.java:", "faults:  crash "]
    project.expect(results, {name: ["error", *parts]})
    text = results[name][1]
    assert Path(re.findall(r"logs: +(.*)", text)[0], "application.log").is_file(), text
    same(project.test("-Dmistake=true", re.findall(r"-Dfencepost\.seed=[\w:.]+", text)[0]), results)
