"""The options and requests of --client, with a fake player."""

import json
import sys
import tarfile
from pathlib import Path

from assertions import has, same
from place import ROOT, Place

PLACE = Place()
FAKE_PLAYER = f"""#!{sys.executable}
import json, os, shutil, sys
from pathlib import Path
if sys.argv[3] == "check":
    sys.exit(print('{{"refused": [[]]}}'))
folder, place = Path(sys.argv[-1]), Path(os.environ["PLACE"])
script = json.loads((folder / "script.json").read_text())
answers = []
for line in json.loads(os.environ["LINES"]):
    scenario = script["scenario"] | {{"faults": [], "on_kafka": script["on_kafka"]}}
    print(json.dumps({{"line": line, "scenario": scenario}}), flush=True)
    answers.append(json.loads(input()))
feed = json.loads(Path(sys.argv[sys.argv.index("--feed") + 1]).read_text()) if "--feed" in sys.argv else None
(place / "seen.json").write_text(json.dumps({{"words": sys.argv, "script": script, "answers": answers, "feed": feed}}))
shutil.copy(place / "findings.json", folder)
sys.exit(12)
"""
Path(PLACE.path(PLACE.write("player", FAKE_PLAYER))).chmod(0o755)
PLACE.env.update(FENCEPOST_PYTHON=PLACE.path("player"), PLACE=PLACE.path("."), LINES="[]")
with tarfile.open(f"{ROOT}/tests/player/inspected/leader-fails-over.tar.xz") as files:
    FINDINGS = json.load(files.extractfile("findings.json")) | {"requested_faults": ["crash b1 at 2.000 s"]}
PLACE.write("findings.json", json.dumps(FINDINGS))
CLIENT = ["--on-kafka", "--client", "java Main"]


def seen(*arguments, lines=()):
    PLACE.env["LINES"] = json.dumps(lines)
    result = PLACE.run("test", *CLIENT, *arguments)
    assert result.returncode == 12, result.err
    return json.loads(Path(PLACE.path("seen.json")).read_text()) | {"out": result.out}


def answers(*lines):
    return seen("--until", "10m", lines=lines)["answers"]


def test_requested_faults():
    """A requested fault becomes the steps that the same words give at time 0"""
    words = ["crash leader(orders-0) for 20s", "cut application-2 from b1 for 1s", "rolling_restart brokers"]
    for line, answer in zip(words, answers(*words), strict=False):
        same(answer, {"steps": seen("--until", "10m", "--fault", f"{line} at 0s")["script"]["steps"]})


def test_rolling_restart_in_file():
    """A file keeps its rolling restart beside a key that only Kafka's code has"""
    scenario = {
        "cluster": {"version": "4.4", "brokers": 3},
        "faults": [{"at": "1s", "rolling_restart": "brokers"}],
        "until": "2m",
        "on_kafka": {"torn_writes": False},
    }
    steps = seen(PLACE.write("rolling.json", json.dumps(scenario)))["script"]["steps"]
    same([step["text"] for step in steps], [f"stop b{number} for 5 s" for number in (1, 2, 3)])


def test_states_and_waits():
    """A state and a wait reach the player without any words to parse"""
    state, wait, pause = answers("show isr(t-1)", "wait leader(t-0) != b1 within 1.5s", "wait 2s")
    same(state, {"show": {"word": "isr", "partition": "t-1", "nodes": []}})
    leader = {"word": "leader", "partition": "t-0", "nodes": ["b1"]}
    same(wait["wait"], {"words": "leader(t-0) != b1", "condition": leader, "is_negated": True, "length_us": 1_500_000})
    same(pause["wait"], {"words": "2s", "is_negated": False, "length_us": 2_000_000})


def test_refused_requests():
    """A wrong request gets its problem and its cure"""
    wanted = {
        "crahs b1": 'did you mean "crash"?',
        "crash b1 at 5s": 'no "at" of its own',
        "crash b9": '"b9" is not a node',
        "show leader(orders-0)": "only after your program has created its topic",
        "wait leader(t-0) = b1 within soon": "not a duration",
        "delete_topic t": "known from the start",
        "create_topic t": "known from the start",
        "": "fault",
    }
    for words, answer in zip(wanted.values(), answers(*wanted), strict=False):
        has(answer["refused"], words)


def test_report_of_requested_faults():
    """A test that has not passed lists the requested faults"""
    has(seen()["out"], "  requested: crash b1 at 2.000 s\n")
    (result,) = json.loads(seen("--format", "json")["out"])["scenarios"]
    same(result["kafka"]["requested_faults"], ["crash b1 at 2.000 s"])


