"""Two runs print the same output, and tracing does not change a fingerprint."""

import pytest
from scripts import passes

from place import PROGRAM


@pytest.mark.parametrize("seeds", [2, pytest.param(20, marks=pytest.mark.slow)])
def test_determinism(seeds):
    """Each scenario of the library repeats with each seed"""
    passes("checks/determinism.py", "--seeds", str(seeds), PROGRAM)
