"""Plants mistakes in a small repository, and checks that tests/lint reports exactly the mistakes in new code."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from samples import DOCTEST, JAVA_ROOTS, SAMPLES

from place import ROOT

COPIED = [".ci/steps", ".clang-format", ".clang-tidy", ".gitignore", ".python-version", "compile_flags.txt"]
COPIED += ["pyproject.toml", "model/base/value.h", "tests/lint"]
PACKAGES = ["reports/page", "tests/pages", "tests/real_clients/kafkajs"]
OLDER = "tests/linting/older-files.txt"
# A user's settings may sign commits or run hooks.
ENVIRONMENT = os.environ | {"GIT_CONFIG_GLOBAL": "/dev/null", "GIT_CONFIG_NOSYSTEM": "1", "FENCEPOST_LINT_BASE": "HEAD"}


def write(files):
    for path, text in files.items():
        Path(path).parent.mkdir(parents=True, exist_ok=True)
        Path(path).write_text(text)


def run(*command):
    return subprocess.run(command, env=ENVIRONMENT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def commit_as_older(files):
    """Every file that exists so far becomes an older file."""
    write(files)
    run("git", "init").check_returncode()
    run("git", "add", "--all").check_returncode()
    write({OLDER: run("git", "ls-files").stdout})
    identity = ("-c", "user.name=test", "-c", "user.email=test@example.invalid")
    run("git", *identity, "commit", "--message=old").check_returncode()


def findings_of(linter):
    """Returns an empty text if the linter passes."""
    done = run("tests/lint", linter)
    return done.stdout if done.returncode else ""


@pytest.fixture(autouse=True)
def _repository(tmp_path, monkeypatch):
    subprocess.run([Path(ROOT, "tests/set-up-python"), "lint"], check=True)
    monkeypatch.chdir(tmp_path)
    locks = [f"{package}/{name}" for package in PACKAGES for name in ("package.json", "package-lock.json")]
    write({path: Path(ROOT, path).read_text() for path in COPIED + locks})
    write(dict.fromkeys(["tests/install-packages", "tests/set-up-python"], "#!/bin/sh\n"))
    for script in ("lint", "install-packages", "set-up-python"):
        Path("tests", script).chmod(0o755)
    for folder in ("tests/linting", "kafka/player"):
        shutil.copytree(Path(ROOT, folder), folder)
    Path("build").mkdir()
    Path("build/venv").symlink_to(Path(ROOT, "build/venv"))


@pytest.mark.parametrize("linter", sorted({sample.tool for sample in SAMPLES}))
def test_only_new_files_fail(linter):
    samples = [sample for sample in SAMPLES if sample.tool == linter]
    commit_as_older({sample.path.format("old"): sample.faulty for sample in samples})
    write({sample.path.format("clean"): sample.clean for sample in samples})
    for sample in samples:
        if sample.uses_old:
            write({sample.path.format("user"): sample.uses_old.replace("OLD", Path(sample.path.format("old")).name)})
    assert findings_of(linter) == ""
    for sample in samples:
        write({sample.path.format("planted"): sample.faulty})
        findings = findings_of(linter)
        assert sample.path.format("planted") in findings
        assert sample.finding in findings
        write({sample.path.format("planted"): sample.clean})


def test_changed_lines_of_a_moved_file_are_formatted():
    commit_as_older({"model/old.cpp": DOCTEST + "int  old_line;\n"})
    run("git", "mv", "model/old.cpp", "model/moved.cpp").check_returncode()
    assert "model/old.cpp" in findings_of("older-files")
    write({OLDER: Path(OLDER).read_text().replace("model/old.cpp", "model/moved.cpp")})
    assert findings_of("older-files") + findings_of("clang-format") == ""
    write({"model/moved.cpp": Path("model/moved.cpp").read_text().replace("int first = 0", "int first=1")})
    findings = findings_of("clang-format")
    assert "+  int first = 1;" in findings
    assert "+int old_line" not in findings


def test_javac_checks_the_runtime_and_its_users():
    commit_as_older({})
    write(JAVA_ROOTS)
    assert findings_of("javac") == ""
    for path, text in JAVA_ROOTS.items():
        write({path: text.replace("<String>", "")})
        assert "[rawtypes]" in findings_of("javac")
        write({path: text})
