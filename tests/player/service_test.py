"""Instances, the feed, and the groups of the user's program, without a JVM."""

import struct
import tempfile
from contextlib import chdir, contextmanager
from dataclasses import replace
from pathlib import Path
from unittest import mock

from saved_looks import KRAFT, saved

from assertions import has, same
from fencepost_player.application.environment import OWN_FILES
from fencepost_player.application.feed import FeedWriter
from fencepost_player.application.feed_verdict import FeedVerdict
from fencepost_player.application.group_story import GroupStory
from fencepost_player.application.groups import GroupState, GroupWatch
from fencepost_player.application.output import committed_contents
from fencepost_player.application.processes import Application
from fencepost_player.application.refusals import refusals_of_options, refusals_of_step
from fencepost_player.application.work import Work
from fencepost_player.cluster.settings import data_folder
from fencepost_player.cluster.state import Partition, State
from fencepost_player.facts import PartitionState, TopicCreated
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.invariants.looks import LogChanged
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.group_members import Member
from fencepost_player.kafka_files.record_batches import batches_of
from fencepost_player.kafka_files.stored_records import Record
from fencepost_player.script import Feed, Producer, Step, Target

FEED, LOG = Feed("orders", [b"a", b"b", b"c"], 50_000), "__consumer_offsets-0"
ONE = replace(saved(KRAFT)[0], on_kafka={"application": True}, producers=[], consumers=[])
TWO = replace(ONE, instance_count=2, feed=FEED)
FIRST, SECOND = TWO.instances
ADDRESSES = {FIRST: "10.0.0.1", SECOND: "10.0.0.2"}


def new_agenda():
    """Its time is the member `t`."""
    agenda = Agenda(mock.Mock(), 0, 1000, mock.Mock())
    agenda.t, agenda.now = 0.0, lambda: agenda.t
    return agenda


def new_process(*_):
    return mock.Mock(poll=mock.Mock(return_value=None), take_deaths=list)


@contextmanager
def new_folder():
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        OWN_FILES.mkdir()
        yield


def answer(feed, agenda, *lines):
    with (OWN_FILES / "feed-answers.txt").open("a") as file:
        file.writelines(f"{line}\n" for line in lines)
    feed.poll(agenda)


def text(word):
    return struct.pack(">h", len(word)) + word.encode()


def batch(offset, key, value, attributes=0, producer=0):
    """Has one record."""

    def varint(number):
        return bytes([2 * number]) if number < 64 else bytes([2 * number & 0x7F | 0x80, number >> 6])

    body = bytes(3) + varint(len(key)) + key + varint(len(value)) + value + b"\0"
    rest = struct.pack(">ibIhiq8xq6xi", 0, 2, 0, attributes, 0, 0, producer, 1) + varint(len(body)) + body
    return struct.pack(">qi", offset, len(rest)) + rest


def test_names():
    """The name of the application stands for all instances, and a missing instance is refused with its cure"""
    same(State(TWO).resolve([Target("application"), Target(SECOND)]), ["application-1", "application-2"])
    same(State(ONE).resolve([Target("application")]), ["application"])
    same(refusals_of_step(TWO, Step("crash", "", who=[Target(SECOND)])), [])
    has(
        *refusals_of_step(TWO, Step("cut", "", to=[Target("application-3")])), "add --instances 3", "1 to application-2"
    )
    same(refusals_of_step(ONE, Step("crash", "", who=[Target(FIRST)]))[0].rpartition("; ")[2], "write application")
    has(*refusals_of_step(TWO, Step("wipe", "", who=[Target(FIRST)])), "can only crash")


def test_refused_feeds():
    """A feed needs a topic that no client of the scenario uses, and that no step deletes"""
    same([*refusals_of_options(TWO, has_command=True)], [])
    producers = [replace(each, topic="orders") for each in saved(KRAFT)[0].producers]
    has(*refusals_of_options(replace(TWO, producers=producers), has_command=True), "uses orders too")
    steps = [Step("delete_topic", "", topic="orders")]
    has(*refusals_of_options(replace(TWO, steps=steps), has_command=True), "must exist throughout")


