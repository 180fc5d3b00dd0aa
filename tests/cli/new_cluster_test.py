"""Scenarios from the files of a real cluster, from outside."""

import json
import os
import re

import pytest
from place import Place, ROOT, fewer
from assertions import has, same

FILES = os.path.join(ROOT, "tests", "cluster_files")
PLACE = Place()
run, read, write = PLACE.run, PLACE.read, PLACE.write


def new(name, properties, topics=None, *more):
    arguments = [word for path in properties for word in ("--from", path)]
    return run("new", name, *arguments, *(["--topics", topics] if topics else []), *more)


def sample(name):
    return os.path.join(FILES, name)


ZOOKEEPER = [sample(f"zk-broker-{broker}.properties") for broker in (101, 102, 205)]


@pytest.mark.long
def test_passes():
    """What is made of every sample loads without a warning; with twenty seeds, only a loss with acks=all fails"""
    shapes = {
        "zookeeper": (ZOOKEEPER, sample("topics-2.3.describe")),
        "zookeeper-one-file": (ZOOKEEPER[:1], sample("topics-2.3.describe")),
        "zookeeper-alone": (ZOOKEEPER[:1], None),
        "combined": ([sample("kraft-combined.properties")], sample("topics-3.6.describe")),
        "combined-alone": ([sample("kraft-combined.properties")], None),
        "quickstart": ([sample("kraft-quickstart-crlf.properties")], None),
        "separate": ([sample("kraft-controller-3000.properties"), sample("kraft-broker-0.properties")],
                     sample("topics-4.0-pasted.describe")),
        "controllers": ([sample("kraft-controller-3000.properties")], None),
    }
    wanted = {}
    for name, (properties, topics) in shapes.items():
        made = new(name, properties, topics)
        same((made.returncode, made.out.splitlines()[0]), (0, f"wrote {name}.json: a leader crashes and comes back"))
        # Each command that is printed runs one of the files.
        commands = re.findall(r"^run it: \S+ (.*)$", made.out, re.M)
        same(commands, [f"run {name}.json", f"run {name}-attack.json"])
        for command in commands:
            file = command.split()[1]
            checked = run("validate", file)
            same((checked.returncode, checked.out.splitlines()[-1]), (0, "1 file, 0 errors, 0 warnings"))
            once = run(*command.split())
            # The producer with acks=1 is there only for comparison, so its loss is allowed.
            is_unsafe = "acknowledged with acks=all" in json.loads(read(file))["title"]
            wanted[file.removesuffix(".json")] = 11 if is_unsafe else 0
            has(once.out, "\nFAIL  " if is_unsafe else "\nPASS ")
            same(once.err, "")
    tested = json.loads(run("test", ".", "--seeds", f"1:{fewer(20)}", "--format", "json").out)["scenarios"]
    same(set(wanted.values()), {0, 11})
    same({one["name"]: one["exit"] for one in tested}, wanted)


def test_story():
    """The scenario has the ids of the files, and says what it was made from and what it leaves out"""
    same(new("told", ZOOKEEPER, sample("topics-2.3.describe")).returncode, 0)
    text = read("told.json")
    for words in ['"title": "A leader of this cluster crashes"', '"brokers": [101, 102, 205]', "topics-2.3.describe",
                  "log.retention.hours", '"eu-west-1c": [205]', '"b205": {"num.replica.fetchers": 4}']:
        has(text, words)
    same("swordfish" in text, False)
    os.remove(PLACE.path("told.json"))


def test_many_files():
    """One --from takes what a shell makes of *.properties, or a folder, and the NAME may stand behind them"""
    same(new("one-by-one", ZOOKEEPER, sample("topics-2.3.describe")).returncode, 0)
    wanted = read("one-by-one.json")
    topics = ["--topics", sample("topics-2.3.describe")]
    for name, arguments in [("before", ["before", "--from", *ZOOKEEPER, *topics]),
                            ("behind", ["--from", *ZOOKEEPER, "behind", *topics]),
                            ("last", [*topics, "--from", *ZOOKEEPER, "last"]),
                            ("each", ["--from", ZOOKEEPER[0], "--from", *ZOOKEEPER[1:], *topics, "each"])]:
        same((name, run("new", *arguments).returncode), (name, 0))
        same(read(name + ".json"), wanted)
    same(run("new", "--from", *ZOOKEEPER).returncode, 64)
    same(run("new", "--from", "crash", "mine").returncode, 0)
    has(read("mine.json"), "A leader crashes and comes back")


