"""The faults that a search draws, without Java."""

import json
import random
from collections import Counter
from dataclasses import replace
from pathlib import Path
from unittest import mock

import saved_looks  # noqa: F401  (it extends the path)

from assertions import has, same
from fencepost_player.cluster.state import Partition, State
from fencepost_player.faults.holds import Hold, Holds
from fencepost_player.faults.table import KINDS
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.stored import Stored
from fencepost_player.machines.contract import Sighting
from fencepost_player.refusals import refusals_of
from fencepost_player.script import Place, read_script
from fencepost_player.search.drawn_faults import DRAWN, FaultDraw
from fencepost_player.search.drawn_operations import has_wide_workload
from fencepost_player.search.failovers import Failovers
from fencepost_player.search.rare_places import RarePlaces
from fencepost_player.search.saved_faults import fault_of
from fencepost_player.search.searched_play import searched_play
from kafka_search_test import PLACE, find

OFFSETS = "__consumer_offsets-0"
CLUSTERS = [
    {"mode": "zookeeper"},
    {"mode": "kraft", "controllers": ["b1", "b2", "b3"], "config": {"kraft.version": 1}},
    {"mode": "kraft", "controllers": 4, "voters": ["c1", "c2", "c3"], "config": {"kraft.version": 1}},
]


def script_of(cluster, faults=(), topics=(), directories=1):
    topics = {"t": {"partitions": 3}} | {each.name: {"partitions": each.assignment} for each in topics}
    clients = [{"producer": "p1", "topic": "t", "rate": "1/s"}, {"consumer": "r1", "topic": "t"}]
    scenario = {"cluster": {**cluster, "topics": topics}, "clients": clients, "faults": [*faults], "until": "10h"}
    scenario["on_kafka"] = {"log_directories": directories}
    result = find(["none"], PLACE.write("drawn.json", json.dumps(scenario)), "--runs", "1")
    assert result.scripts, result.err
    return read_script(Path(PLACE.path(PLACE.write("script.json", json.dumps(result.scripts[0])))))


def drawn(script, rounds):
    state, holds = State(script, holder="b2", registered={"b1", "b2"}), Holds()
    state.partitions = {"t-0": Partition("b2", ["b1", "b2"]), "t-1": Partition(None, ["b3"])}
    state.partitions["t-2"] = Partition("b1", ["b1"])
    state.log_end_offset = lambda *_: 30
    holds.add(Hold("pause", ["b3"], ["b3"]), has_end=True)
    holds.add(Hold("crash", ["c4"], ["c4"]), has_end=True)
    cluster, faults = (
        mock.Mock(script=script, state=state, application=None),
        mock.Mock(processes=mock.Mock(holds=holds)),
    )
    cluster.servers.is_stopping = cluster.servers.has_failed_disk = lambda _: False
    faults.links.impaired = lambda: {("b1", "p1")}
    draw, steps = FaultDraw(cluster, faults, Stored(script), script.search, random.Random(1)), []
    for _ in range(rounds):
        draw.begin_episode()
        steps += [step for kind in DRAWN for step in draw.draw(kind, [])]
        steps += [*draw.fail_over(), *draw.lose_answers(1500), *draw.restart_readers()]
        steps.append(replace(draw.at_place("b1", True, True), place=Place("leaves", "kafka.A.b", "b1")))
    timed = (replace(s, **{"waits_from_ms" if s.place else "at_ms": 80_001 * n}) for n, s in enumerate(steps))
    return [*timed], draw.new_topics


def test_saved_faults():
    """Every kind of fault is drawn, and the program turns each saved fault back into the same step"""

    def plain(step):
        return replace(step, text="", sources={*step.sources}, to={*step.to})

    kinds = set()
    for cluster, directories in zip(CLUSTERS, (2, 1, 3), strict=False):
        steps, topics = drawn(script_of(cluster, directories=directories), 10)
        again = script_of(cluster, map(fault_of, steps), topics, directories)
        same([*map(plain, again.steps)], [*map(plain, steps)])
        same(refusals_of(again, "3.9.1", can_mount_disks=True, is_virtual=True), [])
        kinds |= {step.do for step in steps}
    same(kinds, {*KINDS} - {"upgrade"})


