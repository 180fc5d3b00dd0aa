#!/usr/bin/env python3
"""How `new` and `audit` take a cluster's files. `cluster_kinds_test.py PROGRAM`; speaks TAP."""

import os
import sys

import tap
from place import ROOT, Place, source
from tap import has, same

OUTPUTS = os.path.join(ROOT, "tests", "cluster_files", "outputs")
PLACE = Place(sys.argv[1])
run, read, write = PLACE.run, PLACE.read, PLACE.write
STORY = ("--story", "rolling-restart")  # a story skips the search for an attack
BROKER = "broker.id=1\nzookeeper.connect=z:2181\nlog.dirs=/data\n"
TERRAFORM = 'resource "aws_msk_configuration" "c" {\n  server_properties = <<P\nmin.insync.replicas=2\nP\n}\n'


def output(name):
    return source("tests", "cluster_files", "outputs", name)


def test_any_name():
    """Each kind is read under any name and through a pipe, and no secret is repeated"""
    for number, name in enumerate(["broker-configs", "server-log", "quorum", "kcat", "kcat-json", "log-dirs"]):
        text = output(name + ".out")
        path = write(f"input{number}.{['json', 'yml', 'log'][number % 3]}", text)
        for stem, arguments in [(name, ["--from", path]), (name + "-piped", ["--from", "-"])]:
            made = run("new", stem, *arguments, *STORY, commands=text)
            same((stem, made.returncode, made.err), (stem, 0, ""))
            has(read(stem + ".json"), '"mode": "kraft"')
            same("swordfish" in made.out + read(stem + ".json"), False)


def test_topics_alone():
    """--topics works without --from, and `new` prints what it assumed"""
    made = run("new", "hosted", "--topics", os.path.join(OUTPUTS, "kcat.out"))
    same(made.returncode, 0)
    has(made.out, "in KRaft mode (the files name no version; set --kafka-version)\n")
    has(made.out, "assumed: Brokers have Kafka's default settings")
    same(run("run", "hosted.json").returncode, 0)


def test_folder_of_outputs():
    """A folder's files are read whatever their names, without backups and files of other programs"""
    for name in ["broker-configs", "features", "topics", "producer"]:
        write(f"saved/{name}", output(name + ".out"))
    write("saved/b9.properties.bak", "node.id=9\nprocess.roles=broker\n")
    write("saved/main.tf", TERRAFORM)
    made = run("new", "all", "--from", "saved")
    same(made.returncode, 0)
    same(made.err, "fencepost new: left out of saved, because they hold no broker or controller settings: main.tf\n")
    for words in ['"brokers": 3,', '"version": "4.1"', '"acks": 1', '"orders"']:
        has(read("all.json"), words)
    same(run("run", "all.json").returncode, 0)


def test_glob():
    """Files that lie beside a broker's file are left out in one line, which names the command"""
    beside = [
        write("consumer.properties", "bootstrap.servers=b:1\ngroup.id=g\n"),
        write("log4j.properties", "".join(f"log4j.logger.l{i}=INFO\n" for i in range(300))),
    ]
    broker = write("server.properties", BROKER)
    line = "left out, because they hold no broker or controller settings: consumer.properties, log4j.properties\n"
    made = run("new", "globbed", "--from", *beside, broker, *STORY)
    same((made.returncode, made.err), (0, "fencepost new: " + line))
    has(run("audit", "--from", *beside, broker, "--pairs", "1").err, "fencepost audit: " + line)
    alone = run("new", "alone", "--from", *beside)
    same((alone.returncode, len(alone.err.splitlines())), (65, 1))
    has(alone.err, "this is a consumer's configuration")


def test_foreign_file():
    """A foreign file on the command line is one error, also beside a usable file"""
    files = [write("b.properties", BROKER), write("msk.tf", TERRAFORM)]
    for arguments in [["new", "x", "--from", *files], ["audit", "--from", files[1]]]:
        ended = run(*arguments)
        same((ended.returncode, ended.out, len(ended.err.splitlines())), (65, "", 1))
        has(ended.err, "msk.tf:1:1: error[wrong-file]: this is a Terraform file")


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
