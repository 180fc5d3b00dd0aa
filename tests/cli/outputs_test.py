#!/usr/bin/env python3
"""An output destroys neither an input nor an earlier output: `outputs_test.py PROGRAM`; speaks TAP."""

import os
import resource
import signal
import subprocess
import sys

import tap
from place import Place
from tap import has, same

PLACE = Place(sys.argv[1])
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


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
