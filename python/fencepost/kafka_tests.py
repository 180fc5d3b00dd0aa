"""Tests of Kafka's own code: `fencepost test --on-kafka`."""

import json
import os
from collections.abc import Iterable
from typing import Any, Unpack

from fencepost.options import File, Options
from fencepost.program import BAD_SCENARIO, WRONG_USAGE, FencepostError, ScenarioError, call
from fencepost.result import Scenario, _asked, _warn


class KafkaResult(dict[str, Any]):
    """What `fencepost test --on-kafka --format json` prints, parsed. The result is true if no scenario has failed."""

    def __bool__(self) -> bool:
        return self.ok

    def __repr__(self) -> str:
        return "\n".join([f"<KafkaResult: {self['passed']} passed, {self['failed']} failed>", *self.failures])

    @property
    def ok(self) -> bool:
        """An undecided scenario counts as failed, and a known bug of the suite does not."""
        return bool(self["failed"] == 0)

    @property
    def failures(self) -> list[str]:
        """A line for each check that prevents a pass, and the command that repeats each such scenario."""
        lines = []
        for scenario in (each for each in self["scenarios"] if each["exit"] != 0):
            for key, passed in (("invariants", "held"), ("expectations", "met"), ("faults", "effect")):
                rows = (row for row in scenario[key] if not row[passed])
                lines += [f"{scenario['name']}: {row.get('name') or row['text']}: {row['found']}" for row in rows]
            lines.append(f"again: {scenario['repeat']}")
        return lines


def on_kafka(
    scenario: Scenario | None = None,
    *,
    protocol: bool = False,
    kafka_home: File | None = None,
    classpath: File | Iterable[File] = (),
    seed: int | None = None,
    seeds: str | None = None,
    jobs: int = 0,
    **options: Unpack[Options],
) -> KafkaResult:
    """Plays a scenario, a folder or, with `protocol`, the suite on Kafka's code. The options are those of run().

    Raises ScenarioError if a scenario is wrong or cannot be played, and FencepostError if a tool is missing.
    """
    asked = _asked(scenario, options)
    entries = [classpath] if isinstance(classpath, (str, os.PathLike)) else classpath
    given = {"kafka-home": kafka_home and os.fspath(kafka_home), "seed": seed, "seeds": seeds, "jobs": jobs}
    given["classpath"] = ":".join(os.fspath(entry) for entry in entries) or None
    words = [f"--{name}={value}" for name, value in given.items() if value is not None]
    words += ["--on-kafka", "--quiet", "--format=json", *(["--protocol"] if protocol else [])]
    answer = call("test", *asked.scenario, *words, *asked.changes, text=asked.text)
    if not answer.out:
        raise (ScenarioError if answer.code in (WRONG_USAGE, BAD_SCENARIO) else FencepostError)(answer.err.strip())
    result = KafkaResult(json.loads(answer.out))
    if answer.code == BAD_SCENARIO:
        errors = ((one, row) for one in result["scenarios"] for row in one["problems"] if row["severity"] == "error")
        raise ScenarioError("\n".join(f"{one['file']}: {row['message']}" for one, row in errors))
    _warn(answer)
    return result
