#!/usr/bin/env python3
"""Plants each defect of kafka_edits.py in Kafka's bytecode, and plays the suite until its first red scenario.

`planted_defects.py PROGRAM [DEFECT...]` exits with 1 unless the suite catches every defect.
"""

import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from kafka_edits import KRAFT_DEFECTS, ZOOKEEPER_DEFECTS, write_classes


def first_failure(program: Path, defect: str) -> str:
    """Returns the lines of the first scenario that does not pass, or an empty text."""
    version, mode = ("4.4", "kraft") if defect in KRAFT_DEFECTS else ("3.9", "zookeeper")
    with tempfile.TemporaryDirectory() as folder:
        write_classes(version, (KRAFT_DEFECTS | ZOOKEEPER_DEFECTS)[defect], f"{folder}/defect")
        command = [str(program), "test", "--protocol", "--on-kafka", "--quiet", "--classpath", "defect"]
        command += ["--kafka-version", version, "--mode", mode]
        with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True) as suite:
            assert suite.stdout is not None
            first = next((line for line in suite.stdout if line.startswith(("FAIL", "UNDECIDED"))), "")
            suite.send_signal(signal.SIGTERM)
            return first + suite.stdout.read().partition("  Kafka's logs")[0]


def main(program: str, *chosen: str) -> int:
    defects, missed = chosen or [*KRAFT_DEFECTS, *ZOOKEEPER_DEFECTS], 0
    for defect in defects:
        failure = first_failure(Path(program).absolute(), defect)
        missed += not failure
        print(f"== {defect}\n{failure or 'MISSED'}", flush=True)
    print(f"{len(defects) - missed} passed, {missed} failed")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
