"""Plays scenarios on Kafka's code with `rehearse --virtual`.

JAVA_HOME chooses the JDK."""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from kafka_edits import SKIPPED_EPOCH_FIX, write_classes

from assertions import has, same
from fencepost_player.machines.virtual.jdk import find_jdk, installed_homes
from fencepost_player.releases.distribution import asm_jars, from_maven
from place import Place

ROOT = Path(__file__).resolve().parents[2]
MARK = f"virtual-test-{os.getpid()}"  # in the environment of every process that the test starts
PLACE = Place(env={**os.environ, "MARK": MARK})
PLACE.env["TMPDIR"] = tempfile.mkdtemp(dir=PLACE.name)
SCENARIOS, GAPS = ROOT / "tests/jvm/scenarios", ROOT / "tests/random/gaps"
SKIPPED_EPOCH = ["skipped-epoch-wide", "--kafka-version", "4.4"]
NOBODY = 65534


def plays(*arguments, program=PLACE.program, cwd=PLACE.name, env=(), **options):
    """Each play also has the command's `exit`, and the text of its `recording`."""
    command = [program, "rehearse", "--virtual", "--format", "json", *map(str, arguments)]
    done = subprocess.run(command, cwd=cwd, env={**PLACE.env, **dict(env)}, capture_output=True, check=False, **options)
    assert done.stdout, done.stderr.decode()
    found = json.loads(done.stdout)["plays"]
    for play in found:
        recording = Path(cwd, play.get("folder", ""), "recording.json")
        play.update(exit=done.returncode, recording=recording.read_text() if recording.exists() else None)
    return found


def agreeing(*arguments, **options):
    found = plays(*arguments, **options)
    for play in found:
        assert play["verdict"] == "agrees", (play["name"], play["reasons"], play.get("first_difference"))
    return found


def leftovers():
    """The processes and temporary files of the test's plays."""
    found = os.listdir(PLACE.env["TMPDIR"])
    for path in Path("/proc").glob("[0-9]*/environ"):
        with contextlib.suppress(OSError):
            found += [path.with_name("comm").read_text().strip()] if MARK.encode() in path.read_bytes() else []
    return found


def test_skipped_epoch():
    """Kafka loses one record, each fault has its exact time, and the recording names its play"""
    (play,) = agreeing(*SKIPPED_EPOCH)
    recording = json.loads(play["recording"])
    same((play["exit"], play["recorded"]["lost"], leftovers()), (0, 1, []))
    same([row["t"] for row in recording["faults"]], [3, 10, 10.8, 11, 13.2, 14.2, 22, 28, 29, 33])
    has(recording["recorded_from"], "Kafka's code on a virtual clock")
    same((play["seed"], play["jdk"], len(play["fingerprint"])), (1, find_jdk(installed_homes()).version, 16))


def test_fix():
    """The loss disappears with a fixed class before the jars of --kafka-home"""
    shutil.copytree(from_maven("4.4").jars[0].parent, PLACE.path("my kafka/libs"))
    write_classes("4.4", SKIPPED_EPOCH_FIX, PLACE.path("fix"))
    (play,) = plays("skipped-epoch-wide", "--kafka-home", "my kafka", "--classpath", "fix")
    same((play["verdict"], play["harm_occurred"], play["recorded"]["lost"]), ("differs", False, 0))
    assert play["recorded"]["acknowledged"] > 200


def test_serious_bugs():
    """The other five serious bugs appear within three seeds"""

    def loses(play):
        return play["recorded"]["lost"] > 0

    def has_no_controller(play):
        return any("controller is none" in row["text"] and row["result"] == "met" for row in play["expectations"])

    for path, shows in [
        (GAPS / "moved-replica-stays-eligible.json", loses),
        (GAPS / "forgotten-isr-change-wide.json", loses),
        (GAPS / "raised-min-isr-wide.json", loses),
        (GAPS / "removed-leader.json", has_no_controller),
        (GAPS / "added-voter.json", has_no_controller),
    ]:
        assert any(shows(*plays(path, "--kafka-version", "4.4", "--seed", seed)) for seed in (1, 2, 3)), path.name


@contextlib.contextmanager
def another_installation():
    """Yields the options of a play in another folder with an empty cache. Root also changes the user."""
    with tempfile.TemporaryDirectory(prefix="josé's folder ") as name:
        home = Path(name)
        (home / "bin").mkdir()
        program = shutil.copy(PLACE.program, home / "bin")
        for folder in ("kafka/player", "kafka/jvm"):
            shutil.copytree(ROOT / folder, home / "share/fencepost" / folder)
        for jar in (from_maven("3.9").jars[0], from_maven("4.4").jars[0], asm_jars()[0]):
            shutil.copytree(jar.parent, home / ".cache/fencepost" / jar.parent.name)
        shutil.copytree(SCENARIOS / "repeatable", home / "repeatable")
        env = {"HOME": name, "TMPDIR": name, "XDG_CACHE_HOME": "", "TZ": "Asia/Seoul", "LC_ALL": "C"}
        options = {"program": program, "cwd": home, "env": env}
        if os.geteuid() == 0:
            subprocess.run(["chown", "-R", str(NOBODY), home], check=True)
            options.update(user=NOBODY, group=NOBODY, extra_groups=[])
            # A recording names its JDK, and the system's default may be another one.
            env.update(PATH=os.defpath, JAVA_HOME=str(find_jdk(installed_homes()).home))
        yield options


