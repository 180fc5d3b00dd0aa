"""Transactions, an operator's requests and log directories, with a fake player."""

import json
import re

from assertions import has, same
from on_kafka_test import NAME, PLACE, breach, changed, history_without, played, ran, saved

TOPICS = {"t": {"partitions": 2, "replicas": 3}, "u": {"partitions": 1, "replicas": 3}}
COPIER = {"copier": "x1", "from": "t", "to": "u"}
WRITER = {"producer": "p1", "topic": "t", "config": {"transactional.id": "pay"}}
B1 = [{"node": "b1"}]
# The words of --fault, and the members of the step.
STEPS = {
    "delete_records t-1 before 40": {"partition": "t-1", "offset": 40},
    "delete_records t-0": {"partition": "t-0", "offset": -1},
    "delete_topic u": {"topic": "u"},
    "add_partitions t to 5": {"topic": "t", "count": 5},
    "cancel_reassignment t-0": {"partition": "t-0"},
    "alter_broker_config b1 log.roll.ms=5000": {"who": B1, "config": {"log.roll.ms": "5000"}},
    "alter_broker_config cluster log.roll.ms=null": {"config": {"log.roll.ms": None}},
    "alter_config t cleanup.policy=compact,delete min.insync.replicas=2 retention.ms=null": {
        "topic": "t",
        "config": {"cleanup.policy": "compact,delete", "min.insync.replicas": "2", "retention.ms": None},
    },
    "fail_directory b1 for 2s": {"who": B1, "directory": 3, "for_ms": 2000},
    "fail_directory leader(t-0) directory 1": {"who": [{"role": "leader", "partition": "t-0"}], "directory": 1},
    "fill_disk b1 for 2s": {"who": B1, "directory": 0, "for_ms": 2000},
    "fill_disk b1 directory 2": {"who": B1, "directory": 2},
    "move_replica t-0 on b1": {"who": B1, "partition": "t-0", "directory": 0},
    "move_replica t-0 on b1 directory 2": {"who": B1, "partition": "t-0", "directory": 2},
}


def scenario(clients=(), faults=(), directories=3, **cluster):
    members = {"cluster": {"version": "4.4", "topics": TOPICS, **cluster}, "clients": clients, "faults": faults}
    return PLACE.write("words.json", json.dumps({**members, "on_kafka": {"log_directories": directories}}))


def script_of(*arguments):
    result = played(*arguments, failure="enough")
    assert PLACE.read("calls"), (result.out, result.err)
    return json.loads(PLACE.read("script.json"))


def refused(file, words, *arguments):
    result = played(file, *arguments)
    same((words, result.returncode, PLACE.read("calls")), (words, 65, ""))
    has(" ".join((result.out + result.err).split()), words)


def test_steps():
    """Each new fault reaches the script, and the model refuses it"""
    options = [f"--fault={words} at 5s" for words in STEPS]
    for (words, members), step in zip(STEPS.items(), script_of(scenario(), *options)["steps"], strict=False):
        same(step, {"do": words.split()[0], "text": step["text"], "at_ms": 5000, **members})
    for option in options:
        result = PLACE.run("run", changed(cluster={"topics": TOPICS}, clients=[], faults=[], expect=[]), option)
        same(result.returncode, 64)
        has(result.err, "log_directories" if "director" in option or "move" in option else "--on-kafka")


def test_examples():
    """For the faults of --on-kafka, `describe faults` has the same example in words and in JSON"""
    rows = json.loads(PLACE.run("describe", "faults", "--format", "json").out)["faults"]
    texts = [row["why"] for row in rows if row["what"].startswith("Only with --on-kafka")]
    pairs = [pair for text in texts for pair in re.findall(r"--fault '(.*)'. Example: (.*)", text)]
    same(len(pairs), len(texts) - 3)  # alter_broker_config and the two faults of a thread have only JSON
    typed = script_of(scenario(faults=[f"{words} at 10s" for words, _ in pairs]))
    same(script_of(scenario(faults=[json.loads(example) for _, example in pairs]))["steps"], typed["steps"])


