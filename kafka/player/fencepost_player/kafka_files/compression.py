"""Decompresses records with the libraries among Kafka's jars, in a small JVM that starts at the first use.

The JVM of a play cannot do this: real processes have none, and loading a codec there draws random numbers and creates
files, which would change the play.
"""

import contextlib
import os
import struct
import subprocess
import tempfile
from collections.abc import Sequence
from functools import lru_cache
from pathlib import Path

_SOURCE = Path(__file__).absolute().with_name("Decompressor.java")  # describes the requests and the answers
_HEAD = struct.Struct(">Bi")
_OPTIONS = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xlog:disable"]


class Codecs(contextlib.ExitStack):
    """The caller must close it."""

    def __init__(self, java: str, jars: Sequence[Path]) -> None:
        super().__init__()
        self._command = [java, *_OPTIONS, "-cp", os.pathsep.join(map(str, jars))]
        self._jvm: subprocess.Popen[bytes] | None = None
        self.decompress = lru_cache(maxsize=256)(self._ask)  # the replicas get the same batches at about the same time

    def _start(self) -> subprocess.Popen[bytes]:
        folder = self.enter_context(tempfile.TemporaryDirectory(prefix="fencepost-"))  # for the native libraries
        command, pipe = [*self._command, f"-Djava.io.tmpdir={folder}", str(_SOURCE)], subprocess.PIPE
        return self.enter_context(subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=subprocess.DEVNULL))

    def _ask(self, codec: int, data: bytes) -> bytes:
        """`codec` is the number in the batch's attributes. A failure is an OSError."""
        jvm = self._jvm = self._jvm or self._start()
        assert jvm.stdin is not None
        assert jvm.stdout is not None
        jvm.stdin.write(_HEAD.pack(codec, len(data)) + data)
        jvm.stdin.flush()
        if len(head := jvm.stdout.read(_HEAD.size)) < _HEAD.size:
            raise OSError(f"the JVM of the codecs ended with exit code {jvm.wait()}")
        is_success, length = _HEAD.unpack(head)
        answer = jvm.stdout.read(length)
        if not is_success:
            raise OSError(answer.decode(errors="replace"))
        return answer
