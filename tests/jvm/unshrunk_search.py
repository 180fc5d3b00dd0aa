"""Runs `find --on-kafka` without the shrinking, so that a finding stays as it was played."""

import subprocess
from collections.abc import Mapping, Sequence


def search_unshrunk(command: Sequence[str], environment: Mapping[str, str] | None = None) -> tuple[bool, list[str]]:
    """Returns whether the search has a finding to shrink, and its messages until then."""
    lines: list[str] = []
    with subprocess.Popen(
        command, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True
    ) as search:
        assert search.stderr is not None
        for line in search.stderr:
            if line.startswith("shrinking"):
                search.terminate()
                return True, lines
            lines.append(line)
    return False, lines
