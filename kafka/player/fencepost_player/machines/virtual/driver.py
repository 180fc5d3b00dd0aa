"""The JVM of one play, and the exchange of commands with it. fencepost.driver.Commands lists the commands."""

import contextlib
import itertools
import re
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from fencepost_player.errors import RehearsalError
from fencepost_player.machines.tools import tool_environment
from fencepost_player.machines.virtual.runtime import Program
from fencepost_player.releases.log_levels import LogLevel

PATIENCE = 30  # real seconds, after which one turn of a thread is a hang
_PATIENCE_OF_DEBUGGER = 10**9  # a breakpoint looks like a hang
_OUT_OF_MEMORY = re.compile(r"OutOfMemoryError|insufficient memory|Could not (reserve|allocate)|Too small \w+ heap")
_ESCAPE_OF_APPLICATION = re.compile(
    r"(application(-\d)?|\(check\)) (opened a|started the real|loaded native|asked for a|gave RocksDB)"
)
_USE_SERVE = "replace it with a fake in Java, or run the program in real time with `fencepost serve`"


@dataclass(frozen=True)
class Debugging:
    """How the user wants to look into the programs of a play."""

    log_levels: Sequence[LogLevel] = ()
    port: int | None = None  # on which the JVM waits for a debugger, before it runs anything

    def options(self) -> list[str]:
        """Whoever connects can run any code, so only this machine may. Standard output belongs to the driver."""
        agent = f"-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,quiet=y,address=127.0.0.1:{self.port}"
        return [] if self.port is None else [agent]


def _cure_of_escape(cause: str, output: str) -> str:
    """Names the first frame of the user's program, and what to change there."""
    if not _ESCAPE_OF_APPLICATION.match(cause):
        return ""
    frame = re.search(r"^\tat (?!java\.|jdk\.)(?:\S*//)?([\w.$]+)\(", output, re.MULTILINE)
    return f"{f' (in {frame[1]})' if frame else ''}; {_USE_SERVE}"


def _cause_of_end(output: str, exit_code: int) -> str:
    failure = re.search(r"^failure: (.*)", output, re.MULTILINE)
    if failure:
        return failure[1] + _cure_of_escape(failure[1], output)
    if refusal := re.search(r"^ERROR: transport error \d+: bind failed: (.*)", output, re.MULTILINE):
        return f"the JVM cannot listen for a debugger: {refusal[1]}; give --debug another port"
    if "Listening for transport" in output:
        return "the debugger's agent in JAVA_TOOL_OPTIONS disturbs the play; remove it, and use --debug PORT"
    if _OUT_OF_MEMORY.search(output):
        return "the JVM ran out of memory; make the scenario smaller, or set JAVA_TOOL_OPTIONS=-Xmx8g"
    if exit_code == -9:
        return "the JVM was killed, perhaps because the machine lacks memory; try fewer --jobs"
    return f"the JVM ended by signal {-exit_code}" if exit_code < 0 else f"the JVM ended with exit code {exit_code}"


class Driver:
    def __init__(
        self,
        program: Program,
        seed: int,
        log: Path,
        options: Sequence[str] = (),
        patience: int = PATIENCE,
        debugging: Debugging | None = None,
    ) -> None:
        """Starts the JVM in the working directory. The caller must call `close`."""
        self.now_ns = 0
        self.notices: dict[tuple[str, str], str] = {}  # by kind and id; the values of repeated notices are joined
        self._ids = itertools.count(1)
        self._log = log
        self._failure: RehearsalError | None = None
        debugging = debugging or Debugging()
        command = [*program.java(), *options, *debugging.options(), "fencepost.driver.Driver", str(seed)]
        command += [str(patience if debugging.port is None else _PATIENCE_OF_DEBUGGER)]
        command += itertools.chain(*debugging.log_levels)
        with log.open("ab") as errors:
            self._jvm = subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, env=tool_environment()
            )

    def new_id(self) -> str:
        return str(next(self._ids))

    def send(self, *words: object) -> None:
        """Returns when the command is done. If the JVM has ended, a RehearsalError names the cause."""
        assert self._jvm.stdin is not None
        assert self._jvm.stdout is not None
        if self._failure is not None:  # the caller is cleaning up
            raise self._failure
        with contextlib.suppress(BrokenPipeError):
            self._jvm.stdin.write(" ".join(quote(str(word)) for word in words).encode() + b"\n")
            self._jvm.stdin.flush()
        answer = self._jvm.stdout.readline().decode(errors="replace")
        now, *notices = answer.rstrip("\n").split("\t")
        if not now.isdigit() or not answer.endswith("\n"):
            self._failure = self._explain_end(answer)
            raise self._failure
        self.now_ns = int(now)
        for notice in notices:
            kind, key, value = notice.split(" ")
            self.notices[kind, key] = self.notices.get((kind, key), "") + value

    def finish(self) -> str:
        """Lets the JVM end by itself, and returns the rest of its output."""
        return self._jvm.communicate()[0].decode(errors="replace")

    def close(self) -> None:
        self._jvm.kill()
        self._jvm.wait()

    def _explain_end(self, answer: str) -> RehearsalError:
        output = answer + self.finish()
        with self._log.open("a", encoding="utf-8") as log:
            log.write(output)
        cause = _cause_of_end(self._log.read_text(encoding="utf-8", errors="replace"), self._jvm.returncode)
        return RehearsalError(f"the virtual runtime failed: {cause}; see {self._log}")
