"""Finds the code that a play runs: the releases of Kafka, the user's changed classes, and the user's programs."""

import dataclasses
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from fencepost_player.application.cluster_defaults import with_topic_defaults
from fencepost_player.application.command import Command
from fencepost_player.application.environment import calls_by_host
from fencepost_player.application.feed import FeedWriter
from fencepost_player.application.hosts import FEED, log_of
from fencepost_player.application.kafka_entries import kafka_entries
from fencepost_player.application.processes import Application
from fencepost_player.application.programs import Program, prepare, program_of
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.probes import Probes, index_of
from fencepost_player.cluster.settings import bootstrap_servers
from fencepost_player.kafka_files.needed_lines import require_lines
from fencepost_player.machines.contract import Machine
from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes
from fencepost_player.machines.virtual.machine import VirtualMachine
from fencepost_player.machines.virtual.runtime import runtime_for
from fencepost_player.progress import Progress
from fencepost_player.releases import distribution
from fencepost_player.releases.distribution import Kafka
from fencepost_player.releases.home import from_home
from fencepost_player.releases.own_classes import replaced_classes
from fencepost_player.script import Feed, Script, read_script


@dataclass(frozen=True)
class Code:
    """What the command line names. A scenario never names code."""

    home: Path | None  # --kafka-home
    own_classes: list[Path]  # --classpath
    commands: list[Command]  # of --client and --check
    folder: Path  # to which the commands' paths are relative
    instances: int = 1
    feed: Feed | None = None
    debug_port: int | None = None
    outside_ports: Sequence[int] = ()

    def tested_kafka(self, version: str) -> Kafka:
        kafka = from_home(self.home, version) if self.home else distribution.from_maven(version)
        return dataclasses.replace(kafka, own_classes=tuple(self.own_classes))

    def fetched_versions(self, script: Script) -> set[str]:
        """The versions that must come from Maven."""
        tested, *others = dict.fromkeys(step.release for step in script.upgrades) or [script.version]
        first = [script.version] if script.upgrades else []
        return {*client_versions(script), *first, *others, *([] if self.home else [tested])}

    def programs(self, script: Script) -> list[Program]:
        runtime = runtime_for(find_jdk(installed_homes())) if self.commands else None
        version = script.tested_version if self.home or self.own_classes else script.version
        kafka = partial(kafka_entries, version, self.home, self.own_classes)
        return [program_of(each, self.folder, kafka, runtime) for each in self.commands if runtime]


def client_versions(script: Script) -> set[str]:
    return {client.version for client in script.clients if client.version is not None}


def releases_of(script: Script, code: Code) -> dict[str | None, Kafka]:
    """Has the first release of the servers under None, and those of clients under their versions."""
    servers = distribution.from_maven(script.version) if script.upgrades else code.tested_kafka(script.version)
    if any(client.library == "librdkafka" for client in script.clients):
        distribution.confluent_kafka_folder()
    return {None: servers, **{version: distribution.from_maven(version) for version in client_versions(script)}}


def _targets_of(script: Script, code: Code) -> dict[str, Kafka]:
    """--kafka-home and --classpath belong to the release of the first upgrade."""
    names = list(dict.fromkeys(step.release for step in script.upgrades))
    return {name: code.tested_kafka(name) if name == names[0] else distribution.from_maven(name) for name in names}


def refusals_of_places(script: Script, code: Code) -> Iterator[str]:
    """Fetches the servers' releases. One of an upgrade's releases must have each place."""
    if not script.places:
        return
    kafkas = [releases_of(script, code)[None], *_targets_of(script, code).values()]
    places = [*dict.fromkeys(script.places)]
    for place, *lookups in zip(places, *(index_of(each).find(places) for each in kafkas), strict=True):
        if all(each.problem for each in lookups):
            yield f'"{place.kind}": Kafka {kafkas[0].release} {lookups[0].problem}'


@dataclass(frozen=True)
class Stage:
    """What every play needs before its machine starts."""

    folder: Path
    script: Script
    releases: dict[str | None, Kafka]
    targets: dict[str, Kafka]
    programs: list[Program]
    replaced: dict[str, str]
    progress: Progress
    debug_port: int | None
    log_limit: int  # in bytes, for each log
    outside_ports: Sequence[int] = ()

    @property
    def kafka(self) -> Kafka:
        return self.releases[None]

    @property
    def logs(self) -> Path:
        return self.folder / "logs"

    def start_cluster(self, script: Script, machine: Machine, how: str = "") -> Cluster:
        self.progress.say(f"starting Kafka {self.kafka.release}{how}: {' '.join(script.processes)}")
        cluster = Cluster(script, self.releases, machine, self.logs, self.log_limit)
        cluster.targets = self.targets
        cluster.probes = Probes(machine, [self.kafka, *self.targets.values()])
        cluster.probes.install(script.places)
        if self.programs:
            assert isinstance(machine, VirtualMachine)
            servers = bootstrap_servers(script, machine.network.addresses)
            client, *check = (prepare(program, servers) for program in self.programs)
            calls = calls_by_host(script, client, check)
            starts = {host: partial(machine.start_application, host, call) for host, call in calls.items()}
            start_feed = partial(machine.start_java, FEED, self.kafka, log=self.logs / f"{log_of(FEED)}.log")
            feed = FeedWriter(script.feed, servers, start_feed) if script.feed else None
            cluster.application = Application(script, self.logs, starts, feed)
            cluster.application.call, machine.outside_ports = calls[script.instances[0]], self.outside_ports
        return cluster


def read_played_script(path: Path, code: Code) -> Script:
    script = dataclasses.replace(read_script(path), instance_count=code.instances, feed=code.feed)
    return with_topic_defaults(script)


def prepare_stage(folder: Path, code: Code, log_limit: int) -> Stage:
    script = read_played_script(folder / "script.json", code)
    releases, targets = releases_of(script, code), _targets_of(script, code)
    tested = next(iter(targets.values()), releases[None])
    replaced = replaced_classes(tested)
    if code.home or code.own_classes:
        require_lines(script, tested)
    programs, progress = code.programs(script), Progress(script.end)
    options = code.debug_port, log_limit, code.outside_ports
    stage = Stage(folder, script, releases, targets, programs, replaced, progress, *options)
    stage.logs.mkdir()
    return stage
