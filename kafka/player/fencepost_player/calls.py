"""The calls that `fencepost rehearse` makes.

release HOME     prints the release of the Kafka in that folder; --kafka-version is the release that the user expects
check SCRIPT...  starts nothing, and prints {"refused": [...]} with one list of sentences for each script
play FOLDER      plays FOLDER/script.json, and writes FOLDER/recording.json and FOLDER/logs
                 (FOLDER/result.json instead of the recording, if the script has an application,
                 FOLDER/searched.json if it is a part of a search,
                 and FOLDER/failure.txt if the play has failed)
explain FOLDER   prints the trace of the --invariant that the play in FOLDER has broken

If FENCEPOST_GOES_ON is set, `check` says "goes_on" in its answer, and then reads another call from standard
input: a line of words, and a line of NAME=VALUE for the environment. Each word is hexadecimal, and ends with a space.
The first play of a command therefore needs no second start of Python.

With --virtual, the calls are about the virtual clock, and `play` takes a --seed. With --inspect as well, `play`
checks invariants, and writes FOLDER/history.txt. It writes FOLDER/findings.json even if the play fails. A virtual play
has two more options:

--log LOGGER=LEVEL  adds that logger's lines to the logs, and removes none
--keep-disks        copies each server's data folder to FOLDER/disks/NODE, even if the play fails

With --inspect, --client and --check name the user's Java programs, whose paths are relative to --client-folder. `check`
then also prints "programs", which changes with their classes. Four more options concern those programs:

--instances N  runs N copies of --client
--feed FILE    names a JSON file with "topic", "values" in hexadecimal, and "interval_us"
--debug PORT   waits for a debugger
--outside-port PORT  lets the programs reach that port of the real machine's loopback address
"""

import argparse
import contextlib
import dataclasses
import json
import os
import struct
import sys
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path

from fencepost_player.application.command import parse_command
from fencepost_player.application.diagnosis import note_on_levels
from fencepost_player.application.hosts import judged_logs
from fencepost_player.application.refusals import refusals_of_options
from fencepost_player.cluster import bounded_log
from fencepost_player.cluster.cluster import Cluster, hosts_of
from fencepost_player.cluster.settings import data_folders
from fencepost_player.errors import RehearsalError, WrongArgumentError
from fencepost_player.faults.table import needs_mounts
from fencepost_player.inspection.inspection import Inspection
from fencepost_player.inspection.retry_loops import doubts_about, spins_of
from fencepost_player.invariants.judge import Judge
from fencepost_player.kafka_files.compression import Codecs
from fencepost_player.machines import tools
from fencepost_player.machines.real import isolation
from fencepost_player.machines.real.machine import RealMachine
from fencepost_player.machines.virtual import launch
from fencepost_player.machines.virtual.jdk import Jdk, find_jdk, installed_homes
from fencepost_player.machines.virtual.kept_disks import keep_disks
from fencepost_player.machines.virtual.machine import VirtualMachine
from fencepost_player.player import Play, Player
from fencepost_player.progress import Progress
from fencepost_player.recordings.recording import make_recording, save_final_logs, text_of
from fencepost_player.refusals import refusals_of
from fencepost_player.releases import distribution
from fencepost_player.releases.home import from_home, notes_on
from fencepost_player.releases.log_levels import LogLevel, parse_log_level
from fencepost_player.script import Script, Search, read_feed
from fencepost_player.search.searched_play import searched_play
from fencepost_player.stage import Code, Stage, prepare_stage, read_played_script, refusals_of_places, releases_of
from fencepost_player.workloads.application import play_application

_GOES_ON = "FENCEPOST_GOES_ON"
_DELAYED_CODE = ["kafka.", "org.apache.kafka.", "org.apache.zookeeper.", "scala.", "Clients"]


def _refusals_of_code(script: Script, code: Code, own_release: str | None) -> list[str]:
    refusals = [*refusals_of_options(script, bool(code.commands))]
    target = script.tested_version
    if own_release and script.upgrades and not f"{own_release}.".startswith(f"{target}."):
        refusals.append(f'"upgrade": --kafka-home must have the target, Kafka {target}, but has {own_release}')
    return refusals


def _check(paths: list[Path], code: Code, is_virtual: bool) -> int:
    scripts, own_release = [read_played_script(path, code) for path in paths], None
    notes = [note for command in code.commands for note in command.notes()]
    if code.home:
        own = from_home(code.home, scripts[0].tested_version)
        own_release, notes = own.release, [*notes_on(code.home, own), *notes]

    def refusals_for(script: Script, can_mount_disks: bool) -> list[str]:
        release = script.version if script.upgrades else own_release or script.version
        of_script = refusals_of(script, release, can_mount_disks, is_virtual)
        return [*of_script, *_refusals_of_code(script, code, own_release)]

    refused = [refusals_for(script, can_mount_disks=True) for script in scripts]
    playable = [script for script, sentences in zip(scripts, refused, strict=False) if not sentences]
    versions = {version for script in playable for version in code.fetched_versions(script)}
    if playable and is_virtual:
        launch.require_tools(versions)
        refused = [
            sentences or [*refusals_of_places(script, code)]
            for script, sentences in zip(scripts, refused, strict=False)
        ]
    elif playable:
        needed = [] if all(map(distribution.is_cached, versions)) else ["mvn"]
        if any(needs_mounts(script) for script in playable):
            needed.append("mkfs.ext4")
        tools.require_tools(needed)
        can_mount_disks = tools.can_mount_disks(tools.isolating_command())
        refused = [refusals_for(script, can_mount_disks) for script in scripts]
    for note in notes:
        print(note, file=sys.stderr)
    keys = [program.key() for script in playable[:1] for program in code.programs(script)]
    answer = {"refused": refused, **({"programs": " ".join(keys)} if keys else {}), "goes_on": _GOES_ON in os.environ}
    print(json.dumps(answer), flush=True)
    return 0


