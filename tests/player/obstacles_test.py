"""A lasting fault waives only the duties that it hinders. Edits the saved looks of real plays."""

from dataclasses import replace

from saved_looks import GROUP, KRAFT, ZOOKEEPER, conditions, judge_after, last, log, p1, saved, state

from assertions import has, same
from fencepost_player import facts
from fencepost_player.invariants import looks
from fencepost_player.invariants.directory_facts import DirectoriesImpaired, DirectoryListed
from fencepost_player.invariants.judge import Judge
from fencepost_player.script import Script

Edit = facts.Fact | list[facts.Fact] | int
WITHOUT_B2 = {name: state(name, isr=[1, 3]) for name in (KRAFT, ZOOKEEPER)}
OFFSET, EPOCH, *_ = last(KRAFT, looks.LogChanged, log="t-0", node="b1").appended[-1]


def ended(name: str, *edits: Edit, script: Script | None = None) -> Judge:
    """The time of every duty is up."""
    judge = judge_after(name, *edits, script=script or replace(saved(name)[0], on_kafka={"log_directories": 2}))
    judge.look(looks.Look(judge.findings.now, [looks.End(list(judge.findings.states))]))
    return judge


def broken(name: str, *edits: Edit) -> set[str]:
    return set(ended(name, *edits).findings.breaches)


def link(what: str, node: str, others: str, name: str = KRAFT) -> list[facts.Fact]:
    links = [(node, each) for each in others.split()]
    return [looks.FaultStruck(what, [], [node], others.split()), conditions(name, links=links)]


def disk(what: str, node: str, name: str = KRAFT) -> list[facts.Fact]:
    return [looks.FaultStruck(what, [node]), conditions(name, slow_disks=[node])]


def directory(number: int, node: str, name: str = KRAFT) -> list[facts.Fact]:
    """The replica of t-0 is in the first directory."""
    listing = DirectoryListed(node, 1, ["t-0"], [])
    return [listing, DirectoriesImpaired(node, [number]), conditions(name, failed_disks=[node])]


def test_follower() -> None:
    """A follower must return beside a fault of another broker, link or directory, but not through its own"""
    for name, missing in WITHOUT_B2.items():
        elsewhere = link("cut", "b3", "b1", name), disk("hang_disk", "b3", name), directory(2, "b2", name)
        for fault in (*elsewhere, link("delay", "b3", "b1 b2 p1 r1", name), directory(2, "b1", name)):
            same(broken(name, missing, fault), {"isr-recovers"})
        own = link("cut", "b2", "b1", name), disk("slow_disk", "b2", name), disk("hang_disk", "b1", name)
        for fault in (*own, directory(1, "b2", name), directory(1, "b1", name)):
            assert "isr-recovers" not in broken(name, missing, fault), fault


def test_leader() -> None:
    """A replica must lead unless its own directory has failed"""
    for name in (KRAFT, ZOOKEEPER):
        leaderless = state(name, leader=-1, isr=[1])
        same(broken(name, leaderless, directory(2, "b1", name)), {"partition-led"})
        assert "partition-led" not in broken(name, leaderless, directory(1, "b1", name))


def test_expelled_broker() -> None:
    """A broker must lose its session and its partitions behind a cut, but not behind a delay"""
    for name, decider, invariant in ((KRAFT, "c2", "fencing-follows-life"), (ZOOKEEPER, "zk", "one-controller")):
        same(broken(name, link("delay", "b1", decider, name)), set())
        same(broken(name, link("cut", "b1", decider, name)), {invariant})
    same(broken(ZOOKEEPER, link("cut", "b1", "zk", ZOOKEEPER), facts.BrokerUnregistered(1)), {"partition-led"})


def test_quorum() -> None:
    """A majority must elect a leader beside a voter that is cut off or hangs, but not beside one that can disturb it"""
    stuck = looks.QuorumState("c1", 50)
    for fault in (link("cut", "c3", "c1 c2"), disk("hang_disk", "c3"), link("delay", "b3", "c1 c2 c3")):
        same(broken(KRAFT, stuck, fault), {"quorum-led"})
    elections = [facts.LeaderChange(102, last(KRAFT, facts.LeaderChange).raft_epoch)] * 2
    for fault in (link("cut", "c3", "c2"), link("delay", "c3", "c1 c2"), disk("slow_disk", "c3")):
        same(broken(KRAFT, stuck, fault), set())
        same(ended(KRAFT, fault, elections).findings.states["quorum-led"], "unchecked")


