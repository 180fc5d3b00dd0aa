"""Gives each of the user's processes its variables and folders. They lie in the working directory of the play."""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from fencepost_player.application.hosts import CHECK
from fencepost_player.cluster.settings import absolute_path
from fencepost_player.machines.virtual.machine import JavaCall
from fencepost_player.script import Script

OWN_FILES = Path(".fencepost")  # a user's file, which an argument names, is copied beside this folder
FED_VALUES = OWN_FILES / "fed.txt"


def folder_of_host(name: str) -> str:
    """Creates the folder if it is missing, and returns its absolute path."""
    (OWN_FILES / name).mkdir(parents=True, exist_ok=True)
    return absolute_path(OWN_FILES / name)


def calls_by_host(script: Script, client: JavaCall, checks: Sequence[JavaCall]) -> dict[str, JavaCall]:
    """Creates the folders. `checks` has at most one call."""
    shared, calls = {"FENCEPOST_DIR": folder_of_host("shared")}, {}
    for number, host in enumerate(script.instances, 1):
        # Kafka Streams locks its state under this folder, so a second instance could not start in the first one's.
        own = {"java.io.tmpdir": folder_of_host(host)}
        variables = {**client.variables, **shared, "FENCEPOST_INSTANCE": str(number)}
        calls[host] = replace(client, properties={**own, **client.properties}, variables=variables)
    for check in checks:
        FED_VALUES.write_bytes(b"".join(value + b"\n" for value in (script.feed.values if script.feed else [])))
        variables = {**check.variables, **shared, "FENCEPOST_FED": absolute_path(FED_VALUES)}
        properties = {"java.io.tmpdir": folder_of_host("check"), **check.properties}
        calls[CHECK] = replace(check, properties=properties, variables=variables)
    return calls
