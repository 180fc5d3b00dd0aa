#!/usr/bin/env python3
"""Measures the simulator's figures in docs/evidence again, and rewrites them. Use a quiet machine.

Each part is between <!-- measured: NAME --> and <!-- end -->. The part `machine` names the machine of most times, and
a time from any other machine ends with its own. A part is written as soon as it is complete, so name the remaining
parts to continue after an interruption. `serving` needs kcat, `page` the tools of the browser tests, and `growth` 3 GB
of memory. New alarms are saved in build/evidence."""

import argparse
import json
import os
import platform
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import growth
import rates
import serving
import sizes
import validation_figures
from validation_figures import ROOT, output_of

PAGES = [ROOT / name for name in ("docs/evidence/performance.md", "docs/evidence/validation.md")]
ELECTIONS = ("election-of-controller", "election-of-partition-leader", "election-of-quorum-leader")
MOST_PARTITIONS = 30_000  # the next size alone takes most of a minute
SEARCH_RUNS = 3_000
NOTHING_FOUND = 14  # the exit code of a search that has used up its runs


def table(headings: list[str], rows: list[str]) -> str:
    return "\n".join([f"| {' | '.join(headings)} |", "|---|" + "---:|" * (len(headings) - 1), *rows])


def timed(program: str, *arguments: str, scenario: object = None) -> tuple[str, float]:
    """Returns the command's output and its elapsed seconds. `scenario` is its standard input."""
    with tempfile.TemporaryDirectory() as folder:
        start = time.monotonic()
        ended = subprocess.run(
            [program, *arguments], cwd=folder, input=json.dumps(scenario), capture_output=True, text=True, check=False
        )
        seconds = time.monotonic() - start
    if ended.returncode not in (0, NOTHING_FOUND):
        sys.exit(f"`{' '.join(arguments)}` exited with {ended.returncode}\n{ended.stdout[-500:]}{ended.stderr}")
    return ended.stdout, seconds


def machine() -> str:
    model = re.search(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.M)
    processor = model[1] if model else platform.machine()
    return f"{len(os.sched_getaffinity(0))} cores, {processor}"


def one_run(program: str) -> str:
    rows = [sizes.row(program, *size) for size in sizes.SIZES if size[2] <= MOST_PARTITIONS]
    return "\n".join([sizes.HEADING, *rows])


def searches(program: str) -> str:
    rows = []
    for name in ("neutral", "kraft"):
        options = ["--runs", str(SEARCH_RUNS), "--jobs", "1", "--format", "json"]
        output, seconds = timed(program, "find", str(ROOT / f"tests/random/{name}.json"), *options)
        result = json.loads(output)
        runs = result["runs"]
        rows.append(f"| `{name}` | {runs:,} | {runs / seconds:,.0f} | {result['events'] // runs:,} |")
    return table(["scenario", "runs", "runs per second", "events per run"], rows)


def commands(program: str) -> str:
    def row(label: str, *arguments: str, scenario: object = None) -> str:
        output, seconds = timed(program, *arguments, "--format", "json", scenario=scenario)
        return f"| {label} | {json.loads(output)['runs']:,} | {seconds:.1f} s |"

    rows = [row(f"`find {name} --exhaustive`", "find", name, "--exhaustive") for name in ELECTIONS]
    topics = {f"t{i}": {"partitions": 9, "replicas": 3 if i % 4 else 2} for i in range(40)}
    racks = {"a": [1, 4], "b": [2, 5], "c": [3]}
    cluster = {"mode": "kraft", "version": "3.9", "brokers": 5, "racks": racks, "topics": topics}
    label = "`audit` of Kafka 3.9 with 5 brokers in 3 racks, 40 topics and 360 partitions"
    rows.append(row(label, "audit", "-", scenario={"cluster": cluster, "until": "60s"}))
    output, seconds = timed(program, "test", "--protocol")
    runs = sum(int(count.replace(",", "")) for count in re.findall(r"^PASS .*: ([\d,]+) ", output, re.M))
    rows.append(f"| `test --protocol` | {runs:,} | {seconds:.1f} s |")
    return table(["command", "runs", "elapsed time"], rows)


