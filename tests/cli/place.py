"""A folder of its own for the program under test, and calls of it from there. The folder goes when the tests end."""

import fcntl
import os
import pty
import re
import struct
import subprocess
import sys
import tempfile
import termios

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
LIBRARY = os.path.join(ROOT, "scenarios", "library")
BUILD = os.path.join(ROOT, os.environ.get("FENCEPOST_BUILD") or "build")
PROGRAM = os.path.join(ROOT, os.environ.get("FENCEPOST_TESTED_PROGRAM") or os.path.join(BUILD, "cli", "fencepost"))
# Linux counts the memory of the parent into a child's peak, so a small process starts the program instead of pytest.
MEASURE = """import os, sys
_, status, usage = os.wait4(os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ), 0)
print(status, usage.ru_maxrss, file=sys.stderr)
"""


def fewer(number):
    """So many runs, or less where FENCEPOST_SEEDS says that each takes ten times as long (20: as usual)."""
    return max(2, number * int(os.environ.get("FENCEPOST_SEEDS", "20")) // 20)


def source(*path):
    """The text of a file of the project."""
    with open(os.path.join(ROOT, *path), encoding="utf-8") as file:
        return file.read()


def commands_in(help_text):
    """The names of the commands that `fencepost --help` lists, in its order."""
    return re.findall(r"^  (\w+)  +\w", help_text.split("Exit codes:")[0], re.M)


class Place:
    def __init__(self, program=PROGRAM, env=None):
        self.program = os.path.abspath(program)
        self.env = env if env is not None else dict(os.environ)
        self.folder = tempfile.TemporaryDirectory()
        self.name = self.folder.name

    def clear(self):
        self.folder.cleanup()
        self.folder = tempfile.TemporaryDirectory()
        self.name = self.folder.name

    def path(self, *names):
        return os.path.join(self.name, *names)

    def exists(self, name):
        return os.path.exists(self.path(name))

    def read(self, name):
        with open(self.path(name), encoding="utf-8") as file:
            return file.read()

    def write(self, name, text):
        """Makes the folders of the file too. Lines end as they do in the text."""
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "w", encoding="utf-8", newline="") as file:
            file.write(text)
        return name

    def run(self, *arguments, cwd=None, env=None, commands="", timeout=300):
        """What came of it: `returncode`, `out` and `err`. `commands` are its standard input."""
        result = subprocess.run([self.program, *arguments], cwd=cwd or self.name, env={**self.env, **(env or {})},
                                input=commands.encode(), capture_output=True, check=False, timeout=timeout)
        result.out = result.stdout.decode("utf-8")
        result.err = result.stderr.decode("utf-8")
        return result

    def measure(self, *arguments, out=subprocess.DEVNULL):
        """Returns the wait status and the peak memory in kilobytes."""
        result = subprocess.run([sys.executable, "-I", "-S", "-c", MEASURE, self.program, *arguments], cwd=self.name,
                                env=self.env, stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.PIPE, check=True)
        status, kilobytes = result.stderr.split()[-2:]
        return int(status), int(kilobytes)

    def on_terminal(self, arguments, env=None, rows_columns=None):
        """Standard output and standard error are one terminal."""
        ours, theirs = pty.openpty()
        if rows_columns:
            fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", *rows_columns, 0, 0))
        process = subprocess.Popen([self.program, *arguments], cwd=self.name, env={**self.env, "TERM": "xterm", **(env or {})},
                                   stdin=subprocess.DEVNULL, stdout=theirs, stderr=theirs)
        os.close(theirs)
        output = b""
        while True:
            try:
                part = os.read(ours, 65536)
            except OSError:  # the other side is closed
                break
            if not part:
                break
            output += part
        os.close(ours)
        process.wait(timeout=60)
        return output.decode("utf-8", "replace")
