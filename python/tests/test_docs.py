"""The examples of docs/reference/python.md do what the page says."""

import inspect
import re
import shlex

import fencepost
from conftest import GREEN, RED, ROOT

PAGE = (ROOT / "docs/reference/python.md").read_text(encoding="utf-8")


def blocks(language):
    return re.findall(rf"^```{language}\n(.*?)^```$", PAGE, re.M | re.S)


def test_the_examples_in_python_run(capsys, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)  # an audit writes its scenarios
    names = {}
    for block in blocks("python"):
        exec(compile(block, "docs/reference/python.md", "exec"), names)
    tests = [value for name, value in names.items() if name.startswith("test_")]
    for test in tests:
        test()
    said = capsys.readouterr().out
    assert len(tests) == 1
    assert re.search(r"^\d+ records acknowledged$", said, re.M)
    assert "zookeeper.session.timeout.ms=18000" in said
    assert "why controller_elected" in said
    assert re.search(r"^seed \d+ was without a leader for \d+\.\d+ s$", said, re.M)


def test_the_calls_of_pytest_run_scenarios(pytester):
    (ini,) = blocks("ini")
    calls = [shlex.split(line) for block in blocks("sh") for line in block.splitlines() if line.startswith("pytest")]
    assert len(calls) == 3
    scenarios = pytester.mkdir("scenarios")
    (scenarios / "mine.json").write_text(GREEN, encoding="utf-8")
    for text in ("", ini):
        (pytester.path / "pytest.ini").write_text(text, encoding="utf-8")
        for call in calls:
            pytester.runpytest(*call[1:]).assert_outcomes(passed=1)


def test_a_failure_looks_as_it_is_shown(pytester):
    (shown,) = blocks("text")
    (pytester.mkdir("scenarios") / "mine.json").write_text(RED, encoding="utf-8")
    said = [re.sub(r"^again: \S+", "again: fencepost", line) for line in pytester.runpytest("scenarios").outlines]
    _, *lines = shown.splitlines()  # the headline is as wide as the terminal
    assert len(lines) == 2
    assert set(lines) <= set(said)


def first_column(heading):
    """The words in code of a table's first column: `text()` is text."""
    table = PAGE[PAGE.index(f"| {heading} |") :].split("\n\n")[0]
    cells = [row.split("|")[1] for row in table.splitlines()[2:]]
    return re.findall(r"`(\w+)[^`]*`", " ".join(cells))


def test_the_tables_name_what_there_is():
    arguments = {*inspect.signature(fencepost.run).parameters, *fencepost.options.Options.__annotations__}
    assert {"scenario", "options", *first_column("argument")} == arguments
    members = first_column("member of a run")
    assert {"ok", "lost", "text", "why", "page", "record"} <= set(members)
    for name in members:
        assert name == "run" or hasattr(fencepost.Run, name)
