#!/usr/bin/env python3
"""Classes, services and databases on Kafka's code, under Maven: `junit_plays_test.py PROGRAM [TEST...]`. Speaks TAP."""

import re
import socket
import sys
from pathlib import Path

import database_servers
from maven_projects import FILES, NEWEST, Project

import tap
from place import ROOT
from tap import has, same

LOST = '3 acknowledged records ("lost 1", "lost 2", "lost 3")'


def test_sequence():
    """Each harm fails only its own method, and no test passes beside the cluster"""
    project = Project("a sequence")
    passing = ("aLeavesFaults", "bHasRecovered", "fStopsBrokers", "gCrashesOnlyReplica", "mayLose")
    wanted = {name: ["passed"] for name in passing} | {
        "cLoses": ["failure", f"truncated {LOST}", 'after "cut leader(orders-0)', "acks=1", "kafka:   4.1.1"],
        "dKillsThread": ["failure", 'the thread "worker" dies', "faults:  none"],
        "eMissesFault": ["error", 'no client tried to reach b1, b2 or b3 after the fault "crash b2'],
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


def check_database(name, url):
    project = Project(name, FILES / "databases")
    with socket.create_server(("127.0.0.1", 0)) as unlisted:
        results = project.test(NEWEST[-1], f"-Ddatabase={url}", f"-Dunlisted.port={unlisted.getsockname()[1]}")
    assert [kind for kind, _ in results.values()] == ["passed"] * 7, project.output
    has(project.output, "note: LocksTest: this play may not repeat")


def test_postgresql():
    """A pool, Flyway and Hibernate use PostgreSQL, a lock outlasts a failover, and a crash rolls back"""
    with database_servers.postgresql() as port:
        check_database("on PostgreSQL", f"jdbc:postgresql://localhost:{port}/postgres?user=postgres")


def test_mariadb():
    """A pool, Flyway and Hibernate use MariaDB, a lock outlasts a failover, and a crash rolls back"""
    with database_servers.mariadb() as port:
        check_database("on MariaDB", f"jdbc:mariadb://localhost:{port}/test?user=root")


def test_example_on_postgresql():
    """The example passes on PostgreSQL, its dual write fails, and the printed seed fails in the same way"""
    project, name = Project("the shop", Path(ROOT, "examples/orders")), "everyOrderIsShippedAfterAFailover"
    with database_servers.postgresql() as port:
        option = f"-Dpostgres.port={port}"
        project.expect(project.test(option), {name: ["passed"]})
        results = project.test(option, "-Dmistake=true")
        project.expect(results, {name: ["error", "but was: <[first]>", 'gave up 1 record ("second") for orders']})
        text = results[name][1]
        has(Path(re.findall(r"logs: +(.*)", text)[0], "application.log").read_text(), "org.postgresql")
        same(project.test(option, "-Dmistake=true", re.findall(r"-Dfencepost\.seed=[\w:.]+", text)[0]), results)


if __name__ == "__main__":
    sys.exit(tap.main([globals()[name] for name in sys.argv[2:]] or tap.cases_of(globals())))
