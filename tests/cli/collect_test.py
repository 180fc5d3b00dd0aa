"""What `audit --bootstrap-server` runs, saves and says.

Shell scripts stand in for Kafka's tools, so no test opens a connection. tests/real_kafka uses the real tools."""

import json
import os
import re
import shlex
import signal
import subprocess
import time
from pathlib import Path

from assertions import has, same
from place import Place, source

SERVER = "127.0.0.1:9092"
SECRET = "s3cretHorseBattery"
QUICK = ["--pairs", "1", "--repair", "1m"]
JAAS = f'sasl.jaas.config = PlainLoginModule required username="ada" password="{SECRET}";'
TRACE = f"\tat org.apache.kafka.tools.TopicCommand.main(TopicCommand.java:80)\n{JAAS}\n"


def setting(key, value):
    return f"  {key}={value} sensitive=false synonyms={{STATIC_BROKER_CONFIG:{key}={value}}}\n"


OUTPUTS = {
    "kafka-topics": (
        "Topic: orders\tTopicId: WhR_De6JSHOkYOkrlXDgPw\tPartitionCount: 1\tReplicationFactor: 1\t"
        "Configs: cleanup.policy=compact,delete,min.insync.replicas=1\n"
        "\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: \n"
    ),
    "kafka-configs": (
        "All configs for broker 1 are:\n"
        + setting("node.id", 1)
        + setting("process.roles", "broker,controller")
        + setting("controller.quorum.voters", "1@127.0.0.1:9093")
        + setting("offsets.topic.replication.factor", 1)
        + "  min.insync.replicas=1 sensitive=false synonyms={DYNAMIC_DEFAULT_BROKER_CONFIG:min.insync.replicas=1, "
        "DEFAULT_CONFIG:min.insync.replicas=1}\n"
        "Default configs for brokers in the cluster are:\n"
    ),
    "kafka-features": (
        "Feature: metadata.version\tSupportedMinVersion: 3.0-IV1\tSupportedMaxVersion: 3.9-IV0\t"
        "FinalizedVersionLevel: 3.9-IV0\tEpoch: 42\n"
    ),
    "kafka-metadata-quorum": (
        "ClusterId:              RmVuY2Vwb3N0VGVzdDAwMQ\nLeaderId:               1\nLeaderEpoch:            1\n"
        "HighWatermark:          47\nMaxFollowerLag:         0\nMaxFollowerLagTimeMs:   0\n"
        "CurrentVoters:          [1]\nCurrentObservers:       []\n"
    ),
    "kafka-log-dirs": (
        "Querying brokers for log directories information\nReceived log directory information from brokers 1\n"
        '{"brokers":[{"broker":1,"logDirs":[{"partitions":[{"partition":"orders-0","size":0,"offsetLag":0,'
        '"isFuture":false}],"error":null,"logDir":"/var/kafka"}]}],"version":1}\n'
    ),
}
FILES = dict(zip(OUTPUTS, ["topics.txt", "configs.txt", "features.txt", "quorum.txt", "log-dirs.txt"], strict=False))
SAVED = {FILES[tool]: text for tool, text in OUTPUTS.items()}
# Starts a process, notes both process ids, and never ends by itself.
HANGS = 'sleep 60 & echo $$ $! > "$NOTES/pids.new"; mv "$NOTES/pids.new" "$NOTES/pids"; wait'


class Cluster:
    """A folder with five working tools, each of which notes its arguments."""

    def __init__(self, home="kafka", extension=".sh"):
        self.place = Place()
        self.root = Path(self.place.name)
        self.home, self.extension = home, extension
        self.place.env.update(NOTES=self.place.name, PATH=self.place.path("no-tools"))
        for tool, text in OUTPUTS.items():
            self.tool(tool, out=text)

    def script(self, tool):
        return self.root / self.home / "bin" / (tool + self.extension)

    def tool(self, tool, out="", err="", then="exit 0"):
        self.place.write(f"{tool}.out", out)
        self.place.write(f"{tool}.err", err)
        self.place.write(
            self.script(tool),
            f'#!/bin/sh\nPATH=/usr/bin:/bin\nprintf "%s\\n" "$@" > "$NOTES/{tool}.arguments"\n'
            f'cat "$NOTES/{tool}.out"\ncat "$NOTES/{tool}.err" >&2\n{then}\n',
        )
        self.script(tool).chmod(0o755)

    def words(self, *more):
        return ["audit", "--bootstrap-server", SERVER, f"--kafka-home={self.home}", "--out", "out", *QUICK, *more]

    def audit(self, *more, **options):
        return self.place.run(*self.words(*more), **options)

    def arguments(self):
        return {path.stem: path.read_text().splitlines() for path in self.root.glob("*.arguments")}

    def saved(self, out="out"):
        return {path.name: path.read_text() for path in (self.root / out / "collected").glob("*")}

    def survivors(self):
        """Returns the processes of HANGS that still run after a moment."""
        pids = self.place.read("pids").split()
        same(len(pids), 2)
        wait_until(lambda: not any(map(is_running, pids)), 5)
        return [pid for pid in pids if is_running(pid)]


