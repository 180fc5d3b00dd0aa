"""Runs of scenarios as Python has them: what `fencepost run --format json` prints, and what can be asked of a run."""

import html
import json
import operator
import os
import warnings
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Unpack

from fencepost.options import Options, arguments_of
from fencepost.program import Answer, FencepostError, ScenarioError, ScenarioWarning, as_argument, require

# A name of the library, the path of a file, or what such a file holds.
Scenario = str | os.PathLike[str] | Mapping[str, Any]

PAGE_HEIGHT = 720  # pixels of a notebook


@dataclass(frozen=True)
class Asked:
    """What a run was made of. The program makes the same run of it again."""

    scenario: tuple[str, ...]  # "-" stands for `text`; empty if the options describe the scenario
    text: str | None
    changes: tuple[str, ...] = field(repr=False)  # a traceback must not show a password among the settings
    folder: str  # in which a relative path holds

    def answer(self, command: str, *arguments: str) -> Answer:
        unknown = {"why": ("--expect=", "--never="), "report": ("--expect=", "--never=", "--invariants=")}
        changes = [change for change in self.changes if not change.startswith(unknown.get(command, ()))]
        return require(command, *self.scenario, *arguments, *changes, text=self.text, folder=self.folder)


class Run(dict[str, Any]):
    """One run: what `fencepost run --format json` prints, parsed, and what can be asked of it. A run is true if it
    passed."""

    def __init__(self, members: dict[str, Any], asked: Asked) -> None:
        super().__init__(members)
        self._asked = asked
        self._stamp = self._stamp_now()

    def __bool__(self) -> bool:
        return self.ok

    @property
    def ok(self) -> bool:
        """Every expectation was met, no invariant was broken, and the scenario allows each loss."""
        return self.verdict == "passed"

    @property
    def verdict(self) -> str:
        """ "passed", "safety violated", "not met" or "vacuous"."""
        return str(self["verdict"])

    @property
    def seed(self) -> int:
        return int(self["seed"])

    @property
    def fingerprint(self) -> str:
        """Two runs with the same one are the same, event by event."""
        return str(self["fingerprint"])

    @property
    def lost(self) -> int:
        """Acknowledged records that a later leader lacked, of all producers."""
        return sum(producer["lost"] for producer in self["producers"])

    @property
    def episodes(self) -> list[dict[str, Any]]:
        """What the clients suffered, when and why, in the order of time."""
        return list(self["impact"]["episodes"])

    @property
    def harms(self) -> dict[str, int]:
        """Every measure that `fencepost describe harms` lists. The keys of times end with _us."""
        return dict(self["impact"]["harms"])

    @property
    def harm_kinds(self) -> dict[str, str]:
        """For each of `harms`: "exact", "lower_bound" or "unmeasured". Only an exact value proves an upper limit."""
        return dict(self["impact"]["harm_kinds"])

    @property
    def checks(self) -> dict[str, dict[str, Any]]:
        """A session's checks on the application, by name, such as "lost". Each has a "state" ("held", "broken" or
        "not_visible"), "records", "allowed" and "text". A check that does not apply is absent."""
        return {check["name"]: dict(check) for check in self.get("session", {}).get("checks", ())}

    def text(self) -> str:
        """The run as `fencepost run` tells it, line by line, with the command that repeats it."""
        return self._again("run", "--color", "never")

    def why(self, event: str = "") -> str:
        """What led to an event, back to the faults, as `fencepost why` tells it: of a fact ("controller_elected"), a
        state ("leader(t-0) at 12s") or an invariant. Without one: of what went wrong."""
        return self._again("why", *([event] if event else []), "--color", "never")

    def page(self) -> str:
        """The run as an HTML page that needs nothing else, as `fencepost report` writes it."""
        return self._again("report", "--out", "-")

    def record(self) -> dict[str, Any]:
        """The figures of the run without any nesting: a row of a table. Times end with _us: microseconds."""
        producers = self["producers"]
        return {
            "name": self._name(),
            "kafka": self["kafka"],
            "seed": self.seed,
            "verdict": self.verdict,
            "ok": self.ok,
            "sent": sum(producer["sent"] for producer in producers),
            "acknowledged": sum(producer["acknowledged"] for producer in producers),
            "lost": self.lost,
            "longest_silence_us": max((producer["longest_silence_us"] for producer in producers), default=0),
            "leaderless_us": self._longest("no_leader"),
            "below_min_isr_us": self._longest("below_min_isr"),
            "events": self["events"],
            "fingerprint": self.fingerprint,
            # That key is the longest episode here.
            **{key: value for key, value in self.harms.items() if key != "below_min_isr_us"},
        }

    def _longest(self, kind: str) -> int:
        return max((one["until_us"] - one["from_us"] for one in self.episodes if one["kind"] == kind), default=0)

    def _name(self) -> str:
        return str(self["scenario"]) if self._asked.text is not None else Path(self["file"]).stem

    def _stamp_now(self) -> tuple[int, int] | None:
        """Another one once the file was written."""
        try:
            status = os.stat(os.path.join(self._asked.folder, self["file"]))
        except OSError:
            return None
        return status.st_mtime_ns, status.st_size

    def _again(self, command: str, *arguments: str) -> str:
        if self._stamp_now() != self._stamp:
            raise FencepostError(f"{self['file']} has changed since this run; run it again")
        return self._asked.answer(command, *arguments, *self.get("repeat_options", ["--seed", str(self.seed)])).out

    def __repr__(self) -> str:
        lost = f", {self.lost:,} acknowledged records lost" if self.lost and "failing_loss" not in self else ""
        reason = next(reasons(self), "")
        return f"<Run {self._name()}, seed {self.seed}: {self.verdict}{lost}{reason and '; '}{reason}>"

    def _repr_html_(self) -> str:
        # A frame of its own: the page's styles and keys stay out of the notebook, and it cannot reach the notebook.
        return (
            f'<iframe srcdoc="{html.escape(self.page())}" sandbox="allow-scripts" '
            f'style="width: 100%; height: {PAGE_HEIGHT}px; border: 0"></iframe>'
        )


