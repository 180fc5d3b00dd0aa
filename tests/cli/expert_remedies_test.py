"""`why` tries what an expert would try."""

import shlex

import pytest

from advice import applied, checked_advice, recommended
from asking import ask, ask_json
from assertions import has, same
from place import ROOT, Place

PLACE = Place()
QUESTIONS = shlex.quote(f"{ROOT}/tests/cli/questions")


def test_limit_without_fault():
    """A limit that the fault has not broken gets no remedy for the fault"""
    line = "--racks 3 --latency 40ms --rate 5/s --fault 'crash b1 at 10s for 20s' --expect 'write_median <= 50ms'"
    text = ask(PLACE, f"why {line}")
    has(text, "a run without faults breaks the limit too", "None of these changes meets the limit")
    assert "session" not in text
    advice = checked_advice(PLACE, line)
    same((advice["remedies"], [offer["harm"] for offer in advice["trade_offs"]]), ([], ["write_median_us"]))


def test_limit_before_loss():
    """A broken limit chooses the harm, even if records were lost"""
    line = "--rate 5/s --acks 1 --fault 'cut b1 from brokers,controllers at 10s for 20s' --expect 'no_leader <= 0s'"
    advice = ask_json(PLACE, f"why {line} --fault 'crash b2 at 40s for 20s'")
    same({offer["harm"] for offer in advice["remedies"] + advice["other_changes"]}, {"no_leader_us"})


def test_stop_before_rereading():
    """A long stop comes before records that were read again"""
    advice = checked_advice(PLACE, "--rate 5/s --consumers 2 --fault 'crash app2 at 15s'")
    same((advice["episode"]["kind"], advice["remedies"][0]["name"]), ("reads_stopped", "session.timeout.ms"))


@pytest.mark.long
def test_rereading_is_a_price():
    """Static membership is recommended, although more records are read again"""
    first = checked_advice(PLACE, f"{QUESTIONS}/group-roll.json")["remedies"][0]
    same(first["name"], "static membership")
    has(first["price"], "records read again:")


@pytest.mark.long
def test_short_timeouts():
    """5 s for the age of metadata is tried before the search gives up"""
    line = "--rate 20/s --fault 'cut b1 from controllers at 10s for 60s'"
    assert any("metadata.max.age.ms" in change for change in recommended(checked_advice(PLACE, line)))
    tried = ask(PLACE, "why -v --rate 2/s --fault 'cut b1 from clients at 10s for 20s'")
    has(tried, "--set producer.request.timeout.ms=5000", "--set metadata.max.age.ms=5000")


@pytest.mark.long
def test_throttled_refill():
    """A broker that refills its disk gets a throttle, with which the limit holds"""
    line = f"{QUESTIONS}/late-refill.json --expect 'write_p99 <= 100ms'"
    first = ask_json(PLACE, f"why {line}")["remedies"][0]
    same(first["name"], "a throttled copy")
    ask(PLACE, f"test {applied(PLACE, line, first)}")


@pytest.mark.long
def test_upgrade():
    """An upgrade keeps the clients, and names the first release that helps and its fix"""
    line = f"{QUESTIONS}/quorum-leader-cut.json --rate 2/s"
    (upgrade,) = (one for one in checked_advice(PLACE, line)["remedies"] if one["name"] == "a newer release")
    same(
        (upgrade["options"], upgrade["fixes"]), (["--kafka-version", "3.7", "--client-version", "3.6"], ["KAFKA-15489"])
    )
    crash = ask_json(PLACE, "why --rate 5/s --fault 'crash controller at 10s'")["remedies"]
    assert crash
    assert not any("write_median_us" in offer["worse"] for offer in crash)


def test_planned_stops():
    """Planned stops that overlap wait until the ISR is full, however they are written"""
    for faults in [
        "--fault 'stop b1 at 10s for 30s' --fault 'stop b2 at 20s for 30s'",
        "--fault 'restart b1,b2,b3 at 10s for 10s'",
        "--fault 'stop b1 at 10s' --fault 'stop b2 at 15s' --fault 'start b1 at 30s' --fault 'start b2 at 35s'",
    ]:
        first = checked_advice(PLACE, f"--rate 2/s {faults}")["remedies"][0]
        has(first["change"], "wait until the ISR is full")
        assert first["after"] * 4 < first["before"]
    apart = "why -v --rate 2/s --fault 'stop b1 at 10s for 10s' --fault 'stop b2 at 50s for 10s' --replicas 1"
    assert "wait until" not in ask(PLACE, apart)


def test_cut_broker():
    """A leader that only the clients cannot reach is stopped"""
    advice = checked_advice(PLACE, "--rate 2/s --fault 'cut leader(t-0) from clients at 10s for 90s'")
    same(recommended(advice)[0], "--fault 'stop b1 at 40s for 60s'")