def _play(folder: Path, code: Code) -> int:
    releases_of(read_played_script(folder / "script.json", code), code)  # Maven needs the machine's own network
    options = ["--kafka-home", str(code.home)] if code.home else []
    options += [f"--classpath={entry}" for entry in code.own_classes]
    return isolation.run_inside(tools.isolating_command(), ["play-inside", *options, str(folder)], folder)


def _play_inside(stage: Stage) -> None:
    script = stage.script
    real = RealMachine(script, hosts_of(script), stage.kafka, needs_mounts(script))
    cluster = stage.start_cluster(script, real)
    if script.application:
        cluster.boot()
        result = play_application(script.application, cluster, stage.progress, stage.logs)
        (stage.folder / "result.json").write_text(text_of({"kafka_version": stage.kafka.release, **result}))
    else:
        _record(stage, _boot(cluster, stage.progress).run(), real.codecs)


@contextlib.contextmanager
def _launched(
    stage: Stage, jdk: Jdk, seed: int, inspects: bool, log_levels: list[LogLevel]
) -> Iterator[VirtualMachine]:
    script = stage.script
    # A rehearsal is compared with the model, whose power loss takes every unsynced write.
    log, tears_writes = stage.logs / "jvm.log", inspects and script.on_kafka.get("torn_writes", True)
    hosts = hosts_of(script)
    with launch.launched(jdk, stage.kafka, hosts, seed, log, log_levels, tears_writes, stage.debug_port) as virtual:
        if script.delays_threads:
            virtual.watch_locks(_DELAYED_CODE)
        yield virtual


def _search(stage: Stage, search: Search, seed: int) -> None:
    launch.keep_to_one_cpu()
    play, has_machine = searched_play(stage.script, search, seed), False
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


def _play_virtual(stage: Stage, seed: int, inspects: bool, log_levels: list[LogLevel], keeps_disks: bool) -> None:
    script, jdk = stage.script, find_jdk(installed_homes())
    with _launched(stage, jdk, seed, inspects, log_levels) as virtual:
        with _disks_kept(stage) if keeps_disks else contextlib.nullcontext():
            cluster = stage.start_cluster(script, virtual, f" on a virtual clock, with seed {seed}")
            if inspects:
                play, script = _inspect(cluster, stage, log_levels)
            else:
                play = _boot(cluster, stage.progress).run()
                spins = spins_of(virtual.slowed_loops(), script)
                for spin in spins:
                    stage.progress.say(f"at {spin.start - play.zero:.3f} s, {spin.sentence()}")
                play.deviations += [each.what for each in doubts_about(spins, script)]
        play.virtual = {"seed": seed, "jdk": jdk.version, **virtual.identity()}
        _record(dataclasses.replace(stage, script=script), play, virtual.codecs)


@contextlib.contextmanager
def _disks_kept(stage: Stage) -> Iterator[None]:
    folders = {
        name if number == 1 else f"{name}.{number}": folder
        for name in stage.script.processes
        for number, folder in enumerate(data_folders(stage.script, name), 1)
    }
    try:
        yield
    except Exception:
        with contextlib.suppress(OSError):  # the play's own failure matters more
            keep_disks(folders, stage.folder / "disks")
        raise
    keep_disks(folders, stage.folder / "disks")


def _inspect(cluster: Cluster, stage: Stage, log_levels: list[LogLevel]) -> tuple[Play, Script]:
    """Also returns the script with the end that the play has had."""
    judge = Judge(cluster.script)
    inspection = Inspection(cluster, stage.logs, judge)
    try:
        return inspection.play(_boot(cluster, stage.progress)), inspection.played_script
    finally:
        if note := note_on_levels(log_levels, [stage.logs / f"{name}.log" for name in judged_logs(cluster.script)]):
            judge.findings.report("--log", note)
        (stage.folder / "findings.json").write_text(text_of({"release": stage.kafka.release, **inspection.findings()}))


def _boot(cluster: Cluster, progress: Progress) -> Player:
    cluster.boot()
    player, script = Player(cluster, progress), cluster.script
    zero = datetime.fromtimestamp(player.zero, UTC).time().isoformat("milliseconds")
    length = f"{'at least ' if script.aftermath_ms else ''}{script.until_ms / 1000:g} s"
    progress.say(f"playing {script.name} for {length}; 0 s is {zero} in the logs")
    progress.event(0, f"  {cluster.state.controller} is the controller")
    return player


