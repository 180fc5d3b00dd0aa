"""Writes the members of findings.json. tools/rehearse/verdict/kafka_findings.h describes them."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timezone

from fencepost.rehearse.cluster.error_names import error_name
from fencepost.rehearse.facts import Row
from fencepost.rehearse.invariants.findings import Breach
from fencepost.rehearse.invariants.judge import Judge
from fencepost.rehearse.player import Player, Strike


def _clock(t: float) -> str:
    return datetime.fromtimestamp(t, timezone.utc).time().isoformat("milliseconds").replace(".", ",")


def _place(t: float, zero: float) -> Row:
    return {"at_ms": round((t - zero) * 1000), "clock": _clock(t)}


def _breach_row(breach: Breach, zero: float, hosts: Mapping[str, str]) -> Row:
    host, error = hosts.get(breach.node), breach.error
    row = {**_place(breach.t, zero), "what": breach.what, "file": f"{host}.log" if host else "looks.jsonl"}
    if error is not None and (error.exception or error.message not in breach.what):
        quote = f"exception, at {error.t - zero:.1f} s: {error.exception}" if error.exception else ""
        row["what"] += f"; the first {quote or f'error, at {error.t - zero:.1f} s: {error.message}'}"
        if not breach.concerns_records:
            row["clock"] = _clock(error.t)
    return row


def _strike_row(strike: Strike | None) -> Row | None:
    if strike is None:
        return None
    nodes = {"who": strike.effect.who, "from": strike.effect.sources, "to": strike.effect.to}
    return {"at_ms": strike.at_ms, "controller": strike.controller, **nodes}


def findings_of(judge: Judge, player: Player | None, zero: float, hosts: Mapping[str, str]) -> Row:
    """There is no player if the boot has failed. `zero` is in wall-clock seconds."""
    found = judge.findings
    refusals = [
        (each.sent_at or 0, f'Kafka refuses "{each.text}" with {error_name(each.error_code)}')
        for each in (player.faults.operator.requests if player else [])
        if each.error_code
    ]
    invariants = [
        {"name": name, "state": state, **(_breach_row(found.breaches[name], zero, hosts) if state == "broken" else {})}
        for name, state in found.states.items()
    ]
    return {
        "invariants": invariants,
        "reports": [{**_place(t, zero), "what": what} for t, what in [*refusals, *found.reports.values()]],
        "undecided": [vars(each) for each in player.agenda.deviations] if player else [],
        "strikes": list(map(_strike_row, player.strikes())) if player else [],
        "writes_wait": bool(judge.clients.waiting_producers()),
        "reads_wait": bool(judge.clients.waiting_consumers()),
    }
