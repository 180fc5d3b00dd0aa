#!/usr/bin/env python3
"""Draws one-line defects in Kafka's bytecode, and counts those that scenarios of the suite catch. CI does not run it.

1. Each scenario is played without a defect, which shows the lines that it runs.
2. The seed draws ten of those lines for each subject, and one edit for each line.
3. Each defect is played on the scenarios that run it, until one catches it.

FOLDER keeps the draw, and the plays of each round. A second call plays only what is missing. A round with another name
can use another PROGRAM on the same defects. drawn_defects.md has the results.
"""

import argparse
import json
import os
import random
import resource
import shutil
import subprocess
from collections import Counter
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from kafka_edits import HERE, java_with_asm

VERSION = "4.4"
SCENARIOS = [
    "brokers-restart-in-turn",
    "consumer-protocol-outlives-coordinator",
    "eligible-replica-leads",
    "group-outlives-coordinator",
    "joining-follower-counts",
    "leader-fails-over",
    "old-leader-truncates",
    "unclean-election-comes-last",
]
STORAGE, GROUP = "org.apache.kafka.storage.internals", "org.apache.kafka.coordinator.group"
COMMIT_VALIDATION = r"(lambda\$)?validate(OffsetCommit|Member).*"
Subjects = dict[str, dict[str, str]]  # each class has a regular expression for its methods
SUBJECTS: Subjects = {
    "producer state": {
        f"{STORAGE}.log.{name}": ".*" for name in ("ProducerStateManager", "ProducerAppendInfo", "ProducerStateEntry")
    },
    "log": {
        **{f"{STORAGE}.log.{name}": ".*" for name in ("UnifiedLog", "LocalLog", "LogSegment", "LogLoader")},
        f"{STORAGE}.epoch.LeaderEpochFileCache": ".*",
    },
    "group offsets": {
        f"{GROUP}.OffsetMetadataManager": ".*",
        f"{GROUP}.OffsetMetadataManager$Offsets": ".*",
        f"{GROUP}.classic.ClassicGroup": COMMIT_VALIDATION,
        f"{GROUP}.modern.consumer.ConsumerGroup": COMMIT_VALIDATION,
    },
}
SEED, LINES_PER_SUBJECT = 1, 10
NO_DEFECT = -1
# From the best outcome to the worst.
OUTCOMES = BY_INVARIANT, BY_EXPECTATION, UNDECIDED, SURVIVED = (
    "caught by an invariant",
    "caught only by an expectation",
    "undecided",
    "survived",
)


@dataclass(frozen=True)
class Site:
    """A possible defect. `number` turns it on."""

    number: int
    subject: str
    owner: str
    method: str
    line: int
    edit: str

    def __str__(self) -> str:
        return f"{self.number} {self.owner.rpartition('.')[2]}.{self.method}:{self.line}, {self.edit}"


@dataclass(frozen=True)
class Play:
    outcome: str
    reason: str
    cpu_ms: int
    reached: list[int]  # the numbers of the sites


def prepared_sites(folder: Path, subjects: Subjects) -> list[Site]:
    """Writes one class path for all defects, because the player prepares and archives each new class path."""
    table, classes = folder / "sites.tsv", folder / "classes"
    if not table.exists():
        java = java_with_asm(VERSION)
        javac = Path(java[0]).with_name("javac")
        subprocess.run([javac, "-d", classes, HERE / "bytecode/DefectSwitch.java"], check=True)
        pairs = [word for owners in subjects.values() for pair in owners.items() for word in pair]
        table.write_bytes(subprocess.check_output([*java, HERE / "bytecode/AddSwitches.java", classes, *pairs]))
    subject_of = {owner: subject for subject, owners in subjects.items() for owner in owners}
    rows = enumerate(line.split("\t") for line in table.read_text().splitlines())
    return [Site(number, subject_of[row[0]], row[0], row[1], int(row[2]), row[3]) for number, row in rows]


