"""Decides the language of a file, and whether the file needs types."""

from __future__ import annotations

import re
from fnmatch import fnmatchcase
from pathlib import Path

# Stored data and built files.
NOT_LINTED = re.compile(r"^(tests/released|reports/page/dist|playground/dist)/|(^|/)recordings/")
EXTENSIONS = {
    "c++": (".cpp", ".h"),
    "css": (".css",),
    "java": (".java",),
    "javascript": (".js", ".jsx", ".mjs", ".cjs", ".ts", ".tsx", ".mts", ".cts"),
    "python": (".py", ".pyi"),
    "shell": (".sh", ".bash"),
}
SHEBANGS = {"python": rb"#!.*\bpython[\d.]*\s", "shell": rb"#!.*[/ ](ba|da|k)?sh\s"}
# Test code and the configuration of JavaScript tools. pyproject.toml repeats the Python patterns for ruff.
UNTYPED = ("*_test.*", "test_*.py", "conftest.py", "*.test.*", "*.spec.*", "*.config.*")


def language(root: Path, path: str) -> str | None:
    """Returns a key of EXTENSIONS, or None for a file that is not linted."""
    if NOT_LINTED.search(path) or (root / path).is_symlink():
        return None
    for name, extensions in EXTENSIONS.items():
        if path.endswith(extensions):
            return name
    with (root / path).open("rb") as file:
        first_line = file.readline(200)
    return next((name for name, shebang in SHEBANGS.items() if re.match(shebang, first_line)), None)


def needs_types(path: str) -> bool:
    if path.startswith("tests/cli/answers/"):  # one test in several files
        return False
    return not any(fnmatchcase(Path(path).name, pattern) for pattern in UNTYPED)