class Runs(list[Run]):
    """Runs of one scenario with several seeds, in their order."""

    @property
    def ok(self) -> bool:
        return all(self)

    def records(self) -> list[dict[str, Any]]:
        """Run.record() of each: `pandas.DataFrame(runs.records())` is the table."""
        return [run.record() for run in self]

    @property
    def harms(self) -> dict[str, dict[str, Any]]:
        """The "median", the "worst" value, their kinds and the "worst_seed" of each of Run.harms."""
        spread = {}
        for key in self[0].harms if self else ():
            by_seed = dict(sorted((run.seed, run.harms[key]) for run in self))
            seed = max(by_seed, key=by_seed.__getitem__)
            values, kinds = zip(
                *sorted((run.harms[key], run.harm_kinds[key]) for run in self if "race" not in run), strict=False
            )
            middle = (len(values) - 1) // 2
            # An exact median could still move if a smaller value is not exact.
            may_move = kinds[middle] == "exact" and set(kinds[: middle + 1]) != {"exact"}
            spread[key] = {
                "median": values[middle],
                "median_kind": "lower_bound" if may_move else kinds[middle],
                "worst": by_seed[seed],
                "worst_kind": kinds[0] if len(set(kinds)) == 1 else "lower_bound",
                "worst_seed": seed,
            }
        return spread

    def __repr__(self) -> str:
        failed = [run for run in self if not run.ok]
        first = f"; the first: {failed[0]!r}" if failed else ""
        return f"<Runs: {len(self) - len(failed)} passed, {len(failed)} failed{first}>"


