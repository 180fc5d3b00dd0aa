"""Asks the program a question as a user types it."""

import json
import shlex
from typing import Any


def ask(place: Any, line: str, code: int = 0) -> str:
    """Returns both outputs on one line, so that a test does not depend on where lines break."""
    ended = place.run(*shlex.split(line))
    assert ended.returncode == code, (line, ended.returncode, ended.out, ended.err)
    return " ".join((ended.out + ended.err).split())


def ask_json(place: Any, line: str) -> Any:
    ended = place.run(*shlex.split(line), "--format", "json")
    assert ended.out, (line, ended.err)
    return json.loads(ended.out)
