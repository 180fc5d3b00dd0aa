"""A limit on a harm is met only on evidence."""

import json

import pytest

import drawn
from assertions import has, same
from place import Place

PLACE = Place()
MODES = ("kraft", "zookeeper")
UNITS, OF_READS, OF_WRITES, OF_WAITING = {}, set(), set(), set()
OF_PARTITIONS = {"no_leader", "below_min_isr", "under_replicated", "partitions_harmed"}


@pytest.fixture(scope="module", autouse=True)
def measures():
    keys = json.loads(PLACE.run("run", "--until", "1s", "--format", "json").out)["impact"]["harms"]
    UNITS.update({key.removesuffix("_us"): "ms" if key.endswith("_us") else "" for key in keys})
    OF_READS.update({name for name in UNITS if "read" in name} | {"records_skipped", "lag_growing"})
    OF_WRITES.update({name for name in UNITS if name.startswith(("write", "records_", "longest_"))} - OF_READS)
    OF_WAITING.update({name for name in OF_READS | OF_WRITES if UNITS[name]})


def scenario(mode="kraft", producer=None, consumer=None):
    topic = {"partitions": [[1, 2, 3]], "config": {"min.insync.replicas": 2}}
    return {
        "cluster": {"mode": mode, "config": {"offsets.topic.num.partitions": 1}, "topics": {"t": topic}},
        "clients": [{"producer": "p1", "rate": 5, **(producer or {})}, {"consumer": "r", **(consumer or {})}],
        "until": "60s",
    }


def options(words):
    return [word if word.startswith("--") else f"--set={word}" if "=" in word else f"--fault={word}" for word in words]


def states(given, names, *words, limit=1_000_000):
    """Returns the names of the limits by their state. `words` are faults, settings and options."""
    names, found = sorted(names), {}
    limits = [f"--expect={name} <= {limit}{UNITS[name]}" for name in names]
    result = drawn.run(PLACE, given, *options(words), *limits)
    for name, row in zip(names, result["expectations"], strict=True):
        found.setdefault("held" if row["met"] else "broken" if row["decided"] else "undecided", set()).add(name)
        assert row["decided"] or "; " in row["found"], f"no cure: {row}"
    code = 11 if "broken" in found else 12 if "undecided" in found else 0
    same((words, result["exit"]), (words, 10 if "metadata_lost" in found.get("broken", ()) else code))
    return found


def text(command, *words):
    return " ".join(PLACE.run(command, "--rate=5/s", *options(words)).out.split())


def harmful_runs(mode):
    """Yields measures, and a run that has those harms."""
    plain = scenario(mode)
    yield OF_WAITING - {"lag_growing"} | {"records_stuck", "no_leader", "recovery"}, plain, ["crash brokers at 10s"]
    yield {"lag_growing"}, plain, ["crash r at 10s"]
    yield {"no_controller"}, plain, ["crash controller at 10s"]
    yield OF_PARTITIONS - {"no_leader"}, plain, ["stop b2 at 10s", "stop b3 at 15s"]
    yield {"records_skipped"}, plain, ["crash r at 10s for 5s", "auto.offset.reset=latest"]
    yield {"records_read_again"}, plain, ["crash r at 10s for 5s", "auto.offset.reset=earliest"]
    unclean = ["min.insync.replicas=1", "unclean.leader.election.enable=true"]
    faults = ["stop b2 at 5s for 25s", "stop b3 at 7s", "crash b1 at 20s"]
    yield {"records_lost", "records_read_then_lost"}, plain, [*unclean, *faults]
    hasty = ["enable.idempotence=false", "producer.request.timeout.ms=1000"]
    yield {"records_duplicated"}, plain, [*hasty, "pause b2 at 10s for 4s"]
    yield {"records_failed"}, plain, [*hasty, "retries=0", "pause b2 at 10s for 4s"]
    yield {"records_reordered"}, plain, [*hasty, "retries=0", "cut p1 from b1 at 10s for 4s"]
    if mode == "kraft":
        yield {"metadata_lost"}, plain, ["wipe controllers at 10s for 2s"]


