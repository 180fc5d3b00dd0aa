"""`rehearse --virtual` without Java. tests/jvm has the real plays."""

import json
import os
import signal
import subprocess
import time

from assertions import has, same
from place import Place
from rehearsing import calls_in, environment, rehearse, skipped_epoch

PLACE = Place()
NAME = "skipped-epoch-wide"
COMMAND = ["--virtual", NAME, "--kafka-version", "4.4"]
CLOCK = {"seed": 2**64 - 1, "jdk": "17.0.15", "fingerprint": "0123456789abcdef"}


def test_names_the_play():
    """The result and `conform` name the seed, the JDK and the fingerprint, and call nothing real"""
    result = rehearse(PLACE, *COMMAND, "-o", "named", plays={NAME: {**skipped_epoch(), "virtual": CLOCK}})
    conformed = PLACE.run("conform", f"named/{NAME}-1/recording.json", "--seeds", "2")
    for each in (result, conformed):
        words = " ".join(each.out.split())
        has(words, f"Kafka's code on a virtual clock · seed {2**64 - 1} · JDK 17.0.15 · fingerprint 0123456789abcdef")
        assert "real " not in words + each.err, each.out
    same([call["words"][0] for call in result.calls], ["--virtual"] * 2)


def test_following_seeds():
    """A repetition has the script of its own seed, also with a window, and parallel plays keep their order"""
    command = ["--virtual", "--fault", "crash b1 at 1s..9s", "--until", "10s", "--format", "json"]
    result = rehearse(PLACE, *command, "--seed", "7", "--repeat", "3", "-j", "3", plays={"scenario": 12})
    same((result.returncode, [play["seed"] for play in result.json["plays"]]), (12, [7, 8, 9]))
    same(sorted(call["words"][2] for call in result.calls[1:]), ["7", "8", "9"])
    (alone,) = rehearse(PLACE, *command, "--seed", "8", "--dry-run").json["plays"]
    scripts = [PLACE.read(play["folder"] + "/script.json") for play in [*result.json["plays"], alone]]
    same(scripts[1], scripts[3])
    same(len({json.loads(script)["steps"][0]["at_ms"] for script in scripts}), 3)


def test_exact_times():
    """A long scenario is not shortened, and a late restart does not move its end"""
    options = ["--fault", "crash b1 at 5s for 200s", "--until", "206s", "--dry-run", "--format", "json"]
    (play,) = rehearse(PLACE, "--virtual", *options).json["plays"]
    script = json.loads(PLACE.read(play["folder"] + "/script.json"))
    same((script["steps"][0]["for_ms"], script["until_ms"]), (200_000, 206_000))


def test_jobs_and_interrupt():
    """Two jobs run two players at once, and SIGINT reaches both"""
    command = [PLACE.program, "rehearse", *COMMAND, "--repeat", "3", "--jobs", "2"]
    env = {**os.environ, **environment(PLACE, plays={NAME: "wait"})}
    with subprocess.Popen(command, cwd=PLACE.name, env=env) as process:
        while PLACE.read("calls.jsonl").count('"waiting"') < 2 and process.poll() is None:
            time.sleep(0.02)
        process.send_signal(signal.SIGINT)
        same(process.wait(), 130)
    calls = [call["call"] for call in calls_in(PLACE)]
    same((calls.count("play"), calls.count("cleaned up")), (2, 2))


def test_suggestion():
    """Only a play of real processes that decided nothing suggests --virtual"""
    has(rehearse(PLACE, NAME, "--as-written", plays={NAME: 12}).out, "with --virtual")
    assert "with --virtual" not in rehearse(PLACE, *COMMAND, plays={NAME: 12}).out


def test_refusals():
    """What the virtual clock cannot play is refused by name, and real processes point to what only it can play"""
    for options, code, words in [
        (["--virtual", "--client", "true"], 64, "--client cannot be combined with --virtual"),
        (["--virtual", "--library", "librdkafka", "--fault", "crash b1 at 1s"], 65, "librdkafka cannot run"),
        (["--virtual", "--fault", '{"at": "1s", "clock_rate": "b1", "rate": "110%"}'], 65, '"clock_rate"'),
        (["--virtual", "--fault", '{"at": "1s", "slow_disk": "b1", "factor": 9}'], 65, '"factor"'),
        (["--fault", "hang_disk b1 at 1s"], 65, "cannot make a disk hang without --virtual"),
    ]:
        result = PLACE.run("rehearse", *options, "--until", "3s")
        has(" ".join((result.out + result.err).split()), words)
        same(result.returncode, code)