def outcome_of(result: dict[str, Any]) -> tuple[str, str]:
    """Takes the JSON of `run --on-kafka`, and returns an outcome with its reason."""
    if broken := [row["name"] for row in result.get("invariants", []) if not row["held"]]:
        return BY_INVARIANT, ", ".join(broken)
    if missed := [row["text"] for row in result.get("expectations", []) if row["decided"] and not row["met"]]:
        return BY_EXPECTATION, "; ".join(missed)
    return (SURVIVED, "") if result["exit"] == 0 else (UNDECIDED, result["verdict"])


def children_cpu_ms() -> int:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return round(1000 * (usage.ru_utime + usage.ru_stime))


@dataclass(frozen=True)
class Round:
    """The plays of one program."""

    program: Path
    folder: Path
    classes: Path
    site_count: int
    cpu_seconds: int  # for each process of a play; other load on the machine cannot change an outcome

    def play(self, defect: int, scenario: str) -> Play:
        place = self.folder / ("none" if defect == NO_DEFECT else str(defect)) / scenario
        stored = place / "play.json"
        if not stored.exists():
            shutil.rmtree(place, ignore_errors=True)
            place.mkdir(parents=True)
            stored.write_text(json.dumps(asdict(self._run(defect, scenario, place))))
        return Play(**json.loads(stored.read_text()))

    def _run(self, defect: int, scenario: str, place: Path) -> Play:
        reached = place / "reached"
        reached.write_bytes(bytes(self.site_count))
        command = [str(self.program), "run", "--on-kafka", str(HERE.parents[1] / f"scenarios/kafka/{scenario}.json")]
        command += ["--classpath", str(self.classes), "--out", str(place), "--format", "json", "--jobs", "1"]
        before = children_cpu_ms()
        done = subprocess.run(
            command,
            env={**os.environ, "DRAWN_DEFECT": str(defect), "DRAWN_DEFECT_REACHED": str(reached)},
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (self.cpu_seconds, self.cpu_seconds)),
            capture_output=True,
            text=True,
            check=False,
        )
        (place / "result.json").write_text(done.stdout)
        (place / "errors.txt").write_text(done.stderr)
        for disks in place.glob("*/disks"):
            shutil.rmtree(disks)
        outcome, reason = outcome_of(json.loads(done.stdout)) if done.stdout else (UNDECIDED, done.stderr.strip())
        if outcome == UNDECIDED and (failure := next(place.glob("*/failure.txt"), None)):
            reason = failure.read_text().partition("\n")[0]
        numbers = [number for number, byte in enumerate(reached.read_bytes()) if byte]
        return Play(outcome, reason, children_cpu_ms() - before, numbers)

    def play_without_defect(self, scenario: str) -> Play:
        """Exits unless the play passes, because a false alarm would count as a catch."""
        play = self.play(NO_DEFECT, scenario)
        if play.outcome != SURVIVED:
            place = self.folder / "none" / scenario
            raise SystemExit(f"{scenario} does not pass without a defect: {play.reason}\nto retry, delete {place}")
        return play


def drawn(sites: list[Site], seed: int, lines_per_subject: int) -> list[Site]:
    """Each line is equally likely, however many edits it has."""
    generator, chosen = random.Random(seed), []
    for subject in dict.fromkeys(each.subject for each in sites):
        lines: dict[tuple[str, int], list[Site]] = {}
        for site in sites:
            if site.subject == subject:
                lines.setdefault((site.owner, site.line), []).append(site)
        for line in sorted(generator.sample(sorted(lines), lines_per_subject)):
            chosen.append(generator.choice(lines[line]))
    return chosen


def fitting_scenarios(defect: Site, sites: list[Site], plays: dict[str, Play]) -> list[str]:
    """The first runs the rarest code of the defect's method, then of its subject. Among equals, it is the cheapest."""
    runs = Counter(number for play in plays.values() for number in play.reached)

    def rank(scenario: str) -> tuple[int, int, int]:
        near = [sites[number] for number in plays[scenario].reached if sites[number].subject == defect.subject]
        nearest = [site for site in near if (site.owner, site.method) == (defect.owner, defect.method)]
        in_method, in_subject = (sum(runs[site.number] - len(plays) for site in each) for each in (nearest, near))
        return in_method, in_subject, plays[scenario].cpu_ms

    return sorted((scenario for scenario, play in plays.items() if defect.number in play.reached), key=rank)


