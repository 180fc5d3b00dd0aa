"""Adds the commits of a program's group to a saved play, and checks the promises about them."""

from dataclasses import replace

from saved_looks import GROUP, conditions, judge_after, last, log, saved

from assertions import same
from fencepost_player import facts
from fencepost_player.inspection.commit_watch import logged_expiries, logged_fetches
from fencepost_player.invariants import commits, looks
from fencepost_player.invariants.group_facts import CommitFetched, CommitsExpired, CommitStored, PartitionsTaken
from fencepost_player.invariants.transaction_facts import TransactionStored
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.kafka_files.transaction_log import Status

KEPT, RESUMES, _ = commits.NAMES
SCRIPT = replace(saved(GROUP)[0], on_kafka={"application": True})
LOG, NOW, WEEK = partition_of_group(SCRIPT, "shop"), saved(GROUP)[1][-1].t, 7 * 24 * 3600
STATE = last(GROUP, facts.PartitionState, partition=LOG)
LEADER, EPOCH = SCRIPT.name_of(STATE.leader), STATE.leader_epoch
FOLLOWER = next(name for name in ("b1", "b2", "b3") if name != LEADER)
TAKEN = PartitionsTaken("application", "shop", ["t-0"])


def stored(index, offset, nodes="b1 b2 b3", epoch=EPOCH, **members):
    commit = CommitStored(LEADER, LOG, epoch, 1000 + index, NOW, "shop", "t-0", offset, [])
    copies = [log(node, LOG, appended=[(1000 + index, epoch, f"{index} {epoch}")]) for node in nodes.split()]
    return [*copies, replace(commit, **members)]


def fetched(offset, group="shop"):
    return CommitFetched("application", group, "t-0", offset)


def codes(*edits):
    breaches = judge_after(GROUP, *edits, script=SCRIPT).findings.breaches
    return {name: each.code for name, each in breaches.items() if name in commits.NAMES}


COMMITTED = [stored(0, 5), stored(1, 10), 2]
WRONG = {RESUMES: "wrong-offset"}


def test_resumption():
    """A consumer gets the last certain commit, or a later commit or deletion"""
    found = [codes(*COMMITTED, TAKEN, fetched(offset)) for offset in (10, 5, 11, -1)]
    same(found, [{}, WRONG, WRONG, {RESUMES: "no-commit"}])
    same([codes(*COMMITTED, TAKEN, stored(2, offset), fetched(offset)) for offset in (3, -1)], [{}, {}])
    same(codes(*COMMITTED, replace(TAKEN, partitions=None), fetched(5)), WRONG)


def test_answer_in_flight():
    """A commit does not bind the answer to a request that may have preceded it"""
    same(codes(stored(0, 5), 2, TAKEN, stored(1, 10), 2, fetched(5)), {})
    same(codes(stored(0, 5), stored(1, 10), TAKEN, fetched(-1)), {})
    same(codes(*COMMITTED, fetched(5)), {})


def test_hindered_commit():
    """A commit that a fault may have let time out is not certain, but a fault elsewhere changes nothing"""
    for edits in (
        [stored(1, 10, LEADER)],
        [stored(1, 10, LEADER), 5, stored(1, 10)[:-1]],
        [stored(1, 10), conditions(GROUP, links=[(FOLLOWER, LEADER)])],
        [stored(1, 10), conditions(GROUP, slow_disks=[FOLLOWER])],
        [stored(1, 10), looks.FaultStruck("reset", [], [FOLLOWER], [LEADER])],
        [conditions(GROUP, down=FOLLOWER), stored(1, 10)],
    ):
        same(codes(*edits, 2, TAKEN, fetched(-1)), {})
    same(codes(conditions(GROUP, links=[("c1", "c2")], failed_disks=["c1"]), *COMMITTED, TAKEN, fetched(5)), WRONG)


def test_transaction():
    """A transaction's commit is certain once the transaction is complete"""
    marked = stored(0, 10, producer_id=7)
    state = TransactionStored("b1", "__transaction_state-0", 0, 0, "w", Status.COMPLETE_COMMIT, 7)
    completed = [log("b1", state.log, appended=[(0, 0, "state")]), state]
    same(codes(marked, 2, TAKEN, fetched(-1)), {})
    same(codes(marked, completed, TAKEN, fetched(-1)), {RESUMES: "no-commit"})


