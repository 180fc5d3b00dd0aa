"""Formats the disks of a KRaft cluster.

Kafka's storage tool takes seconds, which a step that replaces a disk cannot wait for. The tool therefore formats one
template for each kind of server before the boot, and each new disk is a copy of a template.
"""

import base64
import re
import shutil
import uuid
from pathlib import Path

from fencepost_player.cluster.settings import CONTROLLER_PORT, METADATA_VERSION, data_folders, server_settings
from fencepost_player.errors import RehearsalError, ToolError
from fencepost_player.kafka_files.logged_errors import cause_of_exit
from fencepost_player.machines.contract import Machine
from fencepost_player.releases.distribution import Kafka, numbers_of
from fencepost_player.releases.java import properties_text
from fencepost_player.script import Script, Server

CLUSTER_ID = "RmVuY2Vwb3N0UmVoZWFycw"
_FORMATTED_FEATURES = ("eligible.leader.replicas.version", "transaction.version")


def _text_of(directory_id: uuid.UUID) -> str:
    return base64.urlsafe_b64encode(directory_id.bytes).decode().rstrip("=")


def _write_identity(folder: Path, server: Server, directory_id: uuid.UUID) -> None:
    identity = {"version": 1, "cluster.id": CLUSTER_ID, "node.id": server.id, "directory.id": _text_of(directory_id)}
    (folder / "meta.properties").write_text(properties_text(identity))


def _run_storage_tool(kafka: Kafka, machine: Machine, logs: Path, calls: list[list[str]]) -> list[str]:
    try:
        return machine.run_tool(kafka, "kafka.tools.StorageTool", calls)
    except ToolError as error:
        log = logs / "StorageTool.log"
        log.write_text(error.output, encoding="utf-8")
        raise RehearsalError(f"Kafka's StorageTool failed: {cause_of_exit(error.output)}; see {log}") from error


def default_levels(kafka: Kafka, machine: Machine, logs: Path) -> dict[str, int]:
    """Asks a release from 4.0 on for the feature levels that `kafka-features.sh upgrade --release-version` sets."""
    (output,) = _run_storage_tool(kafka, machine, logs, [["version-mapping"]])
    levels = {name: int(level) for name, level in re.findall(r"^([a-z.]+)=(\d+)", output, re.MULTILINE)}
    if METADATA_VERSION not in levels:
        raise RehearsalError(f"version-mapping of Kafka {kafka.release} prints no {METADATA_VERSION}")
    return levels


class Storage:
    def __init__(self, script: Script, kafka: Kafka, machine: Machine, logs: Path) -> None:
        self._script, self._kafka, self._addresses = script, kafka, machine.network.addresses
        self._random = machine.random
        self.directory_ids = {server.name: self._new_directory_id() for server in script.servers}
        examples = {self._template(each, first): each for each in script.servers for first in (True, False)}
        calls = [self._format_arguments(template, server) for template, server in examples.items()]
        _run_storage_tool(kafka, machine, logs, calls)

    def _new_directory_id(self) -> uuid.UUID:
        return uuid.UUID(int=self._random.getrandbits(128), version=4)

    def _template(self, server: Server, is_first_disk: bool) -> str:
        # Only the first disk of an initial voter lists the voters. A replaced disk must learn them from the leader.
        if self._script.has_dynamic_quorum and server.voter and is_first_disk:
            return "voter-template"
        return "controller-template" if server.is_controller else "broker-template"

    def _format_arguments(self, template: str, server: Server) -> list[str]:
        settings = {**server_settings(self._script, server, self._addresses), "log.dirs": template}
        Path(f"{template}.properties").write_text(properties_text(settings))
        arguments = ["format", "--cluster-id", CLUSTER_ID, "--config", f"{template}.properties"]
        if METADATA_VERSION in server.config:
            arguments += ["--release-version", server.config[METADATA_VERSION]]
        for feature in _FORMATTED_FEATURES if numbers_of(self._kafka.release) >= (4, 0) else ():
            if feature in self._script.features:
                arguments += ["--feature", f"{feature}={self._script.features[feature]}"]
        if template == "voter-template":
            voters = (
                f"{each.id}@{self._addresses[each.name]}:{CONTROLLER_PORT}:{_text_of(self.directory_ids[each.name])}"
                for each in self._script.servers
                if each.voter
            )
            arguments += ["--initial-controllers", ",".join(voters)]
        elif self._script.has_dynamic_quorum:
            arguments.append("--no-initial-controllers")
        return arguments

    def prepare(self, server: Server, is_first_disk: bool) -> None:
        """Creates the server's data folders, which must not exist."""
        if not is_first_disk:
            self.directory_ids[server.name] = self._new_directory_id()
        first, *others = data_folders(self._script, server.name)
        shutil.copytree(self._template(server, is_first_disk), first)
        _write_identity(first, server, self.directory_ids[server.name])
        for folder in others:
            folder.mkdir()
            _write_identity(folder, server, self._new_directory_id())
