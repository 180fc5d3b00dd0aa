#!/usr/bin/env python3
"""Writes ten numbered records a second with a real client library, and reads them in a group.

The cluster is KAFKA_BOOTSTRAP_SERVERS. At the end, kcat reads the whole topic again. The exit code is 1 if a record has
changed, the group has read nothing, or a client program has failed. Lost records appear only in LOGS/TOPIC.log.

Each library has a small client program, which gets TOPIC, ACKS and COMPRESSION in its environment. An empty value means
the library's default. The program prints `ready`, and sends each line `KEY VALUE NAME=TEXT,NAME=TEXT` of its input. It
prints `acknowledged KEY`, `failed KEY ERROR` and `read KEY VALUE HEADERS PARTITION`, and exits when its input ends.
"""

import argparse
import contextlib
import os
import re
import subprocess
import sys
import threading
import time
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from outcome import read_outcome
from programs import CLIENTS, codecs_of, command_of

RATE = 10
START_PATIENCE = 60  # seconds


def record_of(key: str) -> str:
    """The value is repetitive, because some libraries compress only a batch that shrinks."""
    return f"{key} {f'value-{key};' * 16} origin=test,format=text"


class Application:
    def __init__(self, client: str, topic: str, options: argparse.Namespace) -> None:
        self._client, self._topic, self._options = client, topic, options
        self._path = options.logs / f"{topic}.log"
        self._log = self._path.open("wb", buffering=0)
        self._start = time.monotonic()
        self._keys: dict[str, set[str]] = defaultdict(set)  # by event
        self._last_stored: dict[str, str] = {}  # by partition
        variables = {**os.environ, "TOPIC": topic, "ACKS": options.acks, "COMPRESSION": options.compression}
        command = [*command_of(options.cache, client), *options.java_setting]
        with self._path.with_suffix(".err").open("w") as errors:
            pipe = subprocess.PIPE
            self._process = subprocess.Popen(command, env=variables, stdin=pipe, stdout=pipe, stderr=errors, bufsize=0)
        threading.Thread(target=self._listen, daemon=True).start()

    def _note(self, line: str) -> None:
        event, key, detail = [*line.split(" ", 2), "", ""][:3]
        if event in ("read", "stored"):
            content, _, partition = detail.rpartition(" ")
            is_intact = key in self._keys["sent"] and f"{key} {content}" == record_of(key)
            event, detail = (event, partition) if is_intact else ("changed", detail)
        if event == "stored":
            self._last_stored[detail] = key
        self._log.write(f"{time.monotonic() - self._start:.3f} {event} {key} {detail}\n".encode())
        self._keys[event].add(key)

    def _listen(self) -> None:
        assert self._process.stdout is not None
        with open(self._process.stdout.fileno(), errors="replace", closefd=False) as lines:
            for line in lines:
                self._note(line.rstrip())

    def _await(self, is_done: Callable[[], object], seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while not is_done() and self._process.poll() is None and time.monotonic() < deadline:
            time.sleep(0.05)

    def await_start(self) -> None:
        self._await(lambda: self._keys["ready"], START_PATIENCE)

    def _run_kcat(self) -> subprocess.CompletedProcess[str]:
        command = ["kcat", "-C", "-E", "-e", "-b", os.environ["KAFKA_BOOTSTRAP_SERVERS"], "-t", self._topic]
        command += ["-o", "beginning", "-X", "check.crcs=true", "-d", "fetch", "-f", r"stored %k %s %h %p\n"]
        done = subprocess.run(command, capture_output=True, errors="replace", timeout=START_PATIENCE, check=False)
        if done.returncode != 0:
            raise RuntimeError(f"kcat could not read {self._topic}:\n{done.stderr[-2000:]}")
        return done

    def _read_whole_topic(self) -> None:
        """With acks=1, a lagging high watermark can hide the newest records, which must not count as lost."""
        newest = self._keys["acknowledged"].intersection(sorted(self._keys["sent"], key=int)[-RATE:])
        deadline = time.monotonic() + self._options.patience
        while True:
            time.sleep(1)
            done = self._run_kcat()
            if newest.issubset(re.findall(r"stored (\d+)", done.stdout)) or time.monotonic() > deadline:
                break
        for line in done.stdout.splitlines():
            self._note(line)
        # A library may silently stop compressing if it dislikes the broker's API versions.
        for codec in sorted(set(re.findall(r"Enqueue [1-9].*, (\w+)\)$", done.stderr, re.MULTILINE))):
            self._note(f"codec {codec.replace('uncompressed', 'none')}")
        self._note("end")

    def run(self) -> bool:
        """Returns whether the application has succeeded."""
        assert self._process.stdin is not None
        keys, patience, begin = self._keys, self._options.patience, time.monotonic()
        try:
            with contextlib.suppress(BrokenPipeError):
                for number in range(self._options.seconds * RATE):
                    time.sleep(max(begin + number / RATE - time.monotonic(), 0))
                    self._note(f"sent {number}")
                    self._process.stdin.write(f"{record_of(str(number))}\n".encode())
            self._await(lambda: keys["sent"] <= keys["acknowledged"] | keys["failed"], patience)
            self._read_whole_topic()
            self._await(lambda: keys["read"].issuperset(self._last_stored.values()), patience)
            self._process.stdin.close()
            self._await(lambda: False, patience)
        finally:
            self._process.kill()
        code = self._process.wait()
        print(f"{self._client} exited with code {code}: {read_outcome(self._path)}\n", end="", flush=True)
        return code == 0 and bool(keys["read"]) and not keys["changed"]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cache", type=Path, help="the folder that programs.py has filled")
    parser.add_argument("logs", type=Path, help="the folder for the logs")
    parser.add_argument("clients", nargs="+", metavar="CLIENT:TOPIC", help=f"the clients are {', '.join(CLIENTS)}")
    parser.add_argument("--seconds", type=int, default=10, help="how long to write")
    parser.add_argument("--patience", type=int, default=60, help="seconds to wait for answers, reads and the exit")
    parser.add_argument("--acks", choices=["0", "1", "all"], default="")
    parser.add_argument("--compression", default="")
    parser.add_argument("--java-setting", action="append", default=[], metavar="KEY=VALUE")
    options = parser.parse_args()
    if not os.environ.get("KAFKA_BOOTSTRAP_SERVERS"):
        parser.error("KAFKA_BOOTSTRAP_SERVERS is not set")
    pairs = [text.partition(":")[::2] for text in options.clients]
    for client, topic in pairs:
        if client not in CLIENTS or not topic:
            parser.error(f"write CLIENT:TOPIC, with one of {', '.join(CLIENTS)}")
        if options.compression not in ("", *codecs_of(client)):
            parser.error(f"{client} has no codec {options.compression}")
    options.logs.mkdir(parents=True, exist_ok=True)
    applications = [Application(client, topic, options) for client, topic in pairs]
    for application in applications:  # fault times count from the first write, so all clients begin together
        application.await_start()
    with ThreadPoolExecutor(len(applications)) as pool:
        return 0 if all(list(pool.map(Application.run, applications))) else 1


if __name__ == "__main__":
    sys.exit(main())
