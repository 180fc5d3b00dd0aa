"""A repository with scenarios, as pytest sees it. Each test runs pytest in a folder of its own."""

import json
import re
import xml.etree.ElementTree as ElementTree

import pytest

from conftest import GREEN, MISSPELT, RED, RED_LAST, ROOT, line_of

# Records are lost, and no expectation names them.
LOST = re.sub(r'.*"record_lost".*\n', "", (ROOT / "scenarios/library/unclean-by-hand.json").read_text(encoding="utf-8"))


@pytest.fixture
def repository(pytester):
    """It writes the files that it is given, then it runs pytest."""

    def run(files, *arguments):
        for name, text in files.items():
            path = pytester.path / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
        return pytester.runpytest("-p", "no:cacheprovider", *arguments)

    return run


def test_each_scenario_is_a_test_beside_those_of_python(repository):
    files = {"scenarios/green.json": GREEN, "data/other.json": '{"cluster": 1}', "test_a.py": "def test_a(): pass"}
    result = repository(files, "-v")
    result.assert_outcomes(passed=2)
    result.stdout.fnmatch_lines(["scenarios/green.json::green PASSED*"])


def test_a_failure_names_line_finding_and_a_command_that_repeats_it(repository, pytester):
    result = repository({"my scenarios/red.json": RED})
    result.assert_outcomes(failed=1)
    place = f"my scenarios/red.json:{line_of(RED_LAST, RED)}"
    result.stdout.fnmatch_lines(
        [
            f"{place}: expected at 64 s controller is b2; found: b1",
            "again: * run 'my scenarios/red.json' --seed 1",
            f"FAILED my scenarios/red.json::red - *{place[:20]}*",
        ]
    )
    assert "Traceback" not in result.stdout.str()
    again = next(line for line in result.outlines if line.startswith("again: "))[len("again: ") :]
    repeated = pytester.run("sh", "-c", again.replace("./fencepost", '"$FENCEPOST_PROGRAM"'))
    assert repeated.ret == 11
    repeated.stdout.fnmatch_lines(["*expected at 64 s controller is b2; found: b1"])


def test_every_expectation_that_is_not_met_is_named(repository):
    second = '{"at": "64s", "controller": "b3"}'
    text = RED.replace('"expect": [', f'"expect": [\n    {second},')
    result = repository({"red.json": text})
    result.stdout.fnmatch_lines(
        [
            f"red.json:{line_of(second, text)}: expected at 64 s controller is b3; found: b1",
            f"red.json:{line_of(RED_LAST, text)}: expected at 64 s controller is b2; found: b1",
        ]
    )


def test_a_mistake_in_a_file_is_an_error_with_its_place(repository):
    result = repository({"bad.json": MISSPELT, "green.json": GREEN})
    result.assert_outcomes(errors=1, passed=1)
    result.stdout.fnmatch_lines(
        [f'bad.json:{line_of("fualts", MISSPELT)}:3: *did you mean "faults"?', '*"fualts": [[]']
    )


def test_seeds_and_changes_hold_for_all_scenarios(repository):
    files = {"a.json": GREEN, "b.json": RED}
    repository(files, "-k", "a", "--fencepost-seeds", "1:3").assert_outcomes(passed=1, deselected=1)
    result = repository(files, "--fencepost-seeds=4:5", "--fencepost-set=acks=1", "--fencepost-kafka-version=3.7")
    result.assert_outcomes(passed=1, failed=1)
    result.stdout.fnmatch_lines(["*found: b1 (seed 4)", "again: * --seed 4 --kafka-version 3.7 --set acks=1"])
    planted = repository(files, "-k", "a", "--fencepost-defect", "controller-epoch-skips")
    planted.assert_outcomes(failed=1, deselected=1)
    planted.stdout.fnmatch_lines(["*controller-epoch-grows violated*"])


def test_wrong_seeds_stop_pytest_at_once(repository):
    result = repository({"a.json": GREEN}, "--fencepost-seeds", "many")
    assert result.ret == pytest.ExitCode.USAGE_ERROR
    result.stderr.fnmatch_lines(["*takes FIRST:LAST, such as 1:20, not 'many'"])


def test_a_wrong_change_says_what_is_wrong(repository):
    result = repository({"a.json": GREEN}, "--fencepost-mode", "zk")
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(['*--mode takes zookeeper or kraft, not "zk"*'])