def test_folder():
    """A folder gives its brokers' files and the topics beside them; ZooKeeper's file changes nothing"""
    for path in [*ZOOKEEPER, sample("topics-2.3.describe")]:
        with open(path, encoding="utf-8") as file:
            write("conf/" + os.path.basename(path).replace(".describe", ".txt"), file.read())
    write("conf/zookeeper.properties", "dataDir=/data\nclientPort=2181\n")
    made = run("new", "from-folder", "--from", "conf")
    same(made.returncode, 0)
    same(new("from-files", ZOOKEEPER, "conf/topics-2.3.txt").returncode, 0)
    same(read("from-folder.json"), read("from-files.json"))
    write("other/zookeeper.properties", "dataDir=/data\n")
    same(run("new", "none", "--from", "other").returncode, 65)


def test_description_through_a_pipe():
    """The output of kafka-topics.sh may come through a pipe"""
    with open(sample("topics-2.3.describe"), encoding="utf-8") as file:
        made = run("new", "piped", "--from", *ZOOKEEPER, "--topics", "-", commands=file.read())
    same(made.returncode, 0)
    has(read("piped.json"), '"orders"')


@pytest.mark.long
def test_stories():
    """--story makes another scenario of the cluster, which passes unless it loses records; alone it lists what there is"""
    listed = run("new", "--story")
    names = re.findall(r"^  (\S+)  ", listed.out, re.M)
    same((listed.returncode, names),
         (0, ["rolling-restart", "rolling-restart-no-wait", "rack-outage", "reassignment", "disk-lost"]))
    for name in names:
        made = new(name, ZOOKEEPER, sample("topics-2.3.describe"), "--story", name)
        same((made.returncode, re.findall(r"^run it: \S+ (.*)$", made.out, re.M)), (0, [f"run {name}.json"]))
        # One topic of this cluster has fewer replicas than its minimum, so it refuses every write.
        refused = ["--expect", "records_failed >= 0", "--expect", "writes_stopped >= 0s"]
        tested = run("test", f"{name}.json", "--seeds", f"1:{fewer(20)}", *refused)
        same((name, tested.returncode, tested.out.split()[0]), (name, *((11, "LOST") if "lost" in name else (0, "PASS"))))
    has(read("rolling-restart.json"), '"stop": "b205"')
    has(read("rack-outage.json"), '"power_loss": "rack(eu-west-1b)"')
    has(read("disk-lost.json"), '"wipe": "b101"')
    write("no-rack.properties", "broker.id=1\n")
    made = new("dark", ["no-rack.properties"], None, "--story", "rack-outage")
    same((made.returncode, PLACE.exists("dark.json")), (65, False))
    has(made.err, "no file names the rack of its broker")


def described(name, replicas, config="", more=""):
    ids = ",".join(str(broker) for broker in replicas)
    return (f"Topic: {name}\tPartitionCount: 1\tConfigs: {config}\n\tTopic: {name}\tPartition: 0\tLeader: {replicas[0]}\t"
            f"Replicas: {ids}\tIsr: {ids}{more}\n")


def test_weakest_topic():
    """Of all topics the one is attacked whose settings lose the most, also the last of many"""
    safe = "".join(described(f"safe-{i}", [1, 2, 3], "min.insync.replicas=2") for i in range(20))
    write("b.properties", "node.id=1\nprocess.roles=broker\ncontroller.quorum.voters=9@c:1\n")
    for name, weak in [("unclean", described("weak", [3, 1, 2], "unclean.leader.election.enable=true")),
                       ("alone", described("weak", [3, 1, 2], "min.insync.replicas=1")),
                       ("copy", described("weak", [3]))]:
        write("t.txt", safe + weak)
        same(new(name, ["b.properties"], "t.txt").returncode, 0)
        has(read(f"{name}.json"), '"weak": {')
        attacked = run("run", f"{name}-attack.json")
        same(attacked.returncode, 11)
        has(attacked.out.splitlines()[2], "weak")
        has(attacked.out, "records of p1:")
    write("t.txt", safe)
    write("b.properties", read("b.properties") + "min.insync.replicas=2\n")
    same(new("safe", ["b.properties"], "t.txt").returncode, 0)
    same("records of p1:" in run("run", "safe-attack.json").out, False)


def test_placeholders():
    """Three brokers whose racks nobody has filled in stand in no common rack"""
    for broker in "123":
        write(f"p{broker}.properties", f"broker.id={broker}\nbroker.rack=${{RACK_ID}}\nzookeeper.connect=z:2181\n")
    made = new("open", ["p1.properties", "p2.properties", "p3.properties"])
    same((made.returncode, '"racks"' in read("open.json")), (0, False))
    has(made.err, "p1.properties:2:13: warning[placeholder]")
    write("p.properties", "broker.id=${BROKER_ID}\nzookeeper.connect=localhost:2181\n")
    made = new("one-open", ["p.properties"])
    same((made.returncode, made.err.count("warning[")), (0, 1))