def test_unnamed_group():
    """An answer without a group is wrong only if it suits none of the program's groups"""
    same([codes(*COMMITTED, TAKEN, fetched(offset, "")) for offset in (10, 5)], [{}, WRONG])
    same(codes(*COMMITTED, stored(2, 5, group="audit"), TAKEN, fetched(5, "")), {})


def test_deposed_coordinator():
    """A former coordinator may give its own last commit, until it has stepped down"""
    moved = [stored(0, 5, epoch=EPOCH - 1), facts.BecameLeader(FOLLOWER, LOG, EPOCH - 1), stored(1, 10), 2]
    same([codes(*moved, TAKEN, fetched(offset)) for offset in (5, 6)], [{}, WRONG])
    same(codes(*moved, facts.BecameFollower(FOLLOWER, LOG, EPOCH), TAKEN, fetched(5)), WRONG)


def test_overwritten():
    """A new coordinator keeps a certain commit, unless a fault has taken that record"""
    election = [replace(STATE, leader_epoch=EPOCH + 1), facts.BecameLeader(LEADER, LOG, EPOCH + 1)]
    same(codes(*COMMITTED, election, stored(1, 12, epoch=EPOCH + 1)), {KEPT: "overwritten"})
    loss = [looks.DiskDamaged(LEADER, "the power loss"), log(LEADER, LOG, removed=[1001])]
    same(codes(*COMMITTED, loss, election, TAKEN, fetched(5), stored(1, 12, epoch=EPOCH + 1)), {})


def test_deletion():
    """The program may delete a commit at any time, but the coordinator only after the retention"""
    tombstone, expired, early = stored(2, -1), CommitsExpired(LEADER, NOW, NOW), {KEPT: "expired-early"}
    same([codes(*COMMITTED, *edits) for edits in ([tombstone, expired], [expired, tombstone])], [early, early])
    for edits in (
        [tombstone],
        [tombstone, CommitsExpired(LEADER, NOW + 0.001, NOW + 0.001)],
        [tombstone, replace(expired, node=FOLLOWER)],
        [WEEK, tombstone, expired],
    ):
        same(codes(*COMMITTED, *edits), {})
    same(codes(stored(0, 5), tombstone, expired), early)
    same(codes(*COMMITTED, stored(2, -1, empty_since=NOW - WEEK), expired), {})


def test_final_question():
    """At the end of a play, the coordinator must answer with the commits"""

    def duties(*edits):
        return [
            each.complaint
            for each in judge_after(GROUP, *COMMITTED, *edits, script=SCRIPT).duties()
            if not each.is_done
        ]

    def answer(offsets):
        return looks.StoredCommits(LEADER, "shop", offsets)

    same(duties(), [f"{LEADER} does not tell the commits of the group shop"])
    flaw = f"the coordinator {LEADER} finds no commit of t-0, although the group shop has committed offset 10"
    same(duties(answer({})), [flaw])
    same([duties(answer({}), answer({"t-0": 10})), duties(stored(2, -1), answer({}))], [[], []])
    same(judge_after(GROUP, *COMMITTED, looks.RecoveryAwaited(50), script=SCRIPT).commits.unverified_groups(), [])


def test_lines():
    """The lines of Kafka's consumers and coordinators become facts, whatever the log's layout is"""
    prefix = "12:00 INFO c.i.X - [Consumer instanceId=i, clientId=c, groupId=shop] "
    for line, fact in {
        prefix + "Assigned to partition(s): t-0": TAKEN,
        prefix + "Adding newly assigned partitions: [a.b-1, t-10] (x.Y)": replace(TAKEN, partitions=["a.b-1", "t-10"]),
        prefix + "Subscribed to topic(s): t-0": replace(TAKEN, partitions=None),
        prefix + "Found no committed offset for partition t-0": fetched(-1),
        prefix + "Setting offset for partition t-0 to the committed offset 7": fetched(7),
        "INFO Setting offset for partition t-0 to the committed offset FetchPosition{offset=7, x=1}": fetched(7, ""),
    }.items():
        same(list(logged_fetches("application", [line, prefix + "Seeking to offset 3 for partition t-0"])), [fact])
    for line, found in {
        "Removed 0 expired offsets in 0 milliseconds.": [],
        "Removed 10 expired offsets in 1000 milliseconds.": [CommitsExpired("b1", 4, 5)],
        "Generated 2 tombstone records while cleaning up group metadata in 0 milliseconds.": [
            CommitsExpired("b1", 5, 5)
        ],
    }.items():
        same(list(logged_expiries("b1", [f"[1970-01-01 00:00:05,000] INFO {line}"])), found)