def test_lost_records_that_nobody_allows_fail(repository):
    result = repository({"lost.json": LOST})
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(["*acknowledged records were lost; to allow that, expect 'records_lost <= *"])


def test_a_limit_of_the_model_is_a_warning(repository):
    cluster = {"mode": "zookeeper", "topics": {"t": [[1]]}}
    scenario = {"cluster": cluster, "clients": [{"producer": "p1"}], "faults": ["hang_disk b1 at 5s for 2s"], "seed": 1}
    result = repository({"noted.json": json.dumps(scenario)})
    result.assert_outcomes(passed=1, warnings=1)
    result.stdout.fnmatch_lines(["*ScenarioWarning*Model limit*"])
    strict = repository({}, "-W", "error")
    strict.assert_outcomes(failed=1)
    strict.stdout.fnmatch_lines(["noted.json: *Model limit*"])


def test_an_ini_option_says_which_files_are_scenarios(repository):
    ini = "[pytest]\nfencepost_scenarios = scenarios/*.json\n"
    files = {"pytest.ini": ini, "scenarios/a.json": '{"clutser": {}}', "scenarios/deep/b.json": GREEN, "c.json": GREEN}
    result = repository(files)
    result.assert_outcomes(passed=1, errors=1)
    result.stdout.fnmatch_lines(['*"clutser"*did you mean "cluster"?'])


def test_reports_and_markers_know_scenarios(repository, pytester):
    files = {"scenarios/red.json": RED, "scenarios/green.json": GREEN, "test_a.py": "def test_a(): pass"}
    result = repository(files, "--junit-xml=junit.xml", "-m", "fencepost", "--strict-markers")
    result.assert_outcomes(passed=1, failed=1, deselected=1)
    cases = {case.get("name"): case for case in ElementTree.parse(pytester.path / "junit.xml").iter("testcase")}
    assert set(cases) == {"red", "green"}
    assert "expected at 64 s controller is b2; found: b1" in cases["red"].find("failure").get("message")


def test_a_pass_with_a_long_name_or_a_window_gives_no_warning(repository):
    window = '{"cluster": {"mode": "kraft"}, "faults": [{"at": "1s..2s", "crash": "b2"}], "until": "5s"}'
    repository({"long" * 20 + ".json": GREEN, "window.json": window}, "-W", "error").assert_outcomes(passed=2)


def test_reports_have_no_colours_of_the_program(repository, monkeypatch):
    monkeypatch.setenv("FORCE_COLOR", "1")
    result = repository({"-red.json": RED}, "--color=no", ".")
    result.assert_outcomes(failed=1)
    assert "\033" not in result.stdout.str()
    result.stdout.fnmatch_lines(["./-red.json:*: expected at 64 s controller is b2; found: b1"])


def test_scenarios_can_be_left_out(repository):
    files = {"a.json": RED, "test_a.py": "def test_a(): pass"}
    repository(files, "-p", "no:fencepost").assert_outcomes(passed=1)


def test_the_first_failure_can_end_it(repository):
    repository({"a.json": RED, "b.json": GREEN}, "-x").assert_outcomes(failed=1)


def test_workers_share_the_scenarios(repository):
    pytest.importorskip("xdist")
    result = repository({"a.json": RED, "b.json": GREEN, "c.json": MISSPELT}, "-n", "2")
    result.assert_outcomes(passed=1, failed=1, errors=1)
    result.stdout.fnmatch_lines(["a.json:*: expected at 64 s controller is b2; found: b1"])


def test_places_hold_where_pytest_was_called(repository, pytester, monkeypatch):
    pytester.mkdir("below")
    pytester.path.joinpath("red.json").write_text(RED, encoding="utf-8")
    monkeypatch.chdir("below")
    result = repository({}, "../red.json")
    result.stdout.fnmatch_lines(["../red.json:*: expected at 64 s controller is b2; found: b1"])


def test_a_missing_program_is_an_error_of_scenarios_alone(repository, monkeypatch):
    monkeypatch.setenv("FENCEPOST_PROGRAM", "/nowhere")
    result = repository({"a.json": GREEN, "test_a.py": "def test_a(): pass"})
    result.assert_outcomes(passed=1, errors=1)
    result.stdout.fnmatch_lines(["FENCEPOST_PROGRAM is '/nowhere'*"])
