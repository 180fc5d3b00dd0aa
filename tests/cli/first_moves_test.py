"""`why` tries an operator's first move."""

import pytest

from advice import applied, checked_advice, file_of, recommended
from asking import ask, ask_json
from assertions import has, same
from drawn import Json
from place import Place

PLACE = Place()
SMALL = "--rate 3/s"
TOPIC = {"t": {"partitions": 3, "config": {"min.insync.replicas": 2}}}
PRODUCER = {"producer": "p1", "rate": "3/s"}


def repeated(fault: str, length: str, times: tuple[int, ...] = (10, 40, 70)) -> str:
    return " ".join(f"--fault '{fault} at {at}s for {length}'" for at in times)


def first_remedy(line: str) -> Json:
    first: Json = checked_advice(PLACE, line)["remedies"][0]
    assert first["recommended"]
    return first


def test_slow_broker() -> None:
    """A leader or follower with a bad link or disk is stopped in both modes, and that comes before acks=1"""
    for cluster, fault, name in [
        ("--mode kraft", "lose b1 ratio 30%", "stopping a broker with a bad link"),
        ("--mode zookeeper --partitions 1", "delay b2 by 800ms", "stopping a broker with a bad link"),
        ("--mode zookeeper --partitions 1", "slow_disk b3 by 2s", "stopping a broker with a bad disk"),
    ]:
        advice = checked_advice(PLACE, f"{SMALL} {cluster} --fault '{fault} at 10s for 120s'")
        same(recommended(advice)[0], f"--fault 'stop {fault.split()[1]} at 40s for 90s'")
        same(advice["remedies"][0]["name"], name)
        has(advice["remedies"][0]["price"], "must react within 30 s", "one replica less")


def test_percentile() -> None:
    """A limit on a percentile holds once no leader uses the slow link, at every moment of the fault"""
    line = f"{SMALL} --fault 'delay b1 from b2 by 200ms for 120s' --expect 'write_p99 <= 100ms'"
    offers = {one["name"]: one for one in ask_json(PLACE, f"why {line}")["remedies"] if one["recommended"]}
    move = offers["moving the leaders off a troubled broker"]
    has(move["change"], "reassign t-0 to b3,", "reassign t-1 to b3,")
    has(move["price"], "as soon as the trouble begins")
    for offer in (move, offers["stopping a broker with a bad link"]):
        ask(PLACE, f"test {applied(PLACE, line, offer)}")


@pytest.mark.long
def test_kill() -> None:
    """A leader that cannot reach the controllers in time is killed, because it cannot shut down cleanly"""
    for fault in ("cut b1 from controllers", "delay b1 from controllers by 6s"):
        same(first_remedy(f"{SMALL} --fault '{fault} at 10s for 120s'")["change"], "--fault 'crash b1 at 40s for 90s'")


def test_cut_that_kafka_handles() -> None:
    """No operator races the timeout with which the cluster works around a cut"""
    advice = ask_json(PLACE, f"why {SMALL} --fault 'cut b2 from b1 at 10s for 120s'")
    assert not any("--fault" in one["options"] for one in advice["remedies"] + advice["other_changes"])


def test_only_replica() -> None:
    """The only replica moves off a slow disk, and its broker is not stopped"""
    advice = checked_advice(PLACE, f"{SMALL} --replicas 1 --fault 'slow_disk b1 by 2s at 10s for 180s'")
    same([one["change"] for one in advice["remedies"]], ["--fault 'reassign t-0 to b2 at 40s'"])


def test_narrow_link() -> None:
    """A broker with far less bandwidth than the others is stopped"""
    cluster = {"mode": "kraft", "network": {"brokers": "1Gbit/s", "b2": "20Mbit/s"}, "topics": TOPIC}
    line = file_of(PLACE, {"cluster": cluster, "clients": [{"producer": "p1", "rate": "3MB/s"}], "until": "90s"})
    same(first_remedy(line)["change"], "--fault 'stop b2 at 30s'")


def test_troubled_controller() -> None:
    """An active controller that reaches no broker is stopped"""
    first = first_remedy(f"{SMALL} --fault 'cut controller from brokers at 10s for 40s'")
    same((first["name"], first["after"]), ("stopping a troubled controller", 0))


@pytest.mark.long
def test_flapping() -> None:
    """A broker that flaps stays down, however it fails and however that is written"""
    starts = " ".join(f"--fault 'crash b1 at {at}s' --fault 'start b1 at {at + 25}s'" for at in (10, 50, 90))
    unfenced = {"fact": "broker_changed", "broker": "b1", "fenced": False}
    again = {"when": unfenced, "since": "11s", "after": "10s", "times": 3, "crash": "b1", "for": "10s"}
    faults = [{"at": "10s", "crash": "b1", "for": "10s"}, again]
    triggered = {"cluster": {"mode": "kraft", "topics": TOPIC}, "clients": [PRODUCER], "faults": faults, "until": "99s"}
    for line in (
        f"{SMALL} {repeated('crash b1', '5s')}",
        f"{SMALL} --mode zookeeper {repeated('pause b1', '8s')}",
        f"{SMALL} {repeated('isolate b1', '12s')}",
        f"{SMALL} --mode zookeeper {starts}",
        file_of(PLACE, triggered),
    ):
        first = first_remedy(line)
        has(first["change"], "keep b1 down")
        assert 2 * first["after"] < first["before"], line