def moments(program: str) -> str:
    def cpu_seconds(command: str, fault: str) -> float:
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        timed(program, command, "--fault", fault)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime

    windows, whys = [], []
    for fault in ("cut b2 from b1", "crash b1", "pause b1"):
        exact = f"{fault} at 10s for 60s"
        calls = [("run", exact), ("run", f"{fault} for 60s"), ("why", exact)]
        rounds = [[cpu_seconds(*call) for call in calls] for _ in range(5)]
        one, window, why = (statistics.median(times[i] for times in rounds) for i in range(len(calls)))
        windows.append(window / one)
        whys.append(why / one)
    return (
        "For a cut, a crash and a pause in the default cluster, a `--fault` without a time costs "
        f"{min(windows):.0f} to {max(windows):.0f} times the CPU time of\none `run`, and `why` costs "
        f"{min(whys):.0f} to {max(whys):.0f} times (medians of five alternating runs)."
    )


def pairs(program: str) -> str:
    options = ["--exhaustive", "--failures", "2", "--runs", "1", "--format", "json"]
    counts = [json.loads(timed(program, "find", name, *options)[0])["schedules"] for name in ELECTIONS]
    return f"With `--failures 2`, these elections have {min(counts):,} to {max(counts):,} schedules."


def page(program: str) -> str:
    options = ["--config", "scripts.config.ts", "--workers", "1", "benchmark"]
    output = output_of(ROOT / "tests/pages/run", program, *options, folder=ROOT)
    output = output.replace("#new", "the starter cluster").replace("#library=", "")
    output = re.sub(r"([\d,]+) bytes", lambda found: f"{int(found[1].replace(',', '')) / 1e6:.1f} MB", output)
    rows = [f"| {what} | {int(ms) / 1000:.2f} s |" for what, ms in re.findall(r"(\w.*): median (\d+) ms", output)]
    (size,) = re.findall(r"size of the file: (.*)", output)
    (frames,) = re.findall(r"Play: (\S+)", output)
    summary = f"The playground has {size}, and plays at {float(frames):.0f} frames per second."
    return f"{table(['action', 'time'], rows)}\n\n{summary}"


PARTS = {
    "sizes": one_run,
    "moments": moments,
    "growth": growth.table,
    "rates": rates.table,
    "searches": searches,
    "commands": commands,
    "serving": serving.table,
    "page": page,
    "pairs": pairs,
    **validation_figures.PARTS,
}


def with_part(content: str, name: str, text: str, measured_on: str) -> str:
    """Replaces a part of a page. All other parts keep their machines, even if the page's usual machine changes."""
    cell = re.compile(rf"(?<=<!-- measured: {name} -->)[^\n]*?(?=<!-- end -->)")
    if cell.search(content):  # a part within a row of a table
        return cell.sub(lambda _: text, content)
    pattern = re.compile(r"(?<=<!-- measured: )(\w+) -->\n(.*?)\n*(?:\*Machine: ([^\n]*)\.\*\n)?(?=<!-- end -->)", re.S)
    parts = {key: (body, own) for key, body, own in pattern.findall(content)} | {name: (text, measured_on)}
    written = {key: body for key, (body, _) in parts.items()}
    if "machine" in parts:  # only a page with times names machines
        usual = parts.pop("machine")[1]
        machines = {key: own or usual for key, (_, own) in parts.items()}
        usual = statistics.mode(machines.values())
        written["machine"] = f"*Machine: {usual}.*"
        written |= {key: f"{written[key]}\n\n*Machine: {own}.*" for key, own in machines.items() if own != usual}
    return pattern.sub(lambda found: f"{found[1]} -->\n{written[found[1]]}\n", content)


def write_part(name: str, text: str) -> None:
    paths = [path for path in PAGES if f"<!-- measured: {name} -->" in path.read_text(encoding="utf-8")]
    if not paths:
        sys.exit(f"no page has a part named {name}")
    for path in paths:
        path.write_text(with_part(path.read_text(encoding="utf-8"), name, text, machine()), encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="an optimised build of a commit without local changes")
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"{', '.join(PARTS)}; the default is all of them")
    options = parser.parse_args()
    if unknown := sorted(set(options.parts) - set(PARTS)):
        parser.error(f"there is no part named {unknown[0]}")
    program = str(options.program.resolve())
    for name in options.parts or PARTS:
        start = time.monotonic()
        text = PARTS[name](program)
        print(f"{text}\n{name} took {time.monotonic() - start:.0f} s\n", flush=True)
        write_part(name, text)


if __name__ == "__main__":
    main()
