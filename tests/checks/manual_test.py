"""The manual shows what the program prints. ACCEPT=1 rewrites the generated pages."""

from pathlib import Path

import pytest
from scripts import passes
from transcripts import check_page, pages_with_commands, problems_of

from assertions import same
from place import PROGRAM

# These pages run audits, searches or experiments at their full size.
LONG_PAGES = {
    "README.md",
    "docs/tutorial.md",
    *(f"docs/guide/{name}.md" for name in ("audit", "ci", "search", "what-if")),
}


def test_scenario_format_page():
    """The scenario format has its page"""
    passes("checks/scenario_format_page.py", PROGRAM)


def test_commands_page():
    """The commands have their page"""
    passes("checks/commands_page.py", PROGRAM)


def test_readme():
    """The README and the docs show real runs"""
    passes("checks/check_readme.py", PROGRAM)


def test_noticing():
    """A changed line, a changed order and a wrong option are noticed"""
    good = "$ printf 'a 1\\nb\\nc\\n'\na ...\n...\nc\n$ (exit 11)\n$ echo $?\n11\n"
    for text, count in ((good, 0), ("$ echo a\nb\n", 1), ("$ seq 2\n2\n1\n", 1), ("$ fencepost run --wrong\n", 1)):
        same(len(list(problems_of(f"```console\n{text}```\n", Path(PROGRAM), has_slow=False))), count)


@pytest.mark.parametrize(
    "page",
    [
        pytest.param(page, marks=pytest.mark.long) if page in LONG_PAGES else page
        for page in pages_with_commands(has_slow=False)
    ],
)
def test_transcripts(page):
    """The page shows real output"""
    check_page(page, Path(PROGRAM), has_slow=False)
