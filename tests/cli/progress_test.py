"""The line that shows long work on a terminal.

No case measures a time. A case waits for a line during work that would take hours, or enlarges its work until a line
appears."""

import contextlib
import json
import os
import pty
import re
import select
import signal
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from assertions import has, same
from place import Place

PLACE = Place(env={**os.environ, "NO_COLOR": "1"})
ERASE = "\r\x1b[K"
LINE = re.compile(r"\r\d+ s: [^\r\n\x1b]+\x1b\[K")
ABOUT = r"\(about \d+ (s|min|h)"
CRASH = ["--fault", "crash b2 at 10s for 20s"]
PATIENCE = 120  # seconds without any output, after which a case has failed

# Reports its virtual time as the real player does, and goes on until it is stopped.
FAKE_PLAYER = f"""#!{sys.executable}
import sys, time
if sys.argv[3] == "check":
    sys.exit(print('{{"refused": [[]]}}'))
sys.path.insert(0, {str(Path(__file__).resolve().parents[2] / "kafka/player")!r})
from fencepost_player.progress import Progress
progress = Progress(9000)
progress.say("a message of the player")
try:
    for second in range(9000):
        progress.tick(second)
        time.sleep(0.05)
except KeyboardInterrupt:
    pass
"""


@dataclass
class Terminal:
    process: subprocess.Popen[bytes]
    descriptor: int
    shown: str = ""

    def read(self) -> bool:
        """Returns false when the program has closed the terminal."""
        if not select.select([self.descriptor], [], [], PATIENCE)[0]:
            raise AssertionError(f"silent after {self.shown[-500:]!r}")
        try:
            part = os.read(self.descriptor, 1 << 16)
        except OSError:
            return False
        self.shown += part.decode("utf-8", "replace")
        return bool(part)

    def await_text(self, pattern: str) -> None:
        while not re.search(pattern, self.shown):
            if not self.read() or len(LINE.findall(self.shown)) > 5 * PATIENCE:
                raise AssertionError(f"no {pattern!r} in {self.shown[-500:]!r}")

    def read_to_end(self) -> None:
        while self.read():
            pass


@contextlib.contextmanager
def started(*arguments: str, **variables: str) -> Iterator[Terminal]:
    ours, theirs = pty.openpty()
    words, env = [PLACE.program, *arguments], {**PLACE.env, "TERM": "xterm", **variables}
    with subprocess.Popen(words, cwd=PLACE.name, env=env, stdin=theirs, stdout=theirs, stderr=theirs) as process:
        os.close(theirs)
        try:
            yield Terminal(process, ours)
        finally:
            process.kill()
            os.close(ours)


def busy(until: str) -> str:
    cluster = {"mode": "kraft", "brokers": 3, "topics": {"t": {"partitions": 3, "replicas": 3}}}
    clients = [{"producer": "p1", "rate": 100}, {"consumer": "app"}]
    return PLACE.write("busy.json", json.dumps({"cluster": cluster, "clients": clients, "until": until}))


def without_lines(shown: str) -> str:
    """Fails if a line is not erased before other text, or if a line interrupts a line of other text."""
    parts = re.split(f"(?:{LINE.pattern})+{re.escape(ERASE)}", shown)
    same([part[-80:] for part in parts[:-1] if part and not part.endswith("\n")], [])
    same(LINE.findall("".join(parts)), [])
    return "".join(parts).replace("\r\n", "\n")


@pytest.mark.parametrize(
    "command",
    [
        "run",
        *(
            pytest.param(one, marks=pytest.mark.long)
            for one in ("test", "why", "shrink", "report -o page.html", "step")
        ),
    ],
)
def test_single_run(command: str) -> None:
    """Each command shows how far a long run has come, estimates the rest, and erases the line after Ctrl-C"""
    with started(*command.split(), busy("24h"), *CRASH) as terminal:
        terminal.await_text(rf"\r\d+ s: [^\r]*[\d,]+ of 86,400 s simulated {ABOUT} left\)")
        terminal.process.send_signal(signal.SIGINT)
        terminal.read_to_end()
        same((command, terminal.shown[-len(ERASE) :]), (command, ERASE))


@pytest.mark.long
def test_known_runs() -> None:
    """An experiment and a search count their runs, and estimate all the others"""
    for command in (["test", "--seeds", "1:100000"], ["find", "--lost", "--all", "--runs", "100000"]):
        with started(*command, busy("60s"), "-j2") as terminal:
            terminal.await_text(rf"runs? done, 9\d,\d\d\d to go {ABOUT}\)")


@pytest.mark.long
def test_output_is_whole() -> None:
    """The line never mixes with the output or changes it, its count never falls, and a pipe gets no line"""
    for minutes in (2 * 3**step for step in range(6)):
        arguments = ["why", busy(f"{minutes}m"), *CRASH]
        with started(*arguments) as terminal:
            terminal.read_to_end()
        counts = [int(count.replace(",", "")) for count in re.findall(r"([\d,]+) runs? done", terminal.shown)]
        if len(set(counts)) > 1:
            break
    else:
        raise AssertionError(terminal.shown)
    same(counts, sorted(counts))
    piped = PLACE.run(*arguments)
    same(piped.err, "")
    same(without_lines(terminal.shown), piped.out)


@pytest.mark.long
def test_prompt() -> None:
    """The line stays away while `step` waits for the user, although it appears in a command that started later"""
    with started("step", busy("20s")) as waiting:
        waiting.await_text(r"> $")
        before = waiting.shown
        with started("run", "--rate", "100/s", "--until", "24h") as working:
            working.await_text(r"\r3 s: ")
        os.write(waiting.descriptor, b"quit\n")
        waiting.read_to_end()
        same(LINE.findall(waiting.shown.removeprefix(before)), [])


def test_play() -> None:
    """A play shows its virtual time and an estimate, and `rehearse` still prints the player's messages"""
    player = Path(PLACE.path(PLACE.write("player", FAKE_PLAYER)))
    player.chmod(0o755)
    for command in (["test", "--on-kafka", *CRASH], ["rehearse", "--virtual", "leader-crash"]):
        with started(*command, "-j1", FENCEPOST_PYTHON=str(player), PYTHONDONTWRITEBYTECODE="1") as terminal:
            terminal.await_text(rf"\d+ of 9,000 s played {ABOUT} left\)")
            terminal.process.send_signal(signal.SIGINT)
            terminal.read_to_end()
            same("\x1e" in terminal.shown, False)
    has(without_lines(terminal.shown), "a message of the player\n")
