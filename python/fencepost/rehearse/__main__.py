"""The calls that `fencepost rehearse` makes.

check SCRIPT...  starts nothing, and prints {"refused": [...]} with one list of sentences for each script
play FOLDER      plays FOLDER/script.json, and writes FOLDER/recording.json and FOLDER/logs
                 (FOLDER/result.json instead of the recording, if the script has an application,
                 FOLDER/searched.json if it is a part of a search,
                 and FOLDER/failure.txt if the play has failed)

With --virtual, both calls are about the virtual clock, and `play` takes a --seed. With --inspect as well, `play`
checks invariants, and writes FOLDER/findings.json even if the play fails. A virtual play has two more options:

--log LOGGER=LEVEL  adds that logger's lines to the logs, and removes none
--keep-disks        copies each server's data folder to FOLDER/disks/NODE, even if the play fails
"""

from __future__ import annotations

import argparse
import contextlib
import dataclasses
import json
import struct
import sys
from collections.abc import Iterator
from datetime import datetime, timezone
from pathlib import Path

from fencepost.rehearse.cluster.cluster import Cluster, hosts_of
from fencepost.rehearse.cluster.settings import data_folder
from fencepost.rehearse.errors import RehearsalError, WrongArgumentError
from fencepost.rehearse.faults.table import needs_mounts
from fencepost.rehearse.inspection.inspection import Inspection
from fencepost.rehearse.invariants.judge import Judge
from fencepost.rehearse.machines import tools
from fencepost.rehearse.machines.contract import Machine
from fencepost.rehearse.machines.real import isolation
from fencepost.rehearse.machines.real.machine import RealMachine
from fencepost.rehearse.machines.virtual import launch
from fencepost.rehearse.machines.virtual.jdk import Jdk, find_jdk, installed_homes
from fencepost.rehearse.machines.virtual.kept_disks import keep_disks
from fencepost.rehearse.machines.virtual.machine import VirtualMachine
from fencepost.rehearse.player import Play, Player
from fencepost.rehearse.progress import Progress
from fencepost.rehearse.recordings.recording import make_recording, save_final_logs, text_of
from fencepost.rehearse.refusals import refusals_of
from fencepost.rehearse.releases import distribution
from fencepost.rehearse.releases.distribution import Kafka
from fencepost.rehearse.releases.log_levels import LogLevel, parse_log_level
from fencepost.rehearse.releases.own_classes import replaced_classes
from fencepost.rehearse.script import Script, Search, read_script
from fencepost.rehearse.search.searched_play import SearchedPlay
from fencepost.rehearse.workloads.application import play_application, with_offsets_topic

_DELAYED_CODE = ["kafka.", "org.apache.kafka.", "org.apache.zookeeper.", "scala.", "Clients"]


def _client_versions(script: Script) -> set[str]:
    return {client.version for client in script.clients if client.version is not None}


def _releases(script: Script, home: Path | None, own_classes: list[Path]) -> dict[str | None, Kafka]:
    servers = distribution.from_home(home) if home else distribution.from_maven(script.version)
    servers = dataclasses.replace(servers, own_classes=tuple(own_classes))
    if any(client.library == "librdkafka" for client in script.clients):
        distribution.confluent_kafka_folder()
    return {None: servers, **{version: distribution.from_maven(version) for version in _client_versions(script)}}


def _check(paths: list[Path], home: Path | None, is_virtual: bool) -> int:
    scripts = [read_script(path) for path in paths]
    own_release = distribution.from_home(home).release if home else None

    def refusals(can_mount_disks: bool) -> list[list[str]]:
        return [refusals_of(script, own_release or script.version, can_mount_disks, is_virtual) for script in scripts]

    refused = refusals(can_mount_disks=True)
    playable = [script for script, sentences in zip(scripts, refused) if not sentences]
    versions = {v for script in playable for v in [*_client_versions(script), *([] if home else [script.version])]}
    if playable and is_virtual:
        launch.require_tools(versions)
    elif playable:
        needed = [] if all(map(distribution.is_cached, versions)) else ["mvn"]
        if any(needs_mounts(script) for script in playable):
            needed.append("mkfs.ext4")
        tools.require_tools(needed)
        refused = refusals(tools.can_mount_disks(tools.isolating_command()))
    print(json.dumps({"refused": refused}))
    return 0


