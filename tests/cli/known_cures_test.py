"""`why` recommends the cures of public reports and of common questions."""

import shlex

import pytest

from advice import checked_advice, recommended
from asking import ask
from assertions import has, same
from place import ROOT, Place

pytestmark = pytest.mark.slow

PLACE = Place()
QUESTIONS = shlex.quote(f"{ROOT}/tests/cli/questions")


def cures(line):
    return recommended(checked_advice(PLACE, line))


def test_reports():
    """The cure of each public report is recommended"""
    for name, cure in [
        ("old-metadata", "--set metadata.max.age.ms=5000"),
        ("reader-behind-move", "--kafka-version 3.3 --client-version 2.7"),
        ("no-commit", "--set auto.offset.reset=earliest"),
        ("queue-full", "--brokers 4 --replicas 4"),
        ("killed-in-roll", 'write "stop" instead of "crash" in each fault'),
        ("two-brokers-patched", "--replicas 2"),
        ("endless-request", "--set producer.request.timeout.ms=30000"),
    ]:
        has(cures(f"{QUESTIONS}/{name}.json"), cure)


def test_no_contradiction():
    """A slow member gets a shorter poll interval against its stop, and a longer one only as the alternative"""
    same(cures(f"{QUESTIONS}/slow-member.json"), ["--set max.poll.interval.ms=150000"])
    has(ask(PLACE, f"why {QUESTIONS}/slow-member.json"), "To reduce the records read again instead, raise max.poll")
    same(
        cures(f"{QUESTIONS}/slow-member.json --expect 'records_read_again == 0'"), ["--set max.poll.interval.ms=600000"]
    )


def test_upgrade():
    """A throttle comes before an upgrade, which says that only the clients helped"""
    throttle, upgrade, *_ = checked_advice(PLACE, f"{QUESTIONS}/unthrottled-move.json")["remedies"]
    has(throttle["change"], '"throttle"')
    same((upgrade["options"][0], upgrade["price"].split(";")[0]), ("--client-version", "an upgrade of the clients"))


def test_questions():
    """A change of design or a default comes first, and a timeout may have to grow"""
    crash = "--fault 'crash b1 at 10s for 40s'"
    for line, cure in [
        ("--brokers 4 --racks 2 --replicas 4 --fault 'crash rack(a) for 2m'", "--racks 3"),
        (f"--set delivery.timeout.ms=5000 --set request.timeout.ms=3000 {crash}", "--set delivery.timeout.ms=120000"),
        ("--fault 'cut b1 from controllers at 10s for 14s'", "--set broker.session.timeout.ms=18000"),
        ("--fault 'hang_disk b1 at 20s for 100s'", "--fault 'crash b1 at 50s for 70s'"),
        (f"--from {QUESTIONS}/clusters/one-replica {crash}", "--replicas 3"),
        (f"--from {QUESTIONS}/clusters/two-replicas.describe {crash}", "--replicas 3"),
    ]:
        same(cures(f"--rate 10/s --seed 1 {line}")[0], cure)
    # The last remedy cures the repeated records.
    for_stop = cures("--rate 10/s --seed 1 --consumers 3 --fault 'crash app1 at 16s for 10s'")[:2]
    same(for_stop, ["--set group.instance.id=member", "--set session.timeout.ms=22500"])


def test_two_timeouts():
    """A timeout that does nothing alone is recommended together with another"""
    pair = cures("--rate 10/s --mode zookeeper --fault 'pause leader(t-0) at 16s for 25s'")[1]
    has(pair, "producer.request.timeout.ms=9000", "zookeeper.session.timeout.ms=9000")


def test_range():
    """The table of a window starts from the range of `run`"""
    line = "--rate 5/s --fault 'cut b2 from b1 for 60s'"
    whole = ask(PLACE, f"run {line}").split("stopped for ")[1].split(" (")[0]
    has(ask(PLACE, f"why {line}"), f"(unchanged, at 8 moments) {whole}")
