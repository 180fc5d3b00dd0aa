"""The completion scripts. bash is asked what it would complete; zsh and fish
only check the syntax of their scripts."""

import functools
import os
import re
import subprocess
import tempfile

import pytest
from assertions import has, need, same
from place import PROGRAM

PLACE = tempfile.TemporaryDirectory()

# Sets what readline would set, calls the function of the command, prints its replies one by one.
ASK = """
source "$SCRIPT"
COMP_WORDS=("$@")
COMP_CWORD=$(($# - 1))
name=$(complete -p fencepost | sed 's/.*-F \\([^ ]*\\).*/\\1/')
"$name" fencepost "${COMP_WORDS[COMP_CWORD]}" "${COMP_WORDS[COMP_CWORD-1]}"
printf '%s\\n' "${COMPREPLY[@]}"
"""


@functools.cache
def script(shell):
    return subprocess.run([PROGRAM, "completion", shell], capture_output=True, text=True, check=True).stdout


def write(shell):
    path = os.path.join(PLACE.name, "script." + shell)
    with open(path, "w", encoding="utf-8") as file:
        file.write(script(shell))
    return path


def complete(*words):
    result = subprocess.run(["bash", "--norc", "-c", ASK, "bash", *words], cwd=PLACE.name, capture_output=True, text=True,
                            env={**os.environ, "SCRIPT": write("bash")}, check=False)
    same(result.stderr, "")
    return sorted(word for word in result.stdout.splitlines() if word)


def commands():
    text = subprocess.run([PROGRAM, "--help"], capture_output=True, text=True, check=True).stdout
    return re.findall(r"^  (\w+)  +\w", text.split("Exit codes")[0], re.M)


def test_commands():
    """bash completes commands and the program's own options"""
    same(complete("fencepost", ""), sorted(commands() + ["--help", "--version", "-h"]))
    same(complete("fencepost", "va"), ["validate"])
    same(complete("fencepost", "--v"), ["--version"])


@pytest.mark.long
def test_options():
    """bash completes every option that a command's help names"""
    for command in commands():
        text = subprocess.run([PROGRAM, command, "--help"], capture_output=True, text=True, check=True).stdout
        wanted = set()
        listed = "".join(part.split("\n\n")[0] for part in re.split(r"(?m)^(?:\w+ o|O)ptions:", text)[1:])
        for names in re.findall(r"^  (-\S+)", listed, re.M):
            wanted.update(names.split(","))
        same(complete("fencepost", command, "-"), sorted(wanted))


def test_values():
    """bash completes the values of options, behind a blank and behind an equals sign"""
    same(complete("fencepost", "test", "x", "--format", ""), ["github", "json", "junit", "text"])
    same(complete("fencepost", "run", "x", "--format", ""), ["json", "jsonl", "text"])
    same(complete("fencepost", "test", "--format", "=", "j"), ["json", "junit"])
    same(complete("fencepost", "test", "--format", "="), ["github", "json", "junit", "text"])
    same(complete("fencepost", "list", "--color", "a"), ["always", "auto"])
    has(complete("fencepost", "run", "--defect", "no-e"), "no-epoch-bump-on-removal")
    same(complete("fencepost", "run", "--seed", ""), [])
    same(complete("fencepost", "run", "--mode", ""), ["kraft", "zookeeper"])
    same(complete("fencepost", "describe", "fa"), ["facts", "faults"])
    same(complete("fencepost", "completion", ""), ["bash", "fish", "zsh"])
    has(complete("fencepost", "new", "mine", "--from", "cr"), "crash")
    has(complete("fencepost", "new", "mine", "--kafka-version", "3"), "3.9")


def test_places():
    """bash completes each argument by its place: actions and lessons, scenarios and facts, settings"""
    same(complete("fencepost", "lab", "st"), ["start"])
    has(complete("fencepost", "lab", "start", "01"), "01-a-log-and-its-leader")
    has(complete("fencepost", "why", "--seed", "3", "x.json", "contr"), "controller_elected")
    has(complete("fencepost", "why", "x.json", "--set", "acks", "=", "1", "contr"), "controller_elected")
    same("controller_elected" in complete("fencepost", "why", "contr"), False)
    has(complete("fencepost", "run", "x.json", "--set", "min"), "min.insync.replicas=")


def test_files():
    """bash completes files where files are taken, with blanks in their names"""
    for name in ["my.json", "my more.json", "other.txt"]:
        with open(os.path.join(PLACE.name, name), "w", encoding="utf-8"):
            pass
    for words in [["run"], ["test", "--seeds", "1:2"], ["test", "--out"], ["run", "--trace"], ["validate"]]:
        same(complete("fencepost", *words, "my"), ["my more.json", "my.json"])
    # Beside names of the library, where those are taken.
    has(complete("fencepost", "new", "mine", "--from", "my"), "my more.json")
    for words in [["run"], ["test", "--seeds", "1:2"], ["why"], ["validate"]]:
        same(complete("fencepost", *words, "zombie-c"), ["zombie-controller", "zombie-controller-refused"])
    same(complete("fencepost", "test", "--out", "zombie-c"), [])


def test_no_surprises():
    """bash does not take a value for the command"""
    same(complete("fencepost", "nonsense", "-"), [])
    same(complete("fencepost", "run", "test", "--tr"), ["--trace"])


def check_syntax(shell):
    need(shell)
    result = subprocess.run([shell, "-n", write(shell)], capture_output=True, text=True, check=False)
    same((result.returncode, result.stderr), (0, ""))


def test_bash_syntax():
    """bash reads its script without complaint"""
    check_syntax("bash")


def test_zsh_syntax():
    """zsh reads its script without complaint"""
    check_syntax("zsh")


def test_fish_syntax():
    """fish reads its script without complaint"""
    check_syntax("fish")


def test_every_shell():
    """zsh and fish get every command and every value of an option as well"""
    for shell in ["zsh", "fish"]:
        text = script(shell)
        for command in commands():
            has(text, f"{command}:" if shell == "zsh" else f" -a {command} ")
        has(text, "text json junit github")
        has(text, "--summary[" if shell == "zsh" else "-l summary ")
