"""The findings of `audit`, their scenarios and their fixes."""

import functools
import json
import re
import shlex

import pytest

from assertions import has, same
from audited import QUICK, audit, found, harms, write_nodes, write_topics
from place import Place

PLACE = Place()
TWO = "min.insync.replicas=2"
TOPICS = {
    "good": (TWO, ["1,2,3"]),
    "lopsided": (TWO, ["1,2,3", "1,4,2"]),
    "-single": ("", ["2"]),
    "reckless": ("unclean.leader.election.enable=true", ["1,2,3"]),
    "strict": ("min.insync.replicas=3", ["1,2,3"]),
    "__consumer_offsets": ("", ["1,2,3"]),
}
NODES = ["--from", write_nodes(PLACE, "four", "abca"), "--kafka-version", "3.9", "--controller-racks", "a,b,c"]
CLUSTER = [*NODES, "--topics", write_topics(PLACE, "topics.txt", TOPICS), "--out", "my audit"]


@functools.cache
def audited():
    return audit(PLACE, *CLUSTER)


@functools.cache
def small_audit():
    topics = write_topics(PLACE, "small.txt", {name: TOPICS[name] for name in ("-single", "strict")})
    return audit(PLACE, *NODES, "--topics", topics, "--out", "small audit")


def with_topics(topics, *arguments):
    return audit(PLACE, *NODES, "--topics", write_topics(PLACE, "other.txt", topics), *arguments)


def test_one_failure():
    """One failure loses the records of a single replica, and stops the writes that need every replica"""
    same(harms(small_audit(), 1), {("loss", 1, "-single"), ("no_leader", 1, "-single"), ("no_writes", 1, "strict")})
    same(small_audit()["findings"][0]["harm"], "loss")
    has(found(small_audit(), "needs all 3 replicas")["fix"], TWO)
    has(found(small_audit(), "DATA LOSS after one failure")["fix"], "--entity-name=-single")


@pytest.mark.long
def test_findings():
    """Each weakness is a finding with its own cause, losses come first, and one failure does not harm a good topic"""
    same(
        harms(audited(), 1),
        {("loss", 1, "-single"), ("no_leader", 1, "-single"), ("no_writes", 1, "lopsided"), ("no_writes", 1, "strict")},
    )
    order = [(finding["harm"] != "loss", finding["failures"]) for finding in audited()["findings"]]
    same(order[0], (False, 1))
    same([outage for outage, _ in order], sorted(outage for outage, _ in order))
    same(found(audited(), "share a rack, and min.insync.replicas=2")["partitions"], 1)
    same(found(audited(), "unclean election")["topics"], ["reckless"])
    same("good" in found(audited(), "The last member of an ISR")["topics"], True)
    has(found(audited(), "two failures: reckless and __consumer_offsets")["cause"], "consumer groups")


def test_finding_in_scenario():
    """A scenario carries its finding, and a later audit saves it beside a scenario that the user has changed"""
    path = found(small_audit(), "DATA LOSS after one failure")["scenario"]
    has(json.loads(PLACE.read(path))["finding"]["title"], "DATA LOSS after one failure")
    arguments = ["leader-crash", "--pairs", "1", "--repair", "2m", "--out", "renewed"]
    path = audit(PLACE, *arguments)["findings"][0]["scenario"]
    text = PLACE.read(path)
    edited = text.replace('"fix": "', '"fix": "My own fix. ')
    PLACE.write(path, edited)
    other = audit(PLACE, *arguments)["findings"][0]["scenario"]
    same((PLACE.read(path), PLACE.read(other)), (edited, text))


def test_largest_loss():
    """A loss is told as a time of writes, which does not depend on the age of the topic in the search"""
    loss = found(small_audit(), "DATA LOSS after one failure")
    seconds = re.fullmatch(
        r"A power loss takes up to (\d+) s of writes; a lost disk the whole log.", loss["largest_loss"]
    )
    same(30 <= int(seconds[1]) <= 36, True)
    same((loss["likeliest"], loss["machines"]), ("b2 loses power", 1))


@pytest.mark.parametrize("result", [small_audit, pytest.param(audited, marks=pytest.mark.long)])
def test_scenarios(result):
    """The scenario of each finding shows its harm in one of its topics"""
    for finding in result()["findings"]:
        run = json.loads(PLACE.run("run", finding["scenario"], "--format", "json").out)
        (topic,) = json.loads(PLACE.read(finding["scenario"]))["cluster"]["topics"]
        shown = run["producers"][0]["lost"] > 0
        if finding["harm"] != "loss":
            shown = run["producers"][0]["longest_silence_us"] > 100_000_000
        same((finding["title"], shown, topic in finding["topics"]), (finding["title"], True, True))


