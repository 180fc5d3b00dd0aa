"""An installation whose stored scenarios are only the gate's elections, so that a defect reaches the searches."""

import shlex
import shutil
from pathlib import Path

from place import LIBRARY, Place, source


def small_installation() -> Place:
    place = Place()
    place.program = shutil.copy(place.program, place.path("fencepost"))
    for folder in ("library", "history", "findings"):
        for file in Path(LIBRARY).glob("election-of-*.json"):
            place.write(f"scenarios/{folder}/{file.name}", file.read_text())
    recording = "tests/recordings/z02-controller-pause.json"
    place.write(recording, source(recording))
    return place


def flawed_build(place: Place, defect: str) -> Path:
    """Returns the path of a baseline that has the defect."""
    script = f'#!/bin/sh\n[ "$1" = test ] && set -- "$@" --defect {defect}\nexec {shlex.quote(place.program)} "$@"\n'
    path = Path(place.path(place.write("flawed build", script)))
    path.chmod(0o755)
    return path
