"""--on-kafka with a fake player that returns a saved play."""

import functools
import json
import re
import shlex
import shutil
import tarfile
from pathlib import Path
from unittest import mock
from xml.etree import ElementTree

import pytest

from assertions import has, same
from fencepost_player.invariants.judge import names_for
from place import ROOT, Place

PLACE = Place()
NAME = "leader-fails-over"
SUITE = Path(ROOT, "scenarios/kafka")
PLACE.env.update(FENCEPOST_PYTHON=f"{ROOT}/tests/cli/saved_player", PLAY=PLACE.path("play"))


@functools.cache
def saved_text(file, play=NAME):
    with tarfile.open(f"{ROOT}/tests/player/inspected/{play}.tar.xz") as files:
        return files.extractfile(file).read().decode()


def saved(name, play=NAME):
    return json.loads(saved_text(f"{name}.json", play))


def history_without(kinds, values, play=NAME):
    """The saved history, without the lines of those kinds about those records."""
    rows = (line.split() for line in saved_text("history.txt", play).splitlines())
    return "".join(" ".join(row) + "\n" for row in rows if row[1] not in kinds.split() or int(row[6]) not in values)


def breach(name):
    row = {
        "name": name,
        "state": "broken",
        "at_ms": 7250,
        "clock": "00:00:18,000",
        "what": "it broke",
        "file": "b2.log",
    }
    return {"invariants": [row]}


def with_loss(count, findings=()):
    """The arguments of played() for a play that has lost records."""
    return {"history": history_without("stored", range(count)), "findings": dict(findings)}


def played(*arguments, findings=(), recording=None, history=None, failure=None, command="test"):
    for folder in ("play", "rehearsals"):
        shutil.rmtree(PLACE.path(folder), ignore_errors=True)
    PLACE.write("calls", "")
    PLACE.write("play/findings.json", json.dumps({**saved("findings"), **dict(findings)}))
    PLACE.write("play/history.txt", history or saved_text("history.txt"))
    PLACE.write(
        "play/failure.txt" if failure else "play/recording.json", failure or json.dumps(recording or saved("recording"))
    )
    result = PLACE.run(command, "--on-kafka", *arguments)
    result.text = " ".join(result.out.split())
    return result


def ran(*arguments, **play):
    return played(*arguments, command="run", **play)


def changed(**members):
    return PLACE.write("mine.json", json.dumps(json.loads((SUITE / f"{NAME}.json").read_text()) | members))


def test_pass():
    """A pass leaves no folder, and -v names what was not observed"""
    result = played(NAME, "-v")
    same((result.returncode, PLACE.exists("rehearsals")), (0, False))
    has(result.text, "8 of 8 expectations · ", "invariants held on Kafka's code", "Kafka 4.4.0, KRaft, one moment")
    unobserved = sorted(row["name"] for row in saved("findings")["invariants"] if row["state"] == "unobserved")
    has(result.text, f"the situation: {', '.join(unobserved)} 1 passed")


def test_order_of_reports():
    """The reported events appear in the order of their times"""
    reports = [{"at_ms": 8100, "what": "the first event"}, {"at_ms": 18700, "what": "the second event"}]
    text = played(NAME, findings={"reports": reports}).text
    assert text.index("the first event") < text.index("the second event"), text


def test_breach():
    """A broken invariant names the log and its time, keeps the folder, and gives a command that repeats it"""
    PLACE.write("my fix/A.class", "")
    result = played(NAME, "--classpath", "my fix", "--seed", "7", "--junit", "j.xml", findings=breach("isr-complete"))
    same((result.returncode, PLACE.exists(f"rehearsals/{NAME}-1/timeline.txt")), (10, True))
    has(result.text, f"isr-complete violated at 7.250 s: it broke; see rehearsals/{NAME}-1/logs/b2.log at 00:00:18,000")
    same(ElementTree.parse(PLACE.path("j.xml")).find(".//failure").get("type"), "invariant")
    again = shlex.split(result.out.split("again: ")[1].splitlines()[0])
    same(PLACE.run(*again[1:]).returncode, 10)
    has(PLACE.read("calls").splitlines()[1], "--inspect", "my fix", "--seed 7")
    same(played(NAME, findings=breach("isr-recovers")).returncode, 11)


