"""No link or path in the docs or in the program's texts is dead, and the manual stays short."""

import os
import re
from pathlib import Path

from transcripts import words_in

from assertions import same
from place import ROOT

TOP = Path(ROOT)
PRODUCT = ("cli", "kafka", "model", "packaging", "playground", "python", "reports", "scenarios", "sim", "tools")
# Many paths of Kafka itself begin with "kafka/", so only our own folders below it count.
OF_KAFKA = [f"kafka/{path.name}" for path in Path(ROOT, "kafka").iterdir() if path.is_dir()]
FOLDERS = (*(name for name in PRODUCT if name != "kafka"), *OF_KAFKA, "docs", "tests", ".ci")
# A path from the top of the repository. A word in capitals is a placeholder, and is treated like a wildcard.
PATH = re.compile(rf"(?<![\w/.$}}-])(?:{'|'.join(map(re.escape, FOLDERS))})/[\w./*-]*[\w*]")
# These are a file of the reader, a prefix of file names, and four results of builds.
EXAMPLES = {"scenarios/mine.json", "scenarios/schema", "tests/fuzz/fuzz_scenario", "tests/oracle/build"}
EXAMPLES |= {"reports/page/node_modules", "playground/engine.md"}
# The word limit leaves out the changelog, the generated pages and the bug reports.
UNCOUNTED = ("CHANGELOG.md", "docs/reference/scenario-format.md", "docs/evidence/kafka-bugs.md", "docs/bugs/")
UNCOUNTED += ("docs/reference/commands.md",)


def files_below(folders, suffixes):
    for folder in folders:
        for where, inner, names in os.walk(TOP / folder):
            inner[:] = [name for name in inner if name not in ("node_modules", "released") and name[0] != "."]
            yield from (Path(where, name) for name in names if name.endswith(suffixes))


def without_code(text):
    return re.sub(r"^ *```.*?^ *```$", "", text, flags=re.M | re.S)


def anchors_of(page):
    headings = re.findall(r"^#+ (.*)$", without_code(page.read_text()), re.M)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def dead_links(page, text):
    for link in re.findall(r'(?:\]\(|<img src=")(?!https?:)([^)"\s]+)[)"]', without_code(text)):
        name, _, anchor = link.partition("#")
        target = page.parent / name if name else page
        if not target.exists() or (anchor and anchor not in anchors_of(target)):
            yield link


def dead_paths(text):
    for path in sorted(set(PATH.findall(text)) - EXAMPLES):
        exists = (TOP / path).exists() or any(TOP.glob(re.sub(r"(?<![a-zA-Z])[A-Z]+(?![a-zA-Z])", "*", path)))
        # A fresh clone lacks the packages that a build has installed in this one.
        if not exists or "node_modules" in path:
            yield path


PAGES = [*TOP.glob("*.md"), *files_below(FOLDERS, ".md")]


def test_links():
    """Every link of a page leads to a file and a heading that exist"""
    same([(page.name, link) for page in PAGES for link in dead_links(page, page.read_text())], [])


def test_paths_in_pages():
    """Every path that a page names exists"""
    same([(page.name, path) for page in PAGES for path in dead_paths(page.read_text())], [])


def test_paths_in_sources():
    """Every path in the program's messages, comments and scenarios exists"""
    sources = files_below(PRODUCT, (".cpp", ".h", ".inc", ".json", ".py", ".ts", ".tsx"))
    sources = [file for file in sources if "tests" not in file.relative_to(TOP).parts]
    same([(file.name, path) for file in sources for path in dead_paths(file.read_text())], [])


def test_length():
    """The manual has at most 39,000 words, without output, the changelog, generated pages and bug reports"""
    manual = [*TOP.glob("*.md"), *files_below(["docs"], ".md"), TOP / "tests/checks/commands.md.in"]
    words = {str(page.relative_to(TOP)): words_in(page.read_text(encoding="utf-8")) for page in manual}
    words = {name: count for name, count in words.items() if not name.startswith(UNCOUNTED)}
    assert sum(words.values()) <= 39_000, f"{sum(words.values()):,} words: {words}"


def test_notices():
    """A missing file, a missing heading and a missing path are noticed"""
    text = "[a](LICENSE) [b](gone.md) [c](#fencepost) [d](README.md#gone) `model/step.h`, `model/NAME.h`, sim/gone.h."
    same(list(dead_links(TOP / "README.md", text)), ["gone.md", "README.md#gone"])
    same(list(dead_paths(text)), ["sim/gone.h"])
    same(list(dead_paths("tests/pages/node_modules")), ["tests/pages/node_modules"])