@dataclasses.dataclass(frozen=True)
class _Stage:
    """What every play needs before its machine starts."""

    folder: Path
    script: Script
    releases: dict[str | None, Kafka]
    replaced: dict[str, str]
    progress: Progress

    @property
    def kafka(self) -> Kafka:
        return self.releases[None]

    @property
    def logs(self) -> Path:
        return self.folder / "logs"

    def start_cluster(self, script: Script, machine: Machine, how: str = "") -> Cluster:
        self.progress.say(f"starting Kafka {self.kafka.release}{how}: {' '.join(script.processes)}")
        return Cluster(script, self.releases, machine, self.logs)


def _prepare(folder: Path, home: Path | None, own_classes: list[Path]) -> _Stage:
    script = read_script(folder / "script.json")
    releases = _releases(script, home, own_classes)
    stage = _Stage(folder, script, releases, replaced_classes(releases[None]), Progress(script.end))
    stage.logs.mkdir()
    return stage


def _play(folder: Path, home: Path | None, own_classes: list[Path]) -> int:
    _releases(read_script(folder / "script.json"), home, own_classes)  # Maven needs the machine's own network
    options = ["--kafka-home", str(home)] if home else []
    options += [f"--classpath={entry}" for entry in own_classes]
    return isolation.run_inside(tools.isolating_command(), ["play-inside", *options, str(folder)], folder)


def _play_inside(stage: _Stage) -> None:
    script = stage.script
    real = RealMachine(script, hosts_of(script), stage.kafka, needs_mounts(script))
    cluster = stage.start_cluster(with_offsets_topic(script) if script.application else script, real)
    if script.application:
        cluster.boot()
        result = play_application(script.application, cluster, stage.progress, stage.logs)
        (stage.folder / "result.json").write_text(text_of({"kafka_version": stage.kafka.release, **result}))
    else:
        _record(stage, _boot(cluster, stage.progress).run())


@contextlib.contextmanager
def _launched(
    stage: _Stage, jdk: Jdk, seed: int, inspects: bool, log_levels: list[LogLevel]
) -> Iterator[VirtualMachine]:
    script = stage.script
    # A rehearsal is compared with the model, whose power loss takes every unsynced write.
    log, tears_writes = stage.logs / "jvm.log", inspects and script.on_kafka.get("torn_writes", True)
    with launch.launched(jdk, stage.kafka, hosts_of(script), seed, log, log_levels, tears_writes) as virtual:
        if script.delays_threads:
            virtual.watch_locks(_DELAYED_CODE)
        yield virtual


def _search(stage: _Stage, search: Search, seed: int) -> None:
    play, has_machine = SearchedPlay(stage.script, search, seed), False
    try:
        with _launched(stage, find_jdk(installed_homes()), seed, True, []) as virtual:
            has_machine = True
            play.run(stage.start_cluster(stage.script, virtual), virtual, stage.logs)
    # A changed Kafka can write files that no reader expects.
    except (RehearsalError, LookupError, ValueError, struct.error) as error:
        if not has_machine:
            raise
        play.cut_off(error)
    (stage.folder / "searched.json").write_text(json.dumps(play.result()))


def _play_virtual(stage: _Stage, seed: int, inspects: bool, log_levels: list[LogLevel], keeps_disks: bool) -> None:
    script, jdk = stage.script, find_jdk(installed_homes())
    with _launched(stage, jdk, seed, inspects, log_levels) as virtual:
        with _disks_kept(stage) if keeps_disks else contextlib.nullcontext():
            cluster = stage.start_cluster(script, virtual, f" on a virtual clock, with seed {seed}")
            play = _inspect(cluster, stage.progress, stage.folder) if inspects else _boot(cluster, stage.progress).run()
        play.virtual = {"seed": seed, "jdk": jdk.version, **virtual.identity()}
        _record(stage, play)


