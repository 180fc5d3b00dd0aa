"""Confines a rehearsal to its own namespaces, so that nothing of it can outlive the command.

The outer process starts the inner one as the first process of new PID, network and mount namespaces. When the inner
process ends for any reason, Linux kills every Kafka process and removes the links, the mounts and the loop devices.
The inner process ends as soon as the outer one is gone, and the outer one as soon as its parent is gone.
"""

import contextlib
import ctypes
import os
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Sequence
from pathlib import Path

from fencepost_player.machines.tools import run

INTERRUPTED = 130
_PR_SET_PDEATHSIG = 1
_PLAYER = "fencepost_player"
_SCRATCH = "scratch"
_ENDING_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def _interrupt_once(_number: int, _frame: object) -> None:
    for number in _ENDING_SIGNALS:
        signal.signal(number, signal.SIG_IGN)
    raise KeyboardInterrupt


def interrupt_at_end_of_parent() -> None:
    """The parent's death and each ending signal raise KeyboardInterrupt. No second signal disturbs the clean-up."""
    for number in _ENDING_SIGNALS:
        if number == signal.SIGTERM or signal.getsignal(number) != signal.SIG_IGN:  # nohup ignores SIGHUP
            signal.signal(number, _interrupt_once)
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGTERM)


def run_inside(isolating: Sequence[str], arguments: Sequence[str], folder: Path) -> int:
    """Runs this package with the arguments in new namespaces. Returns its exit code once the namespaces are gone."""
    interrupt_at_end_of_parent()
    (folder / _SCRATCH).mkdir(exist_ok=True)
    # The inner process must find this very package, whatever its working directory holds.
    packages = str(Path(__file__).absolute().parents[3])
    start = f"import runpy, sys; sys.path[0] = {packages!r}; runpy.run_module({_PLAYER!r}, run_name='__main__')"
    inner = subprocess.Popen([*isolating, sys.executable, "-B", "-c", start, *arguments], stdin=subprocess.PIPE)
    assert inner.stdin is not None
    try:
        return inner.wait()
    except KeyboardInterrupt:
        inner.stdin.close()
        inner.wait()
        return INTERRUPTED
    finally:
        with contextlib.suppress(OSError):
            (folder / _SCRATCH).rmdir()


def _end_with_outer_process() -> None:
    os.read(sys.stdin.fileno(), 1)
    os._exit(INTERRUPTED)


def settle_inside(folder: Path) -> None:
    """Changes to an empty working directory in memory. Only the inner process may call this function."""
    # In any other process, the commands of a rehearsal would change the machine's own network.
    assert os.getpid() == 1
    threading.Thread(target=_end_with_outer_process, daemon=True).start()
    socket.sethostname("localhost")  # Java looks its host name up
    # The disks are in memory, so a slow disk of this machine cannot delay an fsync.
    run("mount", "-t", "tmpfs", "fencepost", folder / _SCRATCH)
    os.chdir(folder / _SCRATCH)