def test_expectations():
    """Limits and deadlines are exact, and what a play cannot observe is undecided"""
    for code, expectation in [
        (0, {"harm": "writes_stopped", "at_most": "8.7s"}),
        (11, {"harm": "writes_stopped", "at_most": "8.5s"}),
        (11, {"harm": "no_controller", "at_most": "1s"}),
        (11, {"at": "9s", "leader(t-0)": "b2"}),
        (11, {"violates": "isr-complete"}),
        (0, {"harm": "write_p99", "at_most": "8.7s"}),
        (11, {"harm": "write_p99", "at_most": "8s"}),
        (12, {"harm": "under_replicated", "at_most": "1h"}),
        (12, {"at": "9s", "high_watermark(t-0, b2)": {"at_least": 1}}),
        (12, {"never": "isr_change_refused"}),
    ]:
        same((expectation, played(changed(expect=[expectation])).returncode), (expectation, code))
    same(played(NAME, **with_loss(1)).returncode, 11)
    same(played(NAME, history=history_without("acknowledged", [128])).returncode, 12)
    same(played(NAME, "--expect", "reads_stopped <= 1m", history=history_without("read", [128])).returncode, 12)


def test_nothing_tested():
    """A play does not pass if Kafka never starts, a producer never writes, or a fault never strikes"""
    silent = saved("recording")
    silent["clients"]["p1"]["partitions"] = {}
    for words, play in [
        ("b1 ended during the boot", {"failure": "b1 ended during the boot"}),
        ("no record of p1 was acknowledged", {"recording": silent}),
        ("never struck", {"findings": {"strikes": [None, None]}}),
        ("no findings", {"findings": {"invariants": []}}),
    ]:
        result = played(changed(expect=[]), **play)
        same(result.returncode, 12)
        has(result.text, words)
    same(played(NAME, failure="it hangs", findings=breach("one-vote-per-epoch")).returncode, 10)


def test_moments():
    """A window gets three plays, and a pass names the race that acks=1 permits"""
    window = changed(faults=[], expect=[])
    result = played(window, "--fault", "crash b1 at 3s..9s", "--acks", "1")
    has(result.text, "3 of 3 runs passed", "a failover can lose a record", "a retry can duplicate")
    result = played(window, "--fault", "crash b1 at 3s")
    same((len(PLACE.read("calls").splitlines()), "race" in result.text), (1, False))


def test_settings():
    """Kafka gets the settings that the model ignores, and a note names the others"""
    question = ["--fault", "crash b1 at 9s", "--consumers", "2", "--set", "group.protocol=consumer"]
    assert "no effect" not in played(*question, failure="enough").err
    same(json.loads(PLACE.read("script.json"))["consumers"][1]["config"]["group.protocol"], "consumer")
    has(" ".join(PLACE.run("test", *question, "--expect", "reads_stopped <= 1m").out.split()), "use test --on-kafka")
    for setting in ("cleanup.policy=compact", "retention.ms=60000", "transactional.id=a"):
        result = played(NAME, "--set", setting)
        same((result.returncode, "does not get" in result.text), (0, False))
        has(PLACE.read("script.json"), '"{}": "{}"'.format(*setting.split("=")))
    has(played(NAME, "--set", "ssl.protocol=TLS", "--set", "retention.ms=86400000").text, "does not get ssl.protocol")
    for value, code in (("true", 12), ("false", 0)):
        same(played(NAME, f"--set=remote.storage.enable={value}", "--expect=records_skipped == 0").returncode, code)


def test_usage():
    """Options of the model are refused with --on-kafka, and options of Kafka without it"""
    for words in (
        f"{NAME} --defect votes-twice",
        "--protocol --acks 1",
        "--protocol --kafka-version 4.4 --mode zookeeper",
    ):
        same(played(*words.split()).returncode, 64)
    same(PLACE.run("test", NAME, "--classpath", ".").returncode, 64)


