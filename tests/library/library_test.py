"""The scenarios of scenarios/library keep what a library promises.

To add a scenario:
1. Write the file in `scenarios/library/`, with a title, a story of two to eight short sentences, and expectations that
   hold for every seed. In `exposes`, list two to five invariants that the run exercises.
2. Add its name to `reports/describe/library_chapters.cpp`.
3. In `tests/checks/library_awake.json`, name a defect, setting or version that makes the scenario fail.
"""

import json
import pathlib
import re
import subprocess
import tempfile

import pytest

from assertions import has, same
from place import PROGRAM

ROOT = pathlib.Path(__file__).resolve().parents[2]
QUICK_SEEDS, LONG_SEEDS = range(1, 2), range(2, 21)
PASSED, RED = 0, (10, 11)
SENTENCES, WORDS, EXPOSES = (2, 8), (40, 90), (2, 5)
LONGEST = 24  # words of one sentence: a story is read once, by people of many languages


class Library:
    """A folder of scenarios and the table of what turns each of them red."""

    def __init__(self, scenarios, awake):
        self.scenarios = pathlib.Path(scenarios)
        self.awake = json.loads(pathlib.Path(awake).read_text(encoding="utf-8"))

    def names(self):
        return sorted(path.stem for path in self.scenarios.glob("*.json"))

    def path(self, name):
        return self.scenarios / (name + ".json")

    def read(self, name):
        return json.loads(self.path(name).read_text(encoding="utf-8"))


def in_words(proof):
    """Of a planted defect, changed settings, or the rules of another version of Kafka."""
    if "defect" in proof:
        return "--defect " + proof["defect"]
    if "set" in proof:
        return " ".join("--set " + each for each in proof["set"])
    return "the version " + proof["version"]


def exit_codes_with(seeds, scenario, proof):
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "scenario.json")
        if "version" in proof:
            scenario["cluster"]["version"] = proof["version"]
        path.write_text(json.dumps(scenario), encoding="utf-8")
        return exit_codes(seeds, path, [] if "version" in proof else in_words(proof).split())


def check_words(scenario):
    """What a reader is told before the run."""
    for key in ("title", "story", "expect"):
        if not scenario.get(key):
            yield f"it has no {key}"
    story = scenario.get("story", "")
    sentences = [len(each.split()) for each in re.split(r"(?<=[.!?])\s+", story) if each]
    words = len(story.split())
    if not SENTENCES[0] <= len(sentences) <= SENTENCES[1]:
        yield f"its story has {len(sentences)} sentences, not {SENTENCES[0]} to {SENTENCES[1]}"
    if max(sentences, default=0) > LONGEST:
        yield f"a sentence of its story has {max(sentences)} words; {LONGEST} are the most"
    if not WORDS[0] <= words <= WORDS[1]:
        yield f"its story has {words} words, not {WORDS[0]} to {WORDS[1]}"
    # That a run really puts them to the test is the program's own judgement: else it ends as vacuous.
    exposes = len(scenario.get("exposes", []))
    if not EXPOSES[0] <= exposes <= EXPOSES[1]:
        yield f"it exposes {exposes} invariants, not {EXPOSES[0]} to {EXPOSES[1]}"


def first_imbalance(runs):
    texts = (f"seed {run['seed']} has an imbalance: {text}" for run in runs for text in run["impact"]["imbalances"])
    return next(texts, None)


def exit_codes(seeds, path, extra):
    """Of each seed; a string if the program did not get so far, or if the totals of a run do not balance."""
    command = [PROGRAM, "run", str(path), "--seeds", f"{seeds[0]}:{seeds[-1]}", "--format", "json"] + extra
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, timeout=280)
    try:
        runs = json.loads(result.stdout)["runs"]
    except (ValueError, KeyError):
        return f"exit code {result.returncode}: {result.stderr.strip()[:300]}"
    # A planted defect may invent records.
    if "--defect" not in extra and (imbalance := first_imbalance(runs)):
        return imbalance
    codes = [run["exit"] for run in runs]
    return codes if len(codes) == len(seeds) else f"{len(codes)} runs instead of {len(seeds)}"


def seeds_where(seeds, codes, is_bad):
    return ", ".join(f"{seed} ({code})" for seed, code in zip(seeds, codes) if is_bad(code))


