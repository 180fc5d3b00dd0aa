"""The kinds of faults that a play has. A script with any other kind is refused.

To add a kind, write its handler, add its row here, and let scenarios/recording/recorded_faults.cpp read its row of the
recording.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.faults.directories import DirectoryFaults
from fencepost_player.faults.disks import DiskFaults
from fencepost_player.faults.links import LinkFaults
from fencepost_player.faults.operator_requests import Operator
from fencepost_player.faults.places import PlaceFaults
from fencepost_player.faults.processes import ProcessFaults
from fencepost_player.faults.upgrades import Upgrades
from fencepost_player.script import Script, Step


class Faults:
    """The handlers, which keep the faults that last."""

    def __init__(self, cluster: Cluster, agenda: Agenda) -> None:
        self.processes = ProcessFaults(cluster, agenda)
        self.disks = DiskFaults(cluster, agenda, self.processes)
        self.directories = DirectoryFaults(cluster, agenda, self.processes)
        self.links = LinkFaults(cluster, agenda)
        self.places = PlaceFaults(cluster, agenda)
        self.operator = Operator(cluster, agenda)
        self.upgrades = Upgrades(cluster, agenda, self.processes)

    def apply(self, step: Step) -> Effect | None:
        return KINDS[step.do].handler(self)(step)


@dataclass(frozen=True)
class Kind:
    action: str  # completes "a rehearsal cannot"
    handler: Callable[[Faults], Callable[[Step], Effect | None]]
    is_only_virtual: bool = False
    needs_mount: bool = False  # with real processes, each server needs a file system of its own
    # The end of the fault starts the server, which a recording cannot hold while one of these faults keeps it down.
    cannot_end_during: tuple[str, ...] = ()
    damage: str = ""  # names the fault as the cause of lost records; empty: the disk keeps everything


KINDS: Mapping[str, Kind] = {
    "crash": Kind("kill a process", lambda faults: faults.processes.hit),
    "stop": Kind("stop a process", lambda faults: faults.processes.hit),
    "start": Kind("start a process", lambda faults: faults.processes.start),
    "pause": Kind("pause a process", lambda faults: faults.processes.hit),
    "resume": Kind("resume a process", lambda faults: faults.processes.resume),
    "wipe": Kind("replace a disk", lambda faults: faults.processes.hit, damage="the wipe"),
    "power_loss": Kind(
        "cut the power of a disk",
        lambda faults: faults.processes.hit,
        needs_mount=True,
        cannot_end_during=("crash", "stop", "wipe"),
        damage="the power loss",
    ),
    "fail_disk": Kind(
        "fail a disk",
        lambda faults: faults.disks.fail,
        needs_mount=True,
        cannot_end_during=("crash", "stop", "power_loss", "fail_disk"),
        damage="the disk failure",
    ),
    "fail_directory": Kind("fail a log directory", lambda faults: faults.directories.fail, is_only_virtual=True),
    "fill_disk": Kind("fill a disk", lambda faults: faults.directories.fill, is_only_virtual=True),
    "move_replica": Kind("move a replica", lambda faults: faults.operator.move_replica, is_only_virtual=True),
    "slow_disk": Kind("slow a disk down", lambda faults: faults.disks.slow_down, is_only_virtual=True),
    "hang_disk": Kind("make a disk hang", lambda faults: faults.disks.hang, is_only_virtual=True),
    "hold_thread": Kind("hold a thread", lambda faults: faults.places.hold, is_only_virtual=True),
    "fail_io": Kind("fail a file operation", lambda faults: faults.places.fail_io, is_only_virtual=True),
    "cut": Kind("cut a link", lambda faults: faults.links.cut),
    "heal": Kind("heal a link", lambda faults: faults.links.heal),
    "delay": Kind("delay packets", lambda faults: faults.links.delay),
    "reset": Kind("reset connections", lambda faults: faults.links.reset, is_only_virtual=True),
    "elect": Kind("elect a leader", lambda faults: faults.operator.elect),
    "reassign": Kind("reassign a partition", lambda faults: faults.operator.reassign),
    "create_topic": Kind("create a topic", lambda faults: faults.operator.create_topic),
    "alter_config": Kind("alter a topic", lambda faults: faults.operator.alter_config),
    "alter_broker_config": Kind("alter a broker's setting", lambda faults: faults.operator.alter_broker_config),
    "cancel_reassignment": Kind("cancel a reassignment", lambda faults: faults.operator.cancel_reassignment),
    "delete_records": Kind("delete records", lambda faults: faults.operator.delete_records),
    "delete_topic": Kind("delete a topic", lambda faults: faults.operator.delete_topic),
    "add_partitions": Kind("add partitions", lambda faults: faults.operator.add_partitions),
    "add_voter": Kind("add a voter", lambda faults: faults.operator.add_voter),
    "remove_voter": Kind("remove a voter", lambda faults: faults.operator.remove_voter),
    "move_controller": Kind("move the controller", lambda faults: faults.operator.move_controller),
    "expire_session": Kind("end a ZooKeeper session", lambda faults: faults.operator.expire_session),
    "upgrade": Kind("upgrade a server", lambda faults: faults.upgrades.upgrade, is_only_virtual=True),
}


def needs_mounts(script: Script) -> bool:
    return any(KINDS[step.do].needs_mount for step in script.steps)
