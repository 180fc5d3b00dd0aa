"""What a run needs for a pass when it has no limit: every record arrives, and the file chooses its mode."""

import json
import re

import pytest

from assertions import has
from place import Place

PLACE = Place()
OUTAGE = ("--rate", "2/s", "--seed", "1")
IMPATIENT = (
    *OUTAGE,
    "--set",
    "delivery.timeout.ms=3000",
    "--set",
    "request.timeout.ms=2000",
    "--fault",
    "crash b1 for 30s",
)
LATEST = (*OUTAGE, "--set", "auto.offset.reset=latest", "--fault", "crash app for 20s")
ENDLESS = (*OUTAGE, "--fault", "crash b2,b3 at 10s")
NO_MODE = {
    "cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}},
    "clients": [{"producer": "p1", "rate": "2/s"}],
    "faults": [{"at": "5s", "pause": "b1", "for": "2s"}],
}


def expecting(*limits):
    return [word for limit in limits for word in ("--expect", limit)]


def allowances_in(text):
    return re.findall(r"to allow that, expect '([^']+)'", " ".join(text.split()))


@pytest.mark.parametrize("command", ["run", "test"])
@pytest.mark.parametrize(
    ("question", "harms"),
    [
        (IMPATIENT, ["records_failed"]),
        (LATEST, ["records_skipped"]),
        (ENDLESS, ["reads_stopped", "records_failed", "writes_stopped"]),
    ],
)
def test_harm_fails_until_its_printed_limit_allows_it(command, question, harms):
    failed = PLACE.run(command, *question, *expecting("records_lost == 0"))
    limits = allowances_in(failed.out)
    assert (failed.returncode, sorted(limit.split()[0] for limit in limits)) == (11, harms)
    assert PLACE.run(command, *question, *expecting(*limits)).returncode == 0
    for left_out in limits:
        assert PLACE.run(command, *question, *expecting(*(one for one in limits if one != left_out))).returncode == 11


def test_limit_on_another_harm_allows_nothing():
    assert PLACE.run("test", *IMPATIENT, *expecting("records_lost >= 0", "writes_stopped >= 0s")).returncode == 11


def test_chosen_end_leaves_only_the_limits_of_an_open_stop_undecided():
    ended = PLACE.run("test", *ENDLESS, "--until", "40s")
    assert ended.returncode == 0
    has(" ".join(ended.out.split()), "Writes had not resumed at the end. Without a chosen end, the test fails")
    assert PLACE.run("test", *ENDLESS, "--until", "40s", *expecting("writes_stopped <= 5m")).returncode == 12


def test_headline_of_one_run_without_a_limit():
    assert PLACE.run("test", *ENDLESS).out.startswith("FAIL  crash b2,b3 at 10s  Kafka 3.9, KRaft, one moment\n")


def test_consumer_that_never_returns_fails():
    assert allowances_in(PLACE.run("test", *OUTAGE, "--fault", "crash app").out) == ["reads_stopped >= 0s"]


def test_outage_after_the_last_record_stops_no_writes():
    cluster = {"mode": "kraft", "brokers": 1, "topics": {"t": {"partitions": [[1]]}}}
    for count, code in [(5, 0), (20, 11)]:
        clients = [{"producer": "p1", "rate": "2/s", "count": count}, {"consumer": "app"}]
        scenario = {"cluster": cluster, "clients": clients, "faults": ["crash b1 at 5s"], "seed": 1}
        assert PLACE.run("test", PLACE.write("finished.json", json.dumps(scenario))).returncode == code


def test_stop_that_ends_passes_and_is_named():
    passed = PLACE.run("test", *OUTAGE, "--fault", "crash b1 for 30s")
    assert passed.returncode == 0
    assert re.search(r"^ +writes_stopped +[\d.]+ s  none$", passed.out, re.MULTILINE)


