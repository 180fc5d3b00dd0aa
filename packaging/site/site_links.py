"""Finds broken links, anchors and pictures in built HTML, and anything that a page loads from another host."""

import posixpath
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

from site_sources import PLAYGROUND


class Page(HTMLParser):
    def __init__(self, file: Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.links: set[str] = set()
        self.loads: set[str] = set()
        self.feed(file.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value and (name == "id" or (tag, name) == ("a", "name")):
                self.anchors.add(value)
            elif value and name in ("href", "src"):
                (self.links if tag == "a" else self.loads).add(value)


def problems_of(site: Path) -> Iterator[str]:
    files = {file.relative_to(site).as_posix() for file in site.rglob("*") if file.is_file()}
    pages = {name: Page(site / name) for name in sorted(files) if name.endswith(".html")}
    for name, page in pages.items():
        for link in sorted(page.links | page.loads):
            address = urlsplit(link)
            if address.scheme or address.netloc:
                if link in page.loads and address.scheme != "data":
                    yield f"{name}: loads {link} from another host"
                continue
            path, anchor = unquote(address.path), unquote(address.fragment)
            target = posixpath.normpath(posixpath.join(posixpath.dirname(name), path)) if path else name
            if target not in files:
                yield f"{name}: {link} does not exist"
            # The playground reads what follows the # as a scenario or a lesson.
            elif anchor and target != PLAYGROUND and (target not in pages or anchor not in pages[target].anchors):
                yield f"{name}: {link} has no such anchor"
