"""`why` tries what an operator can do today."""

import pytest

from advice import applied, checked_advice, file_of, recommended
from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
SMALL = "--rate 2/s --partitions 1"
LAST_DIES = f"{SMALL} --acks 1 --fault 'stop b2,b3 at 10s for 40s' --fault 'crash b1 at 30s' --until 80s"


def offer_named(advice, name):
    offers = advice["remedies"] + advice["trade_offs"]
    return next(one for one in offers if one["name"].startswith(name) and one["recommended"])


def test_start_or_elect():
    """The last replica is started before brokers are bought, or another one is elected at the price of records"""
    for mode in ("kraft", "zookeeper"):
        line = f"{LAST_DIES} --mode {mode}"
        advice = checked_advice(PLACE, line)
        has(recommended(advice)[0], "--fault 'start b1 at")
        election = offer_named(advice, "one unclean election")
        has(election["change"], "elect t-0 type unclean")
        assert ask_json(PLACE, f"run {applied(PLACE, line, election)}")["impact"]["harms"]["records_lost"] > 0
        has(election["price"], "records lost: ")
        assert "one run" not in election["price"]
        assert 4 * max(election["moments_after"]) <= 3 * min(election["moments_before"])


@pytest.mark.long
def test_start_beside_election():
    """An unclean election is offered only together with the start that loses nothing, although designs help more"""
    cluster = "--rate 2/s --mode zookeeper --replicas 2 --set min.insync.replicas=1"
    text = ask(PLACE, f"why {cluster} --fault 'crash b2 at 10s for 60s' --fault 'crash b1 at 60s'")
    has(text, "elect t-0 type unclean", "--fault 'start b1 at")


def test_late_end():
    """A start that ends a lasting outage is a cure, even if most of the outage in the run comes before it"""
    faults = "--fault 'stop b2,b3 at 10s for 170s' --fault 'crash b1 at 170s' --until 210s"
    start = offer_named(checked_advice(PLACE, f"{SMALL} --acks 1 {faults}"), "starting a server that is down")
    assert 4 * start["after"] > 3 * start["before"]


@pytest.mark.long
def test_wait_after_crash():
    """A restart or a rolling restart waits for a broker that has crashed"""
    for restart in ("restart b1 at 30s for 20s", "rolling_restart b1,b2 at 30s for 20s every 30s"):
        advice = checked_advice(PLACE, f"{SMALL} --fault 'crash b3 at 5s for 80s' --fault '{restart}'")
        has(recommended(advice)[0], "wait until b3 is back and the ISR is full", restart.split(" at ")[0])


def test_wait_in_window():
    """A restart without a time waits for the last moment of a crash without a time"""
    advice = ask_json(PLACE, f"why {SMALL} --fault 'crash b3 for 50s' --fault 'restart b1 for 40s'")
    wait = offer_named(advice, "waiting until the ISR is full")
    assert max(wait["moments_after"]) * 2 < min(wait["moments_before"])


@pytest.mark.long
def test_moves():
    """The replicas of a broker that is gone move to the others, by options or, if there are many, by edits"""
    for partitions, has_edits in ((4, False), (32, True)):
        cluster = f"--rate 2/s --brokers 4 --replicas 2 --partitions {partitions} --set min.insync.replicas=2"
        advice = checked_advice(PLACE, f"{cluster} --fault 'crash b1 at 10s' --until 70s")
        move = next(one for one in advice["remedies"] if one["name"] == "moving the replicas of a broker that is gone")
        same(bool(move["edits"]), has_edits)


def test_outage_as_price():
    """Clean elections cure the loss, although the partition then stays down"""
    advice = checked_advice(PLACE, f"{LAST_DIES} --set unclean.leader.election.enable=true")
    clean = offer_named(advice, "clean elections")
    same(clean["after"], 0)
    has(clean["price"], "stopped: at least")


def test_follower_reads():
    """The latency of follower reads is explained and cured, and reads from the leader get neither"""
    selector = {"replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector"}
    racks = {"a": [1], "b": [2], "c": [3]}
    cluster = {"mode": "zookeeper", "racks": racks, "config": selector, "topics": {"t": [[1, 2, 3]]}}

    def question(rack, limit):
        clients = [{"producer": "p1", "rate": "20/s"}, {"consumer": "app", "config": {"client.rack": rack}}]
        return file_of(PLACE, {"cluster": cluster, "clients": clients, "until": "8s", "expect": [limit]})

    line = question("b", "read_median <= 20ms")
    has(ask(PLACE, f"why --no-remedies {line}"), "from the follower b2, which learns the high watermark late")
    cure = checked_advice(PLACE, line)["remedies"][0]
    same(cure["options"], ["--set", "replica.fetch.wait.max.ms=10"])
    ask(PLACE, f"test {applied(PLACE, line, cure)}")
    assert "high watermark" not in ask(PLACE, f"why --no-remedies {question('a', 'read_median <= 100us')}")


def test_total():
    """The explanation and the table name the total, if it exceeds the explained stop"""
    line = "--rate 5/s --fault 'crash b3 at 5s' --fault 'rolling_restart b1,b2 at 30s'"
    total = ask_json(PLACE, f"run {line}")["impact"]["harms"]["writes_stopped_us"] / 1e6
    text = ask(PLACE, f"why {line}")
    has(text, f"In total, writes stopped for {total:.1f} s", "the shutdown of b1", "writes stopped in total")
    assert "in total" not in ask(PLACE, f"why {SMALL} --fault 'crash b1 at 10s'").lower()


def test_whole_price():
    """A combination has the price of each of its changes"""
    advice = ask_json(PLACE, "why --rate 5/s --fault 'crash b3 at 5s for 40s' --fault 'crash b1 at 20s for 20s'")
    both = next(one for one in advice["remedies"] if one["name"] == "more replicas and broker.session.timeout.ms")
    has(both["price"], "more disk space", "more brokers", "a shorter stall of a broker counts as a failure")
