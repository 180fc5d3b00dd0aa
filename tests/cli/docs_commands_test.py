"""The commands in README.md and docs/ work as printed.

Each page's `fencepost` commands run in order in an empty folder, with the built program and with an installed copy.
Other programs on the same line, such as jq, do not run. Only --runs, --seeds and --pairs are changed, to save time.
"""

import os
import re
import shlex
import subprocess
from pathlib import Path

import pytest

from assertions import has, same
from place import BUILD, PROGRAM, ROOT, Place, source

PAGES = ["README.md", *sorted(str(page.relative_to(ROOT)) for page in Path(ROOT, "docs").rglob("*.md"))]
TESTED_ELSEWHERE = {
    "docs/guide/applications.md": "python/tests/test_sessions.py runs its examples with a real client",
    "docs/guide/ci.md": "ci_docs_test.py runs its jobs and commands as printed",
    "docs/develop/gate.md": "ci_docs_test.py runs the gate as printed",
    "docs/reference/ci.md": "ci_docs_test.py runs its commands as printed",
    "docs/guide/audit.md": "collect_test.py runs its commands with stand-ins for Kafka's tools",
}
VERDICTS = {0, 10, 11, 12, 14}  # Any other exit code means that the command could not do its work.
RUNS_MAX, SEEDS_MAX, PAIRS_MAX = 200, 2, 3

# A command starts a line, or follows a pipe, `&&`, `;` or `(`. It ends before the next of these, a comment or a `>`.
COMMAND = re.compile(r"""(?:^|[|&;(])\s*((?:\./)?fencepost(?: (?:'[^']*'|"[^"]*"|[^|&;)#>'"])*|$))""")

TOPICS = (
    "Topic: orders\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2\n"
    "\tTopic: orders\tPartition: 0\tLeader: 101\tReplicas: 101,102,205\tIsr: 101,102,205\n"
)
BROKERS = {path.name: source(path) for path in Path(ROOT, "tests", "cluster_files").glob("zk-broker-*.properties")}
# The files that a page may call the reader's own, by the word that names them in a command.
READERS_FILES = {
    "*.properties": BROKERS,
    "topics.txt": {"topics.txt": TOPICS},
    "compose.yaml": {"compose.yaml": source("examples", "payments", "compose.yaml")},
    "ours.json": {"ours.json": source("scenarios", "library", "leader-crash.json")},
}


def needs_kafka(command):
    """Such commands have a test of their own."""
    return command.startswith("fencepost rehearse ") or "--on-kafka" in command


def commands_in(text):
    """Returns the commands in the code blocks. In a block with `$ ` prompts, the other lines are output.

    tests/checks/transcripts.py runs the blocks of the kind `console`."""
    commands = []
    for kind, block in re.findall(r"^ *```(\w*)\n(.*?)^ *```$", text, re.M | re.S):
        if kind == "console":
            continue
        lines = block.replace("\\\n", " ").splitlines()
        typed = [line[2:] for line in lines if line.startswith("$ ")] or lines
        commands += [command.strip() for line in typed for command in COMMAND.findall(line)]
    return commands


def cheaper(command):
    """Returns the command with small budgets, whether the page prints a budget or relies on the default."""
    name = [*command.split(), ""][1]
    budgets = {"find": ("--runs", RUNS_MAX), "audit": ("--pairs", PAIRS_MAX), "conform": ("--seeds", SEEDS_MAX)}
    if name in budgets:
        option, most = budgets[name]
        command, count = re.subn(rf"{option} (\d+)", lambda found: f"{option} {min(int(found[1]), most)}", command)
        return command if count else f"{command} {option} {most}"
    return re.sub(
        r"--seeds (\d+):(\d+)",
        lambda found: f"--seeds {found[1]}:{min(int(found[2]), int(found[1]) + SEEDS_MAX - 1)}",
        command,
    )


def supply_files(place, command):
    """Writes the reader's files that the command reads, unless an earlier command has written them."""
    for word in re.sub(r" (-o|--out) \S+", "", command).split():
        for name, text in READERS_FILES.get(word, {}).items():
            if not place.exists(name):
                place.write(name, text)


def failures_of(text, program):
    """Runs the commands of one page, and returns a message for each that fails."""
    place = Place(program)
    env = {
        **os.environ,
        "PROGRAM": program,
        "GITHUB_STEP_SUMMARY": place.path("summary.md"),
        "SLURM_ARRAY_TASK_ID": "1",
    }
    failures = []
    for command in commands_in(text):
        if needs_kafka(command):
            continue
        supply_files(place, command)
        # The shell expands globs and variables. With exec, a signal gives a negative exit code.
        line = 'exec "$PROGRAM"' + cheaper(command).split("fencepost", 1)[1]
        ended = subprocess.run(
            ["bash", "-c", line], cwd=place.name, env=env, input=b"", capture_output=True, check=False, timeout=300
        )
        if ended.returncode not in VERDICTS:
            failures.append(f"`{command}` ends with {ended.returncode}: {ended.stderr.decode().strip()}")
    return failures


