"""Losing a record fails."""

import json
import re

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
LOSS = "--rate 5/s --acks 1 --fault 'cut b1 from brokers,controllers at 10s for 30s' --seed 1"


def with_two_producers(*expect):
    scenario = {
        "cluster": {"mode": "kraft", "topics": {"t": {"partitions": [[1, 2, 3]]}}},
        "clients": [{"producer": name, "acks": 1, "rate": "2/s"} for name in ("metrics", "orders")],
        "faults": ["cut b1 from brokers,controllers at 10s for 30s"],
        "seed": 1,
        "expect": expect,
    }
    return PLACE.write("two.json", json.dumps(scenario))


def test_loss_fails():
    """`run` and `test` exit with 11, and the limit that they name allows exactly that loss"""
    lost = ask_json(PLACE, f"run {LOSS}")["impact"]["harms"]["records_lost"]
    for command in ("run", "test", "run -q", "test -q"):
        text = ask(PLACE, f"{command} {LOSS}", 11)
        has(text, "LOST ")
        same(re.search(r"expect 'records_lost <= (\d+)'", text)[1], str(lost))
        has(ask(PLACE, f"{command} {LOSS} --expect 'records_lost <= {lost}'"), "PASS WITH LOSS")
        ask(PLACE, f"{command} {LOSS} --expect 'records_lost <= {lost - 1}'", 11)


def test_loss_with_acks_0():
    """acks=0 fails wherever acks=1 does, and the same limit allows its loss"""
    silent = LOSS.replace("--acks 1", "--acks 0")
    lost = ask_json(PLACE, f"run {silent}")["impact"]["harms"]["records_lost"]
    for command in ("run", "test", "run -q", "test -q"):
        text = ask(PLACE, f"{command} {silent}", 11)
        found = f"records_lost {lost} == 0" if "test" in command else f"{lost} records were lost"
        has(text, "LOST ", found, f"expect 'records_lost <= {lost}'")
        assert "acknowledged record" not in text
        has(ask(PLACE, f"{command} {silent} --expect 'records_lost <= {lost}'"), "PASS WITH LOSS")
        ask(PLACE, f"{command} {silent} --expect 'records_lost <= {lost - 1}'", 11)
    has(ask(PLACE, "test --acks 0 --fault 'crash b1 for 20s'", 11), "LOST ")


def test_cause_with_acks_0():
    """A crash is the cause of a loss with acks=0, although the record was sent just before it"""
    text = ask(PLACE, "run -q --acks 0 --rate 10/s --fault 'crash b1 for 20s'", 11)
    has(text, "(counting those sent with acks=0), because of the crash of b1")


def test_late_with_acks_0():
    """Records with acks=0 that only arrive late are no loss"""
    text = ask(PLACE, "test --rate 5/s --acks 0 --fault 'delay b1 by 3s at 10s for 5s'")
    has(text, "PASS delay b1 by 3s")
    assert "records_lost" not in text


def test_in_flight_with_acks_0():
    """Records with acks=0 that can still reach their leader at the end are no loss, and leave a limit undecided"""
    for fault in ("pause b1 at 10s", "isolate b1 at 10s", "hang_disk b1 at 10s", "delay b1 by 5s at 10s"):
        asked = f"run -q --rate 2/s --acks 0 --fault '{fault} for 5s' --until 14s"
        has(ask(PLACE, asked), "PASS no limit was set")
        has(ask(PLACE, f"{asked} --expect 'records_lost == 0'", 12), "undecided")
    # The cut is over, but TCP repeats the records only later.
    ask(PLACE, "run -q --rate 2/s --acks 0 --fault 'cut p1 from b1 at 10s for 8s' --until 19s")


def test_stranded_with_acks_0():
    """Records with acks=0 are lost behind a fault that never ends, or on their way to a dead or deposed leader"""
    for fault in ("pause b1", "cut p1 from b1", "hang_disk b1", "power_loss b1"):
        has(ask(PLACE, f"run -q --rate 2/s --acks 0 --fault '{fault} at 10s' --until 14s", 11), "LOST ")
    has(ask(PLACE, "run -q --rate 2/s --acks 0 --fault 'pause b1 at 10s for 50s' --until 30s", 11), "LOST ")
    held = "run -q --rate 2/s --acks 0 --fault 'cut p1 from b1 at 10s for 9s' --until 16s"
    has(ask(PLACE, f"{held} --fault 'crash b1 at 14s for 1s'", 11), "LOST ")


