"""Draws ordinary scenarios for property tests. FENCEPOST_DRAWS=FIRST:LAST chooses other seeds than a test's own."""

import functools
import json
import os
import random
from collections.abc import Collection, Iterable
from typing import Any

Json = dict[str, Any]
OUTAGES = ("crash", "power_loss", "stop", "pause", "cut")
ERASING = ("power_loss", "wipe", "elect")  # these can remove records that a consumer has read
REPAIRED = {"start": "crash", "resume": "pause", "heal": "cut"}
NEVER = 10**15  # the end of an outage without "for"
SHORTHANDS = ("isolate", "restart", "rolling_restart")  # for a cut and for stops


def seeds(count: int) -> range:
    first, last = os.environ.get("FENCEPOST_DRAWS", f"1:{count}").split(":")
    return range(int(first), int(last) + 1)


def cluster(seed: int) -> Json:
    """3 to 12 brokers in racks, up to 48 partitions, a producer with keys, a consumer, and no fault."""
    draw = random.Random(seed)
    brokers = draw.randint(3, 12)
    mode, version = draw.choice([("zookeeper", "2.3"), ("zookeeper", "3.9"), ("kraft", "3.7"), ("kraft", "4.4")])
    session = "broker.session.timeout.ms" if mode == "kraft" else "zookeeper.session.timeout.ms"
    props = {"request.timeout.ms": 2000, "delivery.timeout.ms": draw.choice([4000, 60000])}
    acks, props["enable.idempotence"] = [("all", True), (1, False), ("all", False)][seed % 3]
    rate = draw.choice([50, 125, 250])
    producer = {"producer": "p1", "rack": "a", "acks": acks, "props": props, "keys": draw.choice([5, 100, 1000])}
    return {
        "cluster": {
            "mode": mode,
            "version": version,
            "brokers": brokers,
            "config": {session: 4000, "replica.lag.time.max.ms": 4000, "replica.socket.timeout.ms": 4000},
            "racks": {rack: [f"b{i}" for i in range(first, brokers + 1, 3)] for first, rack in enumerate("abc", 1)},
            "latency": [{"between": ["a", "b"], "takes": f"{draw.randint(1, 10)}ms"}],
            "topics": {"t": {"partitions": draw.randint(2, 48), "replicas": 3, "config": {"min.insync.replicas": 2}}},
        },
        "clients": [
            {**producer, "start": "0s", "rate": rate, "count": 12 * rate},
            {"consumer": "r", "rack": "b", "props": {"auto.offset.reset": "earliest", "request.timeout.ms": 2000}},
        ],
        "until": "30s",
        "seed": seed,
    }


def members(seed: int, reader: Json) -> list[Json]:
    draw = random.Random(f"group {seed}")
    is_static, props = draw.random() < 0.25, {**reader["props"], "group.id": "g"}
    impatient = {"session.timeout.ms": 10000, "max.poll.interval.ms": 20000}
    props |= draw.choice([{}, {}, impatient, {"enable.auto.commit": False}])
    group = []
    for name in ["r", "r2", "r3"][: draw.choice([1, 2, 2, 3])]:
        own = {"group.instance.id": name} if is_static else {}
        wait = "fetch.wait.max.ms" if reader["library"] == "librdkafka" else "fetch.max.wait.ms"
        unequal: list[Json] = [{}, {}, {"session.timeout.ms": 20000}, {"fetch.min.bytes": 1000000, wait: 3000}]
        group.append(reader | {"consumer": name, "subscribe": True, "props": props | own | draw.choice(unequal)})
    return group


def default_cluster(seed: int) -> Json:
    """3 to 6 brokers with Kafka's default timeouts, slow clients of either library, and no fault.

    With an even seed, the consumer is the first of one to three members of a group, whose settings may differ.
    """
    draw = random.Random(f"default {seed}")
    mode, version = draw.choice([("zookeeper", "2.8"), ("zookeeper", "3.9"), ("kraft", "3.9"), ("kraft", "4.4")])
    brokers, replicas = draw.choice([3, 3, 4, 6]), draw.choice([2, 3, 3])
    topic = {"partitions": draw.choice([1, 3, 12]), "replicas": replicas}
    writes, reads = draw.choices(["java", "librdkafka"], [3, 2], k=2)
    group = {"group.id": "g"} if reads == "librdkafka" or draw.random() < 0.5 else {}
    reader = {"consumer": "r", "library": reads, "props": {"auto.offset.reset": "earliest", **group}}
    return {
        "cluster": {
            "mode": mode,
            "version": version,
            "brokers": brokers,
            "config": {"min.insync.replicas": replicas - 1},
            "racks": {rack: list(range(first, brokers + 1, 3)) for first, rack in enumerate("abc", 1)},
            "topics": {"t": topic},
        },
        "clients": [
            {"producer": "p1", "library": writes, "acks": draw.choice(["all", "all", 1]), "rate": 10, "keys": 100},
            *(members(seed, reader) if seed % 2 == 0 else [reader]),
        ],
        "until": "150s",
        "seed": seed,
    }


@functools.cache
def fault_table(place: Any) -> dict[str, bool]:
    """Returns the model's kinds of fault, and whether each takes a "for"."""
    rows = json.loads(place.run("describe", "faults", "--format", "json").out)["faults"]
    of_model = (row for row in rows if row["name"] not in SHORTHANDS and "Only with --on-kafka" not in json.dumps(row))
    return {row["name"]: row["why"].startswith('"for"') for row in of_model}