def test_json_and_junit_report_the_failure():
    run = json.loads(PLACE.run("run", *IMPATIENT, "--format", "json").out)
    assert (run["verdict"], run["exit"], len(run["problems"])) == ("not met", 11, 1)
    has(run["problems"][0], "records failed", "records_failed <=")
    has(PLACE.run("test", *IMPATIENT, "--format", "junit").out, "<failure", 'classname="crash b1 for 30s"')


def test_finding_keeps_the_rules_of_its_search():
    PLACE.run("new", "impatient", *IMPATIENT[:2], *IMPATIENT[4:])
    scenario = json.loads(PLACE.read("impatient.json")) | {"seed": 1}
    of_last_release = {"title": "t-0 loses records", "story": "At 10 s: crash b1 for 30 s. t-0 loses records."}
    of_a_user = of_last_release | {"story": "b1 crashes."}
    for members, code in [({"finding": {}}, 0), (of_last_release, 0), (of_a_user, 11)]:
        assert PLACE.run("test", PLACE.write("finding.json", json.dumps(scenario | members))).returncode == code


@pytest.mark.parametrize("command", ["run", "test"])
def test_file_without_mode_is_undecided_until_something_chooses(command):
    path = PLACE.write("no-mode.json", json.dumps(NO_MODE))
    undecided = PLACE.run(command, path)
    assert undecided.returncode == 12
    has(" ".join(undecided.out.split()), "UNDECIDED", 'has no "mode"', "Kafka 3.9, ZooKeeper")
    for options in (["--mode", "zookeeper"], ["--mode", "kraft"], ["--kafka-version", "2.6"]):
        assert PLACE.run(command, path, *options).returncode == 0


@pytest.mark.parametrize(
    "members",
    [
        {"cluster": NO_MODE["cluster"] | {"mode": "zookeeper"}},
        {"cluster": NO_MODE["cluster"] | {"version": "4.0"}},
        {"cluster": NO_MODE["cluster"] | {"config": {"zookeeper.session.timeout.ms": 9000}}},
        {"faults": [{"at": "5s", "pause": "zookeeper", "for": "20s"}]},
        {"expect": [{"never": "zk_session_closed"}]},
    ],
)
def test_file_that_shows_its_mode_passes(members):
    assert PLACE.run("test", PLACE.write("shown.json", json.dumps(NO_MODE | members))).returncode == 0


def test_missing_mode_hides_no_failure():
    path = PLACE.write("no-mode.json", json.dumps(NO_MODE))
    assert PLACE.run("test", path, *expecting("writes_stopped <= 1s")).returncode == 11


@pytest.mark.parametrize(
    ("origins", "code"),
    [
        ({"not_understood": ["A setting has a placeholder."], "stand_ins": True}, 12),
        ({"not_understood": ["A file was not read."]}, 11),
        ({"not_understood": [], "stand_ins": True}, 11),
        ({"not_understood": ["acks is unknown, because a:1 has a placeholder; write its value."]}, 12),
    ],
)
def test_broken_limit_is_undecided_only_with_a_stand_in(origins, code):
    path = PLACE.write("origins.json", json.dumps(NO_MODE | {"origins": origins}))
    assert PLACE.run("test", path, "--mode", "zookeeper", *expecting("writes_stopped <= 1s")).returncode == code


def test_wait_that_a_limit_counts_as_stopped_is_not_called_slow():
    """After the cut, the producer waits for lost leaders, and then new leaders refuse its writes"""
    racks = {"a": [1, 2, "c1"], "b": [3, 4, "c2"], "witness": ["c3"]}
    topic = {"partitions": 4, "replicas": 4, "config": {"min.insync.replicas": 3}}
    scenario = {
        "cluster": {"version": "4.1", "brokers": 4, "racks": racks, "topics": {"t": topic}},
        "clients": [{"producer": "p1", "rate": "2/s"}],
        "faults": ["cut rack(a) from rack(b) at 10s for 2m", "power_loss rack(a) at 100s"],
    }
    text = PLACE.run("run", "-q", PLACE.write("sites.json", json.dumps(scenario)), "--seed", "1").out
    assert "were slow" not in text
    has(" ".join(text.split()), "writes were still stopped")
