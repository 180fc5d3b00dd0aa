"""Ordinary questions without JSON, and the claims in their answers."""

import json
import re
import shlex

from asking import ask, ask_json
from assertions import has, same
from place import ROOT, Place, commands_in, source

PLACE = Place()
QUESTIONS = shlex.quote(f"{ROOT}/tests/cli/questions")
RUN = "run --rate 10/s"
GROUP = f"{RUN} --consumers 3 --set max.poll.interval.ms=10000"


def phases_of(line, kind):
    episode = next(one for one in ask_json(PLACE, line)["impact"]["episodes"] if one["kind"] == kind)
    phases = [(one["kind"], round(one["from_us"] / 1e6), round(one["until_us"] / 1e6)) for one in episode["phases"]]
    return [(name, start, end) for name, start, end in phases if start < end]


def test_named_timeouts():
    """The text names only the timeout that decides the outage, and the JSON names both"""
    line = f"{RUN} --mode zookeeper --fault 'pause controller at 10s for 35s'"
    text = ask(PLACE, line)
    has(text, "the session of b1 to expire", "(producer.request.timeout.ms=30000)")
    assert "zookeeper.session.timeout.ms" not in text
    has(json.dumps(ask_json(PLACE, line)["impact"]), "zookeeper.session.timeout.ms")


def test_phases():
    """A phase names only what held the records up"""
    rack = f"{RUN} --brokers 6 --racks 3 --partitions 12 --fault 'isolate rack(a) at 10s for 60s'"
    assert "cut link" not in ask(PLACE, rack)
    dead = phases_of(f"{RUN} --mode zookeeper --fault 'crash brokers at 10s for 50s'", "no_controller")
    same(dead[0], ("fault_end", 10, 61))
    far = phases_of(f"run {QUESTIONS}/far-reader.json --fault 'pause b1 at 20s for 35s'", "writes_stopped")
    assert min(start for kind, start, _ in far if kind == "request_timeout") >= 20
    near = "--set client.rack=b --set replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector"
    stale = phases_of(f"{RUN} --racks 3 --partitions 1 {near} --fault 'cut b2 from b1 at 10s for 2m'", "reads_stopped")
    same(stale[:2], [("isr_eviction", 10, 50), ("link_repair", 50, 130)])


def test_unfinished_wait():
    """A wait that outlasts the run says so, and names the client's error"""
    has(
        ask(PLACE, f"{RUN} --fault 'crash b2,b3 at 10s'", 11), "still waiting for enough in-sync", "NOT_ENOUGH_REPLICAS"
    )
    assert "still waiting" not in ask(PLACE, f"{RUN} --fault 'crash b2,b3 at 10s for 20s'")


def test_stuck_servers():
    """A broker says why it cannot start or stop"""
    has(ask(PLACE, f"why {QUESTIONS}/lone-voter.json"), "no controller accepted its registration. It then exited")
    has(ask(PLACE, f"why {QUESTIONS}/stop-without-zookeeper.json"), "b1 could not stop", "no answer from ZooKeeper")
    has(ask(PLACE, f"{RUN} --mode zookeeper --fault 'crash b1 at 10s for 2s'"), "its previous process had not expired")
    for mode in ("kraft", "zookeeper"):
        same(ask_json(PLACE, f"{RUN} --mode {mode} --fault 'rolling_restart at 10s'")["impact"]["server_waits"], [])


def test_stall():
    """A stalled member keeps its partitions until max.poll.interval.ms, even beyond its session timeout"""
    stall = "--fault 'stall app1 at 14s for 60s'"
    same(phases_of(f"{GROUP} {stall}", "reads_stopped")[0][::2], ("poll_interval", 24))
    same(phases_of(f"{RUN} --consumers 3 {stall}", "reads_stopped")[0][::2], ("fault_end", 74))
    static = phases_of(f"{GROUP} --set group.instance.id=a {stall}", "reads_stopped")
    same(static[1], ("member_session", 24, 66))
    has(ask(PLACE, f"{GROUP} {stall}"), "consumer poll timeout has expired", "3 members in generation 3", "read again")
    short = "--set session.timeout.ms=9000 --library librdkafka"
    has(ask(PLACE, f"{GROUP} {short} {stall} --expect 'records_read_again <= 0'"), "_MAX_POLL_EXCEEDED")
    has(ask(PLACE, f"{RUN} --fault 'stall b1'", 64), 'use "pause"')


def test_long_pause():
    """Only a pause beyond max.poll.interval.ms makes the member join again"""
    has(ask(PLACE, f"{GROUP} --fault 'pause app1 at 14s for 10.1s'"), "generation 2")
    assert "generation 2" not in ask(PLACE, f"{GROUP} --fault 'pause app1 at 14s for 9.9s'")


