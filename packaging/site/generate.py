"""Builds BUILD/site and checks it: `generate.py BUILD`. The script `build` runs this in the generator's environment."""

import json
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from site_links import problems_of
from site_sources import PLAYGROUND, Sources

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
PLAYGROUND_FILES = [
    PLAYGROUND,
    "playground/dist/contents.js",
    "playground/dist/engine.js",
    "playground/dist/licences.txt",
    "reports/page/dist/page.css",
    "reports/page/dist/page.js",
]


def pages_in(navigation: Any) -> Iterator[str]:
    if isinstance(navigation, str):
        yield navigation
    else:
        for entry in navigation.values() if isinstance(navigation, dict) else navigation:
            yield from pages_in(entry)


def problems_of_navigation(root: Path, listed: list[str]) -> Iterator[str]:
    manual = {page.relative_to(root).as_posix() for page in [*root.glob("*.md"), *root.glob("docs/**/*.md")]}
    for page in sorted(manual - set(listed)):
        yield f"{page}: add this page to the navigation in packaging/site/zensical.toml"
    for page in listed:
        if not (root / page).exists():
            yield f"{page}: the site lists this page, but it does not exist"


def add_search_for_files(site: Path) -> None:
    """Writes search.js, which the theme loads instead of search.json on a file:// page.

    Such a page can start a worker only from a blob. The generator's own `offline` plugin solves that with a script
    from another host."""
    (worker,) = site.glob("assets/javascripts/workers/search.*.js")
    index = (site / "search.json").read_text(encoding="utf-8")
    blob = f"new Blob([{json.dumps(worker.read_text(encoding='utf-8'))}])"
    starter = f"Worker = class extends Worker {{ constructor() {{ super(URL.createObjectURL({blob})); }} }};"
    (site / "search.js").write_text(f"var __index = {index};\n{starter}\n", encoding="utf-8")


def generate(root: Path, build: Path) -> list[str]:
    """Builds the site of the repository at `root`, and returns its problems."""
    work, site = build / "site-sources", build / "site"
    for folder in (work, site):
        shutil.rmtree(folder, ignore_errors=True)
    configuration = (HERE / "zensical.toml").read_text(encoding="utf-8")
    listed = list(pages_in(tomllib.loads(configuration)["project"]["nav"]))
    if problems := list(problems_of_navigation(root, listed)):
        return problems

    sources = Sources(root, work / "pages")
    sources.collect(listed)
    for path in PLAYGROUND_FILES:
        sources.copy(path)
    for path in listed:
        configuration = configuration.replace(f'"{path}"', f'"{sources.place_of(path)}"')
    (work / "zensical.toml").write_text(configuration, encoding="utf-8")
    shutil.copytree(HERE / "theme", work / "theme")
    if subprocess.run([sys.executable, "-m", "zensical", "build"], cwd=work, check=False).returncode != 0:
        return ["the generator failed"]

    (work / "site").rename(site)
    for name in ("404.html", "sitemap.xml"):  # both need the site's public address
        (site / name).unlink(missing_ok=True)
    add_search_for_files(site)
    return list(problems_of(site))


def main() -> int:
    build = Path(sys.argv[1])
    problems = generate(ROOT, build)
    for problem in problems:
        print(f"site: {problem}", file=sys.stderr)
    if not problems:
        print(f"site: wrote {build / 'site' / 'index.html'}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
