"""Makes recordings from the saved logs of rehearsals.

Each archive in saved/ is the folder of one rehearsal, without the names of the machine's folders. For KRaft,
dump.txt has the records of logs/metadata.bin, as Kafka's DumpLogSegments prints them."""

import json
import re
import tarfile
import tempfile
from itertools import zip_longest
from pathlib import Path

from assertions import has, same
from fencepost_player.errors import RehearsalError
from fencepost_player.kafka_files.node_log import node_facts
from fencepost_player.player import Play
from fencepost_player.recordings.recording import make_recording, text_of
from fencepost_player.script import read_script

SAVED = Path(__file__).with_name("saved")
KRAFT = ["kraft-3.9", "kraft-4.4", "voters-4.4"]


def extract(name, edit=None):
    """Returns the new recording and the saved files' texts. `edit` is a file's name, a text and its replacement."""
    with tempfile.TemporaryDirectory() as place, tarfile.open(SAVED / f"{name}.tar.xz") as archive:
        folder = Path(place)
        for member in archive:
            (folder / member.name).parent.mkdir(parents=True, exist_ok=True)
            (folder / member.name).write_bytes(archive.extractfile(member).read())
        if edit is not None:
            path = folder / "logs" / edit[0]
            assert edit[1] in path.read_text(), edit
            path.write_text(path.read_text().replace(*edit[1:]))
        texts = {path.name: path.read_text() for path in folder.glob("*.*")}
        play = Play(**json.loads((folder / "logs" / "play.json").read_text()))
        release = json.loads(texts["recording.json"])["version"]
        return make_recording(read_script(folder / "script.json"), release, play, folder / "logs"), texts


def facts(recording, kind, *members):
    rows = [row for row in recording["metadata_facts"] + recording["node_facts"] if row["fact"] == kind]
    return [tuple(row[member] for member in members) for row in rows if row["t"] >= 0]


def test_same_recordings():
    """The saved logs give the saved recordings, apart from the members that those recordings are too old for"""
    for name in ["zookeeper-2.8", *KRAFT]:
        recording, texts = extract(name)
        del recording["settling"]
        for client in [*recording["clients"].values(), *recording.get("readers", {}).values()]:
            for key in client.keys() & {"checked", "slowest", "late"}:
                del client[key]
        for found, wanted in zip_longest(text_of(recording).splitlines(), texts["recording.json"].splitlines()):
            same(found, wanted)


def test_against_kafkas_own_decoder():
    """The facts of the metadata log are those that Kafka's own tool prints"""
    for name in KRAFT:
        recording, texts = extract(name)
        found = {f["offset"]: f for f in recording["metadata_facts"] if f["fact"] != "assignment_changed"}
        compared = set()
        for offset, payload in re.findall(r"^\| offset: (\d+) .* payload: (\{.*)$", texts["dump.txt"], re.M):
            kind, data = (json.loads(payload)[key] for key in ("type", "data"))
            if kind.startswith("PARTITION"):
                wanted = {key: data[key] for key in ("leader", "isr", "replicas") if key in data}
            elif kind == "REGISTER_BROKER_RECORD":
                wanted = {"broker": data["brokerId"], "broker_epoch": data["brokerEpoch"], "fenced": data["fenced"]}
            elif kind == "BROKER_REGISTRATION_CHANGE_RECORD" and data.get("fenced"):
                wanted = {"broker": data["brokerId"], "fenced": data["fenced"] == 1}
            else:
                continue
            same({key: found[int(offset)][key] for key in wanted}, wanted)
            compared.add(kind)
        assert len(compared) >= 3, compared


def test_lost_record():
    """The skipped epoch on Kafka 4.4: b1 never follows in epoch 1, and every replica lacks one acknowledged record"""
    recording, _ = extract("kraft-4.4")
    same(facts(recording, "became_leader", "node", "leader_epoch"), [("b3", 1), ("b1", 2), ("b2", 3)])
    assert ("b1", 1) not in facts(recording, "became_follower", "node", "leader_epoch")
    same([node for (node,) in facts(recording, "truncates", "node")], ["b2", "b1"])
    partition = recording["clients"]["p1"]["partitions"]["0"]
    same(partition["acked_but_missing"], {"b1": 1, "b2": 1, "b3": 1})
    same({log["records"] for log in recording["final_logs"]["t-0"].values()}, {partition["acked"] - 1})


def test_reads_stop_before_the_loss():
    """Reads stop when the high watermark does, as in the model, although the awaited records are lost later"""
    recording, _ = extract("unclean-3.9")
    same([(row["from"], row["to"]) for row in recording["readers"]["app"]["late"]], [(10.5, recording["end"])])


def test_no_disk_left():
    """If the only replica is wiped and stays down, its acknowledged records count as missing"""
    recording, _ = extract("wiped-4.4")
    partition = recording["clients"]["p1"]["partitions"]["0"]
    same(list(partition["acked_but_missing"].values()), [partition["acked"]])


def test_zookeeper():
    """The controller moves and the leader loses power on Kafka 2.8; the rehearsal's own session is left out"""
    recording, _ = extract("zookeeper-2.8")
    same(facts(recording, "controller_vacated", "broker"), [(2,)])
    same(facts(recording, "controller_elected", "broker", "epoch"), [(3, 2)])
    same(facts(recording, "zk_session_closed", "ephemerals"), [(["/brokers/ids/1"],)])
    same(facts(recording, "partition_state", "leader", "isr"), [(2, [2, 3]), (2, [2, 3, 1])])
    same(recording["environment"]["controller_at_0"], 2)


def test_voters_and_reader():
    """The voters change on Kafka 4.4, and a consumer is sent to the follower in its rack"""
    recording, _ = extract("voters-4.4")
    same([sorted(voters) for (voters,) in facts(recording, "voters_changed", "voters")], [[101, 102, 103], [101, 103]])
    same(facts(recording, "isr_shrink_proposed", "node", "to"), [("b1", [1, 3])])
    reader = recording["readers"]["r1"]
    same(([row["asks"] for row in reader["asked"]][:2], reader["preferred"][0]["prefers"]), ([1, 2], 2))


def test_stop_during_start():
    """A server that cannot shut down while it starts has not failed to start"""
    line = "[2026-01-01 00:00:53,280] ERROR Fatal error during KafkaServer {}. (kafka.server.KafkaServer)"
    facts = node_facts("b3", [line.format("shutdown"), line.format("startup")])
    same([each.fact.kind for each in facts], ["start_failed"])


def test_changed_wording():
    """A log line that has changed or is missing is an error, and never an empty result"""
    for name, edit, message in [
        (
            "kraft-4.4",
            ("b1.log", " starts at leader epoch ", " begins epoch "),
            "no known line that says that b1 leads",
        ),
        ("kraft-4.4", ("b2.log", "Truncating to offset ", "Truncating to offset #"), "has a form that is not known"),
        (
            "kraft-3.9",
            ("c2.log", "Completed transition", "Finished transition"),
            'c2.log has no known line for the stage "up"',
        ),
        ("zookeeper-2.8", ("b3.log", "LogDirFailureHandler", "Other"), '"isr_check_from"'),
        ("zookeeper-2.8", ("p1+r1.log", "fetch request for", "request for"), "no known line about a fetch request"),
    ]:
        try:
            extract(name, edit)
        except RehearsalError as error:
            has(str(error), message)
        else:
            raise AssertionError(f"no error after {edit}")