def test_suite():
    """The suite has each mode of the release, and its scenarios pass in the model"""
    for version, modes in (("2.8", {True}), ("3.9", {True, False}), ("4.4", {False})):
        report = json.loads(played("--protocol", "--kafka-version", version, "--format", "json", failure="enough").out)
        names = [row["name"] for row in report["scenarios"] if not row["name"].startswith("bug-")]
        same(({name.startswith("zk-") for name in names}, {row["exit"] for row in report["scenarios"]}), (modes, {12}))
        assert len(names) <= 24 * len(modes)
    only_on_kafka = ('"group.protocol"', '"transactions"', '"log_directories"', '"delete_records"', '"tombstone_every"')
    modelled = [path for path in SUITE.glob("*.json") if not any(key in path.read_text() for key in only_on_kafka)]
    files = [str(path) for path in modelled if not path.name.startswith("bug-")]
    same(PLACE.run("test", *files).returncode, 0)


@pytest.mark.long
def test_later_behaviour():
    """The suite leaves out what Kafka added after the release, and names the first release that has it"""
    later = {"isolated-controller-resigns": "3.7.0", "unclean-election-comes-last": "3.9.0"}
    for version in ("3.6", "3.7.0", "3.8", "3.9.0"):
        result = played("--protocol", "--mode", "kraft", "--kafka-version", version, failure="enough")
        for name, since in later.items():
            is_left_out = version < since
            same(
                (f"{name} (since {since})" in result.text, f"UNDECIDED {name}" in result.text),
                (is_left_out, not is_left_out),
            )
            same(PLACE.run("test", name, "--kafka-version", version).returncode, 11 if is_left_out else 0)
    result = played("--protocol", "--kafka-version", "3.6", "--format", "json", failure="enough")
    has(" ".join(result.err.split()), "isolated-controller-resigns (since 3.7.0)")


def played_bug(*arguments, invariant=None, lost=0):
    """Uses an installation whose suite has only the skipped epoch, and which has one fixed bug."""
    program = Path(PLACE.path("own/bin/fencepost"))
    for name, origin in (("bug-skipped-epoch", "bug-skipped-epoch"), ("fixed/mended", NAME)):
        PLACE.write(f"own/share/fencepost/scenarios/kafka/{name}.json", (SUITE / f"{origin}.json").read_text())
    program.parent.mkdir(exist_ok=True)
    shutil.copy(PLACE.program, program)
    struck = {"strikes": saved("findings")["strikes"] * 4}
    with mock.patch.object(PLACE, "program", str(program)):
        return played(*arguments, **with_loss(lost, struck | (breach(invariant) if invariant else {})))


def test_known_bug():
    """A bug's test is known only if it fails in the documented way, and only in the suite"""
    for what, invariant, lost, code, word in [
        ("--protocol", "acked-record-not-lost", 1, 0, "known"),
        ("--protocol", None, 0, 0, "not seen"),
        ("--protocol", "acked-record-not-lost", 50, 10, "FAIL"),
        ("--protocol", "clean-election", 1, 10, "FAIL"),
        ("bug-skipped-epoch", "acked-record-not-lost", 1, 10, "FAIL"),
    ]:
        result = played_bug(what, invariant=invariant, lost=lost)
        same((result.returncode, result.out[: len(word)]), (code, word))


def test_fixed_bugs():
    """A fixed bug is no part of the suite, but its name finds it"""
    assert "mended" not in played_bug("--protocol").out
    has(played_bug("mended").text, "PASS", "kafka/fixed/mended.json")


def test_undecided():
    """Each doubt of the player makes the test undecided, whatever its words, and a deviation alone does not"""
    doubts = [{"code": "late", "what": f"step {n} was never triggered", "cure": f"cure {n}"} for n in (1, 2)]
    result = played(NAME, findings={"undecided": doubts})
    same(result.returncode, 12)
    has(result.text, "step 1 was never triggered; cure 1", "step 2 was never triggered; cure 2")
    untriggered = {"undecided": [{"code": "never-triggered", "what": "it waits", "cure": "end that"}]}
    same(played(NAME, findings=untriggered, recording=saved("recording") | {"deviations": ["it waits"]}).returncode, 0)
    same(played(NAME, findings={"undecided": doubts} | breach("isr-complete")).returncode, 10)


