"""`why --on-kafka` explains real plays."""

import json
import re

from on_kafka import PLACE, printed

from assertions import has, same
from place import source


def fingerprint_in(output):
    return re.search(r"fingerprint (\w+)", output)[1]


def test_skipped_epoch():
    """The trace has each step of the bug in its order, only for its partition, and the play keeps its fingerprint"""
    scenario = json.loads(source("scenarios/kafka/bug-skipped-epoch.json"))
    scenario["cluster"]["topics"]["other"] = {"partitions": [[2, 3, 1]]}
    scenario["clients"][0]["topic"] = "t"
    file = PLACE.write("s.json", json.dumps(scenario))
    code, output = printed("why", file)
    steps = [
        "b2 Fetch to b1: replicaId=2",
        "t-0 currentLeaderEpoch=0 fetchOffset=46",
        "partition=t-0 leader=b3 leader_epoch=1",
        "divergingEpoch.endOffset=45",
        "starts at leader epoch 2 from offset 46",
        "p1 ack partition=t-0 content=p1:45 offset=45",
        "WRONG",
    ]
    has(output, "isr-complete is broken", "b2 disk: t-0 loses offset 45,", *steps)
    same((code, sorted(steps, key=output.index)), (0, steps))
    assert not re.search(r"Fetch to [^→]*other-0|partition=other-0 leader", output)
    same(fingerprint_in(output), fingerprint_in(printed("run", file)[1]))


def test_exception():
    """The stack trace of the cause is quoted, and not that of the injected error before it"""
    _, output = printed("why", "kafka-16082-healthy-directory", "--kafka-version", "3.7.0")
    quoted = output.partition("The last unexplained exception, on b1")[2]
    has(quoted, "DirectoryNotEmptyException: b1/data3/t-0", "at kafka.log.LogManager.replaceCurrentWithFutureLog")
    assert "Input/output error" not in quoted


def test_remedy():
    """A remedy's figure is that of a play with its options"""
    asked = ["--kafka-version", "4.4", "--controllers", "1", "--fault", "crash leader(t-0) at 10s for 20s"]
    _, output = printed("why", *asked, "writes_stopped")
    before, options, after = re.search(r"at 1 moment\) ([\d.]+) s (--set .*?) ([\d.]+) s ", output).groups()
    assert float(after) < 0.75 * float(before)
    (played,) = re.findall(r"writes stopped for ([\d.]+) s", printed("run", *asked, *options.split())[1])
    same(f"{float(played):.1f}", after)