def test_feed():
    """The player gets the values and the rate of serve's feed, and the scenario gets the topic"""
    numbered = seen("--feed", "orders", "--instances", "2")
    values = [str(number).encode().hex() for number in range(300)]
    same(numbered["feed"], {"topic": "orders", "interval_us": 50_000, "values": values})
    same([topic["name"] for topic in numbered["script"]["topics"]], ["t", "orders"])
    has(" ".join(numbered["words"]), "--instances 2")
    has(numbered["out"], "--instances 2 --feed orders --rate 20/s")
    Path(PLACE.path("my orders")).write_bytes("\ufeffé\r\n\r\nb".encode())
    of_file = seen("--feed", "orders=my orders", "--rate", "5000/s")["feed"]
    same((of_file["values"], of_file["interval_us"]), (["c3a9", "62"], 200))


def test_topics():
    """--topic replaces the default cluster's topic"""
    (topic,) = seen("--topic", "orders:2", "--feed", "orders")["script"]["topics"]
    same((topic["name"], len(topic["assignment"]), topic["config"]), ("orders", 2, {"min.insync.replicas": "2"}))


def test_test_cluster():
    """JUnit's cluster has no topic, one controller, and the playable release that is nearest to its clients"""
    for options, wanted in (
        (["--test-cluster"], ("3.9", "kraft", 4)),
        (["--test-cluster=4.1.1"], ("4.1.1", "kraft", 4)),
        (["--test-cluster=7.6.1-ccs"], ("3.6.1", "kraft", 4)),
        (["--test-cluster=3.9.1.redhat-00003"], ("3.9.1", "kraft", 4)),
        (["--test-cluster=3.1.2"], ("3.1.2", "zookeeper", 3)),
        (["--test-cluster=3.1.2", "--controllers=3"], ("3.3", "kraft", 6)),
        (["--test-cluster=2.3.1"], ("2.6", "zookeeper", 3)),
        (["--test-cluster=4.1.1", "--mode=zookeeper"], ("3.9", "zookeeper", 3)),
        (["--test-cluster=4.1.1", "--kafka-version=3.7"], ("3.7", "kraft", 4)),
    ):
        script = seen(*options)["script"]
        same(((script["version"], script["mode"], len(script["servers"])), script["topics"]), (wanted, []))


def test_outside_ports():
    """Only the command line opens a port"""
    result = seen("--outside-port", "5432", "--outside-port=3306")
    has(" ".join(result["words"]), "--outside-port 5432 --outside-port 3306")
    has(result["out"], "--outside-port 5432 --outside-port 3306")
    scenario = {"cluster": {"version": "4.4", "brokers": 3}, "on_kafka": {"outside_ports": [5432]}}
    refused = PLACE.run("test", *CLIENT, PLACE.write("ports.json", json.dumps(scenario)))
    same(refused.returncode, 65)
    has(refused.out + refused.err, "outside_ports")


def test_debugger():
    """--debug names its port to the player"""
    has(" ".join(seen("--debug")["words"]), "--debug 5005")
    has(" ".join(seen("--debug=6006")["words"]), "--debug 6006")


def test_wrong_options():
    """Each wrong option is refused with its cause"""
    for arguments, words in (
        (["--on-kafka", "--feed", "orders"], "--feed is for your own program"),
        (["--fault", "crash b1", "--instances", "2"], "--instances is for your own program"),
        (["--fault", "crash b1", "--debug"], "--debug needs --on-kafka"),
        ([*CLIENT, "--instances", "10"], "--instances"),
        (["--fault", "crash b1", "--outside-port", "5432"], "--outside-port is for your own program"),
        ([*CLIENT, "--outside-port", "db:5432"], "--outside-port"),
        (["--fault", "crash b1", "--test-cluster"], "--test-cluster needs"),
        ([*CLIENT, "--debug=70000"], "--debug"),
        ([*CLIENT, "--feed", "orders=missing"], "--feed: missing"),
        ([*CLIENT, "--feed", "orders", "--rate", "fast"], "--rate"),
        ([*CLIENT, "--records", "5"], "--records needs --feed"),
        ([*CLIENT, "--topic", "orders:x"], "--topic takes a name"),
    ):
        result = PLACE.run("test", *arguments)
        same(result.returncode, 64)
        has(result.err, words)