def test_unknown_invariant():
    """An invariant that the program does not know makes the test undecided, and hides no other finding"""
    unknown = [{"name": "of-tomorrow", "state": "held"}]
    result = played(NAME, findings={"invariants": unknown + saved("findings")["invariants"]})
    same(result.returncode, 12)
    has(result.text, 'does not know the invariant "of-tomorrow"', "8 of 8 expectations")
    same(played(NAME, findings={"invariants": unknown + breach("isr-complete")["invariants"]}).returncode, 10)


def described_invariants():
    return {
        row["name"]: row for row in json.loads(PLACE.run("describe", "invariants", "--format=json").out)["invariants"]
    }


def test_names_of_player():
    """The program knows every invariant that the player can report"""
    names = {*names_for(True), *names_for(False)}
    same(names - described_invariants().keys(), set())
    result = played(NAME, findings={"invariants": [{"name": name, "state": "held"} for name in sorted(names)]})
    has(result.text, "PASS", f"{len(names)} invariants held")


def test_invariants_of_kafka():
    """An invariant that only Kafka has is judged like the others, and the model refuses its name"""
    own = {name: row for name, row in described_invariants().items() if row["only_on_kafka"]}
    of_servers = ["no-fatal-fault", "controller-knows-cluster", "only-assigned-replicas"]
    same(list(own)[:6], [*of_servers, "clients-survive", "upgrade-completes", "application-passes"])
    for name, row in own.items():
        result = played(NAME, "--out", "r.json", "--format", "json", findings=breach(name))
        same(result.returncode, 10 if row["kind"] == "safety" else 11)
        has(result.text, name, row["promise"])
        same(json.loads(PLACE.read("r.json"))["scenarios"][0]["invariants"][0]["kind"], row["kind"])
        has(PLACE.run("describe", name).out, "--on-kafka")
    name = "no-fatal-fault"
    typed = ["--expect", json.dumps({"violates": name})]
    same(played(NAME, *typed, findings=breach(name)).returncode, 0)
    same(played(changed(expect=[{"violates": name}]), findings=breach(name)).returncode, 0)
    PLACE.write("exposing.json", json.dumps({"cluster": {}, "exposes": [name]}))
    for code, words in [
        (65, ["run", "mine.json"]),
        (65, ["run", "exposing.json"]),
        (64, ["run", NAME, *typed]),
        (64, ["find", NAME, "--breaks", name]),
        (64, ["why", NAME, name]),
    ]:
        result = PLACE.run(*words)
        same((words, result.returncode), (words, code))
        has(" ".join(result.err.split()), "only on Kafka's own code", "--on-kafka")


def test_keys_of_kafka():
    """The members of "on_kafka" reach the player as they are, and every command of the model refuses them"""
    same(played(changed(on_kafka={"note": "none"})).returncode, 0)
    assert "on_kafka" not in json.loads(PLACE.read("script.json"))
    same(PLACE.run("run", "mine.json").returncode, 0)
    file = changed(on_kafka={"torn_writes": False, "note": "whole"})
    same((played(file).returncode, ran(file).returncode), (0, 0))
    same(json.loads(PLACE.read("script.json"))["on_kafka"], {"torn_writes": False})
    same([PLACE.run(command, file).returncode for command in ("validate", "list")], [0, 0])
    for command in ("run", "test", "why", "find", "report", "rehearse"):
        result = PLACE.run(command, file)
        same((command, result.returncode), (command, 65))
        has(
            " ".join((result.out + result.err).split()),
            "mine.json:1:",
            "exists only for Kafka's own code",
            "--on-kafka",
        )
    has(PLACE.run("describe", "torn_writes").out, "default true; only with --on-kafka")
    for members, words in [
        ({"on_kafka": {"torn_write": False}}, 'did you mean "torn_writes"'),
        ({"on_kafka": {"torn_writes": "never"}}, "wrong-type"),
        ({"on_kafka": True}, "is an object"),
        ({"torn_writes": False}, 'write it in "on_kafka"'),
    ]:
        result = played(changed(**members))
        same(result.returncode, 65)
        has(result.text, words)


