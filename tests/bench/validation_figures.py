"""Measures the figures of docs/evidence/validation.md for evidence_pages.py. None depends on the machine's speed.

Each function returns one cell of that page's table."""

import json
import re
import statistics
import subprocess
import sys
import zlib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOUND = ROOT / "build/evidence"  # keeps the alarms of the unchanged model, and the surviving mutations
FAILED = (10, 11)
CONFORM_SEEDS = 200
GATE_SEEDS = 20
RANDOM_RUNS = 150_000
AUDITED_CLUSTERS = (101, 110)
MUTATIONS = 60


def output_of(*command: object, also: tuple[int, ...] = (), folder: Path = FOUND) -> str:
    """Returns the command's output. Ends the script unless the exit code is 0 or in `also`."""
    folder.mkdir(parents=True, exist_ok=True)
    words = [str(word) for word in command]
    ended = subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
    if ended.returncode not in (0, *also):
        sys.exit(f"`{' '.join(words)}` exited with {ended.returncode}\n{ended.stdout[-2000:]}{ended.stderr}")
    return ended.stdout


def fresh_seed(program: str) -> int:
    """Derives a seed from the program's commit, so that the model cannot have been adjusted to that seed."""
    seed = 100_000 + zlib.crc32(output_of(program, "--version").encode()) % 800_000
    print(f"The fresh seed is {seed}.", flush=True)
    return seed


def matches(program: str) -> str:
    options = ["--seeds", CONFORM_SEEDS, "--format", "json"]
    results = json.loads(output_of(program, "conform", ROOT / "tests/recordings", *options, also=FAILED))["recordings"]
    rates = {one["name"]: one["share"] / 10 for one in results if one["status"] in ("reproduced", "refuted")}
    return (
        f"{sum(rate > 0 for rate in rates.values())} of {len(rates)} are reproduced. The median recording "
        f"matches with {statistics.median(rates.values()):.0f} % of the seeds, "
        f"and the worst with {min(rates.values())} %."
    )


def noticed(program: str) -> str:
    script = "tests/random/noticed_defects.py"
    return output_of(sys.executable, ROOT / script, program).splitlines()[-1] + "."


def defect_names(program: str) -> list[str]:
    return re.findall(r"^([a-z0-9-]+)(?:  .*)?\n ", output_of(program, "describe", "defects"), re.M)


def defects(program: str) -> str:
    missed = []
    for name in defect_names(program):
        options = ["--protocol", "--defect", name, "--no-baseline"]
        output = output_of(program, "test", *options, also=(*FAILED, 12), folder=FOUND / "defects")
        if not re.search(r"^FAIL ", output, re.M):
            missed.append(f"`{name}`")
    return f"It fails for all but {len(missed)} of them, and misses {', '.join(missed) or 'none'}."


def alarms(program: str) -> str:
    first = fresh_seed(program)
    seeds = range(first, first + GATE_SEEDS)
    outputs = [output_of(program, "test", "--protocol", "--seed", seed, also=FAILED) for seed in seeds]
    text = "".join(outputs)
    (FOUND / "alarms.txt").write_text(text, encoding="utf-8")
    failures = sum(bool(re.search(r"^FAIL ", output, re.M)) for output in outputs)
    findings = len(re.findall(r"^FINDING ", text, re.M))
    # A failing gate ends at the schedule that it names.
    counts = re.findall(r"^(?:PASS|FAIL)  random clusters: (?:schedule )?([\d,]+)", text, re.M)
    runs = sum(int(count.replace(",", "")) for count in counts)
    absolute = text.count("No baseline excuses an absolute invariant")
    return (
        f"It failed with {failures} of {len(seeds)} seeds. It listed {findings} more alarms in {runs:,} random "
        f"runs, and {absolute} breaches of absolute invariants."
    )


def suspended(program: str) -> str:
    command = f"find --all --runs {RANDOM_RUNS} --seed 11"
    # A folder for each commit, because `find` would resume an older search.
    options = ["--out", f"random-{fresh_seed(program)}", "--format", "json"]
    checked = json.loads(output_of(program, *command.split(), *options, also=(*FAILED, 14)))["checked"]
    percent = 100 * checked["suspended_runs"] / checked["runs"]
    return f"They do in {percent:.0f} % of the runs."


def audits(program: str) -> str:
    script = "tests/random/audits.py"
    output = output_of(sys.executable, ROOT / script, program, *AUDITED_CLUSTERS, also=(1,))
    (result,) = re.findall(r"^\d+ clusters, .*", output, re.M)
    return f"{result}."


def mutations(program: str) -> str:
    seed = fresh_seed(program)
    output = output_of(ROOT / "tests/mutations", "--draw", MUTATIONS, "--seed", seed, "--enough", 0, folder=ROOT)
    FOUND.mkdir(parents=True, exist_ok=True)
    (FOUND / "mutations.txt").write_text(output, encoding="utf-8")
    rows = re.findall(r"(\d+) of +(\d+) noticed$", output, re.M)
    caught, tried = (sum(int(row[column]) for row in rows) for column in (0, 1))
    return f"They noticed {caught} of {tried} random changes."


PARTS = {part.__name__: part for part in (matches, alarms, suspended, audits, defects, noticed, mutations)}
