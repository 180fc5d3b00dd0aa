#!/usr/bin/env python3
"""Checks that docs/reference/library.md matches docs/library.json and the scenarios: `library_page.py PROGRAM`. Every library
scenario must be in exactly one chapter, and its second command must fail with seed 1. ACCEPT=1 rewrites the page."""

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

The library is a set of ready-made scenarios, listed here in teaching order. For each scenario, read the story and
predict the result. Then run the first of the two commands below the story, and compare the output with your
prediction.

The second command of each scenario changes a setting, selects another Kafka version or plants a defect (a deliberate
bug). The paragraph below the commands describes the effect. Fencepost reports the second run as a failure, because the
run no longer has the results that the scenario file expects.

The stories use the same names as the program's output. b1 is a broker, c1 is a KRaft controller, p1 is a producer, and
t-0 is partition 0 of topic t. Times such as "at 10 s" are simulated time. The lag limit is the setting
`replica.lag.time.max.ms`. Many scenarios use shorter timeouts than Kafka's defaults, typically a ZooKeeper session
timeout of 6 s and a lag limit of 10 s.

Each scenario lists the main invariants that it exercises. To look up an invariant or any other name from this page or
from a scenario file, use these commands:

| command | lists |
|---|---|
| `fencepost describe invariants` | the invariants |
| `fencepost describe facts` | the facts that an expectation can refer to |
| `fencepost describe defects` | the defects that `--defect` can plant |
| `fencepost describe settings` | the settings that `--set` can change |
"""


def command(name, extra=""):
    return f"fencepost run {name}" + (" " + extra if extra else "")


def anchor(title):
    return "".join(c for c in title.lower().replace(" ", "-") if c.isalnum() or c == "-")


def filled(text):
    return textwrap.fill(text, COLUMNS, break_long_words=False, break_on_hyphens=False)


def scenario_text(entry):
    name = entry["name"]
    scenario = json.loads((ROOT / f"scenarios/library/{name}.json").read_text(encoding="utf-8"))
    yield f"### {scenario['title']}\n"
    yield filled(scenario["story"]) + "\n"
    yield filled("Invariants exercised: " + ", ".join(f"`{row}`" for row in scenario["exposes"]) + ".") + "\n"
    yield f"```sh\n{command(name)}\n{command(name, entry['try'])}\n```\n"
    yield filled(entry["then"]) + "\n"


def page(chapters):
    parts = [INTRODUCTION]
    parts.append("\n".join(f"- [{each['title']}](#{anchor(each['title'])})" for each in chapters) + "\n")
    for chapter in chapters:
        parts.append(f"## {chapter['title']}\n")
        parts.append(filled(chapter["about"]) + "\n")
        for entry in chapter["scenarios"]:
            parts += scenario_text(entry)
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
        texts = [chapter["about"]] + [entry["then"] for entry in chapter["scenarios"]]
        for sentence in (each for text in texts for each in re.split(r"(?<=[.!?])\s+", text)):
            if len(sentence.split()) > LONGEST:
                yield f"docs/library.json: a sentence has more than {LONGEST} words: {sentence}"


def check_tries(program, chapters):
    for chapter in chapters:
        for entry in chapter["scenarios"]:
            arguments = command(entry["name"], entry["try"]).split()[1:]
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
