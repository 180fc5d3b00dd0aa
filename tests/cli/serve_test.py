"""`serve` as users call it, with one short session of kcat."""

import json
import os
import signal
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor

from assertions import has, need, same
from place import ROOT, Place, source

PLACE = Place()
STORED = os.path.join(ROOT, "tests", "tools", "wire", "zombie-session.json")
WRITE = 'echo x | kcat -b "$KAFKA_BOOTSTRAP_SERVERS" -P -t t'
# The first record starts the clock. Only the zombie gets the next three, and the reader never sees them.
SCRIPT = """
write() { kcat -b "$KAFKA_BOOTSTRAP_SERVERS" -P -t orders -K: -H origin=shop -z zstd -X "acks=$1"; }
echo key:secret-value | write all && sleep 1 && seq 3 | write 1 &&
  kcat -b "$1" -C -t orders -e -q -f 'read %k %s %h\\n'
"""


def test_session():
    """kcat writes to a zombie leader and reads, and the saved session replays the loss without the payloads"""
    need("kcat")
    fault = "cut leader(orders-0) from brokers controllers at 900ms for 20s"
    command = ["sh", "-c", SCRIPT, "sh", "{bootstrap}"]
    done = PLACE.run("serve", "--topic", "orders:1", "--fault", fault, "--format", "json", "--", *command)
    result = json.loads(done.out)
    same((done.returncode, result["session"]["command_exit"]), (11, 0))
    same([line for line in done.err.splitlines() if line.startswith("read")], ["read key secret-value origin=shop"])
    same([(writer["acknowledged"], writer["lost"]) for writer in result["producers"]], [(1, 0), (3, 3)])
    same(json.loads(PLACE.run("run", "session.json", "--format", "json").out), result)
    assert "secret" not in PLACE.read("session.json")


def test_stored_session():
    """A session of format 1 opens in each command that replays"""
    done = PLACE.run("run", STORED)
    same(done.returncode, 11)
    has(done.out, "LOST  3 records that b1 had acknowledged")
    for command in (["why"], ["report"], ["twice"], ["validate"], ["export", "--format", "csv"]):
        same((command, PLACE.run(*command, STORED).returncode), (command, 0))


def test_session_among_scenarios():
    """Commands that take a folder name a session in it and leave it out"""
    place = Place()
    place.write("session.json", source(STORED))
    place.write("crash.json", source("scenarios/library/leader-crash.json"))
    for command in ("test", "list", "validate"):
        done = place.run(command, ".")
        same((command, done.returncode), (command, 0))
        has(done.err, "left out: session.json (a saved session)")


def test_changed_session():
    """Commands and options that would change a session refuse it, and an edited session gives no valid figures"""
    changing = [["run", "--fault", "crash b2 at 1s"], ["run", "--seed", "7"], ["run", "--set", "min.insync.replicas=1"]]
    for command in [*changing, *([name] for name in ("find", "shrink", "step", "audit", "compare", "serve"))]:
        done = PLACE.run(*command, STORED)
        assert done.returncode in (64, 65), (command, done.returncode)
        has(done.err, "session")
    done = PLACE.run("run", PLACE.write("edited.json", source(STORED).replace('"20s"', '"2s"')))
    same(done.returncode, 12)
    has(done.out, "this replay differs")


def test_verdicts_without_traffic():
    """A failing command fails the session, and a command without traffic makes it vacuous"""
    for command, code, words in [("exit 3", 11, "exit code 3"), ("exit 0", 12, "neither wrote nor read")]:
        done = PLACE.run("serve", "--", "sh", "-c", command)
        same(done.returncode, code)
        has(done.out, words)


