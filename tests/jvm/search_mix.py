#!/usr/bin/env python3
"""Counts the drawn one-line defects that the plays of a default search find. CI does not run it.

Without a NUMBER, it prints the drawn defects. With numbers, it first plays the search without a defect, which shows
the lines that each play runs. Each defect then gets the plays that run its line, until one breaks an invariant.

FOLDER keeps the plays of each round. A round with another name can use another PROGRAM. search_mix.md has the results.
"""

import argparse
import json
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from drawn_defects import (
    NO_DEFECT,
    STORAGE,
    SUBJECTS,
    VERSION,
    Subjects,
    children_cpu_ms,
    drawn,
    parser_of_rounds,
    prepared_sites,
)
from unshrunk_search import search_unshrunk

COORDINATOR = "kafka.coordinator.transaction"
SEARCHED_SUBJECTS: Subjects = {
    "producer state": SUBJECTS["producer state"],
    "group offsets": SUBJECTS["group offsets"],
    "transactions": {
        **{
            f"{COORDINATOR}.Transaction{name}": ".*" for name in ("Coordinator", "StateManager", "MarkerChannelManager")
        },
        f"{STORAGE}.log.TransactionIndex": ".*",
    },
    "compaction": {f"{STORAGE}.log.{name}": ".*" for name in ("Cleaner", "CleanedTransactionMetadata")},
}
SEED, LINES_PER_SUBJECT, PLAYS = 2, 16, 10


@dataclass(frozen=True)
class Round:
    program: Path
    folder: Path
    classes: Path
    site_count: int
    seed: int

    def play(self, defect: int, number: int) -> dict[str, Any]:
        """`number` counts the plays of the search from 1."""
        place = self.folder / ("none" if defect == NO_DEFECT else str(defect)) / str(number)
        if not (place / "play.json").exists():
            place.mkdir(parents=True, exist_ok=True)
            (place / "play.json").write_text(json.dumps(self._run(defect, number, place)))
        result: dict[str, Any] = json.loads((place / "play.json").read_text())
        return result

    def _run(self, defect: int, number: int, place: Path) -> dict[str, Any]:
        (reached := place / "reached").write_bytes(bytes(self.site_count))
        command = [str(self.program), "find", "--on-kafka", "--kafka-version", VERSION]
        command += ["--classpath", str(self.classes)]
        command += ["--seed", str(self.seed), "--runs", str(PLAYS), "--shard", f"{number}/{PLAYS}", "--out", str(place)]
        environment = {**os.environ, "DRAWN_DEFECT": str(defect), "DRAWN_DEFECT_REACHED": str(reached)}
        before = children_cpu_ms()
        has_found, lines = search_unshrunk(command, environment)
        return {
            "found": has_found,
            "messages": lines[1:],
            "cpu_ms": children_cpu_ms() - before,
            "reached": [site for site, byte in enumerate(reached.read_bytes()) if byte],
        }


def parsed_arguments() -> argparse.Namespace:
    parser = parser_of_rounds(__doc__)
    parser.add_argument("defects", metavar="NUMBER", type=int, nargs="*")
    parser.add_argument("--seed", type=int, default=1, help="of the search (1)")
    parser.add_argument("--plays", type=int, default=PLAYS, metavar="N", help=f"the most for a defect ({PLAYS})")
    return parser.parse_args()


def main() -> None:
    arguments = parsed_arguments()
    folder: Path = arguments.folder
    folder.mkdir(parents=True, exist_ok=True)
    sites = prepared_sites(folder, SEARCHED_SUBJECTS)
    if not arguments.defects:
        print(*drawn(sites, SEED, LINES_PER_SUBJECT), sep="\n")
        return
    current = Round(arguments.program, folder / arguments.round, folder / "classes", len(sites), arguments.seed)
    sound = {number: current.play(NO_DEFECT, number) for number in range(1, PLAYS + 1)}
    for defect in arguments.defects:
        # A play that fails without a defect proves nothing.
        fitting = [number for number, play in sound.items() if defect in play["reached"] and not play["found"]]
        first = next((number for number in fitting[: arguments.plays] if current.play(defect, number)["found"]), None)
        print(f"{sites[defect]}: {f'found by play {first}' if first else 'missed'}; reached by {fitting}", flush=True)


if __name__ == "__main__":
    main()
