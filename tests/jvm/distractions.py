"""Adds to a scenario what must hide no defect: earlier faults and changes of settings, or a lasting fault elsewhere."""

import copy
import random
from typing import Any

# Each would permit a harm while it applies.
WEAK_SETTINGS = {
    "min.insync.replicas": 1,
    "unclean.leader.election.enable": True,
    "retention.ms": 1000,
    "delete.retention.ms": 0,
    "cleanup.policy": "compact,delete",
}
# Kafka refuses a request with both of these.
CONTRADICTION = {"min.compaction.lag.ms": 2000, "max.compaction.lag.ms": 1000}


def seconds(time: str) -> float:
    return float(time.removesuffix("s"))


def delayed(scenario: Any, by: float) -> Any:
    """The clients and the faults come later. Only the invariants can fail the result."""
    result = copy.deepcopy({key: scenario[key] for key in ("cluster", "on_kafka", "seed") if key in scenario})
    clients, faults = scenario.get("clients", []), scenario.get("faults", [])
    result["clients"] = [{**each, "start": f"{seconds(each.get('start', '0s')) + by}s"} for each in clients]
    result["clients"] = [each if "copier" in each else {"topic": "t", **each} for each in result["clients"]]
    result["faults"] = [{**each, "at": f"{seconds(each['at']) + by}s"} for each in faults]
    result["until"] = f"{seconds(scenario['until']) + by}s"
    brokers = result["cluster"]["brokers"]
    for topic in result["cluster"]["topics"].values():
        if isinstance(topic["partitions"], int):
            replicas = range(topic.pop("replicas"))
            topic["partitions"] = [[(p + n) % brokers + 1 for n in replicas] for p in range(topic["partitions"])]
    return result


def _session(cluster: Any) -> float:
    """Only in ZooKeeper mode does a broker exit if it starts during its old session."""
    is_kraft = cluster["mode"] == "kraft"
    key, default = ("broker.session.timeout.ms", 9000) if is_kraft else ("zookeeper.session.timeout.ms", 18000)
    return float(cluster.get("config", {}).get(key, default)) / 1000


def after_earlier_events(scenario: Any, rng: random.Random) -> Any:
    """The earlier events leave the cluster with its first leaders, controller and settings."""
    outage = _session(scenario["cluster"]) + 3
    result = delayed(scenario, outage + 24)
    cluster, brokers = result["cluster"], [f"b{n + 1}" for n in range(result["cluster"]["brokers"])]
    topic, last = cluster["topics"]["t"], brokers[-1]
    weak = {key: WEAK_SETTINGS[key] for key in rng.sample(sorted(WEAK_SETTINGS), 3)}
    restored = {key: topic.get("config", {}).get(key) for key in weak}
    changes = [
        {"at": "1s", "alter_config": "t", "config": weak},
        {"at": "2s", "alter_config": "t", "config": restored},
        {"at": "3s", "alter_config": "t", "config": {**WEAK_SETTINGS, **CONTRADICTION}},
    ]
    in_turn = [{"power_loss": name, "for": f"{outage + 2 * (name != 'b1')}s"} for name in brokers]
    faults: list[dict[str, Any]] = rng.choice(
        [
            in_turn,
            in_turn[-1:],
            [{"pause": last, "for": "2s"}],
            [{"slow_disk": last, "by": "200ms", "for": "2s"}],
            [{"cut": [["p0"], brokers], "for": "2s"}],
        ]
    )
    preferred = [
        {"at": f"{outage + 20}s", "elect": f"{name}-{number}", "type": "preferred"}
        for name, each in cluster["topics"].items()
        for number in range(len(each["partitions"]))
    ]
    result["faults"][:0] = [*changes, *({"at": "6s", **each} for each in faults), *preferred]
    result["clients"].append({"producer": "p0", "topic": "t", "acks": "all", "rate": "4/s", "count": 32})
    return result


def beside_lasting_fault(scenario: Any, rng: random.Random) -> Any:
    """One more broker has no replica, and never recovers."""
    result = delayed(scenario, 2)
    cluster, count = result["cluster"], result["cluster"]["brokers"]
    text, placed = str(result["clients"]), {"partitions": [list(range(1, min(count, 3) + 1))]}
    for topic, words in (("__consumer_offsets", "group.id"), ("__transaction_state", "transactional.id")):
        if words in text or "copier" in text:
            cluster["topics"].setdefault(topic, placed)
    cluster["brokers"], spare = count + 1, f"b{count + 1}"
    faults: list[dict[str, Any]] = [
        {"fail_directory": spare, "directory": 2},
        {"slow_disk": spare, "by": "200ms"},
        {"cut": [[spare], ["b1"]]},
        {"delay": [[spare], ["b1"]], "by": "300ms"},
    ]
    # An upgrade restarts that broker too, and so waits for its links and its disk.
    fault = rng.choice(faults[:1] if any("upgrade" in each for each in result["faults"]) else faults)
    if "fail_directory" in fault:
        result["on_kafka"] = {"log_directories": 2, **result.get("on_kafka", {})}
    result["faults"].insert(0, {"at": "1s", **fault})
    return result
