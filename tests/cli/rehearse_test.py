"""`rehearse` with a fake player that returns stored recordings."""

import json
import os
import shutil
import signal
import subprocess
import sys
from xml.etree import ElementTree

import pytest

import junit_schema
from assertions import has, same
from place import Place
from rehearsing import as_rehearsal, calls_in, environment, library, rehearse, simulated_play, skipped_epoch, stored

PLACE = Place()
NAME = "skipped-epoch-wide"
AS_RECORDED = ["--kafka-version", "4.4", "--as-written"]
LATE = {**skipped_epoch(), "deviations": ["the step stop b3 came 2 s late"]}


def with_larger_loss():
    recording = skipped_epoch()
    recording["clients"]["p1"]["partitions"]["0"]["acked_but_missing"] = {"b1": 90, "b2": 90, "b3": 90}
    return recording


def played(scenario, recording, *options):
    """The JSON of one play, with the exit code."""
    PLACE.write("mine.json", json.dumps(scenario))
    result = rehearse(PLACE, "mine.json", "--format", "json", *options, plays={"mine": recording})
    (play,) = result.json["plays"]
    same(result.json["verdict"], play["verdict"])
    return {**play, "exit": result.returncode}


def flowed(text):
    return " ".join(text.split())


def test_agrees():
    """The text begins with the conclusion, and the prediction is on standard error before the play"""
    result = rehearse(PLACE, NAME, *AS_RECORDED, "--out", "first", plays={NAME: skipped_epoch()})
    same(result.returncode, 0)
    text = flowed(result.out)
    same(
        text.split(" real Kafka ")[0],
        f"{NAME}: agrees: the predicted loss occurred; "
        "the model has the outcome of Kafka 4.4.0 in 195 of 200 seeds (97.5 %)",
    )
    has(
        text,
        "1 of 295 acknowledged records is lost",
        "11.0 s b3 (isr b1 b2 b3)",
        "Writes stopped for 26.1 s from 9.8 s on",
    )
    has(text, "the strict check of conform", "the largest time difference", "met: never records_failed")
    has(text, f"recording first/{NAME}-1/recording.json logs first/{NAME}-1/logs")
    has(flowed(result.err.split("fake player: progress")[0]), "predicted 1 of 296 acknowledged records is lost")
    same(
        [(call["call"], call["folder"], call["bytecode"]) for call in result.calls],
        [("check", "/", False), ("play", "/", False)],
    )
    same(PLACE.run("conform", f"first/{NAME}-1/recording.json", "--seeds", "5").returncode, 0)


def test_idle_fault():
    """A fault without any effect prevents an agreement, but hides no difference"""
    scenario = library(NAME)
    scenario["faults"].append({"at": "50s", "start": "b2"})
    scenario["expect"] = [{"at": "59s", "leader(t-0)": "b1"}]
    play = played(scenario, skipped_epoch(), *AS_RECORDED)
    same((play["exit"], play["reasons"]), (12, ['"start b2" at 50 s had no effect; correct or remove that fault']))
    has(play["expectations"][0]["detail"], "it was b2 from 22.")  # later changes of the ISR keep the leader
    same(played(scenario, with_larger_loss(), *AS_RECORDED)["exit"], 10)


@pytest.mark.long
def test_idle_fault_before_another():
    """A fault without any effect does not take the row of a later step of its kind for its own"""
    faults = [{"at": "4s", "pause": "b2"}, {"at": "5s", "resume": "b2"}]
    rows = [{"t": 4, "what": "pause", "who": ["b2"]}, {"t": 5, "what": "resume", "who": ["b2"]}]
    scenario, recording = simulated_play(PLACE, faults, rows)
    same(played(scenario, recording, "--as-written")["exit"], 0)
    for written, at, target in [
        (faults, "4.5", "b1"),
        (faults, "5", "b1"),
        ([{**faults[0], "for": "1s"}], "4.5", "leader(t-0)"),
    ]:
        idle = {**scenario, "faults": [*written, {"at": f"{at}s", "resume": target}]}
        play = played(idle, recording, "--as-written")
        same((play["exit"], len(play["reasons"])), (12, 1))
        has(play["reasons"][0], f'"resume {target}" at {at} s had no effect')