def test_killed_with_command():
    """The command dies with a killed Fencepost, even if it ignores SIGTERM"""
    words = [PLACE.program, "serve", "--", "sh", "-c", "trap '' TERM; echo ready >&2; exec sleep 60"]
    with subprocess.Popen(words, cwd=PLACE.name, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as served:
        same(served.stderr.readline(), b"ready\n")
        served.kill()
        served.communicate(timeout=30)  # a surviving command would keep the pipe open


def test_signals():
    """A signal that ends the command gives 130 even if the command exits with 0, and an ignored signal ends nothing"""
    need("kcat")
    script = f"trap 'exit 0' INT TERM HUP; {WRITE}; echo ready >&2; read line"
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        for action, code, replayed in [("-", 130, 12), ("''", 0, 0)]:
            shell = ["sh", "-c", f'trap {action} {number.value}; exec "$@"', "sh"]
            words = [*shell, PLACE.program, "serve", "--format", "json", "--", "sh", "-c", script]
            pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
            with subprocess.Popen(words, cwd=PLACE.name, text=True, **pipes) as served:
                assert "ready\n" in served.stderr
                served.send_signal(number)
                if code == 0:
                    print(file=served.stdin, flush=True)
                same((number, json.load(served.stdout)["exit"], served.wait()), (number, code, code))
            same(PLACE.run("run", "session.json").returncode, replayed)
            same(replay_in_format_1(PLACE), replayed)


def replay_in_format_1(place):
    saved = json.loads(place.read("session.json"))
    saved["session"].pop("command_stop", None)
    saved["session"]["format"] = 1
    return place.run("run", place.write("older.json", json.dumps(saved))).returncode


def test_until():
    """--until stops the command and says so, and only a command that worked and obeys SIGTERM passes"""
    need("kcat")

    def check(case):
        script, code, words = case
        place = Place()
        done = place.run("serve", "--until", "1s", "--", "sh", "-c", script)
        same((script, done.returncode, replay_in_format_1(place)), (script, code, code))
        has(done.out, words)

    cases = [
        (f"{WRITE}; exec sleep 600", 0, "the command was stopped"),
        (f"{WRITE}; kill $$", 11, "exit code 143"),
        (f"trap 'exit 3' TERM; {WRITE}; sleep 600", 11, "exit code 3"),
        (f"trap '' TERM; {WRITE}; exec sleep 600", 11, "needed SIGKILL"),
        ("exec sleep 600", 12, "neither wrote nor read"),
    ]
    with ThreadPoolExecutor(len(cases)) as pool:
        list(pool.map(check, cases))


def test_console():
    """Typed faults strike and are saved, and a wrong line changes nothing"""
    lines = ["show leader(t-0)", "crsh b1", "stop b1\r", "wait leader(t-0) != b1", "wait leader(t-0) = b1 within 1ms"]
    done = PLACE.run("serve", "--format", "jsonl", commands="\n".join(lines))
    _, *replies, result = map(json.loads, done.out.splitlines())
    same([reply["reply"] for reply in replies], ["done", "wrong", "done", "done", "timeout"])
    same((replies[0]["text"], replies[3]["text"]), ("b1", "b2"))
    same(len(json.loads(PLACE.read("session.json"))["faults"]), 1)
    same(result["fingerprint"], json.loads(PLACE.read("session.json"))["session"]["fingerprint"])


def test_created_topics():
    """The default cluster creates topics like its own, --set changes that, and a misspelt topic does not pass"""
    need("kcat")

    def check(case):
        options, code, words = case
        done = Place().run("serve", *options, "--", "sh", "-c", f"{WRITE}; timeout 5 sh -c '{WRITE}2'; true")
        same((options, done.returncode), (options, code))
        has(" ".join(done.out.split()), words)

    cases = [
        ([], 0, "created t2 with 3 partitions, 3 replicas and min.insync.replicas=2"),
        (["--set", "default.replication.factor=1", "--set", "num.partitions=2"], 0, "2 partitions and only one"),
        (["--set", "auto.create.topics.enable=false"], 12, "add --topic t2"),
        (["--fault", "crash leader(t3-0) at 100ms"], 12, "t3, which nobody created"),
    ]
    with ThreadPoolExecutor(len(cases)) as pool:
        list(pool.map(check, cases))


def test_saved_results():
    """Overlapping sessions keep their own files, and each shows its result if it no longer replays"""
    place = Place()
    place.run("serve", "--", place.program, "serve", "--", "sh", "-c", "exit 3")
    for name, words in [("session.json", "exit code 3"), ("session-2.json", "exit code 11")]:
        saved = json.loads(place.read(name))
        saved["session"]["fingerprint"] = "0123456789abcdef"
        done = place.run("run", place.write("later.json", json.dumps(saved)))
        same(done.returncode, 12)
        has(done.out, "| FAIL", words, "this replay differs")


def test_taken_port():
    """A session is saved, and names the cause, if another server takes the port of a crashed broker"""
    place = Place()
    words = [place.program, "serve", "--format", "jsonl"]
    pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
    with subprocess.Popen(words, cwd=place.name, text=True, **pipes) as served:
        port = int(json.loads(served.stdout.readline())["bootstrap_servers"].split(",")[0].split(":")[1])
        print("stop b1\nwait leader(t-0) != b1\ncrash b1\nwait 50ms", file=served.stdin, flush=True)
        same([json.loads(served.stdout.readline())["reply"] for _ in range(4)], ["done"] * 4)
        try:
            taken = socket.create_server(("127.0.0.1", port))
        except OSError:  # only Linux lets two sockets bind one port
            return
        with taken:
            print("start b1", file=served.stdin, flush=True)
            has(served.stderr.readline(), "the port of b1 could not be reopened")
            served.communicate("quit\n")
    same((served.returncode, place.run("run", "session.json").returncode), (12, 12))


def test_mistakes():
    """A wrong call names its cause, and replaces no file of the user's"""
    with socket.create_server(("127.0.0.1", 0)) as taken:
        for arguments, words in [
            (["--port", str(taken.getsockname()[1])], "cannot listen on port"),
            (["--out", PLACE.write("mine.json", "{}")], "is not a saved session"),
            (["--out", PLACE.write("audio.json", '{"session": 1, "lead_in_us": 5}')], "is not a saved session"),
            (["--set", "linger.ms=5"], "chooses its own"),
            (["--acks", "1"], "chooses its own"),
            (["--topic", "orders:many"], "--topic"),
            (["--", "./missing"], "cannot start ./missing"),
        ]:
            done = PLACE.run("serve", *arguments, commands="quit\n")
            same((arguments, done.returncode), (arguments, 64))
            has(done.err, words)
    same(PLACE.read("mine.json"), "{}")
