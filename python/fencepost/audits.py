"""The worst that can happen to a cluster, as Python has it: what `fencepost audit --format json` prints."""

import html
import json
from collections.abc import Iterable, Mapping
from typing import Any, Unpack

from fencepost.options import File, Options
from fencepost.program import ScenarioError, require
from fencepost.result import Scenario, _asked, _warn

HARMS = {
    "records_lost": "acks=all lost",
    "acks1_records_lost": "acks=1 lost",
    "writes_refused_us": "writes refused",
    "leaderless_us": "no leader",
}
COLUMNS = {1: "one_failure", 2: "two_failures"}


class Audit(dict[str, Any]):
    """What `fencepost audit --format json` prints, parsed. A notebook shows it as a table."""

    @property
    def ok(self) -> bool:
        """Whether `fencepost audit` passes: no harm is avoidable, and all input that matters was understood."""
        return bool(self["passes"] == "yes")

    def __bool__(self) -> bool:
        """The same as `ok`, so that `assert fencepost.audit(...)` can fail."""
        return self.ok

    def tolerates(self, failures: int) -> bool:
        """Whether `--tolerate` passes: so many failures, 1 or 2, lose no records and stop no writes."""
        if failures not in COLUMNS:
            raise ValueError("an audit tries one or two failures")
        return bool(self["tolerates"][failures - 1] == "yes")

    def markdown(self) -> str:
        """The findings as `--format markdown` prints them, for a pull request."""
        return str(self["markdown"])

    def records(self) -> list[dict[str, Any]]:
        """A row for each kind of topic and number of failures: `pandas.DataFrame(audit.records())` is the table."""
        return [
            {"topics": ", ".join(kind["topics"]), "partitions": kind["partitions"], "failures": failures}
            | {harm: kind[column][harm] for harm in HARMS}
            for kind in self["kinds"]
            for failures, column in COLUMNS.items()
        ]

    def __repr__(self) -> str:
        return f"<Audit: {self['answer']}>"

    def _repr_html_(self) -> str:
        rows = "<tr><th>topics</th><th></th><th>one failure</th><th>two failures</th></tr>"
        for kind in self["kinds"]:
            topics = html.escape(", ".join(kind["topics"]))
            style = "width: 20%; text-align: left; vertical-align: top; border-top: 1px solid"
            head = f'<th rowspan="{len(HARMS) + len(kind["racks"])}" style="{style}">{topics}</th>'
            for harm, label in HARMS.items():
                cells = "".join(f"<td>{_cell(kind[column], harm)}</td>" for column in COLUMNS.values())
                rows += f"<tr>{head}<td>{label}</td>{cells}</tr>"
                head = ""
            for rack in kind["racks"]:
                text = f"without {rack['rack']}, writes are refused by {', '.join(rack['refusing'])}"
                rows += f'<tr><td>rack outage</td><td colspan="2">{html.escape(text)}</td></tr>'
        below = [f"{row['setting']}: {'; '.join(row['effects'])}" for row in self["settings"]]
        below.append("Not tried: " + "; ".join(self["not_tried"]))
        items = "".join(f"<li>{html.escape(line)}</li>" for line in below)
        assumed = "".join(f"<p><i>{html.escape(line)}</i></p>" for line in self["assumptions"])
        findings = "".join(map(_finding, self["findings"]))
        answer = f"<p><b>{html.escape(self['answer'])}</b></p>"
        return f"{answer}{assumed}<ol>{findings}</ol><table>{rows}</table><ul>{items}</ul>"


def audit(
    scenario: Scenario | None = None,
    *,
    repair: str | None = None,
    pairs: int | None = None,
    accept: str | Iterable[str] = (),
    controller_racks: Iterable[str] = (),
    broker_racks: Iterable[str] = (),
    out: File | None = None,
    jobs: int = 0,
    **changes: Unpack[Options],
) -> Audit:
    """Audits the cluster of `scenario`, as run() takes it, or that of the files `properties` and `topics`.

    properties: every kind of file that `--from` reads. accept: globs of the topics whose findings are known.
    controller_racks: the rack of each dedicated controller. broker_racks: the rack of each broker.
    repair: when a failed machine is back, such as "10m". pairs: schedules with two failures for each class of
    partitions. out: the folder for the scenarios that the table names. The others are those of run().

    Raises ScenarioError if one of them is wrong.
    """
    asked = _asked(scenario, changes)
    sources = {change.split("=")[0] for change in asked.changes}
    has_files = bool(sources & {"--from", "--topics"})
    if (scenario is None) != has_files and not sources & {"--brokers", "--partitions", "--replicas", "--racks"}:
        raise ScenarioError("give either a scenario, or properties or topics")
    named = {"repair": repair, "pairs": pairs, "out": out, "jobs": jobs, "format": "json"}
    named["controller-racks"] = ",".join(controller_racks) or None
    named["broker-racks"] = ",".join(broker_racks) or None
    options = [f"--{name}={value}" for name, value in named.items() if value is not None]
    options += [f"--accept={glob}" for glob in ([accept] if isinstance(accept, str) else accept)]
    answer = require("audit", *asked.scenario, *options, *asked.changes, text=asked.text)
    _warn(answer)
    return Audit(json.loads(answer.out))


def _finding(finding: Mapping[str, Any]) -> str:
    title, cause, scenario = (html.escape(finding[part]) for part in ("title", "cause", "scenario"))
    fix = html.escape(finding["fix"].splitlines()[0] if finding["fix"] else "none found")
    return f"<li><b>{title}</b><br>{cause}<br>Fix: {fix}<br><code>{scenario}</code></li>"


def _cell(column: Mapping[str, Any], harm: str) -> str:
    if column[harm] == 0:
        return f"in none of {column['tried']:,} schedules"
    if harm in column["endless"]:
        worst = "to the end of the run"
    elif harm in column["until_repair"]:
        worst = f"{column[harm] / 1e6:.1f} s, past the repair"
    else:
        worst = f"{column[harm] / 1e6:.1f} s" if harm.endswith("_us") else f"yes, {column[harm]:,}"
    failure, file = (html.escape(column[part][harm]) for part in ("failures", "scenarios"))
    return f"<b>{worst}</b>: {failure}<br><code>{file}</code>"
