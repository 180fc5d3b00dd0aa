"""`rehearse` can play what other commands write."""

import json
import random
from pathlib import Path

import drawn
from assertions import has, same
from place import Place
from rehearsing import rehearse

PLACE = Place()
CLUSTER = {"mode": "kraft", "controllers": 1, "topics": {"t": {"partitions": [[1, 2]]}}}


def prepared(file):
    (play,) = rehearse(PLACE, file, "--dry-run", "--format", "json").json["plays"]
    return play, json.loads(PLACE.read(play["folder"] + "/script.json")) if "folder" in play else None


def prepared_scenario(**scenario):
    PLACE.write("mine.json", json.dumps(scenario))
    return prepared("mine.json")


def test_data():
    """Rates are lowered and bulk is removed, unless an expectation needs the bulk"""
    cluster = {**CLUSTER, "network": "1Gbit/s", "topics": {"t": {"partitions": [[1, 2]], "holds": "100MB"}}}
    move = {"at": "1s", "reassign": "t-0", "to": [1, 3], "throttle": "50MB/s"}
    scenario = {"cluster": cluster, "clients": [{"producer": "p1", "rate": "10MB/s"}], "faults": [move], "until": "8s"}
    play, script = prepared_scenario(**scenario)
    has(" ".join(play["scaling"]), "1000 records a second instead of 10000", "holding 100 MB", "not throttled")
    same((script["producers"][0]["count"], play["bytes"]), (8050, 16_100_000))
    same(prepared_scenario(**scenario, expect=[{"at": "1.8s", "isr(t-0)": ["b1", "b2"]}])[0]["verdict"], "refused")


def test_repair_time():
    """A long repair is shortened, but not below the timeout that makes sends fail"""
    for crashed, lasts in [("b1", 40_000), (["b1", "b2"], 130_000)]:
        faults = [{"at": "5s", "crash": crashed, "for": "400s"}]
        play, script = prepared_scenario(
            cluster=CLUSTER, clients=[{"producer": "p1", "rate": "1/s"}], faults=faults, until="430s"
        )
        same((script["steps"][0]["for_ms"], play["predicted"]["failed"] > 0), (lasts, lasts > 120_000))


def test_latency():
    """The script has the latency of each direction between two racks"""
    far = {"racks": {"a": [1], "b": [2]}, "latency": [{"between": ["a", "b"], "takes": "50ms", "jitter": "5ms"}]}
    _, script = prepared_scenario(cluster={**CLUSTER, **far}, until="1s")
    same([tuple(row.values()) for row in script["latencies"]], [("b1", "b2", 50_000, 5000), ("b2", "b1", 50_000, 5000)])


def test_loss_is_kept():
    """For what `find` and `audit` write about drawn clusters, `run` and the prediction agree on a loss"""
    losses = []
    for seed in drawn.seeds(1):
        draw = random.Random(seed)
        mode, version = draw.choice([("zookeeper", "2.8"), ("zookeeper", "3.9"), ("kraft", "3.9"), ("kraft", "4.4")])
        config = {"min.insync.replicas": draw.randint(1, 2), "unclean.leader.election.enable": draw.random() < 0.3}
        topic = {"partitions": [draw.sample([1, 2, 3], draw.randint(2, 3))], "config": config}
        client = {"producer": "p1", "acks": 1 if seed % 2 else "all", "rate": draw.choice([1, 5, 20])}
        cluster = {"mode": mode, "version": version, "topics": {"t": topic}}
        PLACE.write("drawn.json", json.dumps({"cluster": cluster, "clients": [client]}))
        folder = Path(PLACE.path(f"results-{seed}"))
        folder.mkdir()
        PLACE.run("find", "drawn.json", "--lost", "--runs", "500", "--seed", str(seed), "--out", str(folder / "found"))
        if seed % 20 == 0:  # an audit takes much longer
            PLACE.run("audit", "drawn.json", "--out", str(folder))
        for path in sorted(folder.rglob("*.json")):
            if "cluster" not in json.loads(path.read_text()) or "predicted" not in (play := prepared(str(path))[0]):
                continue
            episodes = json.loads(PLACE.run("run", str(path), "--format", "json").out)["impact"]["episodes"]
            losses.append(any(episode["kind"] == "records_lost" for episode in episodes))
            same((path.read_text(), play["predicted"]["lost"] > 0), (path.read_text(), losses[-1]))
    print(f"# {sum(losses)} of {len(losses)} results lose records")
    assert any(losses)
