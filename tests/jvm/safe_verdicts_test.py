"""The default verdict on Kafka's code is the safe one."""

import json
import shlex
import tempfile
from pathlib import Path
from typing import Any

from on_kafka import PLACE, printed, recorded, results

from assertions import has, same

SMALL = ["--kafka-version", "3.9", "--rate", "2/s", "--partitions", "1", "--controllers", "1", "--jobs", "1"]
NO_LOSS = ["--expect", "records_lost == 0"]


def scenario(faults: list[str], replicas: list[int], **members: Any) -> str:
    """One producer writes to one partition. The file has no end."""
    topics = {"t": {"partitions": [replicas], "config": {"min.insync.replicas": min(len(replicas), 2)}}}
    cluster = {"mode": "kraft", "version": "3.9", "controllers": 1, "brokers": len(replicas), "topics": topics}
    clients = [{"producer": "p1", "acks": "all", "rate": "2/s", **members.pop("producer", {})}]
    return str(
        PLACE.write("story.json", json.dumps({"cluster": cluster, "clients": clients, "faults": faults, **members}))
    )


def run_of(*arguments: str) -> tuple[int, str, Any]:
    """Returns the exit code, the output and the recording."""
    with tempfile.TemporaryDirectory() as folder:
        code, output = printed("run", "--out", folder, *arguments)
        (path,) = Path(folder).glob("*/recording.json")
        return code, output, json.loads(path.read_text())


def test_same_play() -> None:
    """A story that is over at the earliest end is the play of that "until", also with transactions"""
    config = {"transactional.id": "p1"}
    for producer in ({}, {"config": config, "transactions": {"records": 4}}):
        file = scenario(["crash b2 at 10s for 5s"], [1, 2, 3], producer=producer)
        same(recorded(file)["virtual"], recorded(file, "--until", "60s")["virtual"])


def test_late_loss() -> None:
    """A loss that comes five minutes after the faults fails, and the producer writes until the play ends"""
    faults = ["cut b1 from b2,b3 at 10s for 80s", "wipe b1 at 70s for 20s"]
    code, output, recording = run_of(scenario(faults, [1, 2, 3]))
    same(code, 11)
    has(output, "LOST", "to allow that, expect 'records_lost <= 20'", "Kafka 3.9.1")
    assert 370 < recording["end"] < 400, recording["end"]
    assert recording["clients"]["p1"]["partitions"]["0"]["last_ack"] > recording["end"] - 10


def test_no_leader() -> None:
    """A limit on losses is undecided without a leader: at a chosen end, and six minutes after the last fault"""
    file = scenario(["crash b1 at 5s"], [1], producer={"count": 5})
    for end, (least, most) in ((["--until", "20s"], (20, 30)), ([], (355, 365))):
        code, output, recording = run_of(file, *NO_LOSS, *end)
        same((code, least <= recording["end"] <= most), (12, True))
        has(output, "had no leader at the end", 'give "crash b1" an end')


def test_moved_schedule() -> None:
    """A limit that holds only at the written times fails, and the printed command repeats the worst play"""
    question = [*SMALL, "--fault", "cut b2 from b1 at 10s for 50s", "--expect", "writes_stopped <= 36s"]
    same(results(*question, "--seed", "1")[0]["exit"], 0)
    (result,) = results(*question)
    again = shlex.split(result["repeat"])[2:]
    has(again, "--moment")
    (repeated,) = results(*(word for word in again if word != "--on-kafka"))
    same((result["exit"], repeated["exit"]), (11, 11))
    assert repeated["expectations"][0]["found"] in result["expectations"][0]["found"]
