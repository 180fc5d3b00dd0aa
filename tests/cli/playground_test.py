"""Tests `fencepost playground`, and the check for a stale module."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from assertions import has, same
from place import LIBRARY, ROOT, Place, source

PLACE = Place()
run, read, write = PLACE.run, PLACE.read, PLACE.write
SMALL = {"cluster": {"brokers": 3}, "until": "5s"}


def embedded(page):
    return json.loads(re.search(r'<script type="application/json" id="playground">(.*?)</script>', page)[1])


def policy(page):
    text = re.search(r'http-equiv="Content-Security-Policy" content="([^"]*)"', page)[1]
    return re.sub(r"'sha256-[^']*'", "HASH", " ".join(text.split()))


def test_file():
    """The playground is one file of at most 3.3 MB with the module, the catalogue, the library and the lessons"""
    result = run("playground")
    same((result.returncode, result.err), (0, ""))
    has(result.out, "playground.html", "open it in a browser")
    page = read("playground.html")
    assert len(page.encode()) <= 3_300_000, len(page.encode())
    same(run("playground", "-o", "-").out == page, True)
    data = embedded(page)
    same(source("playground/dist/engine.js").endswith(f'fencepostModule = "{data["module"]}";\n'), True)
    has(data["licences"], "wasi-libc")
    has([fault["kind"] for fault in data["catalogue"]["faults"]], "crash", "throttle")
    for key, folder in (("library", Path(LIBRARY)), ("lessons", Path(ROOT, "scenarios/lessons"))):
        files = {path.stem: path.read_text("utf-8") for path in folder.glob("*.json")}
        same({entry["name"]: entry["text"] for entry in data[key]} == files, True)
    same("opening" in data, False)


def test_policy():
    """Only the playground's policy allows WebAssembly and workers, and a report has no module"""
    rest = "style-src HASH; img-src data:; base-uri 'none'; form-action 'none'"
    report = run("report", write("small.json", json.dumps(SMALL)), "-o", "-").out
    page = run("playground", "-o", "-").out
    opened = policy(page).replace("script-src HASH 'wasm-unsafe-eval'; worker-src blob:;", "script-src HASH;")
    same((opened, opened != policy(page)), (policy(report), True))
    has(policy(report), "default-src 'none'; script-src HASH; ", *rest.split("; "))
    same(embedded(page)["module"][:100] in report, False)


def test_contents_of_clone():
    """playground/index.html has the same catalogue, library and lessons as the page that the program writes"""
    data = embedded(run("playground", "-o", "-").out)
    del data["module"], data["licences"]
    rewrite = "ACCEPT=1 tests/run playground"
    script = f"// Written by `{rewrite}`.\nglobalThis.fencepostContents = {json.dumps(data, indent=1)};\n"
    committed = Path(ROOT, "playground/dist/contents.js")
    if os.environ.get("ACCEPT") == "1" and committed.read_text() != script:
        committed.write_text(script)
    assert committed.read_text() == script, f"playground/dist/contents.js is out of date; run {rewrite}"


def test_page_of_clone():
    """playground/index.html has the head of the page that the program writes, and loads that page's script and style"""
    committed, written = source("playground/index.html"), run("playground", "-o", "-").out
    same(policy(committed).replace("'self' file:", "HASH"), policy(written))
    head = [line for line in written.split("<style>")[0].splitlines() if "Content-Security-Policy" not in line]
    has(committed, *head, '<div id="page">')
    style, *data, script = re.findall(r'(?:src|href)="([^":]+)"', committed)
    same(data, ["dist/engine.js", "dist/contents.js"])
    same([path for path in (style, script) if source("playground", path) not in written], [])


def test_opening():
    """The page opens on a named scenario, whose text stays text"""
    opening = embedded(run("playground", "zombie-leader", "-o", "-").out)["opening"]
    same((opening["name"], opening["text"]), ("zombie-leader", source("scenarios", "library", "zombie-leader.json")))
    title = "</script><!-- <b>"
    page = run("playground", write("markup.json", json.dumps({**SMALL, "title": title})), "-o", "-").out
    same((embedded(page)["opening"]["title"], title in page, page.count("</script>")), (title, False, 2))