def test_unobservable():
    """What no play can decide is named before the first play, which still decides the rest"""
    blind = [
        {"at": "9s", "role(t-0, b3)": "follower"},
        {"at": "9s", "high_watermark(t-0, b2)": {"at_least": 1}},
        {"fact": "replica_deleted"},
        {"harm": "under_replicated", "at_most": "1h"},
    ]
    result = played(changed(expect=[*blind, {"at": "12s", "leader(t-0)": "b2"}]))
    before = result.err.split("starting 1 play")[0]
    same((result.returncode, before.count("mine.json:1: warning[unobservable]")), (12, len(blind)))
    has(before, "role(t-0, b3)", "replica_deleted", "a play does not measure this harm")
    has(result.text, "1 of 5 expectations")
    same(played(changed(expect=[*blind, {"at": "12s", "leader(t-0)": "b3"}])).returncode, 11)
    assert "unobservable" not in played(NAME).err


def test_every_harm():
    """The warning about a harm comes exactly if the play then has no figure for it"""
    harms = [row["name"] for row in json.loads(PLACE.run("describe", "harms", "--format=json").out)["harms"]]
    result = played(changed(expect=[{"harm": harm, "at_least": 0} for harm in harms]), "--format=json")
    for row in json.loads(result.out)["scenarios"][0]["expectations"]:
        same((row["text"], f'"{row["text"]}"' in result.err), (row["text"], not row["decided"]))


def test_warnings():
    """A setting that reaches Kafka gets no warning about the model, and any other setting keeps its warning"""
    cluster = json.loads((SUITE / f"{NAME}.json").read_text())["cluster"]
    cluster["config"] |= {"inter.broker.protocol.version": "3.6", "metadata.version": "3.6"}
    result = played(changed(cluster=cluster))
    same((result.returncode, "no effect" in result.text, "does not get" in result.text), (0, False, False))
    same(played(NAME, "--set", "inter.broker.protocol.version=3.6", "-q").err, "")
    has(played(changed(cluster=cluster | {"zookeeper_tick_ms": 500})).text, '"zookeeper_tick_ms" has no effect')
    has(played("zk-leader-fails-over", "--set", "metadata.version=3.6", failure="enough").err, "has no effect")


def test_run():
    """`run` prints the answer and the timeline of the play, and keeps the folder of a pass"""
    result = ran(NAME, "--out", "my plays", "--log", "kafka.log=DEBUG", "--log", "state.change.logger=TRACE")
    same((result.returncode, PLACE.exists(f"my plays/{NAME}-1/recording.json")), (0, True))
    has(PLACE.read("calls"), "--inspect", "--keep-disks --log kafka.log=DEBUG --log state.change.logger=TRACE")
    answer, timeline, verdict = (" ".join(part.split()) for part in result.out.split("\n\n"))
    has(answer, "Kafka 4.4.0, KRaft", "Writes and reads stopped for 8.6 s from 3.0 s on.", "129 records sent, all")
    has(timeline, "3.000 FAULT crash b1 c1 4.614 c2 leads the metadata quorum", "19.000 ACT start b1 c1")
    has(timeline, "10.625 c2 t-0 leader b2 · leader epoch 1 · isr b2 b3", "11.614 p1 writes and reads resume")
    assert not any(word in answer + timeline for word in ("because", "heartbeat")), "a play shows no reasons"
    has(verdict, "PASS 8 of 8 expectations · ", f"logs and disks: my plays/{NAME}-1")
    again = shlex.split(result.out.split("again: ")[1])
    same(PLACE.run(*again[1:]).out, result.out.replace(f"{NAME}-1", f"{NAME}-2"))
    same(len({call.split(" /")[0] for call in PLACE.read("calls").splitlines()}), 1)
    assert "FAULT" not in ran(NAME, "-q").out
    has(ran(NAME, "-v").text, "not observed")


def test_verdict_has_the_longest_stop():
    """The line of the verdict has room for a loss and for the longest stop"""
    unread = history_without("stored", range(3)).splitlines(keepends=True)
    late = [re.sub(r"^\d+", "20000", line) if 3000 <= int(line.split()[0]) < 20000 else line for line in unread]
    play = {"history": "".join(new if " read " in old else old for old, new in zip(unread, late, strict=False))}
    verdict = " ".join(played(NAME, **play).out.split("also:")[0].split())
    has(verdict, "3 records lost, reads stopped for 17.000 s")
    same(verdict.count(" · "), 3)


