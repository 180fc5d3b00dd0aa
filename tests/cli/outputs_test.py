"""An output destroys neither an input nor an earlier output."""

import json
import os
import resource
import signal
import subprocess
import time

import pytest

from assertions import has, same
from place import Place

PLACE = Place()
INPUTS = {
    "cluster/server.properties": "broker.id=1\nzookeeper.connect=localhost:2181\nlog.dirs=/data\n",
    "own.json": '{"format": 1, "invariants": [{"name": "no-loss", "never": "record_lost"}]}\n',
}
EXPORT = ["export", "leader-crash", "--format", "csv", "-o"]


def test_inputs():
    """No command writes over a file of --from or --invariants"""
    for name, text in INPUTS.items():
        PLACE.write(name, text)
    options = [("export", "--format", "csv", "-o"), ("report", "-o"), ("run", "--trace"), ("test", "--junit")]
    calls = [[command, "--from", "cluster", *rest, "cluster/server.properties"] for command, *rest in options]
    for call in [*calls, ["run", "leader-crash", "--invariants", "own.json", "--trace", "own.json"]]:
        result = PLACE.run(*call)
        has(result.err, "is read by this command")
        same((result.returncode, {name: PLACE.read(name) for name in INPUTS}), (64, INPUTS))


def test_failed_write():
    """A write that fails halfway keeps the old file, and leaves no other"""

    def limit_file_size():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (100, 100))

    command = [PLACE.program, *EXPORT, PLACE.write("full/old.csv", "old")]
    done = subprocess.run(command, cwd=PLACE.name, preexec_fn=limit_file_size, capture_output=True, check=False)
    same((done.returncode, os.listdir(PLACE.path("full")), PLACE.read("full/old.csv")), (64, ["old.csv"], "old"))


def test_interrupted_trace():
    """A signal during a trace keeps the old file, and leaves no other"""
    for number, code in ((signal.SIGINT, 130), (signal.SIGTERM, -signal.SIGTERM)):
        command = [PLACE.program, "run", "--until", "2h", "--trace", PLACE.write("traced/old.jsonl", "old")]
        with subprocess.Popen(command, cwd=PLACE.name, stdout=subprocess.DEVNULL) as process:
            while len(os.listdir(PLACE.path("traced"))) < 2 and process.poll() is None:
                time.sleep(0.01)
            process.send_signal(number)
            same(process.wait(), code)
        same((os.listdir(PLACE.path("traced")), PLACE.read("traced/old.jsonl")), (["old.jsonl"], "old"))


def test_two_reports_in_one_file():
    """`test` refuses to write two reports to one file, whatever it is called"""
    os.symlink("report", PLACE.path("alias"))
    for options in (
        ["--junit", "report", "--summary", "report"],
        ["--format", "json", "--out", "./report", "--junit", "report"],
        ["--junit", "alias", "--summary", "report"],
    ):
        result = PLACE.run("test", "leader-crash", *options)
        same((options, result.returncode, PLACE.exists("report")), (options, 64, False))
    same(PLACE.run("test", "leader-crash", "--junit", os.devnull, "--summary", os.devnull).returncode, 0)


def peak_kilobytes(*arguments):
    with open(PLACE.path("lines.jsonl"), "wb") as lines:
        return PLACE.measure(*arguments, out=lines)[1]


@pytest.mark.parametrize(
    ("end", "seeds"),
    [
        ({"until": "1s"}, 6000),
        pytest.param({"expect": [{"harm": "no_leader", "at_most": "9s"}]}, 2000, marks=pytest.mark.long),
    ],
)
def test_memory_of_lines(end, seeds):
    """The memory of --format jsonl does not grow with the seeds, even while the lines wait for a later end"""
    name = PLACE.write("tiny.json", json.dumps({"cluster": {"brokers": 1, "topics": {"t": 1}}, **end}))
    few, many = (peak_kilobytes("run", name, "--seeds", f"1:{n}", "--format", "jsonl") for n in (300, seeds))
    same([json.loads(line)["seed"] for line in PLACE.read("lines.jsonl").splitlines()], list(range(1, seeds + 1)))
    assert many - few < 3000 or "ASAN_OPTIONS" in os.environ, (few, many)


def test_terminal_codes_in_list():
    """`list` prints no terminal code of a title or a file's name, in either format"""
    codes = "\x1b[31m\x9b1m"
    name = PLACE.write(f"listed/{codes}.json", json.dumps({"title": codes, "cluster": {}}))
    for options in ([name], ["listed"], [name, "--format", "json"]):
        same((options, set(PLACE.run("list", *options).out) & set("\x1b\x9b")), (options, set()))


def test_link_and_permissions():
    """A replaced file keeps its permissions, and a link to it stays a link"""
    private = PLACE.path(PLACE.write("private.csv", "old"))
    os.chmod(private, 0o600)
    os.symlink(private, PLACE.path("link.csv"))
    same(PLACE.run(*EXPORT, "link.csv").returncode, 0)
    same((PLACE.read("private.csv"), os.stat(private).st_mode & 0o777), (PLACE.run(*EXPORT, "-").out, 0o600))


def test_folder_named_dash():
    """A command that writes a folder refuses standard output"""
    result = PLACE.run("audit", "leader-crash", "-o", "-")
    same((result.returncode, PLACE.exists("-")), (64, False))
