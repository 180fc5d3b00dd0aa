"""Makes a recording from the files that a play has left. docs/evidence/validation.md describes the format."""

import json
from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from fencepost_player.authors import authors_of
from fencepost_player.cluster.observer import SAVED_METADATA
from fencepost_player.cluster.replica_folders import ReplicaFolder
from fencepost_player.cluster.state import State
from fencepost_player.errors import RehearsalError
from fencepost_player.facts import Row, Timed
from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.kafka_files.metadata_log import METADATA_LOG, MetadataDecoder
from fencepost_player.kafka_files.node_log import node_facts
from fencepost_player.kafka_files.record_batches import Batch, batches_of, read_log
from fencepost_player.kafka_files.text_log import GrowingFile
from fencepost_player.kafka_files.zookeeper_log import TransactionDecoder, entries_of
from fencepost_player.player import Play
from fencepost_player.recordings.overload import signs_of_overload
from fencepost_player.script import OFFSETS_TOPIC, Script, split_partition
from fencepost_player.workloads.client_log import Identity, events_of, identities_in
from fencepost_player.workloads.clients import hosts_of_clients, output_of, workloads_of
from fencepost_player.workloads.workload import Remains

DELETED_RECORDS = "deleted.json"  # the producers' records that were rightly deleted, as [PRODUCER, VALUE]
_ONLY_FOR_THE_PLAYER = {"started", "session_established"}


def recorded_partitions(script: Script) -> list[str]:
    """With those that a step may add."""
    counts = {topic.name: len(topic.assignment) for topic in script.own_topics}
    for step in (each for each in script.steps if each.do == "add_partitions"):
        counts[step.topic] = max(step.count, counts[step.topic])
    return [f"{topic}-{number}" for topic, count in counts.items() for number in range(count)]


def save_final_logs(script: Script, logs: Path) -> None:
    """Copies each replica's records from the server's disk to logs/BROKER/PARTITION.bin."""
    for server in script.servers:
        for partition in recorded_partitions(script):
            if (folder := ReplicaFolder(script, server.name, partition).path).is_dir():
                (logs / server.name).mkdir(exist_ok=True)
                (logs / server.name / f"{partition}.bin").write_bytes(b"".join(b.data for b in read_log(folder)))


def _final_logs(
    script: Script, play: Play, state: State, logs: Path, codecs: Codecs | None
) -> dict[str, dict[str, list[Batch]]]:
    """A replica that has lost its disk and has not come back has an empty log."""
    emptied = {name for row in play.faults if row["what"] in ("wipe", "power_loss") for name in row["who"]}
    emptied |= {server.name for server in script.servers if server.ephemeral}
    found: dict[str, dict[str, list[Batch]]] = {}
    for partition in filter(state.partitions.__contains__, recorded_partitions(script)):
        for server in sorted(script.servers, key=lambda each: each.id):
            if (path := logs / server.name / f"{partition}.bin").exists():
                found.setdefault(partition, {})[server.name] = list(batches_of(path.read_bytes(), codecs, partition))
            elif server.name in emptied and server.name in state.assignments[partition]:
                found.setdefault(partition, {})[server.name] = []
    return found


def _deciding_log(logs: dict[str, dict[int, Identity]], leader: str | None) -> dict[int, Identity]:
    return logs[max(logs, key=lambda name: (name == leader, len(logs[name])))]


def _elections(stored: Sequence[Row]) -> dict[str, list[float]]:
    times: dict[str, list[float]] = {}
    leaders: dict[str, int] = {}
    for state in (fact for fact in stored if fact["fact"] == "partition_state"):
        if state["leader"] not in (-1, leaders.get(state["partition"])):
            times.setdefault(state["partition"], []).append(state["t"])
        leaders[state["partition"]] = state["leader"]
    return times


def _deleted_records(logs: Path) -> set[Identity]:
    """Only an inspection knows them."""
    path = logs / DELETED_RECORDS
    return {(number, value) for number, value in json.loads(path.read_text())} if path.exists() else set()


def _summary(log: Sequence[Batch]) -> dict[str, Any]:
    epochs: dict[int, int] = {}
    for batch in log:
        epochs.setdefault(batch.leader_epoch, batch.base_offset)
    return {
        "leo": log[-1].end_offset if log else 0,
        "records": sum(batch.end_offset - batch.base_offset for batch in log),
        "epochs": [list(pair) for pair in epochs.items()],
    }


def _metadata_facts(script: Script, logs: Path) -> list[Timed]:
    data = (logs / SAVED_METADATA).read_bytes()
    if script.is_kraft:
        batches = MetadataDecoder()
        return [fact for batch in batches_of(data) for fact in batches.facts_of(batch)]
    transactions = TransactionDecoder()
    return [fact for entry in entries_of(data) for fact in transactions.facts_of(entry)]