def test_differs():
    """A recording with a much larger loss differs, with exit code 10 and the first difference"""
    play = played(library(NAME), with_larger_loss(), *AS_RECORDED)
    same((play["verdict"], play["exit"], play["share"], play["rare"]), ("differs", 10, 0, False))
    has(play["first_difference"], "p1 on t-0: the recording has 90 lost records", "has 1 lost record")


def test_own_classes():
    """The player gets the entries of --classpath, and the headline says that a fixed Kafka has lost nothing"""
    PLACE.write("fix/A.class", "")
    PLACE.write("more.jar", "")
    plays = {NAME: stored("rehearsals", "patched/skipped-epoch-wide")}
    result = rehearse(PLACE, NAME, *AS_RECORDED, "--classpath", "fix:more.jar", plays=plays)
    has(flowed(result.out), "the predicted loss did not occur", "Kafka 4.4.0 with your classes")
    same(result.calls[1]["words"][1:4:2], [os.path.realpath(PLACE.path(name)) for name in ("fix", "more.jar")])
    result = rehearse(PLACE, NAME, "--classpath", "fix:fxi")
    same((result.returncode, result.calls), (64, []))
    has(result.err, '"fxi" does not exist')


def test_likely_outcomes():
    """A race has several predicted outcomes, of which the most frequent comes first"""
    race = {
        "cluster": {"mode": "kraft", "brokers": 3, "topics": {"t": [[1, 2, 3]]}},
        "clients": [{"producer": "p1", "topic": "t", "acks": 1, "rate": "300/s"}],
        "faults": [{"at": "3s", "stop": "b1"}],
        "until": "12s",
    }
    PLACE.write("race.json", json.dumps(race))
    result = rehearse(PLACE, "race.json", "--dry-run", "--as-written", "--format", "json")
    (play,) = result.json["plays"]
    shares = [each["share"] for each in play["likely"]]
    same((len(shares) > 1, sum(shares), shares), (True, 1000, sorted(shares, reverse=True)))
    same((play["harm"], play["harm_share"]), ("loss", sum(each["share"] for each in play["likely"] if each["lost"])))


def test_skips():
    """A refusal in a folder is a skip, unless the file is named, is invalid, or leaves nothing to play"""

    def exit_of(*paths):
        return rehearse(PLACE, *paths, "--dry-run", "--as-written").returncode

    PLACE.write("mixed/refused.json", json.dumps({**library(NAME), "defects": ["never-truncates"]}))
    same(exit_of("mixed"), 65)
    PLACE.write("mixed/good.json", json.dumps(library(NAME)))
    same((exit_of("mixed"), exit_of("mixed/good.json", "mixed/refused.json")), (0, 65))
    PLACE.write("mixed/invalid.json", json.dumps({**library(NAME), "until": "soon"}))
    same(exit_of("mixed"), 65)


def test_defect():
    """A real recording differs from a model with a planted defect"""
    result = rehearse(PLACE, NAME, *AS_RECORDED, "--defect", "never-truncates", plays={NAME: skipped_epoch()})
    same(result.returncode, 10)
    has(flowed(result.out), "differs: ", "the model with the defect never-truncates has", "in 0 of 200 seeds")
    same(rehearse(PLACE, NAME, "--defect", "no-such-defect").returncode, 64)


@pytest.mark.long
def test_model_version():
    """A loss on Kafka 3.9 agrees with the rules of 3.9 and differs from those of 4.4"""
    scenario, recording = as_rehearsal(stored("rehearsals", "x14-controller-cut-then-power-loss"))
    same(played(scenario, recording, "--as-written")["verdict"], "agrees")
    play = played(scenario, recording, "--as-written", "--model-version", "4.4")
    same((play["verdict"], play["exit"], play["kafka_version"], play["model_version"]), ("differs", 10, "3.9", "4.4"))
    has(
        played(scenario, recording, "--model-version", "2.8")["reasons"][0],
        "--model-version: Fencepost does not run Kafka 2.8 in KRaft",
    )


@pytest.mark.long
def test_rare():
    """An outcome that fewer than 5 % of the seeds have agrees, but is rare"""
    scenario, recording = as_rehearsal(stored("rehearsals", "x14-controller-cut-then-power-loss"))
    recording["faults"][0]["t"] += 0.15  # more heartbeats pass before the cut
    PLACE.write("rare.json", json.dumps(scenario))
    result = rehearse(PLACE, "rare.json", "--as-written", plays={"rare": recording})
    same((result.returncode, result.out.split(": Kafka lost records")[0]), (0, "rare: agrees, but rare"))


