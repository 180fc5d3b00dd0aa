"""The servers of a small cluster, written as properties files or as a Compose file."""

import itertools
from collections.abc import Mapping

from place import Place

Settings = Mapping[str, str]
FOLDERS = (f"servers-{number}" for number in itertools.count())
LAYOUTS = ("zookeeper", "combined", "dedicated")
SAFE = {"default.replication.factor": "3", "min.insync.replicas": "2"}


def voters(*ids: int) -> str:
    return ",".join(f"{number}@k{number}:9093" for number in ids)


def servers(layout: str, settings: Settings = SAFE) -> dict[int, dict[str, str]]:
    """Returns the settings of brokers 1 to 3 by id, and those of the dedicated controllers 7 to 9."""
    if layout == "zookeeper":
        return {n: {"broker.id": str(n), "zookeeper.connect": "zk:2181", **settings} for n in (1, 2, 3)}
    roles = dict.fromkeys((1, 2, 3), "broker,controller" if layout == "combined" else "broker")
    roles |= dict.fromkeys((7, 8, 9) if layout == "dedicated" else (), "controller")
    quorum = voters(*(n for n, role in roles.items() if "controller" in role))
    return {
        n: {"node.id": str(n), "process.roles": role, "controller.quorum.voters": quorum, **settings}
        for n, role in roles.items()
    }


def write_properties(place: Place, nodes: Mapping[int, Settings]) -> str:
    """Writes 1.properties and so on, with one line for each setting, and returns their folder."""
    folder = next(FOLDERS)
    for number, settings in nodes.items():
        place.write(f"{folder}/{number}.properties", "".join(f"{key}={value}\n" for key, value in settings.items()))
    return folder


def write_compose(place: Place, nodes: Mapping[int, Settings], image: str = "apache/kafka:3.9.1") -> str:
    """Writes compose.yaml and returns its folder. A key in capitals is the name of a variable."""
    folder, text = next(FOLDERS), "services:\n"
    for number, settings in nodes.items():
        text += f"  k{number}:\n    image: {image}\n    container_name: node{number}\n    environment:\n"
        for key, value in settings.items():
            name = key if key.isupper() else "KAFKA_" + key.upper().replace(".", "_")
            text += f"      {name}: '{value}'\n"
    place.write(f"{folder}/compose.yaml", text)
    return folder
