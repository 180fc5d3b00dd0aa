"""Classes and services on Kafka's code, under Maven."""

from maven_projects import NEWEST, Project

from assertions import has

LOST = '3 acknowledged records ("lost 1", "lost 2", "lost 3")'


def test_pass_and_loss():
    """A test that survives a failover passes, and a test that loses records fails"""
    project = Project("short")
    results = project.test(*NEWEST, "-Dtest=FailoverTest,SequenceTest#losesAlone", "-Dfencepost.seed=1")
    project.expect(results, {"ordersSurviveAFailover": ["passed"], "losesAlone": ["failure", LOST]})


def test_sequence():
    """Each harm fails only its own method, and no test passes beside the cluster"""
    project = Project("a sequence")
    passing = ("aLeavesFaults", "bHasRecovered", "cSendsLate", "fStopsBrokers", "gCrashesOnlyReplica", "mayLose")
    wanted = {name: ["passed"] for name in passing} | {
        "cLoses": ["failure", f"truncated {LOST}", 'after "cut leader(orders-0)', "acks=1", "kafka:   4.1.1"],
        "cLosesUnanswered": ["failure", "1 record was lost", 'no broker stored 1 record ("unanswered")', "acks=0"],
        "dKillsThread": ["failure", 'the thread "worker" dies', "faults:  none"],
        "eMissesFault": ["error", 'no client tried to reach b1, b2 or b3 after the fault "crash b2'],
        "eOnlyPolls": ["error", "ended without waiting for anything after the fault"],
        "hMissesMoment": ["error", "before a commit, but none came"],
        "iHangs": ["error", "still running after 180 s", "SequenceTest.iHangs"],
        "jComesTooLate": ["error", "did not run", "iHangs"],
        "losesAlone": ["failure", "3 acknowledged records were lost", LOST],
        "losesTooMuch": ["failure", "records_lost <= 2"],
        "hasNoClient": ["error", "no client connected"],
        "beside": ["error", "no client connected to b1; a client uses localhost:9092", "@EmbeddedKafka"],
    }
    project.expect(project.test(*NEWEST, "-Dtest=SequenceTest,BesideTest"), wanted)
    has(project.output, '"crash leader(single-0) for 5 s" causes no failover of single-0')


def test_services():
    """A service dies at an exact commit, and drawn faults find both wrong orders of work and commit"""
    project = Project("services")
    wanted = {name: ["passed"] for name in ("afterCommit", "ownClasses", "drawnTwin")} | {
        "beforeCommit": ["failure", "but was: <[one, one]>", "read 1 record of before-0 again", '"crash service"'],
        "drawnLoss": ["failure", "expected: <10> but was: <9>", "after a commit"],
        "drawnCopy": ["failure", "expected: <10> but was: <11>"],
    }
    project.expect(project.test(*NEWEST, "-Dtest=ServiceTest"), wanted)