@contextlib.contextmanager
def _disks_kept(stage: _Stage) -> Iterator[None]:
    folders = {name: data_folder(name) for name in stage.script.processes}
    try:
        yield
    except Exception:
        with contextlib.suppress(OSError):  # the play's own failure matters more
            keep_disks(folders, stage.folder / "disks")
        raise
    keep_disks(folders, stage.folder / "disks")


def _inspect(cluster: Cluster, progress: Progress, folder: Path) -> Play:
    inspection = Inspection(cluster, folder / "logs", Judge(cluster.script))
    try:
        return inspection.play(_boot(cluster, progress))
    finally:
        (folder / "findings.json").write_text(text_of(inspection.findings()))


def _boot(cluster: Cluster, progress: Progress) -> Player:
    cluster.boot()
    player, script = Player(cluster, progress), cluster.script
    zero = datetime.fromtimestamp(player.zero, timezone.utc).time().isoformat("milliseconds")
    progress.say(f"playing {script.name} for {script.until_ms / 1000:g} s; 0 s is {zero} in the logs")
    progress.event(0, f"  {cluster.state.controller} is the controller")
    return player


def _record(stage: _Stage, play: Play) -> None:
    save_final_logs(stage.script, stage.logs)
    (stage.logs / "play.json").write_text(json.dumps(dataclasses.asdict(play)) + "\n")
    recording = make_recording(stage.script, stage.kafka.release, play, stage.logs)
    if stage.replaced:
        recording["recorded_from"] += ", with replaced classes"
        recording["replaced_classes"] = stage.replaced
    (stage.folder / "recording.json").write_text(text_of(recording))


def _call(arguments: argparse.Namespace) -> int:
    log_levels = [parse_log_level(text) for text in arguments.log]
    if (log_levels or arguments.keep_disks) and not arguments.virtual:
        raise WrongArgumentError("--log and --keep-disks need --virtual")
    if arguments.call == "check":
        return _check(arguments.paths, arguments.kafka_home, arguments.virtual)
    folder, home, own_classes = arguments.paths[0], arguments.kafka_home, arguments.classpath
    if arguments.virtual:
        isolation.interrupt_at_end_of_parent()
        stage = _prepare(folder, home, own_classes)
        if stage.script.search:
            _search(stage, stage.script.search, arguments.seed)
        else:
            _play_virtual(stage, arguments.seed, arguments.inspect, log_levels, arguments.keep_disks)
    elif arguments.call == "play-inside":
        isolation.settle_inside(folder)
        _play_inside(_prepare(folder, home, own_classes))
    else:
        return _play(folder, home, own_classes)
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m fencepost.rehearse", description="Use `fencepost rehearse`.")
    parser.add_argument("call", choices=["check", "play", "play-inside"])
    parser.add_argument("--virtual", action="store_true")
    parser.add_argument("--inspect", action="store_true")
    parser.add_argument("--log", action="append", default=[], metavar="LOGGER=LEVEL")
    parser.add_argument("--keep-disks", action="store_true")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--kafka-home", type=lambda text: Path(text).absolute())
    parser.add_argument("--classpath", action="append", default=[], type=lambda text: Path(text).absolute())
    parser.add_argument("paths", nargs="+", type=lambda text: Path(text).absolute())
    arguments = parser.parse_intermixed_args()
    tools.extend_path()
    try:
        return _call(arguments)
    except (RehearsalError, OSError) as error:
        print(f"fencepost{'' if arguments.inspect else ' rehearse'}: {error}", file=sys.stderr)
        if arguments.call != "check":
            with contextlib.suppress(OSError):
                (arguments.paths[0] / "failure.txt").write_text(f"{error}\n", encoding="utf-8", errors="replace")
        return error.exit_code if isinstance(error, RehearsalError) else RehearsalError.exit_code
    except KeyboardInterrupt:
        return isolation.INTERRUPTED


if __name__ == "__main__":
    sys.exit(main())