def test_docker_and_kubernetes():
    """The variables of a Docker image are read; a manifest is refused with its cause"""
    write("kafka.env", "KAFKA_CFG_NODE_ID=0\nKAFKA_CFG_PROCESS_ROLES=controller,broker\n"
                       "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@a:9093,1@b:9093,2@c:9093\nKAFKA_CFG_MIN_INSYNC_REPLICAS=2\n")
    same(new("docker", ["kafka.env"]).returncode, 0)
    has(read("docker.json"), '"min.insync.replicas": 2')
    write("kafka.yaml", "apiVersion: apps/v1\nkind: StatefulSet\nspec:\n  replicas: 3\n")
    made = new("kubernetes", ["kafka.yaml"])
    same((made.returncode, made.err.count("error["), made.err.count("warning[")), (65, 1, 0))
    has(made.err, "a Kubernetes")


def test_pasted_description():
    """Observers are no replicas, and the prompt behind a pasted description is left out"""
    write("b.properties", "broker.id=1\n")
    topic = described("t", [1, 2, 3, 4], "", "\tLiveObservers: 3,4").replace("Isr: 1,2,3,4", "Isr: 1,2")
    write("t.txt", topic + "ada@kafka-1:~$ ")
    made = new("pasted", ["b.properties"], "t.txt")
    same((made.returncode, made.err.count("warning[")), (0, 2))
    has(read("pasted.json"), '"t": {"partitions": [[1, 2]]}')


def test_wrong_files():
    """Every mistake of every file is told at once, with its place, and nothing is written"""
    bad = write("bad.properties", "broker.id=1\nreplica.lag.time.max.ms=soon\nssl.key.password=swordfish\\u0\n")
    topics = write("topics.txt", "Topic: t\tPartitionCount: 1\n  Replicas: 1\n")
    made = new("bad", [bad], topics)
    same((made.returncode, made.out, PLACE.exists("bad.json")), (65, "", False))
    for words in ["bad.properties:2:25: error[bad-value]", "bad.properties:3:27: error[bad-escape]",
                  "topics.txt:2:3: error[bad-line]"]:
        has(made.err, words)
    same("swordfish" in made.err, False)
    os.makedirs(PLACE.path("empty"))
    for properties, more in [(["none.properties"], None), (["empty/"], None), (ZOOKEEPER[:1], "none.txt"),
                             (ZOOKEEPER[:1], "empty")]:
        made = new("bad", properties, more)
        same((made.returncode, "error[no-file]" in made.err), (65, True))


def test_wrong_usage():
    """Options that do not go together are wrong usage, and a file that exists stays as it is"""
    for arguments, words in [
            (["x", "--from", "crash", "--topics", "t.txt"], "goes with --from server.properties"),
            (["x", "--from", "crash", "--kafka-version", "4.0"], "does not run in ZooKeeper mode"),
            (["x", "--from", "crash", "--story", "disk-lost"], "--story goes with --from server.properties"),
            (["x", "--from", ZOOKEEPER[0], "--story", "disk"], "rack-outage, reassignment or disk-lost"),
            (["x", "--from", "crash", "--from", "pause"], "several --from"),
            (["x", "--from", ZOOKEEPER[0], "--from", "crash"], "\"crash\" is no file"),
            (["x", "--from", "other.json"], "neither a template nor in the library"),
            (["x", "--from", ZOOKEEPER[0], "--kafka-version", "3.10"], "--kafka-version takes"),
            (["x", "--from", ZOOKEEPER[0], "--kafka-version", "4.0"], "does not run in ZooKeeper mode")]:
        made = run("new", *arguments)
        same((made.returncode, PLACE.exists("x.json")), (64, False))
        has(made.err, words)
    write("taken.json", "precious")
    same(new("taken", ZOOKEEPER).returncode, 64)
    same(read("taken.json"), "precious")
    write("half-attack.json", "precious")
    has(new("half", ZOOKEEPER).out, "wrote half-attack-2.json")
    same(read("half-attack.json"), "precious")


def test_warnings():
    """A misspelt key warns with what may have been meant, and the scenario is written"""
    odd = write("odd.properties", "broker.id=1\nreplica.lag.tme.max.ms=1\nmin.insync.replicas=1\nmin.insync.replicas=2\n")
    made = new("odd", [odd])
    same(made.returncode, 0)
    has(made.err, 'odd.properties:2:1: warning[unknown-key]')
    has(made.err, 'did you mean "replica.lag.time.max.ms"?')
    has(made.err, 'odd.properties:4:1: warning[duplicate-key]')
    same(run("run", "odd.json").returncode, 0)
