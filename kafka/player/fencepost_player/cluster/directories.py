"""The log directories that have failed or are full. Directories count from 1.

Kafka never uses a directory again that it has taken offline. A directory that has given a process an error is therefore
repaired only for the next process.
"""

import shutil
from dataclasses import dataclass

from fencepost_player.cluster.replica_folders import replicas_in
from fencepost_player.cluster.settings import data_folder, data_folders
from fencepost_player.machines.contract import Machine
from fencepost_player.script import Script


@dataclass(eq=False)
class Impairment:
    server: str
    directory: int
    is_failure: bool  # False: the directory is full
    has_ended: bool = False  # but the repair waits for the next start
    is_one_error: bool = False  # the directory itself works


class Directories:
    def __init__(self, script: Script, machine: Machine) -> None:
        self._script, self._machine = script, machine
        self.impairments: list[Impairment] = []  # the oldest first

    def is_impaired(self, server: str, is_running: bool) -> bool:
        """Of the running process, or else of the next one."""
        return any(each.server == server and (is_running or not each.has_ended) for each in self.impairments)

    def impair(self, server: str, directory: int, is_failure: bool) -> Impairment:
        self.impairments.append(impairment := Impairment(server, directory, is_failure))
        self._update(impairment)
        return impairment

    def note_error(self, server: str, directory: int) -> Impairment:
        """One operation has failed, so the running process may give the directory up."""
        self.impairments.append(impairment := Impairment(server, directory, True, has_ended=True, is_one_error=True))
        return impairment

    def has_refused(self, impairment: Impairment) -> bool:
        """Whether the server's running process has got an error from the directory."""
        folder = data_folder(impairment.server, impairment.directory)
        return impairment in self.impairments and self._machine.has_refused(impairment.server, folder)

    def repair(self, impairment: Impairment) -> None:
        if impairment in self.impairments:  # or else its disk was replaced
            self.impairments.remove(impairment)
            self._update(impairment)

    def prepare_start(self, server: str) -> None:
        """The server has no process."""
        own = [each for each in self.impairments if each.server == server]
        for impairment in own:
            self._delete_duplicates(impairment)
        for impairment in (each for each in own if each.has_ended):
            self.repair(impairment)

    def replace(self, server: str) -> None:
        for impairment in [each for each in self.impairments if each.server == server]:
            self.repair(impairment)

    def _update(self, changed: Impairment) -> None:
        place = changed.server, changed.directory
        lasting = (each for each in self.impairments if not each.is_one_error)
        kinds = {each.is_failure for each in lasting if (each.server, each.directory) == place}
        self._machine.impair_folder(changed.server, data_folder(*place), True in kinds, False in kinds)

    def _delete_duplicates(self, impairment: Impairment) -> None:
        """Kafka does not start with two folders of one replica, and tells the operator to delete the failed one."""
        server, earlier = impairment.server, self.impairments[: self.impairments.index(impairment) + 1]
        stale = {data_folder(server, each.directory) for each in earlier if each.server == server}
        newer = {name for each in data_folders(self._script, server) if each not in stale for name in replicas_in(each)}
        folder = data_folder(server, impairment.directory)
        for name in newer.intersection(replicas_in(folder)):
            shutil.rmtree(folder / name)
