"""Chooses the files for clang-tidy, which is too slow to check every new file in every run."""

from __future__ import annotations

# At about 13 s per file, two cores need a little over two minutes.
MOST_FILES = 20
# The rotation keeps these places, however many files changed recently.
ROTATING_FILES = 6


def choose(files: list[str], recent: list[str], turn: int) -> list[str]:
    """Returns the most recently changed files, then a share of the other files that depends on the turn."""
    chosen = [path for path in recent if path in files][: MOST_FILES - ROTATING_FILES]
    others = [path for path in files if path not in chosen]
    start = turn % len(others) if others else 0
    return (chosen + others[start:] + others[:start])[:MOST_FILES]
