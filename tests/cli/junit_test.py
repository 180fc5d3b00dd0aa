"""The JUnit report of test, as GitLab and Jenkins read it."""


import junit_schema
from place import Place, source
from assertions import has, need, same

PLACE = Place()
run, read, write = PLACE.run, PLACE.read, PLACE.write
GREEN = source("scenarios", "library", "leader-crash.json")
EXPECTED, RED = '{"at": "64s", "controller": "b1"}', '{"at": "64s", "controller": "b2"}'
TITLE, HOSTILE = "A leader dies and a member of the ISR takes over", 'a\\u001b[31m<b>&\\"]]>\\n::error::x, 100%'
# A fault that waits for what never happens.
START, NEVER = '{"at": "40s", "start": "b2"}', '{"when": {"fact": "start_failed"}, "pause": "b1", "for": "1s"}'


def prepare():
    write("s/a/bad.json", GREEN.replace('"crash"', '"crsh"').replace('"title"', '"titel"'))
    write("s/b/green.json", GREEN)
    write("s/hostile.json", GREEN.replace(TITLE, HOSTILE))
    write("s/red.json", GREEN.replace(EXPECTED, RED))
    write("s/vacuous.json", GREEN.replace(START, START + ",\n    " + NEVER))


prepare()


def cases_of(report):
    return list(junit_schema.ElementTree.fromstring(report).iter("testcase"))


def test_figures():
    """The report is valid, skips nothing, and has the figures of the last line: one test for each scenario"""
    for arguments in [["s"], ["s/b"], ["s", "--seeds", "1:3"], ["s", "--defect", "controller-epoch-skips"]]:
        report = run("test", *arguments, "--format", "junit").out
        same(junit_schema.errors_of(report), [])
        root = junit_schema.ElementTree.fromstring(report)
        tests, failures, errors = [int(root.get(name)) for name in ["tests", "failures", "errors"]]
        same(f"{tests - failures - errors} passed, {failures + errors} failed", run("test", *arguments).out.splitlines()[-1])
        same([(suite.get("tests"), suite.get("skipped"), len(list(suite.iter("testcase")))) for suite in root],
             [("1", "0", 1)] * tests)


def test_failures():
    """A failure is named after what failed, and tells the place, what was found and how to repeat it"""
    cases = cases_of(run("test", "s", "--format", "junit").out)
    line, title = [GREEN[:GREEN.index(words)].count("\n") + 1 for words in [EXPECTED, '"title"']]
    same([(case.get("name"), case.get("file")) for case in cases],
         [(f"{title}:3 unknown-key", "s/a/bad.json"), ("run", "s/b/green.json"), ("run", "s/hostile.json"),
          ("at 64 s controller is b2", "s/red.json"), ("fault: pause b1 for 1 s", "s/vacuous.json")])
    red, vacuous = [case.find("failure") for case in cases[3:]]
    same((cases[3].get("line"), red.get("type"), vacuous.get("type")), (str(line), "expectation", "vacuous"))
    same(red.get("message"), "expected at 64 s controller is b2; found: b1")
    has(red.text, f"s/red.json:{line}: expected at 64 s controller is b2; found: b1\nagain: ")
    has(red.text, " run s/red.json --seed 1")
    # All mistakes of a file stand in its one error.
    error = cases[0].find("error").text
    has(error, '"titel" is not')
    has(error, '"crsh" is not a fault')


def test_worst():
    """Of several failures the worst names the test; the others stand in its text"""
    (case,) = cases_of(run("test", "s/red.json", "--defect", "controller-epoch-skips", "--format", "junit").out)
    same(case.get("name"), "invariant: controller-epoch-grows")
    same(case.find("failure").get("type"), "invariant")
    has(case.find("failure").text, "expected at 64 s controller is b2; found: b1\n")


def test_foreign_text():
    """What a scenario says cannot leave its place in the XML"""
    report = run("test", "s/hostile.json", "--format", "junit").out
    same(junit_schema.errors_of(report), [])
    titles = [row.get("value") for row in junit_schema.ElementTree.fromstring(report).iter("property")]
    same(titles[0], 'a\\x1b[31m<b>&"]]>\n::error::x, 100%')


def test_junit_beside():
    """With --junit the report goes to that file, whatever the format on standard output"""
    for form in ["text", "json", "github"]:
        result = run("test", "s/red.json", "--format", form, "--junit", "beside.xml")
        same((result.returncode, result.out), (11, run("test", "s/red.json", "--format", form).out))
        same(read("beside.xml"), run("test", "s/red.json", "--format", "junit").out)
    result = run("test", "s/b", "--junit", "s/b/green.json")
    same((result.returncode, read("s/b/green.json")), (64, GREEN))


def test_schema_is_strict():
    """The check of JUnit reports refuses what is not one"""
    good = run("test", "s", "--format", "junit").out
    same(junit_schema.errors_of(good), [])
    for old, new in [("failure", "failed"), ('line="', 'row="'), ('line="1"', 'line="0"'),
                     ('tests="', 'tests="x'), ('failures="1"', 'failures="7"'), ("<property ", "text<property "),
                     ('classname="', 'class="'), ("  <properties>", "  <testcase classname='a' name='b'/><properties>"),
                     ('classname="s/b/green" name="run"', 'classname="s/red" name="at 64 s controller is b2"'),
                     ("</testsuites>", ""), ("crsh", "\x1b")]:
        if old not in good:
            raise AssertionError(f"{old!r} is not in the report")
        changed = good.replace("failure", "failed") if old == "failure" else good.replace(old, new, 1)
        if not junit_schema.errors_of(changed):
            raise AssertionError(f"{new!r} instead of {old!r} was not noticed")


def test_dash_is_standard_output():
    """A report for the file - goes to standard output, and so does an export"""
    for words in (["test", "s/red.json", "--format", "junit"], ["export", "s/red.json", "--format", "csv"]):
        same(run(*words, "--out", "-").out, run(*words).out)
    has(run("test", "s/red.json", "--junit", "-").out, "<testsuites")


def test_xmllint():
    """xmllint accepts reports with passes, failures, errors and hostile text, and refuses a damaged report"""
    need("xmllint")
    for arguments in [["s"], ["s/b"], ["s", "--seeds", "1:3"], ["s", "--defect", "controller-epoch-skips"]]:
        report = run("test", *arguments, "--format", "junit").out
        same(junit_schema.xmllint_errors(report), [])
    has("".join(junit_schema.xmllint_errors(report.replace('classname="', 'class="', 1))), "classname")
