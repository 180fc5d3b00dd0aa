"""The parts of the player of `fencepost rehearse` that need neither Java nor a cluster."""

import dataclasses
import hashlib
import os
import struct
import tempfile
import zipfile
from pathlib import Path
from unittest import mock

from assertions import has, same
from fencepost_player.cluster.settings import server_settings
from fencepost_player.cluster.state import State
from fencepost_player.errors import RehearsalError
from fencepost_player.facts import AssignmentChanged, PartitionState, QuorumRole, Timed
from fencepost_player.faults.cuts import Cuts, directions_of
from fencepost_player.faults.triggers import Trigger
from fencepost_player.kafka_files.metadata_log import committed_batches
from fencepost_player.kafka_files.record_batches import Batch, LogTail, batches_of
from fencepost_player.machines import tools
from fencepost_player.machines.real import disks
from fencepost_player.machines.real.delay_line import PacketQueue
from fencepost_player.machines.real.network import addresses_of
from fencepost_player.recordings.overload import signs_of_overload
from fencepost_player.refusals import refusals_of
from fencepost_player.releases import distribution
from fencepost_player.releases.java import java_command, properties_text
from fencepost_player.releases.own_classes import replaced_classes
from fencepost_player.script import Condition, FactPattern, Producer, Script, Server, Step, Target, Topic
from fencepost_player.workloads.client_log import Event
from fencepost_player.workloads.clients import hosts_of_clients
from fencepost_player.workloads.consumer import consumer_result
from fencepost_player.workloads.deliveries import check_reads, checked_reads, checked_writes
from fencepost_player.workloads.producer import count_reordered, producer_result

P1 = Producer("p1", "t", None, 1000, 100_000, 1, 100, 0, [], {})
SCRIPT = Script(
    name="example",
    mode="kraft",
    version="3.9",
    zookeeper_tick_ms=2000,
    features={},
    servers=[
        *(Server(f"c{n}", 100 + n, ["controller"], True, True, False, False, {}) for n in (1, 2, 3)),
        *(Server(f"b{n}", n, ["broker"], False, False, False, False, {}) for n in (1, 2, 3)),
    ],
    controller_at_0="c1",
    topics=[Topic("t", [[3, 1, 2]], {}, True)],
    producers=[P1],
    consumers=[],
    steps=[],
    until_ms=60_000,
    scenario={},
)


def partition_state(t, leader, isr):
    return Timed(t, PartitionState("t-0", leader, 1, 1, isr))


def error_of(function, *arguments):
    try:
        function(*arguments)
    except RehearsalError as error:
        return error
    raise AssertionError("there was no error")


def test_overlapping_cuts():
    """A direction opens only when the last cut that covers it ends, or when it is healed"""
    cuts = Cuts()
    wide = cuts.add(directions_of(["b1"], ["b2", "b3"], one_way=False))
    narrow = cuts.add(directions_of(["b1"], ["b2"], one_way=True))
    same(cuts.end(wide), {("b2", "b1"), ("b1", "b3"), ("b3", "b1")})
    same(cuts.blocked(), {("b1", "b2")})
    cuts.heal({("b1", "b2")})
    same((cuts.blocked(), cuts.end(narrow)), (set(), set()))


def test_roles():
    """A role names the nodes that have it now, and nobody if it is vacant"""
    state = State(SCRIPT)

    def resolve(role, rank=0):
        return state.resolve([Target(role=role, partition="t-0", rank=rank)])

    same((resolve("leader"), resolve("controller"), resolve("replica", 1)), ([], [], ["b1"]))
    state.apply(partition_state(0, 2, [2, 3]).fact)
    same((resolve("leader"), resolve("follower"), resolve("isr")), (["b2"], ["b3"], ["b2", "b3"]))
    state.apply(AssignmentChanged("t-0", [2, 3]))
    same((resolve("replica", 1), resolve("replica", 2)), (["b3"], []))
    state.apply(QuorumRole("c2", 102, "leader", 2))
    state.apply(QuorumRole("c1", 101, "leader", 1))
    same(resolve("controller"), ["c2"])
    state.set_running({"c1", "c3"})
    same(resolve("controller"), ["c1"])
    state.apply(QuorumRole("c1", 101, "resigned", 1))
    same(resolve("controller"), [])