def test_other_than_predicted():
    """A play that agrees with its replay, but not with the prediction, says so"""
    scenario = library(NAME)
    scenario["faults"][2]["at"] = "9.5s"  # b2 never gets the record; the recorded cut came later
    PLACE.write("early.json", json.dumps(scenario))
    result = rehearse(PLACE, "early.json", *AS_RECORDED, plays={"early": skipped_epoch()})
    same(result.returncode, 0)
    has(flowed(result.out), "early: agrees:", "not the outcome that was predicted", "the prediction has no lost record")


@pytest.mark.long
def test_isolation():
    """A real controller or leader that is cut off counts as missing, as it does in a run"""
    isolated = stored("rehearsals", "everyday/isolated-broker")
    cut_leader = {**isolated.pop("scenario"), "faults": [{"at": "5s", "cut": "b1", "for": "16s"}], "until": "44s"}
    cut_controller, older = as_rehearsal(stored("recordings", "n06-controller-cut-from-zk"))
    cut_controller["faults"][0]["cut"][1] = ["zookeeper"]
    for scenario, recording, kind in ((cut_leader, isolated, "no_leader"), (cut_controller, older, "no_controller")):
        first = next(one for one in played(scenario, recording, "--as-written")["episodes"] if one["kind"] == kind)
        assert abs(first["from_us"] / 1e6 - recording["faults"][0]["t"]) < 0.5, first


@pytest.mark.long
def test_not_played():
    """A deviation, a failed boot or an unusable recording gives "not played as written" and exit code 12"""
    other = {**skipped_epoch(), "scenario": {key: library(NAME)[key] for key in ("cluster", "clients")}}
    other["scenario"]["cluster"]["brokers"] = 4
    for order, words in [
        (LATE, "came 2 s late"),
        (12, "exit code 12"),
        ({**skipped_epoch(), "end": "soon"}, "recording.json:1:"),
        ({**skipped_epoch(), "version": "9.0.0"}, "--model-version"),
        (other, "another cluster"),
    ]:
        play = played(library(NAME), order, *AS_RECORDED)
        same((play["verdict"], play["exit"]), ("not_played", 12))
        has(play["reasons"][0], words)


@pytest.mark.long
def test_many():
    """Refusals come first, the other files are played, and the worst verdict sets the exit code"""
    for name in ("a-good", "b-late", "c-wrong"):
        PLACE.write(f"many/{name}.json", json.dumps(library(NAME)))
    PLACE.write("many/d-refused.json", json.dumps({**library(NAME), "defects": ["never-truncates"]}))
    PLACE.write("many/e-broken.json", "{")
    plays = {"a-good": skipped_epoch(), "b-late": 12, "c-wrong": with_larger_loss()}
    result = rehearse(PLACE, "many", *AS_RECORDED, plays=plays)
    heads = [line.split(": ")[:2] for line in result.out.splitlines() if not line.startswith(" ")]
    same([head[1] for head in heads[:-1]], ["refused", "refused", "agrees", "not played as written", "differs"])
    same(heads[-1], ["5 rehearsals", "1 agreed, 1 not played as written, 1 refused, 1 differed, 1 skipped"])
    same((result.returncode, [call["call"] for call in result.calls]), (10, ["check", "play", "play", "play"]))
    same(rehearse(PLACE, "many/b-late.json", "many/d-refused.json", *AS_RECORDED, plays=plays).returncode, 65)


def test_repeat():
    """Each play gets a new folder, and nothing is overwritten"""
    PLACE.write(f"again/{NAME}-2", "a file of the user")
    for wanted in ([1, 3], [4, 5]):
        result = rehearse(
            PLACE, NAME, *AS_RECORDED, "--repeat", "2", "--out", "again", "--format", "json", plays={NAME: 12}
        )
        same([play["folder"] for play in result.json["plays"]], [f"again/{NAME}-{number}" for number in wanted])
    same(PLACE.read(f"again/{NAME}-2"), "a file of the user")
    same(rehearse(PLACE, NAME, *AS_RECORDED, "--out", f"again/{NAME}-2/below").returncode, 64)


