"""Draws scenarios that the virtual clock can play, and selects those in which the model does something unusual."""

import random
from collections import Counter
from typing import Any

Json = dict[str, Any]

RELEASES = [("zookeeper", "3.9"), ("kraft", "3.9"), ("kraft", "4.4"), ("kraft", "4.4")]
RACK_AWARE = "org.apache.kafka.common.replica.RackAwareReplicaSelector"
LONG_STALL_US = 20_000_000
SHUTDOWN_MARGIN_US = 5_000_000
SECONDS_TO_RECOVER = 20


def draw_cluster(dice: random.Random) -> Json:
    mode, version = dice.choice(RELEASES)
    brokers = dice.choice([3, 3, 4])
    replicas = dice.choice([2, 3, 3])
    partitions = [dice.sample(range(1, brokers + 1), replicas) for _ in range(dice.choice([1, 1, 2]))]
    topic_config = {"min.insync.replicas": dice.choice([1, 2, 2])}
    if dice.random() < 0.2:
        topic_config["unclean.leader.election.enable"] = True
    cluster: Json = {"mode": mode, "version": version, "brokers": brokers}
    cluster["config"] = {"replica.lag.time.max.ms": dice.choice([10000, 10000, 30000])}
    cluster["topics"] = {"t": {"partitions": partitions, "config": topic_config}}
    if mode == "kraft":
        cluster["controllers"] = dice.choice([1, 3, 3])
    if dice.random() < 0.3:
        cluster["racks"] = {f"r{broker}": [broker] for broker in range(1, brokers + 1)}
        cluster["config"]["replica.selector.class"] = RACK_AWARE
    return cluster


def draw_clients(dice: random.Random, cluster: Json) -> list[Json]:
    producer: Json = {"producer": "p1", "acks": dice.choice(["all", "all", 1]), "rate": "5/s"}
    if dice.random() < 0.25:
        producer["props"] = {"enable.idempotence": False}
    consumer: Json = {"consumer": "app"}
    if "racks" in cluster:
        consumer["props"] = {"client.rack": f"r{cluster['topics']['t']['partitions'][0][1]}"}
    return [producer, consumer]


def draw_action(dice: random.Random, cluster: Json) -> Json:
    partitions = cluster["topics"]["t"]["partitions"]
    partition = f"t-{dice.randrange(len(partitions))}"
    target = dice.sample(range(1, cluster["brokers"] + 1), len(partitions[0]))
    actions: list[Json] = [
        {"elect": partition},
        {"elect": partition, "type": "unclean"},
        {"reassign": partition, "to": [f"b{broker}" for broker in target]},
        {"alter_config": "t", "config": {"min.insync.replicas": dice.choice([1, 2])}},
    ]
    if cluster["mode"] == "zookeeper":
        actions.append({"move_controller": True})
    return dice.choice(actions)


def draw_failure(dice: random.Random, cluster: Json) -> Json:
    brokers = [f"b{number + 1}" for number in range(cluster["brokers"])]
    controllers = [f"c{number + 1}" for number in range(cluster.get("controllers", 0))]
    node = dice.choice(brokers * 2 + controllers)
    kind = dice.choice(["crash", "stop", "pause", "cut"] * 2 + ["isolate", "power_loss", "wipe", "delay"])
    fault: Json = {kind: dice.choice(brokers) if kind == "wipe" else node}
    if kind in ("cut", "delay"):
        peers = [[other] for other in brokers + controllers if other != node]
        if node in brokers:
            peers += [controllers or ["zookeeper"], ["p1"]]
        fault = {kind: [[node], dice.choice(peers)], "one_way": dice.random() < 0.25}
    if kind == "delay":
        fault["by"] = f"{dice.choice([50, 300])}ms"
    return {**fault, "for": f"{dice.randint(3, 35)}s"}


def draw_scenario(seed: int) -> Json:
    """A small cluster with three to six faults and operators' actions. Every fault ends before the run does."""
    dice = random.Random(seed)
    cluster = draw_cluster(dice)
    faults, at_ms, end_ms = [], 2000, 0
    for _ in range(dice.randint(3, 6)):
        at_ms += dice.randint(1000, 12000)
        fault = draw_action(dice, cluster) if dice.random() < 0.3 else draw_failure(dice, cluster)
        faults.append({"at": f"{at_ms}ms", **fault})
        end_ms = max(end_ms, at_ms + 1000 * int(fault.get("for", "0s")[:-1]))
    until = f"{end_ms // 1000 + SECONDS_TO_RECOVER}s"
    return {"cluster": cluster, "clients": draw_clients(dice, cluster), "faults": faults, "until": until}


def is_playable(scenario: Json, result: Json) -> bool:
    """A rehearsal refuses overlapping faults of one process, and is undecided if a start must wait for a shutdown."""
    free_from_us: dict[str, int] = {}
    for fault in scenario["faults"]:
        for kind in fault.keys() & {"crash", "stop", "pause", "power_loss", "wipe"}:
            node, begins_us = fault[kind], int(fault["at"][:-2]) * 1000
            if begins_us < free_from_us.get(node, 0):
                return False
            free_from_us[node] = begins_us + int(fault["for"][:-1]) * 1_000_000
            stops = [fact["t_us"] for fact in result["facts"] if (fact["fact"], fact["node"]) == ("stopped", node)]
            if kind == "stop" and not any(begins_us <= at < free_from_us[node] - SHUTDOWN_MARGIN_US for at in stops):
                return False
    return True


def features(scenario: Json, result: Json) -> set[str]:
    """What a run shows, from the JSON of `run`. Each release has its own code, so each has its own features."""
    cluster, harms = scenario["cluster"], result["impact"]["harms"]
    found = {f"{fact['fact']} {fact.get('reason', fact.get('error', ''))}" for fact in result["facts"]}
    found |= {gap["name"] for gap in result["gaps"]}
    found |= {name for name, amount in harms.items() if amount}
    found |= {f"broken {row['name']}" for row in result["invariants"] if not row["held"]}
    for episode in result["impact"]["episodes"]:
        for phase in episode["phases"]:
            is_long = phase["until_us"] - phase["from_us"] > LONG_STALL_US
            found.add(f"{'long' if is_long else 'short'} wait for {phase['kind']}")
    found.add(f"{cluster.get('controllers', 0)} controllers, follower reads {'racks' in cluster}")
    return {f"{cluster['mode']} {cluster['version']}: {feature}" for feature in found}


def select(candidates: dict[int, set[str]], count: int) -> list[int]:
    """Repeatedly takes the candidate with the most features that the selection lacks.

    A feature's weight halves with each selected scenario that has it, so common features soon count for nothing.
    """
    seen: Counter[str] = Counter()
    left, selected = dict(candidates), list[int]()
    while left and len(selected) < count:
        weights = {feature: 1 << (count - seen[feature]) for feature in set().union(*left.values())}
        _, best = max((sum(weights[feature] for feature in shown), seed) for seed, shown in left.items())
        seen.update(left.pop(best))
        selected.append(best)
    return selected
