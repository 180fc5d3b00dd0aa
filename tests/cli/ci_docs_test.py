"""The jobs and commands of docs/guide/ci.md and docs/reference/ci.md do what the pages say.

The jobs run as printed, with a release that is made here instead of OWNER's."""

import functools
import os
import re
import subprocess

import junit_schema
import pytest
import yaml
from audited import write_topics
from ci_services import GitHub, Release, gitlab_job, run_gitlab_job
from place import PROGRAM, Place, source
from assertions import has, same

GUIDE, REFERENCE = source("docs/guide/ci.md"), source("docs/reference/ci.md")
GREEN = source("scenarios", "library", "leader-crash.json")
EXPECTED, RED = '{"at": "64s", "controller": "b1"}', '{"at": "64s", "controller": "b2"}'


@functools.cache
def published():
    return Release(PROGRAM)


def blocks(language, page=GUIDE):
    return re.findall(rf"```{language}\n(.*?)```", page, re.S)


def commands(word, page=GUIDE):
    """The lines of the one block of commands that has this word."""
    (block,) = [block for block in blocks("sh", page) if word in block]
    return block.splitlines()


def steps_of(job):
    """Returns the steps of a job in the guide's workflow."""
    jobs = yaml.load(blocks("yaml")[0], yaml.BaseLoader)["jobs"]
    same(list(jobs), ["scenarios", "audit"])
    return jobs[job]["steps"]


def checkout(with_red):
    place = Place(PROGRAM)
    place.write("scenarios/green.json", GREEN)
    if with_red:
        place.write("scenarios/red.json", GREEN.replace(EXPECTED, RED))
    return place


def github(place):
    return GitHub(place.name, "file://" + published().root)


def gitlab(text, name, place):
    """With the release in the place of the address that the user gives."""
    job = gitlab_job(text, name)
    same(job["variables"]["FENCEPOST_URL"], "https://ADDRESS/fencepost-VERSION-x86_64-linux.tar.gz")
    job["variables"]["FENCEPOST_URL"] = published().url
    return run_gitlab_job(job, place.name)


def run(place, command):
    """As a step or a script runs it, with the program on the PATH."""
    tools = place.path(".tools")
    if not os.path.exists(tools):
        os.makedirs(tools)
        os.symlink(PROGRAM, os.path.join(tools, "fencepost"))
    return subprocess.run(["bash", "-e", "-c", command], cwd=place.name, capture_output=True, text=True, check=False,
                          env={**os.environ, "PATH": tools + ":" + os.environ["PATH"]}, timeout=300)


def test_github():
    """The workflow is green or red as the scenarios are, and marks the line of the failing expectation"""
    steps = steps_of("scenarios")
    place = checkout(False)
    same(github(place).job(steps)[0], 0)
    place = checkout(True)
    code, out, _ = github(place).job(steps)
    line = place.read("scenarios/red.json").splitlines().index("    " + RED + ",") + 1
    same(code, 11)
    has(out, f"::error file=scenarios/red.json,line={line},col=5,title=")


@pytest.mark.long
def test_gitlab():
    """The pipeline of GitLab includes the template, and is green or red as the scenarios are"""
    pipeline = blocks("yaml")[1]
    same(yaml.safe_load(pipeline)["include"], [{"local": "fencepost.yml"}])
    for with_red, exit_code in [(False, 0), (True, 11)]:
        place = checkout(with_red)
        same(gitlab(pipeline, "scenarios", place)[0], exit_code)
        same(junit_schema.errors_of(place.read("junit.xml")), [])


@pytest.mark.long
def test_audit():
    """The job that audits a cluster is green with three replicas, and red with fewer unless it accepts that topic"""
    steps = steps_of("audit")
    for topic, replicas, exit_code in [("t", "1,2,3", 0), ("t", "1,2", 10), ("t", "1", 10), ("scratch.a", "1", 0)]:
        place = Place(PROGRAM)
        place.write("scratch.file", "")  # the shell must not expand the glob of topics
        place.write("kafka/server.properties", "broker.id=1\nzookeeper.connect=zk:2181\ninter.broker.protocol.version=3.9\n"
                                               "min.insync.replicas=2\n")
        write_topics(place, "kafka/topics.txt", {"sound": ("", ["1,2,3"]), topic: ("", [replicas])})
        code, out, _ = github(place).job(steps)
        same(code, exit_code)
        has(out, "## Kafka audit")
        same("### DATA LOSS after one failure" in out, (topic, replicas) == ("t", "1"))


def test_upgrade():
    """The same scenarios are green by the rules of one version and red by those of the next, which changes them"""
    place = Place(PROGRAM)
    place.write("scenarios/vote.json", source("scenarios", "library", "quorum-one-vote.json"))
    before, after, compared = [run(place, command) for command in commands("--kafka-version-b")]
    same((before.returncode, after.returncode, compared.returncode), (0, 11, 0))
    has(after.stdout, " --kafka-version 4.0\n0 passed, 1 failed\n")
    has(compared.stdout, "A uses the rules of 3.9 and B the rules of 4.0")


@pytest.mark.long
def test_elections():
    """The gate of a release is red with a defect that only a saved finding shows"""
    place = Place(PROGRAM)
    (gate,) = commands("--protocol", source("docs", "develop", "gate.md"))
    same(run(place, gate + " --defect bounced-broker-keeps-roles").returncode, 10)
    has(place.read("junit.xml"), "leader-complete")


@pytest.mark.long
def test_own_build():
    """A recording of a real cluster is reproduced, and refuted once a leader comes four seconds later than it did"""
    place = Place(PROGRAM)
    os.makedirs(place.path("recordings"))
    recording = source("tests", "recordings", "z03-leader-crash.json")
    (command,) = commands("conform", REFERENCE)
    place.write("recordings/one.json", recording)
    same(run(place, command).returncode, 0)
    late = re.sub(r'"t": (\d+\.\d+)(, "zxid": \d+, "fact": "partition_state")',
                  lambda match: f'"t": {float(match.group(1)) + 4:.3f}{match.group(2)}', recording)
    place.write("recordings/one.json", late)
    same(run(place, command).returncode, 10)
    # The table has the members that a recording cannot do without.
    table = REFERENCE[REFERENCE.index("| member | holds |"):].split("\n\n")[0]
    for member in re.findall(r"`(\w+)`", table):
        has(recording, f'"{member}":')


def test_inputs():
    """The table of inputs has those of the action with their defaults, the page the variables of the template"""
    table = REFERENCE[REFERENCE.index("| input |"):REFERENCE.index("## GitLab CI")]
    rows = re.findall(r"^\| `([\w-]+)` \| (.*?) \|", table, re.M)
    inputs = yaml.load(source("action.yml"), yaml.BaseLoader)["inputs"]
    same([name for name, _ in rows], list(inputs))
    for name, default in rows:
        if inputs[name]["default"]:
            same((name, default), (name, f"`{inputs[name]['default']}`"))
    same(set(re.findall(r"FENCEPOST_\w+", REFERENCE)),
         set(re.findall(r"FENCEPOST_\w+", source("packaging", "gitlab", "fencepost.yml"))))
