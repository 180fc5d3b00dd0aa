"""Runs the user's own application, which `rehearse --client` names, on a host of the cluster's network."""

import contextlib
import os
import signal
import subprocess
import time
from pathlib import Path
from typing import Any

from fencepost_player.cluster.cluster import APPLICATION_HOST, Cluster
from fencepost_player.cluster.settings import bootstrap_servers, data_folder
from fencepost_player.machines.real.machine import POLL_INTERVAL
from fencepost_player.machines.real.network import Network
from fencepost_player.player import Player
from fencepost_player.progress import Progress
from fencepost_player.recordings.recording import overload_of
from fencepost_player.script import OFFSETS_TOPIC, Application

_WRITE_PATIENCE = 30  # seconds; an application that only reads must get its faults too
_STOP_PATIENCE = 5  # seconds from SIGTERM until the namespaces end


def _start(application: Application, cluster: Cluster) -> subprocess.Popen[bytes]:
    assert isinstance(cluster.network, Network)
    bootstrap = bootstrap_servers(cluster.script, cluster.network.addresses)
    shell = ["sh", "-c", application.command.replace("{bootstrap}", bootstrap)]
    return subprocess.Popen(
        [*cluster.network.inside(APPLICATION_HOST), f"--wd={application.folder}", *shell],
        env={**os.environ, "KAFKA_BOOTSTRAP_SERVERS": bootstrap},
        stdin=subprocess.DEVNULL,
        start_new_session=True,
    )


def _await_first_write(process: subprocess.Popen[bytes], cluster: Cluster) -> str:
    """Returns the name of the event that is time 0. The scenario's own producers wait for that time."""
    segments = [
        segment
        for server in cluster.script.servers
        for segment in data_folder(server.name).glob("*/*.log")
        if not segment.parent.name.startswith((OFFSETS_TOPIC, "__cluster_metadata"))
    ]
    deadline = time.time() + _WRITE_PATIENCE
    while time.time() < deadline:
        has_exited = process.poll() is not None
        if any(segment.stat().st_size > 0 for segment in segments):
            return "first_write"
        if has_exited:
            return "exit"
        time.sleep(POLL_INTERVAL)
        cluster.observer.poll()
    return "timeout"


def _stop(process: subprocess.Popen[bytes]) -> None:
    """The shell may end before its children, so this function waits for the whole process group."""
    deadline = time.time() + _STOP_PATIENCE
    with contextlib.suppress(ProcessLookupError, ChildProcessError):
        os.killpg(process.pid, signal.SIGTERM)
        while time.time() < deadline:
            os.waitpid(-process.pid, os.WNOHANG)  # orphans become children of this process
            time.sleep(POLL_INTERVAL)


def play_application(application: Application, cluster: Cluster, progress: Progress, logs: Path) -> dict[str, Any]:
    """Returns the members of result.json, which is `rehearse_client` in docs/reference/results.schema.json."""
    progress.say("running the command; the faults wait for its first write")
    process = _start(application, cluster)
    zero = _await_first_write(process, cluster)
    player = Player(cluster, progress)
    end = player.play_steps(lambda: process.poll() is not None)
    code = process.poll()
    _stop(process)
    play = player.finish(end)
    missed = [step.text for step in cluster.script.steps if step.at_ms is not None and step.at_ms / 1000 > end]
    return {
        "command_exit": code if code is None or code >= 0 else 128 - code,
        "zero": zero,
        "end_us": round(end * 1e6),
        "reasons": [
            *(f'the play ended before "{text}"' for text in missed),
            *play.deviations,
            *overload_of(cluster.script, play, logs),
        ],
        "story": [{"t_us": round(t * 1e6), "text": text.strip()} for t, text in progress.events],
    }