def test_tight_limits():
    """Each measure has a run that breaks a tight limit, which a healthy run meets"""
    for mode in MODES:
        seen = set() if mode == "kraft" else {"metadata_lost"}  # the model's ZooKeeper cannot lose data
        for names, given, words in harmful_runs(mode):
            for unit, limit in [("ms", 100), ("", 0)]:
                if own := {name for name in names if UNITS[name] == unit}:
                    same((mode, states(given, own, *words, limit=limit)), (mode, {"broken": own}))
            seen |= names
        same(seen, set(UNITS))
        for unit, limit in [("ms", 100), ("", 0)]:
            same(list(states(scenario(mode), [name for name in UNITS if UNITS[name] == unit], limit=limit)), ["held"])


def test_generous_limits():
    """A cluster that recovers meets every generous limit, and a failover alone is enough for the clients"""
    for mode in MODES:
        same(list(states(scenario(mode), UNITS, "crash b1 at 10s for 20s")), ["held"])
        same(states(scenario(mode), UNITS, "crash b1 at 10s")["undecided"], {"under_replicated", "recovery"})


def test_missing_clients():
    """A limit is undecided without the client or the topic that it needs"""
    for mode in MODES:
        given = scenario(mode)
        producer, consumer = given["clients"]
        same(states(given | {"clients": [producer]}, UNITS)["undecided"], OF_READS)
        same(states(given | {"clients": [consumer]}, UNITS)["undecided"], OF_READS | OF_WRITES)
        same(states({"cluster": {"mode": mode}}, UNITS)["undecided"], OF_READS | OF_WRITES | OF_PARTITIONS)
        given["cluster"]["topics"]["idle"] = {"partitions": 1}
        producer["topic"], consumer["topic"] = "t", "idle"
        same(states(given, UNITS)["undecided"], OF_READS)


def test_lasting_outage():
    """An outage that lasts to the end meets no limit on waiting, however young it is and however the records fail"""
    for mode in MODES:
        for words in [
            ["crash brokers at 10s"],
            ["crash brokers at 59.9s"],
            ["cut p1 from brokers at 59.5s"],
            ["slow_disk b1 by 90s at 50s"],
            ["acks=0", "cut p1 from brokers at 50s"],
            ["enable.idempotence=false", "retries=0", "stop b2 at 10s", "stop b3 at 50s"],
            ["crash b1 at 5s for 5s", "pause p1 at 50s"],
        ]:
            same((mode, words, states(scenario(mode), OF_WAITING, *words).get("held")), (mode, words, None))
        for fault in ("crash r at 10s", "pause r at 59.5s"):
            same(states(scenario(mode), OF_WAITING, fault)["held"], OF_WAITING - OF_READS - {"longest_wait"})


def test_idle_faults():
    """A limit on waiting is undecided if the records came before or after every fault"""
    for producer in ({"count": 10}, {"start": "50s"}):
        same(states(scenario(producer=producer), UNITS, "crash b1 at 10s for 20s")["undecided"], OF_WAITING)


def test_failed_records():
    """A quantile counts the records that failed at once"""
    words = ["enable.idempotence=false", "retries=0", "stop b2 at 10s for 20s", "stop b3 at 20s for 10s"]
    wanted = {"held": {"write_median", "read_median"}, "broken": {"write_p99", "read_p99"}}
    same(states(scenario(), wanted["held"] | wanted["broken"], *words), wanted)


def test_uncommitted_records():
    """Records that only a zombie holds are not safe yet"""
    zombie = "cut b1 from brokers controllers at 55s"
    same(list(states(scenario(), ["records_lost"], "acks=1", zombie)), ["undecided"])


def test_nothing_to_lose():
    """A guard against losses and a search for losses need acknowledged records that are safe"""
    refusing = ["--replicas=1", "--set=min.insync.replicas=2", "--kafka-version=3.5"]
    zombie = ["--acks=1", "--until=15s", "--fault=cut b1 from brokers controllers at 10s"]
    for words in (["run", *refusing, "--until=30s"], ["test", *zombie]):
        done = PLACE.run(*words, "--rate=5/s", "--never=record_lost")
        same(done.returncode, 12)
        has(done.out, "undecided")
    same(PLACE.run("find", *refusing, "--rate=5/s", "--lost", "--runs=5").returncode, 12)


def test_silent_disk():
    """A silence is a stop, although a slow disk has caused it"""
    found = states(scenario(), ["writes_stopped"], "slow_disk b1 by 20s at 10s for 20s", limit=15_000)
    same(list(found), ["broken"])


