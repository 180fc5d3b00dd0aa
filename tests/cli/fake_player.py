#!/usr/bin/env python3
"""Stands in for `python3 -m fencepost_player` when FENCEPOST_PYTHON names this file. It starts no Kafka.

FAKE_PLAYER holds its orders as JSON; rehearsing.py lists them. Each call is appended to the file that "log" names.
"""

import json
import os
import signal
import sys
import time
from pathlib import Path
from typing import Any

ORDERS = json.loads(os.environ.get("FAKE_PLAYER", "{}"))


def note(event: dict[str, object]) -> None:
    if "log" in ORDERS:
        with open(ORDERS["log"], "a", encoding="utf-8") as log:
            log.write(json.dumps(event) + "\n")


def refusals_of(script: dict[str, Any]) -> list[str]:
    """Refuses each delay, unless the orders have a play for the script."""
    if script["name"] in ORDERS.get("plays", {}):
        return []
    return [f'"delay": {step["text"]}' for step in script["steps"] if step["do"] == "delay"]


def check(paths: list[str]) -> int:
    if "check_exit" in ORDERS:
        print("fake player: install Java", file=sys.stderr)
        return int(ORDERS["check_exit"])
    scripts = [json.loads(Path(path).read_text(encoding="utf-8")) for path in paths]
    print(json.dumps({"refused": [refusals_of(script) for script in scripts]}))
    return 0


def wait_for_interrupt() -> int:
    # Python would delay a handler until the end of a sleep if the signal arrived just before the sleep began.
    inherited = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
    assert signal.SIGINT not in inherited, "the real player would never receive SIGINT"
    note({"call": "waiting"})
    print("fake player: waiting", file=sys.stderr, flush=True)
    if signal.sigtimedwait([signal.SIGINT], 60) is None:
        return 1
    time.sleep(0.2)
    note({"call": "cleaned up"})
    return 130


def play(folder: Path) -> int:
    script = json.loads((folder / "script.json").read_text(encoding="utf-8"))
    order = ORDERS["plays"][script["name"]]
    print("fake player: progress")
    if order == "wait":
        return wait_for_interrupt()
    if isinstance(order, int):
        return order
    (folder / "logs").mkdir()
    if "application" in script:
        (folder / "result.json").write_text(json.dumps(order), encoding="utf-8")
        return 0
    (folder / "recording.json").write_text(json.dumps({"scenario": script["scenario"], **order}), encoding="utf-8")
    return 0


def main() -> int:
    assert sys.argv[1:3] == ["-m", "fencepost_player"], sys.argv
    call, *words = sys.argv[3:]
    if call == "release":
        print(Path(words[-1], "release").read_text(encoding="utf-8"))
        return 0
    note({"call": call, "words": words, "folder": os.getcwd(), "bytecode": not sys.dont_write_bytecode})
    paths = [word for word in words if word != "--virtual"]
    while paths[0] in ("--kafka-home", "--classpath", "--seed"):
        paths = paths[2:]
    return check(paths) if call == "check" else play(Path(paths[0]))


if __name__ == "__main__":
    sys.exit(main())