def test_round_trip():
    """The scenario that a script carries gives the same script again"""
    producer = {**WRITER, "keys": 3, "tombstone_every": 5, "transactions": {"abort_every": 4}}
    faults = [*(f"{words} at 5s" for words in STEPS), "create_topic u at 9s", "crash x1 at 3s for 1s"]
    first = script_of(scenario([COPIER, producer], faults, config={"transaction.version": 1}))
    again = PLACE.write("words.json", json.dumps({**first["scenario"], "on_kafka": first["on_kafka"]}))
    del first["aftermath_ms"], first["producers"][0]["open_count"]  # the carried scenario has the earliest end
    same(script_of(again), first)


def test_recreated_topic():
    """A topic exists at the boot unless its first fault creates it"""
    for verbs, at_boot in [("delete create delete create", True), ("create delete create", False)]:
        faults = [f"{verb}_topic u at {second + 1}s" for second, verb in enumerate(verbs.split())]
        script = script_of(scenario(faults=faults[::-1]))
        same([topic["at_boot"] for topic in script["topics"]], [True, at_boot])
        same([f"{step['do']} {step['topic']} at {step['at_ms'] // 1000}s" for step in script["steps"]], faults[::-1])


def test_producer():
    """A transactional producer has its members, and the defaults of transactions in every release"""
    producer = {**WRITER, "keys": 12, "tombstone_every": 5, "transactions": {"records": 2, "open_for": "1.5s"}}
    (row,) = script_of(scenario([producer], version="2.8"))["producers"]
    same((row["keys"], row["tombstone_every"], row["transactions"]), (12, 5, {"records": 2, "open_ms": 1500}))
    same([row["config"][key] for key in ("transactional.id", "acks", "enable.idempotence")], ["pay", "all", "true"])


def test_copier():
    """A copier has its ids, the settings of --set, the latencies of its rack, and the topic of the groups"""
    copier = {**COPIER, "start": "2s", "abort_every": 4, "rack": "a", "config": {"group.id": "g", "linger.ms": 0}}
    racks = {"racks": {"a": [1, 2], "b": [3]}, "latency": [{"between": ["a", "b"], "takes": "5ms"}]}
    file = scenario([copier], ["cut rack(a) from b3 at 5s"], **racks)
    script = script_of(file, "--set", "transaction.timeout.ms=9000", "--set", "acks=1")
    config = {"group.id": "g", "transactional.id": "x1", "linger.ms": "0", "transaction.timeout.ms": "9000"}
    row = {"name": "x1", "topic": "t", "destination": "u", "start_ms": 2000, "abort_every": 4, "config": config}
    same(script["copiers"], [row])
    ways = {(each["source"], each["destination"], each["by_us"]) for each in script["latencies"]}
    same({way for way in ways if "x1" in way}, {("x1", "b3", 5000), ("b3", "x1", 5000)})
    same([each["node"] for each in script["steps"][0]["from"]], ["b1", "b2", "x1"])
    same(script["topics"][-1]["name"], "__consumer_offsets")


def test_targets():
    """Faults can name the new clients and their coordinators"""
    targets = {
        "stop x1": {"node": "x1"},
        "stop p1": {"node": "p1"},
        "stop app": {"node": "app"},
        "crash coordinator": {"role": "coordinator", "key": "x1"},
        "crash coordinator(x1)": {"role": "coordinator", "key": "x1"},
        "crash transaction_coordinator(pay)": {"role": "transaction_coordinator", "key": "pay"},
        "crash transaction_coordinator": {"role": "transaction_coordinator"},
    }
    file = scenario([COPIER, WRITER, {"consumer": "app", "topic": "u"}], [f"{words} at 5s" for words in targets])
    same([step["who"] for step in script_of(file)["steps"]], [[each] for each in targets.values()])
    (step,) = script_of(scenario([WRITER], ["crash transaction_coordinator at 5s"]))["steps"]
    same(step["who"], [{"role": "transaction_coordinator", "key": "pay"}])


