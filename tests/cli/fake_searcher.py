#!/usr/bin/env python3
"""Stands in for the player of `find --on-kafka`. Each play draws three episodes, and ends as FAKE_ENDINGS says.

That variable has a JSON list, in which the play's seed chooses. A breach needs the crash of b2 and a changed Kafka."""

import json
import os
import sys
from pathlib import Path
from typing import Any

FAULTS = [
    {"at": "1s", "pause": "b1", "for": "1s", "note": {"episode": 1}},
    {"at": "30s", "create_topic": "new", "note": {"episode": 2}},
    {"at": "60s", "pause": "b1", "for": "1s", "note": {"episode": 3}},
    {"at": "61s", "crash": "b2", "for": "1s"},
]
BREACH = {"invariant": "isr-complete", "what": "b2 lacks it", "episode": 3, "broken": ["isr-complete"]}


def result_of(script: dict[str, Any], ending: str) -> dict[str, Any]:
    draws = script["search"]["draws_for_ms"] > 0
    crashes = [step["at_ms"] for step in script["steps"] if step["do"] == "crash"]
    end_ms = 62_000 if draws else max(crashes, default=0) + 1000
    result: dict[str, Any] = {"episodes": 3, "switches": 10, "end_ms": end_ms, "until_ms": end_ms + 2000}
    result["invariants"] = {"isr-complete": "held", "clients-survive": "unobserved"}
    if draws:
        result |= {"faults": FAULTS, "topics": {"new": {"partitions": [[1]]}}}
    if draws and ending in ("known", "cut_off"):
        result[ending] = {"known": "skipped-epoch", "cut_off": "it spins"}[ending]
    elif ending in ("breach", "once") if draws else crashes and "--classpath" in sys.argv and ending != "once":
        result["breach"] = BREACH
    return result


def is_refused(script: dict[str, Any]) -> bool:
    return [step["do"] for step in script["steps"]] == os.environ.get("FAKE_REFUSAL", "-").split()


def main() -> int:
    if sys.argv[3] == "check":
        checked = [json.loads(Path(each).read_text()) for each in sys.argv if each.endswith(".json")]
        print(json.dumps({"refused": [["no"] if is_refused(each) else [] for each in checked]}))
        return 0
    folder, endings = Path(sys.argv[-1]), json.loads(os.environ["FAKE_ENDINGS"])
    script = json.loads((folder / "script.json").read_text())
    scripts = Path(os.environ["FAKE_SCRIPTS"])
    if len(list(scripts.iterdir())) == int(os.environ.get("FAKE_INTERRUPTION", -1)):
        return 130
    (scripts / str(os.getpid())).write_text(json.dumps(script))
    ending = endings[script["scenario"]["seed"] % len(endings)]
    (folder / "searched.json").write_text(json.dumps(result_of(script, ending)))
    return 0


if __name__ == "__main__":
    sys.exit(main())
