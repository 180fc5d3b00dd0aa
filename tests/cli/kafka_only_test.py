"""Upgrades and --client, with fake players."""

import json
import re
import shlex
from pathlib import Path

import kafka_search_test as searcher
from assertions import has, same
from on_kafka_test import NAME, PLACE, changed, played, ran, saved

CLIENT = "java -cp app.jar Main {bootstrap}"


def refused(code, command, *words):
    result = PLACE.run(*shlex.split(command))
    assert result.returncode == code, (command, result.out, result.err)
    has(" ".join((result.out + result.err).split()), *words)


def test_model_refuses():
    """The model refuses an upgrade and a program, and points to --on-kafka"""
    for command in (
        "run --fault 'upgrade cluster to 4.4'",
        "why --fault 'upgrade b1 to 4.4'",
        "test --fault 'crash application'",
        "test --client 'java Main'",
        "find --upgrade-to 4.4",
    ):
        refused(64, command, "--on-kafka")


def test_unsupported_upgrades():
    """An upgrade that Kafka does not support is refused with the reason"""
    on_kafka = "test --on-kafka --kafka-version"
    refused(64, f"{on_kafka} 3.9 --mode zookeeper --fault 'upgrade cluster to 4.0'", "4.0 has no ZooKeeper mode")
    refused(64, f"{on_kafka} 3.9 --fault 'upgrade p1 to 4.4'", "p1 is neither")
    refused(64, f"{on_kafka} 3.9 --fault 'upgrade cluster to latest'", "is not a release")
    refused(65, f"{on_kafka} 4.4 --fault 'upgrade b1 to 3.9'", "does not support the metadata.version of 4.4")
    back = "--fault 'upgrade cluster to 4.4 at 5s' --fault 'upgrade cluster to 3.9 at 50s'"
    refused(65, f"{on_kafka} 3.9 {back}", "before a rollback")


def test_old_metadata_version():
    """A metadata.version that a release does not support is refused, at the start and in an upgrade"""
    upgrade = "--fault 'upgrade cluster to 4.4'"
    for version, level, fault, least in [
        ("3.9", "3.3-IV2", upgrade, "3.3-IV3"),
        ("4.4", "3.3-IV2", "--fault 'crash b1'", "3.3-IV3"),
        ("3.9", "3.2", "--fault 'crash b1'", "3.3-IV0"),
    ]:
        command = f"test --on-kafka --kafka-version {version} --set metadata.version={level} {fault}"
        refused(65, command, f"with the level {level}, because it needs {least} or later")
    for version, level in [("3.9", "3.3-IV0"), ("4.4", "3.3-IV3"), ("4.4", "3.3")]:
        played(NAME, "--kafka-version", version, "--set", f"metadata.version={level}")
        assert PLACE.read("calls"), (version, level)


def test_downgrade():
    """An older server on a disk that Kafka 4.4 has formatted is played with a warning"""
    scenario, warning = changed(faults=["upgrade b2 to 3.9 at 5s"], expect=[]), "on a disk that 4.4 has formatted"
    has(played(scenario, "--kafka-version", "4.4", "--set", "metadata.version=3.9").text, warning)
    assert "formatted" not in played(scenario, "--kafka-version", "4.1", "--set", "metadata.version=3.9").text


def test_later_release():
    """A release after the model's newest is played as written, and the model points to --on-kafka"""
    cluster = json.loads(PLACE.read(changed()))["cluster"]
    del cluster["mode"]
    for version in ("4.4.1", "4.5", "5.0", "4.1.7"):
        recording = {**saved("recording"), "version": version}
        for arguments in ([NAME, "--kafka-version", version], [changed(cluster={**cluster, "version": version})]):
            result = played(*arguments, recording=recording)
            same((result.returncode, json.loads(PLACE.read("script.json"))["version"]), (0, version))
            has(result.text, f"Kafka {version}, KRaft, one moment")
        same(searcher.find(["none"], "--runs", "1", "--kafka-version", version).scripts[0]["version"], version)
        played(changed(faults=[f"upgrade cluster to {version} at 5s"], expect=[]), "--kafka-version", "3.9")
        same(json.loads(PLACE.read("script.json"))["steps"][0]["release"], version)
    refused(64, f"test {NAME} --kafka-version 4.5", "--on-kafka")
    refused(65, f"test {changed(cluster={**cluster, 'version': '4.4.1'})}", "--on-kafka plays a later release")
    refused(64, f"test --on-kafka {NAME} --kafka-version 3.10", "takes a release of Kafka")