def test_mistakes():
    """A wrong or oversized scenario and a wrong output file are refused, and nothing is written"""
    write("mine.json", json.dumps(SMALL))
    write("wrong.json", json.dumps({**SMALL, "untl": "1s"}))
    write("large.json", json.dumps({"cluster": {"brokers": 200}}))
    for arguments, code, words in [
        (["wrong.json", "-o", "no.html"], 65, 'did you mean "until"?'),
        (["large.json", "-o", "no.html"], 65, "the playground allows at most 100"),
        (["zombie-leadr", "-o", "no.html"], 65, "zombie-leader"),
        (["-", "-o", "no.html"], 64, "must be a file"),
        (["-o", "mine.json"], 64, "mine.json"),
        (["-o", "no/such/folder.html"], 64, "no/such"),
    ]:
        result = run("playground", *arguments)
        same((result.returncode, result.out), (code, ""))
        has(" ".join(result.err.split()), words)
    same((PLACE.exists("no.html"), read("mine.json")), (False, json.dumps(SMALL)))


def sources_with_fresh_module(name):
    copy = Path(PLACE.path(name))
    for folder in ("model", "sim", "scenarios", "reports", "tools/remedies", "playground", "packaging"):
        shutil.copytree(Path(ROOT, folder), copy / folder, ignore=shutil.ignore_patterns("node_modules"))
    shutil.copy(Path(ROOT, "meson.build"), copy)
    # The committed module may be stale between releases, so the copy is first marked as fresh.
    mark = "import runpy; runpy.run_path('renew')['write_results']({})"
    subprocess.run([sys.executable, "-c", mark], cwd=copy / "playground", check=True)
    return copy


def test_stale_module():
    """A change to the module or to its sources makes the module stale, and other changes do not"""
    copy = sources_with_fresh_module("copy")

    def is_fresh_after(path):
        before = (copy / path).read_bytes()
        (copy / path).write_bytes(before + b"\n")
        check = subprocess.run([sys.executable, copy / "playground/renew", "--check"], capture_output=True, check=False)
        (copy / path).write_bytes(before)
        return check.returncode == 0

    same(is_fresh_after("sim/search/search.cpp"), True)
    for path in ("model/step.h", "reports/story/narrator.cpp", "playground/dist/engine.js"):
        same((path, is_fresh_after(path)), (path, False))


def test_packaging_renews():
    """packaging/build rebuilds a stale module and then the program, unless it is told to keep the module"""
    copy = sources_with_fresh_module("packaged")
    # These stand-ins only log their names. The one for `meson install` ends the script.
    tools = {
        "tests/set-up-build": "",
        "tests/install-packages": "",
        "bin/ninja": "",
        "bin/ccache": "",
        "bin/clang++-22": "echo new >build/wasm/engine.wasm",
        "bin/zopfli": 'cat "$2"',
        "bin/node": "echo {}",
        "bin/meson": "exit 1",
    }
    for path, action in tools.items():
        write(f"packaged/{path}", f'#!/bin/sh\necho "called ${{0##*/}}" >&2\n{action}\n')
        (copy / path).chmod(0o755)
    renew = copy / "playground/renew"
    renew.write_text(re.sub(r"(?m)^CONTAINED = .*", "CONTAINED = ()", renew.read_text()))  # they may not be installed

    def steps(*options):
        result = Place(copy / "packaging/build").run(*options, env={"PATH": f"{copy}/bin:{os.environ['PATH']}"})
        return re.findall(r"^called (ninja|clang|node|meson)", result.err, re.M)

    (copy / "model/step.h").write_text("")
    same(steps("--allow-stale-module"), ["ninja", "meson"])
    same(steps(), ["ninja", "clang", "node", "ninja", "meson"])
    same(steps(), ["ninja", "ninja", "meson"])