def test_settings():
    """The feature level, the settings of the cleaner and mixed group protocols reach Kafka"""
    config = {"log.dir.failure.timeout.ms": "900", "log.initial.task.delay.ms": "0", "log.cleaner.backoff.ms": "500"}
    members = [
        {"consumer": name, "topic": "t", "subscribe": True, "config": {"group.id": "g", "group.protocol": name}}
        for name in ("classic", "consumer")
    ]
    script = script_of(scenario(members, config={**config, "transaction.version": 1}))
    same((script["features"]["transaction.version"], script["servers"][-1]["config"]), (1, config))
    same([each["config"]["group.protocol"] for each in script["consumers"]], ["classic", "consumer"])
    assert "transaction.version" not in script_of(scenario())["features"]
    same(script_of(scenario(), "--set", "transaction.version=2")["features"]["transaction.version"], 2)


def test_wrong_clients():
    """A client that cannot work is refused with the reason"""
    for client, words in [
        ({**COPIER, "to": "t"}, "would read its own records"),
        ({**COPIER, "to": "v"}, '"v" is not a topic'),
        ({**COPIER, "to": "__consumer_offsets"}, "cannot use Kafka's own topic"),
        ({"copier": "x1", "from": "t"}, "which topic does the copier write to?"),
        ({**COPIER, "copier": "b1"}, "is already a node"),
        ({**COPIER, "abort_every": 1}, '"abort_every" is'),
        ({**COPIER, "rate": 5}, "is not a member of a copier"),
        ({**COPIER, "config": {"acks": 1}}, "a copier always has acks=all"),
        ({**COPIER, "config": {"group.id": ""}}, "a copier needs a group.id"),
        ({**COPIER, "config": {"sesion.timeout.ms": 1}}, 'did you mean "session.timeout.ms"'),
        ({**WRITER, "config": {}, "transactions": {}}, "needs a transactional.id"),
        ({**WRITER, "transactions": 3}, '"transactions" is an object'),
        ({**WRITER, "tombstone_every": 3}, 'has no "keys"'),
        ({**WRITER, "acks": 1}, "the transactions of p1 need acks=all"),
        ({**WRITER, "library": "librdkafka"}, "need the Java client"),
        ({**WRITER, "config": {"transactional.id": "a", "enable.idempotence": False}}, "need enable.idempotence"),
    ]:
        refused(scenario([client]), words)
    refused(scenario([COPIER, COPIER]), "is already a node")


def test_wrong_faults():
    """A fault that cannot work is refused with the reason"""
    for fault, words in [
        ("fail_directory b1 directory 4", "there is no directory 4, because a broker has 3"),
        ("fail_directory c1", "needs a broker, and c1 is not one"),
        ("fill_disk x1", "needs a broker, and x1 is not one"),
        ("move_replica t-0", "move_replica t-0 at 5s on b1"),
        ("add_partitions t to 2", "t already has 2"),
        ("delete_topic __consumer_offsets", "cannot change Kafka's own topic"),
        ("alter_broker_config b1 listeners=a", "cannot alter listeners"),
        ("alter_broker_config b1 retention.ms=null", "is not a broker key"),
        ("alter_config t remote.storage.enable=true", "cannot alter remote.storage.enable"),
        ("wipe x1", "cannot hit the copier x1"),
        ("crash transaction_coordinator(x2)", "does not name a client's transactional.id"),
    ]:
        refused(scenario([COPIER], [f"{fault} at 5s"]), words)
    grown = [{"at": "1s", "add_partitions": "t", "to": 3}, {"at": "5s", "crash": "leader(t-2)"}]
    refused(scenario(faults=grown), 'cannot name those of "add_partitions"')
    for fault in ("fail_directory b1 at 5s", "move_replica t-0 on b1 at 5s"):
        refused(scenario(faults=[fault], directories=1), "needs several log directories")


ENTRY = {"enters": "Partition.makeLeader", "node": "b1"}


