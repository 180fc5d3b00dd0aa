"""Calls `fencepost rehearse` with fake_player.py in the place of the real player, so that no test needs Java."""

import json
import os
from pathlib import Path
from typing import Any

from place import ROOT, Place, source

FAKE_PLAYER = str(Path(ROOT, "tests", "cli", "fake_player.py"))
# For simulated_play(): these faults lose the last three records, unless the cut comes as late as in these rows.
LOSSY_FAULTS = [{"at": "2.3s", "cut": [["b1"], ["b2"]]}, {"at": "4s", "crash": "b1"}]
LATE_CUT = [{"t": 3.1, "what": "cut", "from": ["b1"], "to": ["b2"]}, {"t": 4, "what": "crash", "who": ["b1"]}]


def stored(folder: str, name: str) -> Any:
    """A recording of tests/recordings or tests/rehearsals."""
    return json.loads(source("tests", folder, name + ".json"))


def library(name: str) -> Any:
    return json.loads(source("scenarios", "library", name + ".json"))


def skipped_epoch() -> Any:
    """What Kafka 4.4.0 did with the scenario skipped-epoch-wide. The fake player adds the script's "scenario"."""
    recording = stored("rehearsals", "skipped-epoch-wide-4.4")
    del recording["scenario"]
    return recording


def _fault_of(row: dict[str, Any]) -> dict[str, Any]:
    at = {"at": f"{row['t']}s"}
    if row["what"] == "cut":
        return {**at, "cut": [row["from"], row["to"]]}
    return {**at, row["what"]: row.get("who", "all")}


def as_rehearsal(older: dict[str, Any]) -> tuple[dict[str, Any], dict[str, Any]]:
    """Returns a scenario and a rehearsal's recording of it, made from a recording of the older recorder."""
    copied = ["mode", "version", "brokers", "zookeeper_tick_ms"]
    cluster = {key: older[key] for key in copied if key in older}
    cluster["config"] = older["broker_config"]
    cluster["topics"] = {t["name"]: {"partitions": t["assignment"], "config": t["config"]} for t in older["topics"]}
    ids = {f"b{number}": number for number in range(1, older["brokers"] + 1)}
    if older["mode"] == "kraft":
        cluster["controllers"] = len(older["controllers"])
        ids |= {f"c{number - 100}": number for number in older["controllers"]}
    clients = [
        {
            "producer": each["name"],
            **{key: each[key] for key in ("topic", "acks", "rate", "count")},
            "start": f"{older['environment']['first_ack'][each['name']]}s",
            "config": {"retries": 0, **each.get("props", {})},
        }
        for each in older["producers"]
    ]
    scenario = {
        "cluster": cluster,
        "clients": clients,
        "faults": [_fault_of(row) for row in older["faults"]],
        "until": f"{older['end']}s",
    }
    kept = ("name", "version", "mode", "faults", "end", "environment", "metadata_facts", "node_facts", "clients")
    return scenario, {**{key: older[key] for key in (*kept, "final_logs")}, "node_ids": ids}


def simulated_play(place: Place, faults: list[Any], rows: list[Any]) -> tuple[dict[str, Any], dict[str, Any]]:
    """Returns a scenario with `faults`, and the recording of a Kafka that got `rows` and behaved like the model.

    b1 leads t-0, and b2 follows. p1 writes ten records with acks=1, from 1 s to 2.8 s.
    """
    recording = {**stored("rehearsals", "gap-no-controller"), "faults": rows, "end": 23, "settling": 3}
    recording["scenario"]["clients"][0].update(acks=1, config={})
    boot = recording["environment"]
    boot["starts"] = [row for row in boot["starts"] if row["started"] is None]
    observed = ("metadata_facts", "node_facts", "clients", "final_logs")
    place.write("unobserved.json", json.dumps({key: recording[key] for key in recording if key not in observed}))
    (run,) = json.loads(place.run("conform", "unobserved.json", "--format", "json").out)["recordings"]
    recording.update({key: run[key] for key in observed})
    return {**recording.pop("scenario"), "faults": faults, "until": "20s"}, recording


def environment(place: Place, **orders: object) -> dict[str, str]:
    """Orders for the fake player: `check_exit`, and `plays`, which maps the name of a script to what its play gives.

    That is a recording, an exit code, or "wait" for a play that lasts until it is interrupted.
    """
    log = place.path("calls.jsonl")
    orders["log"] = log
    Path(log).write_text("", encoding="utf-8")
    return {"FENCEPOST_PYTHON": FAKE_PLAYER, "FAKE_PLAYER": json.dumps(orders)}


def rehearse(place: Place, *arguments: str, **orders: object) -> Any:
    """The result also has `calls`, which the player got, and `json` if the output is JSON."""
    result: Any = place.run("rehearse", *arguments, env=environment(place, **orders))
    result.calls = calls_in(place)
    result.json = json.loads(result.out) if result.out.startswith("{") else None
    return result


def rehearse_client(place: Place, *arguments: str, **members: object) -> Any:
    """Calls `rehearse --client`. The members change the result that the fake player leaves."""
    story = [{"t_us": 5_000_000, "text": "crash b1"}]
    result = {"kafka_version": "3.9.1", "command_exit": 0, "zero": "first_write", "end_us": 9_000_000}
    plays = {"scenario": {**result, "reasons": [], "story": story, **members}}
    return rehearse(place, "--client", './service "{bootstrap}"', *arguments, plays=plays)


def calls_in(place: Place) -> list[Any]:
    return [json.loads(line) for line in place.read("calls.jsonl").splitlines()]


def is_accepting() -> bool:
    return os.environ.get("ACCEPT") == "1"