def is_running(pid):
    try:
        return Path("/proc", pid, "stat").read_text().rpartition(") ")[2][0] not in "ZX"
    except OSError:
        return False


def wait_until(is_done, seconds):
    deadline = time.monotonic() + seconds
    while not is_done() and time.monotonic() < deadline:
        time.sleep(0.01)


def refused(cluster, result, cause, code=65):
    """Checks that the command ended with one short message that has no secret, and saved nothing."""
    has(result.err, cause)
    same((result.returncode, result.out, cluster.saved()), (code, "", {}))
    same(result.err.count("fencepost audit:"), 1)
    same([part for part in (SECRET, ".java:") if part in result.err], [])
    same(len([line for line in result.err.splitlines() if not line.startswith("running ")]) <= 3, True)


def test_commands():
    """Five read-only commands run, with the connection's options first, and their output is saved"""
    cluster = Cluster()
    cluster.audit("--command-config", cluster.place.write("client.properties", JAAS))
    connection = ["--bootstrap-server", SERVER, "--command-config", "client.properties"]
    wanted = {
        "kafka-topics": [*connection, "--describe"],
        "kafka-configs": [*connection, "--describe", "--all", "--entity-type", "brokers"],
        "kafka-features": [*connection, "describe"],
        "kafka-metadata-quorum": [*connection, "describe", "--status"],
        "kafka-log-dirs": [*connection, "--describe"],
    }
    same(cluster.arguments(), wanted)
    same(cluster.saved(), SAVED)


def test_path():
    """Tools without .sh are found in PATH, and get neither the standard input nor JMX_PORT"""
    cluster = Cluster(extension="")
    notes = '{ cat; echo "${JMX_PORT-unset} $KAFKA_OPTS"; } > "$NOTES/seen"'
    cluster.tool("kafka-topics", out=OUTPUTS["kafka-topics"], then=notes)
    cluster.place.write("first/kafka-topics.sh", "This file is not executable.\n")
    env = {"PATH": f"{cluster.root}/first::{cluster.root}/kafka/bin", "JMX_PORT": "9999", "KAFKA_OPTS": "-Da=b"}
    servers = f"SSL://{SERVER},[::1]:9093"
    cluster.place.run("audit", "--bootstrap-server", servers, "--out", "out", *QUICK, env=env, commands="typed\n")
    same(cluster.saved(), SAVED)
    same(cluster.place.read("seen"), "unset -Da=b\n")
    same(cluster.arguments()["kafka-topics"], ["--bootstrap-server", servers, "--describe"])


def test_odd_paths():
    """Spaces, shell characters and a leading dash in a path stay text"""
    odd = "-a b;$(touch made)'`touch made`*"
    cluster = Cluster(home=odd)
    config, out = cluster.place.write(odd + ".properties", JAAS), odd + " out"
    options = [f"--kafka-home={odd}", f"--command-config={config}", f"--out={out}"]
    result = cluster.place.run("audit", "--bootstrap-server", SERVER, *options, *QUICK)
    same(cluster.saved(out), SAVED)
    same(cluster.arguments()["kafka-topics"][2:4], ["--command-config", "./" + config])
    same(cluster.place.exists("made"), False)
    hint = re.search("offline: (.*)", result.err)[1]
    same(shlex.split(hint), ["fencepost", "audit", "--from", f"./{out}/collected/"])


