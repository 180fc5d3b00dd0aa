"""Runs the Maven projects of junit/ outside the checkout. The documented command installs the jar."""

import functools
import json
import os
import re
import shutil
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

from on_kafka import PLACE

from assertions import has, same
from place import source

FILES = Path(__file__).resolve().parent / "junit"
VERSION = re.findall(r"^  version: '(.*)',$", source("meson.build"), re.MULTILINE)[0]
OLDEST = ["-Djunit.version=5.9.0", "-Dsurefire.version=3.2.5", f"-Dfencepost.version={VERSION}"]
NEWEST = ["-Djunit.version=6.1.3", "-Dsurefire.version=3.7.0", f"-Dfencepost.version={VERSION}"]

Results = dict[str, tuple[str, str]]


@functools.cache
def install_jar() -> None:
    (command,) = re.findall(r"^\$ (mvn .*install-file.*)$", source("docs/guide/junit.md"), re.MULTILINE)
    os.mkdir(PLACE.path("bin"))
    os.symlink(PLACE.program, PLACE.path("bin", "fencepost"))
    done = subprocess.run(command, shell=True, cwd=PLACE.name, env=on_path(), capture_output=True, check=False)
    assert done.returncode == 0, done.stdout.decode() + done.stderr.decode()


def on_path() -> dict[str, str]:
    """Returns an environment in which the PATH has the program."""
    kept = {key: value for key, value in os.environ.items() if key != "FENCEPOST_PROGRAM"}
    return {**kept, "PATH": PLACE.path("bin") + os.pathsep + kept["PATH"], "MAVEN_OPTS": "-XX:TieredStopAtLevel=1"}


@functools.cache
def with_fake() -> dict[str, str]:
    javac: list[str | Path] = ["javac", "-Xlint:all", "-Werror", "-d", PLACE.path("fake")]
    subprocess.run([*javac, FILES / "fake/Requests.java"], check=True)
    return {"FENCEPOST_PROGRAM": str(FILES / "fake/fencepost"), "FAKE_RUNTIME": PLACE.path("fake")}


class Project:
    """A copy of a Maven project, in a folder with a space in its name."""

    def __init__(self, name: str, original: Path = FILES / "project") -> None:
        install_jar()
        self.folder = Path(shutil.copytree(original, PLACE.path(name), ignore=shutil.ignore_patterns("target")))
        self.output = ""

    def test(self, *options: str, **variables: str) -> Results:
        """Returns the kind of each method's result, and its text."""
        shutil.rmtree(self.folder / "target/surefire-reports", ignore_errors=True)
        (self.folder / "events.txt").unlink(missing_ok=True)
        command = ["mvn", "-B", "test", *options]
        environment = on_path() | variables
        done = subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True, check=False)
        self.output = done.stdout + done.stderr
        results = {}
        for report in self.folder.glob("target/surefire-reports/TEST-*.xml"):
            for case in ET.parse(report).iter("testcase"):
                bad = next((each for each in case if each.tag in ("failure", "error", "skipped")), ET.Element("passed"))
                name = re.sub(r"\(.*?\)", "", case.attrib["name"])
                name = case.attrib["classname"].rpartition(".")[2] if name == "executionError" else name
                results[name] = bad.tag, f"{bad.get('message')}\n{bad.text}"
        assert results, self.output
        same(done.returncode == 0, all(kind in ("passed", "skipped") for kind, _ in results.values()))
        return results

    def expect(self, results: Results, wanted: dict[str, list[str]]) -> None:
        found = {name: kind for name, (kind, _) in results.items()}
        assert found == {name: kind for name, (kind, *_) in wanted.items()}, f"{found}\n{self.output}"
        for name, (_, *parts) in wanted.items():
            has(results[name][1], "", *parts)

    def events(self) -> list[str]:
        return (self.folder / "events.txt").read_text().splitlines()

    def calls(self, test: str) -> list[list[str]]:
        """Returns the fake program's arguments for each seed."""
        paths = sorted(self.folder.glob(f"target/fencepost/*.{test}*/seed-*/call.json"))
        return [json.loads(path.read_text()) for path in paths]
