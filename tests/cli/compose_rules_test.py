"""Compose files are chosen and merged as by Compose.

If FENCEPOST_COMPOSE has the absolute path of docker-compose, each project must also give the same cluster as the
output of its `config` command."""

import json
import os
import subprocess

from assertions import has, same
from place import Place

COMPOSE = os.environ.get("FENCEPOST_COMPOSE")
KEY = "KAFKA_MIN_INSYNC_REPLICAS"
NODE = "KAFKA_BROKER_ID: 1, KAFKA_ZOOKEEPER_CONNECT: 'zk:2181'"
IMAGE = "image: 'confluentinc/cp-kafka:7.6.0'"


def service(body):
    return f"services:\n  k1: {{{body}}}\n"


def broker(value=None, more=""):
    return service(f"{IMAGE}, environment: {{{NODE}{'' if value is None else f', {KEY}: {value}'}}}{more}")


def overlay(value):
    return service(f"environment: {{{KEY}: {value}}}")


MAIN, OVERRIDE = "compose.yaml", "compose.override.yaml"
# Each project has its min.insync.replicas, or None if it is refused. Files named like 1.yaml are given with -f.
PROJECTS = [
    (2, {MAIN: broker(2), "compose.strict.yaml": overlay(3)}),
    (2, {MAIN: "# see compose.strict.yaml\n" + broker(2), "compose.strict.yaml": overlay(3)}),
    (None, {MAIN: broker(2), "docker-compose.yml": broker(3)}),
    (None, {"docker-compose.yml": broker(2), "docker-compose.yaml": broker(3)}),
    (3, {MAIN: broker(2), OVERRIDE: overlay(3)}),
    (3, {MAIN: broker(2), "docker-compose.override.yml": overlay(3)}),
    (4, {MAIN: broker(2), OVERRIDE: overlay(3), "compose.override.yml": overlay(4)}),
    (3, {MAIN: broker(2), OVERRIDE: service(f"environment: [{KEY}=3]")}),
    (1, {MAIN: broker(2), OVERRIDE: service(f"environment: !override {{{NODE}}}")}),
    (1, {MAIN: broker(2), OVERRIDE: overlay("!reset null")}),
    (2, {MAIN: broker(2), OVERRIDE: service("ports: !reset []")}),
    (None, {MAIN: broker(2), OVERRIDE: service("volumes: !reset []")}),
    (None, {MAIN: broker(2), OVERRIDE: "services:\n  k1: !reset null\n"}),
    (2, {"1.yaml": broker(2), "2.yaml": service("image: 'confluentinc/cp-kafka:7.3.0'")}),
    (4, {"1.yaml": broker(2), "2.yaml": overlay(3), "3.yaml": broker(4)}),
    (3, {MAIN: broker("'${N:-3}'")}),
    (2, {MAIN: broker("'${N:-3}'"), ".env": "# N=4\r\nexport N = 2 # two\r\n"}),
    (3, {MAIN: broker("'${N:-3}'"), ".env": "N=\n"}),
    (2, {MAIN: broker("'${N-3}2'"), ".env": "N=\n"}),
    (4, {MAIN: broker("'${N:+4}'"), ".env": "N: 2\n"}),
    (2, {MAIN: broker("'${N:?unset}'"), ".env": '\ufeffA=\'2\'\nN="${A}"\nTEXT="a\nN=4"\n'}),
    (2, {MAIN: broker("null"), ".env": f"{KEY}=2\n"}),
    (1, {MAIN: broker(), ".env": f"{KEY}=2\n"}),
    (None, {MAIN: broker(2), "prod.yaml": overlay(3), ".env": "COMPOSE_FILE=compose.yaml:prod.yaml\n"}),
    (None, {MAIN: broker(2, ", profiles: [a]"), ".env": "COMPOSE_PROFILES=a\n"}),
    (3, {MAIN: broker(None, ", env_file: kafka.env"), "kafka.env": f"{KEY}=3\n"}),
    (2, {MAIN: broker(2), "unused.env": f"{KEY}=3\n"}),
    (2, {MAIN: broker(2), OVERRIDE: service("env_file: kafka.env"), "kafka.env": f"{KEY}=3\n"}),
    (4, {MAIN: broker(None, ", env_file: [a, env/b]"), "a": f"{KEY}=3\n", "env/b": f"{KEY}=$N\n", ".env": "N=4\n"}),
    (2, {MAIN: broker(2, ", env_file: [{path: none.env, required: false}]")}),
    (2, {MAIN: service("extends: {file: base.yaml, service: k1}"), "base.yaml": broker(2)}),
    (None, {"staging.yml": service("extends: {file: prod.yml, service: k1}"), "prod.yml": broker(2)}),
    (2, {MAIN: broker(2, ", tmpfs: /var/lib/kafka/data")}),
    (2, {MAIN: "include: [more.yaml]\n" + broker(2), "more.yaml": broker(2).replace("1", "2")}),
]


