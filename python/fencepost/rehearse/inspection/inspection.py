"""Watches a virtual play for `test --on-kafka`: saves each look, has it judged, and writes findings.json."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from fencepost.rehearse.cluster.cluster import Cluster
from fencepost.rehearse.errors import RehearsalError
from fencepost.rehearse.facts import Row, Timed
from fencepost.rehearse.inspection.disk_watch import DiskWatch, entries_of
from fencepost.rehearse.invariants.judge import Judge
from fencepost.rehearse.kafka_files.metadata_log import METADATA_LOG
from fencepost.rehearse.kafka_files.text_log import GrowingFile
from fencepost.rehearse.player import Play, Player, Strike
from fencepost.rehearse.script import Producer
from fencepost.rehearse.workloads.client_log import events_of
from fencepost.rehearse.workloads.clients import client_id

RECOVERY = 120  # seconds for which a play goes on after "until", at most
_DISK_FAULTS = ("wipe", "power_loss", "fail_disk", "hang_disk")
_ERROR = re.compile(r"^\[[^]]*\] (?:ERROR|FATAL) (.*)\n([\w.$]+(?:Exception|Error)\b.*)?", re.MULTILINE)
_QUOTE_LENGTH = 200


def _row_of(strike: Strike | None) -> Row | None:
    if strike is None:
        return None
    nodes = {"who": strike.effect.who, "from": strike.effect.sources, "to": strike.effect.to}
    return {"at_ms": strike.at_ms, "controller": strike.controller, **nodes}


class Inspection:
    def __init__(self, cluster: Cluster, logs: Path) -> None:
        """The cluster has not booted yet."""
        self._cluster, self._script, self._logs = cluster, cluster.script, logs
        self._judge, self._disks = Judge(cluster.script), DiskWatch(cluster.script)
        self._outputs = {
            each.name: GrowingFile(logs / f"{client_id(cluster.script, each.name)}.txt")
            for each in cluster.script.clients
        }
        self._player: Player | None = None
        self._faults_seen = self._exits_seen = self._batches_seen = 0
        self._awake: set[str] = set()
        self._reading = {each.name for each in cluster.script.consumers}
        self._next_check = 0.0
        cluster.observer.on_poll = self._look

    def play(self, player: Player) -> Play:
        """Plays the steps, and goes on until the cluster has recovered and the clients have finished."""
        self._player = player
        end = player.play_steps(lambda: False)
        if not self._has_settled():
            end = player.play_on(self._script.until + RECOVERY, self._has_settled)
            self._judge.findings.now = player.zero + end
            self._judge.findings.report(
                "the end", 'the play ends; it went on past "until" while nodes or records waited'
            )
        self._cluster.observer.poll()
        self._cluster.observer.on_poll = None
        self._save_and_judge([{"fact": "end", "is_impaired": self._is_impaired() or self._is_broken()}])
        return player.finish(round(end + 0.0005, 3) if end > self._script.end else end)

    def _is_impaired(self) -> bool:
        assert self._player is not None
        faults, servers = self._player.faults, self._cluster.servers
        disks = [*faults.disks.slow_servers(), *filter(servers.has_failed_disk, self._script.processes)]
        return bool(faults.links.impaired()) or any(map(servers.is_running, disks))

    def _is_broken(self) -> bool:
        return any(result["state"] == "broken" for result in self._judge.findings.results.values())

    def _has_settled(self) -> bool:
        """After a breach, the verdict is certain, and the nodes may spin instead of recovering."""
        assert self._player is not None
        if self._is_broken():
            return True
        now, recovery = self._cluster.machine.clock.time(), self._judge.recovery
        if now < self._next_check:
            return False
        self._next_check = now + 1
        waiting = {*recovery.waiting_producers(), *(self._reading & recovery.waiting_consumers().keys())}
        if self._is_impaired():
            return not waiting
        # Once the nodes have done all that they can, more time does not help the client of an unavailable topic.
        can_finish = any(each.name in waiting and recovery.is_available(each.topic) for each in self._script.clients)
        return not can_finish and all(duty.is_done for duty in recovery.duties())

    def _look(self, facts: list[Timed]) -> None:
        committed = self._cluster.observer.committed_batches[self._batches_seen :]
        self._batches_seen += len(committed)
        entries = [entry for batch in committed for entry in entries_of(METADATA_LOG, batch)]
        commits = [{"fact": "metadata_committed", "entries": entries}] if entries else []
        of_servers = [*self._faults(), *self._disks.changes(), *commits, *(each.row() for each in facts)]
        self._save_and_judge([*of_servers, *self._answers(), *self._processes()])
        if self._judge.has_lost_metadata:
            raise RehearsalError("the quorum has lost committed metadata, so the rest of the play cannot be judged")

    def _save_and_judge(self, facts: list[Row]) -> None:
        if facts:
            now = round(self._cluster.machine.clock.time(), 4)
            with (self._logs / "looks.jsonl").open("a", encoding="utf-8") as looks:
                looks.write(json.dumps({"t": now, "facts": facts}) + "\n")
            self._judge.look(now, facts)

    def _faults(self) -> Iterator[Row]:
        rows = self._player.agenda.rows[self._faults_seen :] if self._player else []
        self._faults_seen += len(rows)
        for row in rows:
            what, who = row["what"], row.get("who", [])
            yield {"fact": "fault", "what": what, "nodes": [*who, *row.get("from", []), *row.get("to", [])]}
            for node in who:
                is_emptied = what == "start" and any(s.name == node and s.ephemeral for s in self._script.servers)
                if what in _DISK_FAULTS or is_emptied:
                    yield {"fact": "disk_fault", "node": node, "what": "wipe" if is_emptied else what}
                if what == "start":
                    yield {"fact": "process_started", "node": node}
                if node in self._outputs:
                    (self._reading.add if what in ("start", "resume") else self._reading.discard)(node)

    def _answers(self) -> Iterator[Row]:
        for number, client in enumerate(self._script.clients):
            for event in events_of(self._outputs[client.name].new_lines(), 0):
                fact = {"fact": event.kind, "node": client.name}
                if event.kind == "read":
                    for partition, offset, content in (word.split(":", 2) for word in event.words[1:]):
                        yield {
                            **fact,
                            "partition": f"{client.topic}-{partition}",
                            "offset": int(offset),
                            "content": content,
                        }
                elif event.kind == "ack":
                    yield {
                        **fact,
                        "partition": f"{client.topic}-{event.words[0]}",
                        "content": f"{number}:{event.words[1]}",
                    }
                elif event.kind == "died":
                    raise RehearsalError(f"{client.name} failed: {' '.join(event.words)}")
                elif isinstance(client, Producer):
                    yield fact
                else:
                    self._reading.discard(client.name)
                    self._judge.findings.report(client.name, f"{client.name} ends with a {event.words[0]}")

    def _processes(self) -> Iterator[Row]:
        exits = self._cluster.observer.exits[self._exits_seen :]
        self._exits_seen += len(exits)
        for each in exits if self._player else []:  # the boot explains its own failure
            if not each.was_told_to:
                yield {"fact": "exit", "node": each.name, "code": each.code, "error": self._last_error(each.name)}
        awake = set(filter(self._cluster.servers.is_awake, self._script.processes)) | self._reading
        if awake != self._awake:
            self._awake = awake
            yield {"fact": "awake", "nodes": sorted(awake)}

    def _last_error(self, node: str) -> str:
        errors = _ERROR.findall((self._logs / f"{node}.log").read_text(encoding="utf-8", errors="replace"))
        return str(errors[-1][1] or errors[-1][0])[:_QUOTE_LENGTH] if errors else ""

    def _place(self, t: float) -> dict[str, Any]:
        """A failed boot has no time 0, so its times count back from its end."""
        zero = self._player.zero if self._player else self._cluster.machine.clock.time()
        clock = datetime.fromtimestamp(t, timezone.utc).time().isoformat("milliseconds").replace(".", ",")
        return {"at_ms": round((t - zero) * 1000), "clock": clock}

    def findings(self) -> dict[str, Any]:
        """tools/rehearse/verdict/kafka_findings.h describes the members."""
        found, recovery = self._judge.findings, self._judge.recovery
        refused = [each for each in self._player.faults.operator.requests if each.error_code] if self._player else []
        reports = [
            (each.sent_at or 0, f'Kafka refuses "{each.text}" with error code {each.error_code}') for each in refused
        ]
        invariants = []
        for name, result in found.results.items():
            row = {"name": name, "state": result["state"]}
            if result["state"] == "broken":
                host = self._cluster.hosts.get(result["node"])
                row.update(self._place(result["t"]), what=result["what"], file=f"{host}.log" if host else "looks.jsonl")
            invariants.append(row)
        return {
            "invariants": invariants,
            "reports": [{**self._place(t), "what": what} for t, what in [*reports, *found.reports.values()]],
            "strikes": [_row_of(each) for each in self._player.strikes()] if self._player else [],
            "writes_wait": bool(recovery.waiting_producers()),
            "reads_wait": bool(recovery.waiting_consumers()),
        }
