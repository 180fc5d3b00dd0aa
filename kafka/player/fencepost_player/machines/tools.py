"""What a rehearsal needs from this machine: a few programs, and the permission to create namespaces."""

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from fencepost_player.errors import RehearsalError, ToolError, UnavailableError

OLDEST_JAVA = 17  # Kafka 4 needs it

# The end of the first process of a PID namespace ends all others. The network and the mounts end with the last process.
_NAMESPACES = ["--net", "--mount", "--uts", "--pid", "--fork", "--kill-child", "--mount-proc"]
_AS_ROOT_OF_NAMESPACE = ["--user", "--map-root-user"]
_PROBE = "ip link add name near type veth peer name far && ip rule add from 10.0.0.1 blackhole"
_JDK = "default-jdk-headless"
_USE_VIRTUAL = "with --virtual, a rehearsal needs only a JDK, Python and Kafka's jars"
_PACKAGES = {
    "java": _JDK,
    "javac": _JDK,
    "ip": "iproute2",
    "unshare": "util-linux",
    "nsenter": "util-linux",
    "mount": "mount",
    "mvn": "maven",
    "mkfs.ext4": "e2fsprogs",
}


def extend_path() -> None:
    """Prefers the Java of JAVA_HOME, as Kafka's own scripts do. Debian keeps some tools out of a user's PATH."""
    java = [str(Path(os.environ["JAVA_HOME"], "bin"))] if os.environ.get("JAVA_HOME") else []
    os.environ["PATH"] = os.pathsep.join([*java, os.environ.get("PATH", os.defpath), "/usr/sbin", "/sbin"])


def tool_environment() -> dict[str, str]:
    """Java takes the encoding of file names, and the language of the system's errors, from the locale."""
    return {**os.environ, "LC_ALL": "en_US.UTF-8" if sys.platform == "darwin" else "C.UTF-8"}


def run(*command: str | Path, stdin: str = "") -> str:
    """Runs a program to its end and returns its output. A failure is an error that quotes the output."""
    done = subprocess.run(
        command,
        input=stdin,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        env=tool_environment(),
        check=False,
    )
    if done.returncode != 0:
        raise ToolError(Path(command[0]).name, done.stdout)
    return done.stdout


def require_tools(further: Sequence[str]) -> None:
    """Raises one error that names every missing program. `further` names programs that only some scripts need."""
    if sys.platform != "linux":
        raise UnavailableError("a rehearsal needs Linux, because each node runs in a network namespace")
    needed = ["java", "javac", "ip", "unshare", "nsenter", "mount", *further]
    missing = [tool for tool in needed if shutil.which(tool) is None]
    if missing:
        packages = " ".join(dict.fromkeys(_PACKAGES[tool] for tool in missing))
        raise UnavailableError(
            f"this machine lacks {', '.join(missing)}; on Debian or Ubuntu, run: sudo apt-get install {packages}\n"
            + _USE_VIRTUAL
        )
    found = re.search(r'version "(?:1\.)?(\d+)', run("java", "-version"))
    if found and int(found[1]) < OLDEST_JAVA:
        raise UnavailableError(
            f"a rehearsal needs Java {OLDEST_JAVA} or later, and `java` is version {found[1]}; "
            f"install openjdk-{OLDEST_JAVA}-jdk-headless, or set JAVA_HOME"
        )


def isolating_command() -> list[str]:
    """The command that runs another command in new namespaces, with the right to configure them."""
    reason = ""
    for options in [*([[]] if os.geteuid() == 0 else []), _AS_ROOT_OF_NAMESPACE]:
        command = ["unshare", *options, *_NAMESPACES]
        try:
            run(*command, "sh", "-c", _PROBE)
        except RehearsalError as error:
            reason = str(error)
        else:
            return command
    raise UnavailableError(
        f"this machine does not let you create network namespaces ({reason}); "
        "run the command as root, allow unprivileged user namespaces, or use a container with --privileged\n"
        + _USE_VIRTUAL
    )


def can_mount_disks(isolating: Sequence[str]) -> bool:
    """The root of a user namespace may not mount ext4."""
    return "--user" not in isolating and Path("/dev/loop-control").exists()
