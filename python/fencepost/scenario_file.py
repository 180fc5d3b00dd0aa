"""Tells scenarios from the other JSON files of a repository, without the program and without a complete parse: a
scenario with a mistake is one as well."""

import re
from pathlib import Path

BYTES_MAX = 2 << 20  # the program reads 1 MiB of text, which is twice as long in UTF-16

# "cluster" and one of these. Other programs have files with a cluster too.
COMPANIONS = {"clients", "faults", "until", "expect", "exposes", "story", "lesson"}

TOKEN = re.compile(
    r'(?P<string>"(?:\\.|[^"\\\n])*")(?P<is_key>\s*:)?|(?P<comment>//[^\n]*|/\*.*?\*/)|(?P<bracket>[][{}])', re.S
)


def is_scenario(path: Path) -> bool:
    """Whether the file at `path` is a scenario by its name and content. One that cannot be read is none."""
    name = path.name.lower()
    if not name.endswith(".json") or name.endswith(".schema.json"):
        return False
    try:
        if not path.is_file() or path.stat().st_size > BYTES_MAX:
            return False
        text = _decoded(path.read_bytes())
    except OSError:
        return False
    # Most files are told by this alone, which takes no time.
    has_words = '"cluster"' in text and any(f'"{word}"' in text for word in COMPANIONS)
    return has_words and holds_scenario(text)


def holds_scenario(text: str) -> bool:
    """Whether its outermost object has a cluster, which is an object, and another member of scenarios.

    A session, which `serve` leaves in the working directory, is no scenario."""
    depth = 0
    key = ""  # the one whose value comes next
    found = set()
    for token in TOKEN.finditer(text.replace("\r", "\n")):
        if token["comment"]:
            continue
        opening = token["bracket"] in ("{", "[")
        if key == "cluster" and token["bracket"] == "{":
            found.add(key)
        key = token["string"][1:-1] if depth == 1 and token["is_key"] else ""
        if key in COMPANIONS:
            found.add(key)
        if key == "session":
            return False
        if token["bracket"]:
            depth += 1 if opening else -1
    return "cluster" in found and len(found) > 1


def _decoded(data: bytes) -> str:
    """As editors save texts. What is damaged is replaced: the program will tell of it."""
    is_utf16 = data.startswith((b"\xff\xfe", b"\xfe\xff"))
    return data.decode("utf-16" if is_utf16 else "utf-8-sig", errors="replace")