def _within_play(facts: Sequence[Row], play: Play) -> list[Row]:
    shifted = ({**fact, "t": round(fact["t"] - play.zero, 3)} for fact in facts)
    return [fact for fact in shifted if fact["t"] <= play.end]


def _of_scenario(script: Script, facts: list[Row]) -> list[Row]:
    """Leaves out the topics that Kafka, the player or an application has made, and an application's partitions."""
    topics = {None, *(topic.name for topic in script.own_topics)}
    partitions = {None, METADATA_LOG, *recorded_partitions(script)}
    return [fact for fact in facts if fact.get("partition") in partitions and fact.get("topic") in topics]


def _faults_of(script: Script, play: Play) -> dict[str, object]:
    """The member "application" has the faults that name the application or its topics, and "faults" the rest."""
    sides, hosts = ("who", "from", "to"), {*script.program_hosts}
    if not hosts:
        return {"faults": play.faults}
    topics = {None, *(topic.name for topic in script.own_topics)}
    known = [row for row in play.faults if row.get("topic") in topics]
    own = [row for row in play.faults if row not in known or any(hosts.intersection(row.get(k, [])) for k in sides)]
    rest = ({**row, **{k: [n for n in row[k] if n not in hosts] for k in sides if k in row}} for row in known)
    return {"faults": [row for row in rest if all(row[key] for key in sides if key in row)], "application": own}


def _releases_of(script: Script, release: str, play: Play) -> dict[str, object]:
    """Of each server's processes, in order. A row "start" has the time of each change."""
    releases = {server.name: [release] for server in script.servers}
    for row in (each for each in play.faults if each["what"] == "start" and "version" in each):
        known = releases[row["who"][0]]
        known += [row["version"]] if known[-1] != row["version"] else []
    return {"releases": releases} if script.upgrades else {}


def _is_halt_at_start(fact: Row, play: Play) -> bool:
    """The fact "halted" stands for such a failed start."""
    return fact["fact"] == "start_failed" and any(
        row["what"] == "fail_disk"
        and fact["node"] in row["who"]
        and row["t"] <= fact["t"] <= row.get("until", play.end)
        for row in play.faults
    )


def _first_time(facts: Sequence[Row], **members: object) -> float | None:
    return next((fact["t"] for fact in facts if members.items() <= fact.items()), None)


def _process_starts(script: Script, play: Play, stored: list[Row], believed: list[Row]) -> Iterator[dict[str, Any]]:
    """How fast each process came up. A process of the boot must have logged each of its stages."""
    for server in script.servers:
        starts = [row["t"] for row in play.faults if row["what"] == "start" and server.name in row["who"]]
        begins: list[float | None] = [*([] if server.down else [None]), *starts]
        for i, begin in enumerate(begins):
            following = begins[i + 1] if i + 1 < len(begins) else None
            own = [
                fact
                for fact in believed
                if fact["node"] == server.name
                and (begin is None or begin <= fact["t"])
                and (following is None or fact["t"] < following)
            ]
            stages = {"up": _first_time(own, fact="raft" if script.is_kraft else "session_established")}
            if server.is_broker:
                stages["isr_check_from"] = _first_time(own, fact="isr_check_starts")
            if server.is_broker and i == 0:
                stages["registered"] = _first_time(stored, fact="broker_registered", broker=server.id)
            if begin is None and (missing := [key for key, t in stages.items() if t is None]):
                raise RehearsalError(f'{server.name}.log has no known line for the stage "{missing[0]}" of its start')
            yield {"node": server.name, "started": begin, **{key: t for key, t in stages.items() if t is not None}}


def _environment(script: Script, play: Play, stored: list[Row], believed: list[Row]) -> dict[str, Any]:
    kind, member, key = ("controller_elected", "broker", "controller_at_0")
    if script.is_kraft:
        kind, member, key = ("leader_change", "leader", "quorum_leader_at_0")
    leaders = [fact[member] for fact in stored if fact["fact"] == kind and fact["t"] <= 0]
    if not leaders:
        raise RehearsalError(f"the metadata has no {kind} before 0")
    return {
        "starts": list(_process_starts(script, play, stored, believed)),
        "topics_created": {fact["topic"]: fact["t"] for fact in stored if fact["fact"] == "topic_created"},
        key: leaders[-1],
    }


