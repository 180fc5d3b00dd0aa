"""The walk through a run: step, in a pipe, as a script and on a terminal.
ACCEPT=1 writes tests/golden/step_walk.txt anew."""

import json
import os
import pty
import re
import select
import subprocess
import time

from place import LIBRARY, Place, ROOT
from assertions import has, same

ZOMBIE = os.path.join(LIBRARY, "zombie-controller.json")
PLACE = Place()
GOLDEN = os.path.join(ROOT, "tests", "golden", "step_walk.txt")
ABOUT = """A walk through the run of zombie-controller: on to the election of a new controller, what led there, what the
step changed; then a fork with one more crash, which the scenario's expectations notice.

"""


def step(commands, *arguments, file=ZOMBIE):
    return PLACE.run("step", file, *arguments, commands=commands)


def answers(commands, **options):
    """What comes after the opening, for commands that all are good."""
    result = step("\n".join(commands) + "\n", **options)
    same((result.returncode, result.err), (0, ""))
    return result.out.split("\n", 3)[3]


def test_golden():
    """A walk shows each step, what is watched, causes, changes and a fork"""
    found = ABOUT + answers(["run to controller_elected epoch=2", "watch isr(t-0)",
                             "run to partition_state partition=t-0", "change", "why",
                             "goto 12s", "fork crash b2 for 5s", "tell", "undo"])
    if os.environ.get("ACCEPT") == "1":
        with open(GOLDEN, "w", encoding="utf-8") as file:
            file.write(found)
    with open(GOLDEN, encoding="utf-8") as file:
        same(found, file.read())


def test_back_and_forth():
    """Going back and forward again shows the same steps, and searches agree in both directions"""
    out = answers(["goto 1000", "next 5", "prev 5", "next 5"])
    lines = [line for line in out.splitlines() if re.match(r" +1,00\d ", line)]
    same(lines[0:6][-5:], lines[-5:])
    numbers = lambda out: re.findall(r"^ *([\d,]+) +-?\d+\.\d+  ", out, re.M)
    forward = numbers(answers(["run to isr(t-0)"] * 3))
    same(len(forward), 3)
    same(numbers(answers(["goto end"] + ["back to isr(t-0)"] * 3))[1:], forward[::-1])
    has(answers(["run to b2", "run to fault", "run fault", "back to fault", "run to end", "back to start"]),
        "before the first event")


def test_state():
    """The cluster, a node and its fields are those of the place"""
    out = answers(["goto 20s", "look", "look b1", "look b2 memory.controller", "watch acknowledged(p1)",
                   "watch b2.memory.controller_epoch", "expect controller = b3", "expect running(b1) = true"])
    has(out, "  processes   zk b2 b3 p1 up · b1 paused\n  controller  b3\n")
    has(out, "  process                paused\n")
    has(out, "memory.controller_epoch = 2\n")
    has(out, "so: controller is b3\n")
    acknowledged = int(re.search(r"acknowledged\(p1\) = (\d+)", out).group(1))
    told = subprocess.run([PLACE.program, "run", ZOMBIE, "--trace", "-"], capture_output=True, check=True)
    count = 0
    for line in told.stdout.decode().splitlines():
        row = json.loads(line)
        if row.get("fact") == "records_acknowledged" and row["t_us"] <= 20_000_000:
            count += int(row["count"])
    same(acknowledged, count)


def test_forks():
    """A fork is a scenario: saved, it runs as the walk said, and undone it is gone"""
    out = answers(["goto 12s", "fork crash b2 for 5s", "fork", "goto 20s", "fork pause b3 for 2s", "save forked",
                   "undo", "undo", "fork"])
    has(out, '  1. {"at": "12.000001s", "crash": "b2", "for": "5s"}\n')
    has(out, "wrote forked.json; it has the expectations of zombie-controller.json\n")
    has(out, "no fork yet")
    command = re.search(r"^run it: (.*)$", out, re.M).group(1).split()
    verdict = re.findall(r"the run comes to: (.*)", out)[1]
    ran = subprocess.run([PLACE.program, *command[1:]], cwd=PLACE.name, capture_output=True, check=False)
    ran.out = ran.stdout.decode()
    has(ran.out, "FAULT  crash b2 (leader of t-0) for 5 s")
    has(ran.out, "FAULT  pause b3")
    has(ran.out, re.search(r"(\d+ of \d+) expectations", verdict).group(1) + " expectations")
    again = step("goto 12s\nfork crash b2\nsave forked.json\n")
    same(again.returncode, 64)
    has(again.err, "forked.json exists already and stays as it is")
    walked = answers(["goto end"], file="forked.json")
    fingerprint = re.search(r"fingerprint (\w+) · ([\d,]+) events", ran.out).group(2)
    has(walked, f" {fingerprint} ")
    violates = answers(["goto 12s", "fork move_controller"], file=ZOMBIE)
    has(violates, "before the fork:  passed, 15 of 15 expectations")