@pytest.mark.long
def test_fixes():
    """After the printed commands are applied to the files, no finding by one failure is left"""
    topics = {name: [configs.split(",") if configs else [], list(parts)] for name, (configs, parts) in TOPICS.items()}
    for finding in audited()["findings"]:
        for command in finding["commands"]:
            words = [part for word in shlex.split(command) for part in re.split(r"(?<=--entity-name)=", word)]
            if "--reassignment-json-file" in words:
                for move in json.loads(PLACE.read(words[words.index("--reassignment-json-file") + 1]))["partitions"]:
                    topics[move["topic"]][1][move["partition"]] = ",".join(map(str, move["replicas"]))
            elif "--entity-name" in words:
                configs = topics[words[words.index("--entity-name") + 1]][0]
                configs[:] = {one.split("=")[0]: one for one in [*configs, *words[-1].split(",")]}.values()
    same(topics["strict"][0], ["min.insync.replicas=3"])  # No command lowers a minimum, so the operator decides.
    topics["strict"][0] = [TWO]
    # Every topic now has its own minimum, which only kafka-configs.sh can tell from an inherited one.
    entry = f"  {TWO} sensitive=false synonyms={{DYNAMIC_TOPIC_CONFIG:{TWO}}}\n"
    own = PLACE.write("own.txt", "".join(f"Dynamic configs for topic {name} are:\n{entry}" for name in topics))
    after = with_topics({name: (",".join(configs), parts) for name, (configs, parts) in topics.items()}, "--from", own)
    same(after["not_understood"], [])
    same(harms(after, 1), set())
    causes = {finding["cause"].split(".")[0] for finding in after["findings"] if finding["harm"] == "loss"}
    same(causes, {"The last member of an ISR loses records and leads again, so its followers delete their copies"})


@pytest.mark.long
def test_advice():
    """Both usual settings are advised although some loss survives each, and a fix names its cost"""
    has(
        found(audited(), "unclean election")["fix"],
        "--entity-name reckless --add-config unclean.leader.election.enable=false",
    )
    alone = found(audited(), "alone in its ISR")
    has(alone["fix"], f"reckless --add-config {TWO}", f"__consumer_offsets --add-config {TWO}")
    has(alone["cost"], "cut off from its followers refuses writes")
    has(found(audited(), "needs all 3 replicas")["fix"], TWO)
    has(
        found(audited(), "DATA LOSS after one failure")["fix"], "--entity-name=-single", "'my audit/fix-1.json'\n# Wait"
    )


@pytest.mark.long
def test_no_useless_fix():
    """No command is printed where none helps, and no timeout that is not shorter"""
    nodes = write_nodes(PLACE, "one-rack", "aaa", "broker.session.timeout.ms=4000\n")
    topics = write_topics(PLACE, "other.txt", {"t": (TWO, ["1,2,3"])})
    result = audit(PLACE, "--from", nodes, topics, "--kafka-version", "3.9", "--controller-racks", "x,y,z")
    loss = found(result, "DATA LOSS after one failure")
    same((loss["fix"], loss["commands"]), ("Brokers in three racks. Move the brokers, and then audit again.", []))
    same([row for row in result["settings"] if "session" in row["setting"]], [])


@pytest.mark.long
def test_present_state():
    """A topic that refuses every write comes first and fails --tolerate, and a shrunken ISR is a loss"""
    refusing = with_topics({"lax": ("", ["1,2,3/1"]), "stuck": (TWO, ["1,2,3/1"])}, "--tolerate", "1")
    first = refusing["findings"][0]
    same((first["harm"], first["failures"], first["topics"], refusing["exit"]), ("no_writes", 0, ["stuck"], 10))
    same(found(refusing, "DATA LOSS after one failure")["topics"], ["lax"])
    has(refusing["answer"], "Without any failure, writes with acks=all are refused in stuck")
    impossible = write_topics(PLACE, "other.txt", {"t": (TWO, ["1"])})
    old = audit(PLACE, "--from", "four", impossible, "--kafka-version", "3.5", "--pairs", "1", "--tolerate", "1")
    same((old["findings"][0]["failures"], old["exit"], "None of" in old["answer"]), (0, 10, False))