def _require_leaders(script: Script, stored: list[Row], believed: list[Row]) -> None:
    """If the leaders of the boot seem to have logged nothing, then Kafka has changed the wording of its log."""
    for state in stored:
        if state["fact"] == "partition_state" and state["t"] < 0 and state["leader"] >= 0:
            leader, partition = script.name_of(state["leader"]), state["partition"]
            if _first_time(believed, node=leader, fact="became_leader", partition=partition) is None:
                raise RehearsalError(f"{leader}.log has no known line that says that {leader} leads {partition}")


def _facts_of(script: Script, play: Play, logs: Path, metadata: list[Timed]) -> tuple[list[Row], list[Row]]:
    """Returns the facts of the metadata, and the facts that the nodes have logged."""
    stored = _of_scenario(script, _within_play([each.row() for each in metadata], play))
    logged = [f.row() for each in script.servers for f in node_facts(each.name, _lines(logs / f"{each.name}.log"))]
    believed = _of_scenario(script, _within_play(sorted([*logged, *play.stops], key=lambda fact: fact["t"]), play))
    return stored, [fact for fact in believed if not _is_halt_at_start(fact, play)]


def overload_of(script: Script, play: Play, logs: Path) -> list[str]:
    """Returns the signs of overload that the servers show, for a play without a recording."""
    stored, believed = _facts_of(script, play, logs, _metadata_facts(script, logs))
    environment = {**_environment(script, play, stored, believed), "first_ack": {}}
    return signs_of_overload(script, play.faults, environment, stored)


def make_recording(
    script: Script, release: str, play: Play, logs: Path, codecs: Codecs | None = None
) -> dict[str, Any]:
    metadata = _metadata_facts(script, logs)
    stored, believed = _facts_of(script, play, logs, metadata)
    _require_leaders(script, stored, believed)
    state = State(script)
    for each in metadata:
        if round(each.t - play.zero, 3) <= play.end:
            state.apply(each.fact)
    final_logs = _final_logs(script, play, state, logs, codecs)
    decoded = authors_of(script).numbered_topics() - {OFFSETS_TOPIC}
    records = {
        p: {name: identities_in(log) for name, log in held.items()}
        for p, held in final_logs.items()
        if split_partition(p)[0] in decoded
    }
    deciding = {p: _deciding_log(held, state.partitions[p].leader) for p, held in records.items()}
    deviations = list(play.deviations)
    events = {}
    for client in script.clients:
        rows = events_of(_lines(output_of(logs, client.name)), play.zero)
        events[client.name] = [event for event in rows if event.t <= play.end]
        deviations += [f"{client.name} failed: {' '.join(event.words)}" for event in rows if event.kind == "died"]
    log_lines, deleted = partial(_client_lines, script, logs), _deleted_records(logs)
    remains = Remains(play.zero, play.end, events, log_lines, records, deciding, _elections(stored), deleted)
    results: dict[str, dict[str, Row]] = {"clients": {}}
    for name, workload in workloads_of(script).items():
        results.setdefault(workload.member, {})[name] = workload.result(remains)
    first_acks = {
        name: min((each["first_ack"] for each in result["partitions"].values()), default=None)
        for name, result in results["clients"].items()
    }
    environment = {**_environment(script, play, stored, believed), "first_ack": first_acks}
    if play.virtual is None:
        deviations += signs_of_overload(script, play.faults, environment, stored)
    return {
        "name": script.name,
        "recorded_from": f"Apache Kafka {release}" + (", Kafka's code on a virtual clock" if play.virtual else ""),
        **({"virtual": play.virtual} if play.virtual else {}),
        "version": release,
        "mode": script.mode,
        "scenario": script.scenario,
        "node_ids": {server.name: server.id for server in script.servers},
        **_releases_of(script, release, play),
        **_faults_of(script, play),
        "end": play.end,
        "settling": script.settling_ms / 1000,
        "deviations": deviations,
        "environment": environment,
        "metadata_facts": stored,
        "node_facts": [fact for fact in believed if fact["fact"] not in _ONLY_FOR_THE_PLAYER],
        **results,
        "final_logs": {p: {name: _summary(log) for name, log in held.items()} for p, held in final_logs.items()},
    }


def _lines(path: Path) -> list[str]:
    return GrowingFile(path).new_lines()


def _client_lines(script: Script, logs: Path, name: str) -> list[str]:
    lines = _lines(logs / f"{hosts_of_clients(script)[name]}.log")
    return [line for line in lines if f"clientId={name}," in line]


def text_of(recording: dict[str, Any]) -> str:
    """JSON with one fault or fact in each line."""

    def member(value: object) -> str:
        if isinstance(value, list) and value:
            return "[\n  " + ",\n  ".join(map(json.dumps, value)) + "\n ]"
        return json.dumps(value)

    return "{\n" + ",\n".join(f' "{key}": {member(value)}' for key, value in recording.items()) + "\n}\n"