def test_disks_in_turn() -> None:
    """Brokers whose disks are replaced stop cleanly, one after another"""
    wipes = " ".join(f"--fault 'wipe b{number} at {5 + 5 * number}s for 2s'" for number in (1, 2, 3))
    first = first_remedy(f"{SMALL} {wipes}")
    has(first["change"], "stop each broker first, and wait until the ISR is full")
    same(first["after"], 0)


def test_ephemeral_controllers() -> None:
    """Controllers that lose the metadata get persistent disks, and no more controllers that the fault would miss"""
    cluster = {"mode": "kraft", "ephemeral": ["c1", "c2", "c3"], "topics": TOPIC}
    line = file_of(PLACE, {"cluster": cluster, "clients": [PRODUCER], "faults": ["crash c1 c2 c3 at 10s for 20s"]})
    (offer,) = ask_json(PLACE, f"why {line}")["remedies"]
    same((offer["name"], offer["after"]), ("persistent storage", 0))
    has(ask(PLACE, f"why {line}"), "What helps", "use persistent storage")
    ask(PLACE, f"run {applied(PLACE, line, offer)}")


def test_slow_quorum() -> None:
    """A slow quorum gets the timeouts that only work together, and no others"""
    line = f"{SMALL} --fault 'slow_disk controllers by 2500ms at 10s for 60s'"
    first = first_remedy(line)
    settings = first["options"][1::2]
    same(settings, ["controller.quorum.fetch.timeout.ms=5000", "controller.quorum.request.timeout.ms=5000"])
    same(first["after"], 0)
    for setting in settings:
        assert ask_json(PLACE, f"run {line} --set {setting}")["impact"]["harms"]["no_controller_us"] > 0


@pytest.mark.long
def test_lossy_controllers() -> None:
    """Brokers whose heartbeats are lost get a longer session, although the quorum keeps its leader"""
    advice = ask_json(PLACE, "why --rate 10/s --fault 'lose controllers ratio 50% at 10s for 2m'")
    has(recommended(advice)[0], "--set broker.session.timeout.ms=")


def two_failures(until: str) -> str:
    config = {"min.insync.replicas": 1, "unclean.leader.election.enable": True}
    cluster = {"mode": "kraft", "topics": {"t": {"partitions": [[1, 2]], "config": config}}}
    clients = [{"producer": "p1", "acks": "all", "rate": "1/s"}, {"producer": "p2", "acks": 1, "rate": "3/s"}]
    faults = ["crash b1 at 5s for 100s", "crash b2 at 21s for 600s"]
    return file_of(PLACE, {"cluster": cluster, "clients": clients, "faults": faults, "until": until})


def test_strictest_producer() -> None:
    """The history is that of a record with acks=all, although most lost records had acks=1"""
    has(ask(PLACE, f"why --no-remedies {two_failures('120s')}"), "of p1, in t-0", "(acks=all)")


def test_real_price() -> None:
    """A stop that grows by a few per cent is no price, but one that no longer ends is"""
    offers = ask_json(PLACE, f"why {two_failures('110s')}")["remedies"]
    price = next(one["price"] for one in offers if one["name"] == "clean elections")
    same(price.split("; ")[1], "writes do not resume within the run")


def test_minimum_without_spare() -> None:
    """A minimum that needs every replica is lowered to 2 without -v"""
    has(
        ask(PLACE, f"why {SMALL} --set min.insync.replicas=3 --fault 'crash b2 for 120s'"),
        "--set min.insync.replicas=2",
    )


def test_bootstrap_list() -> None:
    """A client that restarts while its only bootstrap server is down gets the other brokers"""
    faults = "--fault 'crash b1 at 10s for 2m' --fault 'crash p1 at 40s for 1s'"
    has(ask(PLACE, f"why {SMALL} --set bootstrap.servers=b1 {faults}"), "--set bootstrap.servers=b1,b2,b3")


def test_absent_harm() -> None:
    """A question about a harm that has not happened gets that answer, and the harm that has"""
    line = f"why {SMALL} --fault 'crash app at 10s for 5s'"
    for event in ("writes_stopped", "record_lost", "records_failed"):
        has(ask(PLACE, f"{line} {event}"), "This run has no episode of the kind", "the crash of app")
        answer = ask_json(PLACE, f"{line} {event}")
        same((answer["question"], answer.get("episode"), answer["remedies"]), (event, None, []))
