"""A program asks for faults and states during its play."""

import json
import shlex
import socket
import tempfile
import threading
import time
from pathlib import Path

from on_kafka import printed

from assertions import has, same

SOURCE = Path(__file__).resolve().parent / "applications" / "Asking.java"
CLUSTER = ["--kafka-version", "4.4", "--controllers", "1", "--until", "10m"]


def asked(*lines, options=()):
    """Returns the exit code, the output, the recording, and the milliseconds and the answer of each line."""
    client = shlex.join(["java", "-cp", "{kafka}", str(SOURCE), *lines])
    with tempfile.TemporaryDirectory() as folder:
        code, output = printed("run", *CLUSTER, *options, "--out", folder, "--client", client)
        (play,) = Path(folder).iterdir()
        rows = [row.split("\t") for row in (play / "logs/application.log").read_text().splitlines()]
        answers = [(int(row[2]), row[3].strip()) for row in rows if row[0] == "ASKED"]
        return code, output, json.loads((play / "recording.json").read_text()), answers


def test_failover():
    """A program crashes the leader of its own topic, waits through the failover, and ends the scenario"""
    code, output, recording, answers = asked(
        "send",
        "show leader(orders-0)",
        "crash leader(orders-0) for 20s",
        "wait leader(orders-0) = none within 2s",
        "send",
        "show leader(orders-0)",
        "wait isr(orders-0) = b1 b2 b3",
        "elect orders-0",
        "wait 1500ms",
        "show leader(orders-0)",
        "crash leader(typo-0)",
        "crash application",
        "show hw(orders-0, b1)",
        "send",
        "end",
    )
    _, (_, first), (_, crash), timeout, (stall, _), (_, second), (_, isr), _, pause, (_, third), *refusals = answers
    same((code, crash, pause, third), (0, "done", (1500, "done"), first))
    same(timeout, (2000, f"timeout leader(orders-0) = none did not come true in time; the value is {first[5:]}"))
    assert second != first
    assert 5_000 < stall < 15_000
    same(sorted(isr.split()), ["b1", "b2", "b3", "done"])
    for (_, refusal), words in zip(
        refusals, ("has changed nothing", "would end the process", "high_watermark"), strict=False
    ):
        has(refusal, "refused ", words)
    has(output, f"FAULT crash {first[5:]}", "ACT elect a leader of orders-0")
    assert 20 < recording["end"] < 60


def test_drawn_faults():
    """The seed decides the drawn faults, which strike while the program writes"""
    lines = ["send", "draw faults 30s", *["send"] * 30, "end"]
    plays = [asked(*lines, options=("--seed", seed)) for seed in ("1", "1", "2")]
    same([code for code, *_ in plays], [0, 0, 0])
    first, again, other = (recording["faults"] + recording["application"] for _, _, recording, _ in plays)
    assert first
    assert other
    assert first == again != other
    same(plays[0][2]["virtual"]["fingerprint"], plays[1][2]["virtual"]["fingerprint"])


def test_no_time_for_drawn_faults():
    """A play is undecided if it ends before its first drawn fault"""
    code, output, _, _ = asked("draw faults", "end")
    same(code, 12)
    has(output, "ended before a drawn fault could strike")


def test_unmet_fault():
    """A play is undecided if no client follows its fault, unless it has no client and watches the cluster"""
    for lines, wanted in (
        (["crash b1 for 2s", "wait 3s", "end"], 12),
        (["draw faults", "wait 3s"], 12),
        (["crash b1 for 2s", "wait running(b1) = true", "end"], 0),
        (["send", "crash c1 for 2s", "show running(c1)", "end"], 12),
    ):
        code, output, _, _ = asked(*lines)
        same((code, "no client tried to reach" in output), (wanted, wanted == 12))


def test_outside_port():
    """A program reaches a listed port in no time, and a slow answer says that the play may not repeat"""
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]

        def answer():
            for seconds in (0.1, 2.5):
                with server.accept()[0] as caller:
                    time.sleep(seconds)
                    caller.sendall(b"real")

        threading.Thread(target=answer, daemon=True).start()
        code, output, _, (quick, slow, _) = asked(*[f"read {port}"] * 2, "end", options=("--outside-port", str(port)))
    same((code, quick, slow[1], slow[0] > 0), (0, (0, "real"), "real", True))
    has(output, "this play may not repeat")


def test_expectations_after_end():
    """An early end leaves only the later expectations undecided"""
    early = ("--expect", "leader(t-0) == b1 at 1s", "--expect", "never truncates")
    same(asked("end", options=early)[0], 0)
    code, output, _, _ = asked("end", options=("--expect", "leader(t-0) == b1 at 5m"))
    same(code, 12)
    has(output, "your program ended the scenario before that time")


def test_failure_after_end():
    """The program's failure counts after it has ended the scenario"""
    code, output, _, _ = asked("end", "wait 5s", "fail")
    same(code, 11)
    has(output, "the test fails")