def _record(stage: Stage, play: Play, codecs: Codecs | None) -> None:
    save_final_logs(stage.script, stage.logs)
    (stage.logs / "play.json").write_text(json.dumps(dataclasses.asdict(play)) + "\n")
    recording = make_recording(stage.script, stage.kafka.release, play, stage.logs, codecs)
    if stage.replaced:
        recording["recorded_from"] += ", with replaced classes"
        recording["replaced_classes"] = stage.replaced
    (stage.folder / "recording.json").write_text(text_of(recording))


def _call(arguments: argparse.Namespace) -> int:
    log_levels = [parse_log_level(text) for text in arguments.log]
    if (log_levels or arguments.keep_disks) and not arguments.virtual:
        raise WrongArgumentError("--log and --keep-disks need --virtual")
    texts = {"--client": arguments.client, "--check": arguments.check}
    commands = [parse_command(name, text, arguments.client_folder) for name, text in texts.items() if text is not None]
    of_programs = arguments.instances, arguments.feed and read_feed(arguments.feed), arguments.debug
    code = Code(arguments.kafka_home, arguments.classpath, commands, arguments.client_folder, *of_programs)
    code = dataclasses.replace(code, outside_ports=arguments.outside_port)
    folder = arguments.paths[0]
    if arguments.call == "release":
        print(from_home(folder, arguments.kafka_version).release)
        return 0
    if arguments.call == "explain":
        from fencepost_player.explanation.trace import trace_of  # every play would otherwise load these modules

        print(json.dumps(trace_of(read_played_script(folder / "script.json", code), folder, arguments.invariant)))
        return 0
    if arguments.call == "check":
        return _check(arguments.paths, code, arguments.virtual)
    if arguments.virtual:
        isolation.interrupt_at_end_of_parent()
        stage = prepare_stage(folder, code, bounded_log.VERBOSE_LIMIT if log_levels else bounded_log.USUAL_LIMIT)
        if stage.script.search:
            _search(stage, stage.script.search, arguments.seed)
        else:
            _play_virtual(stage, arguments.seed, arguments.inspect, log_levels, arguments.keep_disks)
    elif arguments.call == "play-inside":
        isolation.settle_inside(folder)
        _play_inside(prepare_stage(folder, code, bounded_log.REAL_LIMIT))
    else:
        return _play(folder, code)
    return 0


def _arguments_in(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m fencepost_player", description="Use `fencepost rehearse`.")
    parser.add_argument("call", choices=["release", "check", "play", "play-inside", "explain"])
    parser.add_argument("--virtual", action="store_true")
    parser.add_argument("--inspect", action="store_true")
    parser.add_argument("--log", action="append", default=[], metavar="LOGGER=LEVEL")
    parser.add_argument("--invariant", default="")
    parser.add_argument("--keep-disks", action="store_true")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--kafka-home", type=lambda text: Path(text).absolute())
    parser.add_argument("--kafka-version", default="")
    parser.add_argument("--classpath", action="append", default=[], type=lambda text: Path(text).absolute())
    parser.add_argument("--client", metavar="COMMAND")
    parser.add_argument("--check", metavar="COMMAND")
    parser.add_argument("--client-folder", type=Path, default=Path.cwd())
    parser.add_argument("--instances", type=int, choices=range(1, 10), default=1)
    parser.add_argument("--feed", type=Path, metavar="FILE")
    parser.add_argument("--debug", type=int, metavar="PORT")
    parser.add_argument("--outside-port", action="append", default=[], type=int, metavar="PORT")
    parser.add_argument("paths", nargs="+", type=lambda text: Path(text).absolute())
    return parser.parse_intermixed_args(words)


def _exit_code_of(arguments: argparse.Namespace) -> int:
    try:
        return _call(arguments)
    except (RehearsalError, OSError) as error:
        command = f"fencepost{'' if arguments.inspect else ' rehearse'}: "
        print(f"{'' if arguments.call == 'release' else command}{error}", file=sys.stderr)
        if arguments.call.startswith("play"):
            with contextlib.suppress(OSError):
                (arguments.paths[0] / "failure.txt").write_text(f"{error}\n", encoding="utf-8", errors="replace")
        return error.exit_code if isinstance(error, RehearsalError) else RehearsalError.exit_code


def _read_words() -> list[str]:
    return [os.fsdecode(bytes.fromhex(word)) for word in sys.stdin.readline().split(" ")[:-1]]


def main() -> int:
    tools.extend_path()
    try:
        arguments = _arguments_in(sys.argv[1:])
        exit_code = _exit_code_of(arguments)
        goes_on = os.environ.pop(_GOES_ON, None) is not None and arguments.call == "check"
        if not (goes_on and exit_code == 0 and (words := _read_words())):
            return exit_code
        os.environ.update(each.partition("=")[::2] for each in _read_words())
        return _exit_code_of(_arguments_in(words))
    except KeyboardInterrupt:
        return isolation.INTERRUPTED