def test_wrong_options():
    """A wrong option is refused before any tool runs"""
    cluster = Cluster()
    os.mkfifo(cluster.root / "pipe")
    live = ["--bootstrap-server", SERVER, "--kafka-home", "kafka"]
    servers = ["--delete:1", "localhost", "localhost:0", "localhost:65536", f"{SERVER},", f"ada:{SECRET}@{SERVER}"]
    cases = [([f"--bootstrap-server={each}", "--kafka-home", "kafka"], "takes HOST:PORT") for each in servers]
    cases += [([*live, "--command-config", each], "readable file") for each in (f"password={SECRET}", "pipe", "kafka")]
    cases += [
        ([*live, "--tool-timeout", "0s"], "--tool-timeout takes"),
        (["--bootstrap-server", SERVER, "--kafka-home", "nowhere"], "nowhere is not a folder"),
        (["leader-crash", "--command-config", "pipe"], "--command-config needs --bootstrap-server"),
        (["leader-crash", "--kafka-home", "kafka"], "--kafka-home needs --bootstrap-server"),
        (["leader-crash", "--tool-timeout", "1s"], "--tool-timeout needs --bootstrap-server"),
    ]
    for words, wanted in cases:
        result = cluster.place.run("audit", *words)
        has(result.err, wanted)
        same((result.returncode, SECRET in result.err, cluster.arguments()), (64, False, {}))


def test_missing_tool():
    """A missing required tool is named before any tool runs, and --kafka-home does not fall back to PATH"""
    cluster, other = Cluster(), Cluster()
    refused(cluster, cluster.place.run("audit", "--bootstrap-server", SERVER), "kafka-topics was found in PATH", 64)
    cluster.script("kafka-configs").unlink()
    result = cluster.audit(env={"PATH": str(other.root / "kafka/bin")})
    refused(cluster, result, "kafka-configs was found in kafka/bin", 64)
    same(cluster.arguments(), {})


def test_tenant():
    """A user who may describe topics but not brokers gets an audit with a warning"""
    cluster = Cluster()
    denial = "org.apache.kafka.common.errors.ClusterAuthorizationException: Cluster authorization failed.\n"
    cluster.tool("kafka-configs", out=JAAS, err=denial, then="exit 1")
    result = cluster.audit()
    same((result.returncode, SECRET in result.out + result.err), (0, False))
    has(result.err, "not authorized")


def test_causes():
    """A required tool's failure gives one message with the cause, without the tool's own text"""
    errors = "org.apache.kafka.common.errors."
    timed_out = f"ERROR {errors}TimeoutException: Timed out waiting for a node assignment.\n"
    cases = {
        "kafka-run-class.sh: line 353: exec: java: not found\n": "Java was not found",
        "java.lang.UnsupportedClassVersionError: TopicCommand\n": "Java is too old",
        f"WARN Connection to node -1 could not be established.\n{timed_out}": "the cluster is unreachable",
        "ConfigException: No resolvable bootstrap urls given\n": "host name does not resolve",
        f"{errors}SaslAuthenticationException: Authentication failed\n": "authentication failed",
        f"{errors}SslAuthenticationException: SSL handshake failed\n": "TLS handshake",
        f"{errors}ClusterAuthorizationException: Cluster authorization failed.\n": "not authorized",
        f"Failed to create new KafkaAdminClient\nValue not specified for key '{SECRET}'\n": "rejected its settings",
        timed_out: "the request timed out",
        f"{errors}UnknownServerException: {SECRET}\n": "exited with 1 (UnknownServerException)",
        f"{errors}{SECRET}\n": "exited with 1\n",
    }
    for tool in ("kafka-topics", "kafka-configs"):
        cluster = Cluster()
        for err, cause in cases.items():
            cluster.tool(tool, out=JAAS, err=err + TRACE, then="exit 1")
            if (tool, cause) == ("kafka-configs", "not authorized"):
                continue
            result = cluster.audit()
            refused(cluster, result, cause)
            has(result.err, f"{tool} failed")
        same("kafka-features" in cluster.arguments(), False)


def test_broken_tools():
    """A tool fails if it cannot start, is killed, prints something else, or reports an error with exit code 0"""
    cluster = Cluster()
    cluster.place.write(cluster.script("kafka-topics"), "#!/no/such/shell\n")
    refused(cluster, cluster.audit(), "could not be started")
    cluster.tool("kafka-topics", out=OUTPUTS["kafka-topics"], then="kill -TERM $$")
    refused(cluster, cluster.audit(), "signal 15 ended the tool")
    cluster.tool("kafka-topics", out=f"usage: {SECRET}\n")
    refused(cluster, cluster.audit(), "nothing in the expected format")
    cluster.tool("kafka-topics", out=OUTPUTS["kafka-topics"] + f"Error while executing topic command : {SECRET}\n")
    refused(cluster, cluster.audit(), "reported an error")
    cluster.tool("kafka-topics", out=OUTPUTS["kafka-topics"])
    cluster.tool("kafka-configs", out="All configs for broker 1 are:\n")
    refused(cluster, cluster.audit(), "nothing in the expected format")


