"""Starts Debian's PostgreSQL and MariaDB in temporary folders, on free ports of the loopback address."""

import contextlib
import os
import pwd
import socket
import subprocess
import tempfile
import time
from pathlib import Path


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


@contextlib.contextmanager
def _server(initialise, serve, ready):
    """`initialise` and `serve` take the folder. Neither server runs as root."""
    user = pwd.getpwnam("nobody").pw_uid if os.geteuid() == 0 else None
    with tempfile.TemporaryDirectory() as folder, tempfile.NamedTemporaryFile("w+") as log:
        if user:
            os.chown(folder, user, -1)
        options = {"user": user, "cwd": folder, "stdout": log, "stderr": log}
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
def postgresql():
    """Gives the port. The user postgres needs no password."""
    port, tools = free_port(), max(Path("/usr/lib/postgresql").glob("*/bin"))
    with _server(
        lambda folder: [tools / "initdb", "-A", "trust", "-U", "postgres", "--no-sync", "--locale=C", f"{folder}/data"],
        lambda folder: [tools / "postgres", "-D", f"{folder}/data", "-k", folder, "-h", "127.0.0.1", "-p", str(port)],
        "ready to accept connections",
    ):
        yield port


@contextlib.contextmanager
def mariadb():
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