def test_missing_tool():
    """A missing tool or package gives exit code 69 and one message, but does not stop a dry run"""
    result = rehearse(PLACE, NAME, "--out", "nowhere", check_exit=69)
    same(
        (result.returncode, result.out, result.err, PLACE.exists("nowhere")),
        (69, "", "fake player: install Java\n", False),
    )
    same(rehearse(PLACE, NAME, *AS_RECORDED, "--dry-run", check_exit=69).returncode, 0)
    same(rehearse(PLACE, NAME, *AS_RECORDED, "--dry-run", check_exit=64).returncode, 64)
    same(rehearse(PLACE, NAME, *AS_RECORDED, plays={NAME: 69}).returncode, 69)
    result = PLACE.run("rehearse", NAME, env={"FENCEPOST_PYTHON": PLACE.path("no-python")})
    same(result.returncode, 69)
    has(result.err, "install Python 3")


def test_program_alone():
    """The program without its Python package says what to install, and takes none from the working directory"""
    PLACE.write("alone/fencepost_player/__init__.py", "raise SystemExit(0)\n")
    PLACE.write("alone/mine.json", json.dumps(library(NAME)))
    PLACE.write("alone/bin/python3", f'#!/bin/sh\nexec "{sys.executable}" -S -E "$@"\n')  # without installed packages
    os.chmod(PLACE.path("alone/bin/python3"), 0o755)
    program = shutil.copy(PLACE.program, PLACE.path("alone/bin/fencepost"))
    result = Place(program).run("rehearse", "mine.json", cwd=PLACE.path("alone"), env={"FENCEPOST_PYTHON": ""})
    same((result.returncode, result.err.count("\n")), (69, 1))
    has(result.err, "install Fencepost's wheel")


def test_interrupt():
    """After SIGINT the program waits until the player has cleaned up, and exits with 130"""
    command = [PLACE.program, "rehearse", NAME, *AS_RECORDED]
    env = {**os.environ, **environment(PLACE, plays={NAME: "wait"})}
    with subprocess.Popen(command, cwd=PLACE.name, env=env, stderr=subprocess.PIPE, text=True) as process:
        next(line for line in process.stderr if "waiting" in line)
        process.send_signal(signal.SIGINT)
        same((process.wait(timeout=30), calls_in(PLACE)[-1]["call"]), (130, "cleaned up"))


def results_of(scenario, recording, table, *options):
    """Plays the scenario with the expectations of the table, and compares their results with the table's."""
    play = played({**scenario, "expect": [expectation for _, expectation in table]}, recording, *options)
    found = [(row["result"], row["text"]) for row in play["expectations"]]
    same([row for row, (wanted, _) in zip(found, table, strict=False) if row[0] != wanted], [])
    same((len(found), play["exit"]), (len(table), 0))
    return play["expectations"]


def test_expectations():
    """Each expectation is met, met at another time, not met, or not shown, and none changes the exit code"""
    elected = {"fact": "became_leader", "node": "b2", "partition": "t-0", "leader_epoch": 3}
    table = [
        ("met", {**elected, "between": ["22s", "24s"], "times": 1}),
        ("met_at_another_time", {**elected, "between": ["23s", "24s"]}),
        ("not_met", {**elected, "between": ["40s", "50s"]}),  # it happened before the last fault
        ("not_met", {**elected, "times": 2}),
        ("not_met", {**elected, "node": "b3"}),
        ("not_shown", {**elected, "high_watermark": 45}),
        ("met", {"fact": "partition_state", "leader": "b2", "isr": ["b3", "b2"]}),
        ("met", {"fact": "broker_changed", "broker": "b3", "in_controlled_shutdown": True}),
        ("met", {"never": "became_follower", "node": "b1", "leader_epoch": 1}),
        ("not_met", {"never": "truncates", "node": "b2"}),
        ("not_shown", {"never": "truncates", "node": "b2", "from": 46}),
        ("met", {"never": "truncates", "node": "b3", "from": 46}),
        ("not_shown", {"never": "request_fenced"}),
        ("not_shown", {"never": "leader_change", "epoch": 5}),
        ("not_shown", {"violates": "acks-all-earned"}),
        ("met", {"fact": "record_lost", "producer": "p1", "acks": -1, "reason": "skipped_leader_epoch", "times": 1}),
        ("not_shown", {"fact": "record_lost", "between": ["20s", "30s"]}),
        ("not_met", {"never": "record_lost"}),
        ("not_shown", {"never": "record_lost", "reason": "power_loss"}),
        ("met", {"never": "record_duplicated"}),
        ("not_met", {"fact": "records_failed"}),
        ("met", {"fact": "records_acknowledged", "between": ["40s", "42s"]}),
        ("met_at_another_time", {"fact": "records_acknowledged", "between": ["16s", "21s"]}),
        ("met", {"at": "59s", "isr(t-0)": ["b3", "b2", "b1"]}),
        ("met_at_another_time", {"at": "35s", "isr(t-0)": ["b1", "b2", "b3"]}),
        ("not_met", {"at": "59s", "leader(t-0)": "b1"}),
        ("met", {"between": ["23s", "60s"], "always": True, "leader(t-0)": "b2"}),
        ("met_at_another_time", {"between": ["21s", "60s"], "always": True, "leader(t-0)": "b2"}),
        ("not_met", {"between": ["15s", "60s"], "always": True, "leader(t-0)": "b2"}),
        ("met", {"at": "30s", "controller": "c1"}),
        ("met", {"at": "15s", "running(b3)": True}),
        ("met", {"at": "20s", "running(b3)": False}),
        ("met", {"at": "33s", "registered(b3)": False}),
        ("met", {"at": "34s", "registered(b3)": True}),
        ("not_shown", {"at": "59s", "high_watermark(t-0, b1)": {"at_least": 1}}),
        ("met", {"at": "60s", "acknowledged(p1)": 295}),
        ("not_shown", {"at": "30s", "acknowledged(p1)": {"at_least": 10}}),
        ("not_met", {"at": "30s", "acknowledged(p1)": {"at_least": 300}}),
    ]
    results_of(library(NAME), skipped_epoch(), table, *AS_RECORDED)


