"""Makes the trace of a broken invariant. kafka/verdict/breach_trace.h describes the result."""

import json
from pathlib import Path

from fencepost_player import facts
from fencepost_player.application.hosts import log_of
from fencepost_player.errors import WrongArgumentError
from fencepost_player.explanation import requests
from fencepost_player.explanation.changes import STORED, Changes
from fencepost_player.explanation.logged_lines import last_exception, line_rows
from fencepost_player.explanation.rows import Row, Weight, condensed, most_relevant
from fencepost_player.explanation.subject import Subject, subject_of
from fencepost_player.invariants.looks import Look, read_look
from fencepost_player.kafka_files.logged_errors import Entry, entries_of
from fencepost_player.kafka_files.stored_records import Numbered
from fencepost_player.script import Script

_SHOWN = 60  # rows
_LOOK = 0.002  # seconds; a line's clock counts whole milliseconds, and the player looks just after the line


def _lines_of(path: Path) -> list[str]:
    return path.read_text(errors="replace").splitlines() if path.exists() else []


def _names_of(subject: Subject) -> list[str]:
    return [
        name for each in (subject.partitions, subject.topics, subject.servers, subject.clients) for name in sorted(each)
    ]


def _rows_of_logs(
    logs: dict[str, list[Entry]], script: Script, hosts: dict[str, str], subject: Subject, zero: float
) -> list[Row]:
    rows = line_rows(
        {host: [each for each in log if not each.message.startswith(requests.PREFIX)] for host, log in logs.items()},
        {each.name: each.id for each in script.servers},
        subject,
        zero,
    )
    for host, log in logs.items():
        logged = (each for each in log if each.time >= zero and each.message.startswith(requests.PREFIX))
        rows += filter(None, (requests.request_row(each, host, hosts, subject) for each in logged))
    return rows


def trace_of(script: Script, folder: Path, invariant: str) -> facts.Row:
    """Raises WrongArgumentError unless the play in that folder has broken the invariant."""
    findings = json.loads((folder / "findings.json").read_text())
    breach = next((each for each in findings["invariants"] if each["name"] == invariant and "what" in each), None)
    if breach is None:
        raise WrongArgumentError(f"the play in {folder} has not broken {invariant}")
    zero, hosts = findings["zero"], findings["hosts"]
    end, wrong_at = (zero + breach.get(key, breach["at_ms"]) / 1000 for key in ("at_ms", "since_ms"))
    lines = (line for line in _lines_of(folder / "logs/looks.jsonl") if line.startswith("{"))
    history: list[Look] = [look for look in map(read_look, lines) if look.t <= end + _LOOK]
    text = " ".join(breach[key] for key in ("node", "partition", "what"))
    subject = subject_of(script, text, [fact for look in history for fact in look.facts])
    logs = {
        host: [each for each in entries_of(_lines_of(folder / f"logs/{log_of(host)}.log")) if each.time <= end + _LOOK]
        for host in hosts.values()
    }
    content = Numbered(*breach["content"]) if isinstance(breach["content"], list) else breach["content"]
    changes = Changes(subject, {each.id: each.name for each in script.servers}, content)
    rows = [*_rows_of_logs(logs, script, hosts, subject, zero), *changes.rows(history)]
    of_boot = (each._replace(weight=Weight.ROUTINE) for each in rows if each.t < zero and each.who == STORED)
    rows = condensed([*of_boot, *(each for each in rows if each.t >= zero)], wrong_at + _LOOK)
    shown = most_relevant(rows, wrong_at, _SHOWN)
    cause_at = zero + breach["cause_ms"] / 1000 if "cause_ms" in breach else None
    concerned = frozenset({breach["node"], *subject.servers, *subject.clients})
    exception = last_exception(logs, concerned, cause_at, end - _LOOK)

    def micros(t: float) -> int:
        return round((t - float(zero)) * 1e6)

    return {
        "subjects": _names_of(subject),
        "wrong_us": micros(wrong_at),
        "end_us": micros(end),
        "has_requests": any(each.message.startswith(requests.PREFIX + "{") for log in logs.values() for each in log),
        "rows": [
            {"at_us": micros(each.t), "who": each.who, "what": each.what, "is_shown": place in shown}
            for place, each in enumerate(rows)
        ],
        "exception": exception and {"who": exception[0], "at_us": micros(exception[1]), "lines": exception[2]},
    }
