"""Starts Debian's PostgreSQL and MariaDB in temporary folders, on free ports of the loopback address."""

import contextlib
import os
import pwd
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

_Command = Callable[[str], list[str | Path]]  # takes the server's folder


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


@contextlib.contextmanager
def _server(initialise: _Command, serve: _Command, ready: str) -> Iterator[None]:
    """Neither server runs as root."""
    user = pwd.getpwnam("nobody").pw_uid if os.geteuid() == 0 else None
    with tempfile.TemporaryDirectory() as folder, tempfile.NamedTemporaryFile("w+") as log:
        if user:
            os.chown(folder, user, -1)
        options: dict[str, Any] = {"user": user, "cwd": folder, "stdout": log, "stderr": log}
        assert subprocess.run(initialise(folder), check=False, **options).returncode == 0, Path(log.name).read_text()
        with subprocess.Popen(serve(folder), **options) as server:
            try:
                while ready not in Path(log.name).read_text():
                    assert server.poll() is None, Path(log.name).read_text()
                    time.sleep(0.1)
                yield
            finally:
                server.terminate()


@contextlib.contextmanager
def postgresql() -> Iterator[int]:
    """Gives the port. The user postgres needs no password."""
    port, tools = free_port(), max(Path("/usr/lib/postgresql").glob("*/bin"))
    with _server(
        lambda folder: [tools / "initdb", "-A", "trust", "-U", "postgres", "--no-sync", "--locale=C", f"{folder}/data"],
        lambda folder: [tools / "postgres", "-D", f"{folder}/data", "-k", folder, "-h", "127.0.0.1", "-p", str(port)],
        "ready to accept connections",
    ):
        yield port


@contextlib.contextmanager
def mariadb() -> Iterator[int]:
    """Gives the port. The database `test` exists, and no user needs a password."""
    port = free_port()
    with _server(
        lambda folder: ["mariadb-install-db", "--no-defaults", f"--datadir={folder}/data"],
        lambda folder: [
            *("/usr/sbin/mariadbd", "--no-defaults", f"--datadir={folder}/data", f"--socket={folder}/socket"),
            *("--bind-address=127.0.0.1", f"--port={port}", "--skip-grant-tables"),
        ],
        "ready for connections",
    ):
        yield port