def actions(draw: random.Random, settings: Json, clients: list[str]) -> dict[str, Json]:
    """Returns one action of each kind that the cluster allows. The actions share their target as far as they can."""
    is_kraft, brokers = settings["mode"] == "kraft", [f"b{i + 1}" for i in range(settings["brokers"])]
    broker = draw.choice(brokers[:3])
    server = draw.choice([broker, broker, broker, "controller", "rack(a)", "c2" if is_kraft else "zookeeper"])
    kafka = broker if server == "zookeeper" else server
    node = draw.choice([server] * 5 + clients + ["r"] * 3 * ("r2" in clients))
    others = [other for other in brokers if other != broker]
    peers = draw.choice([draw.sample(others + clients, 2), [*others, "controllers" if is_kraft else "zookeeper"]])
    sides = draw.choice([[[node]], [[broker], peers], [[broker], peers]])
    rows: list[Json] = [
        *({kind: node} for kind in ("crash", "power_loss", "start", "pause", "resume")),
        *({kind: kafka} for kind in ("stop", "wipe", "fail_disk", "hang_disk")),
        {"heal": sides if len(sides) == 2 else "all"},
        {"reset": sides},
        {"cut": sides, "one_way": draw.random() < 0.25},
        {"delay": sides, "by": "400ms"},
        {"lose": sides, "ratio": draw.choice(["20%", "100%"])},
        {"slow_disk": server, "by": "300ms"},
        {"clock_rate": node, "rate": draw.choice(["70%", "150%"])},
        {"elect": "t-0", "type": draw.choice(["preferred", "unclean"])},
        {"create_topic": "late"},
        {"alter_config": "t", "config": {"min.insync.replicas": draw.randint(1, 2)}},
        {"reassign": "t-0", "to": draw.sample(brokers, 3)},
        {"throttle": "1kB/s"},
    ]
    if "r" in clients:
        rows.append({"stall": "r"})
    if not is_kraft:
        rows += [{"expire_session": broker}, {"move_controller": True}]
    elif settings["version"] != "3.7":
        rows += [{"add_voter": "c4"}, {"remove_voter": "c2"}]
    return {next(iter(row)): row for row in rows}


def prepare(scenario: Json, kind: str) -> None:
    """Gives the cluster what this kind of fault needs."""
    settings = scenario["cluster"]
    if kind == "create_topic":
        settings["topics"]["late"] = {"partitions": 2, "replicas": 2}
        for client in scenario["clients"]:
            client["topic"] = "t"
    elif kind == "throttle":
        throttled = {f"{side}.replication.throttled.replicas": "*" for side in ("leader", "follower")}
        settings["topics"]["t"].setdefault("config", {}).update(throttled)
    elif kind.endswith("_voter"):
        settings.update(controllers=4, voters=["c1", "c2", "c3"])
        settings["config"]["kraft.version"] = 1


def with_faults(
    place: Any, scenario: Json, spared: Collection[str] = (), without: Collection[str] = (), all_end: bool = False
) -> Json:
    """Adds two to five faults at different times. `spared` names clients, and `without` names kinds of fault.

    The seeds take turns through the program's table for one fault. The others are mostly outages, and a fault may
    come again while it lasts. Unless `all_end` is set, one fault in four of ten scenarios never ends.
    """
    seed, table = scenario["seed"], fault_table(place)
    draw, until = random.Random(f"faults {seed}"), 1000 * int(scenario["until"][:-1])
    clients = [name for name in ("p1", "r", "r2")[: len(scenario["clients"])] if name not in spared]
    choices = actions(draw, scenario["cluster"], clients)
    allowed = [kind for kind in table if kind in choices and kind not in without]
    lasting = [kind for kind in allowed if table[kind]]
    kinds = draw.choices(lasting, [5 if kind in OUTAGES else 1 for kind in lasting], k=draw.randint(1, 2))
    turn, position = allowed[seed % len(allowed)], draw.randint(0, len(kinds))
    kinds[position:position] = [REPAIRED[turn], turn] if turn in REPAIRED else [turn]
    prepare(scenario, turn)
    scenario["faults"] = []
    for kind, at in zip(kinds, sorted(draw.sample(range(until // 15, until // 4), len(kinds))), strict=False):
        if kind not in REPAIRED and draw.random() < 0.5:
            choices = actions(draw, scenario["cluster"], clients)
        lasts = {"for": f"{draw.randint(until // 75, until // 3)}ms"} if table[kind] else {}
        scenario["faults"].append({"at": f"{at}ms", **choices[kind], **lasts})
    again = draw.choice([fault for fault in scenario["faults"] if "for" in fault])
    halfway = f"{sum(period_of(again)) // 2000}ms"
    if draw.random() < 0.3 and all(fault["at"] != halfway for fault in scenario["faults"]):
        scenario["faults"].append(again | {"at": halfway})
    if draw.random() < 0.4 and not all_end:
        del draw.choice([fault for fault in scenario["faults"] if "for" in fault])["for"]
    return scenario


def period_of(fault: Json) -> tuple[int, int]:
    """Returns the start and the end of a drawn fault, in microseconds."""
    start = 1000 * int(fault["at"][:-2])
    if "for" not in fault and fault.keys() & {*OUTAGES, "fail_disk"}:
        return start, NEVER
    return start, start + 1000 * int(fault.get("for", "0ms")[:-2])


def union(periods: Iterable[tuple[int, int]]) -> list[list[int]]:
    joined: list[list[int]] = []
    for start, end in sorted(periods):
        if joined and start <= joined[-1][1]:
            joined[-1][1] = max(joined[-1][1], end)
        else:
            joined.append([start, end])
    return joined


def run(place: Any, scenario: Json, *options: str) -> Json:
    """Returns the result with any verdict, because a drawn fault may have no effect."""
    ended = place.run("run", "-", "--format", "json", *options, commands=json.dumps(scenario))
    assert ended.out, f"{ended.err}\n{json.dumps(scenario)}"
    return dict(json.loads(ended.out))