def test_zookeeper_expectations():
    """With ZooKeeper a recording shows the controller, the registrations and the sessions of brokers"""
    scenario, recording = as_rehearsal(stored("recordings", "z02-controller-pause"))
    first = f"b{recording['environment']['controller_at_0']}"
    table = [
        ("met", {"at": "5s", "controller": first}),
        ("not_met", {"at": "50s", "controller": first}),
        ("met", {"fact": "controller_epoch", "epoch": 2, "times": 1}),
        ("met", {"fact": "controller_resigned", "node": first}),
        ("met", {"at": "25s", f"registered({first})": False}),
        ("not_met", {"never": "zk_session_closed", "owner": first}),
        ("not_shown", {"fact": "zk_session_closed", "owner": first, "expired": True}),
        ("not_shown", {"never": "zk_connection_lost"}),
    ]
    results_of(scenario, recording, table, "--as-written")


def test_windows_follow_timing():
    """A changed timing moves the windows of expectations, and makes those that depend on it not comparable"""
    table = [
        ("met_at_another_time", {"fact": "became_leader", "node": "b2", "between": ["22s", "24s"]}),
        ("not_comparable", {"at": "59s", "acknowledged(p1)": {"at_most": 291}}),
    ]
    recording = skipped_epoch()
    rows = results_of(library(NAME), recording, table, "--kafka-version", "4.4")
    has(rows[0]["text"], "between 22 s and 24 s (as played: between 2")


@pytest.mark.long
def test_junit():
    """JUnit has a case for each verdict and each expectation, and is valid"""
    for name in ("good", "wrong", "late"):
        PLACE.write(
            f"ci/{name}.json", json.dumps({**library(NAME), "expect": [{"fact": "record_lost"}, {"never": "log_lost"}]})
        )
    PLACE.write("ci/refused.json", json.dumps({**library(NAME), "defects": ["never-truncates"]}))
    plays = {"good": skipped_epoch(), "wrong": with_larger_loss(), "late": 12}
    PLACE.write(
        "ci/wrong.json", json.dumps({**library(NAME), "expect": [{"never": "record_lost"}, {"never": "log_lost"}]})
    )
    result = rehearse(PLACE, "ci", *AS_RECORDED, "--format", "junit", "--junit", "junit.xml", plays=plays)
    same((result.returncode, junit_schema.errors_of(result.out), PLACE.read("junit.xml")), (10, [], result.out))
    suites = ElementTree.fromstring(result.out)
    same(
        {suite.get("name"): [case[0].tag for case in suite] for suite in suites},
        {
            "ci/good.json": ["system-out", "system-out", "skipped"],
            "ci/wrong.json": ["failure", "failure", "skipped"],
            "ci/late.json": ["error"],
            "ci/refused.json": ["skipped"],
        },
    )
