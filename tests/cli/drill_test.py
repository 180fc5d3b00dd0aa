"""The feed, the check, faults of the application and short drills."""

import json
import os
import shlex
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

import junit_schema
from assertions import has, need, same
from place import Place

KCAT = "kcat -b {bootstrap} -q"
WRITE = ["--", "sh", "-c", f"echo x | {KCAT} -P -t t -X acks=1"]


def serve(*words):
    done = Place().run("serve", *words)
    return done.returncode, " ".join((done.out + done.err).split())


def check_all(cases):
    need("kcat")
    with ThreadPoolExecutor(len(cases)) as pool:
        for (words, code, text), (found, output) in zip(
            cases, pool.map(lambda case: serve(*case[0]), cases), strict=False
        ):
            has(output, text)
            same((words, found), (words, code))


def test_feed_and_check():
    """The check compares the fed lines with the command's, its exit code decides, and its own reads do not count"""
    place = Place()
    lines = os.path.join(place.name, "lines.txt")
    with open(lines, "wb") as file:
        file.write("é 1\r\n\r\nb\r\nc".encode("utf-16"))
    feed = ["--topic", "in:1", "--feed", f"in={lines}", "--rate", "100/s", "--check"]
    compare = 'cmp "$FENCEPOST_FED" "$FENCEPOST_DIR/read" && cat "$FENCEPOST_FED"'
    read = ["--", "sh", "-c", f'{KCAT} -C -t in -c "$0" > "$FENCEPOST_DIR/read"']
    check_all(
        [
            ([*feed, compare, *read, "3"], 0, "é 1 b c"),
            ([*feed, compare, *read, "2"], 11, "--check ended with exit code 1"),
            ([*feed, f"{KCAT} -C -t in -e | grep c", *WRITE], 12, "fetched no record of the feed"),
        ]
    )


def test_application_faults():
    """A fault reaches the command's children, the command starts again, and a fault that tests nothing is vacuous"""
    feed = ["--topic", "t:1", "--feed", "t", "--records", "60", "--rate", "10/s", "--until", "8s", "--fault"]
    settings = "-X group.instance.id=a -X auto.offset.reset=$0"
    read = ["--strict", "--", "sh", "-c", f"{KCAT} {settings} -G g t; true"]
    check_all(
        [
            ([*feed, "crash application before commit", *read, "latest"], 11, "began again at the end of the log"),
            ([*feed, "crash application before commit", *read, "earliest"], 0, "2 of 2 checks held"),
            ([*feed, "crash application after commit", *read, "earliest"], 0, "not visible no record is skipped"),
            ([*feed, "pause application after commit for 2s", *read, "earliest"], 0, "reads stopped"),
            ([*feed, "pause application at 2s for 1h", *read, "earliest"], 12, "neither wrote nor read after"),
            ([*feed, "crash application at 2s for 1h", *read, "earliest"], 12, "neither wrote nor read after"),
            (["--fault", "crash application after commit", *WRITE], 12, "never happened"),
        ]
    )


def test_drill():
    """A row fails with a command that repeats it, its session replays, and the JUnit file is valid"""
    need("kcat")
    place = Place()
    result = json.loads(place.run("serve", "--drill=zombie", "--format=json", *WRITE).out)
    same([(row["name"], row["result"]) for row in result["rows"]], [("healthy", "ok"), ("zombie", "failed")])
    same((result["exit"], place.run("run", result["rows"][1]["session"]).returncode), (11, 11))
    done = place.run(*shlex.split(result["rows"][1]["again"].replace("=json", "=junit"))[1:])
    same((done.returncode, junit_schema.errors_of(done.out)), (11, []))
    has(done.out, "1 acknowledged record lost; the program writes with acks=1")