def stored_draw(folder: Path, sites: list[Site], first_round: Round) -> dict[Site, list[str]]:
    """Returns each defect with its fitting scenarios. Only the first call for a folder draws."""
    stored = folder / "draw.json"
    if not stored.exists():
        plays = {scenario: first_round.play_without_defect(scenario) for scenario in SCENARIOS}
        reached = [site for site in sites if any(site.number in play.reached for play in plays.values())]
        defects = drawn(reached, SEED, LINES_PER_SUBJECT)
        stored.write_text(json.dumps([(each.number, fitting_scenarios(each, sites, plays)) for each in defects]))
    return {sites[number]: scenarios for number, scenarios in json.loads(stored.read_text())}


def judged(defect: Site, scenarios: list[str], current: Round) -> tuple[str, str]:
    """Returns the best outcome, and where it occurred."""
    best = SURVIVED, ", ".join(scenarios)
    for scenario in scenarios:
        play = current.play(defect.number, scenario)
        if play.outcome in (BY_INVARIANT, BY_EXPECTATION):
            current.play_without_defect(scenario)
            return play.outcome, f"{scenario}: {play.reason}"
        if play.outcome == UNDECIDED:
            best = UNDECIDED, f"{scenario}: {play.reason}"
    return best


def parser_of_rounds(description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", metavar="PROGRAM", type=lambda text: Path(text).absolute())
    parser.add_argument("folder", metavar="FOLDER", type=lambda text: Path(text).absolute())
    parser.add_argument("--round", default="baseline", metavar="NAME", help="the name of this round (baseline)")
    return parser


def parsed_arguments() -> argparse.Namespace:
    parser = parser_of_rounds(__doc__)
    parser.add_argument("--survivors-of", metavar="NAME", help="play only what no invariant caught in that round")
    parser.add_argument("--only", type=int, nargs="+", metavar="NUMBER", help="play only these drawn defects")
    parser.add_argument("--scenarios", type=int, default=3, choices=range(1, 6), help="the most for a defect (3)")
    parser.add_argument("--cpu-seconds", type=int, default=60, metavar="N", help="end a play that spins (60)")
    return parser.parse_args()


def main() -> None:
    arguments = parsed_arguments()
    folder: Path = arguments.folder
    folder.mkdir(parents=True, exist_ok=True)
    sites = prepared_sites(folder, SUBJECTS)
    current = Round(arguments.program, folder / arguments.round, folder / "classes", len(sites), arguments.cpu_seconds)
    draw = stored_draw(folder, sites, current)
    defects = [each for each in draw if not arguments.only or each.number in arguments.only]
    if arguments.survivors_of:
        earlier = json.loads((folder / arguments.survivors_of / "outcomes.json").read_text())
        defects = [each for each in defects if earlier.get(str(each.number), BY_INVARIANT) != BY_INVARIANT]
    stored = current.folder / "outcomes.json"
    outcomes = json.loads(stored.read_text()) if stored.exists() else {}
    for defect in defects:
        outcome, where = judged(defect, draw[defect][: arguments.scenarios], current)
        print(f"{defect}\n    {outcome}: {where}", flush=True)
        outcomes[str(defect.number)] = outcome
        stored.write_text(json.dumps(outcomes))
    counts = Counter(outcomes[str(defect.number)] for defect in defects)
    costs = [json.loads(path.read_text())["cpu_ms"] for path in current.folder.glob("*/*/play.json")]
    print(", ".join(f"{counts[outcome]} {outcome}" for outcome in OUTCOMES))
    print(f"The round has {len(costs)} plays, which took {sum(costs) // 1000} CPU seconds.")


if __name__ == "__main__":
    main()
