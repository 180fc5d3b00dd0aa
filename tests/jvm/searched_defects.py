#!/usr/bin/env python3
"""Plants each defect of kafka_edits.py in Kafka's bytecode, and searches with seed 1 until the first finding.

`searched_defects.py PROGRAM FOLDER [DEFECT...]` keeps the classes and the findings in FOLDER. It prints each finding
with its CPU time, which includes preparing the classes, and skips the shrinking.
"""

import os
import sys
from pathlib import Path

from kafka_edits import KRAFT_DEFECTS, ZOOKEEPER_DEFECTS, write_classes
from unshrunk_search import search_unshrunk

PLAYS = 9


def cpu_seconds() -> float:
    return os.times().children_user + os.times().children_system


def is_found(program: str, folder: Path, defect: str) -> bool:
    version, mode = ("4.4", "kraft") if defect in KRAFT_DEFECTS else ("3.9", "zookeeper")
    classes = write_classes(version, (KRAFT_DEFECTS | ZOOKEEPER_DEFECTS)[defect], str(folder / defect / "classes"))
    command = [program, "find", "--on-kafka", "--kafka-version", version, "--mode", mode, "--classpath", classes]
    command += ["--runs", str(PLAYS), "--jobs", "1", "--out", str(folder / defect)]
    before = cpu_seconds()
    has_found, lines = search_unshrunk(command)
    result = f"{'found' if has_found else 'MISSED'} in {cpu_seconds() - before:.0f} CPU s"
    print(f"== {defect}: {result}\n{''.join(lines[1:])}", end="", flush=True)
    return has_found


def main(program: str, folder: str, *chosen: str) -> None:
    defects = chosen or [*KRAFT_DEFECTS, *ZOOKEEPER_DEFECTS]
    print(f"{sum(is_found(program, Path(folder), defect) for defect in defects)} of {len(defects)} found")


if __name__ == "__main__":
    main(*sys.argv[1:])
