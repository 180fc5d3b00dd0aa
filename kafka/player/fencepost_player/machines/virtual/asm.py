"""Provides ASM, the library with which the launcher rewrites classes."""

import os
import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from fencepost_player.machines.virtual.jdk import WITH_ASM, Jdk
from fencepost_player.releases.distribution import asm_jars

_PACKAGE = re.compile(r"(?<![\w.])org\.objectweb\.asm\b")
_PACKAGE_IN_JDK = "jdk.internal.org.objectweb.asm"


@dataclass(frozen=True)
class Asm:
    jars: tuple[Path, ...]  # none stands for the JDK's own copy

    def options(self, class_path: Path) -> list[str]:
        """The options with which java and javac find ASM and the classes of `class_path`."""
        parts = () if self.jars else ("", ".commons", ".tree")
        exports = [f"--add-exports=java.base/{_PACKAGE_IN_JDK}{part}=ALL-UNNAMED" for part in parts]
        return [*exports, "--class-path", os.pathsep.join(map(str, [class_path, *self.jars]))]

    def adapted(self, sources: Sequence[Path], folder: Path) -> dict[Path, Path]:
        """Returns the file to compile for each source. For the JDK's copy, changed files are written below `folder`."""
        files = {source: source for source in sources}
        for number, source in enumerate([] if self.jars else sources):
            text, changes = _PACKAGE.subn(_PACKAGE_IN_JDK, source.read_text(encoding="utf-8"))
            if changes:
                files[source] = folder / str(number) / source.name
                files[source].parent.mkdir(parents=True)
                files[source].write_text(text, encoding="utf-8")
        return files


def asm_for(jdk: Jdk) -> Asm:
    """A JDK's own copy reads every class that this JDK can load, and spares the user Maven and the network.

    Raises UnavailableError if Maven must fetch ASM and cannot."""
    return Asm(() if jdk.feature in WITH_ASM else tuple(asm_jars()))