def test_exits():
    """The application has passed only when every instance has exited with 0"""
    processes = {host: new_process() for host in TWO.instances}
    application = Application(TWO, Path(), {host: lambda _, p=each: p for host, each in processes.items()})
    application.begin(new_agenda())
    for host, results in ((FIRST, 0), (SECOND, 1)):
        processes[host].poll.return_value = 0
        same((len([*application.poll()]), application.has_exited), (results, bool(results)))


def test_count_before():
    """A producer also sends the burst that is due at "until" itself, as the program counts them"""
    producer = Producer("p", "t", None, 1000, 400_000, 2, 100, 10, [], {})
    same([producer.count_before(ms) for ms in (0, 1000, 1399, 1400, 10**6)], [0, 2, 2, 4, 100])


def test_groups_on_disk():
    """The leader's log gives the members and commits of both protocols, and a new leader's log replaces them"""

    def sized(data):
        return struct.pack(">i", len(data)) + data

    assignment = b"\0\0" + struct.pack(">i", 1) + text("orders") + struct.pack(">iii", 2, 0, 2)
    member = text("m") + b"\xff\xff" + text("c") + text("/10.0.0.1") + bytes(8) + sized(b"") + sized(assignment)
    classic = b"\0\3" + text("consumer") + struct.pack(">i", 7) + bytes(12) + b"\0\0\0\1" + member
    commit = b"\0\1" + text("g") + text("orders") + bytes(4)
    with new_folder():
        state = State(ONE, partitions={LOG: Partition("b1", ["b1"])})
        watch = GroupWatch(ONE, state)
        watch.note([TopicCreated("orders", topic_id="A" * 22)])
        common = batch(0, b"\0\2" + text("g"), classic) + batch(1, commit, struct.pack(">hq", 3, 5))
        common += batch(2, b"\0\5" + text("h") + text("m"), b"\0\0\0\0\2c\x0a/10.0.0.2")
        common += batch(3, b"\0\x08" + text("h") + text("m"), bytes(11) + b"\2" + bytes(16) + b"\2\0\0\0\1\0")
        for broker, data in (("b1", common + batch(4, commit, struct.pack(">hq", 3, 9))), ("b2", common)):
            (data_folder(broker) / LOG).mkdir(parents=True)
            (data_folder(broker) / LOG / f"{0:020}.log").write_bytes(data)
        group = GroupState({"m": Member("10.0.0.1", (("orders", 0), ("orders", 2)))}, 7, {"orders-0": 9})
        found = {name: after for name, _, after in watch.changes(None)}
        same(found, {"g": group, "h": GroupState({"m": Member("10.0.0.2", (("orders", 1),))})})
        same([*watch.changes(None)], [])
        state.partitions[LOG] = Partition("b2", ["b2"])
        same([*watch.changes(set())], [("g", group, replace(group, offsets={"orders-0": 5}))])


def test_story():
    """Commits share a line until a fault, a stall or a rebalance, and a lower offset gets its own line"""
    agenda, state = new_agenda(), GroupState()
    story = GroupStory(agenda, ADDRESSES)

    def change(t, **members):
        nonlocal state
        agenda.t, before, state = t, state, replace(state, **members)
        story.tell("g", before, state)

    change(1, members={"m": Member("10.0.0.2", tuple(("t", n) for n in (0, 1, 2, 5)))}, generation=1)
    for t in (2, 3, 4, 20):
        change(t, offsets={"t-0": t, "t-1": 1})
    agenda.note({"what": "crash"}, 21)
    change(21, offsets={"t-0": 21}, commits_in_transactions=True)
    change(22, offsets={"t-0": 3}, members={}, generation=2)
    expected = [
        "g rebalances · generation 1 · app-2 has t-0..2,5",
        "g commits 3 times until 4.000 s · t-0 at 4, t-1 at 1",
        "g commits · t-0 at 20",
        "g commits in a transaction · t-0 at 21",
        "g goes back to earlier offsets · t-0 at 3",
        "g is empty · generation 2",
    ]
    same([row["what"] for row in agenda.story], expected)


def test_output():
    """Only committed records count as output"""
    commit, abort = (struct.pack(">hh", 0, kind) for kind in (1, 0))
    rows = [(b"a", 0, 0), (b"b", 0x10, 1), (b"c", 0x10, 2), (abort, 0x30, 1), (commit, 0x30, 2), (b"d", 0x10, 1)]
    log = b"".join(batch(at, key, b"v", flags, producer) for at, (key, flags, producer) in enumerate(rows))
    same([key for key, _ in committed_contents(batches_of(log))], [b"a", b"c"])


