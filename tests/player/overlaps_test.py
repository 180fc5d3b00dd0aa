"""The player treats overlapping faults as the simulator does."""

import dataclasses
import json
import random
from pathlib import Path
from unittest import mock

from parts_test import SCRIPT

import drawn
from assertions import has, same
from fencepost_player import player
from fencepost_player.application.processes import Application
from fencepost_player.facts import Timed, TopicCreated
from fencepost_player.refusals import refusals_of
from fencepost_player.script import FactPattern, Step, Target
from place import Place

PLACE = Place()
CHANGES = {
    **dict.fromkeys(["crash", "wipe", "power_loss"], (("up", "paused"), "down")),
    "start": (("down",), "up"),
    "pause": (("up",), "paused"),
    "resume": (("paused",), "up"),
}


class Machine:
    """Stands in for the clock, and for the servers of a cluster with one node."""

    def __init__(self):
        self.now, self.state, self.disks = 0.0, "up", {}
        for what in [*CHANGES, "stop"]:
            setattr(self, what, lambda names, what=what: self.change(what, names))
        self.is_stopping = self.repair_disk = lambda _: False
        self.is_running = lambda _: self.state != "down"
        self.time = lambda: self.now

    def await_change(self, _longest, _is_urgent):
        self.now += 0.25

    def change(self, what, names):
        before, after = CHANGES[what]
        if not names or self.state not in before:
            return []
        self.state = after
        return list(names)


def script_of(faults, node="b1"):
    steps = [Step(do, do, at * 1000, for_ms=lasts and lasts * 1000, who=[Target(node)]) for do, at, lasts in faults]
    return dataclasses.replace(SCRIPT, steps=steps, until_ms=40_000)


def play(script, facts=(), on_poll=None):
    cluster = mock.Mock(script=script, servers=Machine(), application=Application(script, Path(), {}))
    cluster.observer.facts, cluster.observer.on_poll = facts, on_poll
    cluster.observer.exits = cluster.clients.inject.return_value = []
    cluster.clients.have_failed.return_value = False
    cluster.state.resolve.return_value = ["b1"]
    cluster.machine.clock = cluster.servers
    return player.Player(cluster, mock.Mock()).run()


def test_against_simulator():
    """The player changes a process at the same times as the simulator"""
    for seed in drawn.seeds(8):
        draw, faults = random.Random(seed), []
        times = draw.sample(range(1, 38), 8)
        for i in range(0, 8, 2):
            kind, (start, end) = draw.choice([*CHANGES, "pause", "pause"]), sorted(times[i : i + 2])
            faults.append((kind, start, None if kind in ("start", "resume") or draw.random() < 0.2 else end - start))
        rows = [{"at": f"{at}s", do: "b1"} | ({"for": f"{lasts}s"} if lasts else {}) for do, at, lasts in faults]
        result = drawn.run(PLACE, {"cluster": {"mode": "kraft", "brokers": 1}, "faults": rows, "until": "40s"})
        simulated = [
            (row["t_us"] / 1e6, ("resume" if row["kind"] == "pause" else "start") if row["undo"] else row["kind"])
            for row in result["faults"]
        ]
        played, changes = [(row["t"], row["what"]) for row in play(script_of(faults)).faults], []
        for events in (played, simulated):
            machine = Machine()
            changes.append([(round(t), what) for t, what in events if machine.change(what, ["b1"])])
        assert changes[0] == changes[1], (json.dumps(rows), changes)


def test_triggered_too_late():
    """A "when" fault that becomes due after the end is not played, which is a deviation"""
    fact = Timed(Machine().now + 1, TopicCreated("t"))
    for after_ms, rows, deviations in [(5_000, 1, []), (50_000, 0, ['"crash b1" became due only after "until"'])]:
        step = Step("crash", "crash b1", when=FactPattern("topic_created", {}), after_ms=after_ms)
        played = play(dataclasses.replace(script_of([]), steps=[step]), [fact])
        same((len(played.faults), played.deviations), (rows, deviations))


def test_end_after_until():
    """An inspection, which counts the time after "until", still ends a fault in that time, but begins none"""
    script = dataclasses.replace(script_of([("pause", 30, 12), ("crash", 43, None)]), settling_ms=5_000)
    same([row["what"] for row in play(script).faults], ["pause"])
    same([row["what"] for row in play(script, on_poll=print).faults], ["pause", "resume"])


def test_refusals():
    """A producer's restart is refused, and so is a repair of the power or the disk while the node stays down"""

    def refusals(faults, node="b1"):
        return " ".join(refusals_of(script_of(faults, node), "3.9.1", True))

    has(refusals([("crash", 1, 5)], "p1"), "can crash, stop, pause and start only consumers")
    for kind in ("power_loss", "fail_disk"):
        has(refusals([(kind, 1, 5), ("crash", 2, 10)]), "while another fault keeps b1 down")
        same(refusals([(kind, 1, 20), ("crash", 2, 10)]), "")
        same(refusals([("crash", 1, None), ("start", 2, None), (kind, 3, 5)]), "")
    same(refusals([("power_loss", 1, 5), ("power_loss", 2, 10)]), "")
    has(play(script_of([("power_loss", 1, 5), ("crash", 2, 10)])).deviations[0], "b1 stayed without power")
