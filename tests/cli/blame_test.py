"""Checks the blamed faults by running without them."""

import functools
import itertools
import json

import pytest

import drawn
from assertions import has
from place import Place
from traced import SECOND

PLACE = Place()
SEEDS = drawn.seeds(2)
HARMLESS = [{"slow_disk": "b2", "by": "20us"}, {"delay": [["b1"]], "by": "20us"}, {"clock_rate": "b3", "rate": "101%"}]
FAMILIES = {"writes_slow": "writes_stopped", "reads_slow": "reads_stopped", "lag_growing": "reads_stopped"}


@functools.cache
def scenario_of(seed):
    scenario = drawn.with_faults(PLACE, drawn.default_cluster(seed))
    scenario["faults"].append({"at": "2000ms", "for": "110000ms"} | HARMLESS[seed % 3])
    return scenario


def faults_of(seed):
    """A fault is known by its time here, because no two drawn faults have the same one."""
    return frozenset(drawn.period_of(fault)[0] for fault in scenario_of(seed)["faults"])


@functools.cache
def episodes_without(seed, removed):
    scenario = scenario_of(seed)
    kept = [fault for fault in scenario["faults"] if drawn.period_of(fault)[0] not in removed]
    result = drawn.run(PLACE, scenario | {"faults": kept})
    return [
        one | {"faults": {result["faults"][i]["t_us"] for i in one["faults"]}} for one in result["impact"]["episodes"]
    ]


def episodes_of(seed):
    return episodes_without(seed, frozenset())


def share_left(seed, removed, episode):
    """Returns the share of the episode's size that a run without these faults has at about the same time."""
    start, end = episode["from_us"], episode["until_us"]
    alike = [
        one
        for one in episodes_without(seed, frozenset(removed))
        if FAMILIES.get(one["kind"], one["kind"]) == FAMILIES.get(episode["kind"], episode["kind"])
        and one["from_us"] <= end + SECOND
        and one["until_us"] >= start - SECOND
    ]
    if not alike or episode["kind"] == "metadata_lost":
        return len(alike)
    if episode["records"]:
        return sum(one["records"] for one in alike) / episode["records"]
    slack = max(SECOND, (end - start) // 5)
    spans = drawn.union((max(one["from_us"], start - slack), min(one["until_us"], end + slack)) for one in alike)
    shares = [sum(until - since for since, until in spans) / (end - start)]
    if partitions := set(episode["partitions"]):
        shares.append(len(partitions & {name for one in alike for name in one["partitions"]}) / len(partitions))
    has_same_waits = 2 * max(one["longest_wait_us"] for one in alike) >= episode["longest_wait_us"]
    return min(shares) if has_same_waits else 0


def is_needed(seed, fault, episode):
    """A fault that is not blamed may replace this one, and the result does not say which faults were dropped."""
    spare = sorted(faults_of(seed) - episode["faults"])
    choices = (dropped for count in range(len(spare) + 1) for dropped in itertools.combinations(spare, count))
    for dropped in choices:
        left = share_left(seed, {fault, *dropped}, episode)
        if left < 0.8 and left < share_left(seed, dropped, episode):
            return True
    return False


def blames_needless_fault(seed, episode):
    is_claimed = episode.get("faults_proven", True)
    return is_claimed and not all(is_needed(seed, fault, episode) for fault in sorted(episode["faults"]))


def blames_harmless_fault(_, episode):
    return 2 * SECOND in episode["faults"]


def breach_of(is_wrong, episodes=episodes_of, seeds=SEEDS):
    """Describes the wrong episodes, unless at most 2 % of the scenarios have one, as races can cause."""
    found = {seed: next((one for one in episodes(seed) if is_wrong(seed, one)), None) for seed in seeds}
    lines = [
        f"seed {seed}: {one['kind']} from {one['from_us']} us blames the faults at {sorted(one['faults'])} us\n"
        + json.dumps(scenario_of(seed))
        for seed, one in found.items()
        if one
    ]
    return "\n".join([f"{len(lines)} scenarios", *lines]) if 50 * len(lines) > len(seeds) else ""


@pytest.mark.long
def test_harmless():
    """A harmless fault is not blamed"""
    assert not (breach := breach_of(blames_harmless_fault)), breach


def test_needed():
    """Without a blamed fault, an episode keeps less than four fifths of its size"""
    assert not (breach := breach_of(blames_needless_fault)), breach


@pytest.mark.long
def test_sufficient():
    """With only its proven faults and the repairs, an episode keeps at least half of its size"""

    def omits_fault(seed, episode):
        kept = drawn.REPAIRED.keys() | {"create_topic"}
        others = {drawn.period_of(fault)[0] for fault in scenario_of(seed)["faults"] if not kept & fault.keys()}
        # Partitions that only share a connection with the worst ones may be spared.
        anywhere = episode | {"partitions": []}
        return episode["faults_proven"] and share_left(seed, others - episode["faults"], anywhere) < 0.5

    assert not (breach := breach_of(omits_fault)), breach


def test_last_member():
    """A group that loses one member after the other stops because of both faults"""
    faults = ["--fault", "stop app1 at 10s", "--fault", "stop app2 at 30s"]
    text = PLACE.run("run", "--rate", "5/s", "--consumers", "2", *faults).out
    has(" ".join(text.split()), "ended at 90 s, because of the shutdown of app1 and the shutdown of app2.")


def test_known():
    """90 % of the episodes have a proven cause"""
    known = [bool(one["faults"]) and one["faults_proven"] for seed in SEEDS for one in episodes_of(seed)]
    assert 10 * sum(known) >= 9 * len(known) > 0, (sum(known), len(known))


@pytest.mark.long
def test_blames_all():
    """A program that blames every fault breaks both laws"""

    def blaming_all(seed):
        return [one | {"faults": faults_of(seed)} for one in episodes_of(seed)]

    assert breach_of(blames_harmless_fault, blaming_all, SEEDS[:10])
    assert breach_of(blames_needless_fault, blaming_all, SEEDS[:10])
