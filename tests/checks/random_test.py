"""Searches and audits hold on drawn faults and clusters. The scripts of tests/random do the work."""

import pytest
from scripts import passes

from place import PROGRAM


@pytest.mark.long
def test_sound_search():
    """A search breaks no invariant"""
    passes("random/searches.py", PROGRAM, "sound")


@pytest.mark.slow
def test_audit_against_runs():
    """No plain run contradicts an audit"""
    passes("random/audits.py", PROGRAM, "1", "2", "--runs", "30")


@pytest.mark.long
def test_weakenings():
    """An audit passes sound clusters, and fails their weakenings"""
    passes("random/weakenings.py", PROGRAM, "1", "8", "--pairs", "4")


@pytest.mark.long
@pytest.mark.timeout(900)
def test_shortcuts():
    """The shortcuts give the verdict and the worst case of the full experiment"""
    passes("random/shortcuts.py", PROGRAM, "--seed", "501", "--small", "4", "--medium", "6", "--large", "0")
