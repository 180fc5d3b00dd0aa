"""An option equals the same edit in the file."""

import pytest

import drawn
from advice import file_of, saved
from asking import ask, ask_json
from assertions import has, same
from drawn_files import draw_cluster, draw_faults, options_for
from place import Place

PLACE = Place()
SITES = {
    "cluster": {
        "mode": "kraft",
        "brokers": [10, 11, 12],
        "controllers": [13, 14, 15],
        "racks": {"east": [10, "b12", "c13", "c15"], "west": [11, "c14"]},
        "latency": [{"between": ["east", "west"], "takes": "5ms"}],
        "ephemeral": ["b10", "b11", "b12"],
        "topics": {"t": {"partitions": [[10, 12], [11, 10]], "isr": {"0": [12]}}, "u": [[12]]},
    },
}


def harms_of(line):
    result = ask_json(PLACE, f"run {line}")
    return result["fingerprint"], result["impact"]["harms"]


def grown_topics(line, old):
    """The program chooses the new replicas, but must keep the old ones."""
    topics = saved(PLACE, f"{line} --replicas 3")["cluster"]["topics"]
    grown = {name: topic["partitions"] if isinstance(topic, dict) else topic for name, topic in topics.items()}
    for name, partitions in old.items():
        for was, now in zip(partitions, grown[name], strict=True):
            assert now[: len(was)] == was
            assert len(set(now)) == 3, (was, now)
    return grown


@pytest.mark.long
def test_cluster_files():
    """On drawn cluster files, an option and its edit give the same run"""
    for seed in drawn.seeds(4):
        cluster = draw_cluster(seed)
        files, config = options_for(PLACE, cluster), cluster["config"]
        factors = {"default.replication.factor": 3, "offsets.topic.replication.factor": 3}
        edits = {f"--set {key}=2": {"config": config | {key: 2}} for key in [*factors, "num.partitions"]}
        edits[f"--brokers {cluster['brokers'] + 1}"] = {"brokers": cluster["brokers"] + 1}
        edits["--replicas 3"] = {"config": config | factors}
        if cluster["topics"]:
            edits["--replicas 3"] = {"topics": grown_topics(files, cluster["topics"])}
        if not cluster["racks"]:
            edits["--racks 3"] = {"racks": 3}
        rest = f"--rate 2/s {draw_faults(seed, cluster)}"
        for option, edit in edits.items():
            edited = options_for(PLACE, cluster | edit)
            assert harms_of(f"{files} {rest} {option}") == harms_of(f"{edited} {rest}"), (seed, option)


def test_scenarios():
    """On drawn scenarios with listed replicas, an option and its edit give the same run"""
    for seed in drawn.seeds(3):
        scenario = drawn.default_cluster(seed) | {"faults": [{"at": "5s", "crash": "rack(a)"}], "until": "30s"}
        cluster = scenario["cluster"]
        cluster["topics"] = {"t": [[1, 2], [3, 1]]}
        listed, added = file_of(PLACE, scenario), cluster["brokers"] + 1
        cluster["racks"]["abc"[cluster["brokers"] % 3]].append(added)
        cluster["brokers"] = added
        grown = grown_topics(f"{listed} --brokers {added}", cluster["topics"])["t"]
        cluster["topics"]["t"] = {"partitions": grown, "config": {"min.insync.replicas": 3}}
        options = f"--brokers {added} --replicas 3 --set t:min.insync.replicas=3"
        same(harms_of(f"{listed} {options}"), harms_of(file_of(PLACE, scenario)))


def test_listed_layout():
    """New servers get free ids and the emptiest rack, and new replicas get another rack"""
    name = file_of(PLACE, SITES)
    wider = saved(PLACE, f"{name} --brokers 4 --controllers 5 --replicas 3")["cluster"]
    same(wider["racks"], {"east": [10, 12, "c13", "c15", "c18"], "west": [11, 16, "c14", "c17"]})
    same(wider["topics"]["t"], {"partitions": [[10, 12, 16], [11, 10, 16]], "isr": {"0": [12, 16]}})
    has(wider["ephemeral"], "b16")
    spread = saved(PLACE, f"{name} --racks 3")["cluster"]
    same(spread["racks"], {"east": [12, "c15"], "west": [11, "c14"], "a": [10, "c13"]})
    same((len(spread["latency"]), spread["topics"]), (3, SITES["cluster"]["topics"]))
    has(ask(PLACE, f"run {name} --brokers 2", 64), "would remove b12")
    has(ask(PLACE, f"run {name} --replicas 4", 64), "add --brokers 4")
    has(ask(PLACE, f"run {name} --set v:min.insync.replicas=2", 64), '"v" is not a topic')


def test_other_commands():
    """compare and audit see a default that decides the placement"""
    cluster = draw_cluster(1) | {"racks": 0, "brokers": 3, "version": "3.9", "config": {"min.insync.replicas": 2}}
    files, setting = options_for(PLACE, cluster), "default.replication.factor=3"
    text = ask(PLACE, f"compare {files} --rate 2/s --fault 'crash b1 at 10s for 60s' --set-b {setting}")
    has(text, "Better in")
    assert "no effect" not in text
    assert "ignores" not in text, text
    has(ask(PLACE, f"audit {files} --pairs 1 --repair 1m --tolerate 1 --replicas 3"), "Survives", "no fix has commands")