def test_last_moments_with_acks_0():
    """A record with acks=0 is lost even just before the end, unless it can still arrive"""
    for fault in ("cut p1 from b1 at 10s", "power_loss b1 at 10s", "power_loss b1 at 10s for 200ms"):
        asked = f"run -q --partitions 1 --rate 10/s --acks 0 --fault '{fault}' --until 11s"
        has(ask(PLACE, asked, 11), "LOST ")
        has(ask(PLACE, f"{asked} --expect 'records_lost == 0'", 11), "not met")
    ask(PLACE, "run -q --rate 1000/s --acks 0 --racks 3 --latency 300ms --until 11s --expect 'records_lost == 0'")


def test_queued_with_acks_0():
    """Records with acks=0 are no loss while they wait in a leader that awaits ZooKeeper's answer about its ISR"""
    cluster = "--mode zookeeper --kafka-version 2.6 --partitions 1 --set replica.lag.time.max.ms=10000"
    faults = "--fault 'cut b2 from b1 at 5s for 40s' --fault 'pause zookeeper at 14s for 11s'"
    asked = f"run -q {cluster} --rate 2/s --acks 0 {faults} --expect 'records_lost == 0'"
    has(ask(PLACE, f"{asked} --until 24s", 12), "undecided")
    ask(PLACE, f"{asked} --until 60s")


def test_long_cut_with_acks_0():
    """The run waits for TCP, which delivers the records of an open socket and gives up those of a closed one"""
    cut = "run -q --rate 2/s --acks 0 --fault 'cut p1 from brokers at 10s for {}'"
    has(ask(PLACE, f"{cut.format('60s')} --expect 'reads_stopped <= 60s'", 11), "FAIL not met")
    ask(PLACE, cut.format("60s"))
    # Kafka 3.9.1 loses 704 records on the virtual clock. The producer closes its sockets after about 330 s.
    for end in ("", " --until 900s", " --until 600s"):
        has(ask(PLACE, cut.format("10m") + end, 11), "704 records")


def test_expected_fact_beside_acks_0():
    """An expected loss of one producer does not hide what another one loses with acks=0"""
    scenario = json.loads(PLACE.read(with_two_producers({"fact": "record_lost", "producer": "orders"})))
    scenario["clients"][0]["acks"] = 0
    has(ask(PLACE, f"test {PLACE.write('mixed.json', json.dumps(scenario))}", 11), "LOST ")


def test_other_limit():
    """A limit on another harm allows no loss"""
    has(ask(PLACE, f"test {LOSS} --expect 'writes_stopped <= 60s'", 11), "LOST ", "1 of 1 expectation")


def test_any_number():
    """A limit without an upper bound allows every loss, and holds without one"""
    ask(PLACE, f"test {LOSS} --expect 'records_lost >= 0'")
    ask(PLACE, "test --rate 5/s --fault 'crash brokers at 10s' --until 30s --seed 1 --expect 'records_lost >= 0'")
    PLACE.write("idle.json", json.dumps({"cluster": {"mode": "kraft", "topics": {"t": [[1]]}}}))
    ask(PLACE, "test idle.json --expect 'records_lost >= 0'")
    ask(PLACE, "test idle.json --expect 'records_lost == 0'", 12)


def test_expected_fact():
    """An expected record_lost allows only the records that it matches"""
    metrics, orders = ({"fact": "record_lost", "producer": name} for name in ("metrics", "orders"))
    ask(PLACE, f"test {with_two_producers(metrics)}", 11)
    ask(PLACE, f"test {with_two_producers(metrics, orders)}")
    ask(PLACE, f"test {with_two_producers({'never': 'record_lost', 'producer': 'orders'}, 'records_lost >= 0')}", 11)


def test_formats():
    """Each format of `run` and `test` reports the failure"""
    run = ask_json(PLACE, f"run {LOSS}")
    same((run["verdict"], run["exit"]), ("not met", 11))
    has(run["failing_loss"], "records_lost <=")
    same(ask_json(PLACE, f"test {LOSS}")["scenarios"][0]["exit"], 11)
    has(ask(PLACE, f"test {LOSS} --format junit", 11), "<failure", "were lost")
    has(ask(PLACE, f"test {LOSS} --format github", 11), "::error", "records lost")


def test_commands_that_explain():
    """The commands that only show a loss exit with 0"""
    for command in ("why --no-remedies", "report -o -", "export --format csv", "compare --set-b linger.ms=1"):
        ask(PLACE, f"{command} {LOSS}")


def test_search_for_invariants():
    """A loss that Kafka permits is no hit of a search for broken invariants"""
    has(ask(PLACE, f"find {with_two_producers()} --runs 20", 14), "NOT FOUND")
