"""The configuration files of the servers. Paths in them are relative to the working directory."""

from collections.abc import Mapping
from pathlib import Path

from fencepost_player.authors import authors_of
from fencepost_player.script import OFFSETS_TOPIC, TRANSACTIONS_TOPIC, ZOOKEEPER, Script, Server

BROKER_PORT, CONTROLLER_PORT, ZOOKEEPER_PORT = 9092, 9093, 2181
CONTROLLER_LISTENER = "CONTROLLER"
METADATA_VERSION = "metadata.version"  # is stored when a disk is formatted, so no configuration file has it
PROTOCOL_VERSION = "inter.broker.protocol.version"

# Keeps a small machine quiet. None of these settings affects replication, and a scenario may override them.
_SMALL = {
    "num.network.threads": 2,
    "num.io.threads": 2,
    "background.threads": 2,
    "log.cleaner.dedupe.buffer.size": 2 << 20,
}
# A coordinator counts the partitions of its topic before the topic exists.
_PARTITION_COUNTS = {
    OFFSETS_TOPIC: "offsets.topic.num.partitions",
    TRANSACTIONS_TOPIC: "transaction.state.log.num.partitions",
}
# These would point a server at files or addresses outside the rehearsal.
_FOREIGN = {"log.dir", "metadata.log.dir", "advertised.listeners", "control.plane.listener.name"}
_CWD_LINK = Path("/proc/self/cwd")


def data_folder(name: str, directory: int = 1) -> Path:
    """The first directory has the metadata log. directories.py finds a replica, which may be in any."""
    return Path(name, "data" if directory == 1 else f"data{directory}")


def data_folders(script: Script, name: str) -> list[Path]:
    is_broker = name != ZOOKEEPER and script.server(name).is_broker
    count = script.log_directories if is_broker else 1
    return [data_folder(name, directory) for directory in range(1, count + 1)]


def absolute_path(folder: Path) -> str:
    """Kafka hashes and sends the paths of several directories, so they must not depend on the working directory."""
    return str((_CWD_LINK if _CWD_LINK.exists() else Path.cwd()) / folder)


def bootstrap_servers(script: Script, addresses: Mapping[str, str], listed: str = "") -> str:
    """Returns the addresses of the brokers in `listed`, such as "b1,b2". An empty list stands for all brokers."""
    names = [each.name for each in script.servers if each.is_broker and (not listed or each.name in listed.split(","))]
    return ",".join(f"{addresses[name]}:{BROKER_PORT}" for name in names)


def zookeeper_settings(script: Script) -> dict[str, object]:
    return {
        "tickTime": script.zookeeper_tick_ms,
        "dataDir": f"./{data_folder(ZOOKEEPER)}",
        "clientPort": ZOOKEEPER_PORT,
        "maxClientCnxns": 0,
        "admin.enableServer": "false",
    }


def _quorum_settings(script: Script, server: Server, addresses: Mapping[str, str]) -> dict[str, object]:
    settings: dict[str, object] = {
        "node.id": server.id,
        "process.roles": ",".join(server.roles),
        "controller.listener.names": CONTROLLER_LISTENER,
        "listener.security.protocol.map": f"{CONTROLLER_LISTENER}:PLAINTEXT,PLAINTEXT:PLAINTEXT",
    }
    if script.has_dynamic_quorum:
        asked = (f"{addresses[each.name]}:{CONTROLLER_PORT}" for each in script.servers if each.bootstrap)
        return {**settings, "controller.quorum.bootstrap.servers": ",".join(asked)}
    voters = (f"{each.id}@{addresses[each.name]}:{CONTROLLER_PORT}" for each in script.servers if each.voter)
    return {**settings, "controller.quorum.voters": ",".join(voters)}


def server_settings(script: Script, server: Server, addresses: Mapping[str, str]) -> dict[str, object]:
    address, folders = addresses[server.name], data_folders(script, server.name)
    listeners = [f"PLAINTEXT://{address}:{BROKER_PORT}"] if server.is_broker else []
    if server.is_controller:
        listeners.append(f"{CONTROLLER_LISTENER}://{address}:{CONTROLLER_PORT}")
    settings: dict[str, object] = {
        **_SMALL,
        **{key: value for key, value in server.config.items() if key not in _FOREIGN and key != METADATA_VERSION},
        "listeners": ",".join(listeners),
        "log.dirs": folders[0] if len(folders) == 1 else ",".join(map(absolute_path, folders)),
    }
    if not authors_of(script).may_administer:
        settings["auto.create.topics.enable"] = "false"  # the model creates no topic that the scenario does not list
    for topic in script.topics:
        if topic.name in _PARTITION_COUNTS:
            settings[_PARTITION_COUNTS[topic.name]] = len(topic.assignment)
    if script.is_kraft:
        return {**settings, **_quorum_settings(script, server, addresses)}
    return {**settings, "broker.id": server.id, "zookeeper.connect": f"{addresses[ZOOKEEPER]}:{ZOOKEEPER_PORT}"}
