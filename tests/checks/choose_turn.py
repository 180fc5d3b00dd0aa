#!/usr/bin/env python3
"""Prints the turn of slow checks that a change needs: `choose_turn.py NUMBER TURN...`, in a Git checkout.

A change of the checks of Kafka's code always gets their turn. Otherwise the turn that covers most of the changed files
wins. NUMBER, which comes from the commit's hash, breaks a tie, and chooses among all turns if none covers a file."""

from __future__ import annotations

import sys

from changed_files import changed_paths

PLAYER = "kafka/player/fencepost_player/"
# A weaker check turns no other test red, so this one cannot be outvoted by other files.
OF_CHECKS = "kafka-bugs"
# The beginnings of the paths that each slow check covers.
COVERED = {
    "applications": (
        *("examples/", f"{PLAYER}application/", "kafka/jvm/launcher/fencepost/loading/", "kafka/script/requests"),
        *(f"tests/jvm/{name}" for name in ("application", "debugging", "launcher", "requests", "service")),
    ),
    "audits": ("tools/audit/", "tools/cluster_files/"),
    "clients": ("tools/wire/", "cli/serve/sockets", "tests/real_clients/"),
    "debian-toolchain": ("meson.build", "meson_options.txt"),
    "drills": (
        *("cli/serve/", "cli/process/", "sim/run/application_checks", "sim/run/session_verdict", "reports/run/drill"),
        *(f"tools/wire/{name}" for name in ("activity", "backlog", "drill", "habits", "sequels", "visitor", "writers")),
        *(f"tests/real_clients/{name}" for name in ("account", "drill", "python/reported_twins", "python/twins")),
    ),
    "frameworks": ("examples/orders/", "tests/jvm/frameworks", "tests/jvm/database", "tests/jvm/junit/databases/"),
    "junit": ("kafka/junit/", "tests/jvm/junit", "tests/jvm/maven_projects"),
    OF_CHECKS: (
        *(f"{PLAYER}{name}/" for name in ("inspection", "invariants", "kafka_files", "workloads")),
        *("kafka/history/", "kafka/verdict/", "scenarios/kafka/fixed/", "tests/jvm/scenarios/verdicts/"),
        *("tests/jvm/fixed_bugs_test", "tests/jvm/verdicts_test"),
    ),
    "kafka-suite": ("scenarios/kafka/", "kafka/script/", f"{PLAYER}cluster/", f"{PLAYER}faults/"),
    "known-bugs": ("kafka/search/", f"{PLAYER}search/", "tests/jvm/known_bugs_test"),
    "linters": ("tests/lint",),
    "macos": ("tests/build-for-macos", "subprojects/"),
    "manual": ("tests/checks/transcripts",),
    "older-jdks": (f"{PLAYER}machines/virtual/asm", f"{PLAYER}machines/virtual/jdk", "tests/jvm/jdk_test"),
    "packages": ("packaging/", "pyproject.toml", "tests/packages"),
    "pages": ("playground/", "reports/page/", "reports/scene/", "scenarios/lessons/", "tests/pages/"),
    "places": (
        *("scenarios/plan/code_places", f"{PLAYER}faults/places", f"{PLAYER}releases/code_places"),
        *(
            f"{PLAYER}explanation/",
            "kafka/report/played_trace",
            "kafka/verdict/breach_trace",
            f"{PLAYER}cluster/probes",
            f"{PLAYER}search/rare_places",
            "tests/jvm/places_test",
            "tests/jvm/searched_places_test",
            "tests/jvm/why_test",
        ),
    ),
    "properties": ("sim/run/", "tools/remedies/"),
    "real-kafka": ("cli/collect/", "tests/real_kafka/live_audit"),
    "rehearsal": ("cli/kafka/", PLAYER, "tools/rehearse/", "tests/real_kafka/rehearsal"),
    "sanitized-tests": ("scenarios/json/", "scenarios/plan/"),
    "sanitizers": ("model/base/", "sim/kernel/"),
    "searches": ("model/", "sim/search/", "tests/random/"),
    "threads": ("sim/run/experiment/",),
    "upgrades": (f"{PLAYER}faults/upgrades", "scenarios/plan/upgrade", "tests/jvm/upgrade_test"),
    "virtual": ("kafka/jvm/", f"{PLAYER}machines/virtual/", "tests/jvm/"),
}
# This file changes along with sources of any kind.
GENERATED = "tests/linting/tidied.txt"


def check_for(path: str) -> str:
    """Returns the check with the longest matching beginning, or ""."""
    matches = [(len(start), check) for check, starts in COVERED.items() for start in starts if path.startswith(start)]
    return "" if not matches or path == GENERATED or path.endswith(".md") else max(matches)[1]


def choose(paths: list[str], number: int, turns: list[str]) -> str:
    checks = [check_for(path) for path in paths]
    if OF_CHECKS in checks:
        return next(turn for turn in turns if OF_CHECKS in turn.split())
    covered = {turn: sum(checks.count(check) for check in turn.split()) for turn in turns}
    best = [turn for turn in turns if covered[turn] == max(covered.values())]
    return best[number % len(best)]


if __name__ == "__main__":
    print(choose(changed_paths(), int(sys.argv[1]), sys.argv[2:]))
