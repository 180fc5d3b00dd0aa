"""The player keeps its bytecode in the cache."""

import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from assertions import has, same

ROOT = Path(__file__).resolve().parents[2]


@contextlib.contextmanager
def installation() -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(ROOT / "kafka/player", Path(folder, "player"), ignore=shutil.ignore_patterns("__pycache__"))
        yield Path(folder)


def helps(folder: Path, count: int = 1, cache: str = "cache") -> list[str]:
    """Starts so many players at once, as the program would."""
    variables = {"PYTHONPATH": str(folder / "player"), "XDG_CACHE_HOME": str(folder / cache)}
    env = {**os.environ, **variables, "PYTHONDONTWRITEBYTECODE": "1"}
    command = [sys.executable, "-m", "fencepost_player", "--help"]
    players = [subprocess.Popen(command, env=env, cwd="/", stdout=subprocess.PIPE, text=True) for _ in range(count)]
    texts = [player.communicate()[0] for player in players]
    same([player.returncode for player in players], [0] * count)
    return texts


def times_in(folder: Path) -> dict[Path, int]:
    return {path: path.stat().st_mtime_ns for path in folder.rglob("*") if path.is_file()}


def test_reuse() -> None:
    """Simultaneous players fill the cache and leave the installation alone, and the next player compiles nothing"""
    with installation() as folder:
        installed = times_in(folder / "player")
        helps(folder, 2)
        cached = times_in(folder / "cache/fencepost/bytecode")
        assert len(cached) > 100, len(cached)
        helps(folder)
        same((times_in(folder / "player"), times_in(folder / "cache")), (installed, cached))


@pytest.mark.long
def test_stale_entries() -> None:
    """A source that changes without a new size or time is compiled again, and so is that of a damaged entry"""
    with installation() as folder:
        helps(folder)
        source = folder / "player/fencepost_player/calls.py"
        before = source.stat()
        source.write_text(source.read_text().replace("Use `fencepost", "Try `fencepost"))
        os.utime(source, ns=(before.st_atime_ns, before.st_mtime_ns))
        (entry,) = folder.glob("cache/fencepost/bytecode/*/fencepost_player.script")
        size = entry.stat().st_size
        entry.write_bytes(entry.read_bytes()[: size // 2])
        has(helps(folder)[0], "Try `fencepost")
        assert entry.stat().st_size > size * 0.9


@pytest.mark.long
def test_no_cache() -> None:
    """The player starts although it cannot make or use the cache"""
    with installation() as folder:
        (folder / "file").touch()
        for cache in ("file", "a:b"):
            has(helps(folder, cache=cache)[0], "Use `fencepost")