def test_trigger_by_fact():
    """A fact triggers a step if all given fields agree, after "since", and as often as "times" says"""
    pattern = FactPattern("partition_state", {"leader": "b2", "isr": "b3 b2"})
    trigger = Trigger(Step("crash", "", when=pattern, waits_from_ms=5000, after_ms=500, times=2))
    facts = [partition_state(1004, 2, [2, 3]), partition_state(1006, 3, [2, 3]), partition_state(1007, 2, [2])]
    facts += [partition_state(t, 2, [2, 3]) for t in (1008, 1009, 1010)]
    same(trigger.firings(facts, State(SCRIPT), zero=1000, now=11), [8.5, 9.5])
    same(trigger.firings(facts, State(SCRIPT), zero=1000, now=12), [])


def test_trigger_by_state():
    """A state triggers a step when it comes true, and not while it stays true"""
    state = State(SCRIPT)
    trigger = Trigger(Step("crash", "", when_state=Condition("isr", "t-0", nodes=["b1", "b2", "b3"]), times=3))
    due = []
    for now, isr in enumerate([[3, 1, 2], [3, 1], [3, 1, 2], [1, 2, 3]]):
        state.apply(partition_state(now, 3, isr).fact)
        due += trigger.firings([], state, zero=0, now=now)
    same(due, [2])


def test_commits():
    """A batch counts as committed only if a majority has reached it in the newest epoch"""

    def log(*epochs):
        return [Batch(offset, offset + 1, epoch, False, b"") for offset, epoch in enumerate(epochs)]

    def committed(logs, start=0):
        return [(batch.base_offset, batch.leader_epoch) for batch in committed_batches(logs, start)]

    same(committed([log(1, 1, 1), log(1, 1), log(1)]), [(0, 1), (1, 1)])
    same(committed([log(1, 1, 1, 1), log(1, 2), log(1, 2)], start=1), [(1, 2)])  # the longest log is a zombie's
    same(committed([log(1, 1, 3), log(1, 1), log(1, 2)]), [])  # figure 8 of the Raft paper
    same(committed([log(1, 1), log(1)]), [(0, 1)])
    same(committed([[], [], []]), [])


def test_incomplete_batch():
    """A batch that is cut off at the end of a segment is left out"""
    batch = struct.pack(">qiibIhiq22xi", 7, 49, 3, 2, 0, 0, 4, 0, 0)
    same([(b.base_offset, b.end_offset, b.leader_epoch) for b in batches_of(batch + batch[:-1])], [(7, 12, 3)])


def test_harms():
    """Missing, duplicated and reordered records are counted for each replica"""
    acks = [Event(t, "ack", ["0", str(value)]) for value, t in enumerate([1.0, 1.1, 4.0, 4.1, 9.0])]
    values = {"t-0": {"b1": [0, 2, 3, 1, 2, 3], "b2": [0, 3]}}
    result = producer_result(P1, acks, values, end=10.0)["partitions"]["0"]
    same(result["acked_but_missing"], {"b1": 1, "b2": 3})
    same((result["duplicated"], result["reordered"]), ({"b1": 2, "b2": 0}, {"b1": 1, "b2": 0}))
    same(result["silent"], [[1.1, 4.0], [4.1, 9.0]])
    same(producer_result(P1, acks, values, end=20.0)["partitions"]["0"]["silent"][-1], [9.0, 20.0])
    same(count_reordered([3, 0, 1, 2, 4, 0]), 3)


def test_reads():
    """What a consumer has read is checked against the final log, record by record"""
    log = {offset: (0, offset) for offset in range(12)}
    reads = [(1, (0, 1)), (2, (0, 2)), (2, (0, 2)), (3, (1, 0)), (4, (1, 1)), (6, (0, 6))]
    same(check_reads(reads, log), {"repeated": 1, "skipped": 3, "vanished": 2, "unread": 5})


def test_late_reads():
    """A read waits from the time when its record was due, also if the record is never written"""
    acks = [Event(6.0 if 20 <= n < 50 else P1.due(n), "ack", ["0", str(n)]) for n in range(90)]
    reads = [Event(ack.t, "read", ["1", f"0:{n}:0:{n}"]) for n, ack in enumerate(acks)]
    consumer = mock.Mock(topic="t", start_ms=0, config={})
    late = checked_reads(consumer, [P1], {"p1": acks, consumer.name: reads}, {}, 20.0, {})["late"]
    same([(row["from"], row["to"]) for row in late], [(3.0, 6.0), (10.0, 20.0)])


