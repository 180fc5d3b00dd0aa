"""Keeps the bytecode of this package in Fencepost's cache, because the installation may be read-only.

Python's own `pycache_prefix` would move the standard library's bytecode too, trusts a file's time and size, and fails
on a damaged file. An entry here is used only if it is whole and was made from the very same source.
"""

import contextlib
import importlib.util
import marshal
import os
import sys
from functools import partial
from importlib.machinery import FileFinder, SourceFileLoader
from pathlib import Path
from types import CodeType

from fencepost_player.errors import UnavailableError
from fencepost_player.releases.cache import cache_folder

_HASH_BYTES = 8


class _CachingLoader(SourceFileLoader):
    def __init__(self, folder: Path, name: str, path: str) -> None:
        super().__init__(name, path)
        self._entry = folder / name

    def get_code(self, _name: str) -> CodeType:
        source = self.get_data(self.path)
        with contextlib.suppress(OSError):
            entry = self._entry.read_bytes()
            if entry[:_HASH_BYTES] == importlib.util.source_hash(source + entry[_HASH_BYTES:]):
                cached: CodeType = marshal.loads(entry[_HASH_BYTES:])
                return cached
        code = compile(source, self.path, "exec", dont_inherit=True)
        data = marshal.dumps(code)
        with contextlib.suppress(OSError):  # the cache only saves time
            self._save(importlib.util.source_hash(source + data) + data)
        return code

    def _save(self, entry: bytes) -> None:
        """Plays that run at the same time write the same bytes, and a reader ignores an entry that is not complete."""
        self._entry.parent.mkdir(parents=True, exist_ok=True)
        self._entry.write_bytes(entry)


def use_cache() -> None:
    """Applies to the modules of this package that are imported later."""
    package = os.path.dirname(__file__)
    # Bytecode has the path of its source, and lacks the assertions if Python optimises.
    place = importlib.util.source_hash(os.fsencode(f"{package} {sys.flags.optimize}")).hex()
    try:
        folder = cache_folder() / "bytecode" / f"{sys.implementation.cache_tag}-{place}"
    except UnavailableError, RuntimeError:  # the call that needs the cache explains that
        return

    def finder_for(path: str) -> FileFinder:
        if path != package and not path.startswith(package + os.sep):
            raise ImportError
        return FileFinder(path, (partial(_CachingLoader, folder), [".py"]))  # type: ignore[arg-type]

    sys.path_hooks.insert(0, finder_for)
    sys.path_importer_cache.clear()