def run(scenario: Scenario | None = None, *, seed: int | None = None, **options: Unpack[Options]) -> Run:
    """Runs `scenario`: a name of the library, the path of a file, or a dict that holds what such a file does.

    The options are those of the command line, such as brokers=6, faults="crash b1 at 10s", settings={"acks": 1} or
    expect="writes_stopped <= 15s". Without a scenario they change the cluster of `properties`, or the default cluster.
    If a fault has a window or no time, and no seed is given, the result is the worst of the tried moments.

    Raises ScenarioError if one of them is wrong. A run that fails is a result: see Run.ok.
    """
    asked = _asked(scenario, options)
    chosen = [] if seed is None else ["--seed", str(operator.index(seed))]
    answer = asked.answer("run", "--format", "json", "--worst", *chosen)
    _warn(answer)
    return Run(json.loads(answer.out), asked)


def runs(
    scenario: Scenario | None = None,
    seeds: str | Iterable[int] = (),
    *,
    jobs: int = 0,
    **options: Unpack[Options],
) -> Runs:
    """Like run(), with each of `seeds`: "1:20" is 1 to 20, as is range(1, 21). jobs: how many at the same time; 0 is as
    many as there are cores."""
    asked = _asked(scenario, options)
    found = Runs()
    for text in [seeds] if isinstance(seeds, str) else _ranges(seeds):
        answer = asked.answer("run", "--format", "json", f"--seeds={text}", "--jobs", str(operator.index(jobs)))
        if not found:
            _warn(answer)
        found += [Run(members, asked) for members in json.loads(answer.out)["runs"]]
    if not found:
        raise ScenarioError("there are no seeds, so nothing would be run and nothing could fail")
    return found


def library() -> list[dict[str, Any]]:
    """The scenarios that run() knows by their names: "name", "title", "story" and "file" of each."""
    return list(json.loads(require("list", "--format", "json").out)["scenarios"])


def _asked(scenario: Scenario | None, options: Mapping[str, Any]) -> Asked:
    changes = arguments_of(options)
    if isinstance(scenario, Mapping):
        # Indented, so that the program can show the line of a mistake.
        return Asked(("-",), json.dumps(dict(scenario), indent=2, ensure_ascii=False), changes, os.getcwd())
    return Asked(() if scenario is None else (as_argument(os.fspath(scenario)),), None, changes, os.getcwd())


def _ranges(seeds: Iterable[int]) -> Iterator[str]:
    """Seeds that follow each other are one call of the program."""
    first = last = None
    for seed in map(operator.index, seeds):
        if last is not None and seed != last + 1:
            yield f"{first}:{last}"
            first = None
        first = seed if first is None else first
        last = seed
    if last is not None:
        yield f"{first}:{last}"


def _warn(answer: Answer) -> None:
    if answer.err.strip():
        warnings.warn(ScenarioWarning(answer.err.strip()), stacklevel=3)


def reasons(run: Run) -> Iterator[str]:
    """Why it did not pass, as far as a line has room. Run.text() has all of it."""
    yield from run.get("session", {}).get("problems", ())
    if "failing_loss" in run:
        yield run["failing_loss"]
    yield from run.get("problems", ())
    for row in run.checks.values():
        if run["session"]["strict"] and row["state"] == "broken" and not row["allowed"]:
            yield row["text"]
    for row in run["invariants"]:
        if not row["held"] and row["promised"]:
            yield f"{row['name']}: {row['what']}"
        elif row["expected"] and row["exposures"] == 0:
            yield f"{row['name']} was never exercised"
    for row in run["expectations"]:
        if not row["decided"]:
            yield f"expected {row['text']}; undecided{row['found'] and ': '}{row['found']}"
        elif not row["met"]:
            yield f"expected {row['text']}; found: {row['found'] or 'none'}"
    for row in run["faults"]:
        if not row["undo"] and not any(row["effects"].values()):
            yield f"{row['text']}: had no effect"