def check_pages(program):
    pages = [page for page in PAGES if page not in TESTED_ELSEWHERE]
    failures = [f"{page}: {failure}" for page in pages for failure in failures_of(source(page), program)]
    if failures:
        raise AssertionError("\n".join(failures))


def clone_only_calls(text):
    """Returns the commands that start with ./fencepost, in code blocks and in running text."""
    in_blocks = [command for command in commands_in(text) if command.startswith("./")]
    return in_blocks + re.findall(r"`(\./fencepost\s[^`]+)`", text)


@pytest.mark.long
def test_built():
    """The commands of each page work with the program in the build folder"""
    check_pages(PROGRAM)


@pytest.mark.long
def test_installed():
    """The commands of each page work with an installed program"""
    tree = Place(PROGRAM)
    install = ["meson", "install", "-C", BUILD, "--no-rebuild"]
    subprocess.run(install, env={**os.environ, "DESTDIR": tree.name}, check=True, capture_output=True)
    (program,) = Path(tree.name).glob("**/bin/fencepost")
    check_pages(str(program))


@pytest.mark.long
def test_rehearsals():
    """Each rehearsal of the docs is ready to be played in a clone, unless it needs root"""
    place = Place(PROGRAM)
    commands = [each for page in PAGES for each in commands_in(source(page)) if needs_kafka(each)]
    assert len(commands) > 10, commands
    for command in commands:
        if "--kafka-home" in command or "--classpath" in command:
            continue
        if "--on-kafka" in command:  # it gets as far as the missing player
            words = [f"{ROOT}/{each}" if each.startswith("tests/") else each for each in shlex.split(command)[1:]]
            result = place.run(*words, env={"FENCEPOST_PYTHON": "./no-python"})
            assert result.returncode == 69, f"{command}: {result.out}{result.err}"
        else:
            # A client has no dry run, so rehearse_client_test.py covers that option.
            arguments = shlex.split(re.sub(r"--client '.*?'", "", command))[1:]
            result = place.run(*arguments, "--dry-run", "--out", place.name, cwd=ROOT)
            assert result.returncode == 0 or "needs root" in result.out, f"{command}: {result.out}{result.err}"


def test_no_wrapper():
    """Only the README calls ./fencepost, which an installed copy does not have"""
    same([(page, call) for page in PAGES if page != "README.md" for call in clone_only_calls(source(page))], [])


def test_finds_commands():
    """Commands are found after prompts, in pipelines and across lines, but not in output"""
    page = (
        "```sh\nfencepost new a && fencepost run \\\n a.json  # a comment\n"
        'cat a.json | fencepost find - --expect \'{"at": "1s; 2s"}\' > out | jq .\n```\n'
        "```\n$ ./fencepost --version\nfencepost 0.2.0\n```\nUse `./fencepost list`, or `./fencepost`.\n"
    )
    wanted = ["fencepost new a", "fencepost run   a.json", 'fencepost find - --expect \'{"at": "1s; 2s"}\'']
    same(commands_in(page), [*wanted, "./fencepost --version"])
    same(clone_only_calls(page), ["./fencepost --version", "./fencepost list"])
    same(set(TESTED_ELSEWHERE) - set(PAGES), set())
    has(commands_in(source("docs/guide/search.md")), "fencepost find ours.json --lost")


def test_notices():
    """A command fails if it names a file that is not installed, or an option that does not exist"""
    for command in ["fencepost find tests/random/kraft.json", "fencepost run leader-crash --no-such-option"]:
        (failure,) = failures_of(f"```sh\n{command}\n```\n", PROGRAM)
        has(failure, f"`{command}` ends with 6")


def test_failover_table():
    """The table of failover.md has the times that `compare` prints"""
    place = Place(PROGRAM)
    rows = re.findall(r"^\| ([\d,]+) \| (.*) \|$", source("docs/evidence/failover.md"), re.M)
    same(len(rows), 3)
    for count, cells in rows:
        scenario = source("scenarios/library/many-partitions.json").replace("100000", count.replace(",", ""))
        text = place.run("compare", place.write("many.json", scenario)).out
        pairs = [re.findall(rf"without a {role} +(\S+) s +(\S+) s", text)[0] for role in ("controller", "leader")]
        same(" | ".join(f"{float(time):.1f} s" for pair in pairs for time in pair), cells)
