"""Two runs print the same output, and tracing does not change a fingerprint."""

import pytest
from scripts import passes

from place import PROGRAM


@pytest.mark.parametrize(
    ("seeds", "every"),
    [("2", "10"), pytest.param("2", "1", marks=pytest.mark.long), pytest.param("20", "1", marks=pytest.mark.slow)],
)
def test_determinism(seeds, every):
    """The scenarios of the library repeat with each seed"""
    passes("checks/determinism.py", "--seeds", seeds, "--every", every, PROGRAM)
