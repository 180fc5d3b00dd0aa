#!/usr/bin/env python3
"""Checks that docs/reference/library.md matches docs/library.json and the scenarios: `library_page.py PROGRAM`. Every
library scenario must be in exactly one chapter, and its variation must fail with seed 1. ACCEPT=1 rewrites the page."""

import json
import os
import pathlib
import re
import subprocess
import sys
import textwrap

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/library.md"
COLUMNS = 120
LONGEST = 24  # words of a sentence
DIFFERENT = (10, 11)

INTRODUCTION = """\
# The library

The built-in scenarios are listed in teaching order. Each file in `scenarios/library` has a `"story"` that explains its
run. Run a scenario by name, then try its variation. The variation fails, because the file expects the original results.

```sh
fencepost run broker-dies
fencepost run broker-dies --set zookeeper.session.timeout.ms=18000
```

Many scenarios shorten Kafka's timeouts, typically to a ZooKeeper session timeout of 6 s and a lag limit
(`replica.lag.time.max.ms`) of 10 s.
"""


def filled(text):
    return textwrap.fill(text, COLUMNS, break_long_words=False, break_on_hyphens=False)


def scenario_line(entry):
    name = entry["name"]
    title = json.loads((ROOT / f"scenarios/library/{name}.json").read_text(encoding="utf-8"))["title"]
    return f"| `{name}` | {title} | `{entry['try']}`: {entry['then']} |\n"


def page(chapters):
    parts = [INTRODUCTION]
    for chapter in chapters:
        parts.append(f"## {chapter['title']}\n")
        if "about" in chapter:
            parts.append(filled(chapter["about"]) + "\n")
        rows = "".join(map(scenario_line, chapter["scenarios"]))
        parts.append("| scenario | subject | variation |\n|---|---|---|\n" + rows)
    return "\n".join(parts)


def check_names(chapters):
    told = [entry["name"] for chapter in chapters for entry in chapter["scenarios"]]
    files = {path.stem for path in (ROOT / "scenarios/library").glob("*.json")}
    for name in sorted(files - set(told)):
        yield f"{name} is in no chapter of docs/library.json"
    for name in sorted(set(told) - files):
        yield f"docs/library.json names {name}, which is not a library scenario"
    for name in sorted({name for name in told if told.count(name) > 1}):
        yield f"{name} is in more than one chapter"


def check_sentences(chapters):
    for chapter in chapters:
        texts = [chapter.get("about", "")] + [entry["then"] for entry in chapter["scenarios"]]
        for sentence in (each for text in texts for each in re.split(r"(?<=[.!?])\s+", text)):
            if len(sentence.split()) > LONGEST:
                yield f"docs/library.json: a sentence has more than {LONGEST} words: {sentence}"


def check_tries(program, chapters):
    for chapter in chapters:
        for entry in chapter["scenarios"]:
            arguments = ["run", entry["name"], *entry["try"].split()]
            code = subprocess.run([program] + arguments, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True,
                                  check=False, timeout=120).returncode
            if code not in DIFFERENT:
                yield f"{entry['name']} with {entry['try']}: exit code {code}, but the run should fail"


def main():
    program = os.path.abspath(sys.argv[1])
    chapters = json.loads((ROOT / "docs/library.json").read_text(encoding="utf-8"))["chapters"]
    problems = list(check_names(chapters))
    if not problems:
        problems += check_sentences(chapters)
        problems += check_tries(program, chapters)
        text = page(chapters)
        if not PAGE.exists() or PAGE.read_text(encoding="utf-8") != text:
            if os.environ.get("ACCEPT") == "1":
                PAGE.write_text(text, encoding="utf-8")
            else:
                problems.append("docs/reference/library.md does not match its sources; ACCEPT=1 rewrites it")
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
