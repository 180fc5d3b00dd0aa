"""What `run` and `test` say of a run, from outside."""

import json
import os
import re

from place import Place, ROOT
from assertions import has, same

PLACE = Place()
run = PLACE.run

# The leader is cut off and dies: what it alone has is gone, and acks=1 had it acknowledged.
LOSING = {
    "cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}},
    "clients": [{"producer": "p1", "acks": 1, "rate": "100/s", "start": "1s", "count": 1500}],
    "faults": [{"at": "10s", "cut": ["b1", ["b2", "b3"]], "for": "30s"}, {"at": "12s", "crash": "b1", "for": "30s"}],
    "until": "60s",
}


for name in ("losing.json", "a/losing.json"):
    PLACE.write(name, json.dumps(LOSING))


def why_of(text):
    """What the command says that a report prints."""
    command = [line.strip() for line in text.splitlines() if line.strip().startswith("why: ")][0].split()[1:]
    same(command[0], "./fencepost")  # one in a build folder is run by the wrapper
    return run(*command[1:])


def test_new_registration():
    """A leader that leaves the ISR by registering again is not said to have a new disk"""
    text = run("run", os.path.join(ROOT, "tests/random/gaps/unclean-after-refused-admission.json")).out
    has(text, "b1 has restarted")
    same("new disk" in text, False)


def test_single_voter():
    """The only voter names the epoch in which it led before its restart"""
    has(run("run", os.path.join(ROOT, "tests/random/settled/reset-after-unclean-election.json")).out, "(again, was epoch 1)")


def test_new_disk():
    """A follower that leaves the ISR for its new disk is not said to lag"""
    text = run("run", os.path.join(ROOT, "tests/random/gaps/two-new-disks.json")).out
    has(text, "b2 has a new disk")
    same("has not caught up" in text, False)


def test_removed_leader():
    """A leader that commits its own removal from the voters resigns for that reason"""
    text = run("run", os.path.join(ROOT, "tests/random/gaps/commits-and-resigns.json")).out
    has(text, "resigns: it is no longer a voter")
    same("never committed" in text, False)


def test_loss():
    """A run that expects nothing and loses records says LOST, and names a command that tells why"""
    result = run("run", "losing.json")
    same(result.returncode, 11)
    has(result.out, "\nLOST  200 acknowledged records, because of these settings · ")
    why = why_of(result.out)
    same(why.returncode, 0)
    has(why.out, "200 acknowledged records of p1 were lost")


def test_loss_of_seeds():
    """Of many seeds it is said how many lost records, and the worst is the one to ask about"""
    result = run("run", "losing.json", "--seeds", "1:3")
    same(result.returncode, 11)
    has(result.out, "3 seeds: 0 passed, 3 not met; 3 lost acknowledged records by design, at most ")
    has(result.out, "worst seed\n  records_lost ")
    same(why_of(result.out).returncode, 0)


def test_loss_in_test():
    """`test` shows the loss in every format, and fails"""
    once = ("test", "losing.json", "--seed", "1")
    result = run(*once)
    same(result.returncode, 11)
    has(result.out, "LOST  losing.json  ", "to allow that, expect 'records_lost <= 200'")
    same(result.out.splitlines()[-1], "0 passed, 1 failed")
    same(why_of(result.out).returncode, 0)
    has(run(*once, "--format", "github").out, "::error file=losing.json,", "title=losing%3A records lost")
    has(run(*once, "--format", "junit").out, '<property name="lost by design" value="200"/>')
    lost = json.loads(run(*once, "--format", "json").out)["scenarios"][0]["lost"]
    same(lost, {"records": 200, "seed": 1, "kind": "exact", "causes": ["acks"]})


def test_loss_on_page():
    """The page of a run has the word that `run` has for it"""
    same(run("report", "losing.json", "-o", "losing.html").returncode, 0)
    page = PLACE.read("losing.html")
    has(page, "<p>LOST: 200 acknowledged records, because of these settings · no limit was set</p>")
    data = json.loads(re.search(r'<script type="application/json" id="run">(.*?)</script>', page, re.S).group(1))
    same((data["verdict"], data["found"][-1]), ("LOST", "no limit was set"))


def test_idle_defect():
    """A planted defect without which the run is the same is said to have no effect"""
    idle = "\nplanted acknowledges-at-append: it had no effect, and the run is the same without it\n"
    has(run("run", "losing.json", "--defect", "acknowledges-at-append").out, idle)
    same(idle in run("run", "losing.json", "--defect", "acknowledges-at-append", "--set", "acks=all").out, False)
    # This defect changes only a disk. The events stay the same, but an invariant breaks.
    told = run("run", "election-of-quorum-leader", "--defect", "vote-not-written").out
    has(told, "vote-on-disk")
    same("it had no effect" in told, False)


def test_json():
    """JSON has the figures of every client, and names files as they were given"""
    result = run("run", "losing.json", "a/losing.json", "--format", "json")
    runs = json.loads(result.out)["runs"]
    same([one["file"] for one in runs], ["losing.json", "a/losing.json"])
    producer = runs[0]["producers"][0]
    same((producer["name"], producer["acknowledged"], producer["lost"], producer["in_log"]), ("p1", 1500, 200, 1300))
    same(producer["sent"], producer["acknowledged"] + producer["failed"] + producer["open"])
    same(runs[0]["consumers"], [])
    same({name for episode in runs[0]["impact"]["episodes"] for name in episode["partitions"]}, {"t-0"})
    same(runs[0]["end"]["controller"] in ("b1", "b2", "b3"), True)
    twice = json.loads(run("twice", "a/losing.json", "--format", "json").out)["runs"][0]
    same(twice["file"], "a/losing.json")
    library = os.path.join(ROOT, "scenarios", "library", "tokyo-reads-locally.json")
    readers = json.loads(run("run", library, "--format", "json").out)["consumers"]
    for reader in readers:
        same(sorted(reader), ["bytes_across_racks", "group", "longest_silence_us", "median_kind", "median_us", "members",
                              "most_behind", "name", "p99_kind", "p99_us", "read", "read_again", "read_then_lost",
                              "records", "silent_from_us", "skipped", "why"])
        if not 0 < reader["median_us"] <= reader["p99_us"] or reader["read"] > reader["records"]:
            raise AssertionError(reader)


def test_width():
    """A run is at most 100 columns wide, but for commands"""
    for name in ("acks-compared", "last-replica-standing", "tokyo-follower-dies", "many-partitions", "quorum-leader-paused"):
        for line in run("run", os.path.join("scenarios", "library", name + ".json"), cwd=ROOT).out.splitlines():
            if len(line) > 100 and not line.lstrip().startswith(("why: ", "again: ")):
                raise AssertionError(line)