def test_targets():
    """Targets name the coordinator, the consumers and the followers, unless a client has that name"""
    has(ask(PLACE, f"{GROUP} --fault 'crash coordinator at 10s'"), "takes over group app")
    has(ask(PLACE, f"{GROUP} --fault 'pause consumers at 10s for 2s'"), "pause app1 app2 app3")
    same(ask_json(PLACE, f"{RUN} --fault 'crash followers(t-1) at 10s'")["end"]["down"], ["b1", "b3"])
    has(ask(PLACE, f"{RUN} --fault 'crash coordinator'", 64), "--consumers 3")
    has(ask(PLACE, f"{GROUP} --fault 'crash coordinator(apps)'", 64), "is not a group")
    names = ["coordinator", "consumers", "followers"]
    cluster = {"topics": {"t": {"partitions": 1, "replicas": 3}}}
    PLACE.write("named.json", json.dumps({"cluster": cluster, "clients": [{"consumer": name} for name in names]}))
    for name in names:
        same(ask_json(PLACE, f"run named.json --fault 'crash {name} at 5s'")["end"]["dead_clients"], [name])


def test_options():
    """Options set the controllers, combined nodes and the latency"""
    ask(PLACE, f"{RUN} --controllers 5 --fault 'crash c1,c2 at 10s' --expect 'no_controller <= 9s'")
    has(ask(PLACE, f"{RUN} --combined --fault 'crash b1,b2 at 10s'", 11), "quorum has no majority")
    has(ask(PLACE, f"{RUN} --combined --controllers 5", 64), "--brokers 5")
    has(ask(PLACE, f"{RUN} --controllers 5 --mode zookeeper"), "no effect in ZooKeeper mode")
    ask(PLACE, f"{RUN} --racks 3 --latency 40ms --expect 'write_median >= 80ms'")
    has(ask(PLACE, f"{RUN} --latency 40ms", 64), "--racks 3")


def test_say_less():
    """-q prints only the answer, and the routine needs -v"""
    line = f"{GROUP} --kafka-version 3.6 --fault 'crash b2,b3 at 10s for 20s'"
    usual, verbose = ask(PLACE, line), ask(PLACE, f"{line} -v")
    for words in ("Redundancy", "lacks the fix", "leads 18"):
        assert words in verbose, words
        assert words not in usual, words
    quiet = PLACE.run(*shlex.split(f"{RUN} -q --fault 'crash b1 at 10s' --expect 'writes_stopped <= 1s'"))
    assert quiet.returncode == 11, quiet.out
    assert "Writes " in quiet.out, quiet.out
    assert len(quiet.out.splitlines()) <= 5, quiet.out


def test_short_help():
    """-h fits one screen, and begins with an example"""
    for command in ["", *commands_in(PLACE.run("--help").out)]:
        lines = PLACE.run(*command.split(), "-h").out.splitlines()
        assert len(lines) < 24, (command, lines)
        assert max(map(len, lines)) <= 100, (command, lines)
        assert "fencepost " in lines[0], (command, lines)
        assert "--fault" in lines[0] or command not in ("", "run", "test", "why", "compare")


def test_few_commands():
    """-h names at most ten commands, among them the three verbs, and --help names all 24"""
    commands = set(commands_in(PLACE.run("--help").out))
    short = PLACE.run("-h").out
    named = set(re.findall(r"(?m)^  (\w+)", short))
    same(len(commands), 24)
    assert {"run", "test", "find", "why"} <= named, named
    assert "rehearse" not in named, named
    assert len(commands & set(re.findall(r"\w+", short))) <= 10, short
    for verb in ("run", "test", "find"):
        has(PLACE.run(verb, "-h").out, "\n  --on-kafka ")


def test_describe():
    """describe takes the names that results print"""
    known = {row["name"].lower() for row in ask_json(PLACE, "describe errors")["errors"]}
    codes = re.search(r"enum class ErrorCode.*?};", source("model/errors.h"), re.S)[0]
    same(set(re.findall(r"(\w+) =", codes)) - known, {"none"})
    text = ask(PLACE, f"run -v {QUESTIONS}/queue-full.json", 11) + ask(PLACE, f"why {QUESTIONS}/no-commit.json")
    names = set(re.findall(r"\b(?:[a-z]+\.){2,}[a-z]+|\b\w*_\w+|KAFKA-\d+|gap-[a-z-]+", text.replace(ROOT, "")))
    assert len(names) > 8
    for name in sorted(names | {"crash", "gap-no-rebootstrap", "UNDECIDED", "acks", "'leader(t-2)'", "isr_eviction"}):
        ask(PLACE, f"describe {name}")
    has(ask(PLACE, "describe settings min.insync.replicas"), "topic, default 1")
    has(ask(PLACE, "describe crsh", 64), '"crash"')
    ask(PLACE, "list zombie", 64)
