"""The manual's transcripts show real output, including those that need Kafka or a real client."""

from pathlib import Path

import pytest
from transcripts import check_page, pages_with_commands

from place import PROGRAM


@pytest.mark.parametrize("page", pages_with_commands(has_slow=True))
def test_transcripts(page):
    """The page shows real output"""
    check_page(page, Path(PROGRAM), has_slow=True)
