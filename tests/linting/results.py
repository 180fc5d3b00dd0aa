"""Prints the result of each check and the totals."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from linting.project import UnavailableError


@dataclass(frozen=True)
class Result:
    name: str
    verdict: str  # passed, failed or skipped
    details: str = ""


def unavailable(name: str, reason: UnavailableError) -> Result:
    return Result(name, "failed" if os.environ.get("CI") == "true" else "skipped", str(reason))


def attempt(name: str, check: Callable[[], str]) -> Result:
    """Runs a check, which returns its findings or an empty string."""
    try:
        findings = check()
    except UnavailableError as reason:
        return unavailable(name, reason)
    return Result(name, "failed" if findings else "passed", findings)


def report(results: Iterable[Result]) -> int:
    """Prints the results as they arrive. Returns the exit code."""
    totals: Counter[str] = Counter()
    for result in results:
        totals[result.verdict] += 1
        print(f"{result.verdict}: {result.name}", flush=True)
        for line in result.details.splitlines():
            print(f"  {line}".rstrip(), flush=True)
    skipped = f", {totals['skipped']} skipped" if totals["skipped"] else ""
    print(f"{totals['passed']} passed, {totals['failed']} failed{skipped}")
    return 1 if totals["failed"] else 0