@pytest.mark.long
def test_no_quorum():
    """A cluster whose quorum is down already is not called safe"""
    cluster = {"mode": "kraft", "version": "4.4", "down": ["c1", "c2"], "topics": {"t": {"partitions": [[1, 2, 3]]}}}
    result = audit(PLACE, PLACE.write("dead.json", json.dumps({"cluster": cluster})), "--pairs", "1", "--tolerate", "1")
    same((result["exit"], result["findings"][0]["failures"]), (10, 0))


@pytest.mark.long
def test_producer():
    """A producer's file sets the producer that is judged"""
    PLACE.write("producer.properties", "bootstrap.servers=k:9092\nrequest.required.acks=1\n")
    good = write_topics(PLACE, "other.txt", {"good": TOPICS["good"]})
    result = audit(PLACE, *NODES[2:], "--from", "four", good, "producer.properties", "--tolerate", "1")
    same((result["exit"], found(result, "does not use acks=all")["fix"]), (10, "acks=all in the producer."))


@pytest.mark.long
def test_slow_producer():
    """A producer that waits long before it sends does not make a single replica look safe, and --set acks=1 counts"""
    PLACE.write("slow.properties", "bootstrap.servers=k:9092\nacks=all\nlinger.ms=60000\n")
    single = write_topics(PLACE, "other.txt", {"t": ("", ["1"])})
    strict = ["--pairs", "1", "--tolerate", "1"]
    slow = audit(PLACE, *NODES[2:], "--from", "four", single, "slow.properties", *strict)
    same((slow["exit"], slow["findings"][0]["harm"], slow["findings"][0]["failures"]), (10, "loss", 1))
    same(with_topics({"good": TOPICS["good"]}, "--set", "acks=1", *strict)["exit"], 10)


@pytest.mark.long
def test_stalled_start():
    """A topic that acknowledges nothing before the failures begin cannot lose a record, and is not called safe"""
    # The shorter stall ends by itself, so only its length can show that it is an outage.
    for wait_ms in (4800, 5500):
        slow = ["--set", "replica.fetch.min.bytes=1000000", "--set", f"replica.fetch.wait.max.ms={wait_ms}"]
        result = with_topics({"good": TOPICS["good"]}, *slow, "--pairs", "1", "--tolerate", "1")
        same((result["exit"], harms(result, 0)), (10, {("no_writes", 0, "good")}))


@pytest.mark.long
def test_trade_off():
    """A fix that lowers min.insync.replicas says that it costs durability"""
    topics = write_topics(PLACE, "other.txt", {"t": (TWO, ["1,2"])})
    result = audit(PLACE, "--from", write_nodes(PLACE, "two", ["", ""]), topics, "--kafka-version", "3.9")
    stop = found(result, "WRITES STOP")
    has(stop["fix"], "min.insync.replicas=1")
    has(stop["cost"], "ess durability")


@pytest.mark.long
def test_mixed_topics():
    """A cause names no numbers that are true of only some of its topics"""
    result = with_topics({"a": (TWO, ["1,2"]), "b": TOPICS["strict"], "c": ("", ["1,2,3"])}, "--pairs", "1")
    same(found(result, "WRITES STOP")["cause"], "min.insync.replicas needs every replica.")


def test_ephemeral_storage():
    """With ephemeral storage, a plain crash loses the whole log of a single replica"""
    cluster = {"version": "3.9", "ephemeral": ["b1"], "topics": {"t": {"partitions": [[1]]}}}
    result = audit(PLACE, PLACE.write("pods.json", json.dumps({"cluster": cluster})), "--pairs", "1")
    loss = found(result, "The storage is ephemeral")
    same((loss["failures"], loss["likeliest"]), (1, "b1 crashes"))
    has(loss["largest_loss"], "the whole log")


@pytest.mark.long
def test_accept():
    """--accept takes the findings of matching topics out of the verdict, and warns of a glob without a topic"""
    topics = write_topics(PLACE, "other.txt", {"tmp.a": ("", ["1"]), "keep": ("", ["2"])})
    given = [*NODES, "--topics", topics, "--pairs", "1", "--tolerate", "1", "--accept", "tmp.*"]
    some = audit(PLACE, *given)
    same((some["exit"], found(some, "DATA LOSS")["topics"], some["accepted"][0]["topics"]), (10, ["keep"], ["tmp.a"]))
    ended = PLACE.run("audit", *given, "--accept", "k*", "--accept", "typo")
    same(ended.returncode, 0)
    has(ended.out, "Accepted: ")
    has(ended.err, 'no topic matches "typo"')


