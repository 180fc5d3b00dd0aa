"""Builds what a virtual play runs: a copy of the JDK with the hooks, and the rewritten classes of a program.

The results derive from the user's JDK and Kafka, so they exist only in the user's cache.
"""

import contextlib
import os
import re
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from fencepost_player.errors import RehearsalError, UnavailableError
from fencepost_player.machines.tools import run
from fencepost_player.machines.virtual.asm import Asm, asm_for
from fencepost_player.machines.virtual.cache import cached, cached_parts, key_of, locked, replace_files
from fencepost_player.machines.virtual.jdk import Jdk
from fencepost_player.releases.java import QUICK_START

# Linking a string concatenation runs much of java.base, which a hook inside java.base cannot rely on.
_JAVAC = [*(f"-J{option}" for option in QUICK_START), "-proc:none", "-XDstringConcat=inline"]
_JVM = [
    *QUICK_START,
    "-XX:+UnlockExperimentalVMOptions",
    "-XX:hashCode=2",  # every identity hash is 1
    "-XX:ActiveProcessorCount=2",
    "-XX:MaxRAM=16g",  # allows a heap of 4 GB, which -Xmx in JAVA_TOOL_OPTIONS can change
    "-XX:+ExitOnOutOfMemoryError",
    "-Xrs",  # a signal ends the JVM without starting a thread
    # Standard output belongs to the driver.
    "-XX:+DisplayVMOutputToStderr",
    "-Xlog:disable",
    # The remaining options only save time. A play runs very many methods a few hundred times each, so the JIT should
    # compile early and inline little. What survives one collection belongs to a server, and should be copied once.
    "-XX:CompileThresholdScaling=0.5",
    "-XX:C1MaxInlineSize=12",
    "-XX:NewSize=32m",
    "-XX:MaxTenuringThreshold=0",
]
# A renewal costs as much as a play. It pays for the classes of another mode, but not for those of another fault.
_NEW_CLASSES_FOR_RENEWAL = 1000
# The other keys depend on the JDK's key. Entries of an older format lack their lists of files, and may still be in use.
_CACHE_FORMAT = "2"


@dataclass(frozen=True)
class Runtime:
    jdk: Jdk
    folder: Path


@dataclass(frozen=True)
class Program:
    """The rewritten class path with which a JVM starts."""

    runtime: Runtime
    folder: Path  # for its archive
    class_path: str

    def java(self, archive: str = "classes.jsa") -> list[str]:
        """The beginning of a command that runs the changed JDK with this program."""
        return [
            self.runtime.jdk.tool("java"),
            f"-XXaltjvm={self.runtime.folder / 'image/lib/server'}",
            *_JVM,
            f"-XX:SharedArchiveFile={self.folder / archive}",
            *("-cp", f"{self.runtime.folder / 'launcher.zip'}{os.pathsep}{self.class_path}"),
        ]


def _sources() -> Path:
    """A wheel has the folder inside the package. A clone and an installation have it beside player/."""
    package = Path(__file__).absolute().parents[2]
    for folder in (package / "jvm", package.parents[1] / "jvm"):
        if (folder / "runtime").is_dir():
            if os.pathsep in str(folder):
                raise UnavailableError(
                    f'{folder} has a "{os.pathsep}" in its path, which Java takes for a separator; '
                    "install Fencepost in another folder"
                )
            return folder
    raise UnavailableError("the Java sources of the virtual clock are missing; install Fencepost again")


def _run_builder(runtime: Runtime, name: str, *arguments: Path | str) -> None:
    java = [runtime.jdk.tool("java"), *QUICK_START, "-cp", str(runtime.folder / "launcher.zip")]
    run(*java, f"fencepost.rewrite.{name}", runtime.folder / "classes", *arguments)


def _build_runtime(runtime: Runtime, asm: Asm) -> None:
    javac, classes = [runtime.jdk.tool("javac"), *_JAVAC], runtime.folder / "classes"
    inner, outer = _sources() / "runtime", _sources() / "launcher"
    run(*javac, f"--patch-module=java.base={inner}", "-d", classes, *sorted(inner.rglob("*.java")))
    javac += [f"--patch-module=java.base={classes}"]
    javac += [f"--add-exports=java.base/fencepost.{each.name}=ALL-UNNAMED" for each in classes.glob("fencepost/*")]
    with tempfile.TemporaryDirectory(dir=runtime.folder) as work:
        launcher, sources = Path(work, "launcher"), asm.adapted(sorted(outer.rglob("*.java")), Path(work, "sources"))
        run(*javac, *asm.options(launcher), "-d", launcher, *sources.values())
        java = [runtime.jdk.tool("java"), *QUICK_START, *asm.options(launcher)]
        run(*java, "fencepost.rewrite.ImageBuilder", classes, launcher, work, runtime.folder)


