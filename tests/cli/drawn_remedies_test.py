"""Each remedy has its promised effect, and stops no group."""

import pytest

import drawn
from advice import checked_advice, file_of
from drawn_files import draw_cluster, draw_faults, options_for
from place import Place

pytestmark = pytest.mark.slow

PLACE = Place()


def check_all(lines):
    offers = sum(len(checked_advice(PLACE, line, with_groups=True)["remedies"]) for line in lines)
    print(f"# {offers} remedies")
    assert offers > 0


def test_scenarios():
    """The remedies of drawn scenarios keep their promises"""
    check_all(file_of(PLACE, drawn.with_faults(PLACE, drawn.default_cluster(seed))) for seed in drawn.seeds(20))


def test_cluster_files():
    """The remedies of drawn cluster files keep their promises"""
    clusters = {seed: draw_cluster(seed) for seed in drawn.seeds(20)}
    check_all(f"{options_for(PLACE, one)} --rate 5/s {draw_faults(seed, one)}" for seed, one in clusters.items())