def test_standard_input():
    """Each row reads the whole file, and a failed exit quotes the line that names the error"""
    need("kcat")
    place = Place()
    script = f"printf 'a\\nb\\n' > lines; \"$0\" serve --drill=zombie -- {KCAT} -P -t t -p 0 -X acks=1 < lines"
    done = subprocess.run(["sh", "-c", script, place.program], cwd=place.name, capture_output=True, text=True)
    has(done.stdout, "2 acknowledged records lost")
    outputs = {
        "Exception in main: no broker\n\tat Main.main\n": "Exception in main: no broker",
        "panic: no broker\n\ngoroutine 1:\nlog.Panicf(0x1)\n\tlog.go:9\nexit status 2\n": "panic: no broker",
        "ERROR retrying\nTraceback (most recent call last):\n  File x\nshop.Closed: now\n": "shop.Closed: now",
        "ERROR retrying\ngiving up\n\n": "giving up",
    }
    fail = ["--drill", "--", "sh", "-c", 'printf %s "$0" >&2; exit 3']
    check_all([([*fail, output], 11, f"exit code 3: {line} ·") for output, line in outputs.items()])


@pytest.mark.long
def test_wrappers():
    """A shell changes no verdict, and no process survives: a survivor would keep the output open"""
    work = f"{WRITE[-1]}; while :; do sleep 1; done"
    answers = [("''", 11, "needed SIGKILL"), ("'sleep 1; exit 3'", 11, "exit code 3"), ("'exit 0'", 0, "PASS")]
    wrappers = ['sh -c "$0"; exit $?', 'timeout 600 sh -c "$0"; exit $?']
    cases = [
        (["--until", "2s", "--", "sh", "-c", wrapper, f"trap {action} TERM; {work}"], code, text)
        for action, code, text in answers
        for wrapper in wrappers
    ]
    check_all([*cases, ([*WRITE[:-1], f"trap '' TERM; sleep 600 & {WRITE[-1]}"], 0, "PASS")])


def test_drill_without_evidence():
    """A drill that has tried no failure does not pass"""
    check_all(
        [
            (["--drill", "--", "true"], 12, "neither wrote nor read"),
            (["--drill", "--", "false"], 11, "the first row did not pass"),
            (["--drill", "--", *KCAT.split(), "-C", "-t", "t", "-e"], 12, "add --feed"),
            (["--drill=coordinator", *WRITE], 12, "no failure was tried"),
        ]
    )


def test_interrupted_drill():
    """A signal ends the drill and its command, and a parallel drill takes another folder"""
    place = Place()
    words = [place.program, "serve", "--drill", "--", "sh", "-c", "touch ready; exec sleep 600"]
    with subprocess.Popen(words, cwd=place.name, stdout=subprocess.DEVNULL) as drill:
        while drill.poll() is None and not os.path.exists(os.path.join(place.name, "ready")):
            time.sleep(0.01)
        second = place.run("serve", "--drill", "--", "true")
        drill.send_signal(signal.SIGTERM)
        same(drill.wait(30), 130)
    has(second.out, "drill-2/healthy.log")


def test_interrupted_check():
    """The result names the check that a signal has ended, and not the command"""
    check = ["--check", "kill -TERM $PPID; exec sleep 600"]
    check_all(
        [
            ([*check, *WRITE], 130, "--check was interrupted"),
            ([*check, "--until", "1ms", "--", "sleep", "600"], 130, "interrupted before --check had ended"),
        ]
    )


def test_mistakes():
    """A wrong call names its cause"""
    cases = [
        ("--drill zombie -- true", "write --drill=zombie"),
        ("--drill=zombi -- true", "zombie"),
        ("--drill", "needs a command"),
        ("--drill -- ./missing", "cannot start ./missing"),
        ("--drill --fault 'crash b1' -- true", "its own failures"),
        ("--drill -j2 --port 9092 -- true", "cannot share --port"),
        ("--jobs 2 -- true", "need --drill"),
        ("--feed t=missing.txt -- true", "missing.txt"),
        ("--fault 'pause application at 1s' -- true", "for 20s"),
        ("--fault 'crash application at 1s'", "needs a command"),
    ]
    check_all([(shlex.split(words), 64, text) for words, text in cases])
