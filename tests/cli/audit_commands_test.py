"""No command of `audit` rests on an assumed value."""

import glob
import itertools

import pytest

from assertions import has, same
from audited import audit, found, write_nodes, write_topics
from place import Place

PLACE = Place()
NUMBERS = itertools.count()
TWO = "min.insync.replicas=2"
SINGLE = write_topics(PLACE, "single.txt", {"t": ("", ["1"]), "u": ("", ["2", "3"])})
TEXTBOOK = write_topics(PLACE, "textbook.txt", {"t": (TWO, ["1,2,3"])})
STRIMZI = """apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: k}
spec:
  kafka: {replicas: 4, rack: {topologyKey: zone}, storage: {type: persistent-claim}}
  zookeeper: {replicas: 3}
"""


def nodes(racks=("", "", ""), settings=""):
    return write_nodes(PLACE, f"nodes-{next(NUMBERS)}", racks, settings)


def fix_of(words, pairs, *files):
    """Returns the finding with these words, and the fix files of its audit."""
    out = f"out-{next(NUMBERS)}"
    result = audit(PLACE, "--from", *files, "--kafka-version", "3.9", "--repair", "2m", "--pairs", pairs, "--out", out)
    return found(result, words), glob.glob("fix-*", root_dir=PLACE.path(out))


def of_one_replica(*files):
    return fix_of("DATA LOSS after one failure", "1", *files)


def of_last_member(*files):
    return fix_of("The last member of an ISR", "12", *files)


def check_withheld(result, needed):
    finding, files = result
    same((finding["commands"], files), ([], []))
    has(" ".join(finding["needs"]), needed)
    has(finding["fix"], "To get the commands, add", needed)


def test_known_racks():
    """The files of all brokers are enough for a reassignment"""
    finding, files = of_one_replica(nodes(), SINGLE)
    has(finding["commands"][1], "kafka-reassign-partitions.sh")
    same((finding["needs"], "fix-1.json" in files), ([], True))


@pytest.mark.long
def test_assumed_racks():
    """An assumed rack withholds the reassignment, and the setting that would stop writes without it"""
    for files in [[], [nodes(["", ""])], [nodes(["${RACK}"] * 3)], [PLACE.write("kafka.yaml", STRIMZI)]]:
        check_withheld(of_one_replica(*files, SINGLE), "each broker's rack")


@pytest.mark.long
def test_known_default():
    """The cluster's default is written if every broker states it"""
    finding, _ = of_last_member(nodes(settings=TWO), TEXTBOOK)
    has(finding["commands"][1], "--entity-default --add-config " + TWO)


@pytest.mark.long
def test_assumed_default():
    """No default is written that could lower the value that the topics inherit"""
    for files in [[], [nodes()], [nodes(["", ""], TWO)]]:
        check_withheld(of_last_member(*files, TEXTBOOK), "each broker's min.insync.replicas")


@pytest.mark.long
def test_running_reassignment():
    """Replicas that are still being added do not count as copies"""
    adding = write_topics(PLACE, "adding.txt", {"t": ("", ["1,2,3/1"])}, "\tAdding Replicas: 2,3")
    finding, _ = of_one_replica(nodes(), adding)
    has(finding["cause"], "only 1 of 3 replicas now")
    same(finding["commands"], [])