def test_leader_reached_by_program():
    """A cut between brokers leaves the leader reachable for a program, unless the cut hits the program too"""
    row = {"from": ["b1"], "to": ["b2", "b3", "p1", "r1"]}
    recording = {**saved("recording"), "application": []}
    recording["faults"].insert(0, {"t": 1.0, "what": "cut", **row, "oneway": False})
    findings = {"strikes": [{"at_ms": 1000, **row}]}
    # In the saved play, b1 leads until its crash at 3 s, and again from 28 s on.
    for sides, starts in [("b1 from b2,b3,p1,r1", ["3.0"]), ("b1", ["1.0", "28.0"])]:
        scenario = changed(faults=[f"cut {sides} at 1s"], expect=[])
        text = ran(scenario, "-v", "--client", CLIENT, recording=recording, findings=findings).text
        same(re.findall(r"no reachable leader for \S+ s from (\S+) s", text), starts)


def test_script():
    """The player gets the release of an upgrade, the roles of a program, and the commands"""
    played(changed(faults=["upgrade b2 to 4.4 at 5s"], expect=[]))
    (step,) = json.loads(PLACE.read("script.json"))["steps"]
    same((step["do"], step["who"], step["release"]), ("upgrade", [{"node": "b2"}], "4.4"))
    faults = ["crash application at 5s", "pause coordinator(billing) at 6s for 1s", "stop leader(own-2) at 9s"]
    played(changed(faults=faults, expect=[]), "--client", CLIENT, "--check", "java Check")
    same(
        [step["who"] for step in json.loads(PLACE.read("script.json"))["steps"]],
        [
            [{"node": "application"}],
            [{"role": "coordinator", "key": "billing"}],
            [{"role": "leader", "partition": "own-2"}],
        ],
    )
    has(PLACE.read("calls"), CLIENT, "java Check")


def test_records_of_program():
    """No limit or guard passes because the program's records were not counted"""
    for option, words in [("--never", "record_lost"), ("--expect", "records_duplicated == 0")]:
        result = played("--client", CLIENT, option, words)
        same(result.returncode, 12)
        has(result.err, "a play measures only records_lost for your program")


def test_no_code_in_scenario():
    """A scenario can ask for a program, but cannot name one"""
    refused(65, f"test --on-kafka {changed(on_kafka={'application': CLIENT})}", "application")
    refused(65, f"test --on-kafka {changed(on_kafka={'client': CLIENT})}", "client")
    refused(64, f"test --on-kafka {NAME} --check 'java Check'", "--client, which is missing")


def test_searched_upgrade():
    """Each play of --upgrade-to begins with the old release, and has the upgrade"""
    result = searcher.find(["none"], "--runs", "3", "--kafka-version", "3.9", "--upgrade-to", "4.4")
    same(result.returncode, 14)
    for script in result.scripts:
        same((script["version"], [step["release"] for step in script["steps"]]), ("3.9", ["4.4"]))
    same(len(result.scripts), 3)


def test_searched_program():
    """A finding with a program is repeated with --client, and its file has no command"""
    result = searcher.find(["breach"], "--client", CLIENT, "--jobs", "1")
    has(result.text, f"--on-kafka --client '{CLIENT}'")
    texts = [each.read_text() for each in Path(searcher.PLACE.path("kafka-found")).glob("isr-complete-*")]
    same({("app.jar" in text, json.loads(text)["on_kafka"]["application"]) for text in texts}, {(False, True)})