def test_fork_that_breaks_a_promise():
    """A fork under a planted defect names the promise that it breaks, and goes there"""
    file = os.path.join(LIBRARY, "leader-crash.json")
    result = step("goto end\ngoto violation\nwhy\n", "--defect", "controller-epoch-skips", file=file)
    same(result.returncode, 0)
    has(result.out, ": safety violated\n")
    has(result.out, "why this step: event ")


def test_mistakes():
    """Wrong words are answered with what was meant; a script ends there with its line"""
    for commands, code, words in [("nxt", 64, 'did you mean "next"?'), ("next x", 64, "is no number above 0"),
                                  ("run to controler_elected", 64, 'did you mean "controller_elected"?'),
                                  ("run to isr(t-9)", 64, '"t-9" is not a partition'),
                                  ("run", 64, "to what?"), ("goto 99999", 64, "there is no event 99999"),
                                  ("goto nowhere", 64, "is no place"), ("goto fault 9", 64, "counted from 1"),
                                  ("look b7", 64, "there are zookeeper b1 b2 b3 p1"),
                                  ("look b1 memry", 64, "no field of b1 begins with"),
                                  ("watch hw(t-0)", 64, "is incomplete"), ("unwatch 1", 64, "there are 0"),
                                  ("watch b2.memory.controler_epoch", 64, 'did you mean "memory.controller_epoch"?'),
                                  ("fork crsh b1", 64, 'did you mean "crash"?'), ("undo", 64, "no fork to take back"),
                                  ("save x", 64, "there is no fork to save"), ("help nxt", 64, "is no command"),
                                  ("why", 64, "nothing has happened yet"), ("prev", 11, "this is the beginning"),
                                  ("goto end\nfork crash b1", 64, "the run is over"),
                                  ("goto end\nnext", 11, "the run is over"), ("goto violation", 11, "no violation"),
                                  ("expect leader(t-0) = b3", 11, "not so: leader(t-0) is b3; it is none"),
                                  ("run to record_lost", 11, "this run has no fact record_lost; it has "),
                                  ("goto end\nrun to truncats", 64, "did you mean \"truncates\"?"),
                                  ("goto end\nrun to truncates", 11, "truncates does not come after this")]:
        result = step("# a comment\n\n" + commands + "\nnext\n")
        same((commands, result.returncode), (commands, code))
        has(result.out, words)
        line = 3 + commands.count("\n")
        has(result.err, f'fencepost step: standard input:{line}: "')
    same(step("quit\nnonsense\n").returncode, 0)
    same(step("", "--script", "nothing.txt").returncode, 64)
    same(step("", file="nothing.json").returncode, 65)


def test_script():
    """A script from a file is walked as one from a pipe"""
    commands = "run to controller_elected epoch=2; look\ntell\n"
    with open(PLACE.path("walk.txt"), "w", encoding="utf-8") as file:
        file.write(commands)
    same(step("", "--script", "walk.txt").out, step(commands).out)
    same(step(commands, "--script", "-").out, step(commands).out)
    with open(PLACE.path("bad.txt"), "w", encoding="utf-8") as file:
        file.write("next\nnonsense\n")
    has(step("", "--script", "bad.txt").err, 'bad.txt:2: "nonsense" ended the script')


def talk(master, text, until):
    """What a terminal shows after `text` was typed, up to `until`."""
    os.write(master, text.encode())
    shown, end = "", time.monotonic() + 60
    while until not in shown:
        if not select.select([master], [], [], max(0, end - time.monotonic()))[0]:
            raise AssertionError(f"{until!r} did not come: {shown!r}")
        shown += os.read(master, 65536).decode("utf-8", "replace")
    return shown


def test_terminal():
    """On a terminal there is a prompt, words are completed, and a mistake does not end the walk"""
    master, slave = pty.openpty()
    environment = dict(os.environ, TERM="xterm", HOME=PLACE.name, NO_COLOR="1")
    walk = subprocess.Popen([PLACE.program, "step", ZOMBIE], stdin=slave, stdout=slave, stderr=slave, env=environment)
    os.close(slave)
    try:
        talk(master, "", "0 -15.000> ")
        talk(master, "nonsense\n", "0 -15.000> ")
        has(talk(master, "goto 742\n", "742 "), "742")
        talk(master, "\n", "743 ")
        has(talk(master, "run to controller_ele\tepoch=2\n", "16.210> "), "epoch 2")
        talk(master, "quit\n", "quit")
        same(walk.wait(timeout=60), 0)
    finally:
        walk.kill()
        os.close(master)


def test_not_started():
    """A client that has not started yet is not shown as down"""
    leader = os.path.join(LIBRARY, "zombie-leader.json")
    has(step("goto 0s\nlook\n", file=leader).out, "up · p1 not started")
    has(step("goto 2s\nlook\n", file=leader).out, "p1 up")