def test_endless_output():
    """A tool that prints without end is stopped"""
    cluster = Cluster()
    cluster.tool("kafka-topics", then="exec cat /dev/zero")
    refused(cluster, cluster.audit(), "printed more than 64 MiB")


def test_timeout():
    """The timeout kills the tool and its children, even if they ignore SIGTERM or have closed their output"""
    for err, before, cause in [
        ("", "trap '' TERM; exec >&- 2>&-; ", "the tool timed out after 1 s"),
        ("WARN Connection to node -1 could not be established.\n", "", "unreachable (timed out after 1 s)"),
    ]:
        cluster = Cluster()
        cluster.tool("kafka-topics", err=err, then=before + HANGS)
        start = time.monotonic()
        refused(cluster, cluster.audit("--tool-timeout", "1s"), cause)
        same((time.monotonic() - start < 30, cluster.survivors()), (True, []))


def test_lingering_child():
    """A tool's leftover child neither delays the collection nor survives it, and much logging blocks nothing"""
    cluster = Cluster()
    then = "head -c 3000000 /dev/zero >&2; " + HANGS.replace("wait", "exit 0")
    cluster.tool("kafka-topics", out=OUTPUTS["kafka-topics"], then=then)
    cluster.audit("--tool-timeout", "20s")
    same((cluster.saved(), cluster.survivors()), (SAVED, []))


def test_interrupt():
    """Ctrl-C, SIGTERM and SIGHUP end the program and leave no child"""
    for number, code in [(signal.SIGINT, 130), (signal.SIGTERM, -signal.SIGTERM), (signal.SIGHUP, -signal.SIGHUP)]:
        cluster = Cluster()
        cluster.tool("kafka-topics", then=HANGS)
        with subprocess.Popen(
            [cluster.place.program, *cluster.words()],
            cwd=cluster.root,
            env=cluster.place.env,
            stderr=subprocess.DEVNULL,
            preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_DFL),  # the tests may run under nohup
        ) as program:
            wait_until((cluster.root / "pids").exists, 30)
            program.send_signal(number)
            same(program.wait(timeout=30), code)
        same((cluster.survivors(), cluster.saved()), ([], {}))


def test_optional_tools():
    """An optional tool that is missing or fails costs one line, and its earlier file is removed"""
    cluster = Cluster()
    cluster.audit()
    cluster.script("kafka-features").unlink()
    cluster.tool("kafka-metadata-quorum", err="errors.UnsupportedVersionException\n" + TRACE, then="exit 1")
    cluster.tool("kafka-log-dirs", out="Querying brokers for log directories information\n")
    lines = [line.partition("continuing without ")[2] for line in cluster.audit().err.splitlines()]
    wanted = [
        "kafka-features: no executable kafka-features.sh or kafka-features was found in kafka/bin",
        "kafka-metadata-quorum: the cluster does not support the request",
        "kafka-log-dirs: the tool printed nothing in the expected format",
    ]
    same([line for line in lines if line], wanted)
    kept = {name: SAVED[name] for name in ("topics.txt", "configs.txt")}
    same(cluster.saved(), kept)
    # A collection that fails leaves the earlier one whole.
    cluster.tool("kafka-topics", out=OUTPUTS["kafka-topics"].replace("orders", "newer"))
    cluster.tool("kafka-configs", then="exit 1")
    same((cluster.audit().returncode, cluster.saved()), (65, kept))


def test_no_topics():
    """An empty list of topics is no failure, but the command says that ACLs can hide topics"""
    cluster = Cluster()
    cluster.audit()
    cluster.tool("kafka-topics", out="[0.002s][warning][os] a message of the JVM\n")
    has(cluster.audit().err, "Kafka hides the topics that the user may not Describe")
    same(sorted(cluster.saved()), sorted(set(SAVED) - {"topics.txt"}))


def test_unwritable_folder():
    """A folder that cannot be made is reported"""
    cluster = Cluster()
    cluster.place.write("out", "a file\n")
    result = cluster.audit()
    same((result.returncode, result.out), (64, ""))
    has(result.err, "cannot make the folder out")


def test_edited_collection():
    """An edited collection stays, the next one gets its own folder, and an offline audit keeps its input"""
    cluster = Cluster()
    cluster.audit()
    same(cluster.place.run("audit", "--from", "out/collected", "--out", "out", *QUICK).err.count("kept"), 0)
    same(cluster.saved(), SAVED)
    cluster.place.write("out/collected/topics.txt", "my notes")
    has(cluster.audit().err, "kept out/collected/topics.txt", "--from out/collected-2/")
    same(cluster.saved(), {**SAVED, "topics.txt": "my notes"})
    same({name: cluster.place.read(f"out/collected-2/{name}") for name in SAVED}, SAVED)


