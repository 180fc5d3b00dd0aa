"""The calls that `fencepost rehearse` makes.

check SCRIPT...  starts nothing, and prints {"refused": [...]} with one list of sentences for each script
play FOLDER      plays FOLDER/script.json, and writes FOLDER/recording.json and FOLDER/logs
                 (FOLDER/result.json instead of the recording, if the script has an application,
                 and FOLDER/failure.txt if the play has failed)

With --virtual, both calls are about the virtual clock, and `play` takes a --seed. With --inspect as well, `play`
checks invariants, and writes FOLDER/findings.json even if the play fails.
"""

from __future__ import annotations

import argparse
import contextlib
import dataclasses
import json
import sys
from datetime import datetime, timezone
from pathlib import Path

from fencepost.rehearse.cluster.cluster import Cluster, hosts_of
from fencepost.rehearse.errors import RehearsalError
from fencepost.rehearse.inspection.inspection import Inspection
from fencepost.rehearse.machines import tools
from fencepost.rehearse.machines.real import isolation
from fencepost.rehearse.machines.real.machine import RealMachine
from fencepost.rehearse.machines.virtual import launch
from fencepost.rehearse.machines.virtual.jdk import find_jdk, installed_homes
from fencepost.rehearse.player import Play, Player
from fencepost.rehearse.progress import Progress
from fencepost.rehearse.recordings.recording import make_recording, save_final_logs, text_of
from fencepost.rehearse.refusals import refusals_of
from fencepost.rehearse.releases import distribution
from fencepost.rehearse.releases.distribution import Kafka
from fencepost.rehearse.releases.own_classes import replaced_classes
from fencepost.rehearse.script import Script, read_script
from fencepost.rehearse.workloads.application import play_application, with_offsets_topic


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
        if any(script.needs_disks for script in playable):
            needed.append("mkfs.ext4")
        tools.require_tools(needed)
        refused = refusals(tools.can_mount_disks(tools.isolating_command()))
    print(json.dumps({"refused": refused}))
    return 0


def _play(folder: Path, home: Path | None, own_classes: list[Path]) -> int:
    _releases(read_script(folder / "script.json"), home, own_classes)  # Maven needs the machine's own network
    options = ["--kafka-home", str(home)] if home else []
    options += [f"--classpath={entry}" for entry in own_classes]
    return isolation.run_inside(tools.isolating_command(), ["play-inside", *options, str(folder)], folder)


def _play_inside(folder: Path, home: Path | None, own_classes: list[Path]) -> int:
    isolation.settle_inside(folder)
    script = read_script(folder / "script.json")
    releases = _releases(script, home, own_classes)
    replaced = replaced_classes(releases[None])
    release = releases[None].release
    logs = folder / "logs"
    logs.mkdir()
    progress = Progress(script.end)
    progress.say(f"starting Kafka {release}: {' '.join(script.processes)}")
    real = RealMachine(script, hosts_of(script), releases[None])
    cluster = Cluster(with_offsets_topic(script) if script.application else script, releases, real, logs)
    if script.application:
        cluster.boot()
        result = {"kafka_version": release, **play_application(script.application, cluster, progress, logs)}
        (folder / "result.json").write_text(text_of(result))
        return 0
    _record(folder, script, release, replaced, _boot(cluster, progress).run())
    return 0


def _play_virtual(folder: Path, home: Path | None, own_classes: list[Path], seed: int, inspects: bool) -> int:
    isolation.interrupt_at_end_of_parent()
    script = read_script(folder / "script.json")
    releases = _releases(script, home, own_classes)
    replaced = replaced_classes(releases[None])
    release, jdk = releases[None].release, find_jdk(installed_homes())
    logs = folder / "logs"
    logs.mkdir()
    progress = Progress(script.end)
    with launch.launched(jdk, releases[None], hosts_of(script), seed, logs / "jvm.log") as virtual:
        progress.say(f"starting Kafka {release} on a virtual clock, with seed {seed}: {' '.join(script.processes)}")
        cluster = Cluster(script, releases, virtual, logs)
        play = _inspect(cluster, progress, folder) if inspects else _boot(cluster, progress).run()
        play.virtual = {"seed": seed, "jdk": jdk.version, **virtual.identity()}
        _record(folder, script, release, replaced, play)
    return 0


def _inspect(cluster: Cluster, progress: Progress, folder: Path) -> Play:
    inspection = Inspection(cluster, folder / "logs")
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


def _record(folder: Path, script: Script, release: str, replaced: dict[str, str], play: Play) -> None:
    logs = folder / "logs"
    save_final_logs(script, logs)
    (logs / "play.json").write_text(json.dumps(dataclasses.asdict(play)) + "\n")
    recording = make_recording(script, release, play, logs)
    if replaced:
        recording["recorded_from"] += ", with replaced classes"
        recording["replaced_classes"] = replaced
    (folder / "recording.json").write_text(text_of(recording))


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m fencepost.rehearse", description="Use `fencepost rehearse`.")
    parser.add_argument("call", choices=["check", "play", "play-inside"])
    parser.add_argument("--virtual", action="store_true")
    parser.add_argument("--inspect", action="store_true")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--kafka-home", type=lambda text: Path(text).absolute())
    parser.add_argument("--classpath", action="append", default=[], type=lambda text: Path(text).absolute())
    parser.add_argument("paths", nargs="+", type=lambda text: Path(text).absolute())
    arguments = parser.parse_intermixed_args()
    tools.extend_path()
    try:
        if arguments.call == "check":
            return _check(arguments.paths, arguments.kafka_home, arguments.virtual)
        if arguments.virtual:
            return _play_virtual(
                arguments.paths[0], arguments.kafka_home, arguments.classpath, arguments.seed, arguments.inspect
            )
        play = _play if arguments.call == "play" else _play_inside
        return play(arguments.paths[0], arguments.kafka_home, arguments.classpath)
    except (RehearsalError, OSError) as error:
        print(f"fencepost {'test' if arguments.inspect else 'rehearse'}: {error}", file=sys.stderr)
        if arguments.call != "check":
            with contextlib.suppress(OSError):
                (arguments.paths[0] / "failure.txt").write_text(f"{error}\n", encoding="utf-8", errors="replace")
        return error.exit_code if isinstance(error, RehearsalError) else RehearsalError.exit_code
    except KeyboardInterrupt:
        return isolation.INTERRUPTED


if __name__ == "__main__":
    sys.exit(main())