def test_patient_member():
    """Only the wait that the partition's own reader has asked for is no stop"""
    for patient, other in [("m1", "m2"), ("m2", "m1")]:
        given = scenario(producer={"keys": 20})
        given["cluster"]["topics"]["t"]["partitions"] = 12
        configs = {other: {"group.id": "g"}}
        configs[patient] = {"group.id": "g", "fetch.min.bytes": 1_000_000, "fetch.max.wait.ms": 20_000}
        given["clients"][1:] = [{"consumer": one, "subscribe": True, "config": configs[one]} for one in ("m1", "m2")]
        same(list(states(given, ["reads_stopped"], limit=1000)), ["held"])
        same(list(states(given, ["reads_stopped"], f"pause {other} at 30s for 15s", limit=1000)), ["broken"])
    words = ["fetch.min.bytes=2", "fetch.max.wait.ms=20000", "pause r at 30s for 15s"]
    same(list(states(scenario(), ["reads_stopped"], *words, limit=14_000)), ["broken"])


def test_replica_that_lags():
    """A replica that does not keep up is missing before the ISR notices"""
    for fault in ("cut b2 from b1", "pause b2", "hang_disk b2", "slow_disk b2 by 3s"):
        impact = drawn.run(PLACE, scenario(), f"--fault={fault} at 10s for 6s")["impact"]
        same((fault, max(impact["series"]["peak_under_replicated"])), (fault, 0))
        assert 5e6 < impact["harms"]["under_replicated_us"] < 10e6, (fault, impact["harms"])


def test_one_number():
    """The text gives the tested total beside the longest episode, and no time for a recovery that never came"""
    pauses = ["pause b1 at 10s for 4s", "pause b1 at 20s for 3s", "--partitions=1"]
    has(text("run", *pauses), "stopped for 4.0 s (7.0 s in total)", "In total, writes stopped for 7.0 s")
    has(text("run", *pauses, "--expect=writes_stopped <= 5s"), "in total (the longest episode took 4.0")
    has(text("test", *pauses, "--expect=writes_stopped <= 5s"), "7.013 s <= 5 s", "Writes stopped for 4.0 s")
    has(text("run", "crash brokers at 10s", "--seeds=1:2"), "recovery not recovered not recovered")
    assert "sent" not in text("run", "--until=5s")


@pytest.mark.long
def test_compare():
    """A side is not better because less was measured there"""
    for words in (["crash b2 at 10s", "--set-b=min.insync.replicas=3"], ["crash b1 at 10s", "--vary=replicas=3,1"]):
        (conclusion,) = json.loads(text("compare", *words, "--format=json"))["comparisons"][0]["conclusions"]
        assert {"write_p99_us", "read_p99_us", "writes_stopped_us"} <= set(conclusion["worse"]), conclusion
        same([key for key in conclusion["better"] if key.endswith("_us")], [])


def test_dead_clients():
    """Every result names a client that no longer works"""
    given = scenario(consumer={"subscribe": True, "config": {"group.id": "g", "group.instance.id": "a"}})
    given["clients"].append(given["clients"][1] | {"consumer": "twin", "start": "20s"})
    same(drawn.run(PLACE, given)["end"]["dead_clients"], ["r"])
    for command in ("run", "test", "compare", "why"):
        out = PLACE.run(command, PLACE.write("twins.json", json.dumps(given))).out
        has(" ".join(out.split()), "r ended with a fatal error")


def test_search():
    """A search whose runs cannot decide the limit is vacuous"""
    path = PLACE.write("unread.json", json.dumps(scenario() | {"clients": scenario()["clients"][:1]}))
    done = PLACE.run("find", path, "--runs=5", "--unmet", "--expect=reads_stopped <= 1s")
    same(done.returncode, 12)
    has(done.out, "could not decide")


def test_restarted_servers():
    """A broker that cannot register waits for the quorum, and a wiped voter is healthy only with its log"""
    given = scenario()
    given["cluster"] |= {"version": "3.6", "controllers": ["b1", "b2", "b3"]}
    faults = options(["min.insync.replicas=1", "stop b2 b3 at 5s", "crash b1 at 30s for 2s"])
    episodes = drawn.run(PLACE, given, *faults)["impact"]["episodes"]
    stop = [one for one in episodes if one["kind"] == "writes_stopped"][-1]
    same((len(stop["faults"]), stop["phases"][-1]["kind"]), (2, "quorum_majority"))
    assert drawn.run(PLACE, scenario(), "--fault=wipe c2 at 10s for 15s")["impact"]["healthy_from_us"] > 25_000_000