def test_reads_of_missing_records():
    """A consumer waits for an acknowledged record until a new leader lacks it, or until the consumer has passed it"""
    acks = [Event(P1.due(n), "ack", ["0", str(n)]) for n in range(100)]
    reads = [Event(P1.due(n), "read", ["1", f"0:{n}:0:{n}"]) for n in range(100) if not 20 <= n < 70]
    consumer = mock.Mock(topic="t", start_ms=0, config={})

    def late(elections, log=(), seen=reads):
        events, logs = {"p1": acks, consumer.name: seen}, {"t-0": {n: (0, n) for n in log}}
        rows = checked_reads(consumer, [P1], events, logs, 20.0, {"t-0": elections})["late"]
        return [(row["from"], row["to"]) for row in rows]

    same(late([-1, 6.0]), [(3.0, 6.0)])  # the deposed leader's later acknowledgements are lost at once
    same(late([-1], log=range(100)), [(3.0, 8.0)])
    same(late([-1], log=range(100), seen=reads[20:]), [])  # it began at the end of the log
    same(late([-1], log=range(100), seen=[]), [(1.0, 20.0)])


def test_late_writes():
    """Records that wait for a second form a late period, and unanswered records wait until the end"""
    acks = [Event(6.0 if 20 <= n < 50 else P1.due(n), "ack", ["0", str(n)]) for n in range(90)]
    result = checked_writes(P1, acks, end=14.0)
    same([(row["from"], row["to"], row["longest_stall"]) for row in result["late"]], [(3, 6, 3), (10, 14, 4)])
    same(result["slowest"], 3)


def test_delayed_packets():
    """Delays add up, and a packet does not overtake another one when a delay ends"""
    queue, way = PacketQueue(), b"12345678"
    first, second, other = (bytes(22) + way + rest for rest in (b"port1", b"port2", b"else3"))
    queue.delays = {way: [(250_000, 0), (500_000, 0)]}
    queue.add(first, 1)
    queue.delays = {}
    queue.add(second, 1.25)
    queue.add(other, 1.5)
    same([(queue.time_to_next(1.5), queue.pop()) for _ in range(3)], [(0, other), (0.25, first), (0.25, second)])


def test_busy_machine():
    """A fenced broker, a slow start and a late first acknowledgement are deviations, unless a fault explains them"""

    def signs(paused, t=3, stored=(), starts=(), first_ack=1.3):
        faults = [{"t": t, "what": "pause", "who": [paused]}]
        return " ".join(signs_of_overload(SCRIPT, faults, {"starts": starts, "first_ack": {"p1": first_ack}}, stored))

    fence = [{"t": 12.0, "fact": "broker_changed", "broker": 2, "fenced": True}]
    same((signs("b2", stored=fence), signs("c1", stored=fence)), ("", ""))
    has(signs("b1", stored=fence), "b2 lost its session at 12.0 s")
    has(signs("b2", t=13, stored=fence), "b2 lost its session at 12.0 s")
    starts = [{"node": "b1", "started": 2, "up": 4}, {"node": "b2", "started": 2, "up": 14}]
    same(signs("b2", starts=starts), "")
    has(signs("b3", starts=starts), "too busy: b2 needed 12.0 s to start")
    same(signs("b1", first_ack=5), "")
    has(signs("b1", t=10, first_ack=5), "p1 waited 4.0 s")


def test_hosts_of_clients():
    """Clients share a host unless a cut or their versions separate them"""
    producers = [dataclasses.replace(P1, name=f"p{n}", version="2.8" if n == 4 else None) for n in (1, 2, 3, 4)]
    cut = Step("cut", "", sources=[Target("p2")], to=[Target("b1")])
    hosts = hosts_of_clients(dataclasses.replace(SCRIPT, producers=producers, steps=[cut]))
    same(hosts, {"p1": "p1+p3", "p2": "p2", "p3": "p1+p3", "p4": "p4"})


def test_refusals():
    """What cannot be played is refused by its key"""

    def keys(*steps, release="3.9.1", is_root=True):
        sentences = refusals_of(dataclasses.replace(SCRIPT, steps=list(steps)), release, is_root)
        return [sentence.split(":")[0] for sentence in sentences]

    power_loss = Step("power_loss", "", at_ms=1, who=[Target("b1")])
    same((keys(power_loss), keys(power_loss, is_root=False)), ([], ['"power_loss"']))
    same(keys(Step("lose", ""), Step("lose", ""), Step("pause", "", who=[Target("p1")])), ['"lose"', '"pause"'])
    same(keys(Step("crash", "", when=FactPattern("truncates", {"node": "b1"}))), [])
    same(keys(Step("crash", "", when=FactPattern("truncates", {"from": "3"}))), ['"when"'])
    same(keys(Step("crash", "", when_state=Condition("high_watermark"))), ['"when"'])
    same((keys(release="2.5.1"), keys(release="3.2.0")), (['"version"'], ['"mode"']))