def test_repeatable():
    """Six plays repeat byte for byte when they share the CPUs, in another folder and as another user"""
    alone = agreeing(SCENARIOS / "repeatable", "--jobs", 1)
    with another_installation() as options:
        crowded = agreeing("repeatable", "--jobs", 6, **options)
    same((len(alone), len(crowded)), (6, 6))
    for first, second in zip(alone, crowded, strict=False):
        same((first["name"], first["fingerprint"]), (second["name"], second["fingerprint"]))
        same(first["recording"], second["recording"])
    same([play["name"] for play in alone if play["recorded"]["lost"]], ["power-loss"])


def test_first_controller():
    """Each seed has its own fingerprint, and the script's controller wins the first election even among two voters"""
    cluster = {"mode": "kraft", "version": "4.4", "controllers": 2, "brokers": 1}
    cluster["topics"] = {"t": {"partitions": [[1]]}}
    cluster["config"] = {"controller.quorum.election.timeout.ms": 150}  # either voter could win
    PLACE.write("two.json", json.dumps({"cluster": cluster, "until": "1s"}))
    found = agreeing("two.json", "--repeat", 8)
    same(len({play["fingerprint"] for play in found}), 8)
    for play in found:
        recording = json.loads(play["recording"])
        wanted = recording["node_ids"][json.loads(PLACE.read(play["folder"] + "/script.json"))["controller_at_0"]]
        same({fact["leader"] for fact in recording["metadata_facts"] if fact["fact"] == "leader_change"}, {wanted})


def test_request_timeout():
    """A fetcher notices its request timeout during a long cut, as on real processes"""
    (play,) = agreeing(SCENARIOS / "other/long-cut.json")
    for broker in ("b1", "b2"):
        has(PLACE.read(f"{play['folder']}/logs/{broker}.log"), "due to request timeout")


def test_expired_session():
    """A leader whose session is closed loses its partition at once, and joins the ISR again"""
    (play,) = agreeing(SCENARIOS.parents[2] / "scenarios/library/leader-without-session.json")
    same([len(state["isr"]) for state in play["recorded"]["states"]], [3, 2, 3])


def test_slow_disks():
    """A follower stays in the ISR with a slow disk, and leaves it while its disk hangs"""
    (play,) = agreeing(SCENARIOS / "other/slow-disks.json")
    same([len(state["isr"]) for state in play["recorded"]["states"]], [3, 2, 3])


def play_again(play, name, *options, **env):
    """Calls the player itself with the script of an earlier play. Returns its exit code and its folder."""
    folder = Path(PLACE.path(name))
    folder.mkdir()
    shutil.copy(Path(PLACE.name, play["folder"], "script.json"), folder)
    command = [sys.executable, "-B", "-m", "fencepost_player", "play", "--virtual", *options, folder]
    env = {**PLACE.env, "PYTHONPATH": str(ROOT / "kafka/player"), **env}
    return subprocess.run(command, env=env, capture_output=True, check=False).returncode, folder


def test_added_logs_and_kept_disks():
    """--log adds lines without changing the play, and --keep-disks keeps the data even of a failed play"""
    (play,) = agreeing(SCENARIOS / "repeatable/delay.json")
    code, folder = play_again(play, "verbose", "--log", "root=DEBUG", "--log", "kafka=ERROR", "--keep-disks")
    same(
        (code, json.loads((folder / "logs/play.json").read_text())["virtual"]["fingerprint"]), (0, play["fingerprint"])
    )
    usual, verbose = PLACE.read(f"{play['folder']}/logs/b1.log"), (folder / "logs/b1.log").read_text()
    same((verbose.count("] INFO "), "] DEBUG " in usual, "] DEBUG " in verbose), (usual.count("] INFO "), False, True))
    assert list(folder.glob("disks/b1/*-0/*.log"))
    code, folder = play_again(play, "failed", "--keep-disks", JAVA_TOOL_OPTIONS="-Xmx24m")
    same((code, (folder / "disks/b1").is_dir()), (12, True))


def test_lack_of_memory():
    """A JVM without enough memory gives its cause, and no verdict on Kafka"""
    agreeing(SCENARIOS / "repeatable/delay.json")  # fills the cache
    (play,) = plays(SCENARIOS / "repeatable/delay.json", env={"JAVA_TOOL_OPTIONS": "-Xmx24m"})
    same((play["verdict"], play["exit"], play["recording"], leftovers()), ("not_played", 12, None, []))
    has(play["reasons"][0], "ran out of memory")


def wait_until(condition):
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline, leftovers()
        time.sleep(0.1)


def test_interrupted():
    """Neither Ctrl-C nor the death of the program leaves a JVM or a temporary file"""
    for send, number, code in [(os.killpg, signal.SIGINT, 130), (os.kill, signal.SIGKILL, -9)]:
        out = Path(PLACE.path(number.name))
        command = [PLACE.program, "rehearse", "--virtual", *SKIPPED_EPOCH, "--until", "1h", "--repeat", "3", "-j", "2"]
        with subprocess.Popen([*command, "-o", out], env=PLACE.env, start_new_session=True) as process:
            wait_until(lambda out=out: len(list(out.glob("*/logs/b1.log"))) == 2)
            same(leftovers().count("java"), 2)
            send(process.pid, number)
            same(process.wait(), code)
        if number == signal.SIGKILL:
            wait_until(lambda: not leftovers())
        same((leftovers(), list(out.glob("*/recording.json"))), ([], []))
