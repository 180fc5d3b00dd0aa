"""Writes the members of findings.json. kafka/verdict/kafka_findings.h describes them."""

from collections.abc import Mapping
from datetime import UTC, datetime

from fencepost_player.application.hosts import is_program_log
from fencepost_player.cluster.error_names import error_name
from fencepost_player.facts import Row
from fencepost_player.faults.agenda import Deviation
from fencepost_player.inspection.story_end import StoryEnd
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.history import UNKNOWN_ANSWERS
from fencepost_player.invariants.judge import Judge
from fencepost_player.invariants.looks import Acknowledged
from fencepost_player.invariants.stored import Stored
from fencepost_player.player import Player, Strike
from fencepost_player.script import OFFSETS_TOPIC

# The faults of a search take the cluster as they find it, so these departures from the script leave no doubt there.
_OF_EXACT_TIMING = ("late-step", "not-halted")


def _clock(t: float) -> str:
    return datetime.fromtimestamp(t, UTC).time().isoformat("milliseconds").replace(".", ",")


def _place(t: float, zero: float) -> Row:
    return {"at_ms": round((t - zero) * 1000), "clock": _clock(t)}


def sentence_of(breach: Breach, zero: float) -> str:
    """Quotes the likeliest cause in the node's log too."""
    error = breach.error
    if error is None or (not error.exception and error.message in breach.what):
        return breach.what
    return f"{breach.what}; {breach.node} has logged at {error.t - zero:.1f} s: {error.exception or error.message}"


def _breach_row(breach: Breach, zero: float, hosts: Mapping[str, str]) -> Row:
    host = hosts.get(breach.node, breach.node if is_program_log(breach.node) else None)
    what = sentence_of(breach, zero)
    row = {**_place(breach.t, zero), "what": what, "file": f"{host}.log" if host else "looks.jsonl"}
    if breach.error is not None and what != breach.what and not breach.log:
        row["clock"] = _clock(breach.error.t)
    elif breach.since is not None:
        row["clock"] = _clock(breach.since)
    times = {"since_ms": breach.since, "cause_ms": breach.error.t if breach.error else None}
    row |= {key: round((t - zero) * 1000) for key, t in times.items() if t is not None}
    return row | {"node": breach.node, "partition": breach.partition, "content": breach.content}


def _strike_row(strike: Strike | None, hidden: set[str]) -> Row | None:
    if strike is None:
        return None
    nodes = {"who": strike.effect.who, "from": strike.effect.sources, "to": strike.effect.to}
    return {
        "at_ms": strike.at_ms,
        "controller": strike.controller,
        **{k: [n for n in v if n not in hidden] for k, v in nodes.items()},
    }


def _sentence_of_error(request: str, error: str) -> str:
    if error in UNKNOWN_ANSWERS:
        return f'Kafka answers "{request}" with {error}, so the request may still take effect'
    return f'Kafka refuses "{request}" with {error}'


def _doubts(judge: Judge, player: Player) -> list[Deviation]:
    """No check requires anything of a group without a coordinator."""
    script, doubts = judge.stored.script, [*player.agenda.deviations]
    member = next((each.name for each in script.consumers if each.subscribes), None)
    if member and OFFSETS_TOPIC not in judge.stored.topics:
        what = f"the group of {member} never had a coordinator, because Kafka did not create {OFFSETS_TOPIC}"
        doubts.append(Deviation("no-coordinator", what, "lower offsets.topic.replication.factor"))
    return [each for each in doubts if not (script.checks_each_recovery and each.code in _OF_EXACT_TIMING)]


def _impaired_nodes(stored: Stored) -> list[str]:
    now, script = stored.conditions, stored.script
    absent = {*script.processes, *(each.name for each in script.clients if each.can_restart)} - stored.awake
    return sorted({*absent, *now.slow_disks, *now.failed_disks, *(node for link in now.links for node in link)})


def ending_of(judge: Judge, cut_off: StoryEnd | None = None) -> Row:
    """What was still open at the end. `cut_off` is a story that has not ended in time."""
    producers = judge.history.producers
    answers = (call.subject for writes in judge.history.writes.values() for call in writes.values())
    written = {
        each.partition
        for each in answers
        if isinstance(each, Acknowledged) and producers[each.node].config["acks"] != "0"
    }
    return {
        "is_losing": bool(cut_off and cut_off.is_losing),
        "lacks_leader": not all(map(judge.recovery.is_led, written & judge.stored.partitions.keys())),
        "impaired": _impaired_nodes(judge.stored),
        "unchecked": judge.unchecked,
    }


def findings_of(
    judge: Judge, player: Player | None, zero: float, hosts: Mapping[str, str], cut_off: StoryEnd | None
) -> Row:
    """There is no player if the boot has failed. `zero` is in wall-clock seconds."""
    found = judge.findings
    hidden = {*judge.stored.script.program_hosts}  # the program has no such nodes
    refusals = [
        (each.sent_at or 0, _sentence_of_error(each.text, error_name(each.error_code)))
        for each in (player.faults.operator.requests if player else [])
        if each.error_code
    ]
    invariants = [
        {"name": name, "state": state, **(_breach_row(found.breaches[name], zero, hosts) if state == "broken" else {})}
        for name, state in found.states.items()
    ]
    return {
        "invariants": invariants,
        "zero": zero,
        "reports": [{**_place(t, zero), "what": what} for t, what in [*refusals, *found.reports.values()]],
        "undecided": [*map(vars, _doubts(judge, player))] if player else [],
        "strikes": [_strike_row(each, hidden) for each in player.strikes()] if player else [],
        "story": player.agenda.story if player else [],
        **ending_of(judge, cut_off),
    }
