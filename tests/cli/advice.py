"""Asks `why` for remedies, applies each as a user would, and checks its promises with `run`."""

import itertools
import json
import shlex
from typing import Any

from asking import ask, ask_json
from drawn import Json
from place import Place

NAMES = (f"applied-{number}" for number in itertools.count())
# The worst kind comes first.
KINDS = [
    ("records_lost", "records_skipped"),
    ("records_failed",),
    ("records_duplicated", "records_read_again", "records_reordered"),
    ("writes_stopped_us", "reads_stopped_us"),
]
IMMEDIATE = (
    "starting a server that is down",
    "waiting until the ISR is full",
    "moving the replicas of a broker that is gone",
    "one unclean election",
    "stopping a ",
    "keeping a flapping server down",
    "moving the leaders off a troubled broker",
    "moving the replicas off a troubled broker",
)


def saved(place: Place, line: str) -> Any:
    name = next(NAMES)
    ask(place, f"new {name} {line if line.startswith('-') else '--from ' + line}")
    return json.loads(place.read(name + ".json"))


def file_of(place: Place, scenario: Json) -> str:
    return str(place.write(next(NAMES) + ".json", json.dumps(scenario)))


def applied(place: Place, line: str, offer: Json) -> str:
    line = f"{line} {shlex.join(offer['options'])}"
    if not offer["edits"]:
        return line
    scenario = saved(place, line)
    for edit in offer["edits"]:
        parent, (*steps, last) = scenario, edit["path"]
        for step in steps:
            parent = parent[step] if isinstance(step, int) else parent.setdefault(step, {})
        if last == len(parent):
            parent.append(edit["value"])
        elif "value" in edit:
            parent[last] = edit["value"]
        else:
            del parent[last]
    return file_of(place, scenario)


def group_works(place: Place, line: str) -> bool:
    """Whether a consumer group reads and commits unharmed in the scenario without its faults."""
    scenario = saved(place, line)
    scenario |= {"faults": [one for one in scenario["faults"] if "create_topic" in one], "until": "45s", "expect": []}
    harms = ask_json(place, f"run {file_of(place, scenario)} --consumers 2")["impact"]["harms"]
    return not any(harms[key] for keys in KINDS for key in keys) and not harms["below_min_isr_us"]


def check_promise(offer: Json, before: Json, after: Json) -> None:
    was, now, harm = before["harms"], after["harms"], offer["harm"]
    assert (was[harm], now[harm]) == (offer["before"], offer["after"])
    is_exact = before["harm_kinds"][harm] == "exact", after["harm_kinds"][harm] == "exact"
    ends_harm = is_exact == (False, True) and now[harm] < was[harm] and offer["name"].startswith(IMMEDIATE)
    assert 4 * now[harm] <= 3 * was[harm] or "not in this run" in offer["price"] or ends_harm
    assert offer["price"].count(";") <= 1
    # The outage with which a loss is prevented may last to the end, and leave the last records unconfirmed.
    is_down = any(after["harm_kinds"][key] != "exact" for key in ("no_leader_us", "below_min_isr_us"))
    assert is_exact != (True, False) or (harm in KINDS[0] and is_down)
    assert 4 * sum(offer["moments_after"]) <= 3 * sum(offer["moments_before"]) or ends_harm
    rank = next((rank for rank, keys in enumerate(KINDS) if harm in keys), 3)
    for other, keys in enumerate(KINDS):
        for key in keys:
            may_grow = other >= rank or key == "records_read_again" or (other == 2 and was[key] > 0)
            may_grow = may_grow or (other == 0 and "unclean election" in offer["name"])
            is_pending = other > 0 and before["harm_kinds"][key] != "exact" and offer["name"].startswith(IMMEDIATE)
            assert may_grow or is_pending or now[key] <= was[key], f"{key} must veto"
            is_worse = now[key] > 1.2 * was[key] + (1e6 if key.endswith("_us") else 0)
            assert not is_worse or before["harm_kinds"][key] != "exact" or key in offer["worse"], f"{key} is a price"


def checked_advice(place: Place, line: str, with_groups: bool = False) -> Any:
    before, advice = ask_json(place, f"run {line}")["impact"], ask_json(place, f"why {line}")
    offers = advice["remedies"] + advice["trade_offs"]
    assert sum(offer["recommended"] for offer in offers) <= 3, line
    with_groups = with_groups and offers and group_works(place, line)
    for offer in offers:
        changed = applied(place, line, offer)
        try:
            check_promise(offer, before, ask_json(place, f"run {changed}")["impact"])
            assert not with_groups or group_works(place, changed), "a group suffers without a fault"
        except AssertionError as error:
            raise AssertionError(f"{error}: {line}: {offer}") from error
    return advice


def recommended(advice: Json) -> list[str]:
    return [offer["change"] for offer in advice["remedies"] + advice["trade_offs"] if offer["recommended"]]
