"""`test --on-kafka` catches real bugs of Kafka, and passes its legal behaviour."""

import shlex
from pathlib import Path

from caught_defects import CAUGHT
from kafka_edits import write_classes
from on_kafka import PLACE, broken, broken_by, broken_in, results, with_defect

from assertions import has, same

CASES = Path(__file__).resolve().with_name("scenarios") / "verdicts"
PROMISES, PROGRAMS = CASES.with_name("promises"), Path(__file__).resolve().with_name("applications")
FETCH_ANSWER = "org.apache.kafka.common.message.OffsetFetchResponseData$OffsetFetchResponsePartitions"
EXPIRATION = "org.apache.kafka.coordinator.group.OffsetExpirationConditionImpl"
GROUP_SETTINGS = "org.apache.kafka.coordinator.group.GroupCoordinatorConfig"


def case(name):
    return str(CASES / f"{name}.json")


def test_legal_behaviour():
    """Released Kafka passes where it follows its settings and its KIPs"""
    files = [str(file) for file in sorted(CASES.glob("*.json")) if not file.name.startswith("loss-after-")]
    same([row["repeat"] for row in results(*files, "--jobs", "0") if row["exit"] != 0], [])


def test_early_expiry():
    """Kafka 4.4 counts the retention of a KIP-848 group from the commit, which breaks the documented promise"""
    same(broken(str(CASES.with_name("known") / "commit-expires-early.json")), {"commit-not-forgotten"})


def test_earlier_fault():
    """A fault that took no record excuses no later loss"""
    for result in results(*map(str, sorted(CASES.glob("loss-after-*.json"))), "--jobs", "0"):
        has(broken_in(result), "acked-record-not-lost")


def with_program(name, program, *arguments):
    source, _, words = program.partition(" ")
    client = f"java -cp {{kafka}} {shlex.quote(str(PROGRAMS / source))} {{bootstrap}} {words}"
    (result,) = results(str(PROMISES / f"{name}.json"), "--client", client, *arguments)
    return result


def test_deletions():
    """Records that a client or retention has deleted are not missing, and a deleted setting restores the default"""
    same(with_program("deleted-records", "Trim.java 5 6 6")["exit"], 0)
    same(with_program("retention", "Retention.java")["exit"], 0)
    same(with_program("deleted-setting", "DropMinimum.java")["exit"], 0)


def test_bugs_with_programs():
    """Two fixed bugs that need an operator's program break an invariant, and pass on their fixed release"""
    for name, program, invariant in (
        ("retention-reset", "Reconfigure.java", "log-start-has-cause"),
        ("diverged-follower", "Trim.java 54 50 10", "isr-recovers"),
    ):
        has(broken_in(with_program(name, program)), invariant)
        same(with_program(name, program, "--kafka-version", "3.9.1")["exit"], 0)


def test_group_of_program():
    """KAFKA-19163 breaks a promise to a program's group, even if no consumer returns, and passes on Kafka 4.4"""
    same(broken_in(with_program("pending-commit", "SlowCommit.java 0")), {"commit-not-forgotten"})
    has(broken_in(with_program("pending-commit", "SlowCommit.java 1")), "resumes-at-commit")
    same(with_program("pending-commit", "SlowCommit.java 1", "--kafka-version", "4.4.0")["exit"], 0)


def test_program_moves_commits():
    """A program may seek, reset and delete the commits of its group, but a coordinator must return and keep them"""
    for release in ("3.9.1", "4.4.0"):
        same(with_program("pending-commit", "Rewind.java", "--kafka-version", release)["exit"], 0)
    for release, edit, invariant in (
        ("3.9.1", f"{FETCH_ANSWER} committedOffset return 1", "resumes-at-commit"),
        ("3.9.1", f"{GROUP_SETTINGS} offsetsRetentionMs return 1", "commit-not-forgotten"),
        ("4.4.0", f"{EXPIRATION} isOffsetExpired return 1", "commit-not-forgotten"),
    ):
        options = [
            "--kafka-version",
            release,
            "--classpath",
            write_classes(release, edit, PLACE.path(release + invariant)),
        ]
        has(broken_in(with_program("pending-commit", "Rewind.java", *options)), invariant)


def test_loss_before_deletion():
    """A deletion does not hide the records that an unclean election had lost before"""
    options = ["--kafka-version", "3.9.1", "--never", "record_lost"]
    same(with_program("diverged-follower", "Trim.java 54 50 10", *options)["exit"], 11)


def test_late_duplicate():
    """A broker that ignores sequence numbers stores a request again that arrives after its retry was acknowledged"""
    same(broken_by("ignores-sequences"), {"no-duplicate"})
    same(results(str(PROMISES / "late-duplicate.json"))[0]["exit"], 0)


def test_defects():
    """Unsynced votes, a mixed-up clock and a stale answer each fail a test"""
    has(broken_by("votes-not-synced"), "nothing-impossible")
    same(broken_by("dead-brokers-reported"), {"metadata-arrives"})
    assert with_defect("lag-by-wrong-clock")["exit"] in (10, 11)


def test_raised_settings():
    """A broker that keeps a replaced retention and min.insync.replicas breaks an invariant with each"""
    has(broken_by("keeps-old-retention"), "log-start-has-cause", "acks-all-earned")


def test_settings_of_deleted_topic():
    """Kafka 4.4 applies a deleted topic's retention to its namesake, and so deletes acknowledged records"""
    has(broken(str(CASES.with_name("known") / "deleted-topic-retention.json")), "log-start-has-cause")


def test_late_reversal():
    """Kafka 4.4 leaves a healthy replica without a leader if it reports a failed move before it takes the move back"""
    same(broken(str(CASES.with_name("known") / "late-move-reversal.json")), {"partition-led"})


def test_group_defects():
    """A coordinator that accepts any member's commit, and loads no commit, breaks the promises about groups"""
    folder = PLACE.path("coordinator")
    for defect in ("accepts-any-commit", "loads-no-commit"):
        CAUGHT[defect].write_classes(folder)
    found = broken(case("removed-member-commits"), "--classpath", folder)
    same(found, {"stale-commit-refused", "resumes-at-commit", "no-programming-error"})
