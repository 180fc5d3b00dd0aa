"""Quiet time at the end of a run changes no answer."""

import pytest

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
SMALL = "--rate 1/s --partitions 1"


@pytest.mark.long
def test_moments() -> None:
    """A limit gets all its moments, however long the runs are"""
    line = f"test -v {SMALL} --fault 'crash b2 for 20s' --expect 'writes_stopped <= 15s' --until 3h"
    has(ask(PLACE, line), "21 moments")


@pytest.mark.parametrize("until", ["1h", pytest.param("12h", marks=pytest.mark.long)])
def test_causes(until: str) -> None:
    """A harmless fault is not blamed in a long run"""
    faults = ["cut b1 from b3 at 5s for 30s", "crash b2 at 10s for 20s", "delay b3 by 20ms at 2s for 40s"]
    line = "run --rate 1/s " + " ".join(f"--fault '{fault}'" for fault in faults)
    short, long = (
        ask(PLACE, f"{line} --until {end}").split("records/s.")[-1].split(" waiting ")[0] for end in ("2m", until)
    )
    has(short, "because of")
    same(long, short)


@pytest.mark.long
def test_remedies() -> None:
    """A long run gets the remedies of a short one"""
    line = "why --rate 1/s --fault 'crash b2 at 10s for 20s'"
    short, long = (
        [one["name"] for one in ask_json(PLACE, f"{line} --until {end}")["remedies"]] for end in ("2m", "24h")
    )
    has(short, "broker.session.timeout.ms")
    same(long, short)