@pytest.mark.long
def test_one_screen():
    """The text fits 40 lines and names every finding with its topics, and the whole text is saved"""
    text = PLACE.run("audit", *CLUSTER, *QUICK).out
    same(len(text.splitlines()) <= 40, True)
    has(text, "Kafka 3.9\nKRaft, 4 brokers in 3 racks, 6 topics, 7 partitions\n", "WRITES STOP while one rack is down")
    has(text, "  why   ", "  fix   ", "  cost  ", " run 'my audit/lost-")
    whole = PLACE.read("my audit/findings.txt")
    has(whole, "Everyday cost: a broker crash")
    for title in re.findall(r"^(?:  also  )?([A-Z]+ [A-Z]+ [a-z ]+: [^.\n]*)", whole, re.M):
        has(" ".join(text.split()), title)
    same(("TWO FAILURES" in text, "TWO FAILURES" in whole, len(whole.splitlines()) > 40), (False, True, True))


@pytest.mark.long
def test_markdown():
    """Markdown has every finding, and shows names as text"""
    has(audited()["markdown"], "### DATA LOSS after one failure", "and `__consumer_offsets` (2 partitions)", "```sh")
    mistakes = [finding for finding in audited()["findings"] if not finding["inherent"]]
    has(audited()["markdown"], "As in any such cluster")
    has(audited()["markdown"], "**Also:** ADVICE")
    named = len(re.findall(r"^(?:### |- \*\*Also:\*\* )(?!ADVICE)", audited()["markdown"], re.M))
    same(named, len(mistakes) - 1)  # one outage is a part of its loss
    topics = write_topics(PLACE, "other.txt", {"t": ("", ["1"])})
    has(PLACE.run("audit", *NODES, "--topics", topics, "--pairs", "1", "--format", "markdown").out, "## Kafka audit\n")


def test_short_repair():
    """An outage that outlasts a short repair is shown with its time, and is no finding"""
    file = PLACE.write("z.json", json.dumps({"cluster": {"version": "3.9", "topics": {"t": [[1, 2, 3]]}}}))
    text = PLACE.run("audit", file, "--repair", "5s", "--pairs", "1", "-v").out
    same(float(re.search(r"no leader +([\d.]+) s, past the repair", text)[1]) > 10, True)
    has(text, "Assumed: Machines return after 5 s")
    same("NO LEADER" in text or "WRITES STOP" in text, False)


def audit_of_producer(name, settings):
    folder = write_nodes(PLACE, name, "abc")
    write_topics(PLACE, f"{folder}/topics.txt", {"t": (TWO, ["1,2,3"])})
    PLACE.write(f"{folder}/producer.properties", "bootstrap.servers=b1:9092\nacks=all\n" + settings)
    return audit(PLACE, "--from", folder, "--kafka-version", "3.9", "--controller-racks", "a,b,c", "--pairs", "1")


@pytest.mark.parametrize(
    ("key", "settings", "default"),
    [
        ("delivery.timeout.ms", "delivery.timeout.ms=5000\nrequest.timeout.ms=2000\n", 120000),
        ("retries", "retries=0\n", 2147483647),
    ],
)
def test_producer_that_gives_up_during_a_failover_fails(key, settings, default):
    result = audit_of_producer(key, settings)
    finding = found(result, "RECORDS FAIL after one failure")
    assert (result["exit"], finding["harm"], finding["avoidable"]) == (10, "records_failed", True)
    assert [(source["key"], source["line"]) for source in finding["sources"]] == [(key, 3)]
    assert finding["fix"] == f"Kafka's default for {key}."
    assert PLACE.run("test", finding["scenario"]).returncode == 11
    assert PLACE.run("test", finding["scenario"], "--set", f"{key}={default}").returncode == 0


def test_old_producer_needs_retries():
    folder = write_nodes(PLACE, "old", "abc", controllers=())
    write_topics(PLACE, f"{folder}/topics.txt", {"t": (TWO, ["1,2,3"])})
    PLACE.write(f"{folder}/producer.properties", "bootstrap.servers=b1:9092\nacks=all\n")
    result = audit(PLACE, "--from", folder, "--kafka-version", "2.0", "--pairs", "1")
    assert (result["exit"], found(result, "RECORDS FAIL")["fix"]) == (10, "retries=2147483647 in the producer.")


def test_producer_that_outlasts_a_failover_passes():
    assert audit_of_producer("patient", "delivery.timeout.ms=30000\nrequest.timeout.ms=2000\n")["exit"] == 0