def test_settings_stay_inside():
    """A scenario cannot point a server at other folders or addresses, or add lines to its configuration"""
    config = {
        "log.dirs": "/srv",
        "metadata.log.dir": "/srv",
        "advertised.listeners": "x",
        "broker.rack": "é\nlog.dir=/",
    }
    server = dataclasses.replace(SCRIPT.server("b1"), config=config)
    lines = properties_text(server_settings(SCRIPT, server, addresses_of(SCRIPT.processes))).splitlines()
    same([line for line in lines if line.startswith(("log.dir", "metadata.log", "advertised"))], ["log.dirs=b1/data"])
    has(lines, r"broker.rack=\u00e9\u000alog.dir=/")


def test_own_classes():
    """The user's classes come first, the first entry wins, and a class path without an effect is refused"""
    with tempfile.TemporaryDirectory() as name:
        folder, released, fix = Path(name, "classes"), Path(name, "kafka.jar"), Path(name, "fix.jar")
        for path, names in [(released, "ABC"), (fix, "ABD")]:
            with zipfile.ZipFile(path, "w") as jar:
                for each in names:
                    jar.writestr(f"org/{each}.class", path.name)
        (folder / "org").mkdir(parents=True)
        (folder / "org/A.class").write_text("own")
        kafka = distribution.Kafka("4.4.0", [released], (folder, fix))
        has(java_command(kafka, "Main", []), f"{folder}:{fix}:{released}:.")
        digests = {"org.A": hashlib.sha256(b"own").hexdigest(), "org.B": hashlib.sha256(b"fix.jar").hexdigest()}
        same(replaced_classes(kafka), digests)
        for entry, words in [("org", "replaces no class"), ("org/A.class", "neither a folder nor a jar")]:
            has(str(error_of(replaced_classes, dataclasses.replace(kafka, own_classes=(folder / entry,)))), words)


def test_consumer_sources():
    """A consumer's fetches of one partition do not use up the rows of another"""
    fetches = [("t-0", 1), ("t-1", 2)] * 100 + [("t-0", 3)]
    lines = [
        f"[1970-01-01 00:00:01,000] fetch request for partition {partition} at position "
        f"FetchPosition{{offset=0}} to node host (id: {broker}"
        for partition, broker in fetches
    ]
    asked = consumer_result([], lines, 0, 10)["asked"]
    same([(row["partition"], row["asks"]) for row in asked], [("t-0", 1), ("t-1", 2), ("t-0", 3)])


def test_log_tail():
    """A log's tail skips what is no longer wanted, and notices a truncation that leaves the size unchanged"""

    def log_of(*epochs):
        return b"".join(struct.pack(">qiib44x", offset, 49, epoch, 2) for offset, epoch in enumerate(epochs))

    with tempfile.TemporaryDirectory() as name:
        tail = LogTail(Path(name))
        for epochs, wanted in [((1, 1, 1, 1), [0, 1, 2, 3]), ((1,) * 5, [2, 3, 4]), ((1, 2, 2, 2, 2), [0, 1, 2, 3, 4])]:
            Path(name, "0.log").write_bytes(log_of(*epochs))
            same([batch.base_offset for batch in tail.read(2)], wanted)


def test_missing_tools():
    """One message names all missing programs and their packages"""
    with tempfile.TemporaryDirectory() as empty, mock.patch.dict(os.environ, PATH=empty):
        error = error_of(tools.require_tools, ["mvn"])
    same(error.exit_code, 69)
    has(str(error), "lacks java, javac, ip,")
    has(str(error), "apt-get install default-jdk-headless iproute2 util-linux mount maven")


def test_write_back():
    """A file is flushed 30 s after its first change since it was last on the disk, and an unchanged file never is"""
    with tempfile.TemporaryDirectory() as parent, mock.patch.object(disks, "run"), mock.patch("os.fsync") as fsync:
        segment = Path(parent, "b1", "data", "0.log")
        segment.parent.mkdir(parents=True)
        segment.touch()
        segment.with_suffix(".index").touch()
        disk = disks.Disk(Path(parent, "b1"))
        disk.flush()
        flushed_at = []
        for second in range(80):
            if second in (7, 20):
                os.utime(segment, (second, second))
            fsync.reset_mock()
            disk.write_back(second)
            flushed_at += [second] * fsync.call_count
    same(flushed_at, [40])