def cluster_of(place, name, *inputs):
    ended = place.run("new", name, "--story", "rolling-restart", "--from", *inputs)
    if ended.returncode != 0:
        same(ended.returncode, 65)
        assert "docker compose config" in ended.err or "several-clusters" in ended.err, ended.err
        return None
    return {**json.loads(place.read(name + ".json"))["cluster"], "note": None}


def test_projects():
    """Each project gives Compose's cluster, or Fencepost asks for the output of Compose"""
    wrong = []
    for wanted, files in PROJECTS:
        place = Place()
        for name, text in files.items():
            place.write(f"project/{name}", text)
        named = [name for name in files if name[0].isdigit()]
        ours = cluster_of(place, "ours", *([f"project/{name}" for name in named] or ["project"]))
        is_right = (ours and ours.get("config", {}).get("min.insync.replicas", 1)) == wanted
        if ours and COMPOSE:
            command = [COMPOSE, *(f"--file={name}" for name in named), "config"]
            printed = subprocess.check_output(command, cwd=place.path("project"), env={"HOME": place.name}, text=True)
            is_right = is_right and ours == cluster_of(place, "theirs", place.write("resolved.yaml", printed))
        wrong += [] if is_right else [files]
    same(wrong, [])


def write_hosts(place, folder, zookeeper, ids, more=""):
    """Gives each host the same Compose file, and its own variables."""
    environment = f"KAFKA_BROKER_ID: '${{ID}}', KAFKA_ZOOKEEPER_CONNECT: '{zookeeper}'"
    for host, number in enumerate(ids, 1):
        place.write(
            f"{folder}/h{host}/{MAIN}", service(f"{IMAGE}, env_file: own.env, environment: {{{environment}}}") + more
        )
        place.write(f"{folder}/h{host}/.env", f"ID={number}\n")
        place.write(f"{folder}/h{host}/own.env", f"KAFKA_BROKER_RACK=r{host}\n")
    return [f"{folder}/h{host}/{MAIN}" for host in range(1, len(ids) + 1)]


def test_one_project_for_each_host():
    """Hosts that share their ZooKeeper are one cluster, and each has its own variables and override"""
    place = Place()
    named = write_hosts(place, "hosts", "h1:2181,h2:2181,h3:2181", [1, 2, 3])
    override = place.write(f"hosts/h3/{OVERRIDE}", service("environment: {KAFKA_BROKER_RACK: far}"))
    cluster = cluster_of(place, "found", "hosts")
    same(
        {rack: members for rack, members in cluster["racks"].items() if rack != "note"},
        {"r1": [1], "r2": [2], "far": [3]},
    )
    same(cluster_of(place, "named", override, *named), cluster)


def test_copies_of_a_project():
    """Projects with the same node, or each with its own ZooKeeper, are several clusters"""
    place = Place()
    write_hosts(place, "same-id", "h1:2181", [1, 1])
    write_hosts(place, "own-zookeeper", "zk:2181", [1, 2], "  zk: {image: zookeeper}\n")
    for folder in ("same-id", "own-zookeeper"):
        has(place.run("run", "--from", folder).err, "2 clusters")
