"""The sentences with which a run answers."""

import functools
import json
import re
import shlex

import pytest

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
CRASH = "--fault 'crash b1 at 10s for 20s'"
ROLL = "--rate 10 --fault 'rolling_restart brokers at 10s'"


@functools.cache
def output(line):
    """Runs a command line, in which @NAME is a file of the folder `incidents`."""
    words = (f"tests/cli/incidents/{word[1:]}.json" if word[0] == "@" else word for word in shlex.split(line))
    done = PLACE.run(*words, cwd=ROOT)
    assert done.out, done.err
    return done.out


def said(line):
    return " ".join(output(line).split())


def result(line):
    return json.loads(output(f"{line} --format json"))


def lacks(text, *parts):
    assert not any(part in text for part in parts), text


def episode(line, kind):
    (found,) = (one for one in result(line)["impact"]["episodes"] if one["kind"] == kind)
    return found


def test_dead_consumer():
    """Reads stop while a consumer is down, even if its next process first reads old records again"""
    has(said("run --rate 10 --fault 'crash app at 12s for 15s'"), "Reads stopped for 15.0 s")


def test_short_wait_beside_outage():
    """The cause of an outage is not blamed for another partition's short wait"""
    text = said(f"run --rate 10 --replicas 1 {CRASH} --fault 'pause b3 at 15s for 2s'")
    has(text, "stopped in t-0 for", "Other partitions waited at most")


def test_change_before_the_end():
    """metadata-arrives is judged once the last commit has had time to spread, and still notices a stuck broker"""
    failover = "run @late-isr-change --fault 'pause controller at 29s for 3s' --until 71231ms"
    same([result(line)["exit"] for line in ("run @late-isr-change", failover)], [0, 0])
    stuck = result(f"{failover} --defect broker-stops-reading")
    (broken,) = (row for row in stuck["invariants"] if row["held"] is False)
    change = max(fact["t_us"] for fact in stuck["facts"] if fact["fact"] == "partition_state")
    same((broken["name"], broken["t_us"]), ("metadata-arrives", change + 1_100_000))


@pytest.mark.long
def test_one_length():
    """The timeline, the result, the verdict, why and the page give an outage the length that JSON has"""
    writes = episode(f"run {CRASH}", "writes_stopped")
    length = f"{(writes['until_us'] - writes['from_us']) / 1e6:.1f} s"
    later = (episode(f"run {CRASH}", "reads_stopped")["until_us"] - writes["until_us"]) / 1e6
    has(said(f"run {CRASH}"), "app reads resume as well", f"Reads needed {later:.1f} s more.")
    same(re.findall(r"(?:resume after|stopped for) ([\d.]+ s)", said(f"run {CRASH}")), [length] * 3)
    for command in ("run", "why", "report -o -"):
        has(said(f"{command} {CRASH}"), f"Writes and reads stopped for {length}")


@pytest.mark.long
def test_harmless_fault():
    """No command blames a harmless fault"""
    faults = "--fault 'cut b1 from b2 b3 controllers at 10s for 20s' --fault 'slow_disk b3 by 1ms at 2s'"
    for command in ("run", "why", "why record_lost", "report -o -"):
        text = said(f"{command} --rate 10 --set acks=1 {faults}")
        same(
            set(re.findall(r"were lost in t-0 by [\d.]+ s, ([^.]*)", text)),
            {"because of the cut between b1 and {b2, b3, c1, c2, c3}"},
        )


@pytest.mark.long
def test_mechanisms():
    """The result and why name the placement, the setting or the gap behind a harm"""
    for name, reasons in {
        "brokers-replaced": ["p1 knows only dead brokers"],
        "send-blocks": ["The only broker was down", "send() had blocked for max.block.ms=60000"],
        "one-replica": ["t-0 has one replica", "request.timeout.ms=30000"],
        "rack-reader": ["to the replica on b1, which it cannot reach"],
        "group-never-forms": ["has one replica, which cannot meet min.insync.replicas=2"],
    }.items():
        for command in ("run", "why"):
            has(said(f"{command} @{name}"), *reasons)
            lacks(said(f"{command} @{name}"), "cause unknown")
    lacks(said("why @one-replica"), "delivery.timeout.ms")


@pytest.mark.long
def test_why_in_json():
    """In JSON, why has the episode of run, and follows a record from its middle"""
    for question, kind in (("", "writes_stopped"), ("reads_stopped", "reads_stopped")):
        answer, wanted = result(f"why {question} {CRASH}"), episode(f"run {CRASH}", kind)
        same({key: answer["episode"][key] for key in wanted}, wanted)
        same((answer["question"], answer["steps"]), (kind, []))
    (failure,) = (step for step in result("why @one-replica")["episode"]["history"] if "gives up the" in step["text"])
    assert 800e6 < failure["t_us"] < 1000e6, failure