def test_secrets():
    """No secret from a tool's logs, a broker's settings or a topic's settings is saved or printed"""
    cluster = Cluster()
    logged = f"[2025-01-01 00:00:00,000] INFO AdminClientConfig values:\n\t{JAAS}\n  password={SECRET}\n"
    logged += f'{{"level":"INFO","message":"{SECRET}"}}\nTopic: {SECRET}\nAll configs for broker {SECRET} are:\n'
    settings = (
        setting("sasl.oauthbearer.token.endpoint.url", f"https://ada:{SECRET}@login.invalid/")
        + setting("vendor.list", f"a, STATIC_BROKER_CONFIG:broker.rack={SECRET}")
        + setting("vendor.lines", f"first\n  {SECRET}=1\n{SECRET}")
        + f"  vendor.password={SECRET} sensitive=true synonyms={{STATIC_BROKER_CONFIG:vendor.password={SECRET}}}\n"
        + f"  broker.rack=a sensitive=false synonyms={{STATIC_BROKER_CONFIG:vendor.rack={SECRET}, {SECRET}}}\n"
    )
    redacted = (
        "  sasl.oauthbearer.token.endpoint.url=null sensitive=false synonyms={}\n"
        "  vendor.list=null sensitive=false synonyms={}\n"
        "  vendor.password=null sensitive=true synonyms={}\n"
        "  broker.rack=a sensitive=false synonyms={STATIC_BROKER_CONFIG:vendor.rack=null}\n"
    )
    for tool, text in OUTPUTS.items():
        planted = text.replace("Default configs", settings + "Default configs")
        planted = planted.replace("delete,", f"delete,confluent.token={SECRET},{SECRET},{SECRET}=1,")
        cluster.tool(tool, out=(logged + planted + logged).replace("\n", "\r\n"), err=logged)
    result = cluster.audit("--command-config", cluster.place.write("client.properties", JAAS))
    configs = SAVED["configs.txt"].replace("Default configs", redacted + "Default configs")
    same(cluster.saved(), {**SAVED, "configs.txt": configs})
    written = [path.read_text() for path in (cluster.root / "out").rglob("*") if path.is_file()]
    same([text for text in [result.out, result.err, *written] if SECRET in text], [])


def test_offline():
    """The printed command repeats the audit without the tools, and gives the same findings"""
    cluster = Cluster()
    live = cluster.audit("--format", "json")
    same((live.returncode, live.err if live.returncode else ""), (0, ""))
    for tool in OUTPUTS:
        cluster.script(tool).unlink()
    hint = shlex.split(re.search("offline: fencepost (.*)", live.err)[1])
    first = json.loads(live.out)
    second = json.loads(cluster.place.run(*hint, "--out", "out", *QUICK, "--format", "json").out)
    same((first["kafka"], first["mode"]), ("3.9", "kraft"))
    same(second["findings"], first["findings"])
    losses = [each for each in first["findings"] if each["title"].startswith("DATA LOSS")]
    same([each["failures"] for each in losses if "orders" in each["topics"]], [1])


def test_manual():
    """The commands of docs/guide/audit.md work as printed"""
    cluster = Cluster(home="kafka_2.13-3.9.1")
    cluster.place.write("client.properties", JAAS)
    commands = re.findall(r"^fencepost (.*)", source("docs/guide/audit.md").replace("\\\n", ""), re.M)
    same(len(commands), 3)
    for command in commands:
        env = {"PATH": str(cluster.script("kafka-topics").parent)}
        result = cluster.place.run(*shlex.split(command), *QUICK, env=env)
        same((command, result.returncode, result.err if result.returncode else ""), (command, 0, ""))


def test_unreadable_optional_output():
    """An optional output that the audit would refuse is dropped with one line"""
    for old, new in [("orders-0", "orders-200000"), ('"version":1}', "")]:
        cluster = Cluster()
        cluster.tool("kafka-log-dirs", out=OUTPUTS["kafka-log-dirs"].replace(old, new))
        result = cluster.audit()
        has(result.err, "continuing without kafka-log-dirs: an audit cannot read the output: ")
        same((result.returncode, "log-dirs.txt" in cluster.saved()), (0, False))