def test_failovers():
    """A series takes the leader of one used partition away twice, and then restarts the readers"""
    script = script_of(CLUSTERS[0])
    script = replace(script, consumers=[replace(script.consumers[0], config={"group.id": "g"})])
    state = State(script)
    state.partitions = {"t-0": Partition("b1", []), "idle-0": Partition("b3", []), OFFSETS: Partition("b2", [])}
    cluster, faults = mock.Mock(script=script, state=state), mock.Mock(processes=mock.Mock(holds=Holds()))
    cluster.servers.is_stopping = cluster.servers.has_failed_disk = lambda _: False
    rng = random.Random(1)
    series = Failovers(cluster, FaultDraw(cluster, faults, Stored(script), script.search, rng), rng)
    openings = [each for each in (series.opening(5) for _ in range(200)) if each]
    victims = [opening[-1][1].who[0].node for opening in openings]
    same({*zip(victims[::3], victims[1::3], victims[2::3], strict=False)}, {("b1", "b1", "r1"), ("b2", "b2", "r1")})
    pairs = [each for each in openings if len(each) == 2]
    assert pairs
    for (cut_ms, cut), (failover_ms, failover) in pairs:
        assert cut.one_way
        assert cut.sources == failover.who
        assert cut_ms < failover_ms < cut_ms + cut.for_ms


def test_rare_places():
    """Rare places are awaited most, a server's start does not outweigh other threads, and each place can be saved"""
    methods = {"kafka.A.often": "handler-1", "kafka.A$.rare": "handler-2", "kafka.A.loop": "fetcher"}
    methods |= {f"kafka.Start.step{number}": "main" for number in range(300)}
    methods |= dict.fromkeys(["kafka.A.info", "kafka.A.$anonfun$b$1", "kafka.A$1.run", "kafka.A.<init>"], "other")
    machine, cluster, numbers = mock.Mock(), mock.Mock(script=script_of(CLUSTERS[0])), {}
    machine.take_sightings.return_value = [Sighting(job, *name.rsplit(".", 1), False) for name, job in methods.items()]
    machine.running_methods.return_value = {"kafka.A.loop"}
    cluster.probes.numbers_of = lambda place: [numbers.setdefault(place.words(), len(numbers))]
    places = RarePlaces(cluster, machine, 1)
    places.begin_episode()
    places.await_some(0, 1)
    machine.watch_place.assert_not_called()  # no call has been counted yet
    others = {each for each in numbers if "Start" not in each}
    same(
        others, {f"{k} kafka.A.{m}" for k in ("enters", "leaves") for m in ("often", "rare")} | {"enters kafka.A.loop"}
    )
    machine.probe_visits.return_value = Counter({numbers["enters kafka.A.often"]: 100})
    places.begin_episode()
    for _ in range(100):
        places.await_some(0, 1)
    counts = Counter(number for call in machine.watch_place.call_args_list for number in call.args[0].probes)
    rare, often = (counts[numbers[f"enters kafka.A.{name}"]] for name in ("rare", "often"))
    assert often * 50 < rare
    assert rare * 20 > counts.total()


def test_late_client():
    """A play that ends early is saved with an end after the start of each client, or the reader would refuse it"""
    script = script_of(CLUSTERS[0])
    script = replace(script, consumers=[replace(script.consumers[0], start_ms=128_000)])
    assert 128_000 < searched_play(script, script.search, 1).result()["until_ms"] < 135_000


def test_wide_workloads():
    """Only a play with transactions, a large group, cleaning or several directories draws the operator's deletions"""
    script = script_of(CLUSTERS[0])
    producer, member, topic = script.producers[0], replace(script.consumers[0], subscribes=True), script.topics[0]
    wide = [
        replace(script, producers=[replace(producer, config={"transactional.id": "tx"})]),
        replace(script, consumers=[member] * 3),
        replace(script, topics=[replace(topic, config={"cleanup.policy": "compact"})]),
        replace(script, topics=[replace(topic, config={"retention.ms": "5000"})]),
        replace(script, on_kafka={"log_directories": 2}),
    ]
    same([*map(has_wide_workload, [script, *wide])], [False, *[True] * len(wide)])


def test_withdrawn_breach():
    """A withdrawn breach gives way to the look's next one, and frees its partition"""
    findings = Findings(["a", "b"])
    for name, node, log in (("a", "b1", "t-0"), ("a", "b2", "t-1"), ("b", "b1", "t-0")):
        findings.breach(name, node, "", log)
    first, _, third = findings.of_look
    findings.withdraw(*first)
    same((findings.breaches["a"].node, findings.broken_logs), ("b2", {"t-0", "t-1"}))
    findings.withdraw(*third)
    same((findings.states, findings.broken_logs), ({"a": "broken", "b": "excused"}, {"t-1"}))


def test_refusals():
    """A search refuses a goal that no play checks, and a disk that never recovers"""
    script = script_of(CLUSTERS[0], ["hang_disk b1 at 1s"])
    reasons = refusals_of(replace(script, search=replace(script.search, goal="isr-complet")), "3.9.1", True, True)
    has(" ".join(reasons), 'did you mean "isr-complete"', '"hang_disk": a search needs a cluster that recovers')