def test_verdict():
    """The verdict of run and test gives the worst harm"""
    stop = "--rate 10 --fault 'crash brokers at 10s' --until 60s"
    has(said(f"run {stop}"), "the invariants held · writes and reads were still stopped when the run ended at 60 s")
    lacks(said(f"run {stop}"), "resume after")
    (harm,) = re.findall(r"· writes[a-z ]* stopped for [\d.]+ s", said("run @two-zones"))
    has(said("test @two-zones --seed 1"), harm)


def test_healthy():
    """A healthy run states its threshold, and mentions no harm and no limit"""
    has(output("run --until 5s"), "No client was held up for over 1 s.", "\nPASS  no limit was set · the inv")
    lacks(output("run --until 5s"), "in flight", "unanswered", "Model limit", "Warning", "Redundancy")


def test_absent_producer():
    """The result mentions a producer that stays paused, and the records that die with a producer"""
    paused = said("run --until 9s --fault 'pause p1 at 2s'")
    has(paused, "p1 stayed paused to the end")
    lacks(paused, "No client was held up")
    line = f"run {CRASH} --fault 'crash p1 at 12s for 5s'"
    has(said(line), f", {result(line)['producers'][0]['abandoned']} abandoned when its process ended")


def test_measures():
    """Reduced redundancy, recovery and records that were read and then lost are reported"""
    line = "run @two-replicas-unclean"
    has(said(line), f", {result(line)['consumers'][0]['read_then_lost']:,} of them later lost")
    has(said(f"run -v {CRASH}"), "Redundancy: a replica was missing for", "Recovery took")
    text = said("compare --rate 10 --vary 'fault=crash b1 at 10s for 20s,crash b1 at 10s'")
    has(text, "time with reduced redundancy", "time to recover", "B did not recover", "only B has the fault")
    lacks(text, "are the same", "A did not recover")


def test_peaks():
    """The chart of a long run shows an outage that lies between two samples"""
    line = "run --mode zookeeper --rate 1 --until 30m --fault 'stop b2 at 61s for 5s'"
    series = result(line)["impact"]["series"]
    same((max(series["under_replicated"]), max(series["peak_under_replicated"])), (0, 3))
    has(said(line), "up to 3 of 3")


def test_last_peaks():
    """The series keeps an outage that begins after its last sample"""
    series = result("run --mode kraft --rate 1 --until 1815s --fault 'crash b1 at 1801s'")["impact"]["series"]
    same((max(series["under_replicated"]), max(series["peak_under_replicated"])), (0, 3))


def test_limits():
    """Only a run that touches a limit of the model names it, as describe fidelity does"""
    far = "--until 3s --fault 'delay b3 by 80ms at 0s'"
    for question, names in {
        "--until 3s --set flush.messages=1": ["flush-settings"],
        f"{far} --rate 5MB/s": ["tcp-window"],
        "@crash-consumer --until 20s": ["consumers"],
        "@group-never-forms": ["consumers"],
        "@large-records": [],
        far: [],
        "--until 3s --rate 5MB/s": [],
        "--until 3s --set group.id=g": [],
    }.items():
        same([limit["name"] for limit in result(f"run {question}")["limits"]], names)
        same(re.findall(r"Model limit \((.*?)\)", said(f"run {question}")), names)
        assert all(f'"{name}"' in output("describe fidelity --format json") for name in names)
    for command in ("why", "test", "report -o -", "compare --set-b acks=0", "compare --set-b acks=0 --format html"):
        has(said(f"{command} @group-never-forms"), "Model limit (consumers)")
    same(said("run @group-never-forms --seeds 1:2").count("Model limit (consumers)"), 1)
    lacks(said("compare --until 3s --set-b flush.messages=1"), "changes nothing")


def test_folding():
    """A rolling restart and a long outage fit into 60 lines, and -v has the folded lines"""
    for question in (ROLL, "@one-replica"):
        assert output(f"run {question}").count("\n") <= 60, output(f"run {question}")
    short, full = (len(re.findall(r"^ *-?\d+\.\d{3}  ", output(f"run {ROLL}{v}"), re.MULTILINE)) for v in ("", " -v"))
    same(short + sum(map(int, re.findall(r"\((\d+) (?:lines as before|more like this)", said(f"run {ROLL}")))), full)
