"""The answers to typical incidents, and to questions without a file."""

import csv
import io
import json
import os
import shlex

import pytest

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
RACK_CRASH = "--brokers 6 --racks 3 --partitions 12 --rate 20 --fault 'crash rack(b) at 10s for 20s'"


def call(line):
    """Runs a command line, in which @NAME is a file of the folder `incidents`."""
    folder = os.path.join(ROOT, "tests", "cli", "incidents")
    return PLACE.run(*(f"{folder}/{word[1:]}.json" if word[0] == "@" else word for word in shlex.split(line)))


def said(line):
    return " ".join(call(line).out.split())


def result(line):
    return json.loads(call(f"{line} --format json").out)


def episodes(run, kind):
    return [one for one in run["impact"]["episodes"] if one["kind"] == kind]


def test_partial_heal():
    """A partly healed cut stays active, and a healed cut is not blamed"""
    has(said("run @partial-heal"), "is still partly active")
    same([call(f"find @{name} --silent 30s --runs 1").returncode for name in ("partial-heal", "two-cuts")], [14, 14])
    run = result("run @two-cuts")
    same([run["faults"][i]["to"] for one in episodes(run, "writes_stopped") for i in one["faults"]], [["b3"]])
    same(run["producers"][0]["why"], "the cut between b1 and b3")


def test_unreachable():
    """A leader that is cut off and a machine without power both count"""
    (outage,) = episodes(result("run @leader-cut-off"), "no_leader")
    same((outage["from_us"], outage["until_us"] > 22_000_000), (10_000_000, True))
    assert result("run @host-switched-off")["verdict"] != "vacuous"


def test_starving_consumer():
    """Reads stop if acknowledged records are not committed, if the log is replaced, or if the consumer dies"""
    for options, phase in [
        ("--set acks=1 --fault 'cut b3 from b1 at 10s for 50s'", "isr_eviction"),
        ("--fault 'power_loss brokers at 10s for 5s'", "request_timeout"),
        ("--fault 'crash app at 10s'", "fault_end"),
    ]:
        (stop,) = episodes(result(f"run --partitions 1 --rate 10 {options}"), "reads_stopped")
        same((options, max(stop["phases"], key=lambda one: one["until_us"] - one["from_us"])["kind"]), (options, phase))


def test_bystanders():
    """A harmless delay is not blamed, and a broker that cannot register does not count as a leader"""
    has(said("run --fault 'delay p1 by 5ms at 5s' --fault 'crash b2 at 10s' --partitions 1"), "because of the crash")
    same(len(episodes(result("run --rate 5 --replicas 1 --fault 'crash b1 at 10s for 2s'"), "no_leader")), 1)


def test_open_paths():
    """A wait has a phase and a cause even if no fault lies between the client, the leader and the ISR"""
    for options, phase, cause in [
        ("missed-epoch", "isr_eviction", "cut"),
        ("controller-cut-from-zookeeper", "stale_broker", "cut"),
        ("reassign-controller-dies", "fetch_backoff", "reassign"),
        ("--rate 5 --fault 'cut p1 from b1 at 5s for 8s'", "retransmission", "cut"),
    ]:
        run = result(f"run {options}")
        stop = episodes(run, "writes_stopped")[0]
        longest = [one["kind"] for one in stop["phases"] if one["until_us"] - one["from_us"] > 900_000]
        same((options, longest[-1:], run["faults"][stop["faults"][0]]["kind"]), (options, [phase], cause))


def test_results():
    """The result names growing lag, a missing controller, a failed shutdown and lost metadata"""
    has(
        said("run @network-limit"), "keeps growing", "a saturated network and the crash of b3", "saturated network of b"
    )
    has(said("run @slow-new-controller"), "The cluster had no controller")
    text = said("run @two-stops")
    has(
        text, "b1 stopped after a controlled shutdown", "b2 stopped while still a leader", "t-1 had no reachable leader"
    )
    text = said("run @controllers-without-volumes")
    has(text, "restarted with empty disks", "no longer knows topic t, so 100 committed records", "also broken: ")
    same(text.count("VIOLATED"), 1)


@pytest.mark.long
def test_why():
    """why tells the history of a harmed record, or what was waited for"""
    has(said("why @duplicates"), "gives up waiting for an answer from b1", "producer.request.timeout.ms=1000")
    has(said("why @duplicates"), "appends the record", "second copy", "enable.idempotence")
    has(said("why @stale-broker-first"), "were lost", "gets the acknowledgement", "UNCLEAN")
    has(said("why @slow-disk"), "were slow", "the slow disk of b2", "replica.lag.time.max.ms")
    has(said("why @duplicates record_duplicated"), "appends the record", "timeout.ms=1000", "second copy")
    has(said("why @stale-broker-first record_lost"), "lacks 279 acknowledged records in all")
    has(said("why @slow-disk 'isr(t-0) at 100s'"), "b2 is in the ISR despite the slow disk of b2")


def test_why_violation():
    """why explains a broken invariant in at most 25 lines"""
    for options, sentence in [
        (
            "zombie-controller-refused --defect takes-older-controller-epoch",
            "needs the crash of b2 and the pause of b1",
        ),
        ("--rate 1 --until 400s --fault 'pause b3 at 5s for 20s' --defect never-rejoins-isr", "propose it for the ISR"),
    ]:
        text = call(f"why {options}").out
        has(" ".join(text.split()), "The invariant breaks: ", sentence)
        assert len(text.splitlines()) <= 25, text


