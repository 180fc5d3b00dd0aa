"""The end of a play whose user has chosen none, and what is still open then, on edited plays."""

import math
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from saved_looks import KRAFT, ack, conditions, judge_after, last, p1, read, saved, state, written

from assertions import same
from fencepost_player.facts import BecameLeader, Fact
from fencepost_player.inspection.findings_file import ending_of
from fencepost_player.inspection.story_end import FaultState, StoryEnd
from fencepost_player.invariants import looks
from fencepost_player.invariants.judge import Judge
from fencepost_player.script import Script

SCRIPT = replace(saved(KRAFT)[0], until_ms=60_000, aftermath_ms=360_000)
(PRODUCER,) = SCRIPT.producers
LAST = last(KRAFT, looks.LogChanged, log="t-0", node="b1").appended[-1]
FIRST_LOOK, LAST_FAULT = 36, 28  # the saved play has ended by the first of these seconds
BOUND_MS = (LAST_FAULT + 360) * 1000 - SCRIPT.settling_ms
Edits = Callable[[float], list[Fact]]


def writing(**config: str) -> Script:
    """The producer goes on after its saved records."""
    return replace(SCRIPT, producers=[replace(PRODUCER, open_count=10**6, config=PRODUCER.config | config)])


def played(
    edits: Edits = lambda _: [], script: Script = SCRIPT, faults: Callable[[float], FaultState] | None = None
) -> tuple[int, StoryEnd, Judge]:
    """Looks four times a second, which is the producer's rate, until the story has chosen its end."""
    judge = judge_after(KRAFT, script=script)
    story = StoryEnd(judge)
    for now in (quarter / 4 for quarter in range(4 * FIRST_LOOK, 4 * 1000)):
        judge.look(looks.Look(judge.history.zero + now, edits(now)))
        if (until_ms := story.choose(now, faults(now) if faults else FaultState(LAST_FAULT))) is not None:
            same(list(judge.findings.breaches), [])
            assert until_ms > now * 1000
            return until_ms, story, judge
    raise AssertionError("the story has no end")


def at(facts: dict[float, list[Fact]]) -> Edits:
    return lambda now: facts.get(now, [])


def served(value: int) -> list[Fact]:
    offset = LAST.offset + 1 + value - PRODUCER.count
    return [*written((offset, LAST.epoch, p1(value))), ack(value, offset), read(offset, value)]


def answering(answer: Callable[[int], list[Fact]], pause: tuple[float, float] = (0, 0)) -> Edits:
    """Answers each record that is due, except during the pause."""
    values = [PRODUCER.count]

    def edits(now: float) -> list[Fact]:
        facts: list[Fact] = []
        while PRODUCER.due(values[0]) <= now and not pause[0] <= now < pause[1]:
            facts += answer(values[0])
            values[0] += 1
        return facts

    return edits


def test_earliest_end() -> None:
    """A story that is over keeps the earliest end, even with a short ISR or a broker that stays down"""
    same(played(answering(served), writing())[0], 60_000)
    same(played(at({40: [conditions(down="b3"), state(isr=[1, 2])]}))[0], 60_000)


def test_faults() -> None:
    """The play waits for a planned end of a fault, and longer after a pause or a cut that lasts"""
    same(played(faults=lambda now: FaultState(math.inf if now < 500 else 500))[0], 530_000)
    same(played(faults=lambda now: FaultState(LAST_FAULT, is_busy=now < 70))[0], 75_000)
    servers = [replace(each, config=each.config | {"replica.lag.time.max.ms": "40000"}) for each in SCRIPT.servers]
    patient = replace(SCRIPT, servers=servers)
    same(played(script=patient)[0], 60_000)
    same(played(script=patient, faults=lambda _: FaultState(LAST_FAULT, has_paused_server=True))[0], 93_000)
    same(played(at({40: [conditions(links=[("b2", "b1")])]}), patient)[0], 93_000)


def test_leader() -> None:
    """The play goes on until the partition has a leader again"""
    new_leader = state(leader=2, isr=[2, 3])
    became: Any = replace(last(KRAFT, BecameLeader, partition="t-0"), node="b2", leader_epoch=new_leader.leader_epoch)
    until_ms, story, judge = played(at({40: [conditions(down="b1")], 100: [new_leader, became]}))
    same((until_ms, story.is_cut_off, ending_of(judge)["lacks_leader"]), (105_000, False, False))


def test_bound() -> None:
    """A partition that never gets a leader cuts the play off within six minutes of the last fault"""
    until_ms, story, judge = played(at({40: [conditions(down="b1")]}))
    assert BOUND_MS - 2000 <= until_ms <= BOUND_MS, until_ms
    ending = ending_of(judge, story)
    same((story.is_cut_off, ending["lacks_leader"], ending["impaired"]), (True, True, ["b1"]))


def test_waiting_producer() -> None:
    """A record without an answer prolongs the play, but not once its producer has failed for good"""
    same(played(answering(served, pause=(50, 200)), writing())[0], 205_000)
    judge = judge_after(KRAFT, looks.ClientFailed("p1", "KafkaException", "it is over"), script=writing())
    story = StoryEnd(judge)
    story.choose(50, FaultState(LAST_FAULT))
    same(story.writes_wait, False)


def test_refused_producer() -> None:
    """Records that fail at once are a wait too, which is still open when the play is cut off"""
    refused = answering(lambda value: [looks.GivenUp("p1", p1(value), "NotEnoughReplicasException")])
    _, story, _ = played(refused, writing())
    same((story.is_cut_off, story.writes_wait), (True, True))


def test_deposed_leader() -> None:
    """Acknowledgements of records that the leader lacks keep the loss open, also with acks=0"""
    for acks in ("1", "0"):
        _, story, judge = played(answering(lambda value: [ack(value)]), writing(acks=acks))
        same((story.is_cut_off, ending_of(judge, story)["is_losing"]), (True, True))


def test_records_on_their_way() -> None:
    """Records with acks=0 that arrive a second after their sending do not prolong the play"""

    def sent(value: int) -> list[Fact]:
        arrived = served(value - 4) if value - 4 >= PRODUCER.count else []
        return [ack(value), *(fact for fact in arrived if not isinstance(fact, looks.Acknowledged))]

    same(played(answering(sent), writing(acks="0"))[0], 60_000)


def test_waiting_consumer() -> None:
    """A consumer that gets nothing prolongs the play, unless it is down; one that is always a record behind does not"""
    unread = answering(lambda value: served(value)[:-1])
    until_ms, story, _ = played(unread, writing())
    same((story.is_cut_off, story.reads_wait, story.writes_wait), (True, True, False))
    unread = answering(lambda value: [*served(value)[:-1], conditions(down="r1")])
    same(played(unread, writing())[0], 60_000)
    behind = answering(lambda value: served(value)[:-1] + served(value - 1)[-1:] * (value > PRODUCER.count))
    same((until_ms > 60_000, played(behind, writing())[0]), (True, 60_000))


def test_script_of_recording() -> None:
    """The recording has the end and the counts that were played"""
    ended = writing().ending_at(90_000, {"p1": 361})
    same((ended.end, ended.has_open_end, ended.producers[0].highest_count), (93, False, 361))
    same((ended.scenario["until"], ended.scenario["clients"][0]["count"]), ("90000ms", 361))
