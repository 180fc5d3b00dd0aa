"""The last --set of a key means what it means alone."""

from advice import file_of, saved
from asking import ask, ask_json
from assertions import same
from drawn import Json
from place import Place

PLACE = Place()
# The first value of each key changes another key, or conflicts with one.
REPLACED = [
    ("retries", "0", "5"),
    ("acks", "1", "all"),
    ("enable.idempotence", "false", "true"),
    ("max.in.flight.requests.per.connection", "9", "3"),
    ("request.timeout.ms", "200000", "5000"),
    ("linger.ms", "100000", "5"),
]


def scenario_with(producer: Json) -> str:
    clients = [{"producer": "p1", "rate": "20/s"} | producer]
    scenario = {"cluster": {"mode": "kraft", "topics": {"t": {"partitions": 1}}}, "clients": clients, "until": "200s"}
    return file_of(PLACE, scenario | {"faults": ["reset b1 at 2s", "isolate brokers at 3s for 180s"]})


def fingerprint(line: str) -> str:
    return str(ask_json(PLACE, f"run --seed 1 {line}")["fingerprint"])


def test_repeated() -> None:
    """An earlier --set leaves no trace, with or without a prefix"""
    plain = scenario_with({})
    for key, first, last in REPLACED:
        alone = fingerprint(f"{plain} --set {key}={last}")
        for earlier, later in (("", ""), ("producer.", ""), ("", "producer.")):
            same((key, fingerprint(f"{plain} --set {earlier}{key}={first} --set {later}{key}={last}")), (key, alone))


def test_over_file() -> None:
    """The value of a file leaves no trace, even if `new` has written that file"""
    plain = scenario_with({})
    for key, first, last in REPLACED:
        alone = fingerprint(f"{plain} --set {key}={last}")
        for file in (
            scenario_with({"config": {key: first}}),
            file_of(PLACE, saved(PLACE, f"{plain} --set {key}={first}")),
        ):
            same((key, fingerprint(f"{file} --set {key}={last}")), (key, alone))


def test_other_keys_stay() -> None:
    """acks=all does not turn on idempotence that the user has turned off"""
    off = {"config": {"enable.idempotence": False}}
    wanted = fingerprint(scenario_with(off))
    assert wanted != fingerprint(scenario_with({}))
    same(fingerprint(f"{scenario_with(off | {'acks': 1})} --set acks=all"), wanted)
    same(fingerprint(f"{scenario_with({'acks': 1})} --set enable.idempotence=false --set acks=all"), wanted)


def test_other_spelling() -> None:
    """A key of librdkafka replaces its alias"""
    line = f"{scenario_with({'library': 'librdkafka'})} --set enable.idempotence=true"
    same(
        fingerprint(f"{line} --set retries=0 --set message.send.max.retries=5"), fingerprint(f"{line} --set retries=5")
    )


def test_conflict() -> None:
    """A replaced value causes no conflict, and the order of two keys hides none"""
    ask(PLACE, "run --until 2s --set replica.fetch.wait.max.ms=40000 --set replica.fetch.wait.max.ms=100")
    for settings in ("--set acks=1 --set enable.idempotence=true", "--set enable.idempotence=true --set acks=1"):
        ask(PLACE, f"run --until 2s {settings}", 64)


def test_vary_and_why() -> None:
    """More retries bring idempotence back in `compare` and in `why`, so they misplace no record"""
    line = "--fault 'crash b1 at 10s for 30s' --rate 10/s"
    varied = "--vary retries=1000,2000"
    sides = [ask_json(PLACE, f"compare {line} {more} {varied}") for more in ("", "--set retries=0")]
    same(*([(one["harms"], one["events"]) for one in side["comparisons"][0]["modes"]] for side in sides))
    offers = ask_json(PLACE, "why --fault 'crash b1 for 30s' --rate 10/s --set retries=0 records_failed")["remedies"]
    same([(one["options"][1], one["worse"]) for one in offers], [("retries=2147483647", [])])
