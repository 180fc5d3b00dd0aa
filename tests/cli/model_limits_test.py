"""What was not simulated cannot pass."""

import json
from typing import Any

from asking import ask
from assertions import has
from place import Place

PLACE = Place()
BROKEN, UNDECIDED = 11, 12
NO_LOSS = "--expect 'records_lost == 0'"


def written(cluster: dict[str, Any], clients: list[dict[str, Any]]) -> str:
    PLACE.write("own.json", json.dumps({"cluster": {"mode": "kraft"} | cluster, "clients": clients, "until": "90s"}))
    return "run own.json --seed 1"


def with_data(**cluster: Any) -> str:
    topic = {"partitions": [[1, 2, 3]], "holds": "2GB", "config": {"min.insync.replicas": 2}}
    return written({"topics": {"t": topic}} | cluster, [{"producer": "p", "rate": "2/s"}])


def test_unlimited_network() -> None:
    """A copy over an unlimited network decides no limit on its time, but a cluster with a network does"""
    question = "--fault 'wipe b1 at 10s for 20s' --expect 'under_replicated <= 30s'"
    has(ask(PLACE, f"{with_data()} {question}", UNDECIDED), "unlimited network", 'give the cluster a "network"')
    ask(PLACE, f"{with_data(network='1Gbit/s')} {question}", BROKEN)
    ask(PLACE, f"{with_data(network='10Gbit/s')} {question}")


def test_unaffected_limits() -> None:
    """A broken limit, a lower limit and a limit on another harm keep their answers"""
    line = f"{with_data()} --fault 'wipe b1 at 10s for 20s'"
    ask(PLACE, f"{line} --expect 'under_replicated <= 5s'", BROKEN)
    ask(PLACE, f"{line} --expect 'under_replicated >= 5s' --expect 'no_leader <= 20s' {NO_LOSS}")


def test_later_faults() -> None:
    """A slow replica can decide any harm if the partition cannot spare it"""
    one, limit = "--fault 'crash b1 at 10s for 5s'", "--expect 'writes_stopped <= 30s'"
    two = f"{one} --fault 'crash b2 at 40s for 5s'"
    ask(PLACE, f"{with_data()} {one} {limit}")
    has(ask(PLACE, f"{with_data()} {two} {limit}", UNDECIDED), '"log_recovery"')
    ask(PLACE, f"{with_data(log_recovery='90s')} {two} {limit}", BROKEN)


def test_other_limits() -> None:
    """Each limit of the model leaves its harm undecided until the named step is taken"""
    grouped = "--set group.id=g --fault 'crash coordinator at 9s for 12s'"
    pause = "--mode zookeeper --set controller.socket.timeout.ms=5000 --fault 'pause b2 at 9s for 8s'"
    for options, limit, words, cured in (
        (grouped, "reads_stopped <= 1m", "assign()", f"{grouped} --consumers 1"),
        ("--rate 1MB/s --set linger.ms=50", "write_p99 <= 1s", "in records", "--rate 20/s --set linger.ms=50"),
        (pause, "writes_stopped <= 1m", "the same value", f"{pause} --set broker.request.timeout.ms=5000"),
    ):
        has(ask(PLACE, f"run --seed 1 {options} --expect '{limit}'", UNDECIDED), words)
        ask(PLACE, f"run --seed 1 {cured} --expect '{limit}'")


def test_hung_disk() -> None:
    """A hung disk leaves only those limits undecided that a wait of its length could break"""
    line = "run --seed 1 --rate 5/s --fault 'hang_disk b2 at 10s for 10s'"
    has(ask(PLACE, f"{line} --expect 'writes_stopped <= 15s'", UNDECIDED), "--on-kafka")
    ask(PLACE, f"{line} --expect 'writes_stopped <= 25s' {NO_LOSS}")


def test_pessimistic_model() -> None:
    """A limit holds if the model waits longer than Kafka"""
    line = "run --seed 1 --rate 5/s --fault 'lose 40% b1 at 5s for 20s' --expect 'writes_stopped <= 2m'"
    has(ask(PLACE, line), "Model limit")


def test_missing_clients() -> None:
    """A guard on a kind of client that the scenario lacks is undecided"""
    cluster = {"topics": {"t": {"partitions": [[1]]}}}
    wipe = "--fault 'wipe b1 at 10s for 5s'"
    has(ask(PLACE, f"{written(cluster, [])} {wipe} --never record_lost", UNDECIDED), "needs a producer")
    line = written(cluster, [{"producer": "p", "rate": "2/s"}])
    ask(PLACE, f"{line} {wipe} --never record_lost", BROKEN)
    has(ask(PLACE, f"{line} --never consumer_failed", UNDECIDED), "needs a consumer")
    ask(PLACE, f"{line} --never record_lost --never producer_failed")


def test_unknown_rack() -> None:
    """A client.rack that no broker has gets a warning"""
    has(ask(PLACE, "run --until 1s --racks 3 --set client.rack=d"), 'no broker is in the rack "d"', "a, b, c")
    assert "unknown-rack" not in ask(PLACE, "run --until 1s --racks 3 --set client.rack=b")
    cluster = {"racks": {"a": [1, 2, 3], "b": ["c1"]}, "topics": {"t": {"partitions": 1}}}
    has(ask(PLACE, written(cluster, [{"consumer": "r", "props": {"client.rack": "b"}}])), "no broker is in the rack")


def test_dropped_expectations() -> None:
    """The verdict's line counts the expectations that --mode has dropped"""
    expect = [{"fact": "controller_elected"}, {"never": "controller_moved"}, "no_leader <= 1m"]
    PLACE.write("zk.json", json.dumps({"cluster": {"topics": {"t": {"partitions": 1}}}, "expect": expect}))
    for command in ("run", "test", "test --seeds 1:2", "run --fault 'crash b3 for 5s'"):
        has(ask(PLACE, f"{command} zk.json --mode kraft"), "1 of 1 expectation (2 expectations dropped)")


def test_reads_after_loss() -> None:
    """Reads that waited for lost records resume with the next record"""
    clients = [{"producer": "p", "acks": 1, "rate": "0.5/s", "start": "1s"}, {"consumer": "r"}]
    line = written({"topics": {"t": {"partitions": [[2, 3, 1]]}}}, clients)
    text = PLACE.run(*line.split(), "--fault", "pause b2 at 10s for 20s").out
    ends = [row.split() for row in text.splitlines() if " resume a" in row]
    assert [(row[0][:4], row[1], row[2], row[3]) for row in ends] == [
        ("30.0", "p", "writes", "resume"),
        ("31.0", "r", "reads", "resume"),
    ], text