def test_places():
    """A place reaches the script with any fault, and the model refuses it"""
    line = {"logs": 'a ... "b"', "node": "c1", "thread": "raft", "nth": 2}
    played_line = {"kind": "logs", "text": 'a ... "b"', "node": "c1", "thread": "raft", "nth": 2}
    played_entry = {"kind": "enters", "text": "Partition.makeLeader", "node": "b1"}
    faults = [
        {"when": ENTRY, "since": "2s", "times": 3, "crash": "b2", "for": "1s"},
        {"when": ENTRY, "hold_thread": True, "until": line},
        {"when": line, "fail_io": True},
    ]
    script = script_of(scenario(faults=faults))
    crash, hold, error = script["steps"]
    same((crash["place"], crash["waits_from_ms"], crash["times"], "at_ms" in crash), (played_entry, 2000, 3, False))
    same((hold["place"], hold["until"], hold["who"]), (played_entry, played_line, B1))
    same((error["do"], error["place"], error["who"]), ("fail_io", played_line, [{"node": "c1"}]))
    same(script["scenario"]["faults"][1:], faults[1:])
    result = PLACE.run("run", PLACE.write("place.json", json.dumps({"cluster": {}, "faults": faults[:1]})))
    same(result.returncode, 65)
    has(result.err, "a place exists only in Kafka's own code", "--on-kafka")


def test_wrong_places():
    """A place that names no server or no method is refused, and so is a thread's fault without a place"""
    for place, words in [
        ({"enters": "makeLeader", "node": "b1"}, "does not name a class and its method"),
        ({"enters": "A.b -version", "node": "b1"}, "does not name a class and its method"),
        ({"enters": "A.b(int, int)", "node": "b1"}, "does not name a class and its method"),
        ({"logs": " ... ", "node": "b1"}, "needs words of one line"),
        ({"logs": "a" * 501, "node": "b1"}, "at most 500 characters"),
        ({"metadata_record": "partition_change", "node": "b1"}, "is not the type of a metadata record"),
        ({"enters": "A.b"}, '"node"'),
        (ENTRY | {"node": "controller"}, "a place is on a broker or a controller"),
        (ENTRY | {"logs": "a"}, 'a place has either "enters" or "logs"'),
        (ENTRY | {"nth": 0}, '"nth"'),
        (ENTRY | {"call": 2}, '"call"'),
    ]:
        refused(scenario(faults=[{"when": place, "crash": "b1"}]), words)
    for fault, words in [
        ({"at": "1s", "fail_io": True}, "exists only at a place"),
        ("hold_thread b1 at 1s for 2s", "exists only at a place"),
        ({"when": ENTRY, "hold_thread": True}, "when does the thread go on?"),
        ({"when": ENTRY, "hold_thread": "b1", "for": "1s"}, 'takes its server from "when"'),
        ({"when": ENTRY, "hold_thread": True, "until": "5s"}, '"until" needs a place'),
        ({"when": ENTRY, "fail_io": True, "after": "1s"}, "strikes at its place, and not later"),
        ({"when": ENTRY, "crash": "b1", "until": ENTRY}, 'write how long the fault lasts in "for"'),
    ]:
        refused(scenario(faults=[fault]), words)
    record = {"when": {"metadata_record": "TopicRecord", "node": "b1"}, "crash": "b1"}
    refused(scenario(faults=[record], version="3.9", mode="zookeeper"), "ZooKeeper mode has no metadata records")


def test_releases():
    """What a release lacks is refused, with the first release that has it"""
    refused(scenario(version="3.6", mode="kraft"), "several directories in KRaft mode with Kafka 3.6; that needs 3.7")
    refused(scenario(), "with metadata.version 3.7-IV1", "--set", "metadata.version=3.7-IV1")
    refused(scenario(version="3.9", mode="kraft", config={"transaction.version": 1}), "it came with 4.0")
    refused(scenario(config={"transaction.version": 3}), "write 0, 1 or 2")
    refused(scenario(version="3.0.0", mode="kraft"), "a play has KRaft mode from 3.3 on")
    same(script_of(scenario(version="2.8"))["on_kafka"], {"log_directories": 3})


def test_fractional_rate():
    """A rate may have four decimals, in a file and in --rate"""
    for rate, options in [(0.0625, []), (1, ["--rate", "0.0625"])]:
        same(script_of(scenario([{**WRITER, "rate": rate}]), *options)["producers"][0]["interval_us"], 16_000_000)


