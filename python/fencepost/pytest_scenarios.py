"""Scenarios as tests of pytest: `pytest scenarios/` runs every scenario below that folder, each as one test."""

import argparse
import fnmatch
import os
import re
import textwrap
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import pytest

from fencepost.program import GOOD, Answer, FencepostError, ScenarioWarning, as_argument, call
from fencepost.scenario_file import is_scenario

# Of `fencepost test`, which judges their values: what is changed in each scenario.
CHANGES = {
    "--kafka-version": ("VERSION", "run scenarios with the rules of this version instead of their own"),
    "--mode": ("MODE", "run scenarios in this mode, zookeeper or kraft, instead of their own"),
    "--set": ("KEY=VALUE", "change a Kafka setting in all scenarios; repeat it for more"),
    "--defect": ("NAME", "plant a wrong decision, to see scenarios fail; repeat it for more"),
}


def _seeds(text: str) -> str:
    if not re.fullmatch(r"\d+(:\d+)?", text):
        raise argparse.ArgumentTypeError(f"takes FIRST:LAST, such as 1:20, not {text!r}")
    return text if ":" in text else f"{text}:{text}"


def _name_of(option: str) -> str:
    return "--fencepost-" + option.lstrip("-")


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("fencepost", "Fencepost scenarios")
    group.addoption(
        _name_of("--seeds"), type=_seeds, metavar="A:B", help="run scenarios with each seed from A to B, not their own"
    )
    for option, (value, about) in CHANGES.items():
        group.addoption(_name_of(option), action="append", default=[], metavar=value, help=about)
    parser.addini(
        "fencepost_scenarios",
        "files that are scenarios, as patterns from the root folder; without it, every JSON file that holds one",
        type="args",
        default=[],
    )


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> ScenarioFile | None:
    patterns = parent.config.getini("fencepost_scenarios")
    is_taken = _matches(file_path, patterns, parent.config.rootpath) if patterns else is_scenario(file_path)
    return ScenarioFile.from_parent(parent, path=file_path) if is_taken else None


def _matches(path: Path, patterns: list[str], root: Path) -> bool:
    relative = Path(os.path.relpath(path, root)).as_posix()
    return any(fnmatch.fnmatchcase(relative, pattern) for pattern in patterns)


class ScenarioFile(pytest.File):
    def collect(self) -> Iterator[ScenarioItem]:
        yield ScenarioItem.from_parent(self, name=self.path.stem)


class ScenarioItem(pytest.Item):
    """One scenario with all of its seeds. A mistake in the file is an error, an unmet expectation a failure."""

    def __init__(self, **arguments: object) -> None:
        super().__init__(**arguments)  # type: ignore[arg-type]
        self.add_marker("fencepost")

    def setup(self) -> None:
        answer = self._call("validate")
        if answer.code != GOOD:
            _fail(answer, _before_totals(answer))

    def runtest(self) -> None:
        option = self.config.getoption
        seeds = option(_name_of("--seeds"))
        changes = [f"{name}={value}" for name in CHANGES for value in option(_name_of(name))]
        # Workers of xdist share the cores already.
        jobs = "1" if hasattr(self.config, "workerinput") else "0"
        seeds = [f"--seeds={seeds}"] if seeds else []
        answer = self._call("test", "--format=junit", f"--jobs={jobs}", *seeds, *changes)
        remarks = _remarks_in(answer.out)
        if answer.code != GOOD or ((remarks or answer.err) and not self._warn(answer.err + remarks)):
            _fail(answer, remarks)

    def _warn(self, text: str) -> bool:
        """False: this session takes warnings for errors (filterwarnings)."""
        try:
            self.warn(ScenarioWarning(text))
        except ScenarioWarning:
            return False
        return True

    def _call(self, command: str, *arguments: str) -> Answer:
        # From where pytest was called: the places and commands that are printed hold there.
        folder = self.config.invocation_params.dir
        try:
            return call(command, as_argument(os.path.relpath(self.path, folder)), *arguments, folder=str(folder))
        except FencepostError as error:
            failure = str(error)
        pytest.fail(failure, pytrace=False)

    def reportinfo(self) -> tuple[Path, int, str]:
        return self.path, 0, self.name


def _before_totals(answer: Answer) -> str:
    return textwrap.dedent("\n".join(answer.out.splitlines()[:-1]))


def _remarks_in(junit: str) -> str:
    """Returns what failed, and then the caveats. The text for people wraps its lines, so it is not read."""
    if not junit:
        return ""
    case = next(ElementTree.fromstring(junit).iter("testcase"))
    _, _, caveats = case.findtext("system-out", "").partition("\n")  # behind the headline
    place = f"{case.get('file')}:"
    if caveats and not caveats.startswith(place):
        caveats = f"{place} {caveats}"
    return "\n".join(filter(None, [case.findtext("failure"), case.findtext("error"), caveats]))


def _fail(answer: Answer, reason: str) -> None:
    pytest.fail(reason or answer.err.strip() or answer.out.strip(), pytrace=False)