def runtime_for(jdk: Jdk) -> Runtime:
    """Raises UnavailableError if the JDK's classes do not have the form that the hooks need."""
    asm = asm_for(jdk)

    def fill(folder: Path) -> None:
        try:
            _build_runtime(Runtime(jdk, folder), asm)
        except RehearsalError as error:
            raise UnavailableError(
                f"the virtual clock cannot be built for the JDK in {jdk.home}; set JAVA_HOME to an OpenJDK 17\n{error}"
            ) from error

    key = key_of([jdk.home / "lib/modules", _sources() / "runtime", _sources() / "launcher", *asm.jars], _CACHE_FORMAT)
    return Runtime(jdk, cached(f"jdk-{jdk.version}-{key}", f"JDK {jdk.version}", fill))


def compiled(runtime: Runtime, sources: Sequence[Path], class_path: Sequence[Path]) -> Path:
    """Returns a folder of classes. A RehearsalError quotes the compiler."""
    javac = [runtime.jdk.tool("javac"), "-J-XX:TieredStopAtLevel=1", "-proc:none", "-encoding", "UTF-8"]
    name = f"{sources[0].stem}-{key_of([runtime.folder / 'launcher.zip', *sources, *class_path])}"

    def fill(folders: Mapping[str, Path]) -> None:
        run(*javac, "-cp", _joined([*class_path, folders[name]]), "-d", folders[name], *sources)

    return cached_parts([name], "", fill)[0]


def overlays_of(runtime: Runtime, what: str, entries: Sequence[Path], libraries: Sequence[Path] = ()) -> list[Path]:
    """Rewrites each jar or folder whose overlay the cache lacks. The entries may use the classes of the `libraries`.

    Of other entries, an overlay depends only on superclasses, so it is kept while their jars keep their names."""
    others = " ".join(sorted(each.name for each in [*entries, *libraries] if not each.is_dir()))
    by_name = {f"{each.name[:80]}-{key_of([runtime.folder / 'launcher.zip', each], others)}": each for each in entries}

    def fill(folders: Mapping[str, Path]) -> None:
        pairs = [path for name, folder in folders.items() for path in (by_name[name], folder / "overlay.jar")]
        try:
            _run_builder(runtime, "OverlayBuilder", _joined([*entries, *libraries]), *pairs)
        except RehearsalError as error:
            cause = re.search(r"(?:Exception|Error): (.+)", str(error))
            raise RehearsalError(f"the classes cannot be prepared: {cause[1] if cause else error}") from error

    return [folder / "overlay.jar" for folder in cached_parts([*by_name], what, fill)]


def class_path_of(overlays: Sequence[Path], entries: Sequence[Path]) -> str:
    """The original jars provide the files that are not classes."""
    return _joined([*overlays, *(entry for entry in entries if not entry.is_dir())])


def _joined(class_path: Sequence[Path]) -> str:
    return os.pathsep.join(map(str, class_path))


def program_for(runtime: Runtime, name: str, class_path: str) -> Program:
    key = key_of([runtime.folder / "launcher.zip", *map(Path, class_path.split(os.pathsep))])
    return Program(runtime, cached(f"{name}-{key}", "", lambda _: None), class_path)


def _listed_classes(path: Path) -> list[str]:
    """The ids differ between lists, and the classes of other loaders, which have a source, depend on the ids."""
    lines = path.read_text(encoding="utf-8").split("\n")[:-1] if path.exists() else []
    return [line.partition(" id: ")[0] for line in lines if " source: " not in line]


def archive_classes(program: Program, loaded: Path) -> None:
    """Adds the classes that a play has loaded to the program's archive for class data sharing.

    The archive only saves time, so a failure is no error. A changed class is often played only once, so the first play
    of a program makes no archive."""
    listing, mark = program.folder / "classes.txt", program.folder / "played"
    with contextlib.suppress(OSError, RehearsalError), locked(program.folder):
        if not mark.exists():
            mark.touch()
            return
        known = _listed_classes(listing)
        classes = dict.fromkeys([*known, *_listed_classes(loaded)])
        if len(classes) - len(known) < _NEW_CLASSES_FOR_RENEWAL:
            return
        partial = program.folder / "partial.txt"
        partial.write_text("".join(f"{line}\n" for line in classes), encoding="utf-8")
        run(*program.java("partial.jsa"), "-Xshare:dump", f"-XX:SharedClassListFile={partial}")
        replace_files(program.folder, {"classes.jsa": program.folder / "partial.jsa", listing.name: partial})
