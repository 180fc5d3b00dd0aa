"""Plays of JUnit classes reach real databases."""

import re
import socket
from pathlib import Path

import database_servers
from maven_projects import FILES, NEWEST, Project

from assertions import has, same
from place import ROOT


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