def test_run_resignations():
    """The timeline has the resignation of a controller, but not that of a broker that only stops"""
    name = "zk-leader-fails-over"
    recording = saved("recording", name)
    for node in ("b2", "b3"):
        recording["node_facts"].append({"t": 37, "node": node, "fact": "controller_resigned", "broker": int(node[1])})
    history = saved_text("history.txt", name)
    text = ran(name, recording=recording, findings=saved("findings", name), history=history).text
    same(("b2 resigns as controller" in text, "b3 resigns" in text, "b2 b3 resign" in text), (True, False, False))


def test_run_verdicts():
    """`run` has the verdicts of `test`, also for a play that ends early"""
    for code, words, play in [
        (10, "isr-complete violated at 7.250 s", {"findings": breach("isr-complete")}),
        (11, "1 acknowledged record of p1 was lost", with_loss(1)),
        (12, "The play left no recording", {"failure": "b1 ended during the boot"}),
    ]:
        same(played(NAME, **play).returncode, code)
        result = ran(NAME, **play)
        same(result.returncode, code)
        has(result.text, words, f"rehearsals/{NAME}-1")
    result = ran(NAME, "--set", "transactional.id=a", "--acks", "1")
    same((result.returncode, result.out, PLACE.read("calls")), (65, "", ""))
    has(result.err, f"{NAME}.json: error[not-playable]")
    same(ran("missing.json").returncode, 65)


def test_run_several():
    """`run` gives each seed a line and a folder, the worst seed in full, and one JSON object for each play"""
    result = ran(NAME, "--seeds", "4:5")
    has(result.text, f"seed 4 PASS rehearsals/{NAME}-1 seed 5 PASS rehearsals/{NAME}-2 2 seeds: 2 passed")
    same(result.out.count("FAULT"), 1)
    plays = [json.loads(line) for line in ran(NAME, NAME, "--seeds", "4:5", "--format=jsonl").out.splitlines()]
    same([(play["seed"], play["verdict"]) for play in plays], [(4, "passed"), (5, "passed")] * 2)
    same(json.loads(ran(NAME, NAME, "--seeds", "4:5", "--format=json").out)["runs"], plays)
    has(plays[0]["timeline"], {"at_us": 3_000_000, "who": "FAULT", "what": "crash b1 c1"})
    has(ran(changed(faults=[], expect=[]), "--fault", "crash b1 at 3s..9s").text, "3 seeds: 3 passed")


def test_run_usage():
    """`run` refuses what belongs to the other engine, and a wrong --log, before any play"""
    for words, reason in [
        ("--trace t.jsonl", "use --log"),
        ("--defect votes-twice", "--classpath"),
        ("--without KIP-101", "cannot undo"),
        ("--log DEBUG", "LOGGER=LEVEL"),
        ("--log =DEBUG", "LOGGER=LEVEL"),
        ("--log=--seed=DEBUG", "LOGGER=LEVEL"),
        ("--log kafka=LOUD", "not a level"),
    ]:
        result = ran(NAME, *words.split())
        same((words, result.returncode, PLACE.read("calls")), (words, 64, ""))
        has(result.err, reason)
    for words in ("--log kafka=DEBUG", "--out plays", "--classpath ."):
        result = PLACE.run("run", NAME, *words.split())
        same(result.returncode, 64)
        has(result.err, "--on-kafka")


def test_end_after_until():
    """The script keeps the end of a fault that outlasts the scenario, because the harms include the recovery"""
    played(changed(faults=[{"at": "3s", "pause": "b1", "for": "10m"}], expect=[]))
    same([step.get("for_ms") for step in json.loads(PLACE.read("script.json"))["steps"]], [600_000])


def test_log():
    """`test` passes --log on, repeats it and keeps the logs of a pass, but asks for no disks"""
    has(played(NAME, "--log", "kafka.Kafka$=DEBUG").out, "PASS", "Kafka's logs: ")
    result = played(NAME, "--log", "kafka.Kafka$=DEBUG", findings=breach("isr-complete"))
    has(result.out.split("again: ")[1], "--log 'kafka.Kafka$=DEBUG'")
    same(("--log kafka.Kafka$=DEBUG" in PLACE.read("calls"), "--keep-disks" in PLACE.read("calls")), (True, False))