def test_damage():
    """The leader's log must have each fed record once, unless retention has removed it"""

    def damage(keys, start=0):
        stored = Stored(TWO)
        stored.apply(PartitionState("orders-0", 1, 0, 0, [1]))
        records = [Record(at, 0, key, key, producer_id=7) for at, key in enumerate(keys, start)]
        stored.apply(LogChanged("b1", "orders-0", start, [], records))
        return feed.damage(stored)

    with new_folder():
        feed = FeedWriter(FEED, "", new_process)
        answer(feed, new_agenda(), "ack 0 0 0", "ack 1 0 1", "ack 2 0 2")
        same((feed.is_over, feed.records_behind({}), feed.records_behind({"orders-0": 2})), (True, 3, 1))
        same((damage("012"), damage("2", start=2)), ("", ""))
        has(damage("02"), "has lost 2")
        has(damage("0122"), "1 of the fed records twice")


class Service:
    """Both instances have joined at 1 s, and the first one has the only partition. The feed runs from 2 to 4 s."""

    def __init__(self):
        self.agenda, self.feed = new_agenda(), FeedWriter(FEED, "", new_process)
        self.application = Application(TWO, Path(), dict.fromkeys(TWO.instances, new_process), self.feed)
        members = {"a": Member(ADDRESSES[FIRST], (("orders", 0),)), "b": Member(ADDRESSES[SECOND])}
        self.group = GroupState(members)
        cluster = mock.Mock(application=self.application, network=mock.Mock(addresses=ADDRESSES))
        self.work = Work(cluster, Stored(TWO), mock.Mock(groups={"g": self.group}, is_unreadable=False), self.feed)
        self.verdict = FeedVerdict(mock.Mock(agenda=self.agenda), mock.Mock(), self.application, self.work)
        self.application.begin(self.agenda)

    def look(self, t, *answers, committed=None):
        self.agenda.t = t
        self.work.note_faults()
        self.group.offsets |= {} if committed is None else {"orders-0": committed}
        answer(self.feed, self.agenda, *answers)
        self.work.note(self.agenda, [])

    def play(self, faults=(), last_commit=3):
        """A fault has its time, its kind, its host and its length."""
        looks = {1: [], 2: ["ack 0 0 0"], 3: ["ack 1 0 1"], 4: ["ack 2 0 2"]}
        for t in range(1, 9):
            self.look(t, *looks.get(t, []), committed=min(t - 1, last_commit) if t > 1 else None)
            for _, kind, host, for_ms in (each for each in faults if each[0] == t):
                self.agenda.note({"what": kind}, t)
                self.application.inject(kind, [host])
                self.application.note_step(Step(kind, kind, for_ms=for_ms), Effect([host]))
                self.application.inject("start", [host])
        return self


def test_idle_faults():
    """A fault meets work only if its instance has partitions while fed records arrive or are uncommitted"""

    def idle(*faults, last_commit=3):
        with new_folder():
            return [hit.t for hit in Service().play(faults, last_commit).work.idle_hits]

    same(idle((3, "crash", FIRST, None)), [])
    same(idle((1, "crash", FIRST, None)), [1])
    same(idle((1, "pause", FIRST, 2000)), [])
    same(idle((3, "crash", SECOND, None)), [3])
    same(idle((2, "crash", FIRST, None), (3, "crash", FIRST, None)), [3])
    same(idle((7, "crash", FIRST, None)), [7])
    same(idle((7, "crash", FIRST, None), last_commit=2), [])


def test_results_without_check():
    """Commits at the end of the feed pass only if no fault can have lost work unseen"""

    def result(outputs, *faults, last_commit=3):
        with new_folder():
            service = Service().play(faults, last_commit)
            same(service.feed.begins_at, 2)
            service.work.output_counts = lambda: outputs
            return service.verdict.result_without_check()

    crash = 3, "crash", FIRST, None
    has(result({}).result, "committed all 3")
    has(result({"out": 2}).result, "committed all 3")
    has(result({"out": 3}, crash).result, "committed all 3")
    has(result({"out": 3}, last_commit=2).complaint, "end 1 record behind")
    has(result({"out": 2}, crash).what, "only 2 distinct records")
    has(result({}, crash).what, "writes to no topic")
