"""An answer states what it rests on, once."""

import shlex

from asking import ask
from assertions import has, same
from place import Place

PLACE = Place()
FILE = """{"cluster": {"mode": "zookeeper", "topics": {"t": {"partitions": 2, "config": {"min.insync.replicas": 2}}}},
           "until": "40s",
           "clients": [{"producer": "p1", "rate": "0.5/s"}], "faults": [{"at": "10s", "crash": "b2"}]}"""
COMMANDS = ["run", "run -q", "run --seeds 1:2", "test", "why --no-remedies", "why -q --no-remedies"]
REPORTS = ["run --format json", "test -q", *(f"test --format {form}" for form in ("json", "junit", "github"))]


def test_one_line():
    """One line names the release, mode, size, acks and rate, for a file and for options"""
    for question, line in [
        (
            PLACE.write("plain.json", FILE),
            "Kafka 3.9, ZooKeeper, 3 brokers, 2 partitions \u00d7 3 replicas, acks=all, 0.5 records/s.",
        ),
        (
            "--rate 2/s --acks 1 --fault 'crash b1 at 10s'",
            "Kafka 3.9, KRaft, 3 brokers, 3 partitions \u00d7 3 replicas, acks=1, 2 records/s.",
        ),
    ]:
        for command in (f"{one} -v" if one == "test" else one for one in COMMANDS):
            text = PLACE.run(*shlex.split(f"{command} {question}")).out
            same((command, text.count(line), text.count(" 3 brokers")), (command, 1, 1))


def test_notes():
    """A note that can change the verdict is in every form of the answer"""
    question = "--rate 2/s --replicas 2 --fault 'crash b1 at 10s' --expect 'records_failed == 0'"
    for command in COMMANDS + REPORTS:
        has(ask(PLACE, f"{command} {question}"), "the default cluster has min.insync.replicas=1 instead of 2")
    ask(PLACE, f"test {question} --summary summary.md")
    has(PLACE.read("summary.md"), "instead of 2")
    question = "--rate 2/s --set broker.heartbeat.interval.ms=10000 --fault 'crash b1 at 10s'"
    for command in ("run", "run --format json"):
        has(ask(PLACE, f"{command} {question}"), "so healthy brokers are fenced")
    has(ask(PLACE, "compare --rate 1/s --acks 1 --fault 'crash b1 at 10.5s' --seeds 1:2"), "with acks=1")


def test_permitted_harms():
    """With -v, a passed limit says if the settings permit its harm, and is silent otherwise"""
    for harm, setting, note in [
        ("lost", "acks=1", "with acks=1"),
        ("lost", "unclean.leader.election.enable=true", "with unclean.leader.election.enable=true"),
        ("lost", "min.insync.replicas=1", "with min.insync.replicas=1"),
        ("duplicated", "enable.idempotence=false", "a retry can duplicate"),
        ("reordered", "enable.idempotence=false", "a retry can reorder"),
        ("failed", "retries=1", "with retries=1"),
        ("skipped", "auto.offset.reset=latest", "with auto.offset.reset=latest"),
    ]:
        line = f"test -v --rate 2/s --fault 'pause b1 at 10s for 2s' --expect 'records_{harm} == 0'"
        has(ask(PLACE, f"{line} --set {setting}"), note)
        assert "note" not in ask(PLACE, line)
    assert "note" not in ask(PLACE, f"{line.replace(' -v', '')} --set {setting}")


def test_guarded_producer():
    """A guard on one producer gets no note about another producer"""
    PLACE.write("two.json", FILE.replace('"0.5/s"}', '"0.5/s"}, {"producer": "p2", "acks": 1, "rate": "0.5/s"}'))
    has(ask(PLACE, "test -v two.json --seed 1 --never 'record_lost producer=p2'"), "with acks=1")
    assert "note:" not in ask(PLACE, "test -v two.json --seed 1 --never 'record_lost producer=p1'")
