"""The rate of a play's default cluster, with a fake player."""

import json
import shlex
import shutil
import tarfile
from pathlib import Path
from typing import Any

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
FAKE_PLAYER = """#!/bin/sh
for last; do :; done
if [ "$3" = check ]; then echo '{"refused": [[]]}'; exit; fi
cp "$last/script.json" "$SCRIPTS/$(ls "$SCRIPTS" | wc -l)" && cp "$PLAY"/* "$last"
"""
Path(PLACE.path(PLACE.write("player", FAKE_PLAYER))).chmod(0o755)
PLACE.env.update(FENCEPOST_PYTHON=PLACE.path("player"), PLAY=PLACE.path("play"), SCRIPTS=PLACE.path("scripts"))
with tarfile.open(f"{ROOT}/tests/player/inspected/leader-fails-over.tar.xz") as files:  # writes stop for 8.6 s
    for name in ("findings.json", "recording.json", "history.txt"):
        saved = files.extractfile(name)
        assert saved is not None
        PLACE.write(f"play/{name}", saved.read().decode())
CRASH = "--fault 'crash b1 at 5s for 10s'"
NOTE = "note: to save time, the default cluster writes 10 records/s"


def played(line: str) -> Any:
    """The result also has `text`, the `scripts` of the plays, and their `rates` in records per second."""
    for folder in ("scripts", "rehearsals"):
        shutil.rmtree(PLACE.path(folder), ignore_errors=True)
    Path(PLACE.path("scripts")).mkdir()
    result = PLACE.run(*shlex.split(line))
    result.text = " ".join((result.out + result.err).split())
    result.scripts = [json.loads(path.read_text()) for path in sorted(Path(PLACE.path("scripts")).iterdir())]
    result.rates = [1_000_000 // script["producers"][0]["interval_us"] for script in result.scripts]
    return result


def test_low_rate() -> None:
    """A question about timeouts is played at 10 records/s, and the answer says so"""
    for line in (
        f"test --on-kafka {CRASH}",
        f"run --on-kafka {CRASH} --acks all --set replica.lag.time.max.ms=10000 --expect 'leader(t-0) == b2 at 25s'",
        "test --on-kafka --fault 'cut b1 from b2' --seed 2 --expect 'writes_stopped <= 1m'",
        f"rehearse --virtual {CRASH}",
    ):
        result = played(line)
        same((line, result.rates), (line, [10]))
        has(result.text, NOTE)


def test_full_rate() -> None:
    """A question keeps its rate if a record can be lost, a check counts records, or the load can decide"""
    PLACE.run("new", "saved", *shlex.split(CRASH))
    for words in (
        "--expect 'records_lost == 0'",
        "--expect 'records_failed <= 5'",
        "--never record_duplicated",
        "--expect 'writes_slow <= 1m'",
        "--expect 'writes_stopped >= 1s'",
        "--expect 'log_end_offset(t-0, b1) >= 5 at 25s'",
        "--acks 1",
        "--set unclean.leader.election.enable=true",
        "--set buffer.memory=40000",
        "--racks 3 --latency 40ms",
        "--fault 'power_loss b2 at 6s for 5s'",
        "--fault 'wipe b2 at 6s for 5s'",
        "--fault 'delay b2 by 200ms at 6s for 5s'",
        "--rate 100/s",
    ):
        result = played(f"test --on-kafka --seed 1 {CRASH} {words}")
        same((words, result.rates, NOTE in result.text), (words, [100], False))
    for line in (
        "test saved.json --on-kafka",
        f"rehearse {CRASH} --as-written",
        f"rehearse --virtual {CRASH} --acks 1",
    ):
        same((line, played(line).rates), (line, [100]))


def test_near_limit() -> None:
    """A limit that holds with little room is played again at the full rate, and only those plays are reported"""
    for command, limit, rates, code in (
        ("test", "<= 12s", [10, 10, 10], 0),
        ("test", "<= 11s", [10, 100, 100, 100], 0),
        ("test", "<= 8s", [10, 10, 10], 11),
        ("test --partitions 30", "<= 20s", [10, 100, 100, 100], 0),
        ("run", "<= 11s", [10, 100], 0),
    ):
        result = played(f"{command} --on-kafka -j1 {CRASH} --expect 'writes_stopped {limit}'")
        same((limit, result.rates, result.returncode), (limit, rates, code))
        same(NOTE in result.text, 100 not in rates)
        folders = len(list(Path(PLACE.path("rehearsals")).glob("*")))
        same(folders, 3 if code else int(command == "run"))


def test_repeat() -> None:
    """The printed command names the rate, and gives the same script"""
    for limit, rate in (("8s", "10/s"), ("11s", "100/s")):
        first = played(f"run --on-kafka {CRASH} --expect 'writes_stopped <= {limit}'")
        again = first.out.split("again: ")[1].splitlines()[0].split(" ", 1)[1]
        has(again, f"--rate {rate} ")
        same(played(again).scripts, first.scripts[-1:])