def test_compare():
    """compare shows the effect of the right fix"""
    has(said("compare @duplicates --set-b enable.idempotence=true"), "Better in B: records duplicated")
    has(said("compare @slow-disk --set-b max.in.flight.requests.per.connection=1 -q"), "write latency, median")


@pytest.mark.long
def test_without_file():
    """The options, the command that repeats their run, and the file that `new` saves give the same run"""
    text = call(f"run {RACK_CRASH}").out
    has(" ".join(text.split()), "6 brokers", "12 partitions", "because of the crash of rack b")
    same(PLACE.run(*shlex.split(text.split("again: ")[1].splitlines()[0])[1:]).out, text)
    same(call(f"new saved {RACK_CRASH}").returncode, 0)
    has(text, result("run saved.json")["fingerprint"])
    for command in ("why", "why no_leader", "report", "compare", "export --format mermaid"):
        same((command, call(f"{command} {RACK_CRASH}").returncode), (command, 0))


def test_conflicts():
    """A wrong option, or one that contradicts the file, is a usage error that names the cause"""
    for line, message in [
        ("run @duplicates --partitions 4", "--partitions conflicts with the replicas that the file lists for t"),
        ("run @duplicates --brokers 2", "the file is valid, but not with --brokers 2"),
        ("run @two-stops --brokers 2", "would remove b2, which has a listed replica"),
        ("run --fault 'crash b1' --until 5s", "give the fault a time"),
        ("run --fault 'crsh b1 at 1s'", 'did you mean "crash"'),
        ("run --fault '{'", "is not one fault"),
        ("run --racks 4", "--racks"),
        ("run --until 20s --fault 'rolling_restart brokers at 1s'", "the run ends earlier"),
        ("compare @duplicates --vary linger.ms=1", "2 to 12 values"),
    ]:
        ended = call(line)
        same((line, ended.returncode), (line, 64))
        has(ended.err, message)


def test_shorthands():
    """A rolling restart and a cut with one side equal the faults that they stand for"""
    stops = " ".join(f"--fault 'stop b{i + 1} at {1 + 15 * i}s for 5s'" for i in range(3))
    for short, full in [
        ("--fault 'rolling_restart brokers at 1s every 15s'", stops),
        ("--fault 'cut b1 at 1s for 9s'", "--fault 'cut b1 from b2 b3 p1 controllers app at 1s for 9s'"),
    ]:
        same(*(result(f"run --rate 5 {faults}")["fingerprint"] for faults in (short, full)))


@pytest.mark.long
def test_variants():
    """Each column of --vary and --with has the harms of its own run"""
    crash = "--rate 5 --fault 'crash b1 at 5s for 20s'"
    for line, runs in [
        (f"{crash} --vary replicas=1,2,3", [f"{crash} --replicas {count}" for count in (1, 2, 3)]),
        ("@duplicates --vary acks=1,all", ["@duplicates --set acks=1", "@duplicates"]),
        ("@duplicates --with @host-switched-off", ["@duplicates", "@host-switched-off"]),
    ]:
        columns = result(f"compare {line}")["comparisons"][0]["modes"]
        same([column["harms"] for column in columns], [result(f"run {one}")["impact"]["harms"] for one in runs])
        has(call(f"compare {line}").out, "records lost")


def test_metrics():
    """A dead broker reports no metric, a zombie reports its belief, and only a leader's own ISR changes count"""

    def scraped(fault, metric, second):
        table = call(f"export --rate 5 --fault '{fault} at 5s for 50s' --format series-csv").out
        row = list(csv.DictReader(io.StringIO(table)))[second]
        return [row[f"b{i}.kafka_server_replicamanager_{metric}"] for i in (1, 2, 3)]

    same(scraped("crash b1", "underreplicatedpartitions", 6), ["", "0", "0"])
    same(scraped("crash b1", "underreplicatedpartitions", 30), ["", "2", "1"])
    same(scraped("crash b1", "isrshrinks_total", 30), ["", "0", "0"])
    same(scraped("cut b1 from b2", "isrshrinks_total", 54), ["1", "1", "0"])
    same(scraped("cut b1", "leadercount", 30), ["1", "2", "1"])


def test_lags_and_elections():
    """Only an unclean election counts, a follower reports its backlog, and a zombie's metadata grows old"""

    def peaks(options, metric):
        rows = list(csv.DictReader(io.StringIO(call(f"export {options} --format series-csv").out)))
        return [max(int(row[key] or 0) for row in rows) for key in rows[0] if key.endswith(metric)]

    same(peaks("unclean-by-hand", "uncleanleaderelections_total"), [1, 0, 0])
    same(peaks("unclean-by-hand --mode kraft", "uncleanleaderelections_total"), [1, 1, 1])
    stops = "--fault 'stop b1 at 1s' --fault 'stop b2 at 8s for 15s' --fault 'crash b3 at 15s'"
    same(peaks(f"--rate 5 --kafka-version 4.4 {stops}", "uncleanleaderelections_total"), [0, 0, 0])
    same([ms // 1000 for ms in peaks("--rate 5 --fault 'cut b1 at 30s' --until 60s", "record_lag_ms")], [30, 0, 0])
    same([lag > 1000 for lag in peaks("@network-limit --fault 'start b3 at 60s'", "maxlag")], [False, False, True])
