"""Judges the saved looks of a real play again, with edits just before its end.

Each archive in inspected/ has five files from the folder of a play of that scenario, as record_inspected.py
writes them. At the end of the two plays in which the leader fails over, b1 leads t-0, and the ISR is complete."""

import json
import tarfile
import tempfile
from copy import deepcopy
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

from fencepost_player.application.cluster_defaults import with_topic_defaults
from fencepost_player.facts import Fact, PartitionState
from fencepost_player.invariants import looks
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.judge import Judge
from fencepost_player.kafka_files.stored_records import Numbered, Record
from fencepost_player.script import Script, read_script

ROOT = Path(__file__).resolve().parents[2]
KRAFT, ZOOKEEPER, GROUP = "leader-fails-over", "zk-leader-fails-over", "group-outlives-coordinator"
HARMED = ("settings-permit-harms", "election-permits-harms")
INSPECTED = Path(__file__).with_name("inspected")
PLAYS = sorted(path.name.removesuffix(".tar.xz") for path in INSPECTED.glob("*.tar.xz"))
_JUDGES: dict[tuple[str, str], Judge] = {}


@cache
def saved(name: str) -> tuple[Script, list[looks.Look]]:
    with tarfile.open(INSPECTED / f"{name}.tar.xz") as files, tempfile.NamedTemporaryFile() as copy:
        script, lines = files.extractfile("script.json"), files.extractfile("logs/looks.jsonl")
        assert script
        assert lines
        Path(copy.name).write_bytes(script.read())
        return with_topic_defaults(read_script(Path(copy.name))), [looks.read_look(line.decode()) for line in lines]


def saved_json(name: str, file: str) -> Any:
    with tarfile.open(INSPECTED / f"{name}.tar.xz") as files:
        member = files.extractfile(f"{file}.json")
        assert member
        return json.load(member)


def last[Kind: Fact](name: str, kind: type[Kind], **members: Any) -> Kind:
    facts = (each for look in saved(name)[1] for each in look.facts)
    return [each for each in facts if isinstance(each, kind) and members.items() <= vars(each).items()][-1]


def _replayed(name: str, script: Script, without: Fact | None) -> Judge:
    judge = Judge(script)
    for look in saved(name)[1][:-1]:
        judge.look(looks.Look(look.t, [each for each in look.facts if each is not without]))
    return judge


def judge_after(
    name: str, *edits: Fact | list[Fact] | int, without: Fact | None = None, script: Script | None = None
) -> Judge:
    """Each edit is a look, or a number of seconds that pass. The play has not ended yet."""
    script = script or saved(name)[0]
    # A copy takes a quarter of the time of a replay. Tests patch the checks of the other plays, so those are replayed.
    if without is None and name in (KRAFT, ZOOKEEPER, GROUP):
        if (key := (name, repr(script))) not in _JUDGES:
            _JUDGES[key] = _replayed(name, deepcopy(script), None)
        judge = deepcopy(_JUDGES[key])
    else:
        judge = _replayed(name, script, without)
    now = saved(name)[1][-1].t
    for edit in edits:
        now += edit if isinstance(edit, int) else 0
        judge.look(looks.Look(now, [] if isinstance(edit, int) else edit if isinstance(edit, list) else [edit]))
    return judge


def judged(name: str, *edits: Fact | list[Fact] | int, **options: Any) -> Findings:
    """The time of every duty is up."""
    judge = judge_after(name, *edits, **options)
    judge.look(looks.Look(judge.findings.now, [looks.End(list(judge.findings.states))]))
    return judge.findings


def broken(name: str, *edits: Fact | list[Fact] | int, **options: Any) -> set[str]:
    return set(judged(name, *edits, **options).breaches)


def log(node: str, name: str = "t-0", removed: Any = (), appended: Any = ()) -> looks.LogChanged:
    """Each appended row begins with the offset, the epoch and the content."""
    return looks.LogChanged(node, name, 0, list(removed), [Record(*row) for row in appended])


def written(record: Any, *nodes: str) -> list[Fact]:
    return [log(node, appended=[record]) for node in nodes or ("b1", "b2", "b3")]


def p1(value: int) -> Numbered:
    return Numbered("p1", value)


def ack(value: int, offset: int = -1) -> looks.Acknowledged:
    return looks.Acknowledged("p1", "t-0", p1(value), offset)


def read(offset: int, value: int) -> looks.Read:
    return looks.Read("r1", "t-0", offset, p1(value))


def state(name: str = KRAFT, epochs: int = 1, **changes: Any) -> PartitionState:
    """A change of the leader raises the last saved leader epoch by `epochs`."""
    before = last(name, PartitionState, partition="t-0")
    return replace(before, **{"leader_epoch": before.leader_epoch + epochs * ("leader" in changes), **changes})


def conditions(name: str = KRAFT, down: str = "", **changes: Any) -> looks.Conditions:
    before = last(name, looks.Conditions)
    return replace(before, awake=[each for each in before.awake if each not in down.split()], **changes)
