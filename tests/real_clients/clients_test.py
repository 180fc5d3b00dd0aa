"""Runs real clients, frameworks and tools against `fencepost serve`.

`-k crash` or `-k sarama` selects cases by name. Each case leaves its session and its logs
in real-clients/sessions/NAME of the build folder."""

import json
import subprocess
import sys
from functools import partial

import pytest
from cases import CACHE, run_cases, run_serve, select
from outcome import read_outcome
from programs import CLIENTS, HERE, KAFKA_RELEASE, codecs_of, install, java_command

from assertions import has, same
from place import PROGRAM

SESSIONS_AT_ONCE = 7  # a session mostly sleeps
SESSION_SECONDS_MAX = 180
PYTHON = CACHE / "python/bin/python"
FRAMEWORKS = ("streams", "connect", "spring", "faststream")
LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="user" password="fake";'
# Each feature has a word that the refusal must contain, and the settings that make the Java client use the feature.
REFUSED = {
    "transactions": ("transaction", ["transactional.id=refused"]),
    "sasl": ("sasl", ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN", f"sasl.jaas.config={LOGIN}"]),
    "tls": ("tls", ["security.protocol=SSL"]),
    "group-protocol": ("group.protocol", ["group.protocol=consumer"]),
}


def application(folder, client, seconds, *options):
    return [sys.executable, HERE / "application.py", CACHE, folder, f"{client}:t", f"--seconds={seconds}", *options]


def serve(folder, options, command):
    """Returns the exit code and the result of a session, after checking that the session replays."""
    session = folder / "session.json"
    words = [PROGRAM, "serve", *options, "--out", session, "--format", "json", "--", *command]
    code, result = run_serve(words, folder, SESSION_SECONDS_MAX)
    replay = subprocess.run([PROGRAM, "run", session, "--format", "json"], capture_output=True, text=True, timeout=60)
    assert replay.stdout, replay.stderr
    same(json.loads(replay.stdout)["fingerprint"], result["fingerprint"])
    return code, result


def total(rows, member):
    return sum(row[member] for row in rows)


def check_session(result):
    session = result["session"]
    problems = [problem for problem in session["problems"] if not problem.startswith("the cluster lost")]
    same((session["command_exit"], session["refusals"], problems), (0, [], []))
    same(result["impact"]["imbalances"], [])


def check_no_alarm(code, result, own):
    check_session(result)
    same([row["name"] for row in result["invariants"] if not row["held"]], [])
    same((own.lost, own.unread, own.changed), (0, 0, 0))
    same((total(result["producers"], "lost"), total(result["consumers"], "skipped")), (0, 0))
    same(code, 0)


def healthy(client, codec, folder):
    """A healthy cluster delivers every record unchanged, and reports no harm."""
    code, result = serve(folder, [], application(folder, client, 3, f"--compression={codec}"))
    own = read_outcome(folder / "t.log")
    check_no_alarm(code, result, own)
    has(own.codecs, codec)
    same((own.acknowledged, total(result["producers"], "acknowledged")), (own.sent, own.sent))
    same((own.duplicated, total(result["producers"], "duplicated")), (0, 0))
    same(result["impact"]["episodes"], [])


def crash(client, folder):
    """A leader's crash raises no false alarm. With sarama's default of acks=1, a loss could be real."""
    fault = "crash leader(t-0) at 6s for 12s"
    code, result = serve(folder, ["--fault", fault], application(folder, client, 24, "--acks=all"))
    own = read_outcome(folder / "t.log")
    check_no_alarm(code, result, own)
    has((folder / "t.log").read_text(), f" acknowledged {own.sent - 1} ")


def loss(options, acks, client, folder):
    """The count of lost records equals the application's own count, and the loss fails the session."""
    code, result = serve(folder, options, application(folder, client, 30, f"--acks={acks}"))
    own = read_outcome(folder / "t.log")
    check_session(result)
    assert own.lost > 0, own
    same(total(result["producers"], "lost"), own.lost)
    same(code, 11)


def describe(folder):
    """Kafka's own tool describes the default topic."""
    tool = java_command(CACHE, "org.apache.kafka.tools.TopicCommand")
    _, result = serve(folder, [], [*tool, "--bootstrap-server", "{bootstrap}", "--describe"])
    same((result["session"]["command_exit"], result["session"]["refusals"]), (0, []))
    output = (folder / "errors.txt").read_text()
    has(output, "PartitionCount: 3", "ReplicationFactor: 3", "min.insync.replicas=2")
    rows = [line for line in output.splitlines() if "Topic: t\tPartition: " in line]
    same([sorted(row.split("Isr: ")[1].split()[0].split(",")) for row in rows], [["1", "2", "3"]] * 3)


def refused(word, settings, folder):
    """The output names a feature that the cluster does not support."""
    options = [f"--java-setting={setting}" for setting in settings]
    code, result = serve(folder, [], application(folder, "java", 3, "--patience=8", *options))
    has(" ".join(result["session"]["refusals"]).lower(), word)
    same(code, 11)


def refused_for_librdkafka(feature, folder):
    """A program that ignores a refusal does not pass."""
    code, result = serve(folder, ["--kafka-version=4.4"], [PYTHON, HERE / "refusal_test.py", feature])
    has(" ".join(result["session"]["refusals"]).lower(), REFUSED[feature][0])
    same((code, result["session"]["command_exit"]), (12, 0))


def falls_back(client, folder):
    """A library works with a release that has the new group protocol."""
    code, result = serve(folder, ["--kafka-version=4.4"], application(folder, client, 3))
    check_no_alarm(code, result, read_outcome(folder / "t.log"))


def framework(name, crashes, folder):
    """A framework creates its own topics, and delivers every word."""
    command = [*java_command(CACHE, "Frameworks"), name]
    if name == "faststream":
        command = [PYTHON, HERE / "fast_stream_test.py"]
    options = ["--fault", "crash leader(words-0) at 8s for 12s"] if crashes else []
    code, result = serve(folder, options, [*command, "250" if crashes else "30"])
    same((code, result["session"]["command_exit"], result["session"]["problems"]), (0, 0, []))


def tools(restarts, folder):
    """Kafka's tools create and delete topics, show a group and the quorum, and elect. Other calls are refused."""
    options = ["--fault", "stop b2 at 1s for 3s", "--set", "auto.leader.rebalance.enable=false"] if restarts else []
    count = "150" if restarts else "10"
    code, result = serve(folder, options, [*java_command(CACHE, "Tools"), count])
    output = " ".join((folder / "errors.txt").read_text().split())
    has(output, "Created topic words", f"readers words 0 {count} {count} 0 consumer-readers", "LeaderEpoch: 1")
    has(output, "Observer", "retention.ms=5000", "Leader: 2 Replicas: 2,3,1", "topics left: [words]")
    has(output, "Successfully completed leader election" if restarts else "Valid replica already elected")
    same((code, len(result["session"]["refusals"]), output.count("refused with UnsupportedVersion")), (12, 13, 13))


def same_answers(folder):
    """The answers differ from the stored ones of a real Kafka exactly where the list says."""
    answers = HERE.parent / "cli/answers"
    script = [PYTHON, "-B", answers / "same_answers.py"]
    (folder / "cluster.json").write_bytes(subprocess.check_output([*script, "--scenario"]))
    jar = CACHE / f"java/{KAFKA_RELEASE}/kafka-clients-{KAFKA_RELEASE}.jar"
    command = [*script, "--jar", jar, answers / "kafka-4.4.0.json", "{bootstrap}"]
    _, result = serve(folder, ["cluster.json"], command)
    same(result["session"]["command_exit"], 0)


def heavy_cases():
    """Returns the cases that need a core of their own."""
    cases = {"same-answers": same_answers}
    for kind, fails in [("crash", True), ("healthy", False)]:
        cases |= {f"framework-{kind}-{name}": partial(framework, name, fails) for name in FRAMEWORKS}
    return cases | {"tools-restart": partial(tools, True), "tools-healthy": partial(tools, False)}


def all_cases():
    """Returns the cases by name, the longest first."""
    zombie = ["--fault", "cut leader(t-0) from brokers controllers at 5s for 14s"]
    unclean = [HERE / "unclean-election.json"]
    kinds = {"zombie": partial(loss, zombie, "1"), "unclean": partial(loss, unclean, "all"), "crash": crash}
    cases = {f"{kind}-{client}": partial(case, client) for kind, case in kinds.items() for client in CLIENTS}
    cases |= {f"refused-{name}": partial(refused, *row) for name, row in REFUSED.items()}
    for codec in codecs_of("java"):  # this order keeps the JVMs from starting together
        able = [client for client in CLIENTS if codec in codecs_of(client)]
        cases |= {f"healthy-{client}-{codec}": partial(healthy, client, codec) for client in able}
    for feature in ("transactions", "group-protocol"):
        cases[f"refused-librdkafka-{feature}"] = partial(refused_for_librdkafka, feature)
    cases |= {f"newest-{client}": partial(falls_back, client) for client in CLIENTS}
    return {**cases, "describe": describe, **heavy_cases()}


def failures_of(cases):
    for is_heavy in (False, True):
        group = {name: case for name, case in cases.items() if (name in heavy_cases()) == is_heavy}
        yield from run_cases(group, 2 if is_heavy else SESSIONS_AT_ONCE)


CASES = all_cases()


@pytest.fixture(scope="module")
def failures(request):
    install(CACHE)
    return dict(failures_of(select(CASES, request)))


@pytest.mark.parametrize("name", CASES)
def test_case(name, failures):
    """The case of this name passes"""
    if failures[name]:
        pytest.fail(failures[name], pytrace=False)
