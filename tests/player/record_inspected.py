#!/usr/bin/env python3
"""Plays the stored plays again, and rewrites inspected/: `record_inspected.py PROGRAM [NAME...]`. This needs Java.

Run it after a change of the looks, the history or the findings. A play is a scenario in inspected/, or else one of
Kafka's suite.
"""

import io
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

FOLDER = Path(__file__).resolve().with_name("inspected")
FILES = ("script.json", "findings.json", "recording.json", "history.txt", "logs/looks.jsonl")


def pack(play: Path, name: str) -> None:
    """The archive has no times and no owners, so an equal play gives equal bytes."""
    with tarfile.open(FOLDER / f"{name}.tar.xz", "w:xz") as archive:
        for file in FILES:
            member, data = tarfile.TarInfo(file), (play / file).read_bytes()
            member.size = len(data)
            archive.addfile(member, io.BytesIO(data))


def record(program: str, name: str) -> None:
    own = FOLDER / f"{name}.json"
    with tempfile.TemporaryDirectory() as folder:
        scenario = str(own) if own.exists() else name
        subprocess.run([program, "run", "--on-kafka", "--jobs", "1", "--out", folder, scenario], check=True)
        (play,) = Path(folder).iterdir()
        pack(play, name)


if __name__ == "__main__":
    for each in sys.argv[2:] or sorted({path.name.partition(".")[0] for path in FOLDER.iterdir()}):
        record(sys.argv[1], each)