def test_rehearsal():
    """A rehearsal that is compared with the model refuses a copier, and leaves out transactional.id"""
    result = PLACE.run("rehearse", "--virtual", changed(cluster={"topics": TOPICS}, clients=[COPIER], expect=[]))
    has(result.err, "--on-kafka")
    file = changed(cluster={"topics": TOPICS}, clients=[WRITER], faults=[], expect=[])
    has(PLACE.run("rehearse", "--virtual", file).err, "the cluster does not get transactional.id")
    assert "transactional.id" not in json.loads(PLACE.read("script.json"))["producers"][0]["config"]


def test_verdict():
    """A recording with the new rows passes, and the timeline has the faults that the recording cannot express"""
    recording = {**saved("recording"), "copiers": {"x1": {"copied": 38}}}
    topics = {**recording["scenario"]["cluster"]["topics"], "u": {"partitions": 1, "replicas": 3}}
    recording["scenario"]["cluster"]["topics"] = topics
    recording["scenario"]["clients"] = [*({**each, "topic": "t"} for each in recording["scenario"]["clients"]), COPIER]
    recording["faults"][:0] = [
        {"t": 1.0, "what": "delete_records", "topic": "t", "partition": 0, "before": -1},
        {"t": 1.5, "what": "alter_config", "topic": "t", "config": {"retention.ms": None}},
        {"t": 2.0, "what": "crash", "who": ["x1"]},
    ]
    faults = ["delete_records t-0 at 1s", "alter_config t retention.ms=null at 1.5s", "crash x1 at 2s"]
    parts = {key: recording["scenario"][key] for key in ("cluster", "clients")}
    play = {"recording": recording, "findings": {"strikes": [{"at_ms": each} for each in (1000, 1500, 2000)]}}
    result = ran(changed(**parts, faults=faults, expect=[]), **play)
    same(result.returncode, 0)
    has(result.text, "x1 copies 38 records.")
    has(
        result.text, "ACT delete the records of t-0", "ACT alter the config of t: delete retention.ms", "FAULT crash x1"
    )
    for expectation in ("no_leader <= 1m", {"at": "9s", "leader(t-0)": "b2"}):
        file = changed(**parts, faults=["delete_topic t at 1s"], expect=[expectation])
        same(played(file, **play).returncode, 12)


def test_added_partitions():
    """A recording may have an added partition, and an expectation still concerns the partition that it names"""
    recording = saved("recording")
    scenario_of_play = recording["scenario"]
    topics = scenario_of_play["cluster"]["topics"]
    scenario_of_play["cluster"]["topics"] = {"u": {"partitions": 1, "replicas": 3}, **topics}
    scenario_of_play["clients"] = [{**each, "topic": "t"} for each in scenario_of_play["clients"]]
    scenario_of_play["faults"] = [{"at": "1s", "add_partitions": "u", "to": 2}]
    first = next(each for each in recording["metadata_facts"] if each["fact"] == "partition_state")
    recording["metadata_facts"].append({**first, "t": 1.0, "partition": "u-1", "leader": 3, "isr": [3]})
    parts = {key: scenario_of_play[key] for key in ("cluster", "clients", "faults")}
    for leader, code in [("b1", 0), ("b3", 11)]:
        file = changed(**parts, expect=[{"at": "2s", "leader(t-0)": leader}])
        same(played(file, recording=recording, findings={"strikes": [{"at_ms": 1000}]}).returncode, code)


def test_invariants():
    """A new invariant of safety or of liveness gives its exit code"""
    for name, code in [("transactions-atomic", 10), ("compaction-keeps-latest", 10), ("transactions-end", 11)]:
        same(played(NAME, findings=breach(name)).returncode, code)


def test_unmeasured_harms():
    """No format gives a figure for a harm that the play did not measure"""
    assert "reads stopped for" not in played(NAME, history=history_without("starts", [-1])).text
    for failure, kind in [(None, "exact"), ("it hangs", "unmeasured")]:
        (result,) = json.loads(played(NAME, "--format", "json", failure=failure).out)["scenarios"]
        same(result["lost"]["kind"], kind)
        same("lost by design" in played(NAME, "--format", "junit", failure=failure).out, kind == "exact")
