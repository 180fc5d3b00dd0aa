"""Finds a JDK whose classes the virtual runtime can rewrite."""

import contextlib
import glob
import os
import re
import shutil
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from fencepost_player.errors import RehearsalError, UnavailableError
from fencepost_player.machines.tools import run
from fencepost_player.releases.distribution import can_get_asm

SUPPORTED = (17, 21, 25)
WITH_ASM = (17, 21)  # these have their own copy of the bytecode library
_USUAL_HOMES = [
    "/usr/lib*/jvm/*",
    "/usr/java/*",
    "/opt/java/*",
    "/Library/Java/JavaVirtualMachines/*/Contents/Home",
    "/opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home",
    "~/.sdkman/candidates/java/*",
    "~/.jdks/*",
]


@dataclass(frozen=True)
class Jdk:
    home: Path
    version: str  # "17.0.15"
    passed_over: tuple[str, ...] = ()  # the unsupported installations that were found first

    @property
    def feature(self) -> int:
        """The first number of the version."""
        return int(re.split(r"\D", self.version)[0])

    def tool(self, name: str) -> str:
        return str(self.home / "bin" / name)


def _home_on_path() -> Iterator[Path]:
    java = shutil.which("java")
    if java is None:
        return
    home = Path(java).resolve().parent.parent
    if (home / "release").is_file():
        yield home
        return
    with contextlib.suppress(RehearsalError, OSError):  # it may be a script that chooses among several JDKs
        yield from map(Path, re.findall(r"java\.home = (.+)", run(java, "-XshowSettings:properties", "-version")))


def installed_homes() -> Iterator[Path]:
    """The user's own choices come first."""
    if os.environ.get("JAVA_HOME"):
        yield Path(os.environ["JAVA_HOME"])
    yield from _home_on_path()
    for pattern in _USUAL_HOMES:
        yield from map(Path, sorted(glob.glob(os.path.expanduser(pattern))))


def _release_of(home: Path) -> dict[str, str]:
    try:
        return dict(re.findall(r'^(\w+)="(.*)"', (home / "release").read_text(errors="replace"), re.MULTILINE))
    except OSError:
        return {}


def _flaw_of(home: Path, release: dict[str, str]) -> str | None:
    version = release["JAVA_VERSION"]
    feature = re.split(r"\D", version)[0]
    if feature not in map(str, SUPPORTED):
        return f"Java {version}"
    if not (home / "bin" / "javac").is_file():
        return f"Java {version} without a compiler"
    if release.get("JVM_VARIANT", "").lower() == "openj9":
        return f"Java {version} with OpenJ9 instead of HotSpot"
    if int(feature) not in WITH_ASM and not can_get_asm():
        return f"Java {version} without mvn (to fetch the library ASM)"
    return None


def find_jdk(homes: Iterable[Path]) -> Jdk:
    """Returns the first supported JDK. Raises UnavailableError, which says how to get one."""
    unsupported: dict[Path, str] = {}
    for home in map(Path.resolve, homes):
        release = _release_of(home)
        if "JAVA_VERSION" not in release:
            continue
        flaw = _flaw_of(home, release)
        if flaw is None:
            return Jdk(home, release["JAVA_VERSION"], tuple(unsupported.values()))
        unsupported[home] = f"{flaw} in {home}"
    found = "only " + " and ".join(unsupported.values()) if unsupported else "no Java"
    raise UnavailableError(
        f"--virtual needs JDK {', '.join(map(str, SUPPORTED[:-1]))} or {SUPPORTED[-1]}, and this machine has {found}; "
        "on Debian 12 or Ubuntu, run: sudo apt-get install openjdk-17-jdk-headless; "
        "or unpack JDK 17 from adoptium.net, and set JAVA_HOME"
    )
