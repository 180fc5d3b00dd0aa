"""The site takes the files that its pages link to, and its check notices what is broken. No generator runs here."""

import sys
import tempfile
from pathlib import Path

from assertions import has, same
from place import ROOT

sys.path.insert(0, str(Path(ROOT, "packaging", "site")))
from site_links import problems_of
from site_sources import Sources


def write(folder, files):
    for name, text in files.items():
        Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
        Path(folder, name).write_text(text)


def collected(files):
    with tempfile.TemporaryDirectory() as root, tempfile.TemporaryDirectory() as out:
        write(root, files)
        Sources(Path(root), Path(out)).collect(["docs/a.md"])
        return {str(file.relative_to(out)): file.read_text() for file in Path(out).rglob("*") if file.is_file()}


def test_broken_links():
    """A missing page, anchor or picture and a script from another host are reported, and sound links are not"""
    sound = '<a href="../b.html#here"></a><a href="https://example.org/"></a><a href="#top" id="top"></a>'
    broken = (
        '<a href="gone.html"></a><a href="../b.html#gone"></a><img src="gone.png"><script src="//example.org/a.js">'
    )
    with tempfile.TemporaryDirectory() as site:
        write(site, {"docs/a.html": sound + broken, "b.html": '<h1 id="here"></h1>'})
        expected = [
            "docs/a.html: ../b.html#gone has no such anchor",
            "docs/a.html: loads //example.org/a.js from another host",
            "docs/a.html: gone.html does not exist",
            "docs/a.html: gone.png does not exist",
        ]
        same(list(problems_of(Path(site))), expected)


def test_linked_files():
    """A linked folder is listed, a linked file is shown and copied, and a file without a link stays out"""
    pages = collected({"docs/a.md": "[a](../in/) [b](../.ci/run)", "in/x.json": "{}", ".ci/run": "ls", "other.md": ""})
    same(sorted(pages), ["docs/a.md", "dot-ci/run", "dot-ci/run.md", "in/files.md", "in/x.json", "in/x.json.md"])
    same(pages["docs/a.md"], "[a](../in/files.md) [b](../dot-ci/run.md)")
    has(pages["in/files.md"], "(x.json.md)")
    has(pages["in/x.json.md"], "```json\n{}\n```")


def test_code():
    """Code is not searched for links, and only a table's code loses the backslash before a pipe"""
    code = "`[a](b.txt)` `a\\|b`\n\n```\n[a](b.txt)\n```\n\n"
    same(collected({"docs/a.md": code + "| `a\\|b` |", "docs/b.txt": ""}), {"docs/a.md": code + "| `a|b` |"})