def test_stray_voter() -> None:
    """A voter without a leader hinders only a broker that has lost the leader too"""
    fault = link("cut", "c3", "c1 c2")
    same(broken(KRAFT, WITHOUT_B2[KRAFT], fault), {"isr-recovers"})
    assert "isr-recovers" not in broken(KRAFT, WITHOUT_B2[KRAFT], fault, looks.QuorumState("b2", 50))


def test_later_stages() -> None:
    """A waived duty hides neither a wrong answer of another broker, nor a reader that has stopped"""
    stale = replace(last(KRAFT, looks.BrokerView, node="b2"), topics=[])
    same(broken(KRAFT, stale, disk("hang_disk", "b3")), {"metadata-arrives"})
    same(broken(KRAFT, stale, disk("hang_disk", "b2")), set())
    unread = [log(node, appended=[(OFFSET + 1, EPOCH, p1(999))]) for node in ("b1", "b2", "b3")]
    for fault in (directory(2, "b1"), link("cut", "r1", "b3"), link("delay", "p1", "b1")):
        same(broken(KRAFT, unread, fault), {"reads-progress"})
    same(broken(KRAFT, unread, link("cut", "r1", "b1")), set())


def test_clients() -> None:
    """A client is hindered by a stale broker that it can reach, and by a hindered member of its group"""
    stale = replace(last(KRAFT, looks.BrokerView, node="b3"), leaders={"t-0": 2})
    outside = [
        state(isr=[1, 2]),
        *(replace(last(KRAFT, looks.BrokerView, node=n), isrs={"t-0": [1, 2]}) for n in ("b1", "b2")),
    ]
    same(ended(KRAFT, outside, disk("hang_disk", "b3")).findings.states["reads-progress"], "held")
    same(ended(KRAFT, outside, disk("hang_disk", "b3"), stale).findings.states["reads-progress"], "unchecked")
    both = looks.Conditions([*conditions(GROUP).awake, "r1"])
    for links, result in (([("p1", "b2")], "broken"), ([("r1", "b2")], "unchecked")):
        judge = ended(GROUP, replace(both, links=links), looks.Owns("r1", ["t-0"]), 60)
        same(judge.findings.states["group-settles"], result)


def test_sentences() -> None:
    """Each lasting fault is named with what it has waived, and a harmless one is not"""
    same(ended(KRAFT, directory(2, "b1")).unchecked, [])
    same(
        ended(KRAFT, link("cut", "r1", "b1")).unchecked,
        ["not checked because of the cut between r1 and b1: the recovery of r1 (reads-progress)"],
    )
    (sentence,) = ended(KRAFT, conditions(down="c1 c2")).unchecked
    has(sentence, "the lost majority of voters", "b1, b2, b3", "quorum-led", "isr-recovers", "writes-succeed")
    has(ended(ZOOKEEPER, conditions(ZOOKEEPER, down="b1 b2 b3")).unchecked[0], "the outage of all brokers")


def test_timeouts_beside_delay() -> None:
    """A quorum's leader must resign in time beside a delay elsewhere, also after a recovery"""
    delay = link("delay", "b3", "c1 c2 c3 b1 b2")
    cut = [looks.FaultStruck("cut", [], ["c1", "c3"], ["c2"])]
    cut.append(conditions(links=[("c1", "c2"), ("c3", "c2"), ("b3", "c2")]))
    has(broken(KRAFT, delay, looks.RecoveryEnded([]), cut, 5), "timeouts-kept")
    slowed = [looks.FaultStruck("delay", [], ["c1", "c3"], ["c2"]), cut[1]]
    assert "timeouts-kept" not in broken(KRAFT, slowed, looks.RecoveryEnded([]), cut, 5)


def test_overload() -> None:
    """A follower that copies in vain is not late while the writes go on, but one that is level or idle is"""

    def is_due(backlog: int, copies: bool = True, since: float | None = 1) -> bool:
        edits: list[Edit] = [WITHOUT_B2[KRAFT], looks.RecoveryAwaited(since)]
        records = [(OFFSET + number, EPOCH, p1(1000 + number)) for number in range(1, 30)]
        for number, record in enumerate(records):
            copied = [records[number - backlog]] if number >= backlog and (copies or number < 9) else []
            edits += [5, [log("b1", appended=[record]), log("b3", appended=[record]), log("b2", appended=copied)]]
        return any(
            not each.is_done and each.invariant == "isr-recovers" for each in judge_after(KRAFT, *edits).duties()
        )

    same([is_due(3), is_due(0), is_due(3, copies=False), is_due(3, since=None)], [False, True, True, True])