def check_scenario(seeds, library, name):
    yield from check_words(library.read(name))
    codes = exit_codes(seeds, library.path(name), [])
    if isinstance(codes, str):
        yield codes
        return
    if bad := seeds_where(seeds, codes, lambda code: code != PASSED):
        yield f"it does not hold with every seed; seeds and exit codes: {bad}"
    proofs = library.awake.get(name, [])
    if not proofs:
        yield "nothing in tests/checks/library_awake.json turns it red"
    for proof in proofs:
        codes = exit_codes_with(seeds, library.read(name), proof)
        if isinstance(codes, str):
            yield f"{in_words(proof)}: {codes}"
        elif asleep := seeds_where(seeds, codes, lambda code: code not in RED):
            yield f"{in_words(proof)} does not turn it red; seeds and exit codes: {asleep}"


def check_complete(library):
    for name in library.names():
        if name not in library.awake:
            yield f"{name} is missing in tests/checks/library_awake.json"
    for name in library.awake:
        if name not in library.names():
            yield f"tests/checks/library_awake.json names {name}, which is no file"
    titles = {}
    for name in library.names():
        title = library.read(name).get("title")
        if title in titles:
            yield f"{name} has the title of {titles[title]}"
        titles[title] = name


LIBRARY = Library(ROOT / "scenarios/library", ROOT / "tests/checks/library_awake.json")


@pytest.mark.parametrize("name", LIBRARY.names())
@pytest.mark.parametrize("seeds", [pytest.param(QUICK_SEEDS, id="quick"),
                                   pytest.param(LONG_SEEDS, id="long", marks=pytest.mark.long)])
def test_scenario(seeds, name):
    """A scenario has its words, holds with each seed, and fails with what library_awake.json plants or changes"""
    same(list(check_scenario(seeds, LIBRARY, name)), [])


def test_complete():
    """library_awake.json has exactly the scenarios of the folder, and no title appears twice"""
    same(list(check_complete(LIBRARY)), [])


@pytest.mark.long
def test_planted_offences():
    """The checks find an offence of each kind"""
    name = "leader-crash"
    proofs = LIBRARY.awake[name]

    def found(change, awake, files):
        with tempfile.TemporaryDirectory() as folder:
            scenarios = pathlib.Path(folder, "library")
            scenarios.mkdir()
            table = pathlib.Path(folder, "awake.json")
            table.write_text(json.dumps(awake), encoding="utf-8")
            for copy in files:
                scenario = LIBRARY.read(name)
                scenario["title"] += " " + copy
                change(scenario)
                (scenarios / (copy + ".json")).write_text(json.dumps(scenario), encoding="utf-8")
            library = Library(scenarios, table)
            return " | ".join([*check_scenario(QUICK_SEEDS, library, name), *check_complete(library)])

    def nothing(_):
        pass

    def expects_too_much(scenario):
        scenario["expect"].append({"at": "9s", "leader(t-0)": "b1"})

    def expects_too_little(scenario):
        scenario["expect"] = [{"at": "9s", "leader(t-0)": "b2"}]

    def has_no_key(key):
        return lambda scenario: scenario.pop(key)

    def tells(story):
        return lambda scenario: scenario.update(story=story)

    def exposes(*rows):
        return lambda scenario: scenario.update(exposes=list(rows))

    def is_called(title):
        return lambda scenario: scenario.update(title=title)

    good = {name: proofs}
    both = {name: proofs, "copy": proofs}
    plants = [
        ("does not hold with every seed", expects_too_much, good, [name]),
        ("does not turn it red", expects_too_little, good, [name]),
        ("no title", has_no_key("title"), good, [name]),
        ("no story", has_no_key("story"), good, [name]),
        ("no expect", has_no_key("expect"), good, [name]),
        ("1 sentences", tells("word " * 50 + "end."), good, [name]),
        ("a sentence of its story has 25 words", tells("word " * 24 + "end. " + "More " * 19 + "end."), good, [name]),
        ("4 words", tells("Too short. By far."), good, [name]),
        ("exposes 0 invariants", has_no_key("exposes"), good, [name]),
        ("exposes 1 invariants", exposes("clean-election"), good, [name]),
        ("seeds and exit codes: 1 (12)", exposes("clean-election", "no-phantom"), good, [name]),
        ("has the title of", is_called("The same"), both, ["copy", name]),
        ("nothing in tests/checks/library_awake.json", nothing, {name: []}, [name]),
        ("missing in tests/checks/library_awake.json", nothing, {}, [name]),
        ("which is no file", nothing, both, [name]),
        ("exit code 64", nothing, {name: [{"defect": "no-such-defect"}]}, [name]),
    ]
    same(found(nothing, good, [name]), "")
    for wanted, change, awake, files in plants:
        has(found(change, awake, files), wanted)
