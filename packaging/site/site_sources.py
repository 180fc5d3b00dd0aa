"""Collects the generator's input: the manual's pages, and every file or folder that they link to.

The site keeps the paths of the repository. A linked text file gets a page that shows it, and a linked folder gets a
page that lists it, so the site never has to link to a copy of the repository."""

import posixpath
import re
from collections import deque
from collections.abc import Iterable
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

PLAYGROUND = "playground/index.html"
# These are copied unchanged, like every file that is not text.
COPIED = (".html", ".svg")
NOT_LISTED = ("__pycache__", "build", "node_modules", "target")
LARGEST_SHOWN = 200_000  # bytes
LANGUAGES = {".h": "cpp", ".yml": "yaml", ".txt": "text", "": "text"}
UNSEARCHED = "---\nsearch:\n  exclude: true\n---\n\n"
# Code and comments match first, so that nothing inside them counts as a link.
LINK = re.compile(
    r"^ *(?P<fence>`{3,})[^`\n]*\n.*?^ *(?P=fence)$|(?P<ticks>`+).+?(?P=ticks)|<!--.*?-->"
    r'|(?P<before>\]\(|\b(?:src|href)="|^\[[^\]\n]+\]: +)(?P<address>[^\s)"]+)',
    re.MULTILINE | re.DOTALL,
)


def visible(path: str) -> str:
    """Renames hidden files and folders, because the generator and GitHub Pages leave them out."""
    return re.sub(r"(^|/)\.(?=\w)", r"\1dot-", path)


def with_plain_pipes(page: str) -> str:
    """Removes the backslash that GitHub needs before a pipe in a table's code, because the generator would show it."""

    def in_row(row: re.Match[str]) -> str:
        return re.sub("`[^`]+`", lambda code: code[0].replace("\\|", "|"), row[0])

    return re.sub(r"^\|.*", in_row, page, flags=re.MULTILINE)


def text_to_show(file: Path) -> str | None:
    if file.suffix in COPIED or file.stat().st_size > LARGEST_SHOWN:
        return None
    try:
        return file.read_text(encoding="utf-8")
    except UnicodeDecodeError:
        return None


class Sources:
    """Writes the input into `folder`. Every path is relative to the repository at `root`."""

    def __init__(self, root: Path, folder: Path) -> None:
        self._root = root
        self._folder = folder
        self._places: dict[str, str] = {}
        self._waiting: deque[str] = deque()

    def collect(self, paths: Iterable[str]) -> None:
        for path in paths:
            self.place_of(path)
        while self._waiting:
            self._add(self._waiting.popleft())

    def copy(self, path: str) -> None:
        self._write(visible(path), (self._root / path).read_bytes())

    def place_of(self, path: str) -> str:
        """Returns the file to which a link must lead, and remembers to write that file."""
        if path not in self._places:
            file = self._root / path
            if file.is_dir():
                place = posixpath.join(path, "files.md")
            elif path == "playground/README.md":  # a README becomes index.html, which is the playground here
                place = path.replace("README", "engine")
            elif file.suffix == ".md" or text_to_show(file) is None:
                place = path
            else:
                place = f"{path}.md"
            self._places[path] = visible(place)
            self._waiting.append(path)
        return self._places[path]

    def _add(self, path: str) -> None:
        file = self._root / path
        if file.is_dir():
            page = UNSEARCHED + self._listing(path)
        elif file.suffix == ".md":
            page = LINK.sub(
                lambda match: self._relinked(path, match), with_plain_pipes(file.read_text(encoding="utf-8"))
            )
        else:
            self.copy(path)
            text = text_to_show(file)
            if text is None:
                return
            page = UNSEARCHED + self._view(path, text)
        self._write(self._places[path], page.encode())

    def _address(self, page: str, target: str) -> str:
        return quote(posixpath.relpath(self.place_of(target), posixpath.dirname(self._places[page]) or "."))

    def _relinked(self, page: str, match: re.Match[str]) -> str:
        address = urlsplit(match["address"] or "")
        if address.scheme or address.netloc or not address.path:
            return match[0]
        target = posixpath.normpath(posixpath.join(posixpath.dirname(page), unquote(address.path)))
        if target.startswith(("..", "/")) or not (self._root / target).exists():
            return match[0]  # the check of the built site reports this link
        anchor = f"#{address.fragment}" if address.fragment else ""
        return match["before"] + self._address(page, target) + anchor

    def _listing(self, path: str) -> str:
        lines = [f"# `{path}/`", ""]
        for entry in sorted((self._root / path).iterdir()):
            if entry.name not in NOT_LISTED and not entry.name.startswith("."):
                name = f"{entry.name}/" if entry.is_dir() else entry.name
                lines.append(f"- [`{name}`]({self._address(path, posixpath.join(path, entry.name))})")
        return "\n".join(lines) + "\n"

    @staticmethod
    def _view(path: str, text: str) -> str:
        name, suffix = Path(path).name, Path(path).suffix
        fence = "`" * max([3, *(len(ticks) + 1 for ticks in re.findall("`+", text))])
        download = f'<a href="{quote(visible(name))}" download="{name}">Download this file</a>'
        return f"# `{path}`\n\n{download}\n\n{fence}{LANGUAGES.get(suffix, suffix[1:])}\n{text.rstrip()}\n{fence}\n"

    def _write(self, place: str, content: bytes) -> None:
        file = self._folder / place
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
